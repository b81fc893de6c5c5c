/* job.c: changes under way: queue, check, commit, wait, answer.
 *
 * The one place where a draft becomes true: batch with change, slot and clock, durable first, then
 * the intent in memory. Whoever asked may leave at any time; what was accepted goes on. */
#include "agent/changes/job.h"

#include <stdlib.h>
#include <string.h>

#include "agent/change_log.h"
#include "agent/changes/affected_nodes.h"
#include "agent/changes/confirm_gate.h"
#include "agent/changes/draft_commit.h"
#include "agent/changes/job_answer.h"
#include "agent/changes/job_end.h"
#include "agent/changes/withdraw.h"
#include "agent/converge/converge.h"
#include "agent/converge/dhcp.h"
#include "agent/converge/object_state.h"
#include "agent/converge/pause.h"
#include "agent/converge/rollback.h"
#include "agent/converge/vale.h"
#include "agent/ledger/quorum.h"
#include "agent/ledger/vote.h"
#include "agent/ledger/voter_incarnation.h"
#include "agent/peers/protocol.h"
#include "agent/reply.h"
#include "api/method.h"
#include "base/mem.h"
#include "base/point.h"
#include "base/yield.h"
#include "intent/vale.h"
#include "schema/action.h"

/* udhcpc(8) sends a request three times, three seconds apart. */
enum { JOB_LEASE_MS = 10000 };
enum { JOB_REMOVAL_MS = 5000 }; /* as long as it takes to find acceptors dead */

/* --- commit ----------------------------------------------------------------------------------- */

static void job_progress_plan(struct agent *a, struct job *j)
{
    if (!j->ask.progress || !j->task.heard)
        return;
    struct value *v = job_plan_value(a, j);
    value_set_text(v, "type", "plan");
    value_set_text(v, "change", ID_TEXT(&j->draft.change->id));
    j->task.sink.event(j->task.sink.ctx, v);
}

/* A removal is answered once it is decided, if that is a matter of a moment: the next command may
 * build on it. */
static bool removal_is_incremental(const struct agent *a, const struct job *j)
{
    const struct change *c = j->draft.change;
    return ledger_change_status(a->ledger, c) == CHANGE_PENDING && change_removes(c) &&
           ledger_term(a->ledger)->slot && !a->join.deferred_reply && quorum_is_reached(a);
}

static void on_committed(void *ctx, int result, const struct err *e)
{
    struct job *j = ctx;
    struct agent *a = j->agent;
    a->voter_incarnation->signing = false;
    if (result < 0) {
        struct err failed = {0};
        store_failed(result, e, &failed);
        agent_log(a, LOG_ERROR, "cannot store a change: %s (%s)", failed.what, failed.why);
        job_fail_one(a, j, &failed);
        return;
    }
    POINT("change-stored");
    job_enter(j, JOB_CONVERGING);
    j->committed = agent_now(a);
    if (j->founding) {
        a->identity = *j->founding;
        a->founded = true;
    }
    if (!a->closing) /* first: a small change reports progress as soon as it is accepted */
        job_progress_plan(a, j);
    draft_accept(a, &j->draft);
    POINT("change-told");
    if (j->founding)
        agent_gossip_start(a);
    if (a->closing)
        return; /* jobs_done answers */
    if (!j->ask.wait) {
        if (removal_is_incremental(a, j))
            j->deadline = j->committed + JOB_REMOVAL_MS;
        else
            job_done(a, j, false);
        return;
    }
    if (j->ask.timeout_ms >= 0)
        j->deadline = j->committed + j->ask.timeout_ms;
    others_ask(a, j);
}

static void job_index(const struct agent *a, struct job *j)
{
    const struct change *c = j->draft.change;
    for (size_t i = 0; i < c->ops_n; i++) {
        const struct op *op = &c->ops[i];
        const struct field *fields = schema_kinds[op->object->kind].fields;
        map_set(&j->ops, op->object->id.b, ID_BYTES, &c->ops[i]);
        if (op->type == OP_PUT && schema_field(fields, "dhcp") &&
            object_bool(op->object, "dhcp", a->node))
            VEC_PUSH(&j->leased, op);
    }
}

static void job_commit(struct agent *a, struct job *j, struct store_batch *b)
{
    job_enter(j, JOB_COMMITTING);
    job_index(a, j);
    if (j->ask.wait)
        others_find(a, j, j->draft.after);
    batch_draft(b, &j->draft);
    a->voter_incarnation->signing = j->draft.slot.number != 0;
    POINT("change-drafted");
    a->store->ops->commit(a->store, b, on_committed, j);
}

