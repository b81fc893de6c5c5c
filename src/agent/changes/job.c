/* job.c: the queue of jobs, and their wait for the result. changes/job_commit.c has the steps up to
 * the commit. The caller may leave at any time; an accepted change continues. */
#include "agent/changes/job.h"

#include <stdlib.h>
#include <string.h>

#include "agent/changes/job_commit.h"
#include "agent/changes/job_end.h"
#include "agent/changes/withdraw.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/intake.h"
#include "agent/cluster/node_health.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/store_watch.h"
#include "agent/converge/converge.h"
#include "agent/draft/affected_nodes.h"
#include "agent/guests/vale.h"
#include "agent/host/dhcp.h"
#include "agent/ledger/vote.h"
#include "agent/overlay/underlays.h"
#include "agent/requests/reply.h"
#include "agent/rollback/rollback.h"
#include "agent/status/object_state.h"
#include "agent/tenant/connections.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/yield.h"
#include "intent/kinds/vale.h"
#include "intent/ledger/claim_range.h"

/* udhcpc(8) sends a request three times, three seconds apart. */
enum { JOB_LEASE_MS = 10000 };

/* --- queue ------------------------------------------------------------------------------------ */

bool jobs_committing(const struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++)
        if (a->jobs->v[i]->state == JOB_COMMITTING)
            return true;
    return false;
}

/* When the job can take its next step towards the commit; TIME_NEVER: it waits for an event.
 *
 * A change is validated against a host that has applied the previous one. That wait is limited,
 * because converge may never become idle; in a queue it counts from the last step that was taken at
 * rest. */
static time_ms job_due(const struct agent *a, const struct job *j)
{
    time_ms since = j->started;
    if (j->state != JOB_QUEUED && (j->state != JOB_CHECKING || !asked_over(j)))
        return TIME_NEVER;
    if (j->lease && (since = edit_lease_ready_at(j->lease)) == TIME_NEVER)
        return TIME_NEVER;
    bool is_current = j->validated && !j->reconsiders && j->generation == a->generation;
    if (j->make || is_current || converge_at_rest(a))
        return since;
    return (since > a->jobs->stepped_at ? since : a->jobs->stepped_at) + JOB_REST_MS;
}

/* The next job that is due. Drafted jobs come before queued ones. */
static struct job *jobs_next(const struct agent *a, time_ms now)
{
    struct job *queued = NULL;
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (j->state == JOB_CHECKING && job_due(a, j) <= now)
            return j;
        queued = !queued && j->state == JOB_QUEUED ? j : queued;
    }
    return queued && job_due(a, queued) <= now ? queued : NULL;
}

/* The first dry run whose validation has finished on all nodes. */
static struct job *jobs_planned(const struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (j->state == JOB_CHECKING && j->ask.dry && asked_over(j))
            return j;
    }
    return NULL;
}

static bool jobs_reach(const struct agent *a, size_t max, const struct agent_sink *sink)
{
    if (a->jobs->n < max)
        return false;
    struct err e;
    err_set(&e, ERR_BUSY, what("%zu changes are already in progress", max), NULL,
        fix("try again in a moment"));
    sink_fail(sink, &e);
    return true;
}

static bool jobs_full(const struct agent *a, const struct agent_sink *sink)
{
    return jobs_reach(a, AGENT_JOBS_MAX, sink);
}

struct agent_task *agent_change(
    void *ctx, const struct agent_change_ask *ask, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    if (jobs_full(a, sink)) {
        value_free(ask->docs);
        return NULL;
    }
    struct job *j = job_new(a, sink);
    job_take_ask(j, ask);
    j->needs_lease = !ask->dry;
    VEC_PUSH(a->jobs, j);
    /* A dry run only reads, so it bypasses the queue and waits only for other nodes. */
    return !ask->dry || job_start(a, j) ? &j->task : NULL;
}

