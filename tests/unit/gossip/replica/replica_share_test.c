/* One member makes changes without end: the others take its share, and go on with each other. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <string.h>

#include <cmocka.h>

#include "replica_lab.h"

enum { N1, N2, FLOODER, N4 };
enum { SHARE = 8192, CHANGE = 600 /* at most, of one operation */, MANY = 60 };

static size_t count_of(const struct lab *l, unsigned node, unsigned origin, uint64_t stream)
{
    size_t n = 0;
    for (size_t i = 0; i < l->node[node].history.n; i++) {
        const struct change_ref *c = &l->node[node].history.v[i]->ref;
        n += ID_EQ(&c->origin, &l->node[origin].id) && (stream == 0 || c->stream == stream);
    }
    return n;
}

static size_t sent(const struct lab *l)
{
    return l->datagrams + l->stream_messages;
}

/* What n1, which founded the cluster, has of each stream is what counts. */
static void remove_flooder(struct lab *l)
{
    size_t first = count_of(l, N1, FLOODER, LAB_STREAM), all = count_of(l, N1, FLOODER, 0);
    for (unsigned i = 0; i < l->n; i++) {
        l->node[i].removed[FLOODER] = true;
        l->node[i].limit[FLOODER] = first;
        l->node[i].limit_second[FLOODER] = all - first;
    }
    lab_members(l);
    lab_run(l, 20000);
}

/* Whether a node has every change that n1 has. */
static void has_all(const struct lab *l, unsigned node)
{
    for (size_t i = 0; i < l->node[N1].history.n; i++) {
        const struct change_ref *c = &l->node[N1].history.v[i]->ref;
        size_t k = 0;
        while (k < l->node[node].history.n && !ID_EQ(&l->node[node].history.v[k]->ref.id, &c->id))
            k++;
        assert_true(k < l->node[node].history.n);
    }
}

static void a_flood_stops_at_its_share_and_others_go_on(void **state)
{
    (void)state;
    struct lab *l = lab_new(4, 51);
    l->share = SHARE;
    for (int i = 0; i < MANY; i++) {
        lab_make(l, FLOODER, 1);
        lab_run(l, 5);
    }
    lab_run(l, 30000);
    size_t taken = count_of(l, N1, FLOODER, 0);
    assert_in_range(taken, SHARE / CHANGE, MANY - 1);
    assert_in_range(l->node[N1].bytes[FLOODER], SHARE, SHARE + CHANGE);
    assert_int_equal(count_of(l, N2, FLOODER, 0), taken);
    assert_int_equal(count_of(l, N4, FLOODER, 0), taken);
    assert_int_equal(lab_stats(l, N1).goals, 0);
    for (int i = 0; i < MANY; i++)
        lab_make(l, N2, 1);
    lab_run(l, 2000);
    assert_int_equal(count_of(l, N1, N2, 0), taken); /* everybody has a share */
    lab_make(l, N1, 1);
    lab_run(l, 2000);
    assert_int_equal(count_of(l, N4, N1, 0), 1);
    lab_restart(l, N4);
    lab_make(l, FLOODER, 1);
    lab_run(l, 5000);
    assert_int_equal(count_of(l, N4, FLOODER, 0), taken);
    lab_free(l);
}

/* The flooder runs: it has more than all others, and says so on every probe. */
static void nobody_asks_for_more_than_the_share(void **state)
{
    (void)state;
    struct lab *l = lab_new(3, 52);
    l->share = SHARE;
    for (int i = 0; i < MANY; i++)
        lab_make(l, FLOODER, 1);
    lab_run(l, 300 * 1000);
    assert_in_range(count_of(l, N1, FLOODER, 0), 1, MANY - 1);
    size_t before = sent(l), pulls = lab_stats(l, N1).pulls_out;
    lab_run(l, 600 * 1000);
    assert_int_equal(lab_stats(l, N1).pulls_out, pulls);
    assert_in_range(sent(l) - before, 0, 3 * 2 * 2 * 11); /* a comparison a minute, of each pair */
    lab_free(l);
}

/* n4 is of a version that takes everything: it differs for good, and disturbs nobody. */
static void who_takes_everything_is_no_burden(void **state)
{
    (void)state;
    struct lab *l = lab_new(4, 58);
    l->share = SHARE;
    l->node[N4].takes_all = true;
    for (int i = 0; i < MANY; i++)
        lab_make(l, FLOODER, 1);
    lab_run(l, 5000);
    l->node[FLOODER].deaf = true;
    lab_run(l, 300 * 1000);
    assert_int_equal(count_of(l, N4, FLOODER, 0), MANY);
    assert_in_range(count_of(l, N1, FLOODER, 0), 1, MANY - 1);
    size_t before = sent(l), pulls = lab_stats(l, N1).pulls_out;
    lab_run(l, 600 * 1000);
    assert_int_equal(lab_stats(l, N1).pulls_out, pulls);
    assert_in_range(sent(l) - before, 0, 2 * 2 * 3 * 11);
    lab_make(l, N4, 1);
    lab_make(l, N2, 1);
    lab_run(l, 1000);
    assert_int_equal(count_of(l, N1, N4, 0), 1);
    assert_int_equal(count_of(l, N4, N2, 0), 1);
    remove_flooder(l);
    assert_true(lab_is_equal(l));
    has_all(l, N2);
    lab_free(l);
}

