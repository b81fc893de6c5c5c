/* One node's key and stream on two hosts: its changes part, and everybody is to know where. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "gossip/exchange.h"
#include "replica_lab.h"

enum { N1, N2, N3 };

/* n3 makes two changes under one number; n1 has one of them, n2 the other. */
static void two_changes_under_one_number_are_told_of(void **state)
{
    (void)state;
    struct lab *l = lab_new(3, 31);
    struct change *one = lab_change(l, N3, 1), *two = lab_change(l, N3, 2);
    l->node[N3].deaf = true;
    l->probes = false;
    lab_store(l, N1, one);
    lab_store(l, N2, two);
    l->probes = true;
    lab_run(l, 10000);
    assert_int_equal(l->node[N1].clones, 1);
    assert_int_equal(l->node[N2].clones, 1);
    assert_true(lab_is_equal(l)); /* they agree that it forked */
    size_t sent = l->datagrams + l->stream_messages;
    lab_run(l, 600 * 1000);
    assert_int_equal(l->datagrams + l->stream_messages, sent);
    l->node[N3].seq = 1;
    l->node[N3].prev = one->id;
    struct change *after = lab_change(l, N3, 1);
    assert_int_equal(lab_give_change(l, N1, N2, after), 0);
    lab_run(l, 100);
    assert_int_equal(lab_count(l, N1), 1); /* it takes no more */
    change_free(one);
    change_free(two);
    change_free(after);
    lab_free(l);
}

/* One branch goes on: whoever has the other sees a change that does not follow. */
static void a_branch_that_went_on_is_told_of(void **state)
{
    (void)state;
    struct lab *l = lab_new(4, 32);
    struct change *one = lab_change(l, N3, 1), *two[3];
    l->probes = false;
    lab_make_unheard(l, N3, two, 3);
    lab_store(l, N1, one);
    for (int i = 0; i < 3; i++)
        lab_store(l, N2, two[i]);
    l->probes = true;
    lab_run(l, 20000);
    assert_int_equal(l->node[N1].clones, 1);
    assert_true(l->node[N2].clones <= 1);
    assert_int_equal(lab_stats(l, N1).dropped_forged, 0);
    assert_true(lab_is_equal(l));
    change_free(one);
    lab_free_changes(two, 3);
    lab_free(l);
}

/* The number is not that of the last changes, which are compared first. */
static void where_long_branches_part_is_found(void **state)
{
    enum { SHARED = 5, ONE = 40 };
    static const size_t two[] = {40, 1, 7, 41, 300};
    (void)state;
    for (size_t k = 0; k < sizeof(two) / sizeof(two[0]); k++) {
        struct lab *l = lab_new(4, 33 + k);
        struct change *shared[SHARED], *a[ONE], *b[300];
        l->probes = false;
        lab_make_unheard(l, N3, shared, SHARED);
        lab_make_unheard(l, N3, a, ONE);
        l->node[N3].seq = SHARED;
        l->node[N3].prev = shared[SHARED - 1]->id;
        lab_make_unheard(l, N3, b, two[k]);
        for (size_t i = 0; i < SHARED; i++) {
            lab_store(l, N1, shared[i]);
            lab_store(l, N2, shared[i]);
        }
        for (size_t i = 0; i < ONE; i++)
            lab_store(l, N1, a[i]);
        for (size_t i = 0; i < two[k]; i++)
            lab_store(l, N2, b[i]);
        l->probes = true;
        lab_run(l, 20000);
        for (unsigned n = N1; n <= N2; n++)
            assert_int_equal(
                replica_forked(l->node[n].replica, &l->node[N3].id, a[0]->stream), SHARED + 1);
        assert_true(lab_is_equal(l));
        lab_free_changes(shared, SHARED);
        lab_free_changes(a, ONE);
        lab_free_changes(b, two[k]);
        lab_free(l);
    }
}

/* n3 makes n changes behind number `from` of a branch. */
static void branch_off(
    struct lab *l, struct change **branch, size_t from, struct change **ret, size_t n)
{
    l->node[N3].seq = from;
    l->node[N3].prev = from ? branch[from - 1]->id : (change_id){{0}};
    lab_make_unheard(l, N3, ret, n);
}

/* The key ran on several hosts. Who has two of the branches knows where these part; what counts
 * after the removal is what all of them share. */
static void the_first_of_several_forks_is_found_by_all(void **state)
{
    enum { LONG = 40, SHORT = 12, NODES = 9 };
    /* Where the second branch leaves the first one, and the third one the first. */
    static const size_t parts[][2] = {{20, 5}, {5, 20}, {20, 0}, {7, 7}, {30, 29}, {1, 39}};
    (void)state;
    for (size_t k = 0; k < 2 * sizeof(parts) / sizeof(parts[0]); k++) {
        const size_t *at = parts[k / 2], first = at[0] < at[1] ? at[0] : at[1];
        struct lab *l = lab_new(NODES, 40 + k);
        struct change *a[LONG], *b[SHORT], *d[SHORT];
        l->probes = false;
        branch_off(l, NULL, 0, a, LONG);
        branch_off(l, a, at[0], b, SHORT);
        branch_off(l, a, at[1], d, SHORT);
        for (unsigned n = 0; n < NODES; n++) {
            size_t shared = n % 3 == 0 ? LONG : at[n % 3 - 1];
            for (size_t i = 0; n != N3 && i < shared; i++)
                lab_store(l, n, a[i]);
            for (size_t i = 0; n != N3 && n % 3 && i < SHORT; i++)
                lab_store(l, n, n % 3 == 1 ? b[i] : d[i]);
            l->node[n].deaf |= k % 2 && n % 3 == 2; /* the third branch is heard of later */
        }
        l->probes = true;
        l->loss_permille = 100;
        lab_run(l, 20000);
        for (unsigned n = 0; n < NODES; n++)
            l->node[n].deaf = n == N3;
        lab_run(l, 90000);
        for (unsigned n = 0; n < NODES; n++)
            if (n != N3)
                assert_int_equal(
                    replica_forked(l->node[n].replica, &l->node[N3].id, LAB_STREAM), first + 1);
        assert_true(lab_is_equal(l));
        size_t sent = l->datagrams + l->stream_messages;
        lab_run(l, 600 * 1000);
        assert_int_equal(l->datagrams + l->stream_messages, sent);
        lab_free_changes(a, LONG);
        lab_free_changes(b, SHORT);
        lab_free_changes(d, SHORT);
        lab_free(l);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(two_changes_under_one_number_are_told_of),
        cmocka_unit_test(a_branch_that_went_on_is_told_of),
        cmocka_unit_test(where_long_branches_part_is_found),
        cmocka_unit_test(the_first_of_several_forks_is_found_by_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