/* --- queue ------------------------------------------------------------------------------------ */

/* Somebody's traffic stops or goes elsewhere, or the host may be cut off. What else is worth
 * knowing is told, and asks nobody: who is always asked always says yes. */
static bool warning_asks(const struct err *w)
{
    return (w->code == ERR_IN_USE || w->code == ERR_CONFIRM_NEEDED || w->code == ERR_MANAGEMENT) &&
           strcmp(w->detail, DETAIL_ADVISORY) != 0;
}

/* The first warning that is to be confirmed, NULL: none. One that was not kept counts as such. */
static const struct err *job_asks(const struct job *j)
{
    const struct errs *w = &j->draft.warnings;
    for (size_t i = 0; i < w->n; i++)
        if (warning_asks(&w->v[i]))
            return &w->v[i];
    return w->dropped ? &w->v[0] : NULL;
}

static void fail_unconfirmed(struct agent *a, struct job *j, const struct err *first)
{
    const struct errs *w = &j->draft.warnings;
    struct err e;
    err_set(&e, ERR_CONFIRM_NEEDED,
        what("the change has %zu warning%s to accept", w->n + w->dropped, w->n == 1 ? "" : "s"),
        why("%s", first->what),
        offer(fix("review the warnings before you continue"), action_repeat("yes")));
    job_fail_one(a, j, &e);
}

/* What `make` wants; into the batch goes what is to be committed with it. */
static int job_draft_made(struct agent *a, struct job *j, struct store_batch *b)
{
    struct err e = {0};
    j->draft = (struct draft){.change = change_new(), .docs = value_list(), .plan = "0000"};
    int r = j->make(a, &j->draft, b, j->make_ctx, &e);
    if (r == 0 && j->draft.gated && !j->ask.dry)
        r = confirm_gate(a, j->draft.change, &e);
    if (r < 0 && j->draft.errs.n == 0)
        *errs_add(&j->draft.errs) = e;
    return r;
}

/* The same, with what the gates need beside. */
static int job_draft_judged(struct agent *a, struct job *j)
{
    struct store_batch b = {0};
    int r = job_draft_made(a, j, &b);
    store_batch_done(&b);
    if (r == 0)
        draft_managed_show(a, &j->draft);
    j->draft.dry = j->ask.dry;
    return r;
}

static int job_draft(struct agent *a, struct job *j)
{
    struct draft_ask ask = {
        .docs = j->ask.docs,
        .undo = j->ask.undo,
        .author = j->ask.author,
        .message = j->ask.message,
        .force = j->ask.force,
        .provisional = j->ask.provisional,
        .dry = j->ask.dry,
        .confirm_s = j->ask.confirm_s,
    };
    j->generation = a->generation;
    return j->make ? job_draft_judged(a, j) : draft_make(a, &ask, &j->draft);
}

/* --- checking --------------------------------------------------------------------------------- */

static void fail_moved(struct agent *a, struct job *j)
{
    struct err e;
    err_set(&e, ERR_BUSY,
        what("the same objects were edited while the nodes were validating this change"),
        why("validation was restarted %d times", JOB_ROUNDS_MAX),
        offer(fix("review the recent changes, then try again"),
            action_call(NULL, "history.list", NULL, NULL)));
    err_detail(&e, "concurrent-edit");
    job_fail_one(a, j, &e);
}

/* The intent moved while the nodes were asked: this node judges the documents again. The others'
 * word holds for the same operations (each validates again before it programs); about others they
 * are asked again, a few times. false: the job has ended, or asks again. */
static bool job_draft_again(struct agent *a, struct job *j)
{
    struct draft old = j->draft;
    if (job_draft(a, j) < 0) {
        draft_done(&old);
        job_fail(a, j, &j->draft.errs);
        return false;
    }
    bool same = draft_is_same(&old, &j->draft);
    draft_done(&old);
    if (same)
        draft_kernel(a, &j->draft);
    else if (j->asked.rounds < JOB_ROUNDS_MAX)
        asked_start(a, j);
    else
        fail_moved(a, j);
    return same;
}

/* All have spoken: the refusal, the plan, or the commit. true: it goes on. */
static bool job_checked(struct agent *a, struct job *j)
{
    struct draft *d = &j->draft;
    if (!j->ask.dry && j->generation != a->generation && !job_draft_again(a, j))
        return true;
    asked_judge(a, j);
    if (d->errs.n) {
        job_fail(a, j, &d->errs);
    } else if (j->ask.dry) {
        job_answer(a, j, job_plan_value(a, j));
    } else if (d->change->ops_n == 0) {
        job_done(a, j, false);
    } else if (job_asks(j) && !j->ask.yes) {
        fail_unconfirmed(a, j, job_asks(j));
    } else {
        struct store_batch b = {0};
        job_commit(a, j, &b);
        return true;
    }
    return false;
}

