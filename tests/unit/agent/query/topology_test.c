/* The cabling that follows from the nodes' reports, and which differences are reported. Real cables
 * are in tests/netns/topology_test.sh. */
#include "agent/query/topology_graph.h"
#include "base/utf8.h"
#include "test_agent.h"

static struct topology *graph;
static struct value *result;

static int graph_begin(void **state)
{
    (void)state;
    graph = topology_new(7);
    result = NULL;
    return 0;
}

static int graph_end(void **state)
{
    (void)state;
    topology_free(graph);
    value_free(result);
    return 0;
}

static struct mac mac_of(unsigned node, unsigned nic)
{
    return (struct mac){{2, 0, (uint8_t)nic, 0, (uint8_t)(node >> 8), (uint8_t)node}};
}

static struct value *mac_value(unsigned node, unsigned nic)
{
    const struct mac mac = mac_of(node, nic);
    return value_text(mac_format(&mac, (char[MAC_TEXT]){0}));
}

static struct value *nic_add(struct value *report, unsigned node)
{
    struct value *nics = value_get(report, "nics");
    nics = nics ? nics : value_set(report, "nics", value_list());
    unsigned i = (unsigned)nics->n;
    struct value *v = value_add(nics, value_map());
    value_set(v, "name", value_printf("eth%u", i));
    value_set(v, "mac", mac_value(node, i));
    value_set_bool(v, "link", true);
    value_set_bool(v, "management", i == 0);
    value_add(value_set(v, "own", value_list()), mac_value(node, i));
    value_set(v, "heard", value_list());
    value_set(v, "neighbors", value_list());
    return v;
}

static struct value *neighbor_add(struct value *nic, struct value *chassis, struct value *port)
{
    struct value *v = value_add(value_get(nic, "neighbors"), value_map());
    value_set(v, "chassis", chassis);
    value_set(v, "port", port);
    return v;
}

static void report_add(unsigned node, const char *rack, struct value *report)
{
    topology_add(graph, what("n%u", node), rack, report);
    value_free(report);
}

/* "M A B": the switches of eth0, eth1, …; "?" has no neighbor, and "A+" is a member of a bond. A
 * last word "@r1" is the rack. */
static void host_add(unsigned node, const char *switches)
{
    struct value *report = value_map();
    const char *p = switches;
    for (size_t n; *p && *p != '@'; p += n + (p[n] == ' ')) {
        struct value *nic = nic_add(report, node);
        n = strcspn(p, " ");
        bool bonded = p[n - 1] == '+';
        value_set_text(nic, "bond", bonded ? "bond0" : NULL);
        if (*p != '?')
            neighbor_add(nic, value_text_n(p, n - bonded), value_printf("swp%u", node));
    }
    report_add(node, *p ? p + 1 : NULL, report);
}

static void test_differences(void **state)
{
    static const struct {
        const char *hosts[3], *reported;
    } rows[] = {
        {{"M A B", "M A B", "M A B"}, ""},
        {{"M A B", "M A B", "M B A"}, "n3/n1 "},
        {{"M B A", "M A B", "M A B"}, "n1/n2 "}, /* the majority is right */
        {{"M A B", "M B A"}, "n2/n1 "},
        {{"M A B", "M A B", "A M B"}, "n3/n1 "},
        {{"M A B", "M A B", "M A A"}, "n3/n1 "},
        {{"M A+ B+", "M A+ B+", "M A+ C+"}, "n3/n1 "},
        {{"M A B", "N B A", "M A B"}, "n2/n1 "},
        {{"M A B", "M A ?", "M A"}, ""},
        {{"M A B", "M C D", "M F E"}, ""},       /* racks */
        {{"M A+ B+", "M C+ D+", "M E+ E+"}, ""}, /* racks, with bonds */
        {{"M A S", "M B S", "M C S"}, ""},       /* racks with one storage switch */
        {{"M A B", "M B C", "M C A"}, ""},       /* racks that share switches in a ring */
        {{"A A", "A B", "A C"}, ""},             /* one rack has the management switch */
        {{"M A B @r1", "M B A @r2"}, ""},
        {{"M A B @r1", "M B A @r1"}, "n2/n1 "},
    };
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct buf reported = BUF_INIT;
        for (unsigned k = 0; k < 3 && rows[i].hosts[k]; k++)
            host_add(k + 1, rows[i].hosts[k]);
        result = topology_result(graph, NULL);
        const struct value *list = at(result, "differences");
        for (size_t k = 0; k < list->n; k++)
            buf_printf(
                &reported, "%s/%s ", text_at(list->v[k], "node"), text_at(list->v[k], "peer"));
        if (strcmp(buf_cstr(&reported), rows[i].reported) != 0)
            fail_msg("row %zu: %s", i, buf_cstr(&reported));
        buf_done(&reported);
        graph_end(state);
        graph_begin(state);
    }
}

