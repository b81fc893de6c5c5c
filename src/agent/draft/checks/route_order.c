/* route_order.c: warns when the host's policy rules or IPv6 routes follow an interface, and so go
 * behind others that are equal to them. Linux can only append these. */
#include "agent/draft/checks/checks.h"
#include "agent/state.h"
#include "base/mem.h"
#include "base/name.h"
#include "netcfg/host/advertised.h"
#include "netcfg/rows/policy.h"

enum { WARNINGS_MAX = 5 }; /* of rules, and of routes */

/* --- policy rules ----------------------------------------------------------------------------- */

/* `links` has the first and second interface of each rule that the plan moves. */
static bool rule_moves(const struct map *links, const struct netrule *x)
{
    char pair[2][IFNAME_BYTES] = {"", ""};
    ifname_copy(pair[0], x->iif[0] ? x->iif : x->oif);
    ifname_copy(pair[1], x->iif[0] ? x->oif : "");
    return x->proto != NET_PROTO && map_get(links, pair, sizeof(pair));
}

/* A rule that stays, and that comes after x only until x has moved; NULL: there is none. The rules
 * are sorted by family and priority. */
static const struct netrule *overtaking_rule(
    const struct netstate *host, const struct map *links, const struct netrule *x)
{
    const struct netrule *y = x;
    while (y > host->rules.v && y[-1].priority == x->priority)
        y--;
    for (; y < VEC_END(&host->rules) && y->priority == x->priority; y++)
        if (y->order > x->order && netrules_compete(x, y) && !rule_moves(links, y))
            return y;
    return NULL;
}

/* A rule moves by being added again, and the kernel appends it to those of its priority. The rules
 * that move keep their order among themselves. */
static void warn_of_rule_order(struct agent *a, struct draft *d, const struct draft_plan *p)
{
    struct map links = MAP_INIT;
    size_t warnings = 0;
    for (const struct kop *op = p->plan->v; op < VEC_END(p->plan); op++) {
        char pair[2][IFNAME_BYTES] = {"", ""};
        if (op->type != KOP_ENTRY_DELETE || op->entry.type != ENTRY_RULE)
            continue;
        ifname_copy(pair[0], op->entry.link);
        ifname_copy(pair[1], op->entry.other);
        map_set(&links, pair, sizeof(pair), &links);
    }
    for (size_t i = 0; links.n > 0 && i < p->host->rules.n && warnings < WARNINGS_MAX; i++) {
        const struct netrule *x = &p->host->rules.v[i];
        const struct netrule *y = rule_moves(&links, x) ? overtaking_rule(p->host, &links, x)
                                                        : NULL;
        char moved[KOP_TEXT] = "", other[KOP_TEXT] = "";
        if (!y)
            continue;
        draft_advise(d,
            what("the order of the policy rules with priority %u changes on %s", x->priority,
                a->node),
            why("\"%s\" is added again for the new interface, so Linux will try \"%s\" first",
                netrule_format(x, moved), netrule_format(y, other)),
            fix("give the two rules different priorities"));
        warnings++;
    }
    map_done(&links);
}

/* --- IPv6 routes ------------------------------------------------------------------------------ */

struct route_moves {
    struct map links;  /* the names of those that lose IPv6 routes */
    struct map places; /* of the routes that the plan adds */
};

static const char *place_of(const struct netroute *r, struct err_text *ret)
{
    return err_text_format(
        ret, "%s %u %u", prefix_format(&r->dst, (char[PREFIX_TEXT]){0}), r->table, r->metric);
}

static void route_moves_find(const struct plan *plan, struct route_moves *ret)
{
    struct err_text place;
    for (const struct kop *op = plan->v; op < VEC_END(plan); op++) {
        if (op->type == KOP_LINK_RENAME || op->type == KOP_LINK_DELETE)
            map_set_str(&ret->links, op->link->name, ret);
        else if (op->type == KOP_ROUTE_DELETE && op->route.dst.ip.family == 6)
            map_set_str(&ret->links, op->route.link, ret);
        else if (op->type == KOP_ROUTE_ADD && op->route.dst.ip.family == 6)
            map_set_str(&ret->places, place_of(&op->route, &place), ret);
    }
}

/* The kernel merges such routes into one with several next hops. */
static bool can_merge(const struct netroute *r)
{
    return r->via.family != 0 && r->nexthop == 0 && !netroute_is_advertised(r);
}

/* Of routes with one destination, table and metric. Returns whether it has warned. */
static bool warn_of_place(struct agent *a, struct draft *d, const struct route_moves *m,
    const struct netroute *from, const struct netroute *to)
{
    const struct netroute *first = from, *staying = NULL;
    struct err_text place;
    char dst[PREFIX_TEXT];
    for (const struct netroute *r = from; r < to; r++) {
        first = r->order < first->order ? r : first;
        if (!map_get_str(&m->links, r->link) && (!staying || r->order < staying->order))
            staying = r;
    }
    if (!staying || staying == first || (can_merge(first) && can_merge(staying)) ||
        prefix_cmp(&first->from, &staying->from) != 0 ||
        !map_get_str(&m->places, place_of(first, &place)))
        return false;
    draft_advise(d,
        what("%s will route %s through %s instead of %s", a->node, prefix_format(&first->dst, dst),
            staying->link, first->link),
        why("both routes have the metric %u, and Linux puts the one that is added again last",
            first->metric),
        fix("give the two routes different metrics"));
    return true;
}

/* The host's routes are sorted by destination, table and metric. */
static void warn_of_route_order(struct agent *a, struct draft *d, const struct draft_plan *p)
{
    struct route_moves m = {MAP_INIT, MAP_INIT};
    const struct netroute *end = VEC_END(&p->host->routes), *to;
    size_t warnings = 0;
    route_moves_find(p->plan, &m);
    for (const struct netroute *from = p->host->routes.v;
         m.places.n > 0 && from < end && warnings < WARNINGS_MAX; from = to) {
        for (to = from + 1; to < end && netroute_place_cmp(from, to) == 0;)
            to++;
        warnings += warn_of_place(a, d, &m, from, to);
    }
    map_done(&m.links);
    map_done(&m.places);
}

void route_order_warn(struct agent *a, struct draft *d, struct draft_plan *p)
{
    warn_of_rule_order(a, d, p);
    warn_of_route_order(a, d, p);
}
