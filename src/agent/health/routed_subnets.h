/* routed_subnets.h: finds the subnets of guests that the host routes elsewhere. */
#ifndef KAR_AGENT_HEALTH_ROUTED_SUBNETS_H
#define KAR_AGENT_HEALTH_ROUTED_SUBNETS_H

#include "netcfg/host/routing.h"

struct agent;

/* The policy rules of the state, and the kernel's routes that overlap one of the prefixes. ret is
 * the caller's, also after an error. Returns how many routes the kernel has. Errors: ERR_KERNEL,
 * ERR_BUSY. */
int routing_read(const struct agent *a, const struct netstate *s, const struct prefix *prefixes,
    size_t n, struct routing *ret);

#endif
