/* withdraw.c: see changes/withdraw.h. Owns what the change says that takes another one back. */
#include "agent/changes/withdraw.h"

#include <stdlib.h>

#include "agent/changes/job.h"
#include "agent/changes/job_end.h"
#include "agent/cluster/change_log.h"
#include "agent/requests/reply.h"
#include "base/mem.h"

struct withdrawal {
    struct agent *agent;
    change_id refused;
    char *author;
};

/* --- the change that takes it back ------------------------------------------------------------ */

static const struct revision *revision_of(const struct entry *entry, const rev_id *rev)
{
    for (size_t i = 0; entry && i < entry->revs_n; i++)
        if (ID_EQ(&entry->revs[i]->rev, rev))
            return entry->revs[i];
    return NULL;
}

/* An object that only the refused operation made goes; any other stays as what is in force says,
 * in a revision that knows of both. */
static void take_back(const struct agent *a, const struct op *op, struct change *ret)
{
    const struct entry *entry = intent_entry(a->intent, &op->object->id);
    const struct revision *refused = revision_of(entry, &op->rev);
    if (!refused || refused->standing != CHANGE_REFUSED)
        return; /* somebody settled it already */
    const struct revision *first = entry->revs[0];
    const rev_id bases[] = {first->rev, refused->rev};
    if (first == refused)
        change_add_delete(
            ret, &entry->id, refused->object->kind, refused->object->name, &refused->rev, 1);
    else if (first->type == OP_PUT && first->standing == CHANGE_COMMITTED)
        change_add_put(ret, object_clone(first->object), bases, 2);
}

static int withdraw_make(
    struct agent *a, struct draft *d, struct store_batch *b, void *ctx, struct err *e)
{
    const struct withdrawal *w = ctx;
    const struct history_row *row = history_find(a->history, &w->refused);
    struct change *c = NULL;
    (void)b;
    int r = row ? history_load(a, row, &c, e) : -ERR_NOT_FOUND;
    for (size_t i = 0; r == 0 && i < c->ops_n; i++)
        take_back(a, &c->ops[i], d->change);
    change_free(c);
    if (r == 0 && d->change->ops_n == 0)
        r = err_set(e, ERR_STALE, what("the rejected change is already reverted"), NULL, NULL);
    return r < 0 ? r
                 : draft_managed(a, d, w->author,
                       what("change %.8s was rejected and is reverted", ID_TEXT(&w->refused)), e);
}

static void withdrawal_free(void *ctx)
{
    struct withdrawal *w = ctx;
    free(w->author);
    free(w);
}

/* --- the answer ------------------------------------------------------------------------------- */

/* Taken back, or not to be: who asked is told why it was refused. The job may be gone. */
static void withdraw_end(struct withdrawal *w)
{
    struct agent *a = w->agent;
    for (size_t i = 0; i < a->jobs->n; i++) {
        struct job *j = a->jobs->v[i];
        if (j->state == JOB_WITHDRAWING && ID_EQ(&j->draft.change->id, &w->refused)) {
            if (j->retries && j->task.heard && !a->stopping)
                job_requeue(j);
            else
                job_fail_one(a, j, &j->refused);
            break;
        }
    }
    withdrawal_free(w);
}

static void on_done(void *ctx, struct value *result)
{
    value_free(result);
    withdraw_end(ctx);
}

static void on_fail(void *ctx, const struct errs *errs, const struct errs *warnings)
{
    struct withdrawal *w = ctx;
    (void)warnings;
    if (errs->v[0].code != ERR_STALE && !w->agent->closing)
        agent_log(w->agent, LOG_WARN,
            "change %.8s was rejected and remains listed as a conflict: %s", ID_TEXT(&w->refused),
            errs->v[0].what);
    withdraw_end(w);
}

static struct withdrawal *withdrawal_new(struct agent *a, const struct change *c)
{
    struct withdrawal *w = MEM_NEW(struct withdrawal);
    *w = (struct withdrawal){a, c->id, mem_strdup(c->author)};
    return w;
}

void job_withdraw(struct agent *a, struct job *j, const struct err *why)
{
    if (!j->task.heard) {
        job_fail_one(a, j, why);
        return;
    }
    j->refused = *why;
    job_enter(j, JOB_WITHDRAWING);
    const struct change *c = j->draft.change;
    struct agent_sink sink = {
        .ctx = withdrawal_new(a, c), .event = sink_skips, .done = on_done, .fail = on_fail};
    job_with_lease(job_make(a, withdraw_make, withdrawal_new(a, c), withdrawal_free, &sink));
}
