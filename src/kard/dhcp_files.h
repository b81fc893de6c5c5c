/* dhcp_files.h: reads the files of the host's own DHCP clients for an interface. */
#ifndef KAR_KARD_DHCP_FILES_H
#define KAR_KARD_DHCP_FILES_H

#include "netcfg/host/maker.h"

/* The files and processes of netcfg/host/dhcp_identity.h. ret is the caller's. */
void dhcp_files_read(const char *link, uint32_t index, struct host_files *ret);

#endif
