/* queue.c: the durable, undecided changes, in the order of arrival. Independent of voting. */
#include "agent/ledger/queue.h"

#include <stdlib.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/intake.h"
#include "agent/cluster/maintenance.h"
#include "agent/cluster/quorum.h"
#include "agent/ledger/removal.h"
#include "base/mem.h"
#include "intent/ledger/reserve.h"

enum {
    LAG_MS = 3000,     /* a granted change that takes longer may be lost with the only acceptor */
    TERM_GAP_MS = 500, /* between two acceptor lists; doubled while they keep changing */
};

struct change_ids {
    change_id *v;
    size_t n, cap;
};

struct ledger_queue {
    struct change_ids waiting; /* from `done` on */
    size_t done;
    struct change_ids parked;  /* until every member reads their entry's format, or a node
                                  releases an address from its reserve */
    struct change_ids missing; /* granted, but not received yet */
    time_ms lag_until;         /* end of the wait for them; 0: not waiting */
    bool improves;             /* other acceptors would be better */
    uint64_t term;             /* the last that was reviewed */
    time_ms term_at, term_gap_ms;
};

void ledger_queue_done(struct agent *a)
{
    free(a->queue->waiting.v);
    free(a->queue->parked.v);
    free(a->queue->missing.v);
    *a->queue = (struct ledger_queue){0};
}

/* --- input --- */

/* An edit or delete that came before this grant had nothing to free then, and may have now. */
static void requeue_successors(struct agent *a, const struct change *c)
{
    struct map objects = MAP_INIT;
    for (size_t i = 0; i < c->ops_n; i++)
        if (intent_superseded(a->intent, &c->ops[i]))
            map_set(&objects, c->ops[i].object->id.b, ID_BYTES, a);
    for (size_t i = 0; objects.n && i < a->history->n; i++) {
        const struct history_row *row = &a->history->v[i];
        if (history_concerns(a->history, i, &objects) && !ledger_decision(a->ledger, &row->id))
            VEC_PUSH(&a->queue->waiting, row->id);
    }
    map_done(&objects);
}

void ledger_queue_add(struct agent *a, const change_id *id)
{
    VEC_PUSH(&a->queue->waiting, *id);
}

void ledger_queue_change(struct agent *a, const struct change *c)
{
    if (ledger_decision(a->ledger, &c->id))
        requeue_successors(a, c);
    else if (ledger_change_status(a->ledger, c) != CHANGE_DISCARDED &&
             ledger_concerns_now(a->ledger, c))
        VEC_PUSH(&a->queue->waiting, c->id);
}

static void unpark(struct ledger_queue *q)
{
    for (size_t i = 0; i < q->parked.n; i++)
        VEC_PUSH(&q->waiting, q->parked.v[i]);
    q->parked.n = 0;
}

static bool must_park(const struct agent *a, const struct change *c)
{
    return quorum_cannot_read(a, c) || ledger_awaits_release(a->ledger, a->intent, c);
}

void ledger_queue_slot(struct agent *a, const struct slot *s, const struct change *c)
{
    if (s->freed.n)
        unpark(a->queue);
    if (c && s->claims.n)
        requeue_successors(a, c);
    else if (!c && s->voted && s->granted && !ID_IS_ZERO(&s->change))
        VEC_PUSH(&a->queue->missing, s->change);
}

static void missing_prune(struct agent *a)
{
    struct ledger_queue *q = a->queue;
    size_t kept = 0;
    for (size_t i = 0; i < q->missing.n; i++)
        if (!history_find(a->history, &q->missing.v[i]))
            q->missing.v[kept++] = q->missing.v[i];
    q->missing.n = q->lag_until && agent_now(a) >= q->lag_until ? 0 : kept;
    if (q->missing.n == 0)
        q->lag_until = 0;
}

bool ledger_queue_lags(struct agent *a)
{
    missing_prune(a);
    if (a->queue->missing.n && !a->queue->lag_until)
        a->queue->lag_until = agent_now(a) + LAG_MS;
    return a->queue->missing.n > 0;
}

/* --- the acceptors --- */

/* A node that was cut off a moment ago still counts as reachable. So new acceptors have to respond
 * first; this marks them for talk_review. */
static bool newcomers_answered(
    struct agent *a, const struct acceptors *now, const struct acceptors *next)
{
    bool all = true;
    for (unsigned i = 0; i < next->n; i++) {
        if (acceptors_place(now, &next->v[i].id) >= 0)
            continue;
        struct cluster_member *m = members_find(a->members, &next->v[i].id);
        m->invited = agent_now(a) >= m->there_until;
        all &= !m->invited;
    }
    return all;
}

