/* plan_taken.c: replaces what a former network manager left behind (render/render_taken.c), without
 * a moment in which the host lacks an address or a route. */
#include "netcfg/host/advertised.h"
#include "netcfg/plan/plan_parts.h"

/* The kernel replaces the first static route in a place, whichever link it has. */
static bool is_alone_in_place(const struct netstate *s, const struct netroute *r)
{
    for (size_t i = netstate_first_route_at(s, r);
         i < s->routes.n && netroute_same_place(&s->routes.v[i], r); i++)
        if (&s->routes.v[i] != r && !netroute_is_advertised(&s->routes.v[i]))
            return false;
    return true;
}

static void supersede_route(
    struct planner *p, const struct netroute *old, const struct netroute *by)
{
    if (!netroute_same_place(old, by) || netstate_route_at(p->have, by) != NULL) {
        plan_add(p->out, KOP_ROUTE_DELETE, &by->owner, "%s: route taken over", old->link)
            ->route = *old;
    } else if (is_alone_in_place(p->have, old)) {
        struct kop *op = plan_add(
            p->out, KOP_ROUTE_ADD, &by->owner, "%s: route taken over", old->link);
        op->route = *by;
        op->route.replaces = op->final = true;
    }
}

void plan_taken(struct planner *p)
{
    uint32_t h;
    for (size_t i = 0; i < p->have->addrs.n; i++) {
        const struct netaddr *is = &p->have->addrs.v[i];
        const struct netaddr *want = is->claimed && is->dynamic ? netstate_addr(p->want, is) : NULL;
        if (want == NULL || plan_kept_link(p, is->link, &h) == NULL)
            continue;
        struct kop *op = plan_add(
            p->out, KOP_ADDR_ADD, &want->owner, "%s: lease taken over", is->link);
        op->addr = *want;
        op->addr.replaces = op->final = true;
    }
    for (size_t i = 0; i < p->have->routes.n; i++) {
        const struct netroute *old = &p->have->routes.v[i],
                              *by = netroute_superseded_by(p->want, old);
        if (by != NULL && plan_kept_link(p, old->link, &h) != NULL)
            supersede_route(p, old, by);
    }
}
