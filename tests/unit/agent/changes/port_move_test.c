/* port_move_test.c: moves while nodes are cut off or the port is edited, and published guests. */
#include <limits.h>

#include "agent/state.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "agent_cluster.h"

enum { DETECTED_MS = 20000, VOTERS_MS = 15000 };

#define SHOW "{'kind':'port','name':'vm'}"

/* A TAP of the fake kernel always has a carrier, so only a port of type existing has no guest. */
static void create_port(const char *nodes, const char *type)
{
    does(0, "change.apply",
        what("{'docs':[{'kind':'switch','name':'lan','nodes':'all'},"
             "{'kind':'port','name':'vm','nodes':'%s','spec':{'switch':'lan','type':'%s'}}]}",
            nodes, type));
    pass(1000);
}

static bool has_interface(unsigned node)
{
    return netstate_link(kernel_fake_state(c.node[node].t.kernel), "vm") != NULL;
}

static void an_idle_port_moves_in_one_change(void **state)
{
    (void)state;
    create_port("n1", "existing");
    const struct value *v = does(2, "port.move", "{'name':'vm','to':'n2'}");
    assert_true(value_get_bool(v, "moved", false));
    assert_int_equal(value_get(v, "changes")->n, 1);
    expect_text(does(0, "object.show", SHOW), "nodes/0", "n2");
}

static void without_a_quorum_only_a_provisional_move_adds_the_node(void **state)
{
    (void)state;
    create_port("n1", "tap");
    pass(VOTERS_MS);
    c.node[1].cut = true;
    pass(DETECTED_MS);
    const struct value *v = does(1, "port.move", "{'name':'vm','to':'n2','timeout_ms':1000}");
    assert_true(value_get_bool(v, "timed_out", false));
    assert_non_null(strstr(text_at(v, "waiting/what"), "quorum"));
    assert_false(has_interface(1));
    v = does(1, "port.move", "{'name':'vm','to':'n2','provisional':true,'wait':false}");
    expect_text(v, "waiting/code", "unreachable");
    assert_true(has_interface(1));
    c.node[1].cut = false;
    pass(DETECTED_MS);
    assert_true(has_interface(0));
    expect_text(does(2, "object.show", SHOW), "status/n2/state", "active");
}

/* Starts a move that waits, because the old node does not respond. */
static void begin_waiting(struct test_call *k)
{
    create_port("n3", "tap");
    c.node[2].cut = true;
    pass(DETECTED_MS);
    test_begin(&c.node[0].t, k, "port.move", "{'name':'vm','to':'n2'}");
    pass(3000);
    assert_null(k->answer);
    assert_true(has_interface(1));
}

static void a_move_does_not_undo_an_edit_of_the_nodes(void **state)
{
    (void)state;
    struct test_call k = {0};
    begin_waiting(&k);
    does(1, "change.apply", "{'docs':[{'op':'set','kind':'port','name':'vm','nodes':'n3'}]}");
    pass(2000);
    expect_text(k.answer, "error/code", "stale");
    assert_false(has_interface(1));
    test_end(&k);
}

static void a_move_ends_with_its_port(void **state)
{
    (void)state;
    struct test_call k = {0};
    begin_waiting(&k);
    does(1, "change.apply", "{'docs':[{'op':'delete','kind':'port','name':'vm'}]}");
    pass(2000);
    expect_text(k.answer, "error/code", "not-found");
    test_end(&k);
}

static void a_move_ends_with_its_caller(void **state)
{
    (void)state;
    struct test_call k = {0};
    begin_waiting(&k);
    test_end(&k);
    c.node[2].cut = false;
    pass(DETECTED_MS);
    assert_true(has_interface(1));
    assert_true(has_interface(2));
}

static void a_removed_node_leaves_the_port_to_the_other(void **state)
{
    (void)state;
    struct test_call k = {0};
    begin_waiting(&k);
    does(1, "node.remove", "{'name':'n3','force':true}");
    pass(3000);
    assert_true(value_get_bool(value_get(k.answer, "result"), "moved", false));
    assert_int_equal(value_get(does(0, "object.show", SHOW), "nodes")->n, 1);
    assert_true(has_interface(1));
    test_end(&k);
}

/* What n1 makes of n2's published `guests`, in which %s is the port's key. */
static void expect_presence(const char *guests, const char *presence)
{
    const char *id = text_at(does(0, "object.show", SHOW), "id");
    const char *at = strstr(guests, "%s");
    char *json = mem_printf("{\"guests\":%.*s%.12s%s,\"objects\":[[\"%s\",\"active\",0]]}",
        at ? (int)(at - guests) : INT_MAX, guests, at ? id : "", at ? at + 2 : "", id);
    struct value *v = NULL;
    struct buf b = BUF_INIT;
    assert_int_equal(value_from_json(json, strlen(json), &v, NULL), 0);
    value_to_msgpack(v, &b);
    agent_fact_heard(c.node[0].t.agent,
        &(struct gossip_action){.member = c.node[1].t.agent->identity.self, .bytes = b});
    const struct value *shown = does(0, "object.show", SHOW);
    expect_text(shown, "status/n2/presence", presence);
    assert_int_equal(value_get(shown, "guest_node") != NULL, strcmp(presence, "running") == 0);
    value_free(v);
    buf_done(&b);
    free(json);
}

static void published_guests_are_read_with_care(void **state)
{
    (void)state;
    create_port("n1,n2", "existing");
    expect_presence("{\"running\":\"000000000000%sffffffffffff\"}", "running");
    expect_presence("{\"standby\":\"%sabc\"}", "standby");
    expect_presence("{\"running\":\"0%s\"}", "none");
    expect_presence("{\"running\":[\"%s\"],\"standby\":7}", "none");
    expect_presence("{\"more\":true,\"running\":\"\"}", "unknown");
    expect_presence("\"%s\"", "none");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(an_idle_port_moves_in_one_change),
        THREE(without_a_quorum_only_a_provisional_move_adds_the_node),
        THREE(a_move_does_not_undo_an_edit_of_the_nodes),
        THREE(a_move_ends_with_its_port),
        THREE(a_move_ends_with_its_caller),
        THREE(a_removed_node_leaves_the_port_to_the_other),
        THREE(published_guests_are_read_with_care),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
