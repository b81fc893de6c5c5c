/* put_back.c: see draft/put_back.h. */
#include "agent/draft/put_back.h"

#include <stdlib.h>

#include "agent/cluster/change_log.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/history/conflict.h"
#include "intent/history/lineage.h"
#include "intent/history/undo.h"
#include "intent/scope.h"

/* --- claims that were taken meanwhile --------------------------------------------------------- */

/* The object as it is in effect: one that only a refused revision has is not. */
static const struct object *in_effect(const struct agent *a, const object_id *id)
{
    const struct entry *entry = intent_entry(a->intent, id);
    return entry && entry_status(entry) != CHANGE_REFUSED ? intent_get(a->intent, id) : NULL;
}

/* Whether the operation would attach its object to whichever object has this name now. */
static bool attaches_to(const struct agent *a, const struct op *op, const struct object *lost)
{
    const struct object *is = in_effect(a, &op->object->id);
    return op->type == OP_PUT && object_refers_to(op->object, lost->name) &&
           !(is && object_refers_to(is, lost->name));
}

static struct object *op_take(struct change *c, size_t i)
{
    struct object *o = c->ops[i].object;
    free(c->ops[i].bases);
    memmove(&c->ops[i], &c->ops[i + 1], (--c->ops_n - i) * sizeof(*c->ops));
    return o;
}

static void skip_with_dependents(
    const struct agent *a, struct change *c, size_t index, struct words *ret_skipped)
{
    struct {
        struct object **v;
        size_t n, cap;
    } lost = {0};
    VEC_PUSH(&lost, op_take(c, index));
    for (size_t k = 0; k < lost.n; k++) {
        for (size_t i = c->ops_n; i-- > 0;)
            if (attaches_to(a, &c->ops[i], lost.v[k]))
                VEC_PUSH(&lost, op_take(c, i));
        if (ret_skipped)
            words_add(ret_skipped, TITLE_OF(lost.v[k]));
        object_free(lost.v[k]);
        yield();
    }
    free(lost.v);
}

/* The ledger refuses a change as a whole, so one lost claim would keep all objects from being
 * restored. */
static void skip_unclaimable(const struct agent *a, struct change *c, struct words *ret_skipped)
{
    size_t index;
    while (c->ops_n && ledger_refuses(a->ledger, a->intent, c, &index))
        skip_with_dependents(a, c, index, ret_skipped);
}

/* The ledger may be out of reach, and all ends need the same number. */
static void pin_vni(const struct value *mark, struct object *o)
{
    int64_t vni = value_get_int(value_get(mark, "vnis"), ID_TEXT(&o->id), 0);
    if (vni > 0)
        value_set_int(o->spec, "vni", vni);
}

/* --- restoring -------------------------------------------------------------------------------- */

static void remove_object(const struct agent *a, const object_id *id, struct change *ret)
{
    rev_id bases[CHANGE_BASES_MAX];
    const struct object *is = intent_get(a->intent, id);
    if (is && !schema_kinds[is->kind].is_managed)
        change_add_delete(ret, id, is->kind, is->name, bases, intent_bases(a->intent, id, bases));
}

/* `made` replaced `was`, an operation of `earlier`. */
static void restore_object(const struct agent *a, const struct confirmation *x,
    const struct change *earlier, const struct op *before, const struct op *made,
    struct change *ret)
{
    rev_id bases[CHANGE_BASES_MAX];
    const object_id *id = &made->object->id;
    const struct object *after = intent_get(a->intent, id);
    if (before->type == OP_DELETE) {
        remove_object(a, id, ret);
        return;
    }
    if (!after && (made->type == OP_PUT || made->object->kind == KIND_NODE))
        return; /* deleted by a later change */
    struct object *o = made->type == OP_PUT ? undo_object(before->object, made->object, after)
                                            : object_clone(before->object);
    if (!in_effect(a, id))
        pin_vni(x->request, o);
    size_t n = conflict_edit_bases(a->intent, o, bases);
    if (!intent_superseded(a->intent, made))
        n = bases_add(bases, n, &made->rev);
    struct op *op = change_add_put(ret, o, bases, n);
    if (!after || value_equal(o->spec, before->object->spec))
        op->lineage = lineage_of(earlier, before);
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
            restore_object(a, x, c, was, made, ret);
            map_remove(edits, was->object->id.b, ID_BYTES);
        }
        change_free(c);
    }
    return 0;
}

static int skip_unknown(const struct agent *a, const struct confirmation *x,
    const struct map *edits, bool partial, struct words *ret_skipped, struct err *e)
{
    void *made;
    if (edits->n && !partial)
        return err_set(e, ERR_BUSY,
            what("%s does not have the versions that change %.8s replaced", a->node,
                ID_TEXT(&x->change)),
            why("an earlier change has not reached this node"),
            fix("roll back change %.8s from another node", ID_TEXT(&x->change)));
    for (size_t i = 0; ret_skipped && map_each(edits, &i, NULL, NULL, &made);)
        words_add(ret_skipped, TITLE_OF(((const struct op *)made)->object));
    return 0;
}

int put_back_operations(struct agent *a, const struct confirmation *x, bool partial,
    struct change *ret, struct words *ret_skipped, struct err *e)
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
    if (r == 0)
        r = skip_unknown(a, x, &edits, partial, ret_skipped, e);
    if (r == 0)
        skip_unclaimable(a, ret, ret_skipped);
    for (size_t i = 0; reclaims && i < ret->ops_n; i++)
        ret->ops[i].claims = OP_CLAIMS_PROVISIONAL;
    map_done(&edits);
    change_free(c);
    return r;
}

/* --- reapplying ------------------------------------------------------------------------------- */

