/* A node whose store is put back from a backup: what it changed since comes back from the others,
 * and what it changes from then on reaches them. */
#include "agent/cluster/members.h"
#include "agent/cluster/stream.h"
#include "agent/guests/vale_driver.h"
#include "agent/rollback/recovery.h"
#include "agent_cluster.h"
#include "gossip/replica/replica.h"

enum { RESTORED = 2 }; /* n3 */

/* --- a backup --------------------------------------------------------------------------------- */

static struct store *backup_make(struct node *n)
{
    test_agent_stop(&n->t);
    struct store *backup = store_copy(n->t.store);
    node_start(n);
    return backup;
}

/* Takes the backup over. */
static void backup_put_back(struct node *n, struct store *backup)
{
    test_agent_stop(&n->t);
    n->t.store_real->close(n->t.store);
    n->t.store = backup;
    backup->ops = &n->t.store_ops;
    node_start(n);
}

/* One that wants a VNI for itself. */
#define OVERLAY(name, node)                                        \
    "{'docs':[{'kind':'overlay','name':'" name "','nodes':['" node \
    "'],'spec':{'vlan':'san','vni':5000}}],'wait':false}"

/* --- the tests -------------------------------------------------------------------------------- */

static void make_switch(unsigned node, const char *name)
{
    char *params = mem_printf(
        "{'docs':[{'kind':'switch','name':'%s','nodes':['n3'],'spec':{}}],'wait':false}", name);
    does(node, "change.apply", params);
    free(params);
}

static void expect_everywhere(const char *names)
{
    for (unsigned i = 0; i < NODES; i++) {
        struct buf b = BUF_INIT;
        const struct value *l = value_get(does(i, "object.list", "{'kind':'switch'}"), "objects");
        for (size_t k = 0; k < l->n; k++)
            buf_printf(&b, "%s%s", k ? " " : "", value_get_text(l->v[k], "name"));
        assert_string_equal(buf_cstr(&b), names);
        buf_done(&b);
        assert_true(value_get_bool(does(i, "status", NULL), "converged", false));
    }
}

static void what_came_after_the_backup_comes_back(void **state)
{
    (void)state;
    make_switch(RESTORED, "a-before");
    struct store *backup = backup_make(&c.node[RESTORED]);
    pass(3000);
    make_switch(RESTORED, "b-between");
    pass(3000);
    backup_put_back(&c.node[RESTORED], backup);
    pass(5000);
    expect_everywhere("a-before b-between");
    make_switch(RESTORED, "c-after");
    pass(3000);
    expect_everywhere("a-before b-between c-after");
}

static uint64_t mtu_of_lan(void)
{
    return netif_uint(netstate_link(kernel_fake_state(c.node[RESTORED].t.kernel), "lan"), NA_MTU);
}

/* n2 is as old as the backup, and answers first. */
static void a_peer_that_is_behind_does_not_end_the_wait(void **state)
{
    (void)state;
    struct node *n3 = &c.node[RESTORED];
    make_switch(RESTORED, "lan");
    pass(3000);
    struct store *backup = backup_make(n3);
    pass(3000);
    c.node[1].cut = true;
    pass(15000);
    does(0, "change.apply",
        "{'docs':[{'op':'set','kind':'switch','name':'lan','spec':{'mtu':1400}}]}");
    assert_int_equal(mtu_of_lan(), 1400);
    c.node[0].cut = n3->t.restored = true;
    c.node[1].cut = false;
    backup_put_back(n3, backup);
    for (int ms = 0; ms < 30000; ms += 10) {
        c.node[0].cut = ms < 3000;
        pass(10);
        assert_int_equal(mtu_of_lan(), 1400);
    }
    expect_everywhere("lan");
}

/* The fast switches of n3. They outlast kard, and take a while to report. */
static struct {
    struct vale_layout has;
    struct vale_order order;
    bool guest_runs;
    time_ms report_at;
} fast;

static void fast_order(void *ctx, const struct vale_order *order)
{
    (void)ctx;
    fast.order.number = order->number;
    fast.report_at = c.node[RESTORED].t.now + 3000;
    vale_layout_copy(&fast.order.layout, &order->layout);
    if (!order->look_only)
        vale_layout_copy(&fast.has, &order->layout);
}

