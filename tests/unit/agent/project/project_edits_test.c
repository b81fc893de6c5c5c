/* project_edits_test.c: whatever the operator and other projects have done, a project can still
 * edit, rename and delete its objects. */
#include "project_world.h"

#define EDIT(op, kind, name, spec) \
    "{'op':'" op "','kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define SWITCH_ON(nodes) "{'op':'set','kind':'switch','name':'public','nodes':'" nodes "'}"
#define FORCED(docs) "{'yes':true,'force':true,'timeout_ms':500,'docs':[" docs "]}"
#define PROVISIONAL(docs) "{'yes':true,'provisional':true,'wait':false,'docs':[" docs "]}"

/* None of them uses more of a quota. */
static const char *const edits[] = {
    SET("router", "main", "'description':'x'"),
    SET("overlay", "web", "'description':'x'"),
    SET("firewall", "https", "'description':'x'"),
    SET("port", "www", "'description':'x'"),
    SET("router", "main", "'forwards':[{'tcp':20080,'to':'www:8080'}]"),
    SET("router", "main", "'forwards':null,'exit':'none'"),
    SET("overlay", "web", "'ntp':'10.1.0.9'"),
    SET("firewall", "https", "'in':[{'tcp':8443,'from':'web'}]"),
    SET("port", "www", "'firewall':null,'address':'10.1.0.77'"),
    RENAME("router", "main", "other"),
    RENAME("overlay", "web", "other"),
    RENAME("firewall", "https", "other"),
    RENAME("port", "www", "other"),
    DELETE("port", "www") "," DELETE("firewall", "https"),
};
enum { DESCRIPTIONS = 4 };

static int open_forwarding(void **state)
{
    open_projects(state);
    apply(IN("acme", SET("router", "main", "'forwards':[{'tcp':20080,'to':'www'}]")));
    return 0;
}

static void expect_editable(void)
{
    size_t blocked = 0;
    for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
        struct test_call call = {0};
        test_begin(&c.node[0].t, &call, "change.plan", what(IN("acme", "%s"), edits[i]));
        for (settle(); !call.answer;)
            pass(1);
        const struct value *docs = at(call.answer, "result/docs");
        if (!docs || (i < DESCRIPTIONS && (docs->n != 1 || count_at(docs->v[0], "changes") != 1))) {
            print_error("%s: %s\n", edits[i],
                docs ? "changes something else" : text_at(call.answer, "error/what"));
            blocked++;
        }
        call.call = NULL;
        test_end(&call);
    }
    assert_int_equal(blocked, 0);
}

/* The operator makes one change on each side of a partition. */
static void race(const char *on_n1, const char *on_n3)
{
    c.node[2].cut = true;
    pass(15000);
    does(2, "change.apply", on_n3);
    does(0, "change.apply", on_n1);
    c.node[2].cut = false;
    pass(10000);
}

/* --- names ------------------------------------------------------------------------------------ */

static void test_two_peers_with_one_short_name(void **state)
{
    (void)state;
    apply(BY_OPERATOR(DOC("router", "core", "")));
    apply(IN("acme", EDIT("add", "router", "main", "'peers':'core'")));
    apply(BY_OPERATOR(EDIT("add", "router", "acme.main", "'peers':'core'")));
    expect_json(at(does(0, "object.show", "{'project':'acme','kind':'router','name':'main'}"),
                    "spec/peers"),
        "['acme.core','core']");
    expect_editable();
    apply(IN("acme", EDIT("remove", "router", "main", "'peers':'acme.core'")));
    expect_stored(KIND_ROUTER, "acme.main", "peers", "['core']");
}

static void test_a_peer_with_the_name_of_a_member(void **state)
{
    (void)state;
    apply(BY_OPERATOR(DOC("router", "www", "") "," DOC("router", "second", "") "," SET(
        "router", "acme.main", "'peers':['www','second']")));
    apply(IN("acme", DOC("router", "second", "")));
    expect_editable();
    apply(IN("acme", EDIT("add", "router", "main", "'peers':'acme.second'")));
    expect_stored(KIND_ROUTER, "acme.main", "peers", "['www','second','acme.second']");
}

static void test_a_rename_that_lists_a_peer_twice(void **state)
{
    (void)state;
    apply(IN("acme", SET("router", "main", "'peers':['globex.main','globex.next']")));
    apply(BY_OPERATOR(SET("overlay", "globex.web", "'subnet':'10.2.0.0/24'")));
    apply(IN("globex", SET("router", "main", "'peers':'acme.main'")));
    apply(BY_OPERATOR(RENAME("router", "globex.main", "globex.next")));
    apply(IN("acme", SET("router", "main", "'description':'y'")));
    expect_stored(KIND_ROUTER, "acme.main", "peers", "['globex.next']");
}

static void test_two_targets_with_one_short_name(void **state)
{
    (void)state;
    apply(BY_OPERATOR(
        SET("router", "acme.main", "'forwards':[{'tcp':20080,'targets':['acme.www','www']}]")));
    expect_editable();
}

static void test_a_firewall_that_got_a_twin_in_a_partition(void **state)
{
    (void)state;
    race(PROVISIONAL(DOC("firewall", "base", "'project':'acme'") "," SET(
             "overlay", "acme.web", "'firewall':'base'")),
        PROVISIONAL(DOC("firewall", "acme.base", "'project':'acme'")));
    expect_editable();
}

