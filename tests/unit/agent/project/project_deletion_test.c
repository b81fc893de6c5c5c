/* project_deletion_test.c: a project is deleted with its members. */
#include "intent/kinds/router_peering.h"
#include "project_world.h"

#define WITH_MEMBERS(name) "{'op':'delete','kind':'project','name':'" name "','with_members':true}"

static size_t members_of(const char *project)
{
    const struct object *o;
    size_t n = 0;
    for (size_t i = 0; (o = intent_each(c.node[2].t.agent->intent, -1, &i));)
        n += strcmp(text_at(o->spec, "project"), project) == 0;
    return n;
}

static bool has_link(const char *name)
{
    return netstate_link(kernel_fake_state(c.node[0].t.kernel), name) != NULL;
}

static void test_members_go_only_by_option_and_with_consent(void **state)
{
    (void)state;
    netstate_link(kernel_fake_state(c.node[0].t.kernel), "acme.www")->carrier = true;
    pass(1500);
    refused(BY_OPERATOR(DELETE("project", "acme")), "in-use");
    refused(IN("acme", WITH_MEMBERS("acme")), "denied");
    refused(BY_OPERATOR("{'op':'delete','kind':'router','name':'acme.main','with_members':true}"),
        "field-conflict");
    expect_warning(refused("{'docs':[" WITH_MEMBERS("acme") "]}", "confirm-needed"),
        "deleting project acme also deletes 1 firewall, 1 router, 1 overlay, 1 port");
    const struct value *plan = does(0, "change.plan", BY_OPERATOR(WITH_MEMBERS("acme")));
    assert_int_equal(count_at(plan, "docs"), 5);
    expect_text(plan, "unplugged/0/port", "acme.www");
    assert_int_equal(members_of("acme"), 4);

    apply(BY_OPERATOR(WITH_MEMBERS("acme")));
    assert_null(stored(KIND_PROJECT, "acme"));
    assert_int_equal(members_of("acme"), 0);
    assert_int_equal(members_of("globex"), 4);
    assert_false(has_link("acme.www") || has_link("acme.web") || has_link("acme.main"));
}

static void test_an_undo_restores_members_and_peerings(void **state)
{
    (void)state;
    apply(IN("globex", SET("overlay", "web", "'subnet':'10.2.0.0/24'") "," SET("router", "main",
                           "'peers':'acme.main','peer_prefixes':[{'peer':'acme.main','prefixes':'"
                           "10.1.0.0/25'}]")));
    apply(IN(
        "acme", SET("router", "main", "'peers':'globex.main','forwards':[{'tcp':80,'to':'www'}]")));
    apply(BY_OPERATOR(DOC("port", "vm1", "'switch':'acme.web'")));
    struct value *port = value_clone(stored(KIND_PORT, "acme.www")->spec);
    struct value *router = value_clone(stored(KIND_ROUTER, "acme.main")->spec);

    const struct value *result = apply(BY_OPERATOR(WITH_MEMBERS("acme")));
    expect_warning(result, "peerings end: globex.main with acme.main");
    char *undo = mem_printf("{'yes':true,'change':'%s'}", text_at(result, "change"));
    assert_null(stored(KIND_PORT, "vm1"));
    expect_stored(KIND_ROUTER, "globex.main", "peers", "");
    expect_stored(KIND_ROUTER, "globex.main", "peer_prefixes", "");

    does(0, "change.undo", undo);
    pass(1000);
    assert_int_equal(members_of("acme"), 5);
    assert_true(value_equal(port, stored(KIND_PORT, "acme.www")->spec));
    value_set(router, "vni", value_clone(at(stored(KIND_ROUTER, "acme.main")->spec, "vni")));
    assert_true(value_equal(router, stored(KIND_ROUTER, "acme.main")->spec));
    assert_non_null(router_peer_named(
        c.node[2].t.agent->intent, stored(KIND_ROUTER, "acme.main"), "globex.main"));
    assert_int_equal(router_peer_limit(stored(KIND_ROUTER, "globex.main"), "acme.main").n, 1);
    assert_true(has_link("acme.www"));
    value_free(router);
    value_free(port);
    free(undo);
}

static void test_a_member_that_the_change_releases_stays(void **state)
{
    (void)state;
    apply(IN("acme", DOC("router", "spare", "")));
    apply(BY_OPERATOR(WITH_MEMBERS("acme") "," SET("router", "acme.main", "'project':null")));
    assert_null(stored(KIND_ROUTER, "acme.spare"));
    expect_stored(KIND_PORT, "acme.www", "project", "");
}

static void test_two_projects_that_peer_go_together(void **state)
{
    (void)state;
    apply(IN("globex", SET("overlay", "web", "'subnet':'10.2.0.0/24'") "," SET(
                           "router", "main", "'peers':'acme.main'")));
    apply(IN("acme", SET("router", "main", "'peers':'globex.main'")));
    apply(BY_OPERATOR(WITH_MEMBERS("acme") "," WITH_MEMBERS("globex")));
    assert_int_equal(members_of("acme") + members_of("globex"), 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_members_go_only_by_option_and_with_consent),
        PROJECTS(test_an_undo_restores_members_and_peerings),
        PROJECTS(test_a_member_that_the_change_releases_stays),
        PROJECTS(test_two_projects_that_peer_go_together),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
