/* guest_routes.c: see tenant/guest_routes.h.
 *
 * A tracked connection keeps its translation, and its admission by the guest's firewall. So it is
 * deleted when its address gets, loses or changes the port or peer that it is routed to. */
#include "agent/tenant/guest_routes.h"

#include <stdlib.h>

#include "agent/converge/converge.h"
#include "agent/tenant/connections.h"
#include "base/mem.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_peering.h"
#include "netcfg/kinds/router.h"

struct routed_prefix {
    struct prefix prefix;
    object_id port; /* or the peer */
};

struct route_record {        /* of a router, as last rendered */
    struct routed_prefix *v; /* its active routes, as in struct guest_routes; then its peers' */
    size_t n, cap;
    size_t active, inactive; /* via guests */
};

struct route_records {
    struct map routers; /* object ID → struct route_record, for all routers of this node */
};

struct value *guest_routes_value(const struct agent *a, const struct object *o)
{
    const struct intent *in = intent_in_effect(a);
    struct value *list = NULL;
    struct guest_routes l;
    guest_routes_of(in,
        o->kind == KIND_ROUTER ? o
        : port_has_routes(o)   ? port_router(in, o)
                               : NULL,
        &l);
    for (size_t i = 0; i < l.n; i++) {
        const struct guest_route *route = &l.v[i];
        char text[PREFIX_TEXT];
        if (o->kind == KIND_PORT && !ID_EQ(&route->port->id, &o->id))
            continue;
        struct value *v = value_add(list = list ? list : value_list(), value_map());
        value_set_text(v, "prefix", prefix_format(&route->prefix, text));
        value_set_text(v, "port", route->port->name);
        value_set_text(v, "via", route->via.family ? ip_format(&route->via, text) : NULL);
        value_set_bool(v, "active", route->state == GUEST_ROUTE_ACTIVE);
        value_set_text(v, "reason", guest_route_reason(route, &(struct err_text){0}));
    }
    guest_routes_done(&l);
    return list;
}

/* --- open connections ------------------------------------------------------------------------- */

static struct route_record *record_of(const struct intent *in, const struct object *router)
{
    struct route_record *record = MEM_NEW(struct route_record);
    struct guest_routes l;
    guest_routes_of(in, router, &l);
    for (size_t i = 0; i < l.n; i++)
        if (l.v[i].state == GUEST_ROUTE_ACTIVE)
            VEC_PUSH(record, ((struct routed_prefix){l.v[i].prefix, l.v[i].port->id}));
    record->active = record->n;
    record->inactive = l.n - record->n;
    guest_routes_done(&l);
    struct peer_routes peers;
    peer_routes_of(in, router, &peers);
    for (size_t i = 0; i < peers.n; i++)
        if (peers.v[i].state == PEER_ROUTE_ACTIVE)
            VEC_PUSH(record, ((struct routed_prefix){peers.v[i].prefix, peers.v[i].peer->id}));
    free(peers.v);
    return record;
}

static void record_free(void *record)
{
    if (record)
        free(((struct route_record *)record)->v);
    free(record);
}

/* The port of the longest route that contains the whole prefix; zero: none. */
static object_id port_for(const struct route_record *record, const struct prefix *p)
{
    for (size_t i = record->n; i-- > 0;)
        if (record->v[i].prefix.len <= p->len && prefix_contains(&record->v[i].prefix, &p->ip))
            return record->v[i].port;
    return (object_id){0};
}

static bool has_moved(
    const struct route_record *was, const struct route_record *is, const struct prefix *p)
{
    const object_id before = port_for(was, p), after = port_for(is, p);
    return !ID_EQ(&before, &after);
}

static bool is_unchanged(const struct route_record *was, const struct route_record *is)
{
    bool same = was->n == is->n;
    for (size_t i = 0; same && i < is->n; i++)
        same = prefix_cmp(&was->v[i].prefix, &is->v[i].prefix) == 0 &&
               ID_EQ(&was->v[i].port, &is->v[i].port);
    return same;
}

static void compare(
    struct agent *a, uint16_t zone, const struct route_record *was, const struct route_record *is)
{
    struct rerouted_prefixes l = {0};
    const struct route_record *both[] = {was, is};
    bool any = false;
    for (size_t k = 0; k < ARRAY_LEN(both); k++)
        for (size_t i = 0; i < both[k]->n; i++) {
            const struct prefix *p = &both[k]->v[i].prefix;
            VEC_PUSH(&l, ((struct rerouted_prefix){*p, has_moved(was, is, p)}));
            any |= l.v[l.n - 1].has_moved;
        }
    if (any)
        connections_note_rerouting(a, zone, &l);
    free(l.v);
}

static void update(struct agent *a, object_id id)
{
    const struct intent *in = intent_in_effect(a);
    const struct object *router = intent_get(in, &id);
    struct route_record *was = map_remove(&a->guest_routes->routers, id.b, ID_BYTES);
    struct router_ids ids;
    if (router && intent_on_node(in, router, a->node)) {
        struct route_record *is = record_of(in, router);
        if (was && !is_unchanged(was, is) &&
            netstate_router_ids(converge_last_actual(a), router, &ids))
            compare(a, ids.zone, was, is);
        map_set(&a->guest_routes->routers, id.b, ID_BYTES, is);
    }
    record_free(was);
}

static void on_render(struct agent *a, const struct delta *d)
{
    const struct intent *in = intent_in_effect(a);
    struct map *routers = &a->guest_routes->routers;
    const struct object *router;
    const void *id;
    for (size_t i = 0; d->all && map_each(routers, &i, &id, NULL, NULL);)
        if (!(router = intent_get(in, id)) || !intent_on_node(in, router, a->node))
            record_free(map_remove(routers, id, ID_BYTES));
    for (size_t i = 0; d->all && (router = intent_each_on(in, a->node, KIND_ROUTER, &i));)
        update(a, router->id);
    for (size_t i = 0; i < d->objects_n; i++)
        if (d->objects[i].kind == KIND_ROUTER)
            update(a, d->objects[i].id);
}

static void forget(struct agent *a)
{
    map_done_with(&a->guest_routes->routers, record_free);
}

/* --- the component ---------------------------------------------------------------------------- */

METRIC(guest_routes, gauge, "name state", "Routes of a router via its guests: active or inactive.");

static void sample(struct agent *a, struct exposition *x)
{
    const struct route_record *record;
    const void *id;
    for (size_t i = 0; map_each(&a->guest_routes->routers, &i, &id, NULL, (void **)&record);) {
        const struct object *router = intent_get(intent_in_effect(a), id);
        if (!router || record->active + record->inactive == 0)
            continue;
        exposition_add(x, M_guest_routes, record->active, LABELS(router->name, "active"));
        exposition_add(x, M_guest_routes, record->inactive, LABELS(router->name, "inactive"));
    }
}

const struct component guest_routes_component = {
    .state_bytes = sizeof(struct route_records),
    .done = forget,
    .inputs = INPUT_RENDERED,
    .changed = on_render,
    .metrics = METRIC_LIST(M_guest_routes),
    .sample = sample,
};
