/* collisions.c: a health check for objects that collide after concurrent changes.
 *
 * Both objects keep running, since taking one down would cost its guests more than the collision.
 * The audit reads all objects, so it is deferred after a change, in proportion to its duration. */
#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/state.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "rules/rules.h"
#include "schema/action.h"

enum {
    DELAY_MS = 1000,
    DELAY_PER_COST = 100, /* the audit takes at most 1 % of the time */
    CHEAP_MS = 20,
    COLLISIONS_MAX = 1024, /* with their reasons; conflicts.list has all */
};

struct collisions {
    struct collision {
        object_id object;
        struct err reason;
    } * v;
    size_t n, cap;
    struct {
        object_id *v;
        size_t n, cap;
    } further;
    bool audited; /* since the last change */
    time_ms due, cost_ms;
};

static void collisions_init(struct agent *a)
{
    a->collisions->due = TIME_NEVER;
}

static void on_found(void *ctx, const struct object *o, const struct err *e)
{
    struct collisions *l = ctx;
    if (l->n < COLLISIONS_MAX)
        VEC_PUSH(l, ((struct collision){o->id, *e}));
    else
        VEC_PUSH(&l->further, o->id);
}

static bool collisions_look(struct agent *a)
{
    struct collisions *l = a->collisions;
    if (l->audited || a->members->n < 2)
        return false;
    time_ms now = agent_now(a);
    size_t had = l->n;
    if (l->due == TIME_NEVER) /* the reply to a repair should not report the collision */
        l->due = had && l->cost_ms <= CHEAP_MS ? now : now + DELAY_MS + DELAY_PER_COST * l->cost_ms;
    if (now < l->due)
        return false;
    l->n = l->further.n = 0;
    l->audited = true;
    l->due = TIME_NEVER;
    rules_audit(a->intent, a->ledger, a->node, on_found, l);
    l->cost_ms = agent_now(a) - now;
    return health_changed_if(a, had || l->n);
}

static void collisions_judge(struct agent *a)
{
    struct err e;
    for (size_t i = 0; i < a->collisions->n; i++)
        health_note(a, &a->collisions->v[i].object, OBJ_DEGRADED, &a->collisions->v[i].reason);
    if (a->collisions->further.n == 0)
        return;
    err_set(&e, ERR_LIMIT, what("the object collides with another one"),
        why("%s has more than %d collisions, and keeps no further reasons", a->node,
            COLLISIONS_MAX),
        offer(fix("list the collisions"), action_call(NULL, "conflicts.list", NULL, NULL)));
    for (size_t i = 0; i < a->collisions->further.n; i++)
        health_note(a, &a->collisions->further.v[i], OBJ_DEGRADED, &e);
}

static time_ms collisions_deadline(const struct agent *a)
{
    return a->collisions->due;
}

static void collisions_done(struct agent *a)
{
    free(a->collisions->v);
    free(a->collisions->further.v);
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_CONFIG)
        a->collisions->audited = false;
    else if (a->collisions->n > 0)
        collisions_look(a);
}

const struct component collisions_component = {
    .state_bytes = sizeof(struct collisions),
    .init = collisions_init,
    .done = collisions_done,
    .runs = RUNS_AS_MEMBER,
    .work = collisions_look,
    .deadline = collisions_deadline,
    .inputs = INPUT_CONFIG | INPUT_LINKS,
    .changed = on_change,
    .faults = collisions_judge,
    .fault_rank = RANK_OBJECT,
};
