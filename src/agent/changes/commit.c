/* commit.c: stores and applies the changes and ledger entries of other nodes.
 *
 *   GA_TAKE_CHANGE, GA_TAKE_SLOT ──► one batch ──► durable ──► intent, ledger, history ──►
 * GE_STORED └─ not durable ──► GE_REFUSED: it is requested again
 *
 * Like a local change, they are durable before they are visible. */
#include "agent/changes/commit.h"

#include <stdlib.h>

#include "agent/changes/job.h"
#include "agent/changes/preflight.h"
#include "agent/cluster/change_log.h"
#include "agent/cluster/confirmation.h"
#include "agent/cluster/members.h"
#include "agent/cluster/record.h"
#include "agent/cluster/self.h"
#include "agent/cluster/stream.h"
#include "agent/converge/converge.h"
#include "agent/converge/incremental.h"
#include "agent/converge/preflight_incoming.h"
#include "agent/draft/clock.h"
#include "agent/ledger/commit.h"
#include "agent/ledger/queue.h"
#include "agent/overlay/vni_reuse.h"
#include "agent/peers/protocol.h"
#include "agent/requests/watch.h"
#include "base/mem.h"
#include "base/point.h"
#include "base/yield.h"
#include "intent/history/checkpoint.h"
#include "intent/history/confirm_mark.h"
#include "intent/words.h"

void intake_add(struct intake **t, struct agent *a, struct change *c, struct slot *s)
{
    if (!*t) {
        *t = MEM_NEW(struct intake);
        (*t)->agent = a;
    }
    VEC_PUSH(*t, ((struct intake_item){c, s}));
}

static void intake_free(struct intake *t)
{
    for (size_t i = 0; i < t->n; i++) {
        change_free(t->v[i].change);
        if (t->v[i].slot)
            slot_done(t->v[i].slot);
        free(t->v[i].slot);
    }
    free(t->v);
    free(t);
}

static void log_objects(const struct agent *a, const struct change *c)
{
    struct words objects = {0};
    for (const struct op *op = c->ops; op < ARRAY_END(c->ops, c->ops_n); op++)
        if (!op_is_placeholder(op))
            words_add(&objects, what("%s %s %s",
                                    op->type == OP_DELETE ? "delete"
                                    : op->bases_n         ? "edit"
                                                          : "create",
                                    schema_kinds[op->object->kind].name, op->object->name));
    if (objects.n)
        agent_log(a, LOG_INFO, "audit: %.8s: %s", ID_TEXT(&c->id), words_text(&objects));
}

void agent_accept(struct agent *a, const struct change *c)
{
    watch_change_begins(a, c);
    incremental_change(a, c);
    agent_ledger_change(a, c);
    vni_reuse_change(a, c);
    if (ID_EQ(&c->origin, &a->identity.self) &&
        ledger_change_status(a->ledger, c) == CHANGE_COMMITTED)
        incoming_preflight_passed(a, c);
    agent_clock_follow(a, c);
    history_add(a->history, c);
    confirmations_note(a, c, false);
    api_tokens_note(a->api_tokens, c);
    check_accepted(a, &c->id);
    if (a->join.waiter && !ID_EQ(&c->origin, &a->identity.self))
        return; /* the cluster's history would use up the log's rate limit */
    agent_log(a, LOG_INFO, "change %.8s by %s%s%s: %zu operation%s%s%s", ID_TEXT(&c->id), c->author,
        ID_EQ(&c->origin, &a->identity.self) ? "" : " on ",
        ID_EQ(&c->origin, &a->identity.self) ? "" : members_name(a->members, &c->origin), c->ops_n,
        c->ops_n == 1 ? "" : "s", c->message[0] ? ": " : "", c->message);
    log_objects(a, c);
}

static bool history_has(const struct history *h, const struct admission *x)
{
    for (size_t i = 0; i < h->n; i++)
        if (h->v[i].seq == x->seq && h->v[i].stream == x->stream && ID_EQ(&h->v[i].origin, &x->by))
            return true;
    return false;
}

/* An introduction is void if its change can no longer arrive, because another change has its
 * sequence number or it is discarded. So are the introductions that such a member has made. */
bool introductions_end(struct agent *a)
{
    bool ended = false;
    struct cluster_member *m;
    for (size_t i = 0; (m = members_each_introduced(a->members, &i));) {
        const struct admission *x = &m->let_in.v[0];
        const struct cluster_member *by = members_find(a->members, &x->by);
        bool late = ledger_stream_limit(a->ledger, &x->by, x->stream) < x->seq;
        bool by_nobody = by && by->is.introduced && by->is.removed;
        m->is.removed = late || by_nobody || history_has(a->history, x) ||
                        x->seq <= checkpoint_seq(a->checkpoint, &x->by, x->stream);
        m->is.slot = late ? ledger_removed_by(a->ledger, &x->by) : by_nobody ? by->is.slot : 0;
        ended |= m->is.removed;
    }
    return ended;
}

