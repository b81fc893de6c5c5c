/* scope.c: walks from the changed objects to all objects that affect them or depend on them.
 *
 *     port ─── parent ───► switch ── above it: all its ports, VLANs, their dependants …
 *                            └── below it: its uplink, its parents …, and its other users
 *
 * Follows names, each once in each direction, so that a switch with many ports is walked once.
 * References (a router, a firewall, a mirror) are followed only downwards. A port of an overlay
 * with a router or a firewall does not add the overlay's other ports (docs/adr/0058). */
#include "intent/scope.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/intent_inner.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/count_limit.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/firewall.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_exit.h"

enum way {
    UP = 1 << 0,     /* objects that have or refer to the name, and their dependants */
    DOWN = 1 << 1,   /* the object that has the name, and its dependencies */
    BESIDE = 1 << 2, /* only the objects that refer to the name */
};

struct step {
    char name[IFNAME_KEY];
    enum way way;
};

struct walk {
    const struct intent *in;
    const struct ledger *l;
    const char *node;
    const struct value *roles; /* of the node, or NULL */
    struct change_scope *ret;
    struct map seen; /* the directions and names queued so far */
    struct {
        struct step *v;
        size_t n, cap;
    } steps;                 /* remaining */
    const struct step *step; /* the current one */
    bool is_unbounded;       /* an object's dependants cannot be found */
};

struct naming {
    struct walk *w;
    enum way way;
};

static struct walk walk_on(
    const struct intent *in, const struct ledger *l, const char *node, struct change_scope *ret)
{
    const struct object *o = intent_node(in, node);
    const struct value *roles = o ? value_get(o->spec, "roles") : NULL;
    return (struct walk){.in = in,
        .l = l,
        .node = node,
        .roles = value_is(roles, VALUE_MAP) ? roles : NULL,
        .ret = ret};
}

static const char *meant(const struct walk *w, const char *name)
{
    return w->roles && value_get(w->roles, name) ? intent_ifname(w->in, w->node, name) : name;
}

/* Queues a step. A role and its interface count as one name. */
static void go(void *ctx, const char *name)
{
    const struct naming *n = ctx;
    struct walk *w = n->w;
    char key[IFNAME_KEY + 1] = {'a' + (char)n->way};
    struct step s = {.way = n->way};
    ifname_key(meant(w, name), s.name);
    memcpy(key + 1, s.name, sizeof(s.name));
    if (!map_set_str(&w->seen, key, w))
        VEC_PUSH(&w->steps, s);
}

static void go_mentioned(struct walk *w, const struct object *o, enum way way)
{
    (way == DOWN ? object_mentions : object_uses)(o, go, &(struct naming){w, way});
}

static void go_named(struct walk *w, const struct object *o, enum way way)
{
    object_names(o, go, &(struct naming){w, way});
    object_shares(o, go, &(struct naming){w, way});
}

static bool has_name(const struct walk *w, const struct object *o, const char *name)
{
    return ifname_same(o->name, name) || ifname_same(meant(w, o->name), name);
}

static void add(struct change_scope *a, const object_id *id)
{
    map_set(&a->ids, id->b, sizeof(id->b), a);
}

/* Also adds a namesake on another node, so that messages still qualify the name. */
static void add_named(void *ctx, const struct object *o)
{
    struct walk *w = ctx;
    const struct item *other = nodes_is_local(&o->nodes) ? names_namesake(w->in, o) : NULL;
    add(w->ret, &o->id);
    if (other)
        add(w->ret, &other->pub.id);
}

/* Adds the claim's owner, and the other objects that request it. */
static void claimed(void *ctx, enum claim_type type, const char *key)
{
    struct walk *w = ctx;
    const struct claim *held = w->l ? ledger_claim_rival(w->l, type, key, NULL) : NULL;
    const object_id *id = held ? &held->holder : NULL;
    const struct object *holder = id ? intent_get(w->in, id) : NULL;
    mentions_each_claim(w->in, type, key, add_named, w);
    if (holder)
        add_named(w, holder);
    else if (id)
        add(w->ret, id);
}

/* Adds the underlay interfaces, which have the addresses of the tunnel's endpoints. */
static void add_carriers(struct walk *w, const struct object *tunnel)
{
    struct ends ends;
    ends_of(w->in, tunnel, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct object *o = end_carrier(w->in, &ends.v[i]);
        if (o)
            add_named(w, o);
    }
    ends_done(&ends);
}

