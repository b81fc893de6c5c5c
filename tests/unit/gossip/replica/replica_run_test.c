/* A newcomer checks one signature for a run of its sponsor's, and still takes no forged change. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "replica_lab.h"

enum { SPONSOR, OTHER, NEWCOMER, NODES };
enum { EACH = 60, ALL = 2 * EACH, MIDDLE = EACH / 2 };

/* Two members have taken turns; the newcomer has heard nothing yet. */
static struct lab *cluster(uint64_t seed)
{
    struct lab *l = lab_new(NODES, seed);
    l->node[NEWCOMER].deaf = true;
    l->node[NEWCOMER].sponsor = &l->node[SPONSOR].id;
    for (unsigned i = 0; i < ALL; i++) {
        lab_make(l, i % 2, 1);
        lab_run(l, 2);
    }
    assert_true(lab_converges(l, 5000));
    lab_run(l, 1000);
    l->node[NEWCOMER].deaf = false;
    return l;
}

/* A change of OTHER as a node has stored it; NULL: it has not. */
static struct buf *stored(const struct lab *l, unsigned node, uint64_t seq)
{
    for (size_t i = 0; i < l->node[node].history.n; i++) {
        struct lab_record *x = l->node[node].history.v[i];
        if (x->ref.seq == seq && ID_EQ(&x->ref.origin, &l->node[OTHER].id))
            return &x->bytes;
    }
    return NULL;
}

/* The sponsor rewrites these changes of OTHER, and keeps their hash chain whole. */
static void forge(struct lab *l, uint64_t from, uint64_t to)
{
    change_id id = {0}, prev;
    for (uint64_t seq = from; seq <= to; seq++) {
        struct buf *b = stored(l, SPONSOR, seq);
        struct change *c;
        assert_int_equal(change_decode(b->p, b->n, &c, NULL), 0);
        if (seq == from)
            c->hlc++;
        else
            c->prev = id;
        buf_clear(b);
        change_encode(c, b);
        assert_int_equal(change_ids(b->p, b->n, &id, &prev), 0);
        change_free(c);
    }
}

static void spoil_signature(struct buf *b)
{
    struct change *c;
    assert_int_equal(change_decode(b->p, b->n, &c, NULL), 0);
    c->signature[0] ^= 1;
    buf_clear(b);
    change_encode(c, b);
    change_free(c);
}

static void a_run_costs_one_signature_whoever_is_heard_first(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 8; seed++) {
        struct lab *l = cluster(seed);
        assert_true(lab_converges(l, 5000));
        assert_int_equal(lab_count(l, NEWCOMER), ALL);
        assert_in_range(lab_stats(l, NEWCOMER).signatures, 2, 4);
        lab_free(l);
    }
}

static void a_sponsor_forges_nothing(void **state)
{
    static const uint64_t ranges[][2] = {
        {1, 1}, {MIDDLE, MIDDLE}, {MIDDLE, EACH - 1}, {MIDDLE, EACH}, {EACH, EACH}, {1, EACH}};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(ranges); i++) {
        struct lab *l = cluster(i);
        uint64_t first = ranges[i][0];
        forge(l, first, ranges[i][1]);
        assert_true(lab_converges(l, 60000)); /* through the honest member */
        assert_true(lab_stats(l, NEWCOMER).dropped_forged > 0);
        for (uint64_t seq = 1; seq <= EACH; seq++)
            assert_memory_equal(
                stored(l, NEWCOMER, seq)->p, stored(l, OTHER, seq)->p, stored(l, OTHER, seq)->n);
        lab_free(l);
    }
}

static void no_other_member_is_relied_on_for_a_signature(void **state)
{
    (void)state;
    struct lab *l = cluster(1);
    l->node[SPONSOR].deaf = true;
    spoil_signature(stored(l, OTHER, MIDDLE));
    lab_run(l, 20000);
    assert_non_null(stored(l, NEWCOMER, MIDDLE - 1));
    assert_null(stored(l, NEWCOMER, MIDDLE));
    lab_free(l);
}

static void an_established_node_checks_every_signature(void **state)
{
    (void)state;
    struct lab *l = cluster(1);
    l->node[NEWCOMER].sponsor = NULL;
    assert_true(lab_converges(l, 5000));
    assert_int_equal(lab_stats(l, NEWCOMER).signatures, ALL);
    lab_free(l);
}

static void a_silent_sponsor_is_replaced(void **state)
{
    (void)state;
    struct lab *l = cluster(1);
    l->node[SPONSOR].silent_pulls = true;
    assert_true(lab_converges(l, 3 * PULL_TIMEOUT_STREAM_MS));
    assert_int_equal(lab_stats(l, NEWCOMER).signatures, ALL);
    lab_free(l);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_run_costs_one_signature_whoever_is_heard_first),
        cmocka_unit_test(a_sponsor_forges_nothing),
        cmocka_unit_test(no_other_member_is_relied_on_for_a_signature),
        cmocka_unit_test(an_established_node_checks_every_signature),
        cmocka_unit_test(a_silent_sponsor_is_replaced),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
