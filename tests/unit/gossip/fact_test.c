/* What nodes say about themselves: a few of them, whose letters arrive at once or never. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "base/rng.h"
#include "gossip/bytes.h"
#include "gossip/fact.h"
#include "gossip/fact_record.h"
#include "gossip/fact_relay.h"

enum { WORLD_NODES = 40, N1 = 0, N2, N3, N4 };

struct world;

struct node {
    struct world *w;
    unsigned i;
    struct key_public key;
    struct key_secret secret;
    node_id id;
    struct gossip_view view;
    struct facts *facts;
    struct buf knows[WORLD_NODES]; /* each node's fact, as the news have told it */
    struct buf annex;              /* of n1 */
    size_t news, forgotten, annexes;
    bool member, deaf;
};

struct world {
    struct node node[WORLD_NODES];
    node_id sorted[WORLD_NODES];
    unsigned n;
    time_ms now;
    struct rng rng;
    size_t letters, bytes;
    unsigned epoch;
};

static int world_index(const struct world *w, const node_id *id)
{
    for (unsigned i = 0; i < w->n; i++)
        if (ID_EQ(&w->node[i].id, id))
            return (int)i;
    return -1;
}

static bool view_member_get(void *ctx, const node_id *id, struct member_record *ret)
{
    const struct node *me = ctx;
    int i = world_index(me->w, id);
    if (i < 0 || !me->w->node[i].member)
        return false;
    *ret = (struct member_record){.id = *id, .key = me->w->node[i].key};
    return true;
}

static size_t peers_count(void *ctx)
{
    const struct node *me = ctx;
    return me->w->n - 1;
}

static size_t peers_draw(void *ctx, size_t n, const node_id * not, node_id *ret)
{
    const struct node *me = ctx;
    struct world *w = me->w;
    size_t got = 0;
    unsigned first = (unsigned)rng_below(&w->rng, w->n);
    for (unsigned k = 0; k < w->n && got < n; k++) {
        const struct node *other = &w->node[(first + k) % w->n];
        bool left_out = not ? ID_EQ(not, &other->id) : false;
        if (other != me && !left_out)
            ret[got++] = other->id;
    }
    return got;
}

static enum member_state peers_state(void *ctx, const node_id *id)
{
    const struct node *me = ctx;
    return world_index(me->w, id) >= 0 ? MEMBER_ALIVE : MEMBER_LEFT;
}

static struct roster peers_roster(void *ctx)
{
    const struct node *me = ctx;
    return (struct roster){me->w->sorted, me->w->n};
}

static int by_id(const void *a, const void *b)
{
    return memcmp(a, b, ID_BYTES);
}

static void entropy_fill(void *ctx, void *p, size_t n)
{
    struct world *w = ctx;
    rng_bytes(&w->rng, p, n);
}

static void node_forget(struct node *me)
{
    facts_free(me->facts);
    buf_done(&me->annex);
    for (unsigned i = 0; i < WORLD_NODES; i++)
        buf_done(&me->knows[i]);
}

static void node_boot(struct node *me)
{
    struct facts_options opt = {.self = me->id,
        .cluster = {{9}},
        .epoch = me->w->epoch,
        .identity = me->secret,
        .view = &me->view,
        .peers = {me, peers_count, peers_draw, .state = peers_state, .roster = peers_roster},
        .entropy = {me->w, entropy_fill}};
    node_forget(me);
    me->facts = facts_new(&opt, me->w->now);
}

static struct world *world_new(unsigned n)
{
    struct world *w = MEM_NEW(struct world);
    w->n = n;
    w->epoch = 1;
    rng_seed(&w->rng, n);
    for (unsigned i = 0; i < n; i++) {
        struct node *me = &w->node[i];
        uint8_t seed[32] = {(uint8_t)(i + 1)};
        me->w = w;
        me->i = i;
        me->member = true;
        crypto_keypair_from_seed(seed, &me->key, &me->secret);
        crypto_digest(me->id.b, sizeof(me->id.b), me->key.b, sizeof(me->key.b));
        me->view = (struct gossip_view){.ctx = me, .member_get = view_member_get};
        w->sorted[i] = me->id;
        node_boot(me);
    }
    qsort(w->sorted, n, sizeof(*w->sorted), by_id);
    return w;
}

