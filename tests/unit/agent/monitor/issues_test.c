/* issues_test.c: what three agents remember of faults, outages and their own absence. */
#include "../project/project_world.h"
#include "agent/monitor/issue_log.h"
#include "agent_faults.h"

enum { STEP_MS = 50, SECOND = 1000, MINUTE = 60000, HOUR = 3600000 };

static void run(time_ms ms)
{
    for (; ms > 0; ms -= STEP_MS) {
        for (unsigned k = 0; k < NODES; k++) {
            c.node[k].t.now += STEP_MS - 1;
            c.node[k].t.wall += STEP_MS - 1;
        }
        pass(1);
    }
}

static void step_clocks(time_ms ms)
{
    for (unsigned k = 0; k < NODES; k++)
        c.node[k].t.wall += ms;
}

static void stop_regularly(unsigned node)
{
    while (!agent_stop(c.node[node].t.agent))
        pass(1);
    settle();
    test_agent_stop(&c.node[node].t);
}

/* `expected` has "KEY COUNT;" for each issue, with "+" if it is ongoing and "?" for an unknown end.
 */
static const struct value *expect_issues(unsigned node, const char *params, const char *expected)
{
    const struct value *result = does(node, "issue.list", params), *list = at(result, "issues");
    struct buf all = BUF_INIT;
    for (size_t i = 0; i < list->n; i++)
        buf_printf(&all, "%s %d%s%s;", text_at(list->v[i], "key"),
            (int)value_get_int(list->v[i], "count", 0), value_get(list->v[i], "end") ? "" : "+",
            value_get(list->v[i], "end_unknown") ? "?" : "");
    if (strcmp(buf_cstr(&all), expected) != 0)
        show_json(result);
    assert_string_equal(buf_cstr(&all), expected);
    buf_done(&all);
    return list->n ? list->v[0] : result;
}

static const struct value *expect_everywhere(const char *expected)
{
    struct value *first = value_clone(expect_issues(1, NULL, expected));
    assert_true(value_equal(first, expect_issues(2, NULL, expected)));
    const struct value *last = expect_issues(0, NULL, expected);
    assert_true(value_equal(first, last));
    value_free(first);
    return last;
}

static void expect_seconds(const struct value *issue, int64_t least, int64_t most)
{
    assert_in_range(value_get_int(issue, "duration_ms", -1), least * SECOND, most * SECOND);
}

/* The ports p0 and p1 on n2 and the bridge that they need. */
static int open_with_ports(void **state)
{
    open_cluster(state);
    bridge_add(1, "br");
    ports_create(1, "p", 2, "br");
    run(MINUTE + 5 * SECOND);
    return 0;
}

static void lose_bridge(time_ms ms)
{
    bridge_remove(1, "br");
    run(ms);
    bridge_add(1, "br");
    run(5 * SECOND);
}

static void a_short_fault_is_remembered(void **state)
{
    (void)state;
    assert_non_null(value_get(expect_issues(0, NULL, ""), "recorded_since"));
    does(0, "change.apply", "{'message':'before','docs':[" DOC("switch", "one", "") "]}");
    run(3 * SECOND);
    lose_bridge(6 * SECOND);
    does(0, "change.apply", "{'message':'after','docs':[" DOC("switch", "two", "") "]}");
    const struct value *issue = expect_everywhere("port/p0/ref-unknown 1;");
    expect_seconds(issue, 4, 9);
    expect_json(at(issue, "nodes"), "['n2']");
    expect_json(at(issue, "guests"),
        "[{'name':'p0','port':'p0','node':'n2'},{'name':'p1','port':'p1','node':'n2'}]");
    issue = does(2, "issue.show", what("{'id':'%.8s'}", text_at(issue, "id")));
    expect_text(issue, "changes/0/message", "before");
    assert_int_equal(count_at(issue, "recorded_by"), NODES);
    expect_issues(
        0, "{'node':'n2','guest':'p1','object':'p0','text':'BR'}", "port/p0/ref-unknown 1;");
    expect_issues(0, "{'node':'n1'}", "");
    expect_issues(0, "{'guest':'p2'}", "");
    expect_issues(0, "{'object':'one'}", "");
    expect_issues(0, "{'text':'payroll'}", "");
    expect_issues(0, "{'since':'2200-01-01T00:00:00Z'}", "");
    expect_error(refuses(0, "issue.show", "{'id':'zzzz'}"), "not-found", "/id", "");
}