struct agent_task *job_found(struct agent *a, struct draft *draft, struct identity *founding,
    struct store_batch *b, const struct agent_sink *sink)
{
    struct job *j = job_new(a, sink);
    j->founding = founding;
    j->draft = *draft;
    VEC_PUSH(a->jobs, j);
    job_commit(a, j, b);
    return &j->task;
}

/* NULL: the queue is full. */
static struct job *job_of_make(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink)
{
    if (jobs_full(a, sink)) {
        if (free_ctx)
            free_ctx(ctx);
        return NULL;
    }
    struct job *j = job_new(a, sink);
    j->make = make;
    j->make_ctx = ctx;
    j->make_free = free_ctx;
    VEC_PUSH(a->jobs, j);
    return j;
}

struct agent_task *job_make(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink)
{
    struct job *j = job_of_make(a, make, ctx, free_ctx, sink);
    return j ? &j->task : NULL;
}

struct agent_task *job_make_awaited(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), time_ms timeout_ms, const struct agent_sink *sink)
{
    struct job *j = job_of_make(a, make, ctx, free_ctx, sink);
    if (!j)
        return NULL;
    j->ask.wait = true;
    j->ask.timeout_ms = timeout_ms;
    return &j->task;
}

struct agent_task *job_make_judged(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_node_ask *ask, const struct agent_sink *sink)
{
    struct job *j = job_of_make(a, make, ctx, free_ctx, sink);
    if (!j)
        return NULL;
    j->judged = true;
    j->ask = (struct agent_change_ask){.force = ask->force,
        .yes = ask->yes,
        .wait = ask->wait,
        .progress = ask->progress,
        .timeout_ms = ask->timeout_ms};
    return &j->task;
}

struct agent_task *job_plan(struct agent *a, job_make_fn make, void *ctx,
    void (*free_ctx)(void *ctx), const struct agent_sink *sink)
{
    struct job *j = job_of_make(a, make, ctx, free_ctx, sink);
    if (!j)
        return NULL;
    j->ask.dry = j->judged = true;
    return job_start(a, j) ? &j->task : NULL;
}

struct agent_task *job_with_lease(struct agent_task *queued)
{
    if (queued)
        ((struct job *)queued)->needs_lease = true;
    return queued;
}

struct agent_task *job_with_summaries(struct agent_task *begun, const struct value *details)
{
    struct job *j = (struct job *)begun;
    if (j) {
        j->ask.summarizes = true;
        j->ask.details = value_clone(details);
    }
    return begun;
}

bool jobs_found(const struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++)
        if (a->jobs->v[i]->founding)
            return true;
    return false;
}

void job_forget(struct agent *a, struct job *j)
{
    if (j->state == JOB_QUEUED || j->state == JOB_CHECKING) { /* nothing is committed yet */
        job_drop(a, j);
        return;
    }
    j->task.heard = false;
}

/* --- waiting ---------------------------------------------------------------------------------- */

static const struct op *job_op(const struct job *j, const object_id *id)
{
    return map_get(&j->ops, id->b, sizeof(id->b));
}

/* A DHCP client requests its lease once the interface exists, and usually has it a second later.
 * The addresses of underlays take about as long to be published. */
static bool expects_address(const struct agent *a, const struct object *o)
{
    if (underlays_are_awaited(a, o))
        return !agent_paused(a);
    return !agent_paused(a) && schema_field(schema_kinds[o->kind].fields, "dhcp") &&
           intent_on_node(a->intent, o, a->node) && object_bool(o, "dhcp", a->node) &&
           !agent_dhcp_lease_of(a, o) && !vale_above(a->intent, o, a->node);
}

/* Until when the reply waits for DHCP leases and underlay addresses; 0: it expects none. */
static time_ms job_lease_until(const struct agent *a, const struct job *j)
{
    for (size_t i = 0; j->state == JOB_CONVERGING && i < j->leased.n; i++) {
        const struct object *o = intent_get(a->intent, &j->leased.v[i]->object->id);
        if (o && expects_address(a, o))
            return (j->committed ? j->committed : j->started) + JOB_LEASE_MS;
    }
    return 0;
}