static void world_free(struct world *w)
{
    for (unsigned i = 0; i < w->n; i++)
        node_forget(&w->node[i]);
    free(w);
}

static void node_news(struct node *me, struct fact_news *news)
{
    for (size_t i = 0; i < news->n; i++) {
        struct buf *known = &me->knows[world_index(me->w, &news->v[i].member)];
        buf_clear(known);
        buf_add(known, news->v[i].bytes.p, news->v[i].bytes.n);
        me->news += news->v[i].bytes.n > 0;
        me->forgotten += news->v[i].bytes.n == 0;
        if (known != &me->knows[N1] || !news->v[i].new_annex)
            continue;
        buf_clear(&me->annex);
        buf_add(&me->annex, news->v[i].annex.p, news->v[i].annex.n);
        me->annexes++;
    }
    fact_news_done(news);
}

static void world_carry(struct world *w, unsigned from, struct outbox *letters);

static int world_give(struct world *w, unsigned from, unsigned to, const struct message *m)
{
    struct outbox letters = {0};
    struct fact_news news = {0};
    struct node *me = &w->node[to];
    int r = facts_message(me->facts, &w->node[from].id, m, w->now, &letters, &news);
    node_news(me, &news);
    world_carry(w, to, &letters);
    return r;
}

/* Letters arrive at once; the deaf neither hear nor are heard. */
static void world_carry(struct world *w, unsigned from, struct outbox *letters)
{
    for (size_t i = 0; i < letters->n; i++) {
        const struct buf *b = &letters->v[i].message;
        unsigned to = (unsigned)world_index(w, &letters->v[i].to);
        struct message m = {b->p[0], b->p + MESSAGE_HEAD, b->n - MESSAGE_HEAD};
        w->letters++;
        w->bytes += b->n;
        if (!w->node[from].deaf && !w->node[to].deaf)
            world_give(w, from, to, &m);
    }
    outbox_done(letters);
}

static int head_set(struct facts *f, const void *p, size_t n, time_ms now, struct outbox *out)
{
    return facts_set(f, &(struct gossip_event){.bytes = p, .bytes_n = n}, now, out);
}

static void say(struct world *w, unsigned node, const char *text)
{
    struct outbox letters = {0};
    assert_int_equal(head_set(w->node[node].facts, text, strlen(text), w->now, &letters), 0);
    buf_clear(&w->node[node].knows[node]);
    buf_add(&w->node[node].knows[node], text, strlen(text));
    world_carry(w, node, &letters);
}

/* Everybody's fingerprint rides to everybody. */
static void probe_all(struct world *w)
{
    w->now += 1000;
    for (unsigned from = 0; from < w->n; from++)
        for (unsigned to = 0; to < w->n; to++) {
            struct outbox letters = {0};
            struct buf b = BUF_INIT;
            if (from == to || w->node[from].deaf || w->node[to].deaf)
                continue;
            facts_summary(w->node[from].facts, &b);
            assert_int_equal(b.n, FACTS_SUMMARY_BYTES);
            assert_int_equal(facts_summary_heard(
                                 w->node[to].facts, &w->node[from].id, b.p, b.n, w->now, &letters),
                0);
            world_carry(w, to, &letters);
            buf_done(&b);
        }
}

static void expect_says(struct world *w, unsigned at, unsigned of, const char *text)
{
    struct buf *known = &w->node[at].knows[of];
    assert_string_equal(buf_cstr(known), text ? text : "");
}

/* --- stories ---------------------------------------------------------------------------------- */

static void what_is_said_is_heard_by_all(void **state)
{
    (void)state;
    struct world *w = world_new(4);
    say(w, N1, "eno1 up");
    for (unsigned i = 0; i < 4; i++)
        expect_says(w, i, N1, "eno1 up");
    say(w, N1, "eno1 down");
    for (unsigned i = 0; i < 4; i++)
        expect_says(w, i, N1, "eno1 down");
    assert_int_equal(w->node[N2].news, 2);
    size_t letters = w->letters;
    say(w, N1, "eno1 down"); /* the same again says nothing */
    probe_all(w);
    probe_all(w);
    assert_int_equal(w->letters, letters);
    world_free(w);
}

