/* ingress_nl.h: our tc filter on the ingress of an interface, and its companion on the egress.
 * Errors are -errno. ret_text (may be NULL) gets the kernel's text for the last request, or "". */
#ifndef KAR_VALE_INGRESS_NL_H
#define KAR_VALE_INGRESS_NL_H

#include <stdbool.h>
#include <stdint.h>

#include "netlink/client.h"

enum { INGRESS_DISCARD = -1 }; /* in place of a program: classic BPF, which needs no CAP_BPF */

/* Adds the filter, or replaces its program without a gap. -EBUSY: another filter has priority 1. */
int ingress_set(uint32_t ifindex, int program_fd, char ret_text[NL_ERROR_TEXT]);
bool ingress_is_set(uint32_t ifindex);
/* The same on the egress, after ingress_set. -EBUSY also if the qdisc has no egress. */
int ingress_set_egress(uint32_t ifindex, int program_fd, char ret_text[NL_ERROR_TEXT]);
/* Removes both. The qdisc is deleted too, if kar created it and it has no other filter. */
int ingress_remove(uint32_t ifindex, char ret_text[NL_ERROR_TEXT]);

#endif
