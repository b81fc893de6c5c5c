/* A member runs an older version: objects of a kind that it does not know are not made. */
#include "agent/cluster/node_health.h"
#include "agent/draft/version_gate.h"
#include "agent/state.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "agent_cluster.h"

#define BOND                                                                                   \
    "{'docs':[{'kind':'bond','name':'up0','nodes':['n1'],'spec':{'members':['eth1']}}],'yes':" \
    "true}"
#define SWITCH "{'docs':[{'kind':'switch','name':'lan','nodes':['n1'],'spec':{}}],'yes':true}"

/* What n1 hears of n2. */
static void n2_says(const char *json)
{
    struct value *v = NULL;
    struct buf b = BUF_INIT;
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    value_to_msgpack(v, &b);
    agent_fact_heard(c.node[0].t.agent,
        &(struct gossip_action){.member = c.node[1].t.agent->identity.self, .bytes = b});
    value_free(v);
    buf_done(&b);
}

static void test_an_older_member_is_named(void **state)
{
    (void)state;
    n2_says("{\"version\":\"0.1.0\",\"converged\":true}");
    const struct value *e = refuses(0, "change.apply", BOND);
    expect_error(e, "kind-unknown", "/docs/0", "n2 does not support the kind bond");
    expect_error(e, "kind-unknown", "/docs/0", "upgrade kar on n2");
    does(0, "change.apply", SWITCH); /* a kind that every version knows */
}

static void test_the_published_level_decides(void **state)
{
    const char *firewall = "{'docs':[{'kind':'firewall','name':'www'}]}";
    (void)state;
    expect_text(does(0, "status", NULL), "nodes/1/feature_level", "0.6");
    n2_says("{\"level\":2}");
    does(0, "change.plan", BOND);
    expect_error(refuses(0, "change.plan", firewall), "kind-unknown", "/docs/0",
        "requires kar 0.3 on all nodes, and n2 runs 0.2");
    n2_says("{\"level\":99}");
    does(0, "change.plan", firewall);
    n2_says("{\"kinds\":[],\"tunnels\":{}}");
    expect_text(does(0, "status", NULL), "nodes/1/feature_level", "0.3");
}

/* To version 0.3, a rule with a comment, a protocol or an exception allows nothing. */
static void test_annotations_need_all_nodes(void **state)
{
    (void)state;
    n2_says("{\"level\":3}");
    expect_error(
        refuses(0, "change.apply",
            "{'docs':[{'kind':'firewall','name':'www','spec':{'in':{'tcp':22,'comment':'x'}}}]}"),
        "field-unknown", "/docs/0/spec/in", "n2 does not support comment");
    expect_error(refuses(0, "change.apply",
                     "{'docs':[{'kind':'firewall','name':'www','spec':{'in':{'protocol':50}}}]}"),
        "field-unknown", "/docs/0/spec/in", "n2 does not support other protocols");
    expect_error(
        refuses(0, "change.apply",
            "{'docs':[{'kind':'firewall','name':'www','spec':{'out':{'except':'10.0.0.0/8'}}}]}"),
        "field-unknown", "/docs/0/spec/out", "n2 does not support exceptions");
    expect_error(
        refuses(0, "change.apply",
            "{'docs':[{'kind':'switch','name':'lan','nodes':'n1','spec':{'description':'x'}}]}"),
        "field-unknown", "/docs/0/spec/description", "requires kar 0.4 on all nodes");
    does(0, "change.apply", "{'docs':[{'kind':'firewall','name':'www','spec':{'in':'ssh/tcp'}}]}");
}

static void test_a_label_brings_no_new_field_to_an_older_node(void **state)
{
    (void)state;
    does(0, "change.apply",
        "{'docs':[{'kind':'switch','name':'lan','nodes':'rack=a','spec':{'dns':'192.0.2.53'}}]}");
    n2_says("{\"level\":2}");
    expect_error(
        refuses(0, "change.apply",
            "{'docs':[{'op':'set','kind':'node','name':'n2','spec':{'labels':{'rack':'a'}}}]}"),
        "field-unknown", "/docs/0", "switch lan requires kar 0.3 on its nodes");
    does(0, "change.apply",
        "{'docs':[{'op':'set','kind':'node','name':'n2','spec':{'labels':{'rack':'b'}}},"
        "{'op':'set','kind':'node','name':'n3','spec':{'labels':{'rack':'a'}}}]}");
}

static void test_new_fields_are_not_given_to_an_older_node(void **state)
{
    (void)state;
    n2_says("{\"version\":\"0.1.0\",\"kinds\":[\"bond\"]}");
    expect_error(refuses(0, "change.apply",
                     "{'docs':[{'kind':'switch','name':'lan','nodes':['n2'],'spec':{'mac':"
                     "'02:00:00:00:00:01'}}]}"),
        "field-unknown", "/docs/0/spec/mac", "n2 does not support the field mac");
    expect_error(refuses(0, "change.apply",
                     "{'docs':[{'kind':'switch','name':'lan','nodes':'all'},{'kind':'port','name':"
                     "'vm','nodes':['n1','n3'],'spec':{'switch':'lan'}}]}"),
        "field-unknown", "/docs/1/nodes", "n2 does not support a port on several nodes");
    does(0, "change.apply", BOND);
    const struct value *bond = does(0, "object.show", "{'kind':'bond','name':'up0'}");
    assert_non_null(value_get(value_get(bond, "spec"), "members"));
    assert_null(value_get(value_get(bond, "spec"), "mtu")); /* n2 could not edit it otherwise */
}

