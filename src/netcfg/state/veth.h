/* veth.h: veth pairs of which kar owns both ends.
 *
 * Both ends are desired links, and each names the other. Creating the first creates the second
 * without an ownership tag; creating the second then only tags and configures it. */
#ifndef KAR_NETCFG_VETH_H
#define KAR_NETCFG_VETH_H

#include <string.h>

#include "netcfg/state/netstate.h"

/* A router can own many pairs to its peers, so the rest of each role is a hash. */
#define PEERING_ROLE_PREFIX 'P'

static inline bool netif_is_peering(const struct netif *l)
{
    return l->kind == LINK_VETH && l->role[0] == PEERING_ROLE_PREFIX;
}

/* The end at which the DHCP server of a switch has its address. */
#define SERVICE_LINK_ROLE "dhcp"

static inline bool netif_is_service_link(const struct netif *l)
{
    return l->kind == LINK_VETH && strcmp(l->role, SERVICE_LINK_ROLE) == 0;
}

/* Whether `l` is such a second end for `owner`. `peer` is its peer; both may be NULL. */
static inline bool veth_awaits_tag(
    const struct netif *l, const struct netif *peer, const object_id *owner)
{
    return l != NULL && l->kind == LINK_VETH && !l->ours && peer != NULL && peer->ours &&
           ID_EQ(&peer->owner, owner);
}

/* The same for the link of this name in `s`. */
static inline bool veth_awaits_tag_in(
    const struct netstate *s, const char *name, const object_id *owner)
{
    const struct netif *l = netstate_link(s, name);
    return l != NULL && veth_awaits_tag(l, netstate_link(s, netif_name(l, NA_VETH_PEER)), owner);
}

#endif
