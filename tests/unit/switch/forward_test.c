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
    assert_int_equal(sw.fdb.held[1], 1);
    assert_int_equal(sw.fdb.held[2] + sw.fdb.held[3], 0);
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

int main(void)
{
#define TEST(name) cmocka_unit_test_setup_teardown(name, begin, end)
    const struct CMUnitTest tests[] = {
        TEST(floods_until_it_has_learned),
        TEST(a_mixed_batch_keeps_its_order),
        TEST(an_address_moves_and_ages),
        TEST(malformed_frames_are_dropped),
        TEST(a_flood_is_capped_and_served_less_often),
        TEST(a_receiver_that_stalls_loses_frames_and_nobody_waits),
        TEST(frames_that_arrive_are_never_throttled),
        TEST(invented_addresses_displace_nobody_elses),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