static bool fast_report(void *ctx, struct vale_report *ret)
{
    (void)ctx;
    if (c.node[RESTORED].t.now < fast.report_at)
        return false;
    fast.report_at = c.node[RESTORED].t.now + 3000;
    *ret = (struct vale_report){fast.order.number};
    for (size_t i = 0; i < fast.has.n; i++) {
        struct vale_item x = fast.has.v[i];
        x.outcome.made = true;
        x.outcome.state = fast.guest_runs ? VALE_CONNECTED : VALE_WAITING;
        vale_layout_put(
            vale_item_stays(&x, &fast.order.layout) ? &ret->layout : &ret->leftover, &x);
    }
    return true;
}

static int fast_check(void *ctx, const struct vale_item *sw, struct err *e)
{
    (void)ctx, (void)sw, (void)e;
    return 0;
}

static void fast_traffic(void *ctx, const char *port, struct value *to)
{
    (void)ctx, (void)port, (void)to;
}

/* `docs` create the port vm1 on n3, where kar configures nothing else. */
static void expect_unknown_guest_to_hold_the_node(const char *docs, bool restored)
{
    static struct vale_order inherited;
    static const struct vale_driver driver = {
        NULL, "/run/kar-vale", fast_order, fast_report, fast_check, fast_traffic, NULL, &inherited};
    struct node *n3 = &c.node[RESTORED];
    inherited = (struct vale_order){0};
    n3->t.vale = &driver;
    struct store *backup = backup_make(n3);
    pass(5000);
    n3->cut = fast.guest_runs = true;
    pass(15000);
    does(RESTORED, "change.apply", docs);
    pass(5000);
    assert_non_null(vale_layout_port(&fast.has, "vm1"));
    inherited.cluster = n3->t.agent->identity.cluster;
    vale_layout_copy(&inherited.layout, &fast.has);
    n3->t.restored = restored;
    backup_put_back(n3, backup);
    n3->cut = false;
    pass(30000);
    assert_non_null(vale_layout_port(&fast.has, "vm1"));
    assert_string_equal(text_at(does(RESTORED, "status", NULL), "restored/what"),
        "n3 leaves its kernel unchanged to keep: vm1");
    fast.guest_runs = false;
    pass(5000);
    assert_false(recovery_is_waiting(n3->t.agent));
    assert_int_equal(fast.has.n, 0);
    vale_layout_done(&fast.has);
    vale_layout_done(&fast.order.layout);
    vale_layout_done(&inherited.layout);
}

#define FAST_PORT(backend, type)                                                                \
    "{'yes':true,'wait':false,'docs':[{'kind':'vale','name':'fast','nodes':'n3','spec':{"       \
    "'backend':'" backend "'}},{'kind':'port','name':'vm1','nodes':'n3','spec':{'vale':'fast'," \
    "'type':'" type "'}}]}"

static void a_vhost_user_guest_that_nobody_knows_holds_the_node(void **state)
{
    (void)state;
    expect_unknown_guest_to_hold_the_node(FAST_PORT("embedded", "vhost-user"), true);
}

static void an_unknown_fast_port_shows_that_the_database_is_old(void **state)
{
    (void)state;
    expect_unknown_guest_to_hold_the_node(FAST_PORT("embedded", "vhost-user"), false);
}

static void an_unknown_netmap_port_holds_the_node(void **state)
{
    (void)state;
    expect_unknown_guest_to_hold_the_node(FAST_PORT("netmap", "netmap"), true);
}

/* Nobody could tell it yet what it lacks. */
static void a_change_made_before_others_were_heard_counts(void **state)
{
    (void)state;
    struct store *backup = backup_make(&c.node[RESTORED]);
    pass(3000);
    make_switch(RESTORED, "b-between");
    pass(3000);
    c.node[RESTORED].cut = true;
    backup_put_back(&c.node[RESTORED], backup);
    make_switch(RESTORED, "c-after");
    make_switch(RESTORED, "d-after");
    c.node[RESTORED].cut = false;
    pass(20000);
    expect_everywhere("b-between c-after d-after");
}

