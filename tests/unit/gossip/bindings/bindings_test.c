/* MAC and IP bindings between whole protocol instances. tests/sim/bindings_run.c adds random
 * faults. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/err.h"
#include "gossip/bindings/bindings_inner.h"
#include "world.h"

enum { A, B, C, D, NODES, NOWHERE = -1, PORT = 7, SETTLE_MS = 30000 };

static const object_id net = {{1}}, other_net = {{1 + BINDINGS_VERSION_BUCKETS}};
static struct world w;

static struct bindings *of(size_t i)
{
    return gossip_bindings(w.nodes[i].g);
}

static struct mac mac_n(unsigned n)
{
    return (struct mac){{2, 0, 0, (uint8_t)(n >> 16), (uint8_t)(n >> 8), (uint8_t)n}};
}

#define MAC(n) ((struct mac[]){mac_n(n)})
#define IP4(n) (&(struct ip){4, {10, 1, (uint8_t)((n) >> 8), (uint8_t)(n)}})
#define IP6(n) (&(struct ip){6, {0xfd, [15] = (n)}})

/* The overlay has the first n nodes. */
static void members(size_t i, const object_id *overlay, size_t n)
{
    node_id ids[NODES];
    for (size_t k = 0; k < n; k++)
        ids[k] = w.nodes[k].id;
    bindings_overlay_set(of(i), overlay, ids, n, w.now);
}

static void join(size_t i, size_t n)
{
    members(i, &net, n);
    bindings_overlay_ready(of(i), &net);
}

static int start(void **state)
{
    (void)state;
    crypto_init();
    world_start(&w, NODES);
    world_run(&w, 3000);
    for (size_t i = A; i <= C; i++)
        join(i, 3);
    world_run(&w, 1000);
    return 0;
}

static int stop(void **state)
{
    (void)state;
    world_done(&w);
    return 0;
}

static int learn(size_t i, unsigned mac, const struct ip *ip)
{
    return bindings_learn(of(i), &net, MAC(mac), ip, PORT, w.now);
}

/* Learns it, and lets the push and the loser's withdrawal arrive. */
static void seen(size_t i, unsigned mac, const struct ip *ip)
{
    assert_int_equal(learn(i, mac, ip), 0);
    world_run(&w, 5);
}

static struct binding found(size_t i, unsigned mac, const struct ip *ip)
{
    struct binding x = {.gone = true};
    bindings_find(of(i), &net, MAC(mac), ip, &x);
    return x;
}

static int where(size_t i, unsigned mac, const struct ip *ip)
{
    struct binding x = found(i, mac, ip);
    for (int k = 0; k < NODES && !x.gone; k++)
        if (ID_EQ(&x.node, &w.nodes[k].id) && memcmp(&x.mac, MAC(mac), sizeof(x.mac)) == 0)
            return k;
    assert_true(x.gone);
    return NOWHERE;
}

static void all_see(unsigned mac, const struct ip *ip, int node)
{
    for (size_t i = A; i <= C; i++)
        assert_int_equal(where(i, mac, ip), node);
}

static struct bindings_status status(size_t i)
{
    struct bindings_status s;
    assert_true(bindings_status(of(i), &net, &s));
    return s;
}

static size_t drain(size_t i, struct binding *ret_last)
{
    struct binding x;
    size_t n = 0;
    for (; bindings_next_change(of(i), &x); n++)
        if (ret_last)
            *ret_last = x;
    return n;
}

static void isolate(size_t i, bool is)
{
    for (size_t k = 0; k < NODES; k++)
        world_cut(&w, i, k, is);
}

static void tell_version(size_t from, size_t to)
{
    struct buf b = BUF_INIT;
    bindings_version(of(from), &b);
    assert_in_range(b.n, 1, BINDINGS_VERSION_BYTES_MAX);
    bindings_version_heard(of(to), &w.nodes[from].id, b.p, b.n, w.now);
    buf_done(&b);
}

static bool restore(size_t i, unsigned mac, const struct ip *ip, size_t node)
{
    struct binding x = {.overlay = net, .mac = mac_n(mac), .node = w.nodes[node].id};
    x.ip = ip ? *ip : x.ip;
    x.local = i == node;
    x.port = PORT;
    return bindings_restore(of(i), &x, w.now);
}

static void count(void *ctx, const struct binding *x)
{
    *(size_t *)ctx += !x->gone;
}

