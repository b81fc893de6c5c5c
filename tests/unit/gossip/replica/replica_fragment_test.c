/* A change that comes in several datagrams. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "base/mem.h"
#include "gossip/replica/tree.h"
#include "replica_lab.h"

enum { N1, N2, N3 };

static struct lab *lab;
static struct buf body;
static struct record change; /* N2's; nobody has stored it */
static unsigned fragments;

static int set_up(void **state)
{
    (void)state;
    lab = lab_new(3, 1);
    struct change *c = lab_change(lab, N2, 50);
    body = lab_body(c);
    change_free(c);
    assert_true(record_decode(body.p, body.n, &change));
    change.flags = RECORD_TREE | TREE_LEAF << RECORD_DEPTH_SHIFT;
    fragments = fragments_in(change.n);
    assert_in_range(fragments, 3, 14);
    return 0;
}

static int tear_down(void **state)
{
    (void)state;
    buf_done(&body);
    lab_free(lab);
    return 0;
}

static void give(unsigned from, const struct record *rec, unsigned first, unsigned end)
{
    for (unsigned i = first; i < end; i++) {
        struct buf b = BUF_INIT;
        fragment_encode(&b, rec, i);
        assert_int_equal(lab_give(lab, N1, from, MESSAGE_FRAGMENT, b.p, b.n), 0);
        buf_done(&b);
    }
}

static void begin_other_records(unsigned from, unsigned n)
{
    struct record other = change;
    while (other.seq++ < change.seq + n)
        give(from, &other, 0, 1);
}

static uint64_t taken(void)
{
    return lab_stats(lab, N1).changes_in;
}

static void fragments_come_in_any_order_and_twice(void **state)
{
    (void)state;
    give(N2, &change, 2, fragments);
    give(N2, &change, 1, fragments);
    assert_int_equal(taken(), 0);
    give(N2, &change, 0, 1);
    assert_int_equal(taken(), 1);
}

static void another_member_neither_spoils_nor_displaces_them(void **state)
{
    (void)state;
    static const uint8_t zeros[FRAGMENTED_BYTES_MAX];
    struct record forged = change;
    forged.p = zeros;
    give(N2, &change, 1, fragments);
    give(N3, &forged, 0, 2);
    begin_other_records(N3, 10 * TREE_ASSEMBLIES_MAX);
    give(N2, &change, 0, 1);
    assert_int_equal(taken(), 1);
}

static void a_member_beyond_its_share_loses_its_oldest(void **state)
{
    (void)state;
    give(N2, &change, 1, fragments);
    begin_other_records(N2, TREE_ASSEMBLIES_PEER_MAX);
    give(N2, &change, 0, 1);
    assert_int_equal(taken(), 0);
}

static void a_fragment_that_does_not_fit_its_record_is_refused(void **state)
{
    (void)state;
    static const uint8_t zeros[FRAGMENT_BYTES + 1];
    static const struct {
        size_t total, index, n;
    } bad[] = {
        {FRAGMENTED_BYTES_MAX + 1, 0, FRAGMENT_BYTES},
        {FRAGMENT_BYTES + 1, 0, FRAGMENT_BYTES - 1},
        {FRAGMENT_BYTES + 1, 0, FRAGMENT_BYTES + 1},
        {FRAGMENT_BYTES + 1, 1, 2},
        {FRAGMENT_BYTES + 1, 2, FRAGMENT_BYTES},
        {FRAGMENT_BYTES, 1, 0},
    };
    for (size_t i = 0; i < ARRAY_LEN(bad); i++) {
        struct buf b = BUF_INIT;
        change.n = bad[i].total;
        announce_encode(&b, &change);
        bytes_add_u8(&b, (uint8_t)bad[i].index);
        buf_add(&b, zeros, bad[i].n);
        assert_int_equal(lab_give(lab, N1, N2, MESSAGE_FRAGMENT, b.p, b.n), -ERR_SYNTAX);
        buf_done(&b);
    }
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, set_up, tear_down)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(fragments_come_in_any_order_and_twice),
        TEST(another_member_neither_spoils_nor_displaces_them),
        TEST(a_member_beyond_its_share_loses_its_oldest),
        TEST(a_fragment_that_does_not_fit_its_record_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
