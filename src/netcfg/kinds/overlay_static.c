/* overlay_static.c: a static entry is up to three rows.
 *
 *   the VXLAN device   sends the MAC address to its endpoint
 *   the bridge         sends it to the device, also where unknown unicast is not flooded
 *   a neighbour entry  of the bridge answers for the IP address, which needs the bridge's entry */
#include "netcfg/kinds/overlay_static.h"

#include <string.h>

#include "base/mem.h"

uint16_t overlay_remote_port(const struct object *o, const struct end *e)
{
    return e->port != 0 && e->port != object_uint(o, "port", NULL) ? e->port : 0;
}

static void add_forwarding(struct renderer *r, const struct object *o, const struct netif *device,
    const struct mac *mac, const struct end *e)
{
    struct netfdb f = {.owner = o->id, .mac = *mac};
    memcpy(f.link, device->name, sizeof(f.link));
    if (netif_name(device, NA_MASTER)[0] != '\0')
        VEC_PUSH(&r->out->fdb, f);
    f.dst = e->address;
    f.port = overlay_remote_port(o, e);
    VEC_PUSH(&r->out->fdb, f);
}

static void add_neighbour(
    struct renderer *r, const struct object *o, struct netif *device, const struct static_entry *x)
{
    struct netneigh n = {.owner = o->id, .ip = x->address, .mac = x->mac};
    bool has_ipv6 = r->host->features->has[KF_IPV6] && netif_uint(device, NA_MTU) >= IPV6_MTU_MIN;
    strncpy(n.link, netif_name(device, NA_MASTER), IFNAME_MAX);
    if (n.link[0] == '\0' || (n.ip.family == 6 && !has_ipv6))
        return;
    VEC_PUSH(&r->out->neighs, n);
    netif_set_uint(device, NA_PORT_NEIGH_SUPPRESS, 1);
}

void render_static_entries(
    struct renderer *r, const struct object *o, const struct ends *ends, const char *device)
{
    struct map remote = MAP_INIT, macs = MAP_INIT, addresses = MAP_INIT;
    struct netif *l = render_find(r, device);
    const struct ip *local = &l->attr[NA_VX_LOCAL].ip;
    struct static_entry x;
    if (value_get(o->spec, "static") == NULL)
        return;
    for (size_t i = 0; i < ends->n; i++) {
        const struct ip *at = &ends->v[i].address;
        if (at->family == local->family && ip_cmp(at, local) != 0)
            map_set(&remote, at, sizeof(*at), &ends->v[i]);
    }
    for (size_t i = 0; static_entries_each(o, &i, &x);) {
        const struct end *e = map_get(&remote, &x.endpoint, sizeof(x.endpoint));
        if (e == NULL)
            continue; /* a guest of this node */
        if (map_set(&macs, &x.mac, sizeof(x.mac), l) == NULL)
            add_forwarding(r, o, l, &x.mac, e);
        if (x.address.family != 0 && map_set(&addresses, &x.address, sizeof(x.address), l) == NULL)
            add_neighbour(r, o, l, &x);
    }
    map_done(&remote);
    map_done(&macs);
    map_done(&addresses);
}