/* Reports an object's new state to the clients that wait for a change of it. */
static void jobs_progress(
    struct agent *a, const struct object *o, enum object_state state, const struct err *reason)
{
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (j->state != JOB_CONVERGING || !j->ask.progress || !j->task.heard || !job_op(j, &o->id))
            continue;
        struct value *v = value_map();
        value_set_text(v, "type", "progress");
        value_set_text(v, "node", a->node);
        value_set_text(v, "kind", schema_kinds[o->kind].name);
        value_set_text(v, "name", o->name);
        bool leasing = j->leased.n && expects_address(a, o) && agent_now(a) < job_lease_until(a, j);
        value_set_text(v, "state", object_state_text(leasing ? OBJ_APPLYING : state));
        if (reason && !leasing)
            value_set(v, "reason", err_to_value(reason));
        value_set_int(v, "elapsed_ms", agent_now(a) - j->started);
        j->task.sink.event(j->task.sink.ctx, v);
    }
}

/* Whether this node is still applying the change: an object is not settled, or a deleted one has
 * pending operations. */
static bool job_is_unsettled(struct agent *a, const struct job *j)
{
    const struct change *c = j->draft.change;
    bool deletes = false;
    if (ledger_change_status(a->ledger, c) == CHANGE_PENDING)
        return quorum_is_reached(a); /* without a quorum the wait is unbounded */
    if (quorum_is_reached(a) && ledger_owes_release(a->ledger, a->intent, c))
        return true; /* the next change may claim the same */
    for (size_t i = 0; i < c->ops_n; i++) {
        yield();
        const struct object *o = intent_get(a->intent, &c->ops[i].object->id);
        struct object_status s;
        if (rollback_status(a, &c->ops[i].object->id, &s.state, &s.reason, &s.since) &&
            s.state == OBJ_APPLYING)
            return true;
        if (!o) {
            deletes = true;
            continue;
        }
        if (!intent_on_node(a->intent, o, a->node))
            continue;
        object_status(a, o, &s);
        bool waits = s.state == OBJ_WAITING || s.state == OBJ_DEGRADED;
        if (!object_state_is_settled(s.state) ||
            (waits && j->leased.n && expects_address(a, o) && agent_now(a) < job_lease_until(a, j)))
            return true;
    }
    if (touched_wholly_unsettled(a, c) || vale_is_busy(a) || connections_are_outdated(a))
        return true;
    const struct plan *pending = converge_pending(a);
    for (size_t i = 0; deletes && !agent_paused(a) && pending && i < pending->n; i++) {
        const struct op *op = job_op(j, &pending->v[i].object);
        if (op && op->type == OP_DELETE)
            return true;
    }
    return false;
}

static bool job_is_over(struct agent *a, const struct job *j)
{
    if (j->state == JOB_CONVERGING && !j->ask.wait && ID_IS_ZERO(&j->awaits) &&
        j->deadline != TIME_NEVER)
        return !job_awaits_decision(a, j);
    if (j->state == JOB_CONVERGING && !quorum_is_reached(a) &&
        ledger_change_status(a->ledger, j->draft.change) == CHANGE_PENDING)
        return true; /* no progress is possible without a quorum */
    return j->state == JOB_CONVERGING && others_settled(j) && !job_is_unsettled(a, j);
}

/* true: the ledger refused the change, which stays in the history without effect. The job may have
 * been freed. */
static bool job_refused(struct agent *a, struct job *j)
{
    const struct change *c = j->draft.change;
    const struct decision *d = ledger_decision(a->ledger, &c->id);
    struct err e;
    if (!d || d->granted)
        return false;
    refusal_explain(&d->refusal, a->intent, c, &e);
    j->retries = j->draft.draws && !j->ask.provisional && d->refusal.reason == REFUSAL_TAKEN &&
                 claim_is_range(d->refusal.claim.type) && j->attempts < JOB_ATTEMPTS_MAX;
    job_withdraw(a, j, &e);
    return true;
}