/* Whose store is as it was left goes on in the stream that it has: each start would add one. */
static void a_restart_opens_no_stream(void **state)
{
    (void)state;
    make_switch(RESTORED, "a");
    for (int i = 0; i < 3; i++) {
        test_agent_stop(&c.node[RESTORED].t);
        node_start(&c.node[RESTORED]);
        pass(5000);
        make_switch(RESTORED, i == 0 ? "b" : i == 1 ? "c" : "d");
    }
    pass(3000);
    const struct value *l = value_get(does(0, "history.list", "{'kind':'switch'}"), "changes");
    assert_int_equal(l->n, 4);
    for (size_t i = 1; i < l->n; i++)
        assert_int_equal(
            value_get_int(l->v[i - 1], "seq", 0), value_get_int(l->v[i], "seq", 0) + 1);
}

/* n2 may have had more of n3's stream, and have handed it to n1 after that one agreed. In a cluster
 * the removal and such changes come in one answer, so n3 is told of the removal by hand. */
static void who_agreed_before_a_removal_is_asked_again(void **state)
{
    (void)state;
    struct node *n3 = &c.node[RESTORED];
    c.node[1].cut = true;
    test_agent_stop(&n3->t);
    node_start(n3);
    pass(5000);
    n3->cut = true;
    pass(20000);
    struct agent *a = n3->t.agent;
    assert_true(gossip_agreed_at(a->gossip, &c.node[0].t.agent->identity.self) != TIME_NEVER);
    members_find(a->members, &c.node[1].t.agent->identity.self)->is.removed = true;
    agent_stream_look(a);
    assert_false(a->stream_is_known);
    n3->cut = c.node[1].cut = false;
    pass(30000);
    assert_true(a->stream_is_known);
}

/* Each node is restarted again and again, and makes a change after a minute, when it has heard 60
 * members. */
static void ten_thousand_nodes_do_not_use_up_the_streams(void **state)
{
    (void)state;
    struct stream_poll p = {.others = 9999, .same = 60, .streams = 1, .differs = true};
    for (int start = 0; start < 100; start++)
        p.streams += !stream_may_continue(&p);
    assert_true(p.streams * (p.others + 1) < STREAMS_MAX);
    p.restored = true;
    assert_false(stream_may_continue(&p));
    p = (struct stream_poll){.others = 99, .same = 60, .streams = 31, .differs = true};
    assert_false(stream_may_continue(&p));
}

/* Guests get their ports at boot, before any member is heard. */
static void nor_do_they_with_a_change_at_every_start(void **state)
{
    (void)state;
    enum { MEMBERS = 10000, STARTS = 20 };
    struct stream_poll p = {.others = MEMBERS - 1, .all_streams = MEMBERS};
    for (size_t start = 0; start < (size_t)MEMBERS * STARTS; start++) {
        p.streams = p.all_streams / MEMBERS;
        p.all_streams += !stream_may_continue(&p);
    }
    assert_true(p.all_streams + MEMBERS < STREAMS_MAX);
    p.restored = true;
    assert_false(stream_may_continue(&p));
}

static void make_underlay(void)
{
    does(0, "change.apply",
        "{'docs':[{'kind':'vlan','name':'san','nodes':'all','spec':{'parent':'eth1','tag':7,"
        "'address':{'n1':'10.0.7.1/24','n2':'10.0.7.2/24','n3':'10.0.7.3/24'}}}]}");
}

/* The founder grants nothing before it knows what it granted after the backup. */
static void a_restored_founder_grants_nothing_twice(void **state)
{
    (void)state;
    make_underlay();
    struct store *backup = backup_make(&c.node[0]);
    pass(3000);
    does(0, "change.apply", OVERLAY("red", "n2"));
    pass(3000);
    c.node[0].cut = true; /* it has heard nobody yet */
    backup_put_back(&c.node[0], backup);
    does(0, "change.apply", OVERLAY("blue", "n3"));
    c.node[0].cut = false;
    pass(20000);
    for (unsigned i = 0; i < NODES; i++) {
        const struct value *o = does(i, "object.show", "{'kind':'overlay','name':'red'}");
        assert_string_equal(text_at(o, "status/n2/state"), "active");
        o = does(i, "object.show", "{'kind':'overlay','name':'blue'}");
        assert_string_equal(text_at(o, "status/n3/state"), "conflicted");
        assert_true(value_get_bool(does(i, "status", NULL), "converged", true) == false);
    }
}