static void the_recording_nodes_are_listed_by_name(void **state)
{
    (void)state;
    stop_regularly(0);
    bridge_remove(1, "br");
    run(3 * SECOND);
    node_start(&c.node[0]);
    run(10 * SECOND);
    const struct value *issue = expect_issues(0, NULL, "port/p0/ref-unknown 1+;");
    issue = does(0, "issue.show", what("{'id':'%s'}", text_at(issue, "id")));
    expect_json(at(issue, "recorded_by"), "['n1','n2','n3']");
}

static void flapping_is_one_issue_also_across_restarts(void **state)
{
    (void)state;
    for (unsigned i = 0; i < 3; i++)
        lose_bridge(5 * SECOND);
    for (unsigned i = 0; i < NODES; i++)
        stop_regularly(i);
    for (unsigned i = 0; i < NODES; i++)
        node_start(&c.node[i]);
    run(10 * SECOND);
    lose_bridge(5 * SECOND);
    expect_seconds(expect_everywhere("port/p0/ref-unknown 4;"), 14, 28);
    run(ISSUE_FLAP_MS + MINUTE);
    lose_bridge(5 * SECOND);
    expect_everywhere("port/p0/ref-unknown 1;port/p0/ref-unknown 4;");
}

static void an_open_issue_continues_after_a_crash(void **state)
{
    (void)state;
    bridge_remove(1, "br");
    run(2 * MINUTE);
    for (unsigned i = 0; i < NODES; i++)
        test_agent_kill(&c.node[i].t);
    for (unsigned i = 0; i < NODES; i++)
        node_start(&c.node[i]);
    run(MINUTE);
    expect_seconds(expect_issues(0, NULL, "port/p0/ref-unknown 1+;"), 175, 182);
}

static void the_same_fault_on_another_node_is_another_issue(void **state)
{
    (void)state;
    bridge_add(2, "br");
    ports_create(2, "p", 2, "br");
    bridge_remove(1, "br");
    run(MINUTE);
    bridge_remove(2, "br");
    run(10 * SECOND);
    bridge_add(2, "br");
    run(10 * SECOND);
    expect_issues(0, "{'node':'n2'}", "port/p0/ref-unknown 1+;");
    expect_issues(0, "{'node':'n3'}", "port/p0/ref-unknown 1;");
}

static void a_node_that_was_cut_off_blames_no_other(void **state)
{
    (void)state;
    c.node[1].cut = true;
    run(2 * MINUTE);
    expect_text(expect_issues(1, NULL, "node/n2/unreachable 1+;"), "state", "isolated");
    assert_int_equal(count_at(does(1, "issue.list", NULL), "silent"), 2);
    c.node[1].cut = false;
    run(MINUTE);
    const struct value *issue = expect_everywhere("node/n2/unreachable 1;");
    expect_text(issue, "reason/what", "n2 is unreachable");
    expect_text(issue, "guests/1/name", "p1");
    expect_seconds(issue, 100, 150);
}

static void a_fault_whose_node_is_lost_has_no_known_end(void **state)
{
    (void)state;
    bridge_remove(1, "br");
    run(2 * MINUTE);
    test_agent_kill(&c.node[1].t);
    run(2 * MINUTE);
    expect_issues(0, NULL, "node/n2/unreachable 1+;port/p0/ref-unknown 1?;");
    bridge_add(1, "br");
    node_start(&c.node[1]);
    run(MINUTE);
    const struct value *issue = expect_everywhere("node/n2/unreachable 1;port/p0/ref-unknown 1?;");
    expect_text(issue, "reason/what", "kard was not running on n2");
    expect_seconds(issue, 100, 125);
    assert_null(value_get(issue, "start_estimated"));
}

