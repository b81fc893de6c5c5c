/* What a VLAN that waits for a DHCP lease says, told through the API: the client's lines come from
 * the test, the kernel is in memory. */
#include "agent/host/dhcp.h"
#include "test_agent.h"

#define STORAGE "{'kind':'vlan','name':'storage','spec':{'parent':'eth1','tag':110,'dhcp':true}}"

static void says(struct test_agent *t, const char *line)
{
    struct err e = {0};
    if (agent_dhcp_line(t->agent, "storage", line, &e) != 0)
        fail_msg("%s: %s", e.what, e.why);
    test_agent_work(t);
}

static const struct value *status_of(struct test_agent *t)
{
    return at(must(t, "object.show", "{'kind':'vlan','name':'storage'}"), "status/n1");
}

static void test_a_missing_client_is_not_the_servers_fault(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", "{'wait':false,'docs':[" STORAGE "]}");
    test_agent_wait(t, 1000);
    expect_text(status_of(t), "reason/why", "no DHCP server has answered on tag 110 of eth1");

    agent_dhcp_no_client(t->agent); /* there is no udhcpc */
    test_agent_wait(t, 1000);
    expect_text(status_of(t), "reason/why", "udhcpc is not installed on n1");
    assert_non_null(strstr(text_at(status_of(t), "reason/fix"), "install the package udhcpc"));

    says(t, "deconfig"); /* now there is one, and it asks */
    test_agent_wait(t, 1000);
    expect_text(status_of(t), "reason/why", "no DHCP server has answered on tag 110 of eth1");

    says(t, "bound 10.0.110.5 - - 3600"); /* without a subnet mask */
    test_agent_wait(t, 1000);
    expect_text(status_of(t), "state", "active");
    const struct netstate *s = kernel_fake_state(t->kernel);
    char text[PREFIX_TEXT] = "";
    for (size_t i = 0; i < s->addrs.n; i++)
        if (strcmp(s->addrs.v[i].link, "storage") == 0)
            prefix_format(&s->addrs.v[i].prefix, text);
    assert_string_equal(text, "10.0.110.5/8");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(
            test_a_missing_client_is_not_the_servers_fault, setup_founded, teardown),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