/* --- the merge -------------------------------------------------------------------------------- */

static void a_move_takes_one_hop_and_brings_its_ip_addresses(void **state)
{
    size_t n = 0;
    (void)state;
    seen(A, 1, IP4(1));
    seen(A, 1, IP6(1));
    all_see(1, IP4(1), A);
    assert_int_equal(drain(C, NULL), 3);
    assert_int_equal(learn(B, 1, NULL), 0);
    world_run(&w, WORLD_HOP_MS);
    all_see(1, NULL, B);
    world_run(&w, 5);
    all_see(1, IP4(1), B);
    all_see(1, IP6(1), B);
    assert_int_equal(found(C, 1, NULL).moves, 2);
    assert_int_equal(status(A).local.macs + status(A).local.ips, 0);
    assert_int_equal(bindings_of_port(of(B), &net, PORT).ips, 2);
    assert_int_equal(status(C).moves, 1);
    bindings_each(of(C), &net, count, &n);
    bindings_each_ip(of(C), &net, MAC(1), count, &n);
    assert_int_equal(n, 3 + 2);
    assert_false(bindings_status(of(D), &net, &(struct bindings_status){0}));
}

static void repeats_and_port_changes_send_nothing(void **state)
{
    (void)state;
    seen(A, 1, IP4(1));
    uint64_t counter = bindings_counter(of(A));
    seen(A, 1, IP4(1));
    assert_int_equal(bindings_learn(of(A), &net, MAC(1), NULL, PORT + 1, w.now), 0);
    assert_int_equal(bindings_counter(of(A)), counter);
    assert_int_equal(bindings_of_port(of(A), &net, PORT).ips, 0);
    assert_int_equal(found(A, 1, IP4(1)).port, PORT + 1);
    world_run(&w, 70000);
    assert_int_equal(bindings_deadline(of(A)), TIME_NEVER);
}

static void a_tie_goes_to_the_lower_id_until_the_next_frame(void **state)
{
    int low = ID_CMP(&w.nodes[A].id, &w.nodes[B].id) < 0 ? A : B, high = A + B - low;
    struct binding x;
    (void)state;
    assert_int_equal(learn(A, 1, NULL), 0);
    seen(B, 1, NULL);
    all_see(1, NULL, low);
    assert_int_equal(drain((size_t)high, &x), 1);
    assert_false(x.local);
    seen((size_t)high, 1, NULL);
    all_see(1, NULL, high);
}

static void an_ip_address_moves_between_mac_addresses(void **state)
{
    (void)state;
    seen(A, 1, IP4(9));
    seen(B, 2, IP4(9));
    all_see(2, IP4(9), B);
    all_see(1, NULL, A);
    seen(B, 3, IP4(9));
    bindings_withdraw(of(B), &net, MAC(2), IP4(9), w.now);
    bindings_withdraw(of(B), &net, MAC(2), NULL, w.now);
    world_run(&w, 5);
    all_see(3, IP4(9), B);
    bindings_withdraw(of(B), &net, MAC(3), IP4(9), w.now);
    world_run(&w, 5);
    all_see(3, IP4(9), NOWHERE);
    all_see(3, NULL, B);
}

static void withdrawals_are_reported_only_for_what_was_reported(void **state)
{
    struct binding x;
    (void)state;
    seen(A, 1, IP4(1));
    assert_int_equal(bindings_learn(of(A), &net, MAC(2), NULL, PORT + 1, w.now), 0);
    world_run(&w, 5);
    drain(C, NULL);
    bindings_withdraw_port(of(A), &net, PORT, w.now);
    world_run(&w, 5);
    all_see(2, NULL, A);
    assert_int_equal(drain(C, &x), 2);
    assert_true(x.gone);
    assert_int_equal(drain(B, &x), 1);
    assert_false(x.gone || bindings_changed(of(B)));
    assert_int_equal(bindings_overlay(of(B), &net)->addresses_n, 1);
}

