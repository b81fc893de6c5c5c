/* scope.c: decides whether a change has a scope, and collects it from the revisions of the changed
 * objects before and after the change (scope_walk.h, scope_tenant.h). */
#include "intent/scope.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/intent_inner.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/count_limit.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/firewall.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/uplinks.h"
#include "intent/project/project.h"
#include "intent/scope_rivals.h"
#include "intent/scope_tenant.h"

/* --- limits ----------------------------------------------------------------------------------- */

static size_t count(const struct intent *in, const char *node, unsigned kinds)
{
    size_t n = 0;
    for (int k = 0; k < KIND_COUNT; k++)
        n += kinds & 1u << k ? intent_count_on(in, node, k) : 0;
    return n;
}

static bool is_addressed(const struct object *o)
{
    return K_ADDRESSED & 1u << o->kind &&
           (value_get(o->spec, "address") || value_get(o->spec, "gateway") ||
               value_get(o->spec, "gateway6") || value_get(o->spec, "dhcp") ||
               value_get(o->spec, "address_pool"));
}

/* Whether the object's addresses may change routing on the node: the next hops of routes, or the
 * local and remote endpoints of tunnels. */
static bool moves_ways(const struct intent *in, const struct object *o, const char *node)
{
    return is_addressed(o) && count(in, node, K_ROUTED);
}

/* Whether another object's gateway has the IP family and metric of one of this object's. */
static bool shares_default_route(const struct intent *in, const struct object *o, const char *node)
{
    const struct object *x;
    struct static_gateway g;
    for (size_t n = 0; addresses_each_gateway(o, node, &n, &g);)
        for (int k = 0; k < KIND_COUNT; k++)
            for (size_t i = 0; K_WITH_GATEWAY & 1u << k && (x = intent_each_on(in, node, k, &i));)
                if (!ID_EQ(&x->id, &o->id) && addresses_has_default_route(x, node, g.ip.family,
                                                  addresses_gateway_metric(o, node)))
                    return true;
    return false;
}

/* Whether a tunnel endpoint is on a loopback that has a whole subnet: all routes of that node
 * decide whether it reaches the remote endpoints. */
static bool depends_on_routes(const struct intent *in, const struct object *tunnel)
{
    struct ends ends;
    bool depends = false;
    ends_of(in, tunnel, &ends);
    for (size_t i = 0; i < ends.n && !depends; i++) {
        const struct end *e = &ends.v[i];
        const struct object *by = end_carrier(in, e);
        depends = by && !(K_WITH_GATEWAY & 1u << by->kind) && e->net.ip.family &&
                  e->net.len < ip_bits(&e->net.ip);
    }
    ends_done(&ends);
    return depends;
}

/* Whether the kind, and every field that the object sets, declare that the walk finds all that
 * depends on them. A field of a newer version declares nothing. */
static bool is_scoped(const struct object *o)
{
    bool scoped = K_INCREMENTAL & 1u << o->kind;
    for (size_t i = 0; scoped && value_is(o->spec, VALUE_MAP) && i < o->spec->n; i++) {
        const struct field *f = schema_field(schema_kinds[o->kind].fields, o->spec->keys[i]);
        scoped = f != NULL && f->flags & FIELD_SCOPED;
    }
    return scoped;
}

static enum scope_limit object_limit(
    const struct scope_search *s, const struct change *c, const struct object *o)
{
    const char *node;
    if (!is_scoped(o))
        return K_INCREMENTAL & 1u << o->kind ? NO_SCOPE_FIELD : NO_SCOPE_KIND;
    enum scope_limit limit = tenant_limit(s, c, o);
    if (limit)
        return limit;
    if (K_TUNNELS & 1u << o->kind && depends_on_routes(s->in, o))
        return NO_SCOPE_ROUTING;
    for (size_t i = 0; is_addressed(o) && (node = intent_each_node_of(s->in, o, &i));)
        if (moves_ways(s->in, o, node) || shares_default_route(s->in, o, node))
            return NO_SCOPE_ROUTING;
    /* The name of an object without nodes may be in use on any node. */
    return intent_each_node_of(s->in, o, &(size_t){0}) ? SCOPE_FOUND : NO_SCOPE_PLACEMENT;
}

bool intent_is_elsewhere(const struct intent *in, const struct object *o, const char *node)
{
    return is_scoped(o) && !intent_on_node(in, o, node) && !moves_ways(in, o, node) &&
           tenant_is_elsewhere(in, o, node);
}

