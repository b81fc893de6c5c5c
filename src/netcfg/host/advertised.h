/* advertised.h: addresses and routes that come from router advertisements. Pure.
 *
 * They stay the router's. The kernel renews a SLAAC address that was added by netlink, but not such
 * a route, and a copy of the default route even makes it ignore the whole advertisement. So the new
 * interface gets an interim route with a higher metric and the remaining lifetime, which is deleted
 * as soon as the route has been learned there. */
#ifndef KAR_NETCFG_ADVERTISED_H
#define KAR_NETCFG_ADVERTISED_H

#include "netcfg/state/netstate.h"

/* Whether the interface identifier has the form that is derived from a MAC address. */
bool ip_is_eui64(const struct ip *ip);
/* An IPv6 address with a lifetime: from SLAAC, or from DHCPv6 if its prefix length is 128. */
bool netaddr_is_advertised(const struct netaddr *a);
/* Interim routes included. */
bool netroute_is_advertised(const struct netroute *r);
/* Turns an advertised route into its interim route. Those of several routers get different metrics,
 * or the kernel would merge them into ECMP. */
void advertised_make_interim(struct netroute *r);
/* Whether it is an interim route whose link has learned that route. The state is sorted. */
bool advertised_is_superseded(const struct netstate *s, const struct netroute *r);
/* Sets `advertised`, `metric` and `token` from the host's rows that a sorted desired state has on a
 * link. */
void advertised_settings(
    const struct netstate *desired, const struct netif *l, struct netsysctl *ret);

#endif
