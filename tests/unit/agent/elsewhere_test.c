/* What another node proposes does, typed here, what it would do there. */
#include "agent/elsewhere.h"
#include "agent_cluster.h"

static void test_a_fix_names_its_node(void **state)
{
    static const struct {
        const char *there, *here;
    } rows[] = {
        {"karctl nic set eth1 --mtu 9000", "karctl nic set n3/eth1 --mtu 9000"},
        {"choose at most 1500, or: karctl nic set eth1 --mtu 9000",
            "choose at most 1500, or: karctl nic set n3/eth1 --mtu 9000"},
        {"check its cable (karctl nic show eth1), or name another",
            "check its cable (karctl nic show n3/eth1), or name another"},
        {"karctl nic set eth1 --node n2 --address PREFIX, or: karctl nic delete eth1",
            "karctl nic set eth1 --node n2 --address PREFIX, or: karctl nic delete n3/eth1"},
        {"karctl nic set n2/eth1 --unset mtu", "karctl nic set n2/eth1 --unset mtu"},
        {"karctl vlan delete storage", "karctl vlan delete storage"},
        {"", ""},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct err e = {0};
        snprintf(e.fix.text, sizeof(e.fix.text), "%s", rows[i].there);
        fix_elsewhere(&e, "n3");
        assert_string_equal(e.fix.text, rows[i].here);
    }
}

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
        cmocka_unit_test(test_a_fix_names_its_node),
        THREE(test_a_refusal_of_another_kernel),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
