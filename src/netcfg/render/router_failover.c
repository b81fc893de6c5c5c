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
        route->from.len != 0 || route->type != 0 || route->more_n > 0)
        return false;
    const struct netforwarding *f = forwarding_find(s, FORWARDING_HOST, 6, "");
    return f != NULL && f->borrowed;
}

struct best_routes { /* those with the lowest metric; NULL: there is none */
    const struct netroute *gone, *working;
};

static void consider(const struct renderer *r, const struct netroute *x, struct best_routes *best)
{
    if (!route_may_fail_over(r->host->actual, x))
        return;
    const struct netroute **slot = r->host->router_is_gone(r->host->router_ctx, x->link, &x->via)
                                       ? &best->gone
                                       : &best->working;
    if (*slot == NULL || x->metric < (*slot)->metric)
        *slot = x;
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
    struct best_routes best = {0};
    if (owner == NULL || r->host->scope != NULL || r->host->router_is_gone == NULL)
        return;
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        if (netroute_is_hosts(x))
            consider(r, x, &best);
    for (const struct netroute *x = r->out->routes.v; x < VEC_END(&r->out->routes); x++)
        consider(r, x, &best);
    if (best.gone == NULL || best.working == NULL || best.working->metric < best.gone->metric ||
        best.gone->metric <= 1)
        return;
    struct netroute route = {.owner = owner->id,
        .dst = best.working->dst,
        .via = best.working->via,
        .onlink = best.working->onlink,
        .table = TABLE_MAIN,
        .metric = best.gone->metric - 1,
        .proto = NET_PROTO};
    ifname_copy(route.link, render_ip_link(r, best.working->link));
    render_borrow(r, owner, route.link);
    VEC_PUSH(&r->out->routes, route);
}