void job_look(struct agent *a, struct job *j)
{
    if (converge_at_rest(a) && job_is_over(a, j) && !job_refused(a, j))
        job_done(a, j, false);
}

static void jobs_quiet(struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n;) {
        struct job *j = a->jobs->v[i];
        bool ours = j->state == JOB_CONVERGING && ID_IS_ZERO(&j->awaits);
        if (ours && j->draft.change->ops_n && job_refused(a, j))
            continue;
        if (!job_is_over(a, j))
            i++;
        else
            job_done(a, j, false);
    }
}

/* --- requests of other nodes ------------------------------------------------------------------ */

/* Once the awaited change has arrived, the job continues like that of a committed local change. */
static void job_arrive(struct agent *a, struct job *j)
{
    const struct history_row *row = history_find(a->history, &j->awaits);
    struct change *c;
    if (!row || history_load(a, row, &c, NULL) < 0)
        return;
    j->draft.change = c;
    job_index(a, j);
    job_enter(j, JOB_CONVERGING);
}

void jobs_arrived(struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++)
        if (a->jobs->v[i]->state == JOB_AWAITING)
            job_arrive(a, a->jobs->v[i]);
}

struct agent_task *job_await(
    struct agent *a, const change_id *id, time_ms timeout_ms, const struct agent_sink *sink)
{
    /* The projects' changes on other nodes must leave room for the operator's on this one. */
    bool has_projects = intent_each(a->intent, KIND_PROJECT, &(size_t){0}) != NULL;
    if (jobs_reach(a, has_projects ? AGENT_JOBS_MAX / 4 * 3 : AGENT_JOBS_MAX, sink))
        return NULL;
    struct job *j = job_new(a, sink);
    j->state = JOB_AWAITING;
    j->awaits = *id;
    j->deadline = agent_now(a) + timeout_ms;
    VEC_PUSH(a->jobs, j);
    job_arrive(a, j);
    a->jobs->look = true; /* deferred: the caller has no task yet */
    return &j->task;
}

static bool job_waits(const struct job *j)
{
    return j->state == JOB_CONVERGING || j->state == JOB_AWAITING;
}

/* Ends the jobs that have finished without a new INPUT_IDLE. */
static bool jobs_look(struct agent *a)
{
    bool look = a->jobs->look && converge_at_rest(a);
    if (look) {
        a->jobs->look = false;
        jobs_quiet(a);
    }
    return look;
}

static void job_leave_others(struct agent *a, struct job *j)
{
    j->others_until = 0;
    if (j->state == JOB_CHECKING) {
        asked_give_up(a, j);
    } else if (j->state == JOB_CONVERGING) {
        others_give_up(j);
        a->jobs->look = true;
    }
}

/* Behind a hung disk the job would wait without limit. On a node that has missed changes, it would
 * be validated against an outdated configuration just as the disk recovers. */
static bool job_refuse_unstorable(struct agent *a, struct job *j)
{
    enum store_condition store = store_condition(a);
    struct err e;
    if ((j->state != JOB_QUEUED && j->state != JOB_CHECKING) || j->ask.dry ||
        !(store == STORE_HANGS || (store == STORE_FAILS && agent_is_stale(a))))
        return false;
    if (store == STORE_FAILS)
        e = *store_failure(a);
    else
        err_set(&e, ERR_STORE_IO, what("%s cannot write to its database", a->node),
            why("an earlier write has not completed for %d s; nothing was changed",
                STORE_HUNG_MS / 1000),
            fix("make the change on another node, and check the disk of %s", a->node));
    job_fail_one(a, j, &e);
    return true;
}

