/* follow.c: the edits that follow from a change or the deletion of a project, or from a change of
 * an object's project. See intent/project/request.h. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/intent_inner.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/router_peering.h"
#include "intent/project/request.h"
#include "intent/project/settings.h"
#include "intent/project/spec.h"
#include "intent/words.h"

struct following {
    struct project_request *q;
    struct map ops; /* object ID → its place in the change + 1 */
    size_t indexed;
    size_t doc;                     /* that causes the present edits */
    const struct object *was;       /* the object of that operation before the change */
    const struct object *is;        /* and after it */
    struct members_of_project next; /* the objects that may follow it */
};

static const struct op *op_of(struct following *x, const object_id *id)
{
    const struct change *c = x->q->change;
    for (; x->indexed < c->ops_n; x->indexed++)
        map_set(&x->ops, c->ops[x->indexed].object->id.b, ID_BYTES, (void *)(x->indexed + 1));
    size_t place = (size_t)map_get(&x->ops, id->b, ID_BYTES);
    return place ? &c->ops[place - 1] : NULL;
}

/* `edit` returns whether it has changed the object. */
static void follow(struct following *x, const struct object *live,
    bool (*edit)(struct following *x, const struct object *live, struct object *o))
{
    const struct op *op = op_of(x, &live->id);
    if (op) {
        if (op->type == OP_PUT && edit(x, live, op->object))
            x->q->edited(x->q->ctx, live, op->object);
        return;
    }
    struct object *copy = object_clone(live);
    if (!edit(x, live, copy)) {
        object_free(copy);
        return;
    }
    x->q->add_edit(x->q->ctx, live, copy, x->doc);
    project_request_note(x->q, copy);
}

/* --- settings --------------------------------------------------------------------------------- */

static bool take_settings(struct following *x, const struct object *live, struct object *o)
{
    if (!object_is_in(o, x->is->name) || !project_settings_follow(x->was, x->is, o))
        return false;
    project_request_complete(x->q, x->is, &(struct project_document){x->doc, live}, o);
    return true;
}

static void follow_project(struct following *x)
{
    struct project p = project_open(x->q->in, x->was);
    const struct members_of_project *members = project_members(&p);
    for (size_t i = 0; i < members->n; i++)
        follow(x, members->v[i], take_settings);
    project_close(&p);
}

static bool take_underlay_name(struct following *x, const struct object *live, struct object *o)
{
    const char *field = x->was->kind == KIND_VLAN ? "vlan" : "underlay";
    const char *name = value_get_text(o->spec, field);
    (void)live;
    if (!name || !ifname_same(name, x->was->name))
        return false;
    value_set_text(o->spec, field, x->is->name);
    return true;
}

static void follow_underlay(struct following *x)
{
    const struct object *project;
    for (size_t i = 0; (project = intent_each(x->q->in, KIND_PROJECT, &i));)
        follow(x, project, take_underlay_name);
}

/* --- adoption and release --------------------------------------------------------------------- */

static bool take_project(struct following *x, const struct object *live, struct object *o)
{
    const char *project = object_project(x->is);
    (void)live;
    if (!object_is_in(o, object_project(x->was)))
        return false;
    value_set(o->spec, "project", project ? value_text(project) : NULL);
    return true;
}

static void note_child(void *ctx, const struct object *o)
{
    struct following *x = ctx;
    const struct object *parent = o->kind == KIND_PORT ? port_overlay(x->q->in, o)
                                                       : overlay_router(x->q->in, o);
    if (parent == x->was)
        VEC_PUSH(&x->next, o);
}

static const char *note_firewall(void *ctx, const struct field *f, unsigned kinds, const char *name)
{
    struct following *x = ctx;
    const struct object *o = kinds & K(FIREWALL)
                                 ? intent_find(x->q->in, KIND_FIREWALL, name, NULL, NULL)
                                 : NULL;
    (void)f;
    if (o)
        VEC_PUSH(&x->next, o);
    return NULL;
}

/* A router takes its overlays along, these their ports, and all of them the firewalls they name. */
static void follow_member(struct following *x)
{
    x->next.n = 0;
    mentions_each_user(x->q->in, x->was->name, note_child, x);
    project_each_name(x->is->kind, x->is->spec, note_firewall, x);
    for (size_t i = 0; i < x->next.n; i++)
        follow(x, x->next.v[i], take_project);
}

/* An operation that is edited in place may already have been visited, so the passes repeat. */
void project_request_follow(struct project_request *q)
{
    struct following x = {q};
    struct map done = MAP_INIT;
    for (bool again = !q->scope.object && !q->undoes; again;) {
        again = false;
        for (size_t i = 0; i < q->change->ops_n; i++) {
            const struct op *op = &q->change->ops[i];
            yield();
            x.is = op->object;
            x.was = op->type == OP_PUT ? intent_get(q->in, &x.is->id) : NULL;
            x.doc = (*q->doc_of_op)[i];
            void (*step)(struct following *) = !x.was                       ? NULL
                                               : x.is->kind == KIND_PROJECT ? follow_project
                                               : !object_is_in(x.is, object_project(x.was))
                                                   ? follow_member
                                               : K_CARRIERS & 1u << x.is->kind &&
                                                       !nodes_is_local(&x.was->nodes) &&
                                                       strcmp(x.is->name, x.was->name) != 0
                                                   ? follow_underlay
                                                   : NULL;
            if (step && !map_set(&done, x.is->id.b, ID_BYTES, q)) {
                step(&x);
                again = true;
            }
        }
    }
    map_done(&done);
    map_done(&x.ops);
    free(x.next.v);
}

