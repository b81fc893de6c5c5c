/* forward_test.c: learning, flooding, ageing, and what keeps one guest from costing the others. */
#include "trio.h"

static int begin(void **state)
{
    (void)state;
    trio_open((struct style){MEMIF}, (struct style){SPLIT});
    return 0;
}

static int end(void **state)
{
    (void)state;
    trio_close();
    return 0;
}

static void floods_until_it_has_learned(void **state)
{
    (void)state;
    passes(&a, &b, 60);
    assert_int_equal(drain(&c), 1);
    passes(&b, &a, 70);
    passes(&a, &b, 80);
    assert_int_equal(drain(&a) + drain(&b) + drain(&c), 0);
    assert_int_equal(a.counters.rx_packets, 2);
    assert_int_equal(a.counters.rx_bytes, 140);
    assert_int_equal(b.counters.tx_bytes, 140);
    assert_int_equal(a.counters.tx_bytes, 70);
}

static void a_mixed_batch_keeps_its_order(void **state)
{
    static const uint8_t to[] = {2, 0xff, 3, 2, 1, 9, 3, 0xff, 2};
    (void)state;
    introduce(&b);
    introduce(&c);
    for (unsigned i = 0; i < sizeof(to); i++)
        queue(&a, to[i], 60, i);
    forward(&a);
    for (unsigned i = 0; i < sizeof(to); i++) {
        if (to[i] == 2 || to[i] > 3)
            expect(&b, 1, to[i], 60, i);
        if (to[i] >= 3)
            expect(&c, 1, to[i], 60, i);
    }
    assert_int_equal(drain(&a) + drain(&b) + drain(&c), 0);
}

/* b's frames are in pieces in the second round, so they cannot wait, and take a's with them. */
static void mixed_batches_wait_for_the_flush(void **state)
{
    (void)state;
    introduce(&a);
    introduce(&b);
    introduce(&c);
    for (unsigned round = 0; round < 2; round++) {
        b.is.piece = round ? 50 : 0;
        for (unsigned i = 0; i < 20; i++) {
            queue(&a, i % 2 ? 2 : 3, 60, i);
            queue(&b, i % 2 ? 1 : 3, 120, i);
        }
        uint64_t before = c.counters.tx_packets;
        assert_int_equal(forwarder_turn(&sw, a.port, now), TURN_FORWARDED);
        assert_int_equal(forwarder_turn(&sw, b.port, now), TURN_FORWARDED);
        assert_int_equal(c.counters.tx_packets - before, round ? 20 : 0);
        forwarder_flush(&sw);
        for (unsigned i = 0; i < 20; i++)
            expect(i % 2 ? &b : &c, 1, i % 2 ? 2 : 3, 60, i);
        for (unsigned i = 0; i < 20; i++)
            expect(i % 2 ? &a : &c, 2, i % 2 ? 1 : 3, 120, i);
        assert_int_equal(drain(&a) + drain(&b) + drain(&c), 0);
    }
}

static void a_full_outbox_is_sent_in_order(void **state)
{
    (void)state;
    introduce(&c);
    for (unsigned i = 0; i < 50; i++) {
        queue(&a, i ? 3 : 0xff, 60, i);
        queue(&b, i ? 3 : 0xff, 60, i);
    }
    forwarder_turn(&sw, a.port, now);
    forwarder_turn(&sw, b.port, now);
    forwarder_flush(&sw);
    for (unsigned i = 0; i < SLOTS; i++)
        expect(&c, i < 50 ? 1 : 2, i % 50 ? 3 : 0xff, 60, i % 50);
    assert_int_equal(c.counters.tx_dropped, 100 - SLOTS);
}

static void two_forwarders_share_the_table_and_age_it_once(void **state)
{
    static struct forwarder second;
    (void)state;
    forwarder_init_beside(&second, &sw, 1);
    forwarder_stop(&sw, b.port);
    b.port->owner = 1;
    forwarder_start(&sw, b.port);
    for (unsigned i = 0; i < sw.running.n; i++)
        forwarder_start(&second, sw.running.v[i]);
    assert_true(sw.owned.n == 2 && second.owned.n == 1);
    introduce(&a);
    for (unsigned s = 1; s <= 320; s++) {
        forwarder_tick(&sw, now += SECOND);
        forwarder_tick(&second, now);
        queue(&b, 1, 60, 0);
        forwarder_turn(&second, b.port, now);
        forwarder_flush(&second);
        assert_int_equal(drain(&a), 1);
        assert_int_equal(drain(&c), s > 300 * 17 / 16);
    }
    forwarder_done(&second);
}

static void an_address_moves_and_ages(void **state)
{
    (void)state;
    introduce(&b);
    driver_send(&c, 0, frame_fill(sent, 60, 2, 2, 0), 60, NULL);
    forward(&c);
    for (unsigned s = 1; s <= 320; s++) {
        forwarder_tick(&sw, now += SECOND);
        queue(&a, 2, 60, 0);
        forward(&a);
        assert_int_equal(drain(&c), 1);
        assert_int_equal(drain(&b), s > 300 * 17 / 16);
    }
    assert_int_equal(sw.fdb.index->held[1], 1);
    assert_int_equal(sw.fdb.index->held[2] + sw.fdb.index->held[3], 0);
}

