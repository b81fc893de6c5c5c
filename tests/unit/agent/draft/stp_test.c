/* Spanning tree on the way to the host's own address silences the host: that is asked about. */
#include "test_agent.h"

#define BRIDGE(spec) "{'kind':'switch','name':'vmbr0','spec':{" spec "}}"

static void somebody_adds(struct test_agent *t, const char *link, const char *address)
{
    struct kop op = {.type = KOP_ADDR_ADD};
    memcpy(op.addr.link, link, strlen(link));
    assert_int_equal(prefix_parse(address, &op.addr.prefix), 0);
    assert_int_equal(netstate_apply(kernel_fake_state(t->kernel), &op, NULL), 0);
    test_agent_wait(t, 1000);
}

static void test_the_host_is_silent(void **state)
{
    struct test_agent *t = *state;
    somebody_adds(t, "eth1", "192.0.2.10/24");
    expect_error(ask_error(t, "change.apply", APPLY(BRIDGE("'uplink':'eth1','stp':true"))),
        "confirm-needed", "", "n1 will be unreachable at 192.0.2.10 for 30 s");
    const struct value *v = must(t, "change.plan", APPLY(BRIDGE("'uplink':'eth1','stp':true")));
    expect_text(v, "warnings/0/at", "/docs/0/spec/stp");
    expect_text(v, "warnings/0/actions/0/command",
        "karctl switch create vmbr0 --node n1 --uplink eth1 --no-stp");
    must(t, "change.apply", APPLY(BRIDGE("'uplink':'eth1'")));
    must(t, "change.apply", APPLY(BRIDGE("'uplink':'eth1','stp':true")));
}

static void test_a_switch_that_is_there(void **state)
{
    struct test_agent *t = *state;
    somebody_adds(t, "eth1", "192.0.2.10/24");
    must(t, "change.apply", APPLY(BRIDGE("'stp':true")));
    const struct value *v = must(t, "change.plan", APPLY(BRIDGE("'uplink':'eth1','stp':true")));
    expect_text(
        v, "warnings/0/actions/0/command", "karctl switch set n1/vmbr0 --uplink eth1 --no-stp");
}

static void test_nobody_is_asked_for_nothing(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", APPLY(BRIDGE("'uplink':'eth1','stp':true")));
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_founded, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_the_host_is_silent),
        TEST(test_a_switch_that_is_there),
        TEST(test_nobody_is_asked_for_nothing),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
