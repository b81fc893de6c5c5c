/* router_failover.c: see netcfg/render/router_failover.h. */
#include "netcfg/render/router_failover.h"

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/host/hostrows.h"
#include "schema/hop.h"

bool route_may_fail_over(const struct netstate *s, const struct netroute *route)
{
    if (route->dst.ip.family != 6 || route->dst.len != 0 || route->table != TABLE_MAIN ||
        route->from.len != 0 || route->type != 0)
        return false;
    const struct netforwarding *f = forwarding_find(s, FORWARDING_HOST, 6, "");
    return f != NULL && f->borrowed;
}

struct router {
    const struct netroute *route; /* NULL: there is none */
    struct nethop hop;
};

struct best_routers {
    struct router gone, working;
};

/* Whether Linux would choose `a`, and never `b`. */
static bool precedes(const struct netroute *a, const struct netroute *b)
{
    return a->metric != b->metric ? a->metric < b->metric : a->preference > b->preference;
}

/* Until a router has been checked, as after a restart of kard, a route of kar that avoids it stays.
 */
static bool is_gone(const struct renderer *r, const struct netroute *x, const struct nethop *h)
{
    const struct netstate *s = r->host->actual;
    const enum truth checked = r->host->router_is_gone(r->host->router_ctx, h->link, &h->via);
    for (const struct netroute *y = s->routes.v; checked == TRUTH_MAYBE && y < VEC_END(&s->routes);
         y++)
        if (y->proto == NET_PROTO && route_may_fail_over(s, y) && y->metric < x->metric &&
            (ip_cmp(&y->via, &h->via) != 0 || strcmp(y->link, h->link) != 0))
            return true;
    return checked == TRUTH_YES;
}

static void consider(const struct renderer *r, const struct netroute *x, struct best_routers *best)
{
    for (size_t i = 0; route_may_fail_over(r->host->actual, x) && i <= x->more_n; i++) {
        const struct nethop h = netroute_hop(x, i);
        struct router *slot = is_gone(r, x, &h) ? &best->gone : &best->working;
        if (render_exists(r, render_ip_link(r, h.link)) &&
            (slot->route == NULL || precedes(x, slot->route)))
            *slot = (struct router){x, h};
    }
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

void render_router_failover(struct renderer *r)
{
    const struct object *owner = owner_of(r);
    const struct netstate *s = r->host->actual;
    struct best_routers best = {0};
    if (owner == NULL || r->host->scope != NULL || r->host->router_is_gone == NULL)
        return;
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        if (netroute_is_hosts(x))
            consider(r, x, &best);
    for (const struct netroute *x = r->out->routes.v; x < VEC_END(&r->out->routes); x++)
        consider(r, x, &best);
    const struct netroute *gone = best.gone.route, *working = best.working.route;
    if (gone == NULL || working == NULL || precedes(working, gone) || gone->metric <= 1)
        return;
    struct netroute route = {.owner = owner->id,
        .dst = working->dst,
        .via = best.working.hop.via,
        .src = working->src,
        .onlink = best.working.hop.onlink,
        .table = TABLE_MAIN,
        .metric = gone->metric - 1,
        .proto = NET_PROTO,
        .fails_over = true,
        .message = working->message};
    ifname_copy(route.link, render_ip_link(r, best.working.hop.link));
    render_borrow(r, owner, route.link);
    VEC_PUSH(&r->out->routes, route);
}