static void add_object(struct walk *w, const struct object *o)
{
    add_named(w, o);
    ledger_named(w->in, o, claimed, w);
    if (K_TUNNELS & 1u << o->kind)
        add_carriers(w, o);
}

static void reached(void *ctx, const struct object *o)
{
    struct walk *w = ctx;
    const struct step s = *w->step;
    if ((s.way == DOWN || o->kind == KIND_FIREWALL) && !has_name(w, o, s.name))
        return;
    /* An exit is a port of its switch, and is rendered from all overlays of its router. */
    w->is_unbounded |= s.way != DOWN && (K(ROUTER) | K(FIREWALL)) & 1u << o->kind;
    add_object(w, o);
    if (s.way == UP)
        go_named(w, o, UP);
    if (s.way != BESIDE)
        go_mentioned(w, o, DOWN);
}

/* A tunnel affects its underlay interface, but not the other users of that interface. */
static void each_of_name(struct walk *w, const char *name)
{
    (w->step->way == DOWN ? mentions_each_but_ports : mentions_each)(
        w->in, w->node, name, reached, w);
    if (w->step->way == UP)
        mentions_each_tunnel(w->in, w->node, name, reached, w);
}

static void step_go(struct walk *w, const struct step *s)
{
    w->step = s;
    each_of_name(w, s->name);
    for (size_t i = 0; w->roles && i < w->roles->n; i++)
        if (ifname_same(meant(w, w->roles->keys[i]), s->name))
            each_of_name(w, w->roles->keys[i]);
}

/* For the object's parent, also visits the other users of the parent's own parent. */
static void hangs_on(void *ctx, const struct object *o)
{
    struct walk *w = ctx;
    if (has_name(w, o, w->step->name))
        go_mentioned(w, o, BESIDE);
}

static void ip_of(void *ctx, const char *ip)
{
    struct walk *w = ctx;
    mentions_each_ip(w->in, ip, add_named, w);
}

/* Takes the remaining steps. Returns whether the scope is still small and complete. */
static enum scope_limit walk_end(struct walk *w)
{
    while (w->steps.n && w->ret->ids.n <= SCOPE_OBJECTS_MAX) {
        const struct step s = w->steps.v[--w->steps.n];
        step_go(w, &s);
    }
    map_done(&w->seen);
    free(w->steps.v);
    if (w->is_unbounded)
        return NO_SCOPE_TENANTS;
    return w->ret->ids.n <= SCOPE_OBJECTS_MAX ? SCOPE_FOUND : NO_SCOPE_SIZE;
}

struct sharing {
    const struct object *overlay;
    bool is_shared;
};

static void note_sharing(void *ctx, const struct object *o)
{
    struct sharing *s = ctx;
    s->is_shared |= o != s->overlay && o->kind != KIND_FIREWALL;
}

/* Whether the port and the other ports of its overlay have nothing in common but their bridge: no
 * VLANs, no host-side MAC address, and no switch above the overlay. */
static bool is_independent(const struct walk *w, const struct object *o)
{
    struct sharing s = {o->kind == KIND_PORT ? port_overlay(w->in, o) : NULL, false};
    if (!s.overlay || !(overlay_is_routed(s.overlay) || value_get(s.overlay->spec, "firewall")) ||
        value_get(o->spec, "mac") || value_get(o->spec, "vlan") || value_get(o->spec, "trunk"))
        return false;
    mentions_each_but_ports(w->in, w->node, s.overlay->name, note_sharing, &s);
    return !s.is_shared;
}

static void walk_from(struct walk *w, const struct object *o)
{
    add_object(w, o);
    object_ips(o, ip_of, w);
    size_t from = w->steps.n;
    go_named(w, o, UP);
    if (is_independent(w, o)) {
        go_mentioned(w, o, DOWN);
        return;
    }
    if (K_TUNNELS & 1u << o->kind) {
        go_mentioned(w, o, DOWN);
        go_mentioned(w, o, BESIDE);
    } else {
        go_mentioned(w, o, UP);
    }
    for (size_t i = from, to = w->steps.n; i < to; i++) {
        const struct step s = w->steps.v[i];
        w->step = &s;
        mentions_each_but_ports(w->in, w->node, s.name, hangs_on, w);
    }
    go_mentioned(w, o, DOWN);
}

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