/* Its store may be a backup from before other acceptors were named. */
static void a_founder_that_reaches_nobody_waits(void **state)
{
    (void)state;
    make_underlay();
    test_agent_stop(&c.node[0].t);
    c.node[0].cut = true;
    node_start(&c.node[0]);
    pass(20000);
    does(0, "change.apply", OVERLAY("red", "n1"));
    pass(1000);
    const struct value *o = does(0, "object.show", "{'kind':'overlay','name':'red'}");
    assert_string_equal(text_at(o, "status/n1/state"), "pending");
    pass(50000);
    does(0, "node.remove", "{'name':'n2','also':['n3'],'lost':true,'force':true}");
    pass(2000);
    o = does(0, "object.show", "{'kind':'overlay','name':'red'}");
    assert_string_equal(text_at(o, "status/n1/state"), "active");
}

/* Nothing is changed on either; both are reached by turns only. */
static void a_node_that_runs_on_two_hosts_is_named(void **state)
{
    (void)state;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    backup_put_back(&c.node[2], backup_make(&c.node[1]));
    pass(120000);
    const struct value *nodes = value_get(does(0, "status", NULL), "nodes");
    assert_true(value_get_bool(nodes->v[1], "cloned", false));
    assert_false(value_get_bool(nodes->v[0], "cloned", false));
}

/* n2 is edited while it is cut off, and so is a copy of it on another host: two changes have one
 * number. Everybody who looks is told, and what either does from then on is refused. */
static void a_node_that_ran_on_two_hosts_is_named(void **state)
{
    (void)state;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    struct store *copy = backup_make(&c.node[1]);
    pass(5000);
    c.node[1].cut = true;
    asks(1, "change.apply", "{'docs':[{'kind':'switch','name':'s1','spec':{}}],'wait':false}");
    backup_put_back(&c.node[2], copy);
    pass(5000);
    asks(2, "change.apply", "{'docs':[{'kind':'switch','name':'s2','spec':{}}],'wait':false}");
    pass(2000);
    test_agent_stop(&c.node[2].t);
    c.node[1].cut = false;
    pass(30000);
    const struct value *nodes = value_get(does(0, "status", NULL), "nodes");
    assert_true(value_get_bool(nodes->v[1], "cloned", false));
    assert_false(value_get_bool(nodes->v[0], "cloned", false));
    assert_false(value_get_bool(does(0, "status", NULL), "converged", true));
    const struct value *e = refuses(
        1, "change.apply", "{'docs':[{'kind':'switch','name':'t','spec':{}}]}");
    assert_string_equal(text_at(e, "code"), "denied");
    assert_non_null(strstr(text_at(e, "fix"), "remove n2 on another node"));
    does(0, "node.remove", "{'name':'n2'}");
    pass(2000);
    assert_true(value_get_bool(does(0, "status", NULL), "converged", false));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(what_came_after_the_backup_comes_back),
        THREE(a_peer_that_is_behind_does_not_end_the_wait),
        THREE(a_vhost_user_guest_that_nobody_knows_holds_the_node),
        THREE(an_unknown_fast_port_shows_that_the_database_is_old),
        THREE(an_unknown_netmap_port_holds_the_node),
        THREE(a_change_made_before_others_were_heard_counts),
        THREE(a_restart_opens_no_stream),
        THREE(who_agreed_before_a_removal_is_asked_again),
        cmocka_unit_test(ten_thousand_nodes_do_not_use_up_the_streams),
        cmocka_unit_test(nor_do_they_with_a_change_at_every_start),
        THREE(a_restored_founder_grants_nothing_twice),
        THREE(a_founder_that_reaches_nobody_waits),
        ALONE(a_node_that_runs_on_two_hosts_is_named),
        ALONE(a_node_that_ran_on_two_hosts_is_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