static void cut_power(time_ms ms)
{
    for (unsigned i = 0; i < NODES; i++)
        test_agent_kill(&c.node[i].t);
    step_clocks(ms);
    for (unsigned i = 0; i < NODES; i++) {
        c.node[i].t.boot = "another";
        node_start(&c.node[i]);
    }
    run(MINUTE);
}

static void a_power_cut_of_all_nodes_is_recorded(void **state)
{
    (void)state;
    cut_power(8 * HOUR);
    for (unsigned i = 0; i < NODES; i++) {
        const struct value *issue = expect_issues(
            0, what("{'node':'n%u'}", i + 1), what("node/n%u/unreachable 1;", i + 1));
        expect_seconds(issue, 8 * HOUR / SECOND, (8 * HOUR + ISSUE_ALIVE_MS) / SECOND + 1);
        assert_non_null(strstr(text_at(issue, "reason/why"), "lost power"));
        assert_non_null(value_get(issue, "start_estimated"));
    }
}

static void cut_off_n3(void)
{
    c.node[2].cut = true;
    run(MINUTE);
    c.node[2].cut = false;
    run(20 * SECOND);
}

static void a_power_cut_is_not_part_of_a_cable_fault(void **state)
{
    (void)state;
    cut_off_n3();
    cut_power(16 * SECOND);
    expect_issues(0, "{'node':'n3','text':'not running'}", "node/n3/unreachable 1;");
    expect_issues(0, "{'node':'n3','text':'n3 is unreachable'}", "node/n3/unreachable 1;");
}

static void a_cable_fault_is_not_part_of_a_power_cut(void **state)
{
    (void)state;
    cut_power(16 * SECOND);
    cut_off_n3();
    const struct value *issue = expect_issues(
        0, "{'node':'n3','text':'not running'}", "node/n3/unreachable 1;");
    expect_seconds(issue, 16, 17 + ISSUE_ALIVE_MS / SECOND);
    expect_issues(0, "{'node':'n3','text':'n3 is unreachable'}", "node/n3/unreachable 1;");
}

static void only_a_node_that_never_existed_is_refused(void **state)
{
    (void)state;
    expect_text(refuses(0, "issue.list", "{'node':'n9'}"), "at", "/node");
    test_agent_kill(&c.node[2].t);
    run(MINUTE);
    does(0, "node.remove", "{'name':'n3','force':true}");
    run(5 * SECOND);
    assert_int_equal(count_at(does(0, "issue.list", "{'node':'n3'}"), "issues"), 1);
    expect_issues(0, "{'node':'n3','since':'2200-01-01T00:00:00Z'}", "");
}

static void restarts_and_maintenance_are_no_issues(void **state)
{
    (void)state;
    stop_regularly(2);
    run(4 * SECOND);
    node_start(&c.node[2]);
    run(20 * SECOND);
    does(2, "node.drain", NULL);
    run(20 * SECOND);
    stop_regularly(2);
    run(2 * MINUTE);
    node_start(&c.node[2]);
    run(20 * SECOND);
    expect_issues(2, NULL, "");
    does(2, "node.undrain", NULL);
    run(20 * SECOND);
    stop_regularly(2);
    run(30 * SECOND);
    node_start(&c.node[2]);
    run(20 * SECOND);
    expect_seconds(expect_everywhere("node/n3/unreachable 1;"), 28, 34);
}

static void a_node_that_joins_later_shows_the_past(void **state)
{
    (void)state;
    does(0, "cluster.init", "{'cluster':'lab','node':'n1'}");
    join(1, 0);
    bridge_add(1, "br");
    ports_create(1, "p", 1, "br");
    lose_bridge(5 * SECOND);
    join(2, 0);
    run(20 * SECOND);
    expect_everywhere("port/p0/ref-unknown 1;");
}

