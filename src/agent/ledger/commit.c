/* commit.c: durable changes meet the ledger.
 *
 * A slot is in the store before it is applied. Knows nothing of how changes and slots came here. */
#include "agent/ledger/commit.h"

#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/converge/incremental.h"
#include "agent/ledger/own_reserve.h"
#include "agent/ledger/queue.h"
#include "agent/overlay/vni_reuse.h"
#include "agent/rollback/kept.h"
#include "agent/state.h"
#include "intent/history/checkpoint.h"
#include "intent/words.h"

void agent_ledger_change(struct agent *a, const struct change *c)
{
    enum change_status standing = ledger_change_status(a->ledger, c);
    intent_apply_as(a->intent, c, standing);
    ledger_queue_change(a, c);
    own_reserve_change(a, c);
}

/* Most of a long history needs no second look: it moved no claim then and moves none now. */
void agent_ledger_load(struct agent *a, const struct change *c)
{
    if (ledger_concerns_now(a->ledger, c) && !ledger_decision(a->ledger, &c->id))
        agent_ledger_change(a, c);
    else
        intent_apply_as(a->intent, c, ledger_change_status(a->ledger, c));
}

struct rebuild {
    struct agent *a;
    struct intent *in;
    int r;
};

/* A change that is durable but not in the history yet is applied in its turn. Applied now, it could
 * be committed for good although a slot before it in the same batch refuses it. */
static bool rebuild_change(
    void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    struct rebuild *x = ctx;
    struct change *c = NULL;
    (void)key, (void)key_n;
    x->r = change_decode(value, value_n, &c, NULL);
    if (x->r == 0 && !CHECKPOINT_COVERS(x->a->checkpoint, c) && history_find(x->a->history, &c->id))
        intent_apply_as(x->in, c, ledger_change_status(x->a->ledger, c));
    change_free(c);
    return x->r == 0;
}

/* The intent from all changes in the store, as the ledger is now. The old one stays when the store
 * cannot be read: the next start reads it again. */
static void intent_rebuild(struct agent *a)
{
    struct rebuild x = {.a = a};
    struct err e = {0};
    int r = history_intent(a, 0, &x.in, &e);
    if (r == 0)
        r = a->store->ops->each(a->store, STORE_CHANGES, NULL, 0, rebuild_change, &x, &e);
    if (r < 0 || x.r < 0) {
        agent_log(a, LOG_ERROR,
            "cannot revert the changes that the ledger rejected until kard restarts: %s",
            r < 0 ? e.what : "a change in the database cannot be read");
        intent_free(x.in);
        return;
    }
    struct intent *was = a->intent;
    a->intent = x.in;
    intent_free(was); /* others are served meanwhile */
}

void agent_ledger_members(struct agent *a)
{
    if (members_leave_out(a->members, a->ledger, &a->identity.self))
        intent_rebuild(a);
}

/* Whether something that counts here is beyond what a removal lets count. */
static bool removal_cuts(const struct agent *a, const struct slot *s)
{
    for (size_t i = 0; i < a->history->n && s->granted && s->removals.n; i++) {
        const struct history_row *row = &a->history->v[i];
        if (row->seq > ledger_stream_limit(a->ledger, &row->origin, row->stream))
            return true;
    }
    return false;
}

static struct change *change_of(struct agent *a, const struct slot *s)
{
    const struct history_row *row = history_find(a->history, &s->change);
    struct change *c = NULL;
    struct err e = {0};
    if (row && history_load(a, row, &c, &e) < 0)
        agent_log(a, LOG_ERROR, "cannot read the change of ledger entry %llu: %s",
            (unsigned long long)s->number, e.what);
    return c;
}

static void log_decision(struct agent *a, const struct slot *s)
{
    struct err e = {0};
    if (s->granted)
        return;
    refusal_explain(&s->refusal, a->intent, NULL, &e);
    agent_log(a, LOG_WARN, "change %.8s was rejected: %s (%s)", ID_TEXT(&s->change), e.what, e.why);
}

static void log_acceptors(struct agent *a, const struct slot *s)
{
    struct words names = {0};
    for (unsigned i = 0; i < s->acceptors.n; i++)
        words_add(&names, members_name(a->members, &s->acceptors.v[i].id));
    if (s->acceptors.n)
        agent_log(a, LOG_INFO, "after ledger entry %llu the voting nodes are %s%s",
            (unsigned long long)s->number, words_text(&names),
            s->line != ledger_term_of(a->ledger, s->number)->line ? ", in a new ledger generation"
                                                                  : "");
}

/* Node objects say who is a member and what each is called: also by a change that counts, or counts
 * no more, only from this slot on. */
static bool writes_nodes(const struct change *c)
{
    for (size_t i = 0; c && i < c->ops_n; i++)
        if (c->ops[i].object->kind == KIND_NODE)
            return true;
    return false;
}

int agent_ledger_slot(struct agent *a, const struct slot *s, bool *ret_nodes, struct err *e)
{
    struct change *c = change_of(a, s);
    enum change_status before = c ? ledger_change_status(a->ledger, c) : CHANGE_DISCARDED;
    *ret_nodes = writes_nodes(c) || s->removals.n > 0 || s->acceptors.n > 0;
    incremental_slot(a, s, c);
    if (s->removals.n > 0)
        kept_before_removal(a);
    int r = ledger_apply(a->ledger, s, e);
    if (r == 0) {
        enum change_status after = c ? ledger_change_status(a->ledger, c) : CHANGE_DISCARDED;
        if ((before == CHANGE_COMMITTED && after != CHANGE_COMMITTED) || removal_cuts(a, s))
            intent_rebuild(a);
        else if (c && before != after)
            intent_apply_as(a->intent, c, after);
        log_decision(a, s);
        log_acceptors(a, s);
        ledger_queue_slot(a, s, c);
        own_reserve_slot(a, s, c);
        vni_reuse_slot(a, s, c);
    }
    change_free(c);
    return r;
}
