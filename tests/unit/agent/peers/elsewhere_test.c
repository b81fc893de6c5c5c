/* What another node proposes does, typed here, what it would do there. */
#include "agent_cluster.h"

/* Typed on n1, about n3: only n3 knows the MTU of its eth1. */
static void test_a_refusal_of_another_kernel(void **state)
{
    (void)state;
    const struct value *e = refuses(0, "change.apply",
        APPLY("{'kind':'vlan','name':'big','nodes':['n3'],"
              "'spec':{'parent':'eth1','tag':5,'mtu':9000}}"));
    expect_text(e, "actions/0/command", "karctl nic set n3/eth1 --mtu 9000");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_refusal_of_another_kernel),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
