/* project_lifecycle_test.c: projects while nodes come and go, changes are undone, the cluster is
 * partitioned, and hooks create ports. */
#include "agent/converge/converge.h"
#include "intent/kinds/router_exit.h"
#include "project_world.h"

enum { DETECTED_MS = 20000 };

static void seconds(int s)
{
    for (int i = 0; i < s * 20; i++) {
        for (unsigned k = 0; k < NODES; k++) {
            c.node[k].t.now += 50;
            c.node[k].t.wall += 50;
        }
        settle();
    }
}

static bool has_link(unsigned node, const char *name)
{
    return netstate_link(kernel_fake_state(c.node[node].t.kernel), name) != NULL;
}

static void expect_in(const struct value *v, const char *part, bool has)
{
    struct buf json = BUF_INIT;
    value_to_json(v, 0, &json);
    if ((strstr(buf_cstr(&json), part) != NULL) != has)
        fail_msg("expected %s\"%s\" in %s", has ? "" : "no ", part, buf_cstr(&json));
    buf_done(&json);
}

static void expect_no_conflicts(void)
{
    expect_in(does(0, "conflicts.list", NULL), "\"name\"", false);
}

/* --- nodes --- */

static void test_a_project_follows_a_renamed_node(void **state)
{
    (void)state;
    apply(BY_OPERATOR("{'op':'set','kind':'project','name':'acme','nodes':'n1,n2'}"));
    does(0, "node.rename", "{'name':'n2','to':'edge'}");
    seconds(1);
    expect_stored(KIND_PROJECT, "acme", "exit_nodes", "['n1','edge']");
    apply(IN("acme", DOC("router", "second", "")));
    expect_json(at(does(0, "object.show", "{'kind':'router','name':'acme.second'}"), "nodes"),
        "['edge','n1']");
    apply(BY_OPERATOR(SET("project", "acme", "'exit_nodes':['edge']")));
    expect_stored(KIND_ROUTER, "acme.main", "exit_nodes", "['edge']");
    expect_no_conflicts();
}

static void test_a_project_survives_the_removal_of_its_exit_node(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SET("project", "acme", "'exit_nodes':['n2']")));
    seconds(20);
    does(0, "node.remove", "{'name':'n2'}");
    seconds(5);
    expect_stored(KIND_PROJECT, "globex", "exit_nodes", "['n1']");
    assert_true(has_link(0, "acme.www"));
    apply(IN("acme", DOC("port", "db", "'switch':'web'")));
    apply(BY_OPERATOR(SET("project", "acme", "'exit_nodes':['n1']")));
    expect_stored(KIND_ROUTER, "acme.main", "exit_nodes", "['n1']");
    expect_no_conflicts();
}

#define SMALL_ON(node)                                                                             \
    "{'kind':'project','name':'small','nodes':'" node "','spec':{'underlay':'eth1','exit':'host'}" \
    "}"
#define SMALL_DOCS DOC("router", "main", "") "," DOC("firewall", "ssh", "'in':[{'tcp':22}]")

/* Its firewalls and tokens do not depend on a node. */
static void test_a_project_survives_the_removal_of_its_only_node(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SMALL_ON("n2")));
    apply(IN("small", SMALL_DOCS));
    seconds(20);
    does(0, "node.remove", "{'name':'n2'}");
    seconds(5);
    assert_null(stored(KIND_ROUTER, "small.main"));
    expect_stored(KIND_PROJECT, "small", "exit", "'host'");
    expect_text(does(0, "conflicts.list", NULL), "leftovers/0/reason/advice",
        "set the nodes of project n2/small");
    apply(BY_OPERATOR("{'op':'set','kind':'project','name':'small','nodes':'n1'}"));
    apply(IN("small", SMALL_DOCS));
    assert_true(has_link(0, "small.main"));
    expect_no_conflicts();
}

static void test_a_project_moves_to_a_replacement(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SMALL_ON("n2")));
    apply(IN("small", SMALL_DOCS));
    seconds(20);
    c.node[1].cut = true;
    seconds(60);
    does(0, "node.replace", "{'name':'n2','by':'n3','yes':true}");
    seconds(20);
    assert_true(has_link(2, "small.main"));
    expect_stored(KIND_PROJECT, "acme", "exit_nodes", "['n1','n2']");
    expect_no_conflicts();
}

