/* Who is there, told as stories. */
#include "member_cluster.h"

/* --- stories --------------------------------------------------------------- */

/* n3 is cut off, accused, and comes back before the timeout. */
static void a_member_that_was_cut_off_refutes(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    isolate(c, 3, true);
    c->talk = true;
    run_until(c, 11470);
    expect_trace(c, "10.46 n2 ping n3\n"
                    "10.54 n3 ping n2\n"
                    "10.59 n1 ping n3\n"
                    "10.77 n2 ping n3\n"
                    "10.77 n2 ping-req n3 through n1\n"
                    "10.78 n1 ping n3\n"
                    "10.84 n3 ping n2\n"
                    "10.84 n3 ping-req n2 through n1\n"
                    "10.89 n1 ping n3\n"
                    "10.89 n1 ping-req n3 through n2\n"
                    "10.90 n2 ping n3\n"
                    "11.06 n2 ping n3\n"
                    "11.06 n2 ping-req n3 through n1\n"
                    "11.07 n1 ping n3\n"
                    "11.07 n1 nack n2, for n3\n"
                    "11.14 n3 ping n2\n"
                    "11.14 n3 ping-req n2 through n1\n"
                    "11.19 n1 ping n3\n"
                    "11.19 n1 ping-req n3 through n2\n"
                    "11.20 n2 ping n3\n"
                    "11.20 n2 nack n1, for n3\n"
                    "11.38 n1 nack n2, for n3\n"
                    "11.41 n2 ping n1\n"
                    "11.42 n1 ack n2\n"
                    "11.46 n2 n3 is suspect\n"
                    "11.46 n2 ping n3\n");
    c->talk = false;
    run_until(c, 12700);
    expect_trace(c, "11.47 n1 n3 is suspect\n"
                    "11.54 n3 n2 is suspect\n");
    isolate(c, 3, false);
    run_until(c, 20000);
    expect_trace(c, "12.97 n3 hears what is said of it, incarnation 0 -> 1\n"
                    "12.98 n2 n3 is alive\n"
                    "12.98 n1 n3 is alive\n"
                    "12.98 n2 hears what is said of it, incarnation 0 -> 1\n"
                    "12.99 n3 n2 is alive\n"
                    "13.18 n3 n1 is suspect\n"
                    "13.19 n1 hears what is said of it, incarnation 0 -> 1\n"
                    "13.19 n2 n1 is suspect\n"
                    "13.20 n3 n1 is alive\n"
                    "13.20 n2 n1 is alive\n");
    assert_true(agree(c, MEMBER_DEAD));
    cluster_stop(c);
}

/* n1 and n3 do not reach each other, but both reach n2: it is asked, and it says that they live. */
static void one_bad_path_accuses_nobody(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    cut(c, 1, 3, true);
    c->talk = true;
    run_until(c, 11000);
    expect_trace(c, "10.46 n2 ping n3\n"
                    "10.47 n3 ack n2\n"
                    "10.54 n3 ping n2\n"
                    "10.55 n2 ack n3\n"
                    "10.59 n1 ping n3\n"
                    "10.89 n1 ping n3\n"
                    "10.89 n1 ping-req n3 through n2\n"
                    "10.90 n2 ping n3\n"
                    "10.91 n3 ack n2\n"
                    "10.92 n2 ack n1, for n3\n");
    c->talk = false;
    run_until(c, 10 * 60 * 1000);
    expect_trace(c, "");
    cluster_stop(c);
}

/* A killed member is dead for those who are left, is asked for two days, and is back at once. */
static void a_killed_member_is_asked_for_ever(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    node_kill(c, 3);
    run_until(c, 20 * 1000);
    expect_trace(c, "11.46 n2 n3 is suspect\n"
                    "11.47 n1 n3 is suspect\n"
                    "14.46 n2 n3 is dead\n"
                    "14.47 n1 n3 is dead\n");
    run_until(c, 2 * (time_ms)DAY_MS);
    expect_trace(c, "");
    node_start(c, 3);
    assert_true(until_agreed(c, MEMBER_DEAD, 1000) < 1000);
    cluster_stop(c);
}

