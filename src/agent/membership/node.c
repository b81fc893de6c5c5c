/* node.c: what only agents write into the intent: node objects.
 *
 * A member is admitted by one change, renamed by one that also rewrites whatever names it, and
 * removed by one that frees what it held:
 *   - what stands on it alone is deleted;
 *   - lists of nodes, per-node values and ends of meshes lose it;
 *   - a tunnel between two ends of which one was there is deleted, with --force only. */
#include "agent/membership/node.h"

#include <stdlib.h>
#include <string.h>

#include "agent/changes/job.h"
#include "agent/cluster/members.h"
#include "agent/cluster/self.h"
#include "agent/draft/offline_nodes.h"
#include "agent/requests/reply.h"
#include "agent/tenant/exits.h"
#include "base/mem.h"
#include "gossip/session/join.h"
#include "intent/history/conflict.h"
#include "intent/kinds/ends.h"
#include "intent/node_rename.h"
#include "intent/words.h"
#include "schema/action.h"

/* --- the object ------------------------------------------------------------------------------- */

int node_object(const char *name, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], const char *management, struct object **ret,
    struct errs *errs)
{
    struct value *doc = value_map(), *spec = value_map();
    value_set_text(spec, "management", management);
    value_set_text(doc, "kind", "node");
    value_set_text(doc, "name", name);
    value_set(doc, "spec", spec);
    int r = object_from_document(doc, "", NULL, ret, errs);
    value_free(doc);
    if (r == 0) /* after the check that keeps it from users */
        member_to_spec(is, signature, (*ret)->spec);
    return r;
}

int draft_admission(struct agent *a, struct draft *d, const struct member_record *is,
    const uint8_t signature[SIGNATURE_BYTES], const char *name, const struct value *labels,
    struct err *e)
{
    struct object *o = NULL;
    node_id id;
    crypto_digest(id.b, sizeof(id.b), is->key.b, sizeof(is->key.b));
    const struct cluster_member *known = members_find(a->members, &id);
    if (known)
        return err_set(e, ERR_EXISTS,
            what("this node %s, as %s",
                known->is.removed ? "was a member before" : "is already a member", known->name),
            NULL, fix("leave the cluster on that host to get a new identity, then join again"));
    if (intent_node(a->intent, name))
        return err_set(e, ERR_NAME_TAKEN, what("node %.64s already exists", name), NULL,
            fix("join under another name"));
    int r = node_object(name, is, signature, NULL, &o, &d->errs);
    if (r < 0) {
        *e = d->errs.v[0];
        return r;
    }
    value_set(o->spec, "labels", labels ? value_clone(labels) : NULL);
    change_add_put(d->change, o, NULL, 0);
    return draft_managed(a, d, "kard", what("node %.63s joined", name), e);
}

/* --- what names a node ------------------------------------------------------------------------ */

void draft_put(const struct agent *a, struct draft *d, struct object *taken)
{
    rev_id bases[CHANGE_BASES_MAX];
    size_t n = conflict_edit_bases(a->intent, taken, bases);
    change_add_put(d->change, taken, bases, n);
}

void draft_delete(const struct agent *a, struct draft *d, const struct object *o)
{
    rev_id bases[CHANGE_BASES_MAX];
    size_t n = intent_bases(a->intent, &o->id, bases);
    change_add_delete(d->change, &o->id, o->kind, o->name, bases, n);
}

/* --- renaming and removing -------------------------------------------------------------------- */

struct node_job { /* what is asked for, until its turn comes */
    char *name, *to, *author, *message;
    struct value *also;
    bool force, with_admitted, lost, dry;
};

static void node_job_free(void *ctx)
{
    struct node_job *j = ctx;
    free(j->name);
    free(j->to);
    value_free(j->also);
    free(j->author);
    free(j->message);
    free(j);
}

int node_find(const struct agent *a, const char *name, const struct object **ret, struct err *e)
{
    *ret = intent_node(a->intent, name);
    if (*ret)
        return 0;
    int r = err_set(e, ERR_NODE_UNKNOWN, what("there is no node %.64s", name), NULL,
        offer(fix("check the name of the node"), action_list(KIND_NODE, NULL)));
    err_at(e, "/name");
    return r;
}

/* Whether the node's name means this node where the object uses it. Of nodes that share a name,
 * each has the local objects that it created, and the oldest has all others. */
static bool is_meant_in(const struct agent *a, const struct object *node, const struct object *o)
{
    const struct object *meant = intent_namesake_owner(a->intent, o);
    if (!meant)
        meant = intent_node(a->intent, node->name);
    return !meant || ID_EQ(&meant->id, &node->id);
}

