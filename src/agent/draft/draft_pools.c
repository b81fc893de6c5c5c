/* draft_pools.c: see draft/draft_pools.h. */
#include "agent/draft/draft_pools.h"

#include <string.h>

#include "agent/cluster/quorum.h"
#include "agent/converge/converge.h"
#include "agent/draft/draft_docs.h"
#include "agent/draft/draft_keys.h"
#include "agent/health/routed_subnets.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/assign.h"
#include "intent/kinds/router_announce.h"

static bool has_same_pools(const struct object *a, const struct object *b)
{
    static const char *const fields[] = {
        "address_pool", "subnet", "router", "nat", "address", "dhcp"};
    for (size_t i = 0; i < ARRAY_LEN(fields); i++)
        if (!value_equal(value_get(a->spec, fields[i]), value_get(b->spec, fields[i])))
            return false;
    return nodes_equal(&a->nodes, &b->nodes);
}

void draft_pools_carry(const struct object *live, struct object *o)
{
    if (!live || !pools_are_used(live) || !has_same_pools(live, o))
        return;
    for (const struct field *f = schema_kinds[o->kind].fields; f->name; f++) {
        const struct value *v = value_get(live->spec, f->name);
        if (pools_field_is_assigned(f->name))
            value_set(o->spec, f->name, v ? value_clone(v) : NULL);
    }
}

static bool same_member(const struct value *a, const struct value *b, const char *member)
{
    return value_equal(value_get(a, member), value_get(b, member));
}

void draft_answer_again(
    struct draft *d, const struct object *live, const struct object *o, size_t *cursor)
{
    struct value *v = docs_entry(live, o);
    for (; *cursor < d->docs->n; ++*cursor) {
        struct value *was = d->docs->v[*cursor];
        if (same_member(was, v, "name") && same_member(was, v, "kind") &&
            same_member(was, v, "node") && strcmp(value_get_text(was, "action"), "delete") != 0) {
            d->docs->v[*cursor] = v;
            v = was;
            break;
        }
    }
    value_free(v);
}

struct pool_routes { /* this host's, within the pool that was last asked for */
    const struct agent *a;
    struct prefix pool;
    struct routing routing;
};

static bool subnet_is_routed(void *ctx, const struct prefix *pool, const struct prefix *subnet)
{
    struct pool_routes *x = ctx;
    if (prefix_cmp(pool, &x->pool) != 0) {
        x->pool = *pool;
        routing_done(&x->routing);
        (void)routing_read(x->a, converge_last_actual(x->a), pool, 1, &x->routing);
    }
    return route_conflict_find(&x->routing, subnet, "").type != ROUTE_CONFLICT_NONE;
}

void draft_pools_assign(const struct agent *a, struct draft *d)
{
    struct assigner *x = NULL;
    struct pool_routes routes = {.a = a};
    size_t cursor = 0;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct object *o = d->change->ops[i].object;
        if (d->change->ops[i].type != OP_PUT || !pools_are_used(o))
            continue;
        const struct object *live = intent_get(a->intent, &o->id);
        bool runs = live && entry_status(intent_entry(a->intent, &o->id)) != CHANGE_REFUSED;
        /* An unrelated edit does not wait for the quorum because some node lacks an address. */
        bool draws = !runs || !has_same_pools(live, o) || quorum_is_reached(a);
        x = x ? x : assigner_new(a->intent, a->ledger, d->change);
        assigner_avoid(x, subnet_is_routed, &routes);
        if (!assigner_fill(x, i, runs ? live : NULL, draws))
            continue;
        draft_answer_again(d, live, o, &cursor);
        draft_keys_draw(d, "");
    }
    assigner_free(x);
    routing_done(&routes.routing);
}

/* --- subnets that are announced --------------------------------------------------------------- */

/* Returns whether the overlay has changed. */
static bool mark_public(struct object *overlay, bool is_public)
{
    bool had = value_get(overlay->spec, ANNOUNCED_FIELD) != NULL;
    value_set(overlay->spec, ANNOUNCED_FIELD, is_public ? value_bool(true) : NULL);
    return had != is_public;
}

static void mark_unedited(
    const struct agent *a, struct draft *d, size_t op, const struct map *edited)
{
    const struct object *router = d->change->ops[op].object, *o;
    const struct object *live = intent_get(a->intent, &router->id);
    const bool is_public = router_announces_subnets(router);
    if (!live || (!is_public && !router_announces_subnets(live)))
        return;
    for (size_t i = 0; (o = router_each_overlay(a->intent, live, &i));) {
        if (map_get(edited, o->id.b, ID_BYTES) ||
            (value_get(o->spec, ANNOUNCED_FIELD) != NULL) == is_public)
            continue;
        struct object *copy = object_clone(o);
        mark_public(copy, is_public);
        draft_add_edit(a, d, o, copy, d->doc_of_op[op]);
    }
}

/* Routers of single nodes can have the same name. */
static const char *router_key(const struct object *o, const char *name, struct err_text *ret)
{
    return err_text_format(ret, "%s/%s", nodes_is_local(&o->nodes) ? o->nodes.names[0] : "",
        ifname_key(name, (char[IFNAME_KEY]){0}));
}

void draft_pools_mark_public(const struct agent *a, struct draft *d)
{
    struct map edited = MAP_INIT, routers = MAP_INIT;
    const size_t n = d->change->ops_n;
    struct err_text key;
    size_t cursor = 0;
    for (const struct op *op = d->change->ops; op < ARRAY_END(d->change->ops, n); op++) {
        map_set(&edited, op->object->id.b, ID_BYTES, d);
        if (op->type == OP_PUT && op->object->kind == KIND_ROUTER)
            map_set_str(&routers, router_key(op->object, op->object->name, &key), op->object);
    }
    for (size_t i = 0; i < n; i++) {
        struct object *o = d->change->ops[i].object;
        if (d->change->ops[i].type == OP_PUT && o->kind == KIND_ROUTER)
            mark_unedited(a, d, i, &edited);
        if (d->change->ops[i].type != OP_PUT || o->kind != KIND_OVERLAY)
            continue;
        const char *name = value_get_text(o->spec, "router");
        const struct object *router = name ? map_get_str(&routers, router_key(o, name, &key))
                                           : NULL;
        if (mark_public(
                o, router_announces_subnets(router ? router : overlay_router(a->intent, o))))
            draft_answer_again(d, intent_get(a->intent, &o->id), o, &cursor);
    }
    map_done(&edited);
    map_done(&routers);
}