static void test_a_node_that_leaves_keeps_no_project(void **state)
{
    (void)state;
    seconds(20);
    does(1, "cluster.leave", "{'force':true}");
    seconds(5);
    const struct value *kept = at(does(1, "status", NULL), "kept");
    expect_in(kept, "overlay acme.web", true);
    expect_in(kept, "project", false);
    expect_in(does(1, "host.import", "{'kept':true}"), "acme", false);
}

static void test_import_skips_a_projects_links(void **state)
{
    (void)state;
    expect_in(at(does(0, "host.import", NULL), "docs"), "acme", false);
}

/* --- history --- */

static void undo(const char *params)
{
    char *change = mem_printf("{'yes':true,'change':'%s'}", text_at(apply(params), "change"));
    does(0, "change.undo", change);
    seconds(1);
    free(change);
}

static void test_undo_restores_a_project_with_its_members(void **state)
{
    (void)state;
    undo(BY_OPERATOR(SET("project", "acme", "'rate_mbit':10,'exit_nodes':['n2']")));
    expect_stored(KIND_PORT, "acme.www", "rate_mbit", "");
    expect_stored(KIND_ROUTER, "acme.main", "exit_nodes", "['n1','n2']");
    undo(BY_OPERATOR(SET("router", "acme.main", "'project':null")));
    expect_stored(KIND_PORT, "acme.www", "project", "'acme'");
    undo(BY_OPERATOR(DELETE("port", "acme.www") "," DELETE("firewall", "acme.https") "," DELETE(
        "overlay", "acme.web") "," DELETE("router", "acme.main") "," DELETE("project", "acme")));
    expect_text(does(1, "object.show", "{'project':'acme','kind':'port','name':'www'}"),
        "status/n1/state", "active");
    expect_no_conflicts();
}

static void test_undo_leaves_no_member_without_its_project(void **state)
{
    (void)state;
    char *change = mem_printf(
        "{'yes':true,'change':'%s'}", text_at(apply(BY_OPERATOR(SMALL_ON("n1"))), "change"));
    apply(IN("small", SMALL_DOCS));
    expect_text(refuses(0, "change.undo", change), "code", "in-use");
    free(change);
}

static void test_an_unconfirmed_change_is_rolled_back(void **state)
{
    (void)state;
    apply("{'yes':true,'confirm_s':10,'docs':[" SET("project", "acme", "'rate_mbit':10") "," SET(
        "router", "globex.main", "'project':null") "," SMALL_ON("n1") "]}");
    expect_stored(KIND_PORT, "acme.www", "rate_mbit", "10");
    refused(IN("small", SMALL_DOCS), "busy");
    seconds(40);
    expect_stored(KIND_PORT, "acme.www", "rate_mbit", "");
    expect_stored(KIND_PORT, "globex.www", "project", "'globex'");
    assert_null(stored(KIND_PROJECT, "small"));
    expect_no_conflicts();
}

static void test_an_export_recreates_the_projects(void **state)
{
    struct buf params = BUF_INIT;
    buf_add_str(&params, "{\"yes\":true,\"docs\":");
    value_to_json(
        at(does(0, "history.export",
               "{'kinds':['nic','switch','project','router','overlay','firewall','port']}"),
            "docs"),
        0, &params);
    buf_add_str(&params, "}");
    assert_true(value_is(at(apply(buf_cstr(&params)), "change"), VALUE_NULL));
    close_all(state);
    open_cluster(state);
    apply(buf_cstr(&params));
    expect_stored(KIND_ROUTER, "globex.main", "address", "['198.51.100.112/24']");
    expect_text(does(1, "object.show", "{'project':'acme','kind':'port','name':'www'}"),
        "status/n1/state", "active");
    buf_done(&params);
}

