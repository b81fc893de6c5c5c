/* confirm_gate.c: see draft/confirm_gate.h. Beyond shared objects and references, the
 * rollback is tried on forks of the intent and the ledger, so that every rule applies. */
#include "agent/draft/confirm_gate.h"

#include "agent/cluster/change_log.h"
#include "agent/draft/confirm_request.h"
#include "agent/draft/put_back.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/project/project.h"
#include "intent/scope.h"
#include "rules/admission.h"
#include "rules/rules.h"
#include "schema/action.h"

static int refuse(
    const struct agent *a, const struct confirmation *x, const char *reason, struct err *e)
{
    const char *id = ID_TEXT(&x->change);
    bool expired = confirmation_until(x) <= agent_now(a);
    return err_set(e, ERR_BUSY,
        what("change %.8s by %s waits for confirmation", id,
            history_find(a->history, &x->change)->author),
        why("%s", reason),
        expired ? offer(fix("the timer of change %.8s has expired; roll the change back now", id),
                      confirm_offer_back(&x->change))
                : offer(fix("confirm change %.8s or roll it back first", id),
                      confirm_offer_keep(&x->change), confirm_offer_back(&x->change)));
}

/* An object that both changes edit; NULL: none. */
static const struct object *shared_object(
    const struct agent *a, const struct confirmation *x, const struct change *c)
{
    const struct history_row *row = history_find(a->history, &x->change);
    const struct object *shared = NULL;
    struct map ids = MAP_INIT;
    for (size_t i = 0; i < row->objects_n; i++)
        map_set(&ids, row->objects[i].b, ID_BYTES, &ids);
    for (size_t i = 0; !shared && i < c->ops_n; i++)
        if (map_get(&ids, c->ops[i].object->id.b, ID_BYTES))
            shared = c->ops[i].object;
    map_done(&ids);
    return shared;
}

/* --- references ------------------------------------------------------------------------------- */

/* Whether the operation takes the object `is`, under its name, from a node on which `user` is. */
static bool takes_from(const struct intent *in, const struct op *op, const struct object *is,
    const struct object *user)
{
    bool stays = op->type == OP_PUT && strcmp(op->object->name, is->name) == 0;
    const struct object *node;
    if ((stays && nodes_equal(&op->object->nodes, &is->nodes)) || !object_refers_to(user, is->name))
        return false;
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));)
        if (intent_on_node(in, user, node->name) && intent_on_node(in, is, node->name) &&
            !(stays && intent_on_node(in, op->object, node->name)))
            return true;
    return false;
}

/* An interface that `remover` takes away and an object of `users` refers to; NULL: none. The rules
 * allow that, because the name may also be an interface of another program. */
static const struct object *removed_under(
    const struct intent *in, const struct change *remover, const struct change *users)
{
    for (size_t i = 0; i < remover->ops_n; i++) {
        const struct op *op = &remover->ops[i];
        const struct object *is = intent_get(in, &op->object->id);
        yield();
        for (size_t k = 0; is && schema_kinds[is->kind].is_interface && k < users->ops_n; k++)
            if (users->ops[k].type == OP_PUT && takes_from(in, op, is, users->ops[k].object))
                return is;
    }
    return NULL;
}

/* A project that `remover` deletes and an object of `users` belongs to; NULL: none. */
static const struct object *removed_project(
    const struct intent *in, const struct change *remover, const struct change *users)
{
    for (const struct op *user = users->ops; user < ARRAY_END(users->ops, users->ops_n); user++) {
        const struct object *project = project_find(in, object_project(user->object));
        yield();
        for (size_t i = 0; project && user->type == OP_PUT && i < remover->ops_n; i++)
            if (remover->ops[i].type != OP_PUT && ID_EQ(&remover->ops[i].object->id, &project->id))
                return project;
    }
    return NULL;
}

/* --- the trial -------------------------------------------------------------------------------- */

static void grant(
    struct ledger *l, const struct intent *before, const struct change *c, struct errs *ret)
{
    struct slot slot;
    struct err e = {0};
    if (ledger_propose(l, before, c, &slot, &e) < 0) {
        *errs_add(ret) = e;
        return;
    }
    if (ledger_apply(l, &slot, &e) < 0)
        *errs_add(ret) = e;
    slot_done(&slot);
}