/* The nodes are asked. true: it goes on. */
static bool job_check(struct agent *a, struct job *j)
{
    job_enter(j, JOB_CHECKING);
    asked_start(a, j);
    return !asked_over(j) || job_checked(a, j);
}

/* A change of the agents' own: judged by nobody but here. */
static bool job_start_made(struct agent *a, struct job *j)
{
    struct store_batch b = {0};
    int r = job_draft_made(a, j, &b);
    if (r == 0 && j->draft.change->ops_n) {
        job_commit(a, j, &b);
        return true;
    }
    store_batch_done(&b);
    if (r == 0)
        job_done(a, j, false);
    else
        job_fail(a, j, &j->draft.errs);
    return false;
}

/* From the request to the refusal, the commit, or the questions to other nodes. true: it goes on.
 */
static bool job_start(struct agent *a, struct job *j)
{
    if (j->make && !j->judged)
        return job_start_made(a, j);
    if (job_draft(a, j) < 0) {
        job_fail(a, j, &j->draft.errs);
        return false;
    }
    return job_check(a, j);
}

bool jobs_committing(const struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++)
        if (a->jobs->v[i]->state == JOB_COMMITTING)
            return true;
    return false;
}

/* A change is judged against a host that is as it should be: that of a moment ago is made first,
 * while its journal is on its way to the store too. Not for ever: something may never come to rest.
 */
static time_ms job_rests_until(const struct agent *a, const struct job *j)
{
    return j->make || converge_at_rest(a) ? j->started : j->started + JOB_REST_MS;
}

/* The first that waits for its turn: to be committed, then to be drafted. */
static struct job *jobs_next(const struct agent *a)
{
    struct job *queued = NULL;
    for (size_t i = a->jobs->n; i-- > 0;)
        if (a->jobs->v[i]->state == JOB_QUEUED)
            queued = a->jobs->v[i];
    for (size_t i = 0; i < a->jobs->n; i++)
        if (a->jobs->v[i]->state == JOB_CHECKING && asked_over(a->jobs->v[i]))
            return a->jobs->v[i];
    return queued && job_rests_until(a, queued) <= agent_now(a) ? queued : NULL;
}

/* The first plan that all nodes have spoken of. */
static struct job *jobs_planned(const struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (j->state == JOB_CHECKING && j->ask.dry && asked_over(j))
            return j;
    }
    return NULL;
}

static bool jobs_full(const struct agent *a, const struct agent_sink *sink)
{
    if (a->jobs->n < AGENT_JOBS_MAX)
        return false;
    struct err e;
    err_set(&e, ERR_BUSY, what("%d changes are already in progress", AGENT_JOBS_MAX), NULL,
        fix("try again in a moment"));
    sink_fail(sink, &e);
    return true;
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
    VEC_PUSH(a->jobs, j);
    /* A dry one only reads: it waits for no turn, only for other nodes. */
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

/* NULL: there is no room. */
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

bool jobs_found(const struct agent *a)
{
    for (size_t i = 0; i < a->jobs->n; i++)
        if (a->jobs->v[i]->founding)
            return true;
    return false;
}

void job_forget(struct agent *a, struct job *j)
{
    if (j->state == JOB_QUEUED || j->state == JOB_CHECKING) { /* nothing has happened, or will */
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

/* A client asks for its lease when the interface is there, and usually has it a second later. */
static bool expects_lease(const struct agent *a, const struct object *o)
{
    return !agent_paused(a) && schema_field(schema_kinds[o->kind].fields, "dhcp") &&
           intent_on_node(a->intent, o, a->node) && object_bool(o, "dhcp", a->node) &&
           !agent_dhcp_lease_of(a, o) && !vale_above(a->intent, o, a->node);
}

/* How long the answer waits for leases; 0: it expects none. */
static time_ms job_lease_until(const struct agent *a, const struct job *j)
{
    for (size_t i = 0; j->state == JOB_CONVERGING && i < j->leased.n; i++) {
        const struct object *o = intent_get(a->intent, &j->leased.v[i]->object->id);
        if (o && expects_lease(a, o))
            return (j->committed ? j->committed : j->started) + JOB_LEASE_MS;
    }
    return 0;
}

void jobs_progress(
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
        bool leasing = expects_lease(a, o) && agent_now(a) < job_lease_until(a, j);
        value_set_text(v, "state", object_state_text(leasing ? OBJ_APPLYING : state));
        if (reason && !leasing)
            value_set(v, "reason", err_to_value(reason));
        value_set_int(v, "elapsed_ms", agent_now(a) - j->started);
        j->task.sink.event(j->task.sink.ctx, v);
    }
}

/* Whether something of the change is still to be done here: an object on its way, or a deleted one
 * of which operations are planned. */
static bool job_is_unsettled(struct agent *a, const struct job *j)
{
    const struct change *c = j->draft.change;
    bool deletes = false;
    if (ledger_change_status(a->ledger, c) == CHANGE_PENDING)
        return quorum_is_reached(a); /* else nobody knows how long it takes */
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
            (waits && expects_lease(a, o) && agent_now(a) < job_lease_until(a, j)))
            return true;
    }
    if (touched_wholly_unsettled(a, c) || vale_is_busy(a))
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
        return !removal_is_incremental(a, j);
    if (j->state == JOB_CONVERGING && !quorum_is_reached(a) &&
        ledger_change_status(a->ledger, j->draft.change) == CHANGE_PENDING)
        return true; /* nobody can say more now */
    return j->state == JOB_CONVERGING && others_settled(j) && !job_is_unsettled(a, j);
}

