/* scope_walk.c: see intent/scope_walk.h.
 *
 *     port ─── parent ───► switch ── above it: all its ports, VLANs, their dependants …
 *                            └── below it: its uplink, its parents …, and its other users
 *
 * Follows names, each once in each direction, so that a switch with many ports is walked once.
 * References (a router, a firewall, a mirror) are followed only downwards. A port of an overlay
 * with a router or a firewall does not add the overlay's other ports (docs/adr/0058). */
#include "intent/scope_walk.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/intent_inner.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_peering.h"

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
    struct scope_search *search;
    const struct intent *in;
    const char *node;
    const struct value *roles;  /* of the node, or NULL */
    const struct object *start; /* the changed object, or NULL */
    struct map seen;            /* the directions and names queued so far */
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

static struct walk walk_on(struct scope_search *s, const char *node)
{
    const struct object *o = intent_node(s->in, node);
    const struct value *roles = o ? value_get(o->spec, "roles") : NULL;
    return (struct walk){
        .search = s, .in = s->in, .node = node, .roles = value_is(roles, VALUE_MAP) ? roles : NULL};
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

static void add_id(struct scope_search *s, const object_id *id)
{
    map_set(&s->ret->ids, id->b, sizeof(id->b), s->ret);
}

/* Also adds namesakes on other nodes, so that messages still qualify the name. The spanning one may
 * be the object itself, before it moves. */
static void add_named(void *ctx, const struct object *o)
{
    struct scope_search *s = ctx;
    add_id(s, &o->id);
    if (!nodes_is_local(&o->nodes))
        return;
    const struct item *others[] = {
        names_find(s->in, SCOPE_SPAN, o->kind, o->name, NULL, NULL, NULL),
        names_on_other_node(s->in, o)};
    for (size_t i = 0; i < ARRAY_LEN(others); i++)
        if (others[i])
            add_id(s, &others[i]->pub.id);
}

/* Adds the claim's owner, and the other objects that request it. */
static void claimed(void *ctx, enum claim_type type, const char *key)
{
    struct scope_search *s = ctx;
    const struct claim *held = s->l ? ledger_claim_rival(s->l, type, key, NULL) : NULL;
    const object_id *id = held ? &held->holder : NULL;
    const struct object *holder = id ? intent_get(s->in, id) : NULL;
    mentions_each_claim(s->in, type, key, add_named, s);
    if (holder)
        add_named(s, holder);
    else if (id)
        add_id(s, id);
}

/* Adds the underlay interfaces, which have the addresses of the tunnel's endpoints. */
static void add_carriers(struct scope_search *s, const struct object *tunnel)
{
    struct ends ends;
    ends_of(s->in, tunnel, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct object *o = end_carrier(s->in, &ends.v[i]);
        if (o)
            add_named(s, o);
    }
    ends_done(&ends);
}

void scope_add(struct scope_search *s, const struct object *o)
{
    if (!o || map_set(&s->expanded, &(uintptr_t){(uintptr_t)o}, sizeof(uintptr_t), s))
        return;
    add_named(s, o);
    ledger_named(s->in, o, claimed, s);
    if (K_TUNNELS & 1u << o->kind)
        add_carriers(s, o);
}

bool scope_switch_has_fixed_mtu(const struct intent *in, const char *name, const char *node)
{
    const struct object *o = intent_find(in, KIND_SWITCH, name, node, NULL);
    return !o || object_value(o, "uplink", node) || object_value(o, "mtu", node);
}

/* An exit is a port of its switch, and is rendered from all overlays of its router. */
static void reached_exit(struct walk *w, const struct step *s)
{
    w->is_unbounded |= s->way == UP && !(w->start->kind == KIND_PORT &&
                                           scope_switch_has_fixed_mtu(w->in, s->name, w->node));
}

static void reached(void *ctx, const struct object *o)
{
    struct walk *w = ctx;
    const struct step s = *w->step;
    bool is_tenants = (K(ROUTER) | K(FIREWALL)) & 1u << o->kind;
    if ((s.way == DOWN || is_tenants) && !has_name(w, o, s.name)) {
        if (o->kind == KIND_ROUTER)
            reached_exit(w, &s);
        return;
    }
    w->is_unbounded |= is_tenants && s.way != DOWN && !ID_EQ(&o->id, &w->start->id);
    scope_add(w->search, o);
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
    struct scope_search *s = ctx;
    mentions_each_ip(s->in, ip, add_named, s);
}

/* Takes the remaining steps. Returns whether the scope is still small and complete. */
static enum scope_limit walk_end(struct walk *w)
{
    while (w->steps.n && w->search->ret->ids.n <= SCOPE_OBJECTS_MAX) {
        const struct step s = w->steps.v[--w->steps.n];
        step_go(w, &s);
    }
    map_done(&w->seen);
    free(w->steps.v);
    if (w->is_unbounded)
        return NO_SCOPE_TENANTS;
    return w->search->ret->ids.n <= SCOPE_OBJECTS_MAX ? SCOPE_FOUND : NO_SCOPE_SIZE;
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
    scope_add(w->search, o);
    object_ips(o, ip_of, w->search);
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

enum scope_limit scope_walk_from(struct scope_search *s, const struct object *o, const char *node)
{
    struct walk w = walk_on(s, node);
    w.start = o;
    walk_from(&w, o);
    return walk_end(&w);
}

enum scope_limit scope_walk_below(
    struct scope_search *s, const struct object *const *v, size_t n, const char *node)
{
    struct walk w = walk_on(s, node);
    for (size_t i = 0; i < n; i++) {
        if (intent_on_node(s->in, v[i], node))
            object_names(v[i], go, &(struct naming){&w, DOWN});
        go_mentioned(&w, v[i], DOWN);
    }
    return walk_end(&w);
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
    struct walk w = walk_on(&(struct scope_search){.in = in}, node);
    struct telling t = {&w, fn, ctx};
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(in, node, -1, &i));) {
        if (schema_kinds[o->kind].is_managed)
            continue;
        object_names(o, tell, &t);
        object_device_names(o, fn, ctx);
        const struct object *peer;
        for (size_t k = 0; (peer = router_each_peer(in, o, &k));)
            fn(ctx, peering_link_name(&o->id, &peer->id, (char[IFNAME_BYTES]){0}));
        object_mentions(o, tell, &t);
    }
}
