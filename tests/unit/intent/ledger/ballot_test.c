/* One slot among acceptors under a random scheduler: messages are lost, late and repeated, nodes
 * crash, and one is restored. No two values are ever decided; with a rule broken, two are. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>

#include <cmocka.h>

#include "base/rng.h"
#include "intent/ledger/ballot.h"

/* Wrapped by the linker: real signatures (term_test.c) would cost a hundred times the rest. */
__typeof__(vote_sign) __wrap_vote_sign;
void __wrap_vote_sign(const cluster_id *cluster, uint64_t round, const uint8_t hash[HASH_BYTES],
    const struct key_secret *key, uint8_t ret[SIGNATURE_BYTES])
{
    (void)cluster, (void)round, (void)key;
    memcpy(ret, hash, HASH_BYTES);
}

__typeof__(vote_verify) __wrap_vote_verify;
bool __wrap_vote_verify(const cluster_id *cluster, uint64_t round, const uint8_t hash[HASH_BYTES],
    const struct key_public *key, const uint8_t signature[SIGNATURE_BYTES])
{
    (void)cluster, (void)round, (void)key;
    return memcmp(signature, hash, HASH_BYTES) == 0;
}

enum variant {
    RIGHT,
    PROMISE, /* a promise is not durable */
    FIRST,   /* round 0 is used again after a restart */
    BACKUP,  /* a restored acceptor counts as seated */
    ASKS,    /* the same, after taking over what the others promised */
    MIXED,   /* votes of different rounds add up */
    VARIANTS
};
enum { STEPS = 250, FLIGHT_MAX = 24 };

struct flight {
    unsigned from, to;
    struct ballot_message m;
    uint8_t body[SIGNATURE_BYTES];
};

static struct world {
    enum variant variant;
    struct rng rng;
    unsigned n;
    struct ballot node[ACCEPTORS_MAX];
    struct disk {
        uint64_t promised, vote_round;
        uint8_t vote;
    } disk[ACCEPTORS_MAX];
    struct flight flight[FLIGHT_MAX];
    unsigned flight_n;
    time_ms now;
    uint8_t values, decided, voters[256];
    bool restored, twice;
} w;

static unsigned below(unsigned n)
{
    return (unsigned)rng_below(&w.rng, n);
}

static void start(unsigned i, bool eligible)
{
    const struct disk *d = &w.disk[i];
    struct ballot *b = &w.node[i];
    ballot_done(b);
    *b = (struct ballot){.acceptors.n = w.n,
        .self = i,
        .eligible = eligible,
        .may_skip_asking = i == 0 && w.variant == FIRST,
        .acceptor_state = {.promised = w.variant == PROMISE ? d->vote_round : d->promised,
            .vote_round = d->vote_round}};
    buf_add(&b->acceptor_state.vote, &d->vote, d->vote != 0);
}

static void open_world(enum variant variant, unsigned n, uint64_t seed)
{
    for (unsigned i = 0; i < w.n; i++)
        ballot_done(&w.node[i]);
    w = (struct world){.variant = variant, .n = n};
    rng_seed(&w.rng, seed);
    for (unsigned i = 0; i < n; i++)
        start(i, true);
    w.node[0].may_skip_asking = true;
}

static void decided(uint8_t value)
{
    w.twice |= w.decided && w.decided != value;
    w.decided = value;
}

static void work(unsigned i, bool syncs)
{
    struct ballot *b = &w.node[i];
    struct ballot_letter l;
    if (syncs) {
        w.disk[i] = (struct disk){b->acceptor_state.promised, b->acceptor_state.vote_round,
            b->acceptor_state.vote.n ? b->acceptor_state.vote.p[0] : 0};
        b->durable = b->version;
    }
    while (ballot_next(b, w.now, &l)) {
        if (w.variant == MIXED && l.message.kind == BALLOT_VOTE) {
            w.voters[w.disk[i].vote] |= (uint8_t)(1U << i);
            if (acceptors_quorum(&b->acceptors, w.voters[w.disk[i].vote], ~0U))
                decided(w.disk[i].vote);
        }
        if (l.to == i) {
            ballot_hear(b, i, &l.message, w.now);
            continue;
        }
        struct flight *f = &w.flight[w.flight_n < FLIGHT_MAX ? w.flight_n++ : below(FLIGHT_MAX)];
        *f = (struct flight){.from = i, .to = l.to, .m = l.message};
        if (l.message.body_n)
            memcpy(f->body, l.message.body, l.message.body_n);
    }
    if (b->state == BALLOT_DECIDED)
        decided(b->value.p[0]);
}

static unsigned deliver(bool lost, bool again)
{
    unsigned at = below(w.flight_n);
    struct flight f = w.flight[at];
    if (!again)
        w.flight[at] = w.flight[--w.flight_n];
    f.m.body = f.body;
    if (!lost)
        ballot_hear(&w.node[f.to], f.from, &f.m, w.now);
    return f.to;
}

