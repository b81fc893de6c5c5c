/* affected_nodes.c: which nodes a change touches, from what it puts and deletes alone.
 *
 * Most changes name few nodes, or all: lists are looked up, selectors walk the members until all
 * are touched. */
#include "agent/draft/affected_nodes.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/confirmation.h"
#include "agent/cluster/members.h"
#include "agent/draft/draft.h"
#include "agent/status/object_state.h"
#include "base/mem.h"
#include "intent/kinds/encryption.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/firewall_members.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/public_address.h"

/* --- who is touched --------------------------------------------------------------------------- */

struct touched {
    const struct agent *a;
    struct map names; /* of all other members → its place + 1 */
    bool *is;         /* by place */
    size_t left;      /* not touched so far */
};

static void touch(struct touched *t, size_t place)
{
    t->left -= !t->is[place];
    t->is[place] = true;
}

static void touch_named(struct touched *t, const char *name)
{
    uintptr_t place = (uintptr_t)map_get_str(&t->names, name);
    if (place)
        touch(t, place - 1);
}

static void touch_nodes(struct touched *t, const struct intent *in, const struct object *o)
{
    if (o && o->kind == KIND_NODE)
        touch_named(t, o->name);
    if (!o || schema_kinds[o->kind].is_managed)
        return;
    for (size_t i = 0; o->nodes.type == NODES_LIST && i < o->nodes.n; i++)
        touch_named(t, o->nodes.names[i]);
    for (size_t i = 0; o->nodes.type != NODES_LIST && t->left && i < t->a->members->n; i++) {
        const char *name = t->a->members->v[i]->name;
        if (!t->is[i] && map_get_str(&t->names, name) && intent_on_node(in, o, name))
            touch(t, i);
    }
}

static void touch_dependent(void *ctx, const struct object *o)
{
    struct touched *t = ctx;
    touch_nodes(t, t->a->intent, o);
}

static const struct value *address_on(
    const struct intent *in, const struct object *o, const char *node)
{
    return o && intent_on_node(in, o, node) ? object_value(o, "address", node) : NULL;
}

static void touch_far_ends(struct touched *t, const struct intent *after, const char *node)
{
    const struct intent *before = t->a->intent;
    const struct object *overlay, *was = intent_node(before, node);
    bool changes_site = was && node_site_differs(was, intent_node(after, node));
    for (size_t i = 0; t->left && (overlay = intent_each(after, KIND_OVERLAY, &i));) {
        if (!ends_move(before, after, &overlay->id, node) &&
            !(changes_site && overlay_is_encrypted(overlay) &&
                intent_on_node(after, overlay, node)))
            continue;
        touch_nodes(t, before, intent_get(before, &overlay->id));
        touch_nodes(t, after, overlay);
    }
}

/* What carries ends, and what decides where a mesh has some. */
static void touch_far(struct touched *t, const struct intent *after, const object_id *id)
{
    const struct intent *before = t->a->intent;
    const struct object *was = intent_get(before, id), *is = intent_get(after, id);
    if (was && is && is->kind == KIND_NODE)
        touch_far_ends(t, after, is->name);
    /* What comes or goes carries nothing on one side of the change; a NIC stays. */
    const struct object *o = is ? is : was;
    if (!o || !(K_CARRIERS & 1u << o->kind) || (o->kind != KIND_NIC && !(was && is)))
        return;
    for (size_t i = 0; t->left && i < t->a->members->n; i++) {
        const char *node = t->a->members->v[i]->name;
        if (!value_equal(address_on(before, was, node), address_on(after, is, node)))
            touch_far_ends(t, after, node);
    }
}

/* Every node of the router has a port's routes. The start or stop of a guest does not wait for
 * them. */
static void touch_routing_nodes(struct touched *t, const struct intent *after,
    const struct object *was, const struct object *is)
{
    if (!was || !is || value_equal(was->spec, is->spec))
        return;
    if (port_has_routes(was))
        touch_nodes(t, t->a->intent, port_router(t->a->intent, was));
    if (port_has_routes(is))
        touch_nodes(t, after, port_router(after, is));
}

/* Those that count down for a change; not those that were away before it and still are. */
static void touch_counting(struct touched *t, const struct confirmation *x)
{
    for (size_t i = 0; x && i < t->a->members->n; i++) {
        const struct cluster_member *m = t->a->members->v[i];
        if (confirmation_place(x, "nodes", &m->is.id) >= 0 &&
            (member_is_reached(m) || confirmation_place(x, "away", &m->is.id) < 0))
            touch_named(t, m->name);
    }
}

