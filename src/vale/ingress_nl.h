/* ingress_nl.h: our tc filter on the ingress of an interface. Errors are -errno. */
#ifndef KAR_VALE_INGRESS_NL_H
#define KAR_VALE_INGRESS_NL_H

#include <stdbool.h>
#include <stdint.h>

enum { INGRESS_DISCARD = -1 }; /* in place of a program: classic BPF, which needs no CAP_BPF */

/* Adds the filter, or replaces its program without a gap. -EBUSY: another filter has priority 1. */
int ingress_set(uint32_t ifindex, int program_fd);
bool ingress_is_set(uint32_t ifindex);
/* The qdisc goes too, if it was made for the filter and holds no other. */
int ingress_remove(uint32_t ifindex);

#endif
