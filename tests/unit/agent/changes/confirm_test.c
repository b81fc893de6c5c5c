/* Changes with a confirmation time, on three nodes and a virtual clock: what happens when nodes do
 * not hear each other while the time runs out. tests/netns/confirm_test.sh cuts a real one off. */
#include "agent/state.h"
#include "agent/status/peer_status.h"
#include "agent/status/published_state.h"
#include "agent_cluster.h"

#define NOW(docs) "{'yes':true,'docs':[" docs "]}"
#define TIMED(docs) "{'yes':true,'confirm_s':10,'docs':[" docs "]}"
#define SWITCH(name, mtu) \
    "{'kind':'switch','name':'" name "','nodes':'all','spec':{'mtu':" #mtu "}}"
#define ON(nodes, name) "{'kind':'switch','name':'" name "','nodes':[" nodes "]}"
#define PORT(name, on, more) \
    "{'kind':'port','name':'" name "','nodes':'n1','spec':{'switch':'" on "'" more "}}"
#define DELETE(kind, name) "{'op':'delete','kind':'" kind "','name':'" name "'}"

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

static void cut_all(bool cut)
{
    for (unsigned i = 0; i < NODES; i++)
        c.node[i].cut = cut;
}

static uint64_t mtu_on(unsigned node, const char *link) /* 0: it is not there */
{
    const struct netif *l = netstate_link(kernel_fake_state(c.node[node].t.kernel), link);
    return l ? netif_uint(l, NA_MTU) : 0;
}

/* What history says of the last change with a confirmation time. */
static const struct value *outcome(unsigned node)
{
    const struct value *l = at(does(node, "history.list", NULL), "changes");
    for (size_t i = 0; i < l->n; i++)
        if (at(l->v[i], "confirm"))
            return at(l->v[i], "confirm");
    return NULL;
}

static void expect_agreement(const char *state, uint64_t mtu_of_lan)
{
    cut_all(false);
    seconds(90);
    for (unsigned i = 0; i < NODES; i++) {
        const struct value *v = does(i, "conflicts.list", NULL);
        for (size_t k = 0; k < v->n; k++)
            if (v->v[k]->n) {
                show_json(v);
                fail();
            }
        v = does(i, "status", NULL);
        assert_true(value_get_bool(v, "converged", false));
        assert_null(at(v, "confirm"));
        expect_text(outcome(i), "state", state);
        assert_int_equal(mtu_on(i, "lan"), mtu_of_lan);
    }
}

static void expect_busy(unsigned node, const char *method, const char *params)
{
    expect_error(refuses(node, method, params), "busy", "", "karctl confirm");
}

/* It changes when the interface is recreated. */
static int index_on(unsigned node, const char *link)
{
    const struct netif *l = netstate_link(kernel_fake_state(c.node[node].t.kernel), link);
    assert_non_null(l);
    return (int)l->index;
}

static struct store *backup_of(struct node *n)
{
    test_agent_stop(&n->t);
    struct store *backup = store_copy(n->t.store);
    node_start(n);
    return backup;
}

/* The node starts from the backup, without a network. */
static void restore(struct node *n, struct store *backup, bool with_flag)
{
    test_agent_stop(&n->t);
    n->t.store_real->close(n->t.store);
    n->t.store = backup;
    backup->ops = &n->t.store_ops;
    n->t.restored = with_flag;
    n->cut = true;
    node_start(n);
}

static int open_with_lan(void **state)
{
    open_cluster(state);
    does(0, "change.apply", NOW(SWITCH("lan", 1500)));
    return 0;
}