/* Four moves between A and B; the fifth, to B, is refused. */
static void flap(const struct ip *ip, size_t second)
{
    for (unsigned i = 0; i < BINDING_MOVES_MAX; i++)
        seen(i % 2 ? second : A, ip ? 1 + i % 2 : 1, ip);
    assert_int_equal(status(C).duplicates, 0);
    assert_int_equal(learn(second, ip ? 2 : 1, ip), -ERR_BUSY);
    world_run(&w, 5);
    for (size_t i = A; i <= C; i++) {
        struct binding x = found(i, 1, ip);
        assert_int_equal(where(i, 1, ip), A);
        assert_true(x.duplicate && ID_EQ(&x.other, &w.nodes[second].id));
        assert_int_equal(x.frozen_here, i == second);
        assert_int_equal(status(i).duplicates, 1);
    }
    assert_int_equal(learn(second, ip ? 2 : 1, ip), -ERR_BUSY);
    assert_int_equal(learn(A, 1, ip), 0);
}

static void a_duplicate_is_frozen_until_its_time_is_up(void **state)
{
    struct binding x;
    (void)state;
    flap(NULL, B);
    world_run(&w, BINDING_FROZEN_MS - 1000);
    assert_true(found(C, 1, NULL).duplicate);
    drain(B, NULL);
    world_run(&w, 2000);
    assert_false(found(C, 1, NULL).duplicate);
    assert_int_equal(drain(B, &x), 1);
    assert_false(x.local || x.frozen_here);
    seen(B, 1, NULL);
    all_see(1, NULL, B);
    assert_int_equal(bindings_stats(of(B)).frozen, 1);
}

static void a_duplicate_ends_when_the_winner_is_withdrawn(void **state)
{
    (void)state;
    flap(NULL, B);
    bindings_withdraw(of(A), &net, MAC(1), NULL, w.now);
    world_run(&w, 5);
    all_see(1, NULL, B);
    assert_int_equal(status(C).duplicates, 0);
}

static void any_node_thaws_a_duplicate(void **state)
{
    (void)state;
    flap(IP4(9), B);
    assert_int_equal(found(C, 1, IP4(9)).other_mac.b[5], 2);
    assert_int_equal(bindings_thaw(of(C), &net, w.now), 1);
    world_run(&w, 10);
    assert_int_equal(bindings_thaw(of(C), &net, w.now), 0);
    seen(B, 2, IP4(9));
    all_see(2, IP4(9), B);
}

static void two_guests_of_one_node_are_a_duplicate_too(void **state)
{
    (void)state;
    flap(IP4(9), A);
    assert_int_equal(bindings_thaw(of(A), &net, w.now), 1);
    world_run(&w, 5);
    all_see(1, IP4(9), A);
    assert_int_equal(status(C).duplicates, 0);
}

static void slow_moves_are_no_duplicate(void **state)
{
    (void)state;
    for (size_t i = 0; i < 2 * BINDING_MOVES_MAX; i++) {
        seen(i % 2, 1, IP4(1));
        world_run(&w, BINDING_MOVES_MS / (BINDING_MOVES_MAX - 1) + 100);
    }
    all_see(1, IP4(1), B);
}

/* --- replication ------------------------------------------------------------------------------ */

static void ten_thousand_addresses_come_and_go_in_pages(void **state)
{
    enum { N = 10000 };
    (void)state;
    for (unsigned i = 1; i <= N; i++)
        assert_int_equal(learn(A, i, IP4(i)), 0);
    world_run(&w, 50);
    assert_int_equal(status(C).all.macs, N);
    assert_int_equal(drain(C, NULL), 2 * N);
    assert_in_range(w.stream_bytes, 1, 2 * N * 50);
    uint64_t snapshots = bindings_stats(of(C)).snapshots;
    for (unsigned i = 1; i <= N / 2; i++) /* more than there are tombstones */
        bindings_withdraw(of(A), &net, MAC(2 * i), NULL, w.now);
    world_run(&w, 50);
    assert_int_equal(bindings_stats(of(C)).snapshots, snapshots + 1);
    assert_int_equal(status(C).all.ips, N / 2);
    assert_int_equal(drain(C, NULL), N);
}

static void a_lost_push_is_noticed_by_a_repeat_or_the_fact(void **state)
{
    (void)state;
    world_cut(&w, A, C, true);
    seen(A, 1, NULL);
    world_cut(&w, A, C, false);
    assert_int_equal(where(C, 1, NULL), NOWHERE);
    world_run(&w, 25);
    assert_int_equal(where(C, 1, NULL), A);

    world_cut(&w, A, C, true);
    bindings_withdraw(of(A), &net, MAC(1), NULL, w.now);
    world_run(&w, 250);
    world_cut(&w, A, C, false);
    world_run(&w, 70000); /* the tombstone is gone */
    assert_int_equal(where(C, 1, NULL), A);
    tell_version(A, C);
    world_run(&w, 50);
    assert_int_equal(where(C, 1, NULL), NOWHERE);
}