static void among_many_it_is_handed_on(void **state)
{
    (void)state;
    struct world *w = world_new(40);
    say(w, N1, "hello");
    for (unsigned i = 0; i < 40; i++)
        expect_says(w, i, N1, "hello");
    size_t letters = w->letters;
    probe_all(w);
    assert_int_equal(w->letters, letters);
    world_free(w);
}

/* n1 changes its fact a hundred times at once, and then hears that of n2. */
static void a_noisy_node_has_one_place_in_the_queue(void **state)
{
    (void)state;
    struct world *w = world_new(40);
    struct facts *f = w->node[N1].facts;
    struct outbox out = {0}, quiet = {0};
    struct fact_news news = {0};
    for (uint8_t i = 0; i < 100; i++)
        head_set(f, &i, 1, w->now, &out);
    head_set(w->node[N2].facts, "q", 1, w->now, &quiet);
    const struct buf *q = &quiet.v[0].message;
    struct message m = {MESSAGE_FACT, q->p + MESSAGE_HEAD, q->n - MESSAGE_HEAD};
    assert_int_equal(facts_message(f, &w->node[N2].id, &m, w->now, &out, &news), 0);
    assert_int_equal(out.n, FACT_ROUNDS_BURST * FACT_FORWARD);
    outbox_done(&out);
    facts_tick(f, facts_deadline(f), &out, &news);
    assert_int_equal(out.n, 2 * FACT_FORWARD);
    assert_int_equal(out.v[0].message.p[q->n - 1], 99);
    assert_memory_equal(out.v[FACT_FORWARD].message.p, q->p, q->n);
    assert_int_equal(facts_deadline(f), TIME_NEVER);
    outbox_done(&out);
    outbox_done(&quiet);
    fact_news_done(&news);
    world_free(w);
}

static void who_was_away_hears_it_on_a_probe(void **state)
{
    (void)state;
    struct world *w = world_new(4);
    w->node[N4].deaf = true;
    say(w, N1, "one");
    say(w, N1, "two");
    say(w, N2, "other");
    w->node[N4].deaf = false;
    say(w, N4, "back");
    w->node[N4].deaf = true;
    say(w, N4, "unheard");
    w->node[N4].deaf = false;
    probe_all(w);
    probe_all(w);
    expect_says(w, N4, N1, "two");
    expect_says(w, N4, N2, "other");
    expect_says(w, N1, N4, "unheard");
    world_free(w);
}

static void a_later_start_is_believed_above_any_number(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    for (int i = 0; i < 5; i++)
        say(w, N1, i % 2 ? "old" : "older");
    w->now += 10000;
    w->epoch = 2;
    node_boot(&w->node[N1]);
    say(w, N1, "new");
    expect_says(w, N2, N1, "new");
    probe_all(w);
    probe_all(w);
    expect_says(w, N3, N1, "new");
    world_free(w);
}

/* The bytes of a fact as the node sends it. */
static void fact_of(struct world *w, unsigned node, const char *text, struct buf *ret)
{
    struct outbox letters = {0};
    assert_int_equal(head_set(w->node[node].facts, text, strlen(text), w->now, &letters), 0);
    buf_add(ret, letters.v[0].message.p + MESSAGE_HEAD, letters.v[0].message.n - MESSAGE_HEAD);
    outbox_done(&letters);
}

static void who_carries_a_fact_cannot_change_it(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    struct buf b = BUF_INIT;
    fact_of(w, N1, "true", &b);
    for (size_t at = 0; at < b.n; at++) {
        struct message m = {MESSAGE_FACT, b.p, b.n};
        b.p[at] ^= 1;
        int r = world_give(w, N3, N2, &m);
        assert_true(r == -ERR_SIGNATURE || (r == 0 && at < ID_BYTES)); /* or of a stranger */
        b.p[at] ^= 1;
        expect_says(w, N2, N1, NULL);
    }
    struct message m = {MESSAGE_FACT, b.p, b.n};
    assert_int_equal(world_give(w, N3, N2, &m), 0);
    expect_says(w, N2, N1, "true");
    assert_int_equal(world_give(w, N3, N2, &m), 0); /* again */
    assert_int_equal(w->node[N2].news, 1);
    assert_int_equal(world_give(w, N3, N1, &m), 0); /* nobody tells us about ourselves */
    buf_done(&b);
    world_free(w);
}