static const struct object *object_before(
    const struct agent *a, const struct draft *d, const object_id *id)
{
    return intent_get(d->repeated ? d->replaced : a->intent, id);
}

static const struct intent *intent_after(const struct agent *a, const struct draft *d)
{
    return d->repeated ? a->intent : d->after;
}

void touched_others(const struct agent *a, const struct draft *d, struct node_names *ret)
{
    const struct change *c = d->change;
    const struct intent *after = intent_after(a, d);
    struct map firewalls = MAP_INIT;
    struct touched t = {.a = a, .names = MAP_INIT, .is = mem_alloc(a->members->n + 1)};
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed || ID_EQ(&m->is.id, &a->identity.self))
            continue;
        if (after && !intent_node(after, ID_TEXT(&m->is.id)))
            continue; /* who is taken out does nothing for it: its network stays as it is */
        map_set_str(&t.names, m->name, (void *)(uintptr_t)(i + 1));
        t.left++;
    }
    touch_counting(&t, confirmation_settled_by(a, c));
    for (size_t i = 0; after && t.left && i < c->ops_n; i++) {
        const object_id *id = &c->ops[i].object->id;
        touch_nodes(&t, a->intent, object_before(a, d, id));
        touch_nodes(&t, after, intent_get(after, id));
        touch_far(&t, after, id);
        touch_routing_nodes(&t, after, object_before(a, d, id), intent_get(after, id));
        firewall_members_compare(
            &firewalls, a->intent, object_before(a, d, id), intent_get(after, id));
    }
    /* `after` may be only the change's scope. */
    firewall_each_dependent(a->intent, &firewalls, touch_dependent, &t);
    map_done(&firewalls);
    for (size_t i = 0; i < a->members->n; i++)
        if (t.is[i])
            node_names_add(ret, a->members->v[i]->name);
    map_done(&t.names);
    free(t.is);
}

static bool stands_here(const struct agent *a, const struct intent *in, const struct object *o)
{
    if (o && o->kind == KIND_NODE)
        return strcmp(o->name, a->node) == 0;
    return o && !schema_kinds[o->kind].is_managed && intent_on_node(in, o, a->node);
}

bool touched_here(const struct agent *a, const struct draft *d)
{
    const struct intent *after = intent_after(a, d);
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const object_id *id = &d->change->ops[i].object->id;
        if (stands_here(a, a->intent, object_before(a, d, id)) ||
            stands_here(a, after, intent_get(after, id)))
            return true;
    }
    return false;
}

bool touched_rides(const struct agent *a, const struct change *c, const struct object *overlay)
{
    struct ends ends;
    bool rides = false;
    ends_of(a->intent, overlay, &ends);
    for (size_t i = 0; !rides && ends_on_node(&ends, a->node) && i < c->ops_n; i++) {
        const struct object *o = intent_get(a->intent, &c->ops[i].object->id);
        bool may = o && K_CARRIERS & 1u << o->kind;
        for (size_t j = 0; may && !rides && j < ends.n; j++)
            rides = ends.v[j].node && strcmp(ends.v[j].node, a->node) != 0 &&
                    end_carrier(a->intent, &ends.v[j]) == o;
    }
    ends_done(&ends);
    return rides;
}

bool touched_wholly(const struct agent *a, const struct change *c)
{
    bool removes = false, renames = false;
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct op *op = &c->ops[i];
        node_id id;
        if (op->object->kind != KIND_NODE)
            continue;
        removes |= op->type == OP_DELETE && strcmp(op->object->name, a->node) == 0;
        renames |= op->type == OP_PUT && object_node_id(op->object, &id, NULL) &&
                   ID_EQ(&id, &a->identity.self);
    }
    return removes && renames;
}

bool touched_wholly_unsettled(struct agent *a, const struct change *c)
{
    const struct object *o;
    struct object_status s = {0};
    for (size_t i = 0; touched_wholly(a, c) && (o = intent_each_on(a->intent, a->node, -1, &i));) {
        if (schema_kinds[o->kind].is_managed)
            continue;
        object_status(a, o, &s);
        if (!object_state_is_settled(s.state))
            return true;
    }
    return false;
}
