/* operations_test.c: tokens with several uses, maintenance, and which node sends each alert. */
#include "agent/cluster/quorum.h"
#include "agent/monitor/alert_hook.h"
#include "agent/status/health.h"
#include "agent_faults.h"

enum { DELAY_MS = 2000, DETECTED_MS = 20000 };

static void restart(unsigned node)
{
    test_agent_stop(&c.node[node].t);
    node_start(&c.node[node]);
}

/* --- tokens --- */

/* The text of a new token; the caller's. */
static char *token_of(const char *params)
{
    return mem_strdup(text_at(does(0, "token.create", params), "token"));
}

static const struct value *joins(unsigned node, const char *token, bool good)
{
    char *params = mem_printf("{'token':'%s','name':'n%u'}", token, node + 1);
    const struct value *v = said(node, "cluster.join", params, good);
    free(params);
    return v;
}

static void a_token_counts_its_uses_across_restarts(void **state)
{
    (void)state;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    expect_error(
        refuses(0, "token.create", "{'labels':{'rack':['a']}}"), "field-type", "/labels", "");
    char *token = token_of("{'uses':2,'labels':{'rack':'a'}}");
    joins(1, token, true);
    assert_true(value_get_bool(joins(1, token, true), "already_member", false));
    restart(0);
    pass(3000);
    expect_text(does(0, "token.list", NULL), "tokens/0/state", "open");
    joins(2, token, true);
    expect_text(does(1, "object.show", "{'kind':'node','name':'n3'}"), "spec/labels/rack", "a");
    restart(0);
    pass(3000);
    const struct value *list = does(0, "token.list", NULL);
    expect_text(list, "tokens/0/state", "used");
    expect_text(list, "tokens/0/joined/0", "n2");
    expect_text(list, "tokens/0/joined/1", "n3");
    does(2, "cluster.leave", NULL);
    expect_error(joins(2, token, false), "denied", "", "all 2 nodes");
    free(token);
}

static void a_partly_used_token_expires_and_is_revoked(void **state)
{
    (void)state;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    char *brief = token_of("{'uses':5,'expires_s':2}"), *token = token_of("{'uses':5}");
    char *id = mem_printf("{'id':'%s'}", token);
    joins(1, token, true);
    expect_text(does(0, "token.revoke", id), "state", "revoked");
    expect_error(joins(2, token, false), "denied", "", "revoked");
    pass(2001);
    expect_error(joins(2, brief, false), "denied", "", "expired");
    does(2, "cluster.init", "{'cluster':'other'}");
    expect_error(joins(2, token, false), "cluster-exists", "", "");
    free(brief);
    free(token);
    free(id);
}

/* --- maintenance --- */

static void the_only_voter_hands_over(void **state)
{
    (void)state;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    does(0, "node.drain", NULL);
    expect_text(does(0, "status", NULL), "nodes/0/maintenance/vote", "handing-over");
    pass(ACCEPTOR_STEADY_MS + 4000);
    expect_text(does(0, "status", NULL), "nodes/0/maintenance/vote", "none");
    c.node[0].cut = true;
    pass(DETECTED_MS);
    does(1, "change.apply", "{'docs':[{'kind':'switch','name':'wide','nodes':'all'}],'yes':true}");
    assert_non_null(ledger_claim_owner(c.node[1].t.agent->ledger, CLAIM_NAME, "wide"));
    const struct value *status = does(1, "status", NULL);
    assert_true(value_get_bool(status, "converged", false));
    assert_int_equal(count_at(status, "causes"), 0);
    does(1, "node.undrain", "{'name':'n1'}");
    expect_text(does(1, "status", NULL), "causes/0/key", "node/n1/unreachable");
}

static void a_vote_without_a_successor_is_kept(void **state)
{
    (void)state;
    pass(ACCEPTOR_STEADY_MS + 3000);
    does(1, "node.drain", NULL);
    expect_text(does(1, "status", NULL), "nodes/0/maintenance/vote", "kept");
    assert_null(value_get_text(does(1, "node.drain", NULL), "change"));
    does(1, "node.drain", "{'name':'n3'}");
    expect_text(does(1, "status", NULL), "nodes/0/maintenance/vote", "needed");
    c.node[1].cut = c.node[2].cut = true;
    pass(4 * DETECTED_MS);
    assert_false(value_get_bool(does(0, "status", NULL), "converged", true));
}

