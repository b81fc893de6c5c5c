/* A change that makes an interface with DHCP is answered when the lease is there, or does not come.
 */
#include "test_agent.h"

#include "agent/host/dhcp.h"

#define DYN APPLY("{'kind':'vlan','name':'dyn','spec':{'parent':'eth1','tag':7,'dhcp':true}}")
#define LEASE "bound 10.0.7.9 24 10.0.7.1 3600"

static void test_it_waits_for_the_lease(void **state)
{
    struct test_agent *t = *state;
    struct test_call k = {0};
    struct err e = {0};
    test_begin(t, &k, "change.apply",
        "{'progress':true,'docs':[{'kind':'vlan','name':'dyn','spec':{'parent':'eth1','tag':7,"
        "'dhcp':true}}]}");
    test_agent_wait(t, 1000);
    assert_true(kernel_has(t, "dyn"));
    assert_null(k.answer);
    for (size_t i = 1; i < k.events->n; i++) /* the first is the plan */
        expect_text(k.events->v[i], "state", "applying");
    if (agent_dhcp_line(t->agent, "dyn", LEASE, &e) < 0)
        fail_msg("%s %s", e.what, e.why);
    test_agent_wait(t, 100);
    assert_non_null(k.answer);
    expect_text(k.answer, "result/nodes/0/state", "active");
    test_end(&k);
}

static void test_but_not_for_ever(void **state)
{
    struct test_agent *t = *state;
    struct test_call k = {0};
    test_begin(t, &k, "change.apply", DYN);
    test_agent_wait(t, 9900);
    assert_null(k.answer);
    test_agent_wait(t, 200);
    assert_non_null(k.answer);
    expect_text(
        k.answer, "result/nodes/0/objects/0/reason/what", "vlan n1/dyn has no DHCP lease yet");
    assert_false(value_get_bool(value_get(k.answer, "result"), "timed_out", true));
    test_end(&k);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(test_it_waits_for_the_lease, setup_founded, teardown),
        cmocka_unit_test_setup_teardown(test_but_not_for_ever, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
