/* exit_election_test.c: exit nodes that see each other's views, on one segment that answers ARP. */
#include <setjmp.h>
#include <stdarg.h>
#include <stdint.h>
#include <stdio.h>

#include <cmocka.h>

#include "agent/tenant/exit_election.h"

enum { NODES = 3, ROUNDS = 40 };

struct node {
    struct exit_election e;
    bool stopped; /* its agent; the kernel keeps the address */
    bool cut;     /* from everything, without losing the carrier */
    bool blocked; /* its port on the exit segment does not forward yet */
    bool awaits;  /* the views of the others */
    bool unfit, has_address;
};

struct rack {
    struct node nodes[NODES];
    bool address_is_foreign;
    time_ms wall;
    unsigned duplicates; /* rounds in which two reachable nodes had the address */
};

static void agent_starts(struct rack *r, int i)
{
    struct node *n = &r->nodes[i];
    n->e = (struct exit_election){{n->has_address ? i : EXIT_NOBODY}, .holds = n->has_address};
    n->stopped = false;
}

static void reboots(struct rack *r, int i)
{
    r->nodes[i] = (struct node){0};
    agent_starts(r, i);
}

static struct exit_situation situation_of(const struct rack *r, int self)
{
    struct exit_situation s = {.n = NODES, .self = self, .isolated = true, .wall = r->wall};
    for (int i = 0; i < NODES; i++) {
        const struct node *n = &r->nodes[i];
        bool heard = i == self || (!n->stopped && !n->cut && !r->nodes[self].cut);
        s.nodes[i] = (struct exit_candidate){
            heard ? CANDIDATE_HEARD : CANDIDATE_SILENT, !n->unfit, n->e.view};
        if (i != self && r->nodes[self].awaits)
            s.nodes[i].state = CANDIDATE_AWAITED;
        s.isolated &= i == self || !heard;
    }
    return s;
}

static struct exit_probe_result probe(const struct rack *r, int self)
{
    bool sends = !r->nodes[self].cut && !r->nodes[self].blocked;
    struct exit_probe_result result = {sends && r->address_is_foreign, EXIT_NOBODY, sends};
    for (int i = 0; sends && i < NODES; i++)
        if (i != self && r->nodes[i].has_address && !r->nodes[i].cut && !r->nodes[i].unfit)
            result = (struct exit_probe_result){true, i, true};
    return result;
}

static unsigned holders(const struct rack *r)
{
    unsigned set = 0;
    for (int i = 0; i < NODES; i++)
        set |= (unsigned)(r->nodes[i].has_address && !r->nodes[i].cut) << i;
    return set;
}

/* Returns the nodes that have the address afterwards, as bits. */
static unsigned run(struct rack *r, int rounds)
{
    for (; rounds > 0; rounds--) {
        r->wall += 250;
        for (int i = 0; i < NODES; i++) {
            struct node *n = &r->nodes[i];
            struct exit_situation s = situation_of(r, i);
            struct exit_probe_result result = probe(r, i);
            if (n->stopped)
                continue;
            exit_election_step(&n->e, &s);
            exit_election_probed(&n->e, &s, &result);
            n->has_address = n->e.holds;
        }
        r->duplicates += (holders(r) & (holders(r) - 1)) != 0;
    }
    return holders(r);
}

static struct rack rack_start(void)
{
    struct rack r = {.wall = 1769860800000};
    for (int i = 0; i < NODES; i++)
        reboots(&r, i);
    assert_int_equal(run(&r, ROUNDS), 1);
    return r;
}

static void a_dead_node_is_replaced_and_does_not_take_the_role_back(void **state)
{
    (void)state;
    struct rack r = rack_start();
    r.nodes[0].stopped = r.nodes[0].cut = true;
    assert_int_equal(run(&r, EXIT_PROBES_FAILED - 1), 0);
    assert_int_equal(run(&r, 1), 2);
    reboots(&r, 0);
    assert_int_equal(run(&r, ROUNDS), 2);
    assert_int_equal(r.nodes[0].e.view.holder, 1);
    assert_int_equal(r.duplicates, 0);
}