/* --- alerts --- */

static struct value *delivered;
static bool broken[NODES];

static void hooks_attach(void)
{
    for (unsigned i = 0; i < NODES; i++)
        if (c.node[i].t.agent)
            alert_hook_attach(c.node[i].t.agent, "command", DELAY_MS);
}

static void hook_run(struct agent *a, bool fails)
{
    const char *body = alert_hook_next(a);
    struct value *v = NULL;
    if (!body)
        return;
    assert_int_equal(value_from_json(body, strlen(body), &v, NULL), 0);
    if (!fails)
        value_add(delivered, value_printf("%s %s;", text_at(v, "event"), text_at(v, "key")));
    alert_hook_result(a, fails ? &(struct err){.code = ERR_IO, .what = "it failed"} : NULL);
    value_free(v);
}

static int text_cmp(const void *x, const void *y)
{
    return strcmp((*(struct value *const *)x)->s, (*(struct value *const *)y)->s);
}

/* Everything that is delivered within the time, sorted. '#' stands for the node's number. */
static void expect_alerts(time_ms ms, const char *format, unsigned node)
{
    char *expected = mem_strdup(format), *digit = strchr(expected, '#');
    for (; digit; digit = strchr(expected, '#'))
        *digit = (char)('1' + node);
    delivered = value_list();
    for (; ms > 0; ms -= 100) {
        pass(100);
        for (unsigned i = 0; i < NODES; i++)
            if (c.node[i].t.agent)
                hook_run(c.node[i].t.agent, broken[i]);
    }
    struct buf all = BUF_INIT;
    if (delivered->n)
        qsort(delivered->v, delivered->n, sizeof(struct value *), text_cmp);
    for (size_t i = 0; i < delivered->n; i++)
        buf_add_str(&all, delivered->v[i]->s);
    assert_string_equal(buf_cstr(&all), expected);
    buf_done(&all);
    value_free(delivered);
    free(expected);
}

static unsigned sender(void)
{
    memset(broken, 0, sizeof(broken));
    hooks_attach();
    expect_alerts(ACCEPTOR_STEADY_MS + 3000, "", 0);
    return (unsigned)(text_at(does(0, "status", NULL), "alert_hook/sender")[1] - '1');
}

static void an_alert_survives_its_sender(void **state)
{
    (void)state;
    unsigned first = sender();
    test_agent_stop(&c.node[first].t);
    expect_alerts(DETECTED_MS, "firing node/n#/unreachable;", first);
    for (unsigned i = 1; i < NODES; i++) {
        restart((first + i) % NODES);
        hooks_attach();
        expect_alerts(DETECTED_MS, "", 0);
    }
    node_start(&c.node[first]);
    hooks_attach();
    expect_alerts(DETECTED_MS, "resolved node/n#/unreachable;", first);
}

static void each_side_of_a_partition_sends_one_alert(void **state)
{
    (void)state;
    unsigned first = sender();
    c.node[first].cut = true;
    expect_alerts(DETECTED_MS, "firing cluster/lab/partition;firing node/n#/unreachable;", first);
    c.node[first].cut = false;
    expect_alerts(
        2 * DETECTED_MS, "resolved cluster/lab/partition;resolved node/n#/unreachable;", first);
}

static void a_failing_hook_passes_the_alerts_on(void **state)
{
    (void)state;
    unsigned first = sender(), other = (first + 1) % NODES, dead = (first + 2) % NODES;
    broken[first] = true;
    test_agent_stop(&c.node[dead].t);
    expect_alerts(DETECTED_MS + 10000, "firing node/n#/unreachable;", dead);
    expect_text(does(first, "status", NULL), "alert_hook/reason/what", "it failed");
    assert_non_null(
        strstr(text_at(does(other, "status", NULL), "alert_hook/reason/what"), "fails"));
    char *params = mem_printf("{'name':'n%u'}", dead + 1);
    does(other, "node.drain", params);
    free(params);
    expect_alerts(3 * DELAY_MS, "resolved node/n#/unreachable;", dead);
    node_start(&c.node[dead]);
}