static void add_not_admitted(const struct verdicts *all, const struct change *c, struct errs *ret)
{
    for (size_t i = 0; c && i < c->ops_n; i++) {
        const struct verdict *v = admission_verdict(all, &c->ops[i].object->id);
        if (v && v->type != VERDICT_ADMITTED)
            *errs_add(ret) = v->reason;
    }
}

/* The one node that has all objects of the change, as with a guest's ports; NULL: there is none. */
static const char *only_node(const struct intent *in, const struct change *c)
{
    const struct nodes *first = NULL;
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct op *op = &c->ops[i];
        const struct object *both[] = {
            intent_get(in, &op->object->id), op->type == OP_PUT ? op->object : NULL};
        for (size_t k = 0; k < ARRAY_LEN(both); k++) {
            if (!both[k])
                continue;
            first = first ? first : &both[k]->nodes;
            if (!nodes_is_local(first) || !nodes_equal(first, &both[k]->nodes))
                return NULL;
        }
    }
    return first ? first->names[0] : NULL;
}

/* Adds what is wrong after the change and then the rollback. Either may be NULL. */
static void try_both(const struct agent *a, const char *node, const struct change *c,
    const struct change *rollback, struct errs *ret)
{
    struct intent *in = intent_fork(a->intent);
    struct ledger *l = ledger_fork(a->ledger);
    struct verdicts verdicts = {0};
    if (c) {
        grant(l, in, c, ret);
        intent_apply(in, c);
    }
    if (rollback) {
        struct intent *after = intent_fork(in);
        struct errs warnings = {0};
        intent_apply(after, rollback);
        rules_check(in, after, l, rollback->ops, rollback->ops_n, &(struct rules_options){0}, ret,
            &warnings);
        grant(l, in, rollback, ret);
        errs_done(&warnings);
        intent_free(in);
        in = after;
    }
    admission_judge(in, l, node, &verdicts);
    add_not_admitted(&verdicts, c, ret);
    add_not_admitted(&verdicts, rollback, ret);
    admission_done(&verdicts);
    ledger_free(l);
    intent_free(in);
}

static bool is_among(const struct errs *l, const struct err *e)
{
    for (size_t i = 0; i < l->n; i++)
        if (strcmp(l->v[i].what, e->what) == 0)
            return true;
    return false;
}

/* Only a fault that neither has alone is a reason to wait. */
static int check_rollback(const struct agent *a, const struct confirmation *x,
    const struct change *c, const struct change *rollback, struct err *e)
{
    const char *node = only_node(a->intent, c);
    struct errs together = {0}, alone = {0};
    const struct object *o = removed_under(a->intent, rollback, c);
    int r = 0;
    if (o || (o = removed_project(a->intent, rollback, c)))
        return refuse(a, x, why("rolling back that change would remove %s", TITLE_OF(o)), e);
    if ((o = removed_under(a->intent, c, rollback)))
        return refuse(a, x, why("rolling back that change needs %s", TITLE_OF(o)), e);
    try_both(a, node, c, rollback, &together);
    if (together.n) {
        try_both(a, node, c, NULL, &alone);
        try_both(a, node, NULL, rollback, &alone);
    }
    for (size_t i = 0; r == 0 && i < together.n; i++)
        if (!is_among(&alone, &together.v[i]))
            r = refuse(a, x,
                why("this change conflicts with the rollback of that change: %s",
                    together.v[i].what),
                e);
    errs_done(&together);
    errs_done(&alone);
    return r;
}

static int check_one(
    struct agent *a, const struct confirmation *x, const struct change *c, struct err *e)
{
    const struct object *shared = shared_object(a, x, c);
    if (shared)
        return refuse(a, x,
            why("rolling back that change would overwrite this edit of %s", TITLE_OF(shared)), e);
    struct change *rollback = change_new();
    int r = put_back_operations(a, x, true, rollback, NULL, e);
    for (size_t i = 0; i < rollback->ops_n; i++) /* a revision that no real change has */
        memset(rollback->ops[i].rev.b, 0xff, sizeof(rollback->ops[i].rev.b));
    if (r == 0 && rollback->ops_n)
        r = check_rollback(a, x, c, rollback, e);
    change_free(rollback);
    return r;
}

int confirm_gate(struct agent *a, const struct change *c, struct err *e)
{
    int r = 0;
    for (size_t i = 0; r == 0 && c->ops_n && i < a->confirmations->n; i++)
        if (confirmation_state(a, a->confirmations->v[i]) == CONFIRM_WAITING)
            r = check_one(a, a->confirmations->v[i], c, e);
    return r;
}