/* n1 heard one stream of the flooder first, n2 another one. */
static struct lab *two_that_stopped_elsewhere(
    uint64_t seed, struct change **first, struct change **second)
{
    struct lab *l = lab_new(4, seed);
    l->share = SHARE;
    l->probes = false;
    lab_make_unheard(l, FLOODER, first, MANY);
    l->node[FLOODER].stream = 1;
    l->node[FLOODER].seq = 0;
    l->node[FLOODER].prev = (change_id){{0}};
    lab_make_unheard(l, FLOODER, second, MANY);
    for (int i = 0; i < MANY; i++)
        lab_give_change(l, N1, N2, first[i]), lab_give_change(l, N2, N1, second[i]);
    lab_run(l, 1000);
    l->probes = true;
    return l;
}

static void who_stopped_elsewhere_is_in_sync_and_silent(void **state)
{
    (void)state;
    struct change *first[MANY], *second[MANY];
    struct lab *l = two_that_stopped_elsewhere(53, first, second);
    lab_run(l, 20000);
    assert_true(lab_is_equal(l));
    assert_int_equal(count_of(l, N1, FLOODER, 1), 0);
    assert_int_equal(count_of(l, N2, FLOODER, LAB_STREAM), 0);
    assert_true(replica_in_sync(l->node[N1].replica, &l->node[N2].id));
    assert_int_equal(l->node[N1].clones + l->node[N2].clones, 0);
    size_t before = sent(l);
    lab_run(l, 600 * 1000);
    assert_int_equal(sent(l), before);
    lab_make(l, N1, 1);
    lab_run(l, 1000);
    assert_int_equal(count_of(l, N2, N1, 0), 1);
    before = sent(l);
    lab_run(l, 600 * 1000);
    assert_int_equal(sent(l), before);
    remove_flooder(l);
    assert_true(lab_is_equal(l));
    has_all(l, N2);
    has_all(l, N4);
    lab_free_changes(first, MANY);
    lab_free_changes(second, MANY);
    lab_free(l);
}

/* The last changes that were taken are of two branches: that is known before the removal. */
static void a_fork_at_the_share_is_found(void **state)
{
    static const unsigned ops[][2] = {{1, 2}, {2, 1}, {30, 1}, {1, 30}};
    (void)state;
    for (size_t k = 0; k < sizeof(ops) / sizeof(ops[0]); k++) {
        struct lab *l = lab_new(4, 54 + k);
        struct change *shared[10], *branch[2][MANY];
        l->share = SHARE;
        l->probes = false;
        lab_make_unheard(l, FLOODER, shared, 10);
        for (int b = 0; b < 2; b++) {
            l->node[FLOODER].seq = 10;
            l->node[FLOODER].prev = shared[9]->id;
            for (int i = 0; i < MANY; i++) {
                branch[b][i] = lab_change(l, FLOODER, ops[k][b]);
                l->node[FLOODER].seq = branch[b][i]->seq;
                l->node[FLOODER].prev = branch[b][i]->id;
            }
        }
        for (unsigned n = N1; n <= N2; n++) {
            for (int i = 0; i < 10; i++)
                lab_give_change(l, n, N4, shared[i]);
            for (int i = 0; i < MANY; i++)
                lab_give_change(l, n, N4, branch[n][i]);
        }
        lab_run(l, 1000);
        l->probes = true;
        lab_run(l, 30000);
        for (unsigned n = N1; n <= N2; n++)
            assert_int_equal(
                replica_forked(l->node[n].replica, &l->node[FLOODER].id, LAB_STREAM), 11);
        assert_true(lab_is_equal(l));
        lab_free_changes(shared, 10);
        lab_free_changes(branch[0], MANY);
        lab_free_changes(branch[1], MANY);
        lab_free(l);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_flood_stops_at_its_share_and_others_go_on),
        cmocka_unit_test(nobody_asks_for_more_than_the_share),
        cmocka_unit_test(who_takes_everything_is_no_burden),
        cmocka_unit_test(who_stopped_elsewhere_is_in_sync_and_silent),
        cmocka_unit_test(a_fork_at_the_share_is_found),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