/* The first acceptor list ends ledger format 1, the only one that an older kard reads. */
static bool better_acceptors(struct agent *a, struct acceptors *ret)
{
    struct acceptors now = quorum_acceptors(a);
    struct candidate *v;
    bool named = ledger_term(a->ledger)->slot != 0;
    if (!agent_is_acceptor(a) || (!named && quorum_laggard(a, NULL)))
        return false;
    size_t n = quorum_candidates(a, NULL, &v);
    bool better = acceptors_improve(&now, v, n, ret) &&
                  (named || ret->n > 1 || agent_is_drained(a));
    free(v);
    return better && newcomers_answered(a, &now, ret);
}

void ledger_queue_review(struct agent *a)
{
    struct ledger_queue *q = a->queue;
    struct acceptors better;
    time_ms now = agent_now(a);
    missing_prune(a);
    unpark(q);
    if (q->term != ledger_term(a->ledger)->slot) {
        if (!q->term || now - q->term_at > ACCEPTOR_AWAY_MS)
            q->term_gap_ms = TERM_GAP_MS;
        else if (2 * q->term_gap_ms < ACCEPTOR_AWAY_MS)
            q->term_gap_ms *= 2;
        q->term = ledger_term(a->ledger)->slot;
        q->term_at = now;
    }
    q->improves = now - q->term_at >= q->term_gap_ms && better_acceptors(a, &better);
}

/* --- the next ledger entry --- */

static void drop_first(struct ledger_queue *q)
{
    if (++q->done == q->waiting.n)
        q->waiting.n = q->done = 0;
}

static bool has_waiting(struct agent *a)
{
    struct ledger_queue *q = a->queue;
    while (q->waiting.n && ledger_decision(a->ledger, &q->waiting.v[q->done]))
        drop_first(q);
    return q->waiting.n > 0;
}

/* The claims of such a change do not depend on whether the intent has it yet. */
static bool only_creates(const struct agent *a, const struct change *c)
{
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++)
        if (op->type != OP_PUT || op->bases_n || schema_kinds[op->object->kind].is_managed ||
            intent_entry(a->intent, &op->object->id))
            return false;
    return true;
}

const struct change *ledger_queue_arriving(struct agent *a)
{
    const struct intake *t = a->intakes;
    const struct change *c = t && !t->next && t->n == 1 ? t->v[0].change : NULL;
    /* A change of our own that comes back proves a restore, which has to be noticed first. */
    if (!c || ID_EQ(&c->origin, &a->identity.self) || !agent_is_acceptor(a) || has_waiting(a) ||
        must_park(a, c))
        return NULL;
    return ledger_change_status(a->ledger, c) == CHANGE_PENDING && only_creates(a, c) ? c : NULL;
}

bool ledger_queue_is_due(struct agent *a)
{
    return has_waiting(a) || a->queue->improves || ledger_queue_arriving(a);
}

static void refuse_oversize(struct slot *s)
{
    struct buf body = BUF_INIT;
    slot_body_encode(s, &body);
    if (body.n > SLOT_OFFER_BYTES_MAX)
        slot_refuse(s, &(struct refusal){.reason = REFUSAL_SIZE});
    buf_done(&body);
}

static bool draw_change(struct agent *a, const struct change *c, struct slot *ret)
{
    if (ledger_change_status(a->ledger, c) == CHANGE_DISCARDED ||
        !ledger_decide(a->ledger, a->intent, c, ret))
        return false;
    ledger_removals(a, c, ret);
    if (!agent_is_only_acceptor(a))
        refuse_oversize(ret);
    return true;
}

static bool draw_stored(struct agent *a, const change_id *id, struct slot *ret)
{
    const struct history_row *row = history_find(a->history, id);
    struct change *c = NULL;
    struct err e = {0};
    if (!row)
        return false;
    if (history_load(a, row, &c, &e) < 0) {
        agent_log(a, LOG_ERROR, "cannot read a change that is waiting for the quorum: %s", e.what);
        return false;
    }
    bool parked = must_park(a, c);
    if (parked)
        VEC_PUSH(&a->queue->parked, c->id);
    bool needed = !parked && draw_change(a, c, ret);
    change_free(c);
    return needed;
}

bool ledger_queue_draw(struct agent *a, struct slot *ret)
{
    struct ledger_queue *q = a->queue;
    const struct change *arriving = ledger_queue_arriving(a);
    bool drawn = false;
    ledger_next(a->ledger, ret);
    if (q->improves) {
        q->improves = false;
        drawn = ret->voted = better_acceptors(a, &ret->acceptors);
    } else if (arriving) {
        drawn = draw_change(a, arriving, ret);
    } else if (has_waiting(a)) {
        drawn = draw_stored(a, &q->waiting.v[q->done], ret);
        if (!drawn)
            drop_first(q);
    }
    ret->acceptor = a->identity.self;
    if (!drawn)
        slot_done(ret);
    return drawn;
}

const struct component queue_component = {
    .state_bytes = sizeof(struct ledger_queue),
    .done = ledger_queue_done,
};