static void add_revision(
    struct change *ret, const struct revision *r, const rev_id *bases, size_t n)
{
    const struct object *o = r->object;
    if (r->type == OP_PUT)
        change_add_put(ret, object_clone(o), bases, n)->lineage = r->lineage;
    else
        change_add_delete(ret, &o->id, o->kind, o->name, bases, n);
}

/* The live revisions of an object that the confirmation overrides. */
struct overridden {
    rev_id bases[CHANGE_BASES_MAX];
    size_t n;
    const struct revision *first;
    const struct revision *other; /* the best that counts and is not overridden; among the bases */
};

static void overridden_find(const struct agent *a, const struct confirmation *x,
    const object_id *id, struct overridden *ret)
{
    const struct entry *entry = intent_entry(a->intent, id);
    *ret = (struct overridden){0};
    for (size_t i = 0; entry && i < entry->revs_n && ret->n < CHANGE_BASES_MAX; i++) {
        const struct revision *r = entry->revs[i];
        if (confirmation_overrides(a, x, r))
            ret->first = ret->first ? ret->first : r;
        else if (!ret->other && r->standing == CHANGE_COMMITTED)
            ret->other = r;
        else
            continue;
        ret->bases[ret->n++] = r->rev;
    }
}

/* A later edit that the put-back did not know of stays; otherwise the confirmed revision returns.
 */
static void reapply_object(const struct agent *a, const struct confirmation *x,
    const struct value *keep, const struct change *c, const struct op *made, struct change *ret)
{
    struct overridden l;
    overridden_find(a, x, &made->object->id, &l);
    if (l.first && l.other) {
        add_revision(ret, l.other, l.bases, l.n);
    } else if (l.first) {
        const struct revision confirmed = {
            .type = made->type, .object = made->object, .lineage = lineage_of(c, made)};
        add_revision(ret, &confirmed, l.bases, l.n);
        if (made->type == OP_PUT && l.first->type == OP_DELETE)
            pin_vni(keep, ret->ops[ret->ops_n - 1].object);
    }
}

/* An object that cannot be reapplied gets a revision all the same. It would otherwise return
 * whenever its name or VNI is released. */
static void close_skipped(
    const struct agent *a, const struct confirmation *x, const struct change *c, struct change *ret)
{
    struct map done = MAP_INIT;
    struct overridden l;
    for (size_t i = 0; i < ret->ops_n; i++)
        map_set(&done, ret->ops[i].object->id.b, ID_BYTES, ret);
    for (size_t i = 0; i < c->ops_n; i++) {
        overridden_find(a, x, &c->ops[i].object->id, &l);
        if (l.first && !map_get(&done, c->ops[i].object->id.b, ID_BYTES))
            add_revision(ret, l.first, l.bases, l.n);
    }
    map_done(&done);
}

/* It is the turn of the node that confirmed. */
static void reapply(
    struct agent *a, const struct confirmation *x, bool any_turn, struct change *ret)
{
    const struct confirm_step *s = confirmation_step(a, x, CONFIRM_KEEP);
    struct change *c = NULL, *keep = NULL;
    if ((any_turn || ID_EQ(&s->origin, &a->identity.self)) &&
        history_load(a, history_find(a->history, &s->change), &keep, NULL) == 0 &&
        history_load(a, history_find(a->history, &x->change), &c, NULL) == 0) {
        for (size_t i = 0; i < c->ops_n; i++)
            reapply_object(a, x, keep->ops[0].confirm, c, &c->ops[i], ret);
        skip_unclaimable(a, ret, NULL);
        close_skipped(a, x, c, ret);
    }
    /* The entry that releases the claims of the put-back's deletions may still be on its way. */
    bool reclaims = false;
    for (size_t i = 0; i < ret->ops_n; i++)
        reclaims |= ledger_holds(a->ledger, &ret->ops[i].object->id);
    for (size_t i = 0; reclaims && i < ret->ops_n; i++)
        ret->ops[i].claims = OP_CLAIMS_PROVISIONAL;
    change_free(c);
    change_free(keep);
}

/* --- merging ---------------------------------------------------------------------------------- */

static enum confirm_action action_of(const struct confirmation *x, const struct revision *r)
{
    const struct confirm_step *s = confirmation_step_of(x, r);
    return s ? s->action : CONFIRM_NONE;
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
        if (r->standing != CHANGE_COMMITTED)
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
    const struct entry *entry, const struct revision *stays, bool any_turn, struct change *ret)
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
    if (n > 1 && (any_turn || ID_EQ(turn, &a->identity.self)))
        add_revision(ret, stays, bases, n);
}

const struct confirmation *put_back_merge(struct agent *a, bool any_turn, struct change *ret)
{
    const struct confirmation *of = NULL;
    const struct entry *entry;
    for (size_t i = 0; i < a->confirmations->n; i++) {
        const struct confirmation *x = a->confirmations->v[i];
        if (!confirmation_needs_reapply(a, x))
            continue;
        reapply(a, x, any_turn, ret);
        return ret->ops_n ? x : NULL;
    }
    for (size_t i = 0; (entry = intent_each_conflict(a->intent, &i));) {
        hlc at = 0;
        const struct confirmation *x = first_put_back(a, entry, &at);
        if (confirmation_state(a, x) == CONFIRM_CONFIRMED)
            at = 0; /* every edit is later than the confirmed change */
        const struct revision *stays = x && (!of || x == of) ? survivor(x, entry, at) : NULL;
        if (!stays)
            continue;
        merge_entry(a, x, entry, stays, any_turn, ret);
        of = ret->ops_n ? x : NULL;
    }
    skip_unclaimable(a, ret, NULL);
    return ret->ops_n ? of : NULL;
}