static void test_an_older_node_holds_back_what_is_new_of_vales(void **state)
{
    (void)state;
    n2_says("{\"version\":\"0.1.0\",\"kinds\":[\"vale\"]}");
    expect_error(refuses(0, "change.plan", "{'docs':[{'kind':'vale','name':'my-vale'}]}"),
        "field-unknown", "/docs/0/name", "upgrade kar on n2");
    expect_error(refuses(0, "change.plan",
                     "{'docs':[{'kind':'vale','name':'fast'},"
                     "{'kind':'port','name':'vm-1','spec':{'vale':'fast'}}]}"),
        "field-unknown", "/docs/1/name", "upgrade kar on n2");
    expect_error(refuses(0, "change.plan",
                     "{'docs':[{'kind':'nic','name':'eth2','spec':{'address':'10.50.0.1/24'}},"
                     "{'kind':'overlay','name':'blue','nodes':'n1','spec':{'underlay':'eth2'}},"
                     "{'kind':'vale','name':'fast','spec':{'overlay':'blue'}}]}"),
        "field-unknown", "/docs/2/spec/overlay", "upgrade kar on n2");
    does(0, "change.plan",
        "{'docs':[{'kind':'vale','name':'fast'},"
        "{'kind':'port','name':'vnet-0','spec':{'vale':'fast','type':'existing'}}]}");
}

static void test_long_names_need_all_nodes(void **state)
{
    (void)state;
    n2_says("{\"level\":3}");
    expect_error(
        refuses(0, "change.plan", "{'docs':[{'kind':'switch','name':'storage-backend-1'}]}"),
        "field-unknown", "/docs/0/name", "n2 does not support a name of this length");
    expect_error(refuses(0, "change.plan", "{'docs':[{'kind':'vale','name':'elevenchars'}]}"),
        "field-unknown", "/docs/0/name", "upgrade kar on n2");
    does(0, "change.plan", "{'docs':[{'kind':'switch','name':'storage-backend'}]}");
}

static void expect_verdict(const char *reason)
{
    while (agent_work(c.node[0].t.agent))
        ;
    const struct value *status = does(0, "status", NULL);
    assert_int_equal(value_get(status, "node_faults")->n, reason != NULL);
    if (!reason)
        return;
    assert_false(value_get_bool(status, "converged", true));
    assert_int_equal(value_get(status, "causes")->n, 1);
    expect_text(status, "causes/0/key", "node/n2/version");
    expect_text(status, "nodes/1/fault", "version");
    const struct value *cause = value_get(status, "causes")->v[0];
    assert_non_null(strstr(value_get_text(value_get(cause, "reason"), "why"), reason));
    assert_true(node_is_healthy(c.node[0].t.agent, &c.node[1].t.agent->identity.self));
}

static void set_querier(unsigned on, const char *name, const char *nodes, bool is_set)
{
    char params[256];
    snprintf(params, sizeof(params),
        "{'yes':true,'docs':[{'kind':'switch','name':'%s','nodes':'%s','spec':{%s}}]}", name, nodes,
        is_set ? "'multicast_querier':true" : "");
    does(on, "change.apply", params);
}

/* The version is older only for n1, so n3 makes the changes that race with a downgrade. */
static void test_a_downgraded_node_is_a_cause(void **state)
{
    const char *old = "{\"level\":4,\"converged\":true}";
    (void)state;
    set_querier(2, "own", "n1", true);
    n2_says(old);
    expect_verdict(NULL);
    set_querier(2, "lan", "n2", true);
    n2_says(old);
    expect_verdict("lan uses the field multicast_querier");
    set_querier(2, "dmz", "n2", true);
    set_querier(2, "lan", "n2", false);
    n2_says(old);
    expect_verdict("dmz uses the field multicast_querier");
    n2_says("{\"level\":5}");
    expect_verdict(NULL);
}

static void test_a_downgrade_lists_the_objects(void **state)
{
    const struct agent *a = c.node[0].t.agent;
    struct err e;
    (void)state;
    set_querier(0, "lan", "n1", true);
    set_querier(0, "dmz", "n1", true);
    assert_true(version_gate_downgrade(a->intent, "n1", LEVEL_0_4, &e) < 0);
    assert_non_null(strstr(e.fix.text, "1 more object: switch n1/"));
    assert_int_equal(version_gate_downgrade(a->intent, "n3", LEVEL_0_4, &e), 0);
    does(0, "change.apply",
        "{'yes':true,'docs':[{'kind':'switch','name':'nat','spec':{'subnet':'10.9.0.0/24'}}]}");
    assert_true(version_gate_downgrade(a->intent, "n3", LEVEL_0_4, &e) < 0);
    assert_non_null(strstr(e.why, "on all nodes"));
    assert_null(strstr(e.fix.text, "more object"));
}

static void test_a_version_has_a_level(void **state)
{
    (void)state;
    assert_int_equal(level_of_version("0.4"), LEVEL_0_4);
    assert_int_equal(level_of_version("0.4.12+20260131.120000.1a2b3c4"), LEVEL_0_4);
    assert_int_equal(level_of_version("0.10.0"), LEVEL_CURRENT);
    assert_int_equal(level_of_version("1.0"), LEVEL_CURRENT);
    assert_int_equal(level_of_version("0.0.1"), LEVEL_NONE);
    assert_int_equal(level_of_version("old"), LEVEL_NONE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_an_older_member_is_named),
        THREE(test_new_fields_are_not_given_to_an_older_node),
        THREE(test_an_older_node_holds_back_what_is_new_of_vales),
        THREE(test_the_published_level_decides),
        THREE(test_long_names_need_all_nodes),
        THREE(test_annotations_need_all_nodes),
        THREE(test_a_label_brings_no_new_field_to_an_older_node),
        THREE(test_a_downgraded_node_is_a_cause),
        THREE(test_a_downgrade_lists_the_objects),
        cmocka_unit_test(test_a_version_has_a_level),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
