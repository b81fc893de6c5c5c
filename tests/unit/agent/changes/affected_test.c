/* A port's firewalls decide what other nodes admit from it, so a change of them waits for those
 * nodes. The client is on n1, the server with the rule on n2, and a bystander on n3. */
#include "agent_cluster.h"

#define PORT(name, node, overlay, more)                                                           \
    "{'kind':'port','name':'" name "','nodes':'" node "','spec':{'type':'tap','switch':'" overlay \
    "'" more "}}"
#define OVERLAY(name, nodes, more) \
    "{'kind':'overlay','name':'" name "','nodes':" nodes ",'spec':{'underlay':'eth2'" more "}}"
#define ADDRESS(n) \
    "{'kind':'nic','name':'eth2','nodes':'n" n "','spec':{'address':'10.50.0." n "/24'}}"
#define HAS(firewall) ",'firewall':'" firewall "'"
#define CLIENT(more) PORT("client", "n1", "red", ",'guest_mac':'02:00:00:00:00:01'" more)

static void tenant_create(void)
{
    does(0, "change.apply", APPLY(ADDRESS("1") "," ADDRESS("2") "," ADDRESS("3")));
    does(0, "change.apply",
        APPLY("{'kind':'firewall','name':'friends'},{'kind':'firewall','name':'other'},"
              "{'kind':'firewall','name':'web','spec':{'in':[{'tcp':90,'from':'friends'}]}}"));
    does(0, "change.apply", APPLY(OVERLAY("red", "'all'", "")));
    does(0, "change.apply", APPLY(PORT("server", "n2", "red", HAS("web"))));
    does(0, "change.apply", APPLY(PORT("bystander", "n3", "red", HAS("other"))));
    does(0, "change.apply", APPLY(CLIENT(HAS("friends"))));
}

/* "n1:active n2:waiting" */
static void expect_nodes_through(unsigned node, const char *params, const char *expected)
{
    const struct value *nodes = value_get(does(node, "change.apply", params), "nodes");
    struct buf b = BUF_INIT;
    for (char name[] = "n1"; name[1] <= '3'; name[1]++)
        for (size_t i = 0; i < nodes->n; i++)
            if (strcmp(text_at(nodes->v[i], "node"), name) == 0)
                buf_printf(&b, "%s%s:%s", b.n ? " " : "", name, text_at(nodes->v[i], "state"));
    assert_string_equal(buf_cstr(&b), expected);
    buf_done(&b);
}

static void expect_nodes(const char *params, const char *expected)
{
    expect_nodes_through(0, params, expected);
}

static void test_the_node_with_the_rule_is_awaited(void **state)
{
    (void)state;
    tenant_create();
    expect_nodes(APPLY(CLIENT("")), "n1:active n2:active");
    expect_nodes(APPLY(CLIENT(HAS("friends"))), "n1:active n2:active");
    expect_nodes(APPLY(CLIENT(HAS("other"))), "n1:active n2:active");
}

/* These drafts hold only the change's scope, which lacks the server. */
static void test_the_rule_is_found_outside_the_scope(void **state)
{
    (void)state;
    tenant_create();
    assert_int_equal(count_at(does(2, "change.plan", APPLY(CLIENT(""))), "nodes"), 2);
    expect_nodes_through(2, APPLY(CLIENT("")), "n1:active n2:active");
    does(0, "change.apply", APPLY(PORT("second", "n1", "red", HAS("friends"))));
    expect_nodes(APPLY(CLIENT(HAS("friends"))), "n1:active n2:active");
    expect_nodes(APPLY(CLIENT("")), "n1:active n2:active");
}

static void test_overlays_have_firewalls_too(void **state)
{
    (void)state;
    tenant_create();
    does(0, "change.apply", APPLY(OVERLAY("blue", "['n1','n3']", HAS("web"))));
    expect_nodes(APPLY(CLIENT("")), "n1:active n2:active n3:active");
    does(0, "change.apply", APPLY(OVERLAY("blue", "['n1','n3']", HAS("friends"))));
    expect_nodes(APPLY(OVERLAY("blue", "['n1','n3']", "")), "n1:active n2:active n3:active");
}

static void test_other_changes_of_ports_wait_for_no_other_node(void **state)
{
    (void)state;
    tenant_create();
    expect_nodes(APPLY(CLIENT(",'firewall':['friends','other']")), "n1:active");
    expect_nodes(APPLY(PORT("new", "n1", "red", HAS("friends"))), "n1:active");
    expect_nodes(APPLY("{'op':'delete','kind':'port','name':'new'}"), "n1:active");
}

static void test_an_unreachable_node_is_named(void **state)
{
    (void)state;
    tenant_create();
    c.node[1].cut = true;
    pass(12000);
    expect_nodes(APPLY(CLIENT("")), "n1:active n2:waiting");
}

static void test_a_paused_node_is_named(void **state)
{
    (void)state;
    tenant_create();
    does(0, "node.pause", "{'name':'n2'}");
    expect_nodes(APPLY(CLIENT("")), "n1:active n2:waiting");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_the_node_with_the_rule_is_awaited),
        THREE(test_the_rule_is_found_outside_the_scope),
        THREE(test_overlays_have_firewalls_too),
        THREE(test_other_changes_of_ports_wait_for_no_other_node),
        THREE(test_an_unreachable_node_is_named),
        THREE(test_a_paused_node_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