static void a_step_of_the_clock_changes_no_duration(void **state)
{
    (void)state;
    bridge_remove(1, "br");
    run(20 * SECOND);
    step_clocks(5 * HOUR);
    run(MINUTE);
    bridge_add(1, "br");
    run(5 * SECOND);
    expect_seconds(expect_issues(0, "{'object':'p0'}", "port/p0/ref-unknown 1;"), 78, 84);
}

static void a_full_disk_delays_only_the_writing(void **state)
{
    (void)state;
    for (unsigned i = 0; i < NODES; i++)
        test_agent_fill(&c.node[i].t, true);
    lose_bridge(5 * SECOND);
    run(10 * SECOND);
    assert_true(count_at(does(0, "issue.list", "{'text':'store'}"), "issues") > 0 ||
                count_at(does(0, "issue.list", "{'text':'disk'}"), "issues") > 0);
    for (unsigned i = 0; i < NODES; i++)
        test_agent_fill(&c.node[i].t, false);
    run(2 * MINUTE);
    struct value *before = value_clone(at(does(0, "issue.list", NULL), "issues"));
    for (unsigned i = 0; i < NODES; i++)
        test_agent_kill(&c.node[i].t);
    for (unsigned i = 0; i < NODES; i++)
        node_start(&c.node[i]);
    run(20 * SECOND);
    assert_true(value_equal(before, at(does(0, "issue.list", NULL), "issues")));
    value_free(before);
}

static bool add_size(void *ctx, const void *key, size_t key_n, const void *value, size_t value_n)
{
    (void)key, (void)key_n, (void)value;
    ((size_t *)ctx)[0]++;
    ((size_t *)ctx)[1] += value_n;
    return true;
}

static void expect_log_within_limits(unsigned records, unsigned guests, size_t least)
{
    struct agent *a = c.node[0].t.agent;
    struct alert_key key = alert_key("switch", "lan", "x", "");
    struct value *rows = value_list();
    struct issue x;
    size_t stored[2] = {0};
    issue_init(&x, &key);
    value_set_text(x.cause, "state", "failed");
    for (unsigned i = 0; i < guests; i++)
        value_set(value_add(rows, value_map()), "name", value_printf("%0100u", i));
    issue_add_rows(&x, ISSUE_GUESTS, rows, 0);
    x.start = x.end = c.node[0].t.wall;
    for (unsigned i = 0; i < records; i++)
        issue_log_put(a, issue_log_number(a), &x, true);
    run(2 * MINUTE);
    a->store->ops->each(a->store, STORE_META, "issue/", strlen("issue/"), add_size, stored, NULL);
    assert_in_range(stored[0], least, ISSUE_LOG_RECORDS_MAX);
    assert_in_range(stored[1], 1, ISSUE_LOG_BYTES_MAX);
    assert_int_equal(value_get_int(does(0, "issue.records", NULL), "complete_since_ms", 0), x.end);
    issue_done(&x);
    value_free(rows);
}

static void the_log_is_bounded(void **state)
{
    (void)state;
    expect_log_within_limits(ISSUE_LOG_RECORDS_MAX + 50, 0, ISSUE_LOG_RECORDS_MAX);
    expect_log_within_limits(60, 2 * ISSUE_ROWS_MAX, 30);
}