static void test_prolonged_and_kept_on_other_nodes(void **state)
{
    struct test_call watch = {0};
    (void)state;
    test_begin(&c.node[0].t, &watch, "watch", "{'types':['confirm']}");
    expect_error(refuses(0, "change.confirm", NULL), "not-found", "", "no change waits");
    expect_text(does(1, "change.apply", TIMED(SWITCH("lan", 1400))), "confirm/state", "waiting");
    expect_busy(2, "change.apply", NOW(SWITCH("lan", 1300)));
    does(2, "change.plan", NOW(SWITCH("lan", 1300)));
    does(2, "change.confirm", "{'action':'prolong','for_s':20}");
    seconds(25);
    assert_in_range(at(does(0, "status", NULL), "confirm/left_ms")->i, 4000, 5000);
    expect_text(does(0, "change.confirm", NULL), "confirm/on", "n1");
    assert_int_equal(count_at(does(1, "history.list", NULL), "changes/0/docs"), 0);
    assert_int_equal(watch.events->n, 4);
    assert_int_equal(at(watch.events, "2/total_ms")->i, 30000);
    expect_text(watch.events, "3/state", "confirmed");
    test_end(&watch);
    test_agent_stop(&c.node[2].t);
    node_start(&c.node[2]);
    expect_agreement("confirmed", 1400);
}

static void test_a_connected_cluster_puts_back_once(void **state)
{
    (void)state;
    does(1, "change.apply", TIMED(SWITCH("lan", 1400)));
    int64_t before = count_at(does(0, "history.list", "{'name':'lan'}"), "changes");
    seconds(10);
    expect_error(refuses(0, "change.confirm", NULL), "stale", "", "is being rolled back");
    expect_agreement("put-back", 1500);
    assert_non_null(at(outcome(0), "expired"));
    assert_int_equal(count_at(does(0, "history.list", "{'name':'lan'}"), "changes"), before + 1);
}

static void test_put_back_now(void **state)
{
    (void)state;
    does(1, "change.apply", TIMED("{'op':'set','kind':'switch','name':'lan','to':'wan'}"));
    assert_int_equal(mtu_on(0, "lan"), 0);
    does(2, "change.confirm", "{'action':'put-back'}");
    assert_int_equal(mtu_on(0, "lan"), 1500);
    expect_agreement("put-back", 1500);
    assert_null(at(outcome(0), "expired"));
}

/* Without the ledger, and without the other end of the tunnel. */
static void test_each_alone_restores_what_was_deleted(void **state)
{
    (void)state;
    does(0, "change.apply",
        NOW("{'kind':'vlan','name':'under','nodes':['n2','n3'],'spec':{'parent':'eth1','tag':7,"
            "'address':{'n2':'10.7.0.2/24','n3':'10.7.0.3/24'}}},"
            "{'kind':'overlay','name':'red','spec':{'endpoints':[{'node':'n2','vlan':'under'},"
            "{'node':'n3','vlan':'under'}]}}"));
    does(1, "change.apply",
        TIMED(DELETE("overlay", "red") "," DELETE("switch", "lan") "," SWITCH("new", 1300)));
    seconds(1);
    assert_int_equal(mtu_on(2, "red") + mtu_on(2, "lan"), 0);
    cut_all(true);
    seconds(14);
    for (unsigned i = 0; i < NODES; i++) {
        assert_int_equal(mtu_on(i, "lan"), 1500);
        assert_int_equal(mtu_on(i, "new"), 0);
        assert_int_equal(mtu_on(i, "red"), i ? 1450 : 0);
    }
    expect_agreement("put-back", 1500);
    assert_int_equal(at(does(0, "object.show", "{'kind':'overlay','name':'red'}"), "vni")->i, 4096);
    does(2, "change.apply", NOW(SWITCH("new", 1300))); /* its name is free again */
    does(2, "change.apply",                            /* the file that made it still applies */
        NOW("{'kind':'overlay','name':'red','spec':{'endpoints':[{'node':'n2','vlan':'under'},"
            "{'node':'n3','vlan':'under'}]}}"));
}

static void test_a_cut_off_node_outweighs_a_confirmation(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED(SWITCH("lan", 1400)));
    c.node[2].cut = true;
    expect_error(refuses(0, "change.confirm", NULL), "unreachable", "", "n3 is unreachable");
    expect_text(does(0, "change.confirm", "{'force':true}"), "confirm/state", "confirmed");
    seconds(15);
    assert_int_equal(mtu_on(0, "lan"), 1400);
    assert_int_equal(mtu_on(2, "lan"), 1500);
    expect_agreement("put-back", 1500);
}

