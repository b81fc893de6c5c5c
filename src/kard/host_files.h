/* host_files.h: the files by which other programs of this host tell what interfaces are theirs. */
#ifndef KAR_KARD_HOST_FILES_H
#define KAR_KARD_HOST_FILES_H

#include "netcfg/host/maker.h"

/* Reads them below `root` ("" in earnest), bounded; what cannot be read is left empty. ret is the
 * caller's (host_files_done). */
void host_files_read(const char *root, struct host_files *ret);

#endif
