/* deferral.c: see rollback/deferral.h. */
#include "agent/rollback/deferral.h"

#include <stdlib.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/rollback/baseline.h"
#include "agent/rollback/recovery.h"
#include "agent/rollback/rollback.h"
#include "base/mem.h"

enum {
    LOOK_MS = 500,
    ALONE_MS = 30000, /* without a member that answers: links, leases and STP take that long */
    WAIT_MAX_MS = 180000,
};

/* Guests start as soon as kard is ready, and may need it. */
static bool is_new_guest_network(const struct agent *a, const struct baseline_entry *x)
{
    const struct object *o = x->good ? NULL : baseline_object(a, a->intent, &x->id);
    return o && (o->kind == KIND_OVERLAY ||
                    (o->kind == KIND_SWITCH && !object_value(o, "uplink", a->node) &&
                        !object_value(o, "address", a->node)));
}

static void defer(struct agent *a, struct baseline_entry *x)
{
    baseline_set(x, BASELINE_ROLLED_BACK);
    free(x->what);
    free(x->why);
    x->what = mem_strdup("the change is deferred until the node is reachable after its reboot");
    x->why = mem_strdup(a->opt.restored
                            ? "the restored database differs from the network that last worked "
                              "here, which stays until the node has caught up"
                            : "the change was made during a pause, and its connectivity check "
                              "needs hosts that respond");
    x->since = agent_wall(a);
    x->deferred = true;
}

void deferral_start(struct agent *a)
{
    struct baseline *b = a->baseline;
    struct baseline_entry *x;
    bool defers = a->pause->rebooted || (recovery_is_marked(a) && !recovery_is_waiting(a));
    for (size_t i = 0; defers && (x = baseline_each(a, BASELINE_CHANGED, &i));) {
        const struct object *o = x->good ? x->good : baseline_object(a, a->intent, &x->id);
        if (o && (x->good || o->kind != KIND_NODE) && !is_new_guest_network(a, x))
            defer(a, x);
    }
    if (defers)
        baseline_save(a, false);
    b->deferral_at = agent_now(a);
}

static bool has_witness(const struct agent *a)
{
    time_ms waited = agent_now(a) - a->started;
    if (waited >= WAIT_MAX_MS)
        return true;
    if (!converge_at_rest(a) || components_report(a, COND_AWAITS_MANAGER))
        return false;
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (!m->is.removed && m->state == MEMBER_ALIVE && m->fact &&
            !ID_EQ(&m->is.id, &a->identity.self))
            return true;
    }
    return waited >= ALONE_MS;
}

static time_ms deferral_deadline(const struct agent *a)
{
    return a->baseline->deferred ? a->baseline->deferral_at : TIME_NEVER;
}

static bool deferral_work(struct agent *a)
{
    if (deferral_deadline(a) > agent_now(a))
        return false;
    a->baseline->deferral_at = agent_now(a) + LOOK_MS;
    if (!recovery_is_marked(a) && has_witness(a))
        rollback_end_deferral(a);
    return true;
}

const struct component deferral_component = {
    .runs = RUNS_UNTIL_STOP,
    .work = deferral_work,
    .deadline = deferral_deadline,
};
