/* fresh_read.c: see edit_lease/fresh_read.h. A read becomes current by taking a barrier: a lease
 * without keys that waits for all earlier ones. */
#include "agent/edit_lease/fresh_read.h"

#include <stdlib.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/self.h"
#include "agent/edit_lease/holder.h"
#include "agent/requests/reply.h"
#include "base/mem.h"
#include "intent/words.h"
#include "schema/action.h"

enum { CHANGE_MS = 5000, CURRENT_MS = 15000, READS_MAX = 1024 };

struct fresh_read {
    struct fresh_read *next;
    struct deferred_reply *reply;
    struct edit_lease *lease; /* NULL: it need not be current */
    change_id change;         /* zero: none is missing */
    uint64_t generation;      /* of the agent, when the change was last looked for */
    time_ms until;
};

struct agent_task *agent_catch_up(
    void *ctx, bool current, const char *change, const struct agent_sink *sink)
{
    struct agent *a = ctx;
    struct fresh_read x = {.generation = a->generation - 1, .until = agent_now(a) + CHANGE_MS};
    struct fresh_read **last = &a->fresh_reads;
    struct err e;
    size_t n = 0;
    for (; *last; n++)
        last = &(*last)->next;
    int r = agent_is_member(a, &e);
    if (r == 0 && change &&
        (hex_decode(change, x.change.b, sizeof(x.change.b)) < 0 || ID_IS_ZERO(&x.change))) {
        r = err_set(&e, ERR_SYNTAX, what("%.16s is not a valid change ID", change),
            why("a change ID has %d hexadecimal digits", 2 * HASH_BYTES), NULL);
        err_at(&e, "/includes");
    }
    if (r == 0 && n >= READS_MAX)
        r = err_set(&e, ERR_BUSY, what("%d requests already wait for replication", READS_MAX), NULL,
            fix("try again in a moment"));
    if (r < 0)
        return sink_fail(sink, &e);
    x.reply = deferred_reply_new(a, sink);
    if (current)
        x.lease = edit_lease_take(a, &(struct lease_keys){.barrier = true}, CURRENT_MS);
    *last = mem_dup(&x, sizeof(x));
    return deferred_reply_task(x.reply);
}

/* A pending edit is not visible, and the ledger may have granted it elsewhere. */
static void look_for_change(struct agent *a, struct fresh_read *x)
{
    const struct history_row *row = x->generation != a->generation
                                        ? history_find(a->history, &x->change)
                                        : NULL;
    struct change *c = NULL;
    x->generation = a->generation;
    if (row && history_peek(a, row, NULL, &c) == 0 &&
        ledger_change_status(a->ledger, c) != CHANGE_PENDING)
        x->change = (change_id){0};
    change_free(c);
}

/* Of two equal halves, the one with the quorum is current. */
static bool is_cut_off(const struct agent *a, const struct lease_outcome *o)
{
    size_t members = members_count(a->members);
    return o->failed || 2 * o->unreachable > members ||
           (2 * o->unreachable == members && !quorum_is_reached(a));
}

static int check(const struct agent *a, const struct fresh_read *x, struct err *e)
{
    const struct lease_outcome *o = x->lease ? edit_lease_outcome(x->lease) : NULL;
    struct words names = {0};
    for (size_t i = 0; o && i < o->unasked.n; i++)
        words_add(&names, o->unasked.v[i]);
    if (o && is_cut_off(a, o))
        err_set(e, ERR_UNREACHABLE, what("the configuration on %s may be outdated", a->node),
            why("%s cannot get the latest changes of %s", a->node, words_text(&names)),
            offer(fix("use another node, or accept what this node has"),
                action_list(KIND_NODE, NULL)));
    else if (!ID_IS_ZERO(&x->change))
        err_set(e, ERR_UNREACHABLE,
            what("change %.8s is not in effect on %s", ID_TEXT(&x->change), a->node),
            history_find(a->history, &x->change)
                ? why("the change is waiting for the quorum")
                : why("the change did not arrive within %d s, or is no longer in the history",
                      CHANGE_MS / 1000),
            offer(fix("use another node, or try again"), action_list(KIND_NODE, NULL)));
    else
        return 0;
    err_detail(e, "not-current");
    err_node(e, a->node);
    return -ERR_UNREACHABLE;
}

/* The response runs the request, which may begin another read. */
static void finish(struct fresh_read **link, const struct err *failure)
{
    struct fresh_read x = **link;
    struct value *result = failure ? NULL : value_map();
    if (result && x.lease)
        value_set(result, "unasked", node_names_value(&edit_lease_outcome(x.lease)->unasked));
    free(*link);
    *link = x.next;
    edit_lease_release(x.lease, NULL);
    if (failure)
        deferred_reply_fail(x.reply, failure);
    else
        deferred_reply_done(x.reply, result);
}

static bool fresh_reads_work(struct agent *a)
{
    struct err e;
    for (struct fresh_read **link = &a->fresh_reads, *x; (x = *link); link = &x->next) {
        if (x->lease && edit_lease_ready_at(x->lease) == TIME_NEVER)
            continue;
        look_for_change(a, x);
        if (!ID_IS_ZERO(&x->change) && agent_now(a) < x->until)
            continue;
        finish(link, check(a, x, &e) < 0 ? &e : NULL);
        return true;
    }
    return false;
}

static time_ms fresh_reads_deadline(const struct agent *a)
{
    time_ms at = TIME_NEVER;
    for (const struct fresh_read *x = a->fresh_reads; x; x = x->next)
        if (x->until < at && (!x->lease || edit_lease_ready_at(x->lease) != TIME_NEVER))
            at = x->until;
    return at;
}

static void fresh_reads_stop(struct agent *a)
{
    struct err e;
    agent_interrupted(a, &e);
    while (a->fresh_reads)
        finish(&a->fresh_reads, &e);
}

const struct component fresh_reads_component = {
    .stop = fresh_reads_stop,
    .runs = RUNS_ALWAYS,
    .work = fresh_reads_work,
    .deadline = fresh_reads_deadline,
};
