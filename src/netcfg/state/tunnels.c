/* tunnels.c: see netcfg/state/tunnels.h. */
#include "netcfg/state/tunnels.h"

#include "intent/ifname.h"
#include "intent/kinds/encapsulation.h"

const struct netif *netstate_each_mesh_device(
    const struct netstate *s, const object_id *overlay, size_t *cursor)
{
    while (*cursor < s->links.n) {
        const struct netif *l = &s->links.v[(*cursor)++];
        if (netif_is_mesh_device(l) && ID_EQ(&l->owner, overlay))
            return l;
    }
    return NULL;
}

const struct netif *netstate_tunnel(const struct netstate *s, const struct object *overlay)
{
    char name[IFNAME_BYTES];
    return overlay_has_device_per_end(overlay)
               ? netstate_each_mesh_device(s, &overlay->id, &(size_t){0})
               : netstate_link(s, ifname_of_overlay(&overlay->id, name));
}

void netif_stats_add(struct netif_stats *sum, const struct netif_stats *more)
{
    sum->rx_packets += more->rx_packets;
    sum->rx_bytes += more->rx_bytes;
    sum->rx_errors += more->rx_errors;
    sum->rx_dropped += more->rx_dropped;
    sum->tx_packets += more->tx_packets;
    sum->tx_bytes += more->tx_bytes;
    sum->tx_errors += more->tx_errors;
    sum->tx_dropped += more->tx_dropped;
}