/* It says goodbye: nobody suspects it, and its next start is believed. */
static void a_member_that_leaves_is_not_suspected(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    struct outbox out = {0};
    members_leave(c->node[3].m, &out);
    carry(c, &c->node[3], &out);
    run_until(c, c->now + HOP_MS);
    expect_trace(c, "10.01 n1 n3 is left\n"
                    "10.01 n2 n3 is left\n");
    assert_int_equal(members_deadline(c->node[3].m), TIME_NEVER);
    node_kill(c, 3);
    run_until(c, DAY_MS);
    expect_trace(c, "");
    node_start(c, 3);
    run_until(c, DAY_MS + 1000);
    expect_trace(c, "86400.01 n1 n3 is alive\n"
                    "86400.01 n2 n3 is alive\n"
                    "86400.02 n3 n1 is alive\n"
                    "86400.02 n3 n2 is alive\n");
    cluster_stop(c);
}

/* All at once lose their power and come back: nobody who lives is held for dead meanwhile, though
 * half of them were accused just before. */
static void a_mass_restart_leaves_nobody_dead(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(9);
    split(c, 4, true);
    run_until(c, 13 * 1000);
    split(c, 4, false);
    for (unsigned i = 1; i <= 9; i++)
        node_kill(c, i);
    run_until(c, c->now + HOP_MS); /* no packet outlives its session */
    for (unsigned i = 1; i <= 9; i++)
        node_start(c, i);
    c->dead_news = 0;
    assert_true(until_agreed(c, MEMBER_DEAD, 5000) < 500);
    run_until(c, 60 * 1000);
    assert_true(agree(c, MEMBER_DEAD));
    assert_int_equal(c->dead_news, 0);
    cluster_stop(c);
}

/* Sixty nodes are two halves for a month. Healed, they are one within seconds; meanwhile nobody
 * is held for dead by their own half, whatever the other half says. */
static void a_healed_split_merges_and_buries_nobody(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(NODES);
    split(c, NODES / 2, true);
    run_until(c, 60 * 1000);
    for (time_ms day = 1; day <= 30; day++)
        c->now = 60 * 1000 + day * DAY_MS; /* nothing happens in it but retries */
    run_until(c, c->now + 30 * 1000);
    c->dead_news = 0;
    split(c, NODES / 2, false);
    time_ms took = until_agreed(c, MEMBER_DEAD, 30 * 1000);
    printf("60 nodes merge %.2f s after a month\n", (double)took / 1000);
    assert_true(took < 6000);
    assert_int_equal(c->dead_news, 0);
    cluster_stop(c);
}

/* One in ten packets is lost for ten minutes. */
static void loss_kills_nobody(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(20);
    c->loss = 10;
    run_until(c, 10 * 60 * 1000);
    assert_int_equal(c->dead_news, 0);
    c->loss = 0;
    run_until(c, c->now + 10 * 1000);
    assert_true(agree(c, MEMBER_DEAD));
    cluster_stop(c);
}

/* A node sleeps for a minute (a stalled VM): when it wakes it accuses nobody, and it refutes. */
static void a_stalled_node_accuses_nobody(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(5);
    struct members *asleep = c->node[5].m;
    c->node[5].m = NULL;
    run_until(c, 70 * 1000);
    c->node[5].m = asleep;
    c->dead_news = 0;
    buf_clear(&c->trace);
    run_until(c, 90 * 1000);
    assert_null(strstr(buf_cstr(&c->trace), "n5 n1 is"));
    assert_int_equal(c->dead_news, 0);
    assert_true(agree(c, MEMBER_DEAD));
    cluster_stop(c);
}