static void test_a_node_that_was_down_listens_first(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED(SWITCH("lan", 1400)));
    test_agent_stop(&c.node[2].t);
    does(0, "change.confirm", "{'force':true}");
    seconds(60);
    node_start(&c.node[2]);
    expect_agreement("confirmed", 1400);
}

static void test_a_node_that_was_away_before_is_not_needed(void **state)
{
    (void)state;
    c.node[2].cut = true;
    seconds(30);
    does(0, "change.apply", TIMED(SWITCH("lan", 1400)));
    does(1, "change.confirm", NULL);
    seconds(30);
    expect_agreement("confirmed", 1400);
}

static void test_later_changes_outlive_a_late_put_back(void **state)
{
    (void)state;
    does(0, "change.apply", NOW(SWITCH("old", 1500)));
    does(0, "change.apply", TIMED(SWITCH("lan", 1400) "," SWITCH("old", 1400)));
    test_agent_stop(&c.node[2].t);
    seconds(15);
    does(1, "change.apply", NOW(SWITCH("lan", 1300) "," DELETE("switch", "old")));
    c.node[2].cut = true;
    node_start(&c.node[2]);
    seconds(11);
    assert_int_equal(mtu_on(2, "lan"), 1500);
    expect_agreement("put-back", 1300);
    assert_int_equal(mtu_on(0, "old") + mtu_on(2, "old"), 0);
}

static void test_a_change_that_still_waits_for_the_ledger(void **state)
{
    (void)state;
    c.node[0].cut = true;
    seconds(30);
    expect_text(does(1, "change.apply", TIMED(SWITCH("new", 1300) "," SWITCH("lan", 1400))),
        "nodes/0/state", "pending");
    seconds(15);
    expect_agreement("put-back", 1500);
    assert_int_equal(mtu_on(0, "new"), 0);
}

static void test_a_wall_clock_that_jumps_changes_nothing(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED(SWITCH("lan", 1400)));
    c.node[2].t.wall += 3600000;
    seconds(8);
    does(0, "change.confirm", NULL);
    expect_agreement("confirmed", 1400);
}

static void test_an_older_node_is_named(void **state)
{
    struct value *fact = value_map();
    struct buf b = BUF_INIT;
    (void)state;
    seconds(5);
    value_set_text(fact, "version", "0.1.0");
    value_to_msgpack(fact, &b);
    agent_fact_heard(c.node[0].t.agent,
        &(struct gossip_action){.member = c.node[1].t.agent->identity.self, .bytes = b});
    value_free(fact);
    buf_done(&b);
    expect_error(refuses(0, "change.apply", TIMED(SWITCH("lan", 1400))), "kernel-lacks", "",
        "upgrade kar on n2");
    expect_text(
        does(0, "change.plan", "{'force':true,'confirm_s':9,'docs':[" SWITCH("lan", 1400) "]}"),
        "warnings/0/what", "kard on n2 cannot roll back a change automatically");
    does(0, "change.apply", TIMED("{'kind':'switch','name':'own','nodes':'n3'}"));
}

static void test_only_dependent_changes_wait(void **state)
{
    (void)state;
    does(0, "change.apply",
        NOW("{'kind':'switch','name':'old','nodes':['n1','n2'],'spec':{'uplink':'eth1'}}"));
    does(0, "change.apply",
        "{'yes':true,'confirm_s':60,'docs':[" SWITCH("lan", 9000) "," SWITCH(
            "new", 1300) "," DELETE("switch", "old") "]}");
    expect_busy(1, "change.apply", NOW(DELETE("switch", "lan")));
    expect_busy(1, "change.apply", NOW(PORT("vm1", "new", "")));
    expect_busy(1, "change.apply", NOW(SWITCH("old", 1500)));
    expect_busy(1, "change.apply",
        NOW("{'kind':'switch','name':'b','nodes':'n1','spec':{'uplink':'eth1'}}"));
    expect_busy(2, "node.rename", "{'name':'n2','to':'x'}");
    expect_busy(2, "node.remove", "{'name':'n2','force':true}");
    does(1, "change.apply", NOW(PORT("vm1", "lan", "") "," SWITCH("b", 1400)));
    does(2, "node.rename", "{'name':'n3','to':'x'}");
    int port = index_on(0, "vm1");
    expect_agreement("put-back", 1500);
    assert_int_equal(index_on(0, "vm1"), port);
    assert_int_equal(mtu_on(0, "b"), 1400);
    assert_int_equal(mtu_on(1, "old"), 1500);
}

