/* ballot.c: promises, votes and rounds of one ledger entry, independent of its content and of the
 * store.
 *
 * An acceptor that is not eligible may have lost its promises. Its answers count only if all
 * acceptors answer, and so does a round of its own, which it may have used before. */
#include "intent/ledger/ballot.h"

void ballot_done(struct ballot *b)
{
    buf_done(&b->acceptor_state.vote);
    buf_done(&b->value);
    *b = (struct ballot){0};
}

static void copy(struct buf *to, const uint8_t *p, size_t n)
{
    buf_clear(to);
    buf_add(to, p, n);
}

static unsigned everybody(const struct ballot *b)
{
    return (1U << b->acceptors.n) - 1;
}

static bool is_running(const struct ballot *b)
{
    return b->state == BALLOT_ASKING || b->state == BALLOT_OFFERED;
}

/* --- the proposer --- */

static void send_to(struct ballot *b, unsigned places, time_ms now)
{
    b->unsent = places;
    b->resend_at = now + b->resend_ms + (time_ms)(b->value.n / BALLOT_BYTES_PER_MS);
    b->resend_ms = 2 * b->resend_ms < BALLOT_RESEND_MAX_MS ? 2 * b->resend_ms
                                                           : BALLOT_RESEND_MAX_MS;
}

static void phase_begin(struct ballot *b, enum ballot_state state, time_ms now)
{
    b->state = state;
    b->answered = b->trusted = 0;
    b->began = now;
    b->resend_ms = BALLOT_RESEND_MS;
    send_to(b, everybody(b), now);
}

void ballot_propose(struct ballot *b, const struct buf *body, time_ms now)
{
    uint64_t top = b->highest > b->acceptor_state.promised ? b->highest
                                                           : b->acceptor_state.promised;
    bool skip = b->may_skip_asking && top == 0;
    b->may_skip_asking = b->adopted = false;
    b->round = b->highest = skip ? 0
                                 : (top / BALLOT_ROUND_PLACES + 1) * BALLOT_ROUND_PLACES + b->self;
    copy(&b->value, body->p, body->n);
    phase_begin(b, skip ? BALLOT_OFFERED : BALLOT_ASKING, now);
}

void ballot_give_up(struct ballot *b)
{
    b->state = BALLOT_IDLE;
    b->unsent = 0;
}

static void round_seen(struct ballot *b, uint64_t round)
{
    if (round > b->highest)
        b->highest = round;
    if (is_running(b) && round > b->round)
        ballot_give_up(b);
}

/* Returns whether the answers so far form a quorum. */
static bool count(struct ballot *b, unsigned from, bool eligible)
{
    b->answered |= 1U << from;
    b->trusted |= (unsigned)(eligible && b->eligible) << from;
    return acceptors_quorum(&b->acceptors, b->answered, b->trusted);
}

static void hear_promise(
    struct ballot *b, unsigned from, const struct ballot_message *m, time_ms now)
{
    if (m->body_n && (!b->adopted || m->vote_round > b->adopted_round)) {
        copy(&b->value, m->body, m->body_n);
        b->adopted = true;
        b->adopted_round = m->vote_round;
    }
    /* Our own promise is durable first, or a restart could use this round again. */
    if (count(b, from, m->eligible) && (b->answered & 1U << b->self))
        phase_begin(b, BALLOT_OFFERED, now);
}

static void hear_vote(struct ballot *b, unsigned from, const struct ballot_message *m)
{
    uint8_t hash[HASH_BYTES];
    crypto_digest(hash, sizeof(hash), b->value.p, b->value.n);
    if (from != b->self &&
        !vote_verify(&b->cluster, b->round, hash, &b->acceptors.v[from].key, m->body))
        return;
    memcpy(b->peer[from].signature, m->body, SIGNATURE_BYTES);
    if (count(b, from, m->eligible))
        b->state = BALLOT_DECIDED;
}

int ballot_result(const struct ballot *b, struct slot *ret)
{
    int r = slot_body_decode(b->value.p, b->value.n, ret);
    if (r < 0)
        return r;
    ret->round = b->round;
    for (unsigned i = 0; i < b->acceptors.n; i++) {
        if (!(b->answered & 1U << i))
            continue;
        ret->votes[ret->votes_n].place = i;
        memcpy(ret->votes[ret->votes_n++].signature, b->peer[i].signature, SIGNATURE_BYTES);
    }
    return 0;
}

/* --- the acceptor --- */

static bool owns(const struct ballot *b, unsigned place, const struct ballot_message *m)
{
    if (m->round == 0)
        return m->kind == BALLOT_OFFER && (int)place == b->first;
    return m->round >= BALLOT_ROUND_PLACES && m->round % BALLOT_ROUND_PLACES == place;
}

