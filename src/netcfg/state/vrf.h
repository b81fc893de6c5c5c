/* vrf.h: the links in routers' VRFs. Their addresses and routes are a tenant's, not the host's. */
#ifndef KAR_NETCFG_VRF_H
#define KAR_NETCFG_VRF_H

#include "netcfg/state/netstate.h"

/* Also true for the VRF of a router itself. */
static inline bool netstate_in_vrf(const struct netstate *s, const char *link)
{
    const struct netif *l = netstate_link(s, link);
    const char *name = l != NULL ? netif_name(l, NA_MASTER) : "";
    const struct netif *master = name[0] ? netstate_link(s, name) : NULL;
    return (master != NULL && master->kind == LINK_VRF) ||
           (l != NULL && l->ours && l->kind == LINK_VRF);
}

/* The host's own address with this IP; NULL: none. A tenant may choose any address for its router,
 * so a search by address alone must not be used for the host. */
static inline const struct netaddr *netstate_host_addr(
    const struct netstate *s, const struct ip *ip)
{
    for (size_t i = 0; i < s->addrs.n; i++)
        if (ip_cmp(&s->addrs.v[i].prefix.ip, ip) == 0 && !netstate_in_vrf(s, s->addrs.v[i].link))
            return &s->addrs.v[i];
    return NULL;
}

/* The route that ends the lookups in a VRF's table (rows/row_unreachable.c). */
struct netunreachable netunreachable_of(const object_id *owner, uint8_t family, uint32_t table);

#endif
