/* project_boundary_test.c: changes of a project's own objects that would affect others. */
#include "project_world.h"

/* The router `open` has no NAT, and the project's addresses include 203.0.113.0/25. */
static void add_router_without_nat(void)
{
    apply(BY_OPERATOR(SET("project", "acme", "'addresses':['198.51.100.96/28','203.0.113.0/25']")));
    apply(IN("acme", DOC("router", "open", "") "," DOC(
                         "overlay", "net", "'router':'main','subnet':'203.0.113.0/26'")));
    apply(BY_OPERATOR(SET("router", "acme.open", "'nat':false")));
}

static void test_a_port_brings_no_foreign_route_to_a_router_without_nat(void **state)
{
    (void)state;
    add_router_without_nat();
    apply(IN("acme", DOC("port", "vpn", "'switch':'net','routes':'198.18.0.0/24'")));
    expect_text(refused(IN("acme", SET("overlay", "net", "'router':'open'")), "denied"), "what",
        "port n1/vpn cannot use 198.18.0.0/24");
    refused(
        IN("acme", DELETE("overlay", "net") ",{'op':'create','kind':'overlay','name':'net',"
                                            "'spec':{'router':'open','subnet':'203.0.113.0/26'}}"),
        "denied");
    apply(IN("acme", SET("overlay", "net", "'router':'open'") "," SET(
                         "port", "vpn", "'routes':'203.0.113.64/26'")));
}

static void test_a_router_without_nat_gets_no_network_by_a_rename(void **state)
{
    (void)state;
    add_router_without_nat();
    refused(IN("acme", DELETE("router", "main") "," RENAME("router", "open", "main")), "denied");
    apply(IN("acme", SET("overlay", "net", "'router':'open'")));
    refused(IN("acme", RENAME("router", "open", "other") "," DOC("router", "third", "") "," RENAME(
                           "router", "main", "open") "," DOC("port", "vpn",
                           "'switch':'net','routes':'198.18.0.0/24'")),
        "denied");
}

static void test_a_chosen_subnet_does_not_become_automatic(void **state)
{
    (void)state;
    add_router_without_nat();
    apply(IN("acme", DOC("overlay", "all", "'router':'main','subnet':'10.208.0.0/12'")));
    refused(IN("acme", SET("overlay", "all", "'subnet':'auto'")), "denied");
    apply(IN("globex", DOC("overlay", "drawn", "'router':'main'")));
    assert_non_null(value_get(stored(KIND_OVERLAY, "globex.drawn")->spec, "assigned_subnet"));
    refused(IN("acme", DOC("overlay", "drawn", "'router':'open'")), "denied");
}

static void test_the_size_of_rules_has_a_quota(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SET("project", "acme", "'quota':{'matches':100}")));
#define RULE(ports) "'out':[{'tcp':[" ports "],'except':['10.0.0.0/8','192.168.0.0/16']}]"
    apply(IN("acme", SET("firewall", "https", RULE("1,3,5"))));
    expect_text(refused(IN("acme", SET("firewall", "https", RULE("1,3,5,7"))), "limit"), "why",
        "the project has 76, the change adds 25, and the quota is 100");
}

static void test_the_labels_of_nodes_cannot_be_probed(void **state)
{
    (void)state;
    refused(IN("acme", "{'kind':'port','name':'spy','nodes':'rack=a','spec':{'switch':'web'}}"),
        "denied");
    refused(IN("acme", "{'kind':'firewall','name':'spy','nodes':'rack=a'}"), "denied");
    apply(IN("acme", "{'kind':'port','name':'spy','nodes':'n2,n3','spec':{'switch':'web'}}"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_a_port_brings_no_foreign_route_to_a_router_without_nat),
        PROJECTS(test_a_router_without_nat_gets_no_network_by_a_rename),
        PROJECTS(test_a_chosen_subnet_does_not_become_automatic),
        PROJECTS(test_the_size_of_rules_has_a_quota),
        PROJECTS(test_the_labels_of_nodes_cannot_be_probed),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