static void propose(unsigned i)
{
    w.values++;
    ballot_propose(&w.node[i], &(struct buf){&w.values, 1, 0}, w.now);
}

static void restore(unsigned i)
{
    w.restored = true;
    w.disk[i] = (struct disk){0};
    for (unsigned k = 0; k < w.n && w.variant == ASKS; k++)
        if (w.disk[k].promised > w.disk[i].promised)
            w.disk[i].promised = w.disk[k].promised;
    start(i, w.variant != RIGHT);
}

static void storm(void)
{
    bool restores = w.variant == RIGHT || w.variant == BACKUP || w.variant == ASKS;
    unsigned loss = below(6), crashes = below(12);
    for (unsigned step = 0; step < STEPS; step++) {
        unsigned i = below(w.n), dice = below(100);
        w.now += below(10);
        if (dice < crashes)
            start(i, w.node[i].eligible);
        else if (dice >= 97 && restores && !w.restored)
            restore(i);
        else if (dice >= 88 || w.flight_n == 0)
            propose(i);
        else
            i = deliver(below(10) < loss, below(8) == 0);
        work(i, below(3));
        if (below(2))
            work(i, true);
    }
}

/* One proposer, and nothing is lost. */
static void calm(unsigned proposer)
{
    for (unsigned step = 0; step < 200 && w.node[proposer].state != BALLOT_DECIDED; step++) {
        if (w.node[proposer].state == BALLOT_IDLE)
            propose(proposer);
        for (unsigned i = 0; i < w.n; i++)
            work(i, true);
        while (w.flight_n)
            work(deliver(false, false), true);
        w.now += 50;
    }
    assert_int_equal(w.node[proposer].state, BALLOT_DECIDED);
}

static void one_value_is_decided(void **state)
{
    (void)state;
    for (unsigned seed = 0; seed < 10000; seed++) {
        open_world(RIGHT, seed % 4 ? 3 : 5, seed);
        storm();
        calm(seed % 3);
        if (w.twice)
            fail_msg("seed %u decides two values", seed);
    }
}

static void broken_rules_are_noticed(void **state)
{
    (void)state;
    for (enum variant v = RIGHT + 1; v < VARIANTS; v++) {
        unsigned seed = 0;
        do {
            open_world(v, 3, seed);
            storm();
        } while (!w.twice && ++seed < 50000);
        print_message("variant %d: seed %u\n", v, seed);
        assert_true(w.twice);
    }
}

static void a_liar_uses_no_rounds_up(void **state)
{
    (void)state;
    const uint64_t rounds[] = {0, 2, 9, UINT64_MAX - 5}; /* not its own, or the last */
    open_world(RIGHT, 3, 1);
    for (size_t i = 0; i < 4; i++)
        ballot_hear(&w.node[1], 2,
            &(struct ballot_message){
                .kind = BALLOT_OFFER, .round = rounds[i], .body = &w.values, .body_n = 1},
            0);
    assert_int_equal(w.node[1].version, 0);
    for (uint64_t i = 1; i < 10; i++) /* step by step it gets one ahead; the other catches up */
        ballot_hear(&w.node[1], 2,
            &(struct ballot_message){.kind = BALLOT_ASK, .round = i * BALLOT_ROUND_STEP / 2 + 2},
            0);
    calm(1);
    assert_true(w.node[1].round > 4 * BALLOT_ROUND_STEP);
    assert_int_equal(ballot_deadline(&w.node[1]), TIME_NEVER);
}

static void a_large_message_comes_whole_or_not_at_all(void **state)
{
    (void)state;
    static uint8_t body[2 * BALLOT_PART_BYTES];
    struct ballot_message m = {
        .kind = BALLOT_OFFER, .number = 7, .round = 9, .body = body, .body_n = sizeof(body)};
    struct buf whole = BUF_INIT, got = BUF_INIT, part[3] = {0};
    ballot_message_encode(&m, &whole);
    for (size_t i = 0; i < 3; i++) {
        ballot_part_encode(&whole, i * BALLOT_PART_BYTES, &part[i]);
        assert_int_equal(ballot_part_take(&got, part[i].p, part[i].n), i == 2);
    }
    assert_true(ballot_message_decode(got.p, got.n, &m));
    assert_true(m.round == 9 && m.body != body && m.body_n == sizeof(body));
    assert_false(ballot_message_decode(got.p, got.n - 1, &m));
    assert_false(ballot_part_take(&got, part[2].p, part[2].n));
    part[1].p[100] ^= 1; /* of another message */
    for (size_t i = 0; i < 3; i++) {
        assert_false(ballot_part_take(&got, part[i].p, part[i].n));
        buf_done(&part[i]);
    }
    buf_done(&whole);
    buf_done(&got);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(one_value_is_decided),
        cmocka_unit_test(broken_rules_are_noticed),
        cmocka_unit_test(a_liar_uses_no_rounds_up),
        cmocka_unit_test(a_large_message_comes_whole_or_not_at_all),
    };
    return crypto_init() < 0 ? 1 : cmocka_run_group_tests(tests, NULL, NULL);
}