void agent_moved(struct agent *a, bool nodes_changed)
{
    nodes_changed |= introductions_end(a);
    if (nodes_changed) {
        incremental_invalidate(a, FULL_NODES);
        agent_ledger_members(a);
        members_refresh(a->members, a->intent, a->ledger, &a->identity.cluster);
        agent_name_read(a);
        agent_gossip_members(a);
        components_notify(a, (struct delta){INPUT_NODES});
    }
    agent_intent_changed(a);
    jobs_arrived(a);
}

/* Applies the whole batch and its consequences before any watcher is notified, so that a watcher's
 * queries see all of it. */
static void intake_accept(struct intake *t)
{
    struct agent *a = t->agent;
    bool nodes = false;
    for (size_t i = 0; i < t->n; i++) {
        struct err e = {0};
        const struct intake_item *x = &t->v[i];
        if (x->change ? CHECKPOINT_COVERS(a->checkpoint, x->change)
                      : x->slot->number <= a->checkpoint->slot)
            continue; /* a snapshot already covers it */
        if (x->change) {
            nodes |= members_note(a->members, x->change);
            if (ID_EQ(&x->change->origin, &a->identity.self))
                agent_stream_returned(a, x->change);
            agent_accept(a, x->change);
        } else {
            bool decided;
            if (agent_ledger_slot(a, x->slot, &decided, &e) < 0)
                agent_log(a, LOG_ERROR, "cannot apply ledger entry %llu: %s",
                    (unsigned long long)x->slot->number, e.what);
            nodes |= decided;
        }
    }
    agent_moved(a, nodes);
    for (size_t i = 0; i < t->n; i++)
        if (t->v[i].change)
            watch_change(a, t->v[i].change);
    for (size_t i = 0; i < t->n; i++)
        agent_gossip_stored(a, t->v[i].change, t->v[i].slot);
}

static void intake_refuse(const struct intake *t, int code)
{
    for (const struct intake_item *x = t->v; x < VEC_END(t); x++)
        agent_gossip_event(
            t->agent, &(struct gossip_event){
                          .type = GE_REFUSED, .change = x->change, .slot = x->slot, .code = code});
}

static void on_durable(void *ctx, int result, const struct err *e)
{
    struct intake *t = ctx, **at;
    struct agent *a = t->agent;
    for (at = &a->intakes; *at != t;)
        at = &(*at)->next;
    *at = t->next;
    if (result == 0) {
        POINT(t->v[0].change ? "change-taken" : "slot-taken");
        intake_accept(t);
        POINT(t->v[0].change ? "change-passed-on" : "slot-passed-on");
    } else {
        agent_log(
            a, LOG_ERROR, "cannot store changes received from other nodes: %s", e ? e->what : "?");
        intake_refuse(t, result);
    }
    intake_free(t);
}

/* A change of this node's clone may have the sequence number of the next local change. The later
 * commit would overwrite the earlier one and break the hash chain, so the two never overlap. During
 * a yield, the interrupted work may be a local change. */
void intake_commit(struct intake *t)
{
    struct agent *a = t->agent;
    struct store_batch b = {0};
    if (intake_extends_own_stream(t) && (jobs_committing(a) || yield_is_serving())) {
        intake_refuse(t, -ERR_BUSY);
        intake_free(t);
        return;
    }
    for (size_t i = 0; i < t->n; i++) {
        if (t->v[i].change)
            batch_change(&b, t->v[i].change);
        else
            batch_slot(&b, t->v[i].slot);
    }
    t->next = a->intakes;
    a->intakes = t;
    b.lingers = ledger_queue_arriving(a) != NULL; /* our vote for it follows */
    POINT(t->v[0].change ? "change-heard" : "slot-heard");
    a->store->ops->commit(a->store, &b, on_durable, t);
}

static void intakes_done(struct agent *a)
{
    while (a->intakes) {
        struct intake *t = a->intakes;
        a->intakes = t->next;
        intake_free(t);
    }
}

static void on_change(struct agent *a, const struct delta *d)
{
    agent_moved(a, d->all);
}

static bool reports(const struct agent *a, enum condition c)
{
    return c == COND_COMMITTING && a->intakes;
}

const struct component intakes_component = {
    .done = intakes_done,
    .inputs = INPUT_SLOT,
    .changed = on_change,
    .reports = reports,
};