static void test_a_restored_node_has_the_later_members(void **state)
{
    struct node *n = &c.node[2];
    (void)state;
    test_agent_stop(&n->t);
    struct store *backup = store_copy(n->t.store);
    node_start(n);
    seconds(3);
    does(2, "change.apply", IN("acme", DOC("firewall", "later", "")));
    seconds(3);
    test_agent_stop(&n->t);
    n->t.store_real->close(n->t.store);
    n->t.store = backup;
    backup->ops = &n->t.store_ops;
    node_start(n);
    seconds(5);
    expect_text(does(2, "object.show", "{'project':'acme','kind':'firewall','name':'later'}"),
        "name", "later");
    assert_int_equal(at(does(2, "object.list", "{'project':'acme'}"), "objects")->n, 6);
}

/* --- partitions --- */

/* n1 and n3 each accept a change without the other's. */
static void race(const char *on_n1, const char *on_n3)
{
    seconds(20);
    c.node[2].cut = true;
    seconds(DETECTED_MS / 1000);
    apply(on_n1);
    does(2, "change.apply", what("{'wait':false,%s", on_n3 + 1));
    c.node[2].cut = false;
    seconds(60);
}

static void test_two_projects_of_one_name(void **state)
{
    (void)state;
    race(BY_OPERATOR(DOC("project", "twin", "'underlay':'eth1'")),
        BY_OPERATOR(DOC("project", "twin", "'underlay':'eth1','exit':'host'")));
    const struct value *v = at(does(1, "conflicts.list", NULL), "not_admitted/0");
    expect_text(v, "name", "twin");
    char *loser = mem_printf(
        BY_OPERATOR(DELETE("project", "%s")), text_at(v, "reason/actions/1/params/docs/0/name"));
    apply(IN("twin", DOC("router", "main", "")));
    expect_stored(KIND_ROUTER, "twin.main", "exit", "");
    apply(loser);
    expect_no_conflicts();
    free(loser);
}

static void test_a_member_of_a_deleted_project_is_reported(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SMALL_ON("n3")));
    race(BY_OPERATOR(DELETE("project", "small")), IN("small", DOC("firewall", "late", "")));
    expect_in(does(1, "conflicts.list", NULL), "there is no project small", true);
    apply(BY_OPERATOR(DELETE("firewall", "small.late")));
    expect_no_conflicts();
}

static void test_a_port_of_a_released_network_is_blocked(void **state)
{
    (void)state;
    race(BY_OPERATOR(SET("router", "acme.main", "'project':null")),
        IN("acme", DOC("port", "late", "'switch':'web'")));
    expect_text(
        does(1, "object.show", "{'kind':'port','name':'acme.late'}"), "status/n3/state", "blocked");
    apply(BY_OPERATOR(SET("port", "acme.late", "'project':null")));
    expect_no_conflicts();
}

static void test_both_sides_exceed_a_quota(void **state)
{
    (void)state;
    apply(BY_OPERATOR(SET("project", "acme", "'quota':{'ports':2}")));
    race(IN("acme", DOC("port", "a", "'switch':'web'")),
        IN("acme", DOC("port", "b", "'switch':'web'")));
    assert_true(has_link(0, "acme.a") && has_link(2, "acme.b"));
    refused(IN("acme", DOC("port", "c", "'switch':'web'")), "limit");
    apply(IN("acme", SET("port", "b", "'firewall':'https'")));
    expect_no_conflicts();
}

/* --- guests --- */

static void test_a_port_moves_within_its_project(void **state)
{
    (void)state;
    does(2, "port.move", "{'name':'acme.www','to':'n2','force':true,'yes':true}");
    seconds(1);
    expect_stored(KIND_PORT, "acme.www", "project", "'acme'");
    assert_true(has_link(1, "acme.www") && !has_link(0, "acme.www"));
}

/* The domain would otherwise depend on the project, and keep a limit that has changed. */
static void test_libvirts_xml_lacks_what_a_port_inherits(void **state)
{
    (void)state;
    const char *show = "{'kind':'port','name':'acme.www'}";
    apply(BY_OPERATOR(SET("project", "acme", "'rate_mbit':10")));
    const struct value *xml = at(does(0, "object.show", show), "live/n1/libvirt");
    expect_in(xml, "<kar:port name='acme.www' switch='acme.web'", true);
    expect_in(xml, "project=", false);
    expect_in(xml, "rate_mbit=", false);
    apply(BY_OPERATOR(SET("port", "acme.www", "'rate_mbit':20")));
    expect_in(at(does(0, "object.show", show), "live/n1/libvirt"), "rate_mbit='20'", true);
}