/* n3 moves to another address: it speaks from there, so it is answered there. */
static void a_member_may_move(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    c->node[3].port = 2;
    run_until(c, 60 * 1000);
    node_id id = id_of(3);
    struct member_life life;
    assert_true(members_life(c->node[1].m, &id, &life));
    assert_int_equal(life.at.port, 2);
    assert_int_equal(life.state, MEMBER_ALIVE);
    assert_int_equal(life.rtt, 2 * HOP_MS);
    assert_int_equal(c->dead_news, 0);
    cluster_stop(c);
}

/* n3 was put back from a backup: its epoch is behind what the others know of it, also when it had
 * said goodbye. */
static void a_member_with_an_old_epoch_is_believed(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    struct outbox out = {0};
    for (int i = 0; i < 6; i++) {
        if (i > 3) {
            members_leave(c->node[3].m, &out);
            carry(c, &c->node[3], &out);
            run_until(c, c->now + 10 * 1000);
        }
        node_kill(c, 3);
        run_until(c, c->now + (i > 2 ? 10 * 1000 : 0));
        c->node[3].epoch = i > 2 ? 0 : c->node[3].epoch;
        node_start(c, 3);
        run_until(c, c->now + 10 * 1000);
        assert_true(agree(c, MEMBER_DEAD));
    }
    cluster_stop(c);
}

/* A removed member is no member: nothing is sent to it, and what it says is nothing. */
static void a_removed_member_is_forgotten(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    node_id id = id_of(3);
    struct endpoint at;
    c->removed[3] = true;
    members_set(c->node[1].m, c->now);
    members_set(c->node[2].m, c->now);
    run_until(c, 60 * 1000);
    assert_null(members_get(c->node[1].m, &id));
    assert_false(members_endpoint(c->node[1].m, &id, &at));
    assert_null(strstr(buf_cstr(&c->trace), "n1 n3"));
    assert_int_equal(c->node[1].m->alive_n, 1);
    cluster_stop(c);
}

/* Two that hold the same tell each other nothing but their probes, and those are short. */
static void at_rest_only_probes_are_exchanged(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(10);
    run_until(c, 60 * 1000);
    c->packets = c->bytes = c->rumors = 0;
    run_until(c, 120 * 1000);
    assert_int_equal(c->rumors, 0);
    assert_in_range(c->packets, 10 * 60 * 2, 10 * 60 * 2 * 12 / 10);
    assert_true(c->bytes / c->packets < 50);
    cluster_stop(c);
}

/* 40 nodes share a bottleneck that carries 20 times what they need at rest. It stalls once. Late
 * answers make suspects, and suspects make traffic, which must not keep the answers late. */
static void congestion_does_not_feed_itself(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(40);
    c->packet_us = 600;
    c->busy_until_us = (c->now + 2900) * 1000;
    run_until(c, c->now + 50 * 1000);
    c->packets = 0;
    run_until(c, c->now + 10 * 1000);
    assert_in_range(c->packets, 40 * 10 * 2, 40 * 10 * 3);
    assert_true(agree(c, MEMBER_ALIVE));
    cluster_stop(c);
}

/* --- Lifeguard ------------------------------------------------------------- */

static void suspicion_shrinks_with_evidence(void **state)
{
    (void)state;
    static const struct {
        size_t nodes;
        unsigned health;
        struct suspicion s;
        time_ms ms;
    } cases[] = {
        {2, 0, {0}, 3000},
        {3, 0, {0}, 4000},
        {3, 0, {.accusers.n = 1}, 3000},
        {30, 0, {0}, 9000},
        {30, 0, {.accusers.n = 1}, 5250},
        {30, 0, {.accusers.n = 3}, 1500},
        {30, 2, {.accusers.n = 3}, 4500},
        {30, 7, {.accusers.n = 3}, 9000},
        {30, 0, {.accusers.n = 3, .flapping = true}, 9000},
        {1000, 0, {.accusers.n = 3}, 2750},
        {1000, 0, {.verdict = true}, 1500},
        {1000, 0, {.verdict = true, .doubtful = true}, 16500},
    };
    for (size_t i = 0; i < ARRAY_LEN(cases); i++)
        assert_int_equal(suspicion_ms(&cases[i].s, cases[i].nodes, cases[i].health), cases[i].ms);
}

