/* kernel_nl_state.c: the cache → a netstate, of all links or of a few: indices become names. */
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

static bool name_of(const struct kernel_cache *c, uint32_t index, char ret[IFNAME_BYTES])
{
    const struct link_row *row = index ? kernel_cache_link(c, index) : NULL;
    if (row == NULL)
        return false;
    memcpy(ret, row->link.name, IFNAME_BYTES);
    return true;
}

static void names_fill(const struct kernel_cache *c, const struct link_row *row, struct netlink *l)
{
    *l = row->link;
    (void)name_of(c, row->master_index, l->attr[NA_MASTER].s);
    if (netlink_has(l, NA_PARENT))
        (void)name_of(c, l->parent_index, l->attr[NA_PARENT].s);
    if (netlink_has(l, NA_VETH_PEER) && !name_of(c, l->peer_index, l->attr[NA_VETH_PEER].s))
        l->set &= ~(1ULL << NA_VETH_PEER);
}

bool kernel_cache_named(const struct kernel_cache *c, uint32_t index, struct netlink *ret)
{
    const struct link_row *row = kernel_cache_link(c, index);
    if (row != NULL)
        names_fill(c, row, ret);
    return row != NULL;
}

static bool is_of(const struct link_set *of, uint32_t index)
{
    return of == NULL || link_set_has(of, index);
}

static void routes_to_netstate(
    const struct kernel_cache *c, const struct link_set *of, struct netstate *ret)
{
    for (size_t i = 0; i < c->routes.n; i++) {
        const struct route_row *row = &c->routes.v[i];
        bool wanted = is_of(of, row->index);
        for (size_t j = 0; j < row->route.more_n; j++)
            wanted |= is_of(of, row->more_index[j]);
        if (!wanted)
            continue;
        struct netroute r = row->route;
        bool known = name_of(c, row->index, r.link);
        for (size_t j = 0; j < r.more_n; j++)
            known &= name_of(c, row->more_index[j], r.more[j].link);
        if (r.more_n > 0)
            netroute_sort_hops(&r);
        if (known)
            VEC_PUSH(&ret->routes, r);
    }
}

static void links_to_netstate(
    const struct kernel_cache *c, const struct link_set *of, struct netstate *ret)
{
    size_t n = of != NULL ? of->n : c->links.n;
    ret->links.cap = n;
    ret->links.v = n > 0 ? mem_resize(NULL, n * sizeof(*ret->links.v)) : NULL; /* rows are large */
    for (size_t i = 0; i < n; i++) {
        const struct link_row *row = of != NULL ? kernel_cache_link(c, of->v[i]) : &c->links.v[i];
        if (row != NULL)
            names_fill(c, row, &ret->links.v[ret->links.n++]);
    }
}

void kernel_cache_routes(const struct kernel_cache *c, struct netstate *ret)
{
    routes_to_netstate(c, NULL, ret);
    netstate_sort(ret);
}

void kernel_cache_to_netstate(
    const struct kernel_cache *c, const struct link_set *of, struct netstate *ret)
{
    links_to_netstate(c, of, ret);
#define ROWS(from, field, to)                                               \
    for (size_t i = 0; i < c->from.n; i++) {                                \
        if (!is_of(of, c->from.v[i].index))                                 \
            continue;                                                       \
        VEC_PUSH(&ret->to, c->from.v[i].field);                             \
        if (!name_of(c, c->from.v[i].index, ret->to.v[ret->to.n - 1].link)) \
            ret->to.n--;                                                    \
    }
    ROWS(addrs, addr, addrs)
    ROWS(fdb, fdb, fdb)
    ROWS(vlans, vlan, vlans)
#undef ROWS
    routes_to_netstate(c, of, ret);
    netstate_sort(ret);
}
