/* kernel_nl_state.c: the cache → a netstate, of all links or of a few: indices become names. */
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_row.h"

bool kernel_cache_name(const struct kernel_cache *c, uint32_t index, char ret[IFNAME_BYTES])
{
    const struct link_row *row = index ? kernel_cache_link(c, index) : NULL;
    if (row == NULL)
        return false;
    memcpy(ret, row->link.name, IFNAME_BYTES);
    return true;
}

static void peer_fill(const struct kernel_cache *c, struct netif *l)
{
    const struct link_row *peer = l->peer_index ? kernel_cache_link(c, l->peer_index) : NULL;
    if (peer == NULL) {
        l->set &= ~(1ULL << NA_VETH_PEER);
        return;
    }
    memcpy(l->attr[NA_VETH_PEER].s, peer->link.name, IFNAME_BYTES);
    if (l->ours && netif_has(&peer->link, NA_MAC)) {
        l->attr[NA_VETH_PEER_MAC] = peer->link.attr[NA_MAC];
        l->set |= 1ULL << NA_VETH_PEER_MAC;
    }
}

static void names_fill(const struct kernel_cache *c, const struct link_row *row, struct netif *l)
{
    *l = row->link;
    (void)kernel_cache_name(c, row->master_index, l->attr[NA_MASTER].s);
    if (netif_has(l, NA_BOND_PRIMARY))
        (void)kernel_cache_name(c, row->primary_index, l->attr[NA_BOND_PRIMARY].s);
    if (netif_has(l, NA_PARENT))
        (void)kernel_cache_name(c, l->parent_index, l->attr[NA_PARENT].s);
    if (netif_has(l, NA_VETH_PEER))
        peer_fill(c, l);
}

bool kernel_cache_named(const struct kernel_cache *c, uint32_t index, struct netif *ret)
{
    const struct link_row *row = kernel_cache_link(c, index);
    if (row != NULL)
        names_fill(c, row, ret);
    return row != NULL;
}

static void rows_to_netstate(
    const struct kernel_cache *c, enum row_kind k, const struct link_set *of, struct netstate *ret)
{
    for (size_t i = 0; i < c->rows[k].n; i++) {
        const struct cached_row *cached = cached_at(&c->rows[k], k, i);
        if (row_nls[k]->name != NULL)
            row_nls[k]->name(c, cached, of, ret);
        else if (link_set_covers(of, cached->index) &&
                 !kernel_cache_name(c, cached->index, rows_push(ret, k, &cached->row)->link))
            ret->rows[k].n--;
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

void kernel_cache_rows(const struct kernel_cache *c, enum row_kind k, struct netstate *ret)
{
    rows_to_netstate(c, k, NULL, ret);
    netstate_sort(ret);
}

void kernel_cache_to_netstate(
    const struct kernel_cache *c, const struct link_set *of, struct netstate *ret)
{
    links_to_netstate(c, of, ret);
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        rows_to_netstate(c, k, of, ret);
    netstate_sort(ret);
}