/* Limits jumps of the round. A peer that really is far ahead retransmits, and is allowed one more
 * step each time. */
static bool is_in_reach(struct ballot *b, unsigned from, uint64_t round)
{
    uint64_t promised = b->acceptor_state.promised;
    bool is_near = from == b->self || round <= promised ||
                   (round - promised) / BALLOT_ROUND_STEP <= b->peer[from].leaps;
    b->peer[from].leaps = is_near ? 0 : b->peer[from].leaps + 1;
    return is_near;
}

static bool has_voted_in(const struct acceptor_state *p, uint64_t round)
{
    return p->vote.n && p->vote_round == round;
}

static void hear_request(struct ballot *b, unsigned from, const struct ballot_message *m)
{
    struct acceptor_state *p = &b->acceptor_state;
    b->peer[from].asked = m->kind;
    b->peer[from].round = m->round;
    round_seen(b, m->round);
    if (m->round > p->promised) {
        p->promised = m->round;
        b->version++;
    }
    if (m->kind == BALLOT_OFFER && m->round == p->promised && !has_voted_in(p, m->round)) {
        p->vote_round = m->round;
        copy(&p->vote, m->body, m->body_n);
        b->version++;
    }
}

/* Answers from the current acceptor state, which is durable. */
static void answer(struct ballot *b, unsigned to, struct ballot_letter *ret)
{
    const struct acceptor_state *p = &b->acceptor_state;
    struct ballot_message *m = &ret->message;
    ret->to = to;
    *m = (struct ballot_message){.kind = BALLOT_NO, .eligible = b->eligible, .round = p->promised};
    if (b->peer[to].asked == BALLOT_ASK && b->peer[to].round == p->promised) {
        m->kind = BALLOT_PROMISE;
        m->vote_round = p->vote_round;
        m->body = p->vote.p;
        m->body_n = p->vote.n;
    } else if (b->peer[to].asked == BALLOT_OFFER && has_voted_in(p, b->peer[to].round)) {
        uint8_t hash[HASH_BYTES];
        crypto_digest(hash, sizeof(hash), p->vote.p, p->vote.n);
        vote_sign(&b->cluster, p->vote_round, hash, b->key, ret->signature);
        m->kind = BALLOT_VOTE;
        m->round = p->vote_round;
        m->body = ret->signature;
        m->body_n = SIGNATURE_BYTES;
    }
    b->peer[to].asked = BALLOT_NOTHING;
}

/* --- both --- */

void ballot_hear(struct ballot *b, unsigned from, const struct ballot_message *m, time_ms now)
{
    bool request = m->kind == BALLOT_ASK || m->kind == BALLOT_OFFER;
    if (request && owns(b, from, m) && is_in_reach(b, from, m->round))
        hear_request(b, from, m);
    else if (m->kind == BALLOT_PROMISE && b->state == BALLOT_ASKING && m->round == b->round)
        hear_promise(b, from, m, now);
    else if (m->kind == BALLOT_VOTE && b->state == BALLOT_OFFERED && m->round == b->round)
        hear_vote(b, from, m);
    else if (m->kind == BALLOT_NO && is_running(b) && is_in_reach(b, from, m->round) &&
             m->round > b->highest)
        b->highest = m->round; /* the others may still agree: one NO must not be a veto */
}

bool ballot_next(struct ballot *b, time_ms now, struct ballot_letter *ret)
{
    if (is_running(b) && now >= b->resend_at) {
        if (b->highest > b->round || (b->state == BALLOT_ASKING && now - b->began > BALLOT_ASK_MS))
            ballot_give_up(b);
        else
            send_to(b, everybody(b) & ~b->trusted, now);
    }
    if (is_running(b) && b->unsent) {
        bool offers = b->state == BALLOT_OFFERED;
        ret->to = (unsigned)__builtin_ctz(b->unsent);
        b->unsent &= b->unsent - 1;
        ret->message = (struct ballot_message){.kind = offers ? BALLOT_OFFER : BALLOT_ASK,
            .eligible = b->eligible,
            .round = b->round,
            .body = b->value.p,
            .body_n = offers ? b->value.n : 0};
        return true;
    }
    for (unsigned i = 0; i < b->acceptors.n && b->durable == b->version; i++)
        if (b->peer[i].asked != BALLOT_NOTHING) {
            answer(b, i, ret);
            return true;
        }
    return false;
}

time_ms ballot_deadline(const struct ballot *b)
{
    return is_running(b) ? b->resend_at : TIME_NEVER;
}
