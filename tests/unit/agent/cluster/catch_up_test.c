/* catch_up_test.c: a node joins a cluster that has many objects. */
#include <malloc.h>

#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent_cluster.h"

enum {
    CHANGES = 40,
    SWITCHES = 4,
    PORTS = 2000,
    OBJECT_BYTES_MAX = 620, /* 100,000 in 59 MiB */
};

#ifdef __SANITIZE_ADDRESS__
size_t allocated(void) __asm__("__sanitizer_get_current_allocated_bytes");
#else
static size_t allocated(void)
{
    return mallinfo2().uordblks + mallinfo2().hblkhd;
}
#endif

/* On n2, and in its stream: a newcomer learns only from n1's changes that there is an n2. */
static void make_ports(int changes, int per_change)
{
    for (int k = 0; k < changes; k++) {
        struct buf docs = BUF_INIT;
        buf_printf(
            &docs, "{'docs':[{'kind':'switch','name':'vmbr%d','spec':{'vlan_filtering':true}}", k);
        for (int i = k * per_change; i < (k + 1) * per_change; i++)
            buf_printf(&docs,
                ",{'kind':'port','name':'tap%di0','spec':{'switch':'vmbr%d','vlan':%d,"
                "'mac':'52:54:00:00:%02x:%02x','owner':'vm-%d'}}",
                i, k, i % 20 + 2, i >> 8, i & 255, i);
        buf_add_str(&docs, "]}");
        does(1, "change.apply", buf_cstr(&docs));
        buf_done(&docs);
    }
    pass(3000);
}

static size_t objects_on(unsigned node)
{
    return intent_count(c.node[node].t.agent->intent);
}

/* Packets take 40 ms. Returns whether n3's status shows some, but not all, as done. */
static bool slow_step(void)
{
    for (size_t n = c.n; n > 0; n--)
        deliver();
    for (unsigned k = 0; k < NODES; k++) {
        c.node[k].t.now += 40;
        c.node[k].t.wall += 40;
        while (agent_work(c.node[k].t.agent))
            continue;
    }
    const struct value *v = value_get(must(&c.node[2].t, "status", NULL), "catching_up");
    int64_t done = value_get_int(v, "done", 0);
    return done > 0 && value_get_int(v, "total", 0) >= done + CHANGES;
}

static void test_join_is_answered_when_all_is_here(void **state)
{
    (void)state;
    struct test_call k = {0};
    bool shown = false;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    make_ports(CHANGES, 2);
    c.node[1].cut = true; /* so that n3 is not told of it at once */
    pass(20000);
    char *params = token_params(0, ",'name':'n3'");
    test_begin(&c.node[2].t, &k, "cluster.join", params);
    for (int i = 0; !k.answer && i < 1000; i++)
        shown |= slow_step();
    assert_true(value_get_bool(value_get(k.answer, "result"), "caught_up", false));
    assert_int_equal(objects_on(2), objects_on(0));
    assert_true(shown);
    assert_null(value_get(does(2, "status", NULL), "catching_up"));
    const struct value *port = does(
        2, "object.show", "{'kind':'port','name':'tap3i0','node':'n2'}");
    assert_string_equal(value_get_text(value_get(port, "history")->v[0], "op"), "create");
    test_end(&k);
    free(params);
}

/* n1's changes come first, and n2's correction a round trip later. */
static void test_the_past_is_not_programmed(void **state)
{
    (void)state;
    struct test_call k = {0};
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    does(0, "change.apply",
        "{'docs':[{'kind':'switch','name':'lan','nodes':'all','spec':{'mtu':1400}}]}");
    does(1, "change.apply",
        "{'yes':true,'docs':[{'op':'set','kind':'switch','name':'lan','spec':{'mtu':1450}}]}");
    pass(1000);
    c.node[1].cut = true;
    pass(20000);
    char *params = token_params(0, ",'name':'n3'");
    const struct agent *a = c.node[2].t.agent;
    test_begin(&c.node[2].t, &k, "cluster.join", params);
    const struct netif *lan = NULL;
    for (int i = 0; !lan && i < 100; i++) {
        slow_step();
        lan = netstate_link(converge_last_actual(a), "lan");
    }
    assert_non_null(lan);
    assert_int_equal(netif_uint(lan, NA_MTU), 1450);
    test_end(&k);
    free(params);
}

static void same_on_n3(const char *method, const char *params, const char *member)
{
    struct value *there = value_clone(value_get(does(0, method, params), member));
    assert_non_null(there);
    assert_true(value_equal(there, value_get(does(2, method, params), member)));
    value_free(there);
}

/* n1 and n2 edit one switch in turn, and n3 gets all edits of one before those of the other. */
static void test_streams_come_one_after_the_other(void **state)
{
    (void)state;
    const char *lan = "{'kind':'switch','name':'lan','node':'n1'}";
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    does(0, "change.apply", "{'docs':[{'kind':'switch','name':'lan','nodes':'n1,n2'}]}");
    for (unsigned i = 0; i < 4 * CHANGES; i++) {
        char *edit = mem_printf(
            "{'yes':true,'docs':[{'op':'set','kind':'switch','name':'lan','spec':{'mtu':%u}}]}",
            1300 + i);
        pass(5);
        does(i % 2, "change.apply", edit);
        free(edit);
    }
    join(2, 0);
    pass(100);
    same_on_n3("object.show", lan, "spec");
    same_on_n3("object.show", lan, "history");
    same_on_n3("status", NULL, "last_change");
    assert_false(c.node[2].t.agent->history->in_order); /* none of these had to sort it */
}

static void test_a_node_that_is_off_is_not_asked(void **state)
{
    (void)state;
    make_ports(1, 1);
    test_agent_stop(&c.node[2].t);
    c.node[1].cut = true;
    node_start(&c.node[2]);
    const struct cluster_member *n2 = members_named(c.node[2].t.agent->members, "n2");
    for (int i = 0; n2->state != MEMBER_SUSPECT && i < 30000; i++)
        pass(1);
    assert_int_equal(n2->state, MEMBER_SUSPECT);
    does(2, "object.show", "{'kind':'port','name':'tap0i0','node':'n2'}");
}

/* What n3's agent gives back when it stops, after a change that makes it build all indexes. */
static size_t agent_bytes(const char *change)
{
    does(2, "change.apply", change);
    pass(100);
    size_t with = allocated();
    test_agent_stop(&c.node[2].t);
    return with - allocated();
}

static void test_bytes_per_object(void **state)
{
    (void)state;
    /* The first switch takes the full path; both measured changes are to take the same one. */
    does(2, "change.apply", "{'docs':[{'kind':'switch','name':'first'}]}");
    pass(100);
    size_t idle = agent_bytes("{'docs':[{'kind':'switch','name':'a'}]}");
    make_ports(SWITCHES, PORTS / SWITCHES);
    node_start(&c.node[2]);
    pass(3000);
    assert_true(objects_on(2) > PORTS);
    size_t each = (agent_bytes("{'docs':[{'kind':'switch','name':'b'}]}") - idle) /
                  (PORTS + SWITCHES);
    print_message("%zu bytes an object\n", each);
    assert_in_range(each, sizeof(struct object), OBJECT_BYTES_MAX);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ALONE(test_join_is_answered_when_all_is_here),
        ALONE(test_the_past_is_not_programmed),
        ALONE(test_streams_come_one_after_the_other),
        THREE(test_a_node_that_is_off_is_not_asked),
        THREE(test_bytes_per_object),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
