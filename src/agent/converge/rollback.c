/* rollback.c: see converge/rollback.h. */
#include "agent/converge/rollback.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/baseline.h"
#include "agent/converge/converge.h"
#include "agent/converge/deferral.h"
#include "agent/converge/incremental.h"
#include "agent/converge/kept.h"
#include "agent/converge/published_state.h"
#include "api/method.h"
#include "base/mem.h"
#include "intent/encryption.h"
#include "schema/action.h"

/* --- states ----------------------------------------------------------------------------------- */

static struct value *retry(const struct agent *a)
{
    return action_call("retry-change", "node.retry", "node", a->node);
}

/* The object's last change. NULL if this node's object has changed since: a label or a role may
 * then be the cause. */
static struct value *undo(const struct agent *a, const struct baseline_entry *x)
{
    const struct object *self = intent_node(a->intent, a->node);
    const struct entry *entry = intent_entry(a->intent, &x->id);
    if (!self || !entry || !entry->revs_n ||
        intent_entry(a->intent, &self->id)->revs[0]->hlc > entry->revs[0]->hlc)
        return NULL;
    return action_call("undo-rolled-back", "change.undo", "change",
        what("%.8s", ID_TEXT(&entry->revs[0]->change)));
}

bool rollback_status(const struct agent *a, const object_id *id, enum object_state *ret_state,
    struct err *ret_reason, time_ms *ret_since)
{
    const struct baseline *b = a->baseline;
    const struct baseline_entry *x = b->on_trial || b->rolled_back ? baseline_find(a, id) : NULL;
    if (!x || x->state < BASELINE_ON_TRIAL)
        return false;
    if (x->state == BASELINE_ON_TRIAL) {
        *ret_state = OBJ_APPLYING;
        err_set(ret_reason, ERR_BUSY, what("checking that %s is still reachable", a->node), NULL,
            fix("wait; the change is rolled back automatically if the check fails"));
        return true;
    }
    *ret_state = x->deferred ? OBJ_WAITING : OBJ_ROLLED_BACK;
    *ret_since = x->since;
    if (x->deferred) {
        err_set(ret_reason, ERR_BUSY, x->what, x->why,
            offer(fix("wait, or apply the change now"), retry(a)));
        return true;
    }
    err_set(ret_reason, ERR_ROLLED_BACK, x->what, x->why,
        offer(fix("correct or undo the change, or apply it again once the cause is fixed"),
            undo(a, x), retry(a)));
    return true;
}

/* Kind and name; NULL for an object that was created and deleted again. */
static const struct object *object_of(const struct agent *a, const struct baseline_entry *x)
{
    const struct object *o = intent_get(a->intent, &x->id);
    return o ? o : x->good;
}

static struct value *name_value(const struct object *o)
{
    struct value *v = value_map();
    value_set_text(v, "kind", schema_kinds[o->kind].name);
    value_set_text(v, "name", o->name);
    value_set_text(v, "id", ID_TEXT(&o->id));
    return v;
}

struct value *rollback_removed(const struct agent *a)
{
    const struct baseline_entry *x;
    struct value *list = NULL;
    for (size_t i = 0;
         a->baseline->rolled_back && (x = baseline_each(a, BASELINE_ROLLED_BACK, &i));) {
        const struct object *here = baseline_object(a, a->intent, &x->id);
        enum object_state state;
        struct err reason;
        time_ms since = 0;
        if (!x->good || x->deferred || (here && here->kind != KIND_NODE) ||
            (list && list->n == ROLLBACK_REMOVED_MAX) ||
            !rollback_status(a, &x->id, &state, &reason, &since))
            continue;
        list = list ? list : value_list();
        struct value *v = value_add(list, name_value(x->good));
        value_set(v, "reason", err_to_value(&reason));
        value_set(v, "since", time_value(since));
    }
    return list;
}

/* --- the intent that is rendered -------------------------------------------------------------- */

/* Of the node's own object only the roles are restored. Other objects become local, so that they
 * need no claims in the ledger, which their new revision may have released. */
static struct object *restored(
    const struct agent *a, const struct intent *in, const struct object *good)
{
    if (good->kind == KIND_NODE) {
        const struct value *roles = value_get(good->spec, "roles");
        const struct object *is = intent_get(in, &good->id);
        struct object *o = object_clone(is ? is : good);
        value_set(o->spec, "roles", roles ? value_clone(roles) : NULL);
        return o;
    }
    struct object *o = object_clone(good);
    if (overlay_is_encrypted(intent_get(in, &good->id))) /* never back into the clear */
        value_set_bool(o->spec, "encrypt", true);
    if (!(K_TUNNELS & 1u << o->kind))
        object_make_local(o, a->node);
    return o;
}

void rollback_restore(const struct agent *a, const struct intent *in,
    const struct baseline_entry *x, struct change *c)
{
    rev_id bases[CHANGE_BASES_MAX];
    size_t n = intent_bases(in, &x->id, bases);
    const struct object *is = intent_get(in, &x->id);
    struct op *op = x->good ? change_add_put(c, restored(a, in, x->good), bases, n)
                    : is    ? change_add_delete(c, &x->id, is->kind, is->name, bases, n)
                            : NULL;
    if (op) /* a revision that no real change has */
        memset(op->rev.b, 0xff, sizeof(op->rev.b));
}

static struct intent *with_rollbacks(const struct agent *a, const struct intent *in)
{
    const struct baseline_entry *x;
    struct intent *out = NULL;
    time_ms checked = 0;
    bool superseded = false;
    if (!a->baseline->rolled_back)
        return NULL;
    struct change *c = change_new();
    for (size_t i = 0; (x = baseline_each(a, BASELINE_ROLLED_BACK, &i));) {
        if (x->since != checked)
            superseded = baseline_supersedes(a, in, checked = x->since);
        if (!superseded)
            rollback_restore(a, in, x, c);
    }
    if (c->ops_n) {
        out = intent_fork(in);
        intent_apply(out, c);
    }
    change_free(c);
    return out;
}