/* The ledger refused it: it is kept in the history and changes nothing. The job may be gone. */
static bool job_refused(struct agent *a, struct job *j)
{
    const struct change *c = j->draft.change;
    const struct decision *d = ledger_decision(a->ledger, &c->id);
    struct err e;
    if (!d || d->granted)
        return false;
    refusal_explain(&d->refusal, a->intent, c, &e);
    job_withdraw(a, j, &e);
    return true;
}

void job_look(struct agent *a, struct job *j)
{
    if (converge_at_rest(a) && job_is_over(a, j))
        job_done(a, j, false);
}

void jobs_quiet(struct agent *a)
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

/* --- another node's question ------------------------------------------------------------------ */

/* It has come: from now on as one of ours that is durable. */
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
    if (jobs_full(a, sink))
        return NULL;
    struct job *j = job_new(a, sink);
    j->state = JOB_AWAITING;
    j->awaits = *id;
    j->deadline = agent_now(a) + timeout_ms;
    VEC_PUSH(a->jobs, j);
    job_arrive(a, j);
    a->jobs_look = true; /* not from here: the caller has no task yet */
    return &j->task;
}

static bool job_waits(const struct job *j)
{
    return j->state == JOB_CONVERGING || j->state == JOB_AWAITING;
}

/* What was settled before anybody waited for it. */
static bool jobs_look(struct agent *a)
{
    bool look = a->jobs_look && converge_at_rest(a);
    if (look) {
        a->jobs_look = false;
        jobs_quiet(a);
    }
    return look;
}

bool jobs_work(struct agent *a)
{
    if (jobs_look(a))
        return true;
    time_ms now = agent_now(a);
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (job_waits(j) && j->deadline <= now) {
            job_done(a, j, true);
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
    struct job *next = busy ? jobs_planned(a) : jobs_next(a);
    if (next && next->state == JOB_CHECKING)
        job_checked(a, next);
    else if (next)
        job_start(a, next);
    return asked || next != NULL;
}

time_ms jobs_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER, now = agent_now(a);
    for (size_t i = 0; i < a->jobs->n; i++) {
        const struct job *j = a->jobs->v[i];
        time_ms due = job_waits(j) ? j->deadline : TIME_NEVER;
        if (j->state == JOB_QUEUED && job_rests_until(a, j) > now)
            due = job_rests_until(a, j);
        time_ms lease = job_lease_until(a, j);
        if (lease > now && lease < due)
            due = lease;
        at = due < at ? due : at;
    }
    return at;
}

/* The store is closed: every commit is decided. */
void jobs_done(struct agent *a)
{
    while (a->jobs->n) {
        struct job *j = a->jobs->v[0];
        struct err e;
        if (j->state == JOB_WITHDRAWING)
            e = j->refused;
        else if (j->state == JOB_CONVERGING)
            err_set(&e, ERR_UNREACHABLE, what("the agent is shutting down"),
                why("change %.8s is stored, and is applied when the agent starts again",
                    ID_TEXT(&j->draft.change->id)),
                NULL);
        else
            err_set(&e, ERR_UNREACHABLE, what("the agent is shutting down"),
                why("nothing was changed"), fix("try again when the agent is running"));
        job_fail_one(a, j, &e);
    }
    free(a->jobs->v);
    *a->jobs = (struct jobs){0};
}
