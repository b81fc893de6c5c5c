/* draft_consent.c: see draft/draft_consent.h. */
#include "agent/draft/draft_consent.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/draft/draft_pools.h"
#include "base/yield.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/project.h"

struct binding {
    const struct intent *in;
    bool is_supported;   /* by all nodes */
    struct map changed;  /* object ID → 1 + its operation */
    struct map projects; /* name → 1 + the operation that deletes that project */
};

void draft_consent_carry(const struct object *live, struct object *o)
{
    const struct value *ids = live ? value_get(live->spec, PEER_IDS_FIELD) : NULL;
    if (live)
        value_set(o->spec, PEER_IDS_FIELD, ids ? value_clone(ids) : NULL);
}

static const struct op *op_of(const struct draft *d, const void *number)
{
    return number ? &d->change->ops[(uintptr_t)number - 1] : NULL;
}

/* The router of another owner that has this name now; NULL: none. */
static const struct object *foreign_router(
    const struct binding *x, const struct object *router, const char *name)
{
    const struct object *peer = intent_find(x->in, KIND_ROUTER, name,
        nodes_is_local(&router->nodes) ? router->nodes.names[0] : NULL, NULL);
    return peer && !object_is_in(peer, object_project(router)) ? peer : NULL;
}

static void bind_peer(struct object *router, const char *name, const object_id *id)
{
    struct value *list = value_get(router->spec, PEER_IDS_FIELD);
    struct value *entry = value_add(
        list ? list : value_set(router->spec, PEER_IDS_FIELD, value_list()), value_map());
    value_set_text(entry, "peer", name);
    value_set_text(entry, "id", ID_TEXT(id));
}

/* `live` NULL: drops the entries of all unlisted names. Otherwise only those of former peers, and
 * the rules refuse the others. */
static void drop_entries(struct object *router, const char *field, const struct object *live)
{
    const struct value *list = value_get(router->spec, field);
    struct value *kept = NULL;
    for (size_t i = 0; list && i < list->n; i++) {
        const char *name = value_get_text(list->v[i], "peer");
        if (router_lists_peer(router, name) || (live && !router_lists_peer(live, name)))
            value_add(kept = kept ? kept : value_list(), value_clone(list->v[i]));
    }
    value_set(router->spec, field, kept);
}

static void update(const struct binding *x, const struct draft *d, struct object *router,
    const struct object *live)
{
    const char *name;
    if (!live && !d->undoes) /* the IDs in an export may be another cluster's */
        value_set(router->spec, PEER_IDS_FIELD, NULL);
    drop_entries(router, PEER_IDS_FIELD, NULL);
    if (live)
        drop_entries(router, PEER_PREFIXES_FIELD, live);
    for (size_t i = 0; x->is_supported && (name = router_each_peer_name(router, &i));) {
        const struct object *peer = foreign_router(x, router, name);
        const struct op *op = peer ? op_of(d, map_get(&x->changed, peer->id.b, ID_BYTES)) : NULL;
        bool is_replaced = op && op->type == OP_DELETE && !(live && router_lists_peer(live, name));
        if (peer && !is_replaced && !router_peer_id(router, name))
            bind_peer(router, name, &peer->id);
    }
}

/* The operation that deletes the router of this name, or else its project; NULL: none. */
static const struct op *deletion_of(
    const struct binding *x, const struct draft *d, const struct object *router, const char *name)
{
    const struct object *peer = foreign_router(x, router, name);
    const struct op *op = peer ? op_of(d, map_get(&x->changed, peer->id.b, ID_BYTES)) : NULL;
    if (op && op->type == OP_DELETE)
        return op;
    const char *dot = strchr(name, '.');
    return dot ? op_of(d, map_get(&x->projects, name, (size_t)(dot - name))) : NULL;
}

/* Consent that was given before its router existed, or before version 0.5, must not pass to the
 * next project of that name. */
static void bind_to_deleted(
    const struct agent *a, const struct binding *x, struct draft *d, const struct object *live)
{
    struct object *router = NULL;
    const char *name;
    size_t doc = 0;
    for (size_t i = 0; (name = router_each_peer_name(live, &i));) {
        const struct op *op = router_peer_id(live, name) ? NULL : deletion_of(x, d, live, name);
        if (!op)
            continue;
        router = router ? router : object_clone(live);
        bind_peer(router, name, &op->object->id);
        doc = d->doc_of_op[op - d->change->ops];
    }
    if (router)
        draft_add_edit(a, d, live, router, doc);
}

void draft_consent_assign(const struct agent *a, struct draft *d)
{
    struct binding x = {a->intent, members_have_level(a->members, LEVEL_0_5)};
    const struct object *o;
    bool deletes = false;
    size_t cursor = 0;
    for (size_t i = 0; i < d->change->ops_n; i++) {
        const struct op *op = &d->change->ops[i];
        void *number = (void *)(uintptr_t)(i + 1);
        if (op->object->kind == KIND_ROUTER)
            map_set(&x.changed, op->object->id.b, ID_BYTES, number);
        else if (op->object->kind == KIND_PROJECT && op->type == OP_DELETE)
            map_set(&x.projects, op->object->name, strlen(op->object->name), number);
        else
            continue;
        deletes |= op->type == OP_DELETE;
    }
    for (size_t i = 0; i < d->change->ops_n; i++) {
        struct object *router = d->change->ops[i].object;
        if (d->change->ops[i].type != OP_PUT || router->kind != KIND_ROUTER)
            continue;
        yield();
        const struct object *live = intent_get(a->intent, &router->id);
        struct value *was = value_clone(router->spec);
        update(&x, d, router, live);
        if (!value_equal(was, router->spec))
            draft_answer_again(d, live, router, &cursor);
        value_free(was);
    }
    deletes &= x.is_supported && ID_IS_ZERO(&d->project);
    for (size_t i = 0; deletes && (o = intent_each(a->intent, KIND_ROUTER, &i));)
        if (!map_get(&x.changed, o->id.b, ID_BYTES))
            bind_to_deleted(a, &x, d, o);
    map_done(&x.changed);
    map_done(&x.projects);
}