static void the_dead_are_forgotten_after_a_while(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    struct fact_news news = {0};
    say(w, N3, "here");
    assert_true(facts_deadline(w->node[N1].facts) == TIME_NEVER);
    for (unsigned i = N1; i <= N2; i++)
        facts_member(w->node[i].facts, &w->node[N3].id, MEMBER_DEAD, w->now);
    w->node[N3].deaf = true;
    facts_tick(w->node[N1].facts, w->now + FACT_KEEP_MS - 1, &(struct outbox){0}, &news);
    node_news(&w->node[N1], &news);
    expect_says(w, N1, N3, "here");
    assert_int_equal(facts_deadline(w->node[N1].facts), w->now + FACT_KEEP_MS);
    facts_tick(w->node[N1].facts, w->now + FACT_KEEP_MS, &(struct outbox){0}, &news);
    assert_int_equal(news.n, 1);
    node_news(&w->node[N1], &news);
    expect_says(w, N1, N3, NULL);
    /* n2 still has it: n1 does not take it back, and they say nothing about it. */
    size_t letters = w->letters;
    probe_all(w);
    probe_all(w);
    assert_int_equal(w->letters, letters);
    expect_says(w, N1, N3, NULL);
    /* It lives again. */
    w->node[N3].deaf = false;
    for (unsigned i = N1; i <= N2; i++)
        facts_member(w->node[i].facts, &w->node[N3].id, MEMBER_ALIVE, w->now);
    probe_all(w);
    probe_all(w);
    expect_says(w, N1, N3, "here");
    world_free(w);
}

static void who_is_no_member_is_forgotten_and_not_heard(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    struct fact_news news = {0};
    struct buf b = BUF_INIT;
    say(w, N3, "here");
    w->node[N3].member = false;
    facts_members(w->node[N1].facts, w->now, &news);
    assert_int_equal(news.n, 1);
    node_news(&w->node[N1], &news);
    expect_says(w, N1, N3, NULL);
    fact_of(w, N3, "still here", &b);
    struct message m = {MESSAGE_FACT, b.p, b.n};
    assert_int_equal(world_give(w, N2, N1, &m), 0);
    expect_says(w, N1, N3, NULL);
    buf_done(&b);
    world_free(w);
}

static void a_node_that_says_too_much_is_slowed_down(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    for (int i = 0; i < 1000; i++) {
        char text[16];
        snprintf(text, sizeof(text), "%d", i);
        say(w, N1, text);
    }
    assert_true(w->node[N2].news < 20);
    probe_all(w);
    probe_all(w);
    expect_says(w, N2, N1, "999"); /* the last word is heard all the same */
    world_free(w);
}

static void what_is_too_large_or_malformed_is_refused(void **state)
{
    (void)state;
    static const struct {
        enum message_type type;
        size_t n;
    } cases[] = {{MESSAGE_FACT, 91}, {MESSAGE_FACT, 92 + GOSSIP_FACT_MAX + 1},
        {MESSAGE_FACT_DIGEST, 31}, {MESSAGE_FACT_DIGEST, 33}, {MESSAGE_FACT_DIGEST, 32 + 2 * 28},
        {MESSAGE_FACT_DIGEST, 32 + 28 * (FACT_DIGEST_MAX + 1)}, {MESSAGE_FACT_PULL, 15},
        {MESSAGE_FACT_PULL, 16 * (FACT_PULL_MAX + 1)}, {MESSAGE_PING, 16}};
    static uint8_t zeros[64 * 1024];
    struct world *w = world_new(2);
    struct outbox letters = {0};
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct message m = {cases[i].type, zeros, cases[i].n};
        if (world_give(w, N1, N2, &m) != -ERR_SYNTAX)
            fail_msg("case %zu was taken", i);
    }
    assert_int_equal(
        head_set(w->node[N1].facts, zeros, GOSSIP_FACT_MAX + 1, w->now, &letters), -ERR_LIMIT);
    assert_int_equal(head_set(w->node[N1].facts, zeros, GOSSIP_FACT_MAX, w->now, &letters), 0);
    world_carry(w, N1, &letters);
    assert_int_equal(w->node[N2].knows[N1].n, GOSSIP_FACT_MAX);
    world_free(w);
}

