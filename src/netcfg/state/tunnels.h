/* tunnels.h: the tunnel interfaces in a network state. */
#ifndef KAR_NETCFG_STATE_TUNNELS_H
#define KAR_NETCFG_STATE_TUNNELS_H

#include "netcfg/state/netstate.h"
#include "schema/object.h"

/* GRE has no ports. Its filter entries have the protocol type of Ethernet in their place, which is
 * at the same offset as UDP's destination port. */
enum { FILTER_PORT_GRETAP = 0x6558 };

/* The device group of kar's VXLAN and gretap devices. They are never a guest's port, so their
 * frames skip the lookups by name for guards and firewalls. Unlike an index, a group cannot pass to
 * another interface. */
#define TUNNEL_GROUP 0x6b620001

static inline bool linkkind_is_tunnel(enum linkkind kind)
{
    return kind == LINK_VXLAN || kind == LINK_GENEVE || kind == LINK_GRETAP;
}
/* The Geneve and gretap devices of other programs are interfaces like any other, and may be
 * uplinks.
 */
static inline bool netif_is_tunnel(const struct netif *l)
{
    return l->kind == LINK_VXLAN || (l->ours && linkkind_is_tunnel(l->kind));
}
/* Whether it is one of the devices of an overlay that has one per remote endpoint. */
static inline bool netif_is_mesh_device(const struct netif *l)
{
    return netif_is_tunnel(l) && l->kind != LINK_VXLAN && l->role[0] != '\0';
}

/* The link that has the name of the overlay's device, or the first of its devices; NULL: none. */
const struct netif *netstate_tunnel(const struct netstate *s, const struct object *overlay);
/* for (size_t i = 0; (l = netstate_each_mesh_device(s, overlay, &i));) */
const struct netif *netstate_each_mesh_device(
    const struct netstate *s, const object_id *overlay, size_t *cursor);

void netif_stats_add(struct netif_stats *sum, const struct netif_stats *more);

#endif