static void another_overlay_in_the_bucket_costs_one_pull(void **state)
{
    (void)state;
    members(A, &other_net, 2);
    tell_version(A, C);
    uint64_t pulls = bindings_stats(of(C)).pulls;
    world_run(&w, SETTLE_MS);
    tell_version(A, C);
    bindings_version_heard(
        of(C), &w.nodes[A].id, (const uint8_t *)"12345678\x40version!", 17, w.now);
    world_run(&w, SETTLE_MS);
    assert_int_equal(bindings_stats(of(C)).pulls, pulls + 1);
}

static void bindings_outlive_their_agent_and_are_relayed(void **state)
{
    (void)state;
    seen(A, 1, IP4(1));
    world_cut(&w, A, C, true);
    seen(A, 2, NULL);
    world_kill(&w, A);
    world_cut(&w, A, C, false);
    world_run(&w, 90000);
    assert_int_equal(where(C, 2, NULL), A);
    for (size_t i = B; i <= D; i++)
        join(i, NODES);
    world_run(&w, 1000);
    assert_int_equal(where(D, 1, IP4(1)), A);
    assert_int_equal(status(D).unheard, 0);

    world_restart(&w, A); /* a reboot: the guests are gone */
    members(A, &net, NODES);
    world_run(&w, SETTLE_MS);
    assert_int_equal(where(D, 1, NULL), A);
    bindings_overlay_ready(of(A), &net);
    world_run(&w, 100);
    for (size_t i = A; i <= D; i++)
        assert_int_equal(status(i).all.macs + status(i).all.ips, 0);
}

static void a_restart_changes_only_what_changed_meanwhile(void **state)
{
    struct binding x;
    (void)state;
    seen(A, 1, IP4(1));
    seen(B, 2, IP4(2));
    seen(B, 3, NULL);
    world_kill(&w, A);
    bindings_withdraw(of(B), &net, MAC(3), NULL, w.now);
    world_run(&w, 5);
    drain(C, NULL);
    isolate(A, true);
    world_restart(&w, A);
    members(A, &net, 3);
    assert_true(restore(A, 1, NULL, A) && restore(A, 2, NULL, B) && restore(A, 3, NULL, B));
    assert_true(restore(A, 1, IP4(1), A) && restore(A, 2, IP4(2), A));
    assert_false(restore(A, 4, NULL, D) || restore(A, 5, IP4(5), B));
    bindings_overlay_ready(of(A), &net);
    world_run(&w, 5000);
    assert_int_equal(status(A).unheard, 2);
    assert_int_equal(where(A, 3, NULL), B);
    assert_int_equal(where(A, 2, IP4(2)), B);
    isolate(A, false);
    world_run(&w, SETTLE_MS);
    assert_int_equal(drain(A, &x), 1);
    assert_true(x.gone && x.mac.b[5] == 3);
    assert_int_equal(drain(C, NULL), 0);
    all_see(1, IP4(1), A);
    assert_false(restore(A, 3, NULL, B));
    assert_true(restore(A, 2, NULL, C));
    assert_int_equal(drain(A, &x), 1);
    assert_true(ID_EQ(&x.node, &w.nodes[B].id));
}

static void a_restarted_node_still_beats_a_dead_one(void **state)
{
    (void)state;
    seen(B, 1, NULL);
    world_kill(&w, B);
    seen(A, 1, NULL);
    world_run(&w, SETTLE_MS);
    drain(C, NULL);
    world_kill(&w, A);
    world_restart(&w, A);
    members(A, &net, 3);
    assert_true(restore(A, 1, NULL, A));
    bindings_overlay_ready(of(A), &net);
    world_run(&w, SETTLE_MS);
    assert_int_equal(status(A).unheard, 0);
    assert_true(found(A, 1, NULL).local);
    assert_int_equal(found(A, 1, NULL).moves, 2);
    assert_int_equal(drain(C, NULL), 0);
}