/* The helpers' NACKs tell the others that the fault is not theirs. n1 gets none. */
static void only_the_node_that_is_cut_off_loses_health(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(20);
    isolate(c, 1, true);
    for (int step = 0; step < 600; step++) {
        run_until(c, c->now + 100);
        for (unsigned i = 2; i <= c->n; i++)
            assert_int_equal(c->node[i].m->health, 0);
    }
    assert_int_equal(c->node[1].m->health, HEALTH_MAX);
    assert_int_equal(c->node[1].m->alive_n, 0);
    isolate(c, 1, false);
    c->dead_news = 0;
    run_until(c, c->now + 15 * 1000);
    assert_int_equal(c->node[1].m->health, 0);
    assert_int_equal(c->dead_news, 0);
    assert_true(agree(c, MEMBER_DEAD));
    cluster_stop(c);
}

static void a_death_is_found_without_nacks(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(20);
    c->no_nacks = true;
    node_kill(c, 7);
    run_until(c, c->now + 20 * 1000);
    assert_true(agree(c, MEMBER_DEAD));
    assert_int_equal(c->dead_news, 19);
    cluster_stop(c);
}

/* n3 is removed while it is suspect. n4 joins, gets its entry, and inherits nothing. */
static void an_entry_is_used_again(void **state)
{
    (void)state;
    struct cluster *c = cluster_start(3);
    struct members *m = c->node[1].m;
    node_id n3 = id_of(3), n4 = id_of(4);
    struct member_life life;
    const struct swim_member *entry = members_get(m, &n3);
    node_kill(c, 3);
    run_until(c, c->now + 3500);
    assert_int_equal(entry->state, MEMBER_SUSPECT);
    c->removed[3] = true;
    members_set(m, c->now);
    c->node[++c->n].i = 4;
    members_set(m, c->now);
    assert_ptr_equal(members_get(m, &n4), entry);
    assert_true(members_life(m, &n4, &life));
    assert_int_equal(life.state, MEMBER_UNKNOWN);
    assert_int_equal(life.heard, TIME_NEVER);
    assert_int_equal(life.at.ip.b[3], 4);
    assert_int_equal(m->watches.n, 0);
    cluster_stop(c);
}

static const struct CMUnitTest tests[] = {
    cmocka_unit_test(suspicion_shrinks_with_evidence),
    cmocka_unit_test(only_the_node_that_is_cut_off_loses_health),
    cmocka_unit_test(a_death_is_found_without_nacks),
    cmocka_unit_test(an_entry_is_used_again),
    cmocka_unit_test(a_member_that_was_cut_off_refutes),
    cmocka_unit_test(one_bad_path_accuses_nobody),
    cmocka_unit_test(a_killed_member_is_asked_for_ever),
    cmocka_unit_test(a_member_that_leaves_is_not_suspected),
    cmocka_unit_test(a_mass_restart_leaves_nobody_dead),
    cmocka_unit_test(a_healed_split_merges_and_buries_nobody),
    cmocka_unit_test(loss_kills_nobody),
    cmocka_unit_test(congestion_does_not_feed_itself),
    cmocka_unit_test(a_stalled_node_accuses_nobody),
    cmocka_unit_test(a_member_may_move),
    cmocka_unit_test(a_member_with_an_old_epoch_is_believed),
    cmocka_unit_test(a_removed_member_is_forgotten),
    cmocka_unit_test(at_rest_only_probes_are_exchanged),
};

int main(void)
{
    return cmocka_run_group_tests(tests, NULL, NULL);
}