static void who_asks_without_end_gets_so_much(void **state)
{
    (void)state;
    static uint8_t large[GOSSIP_FACT_MAX];
    struct world *w = world_new(3);
    struct outbox letters = {0};
    assert_int_equal(head_set(w->node[N1].facts, large, sizeof(large), w->now, &letters), 0);
    outbox_done(&letters);
    struct message m = {MESSAGE_FACT_PULL, w->node[N1].id.b, ID_BYTES};
    for (int i = 0; i < 1000; i++)
        assert_int_equal(world_give(w, N2, N1, &m), 0);
    assert_true(w->bytes > sizeof(large));
    assert_true(w->bytes < 2 * FACT_ANSWER_BYTES_MAX);
    world_free(w);
}

/* --- annexes and deltas ----------------------------------------------------------------------- */

enum { HEAD_BYTES = 600, DELTA_BYTES = 250 };

struct content {
    struct buf head, annex;
};

static struct content content_new(struct world *w, size_t annex_bytes)
{
    struct content x = {0};
    buf_reserve(&x.head, HEAD_BYTES);
    buf_reserve(&x.annex, annex_bytes);
    rng_bytes(&w->rng, x.head.p, x.head.n = HEAD_BYTES);
    rng_bytes(&w->rng, x.annex.p, x.annex.n = annex_bytes);
    return x;
}

static void content_done(struct content *x)
{
    buf_done(&x->head);
    buf_done(&x->annex);
}

static void content_set(struct world *w, const struct content *x, bool whole, struct outbox *out)
{
    struct gossip_event ev = {
        .bytes = x->head.p, .bytes_n = x->head.n, .annex = &x->annex, .number = whole};
    w->now += 1000;
    assert_int_equal(facts_set(w->node[N1].facts, &ev, w->now, out), 0);
}

/* Of n1. Returns the bytes that all nodes have sent. */
static size_t publish(struct world *w, const struct content *x)
{
    struct outbox letters = {0};
    size_t before = w->bytes;
    content_set(w, x, false, &letters);
    world_carry(w, N1, &letters);
    return w->bytes - before;
}

static void expect_content(const struct world *w, const struct content *x)
{
    for (const struct node *n = &w->node[N2]; n < w->node + w->n; n++) {
        assert_true(span_equal(
            (struct span){n->knows[N1].p, n->knows[N1].n}, (struct span){x->head.p, x->head.n}));
        assert_true(span_equal(
            (struct span){n->annex.p, n->annex.n}, (struct span){x->annex.p, x->annex.n}));
    }
}

static void a_small_change_of_a_large_fact_is_small(void **state)
{
    (void)state;
    for (unsigned n = 4; n <= WORLD_NODES; n += WORLD_NODES - 4) {
        struct world *w = world_new(n);
        struct content x = content_new(w, n == 4 ? GOSSIP_ANNEX_MAX : 100000);
        size_t letters = n == 4 ? n - 1 : FACT_FORWARD * n;
        publish(w, &x);
        expect_content(w, &x);
        x.head.p[20]++;
        x.head.p[400]++;
        assert_in_range(publish(w, &x), 1, letters * DELTA_BYTES);
        expect_content(w, &x);
        assert_int_equal(w->node[N2].annexes, 1); /* an unchanged one is not handed over again */
        memmove(x.annex.p + 1000, x.annex.p + 1021, 50000);
        assert_in_range(publish(w, &x), 1, letters * DELTA_BYTES);
        expect_content(w, &x);
        x.annex.n = 0;
        publish(w, &x);
        expect_content(w, &x);
        content_done(&x);
        world_free(w);
    }
}

