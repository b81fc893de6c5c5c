/* kard cannot look into every container, so a warning of a recreated link names what it may miss.
 */
#include "test_agent.h"

#define BOND(spec) "{'op':'set','kind':'bond','name':'up0','spec':{" spec "}}"

static void test_a_recreated_link_names_what_containers_lose(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", APPLY("{'kind':'bond','name':'up0','spec':{'members':['eth1']}}"));
    expect_error(ask_error(t, "change.apply", APPLY(BOND("'mode':'balance-xor'"))),
        "confirm-needed", "", "restart the containers that have a VLAN, ipvlan or macvlan on it");
}

static void test_a_renamed_link_keeps_them(void **state)
{
    struct test_agent *t = *state;
    must(t, "change.apply", APPLY("{'kind':'bond','name':'up0','spec':{'members':['eth1']}}"));
    expect_text(must(t, "change.plan", APPLY("{'op':'set','kind':'bond','name':'up0','to':'up1'}")),
        "warnings/0/advice", "continue if a short interruption of its traffic is acceptable");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_founded, teardown)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_a_recreated_link_names_what_containers_lose),
        TEST(test_a_renamed_link_keeps_them),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
