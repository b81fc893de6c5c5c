/* project_messages_test.c: the most common messages stay useful in a project. */
#include "intent/project/reply.h"
#include "project_world.h"

static void expect_in(const struct value *v, const char *text, bool has)
{
    struct buf json = BUF_INIT;
    value_to_json(v, 0, &json);
    if ((strstr(buf_cstr(&json), text) != NULL) != has)
        fail_msg("%s \"%s\": %s", has ? "lacks" : "has", text, buf_cstr(&json));
    buf_done(&json);
}

static void test_errors_have_cause_and_fix(void **state)
{
    static const char *const rows[][2] = {
        {DOC("overlay", "db", "'router':'mian'"), "did you mean main?"},
        {DOC("overlay", "db", "'router':'main','subnet':'10.1.0.128/25'"), "choose another subnet"},
        {DOC("overlay", "db", "'router':'main','subnet':'10.2.0.5/24'"), "such as 10.99.0.0/24"},
        {DOC("overlay", "s", "'router':'main','subnet':'10.2.0.0/30'") "," DOC(
             "port", "a", "'switch':'s'") "," DOC("port", "b", "'switch':'s'"),
            "enlarge the subnet"},
        {DELETE("router", "main"), "karctl overlay show web"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        const struct value *e = refuses(0, "change.plan", what(IN("acme", "%s"), rows[i][0]));
        expect_in(at(e, "fix"), rows[i][1], true);
        expect_in(e, "not shown", false);
    }
}

static void test_a_plan_names_the_new_gateway(void **state)
{
    (void)state;
    netstate_link(kernel_fake_state(c.node[0].t.kernel), "acme.www")->carrier = true;
    pass(1500);
    const struct value *v = does(
        0, "change.plan", IN("acme", SET("overlay", "web", "'subnet':'10.5.0.0/24'")));
    expect_in(v, "the gateway changes from 10.1.0.1 to 10.5.0.1", true);
    expect_in(v, "Connect web to router main, with gateway 10.5.0.1", true);
    expect_in(v, "not shown", false);
}

/* The underlay is 192.0.2.0/24. */
static void test_an_overlapping_subnet_reveals_no_host(void **state)
{
    (void)state;
    apply(IN("acme", DOC("overlay", "same", "'router':'main','subnet':'192.0.2.0/24'")));
    const struct value *v = does(0, "change.plan",
        IN("acme", DOC("overlay", "db", "'router':'main','description':'192.0.2.2'") "," DOC(
                       "router", "second", "")));
    expect_in(at(v, "nodes"), "Create overlay db", true);
    expect_in(at(v, "nodes"), "192.0.2.", false);
    expect_in(at(v, "nodes"), "in table", false);
    expect_in(v, "overlay-underlay", false);
}

static void test_an_unreachable_node_is_the_operators_task(void **state)
{
    (void)state;
    c.node[2].cut = true;
    pass(20000);
    const struct value *v = does(0, "change.apply",
        "{'project':'acme','wait':true,'timeout_ms':100,'docs':[{'kind':'port','name':'db','nodes':"
        "'n3','spec':{'switch':'web'}}]}");
    expect_text(v, "nodes/0/reason/fix", "wait, and ask the operator if this lasts");
}

static void test_a_missing_kernel_feature_is_the_operators_task(void **state)
{
    (void)state;
    kernel_fake_feature(c.node[0].t.kernel, KF_VETH, false);
    expect_text(
        refused(IN("acme", DOC("port", "db", "'switch':'web','type':'veth'")), "kernel-lacks"),
        "fix", "ask the operator");
}

static void test_the_rules_of_a_host_are_withheld(void **state)
{
    struct map words = MAP_INIT;
    struct project_reader r = {
        project_open(c.node[2].t.agent->intent, stored(KIND_PROJECT, "acme")), &words};
    struct err e;
    (void)state;
    err_set(&e, ERR_BLOCKED, "the firewall of n1 blocks router acme.main",
        "chain forward of table inet filter drops it", fix("add a rule to chain forward"));
    err_detail(&e, DETAIL_HOST_FIREWALL);
    struct value *full = err_to_value(&e), *shown = project_error(&r, full, NULL);
    expect_text(shown, "what", "the firewall of n1 blocks router main");
    expect_in(shown, "chain", false);
    value_free(shown);
    value_free(full);
    project_close(&r.project);
    map_done(&words);
}

/* kar names a guest after a process or namespace of the host. */
static void test_a_warning_keeps_its_meaning_without_the_guests_name(void **state)
{
    struct map words = MAP_INIT;
    struct project_reader r = {
        project_open(c.node[2].t.agent->intent, stored(KIND_PROJECT, "acme")), &words};
    struct err e;
    (void)state;
    err_set(&e, ERR_IN_USE, "changing overlay acme.web affects VM vm_104", NULL, NULL);
    err_detail(&e, "affects-vms");
    struct value *full = err_to_value(&e), *shown = project_error(&r, full, NULL);
    expect_text(shown, "what", "the change affects attached guests");
    value_free(shown);
    value_free(full);
    project_close(&r.project);
    map_done(&words);
}

/* An adopted object keeps its name, which can be any word. */
static void test_the_names_of_another_project_withhold_nothing(void **state)
{
    (void)state;
    apply(BY_OPERATOR(DOC("firewall", "subnet", "'project':'globex'")));
    expect_in(does(0, "change.plan", IN("acme", SET("overlay", "web", "'subnet':'10.5.0.0/24'"))),
        "Give web the subnet 10.5.0.0/24", true);
    expect_in(refused(IN("acme", DOC("overlay", "db", "'router':'main','subnet':'10.1.0.0/25'")),
                  "address-taken"),
        "subnet 10.1.0.0/25 of overlay db overlaps", true);
}

static void test_a_host_interface_with_an_ordinary_name_is_not_named(void **state)
{
    (void)state;
    apply(BY_OPERATOR(DOC("switch", "backup", "") "," DOC(
        "port", "sniffer", "'switch':'backup'") "," SET("port", "acme.www", "'mirror':'sniffer'")));
    const struct value *v = does(0, "change.plan",
        IN("acme", SET("port", "www", "'multi_queue':true,'description':'sniffer'")));
    expect_in(at(v, "nodes"), "Recreate port www", true);
    expect_in(at(v, "nodes"), "sniffer", false);
    assert_true(value_get_int(at(v, "nodes/0"), "withheld", 0) > 0);
}

static void test_a_cause_that_only_others_explain_is_withheld(void **state)
{
    (void)state;
    apply(BY_OPERATOR(
        DOC("router", "edge", "'exit':'public','exit_nodes':'n1','address':'198.51.100.100/24'")));
    const struct value *e = refused(
        IN("acme", SET("router", "main", "'address':'198.51.100.100/24','description':'edge'")),
        "address-taken");
    expect_text(e, "what", "address 198.51.100.100 is taken");
    expect_in(e, "edge", false);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_errors_have_cause_and_fix),
        PROJECTS(test_a_plan_names_the_new_gateway),
        PROJECTS(test_an_overlapping_subnet_reveals_no_host),
        PROJECTS(test_an_unreachable_node_is_the_operators_task),
        PROJECTS(test_a_missing_kernel_feature_is_the_operators_task),
        PROJECTS(test_the_rules_of_a_host_are_withheld),
        PROJECTS(test_a_warning_keeps_its_meaning_without_the_guests_name),
        PROJECTS(test_the_names_of_another_project_withhold_nothing),
        PROJECTS(test_a_host_interface_with_an_ordinary_name_is_not_named),
        PROJECTS(test_a_cause_that_only_others_explain_is_withheld),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