static int rename_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct node_job *j = ctx;
    const struct object *node, *o, *other = intent_node(a->intent, j->to);
    (void)b;
    int r = node_find(a, j->name, &node, e);
    if (r < 0)
        return r;
    if (!schema_node_name_valid(j->to) || (other && other != node)) {
        r = other ? err_set(e, ERR_NAME_TAKEN, what("node %.64s already exists", j->to), NULL,
                        fix("choose another name"))
                  : err_set(e, ERR_NAME_INVALID, what("%.64s is not a valid node name", j->to),
                        why("a node name has at most 63 letters, digits, '-' and '.'"), NULL);
        err_at(e, "/to");
        return r;
    }
    if (strcmp(node->name, j->to) == 0)
        return 0; /* a change without an operation: there is nothing to change */
    struct object *renamed = object_clone(node);
    free(renamed->name);
    renamed->name = mem_strdup(j->to);
    draft_put(a, d, renamed);
    for (size_t i = 0; (o = intent_each(a->intent, -1, &i));) {
        struct object *after = object_clone(o);
        if (o->kind != KIND_NODE && is_meant_in(a, node, o) &&
            node_renamed_in(after, node->name, j->to))
            draft_put(a, d, after);
        else
            object_free(after);
    }
    const char *said = what("node %.63s renamed to %.63s", node->name, j->to);
    d->gated = true;
    return draft_managed(a, d, j->author, j->message[0] ? j->message : said, e);
}

/* The nodes that a removal takes out, the one that was named first. */
struct leavers {
    const struct object **v;
    size_t n, cap;
};

static bool is_leaver(const struct leavers *l, const struct object *node)
{
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i] == node)
            return true;
    return false;
}

/* Those that node `by` let in. Who founded the cluster let itself in. */
static void add_admitted(const struct agent *a, const struct object *by, struct leavers *l)
{
    node_id id;
    const struct object *o;
    for (size_t i = 0;
         object_node_id(by, &id, NULL) && (o = intent_each(a->intent, KIND_NODE, &i));)
        if (ID_EQ(&intent_entry(a->intent, &o->id)->created_by, &id) && !is_leaver(l, o))
            VEC_PUSH(l, o);
}

static bool is_pair_with(const struct agent *a, const struct object *o, const struct leavers *l)
{
    struct ends ends = {0};
    bool is = false;
    if (o->kind != KIND_OVERLAY)
        return false;
    ends_of(a->intent, o, &ends);
    for (size_t i = 0; ends_are_pair(&ends) && i < l->n; i++)
        is |= ends_on_node(&ends, l->v[i]->name) && is_meant_in(a, l->v[i], o);
    ends_done(&ends);
    return is;
}

static int removal_allowed(
    const struct agent *a, const struct node_job *j, const struct leavers *l, struct err *e)
{
    const struct object *o;
    struct words pairs = {0};
    if (j->lost && !j->force && !j->dry)
        return err_set(e, ERR_CONFIRM_NEEDED, what("this removal proceeds without the quorum"),
            why("if the lost nodes are still running, the result is a split brain, and a VNI may "
                "be allocated twice"),
            offer(fix("make sure that the lost nodes stay powered off"), action_repeat("force")));
    for (size_t i = 0; (o = intent_each(a->intent, KIND_OVERLAY, &i));)
        if (is_pair_with(a, o, l))
            words_add(&pairs, TITLE_OF(o));
    if (pairs.n == 0 || j->force)
        return 0;
    return err_set(e, ERR_IN_USE,
        what("%s is an endpoint of %s", l->v[0]->name, words_text(&pairs)),
        why("a point-to-point overlay needs both endpoints, so it would be deleted"),
        offer(fix("delete the overlay first, or force the removal to delete it too"),
            action_list(KIND_OVERLAY, l->v[0]->name), action_repeat("force")));
}

/* A project stays, because its firewalls and tokens need no node. It is reported as a leftover. */
static bool stands_nowhere(const struct object *o, const struct leavers *l)
{
    size_t gone = 0;
    if (o->kind == KIND_PROJECT)
        return false;
    for (size_t i = 0; o->nodes.type == NODES_LIST && i < o->nodes.n; i++)
        for (size_t k = 0; k < l->n; k++)
            gone += strcmp(o->nodes.names[i], l->v[k]->name) == 0;
    return o->nodes.type == NODES_LIST && gone == o->nodes.n;
}

