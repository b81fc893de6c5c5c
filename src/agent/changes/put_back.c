/* put_back.c: see changes/put_back.h. */
#include "agent/changes/put_back.h"

#include "agent/change_log.h"
#include "base/yield.h"
#include "intent/undo.h"

/* --- restoring -------------------------------------------------------------------------------- */

static void remove_object(const struct agent *a, const object_id *id, struct change *ret)
{
    rev_id bases[CHANGE_BASES_MAX];
    const struct object *is = intent_get(a->intent, id);
    if (is && !schema_kinds[is->kind].is_managed)
        change_add_delete(ret, id, is->kind, is->name, bases, intent_bases(a->intent, id, bases));
}

/* `made` replaced `was`. */
static void restore_object(const struct agent *a, const struct confirmation *x,
    const struct op *was, const struct op *made, struct change *ret)
{
    rev_id bases[CHANGE_BASES_MAX];
    const object_id *id = &made->object->id;
    const struct object *is = intent_get(a->intent, id);
    if (was->type == OP_DELETE) {
        remove_object(a, id, ret);
        return;
    }
    if (!is && (made->type == OP_PUT || made->object->kind == KIND_NODE))
        return; /* deleted by a later change */
    struct object *o = made->type == OP_PUT ? undo_object(was->object, made->object, is)
                                            : object_clone(was->object);
    /* The ledger may be out of reach, and all ends need the same number. */
    int64_t vni = value_get_int(value_get(x->request, "vnis"), ID_TEXT(id), 0);
    if (!is && vni > 0)
        value_set_int(o->spec, "vni", vni);
    change_add_put(ret, o, bases, intent_bases(a->intent, id, bases));
}

/* edits: object id → the operation that edited or deleted it. The first of its bases was in force
 * before. Those that are found in the history leave the map. */
static int restore_edited(struct agent *a, const struct confirmation *x, struct map *edits,
    struct change *ret, struct err *e)
{
    history_order(a->history);
    for (size_t i = a->history->n; edits->n && i-- > 0;) {
        struct change *c;
        if (!history_concerns(a->history, i, edits))
            continue;
        int r = history_load(a, &a->history->v[i], &c, e);
        if (r < 0)
            return r;
        for (size_t k = 0; k < c->ops_n; k++) {
            const struct op *was = &c->ops[k], *made = map_get(edits, was->object->id.b, ID_BYTES);
            yield();
            if (!made || !ID_EQ(&made->bases[0], &was->rev))
                continue;
            restore_object(a, x, was, made, ret);
            map_remove(edits, was->object->id.b, ID_BYTES);
        }
        change_free(c);
    }
    if (edits->n == 0)
        return 0;
    return err_set(e, ERR_BUSY,
        what("%s does not know what change %.8s replaced", a->node, ID_TEXT(&x->change)),
        why("an earlier change has not arrived here"),
        fix("on another node: karctl confirm --put-back"));
}

int put_back_operations(
    struct agent *a, const struct confirmation *x, struct change *ret, struct err *e)
{
    struct map edits = MAP_INIT;
    struct change *c;
    int r = history_load(a, history_find(a->history, &x->change), &c, e);
    if (r < 0)
        return r;
    /* The slot that frees the claims of a deleted object may still be on its way here. */
    bool reclaims = false;
    for (size_t i = 0; i < c->ops_n; i++) {
        struct op *op = &c->ops[i];
        reclaims |= op->type == OP_DELETE && ledger_holds(a->ledger, &op->object->id);
        if (op->bases_n)
            map_set(&edits, op->object->id.b, ID_BYTES, op);
        else if (op->type == OP_PUT)
            remove_object(a, &op->object->id, ret);
    }
    r = restore_edited(a, x, &edits, ret, e);
    for (size_t i = 0; reclaims && i < ret->ops_n; i++)
        ret->ops[i].claims = OP_CLAIMS_PROVISIONAL;
    map_done(&edits);
    change_free(c);
    return r;
}

/* --- merging ---------------------------------------------------------------------------------- */

static enum confirm_action action_of(const struct confirmation *x, const struct revision *r)
{
    for (size_t i = 0; i < x->steps.n; i++)
        if (ID_EQ(&x->steps.v[i].change, &r->change))
            return x->steps.v[i].action;
    return CONFIRM_NONE;
}

/* Of the confirmations whose steps made revisions of this object, the one put back first. */
static const struct confirmation *first_put_back(
    const struct agent *a, const struct entry *entry, hlc *ret_at)
{
    const struct confirmation *first = NULL;
    for (size_t i = 0; i < entry->revs_n; i++) {
        const struct confirmation *x = map_get(
            &a->confirmations->by_step, entry->revs[i]->change.b, HASH_BYTES);
        const struct confirm_step *s = x ? confirmation_step(a, x, CONFIRM_BACK) : NULL;
        if (s && (!first || s->hlc < *ret_at)) {
            first = x;
            *ret_at = s->hlc;
        }
    }
    return first;
}

/* An edit made after the first node put the change back outlives what late nodes restore. Without
 * one it is the latest merge, else the earliest put-back. Revisions come latest first. */
static const struct revision *survivor(
    const struct confirmation *x, const struct entry *entry, hlc put_back_at)
{
    const struct revision *merged = NULL, *restored = NULL;
    for (size_t i = 0; i < entry->revs_n; i++) {
        const struct revision *r = entry->revs[i];
        enum confirm_action action = action_of(x, r);
        if (r->standing != STANDING_COUNTS)
            continue;
        if (action == CONFIRM_NONE && r->hlc > put_back_at)
            return r;
        if (action == CONFIRM_MERGE && !merged)
            merged = r;
        if (action == CONFIRM_BACK)
            restored = r;
    }
    return merged ? merged : restored;
}

/* It is the turn of the node that made the first revision of a step. Conflicts between edits of
 * operators stay. */
static void merge_entry(const struct agent *a, const struct confirmation *x,
    const struct entry *entry, const struct revision *stays, struct change *ret)
{
    rev_id bases[CHANGE_BASES_MAX] = {stays->rev};
    const node_id *turn = NULL;
    size_t n = 1;
    for (size_t i = 0; i < entry->revs_n && n < CHANGE_BASES_MAX; i++) {
        const struct revision *r = entry->revs[i];
        if (action_of(x, r) == CONFIRM_NONE)
            continue;
        turn = turn ? turn : &r->origin;
        if (r != stays)
            bases[n++] = r->rev;
    }
    if (n == 1 || !ID_EQ(turn, &a->is.self))
        return;
    if (stays->type == OP_PUT)
        change_add_put(ret, object_clone(stays->object), bases, n);
    else
        change_add_delete(ret, &entry->id, stays->object->kind, stays->object->name, bases, n);
}

const struct confirmation *put_back_merge(const struct agent *a, struct change *ret)
{
    const struct confirmation *of = NULL;
    const struct entry *entry;
    for (size_t i = 0; (entry = intent_each_conflict(a->intent, &i));) {
        hlc at = 0;
        const struct confirmation *x = first_put_back(a, entry, &at);
        const struct revision *stays = x && (!of || x == of) ? survivor(x, entry, at) : NULL;
        if (!stays)
            continue;
        merge_entry(a, x, entry, stays, ret);
        of = ret->ops_n ? x : NULL;
    }
    return of;
}
