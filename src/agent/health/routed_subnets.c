/* routed_subnets.c: see health/routed_subnets.h.
 *
 * The routes of routing daemons cause no event, so the check polls. It changes nothing: a switch
 * keeps its gateway beside such a route, since a part of its traffic may work. */
#include "agent/health/routed_subnets.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/rollback/rollback.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router.h"
#include "intent/words.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/kinds/switch_guests.h"
#include "schema/hop.h"
#include "schema/pool.h"

enum {
    POLL_MS = 5000,
    REST_MS_MIN = 500,      /* a VPN adds its routes and rules one by one */
    ROUTES_PER_REST_MS = 4, /* reading one takes about 1 µs, so this costs under 1 % of a core */
};

struct finding {
    object_id object;
    uint8_t family;
    bool is_fault;     /* otherwise only doctor warns */
    bool is_confirmed; /* the previous poll had it too */
    struct err reason;
};

struct findings {
    struct finding *v;
    size_t n, cap;
};

struct routed_subnets {
    struct findings found;
    time_ms rested_at, poll_at; /* the earliest and the planned time; poll_at 0: none is planned */
};

/* --- reading ---------------------------------------------------------------------------------- */

struct reading {
    const struct prefix *prefixes;
    size_t n;
    struct routing *routing;
    int visited;
};

/* The tables of VRFs can have a route for each guest. */
static bool is_consulted(const struct routing *r, uint32_t table)
{
    for (const struct netrule *x = r->rules.v; x < VEC_END(&r->rules); x++)
        if (x->table == table)
            return true;
    return false;
}

static void keep_overlapping(void *ctx, const struct listed_route *route)
{
    struct reading *x = ctx;
    size_t i = 0;
    x->visited++;
    while (i < x->n && !prefixes_overlap(&x->prefixes[i], &route->dst))
        i++;
    if (i < x->n && is_consulted(x->routing, route->table) &&
        !(route->proto == NET_PROTO && exit_is_address_on_host(&route->dst.ip)))
        VEC_PUSH(&x->routing->routes, *route);
}

int routing_read(const struct agent *a, const struct netstate *s, const struct prefix *prefixes,
    size_t n, struct routing *ret)
{
    struct reading x = {prefixes, n, ret, 0};
    routing_init(ret, s);
    int r = a->kernel->ops->routes ? a->kernel->ops->routes(a->kernel, keep_overlapping, &x, NULL)
                                   : 0;
    return r < 0 ? r : x.visited;
}

/* --- what must reach the guests --------------------------------------------------------------- */

struct prefixes {
    struct prefix *v;
    size_t n, cap;
};

static const struct object *switch_each(const struct agent *a, size_t *cursor)
{
    return intent_each_on(intent_in_effect(a), a->node, KIND_SWITCH, cursor);
}

/* Visits the routes by which the host returns replies to its routers. */
static const struct netroute *exit_route_each(struct agent *a, uint8_t family, size_t *cursor)
{
    const struct netstate *s = converge_desired(a);
    while (*cursor < s->routes.n) {
        const struct netroute *x = &s->routes.v[(*cursor)++];
        if (x->table == TABLE_MAIN && x->dst.ip.family == family &&
            exit_is_address_on_host(&x->dst.ip))
            return x;
    }
    return NULL;
}

static void prefixes_find(struct agent *a, uint8_t family, struct prefixes *ret)
{
    const struct object *o;
    struct prefix subnet;
    for (size_t i = 0; (o = switch_each(a, &i));)
        if (switch_has_subnet(o) && overlay_subnet(o, family, &subnet))
            VEC_PUSH(ret, subnet);
    if (exit_route_each(a, family, &(size_t){0}))
        VEC_PUSH(ret, exit_addresses_on_host(family));
}

static void check_switch(struct agent *a, const struct routing *r, const struct object *o,
    uint8_t family, struct findings *ret)
{
    const struct netstate *s = converge_last_actual(a);
    const struct netif *l = switch_has_subnet(o) ? netstate_guest_bridge(s, o) : NULL;
    struct finding f = {.object = o->id, .family = family, .is_fault = true};
    struct netaddr gateway = {0};
    char net[PREFIX_TEXT];
    if (!l || !netif_uint(l, NA_UP) || !overlay_gateway(o, family, &gateway.prefix))
        return;
    memcpy(gateway.link, l->name, sizeof(gateway.link));
    if (!netstate_addr(s, &gateway))
        return;
    const struct prefix subnet = prefix_network(&gateway.prefix);
    const struct route_conflict c = route_conflict_find(r, &subnet, l->name);
    prefix_format(&subnet, net);
    if (c.type != ROUTE_CONFLICT_OVERLAP && !routing_has_subnet(r, &subnet, l->name)) {
        err_set(&f.reason, ERR_UNREACHABLE,
            what("%s has no route to subnet %s of %s", a->node, net, TITLE_OF(o)),
            why("another program has deleted or replaced it"),
            fix("add it again: ip route add %s dev %s proto kernel %s %s", net, l->name,
                family == 4 ? "src" : "metric",
                family == 4 ? ip_format(&gateway.prefix.ip, (char[IP_TEXT]){0}) : "256"));
    } else if (c.type >= ROUTE_CONFLICT_COVERED) {
        route_conflict_explain(&c, &subnet, TITLE_OF(o), o->name, a->node, &f.reason);
        f.is_fault = c.type > ROUTE_CONFLICT_COVERED;
    } else {
        return;
    }
    VEC_PUSH(ret, f);
}