/* What becomes of an object when the nodes go: deleted, without their names, or as it is. */
static void add_without(
    const struct agent *a, struct draft *d, const struct object *o, const struct leavers *l)
{
    struct object *after = object_clone(o);
    bool named = false;
    for (size_t i = 0; i < l->n; i++)
        named |= is_meant_in(a, l->v[i], o) && node_renamed_in(after, l->v[i]->name, NULL);
    if (named && (is_pair_with(a, o, l) || stands_nowhere(o, l))) {
        draft_delete(a, d, o);
        object_free(after);
    } else if (named) {
        draft_put(a, d, after);
    } else {
        object_free(after);
    }
}

/* What is to be deleted where no object names the node, by its name or id. A member whose object
 * somebody has spoilt: the one that let it in, else a node could keep itself from being removed. Or
 * what somebody made a node that is none. NULL: there is neither. */
static struct object *spoilt_node(const struct agent *a, const char *name)
{
    const struct object *made; /* of another kind of object */
    for (size_t i = 0; (made = intent_each(a->intent, KIND_NODE, &i));)
        if (strcmp(made->name, name) == 0)
            return object_clone(made);
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed || m->let_in.n == 0 ||
            (strcmp(m->name, name) != 0 && strcmp(ID_TEXT(&m->is.id), name) != 0))
            continue;
        struct object *o = MEM_NEW(struct object);
        o->id = m->let_in.v[0].object;
        o->kind = KIND_NODE;
        o->name = mem_strdup(m->name);
        o->spec = value_map();
        value_set_text(o->spec, "key", ID_TEXT(&m->is.key));
        return o;
    }
    return NULL;
}

static int add_named(
    const struct agent *a, const struct value *names, struct leavers *l, struct err *e)
{
    for (size_t i = 0; names && i < names->n; i++) {
        const struct object *node;
        int r = node_find(a, value_is(names->v[i], VALUE_TEXT) ? names->v[i]->s : "?", &node, e);
        if (r < 0) {
            err_at(e, "/also/%zu", i);
            return r;
        }
        if (!is_leaver(l, node))
            VEC_PUSH(l, node);
    }
    return 0;
}

static int remove_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct node_job *j = ctx;
    const struct object *node, *o;
    struct leavers l = {0};
    (void)b;
    int r = node_find(a, j->name, &node, e);
    struct object *spoilt = r < 0 ? spoilt_node(a, j->name) : NULL;
    if (r < 0 && !spoilt)
        return r;
    VEC_PUSH(&l, spoilt ? spoilt : node);
    r = add_named(a, j->also, &l, e);
    d->new_line = j->lost;
    d->gated = true;
    for (size_t i = 0; j->with_admitted && i < l.n; i++)
        add_admitted(a, l.v[i], &l);
    if (r == 0)
        r = removal_allowed(a, j, &l, e);
    if (r == 0) {
        const char *said = l.n == 1 ? what("node %.63s removed", l.v[0]->name)
                                    : what("node %.63s and %zu %s removed", l.v[0]->name, l.n - 1,
                                          j->also ? "more" : "that it admitted");
        for (size_t i = 0; i < l.n; i++)
            draft_delete(a, d, l.v[i]);
        for (size_t i = 0; (o = intent_each(a->intent, -1, &i));)
            if (o->kind != KIND_NODE && !(spoilt && ID_EQ(&o->id, &spoilt->id)))
                add_without(a, d, o, &l);
        presence_warn_of_removed(a, d);
        for (size_t i = 0; i < l.n; i++)
            exits_warn_of_removal(a, l.v[i]->name, &d->warnings);
        r = draft_managed(a, d, j->author, j->message[0] ? j->message : said, e);
    }
    object_free(spoilt);
    free(l.v);
    return r;
}

static char *copy(const char *text)
{
    return mem_strdup(text ? text : "");
}

static struct agent_task *node_job_begin(struct agent *a, const struct agent_node_ask *ask,
    job_make_fn make, const struct agent_sink *sink)
{
    struct err e = {0};
    if (agent_is_member(a, &e) < 0)
        return sink_fail(sink, &e);
    struct node_job *j = MEM_NEW(struct node_job);
    j->name = copy(ask->name);
    j->to = copy(ask->to);
    j->author = copy(ask->author);
    j->message = copy(ask->message);
    j->force = ask->force;
    j->also = ask->also ? value_clone(ask->also) : NULL;
    j->lost = ask->lost;
    j->dry = ask->dry;
    j->with_admitted = ask->with_admitted;
    return ask->dry ? job_plan(a, make, j, node_job_free, sink)
                    : job_with_lease(job_make(a, make, j, node_job_free, sink));
}

struct agent_task *agent_node_rename(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink)
{
    return node_job_begin(ctx, ask, rename_make, sink);
}

struct agent_task *agent_node_remove(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink)
{
    return node_job_begin(ctx, ask, remove_make, sink);
}