static void test_a_new_gateway_leaves_no_gap(void **state)
{
    (void)state;
    seconds(20);
    const struct value *plan = does(
        0, "change.plan", BY_OPERATOR(SET("project", "acme", "'gateway':'198.51.100.253/24'")));
    expect_in(plan, "default route via 198.51.100.253", true);
    expect_in(plan, "Remove the default route", false);
}

static size_t first_operation(const struct value *operations, const char *op, size_t from)
{
    while (from < operations->n && strncmp(text_at(operations->v[from], "op"), op, strlen(op)) != 0)
        from++;
    return from;
}

/* With its new filter, the exit would let packets for the nodes out by its former route. The
 * gateway fe80::2 is also the next hop towards the host. */
static void test_an_exit_has_no_route_while_its_type_changes(void **state)
{
    static const char *const edits[] = {
        BY_OPERATOR(SET("router", "acme.main",
            "'exit':'host','exit_nodes':'n1','address':null,'gateway':null")),
        BY_OPERATOR(SET("router", "acme.main",
            "'exit':'public','exit_nodes':'n1','address':['198.51.100.96/24','2001:db8::9/"
            "64'],'gateway':['198.51.100.254','fe80::2']")),
    };
    (void)state;
    apply(BY_OPERATOR(SET("overlay", "acme.web", "'subnet':['10.1.0.0/24','fd00:1::/64']")));
    apply(edits[1]);
    for (size_t i = 0; i < ARRAY_LEN(edits); i++) {
        seconds(20);
        const struct value *plan = does(0, "change.plan", edits[i]);
        const struct value *operations = at(plan, "nodes/0/operations");
        size_t filter = first_operation(operations, "element-", 0), defaults = 0;
        for (size_t k = 0; (k = first_operation(operations, "route-delete", k)) < filter; k++)
            defaults += strstr(text_at(operations->v[k], "text"), "default") != NULL;
        assert_int_equal(defaults, 2);
        apply(edits[i]);
        seconds(20);
        expect_text(does(0, "object.show", "{'kind':'router','name':'acme.main'}"),
            "status/n1/state", "active");
    }
}

/* --- the hosts' networks --- */

static bool is_host_network(const char *text)
{
    struct ip ip;
    assert_int_equal(ip_parse(text, &ip), 0);
    return exit_is_host_network(c.node[0].t.agent->intent, &ip, NULL);
}

static void test_all_subnets_of_a_host_are_blocked(void **state)
{
    enum { SUBNETS = 600 };
    struct netstate *s = kernel_fake_state(c.node[1].t.kernel);
    (void)state;
    for (unsigned i = 0; i < SUBNETS; i++) {
        struct netaddr row = {.link = "eth2"};
        prefix_parse(what("10.%u.%u.1/25", 200 + i / 200, i % 200), &row.prefix);
        VEC_PUSH(&s->addrs, row);
        prefix_parse(what("2001:db8:%x::1/64", i), &row.prefix);
        VEC_PUSH(&s->addrs, row);
    }
    netstate_sort(s);
    seconds(20);
    for (unsigned i = 0; i < SUBNETS; i++) {
        assert_true(is_host_network(what("10.%u.%u.126", 200 + i / 200, i % 200)));
        assert_true(is_host_network(what("2001:db8:%x::9", i)));
    }
    assert_false(is_host_network("10.203.0.1") || is_host_network("192.0.3.1") ||
                 is_host_network("2001:db8:1000::1"));
    expect_text(does(0, "object.show", "{'kind':'router','name':'acme.main'}"), "status/n2/state",
        "active");
    expect_in(does(1, "doctor", NULL), "merged adjacent subnets", true);
}

/* --- renders --- */

