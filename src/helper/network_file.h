/* network_file.h: the settings of a systemd.network(5) file that a take-over loses. Pure. */
#ifndef KAR_HELPER_NETWORK_FILE_H
#define KAR_HELPER_NETWORK_FILE_H

#include "helper/text.h"

/* Adds a sentence for each: 'line 7: "DHCPServer=yes" in [Network] will no longer be applied'. */
void network_file_losses(const char *text, struct strings *ret);

#endif