static void a_node_without_its_agent_keeps_the_role(void **state)
{
    (void)state;
    struct rack r = rack_start();
    r.nodes[0].stopped = true;
    assert_int_equal(run(&r, ROUNDS), 1);
    reboots(&r, 1);
    reboots(&r, 2);
    assert_int_equal(run(&r, ROUNDS), 1);
    assert_int_equal(r.nodes[2].e.view.holder, 0); /* known by its answer alone */
    agent_starts(&r, 0);
    assert_int_equal(run(&r, ROUNDS), 1);
    assert_int_equal(r.duplicates, 0);
}

static void a_stale_holder_yields_also_to_one_without_an_agent(void **state)
{
    (void)state;
    struct rack r = rack_start();
    r.nodes[0].stopped = r.nodes[0].cut = true;
    assert_int_equal(run(&r, ROUNDS), 2);
    r.nodes[1].stopped = true;
    reboots(&r, 2);
    r.nodes[0].cut = false;
    agent_starts(&r, 0);
    assert_int_equal(run(&r, ROUNDS), 2);
}

static void a_standby_that_was_cut_off_takes_nothing(void **state)
{
    (void)state;
    struct rack r = rack_start();
    r.nodes[1].cut = true;
    run(&r, ROUNDS);
    assert_false(r.nodes[1].has_address);
    assert_true(exit_election_is_vacant(&r.nodes[1].e));
    r.nodes[1].cut = false;
    assert_int_equal(run(&r, ROUNDS), 1);
    assert_false(exit_election_is_vacant(&r.nodes[1].e));
}

static void a_returning_node_waits_for_the_views_while_its_probes_are_lost(void **state)
{
    (void)state;
    struct rack r = rack_start();
    r.nodes[0].stopped = r.nodes[0].cut = true;
    assert_int_equal(run(&r, ROUNDS), 2);
    reboots(&r, 0);
    r.nodes[0].blocked = r.nodes[0].awaits = true;
    run(&r, ROUNDS);
    r.nodes[0].awaits = false;
    assert_int_equal(run(&r, ROUNDS), 2);
    assert_int_equal(r.duplicates, 0);
}

static void a_lost_link_passes_the_role_on(void **state)
{
    (void)state;
    struct rack r = rack_start();
    r.nodes[0].unfit = r.nodes[1].unfit = true;
    assert_int_equal(run(&r, ROUNDS), 4);
    r.nodes[2].unfit = r.address_is_foreign = true;
    r.nodes[1].unfit = false;
    assert_int_equal(run(&r, ROUNDS), 0);
    r.address_is_foreign = false;
    assert_int_equal(run(&r, ROUNDS), 2);
}

/* The clock also jumps back. */
static void after_any_faults_one_node_is_active_and_all_know_it(void **state)
{
    (void)state;
    for (uint64_t seed = 1; seed <= 2000; seed++) {
        struct rack r = rack_start();
        uint64_t x = seed;
        for (int fault = 0; fault < 12; fault++) {
            x = x * 6364136223846793005U + 1442695040888963407U;
            int i = (int)((x >> 33) % NODES), type = (int)((x >> 40) % 6);
            r.nodes[i].stopped |= type == 0;
            r.nodes[i].cut ^= type == 1;
            r.nodes[i].unfit ^= type == 2;
            r.wall -= type == 3 ? 60000 : 0;
            if (type >= 4)
                (type == 4 ? agent_starts : reboots)(&r, i);
            run(&r, (int)((x >> 50) % 10));
        }
        for (int i = 0; i < NODES; i++) {
            r.nodes[i].cut = r.nodes[i].unfit = false;
            if (r.nodes[i].stopped)
                agent_starts(&r, i);
        }
        unsigned active = run(&r, ROUNDS);
        for (int i = 0; i < NODES; i++)
            if (r.nodes[i].e.view.holder < 0 || active != 1U << r.nodes[i].e.view.holder)
                fail_msg("seed %d: nodes %#x are active, and node %d follows %d", (int)seed, active,
                    i, r.nodes[i].e.view.holder);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_dead_node_is_replaced_and_does_not_take_the_role_back),
        cmocka_unit_test(a_node_without_its_agent_keeps_the_role),
        cmocka_unit_test(a_stale_holder_yields_also_to_one_without_an_agent),
        cmocka_unit_test(a_standby_that_was_cut_off_takes_nothing),
        cmocka_unit_test(a_returning_node_waits_for_the_views_while_its_probes_are_lost),
        cmocka_unit_test(a_lost_link_passes_the_role_on),
        cmocka_unit_test(after_any_faults_one_node_is_active_and_all_know_it),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