/* --- deletion --------------------------------------------------------------------------------- */

int project_document_takes_members(const struct value *doc, struct err *e)
{
    const char *op = value_get_text(doc, "op"), *kind = value_get_text(doc, "kind");
    if (!value_get_bool(doc, "with_members", false))
        return 0;
    if (op && strcmp(op, "delete") == 0 && kind && schema_kind(kind) == &schema_kinds[KIND_PROJECT])
        return 1;
    return err_set(e, ERR_FIELD_CONFLICT,
        "with_members requires the op delete and the kind project",
        "only a project can be deleted with its members", fix("omit with_members"));
}

static bool drop_peer(struct following *x, const struct object *live, struct object *o)
{
    const struct value *all = value_get(o->spec, "peers");
    struct value *kept = NULL;
    (void)live;
    if (!router_lists_peer(o, x->was->name))
        return false;
    for (size_t i = 0; i < all->n; i++)
        if (!value_is(all->v[i], VALUE_TEXT) || !ifname_same(all->v[i]->s, x->was->name))
            value_add(kept = kept ? kept : value_list(), value_clone(all->v[i]));
    value_set(o->spec, "peers", kept);
    return true;
}

/* The undo of this edit restores the peering, although the router then has another ID. A router
 * that lists a member without its consent is left alone, and so learns nothing of it. */
static void leave_peers(struct following *x, struct project *p)
{
    const struct members_of_project *members = project_members(p);
    const struct object *peer;
    struct words left = {0};
    for (size_t i = 0; i < members->n; i++) {
        x->was = members->v[i];
        if (x->was->kind != KIND_ROUTER || op_of(x, &x->was->id)->type == OP_PUT)
            continue;
        for (size_t k = 0; (peer = router_each_peer(x->q->in, x->was, &k));) {
            const struct op *op = op_of(x, &peer->id);
            if (op && op->type != OP_PUT)
                continue;
            follow(x, peer, drop_peer);
            words_add(&left, what("%s with %s", peer->name, x->was->name));
        }
    }
    if (left.n == 0)
        return;
    struct err *w = errs_add(x->q->warnings);
    err_set(w, ERR_IN_USE, what("peerings end: %s", words_text(&left)),
        "the deleted routers are removed from the lists of their peers",
        fix("check that the guests of these peers no longer need the project's networks"));
    err_at(w, "/docs/%zu", x->doc);
}

static void delete_members(struct following *x, struct project *p)
{
    const struct members_of_project *members = project_members(p);
    size_t deleted[KIND_COUNT] = {0};
    struct words counts = {0};
    for (size_t i = 0; i < members->n; i++) {
        yield();
        if (op_of(x, &members->v[i]->id))
            continue;
        x->q->add_deletion(x->q->ctx, members->v[i], x->doc);
        deleted[members->v[i]->kind]++;
    }
    for (enum kind k = 0; k < KIND_COUNT; k++)
        if (deleted[k] > 0)
            words_add(&counts,
                what("%zu %s%s", deleted[k], schema_kinds[k].name, deleted[k] == 1 ? "" : "s"));
    if (counts.n > 0) {
        struct err *w = errs_add(x->q->warnings);
        err_set(w, ERR_CONFIRM_NEEDED,
            what("deleting project %s also deletes %s", p->name, words_text(&counts)),
            "the guests of these ports lose their network",
            fix("check the plan; to keep a router with its overlays and ports, unset its project "
                "first"));
        err_at(w, "/docs/%zu", x->doc);
    }
}

static void each_emptied(struct following *x, const struct value *docs,
    void (*step)(struct following *x, struct project *p))
{
    const struct project_request *q = x->q;
    for (size_t i = 0, n = q->change->ops_n; i < n; i++) {
        const struct object *o = intent_get(q->in, &q->change->ops[i].object->id);
        x->doc = (*q->doc_of_op)[i];
        /* Of two projects with one name, the members belong to the one that the name means. */
        if (!o || o->kind != KIND_PROJECT || project_find(q->in, o->name) != o ||
            project_document_takes_members(docs->v[x->doc], NULL) <= 0)
            continue;
        struct project p = project_open(q->in, o);
        step(x, &p);
        project_close(&p);
    }
}

/* A peer may be a member of another project that the change deletes, so deletions come first. */
void project_request_delete_members(struct project_request *q, const struct value *docs)
{
    struct following x = {q};
    each_emptied(&x, docs, delete_members);
    each_emptied(&x, docs, leave_peers);
    map_done(&x.ops);
}