/* Their host routes win within the main table. */
static void check_exits(
    struct agent *a, const struct routing *r, uint8_t family, struct findings *ret)
{
    const struct prefix all = exit_addresses_on_host(family);
    const struct route_conflict c = route_conflict_find(r, &all, "");
    struct finding f = {.family = family, .is_fault = true};
    const struct netroute *x;
    if (c.type < ROUTE_CONFLICT_DIVERTED || c.rule->table == TABLE_MAIN)
        return;
    route_conflict_explain(&c, &all, "the routers' exits", "exits", a->node, &f.reason);
    for (size_t i = 0; (x = exit_route_each(a, family, &i));) {
        f.object = x->owner;
        VEC_PUSH(ret, f);
    }
}

/* --- the component ---------------------------------------------------------------------------- */

static const struct finding *finding_like(const struct findings *l, const struct finding *f)
{
    for (const struct finding *x = l->v; x < VEC_END(l); x++)
        if (ID_EQ(&x->object, &f->object) && x->family == f->family)
            return x;
    return NULL;
}

/* Takes `found` over. */
static void findings_replace(struct agent *a, struct findings found)
{
    struct routed_subnets *h = a->routed_subnets;
    bool has_changed = found.n != h->found.n;
    for (struct finding *f = found.v; f < VEC_END(&found); f++) {
        const struct finding *was = finding_like(&h->found, f);
        f->is_confirmed = was != NULL;
        if (!was)
            h->poll_at = h->rested_at;
        has_changed |= !was || !was->is_confirmed || was->is_fault != f->is_fault ||
                       strcmp(was->reason.why, f->reason.why) != 0;
    }
    free(h->found.v);
    h->found = found;
    health_changed_if(a, has_changed);
}

static time_ms deadline(const struct agent *a)
{
    return a->routed_subnets->poll_at ? a->routed_subnets->poll_at : TIME_NEVER;
}

static bool poll_routes(struct agent *a)
{
    struct routed_subnets *h = a->routed_subnets;
    struct prefixes watched = {0};
    struct routing routing = {0};
    struct findings found = {0};
    const struct object *o;
    if (deadline(a) > agent_now(a))
        return false;
    for (uint8_t family = 4; family <= 6; family += 2)
        prefixes_find(a, family, &watched);
    int r = watched.n ? routing_read(a, converge_last_actual(a), watched.v, watched.n, &routing)
                      : 0;
    const time_ms rest = r < 0 ? POLL_MS : REST_MS_MIN + r / ROUTES_PER_REST_MS;
    h->rested_at = agent_now(a) + rest;
    h->poll_at = watched.n ? agent_now(a) + (rest > POLL_MS ? rest : POLL_MS) : 0;
    for (uint8_t family = 4; r > 0 && family <= 6; family += 2) {
        for (size_t i = 0; (o = switch_each(a, &i));)
            check_switch(a, &routing, o, family, &found);
        check_exits(a, &routing, family, &found);
    }
    if (r >= 0)
        findings_replace(a, found);
    routing_done(&routing);
    free(watched.v);
    return true;
}

static void on_change(struct agent *a, const struct delta *d)
{
    struct routed_subnets *h = a->routed_subnets;
    (void)d;
    if (a->kernel->ops->routes)
        h->poll_at = h->rested_at > agent_now(a) ? h->rested_at : agent_now(a);
}

static void note_faults(struct agent *a)
{
    const struct findings *l = &a->routed_subnets->found;
    for (const struct finding *f = l->v; f < VEC_END(l); f++)
        if (f->is_confirmed && f->is_fault)
            health_note(a, &f->object, OBJ_DEGRADED, &f->reason);
}

static void check(const struct agent *a, struct checks *ret)
{
    const struct findings *l = &a->routed_subnets->found;
    for (const struct finding *f = l->v; f < VEC_END(l); f++)
        if (f->is_confirmed && !f->is_fault)
            checks_add_err(ret, "subnets", CHECK_WARN, &f->reason);
}

static void forget(struct agent *a)
{
    free(a->routed_subnets->found.v);
}

const struct component routed_subnets_component = {
    .state_bytes = sizeof(struct routed_subnets),
    .done = forget,
    .runs = RUNS_AS_MEMBER,
    .work = poll_routes,
    .deadline = deadline,
    .inputs = INPUT_TARGETS,
    .changed = on_change,
    .faults = note_faults,
    .fault_rank = RANK_ADDRESS,
    .doctor = check,
};