static void malformed_frames_are_dropped(void **state)
{
    (void)state;
    queue(&a, 0xff, 13, 0);
    queue(&a, 0xff, FRAME_BYTES_MAX + 1, 0);
    sent[6] = 3; /* from a group */
    driver_send(&a, 0, sent, 60, NULL);
    memset(sent + 6, 0, 6);
    driver_send(&a, 0, sent, 60, NULL);
    passes(&a, &b, 14);
    assert_int_equal(a.counters.rx_dropped, 4);
}

/* Offers a full ring every 10 us for a tenth of a second; returns how many frames were taken. */
static uint64_t blast(uint8_t to)
{
    frame_fill(sent, 60, 1, to, 0);
    for (int64_t until = now + SECOND / 10; now < until; now += 10000) {
        while (driver_send(&a, 0, sent, 60, NULL))
            ;
        forward(&a);
        drain(&c);
    }
    return a.counters.rx_packets;
}

static void a_flood_is_capped_and_served_less_often(void **state)
{
    (void)state;
    assert_in_range(blast(0xff), 25000, 35000);
    assert_in_range(c.counters.tx_packets, 3980, 4010); /* the burst, and 20 each millisecond */
    passes(&b, &c, 60);
}

static void a_receiver_that_stalls_loses_frames_and_nobody_waits(void **state)
{
    (void)state;
    introduce(&b);
    uint64_t taken = blast(2);
    assert_in_range(taken, 25000, 35000);
    assert_int_equal(b.counters.tx_dropped, taken - SLOTS);
    assert_int_equal(drain(&b), SLOTS);
}

static void mixed_batches_that_reach_nobody_are_served_less_often(void **state)
{
    (void)state;
    introduce(&b);
    introduce(&c);
    for (int64_t until = now + SECOND / 10; now < until; now += 10000) {
        for (uint8_t i = 0; driver_send(&a, 0, frame_fill(sent, 60, 1, 2 + i % 2, 0), 60, NULL);
             i++)
            ;
        forward(&a);
    }
    assert_in_range(a.counters.rx_packets, 25000, 35000);
}

static void frames_that_arrive_are_never_throttled(void **state)
{
    (void)state;
    introduce(&c);
    assert_int_equal(blast(3), 10000 * SLOTS);
}

static void invented_addresses_displace_nobody_elses(void **state)
{
    struct fdb_row rows[1000];
    uint32_t cursor = 0;
    unsigned known = 0, listed = 0;
    (void)state;
    for (uint64_t i = 1; i <= 1000000; i++) {
        fdb_learn(&sw.fdb, i << 16 | 2, 1);
        if (i % 20 == 0)
            fdb_learn(&sw.fdb, i << 16 | 6, 2);
    }
    fdb_move_here(&sw.fdb);
    for (uint64_t i = 20; i <= 1000000; i += 20)
        known += fdb_lookup(&sw.fdb, i << 16 | 6) == 2;
    assert_in_range(known, 49990, 50000);
    fdb_forget_port(&sw.fdb, 1);
    for (size_t n; (n = fdb_list(&sw.fdb, &cursor, rows, ARRAY_LEN(rows)));)
        for (; n--; listed++)
            assert_true(rows[n].port == 2 && rows[n].mac[0] == 6);
    assert_int_equal(listed, known);
}

/* The table is searched in one way while it is small, and in another later. */
static void a_batch_is_resolved_alike_in_a_table_of_any_size(void **state)
{
    (void)state;
    for (uint64_t i = 1; i <= 100000; i++) {
        uint64_t mac = i << 16 | 2, earlier = (i + 1) / 2 << 16 | 2;
        struct fdb_query v[] = {
            {mac, mac}, {earlier, mac}, {mac + 4, mac}, {0, mac}, {mac, 0}, {mac, mac + 1}};
        uint8_t port = (uint8_t)(i % 3 + 1), to[ARRAY_LEN(v)];
        fdb_resolve(&sw.fdb, v, ARRAY_LEN(v), port, to);
        uint8_t at = fdb_lookup(&sw.fdb, mac), earlier_at = fdb_lookup(&sw.fdb, earlier);
        assert_true(i > 20000 || (at == port && earlier_at == (i + 1) / 2 % 3 + 1));
        assert_memory_equal(
            to, ((uint8_t[]){at, earlier_at, 0, 0, FDB_BAD_SOURCE, FDB_BAD_SOURCE}), sizeof(to));
    }
}

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(floods_until_it_has_learned),
        TEST(a_mixed_batch_keeps_its_order),
        TEST(mixed_batches_wait_for_the_flush),
        TEST(a_full_outbox_is_sent_in_order),
        TEST(two_forwarders_share_the_table_and_age_it_once),
        TEST(an_address_moves_and_ages),
        TEST(malformed_frames_are_dropped),
        TEST(a_flood_is_capped_and_served_less_often),
        TEST(a_receiver_that_stalls_loses_frames_and_nobody_waits),
        TEST(mixed_batches_that_reach_nobody_are_served_less_often),
        TEST(frames_that_arrive_are_never_throttled),
        TEST(invented_addresses_displace_nobody_elses),
        TEST(a_batch_is_resolved_alike_in_a_table_of_any_size),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
