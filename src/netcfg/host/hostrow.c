/* hostrow.c: what the host's rows of all types have in common (hostrows.h). */
#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "netcfg/host/advertised.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/rows/row.h"

const enum row_kind hostrow_kinds[HOSTROW_KINDS] = {ROW_ADDR, ROW_ENTRY, ROW_ROUTE};

static bool is_link_local6(const struct netaddr *a)
{
    return a->prefix.ip.family == 6 && ip_is_link_local(&a->prefix.ip);
}

bool netaddr_is_hosts(const struct netaddr *a)
{
    return !netaddr_is_ours(a) && !is_link_local6(a);
}

bool netroute_is_hosts(const struct netroute *r)
{
    return r->proto != NET_PROTO;
}

/* Such as fe80::1 on a gateway. Older kernels do not mark their own, which are EUI-64 by default.
 */
static bool is_configured_link_local(const struct netaddr *a)
{
    return is_link_local6(a) && !netaddr_is_ours(a) && a->proto != ADDR_PROTO_LINK_LOCAL &&
           !ip_is_eui64(&a->prefix.ip);
}

bool hostrow_is_carried(enum row_kind k, const void *row)
{
    if (k == ROW_ADDR)
        return netaddr_is_hosts(row) || is_configured_link_local(row);
    if (k == ROW_ROUTE)
        return netroute_is_hosts(row) && !((const struct netroute *)row)->immovable;
    return k == ROW_ENTRY;
}

char *hostrow_link(enum row_kind k, const void *row, size_t i)
{
    void *any = (void *)(uintptr_t)row;
    if (i == 0)
        return ((struct row_head *)any)->link;
    struct netroute *route = k == ROW_ROUTE ? any : NULL;
    struct netentry *entry = k == ROW_ENTRY ? any : NULL;
    if (route != NULL && i <= route->more_n)
        return route->more[i - 1].link;
    return entry != NULL && i == 1 && entry->other[0] ? entry->other : NULL;
}

char *hostrow_home(enum row_kind k, const void *row, size_t i)
{
    void *any = (void *)(uintptr_t)row;
    if (k == ROW_ADDR)
        return ((struct netaddr *)any)->home;
    if (k == ROW_ROUTE)
        return i == 0 ? ((struct netroute *)any)->home : ((struct netroute *)any)->more[i - 1].home;
    return i == 0 ? ((struct netentry *)any)->home : ((struct netentry *)any)->other_home;
}

bool hostrow_moves_in_place(enum row_kind k, const void *row)
{
    if (k == ROW_ROUTE)
        return ((const struct netroute *)row)->nexthop != 0 && !netroute_is_advertised(row);
    return k == ROW_ENTRY && ((const struct netentry *)row)->type <= ENTRY_NEXTHOP_GROUP;
}

bool hostrow_waits(enum row_kind k, const void *row)
{
    return hostrow_moves_in_place(k, row) ||
           (k == ROW_ROUTE && ((const struct netroute *)row)->src.family == 6);
}

bool hostrow_falls(enum row_kind k, const void *row)
{
    if (k == ROW_ADDR)
        return ((const struct netaddr *)row)->prefix.ip.family == 6;
    return k == ROW_ROUTE || ((const struct netentry *)row)->type != ENTRY_RULE;
}

bool hostrow_follows_uplink(const char *home, const struct netif *link)
{
    return strcmp(home, link->name) == 0 && netif_name(link, NA_MASTER)[0] == '\0';
}

bool netaddr_same_anywhere(const struct netaddr *a, const struct netaddr *b)
{
    return prefix_cmp(&a->prefix, &b->prefix) == 0 && ip_cmp(&a->peer, &b->peer) == 0;
}

bool link_kind_claims_parent(const char *kind)
{
    static const char *const kinds[] = {"macvlan", "macvtap", "ipvlan", "ipvtap", "macsec"};
    for (size_t i = 0; i < ARRAY_LEN(kinds); i++)
        if (strcmp(kind, kinds[i]) == 0)
            return true;
    return false;
}

/* --- identity --------------------------------------------------------------------------------- */

static uint64_t hash_ip(uint64_t seed, const struct ip *ip)
{
    return map_hash(seed + ip->family, ip->b, sizeof(ip->b));
}

/* An advertised route is the same under any metric: whoever handles the advertisement picks it. */
static uint64_t route_identity(const struct netroute *r)
{
    bool advertised = netroute_is_advertised(r);
    const uint32_t facts[] = {r->dst.len, r->from.len, r->table, r->tos, r->type, advertised,
        advertised ? 0 : r->metric, advertised ? 0 : r->nexthop};
    uint64_t hash = hash_ip(hash_ip(map_hash(0, facts, sizeof(facts)), &r->dst.ip), &r->from.ip);
    for (size_t i = 0; !hostrow_moves_in_place(ROW_ROUTE, r) && i <= r->more_n; i++)
        hash = hash_ip(hash, i == 0 ? &r->via : &r->more[i - 1].via);
    return hash;
}

uint64_t hostrow_identity(enum row_kind k, const void *row)
{
    if (k == ROW_ROUTE)
        return route_identity(row);
    if (k == ROW_ENTRY) {
        const struct netentry *x = row;
        return map_hash(x->type, x->message.b, x->message.n);
    }
    const struct netaddr *a = row;
    return hash_ip(hash_ip(a->prefix.len, &a->prefix.ip), &a->peer);
}

static int place_cmp(const void *x, const void *y)
{
    const struct hostrow_place *a = x, *b = y;
    int c = CMP(a->identity, b->identity);
    return c != 0 ? c : CMP((uintptr_t)a->row, (uintptr_t)b->row);
}

void hostrow_index_make(const struct row_list *l, enum row_kind k, struct hostrow_index *ret)
{
    *ret = (struct hostrow_index){0};
    for (size_t i = 0; i < l->n; i++) {
        const void *row = (const char *)l->v + i * row_bytes(k);
        if (hostrow_is_carried(k, row) || hostrow_home(k, row, 0)[0])
            VEC_PUSH(ret, ((struct hostrow_place){hostrow_identity(k, row), row}));
    }
    if (ret->n > 1)
        qsort(ret->v, ret->n, sizeof(*ret->v), place_cmp);
}

const void *hostrow_index_each(const struct hostrow_index *x, uint64_t identity, size_t *cursor)
{
    size_t low = *cursor, high = *cursor == 0 ? x->n : low;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (x->v[mid].identity < identity)
            low = mid + 1;
        else
            high = mid;
    }
    *cursor = low + 1;
    return low < x->n && x->v[low].identity == identity ? x->v[low].row : NULL;
}