static void test_what_a_rollback_needs_stays(void **state)
{
    (void)state;
    does(0, "change.apply", NOW(PORT("vm1", "lan", "")));
    does(0, "change.apply", TIMED(DELETE("port", "vm1")));
    expect_busy(1, "change.apply", NOW(DELETE("switch", "lan")));
    does(1, "change.apply", NOW(SWITCH("lan", 1400)));
    expect_agreement("put-back", 1400);
    assert_int_equal(mtu_on(0, "vm1"), 1400);
}

static void test_two_timers_run_side_by_side(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED(SWITCH("b", 1300)));
    does(1, "change.apply", TIMED(SWITCH("lan", 1400)));
    assert_int_equal(count_at(does(2, "status", NULL), "confirms"), 2);
    expect_error(refuses(2, "change.confirm", NULL), "usage", "", "2 changes wait");
    expect_text(does(1, "change.confirm", NULL), "confirm/origin", "n2");
    expect_agreement("confirmed", 1400);
    assert_int_equal(mtu_on(0, "b"), 0);
}

/* n3 is cut off and deletes a switch with a timer. The others give its name to a new one. */
static void lose_a_name(void)
{
    does(0, "change.apply",
        NOW(ON("'n2','n3'", "old") ",{'kind':'port','name':'vm1','nodes':'n3','spec':{'switch':"
                                   "'old'}}"));
    seconds(60);
    c.node[2].cut = true;
    seconds(30);
    does(2, "change.apply",
        "{'yes':true,'confirm_s':3600,'docs':[" DELETE("port", "vm1") "," DELETE(
            "switch", "old") "," SWITCH("lan", 1400) "]}");
    does(0, "change.apply", NOW(DELETE("port", "vm1") "," DELETE("switch", "old")));
    does(0, "change.apply", NOW(SWITCH("old", 1300)));
}

static void expect_the_rest_rolled_back(void)
{
    cut_all(false);
    seconds(90);
    for (unsigned i = 0; i < NODES; i++) {
        assert_null(at(does(i, "status", NULL), "confirm"));
        expect_text(outcome(i), "state", "put-back");
        assert_int_equal(mtu_on(i, "lan"), 1500);
        assert_int_equal(mtu_on(i, "old"), 1300);
    }
    assert_non_null(strstr(
        text_at(does(0, "history.list", NULL), "changes/0/message"), "not restored: switch old"));
    does(0, "change.apply", NOW(SWITCH("lan", 1300)));
}

static void test_the_ledger_refuses_the_rollback(void **state)
{
    (void)state;
    lose_a_name();
    does(2, "change.confirm", "{'action':'put-back'}");
    expect_the_rest_rolled_back();
}

/* The port would be attached to the other switch. */
static void test_a_rollback_skips_what_is_taken(void **state)
{
    (void)state;
    lose_a_name();
    cut_all(false);
    seconds(90);
    expect_text(does(0, "change.confirm", "{'action':'put-back'}"), "warnings/0/what",
        "not restored: switch old, port n3/vm1");
    expect_the_rest_rolled_back();
    assert_int_equal(mtu_on(2, "vm1"), 0);
}

static void test_another_node_finishes_the_timer(void **state)
{
    (void)state;
    seconds(60);
    does(2, "change.apply", TIMED(ON("'n3'", "own")));
    test_agent_stop(&c.node[2].t);
    seconds(30);
    for (unsigned i = 0; i < 2; i++)
        expect_text(outcome(i), "state", "put-back");
    assert_int_equal(count_at(does(0, "history.list", "{'name':'own'}"), "changes"), 2);
    node_start(&c.node[2]);
    expect_agreement("put-back", 1500);
    assert_int_equal(mtu_on(2, "own"), 0);
}