static bool is_host_link_or_bond(const struct intent *in, const char *name, const char *node)
{
    for (int k = 0; k < KIND_COUNT; k++)
        if (schema_kinds[k].is_interface && !schema_field(schema_kinds[k].fields, "members") &&
            intent_find(in, (enum kind)k, name, node, NULL))
            return false;
    return true;
}

/* The object's next uplink that is a host interface or a bond; else NULL. */
static const char *each_host_uplink(
    const struct intent *in, const struct object *o, const char *node, size_t *cursor)
{
    const char *uplink;
    while ((uplink = uplinks_each(o, node, cursor)) && intent_on_node(in, o, node))
        if (is_host_link_or_bond(in, uplink, node))
            return uplink;
    return NULL;
}

static bool host_uplinks_differ(
    const struct intent *in, const struct object *a, const struct object *b, const char *node)
{
    for (size_t i = 0, k = 0;;) {
        const char *x = each_host_uplink(in, a, node, &i), *y = each_host_uplink(in, b, node, &k);
        if (!x || !y || strcmp(x, y) != 0)
            return x || y;
    }
}

/* The host's addresses and routes move with its interface into a switch, and out of it. */
static bool moves_host_rows(const struct intent *in, const struct op *op)
{
    const struct object *before = intent_get(in, &op->object->id);
    const struct object *after = op->type == OP_PUT ? op->object : NULL;
    const struct object *both[] = {before, after};
    const char *node;
    bool moves = false;
    for (size_t k = 0; k < 2; k++)
        for (size_t i = 0; !moves && both[k] && (node = intent_each_node_of(in, both[k], &i));)
            moves = host_uplinks_differ(in, before, after, node);
    return moves;
}

/* Whether it changes between local and spanning, so that its name may mean another object outside
 * the scope. Only objects of its own network refer to a port. */
static bool becomes_local(const struct intent *in, const struct op *op)
{
    const struct object *was = intent_get(in, &op->object->id);
    return was && was->kind != KIND_PORT && op->type == OP_PUT &&
           nodes_is_local(&was->nodes) != nodes_is_local(&op->object->nodes);
}

/* The addresses of an uplink may move onto its switch, and back. */
static bool moves_ways_around(
    const struct intent *in, const struct change *c, const struct change_scope *a)
{
    const void *id;
    const char *node;
    bool ways = false;
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct object *was = intent_get(in, &c->ops[i].object->id);
        const struct object *o = c->ops[i].type == OP_PUT ? c->ops[i].object : was;
        bool may = o && K_ADDRESSED & 1u << o->kind;
        for (size_t k = 0; may && !ways && (node = intent_each_node_of(in, o, &k));)
            ways = count(in, node, K_ROUTED);
    }
    for (size_t i = 0; ways && map_each(&a->ids, &i, &id, NULL, NULL);) {
        const struct object *o = intent_get(in, id);
        if (o && is_addressed(o))
            return true;
    }
    return false;
}

/* The back end of a fast switch is planned from all objects of its node. */
static bool reaches_vale(const struct intent *in, const struct change_scope *a)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, KIND_VALE, &i));)
        if (map_get(&a->ids, o->id.b, sizeof(o->id.b)))
            return true;
    return false;
}

/* The filter of such a switch follows from all of its ports, and from the host's routes. */
static bool reaches_guest_settings(const struct intent *in, const struct change_scope *a)
{
    const struct object *o;
    const void *id;
    bool has_firewall = false;
    for (size_t i = 0; map_each(&a->ids, &i, &id, NULL, NULL);) {
        o = intent_get(in, id);
        if (switch_has_guest_settings(o))
            return true;
        has_firewall |= o && o->kind == KIND_FIREWALL;
    }
    for (size_t i = 0; has_firewall && (o = intent_each(in, KIND_SWITCH, &i));) {
        const struct port_firewalls l = firewalls_listed_by(in, o);
        for (size_t k = 0; k < l.n; k++)
            if (map_get(&a->ids, l.v[k]->id.b, ID_BYTES))
                return true;
        if (l.is_missing)
            return true;
    }
    return false;
}

/* The names of such an overlay's devices follow from the addresses of other nodes. */
static bool reaches_device_per_end(
    const struct intent *in, const struct change *c, const struct change_scope *a)
{
    const void *id;
    for (size_t i = 0; c && i < c->ops_n; i++)
        if (overlay_has_device_per_end(c->ops[i].object))
            return true;
    for (size_t i = 0; map_each(&a->ids, &i, &id, NULL, NULL);) {
        const struct object *o = intent_get(in, id);
        if (o && overlay_has_device_per_end(o))
            return true;
    }
    return false;
}

