/* router_failover.c: see netcfg/render/router_failover.h. */
#include "netcfg/render/router_failover.h"

#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/host/hostrows.h"
#include "schema/hop.h"

bool host_may_fail_over(const struct netstate *s)
{
    const struct netforwarding *f = forwarding_find(s, FORWARDING_HOST, 6, "");
    return f != NULL && f->borrowed;
}

static bool is_for_any_source(const struct netroute *route)
{
    return route->dst.ip.family == 6 && route->from.len == 0;
}

bool route_may_fail_over(const struct netroute *route)
{
    return is_for_any_source(route) && route->type == 0 &&
           (netroute_is_hosts(route) || (route->dst.len == 0 && route->table == TABLE_MAIN));
}

struct router {
    const struct netroute *route; /* NULL: there is none */
    struct nethop hop;
};

/* The best routes to one prefix in one table. */
struct destination {
    struct router gone, working;
    const struct netroute *first;   /* whatever its router does */
    const struct netroute *present; /* of kar, in the kernel */
    bool is_discarded;
};

struct destination_key {
    uint8_t address[sizeof(struct ip){0}.b];
    uint32_t len, table;
};

static struct destination_key key_of(const struct prefix *dst, uint32_t table)
{
    const struct prefix network = prefix_network(dst);
    struct destination_key key = {.len = dst->len, .table = table};
    memcpy(key.address, network.ip.b, sizeof(key.address));
    return key;
}

static struct destination *destination_of(struct map *all, const struct prefix *dst, uint32_t table)
{
    const struct destination_key key = key_of(dst, table);
    struct destination *d = map_get(all, &key, sizeof(key));
    if (d == NULL)
        map_set(all, &key, sizeof(key), d = MEM_NEW(struct destination));
    return d;
}

/* Whether Linux would choose `a`, and never `b`, which may be NULL. */
static bool precedes(const struct netroute *a, const struct netroute *b)
{
    if (b == NULL)
        return true;
    return a->metric != b->metric ? a->metric < b->metric : a->preference > b->preference;
}

static bool is_gone(const struct renderer *r, const struct nethop *h)
{
    return r->host->router_is_gone(r->host->router_ctx, h->link, &h->via);
}

static void consider(
    const struct renderer *r, struct map *all, const struct netroute *x, bool is_actual)
{
    yield();
    if (!is_for_any_source(x))
        return;
    struct destination *d = destination_of(all, &x->dst, x->table);
    if (is_actual && !netroute_is_hosts(x)) {
        d->present = precedes(x, d->present) ? x : d->present;
        return;
    }
    d->is_discarded |= x->type != 0;
    d->first = precedes(x, d->first) ? x : d->first;
    for (size_t i = 0; x->type == 0 && i <= x->more_n; i++) {
        const struct nethop h = netroute_hop(x, i);
        struct router *slot = route_may_fail_over(x) && is_gone(r, &h) ? &d->gone : &d->working;
        if (render_exists(r, render_ip_link(r, h.link)) && precedes(x, slot->route))
            *slot = (struct router){x, h};
    }
}

/* Like Linux, this goes on to shorter prefixes of the table. */
static struct router alternative(const struct map *all, const struct netroute *gone)
{
    for (struct prefix dst = gone->dst;; dst.len--) {
        const struct destination_key key = key_of(&dst, gone->table);
        const struct destination *d = map_get(all, &key, sizeof(key));
        if (d != NULL && d->working.route != NULL)
            return d->working;
        if (dst.len == 0 || (d != NULL && d->is_discarded))
            return (struct router){0};
    }
}

/* Where traffic has to go instead of the route that Linux chooses. */
static struct router detour(
    const struct renderer *r, const struct map *all, const struct destination *d)
{
    if (r->host->routers_are_unchecked && d->present != NULL && d->first != NULL &&
        d->present->metric + 1 == d->first->metric) {
        const struct router former = {d->present, netroute_hop(d->present, 0)};
        if (!is_gone(r, &former.hop) && render_exists(r, render_ip_link(r, former.hop.link)))
            return former;
    }
    return d->gone.route != NULL && d->gone.route->metric == d->first->metric &&
                   (d->working.route == NULL || !precedes(d->working.route, d->gone.route))
               ? alternative(all, d->gone.route)
               : (struct router){0};
}

/* An object that needs the setting; NULL: none does. */
static const struct object *owner_of(const struct renderer *r)
{
    const struct netstate *s = r->out;
    for (const struct netforwarding *f = s->forwardings.v; f < VEC_END(&s->forwardings); f++)
        if (f->family == 6 && f->role > FORWARDING_LINK)
            return intent_get(r->in, &f->owner);
    return NULL;
}

static struct netroute route_before(
    const struct renderer *r, const struct netroute *first, const struct router *over)
{
    struct netroute route = {.dst = first->dst,
        .via = over->hop.via,
        .src = over->route->src,
        .onlink = over->hop.onlink,
        .table = first->table,
        .metric = first->metric - 1,
        .proto = NET_PROTO,
        .fails_over = true,
        .message = over->route->message};
    ifname_copy(route.link, render_ip_link(r, over->hop.link));
    return route;
}

void render_router_failover(struct renderer *r)
{
    const struct object *owner = owner_of(r);
    const struct netstate *s = r->host->actual;
    struct netstate added = {0};
    struct map all = MAP_INIT;
    struct destination *d;
    if (owner == NULL || r->host->scope != NULL || r->host->router_is_gone == NULL ||
        !host_may_fail_over(s))
        return;
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        consider(r, &all, x, true);
    for (const struct netroute *x = r->out->routes.v; x < VEC_END(&r->out->routes); x++)
        consider(r, &all, x, false);
    for (const struct netdiscard *x = s->discards.v; x < VEC_END(&s->discards); x++)
        if (x->dst.ip.family == 6)
            destination_of(&all, &x->dst, x->table)->is_discarded = true;
    for (size_t i = 0; map_each(&all, &i, NULL, NULL, (void **)&d);) {
        const struct router over = detour(r, &all, d);
        if (over.route != NULL && d->first->metric > 1)
            VEC_PUSH(&added.routes, route_before(r, d->first, &over));
    }
    map_done_with(&all, free);
    for (struct netroute *x = added.routes.v; x < VEC_END(&added.routes); x++) {
        x->owner = owner->id;
        render_borrow(r, owner, x->link);
        VEC_PUSH(&r->out->routes, *x);
    }
    free(added.routes.v);
}
