/* removal.c: decides whether this node has been removed from its cluster.
 *
 * A faulty or malicious member can claim so at any time, and a node that believed it would be lost
 * to the cluster permanently. Only a ledger entry signed by the acceptors is proof, and that entry
 * is stored across restarts. */
#include "agent/membership/removal.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/record.h"
#include "agent/cluster/snapshot.h"
#include "agent/converge/converge.h"
#include "agent/rollback/kept.h"
#include "agent/state.h"

/* The record holds the ledger entry, or BY_ITSELF if this node left voluntarily. Version 0.1 wrote
 * an empty record on any member's claim, so that is no proof. */
static const char META_REMOVED[] = "removed", BY_ITSELF[] = "left";

/* --- proof ------------------------------------------------------------------------------------ */

/* Whether the entry removes this node, or voids its admission by removing a sponsor. */
static bool slot_leaves_out(const struct agent *a, const struct slot *s)
{
    bool named = false;
    for (size_t i = 0; i < s->removals.n; i++)
        named |= ID_EQ(&s->removals.v[i].node, &a->identity.self);
    return s->granted && (s->voted || !ID_EQ(&a->identity.self, &a->identity.cluster)) &&
           (named || members_left_out(a->members, a->ledger, s, &a->identity.self));
}

/* --- recording the removal -------------------------------------------------------------------- */

static void on_noted(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    if (result < 0 && !a->closing)
        agent_log(a, LOG_WARN, "cannot record this node's removal in the database: %s",
            e ? e->what : "?");
}

static void be_out(struct agent *a, const void *proof, size_t n)
{
    struct store_batch b = {0};
    kept_capture(a);
    kept_put(a, &b);
    a->removed = true;
    meta_put(&b, META_REMOVED, proof, n);
    a->store->ops->commit(a->store, &b, on_noted, a);
    kept_changed(a);
}

/* If we voted for the entry that hands over, the others may still need us to learn of it. */
static void successors_note(struct agent *a, const struct slot *s)
{
    struct acceptors before = quorum_acceptors_of(a, s->number);
    for (unsigned i = 0; i < s->votes_n; i++)
        if ((int)s->votes[i].place == acceptors_place(&before, &a->identity.self))
            a->join.successors = s->acceptors;
}

static void be_out_by(struct agent *a, const struct slot *s)
{
    struct buf proof = BUF_INIT;
    if (!a->join.leaving)
        agent_log(a, LOG_ERROR,
            "this node was removed from the cluster by ledger entry %llu; the host keeps its own "
            "network",
            (unsigned long long)s->number);
    successors_note(a, s);
    slot_encode(s, &proof);
    be_out(a, proof.p, proof.n);
    buf_done(&proof);
}

void agent_removal_own(struct agent *a)
{
    if (!a->removed && a->founded)
        be_out(a, BY_ITSELF, strlen(BY_ITSELF));
}

/* --- reports from other nodes ----------------------------------------------------------------- */

void agent_removal_heard(struct agent *a, const node_id *by, const struct slot *slot)
{
    struct cluster_member *m = members_find(a->members, by);
    /* Once acceptors are appointed, the first node's signature alone is no proof. */
    bool proven = a->founded && slot && (slot->voted || !ledger_term(a->ledger)->slot) &&
                  slot_leaves_out(a, slot);
    if (m)
        m->knows_us_out |= proven;
    if (a->removed || !a->founded)
        return;
    if (proven) {
        be_out_by(a, slot);
        return;
    }
    if (!m)
        return;
    if (!m->denies)
        agent_log(a, LOG_WARN,
            "%s reports without proof that this node was removed from the cluster; continuing, and "
            "checking with the other nodes",
            m->name);
    m->denies = true;
    m->denied = agent_now(a);
}

void agent_removal_proof(struct agent *a, const node_id *by, const struct buf *slots)
{
    struct slot s = {0};
    struct cluster_member *m = members_find(a->members, by);
    if (m && quorum_gives_up(a, slots->p, slots->n))
        m->gave_up_until = agent_now(a) + QUORUM_FORK_SHOWN_MS;
    agent_removal_heard(a, by, quorum_proof(a, slots->p, slots->n, &s) ? &s : NULL);
    slot_done(&s);
}

/* --- the store -------------------------------------------------------------------------------- */

/* Finds the entry of the local ledger that removes this node. false: there is none. */
static bool slot_of_ledger(struct agent *a, struct slot *ret)
{
    const struct cluster_member *m = members_find(a->members, &a->identity.self);
    return m && m->is.removed && m->is.slot &&
           stored_slot(a->store, a->checkpoint, m->is.slot, ret, NULL) == 0;
}

void agent_removal_look(struct agent *a)
{
    struct slot s = {0};
    if (a->removed || !a->founded || !slot_of_ledger(a, &s))
        return;
    be_out_by(a, &s);
    slot_done(&s);
}

int agent_removal_load(struct agent *a, struct err *e)
{
    struct buf b = BUF_INIT;
    struct slot s = {0};
    int r = a->store->ops->get(a->store, STORE_META, META_REMOVED, strlen(META_REMOVED), &b, e);
    a->removed = r == 0 && b.n == strlen(BY_ITSELF) && memcmp(b.p, BY_ITSELF, b.n) == 0;
    if (r == 0 && !a->removed && slot_decode(b.p, b.n, &s, NULL) == 0) {
        a->removed = slot_leaves_out(a, &s);
        successors_note(a, &s);
        slot_done(&s);
    }
    buf_done(&b);
    if (slot_of_ledger(a, &s)) {
        successors_note(a, &s);
        a->removed = true;
        slot_done(&s);
    }
    if (a->removed && !kept_is_current(a)) { /* by an older kard, or just before a crash */
        struct store_batch kept = {0};
        kept_capture(a);
        kept_put(a, &kept);
        converge_store_note(a, &kept);
    }
    if (r == 0 && !a->removed)
        agent_log(a, LOG_WARN,
            "another node once reported without proof that this node was removed from the cluster; "
            "continuing, and checking with the other nodes");
    return r == -ERR_NOT_FOUND ? 0 : r;
}