static void nodes_that_restart_together_do_not_wait_for_each_other(void **state)
{
    (void)state;
    for (size_t i = A; i <= C; i++)
        world_kill(&w, i);
    for (size_t i = A; i <= C; i++) {
        world_restart(&w, i);
        members(i, &net, 3);
        assert_true(restore(i, (unsigned)i, NULL, i));
        bindings_overlay_ready(of(i), &net);
    }
    world_run(&w, 100);
    for (unsigned i = A; i <= C; i++)
        all_see(i, NULL, (int)i);
}

static void bindings_go_with_their_node(void **state)
{
    (void)state;
    seen(B, 2, IP4(2));
    seen(C, 3, IP4(3));
    drain(A, NULL);
    members(A, &net, 2);
    assert_int_equal(drain(A, NULL), 2);
    assert_int_equal(where(A, 3, IP4(3)), NOWHERE);

    bindings_overlay_drop(of(C), &net); /* B does not see it leave and return */
    assert_false(bindings_changed(of(C)));
    assert_int_equal(learn(C, 3, NULL), -ERR_NOT_FOUND);
    join(C, 3);
    world_run(&w, 100);
    assert_int_equal(where(B, 3, NULL), NOWHERE);

    world_store(&w, A, world_node_change(&w, A, &w.nodes[B], true));
    assert_int_equal(where(A, 2, NULL), NOWHERE);
    members(A, &net, 2);
    assert_int_equal(status(A).unheard, 0);
}

/* --- limits and hostile input ----------------------------------------------------------------- */

static void a_node_advertises_only_so_many_valid_addresses(void **state)
{
    const struct ip bad[] = {{4, {0}}, {4, {224, 0, 0, 1}}, {4, {127, 0, 0, 1}}, {5, {1}},
        {4, {255, 255, 255, 255}}, {6, {0xff, 2}}, {6, {[10] = 0xff, 0xff, 10}}};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(bad); i++)
        assert_int_equal(learn(A, 1, &bad[i]), -ERR_SYNTAX);
    assert_int_equal(bindings_learn(of(A), &net, &(struct mac){{1}}, NULL, 0, w.now), -ERR_SYNTAX);
    for (unsigned i = 0; i < BINDINGS_NODE_MAX; i++)
        assert_int_equal(learn(A, i, NULL), 0);
    assert_int_equal(learn(A, BINDINGS_NODE_MAX, NULL), -ERR_LIMIT);
    assert_int_equal(learn(A, 1, IP4(1)), -ERR_LIMIT);
    assert_int_equal(bindings_stats(of(A)).over_limit, 2);
    world_run(&w, 200);
    assert_int_equal(status(C).all.macs, BINDINGS_NODE_MAX);
}

static int inject(size_t from, size_t to, enum message_type type, const struct buf *body)
{
    struct outbox out = {0};
    struct message m = {type, body->p, body->n};
    int r = bindings_message(of(to), &w.nodes[from].id, &m, w.now, &out);
    outbox_done(&out);
    return r;
}

/* A push that continues the copy that C has of B: n MAC addresses from `first` on. */
static int forge(size_t from, unsigned first, unsigned n, uint32_t moves)
{
    const struct table *t = overlay_table(bindings_overlay(of(C), &net), &w.nodes[B].id);
    struct bindings_delta d = {
        net, w.nodes[B].id, t->run, t->version, t->version + n, t->version + n};
    struct buf body = BUF_INIT;
    delta_encode(&body, &d);
    for (unsigned i = 0; i < n; i++)
        delta_entry_encode(
            &body, &(struct delta_entry){
                       .version = d.base + 1 + i, .moves = moves, .mac = mac_n(first + i)});
    int r = inject(from, C, MESSAGE_BINDINGS, &body);
    buf_done(&body);
    return r;
}

static void a_malicious_node_fills_only_its_own_quota(void **state)
{
    enum { PAGE = 1024 };
    (void)state;
    assert_int_equal(forge(A, 0, 1, 1), 0); /* only the origin pushes */
    assert_int_equal(forge(D, 0, 1, 1), 0);
    assert_int_equal(forge(B, 0, 2 * PAGE, 1), -ERR_SYNTAX);
    assert_int_equal(status(C).all.macs, 0);
    for (unsigned i = 0; i <= BINDINGS_COPY_MAX; i += PAGE)
        assert_int_equal(forge(B, i, PAGE, 1), 0);
    assert_int_equal(status(C).all.macs, BINDINGS_COPY_MAX);
    assert_int_equal(bindings_stats(of(C)).over_limit, PAGE);
    seen(A, 1 << 20, NULL);
    assert_int_equal(where(C, 1 << 20, NULL), A);
}

