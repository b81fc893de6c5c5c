/* ballot_fuzz.c: what an acceptor may be sent. The input is a sequence of length (2) and bytes;
 * each is read as a part of a BALLOT, and as a slot. A promise never falls, a vote never changes
 * within its round, and what decodes has one form. */
#include "fuzz.h"
#include "gossip/bytes.h"
#include "intent/ledger/ballot.h"

static void slot_again(
    struct slot *s, void (*encode)(const struct slot *, struct buf *), const uint8_t *p, size_t n)
{
    struct buf b = BUF_INIT;
    encode(s, &b);
    FUZZ_CHECK(b.n == n && memcmp(b.p, p, n) == 0);
    FUZZ_CHECK(!slot_has_majority(s, &(cluster_id){{0}}, &s->acceptors));
    buf_done(&b);
    slot_done(s);
}

static void hear(struct ballot *b, unsigned from, const struct ballot_message *m, time_ms now)
{
    struct acceptor_state was = {
        .promised = b->acceptor_state.promised, .vote_round = b->acceptor_state.vote_round};
    struct ballot_letter l;
    struct slot s;
    if (slot_body_decode(m->body, m->body_n, &s) == 0)
        slot_again(&s, slot_body_encode, m->body, m->body_n);
    buf_add(&was.vote, b->acceptor_state.vote.p, b->acceptor_state.vote.n);
    if (b->state == BALLOT_IDLE)
        ballot_propose(b, &(struct buf){(uint8_t[]){1}, 1, 0}, now);
    ballot_hear(b, from, m, now);
    for (b->durable = b->version; ballot_next(b, now, &l); b->durable = b->version)
        if (l.to == b->self)
            ballot_hear(b, l.to, &l.message, now);
    FUZZ_CHECK(
        b->acceptor_state.promised >= was.promised && b->acceptor_state.promised < UINT64_MAX / 2);
    FUZZ_CHECK(!was.vote.n || b->acceptor_state.vote_round > was.vote_round ||
               (b->acceptor_state.vote.n == was.vote.n &&
                   memcmp(b->acceptor_state.vote.p, was.vote.p, was.vote.n) == 0));
    FUZZ_CHECK(b->state != BALLOT_DECIDED); /* nobody has the others' keys */
    buf_done(&was.vote);
}

int LLVMFuzzerTestOneInput(const uint8_t *data, size_t size)
{
    static const struct key_secret key;
    struct ballot b = {.key = &key, .acceptors.n = 3, .self = 2, .eligible = true};
    struct bytes in = {data, size, false};
    struct buf whole = BUF_INIT;
    FUZZ_CHECK(crypto_init() == 0);
    for (unsigned i = 0; in.n > 0; i++) {
        size_t n = bytes_u16(&in);
        const uint8_t *p = bytes_take(&in, n);
        struct ballot_message m;
        struct slot s;
        if (in.bad)
            break;
        if (slot_decode(p, n, &s, NULL) == 0)
            slot_again(&s, slot_encode, p, n);
        if (ballot_part_take(&whole, p, n) && ballot_message_decode(whole.p, whole.n, &m))
            hear(&b, i % 2, &m, 60 * (time_ms)i);
    }
    buf_done(&whole);
    ballot_done(&b);
    return 0;
}