static void test_nics_correspond_by_role(void **state)
{
    (void)state;
    for (unsigned node = 1; node <= 2; node++) {
        struct value *report = value_map();
        for (unsigned i = 0; i < 2; i++) {
            struct value *nic = nic_add(report, node);
            const char *rail = (node + i) % 2 ? "a" : "b";
            value_set_text(nic, "role", rail);
            neighbor_add(nic, value_text(rail), value_text("1"));
        }
        report_add(node, NULL, report);
    }
    result = topology_result(graph, NULL);
    assert_int_equal(count_at(result, "differences"), 0);
}

static void test_lldpd_and_a_silent_node(void **state)
{
    (void)state;
    struct value *first = value_map(), *second = value_map();
    neighbor_add(nic_add(first, 1), value_text("any"), mac_value(2, 1));
    value_set_text(
        neighbor_add(nic_add(first, 1), mac_value(3, 0), value_text("eno1")), "system", "n3");
    nic_add(second, 2);
    nic_add(second, 2);
    report_add(2, NULL, second);
    report_add(3, NULL, NULL);
    report_add(1, NULL, first);
    result = topology_result(graph, NULL);
    assert_int_equal(count_at(result, "nodes"), 2);
    assert_int_equal(count_at(result, "switches"), 0);
    expect_text(result, "nodes/0/nics/0/peer/port", "eth1");
    expect_text(result, "nodes/1/nics/1/peer/name", "n1"); /* known from one end */
    expect_text(result, "nodes/0/nics/1/peer/type", "node");
    expect_text(result, "nodes/0/nics/1/peer/name", "n3");
}

static void test_a_segment_needs_both_directions(void **state)
{
    (void)state;
    static const unsigned hears[] = {[1] = 2, [2] = 1, [3] = 1};
    for (unsigned node = 1; node <= 3; node++) {
        struct value *report = value_map(), *nic = nic_add(report, node);
        value_add(value_get(nic, "heard"), mac_value(hears[node], 0));
        value_set_text(nic, "bond", "bond0");
        value_set_text(nic_add(report, node), "bond", "bond0");
        report_add(node, NULL, report);
    }
    result = topology_result(graph, NULL);
    assert_int_equal(count_at(result, "segments"), 1);
    assert_int_equal(count_at(result, "segments/0/nics"), 4); /* with the other members */
    assert_null(at(result, "nodes/2/nics/0/peer"));
}

/* One management segment, of which each node reports a sample, and 25 racks with two switches. */
static void test_a_thousand_nodes(void **state)
{
    enum { NODES = 1000 };
    static struct mac all[NODES];
    (void)state;
    for (unsigned i = 0; i < NODES; i++)
        all[i] = mac_of(i, 0);
    for (unsigned node = 0; node < NODES; node++) {
        struct value *report = value_map(), *heard = value_get(nic_add(report, node), "heard");
        topology_sample(all, NODES, &all[node], heard);
        assert_int_equal(heard->n, TOPOLOGY_SAMPLE_MAX);
        for (unsigned i = 0; i < 2; i++)
            neighbor_add(nic_add(report, node),
                value_printf("tor%u-%u", node / 40, node % 10 == 7 ? 1 - i : i),
                value_printf("swp%u", node % 40));
        report_add(node, NULL, report);
    }
    result = topology_result(graph, NULL);
    assert_int_equal(count_at(result, "segments"), 1);
    assert_int_equal(count_at(result, "segments/0/nics"), NODES);
    assert_int_equal(count_at(result, "switches"), 50);
    assert_int_equal(count_at(result, "differences"), TOPOLOGY_DIFFERENCES_MAX);
    assert_int_equal(value_get_int(result, "differences_total", 0), NODES / 10);
    expect_text(result, "differences/0/advice", "swap the cables of eth1 and eth2 on n7");
}

static void test_hostile_reports_are_bounded(void **state)
{
    (void)state;
    struct value *report = value_map();
    struct buf name = BUF_INIT;
    buf_add_str(&name, "\x1b[2J\xe2\x80\xae");
    for (int i = 0; i < 500; i++)
        buf_add_str(&name, "\xc3\xa4");
    for (int i = 0; i < 1000; i++)
        neighbor_add(nic_add(report, 1), value_text(buf_cstr(&name)), value_text("\n"));
    buf_done(&name);
    report_add(1, NULL, report);
    result = topology_result(graph, NULL);
    assert_int_equal(count_at(result, "nodes/0/nics"), TOPOLOGY_NICS_MAX);
    const char *shown = text_at(result, "switches/0/name");
    assert_true(strlen(shown) < 64 && utf8_printable(shown, strlen(shown)));
    assert_memory_equal(shown, "?[2J?\xc3\xa4", 7);
    expect_text(result, "switches/0/nics/0/port", "?");
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, graph_begin, graph_end)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(test_differences),
        TEST(test_nics_correspond_by_role),
        TEST(test_lldpd_and_a_silent_node),
        TEST(test_a_segment_needs_both_directions),
        TEST(test_a_thousand_nodes),
        TEST(test_hostile_reports_are_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
