/* quorum_slot.c: whether a slot that a member sends was decided by those who had to. */
#include "agent/cluster/compaction.h"
#include "agent/cluster/quorum.h"
#include "agent/cluster/snapshot.h"
#include "agent/cluster/voter_incarnation.h"
#include "gossip/bytes.h"

enum { SPONSOR_FACT_MS = 3000 };

static const struct cluster_member *sponsor_of(const struct agent *a)
{
    return a->compaction->newcomer ? members_find(a->members, &a->compaction->sponsor) : NULL;
}

/* A newcomer replays the past: it follows the lines that its sponsor has followed. */
static bool replays_line(const struct agent *a)
{
    const struct cluster_member *sponsor = sponsor_of(a);
    return sponsor && sponsor->line && sponsor->line != ledger_term(a->ledger)->line;
}

bool quorum_trails_sponsor(const struct agent *a)
{
    const struct cluster_member *sponsor = sponsor_of(a);
    if (!sponsor || sponsor->is.removed)
        return false;
    return sponsor->format ? replays_line(a)
                           : sponsor->state != MEMBER_DEAD && sponsor->state != MEMBER_LEFT;
}

/* Nodes that were given up with --lost may still run. Up to the slot that removes them they look
 * like members, and they offer another, validly signed slot under its number. */
const node_id *quorum_slots_instead(const struct agent *a, const node_id *from)
{
    const struct cluster_member *sponsor = sponsor_of(a), *m = members_find(a->members, from);
    if (!sponsor)
        return NULL;
    /* The first fact of an older version's sponsor may still name the line before --lost. */
    bool early = member_is_reached(sponsor) &&
                 agent_now(a) - a->voter_incarnation->began < SPONSOR_FACT_MS;
    if (!early && !quorum_trails_sponsor(a))
        return NULL;
    bool same_line = !early && m && m->format && sponsor->format && m->line == sponsor->line;
    return m == sponsor || same_line ? NULL : &sponsor->is.id;
}

/* Any member can sign the first slot of a line. It counts only where the acceptors are missed too.
 */
static int judge_line(const struct agent *a, const struct slot *s)
{
    const struct cluster_member *by = members_find(a->members, &s->acceptor);
    if (!s->line || s->acceptors.n != 1 || !ID_EQ(&s->acceptors.v[0].id, &s->acceptor) ||
        !slot_has_majority(s, &a->identity.cluster, &s->acceptors))
        return -ERR_SIGNATURE;
    bool follows = s->number == ledger_last(a->ledger) + 1 && by && by->seen && !by->is.slot &&
                   !slot_removes(s, &a->identity.self) && (replays_line(a) || quorum_is_lost(a));
    return follows ? 0 : -ERR_BUSY;
}

/* The only acceptor hands over and goes. It may hold the only copy of the change, and is not heard
 * any more once the slot is here. */
static bool awaits_change(const struct agent *a, const struct slot *s)
{
    return s->votes_n == 1 && slot_removes(s, &s->acceptor) &&
           member_is_reached(members_find(a->members, &s->acceptor)) &&
           !gossip_has_taken(a->gossip, &s->at) && !gossip_is_barred(a->gossip, &s->at);
}

int quorum_judge(const struct agent *a, const struct slot *s)
{
    const struct term *t = ledger_term_of(a->ledger, s->number);
    struct acceptors l = quorum_acceptors_of(a, s->number);
    if (a->join.wiping || a->voter_incarnation->signing) /* it would be stored over ours */
        return -ERR_BUSY;
    if (!s->voted)
        return t->slot ? -ERR_SIGNATURE : slot_verify(s, &l.v[0].key, NULL);
    if (s->line != t->line)
        return judge_line(a, s);
    if ((!t->slot && !s->acceptors.n) || !slot_has_majority(s, &a->identity.cluster, &l))
        return -ERR_SIGNATURE;
    return awaits_change(a, s) ? -ERR_BUSY : 0;
}

bool quorum_has_slot(const struct agent *a, uint64_t number, const uint8_t hash[HASH_BYTES])
{
    uint8_t ours[HASH_BYTES] = {0};
    struct slot s;
    if (number == ledger_last(a->ledger)) {
        ledger_next(a->ledger, &s);
        return memcmp(s.prev, hash, HASH_BYTES) == 0;
    }
    if (number == a->checkpoint->slot)
        return memcmp(a->checkpoint->slot_hash.b, hash, HASH_BYTES) == 0;
    if (stored_slot(a->store, a->checkpoint, number, &s, NULL) == 0) {
        slot_hash(&s, ours);
        slot_done(&s);
    }
    return memcmp(ours, hash, HASH_BYTES) == 0;
}

bool quorum_proof(const struct agent *a, const uint8_t *p, size_t n, struct slot *ret)
{
    struct bytes in = {p, n, false};
    struct acceptors l = quorum_acceptors(a);
    struct slot s = {0};
    bool good = n > 0;
    while (good && in.n > 0) {
        uint64_t before = s.number;
        uint32_t length = bytes_u32(&in);
        const uint8_t *bytes = bytes_take(&in, length);
        uint8_t hash[HASH_BYTES];
        slot_done(&s);
        good = !in.bad && slot_decode(bytes, length, &s, NULL) == 0 && s.number > before;
        if (good && s.number > ledger_last(a->ledger)) {
            good = s.line == ledger_term(a->ledger)->line &&
                   slot_has_majority(&s, &a->identity.cluster, &l);
            l = s.acceptors;
        } else if (good && in.n == 0) {
            slot_hash(&s, hash);
            l = quorum_acceptors_of(a, s.number);
            good = slot_has_majority(&s, &a->identity.cluster, &l) &&
                   quorum_has_slot(a, s.number, hash);
        }
    }
    if (good)
        *ret = s;
    else
        slot_done(&s);
    return good;
}

bool quorum_gives_up(const struct agent *a, const uint8_t *p, size_t n)
{
    struct bytes in = {p, n, false};
    struct slot s;
    while (!in.bad && in.n > 0) { /* to the last slot */
        n = bytes_u32(&in);
        p = bytes_take(&in, n);
    }
    if (in.bad || n == 0 || slot_decode(p, n, &s, NULL) < 0)
        return false;
    bool does = s.line != ledger_term(a->ledger)->line && slot_removes(&s, &a->identity.self);
    slot_done(&s);
    return does;
}