static uint64_t full_renders(void)
{
    uint64_t n = 0;
    for (unsigned node = 0; node < NODES; node++) {
        const struct render_counts *counts = &converge_stats(c.node[node].t.agent)->renders;
        for (size_t i = FULL_NONE + 1; i < FULL_REASONS; i++)
            n += counts->applied[i] + counts->previewed[i];
    }
    return n;
}

static void test_changes_of_projects_need_no_full_render(void **state)
{
    static const char *const changes[] = {
        BY_OPERATOR(DOC("project", "small", "'underlay':'eth1','exit':'host'")),
        IN("small",
            SMALL_DOCS "," DOC("overlay", "web", "'router':'main','subnet':'10.1.0.0/24'") "," DOC(
                "port", "www", "'switch':'web','firewall':'ssh'")),
        BY_OPERATOR(SET("project", "small", "'host_ports':'20000-20099','quota':{'ports':9}")),
        IN("small", SET("router", "main", "'forwards':[{'tcp':20022,'to':'www:22'}]")),
        BY_OPERATOR(SET("project", "small", "'rate_mbit':10,'connections_max':9000")),
        BY_OPERATOR(SET("project", "small", "'exit_nodes':['n2'],'changes_per_minute':999")),
        BY_OPERATOR(SET("router", "small.main", "'project':null")),
        BY_OPERATOR(SET("router", "small.main", "'project':'small'")),
        BY_OPERATOR(SET("router", "acme.main", "'project':null")),
        BY_OPERATOR(SET("router", "acme.main", "'project':'acme'")),
        BY_OPERATOR(SET("project", "globex", "'gateway':'198.51.100.253/24'")),
        BY_OPERATOR(SET("project", "globex", "'addresses':'198.51.100.96/27'")),
        BY_OPERATOR(SET("project", "globex", "'exit_nodes':['n2']")),
        BY_OPERATOR(SET("project", "globex", "'exit':'host','gateway':null")),
        BY_OPERATOR(SET("project", "globex", "'underlay':'eth2'")),
        BY_OPERATOR(DOC("project", "empty", "'underlay':'eth1'")),
        BY_OPERATOR(DELETE("project", "empty")),
    };
    unsigned full = 0;
    (void)state;
    /* The oldest router with an exit by the host has the forwarding for all of them. */
    apply(BY_OPERATOR(SET("port", "acme.www", "'rate_mbit':5") "," SET("project", "acme",
        "'exit':'host','gateway':null") "," DOC("router", "first", "'exit':'host'")));
    seconds(20);
    for (size_t i = 0; i < ARRAY_LEN(changes); i++) {
        uint64_t before = full_renders();
        apply(changes[i]);
        seconds(3);
        if (full_renders() == before)
            continue;
        print_error("a full render for %s\n", changes[i]);
        full++;
    }
    assert_int_equal(full, 0);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        PROJECTS(test_a_project_follows_a_renamed_node),
        PROJECTS(test_a_project_survives_the_removal_of_its_exit_node),
        PROJECTS(test_a_project_survives_the_removal_of_its_only_node),
        PROJECTS(test_a_project_moves_to_a_replacement),
        PROJECTS(test_a_node_that_leaves_keeps_no_project),
        PROJECTS(test_import_skips_a_projects_links),
        PROJECTS(test_undo_restores_a_project_with_its_members),
        PROJECTS(test_undo_leaves_no_member_without_its_project),
        PROJECTS(test_an_unconfirmed_change_is_rolled_back),
        PROJECTS(test_an_export_recreates_the_projects),
        PROJECTS(test_a_restored_node_has_the_later_members),
        PROJECTS(test_two_projects_of_one_name),
        PROJECTS(test_a_member_of_a_deleted_project_is_reported),
        PROJECTS(test_a_port_of_a_released_network_is_blocked),
        PROJECTS(test_both_sides_exceed_a_quota),
        PROJECTS(test_a_port_moves_within_its_project),
        PROJECTS(test_libvirts_xml_lacks_what_a_port_inherits),
        PROJECTS(test_a_new_gateway_leaves_no_gap),
        PROJECTS(test_an_exit_has_no_route_while_its_type_changes),
        PROJECTS(test_all_subnets_of_a_host_are_blocked),
        PROJECTS(test_changes_of_projects_need_no_full_render),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