static void test_an_isolated_untouched_node_does_not_roll_back(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED(ON("'n1'", "own")));
    c.node[2].cut = true;
    does(0, "change.confirm", NULL);
    seconds(60);
    expect_text(does(2, "status", NULL), "confirm/reason/code", "unreachable");
    struct buf metrics = BUF_INIT;
    value_to_json(does(2, "metrics", NULL), 0, &metrics);
    assert_non_null(strstr(buf_cstr(&metrics), "kar_overdue_rollbacks 1"));
    buf_done(&metrics);
    expect_agreement("confirmed", 1500);
    assert_int_equal(count_at(does(0, "history.list", "{'name':'own'}"), "changes"), 1);
}

static void test_untouched_nodes_do_not_outweigh_a_confirmation(void **state)
{
    (void)state;
    does(2, "change.apply", TIMED(ON("'n3'", "own")));
    int own = index_on(2, "own");
    c.node[2].cut = true;
    does(2, "change.confirm", NULL);
    seconds(60);
    expect_text(outcome(0), "state", "put-back");
    expect_agreement("confirmed", 1500);
    assert_int_equal(index_on(2, "own"), own);
}

static void restore_after_confirmation(bool with_flag)
{
    seconds(60);
    does(0, "change.apply",
        NOW("{'kind':'vlan','name':'under','nodes':'all','spec':{'parent':'eth1','tag':7,"
            "'address':{'n1':'10.7.0.1/24','n2':'10.7.0.2/24','n3':'10.7.0.3/24'}}}," SWITCH(
                "old", 1500)));
    does(0, "change.apply",
        TIMED(SWITCH("lan", 1400) "," SWITCH("new", 1300) "," DELETE(
            "switch", "old") ",{'kind':'overlay','name':'red','nodes':'all','spec':{'vlan':"
                             "'under'}}"));
    struct store *backup = backup_of(&c.node[2]);
    seconds(3);
    does(0, "change.confirm", NULL);
    does(0, "change.apply", NOW(PORT("vm1", "new", "") "," SWITCH("lan", 1350)));
    int new = index_on(0, "new"), red = index_on(1, "red"), port = index_on(0, "vm1");
    seconds(60);
    restore(&c.node[2], backup, with_flag);
    seconds(90);
    expect_text(outcome(2), "state", with_flag ? "waiting" : "put-back");
    expect_agreement("confirmed", 1350);
    assert_int_equal(index_on(0, "new"), new);
    assert_int_equal(index_on(1, "red"), red);
    assert_int_equal(index_on(0, "vm1"), port);
    assert_int_equal(mtu_on(2, "new") + mtu_on(2, "old"), 1300);
    assert_int_equal(at(does(2, "object.show", "{'kind':'overlay','name':'red'}"), "vni")->i, 4096);
}

static void test_a_restored_node_waits_for_the_others(void **state)
{
    (void)state;
    restore_after_confirmation(true);
}

static void test_a_confirmation_outlasts_an_unannounced_restore(void **state)
{
    (void)state;
    restore_after_confirmation(false);
}

static void test_a_restored_node_can_be_told_either_way(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED(SWITCH("lan", 1400)));
    struct store *backups[] = {backup_of(&c.node[1]), backup_of(&c.node[2])};
    restore(&c.node[1], backups[0], true);
    restore(&c.node[2], backups[1], true);
    seconds(60);
    expect_error(refuses(1, "change.confirm", NULL), "unreachable", "", "--force");
    expect_text(does(1, "change.confirm", "{'force':true}"), "confirm/state", "confirmed");
    expect_text(does(2, "change.confirm", "{'action':'put-back'}"), "confirm/state", "put-back");
    assert_int_equal(mtu_on(2, "lan"), 1500);
    expect_agreement("put-back", 1500);
}

