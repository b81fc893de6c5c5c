/* job_end.c: see changes/job_end.h. Owns a job's resources and state transitions. */
#include "agent/changes/job_end.h"

#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "agent/changes/job_answer.h"
#include "agent/cluster/self.h"
#include "agent/rollback/kept.h"
#include "base/mem.h"
#include "base/point.h"

static const bool allowed[JOB_STATES][JOB_STATES] = {
    [JOB_QUEUED] = {[JOB_CHECKING] = true, [JOB_COMMITTING] = true},
    [JOB_CHECKING] = {[JOB_COMMITTING] = true, [JOB_CONVERGING] = true},
    [JOB_COMMITTING] = {[JOB_CONVERGING] = true},
    [JOB_AWAITING] = {[JOB_CONVERGING] = true},
    [JOB_CONVERGING] = {[JOB_WITHDRAWING] = true},
    [JOB_WITHDRAWING] = {[JOB_QUEUED] = true},
};

void job_enter(struct job *j, enum job_state s)
{
    assert(allowed[j->state][s]);
    j->state = s;
}

/* --- life cycle ------------------------------------------------------------------------------- */

static char *copy(const char *s)
{
    return s ? mem_strdup(s) : NULL;
}

struct job *job_new(struct agent *a, const struct agent_sink *sink)
{
    struct job *j = MEM_NEW(struct job);
    j->task = (struct agent_task){.type = TASK_JOB, .sink = *sink, .heard = true};
    j->agent = a;
    j->started = agent_now(a);
    j->deadline = TIME_NEVER;
    return j;
}

static void attempt_done(struct job *j)
{
    edit_lease_release(j->lease, NULL);
    node_names_done(&j->unasked);
    asked_done(&j->asked);
    others_done(&j->others);
    draft_done(&j->draft);
    map_done(&j->ops);
    free(j->leased.v);
}

void job_requeue(struct job *j)
{
    job_enter(j, JOB_QUEUED);
    attempt_done(j);
    *j = (struct job){.task = j->task,
        .agent = j->agent,
        .state = j->state,
        .ask = j->ask,
        .needs_lease = true,
        .attempts = j->attempts + 1,
        .started = j->started,
        .deadline = TIME_NEVER};
}

static void job_free(struct job *j)
{
    attempt_done(j);
    if (j->founding)
        crypto_wipe(j->founding, sizeof(*j->founding));
    free(j->founding);
    if (j->make_free)
        j->make_free(j->make_ctx);
    value_free_big(j->ask.docs);
    value_free((struct value *)j->ask.details);
    free((char *)j->ask.undo);
    free((char *)j->ask.idempotency_key);
    free((char *)j->ask.message);
    free((char *)j->ask.author);
    free(j);
}

void job_take_ask(struct job *j, const struct agent_change_ask *ask)
{
    j->ask = *ask;
    j->ask.details = value_clone(ask->details);
    j->ask.undo = copy(ask->undo);
    j->ask.idempotency_key = copy(ask->idempotency_key);
    j->ask.message = copy(ask->message);
    j->ask.author = copy(ask->author);
}

static void job_remove(struct agent *a, struct job *j)
{
    size_t i = 0;
    while (i < a->jobs->n && a->jobs->v[i] != j)
        i++;
    if (i == a->jobs->n)
        return;
    memmove(&a->jobs->v[i], &a->jobs->v[i + 1], (a->jobs->n - i - 1) * sizeof(struct job *));
    a->jobs->n--;
}

void job_drop(struct agent *a, struct job *j)
{
    job_remove(a, j);
    job_free(j);
}

/* --- completion ------------------------------------------------------------------------------- */

void job_fail(struct agent *a, struct job *j, const struct errs *errs)
{
    job_remove(a, j);
    if (j->task.heard)
        j->task.sink.fail(j->task.sink.ctx, errs, &j->draft.warnings);
    job_free(j);
}

void job_fail_one(struct agent *a, struct job *j, const struct err *e)
{
    struct err one = *e;
    job_fail(a, j, &(struct errs){.v = &one, .n = 1, .cap = 1});
}

void job_answer(struct agent *a, struct job *j, struct value *result)
{
    job_remove(a, j);
    if (j->task.heard)
        j->task.sink.done(j->task.sink.ctx, result);
    else
        value_free(result);
    job_free(j);
}

void job_done(struct agent *a, struct job *j, bool timed_out)
{
    struct value *result = j->founding              ? agent_identity_value(a)
                           : ID_IS_ZERO(&j->awaits) ? job_result_value(a, j, timed_out)
                                                    : job_state_value(a, j, timed_out);
    if (j->founding)
        value_set(result, "kept", kept_value(a));
    POINT("change-answer");
    job_answer(a, j, result);
}
