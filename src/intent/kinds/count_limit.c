/* count_limit.c: see intent/kinds/count_limit.h. No count visits the ports. */
#include "intent/kinds/count_limit.h"

#include <string.h>

#include "base/mem.h"
#include "intent/kinds/router.h"

const struct switch_limit switch_limits[SWITCH_CLASSES] = {
    [SWITCH_PLAIN] = {"switches_per_node_max", "switch", "switches", KIND_SWITCH},
    [SWITCH_ROUTED] = {"routed_overlays_per_node_max", "routed overlay", "routed overlays",
        KIND_OVERLAY},
};

enum switch_class switch_class_of(const struct object *o)
{
    return overlay_is_routed(o) ? SWITCH_ROUTED : SWITCH_PLAIN;
}

uint64_t switch_limit_of(const struct intent *in, enum switch_class which)
{
    const struct object *cluster = intent_each(in, KIND_CLUSTER, &(size_t){0});
    return cluster ? object_uint(cluster, switch_limits[which].field, NULL) : UINT64_MAX;
}

/* node NULL: on any. */
static bool counts(
    const struct intent *in, const struct object *o, const char *node, enum switch_class which)
{
    return o && K_SWITCHES & 1U << o->kind && switch_class_of(o) == which &&
           (!node || intent_on_node(in, o, node));
}

bool switch_is_added(const struct intent *before, const struct op *op, const char *node)
{
    const enum switch_class which = switch_class_of(op->object);
    return op->type == OP_PUT && counts(before, op->object, node, which) &&
           !counts(before, intent_get(before, &op->object->id), node, which);
}

size_t switches_after(
    const struct intent *before, const struct change *c, const char *node, enum switch_class which)
{
    const struct object *o;
    size_t n = 0, gone = 0;
    for (int kind = 0; kind < KIND_COUNT; kind++)
        for (size_t i = 0; K_SWITCHES & 1U << kind && (o = intent_each(before, kind, &i));)
            n += counts(before, o, node, which);
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        n += op->type == OP_PUT && counts(before, op->object, node, which);
        gone += counts(before, intent_get(before, &op->object->id), node, which);
    }
    return n > gone ? n - gone : 0;
}

static bool exceeds_switches(
    const struct intent *in, const struct change *c, enum switch_class which)
{
    const uint64_t most = switch_limit_of(in, which);
    const char *node;
    bool puts = false;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++)
        puts |= op->type == OP_PUT && counts(in, op->object, NULL, which);
    if (!puts || switches_after(in, c, NULL, which) <= most)
        return false;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        if (op->type != OP_PUT || !counts(in, op->object, NULL, which))
            continue;
        for (size_t i = 0; (node = intent_each_node_of(in, op->object, &i));)
            if (switch_is_added(in, op, node) && switches_after(in, c, node, which) > most)
                return true;
    }
    return false;
}

size_t routers_of_exit_node(const struct intent *in, const char *node)
{
    const struct object *o;
    size_t n = 0;
    for (size_t i = 0; (o = intent_each(in, KIND_ROUTER, &i));) {
        const struct value *listed = value_get(o->spec, "exit_nodes");
        bool may = !value_is(listed, VALUE_LIST) && nodes_is_local(&o->nodes);
        for (size_t k = 0; !may && value_is(listed, VALUE_LIST) && k < listed->n; k++)
            may = value_is(listed->v[k], VALUE_TEXT) && strcmp(listed->v[k]->s, node) == 0;
        if (!may) /* router_exit_of costs far more */
            continue;
        const struct router_exit x = router_exit_of(o);
        n += router_exit_has_node(&x, node);
    }
    return n;
}

static bool may_exceed_routers(const struct intent *in, const struct change *c, const struct op *op)
{
    const struct object *was = intent_get(in, &op->object->id);
    const struct router_exit x = router_exit_of(op->object);
    const struct router_exit before = was ? router_exit_of(was) : (struct router_exit){0};
    size_t beyond = ROUTERS_MAX > c->ops_n ? ROUTERS_MAX - c->ops_n : 0;
    if (!was && intent_each(in, KIND_ROUTER, &beyond))
        return true;
    for (size_t i = 0; i < x.nodes_n; i++)
        if (!router_exit_has_node(&before, x.nodes[i]) &&
            routers_of_exit_node(in, x.nodes[i]) + c->ops_n > EXIT_NODE_ROUTERS_MAX)
            return true;
    return false;
}

bool change_may_exceed_count(const struct intent *before, const struct change *c)
{
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++)
        if (op->type == OP_PUT && op->object->kind == KIND_ROUTER && intent_fits(before, op) &&
            may_exceed_routers(before, c, op))
            return true;
    return exceeds_switches(before, c, SWITCH_PLAIN) || exceeds_switches(before, c, SWITCH_ROUTED);
}