static void a_project_sees_only_what_is_its_own(void **state)
{
    (void)state;
    run(MINUTE + 5 * SECOND);
    bridge_add(1, "br");
    ports_create(1, "secret", 1, "br");
    lose_bridge(5 * SECOND);
    c.node[0].cut = true;
    run(MINUTE);
    c.node[0].cut = false;
    run(MINUTE);
    char *other = mem_printf("{'project':'acme','id':'%s'}",
        text_at(expect_issues(1, "{'object':'secret0'}", "port/secret0/ref-unknown 1;"), "id"));
    expect_error(refuses(1, "issue.show", other), "not-found", "/id", "");
    free(other);
    const struct value *list = does(1, "issue.list", "{'project':'acme','guest':'www'}");
    assert_int_equal(count_at(list, "issues"), 1);
    const struct value *issue = does(
        1, "issue.show", what("{'project':'acme','id':'%s'}", text_at(list, "issues/0/id")));
    expect_json(at(issue, "guests"), "[{'name':'www'}]");
    expect_text(issue, "reason/what", "there is a problem outside the project");
    struct buf json = BUF_INIT;
    value_to_json(issue, 0, &json);
    value_to_json(does(1, "issue.list", "{'project':'acme'}"), 0, &json);
    static const char *const hidden[] = {"globex", "secret", "n1", "public", "changes"};
    for (size_t i = 0; i < ARRAY_LEN(hidden); i++) {
        assert_null(strstr(buf_cstr(&json), hidden[i]));
        expect_issues(1, what("{'project':'acme','text':'%s'}", hidden[i]), "");
    }
    buf_done(&json);
    expect_issues(1, "{'project':'acme','object':'globex.www'}", "");
    expect_text(refuses(1, "issue.list", "{'project':'acme','node':'n1'}"), "code", "denied");
}

static void the_history_is_searched_in_pages(void **state)
{
    (void)state;
    does(0, "change.apply", "{'message':'Ärger','docs':[" DOC("switch", "payroll", "") "]}");
    does(1, "change.apply", "{'author':'Ann','yes':true,'docs':[" DELETE("switch", "payroll") "]}");
    for (unsigned i = 0; i < 5; i++)
        does(0, "change.apply", what("{'docs':[" DOC("switch", "other%u", "") "]}", i));
    const struct value *page = does(0, "history.list", "{'text':'Switch PAY','limit':1}");
    expect_text(page, "changes/0/docs/0/op", "delete");
    page = does(0, "history.list", what("{'text':'payroll','before':'%s'}", text_at(page, "next")));
    assert_int_equal(count_at(page, "changes"), 1);
    page = does(0, "history.list", what("{'text':'%.12s'}", text_at(page, "changes/0/change")));
    expect_text(page, "changes/0/message", "Ärger");
    assert_int_equal(count_at(does(0, "history.list", "{'text':'äRG'}"), "changes"), 1);
    assert_int_equal(count_at(does(0, "history.list", "{'text':'ann n2'}"), "changes"), 1);
    assert_int_equal(count_at(does(0, "history.list", "{'text':'absent'}"), "changes"), 0);
}

#define PORTS(f) cmocka_unit_test_setup_teardown(f, open_with_ports, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        PORTS(a_short_fault_is_remembered),
        PORTS(the_recording_nodes_are_listed_by_name),
        PORTS(flapping_is_one_issue_also_across_restarts),
        PORTS(an_open_issue_continues_after_a_crash),
        PORTS(the_same_fault_on_another_node_is_another_issue),
        PORTS(a_node_that_was_cut_off_blames_no_other),
        PORTS(a_fault_whose_node_is_lost_has_no_known_end),
        PORTS(a_power_cut_of_all_nodes_is_recorded),
        PORTS(a_power_cut_is_not_part_of_a_cable_fault),
        PORTS(a_cable_fault_is_not_part_of_a_power_cut),
        PORTS(only_a_node_that_never_existed_is_refused),
        PORTS(restarts_and_maintenance_are_no_issues),
        ALONE(a_node_that_joins_later_shows_the_past),
        PORTS(a_step_of_the_clock_changes_no_duration),
        PORTS(a_full_disk_delays_only_the_writing),
        PORTS(the_log_is_bounded),
        PROJECTS(a_project_sees_only_what_is_its_own),
        THREE(the_history_is_searched_in_pages),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
