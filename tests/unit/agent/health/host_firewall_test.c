/* host_firewall_test.c: the verdict on the counters before and after the host's firewall. They are
 * read one after the other, and a real kernel cannot be made to forward packets in between. */
#include "agent/state.h"
#include "agent_cluster.h"
#include "netcfg/kernel/bridge_firewall.h"

static uint64_t entered, passed;

static int read_counters(struct kernel *k, bool count, struct bridge_firewall *ret, struct err *e)
{
    (void)k, (void)e;
    *ret = (struct bridge_firewall){.filters = {true, true}, .counting = count};
    VEC_PUSH(&ret->entered, ((struct bridged_count){"lan", 4, entered}));
    VEC_PUSH(&ret->passed, ((struct bridged_count){"lan", 4, passed}));
    return 0;
}

static void count(uint64_t before, uint64_t after)
{
    entered += before;
    passed += after;
    pass(1000);
}

static void expect_state(const char *state)
{
    pass(5000);
    expect_text(does(0, "object.show", "{'kind':'switch','name':'lan'}"), "status/n1/state", state);
}

static void test_packets_between_the_two_reads_are_no_drops(void **state)
{
    static struct kernel_ops ops;
    struct kernel *kernel = c.node[0].t.agent->kernel;
    (void)state;
    does(0, "change.apply", "{'yes':true,'docs':[{'kind':'switch','name':'lan','nodes':'n1'}]}");
    ops = *kernel->ops;
    ops.firewall = read_counters;
    kernel->ops = &ops;
    count(0, 0);
    count(0, 0);
    count(0, 3); /* the first counter has no entry yet */
    count(3, 0);
    expect_state("active");
    count(0, 10);
    count(10, 5);
    count(5, 0);
    expect_state("active");
    count(5, 0);
    expect_state("no-connectivity");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_packets_between_the_two_reads_are_no_drops, open_cluster, close_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
