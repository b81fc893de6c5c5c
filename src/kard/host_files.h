/* host_files.h: reads the files that show which interfaces other programs on this host manage. */
#ifndef KAR_KARD_HOST_FILES_H
#define KAR_KARD_HOST_FILES_H

#include "netcfg/host/maker.h"

/* Reads them below `root` ("" in earnest), bounded; what cannot be read is left empty. ret is the
 * caller's (host_files_done). */
void host_files_read(const char *root, struct host_files *ret);

/* ifupdown2 truncates and locks this file for ifup, ifdown and ifreload. */
#define IFUPDOWN2_LOCK "/run/network/.lock"

/* Whether a process holds that lock. */
bool host_files_ifupdown2_is_running(void);

#endif
