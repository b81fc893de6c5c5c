/* host_links.c: see host_links.h. */
#include "netcfg/nftables/host_links.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/tunnels.h"

enum { NESTING_MAX = 8 }; /* the kernel's MAX_NEST_DEV */

static bool may_have_zone(const struct netif *l)
{
    return l->kind == LINK_BRIDGE || l->kind == LINK_VRF ||
           (l->ours && (l->kind == LINK_VETH || linkkind_is_tunnel(l->kind)));
}

/* The parent of a macvlan device and its like is not known by name. */
bool may_run_over_bridge(const struct netstate *s, const struct netif *l)
{
    for (int depth = 0; l != NULL && depth < NESTING_MAX; depth++) {
        if (l->kind == LINK_BRIDGE || (l->kind == LINK_OTHER && l->parent_index != 0))
            return true;
        l = netstate_link(s, netif_name(l, NA_PARENT));
    }
    return false;
}

static bool has_address(const struct netstate *s, const struct netif *l)
{
    ROWS_OF_LINK(s->addrs, i, l->name)
    if (!ip_is_link_local(&s->addrs.v[i].prefix.ip))
        return true;
    return false;
}

void host_links_find(const struct netstate *s, struct host_links *ret)
{
    ret->n = 0;
    for (size_t i = 0; i < s->links.n && ret->n < HOST_LINKS_MAX; i++) {
        const struct netif *l = &s->links.v[i];
        if (l->index < HOST_LINK_BIT && !may_have_zone(l) && has_address(s, l) &&
            !may_run_over_bridge(s, l))
            VEC_PUSH(ret, l->index | HOST_LINK_BIT);
    }
    host_links_sort(ret);
}

static int key_cmp(const void *a, const void *b)
{
    return CMP(*(const uint32_t *)a, *(const uint32_t *)b);
}

void host_links_sort(struct host_links *l)
{
    if (l->n > 0)
        qsort(l->v, l->n, sizeof(*l->v), key_cmp);
}

bool host_links_equal(const struct host_links *a, const struct host_links *b)
{
    return a->n == b->n && (a->n == 0 || memcmp(a->v, b->v, a->n * sizeof(*a->v)) == 0);
}
