/* Two long names with one interface name are never taken for each other. */
#include "agent_cluster.h"
#include "base/name.h"

#define FIRST "customer-network-737652"
#define SECOND "customer-network-2678571"

static void test_a_colliding_name_is_refused(void **state)
{
    (void)state;
    assert_string_equal(IFNAME_OF(FIRST), IFNAME_OF(SECOND));
    does(0, "change.apply", "{'docs':[{'kind':'switch','name':'" FIRST "'}]}");
    expect_error(refuses(0, "change.apply",
                     "{'docs':[{'kind':'switch','name':'" SECOND "','spec':{'stp':true}}]}"),
        "name-taken", "/docs/0/name", "as the name of its interface");
    expect_error(refuses(0, "change.apply",
                     "{'docs':[{'op':'delete','kind':'switch','name':'" SECOND "'}]}"),
        "name-taken", "/docs/0/name", "it has the same interface name");
    expect_error(
        refuses(0, "change.apply",
            "{'docs':[{'kind':'loopback','name':'" SECOND "','spec':{'address':'10.0.0.1/32'}}]}"),
        "name-taken", "/docs/0/name", "as the name of its interface");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_colliding_name_is_refused),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
