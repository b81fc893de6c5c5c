/* peerings.c: see tenant/peerings.h. */
#include "agent/tenant/peerings.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/router_peering.h"

/* A router that lists this one has disclosed that it exists. */
static const char *reason_to_wait(
    const struct intent *in, const struct object *router, const char *name)
{
    const bool is_local = nodes_is_local(&router->nodes);
    const struct object *other = intent_find(
        in, KIND_ROUTER, name, is_local ? router->nodes.names[0] : NULL, NULL);
    if (other && router_accepts_peer(other, router))
        return "the consent was given to a former router of this name; to accept the new one, "
               "remove the peer and add it again";
    return is_local
               ? "no router of this name lists this one as its peer and is only on the same node"
               : "no router of this name lists this one as its peer";
}

static void describe(struct value *v, const struct intent *in, const struct object *router,
    const char *name, const struct peer_routes *routes)
{
    const struct object *peer = router_peer_named(in, router, name);
    const struct peer_limit limit = router_peer_limit(router, name);
    struct value *subnets = value_set(v, "subnets", value_list());
    value_set_text(v, "state", peer ? "active" : "waiting");
    if (!peer)
        value_set_text(v, "reason", reason_to_wait(in, router, name));
    struct value *accepted = limit.listed ? value_set(v, "prefixes", value_list()) : NULL;
    for (size_t i = 0; i < limit.n; i++)
        value_add(accepted, value_text(prefix_format(&limit.v[i], (char[PREFIX_TEXT]){0})));
    for (const struct peer_route *x = routes->v; x < VEC_END(routes); x++) {
        if (x->peer == peer && x->state == PEER_ROUTE_ACTIVE) {
            value_add(subnets, value_text(prefix_format(&x->prefix, (char[PREFIX_TEXT]){0})));
        } else if (x->peer == peer) {
            value_set_text(v, "state", "degraded");
            value_set_text(v, "reason", peer_route_reason(router, x, &(struct err_text){0}));
        }
    }
}

struct value *peerings_value(const struct agent *a, const struct object *o)
{
    const struct intent *in = intent_in_effect(a);
    struct value *list = NULL;
    struct peer_routes routes;
    const char *name;
    peer_routes_of(in, o, &routes);
    for (size_t i = 0; (name = router_each_peer_name(o, &i));) {
        struct value *v = value_add(list = list ? list : value_list(), value_map());
        value_set_text(v, "name", name);
        describe(v, in, o, name, &routes);
    }
    free(routes.v);
    return list;
}

METRIC(router_peers, gauge, "name state", "Peers of a router: active, waiting or degraded.");

static void sample(struct agent *a, struct exposition *x)
{
    static const char *const states[] = {"active", "waiting", "degraded"};
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(intent_in_effect(a), a->node, KIND_ROUTER, &i));) {
        struct value *list = peerings_value(a, o);
        for (size_t s = 0; list && s < ARRAY_LEN(states); s++) {
            uint64_t n = 0;
            for (size_t k = 0; k < list->n; k++)
                n += strcmp(value_get_text(list->v[k], "state"), states[s]) == 0;
            exposition_add(x, M_router_peers, n, LABELS(o->name, states[s]));
        }
        value_free(list);
    }
}

const struct component peerings_component = {
    .metrics = METRIC_LIST(M_router_peers),
    .sample = sample,
};