static enum scope_limit op_limit(const struct intent *in, const struct op *op)
{
    if (op->claims == OP_CLAIMS_PROVISIONAL)
        return NO_SCOPE_PROVISIONAL;
    if (!(K_INCREMENTAL & 1u << op->object->kind))
        return NO_SCOPE_KIND;
    if (intent_superseded(in, op)) /* the intent of a scope has no history */
        return NO_SCOPE_SUPERSEDED;
    if (becomes_local(in, op))
        return NO_SCOPE_PLACEMENT;
    return moves_host_rows(in, op) ? NO_SCOPE_HOST_UPLINK : SCOPE_FOUND;
}

/* --- collecting ------------------------------------------------------------------------------- */

struct revisions {
    const struct object **v;
    size_t n, cap;
};

static void revisions_add(void *ctx, const struct object *o)
{
    struct revisions *l = ctx;
    VEC_PUSH(l, o);
}

/* All revisions count, since a change may put another one into effect. */
static void revisions_add_entry(struct revisions *l, const struct intent *in, const object_id *id)
{
    const struct entry *e = intent_entry(in, id);
    for (size_t i = 0; e && i < e->revs_n; i++)
        if (e->revs[i]->type == OP_PUT)
            revisions_add(l, e->revs[i]->object);
}

/* Whether the object keeps its name and nodes, so that the references to it keep their meaning. */
static bool keeps_its_place(const struct intent *in, const struct change *c, const object_id *id)
{
    const struct entry *e = intent_entry(in, id);
    const struct object *was = intent_get(in, id);
    for (const struct op *op = c ? c->ops : NULL; c && op < ARRAY_END(c->ops, c->ops_n); op++)
        if (ID_EQ(&op->object->id, id) &&
            (!was || op->type != OP_PUT || entry_status(e) != CHANGE_COMMITTED || e->revs_n > 1 ||
                strcmp(was->name, op->object->name) != 0 ||
                !nodes_equal(&was->nodes, &op->object->nodes)))
            return false;
    return true;
}

static enum scope_limit walk_on_node(
    struct scope_search *s, const struct change *c, const struct object *o, const char *node)
{
    bool is_referenced = (K(ROUTER) | K(FIREWALL)) & 1u << o->kind;
    if (!intent_on_node(s->in, o, node) || (is_referenced && keeps_its_place(s->in, c, &o->id)))
        return scope_walk_below(s, &o, 1, node);
    return scope_walk_from(s, o, node);
}

static enum scope_limit add_wireguard_twin(
    struct scope_search *s, const struct change *c, const struct object *o)
{
    const struct object *twin = overlay_wireguard_twin(s->in, c, o);
    if (!twin)
        return NO_SCOPE_FIELD;
    scope_add(s, twin);
    return s->here && intent_on_node(s->in, twin, s->here) ? scope_walk_below(s, &twin, 1, s->here)
                                                           : SCOPE_FOUND;
}

/* After concurrent creations, each decides whether the other is admitted. */
static bool has_twin(const struct intent *in, const struct object *project)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, KIND_PROJECT, &i));)
        if (!ID_EQ(&o->id, &project->id) && strcmp(o->name, project->name) == 0)
            return true;
    return false;
}

static enum scope_limit add_revision(
    struct scope_search *s, const struct change *c, const struct object *o)
{
    const char *node;
    enum scope_limit limit = object_limit(s, c, o);
    if (limit)
        return limit;
    scope_add(s, o);
    if (o->kind == KIND_PROJECT) /* its members that follow are in the change */
        return has_twin(s->in, o) ? NO_SCOPE_PLACEMENT : SCOPE_FOUND;
    scope_add(s, project_find(s->in, object_project(o)));
    if (overlay_is_encrypted(o))
        limit = add_wireguard_twin(s, c, o);
    /* What a port is attached to on its own node decides which firewalls' rules admit it. */
    bool walks_others = s->use == SCOPE_FOR_RULES || o->kind == KIND_PORT;
    for (size_t i = 0; !limit && walks_others && (node = intent_each_node_of(s->in, o, &i));)
        if (!s->here || strcmp(node, s->here) != 0)
            limit = s->use == SCOPE_FOR_RULES ? walk_on_node(s, c, o, node)
                                              : scope_walk_below(s, &o, 1, node);
    if (!limit && s->here && !intent_is_elsewhere(s->in, o, s->here))
        limit = walk_on_node(s, c, o, s->here);
    return limit;
}