struct intent *rollback_apply(const struct agent *a, const struct intent *in)
{
    struct intent *back = with_rollbacks(a, in), *kept = kept_apply(a, back ? back : in);
    if (!kept)
        return back;
    intent_free(back);
    return kept;
}

bool rollback_differs(const struct agent *a)
{
    return a->baseline->rolled_back || a->kept->node;
}

const struct intent *rollback_intent(const struct agent *a)
{
    struct baseline *b = a->baseline;
    if (b->effective && (b->effective_generation != a->generation || !rollback_differs(a))) {
        struct intent *stale = b->effective;
        b->effective = NULL;
        intent_free(stale);
    }
    if (!b->effective) {
        b->effective = rollback_apply(a, a->intent);
        b->effective_generation = a->generation;
    }
    return b->effective ? b->effective : a->intent;
}

/* --- transitions ------------------------------------------------------------------------------ */

static bool roles_differ(const struct object *x, const struct object *y)
{
    const struct value *p = value_get(x->spec, "roles"), *q = value_get(y->spec, "roles");
    return p && q ? !value_equal(p, q) : p != q;
}

static void roll_back(struct agent *a, const char *what_, const char *why_)
{
    struct baseline_entry *x;
    time_ms now = agent_wall(a);
    for (size_t i = 0; (x = baseline_each(a, BASELINE_ON_TRIAL, &i));) {
        const struct object *o = object_of(a, x);
        if (!o || (o->kind == KIND_NODE && (!x->good || !roles_differ(o, x->good)))) {
            baseline_set(x, BASELINE_CHANGED);
            continue;
        }
        baseline_set(x, BASELINE_ROLLED_BACK);
        free(x->what);
        free(x->why);
        x->what = mem_strdup(what_);
        x->why = mem_strdup(why_);
        x->since = now;
        x->rejected = x->wanted;
        agent_log(a, LOG_WARN, "rolling back %s %s: %s (%s)", schema_kinds[o->kind].name, o->name,
            what_, why_);
    }
    a->baseline->rollbacks++;
}

static void render_all(struct agent *a)
{
    incremental_invalidate(a);
    agent_intent_changed(a);
}

void rollback_start(struct agent *a)
{
    struct baseline_entry *x;
    baseline_start(a);
    deferral_start(a);
    for (size_t i = 0; a->opt.restored && (x = baseline_each(a, BASELINE_ON_TRIAL, &i));)
        baseline_set(x, BASELINE_CHANGED); /* a trial in a backup has ended long ago */
    if (a->opt.restored && a->baseline->on_trial)
        baseline_save(a, false);
    if (!a->baseline->on_trial)
        return;
    roll_back(a, "the connectivity check of the change was interrupted",
        "kard or the host stopped before the check had shown that the node is reachable");
    baseline_save(a, false);
}

void rollback_moved(struct agent *a)
{
    if (!rollback_differs(a))
        return;
    incremental_invalidate(a);
    baseline_review(a);
}

void rollback_decide(struct agent *a, const char *what_, const char *why_)
{
    struct {
        object_id *v;
        size_t n, cap;
    } decided = {0};
    struct baseline_entry *x;
    baseline_review(a);
    for (size_t i = 0; (x = baseline_each(a, BASELINE_ON_TRIAL, &i));) {
        VEC_PUSH(&decided, x->id);
        if (!what_)
            baseline_pass(x);
    }
    if (what_)
        roll_back(a, what_, why_);
    else if (converge_at_rest(a) && !a->pause.reason.code)
        baseline_settle(a);
    baseline_save(a, true);
    a->converge->quiet = false;
    if (what_)
        render_all(a);
    for (size_t i = 0; i < decided.n; i++) {
        struct err reason = {0};
        enum object_state s = reconcile_status(
            a->converge->reconcile, &decided.v[i], &reason, NULL);
        if (what_ || s != OBJ_PENDING)
            converge_tell_status(a, &decided.v[i], s, reason.what[0] ? &reason : NULL);
    }
    agent_fact_touch(a);
    free(decided.v);
}

struct value *rollback_objects(const struct agent *a)
{
    const struct baseline_entry *x;
    struct value *objects = value_list();
    for (size_t i = 0; (x = baseline_each(a, BASELINE_ROLLED_BACK, &i));)
        if (object_of(a, x))
            value_add(objects, name_value(object_of(a, x)));
    return objects;
}

static void apply_again(struct baseline_entry *x, bool force)
{
    baseline_set(x, BASELINE_CHANGED);
    x->fresh = true;
    x->planned = false;
    x->waived = force;
}

void rollback_end_deferral(struct agent *a)
{
    struct baseline_entry *x;
    for (size_t i = 0; (x = baseline_each(a, BASELINE_ROLLED_BACK, &i));)
        if (x->deferred)
            apply_again(x, false);
    agent_log(a, LOG_NOTE, "applying the changes that were made during the pause");
    baseline_save(a, true);
    render_all(a);
}

void rollback_retry(struct agent *a, bool force)
{
    struct baseline_entry *x;
    size_t n = a->baseline->rolled_back;
    if (n == 0)
        return;
    for (size_t i = 0; (x = baseline_each(a, BASELINE_ROLLED_BACK, &i));)
        apply_again(x, force);
    agent_log(a, LOG_NOTE, "applying %zu rolled-back object%s again%s", n, n == 1 ? "" : "s",
        force ? ", without a connectivity check" : "");
    baseline_save(a, true);
    render_all(a);
}