/* It is the turn of the node that rolled back last, which is down by then. */
static void test_any_node_merges(void **state)
{
    (void)state;
    does(0, "change.apply", TIMED("{'kind':'switch','name':'b','nodes':['n1','n3']}"));
    does(0, "change.confirm", NULL);
    does(0, "change.apply", TIMED("{'op':'set','kind':'switch','name':'b','spec':{'mtu':1400}}"));
    c.node[0].cut = true;
    seconds(30);
    test_agent_stop(&c.node[2].t);
    cut_all(false);
    seconds(90);
    for (unsigned i = 0; i < 2; i++)
        expect_text(does(i, "history.list", NULL), "changes/0/settles/action", "merge");
    node_start(&c.node[2]);
    expect_agreement("put-back", 1500);
}

/* Cuts, restarts and operators at random around the end of the time. KAR_SEEDS: how many runs. */
static void test_races_end_in_agreement(void **state)
{
    static const char *const requests[] = {
        "{}", "{'force':true}", "{'action':'put-back'}", "{'action':'prolong','for_s':2}"};
    const char *seeds = getenv("KAR_SEEDS");
    for (uint64_t seed = seeds ? strtoull(seeds, NULL, 10) : 5; seed > 0; seed--) {
        struct rng rng;
        rng_seed(&rng, seed);
        printf("seed %llu\n", (unsigned long long)seed);
        close_all(state);
        open_with_lan(state);
        does(0, "change.apply", NOW(SWITCH("old", 1500)));
        does((unsigned)(seed % NODES), "change.apply",
            TIMED(SWITCH("lan", 1400) "," DELETE("switch", "old") "," SWITCH("new", 1300)));
        seconds(6);
        for (int i = 0; i < 16; i++) {
            struct node *n = &c.node[rng_below(&rng, NODES)];
            uint64_t act = rng_below(&rng, 8);
            if (act < 3) {
                n->cut = !n->cut;
            } else if (act == 3) {
                test_agent_stop(&n->t);
                node_start(n);
            } else if (act == 4) {
                asks(n->number, "change.confirm", requests[rng_below(&rng, ARRAY_LEN(requests))]);
            }
            seconds((int)rng_below(&rng, 2));
        }
        cut_all(false);
        seconds(90);
        bool kept = strcmp(text_at(outcome(0), "state"), "confirmed") == 0;
        expect_agreement(kept ? "confirmed" : "put-back", kept ? 1400 : 1500);
        for (unsigned i = 0; i < NODES; i++)
            assert_int_equal(mtu_on(i, "old") + mtu_on(i, "new"), kept ? 1300 : 1500);
    }
}

#define WITH_LAN(f) cmocka_unit_test_setup_teardown(f, open_with_lan, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        WITH_LAN(test_prolonged_and_kept_on_other_nodes),
        WITH_LAN(test_a_connected_cluster_puts_back_once),
        WITH_LAN(test_put_back_now),
        WITH_LAN(test_each_alone_restores_what_was_deleted),
        WITH_LAN(test_a_cut_off_node_outweighs_a_confirmation),
        WITH_LAN(test_a_node_that_was_down_listens_first),
        WITH_LAN(test_a_node_that_was_away_before_is_not_needed),
        WITH_LAN(test_later_changes_outlive_a_late_put_back),
        WITH_LAN(test_a_change_that_still_waits_for_the_ledger),
        WITH_LAN(test_a_wall_clock_that_jumps_changes_nothing),
        WITH_LAN(test_an_older_node_is_named),
        WITH_LAN(test_only_dependent_changes_wait),
        WITH_LAN(test_what_a_rollback_needs_stays),
        WITH_LAN(test_two_timers_run_side_by_side),
        WITH_LAN(test_the_ledger_refuses_the_rollback),
        WITH_LAN(test_a_rollback_skips_what_is_taken),
        WITH_LAN(test_another_node_finishes_the_timer),
        WITH_LAN(test_an_isolated_untouched_node_does_not_roll_back),
        WITH_LAN(test_untouched_nodes_do_not_outweigh_a_confirmation),
        WITH_LAN(test_a_restored_node_waits_for_the_others),
        WITH_LAN(test_a_confirmation_outlasts_an_unannounced_restore),
        WITH_LAN(test_a_restored_node_can_be_told_either_way),
        WITH_LAN(test_any_node_merges),
        WITH_LAN(test_races_end_in_agreement),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