/* A forward depends on the address and the nodes of its port, and on rivals for that address. */
static bool is_forward_target(const struct intent *in, const struct object *port)
{
    const struct object *router = port_router(in, port);
    struct router_forward f;
    for (size_t i = 0; router && router_each_forward(router, &i, &f);) {
        if (forward_matches(in, &f, port))
            return true;
        if (!f.to_name[0])
            continue;
        forward_resolve(in, router, &f);
        if (forward_matches(in, &(struct router_forward){.to = f.to}, port))
            return true;
    }
    return false;
}

struct twin_search {
    const struct intent *in;
    const struct object *port, *routed_overlay;
    bool found;
};

static void note_twin(void *ctx, const struct object *o)
{
    struct twin_search *s = ctx;
    s->found |= o->kind == KIND_PORT && !ID_EQ(&o->id, &s->port->id) &&
                (!s->routed_overlay || port_overlay(s->in, o) != s->routed_overlay);
}

static void find_twins(void *ctx, const char *key)
{
    const struct twin_search *s = ctx;
    mentions_each_ip(s->in, key, note_twin, ctx);
}

/* A firewall has an address once for a whole network, which may be several overlays or switches.
 * Whether a port outside the scope may have one of this port's addresses. */
static bool has_twin(const struct intent *in, const struct object *port)
{
    const struct object *overlay = port_overlay(in, port);
    struct twin_search s = {in, port, overlay_is_routed(overlay) ? overlay : NULL, false};
    if (port_firewalls_of(in, port).filters_in)
        port_member_keys(port, !s.routed_overlay, find_twins, &s);
    return s.found;
}

/* Exits block the underlays of all overlays, and firewalls tell networks apart by their switches,
 * on every node. */
static bool may_affect_tenants(const struct intent *in, const struct object *o)
{
    if (o->kind == KIND_PORT)
        return is_forward_target(in, o) || has_twin(in, o);
    return intent_each(in, KIND_FIREWALL, &(size_t){0}) || exits_exist(in);
}

/* Other nodes have its addresses in the sets of firewalls and guards. */
static bool is_rendered_everywhere(const struct intent *in, const struct object *o)
{
    return o->kind == KIND_PORT &&
           (value_get(o->spec, "shared") || port_firewalls_of(in, o).filters_in);
}

static enum scope_limit object_limit(const struct intent *in, const struct object *o)
{
    const char *node;
    if (!is_scoped(o))
        return K_INCREMENTAL & 1u << o->kind ? NO_SCOPE_FIELD : NO_SCOPE_KIND;
    if (may_affect_tenants(in, o))
        return NO_SCOPE_TENANTS;
    if (K_TUNNELS & 1u << o->kind && depends_on_routes(in, o))
        return NO_SCOPE_ROUTING;
    for (size_t i = 0; (node = intent_each_node_of(in, o, &i));)
        if (moves_ways(in, o, node) || shares_default_route(in, o, node))
            return NO_SCOPE_ROUTING;
    return SCOPE_FOUND;
}

bool intent_is_elsewhere(const struct intent *in, const struct object *o, const char *node)
{
    bool is = is_scoped(o) && !intent_on_node(in, o, node);
    return is && !moves_ways(in, o, node) && !may_affect_tenants(in, o) &&
           !is_rendered_everywhere(in, o);
}

/* here: the node that will render the scope; may be NULL. */
static enum scope_limit scope_object(const struct intent *in, const struct ledger *l,
    const struct object *o, const char *here, struct change_scope *ret)
{
    const char *node;
    size_t nodes = 0;
    enum scope_limit limit = object_limit(in, o);
    for (size_t i = 0; !limit && (node = intent_each_node_of(in, o, &i)); nodes++) {
        struct walk w = walk_on(in, l, node, ret);
        walk_from(&w, o);
        limit = walk_end(&w);
    }
    if (!limit && here && !intent_on_node(in, o, here) && is_rendered_everywhere(in, o)) {
        struct walk w = walk_on(in, l, here, ret);
        go_mentioned(&w, o, DOWN);
        limit = walk_end(&w);
    }
    /* The name of an object without nodes may be in use on any node. */
    return limit || nodes > 0 ? limit : NO_SCOPE_PLACEMENT;
}

/* Covers all revisions, since the change may put another one into effect. */
static enum scope_limit scope_entry(const struct intent *in, const struct ledger *l,
    const object_id *id, const char *here, struct change_scope *ret)
{
    const struct entry *e = intent_entry(in, id);
    enum scope_limit limit = SCOPE_FOUND;
    for (size_t i = 0; !limit && e && i < e->revs_n; i++)
        if (e->revs[i]->type == OP_PUT)
            limit = scope_object(in, l, e->revs[i]->object, here, ret);
    return limit;
}

