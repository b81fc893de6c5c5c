/* Tables and ways that several nodes tell together: who is silent is named, and what another node
 * says is read as if it were hostile. The kernel's own tables are tests/netns/macs_test.sh's. */
#include "agent_cluster.h"

/* What n2 says instead of the truth. */
static const char *lie;

static struct agent_task *tell(const struct agent_sink *sink)
{
    struct value *v = NULL;
    char *json = mem_strdup(lie);
    struct err e;
    for (char *p = json; *p; p++)
        *p = *p == '\'' ? '"' : *p;
    if (value_from_json(json, strlen(json), &v, &e) < 0)
        fail_msg("%s: %s", lie, e.what);
    free(json);
    sink->done(sink->ctx, v);
    return NULL;
}

static struct agent_task *false_macs(
    void *ctx, const struct agent_macs_ask *ask, const struct agent_sink *sink)
{
    (void)ctx;
    assert_true(ask->here); /* it is not to ask others */
    return tell(sink);
}

static struct agent_task *false_way(
    void *ctx, const struct agent_why_ask *ask, const struct agent_sink *sink)
{
    (void)ctx;
    assert_true(ask->here);
    return tell(sink);
}

static const struct value *macs_where_n2_says(const char *said)
{
    lie = said;
    agent_api(c.node[1].t.agent)->switch_macs = false_macs;
    return does(0, "switch.macs", "{'limit':2}");
}

#define ROW(mac, more) "{'mac':'" mac "','switch':'lan','port':'p1','from':'port'" more "}"

static void test_rows_of_another_node(void **state)
{
    (void)state;
    const struct value *v = macs_where_n2_says(
        "{'total':3,'macs':[" ROW("02:00:00:00:00:03", "") "," ROW("02:00:00:00:00:02",
            ",'node':'n3'") "," ROW("02:00:00:00:00:01", ",'guest':'web'") "]}");
    /* more than was asked for: two are looked at */
    assert_int_equal(count_at(v, "macs"), 2);
    assert_int_equal(value_get_int(v, "total", 0), 3);
    expect_text(v, "macs/0/mac", "02:00:00:00:00:02");
    expect_text(v, "macs/0/node", "n2"); /* whatever it says */
    assert_null(value_get(v, "silent"));
}

static void test_what_is_no_row(void **state)
{
    (void)state;
    static const char *const lies[] = {"{}", "{'macs':7,'total':'x'}", "{'macs':[1,null,[],{}]}",
        "{'macs':[{'mac':'zz','from':'port'}]}", "{'macs':[{'mac':'02:00:00:00:00:01'}]}",
        "{'macs':[" ROW("02:00:00:00:00:01", "") "],'own':[1,'x',{}]}",
        "{'macs':[{'mac':'02:00:00:00:00:01','from':'tunnel','switch':"
        "'a-name-that-is-longer-than-the-63-characters-which-an-object-can-have',"
        "'vlan':99999,'idle_s':-1,'behind':[],'guest':{}}],'total':-5}"};
    for (size_t i = 0; i < ARRAY_LEN(lies); i++) {
        const struct value *v = macs_where_n2_says(lies[i]);
        assert_int_equal(count_at(v, "macs"), i < 5 ? 0 : 1);
        assert_null(value_get(v, "silent"));
        if (i + 1 == ARRAY_LEN(lies)) {
            const struct value *row = value_get(v, "macs")->v[0];
            assert_int_equal(row->n, 3); /* mac, node, from */
        }
    }
}

static void test_silent_nodes_are_named(void **state)
{
    (void)state;
    c.node[2].cut = true; /* not known yet: it is asked, in vain */
    const struct value *v = does(0, "switch.macs", NULL);
    assert_int_equal(count_at(v, "silent"), 1);
    expect_text(v, "silent/0/node", "n3");
    expect_text(v, "silent/0/reason/what", "n3 does not respond");
    pass(30000);
    v = does(0, "switch.macs", NULL); /* known by now: it is not asked */
    expect_text(v, "silent/0/node", "n3");
    v = refuses(0, "why", "{'what':'nobody'}");
    assert_non_null(strstr(text_at(v, "why"), "n3"));
    v = does(0, "why", "{'what':'n3'}");
    expect_text(v, "steps/0/state", "unreachable");
    assert_int_equal(value_get_int(v, "broken", -1), 0);
}