static void lost_deltas_are_fetched_as_deltas(void **state)
{
    (void)state;
    struct world *w = world_new(2);
    struct content x = content_new(w, 100000);
    publish(w, &x);
    for (int lost = 1; lost <= FACT_STEPS_MAX + 1; lost++) {
        w->node[N2].deaf = true;
        for (int i = 0; i < lost; i++, publish(w, &x))
            x.annex.p[i * 100]++;
        w->node[N2].deaf = false;
        size_t before = w->bytes;
        x.head.p[0] ^= (uint8_t)(lost % 2);
        publish(w, &x); /* an odd number is revealed by the next delta, an even one by a probe */
        for (int i = 0; lost % 2 == 0 && i < 3; i++)
            probe_all(w);
        expect_content(w, &x);
        assert_int_equal(w->bytes - before > x.annex.n, lost > FACT_STEPS_MAX);
    }
    node_boot(&w->node[N2]);
    x.head.p[0]++;
    publish(w, &x);
    expect_content(w, &x);
    content_done(&x);
    world_free(w);
}

static void a_relay_cannot_change_a_delta(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    struct content x = content_new(w, 1000);
    struct outbox letters = {0};
    publish(w, &x);
    x.annex.p[500]++;
    content_set(w, &x, false, &letters);
    struct buf *b = &letters.v[0].message;
    struct message m = {b->p[0], b->p + MESSAGE_HEAD, b->n - MESSAGE_HEAD};
    assert_int_equal(m.type, MESSAGE_FACT_DELTA);
    for (size_t at = MESSAGE_HEAD; at < b->n; at++) {
        w->now += 1000;
        b->p[at] ^= 1;
        world_give(w, N3, N2, &m);
        b->p[at] ^= 1;
        assert_int_equal(w->node[N2].news, 1);
    }
    w->now += 1000;
    b->p[b->n - 1] ^= 1; /* its sender has the true fact, which is fetched instead */
    assert_int_not_equal(world_give(w, N1, N2, &m), 0);
    world_give(w, N1, N3, &m);
    expect_content(w, &x);
    outbox_done(&letters);
    content_done(&x);
    world_free(w);
}

static void older_members_get_whole_facts(void **state)
{
    (void)state;
    struct world *w = world_new(2);
    struct content x = content_new(w, 0);
    struct outbox letters = {0};
    publish(w, &x);
    x.head.p[0]++;
    content_set(w, &x, true, &letters);
    assert_int_equal(letters.v[0].message.p[0], MESSAGE_FACT);
    outbox_done(&letters);
    content_done(&x);
    world_free(w);
}

static void a_restored_node_passes_its_later_version(void **state)
{
    (void)state;
    struct world *w = world_new(3);
    struct content x = content_new(w, 1000);
    w->epoch = 5;
    node_boot(&w->node[N1]);
    publish(w, &x);
    w->epoch = 2;
    node_boot(&w->node[N1]);
    x.annex.p[0]++;
    publish(w, &x);
    for (int i = 0; i < 4; i++)
        probe_all(w);
    expect_content(w, &x);
    content_done(&x);
    world_free(w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_is_said_is_heard_by_all),
        cmocka_unit_test(among_many_it_is_handed_on),
        cmocka_unit_test(a_noisy_node_has_one_place_in_the_queue),
        cmocka_unit_test(who_was_away_hears_it_on_a_probe),
        cmocka_unit_test(a_later_start_is_believed_above_any_number),
        cmocka_unit_test(who_carries_a_fact_cannot_change_it),
        cmocka_unit_test(the_dead_are_forgotten_after_a_while),
        cmocka_unit_test(who_is_no_member_is_forgotten_and_not_heard),
        cmocka_unit_test(a_node_that_says_too_much_is_slowed_down),
        cmocka_unit_test(what_is_too_large_or_malformed_is_refused),
        cmocka_unit_test(who_asks_without_end_gets_so_much),
        cmocka_unit_test(a_small_change_of_a_large_fact_is_small),
        cmocka_unit_test(lost_deltas_are_fetched_as_deltas),
        cmocka_unit_test(a_relay_cannot_change_a_delta),
        cmocka_unit_test(older_members_get_whole_facts),
        cmocka_unit_test(a_restored_node_passes_its_later_version),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