static void test_objects_outside_with_the_same_names(void **state)
{
    (void)state;
    apply(BY_OPERATOR("{'kind':'router','name':'main','nodes':'n2'}," DOC(
        "firewall", "https", "") "," DOC("switch", "web", "") "," DOC("port", "www",
        "'switch':'web'") "," DOC("switch", "other", "")));
    expect_editable();
}

/* --- the operator's settings ------------------------------------------------------------------ */

static void test_quotas_that_are_exceeded(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SET("project", "acme",
        "'quota':{'routers':0,'overlays':0,'ports':0,'firewalls':0,'rules':0,'matches':0,"
        "'forwards':0,'routes':0,'addresses':0}")));
    expect_editable();
}

static void test_addresses_that_are_taken_away(void **state)
{
    (void)state;
    apply(BY_OPERATOR(
        SET("project", "acme", "'addresses':['198.51.100.96/28','10.1.0.0/16']") "," SET(
            "router", "acme.main", "'nat':false,'announce':true")));
    apply(BY_OPERATOR(SET("project", "acme", "'addresses':'198.51.100.64/28'")));
    expect_editable();
}

static void test_another_exit_than_the_projects(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SET("router", "acme.main", "'exit':'host'")));
    expect_editable();
}

static void test_fields_and_members_of_the_operator(void **state)
{
    (void)state;
    apply(BY_OPERATOR(DOC("port", "probe", "'switch':'public'") "," SET(
        "router", "acme.main", "'dns':'192.0.2.53','connections_max':5") "," SET("overlay",
        "acme.web", "'mtu':1300") "," SET("port", "acme.www",
        "'guard':false,'mirror':'probe','rate_mbit':1") "," DOC("port", "vnet0",
        "'switch':'acme.web','type':'existing'")));
    expect_editable();
    apply(IN("acme", SET("port", "vnet0", "'firewall':'https'")));
}

/* --- the hosts -------------------------------------------------------------------------------- */

static void test_an_exit_node_without_the_switch(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SWITCH_ON("all")));
    race(PROVISIONAL(SWITCH_ON("n1,n2")),
        PROVISIONAL(SET("router", "acme.main", "'exit_nodes':['n1','n3']")));
    expect_editable();
}

static void test_an_underlay_without_an_address(void **state)
{
    (void)state;
    apply(FORCED(SET("nic", "eth1", "'address':{'n3':null}")));
    expect_editable();
}

static void test_a_paused_and_an_unreachable_node(void **state)
{
    (void)state;
    does(1, "node.pause", "{'name':'n2'}");
    c.node[2].cut = true;
    pass(20000);
    expect_editable();
}

/* --- peers ------------------------------------------------------------------------------------ */

static void peer_with_globex(void)
{
    apply(IN("globex", SET("overlay", "web", "'subnet':'10.2.0.0/24'")));
    apply(IN("globex", SET("router", "main", "'peers':'acme.main'")));
    apply(IN("acme", SET("router", "main", "'peers':'globex.main'")));
}

static void test_a_peer_of_another_project(void **state)
{
    (void)state;
    peer_with_globex();
    expect_editable();
    const char *rename = "{'project':'acme','docs':[" RENAME("router", "main", "other") "]}";
    expect_text(refuses(0, "change.apply", rename), "warnings/0/what",
        "renaming router main ends its peering with globex.main");
    apply(IN("acme", RENAME("router", "main", "other")));
    expect_stored(KIND_ROUTER, "globex.main", "peers", "['acme.main']");
}

static void test_a_peer_whose_subnet_has_come_to_overlap(void **state)
{
    (void)state;
    apply(IN("globex", SET("router", "main", "'peers':'acme.main'") "," SET(
                           "overlay", "web", "'subnet':'10.2.0.0/24'")));
    race(PROVISIONAL(SET("router", "acme.main", "'peers':'globex.main'")),
        PROVISIONAL(SET("overlay", "globex.web", "'subnet':'10.1.0.0/16'")));
    expect_editable();
}

static void test_a_deleted_peer(void **state)
{
    (void)state;
    peer_with_globex();
    apply(IN("globex", DELETE("port", "www") "," DELETE("firewall", "https") "," DELETE(
                           "overlay", "web") "," DELETE("router", "main")));
    expect_editable();
}

#define EDITS(f) cmocka_unit_test_setup_teardown(f, open_forwarding, close_all)

int main(int argc, char **argv)
{
    const struct CMUnitTest tests[] = {
        EDITS(test_two_peers_with_one_short_name),
        EDITS(test_a_peer_with_the_name_of_a_member),
        EDITS(test_a_rename_that_lists_a_peer_twice),
        EDITS(test_two_targets_with_one_short_name),
        EDITS(test_a_firewall_that_got_a_twin_in_a_partition),
        EDITS(test_objects_outside_with_the_same_names),
        EDITS(test_quotas_that_are_exceeded),
        EDITS(test_addresses_that_are_taken_away),
        EDITS(test_another_exit_than_the_projects),
        EDITS(test_fields_and_members_of_the_operator),
        EDITS(test_an_exit_node_without_the_switch),
        EDITS(test_an_underlay_without_an_address),
        EDITS(test_a_paused_and_an_unreachable_node),
        EDITS(test_a_peer_of_another_project),
        EDITS(test_a_peer_whose_subnet_has_come_to_overlap),
        EDITS(test_a_deleted_peer),
    };
    if (argc > 1)
        cmocka_set_test_filter(argv[1]);
    return cmocka_run_group_tests(tests, NULL, NULL);
}