static void test_show_asks_where_it_stands(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY("{'kind':'switch','name':'far','nodes':['n3'],'spec':{}}"));
    const struct value *v = does(0, "object.show", "{'kind':'switch','name':'far'}");
    expect_text(v, "live/n3/ifname", "far");
    c.node[2].cut = true;
    v = does(0, "object.show", "{'kind':'switch','name':'far'}");
    assert_int_equal(count_at(v, "live"), 0);
    expect_text(v, "silent/0/node", "n3");
}

static void test_a_list_asks_where_its_objects_stand(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY("{'kind':'switch','name':'far','nodes':['n3'],'spec':{}}"));
    assert_int_equal(count_at(does(0, "object.list", "{'kind':'switch'}"), "objects/0/live"), 0);
    c.node[1].cut = true; /* it has no switch */
    const struct value *v = does(0, "object.list", "{'kind':'switch','everywhere':true}");
    expect_text(v, "objects/0/live/n3/ifname", "far");
    assert_null(value_get(v, "silent"));
    c.node[2].cut = true;
    v = does(0, "object.list", "{'kind':'switch','everywhere':true}");
    assert_int_equal(count_at(v, "objects/0/live"), 0);
    expect_text(v, "silent/0/node", "n3");
}

static void test_a_way_over_two_nodes(void **state)
{
    (void)state;
    does(0, "change.apply",
        APPLY("{'kind':'switch','name':'lan','nodes':['n3'],'spec':{'uplink':'eth1'}}"));
    const struct value *v = does(0, "why", "{'what':'lan'}");
    expect_text(v, "node", "n3");
    expect_text(v, "found", "switch lan");
    expect_text(v, "steps/0/name", "lan");
    expect_text(v, "steps/1/name", "eth1");
    v = does(1, "why", "{'what':'n3/lan'}");
    expect_text(v, "node", "n3");
    refuses(1, "why", "{'what':'n2/lan'}");
}

static void test_a_false_way(void **state)
{
    (void)state;
    static const char *const nothing[] = {"{}", "{'role':7}", "{'role':'none','steps':[]}"};
    agent_api(c.node[1].t.agent)->way_to = false_way;
    for (size_t i = 0; i < ARRAY_LEN(nothing); i++) {
        lie = nothing[i];
        refuses(0, "why", "{'what':'web'}");
    }
    struct buf b = BUF_INIT;
    buf_add_str(&b, "{'role':'home','found':7,'mac':'ff:ff:ff:ff:ff:ff','segment':'x','steps':[7");
    for (int i = 0; i < 1000; i++)
        buf_add_str(&b, ",{'kind':'port','name':'p','state':'active','node':'n3','reason':{}}");
    buf_add_str(&b, "]}");
    lie = buf_cstr(&b);
    const struct value *v = does(0, "why", "{'what':'web'}");
    expect_text(v, "node", "n2");
    assert_int_equal(count_at(v, "steps"), 32);
    expect_text(v, "steps/1/node", "n2");
    assert_null(value_get(v, "mac"));
    buf_done(&b);
}

/* While others are asked. */
static void test_the_asker_leaves(void **state)
{
    (void)state;
    struct test_call k = {0};
    c.node[2].cut = true;
    test_begin(&c.node[0].t, &k, "switch.macs", NULL);
    settle();
    assert_null(k.answer);
    test_end(&k); /* cancels it */
    pass(5000);
}

static void test_the_agent_stops(void **state)
{
    (void)state;
    struct test_call k = {0};
    c.node[2].cut = true;
    test_begin(&c.node[0].t, &k, "why", "{'what':'web'}");
    settle();
    assert_null(k.answer);
    agent_stop(c.node[0].t.agent);
    expect_text(k.answer, "error/code", "unreachable");
    k.call = NULL;
    test_end(&k);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_rows_of_another_node),
        THREE(test_what_is_no_row),
        THREE(test_silent_nodes_are_named),
        THREE(test_show_asks_where_it_stands),
        THREE(test_a_list_asks_where_its_objects_stand),
        THREE(test_a_way_over_two_nodes),
        THREE(test_a_false_way),
        THREE(test_the_asker_leaves),
        THREE(test_the_agent_stops),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