/* The object's uplink, if that is a host interface or a bond; else NULL. */
static const char *host_uplink(const struct intent *in, const struct object *o, const char *node)
{
    bool leads = o && schema_field(schema_kinds[o->kind].fields, "uplink") &&
                 intent_on_node(in, o, node);
    const char *uplink = leads ? object_text(o, "uplink", node) : NULL;
    for (int k = 0; uplink && k < KIND_COUNT; k++)
        if (schema_kinds[k].is_interface && !schema_field(schema_kinds[k].fields, "members") &&
            intent_find(in, (enum kind)k, uplink, node, NULL))
            return NULL;
    return uplink;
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
        for (size_t i = 0; !moves && both[k] && (node = intent_each_node_of(in, both[k], &i));) {
            const char *was = host_uplink(in, before, node), *is = host_uplink(in, after, node);
            moves = was && is ? strcmp(was, is) != 0 : was != is;
        }
    return moves;
}

/* Whether it changes between local and spanning; namesakes may then be outside the scope. */
static bool becomes_local(const struct intent *in, const struct op *op)
{
    const struct object *was = intent_get(in, &op->object->id);
    return was && op->type == OP_PUT &&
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

/* The names of such an overlay's devices follow from the addresses of other nodes. */
static bool reaches_device_per_end(
    const struct intent *in, const struct change *c, const struct change_scope *a)
{
    const void *id;
    for (size_t i = 0; i < c->ops_n; i++)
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

static enum scope_limit scope_change(const struct intent *in, const struct ledger *l,
    const struct change *c, const char *here, struct change_scope *ret)
{
    if (c->ops_n == 0 || c->ops_n > SCOPE_OPS_MAX)
        return NO_SCOPE_SIZE;
    if (change_may_exceed_count(in, c)) /* a scope cannot count */
        return NO_SCOPE_SWITCH_LIMIT;
    for (const struct op *op = c->ops; op < c->ops + c->ops_n; op++) {
        enum scope_limit limit = op_limit(in, op);
        if (!limit)
            limit = scope_entry(in, l, &op->object->id, here, ret);
        if (!limit && op->type != OP_DELETE)
            limit = scope_object(in, l, op->object, here, ret);
        if (limit)
            return limit;
        add(ret, &op->object->id);
        ret->changed[ret->changed_n++] = op->object->id;
    }
    if (moves_ways_around(in, c, ret))
        return NO_SCOPE_ROUTING;
    if (reaches_vale(in, ret))
        return NO_SCOPE_FAST_SWITCH;
    return reaches_device_per_end(in, c, ret) ? NO_SCOPE_DEVICE_PER_ENDPOINT : SCOPE_FOUND;
}

enum scope_limit change_scope_find(const struct intent *in, const struct ledger *l,
    const struct change *c, const char *here, struct change_scope *ret)
{
    *ret = (struct change_scope){0};
    enum scope_limit limit = scope_change(in, l, c, here, ret);
    if (limit)
        change_scope_done(ret);
    return limit;
}

void change_scope_done(struct change_scope *a)
{
    map_done(&a->ids);
    *a = (struct change_scope){0};
}

/* --- names ------------------------------------------------------------------------------------ */

struct search {
    const char *name;
    bool found;
};

static void search_name(void *ctx, const char *name)
{
    struct search *s = ctx;
    s->found |= ifname_same(name, s->name);
}

bool object_refers_to(const struct object *o, const char *name)
{
    struct search s = {name, false};
    object_mentions(o, search_name, &s);
    return s.found;
}

struct telling {
    const struct walk *names;
    void (*fn)(void *ctx, const char *name);
    void *ctx;
};

static void tell(void *ctx, const char *name)
{
    const struct telling *t = ctx;
    t->fn(t->ctx, meant(t->names, name));
}

void intent_ifnames(
    const struct intent *in, const char *node, void (*fn)(void *ctx, const char *name), void *ctx)
{
    struct walk w = walk_on(in, NULL, node, NULL);
    struct telling t = {&w, fn, ctx};
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(in, node, -1, &i));) {
        if (schema_kinds[o->kind].is_managed)
            continue;
        object_names(o, tell, &t);
        object_mentions(o, tell, &t);
    }
}
