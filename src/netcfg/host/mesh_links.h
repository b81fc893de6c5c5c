/* mesh_links.h: the interfaces of a routed mesh. Pure.
 *
 * Hosts that are cabled to each other have one address on several interfaces, and a route selects
 * one for each neighbour. An overlay names one of them as its underlay, and uses all. Switches and
 * TAPs never count: a host that routes for its guests may have the same address there. */
#ifndef KAR_NETCFG_HOST_MESH_LINKS_H
#define KAR_NETCFG_HOST_MESH_LINKS_H

#include "netcfg/state/netstate.h"
#include "schema/object.h"

/* Whether the overlay's packets follow the routes. Linux binds gretap and multicast groups to the
 * underlay interface. */
bool overlay_may_use_mesh(const struct object *overlay);

/* Whether a link of this type can be part of a mesh. `l` may be NULL. */
bool netif_may_be_in_mesh(const struct netif *l);
/* The other mesh interfaces with the address `local` of the link `under`; NULL after the last.
 *
 *     for (size_t i = 0; (l = mesh_each_link(s, under, &local, &i));) */
const struct netif *mesh_each_link(
    const struct netstate *s, const char *under, const struct ip *local, size_t *cursor);
bool mesh_has_other_link(const struct netstate *s, const char *under, const struct ip *local);
/* If the underlay has no link, another mesh interface that has one; otherwise the underlay. */
const struct netif *mesh_working_link(
    const struct netstate *s, const struct netif *under, const struct ip *local);

/* Whether the subnet of an address, or a route other than a default route, leads to `peer` over the
 * link. */
bool mesh_link_leads_to(const struct netstate *s, const char *link, const struct ip *peer);

#endif
