/* netroute.c: routes whose packets several routers share.
 *
 * The first hop stands in the row itself, like that of every other route; the others follow in an
 * order of their own, so that the row of a route does not depend on how it was written. */
#include <linux/rtnetlink.h>
#include <stdlib.h>
#include <string.h>

#include "netcfg/rows/row.h"
#include "netcfg/state/netstate.h"

static unsigned weight_of(const struct nethop *h)
{
    return h->weight ? h->weight : 1;
}

struct nethop netroute_hop(const struct netroute *r, size_t i)
{
    if (i > 0)
        return r->more[i - 1];
    struct nethop h = {.via = r->via, .weight = r->weight, .onlink = r->onlink};
    memcpy(h.link, r->link, sizeof(h.link));
    memcpy(h.home, r->home, sizeof(h.home));
    return h;
}

static void set_hop(struct netroute *r, size_t i, const struct nethop *h)
{
    if (i > 0) {
        r->more[i - 1] = *h;
        return;
    }
    r->via = h->via;
    r->weight = h->weight;
    r->onlink = h->onlink;
    memcpy(r->link, h->link, sizeof(r->link));
    memcpy(r->home, h->home, sizeof(r->home));
}

bool netroute_add_hop(struct netroute *r, const struct nethop *h)
{
    if (r->more_n == MORE_HOPS_MAX)
        return false;
    r->more[r->more_n++] = *h;
    return true;
}

static int hop_cmp(const void *x, const void *y)
{
    const struct nethop *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : ip_cmp(&a->via, &b->via);
}

void netroute_sort_hops(struct netroute *r)
{
    struct nethop all[MORE_HOPS_MAX + 1];
    size_t n = r->more_n + 1u;
    if (r->message.n > 0)
        return; /* they keep the order of the message */
    for (size_t i = 0; i < n; i++)
        all[i] = netroute_hop(r, i);
    qsort(all, n, sizeof(*all), hop_cmp);
    for (size_t i = 0; i < n; i++)
        set_hop(r, i, &all[i]);
}

bool netroute_same_hops(const struct netroute *a, const struct netroute *b)
{
    bool same = a->more_n == b->more_n && ip_cmp(&a->via, &b->via) == 0;
    for (size_t i = 0; same && a->more_n > 0 && i <= a->more_n; i++) {
        struct nethop x = netroute_hop(a, i), y = netroute_hop(b, i);
        same = hop_cmp(&x, &y) == 0 && weight_of(&x) == weight_of(&y);
    }
    return same;
}

bool netroute_leave(struct netroute *r, const char *link)
{
    struct netroute left = *r;
    size_t n = 0;
    left.more_n = 0;
    memset(left.more, 0, sizeof(left.more));
    for (size_t i = 0; i <= r->more_n; i++) {
        struct nethop h = netroute_hop(r, i);
        if (strcmp(h.link, link) != 0)
            set_hop(&left, n++, &h);
    }
    if (n == 0)
        return false;
    left.more_n = (uint8_t)(n - 1);
    *r = left;
    return true;
}

void netstate_leave_routes(struct netstate *s, const char *link, unsigned family)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->routes.n; i++) {
        struct netroute r = s->routes.v[i];
        bool meant = family == 0 || r.dst.ip.family == family;
        if (!meant || netroute_leave(&r, link))
            s->routes.v[kept++] = r;
    }
    s->routes.n = kept;
    netstate_sort(s);
}

bool netroute_same_place(const struct netroute *a, const struct netroute *b)
{
    return ip_cmp(&a->dst.ip, &b->dst.ip) == 0 && a->dst.len == b->dst.len &&
           a->table == b->table && a->metric == b->metric;
}

size_t netstate_first_route_at(const struct netstate *s, const struct netroute *at)
{
    struct netroute first = *at; /* before every link of that place */
    memset(first.link, 0, sizeof(first.link));
    size_t low = 0, high = s->routes.n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (netroute_cmp(&s->routes.v[mid], &first) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

const struct netroute *netstate_route_at(const struct netstate *s, const struct netroute *at)
{
    for (size_t i = netstate_first_route_at(s, at);
         i < s->routes.n && netroute_same_place(&s->routes.v[i], at); i++)
        if (s->routes.v[i].proto == NET_PROTO)
            return &s->routes.v[i];
    return NULL;
}

static struct netroute with_sorted_hops(struct netroute r)
{
    r.message.n = 0;
    netroute_sort_hops(&r);
    return r;
}

const struct netroute *netroute_superseded_by(
    const struct netstate *desired, const struct netroute *r)
{
    const struct netroute *v = desired->routes.v, lowest = {.dst = r->dst, .table = r->table};
    if (r->proto == NET_PROTO || r->proto == RTPROT_RA || r->proto == NET_PROTO_INTERIM ||
        r->from.len != 0 || r->tos != 0 || r->type != 0 || r->nexthop != 0 || r->immovable)
        return NULL;
    for (size_t i = netstate_first_route_at(desired, &lowest);
         i < desired->routes.n && prefix_cmp(&v[i].dst, &r->dst) == 0 && v[i].table == r->table;
         i++) {
        const struct netroute ours = with_sorted_hops(v[i]), theirs = with_sorted_hops(*r);
        if (ours.supersedes && strcmp(ours.link, theirs.link) == 0 &&
            netroute_same_hops(&ours, &theirs))
            return &v[i];
    }
    for (size_t i = 0; r->proto == RTPROT_DHCP && r->dst.ip.family == 4 && i < desired->routes.n;
         i++)
        if (v[i].supersedes && v[i].leased && strcmp(v[i].link, r->link) == 0 &&
            v[i].table == r->table)
            return &v[i];
    return NULL;
}

int netroute_place_cmp(const void *a, const void *b)
{
    const struct netroute *x = a, *y = b;
    int c = prefix_cmp(&x->dst, &y->dst);
    c = c != 0 ? c : CMP(x->table, y->table);
    return c != 0 ? c : CMP(x->metric, y->metric);
}
