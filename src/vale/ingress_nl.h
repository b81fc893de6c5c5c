/* ingress_nl.h: our tc filter on the ingress of an interface, and its companion on the egress.
 * Errors are -errno. */
#ifndef KAR_VALE_INGRESS_NL_H
#define KAR_VALE_INGRESS_NL_H

#include <stdbool.h>
#include <stdint.h>

enum { INGRESS_DISCARD = -1 }; /* in place of a program: classic BPF, which needs no CAP_BPF */

/* Adds the filter, or replaces its program without a gap. -EBUSY: another filter has priority 1. */
int ingress_set(uint32_t ifindex, int program_fd);
bool ingress_is_set(uint32_t ifindex);
/* The same on the egress, after ingress_set. -EBUSY also if the qdisc has no egress. */
int ingress_set_egress(uint32_t ifindex, int program_fd);
/* Removes both. The qdisc goes too, if it was made for them and holds no other filter. */
int ingress_remove(uint32_t ifindex);

#endif