static void a_counter_that_cannot_grow_is_a_duplicate(void **state)
{
    (void)state;
    assert_int_equal(forge(B, 1, 1, UINT32_MAX), 0);
    assert_int_equal(learn(C, 1, NULL), -ERR_BUSY);
    assert_true(found(C, 1, NULL).duplicate);
    members(C, &net, 1);
    assert_true(found(C, 1, NULL).local);
}

static void malformed_deltas_are_refused_whole(void **state)
{
    const struct bindings_delta good = {
        net, w.nodes[B].id, .run = 1, .base = 1, .to = 5, .head = 5};
    const struct delta_entry entry = {.version = 3, .mac = mac_n(1), .ip = *IP6(1)};
    struct bindings_delta d[9], decoded;
    struct delta_entry x[9];
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(d); i++) {
        d[i] = good;
        x[i] = entry;
    }
    d[1].run = 0;
    d[2].base = 0;
    d[3].head = 4;
    x[4].version = 1;
    x[5].version = 6;
    x[6].state = ADVERT_STATES;
    x[7].mac.b[0] = 1;
    x[8].ip.family = 5;
    for (size_t i = 0; i < ARRAY_LEN(d); i++) {
        struct buf b = BUF_INIT;
        delta_encode(&b, &d[i]);
        delta_entry_encode(&b, &x[i]);
        assert_int_equal(inject(B, C, MESSAGE_BINDINGS, &b), i == 0 ? 0 : -ERR_SYNTAX);
        while (b.n-- > 0)
            assert_true(b.n == DELTA_HEAD_BYTES || delta_decode(b.p, b.n, &decoded) < 0);
        buf_done(&b);
    }
    assert_int_equal(inject(B, C, MESSAGE_BINDINGS_PULL, &BUF_INIT), -ERR_SYNTAX);
    assert_int_equal(inject(B, C, MESSAGE_BINDINGS_THAW, &BUF_INIT), -ERR_SYNTAX);
}

static void pulls_are_answered_at_a_limited_rate(void **state)
{
    struct buf b = BUF_INIT;
    unsigned served = 0;
    (void)state;
    delta_pull_encode(&b, &(struct delta_pull){net, w.nodes[A].id, .request = 1});
    while (served < 100000 && inject(B, A, MESSAGE_BINDINGS_PULL, &b) == 0)
        served++;
    assert_in_range(served, 100, 20000);
    assert_int_equal(inject(C, A, MESSAGE_BINDINGS_PULL, &b), 0);
    buf_done(&b);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, start, stop)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(a_move_takes_one_hop_and_brings_its_ip_addresses),
        TEST(repeats_and_port_changes_send_nothing),
        TEST(a_tie_goes_to_the_lower_id_until_the_next_frame),
        TEST(an_ip_address_moves_between_mac_addresses),
        TEST(withdrawals_are_reported_only_for_what_was_reported),
        TEST(a_duplicate_is_frozen_until_its_time_is_up),
        TEST(a_duplicate_ends_when_the_winner_is_withdrawn),
        TEST(any_node_thaws_a_duplicate),
        TEST(two_guests_of_one_node_are_a_duplicate_too),
        TEST(slow_moves_are_no_duplicate),
        TEST(ten_thousand_addresses_come_and_go_in_pages),
        TEST(a_lost_push_is_noticed_by_a_repeat_or_the_fact),
        TEST(another_overlay_in_the_bucket_costs_one_pull),
        TEST(bindings_outlive_their_agent_and_are_relayed),
        TEST(a_restart_changes_only_what_changed_meanwhile),
        TEST(a_restarted_node_still_beats_a_dead_one),
        TEST(nodes_that_restart_together_do_not_wait_for_each_other),
        TEST(bindings_go_with_their_node),
        TEST(a_node_advertises_only_so_many_valid_addresses),
        TEST(a_malicious_node_fills_only_its_own_quota),
        TEST(a_counter_that_cannot_grow_is_a_duplicate),
        TEST(malformed_deltas_are_refused_whole),
        TEST(pulls_are_answered_at_a_limited_rate),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