/* --- evidence of recovery --- */

/* The port `p0` loses its bridge on both nodes that do not send. */
static unsigned fault_on_two_nodes(void)
{
    unsigned first = sender();
    for (unsigned i = 1; i < NODES; i++) {
        bridge_add((first + i) % NODES, "br");
        ports_create((first + i) % NODES, "p", 1, "br");
    }
    for (unsigned i = 1; i < NODES; i++)
        bridge_remove((first + i) % NODES, "br");
    expect_alerts(4 * DELAY_MS, "firing port/p0/ref-unknown;", 0);
    return first;
}

static void one_node_of_two_recovers(void **state)
{
    (void)state;
    unsigned first = fault_on_two_nodes(), well = (first + 1) % NODES, away = (first + 2) % NODES;
    c.node[away].cut = true;
    bridge_add(well, "br");
    alert_hook_clear(c.node[away].t.agent);
    c.node[away].t.agent->alert_hook->type = NULL;
    expect_alerts(DETECTED_MS, "firing node/n#/unreachable;", away);
    restart(first); /* it no longer knows which nodes had the fault */
    alert_hook_attach(c.node[first].t.agent, "command", DELAY_MS);
    expect_alerts(PROBING_MS + DETECTED_MS, "", 0);
    bridge_add(away, "br");
    c.node[away].cut = false;
    expect_alerts(PROBING_MS + DETECTED_MS,
        "resolved node/n#/unreachable;resolved port/p0/ref-unknown;", away);
}

static void a_node_that_has_recovered_may_fail(void **state)
{
    (void)state;
    unsigned first = fault_on_two_nodes(), away = (first + 1) % NODES;
    bridge_add(away, "br");
    expect_alerts(4 * DELAY_MS, "", 0);
    test_agent_stop(&c.node[away].t);
    bridge_add((first + 2) % NODES, "br");
    expect_alerts(DETECTED_MS, "firing node/n#/unreachable;resolved port/p0/ref-unknown;", away);
}

/* The sender has the node's counts, but not its entry for the port. */
static void a_fault_that_is_cut_off_stays_open(void **state)
{
    (void)state;
    unsigned first = sender(), node = (first + 1) % NODES;
    struct agent *a = c.node[node].t.agent;
    bridge_add(node, "br");
    ports_create(node, "p", 1, "br");
    bridge_remove(node, "br");
    expect_alerts(4 * DELAY_MS, "firing port/p0/ref-unknown@n#;", node);
    struct cluster_member *m = members_find(c.node[first].t.agent->members, &a->identity.self);
    heard_objects_free(m->objects);
    m->objects = NULL;
    expect_alerts(4 * DELAY_MS, "", 0);
    bridge_add(node, "br");
    expect_alerts(4 * DELAY_MS, "resolved port/p0/ref-unknown@n#;", node);
}

static bool is_detected;
static const char *duplicate_link;

static size_t duplicates(void *ctx, struct duplicate ret[DUPLICATES_MAX])
{
    (void)ctx;
    ret[0] = (struct duplicate){.ip = {6, {0xfd, [15] = 2}}};
    snprintf(ret[0].link, sizeof(ret[0].link), "%s", duplicate_link);
    return is_detected;
}

static void a_restart_is_no_recovery(void **state)
{
    (void)state;
    unsigned node = (sender() + 1) % NODES;
    c.node[node].t.duplicates = duplicates;
    duplicate_link = "eth2";
    for (int round = 0; round < 2; round++) {
        is_detected = false;
        restart(node);
        hooks_attach();
        expect_alerts(PROBING_MS / 2, "", 0);
        does(node, "change.apply",
            "{'yes':true,'docs':[{'kind':'nic','name':'eth2','spec':{'address':['fd00::2/64']}}]}");
        is_detected = true;
        expect_alerts(PROBING_MS, round ? "" : "firing nic/eth2/address-taken@n#;", node);
    }
    is_detected = false;
    expect_alerts(DETECTED_MS, "resolved nic/eth2/address-taken@n#;", node);
}

