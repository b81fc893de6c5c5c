/* consent_test.c: a peering is given to one router, and can be limited to prefixes. */
#include "project_world.h"

#define REMOVE_GLOBEX     \
    DELETE("port", "www") \
    "," DELETE("firewall", "https") "," DELETE("overlay", "web") "," DELETE("router", "main")
#define PEERS(op, spec) "{'op':'" op "','kind':'router','name':'main','spec':{" spec "}}"
#define LIMIT(prefixes) "'peer_prefixes':[{'peer':'globex.main','prefixes':[" prefixes "]}]"

static const struct value *peer_of_acme(void)
{
    return at(does(0, "object.show", "{'project':'acme','kind':'router','name':'main'}"), "peers")
        ->v[0];
}

static void globex_agrees(void)
{
    apply(IN("globex", SET("overlay", "web", "'subnet':'10.2.0.0/24'")));
    apply(IN("globex", SET("router", "main", "'peers':'acme.main'")));
}

static void test_a_later_router_of_the_name_is_no_peer(void **state)
{
    (void)state;
    apply(IN("acme", SET("router", "main", "'peers':'globex.main'")));
    globex_agrees();
    expect_text(peer_of_acme(), "state", "active");
    assert_null(value_get(
        at(does(0, "object.show", "{'project':'acme','kind':'router','name':'main'}"), "spec"),
        "assigned_peers"));
    apply(IN("globex", REMOVE_GLOBEX));
    apply(IN("globex", DOC("router", "main", "'peers':'acme.main'")));
    apply(IN("acme", SET("router", "main", "'description':'an edit renews no consent'")));
    expect_text(peer_of_acme(), "state", "waiting");
    assert_non_null(strstr(text_at(peer_of_acme(), "reason"), "former router"));
    apply(IN("acme", PEERS("remove", "'peers':['globex.main']")));
    apply(IN("acme", PEERS("add", "'peers':['globex.main']")));
    expect_text(peer_of_acme(), "state", "active");
}

static void test_an_early_consent_ends_with_the_project(void **state)
{
    (void)state;
    apply(IN("globex", REMOVE_GLOBEX));
    apply(IN("acme", SET("router", "main", "'peers':'globex.main'")));
    apply(IN("globex", DOC("router", "main", "'peers':'acme.main'")));
    expect_text(peer_of_acme(), "state", "active");
    apply(IN("globex", DELETE("router", "main")));
    apply(BY_OPERATOR(DELETE("project", "globex")));
    apply(
        BY_OPERATOR("{'kind':'project','name':'globex','nodes':'all','spec':{'underlay':'eth1'}}"));
    apply(IN("globex", DOC("router", "main", "'peers':'acme.main'")));
    expect_text(peer_of_acme(), "state", "waiting");
}

static void test_consent_follows_a_rename(void **state)
{
    (void)state;
    apply(IN("acme", SET("router", "main", "'peers':'globex.main'," LIMIT("'10.2.0.0/25'"))));
    globex_agrees();
    apply(BY_OPERATOR(RENAME("router", "globex.main", "globex.core")));
    expect_text(peer_of_acme(), "name", "globex.core");
    expect_json(at(peer_of_acme(), "subnets"), "['10.2.0.0/25']");
}

static void test_only_accepted_prefixes_are_routed(void **state)
{
    (void)state;
    apply(IN("acme", PEERS("add", "'peers':['globex.main']," LIMIT(
                                      "'10.2.0.16/28','10.3.0.0/16','10.3.1.0/24'"))));
    globex_agrees();
    apply(IN("globex", DOC("overlay", "db", "'router':'main','subnet':'10.3.1.0/24'")));
    apply(IN("globex", DOC("overlay", "test", "'router':'main','subnet':'203.0.113.0/24'")));
    expect_json(at(peer_of_acme(), "prefixes"), "['10.2.0.16/28','10.3.0.0/16']");
    expect_json(at(peer_of_acme(), "subnets"), "['10.2.0.16/28','10.3.1.0/24']");
    refused(IN("acme",
                PEERS("add", "'peer_prefixes':[{'peer':'globex.mian','prefixes':['10.0.0.0/8']}]")),
        "field-conflict");
    apply(IN("acme", PEERS("remove", "'peers':['globex.main']")));
    assert_null(value_get(stored(KIND_ROUTER, "acme.main")->spec, "peer_prefixes"));
    assert_null(value_get(stored(KIND_ROUTER, "acme.main")->spec, "assigned_peers"));
}

static void test_a_peering_warns_of_a_public_subnet(void **state)
{
    (void)state;
    const char *warning = "the guests of peer acme.main would reach 203.0.113.0/24 in router "
                          "globex.main";
    apply(IN("globex", DOC("overlay", "test", "'router':'main','subnet':'203.0.113.0/24'")));
    globex_agrees();
    expect_warning(
        apply(BY_OPERATOR(SET("router", "acme.main", "'peers':'globex.main'"))), warning);
    apply(IN("globex", SET("router", "main", "'peers':null")));
    expect_warning(
        apply(BY_OPERATOR(SET("router", "globex.main", "'peers':'acme.main'"))), warning);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_a_later_router_of_the_name_is_no_peer),
        PROJECTS(test_an_early_consent_ends_with_the_project),
        PROJECTS(test_consent_follows_a_rename),
        PROJECTS(test_only_accepted_prefixes_are_routed),
        PROJECTS(test_a_peering_warns_of_a_public_subnet),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
