/* LACP churn, from the text of /proc/net/bonding. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>

#include <cmocka.h>

#include "netcfg/host/churn.h"
#include "netcfg/kernel/kernel.h"

static void test_each_member_gets_its_own_lines(void **state)
{
    (void)state;
    struct kernel *k = kernel_fake_open((const char *[]){"eth0", "eth1", "eth2"}, 3);
    struct netstate *s = kernel_fake_state(k);
    churn_parse("Bonding Mode: IEEE 802.3ad Dynamic link aggregation\nActor Churned Count: 9\n\n"
                "Slave Interface: eth0\nAggregator ID: 1\nActor Churn State: none\n"
                "Partner Churn State: churned\nActor Churned Count: 0\nPartner Churned Count: 3\n\n"
                "Slave Interface: gone\nPartner Churned Count: 7\n\n"
                "Slave Interface: eth1\nActor Churn State: monitoring\nActor Churned Count: 70000",
        s);
    const struct bond_member *m = &netstate_link(s, "eth0")->member;
    assert_true(m->actor_churn.known && !m->actor_churn.churned && m->partner_churn.churned);
    assert_int_equal(m->actor_churn.count, 0);
    assert_int_equal(m->partner_churn.count, 3);
    m = &netstate_link(s, "eth1")->member;
    assert_false(m->actor_churn.churned);
    assert_int_equal(m->actor_churn.count, UINT16_MAX);
    assert_false(netstate_link(s, "eth2")->member.actor_churn.known);
    k->ops->close(k);
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(test_each_member_gets_its_own_lines)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