static void a_rename_is_no_recovery(void **state)
{
    (void)state;
    unsigned node = (sender() + 1) % NODES;
    c.node[node].t.duplicates = duplicates;
    restart(node);
    hooks_attach();
    expect_alerts(PROBING_MS, "", 0);
    is_detected = true;
    duplicate_link = "old";
    does(node, "change.apply",
        "{'yes':true,'docs':[{'kind':'switch','name':'old','spec':{'address':['fd00::2/64']}}]}");
    expect_alerts(DETECTED_MS, "firing switch/old/address-taken@n#;", node);
    duplicate_link = "new";
    does(node, "change.apply",
        "{'yes':true,'docs':[{'op':'set','kind':'switch','name':'old','to':'new'}]}");
    expect_alerts(DETECTED_MS, "firing switch/new/address-taken@n#;", node);
    is_detected = false;
    expect_alerts(DETECTED_MS,
        "resolved switch/new/address-taken@n#;resolved switch/old/address-taken@n#;", node);
}

static void a_full_table_raises_an_alert_of_its_own(void **state)
{
    (void)state;
    unsigned first = sender(), node = (first + 1) % NODES, away = (first + 2) % NODES;
    struct agent *a = c.node[first].t.agent;
    bridge_add(node, "br");
    ports_create(node, "p", 1, "br");
    test_agent_stop(&c.node[away].t);
    expect_alerts(DETECTED_MS, "firing node/n#/unreachable;", away);
    for (int i = 0; i < ALERTS_MAX - 3; i++) {
        struct alert_key key = alert_key("vlan", what("v%d", i), "kernel", what("n%u", away + 1));
        alerts_put(&a->alert_hook->table, &(struct alert){key, 10, true});
    }
    bridge_remove(node, "br");
    expect_alerts(5 * DELAY_MS, "firing cluster/lab/limit;", 0);
    assert_int_equal(alerts_open(&c.node[node].t.agent->alert_hook->table), ALERTS_MAX - 1);
    expect_text(does(first, "status", NULL), "alert_hook/reason/code", "limit");
}

static void the_table_is_bounded_and_hostile_rows_are_ignored(void **state)
{
    (void)state;
    static const char rows[] =
        "[1,[],[\"a\",\"b\",\"c\",\"d\",1],[\"a\",\"b\\n\",\"c\",\"\",1,true],"
        "[\"a\",\"b\",\"c\",\"\",101,true],[\"a\",\"b\",\"c\",\"\",9,false]]";
    struct alert_table t = {0};
    struct value *list = NULL;
    assert_int_equal(value_from_json(rows, strlen(rows), &list, NULL), 0);
    assert_true(alerts_merge(&t, list, 100));
    assert_int_equal(t.n, 1);
    assert_false(alerts_put(&t, &(struct alert){alert_key("a", "b", "c", ""), 8, true}));
    for (int i = 0; i <= ALERTS_MAX; i++) {
        struct alert x = {alert_key("vlan", what("v%d", i), "kernel", "n1"), 10, true};
        assert_int_equal(alerts_put(&t, &x), i < ALERTS_MAX);
    }
    assert_int_equal(alerts_open(&t), ALERTS_MAX);
    struct value *some = alerts_to_value(&t, NULL, 200);
    struct buf bytes = BUF_INIT;
    value_to_msgpack(some, &bytes);
    assert_true(some->n > 0 && bytes.n <= 200);
    buf_done(&bytes);
    value_free(some);
    value_free(list);
    alerts_done(&t);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        ALONE(a_token_counts_its_uses_across_restarts),
        ALONE(a_partly_used_token_expires_and_is_revoked),
        ALONE(the_only_voter_hands_over),
        THREE(a_vote_without_a_successor_is_kept),
        THREE(an_alert_survives_its_sender),
        THREE(each_side_of_a_partition_sends_one_alert),
        THREE(a_failing_hook_passes_the_alerts_on),
        THREE(one_node_of_two_recovers),
        THREE(a_node_that_has_recovered_may_fail),
        THREE(a_fault_that_is_cut_off_stays_open),
        THREE(a_rename_is_no_recovery),
        THREE(a_restart_is_no_recovery),
        THREE(a_full_table_raises_an_alert_of_its_own),
        cmocka_unit_test(the_table_is_bounded_and_hostile_rows_are_ignored),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
