/* talk.c: ballot messages between gossip and the ballot.
 *
 * Only a message of an acceptor, about our next slot, with a valid slot whose change is here
 * reaches the ballot. To drop any other is safe: the network may lose it too. */
#include "agent/cluster/change_log.h"
#include "agent/cluster/intake.h"
#include "agent/ledger/queue.h"
#include "agent/ledger/vote_inner.h"
#include "agent/peers/protocol.h"
#include "intent/history/checkpoint.h"

enum {
    RECALL_MS = 4000,  /* then a restarted acceptor goes on without those that have not answered */
    RECALL_OTHERS = 4, /* members that are asked beside the acceptors */
    THERE_MS = 1500,   /* for the last acceptor's turn to name who has answered */
    LOOKUPS_MAX = 16,  /* between two reviews: a short message may name a large slot */
};

void talk_send(struct agent *a, const node_id *to, struct ballot_message *m)
{
    const struct cluster_member *peer = members_find(a->members, to);
    struct buf whole = BUF_INIT, part = BUF_INIT;
    struct slot next;
    if (!peer)
        return;
    ledger_next(a->ledger, &next);
    m->number = next.number;
    memcpy(m->prev, next.prev, HASH_BYTES);
    m->mine = voter_incarnation_mark(a);
    m->yours = peer->mark_before;
    ballot_message_encode(m, &whole);
    for (size_t offset = 0; offset < whole.n; offset += BALLOT_PART_BYTES) {
        buf_clear(&part);
        ballot_part_encode(&whole, offset, &part);
        agent_gossip_event(a, &(struct gossip_event){.type = GE_BALLOT,
                                  .node = *to,
                                  .number = offset > 0,
                                  .bytes = part.p,
                                  .bytes_n = part.n});
    }
    buf_done(&whole);
    buf_done(&part);
}

static void pull(struct agent *a, const struct cluster_member *from, struct change_place at)
{
    agent_gossip_event(a, &(struct gossip_event){.type = GE_WANT, .node = from->is.id, .at = at});
}

/* --- what others remember of us --- */

static void recall_look(struct agent *a)
{
    const struct acceptors *l = &ledger_term(a->ledger)->acceptors;
    bool all = l->n > 1;
    for (unsigned i = 0; i < l->n; i++) {
        const struct cluster_member *m = members_find(a->members, &l->v[i].id);
        all &= ID_EQ(&l->v[i].id, &a->identity.self) || (m && m->recalled);
    }
    a->voter_incarnation->recalled |= all ||
                                      agent_now(a) - a->voter_incarnation->began >= RECALL_MS;
}

void talk_review(struct agent *a)
{
    const struct term *t = ledger_term(a->ledger);
    bool recalls = t->slot && agent_is_acceptor(a), all_agree = true;
    unsigned others = 0;
    a->voting->lookups = 0;
    recall_look(a);
    for (size_t i = 0; i < a->members->n; i++) {
        const struct cluster_member *m = a->members->v[i];
        if (m->is.removed || ID_EQ(&m->is.id, &a->identity.self))
            continue;
        bool reached = member_is_reached(m);
        bool asked = acceptors_place(&t->acceptors, &m->is.id) >= 0
                         ? reached || !a->voter_incarnation->recalled
                         : reached && others++ < RECALL_OTHERS;
        if ((recalls && asked && !m->recalled) || (reached && (m->diverged || m->invited)))
            talk_send(a, &m->is.id, &(struct ballot_message){.kind = BALLOT_RECALL});
        if (reached && m->line && m->line != t->line)
            pull(a, m, (struct change_place){.seq = ledger_last(a->ledger) + 1});
        all_agree = all_agree && a->voter_incarnation->in_doubt &&
                    gossip_agreed_at(a->gossip, &m->is.id) != TIME_NEVER;
    }
    /* A slot that names our new seat was decided after all that we have forgotten. */
    int place = acceptors_place(&t->acceptors, &a->identity.self);
    if (place >= 0 && a->voter_incarnation->in_doubt)
        all_agree |= t->acceptors.v[place].voter_incarnation == a->voter_incarnation->number;
    a->voter_incarnation->in_doubt &= !all_agree;
}

void ledger_vote_mark(struct agent *a, const node_id *from, const struct buf *mark)
{
    struct cluster_member *m = members_find(a->members, from);
    struct mark its;
    if (!m || mark->n != MARK_BYTES)
        return;
    memcpy(its.b, mark->p, MARK_BYTES);
    voter_incarnation_note(m, &its);
}

/* --- what comes in --- */