struct namesakes {
    const struct object *of;
    struct revisions *found;
};

static void add_namesake_port(void *ctx, const struct object *o)
{
    const struct namesakes *x = ctx;
    if (o->kind == KIND_PORT && !ID_EQ(&o->id, &x->of->id) && ifname_same(o->name, x->of->name))
        revisions_add(x->found, o);
}

/* A port that is not admitted has its firewalls only while no other object has its name. */
static enum scope_limit add_tenants(
    struct scope_search *s, const struct change *c, struct revisions *l)
{
    for (size_t i = 0, n = l->n; s->here && i < n; i++)
        mentions_each(
            s->in, s->here, l->v[i]->name, add_namesake_port, &(struct namesakes){l->v[i], l});
    /* The rules refuse to take an overlay from a firewall that names it. */
    unsigned named = K(FIREWALL) | (s->use == SCOPE_FOR_RULES ? K(OVERLAY) : 0);
    for (size_t i = 0, n = l->n; i < n; i++)
        if (named & 1u << l->v[i]->kind && !keeps_its_place(s->in, c, &l->v[i]->id))
            tenant_each_referrer(s->in, l->v[i], revisions_add, l);
    return tenant_scope_add(s, l->v, l->n);
}

/* Frees `l`. */
static enum scope_limit collect(const struct scope_request *q, const struct change *c,
    struct revisions *l, struct change_scope *ret)
{
    struct scope_search s = {q->in, q->ledger, q->here, q->use, ret};
    enum scope_limit limit = SCOPE_FOUND;
    ret->has_tenants = q->with_tenants;
    for (size_t i = 0; i < l->n && !ret->has_tenants; i++)
        ret->has_tenants = tenant_scope_is_needed(&s, c, l->v[i]);
    for (size_t i = 0; i < l->n && !limit; i++)
        limit = add_revision(&s, c, l->v[i]);
    if (!limit && ret->has_tenants)
        limit = add_tenants(&s, c, l);
    map_done(&s.expanded);
    free(l->v);
    if (!limit && reaches_vale(q->in, ret))
        return NO_SCOPE_FAST_SWITCH;
    if (!limit && reaches_guest_settings(q->in, ret))
        return NO_SCOPE_FIELD;
    return !limit && reaches_device_per_end(q->in, c, ret) ? NO_SCOPE_DEVICE_PER_ENDPOINT : limit;
}

static enum scope_limit scope_change(
    const struct scope_request *q, const struct change *c, struct change_scope *ret)
{
    struct revisions l = {0};
    enum scope_limit limit = SCOPE_FOUND;
    if (c->ops_n == 0 || c->ops_n > SCOPE_OPS_MAX)
        return NO_SCOPE_SIZE;
    if (q->use == SCOPE_FOR_RULES && change_may_exceed_count(q->in, c)) /* a scope cannot count */
        return NO_SCOPE_SWITCH_LIMIT;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++)
        if ((limit = op_limit(q->in, op)))
            return limit;
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++) {
        revisions_add_entry(&l, q->in, &op->object->id);
        if (op->type != OP_DELETE)
            revisions_add(&l, op->object);
        map_set(&ret->ids, op->object->id.b, ID_BYTES, ret);
    }
    limit = collect(q, c, &l, ret);
    return !limit && moves_ways_around(q->in, c, ret) ? NO_SCOPE_ROUTING : limit;
}

static enum scope_limit found_or_empty(enum scope_limit limit, struct change_scope *scope)
{
    if (limit)
        change_scope_done(scope);
    return limit;
}

enum scope_limit change_scope_find(
    const struct scope_request *q, const struct change *c, struct change_scope *ret)
{
    *ret = (struct change_scope){0};
    return found_or_empty(scope_change(q, c, ret), ret);
}

enum scope_limit object_scope_find(const struct scope_request *q, const struct intent *past,
    const object_id *id, struct change_scope *ret)
{
    struct revisions l = {0};
    *ret = (struct change_scope){0};
    revisions_add_entry(&l, q->in, id);
    if (past)
        revisions_add_entry(&l, past, id);
    return found_or_empty(collect(q, NULL, &l, ret), ret);
}

void change_scope_done(struct change_scope *a)
{
    map_done(&a->ids);
    *a = (struct change_scope){0};
}
