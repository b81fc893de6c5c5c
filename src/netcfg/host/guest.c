/* guest.c: see guest.h.
 *
 *   guest ──master──► bridge ◄──master── vlan, vxlan ──parent──► vlan, nic
 */
#include "netcfg/host/guest.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"

enum { HANG_DEPTH_MAX = 8 }; /* bridge, vxlan, vlan, nic: kernels nest no deeper for us */

const struct netif *guest_bridge(
    const struct netif *l, const struct netstate *actual, const struct netstate *desired)
{
    const char *master = netif_name(l, NA_MASTER);
    const struct netif *b = master[0] && !l->ours ? netstate_link(actual, master) : NULL;
    if (b == NULL || b->kind != LINK_BRIDGE || !b->ours)
        return NULL;
    const struct netif *wanted = netstate_link(desired, l->name);
    return wanted != NULL && netif_has(wanted, NA_MASTER) ? NULL : b;
}

void guests_find(
    const struct netstate *actual, const struct netstate *desired, struct guest_links *ret)
{
    for (size_t i = 0; i < actual->links.n; i++)
        if (guest_bridge(&actual->links.v[i], actual, desired) != NULL)
            VEC_PUSH(ret, &actual->links.v[i]);
}

/* The bridges that hang on a link, itself included. */
static void climb(
    const struct netstate *s, const struct netif *l, unsigned depth, struct map *ret_bridges)
{
    const struct netif *master = netstate_link(s, netif_name(l, NA_MASTER));
    if (l->kind == LINK_BRIDGE)
        map_set_str(ret_bridges, l->name, (void *)l);
    if (depth == HANG_DEPTH_MAX)
        return;
    if (master != NULL)
        climb(s, master, depth + 1, ret_bridges);
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_PARENT), l->name) == 0)
            climb(s, &s->links.v[i], depth + 1, ret_bridges);
}

void guests_above(const struct guest_links *all, const struct netif *below,
    const struct netstate *actual, struct guest_links *ret)
{
    struct map bridges = MAP_INIT;
    if (all->n > 0)
        climb(actual, below, 0, &bridges);
    for (size_t i = 0; bridges.n > 0 && i < all->n; i++)
        if (map_get_str(&bridges, netif_name(all->v[i], NA_MASTER)) != NULL)
            VEC_PUSH(ret, all->v[i]);
    map_done(&bridges);
}

void guest_links_done(struct guest_links *l)
{
    free(l->v);
    *l = (struct guest_links){0};
}

bool guest_behind_firewall(const char *port, const char *type, char ret[IFNAME_BYTES])
{
    char id[IFNAME_BYTES], nic[IFNAME_BYTES], rest;
    return sscanf(port, "fwpr%15[0-9]p%15[0-9]%c", id, nic, &rest) == 2 &&
           snprintf(ret, IFNAME_BYTES, "%s%si%s", type, id, nic) < IFNAME_BYTES;
}
