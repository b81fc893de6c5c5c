/* router_failover.h: keeps the host's failover between IPv6 default routers. Pure.
 *
 * Linux leaves a router that has stopped answering only while the host as a whole does not forward.
 * So where kar has borrowed that setting (host/forwarding.h), it adds a route over the next one. */
#ifndef KAR_NETCFG_RENDER_ROUTER_FAILOVER_H
#define KAR_NETCFG_RENDER_ROUTER_FAILOVER_H

#include "netcfg/render/render_parts.h"

/* Whether it is an IPv6 default route, and the state has that borrowed setting. */
bool route_may_fail_over(const struct netstate *s, const struct netroute *route);
/* After all other routes. */
void render_router_failover(struct renderer *r);

#endif