static bool jobs_work(struct agent *a)
{
    if (jobs_look(a))
        return true;
    time_ms now = agent_now(a);
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (job_refuse_unstorable(a, j))
            return true;
        if (job_waits(j) && j->deadline <= now) {
            job_done(a, j, true);
            return true;
        }
        if (j->others.again_at && j->others.again_at <= now) {
            others_ask_again(a, j);
            return true;
        }
        if (others_skip_unstorable(a, j)) {
            job_look(a, j);
            return true;
        }
        if (j->others_until && j->others_until <= now) {
            job_leave_others(a, j);
            return true;
        }
        time_ms lease = job_lease_until(a, j);
        if (lease && lease <= now && converge_at_rest(a) && job_is_over(a, j)) {
            job_done(a, j, false);
            return true;
        }
    }
    bool asked = asked_work(a);
    bool busy = a->stopping || jobs_committing(a) || agent_ledger_committing(a);
    for (const struct intake *t = a->intakes; t && a->jobs->n; t = t->next)
        busy |= intake_extends_own_stream(t); /* see intake_commit */
    struct job *next = busy ? jobs_planned(a) : jobs_next(a, now);
    if (next && converge_at_rest(a))
        a->jobs->stepped_at = now;
    if (next && next->state == JOB_CHECKING)
        job_continue(a, next);
    else if (next)
        job_start(a, next);
    return asked || next != NULL;
}

static time_ms jobs_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER, now = agent_now(a);
    for (size_t i = 0; i < a->jobs->n; i++) {
        const struct job *j = a->jobs->v[i];
        time_ms due = job_waits(j) ? j->deadline : TIME_NEVER;
        if (!job_waits(j) && job_due(a, j) > now)
            due = job_due(a, j);
        time_ms lease = job_lease_until(a, j);
        if (lease > now && lease < due)
            due = lease;
        if (j->others.again_at && j->others.again_at < due)
            due = j->others.again_at;
        if (j->others_until && j->others_until < due)
            due = j->others_until;
        at = due < at ? due : at;
    }
    return at;
}

/* Fails all jobs. No commit may be in progress. */
static void jobs_done(struct agent *a)
{
    while (a->jobs->n) {
        struct job *j = a->jobs->v[0];
        struct err e;
        if (j->state == JOB_WITHDRAWING)
            e = j->refused;
        else if (!a->stopping && !a->closing)
            err_set(&e, ERR_NO_CLUSTER, what("%s has left its cluster", a->node),
                j->state == JOB_CONVERGING
                    ? why("change %.8s was made before that", ID_TEXT(&j->draft.change->id))
                    : why("nothing was changed"),
                fix("continue on another node"));
        else if (j->state == JOB_CONVERGING)
            err_set(&e, ERR_UNREACHABLE, what("the agent is shutting down"),
                why("change %.8s is stored, and is applied when the agent starts again",
                    ID_TEXT(&j->draft.change->id)),
                NULL);
        else
            err_set(&e, ERR_UNREACHABLE, what("the agent is shutting down"),
                why("nothing was changed"), fix("try again when the agent is running"));
        if (j->state == JOB_CONVERGING)
            err_detail(&e, "committed");
        job_fail_one(a, j, &e);
    }
    free(a->jobs->v);
    *a->jobs = (struct jobs){0};
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_IDLE)
        jobs_quiet(a);
    else if (d->input == INPUT_OBJECT_STATE)
        jobs_progress(a, d->object, d->state, d->reason);
    else
        a->jobs->look = true;
}

static bool reports(const struct agent *a, enum condition c)
{
    return c == COND_COMMITTING && jobs_committing(a);
}

/* A job's commit may contain a ledger entry, so the vote has to know of it. */
static bool vote_work(struct agent *a)
{
    return ledger_vote_work(a, jobs_committing(a));
}

const struct component ballots_component = {
    .runs = RUNS_ALWAYS,
    .work = vote_work,
    .deadline = ledger_vote_deadline,
};

const struct component jobs_component = {
    .state_bytes = sizeof(struct jobs),
    .stop = jobs_done,
    .runs = RUNS_ALWAYS,
    .work = jobs_work,
    .deadline = jobs_deadline,
    .inputs = INPUT_MEMBER | INPUT_OBJECT_STATE | INPUT_BACK_END | INPUT_IDLE,
    .changed = on_change,
    .reports = reports,
};
