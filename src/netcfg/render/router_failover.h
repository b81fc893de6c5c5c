/* router_failover.h: keeps the host's failover between IPv6 routers. Pure.
 *
 * Linux leaves a router that has stopped answering only while the host as a whole does not forward.
 * So where kar has borrowed that setting (host/forwarding.h), it precedes each route over such a
 * router by one over the next. After a start of kard, those stay until the routers are checked. */
#ifndef KAR_NETCFG_RENDER_ROUTER_FAILOVER_H
#define KAR_NETCFG_RENDER_ROUTER_FAILOVER_H

#include "netcfg/render/render_parts.h"

/* Whether the state has that borrowed setting. */
bool host_may_fail_over(const struct netstate *s);
/* Whether it is an IPv6 route of the host, or kar's default route for it. */
bool route_may_fail_over(const struct netroute *route);
/* After all other routes. */
void render_router_failover(struct renderer *r);

#endif
