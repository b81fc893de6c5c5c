/* replica_checkpoint_test.c: streams whose beginning is collected. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "intent/history/checkpoint.h"
#include "replica_lab.h"

enum { N1, N2, N3, CHANGES = 8, COLLECTED = 5 };

struct story {
    struct lab *l;
    struct change *c[CHANGES];
    struct checkpoint k;
};

/* n1 has the first `stored` changes of n3, and has collected five. */
static void story_open(struct story *s, size_t stored)
{
    *s = (struct story){.l = lab_new(3, 41)};
    s->l->node[N2].deaf = s->l->node[N3].deaf = true;
    lab_make_unheard(s->l, N3, s->c, CHANGES);
    for (size_t i = 0; i < stored; i++)
        lab_store(s->l, N1, s->c[i]);
    const struct change *last = s->c[COLLECTED - 1];
    checkpoint_set(
        &s->k, &(struct head){{last->origin, last->stream, last->seq}, last->id, last->hlc});
    lab_collect(s->l, N1, &s->k);
    lab_run(s->l, 1000);
    s->l->node[N2].deaf = false;
}

static void story_close(struct story *s)
{
    lab_free_changes(s->c, CHANGES);
    lab_free(s->l);
    checkpoint_done(&s->k);
}

static void collecting_leaves_the_fingerprint(void **state)
{
    (void)state;
    struct story s;
    story_open(&s, CHANGES);
    for (size_t i = 0; i < CHANGES; i++)
        lab_store(s.l, N2, s.c[i]);
    assert_true(lab_is_equal(s.l));
    lab_restart(s.l, N1);
    assert_true(lab_is_equal(s.l));
    story_close(&s);
}

/* Comparing has brought nothing for minutes, and has become rare. */
static void the_rest_is_pulled_right_after_a_snapshot(void **state)
{
    (void)state;
    struct story s;
    struct gossip_backlog backlog;
    story_open(&s, CHANGES);
    s.l->node[N2].full = true;
    lab_run(s.l, 300000);
    s.l->probes = s.l->node[N2].full = false;
    s.l->node[N1].silent_pulls = true;
    lab_run(s.l, 60000);
    s.l->node[N1].silent_pulls = false;
    lab_collect(s.l, N2, &s.k);
    replica_backlog(s.l->node[N2].replica, &backlog);
    assert_true(backlog.compares && backlog.stored == COLLECTED);
    assert_true(lab_converges(s.l, 1000));
    assert_int_equal(lab_count(s.l, N2), CHANGES - COLLECTED);
    story_close(&s);
}

/* Among many members, the next probe between two of them may be minutes away. */
static void a_comparison_of_equals_ends_without_a_probe(void **state)
{
    (void)state;
    struct story s;
    struct gossip_backlog backlog;
    story_open(&s, COLLECTED);
    s.l->node[N2].full = true;
    lab_run(s.l, 10000);
    s.l->probes = s.l->node[N2].full = false;
    const struct change *last = s.c[CHANGES - 1];
    checkpoint_set(
        &s.k, &(struct head){{last->origin, last->stream, last->seq}, last->id, last->hlc});
    lab_collect(s.l, N1, &s.k);
    lab_collect(s.l, N2, &s.k);
    replica_backlog(s.l->node[N2].replica, &backlog);
    assert_true(backlog.compares);
    lab_run(s.l, 1000);
    replica_backlog(s.l->node[N2].replica, &backlog);
    assert_false(backlog.compares);
    story_close(&s);
}

static void another_head_is_reported_and_stops_nothing(void **state)
{
    (void)state;
    struct story s;
    story_open(&s, COLLECTED);
    for (size_t i = 0; i < COLLECTED - 1; i++)
        lab_store(s.l, N2, s.c[i]);
    s.l->node[N3].seq = COLLECTED - 1;
    s.l->node[N3].prev = s.c[COLLECTED - 2]->id;
    struct change *other = lab_change(s.l, N3, 2);
    lab_store(s.l, N2, other);
    lab_run(s.l, 10000);
    assert_true(s.l->node[N1].clones > 0);
    assert_int_equal(replica_forked(s.l->node[N1].replica, &other->origin, other->stream), 0);
    change_free(other);
    story_close(&s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(collecting_leaves_the_fingerprint),
        cmocka_unit_test(the_rest_is_pulled_right_after_a_snapshot),
        cmocka_unit_test(a_comparison_of_equals_ends_without_a_probe),
        cmocka_unit_test(another_head_is_reported_and_stops_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