/* No decided change may be lost with a minority. One on its way to the store will do: the vote is
 * committed behind it. One that cannot come must not stop the ledger. */
static bool holds_change(const struct agent *a, const struct slot *s)
{
    for (const struct intake *t = a->intakes; t; t = t->next)
        for (size_t i = 0; i < t->n; i++)
            if (t->v[i].change && ID_EQ(&t->v[i].change->id, &s->change))
                return true;
    return ID_IS_ZERO(&s->change) || history_find(a->history, &s->change) ||
           gossip_is_barred(a->gossip, &s->at) ||
           (s->at.seq && CHECKPOINT_COVERS(a->checkpoint, &s->at));
}

/* false: it came early; what it waits for is pulled. */
static bool to_ballot(struct agent *a, const struct cluster_member *from, struct ballot_message *m)
{
    struct voting *v = a->voting;
    struct slot s;
    if (m->number > ledger_last(a->ledger) + 1) {
        pull(a, from, (struct change_place){.seq = m->number - 1});
        return false;
    }
    int place = vote_follow(a) ? acceptors_place(&v->ballot.acceptors, &from->is.id) : -1;
    if (place < 0 || m->number != v->number || memcmp(m->prev, v->prev, HASH_BYTES) != 0)
        return true;
    if (m->body_n && (m->kind == BALLOT_OFFER || m->kind == BALLOT_PROMISE)) {
        if (slot_body_decode(m->body, m->body_n, &s) < 0)
            return true;
        bool valid = ledger_may_follow(a->ledger, &s), early = valid && !holds_change(a, &s);
        if (early)
            pull(a, from, s.at);
        slot_done(&s);
        if (!valid || early)
            return !early;
    }
    m->eligible = m->eligible && !from->cloned && !voter_incarnation_is_behind(from, &m->mine);
    ballot_hear(&v->ballot, (unsigned)place, m, agent_now(a));
    return true;
}

void talk_resume(struct agent *a)
{
    struct voting *v = a->voting;
    bool news = v->early_generation != a->generation || (a->intakes && !v->early_intake);
    for (unsigned i = 0; i < ACCEPTORS_MAX && news; i++) {
        struct inbox *x = &v->inbox[i];
        const struct cluster_member *from = x->early.n ? members_find(a->members, &x->from) : NULL;
        struct ballot_message m;
        if (!from || !ballot_message_decode(x->early.p, x->early.n, &m) || to_ballot(a, from, &m))
            buf_done(&x->early);
    }
    v->early_generation = a->generation;
    v->early_intake = a->intakes != NULL;
}

/* What every message says of its sender and of us. */
static void hear_state(struct agent *a, struct cluster_member *from, const struct ballot_message *m)
{
    uint64_t next = ledger_last(a->ledger) + 1;
    bool request = m->kind == BALLOT_ASK || m->kind == BALLOT_OFFER;
    voter_incarnation_note(from, &m->mine);
    voter_incarnation_check(a, &m->yours);
    if (m->kind == BALLOT_STATE) {
        from->recalled = true;
        recall_look(a);
    }
    if (m->number == next || (m->number < next && a->voting->lookups++ < LOOKUPS_MAX))
        from->diverged = m->number > a->checkpoint->slot &&
                         !quorum_has_slot(a, m->number - 1, m->prev);
    if (m->kind == BALLOT_STATE && from->invited) {
        from->invited = false;
        from->there_until = agent_now(a) + THERE_MS;
        ledger_queue_review(a);
    }
    if (m->kind == BALLOT_RECALL || (request && (m->number != next || from->diverged)))
        talk_send(a, &from->is.id, &(struct ballot_message){.kind = BALLOT_STATE});
}

void ledger_vote_heard(struct agent *a, const node_id *from, const struct buf *part)
{
    struct cluster_member *sender = members_find(a->members, from);
    int place = acceptors_place(&ledger_term(a->ledger)->acceptors, from);
    struct inbox none = {0}, *x = place < 0 ? &none : &a->voting->inbox[place];
    struct ballot_message m;
    if (!sender || sender->is.removed || !a->gossip)
        return;
    if (ballot_part_take(&x->parts, part->p, part->n)) {
        if (ballot_message_decode(x->parts.p, x->parts.n, &m)) {
            hear_state(a, sender, &m);
            if (!to_ballot(a, sender, &m) && m.kind < BALLOT_RECALL) {
                buf_clear(&x->early);
                buf_add(&x->early, x->parts.p, x->parts.n);
                x->from = *from;
            }
        }
        buf_done(&x->parts);
    }
    buf_done(&none.parts);
    buf_done(&none.early);
}
