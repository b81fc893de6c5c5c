/* causes_test.c: which unhealthy objects are causes, which are victims, and which node is at fault.
 */
#include "../../intent/world.h"
#include "agent/query/causes.h"

#define NO_LINK(node) "nic-inactive", "eth1 has no link on " node
#define SILENT(node) "unreachable", node " (10.0.0.9): no answer through storage", node
#define LOSS(node) "unreachable", "packet loss of about 50 % from " node " (10.0.0.9)", node
#define GATEWAY "unreachable", "gateway 10.0.0.254 does not answer through storage"

struct row {
    const char *kind, *name, *node, *state, *code, *what, *peer;
};

static const char NETWORK[] = "vlan storage nodes=n1,n2,n3 parent=eth1 tag=10 "
                              "address=n1=10.0.0.1/24,n2=10.0.0.2/24,n3=10.0.0.3/24\n"
                              "vlan guests nodes=n1,n2,n3 parent=eth1 tag=20\n"
                              "switch lan nodes=n1,n2,n3 uplink=guests\n"
                              "overlay red nodes=n1,n2,n3 vlan=storage\n"
                              "overlay blue nodes=n1,n3 vlan=storage\n"
                              "route far nodes=n1,n2,n3 to=10.9.0.0/16 via=10.77.0.1";

static const struct {
    const char *title;
    struct row rows[12];
    const char *causes, *nodes; /* "CAUSE@NODES < VICTIM@NODES…; …"; !: at fault, ~: affected */
} cases[] = {
    {"a healthy cluster", {{NULL}}, "", "n1 n2 n3"},
    {"a dead node",
        {{"node", "n3", "n3", "unreachable", "unreachable", "n3 is unreachable"},
            {"overlay", "red", "n2", "degraded", SILENT("n3")},
            {"overlay", "red", "n1", "degraded", SILENT("n3")},
            {"overlay", "blue", "n1", "no-connectivity", SILENT("n3")}},
        "n3@n3 < blue@n1 red@n1,n2", "n1~ n2~ n3!"},
    {"a node that is only mentioned in a sentence explains nothing",
        {{"node", "n3", "n3", "unreachable", "unreachable", "n3 is unreachable"},
            {"overlay", "red", "n1", "degraded", "unreachable", "n3 does not respond"}},
        "n3@n3; red@n1", "n1! n2 n3!"},
    {"two dead nodes",
        {{"node", "n3", "n3", "unreachable", "unreachable", "n3 is unreachable"},
            {"node", "n2", "n2", "unreachable", "unreachable", "n2 is unreachable"}},
        "n2@n2,n3", "n1 n2! n3!"},
    {"a stopped node does not explain a tunnel between two others",
        {{"node", "n3", "n3", "stopped", "unreachable", "kard is stopped on n3"},
            {"overlay", "red", "n1", "degraded", SILENT("n2")},
            {"overlay", "red", "n2", "degraded", SILENT("n1")}},
        "n3@n3; red@n1,n2", "n1~ n2~ n3!"},
    {"a pulled cable",
        {{"vlan", "storage", "n1", "waiting", NO_LINK("n1")},
            {"vlan", "guests", "n1", "waiting", NO_LINK("n1")},
            {"switch", "lan", "n1", "waiting", NO_LINK("n1")},
            {"overlay", "red", "n1", "no-connectivity", SILENT("n2")},
            {"overlay", "red", "n2", "degraded", SILENT("n1")},
            {"overlay", "blue", "n3", "no-connectivity", SILENT("n1")}},
        "guests@n1 < storage@n1 blue@n3 red@n1 red@n2 lan@n1", "n1! n2~ n3~"},
    {"a firewall on one node",
        {{"overlay", "red", "n1", "no-connectivity", SILENT("n2")},
            {"overlay", "red", "n2", "degraded", SILENT("n1")},
            {"overlay", "red", "n3", "degraded", SILENT("n1")}},
        "red@n1 < red@n2,n3", "n1! n2~ n3~"},
    {"a firewall on every node",
        {{"overlay", "red", "n1", "no-connectivity", SILENT("n2")},
            {"overlay", "red", "n2", "no-connectivity", SILENT("n1")},
            {"overlay", "red", "n3", "no-connectivity", SILENT("n1")}},
        "red@n1,n2,n3", "n1~ n2~ n3~"},
    {"loss at one node",
        {{"overlay", "red", "n1", "degraded", LOSS("n3")},
            {"overlay", "red", "n2", "degraded", LOSS("n3")},
            {"overlay", "red", "n3", "degraded", LOSS("n1")}},
        "red@n3 < red@n1,n2", "n1~ n2~ n3!"},
    {"one mistake on all nodes",
        {{"route", "far", "n1", "blocked", "blocked", "10.77.0.1 is on no subnet on n1"},
            {"route", "far", "n2", "blocked", "blocked", "10.77.0.1 is on no subnet on n2"},
            {"route", "far", "n3", "blocked", "blocked", "10.77.0.1 is on no subnet on n3"}},
        "far@n1,n2,n3", "n1~ n2~ n3~"},
    {"the same on some nodes",
        {{"vlan", "storage", "n1", "no-connectivity", GATEWAY},
            {"vlan", "storage", "n3", "no-connectivity", GATEWAY}},
        "storage@n1,n3", "n1! n2 n3!"},
    {"a dead gateway does not explain a failure above it, which comes first",
        {{"vlan", "storage", "n1", "no-connectivity", GATEWAY},
            {"overlay", "red", "n1", "failed", "kernel", "the kernel refused it"}},
        "red@n1; storage@n1", "n1! n2 n3"},
    {"an object that is being applied is nobody's fault", {{"switch", "lan", "n2", "applying"}},
        "lan@n2", "n1 n2 n3"},
};

static struct value *row_value(const struct intent *in, const struct row *r)
{
    const struct object *o = intent_find(in, schema_kind(r->kind)->kind, r->name, r->node, NULL);
    struct value *v = value_map();
    value_set_text(v, "kind", r->kind);
    value_set_text(v, "name", r->name);
    value_set_text(v, "id", o && o->kind != KIND_NODE ? ID_TEXT(&o->id) : NULL);
    value_set_text(v, "node", r->node);
    value_set_text(v, "state", r->state);
    if (r->code) {
        struct value *reason = value_set(v, "reason", value_map());
        value_set_text(reason, "code", r->code);
        value_set_text(reason, "what", r->what);
        value_set_text(reason, "peer", r->peer);
    }
    return v;
}

static struct value *derive(const struct intent *in, const struct row *rows, size_t n)
{
    struct value *status = value_map(), *others = value_list();
    struct value *not_active = value_set(status, "not_active", value_list());
    struct value *nodes = value_set(status, "nodes", value_list());
    for (int i = 1; i <= 3; i++)
        value_set(value_add(nodes, value_map()), "name", value_printf("n%d", i));
    for (size_t i = 0; i < n && rows[i].kind; i++)
        value_add(strcmp(rows[i].kind, "node") ? not_active : others, row_value(in, &rows[i]));
    causes_derive(in, NULL, others, status);
    value_free(others);
    return status;
}

static void add_title(const char *before, const struct value *v, struct buf *ret)
{
    const struct value *nodes = value_get(v, "nodes");
    buf_printf(ret, "%s%s", before, value_get_text(v, "name"));
    for (size_t i = 0; i < nodes->n; i++)
        buf_printf(ret, "%s%s", i ? "," : "@", nodes->v[i]->s);
}

static void test_cases(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, NETWORK);
    for (size_t c = 0; c < ARRAY_LEN(cases); c++) {
        struct value *status = derive(w.in, cases[c].rows, ARRAY_LEN(cases[c].rows));
        const struct value *causes = value_get(status, "causes"),
                           *nodes = value_get(status, "nodes");
        struct buf is = BUF_INIT, marks = BUF_INIT;
        for (size_t i = 0; i < causes->n; i++) {
            const struct value *victims = value_get(causes->v[i], "victims");
            add_title(i ? "; " : "", causes->v[i], &is);
            for (size_t k = 0; k < victims->n; k++)
                add_title(k ? " " : " < ", victims->v[k], &is);
        }
        for (size_t i = 0; i < nodes->n; i++)
            buf_printf(&marks, "%sn%zu%s%s", i ? " " : "", i + 1,
                value_get(nodes->v[i], "at_fault") ? "!" : "",
                value_get(nodes->v[i], "affected") ? "~" : "");
        if (strcmp(buf_cstr(&is), cases[c].causes) != 0 ||
            strcmp(buf_cstr(&marks), cases[c].nodes) != 0)
            fail_msg("%s: %s | %s", cases[c].title, buf_cstr(&is), buf_cstr(&marks));
        buf_done(&is);
        buf_done(&marks);
        value_free(status);
    }
    world_close(&w);
}

static void test_a_reason_for_many_nodes_names_none(void **state)
{
    static const struct row rows[] = {{"vlan", "guests", "n1", "waiting", NO_LINK("n1")},
        {"vlan", "guests", "n2", "waiting", NO_LINK("n2")}};
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, NETWORK);
    struct value *status = derive(w.in, rows, ARRAY_LEN(rows));
    const struct value *reason = value_get(value_get(status, "causes")->v[0], "reason");
    assert_string_equal(value_get_text(reason, "what"), "eth1 has no link");
    value_free(status);
    world_close(&w);
}

/* The objects need not exist any more. */
static void test_the_lists_are_bounded(void **state)
{
    enum { EACH = 5000 };
    static char names[EACH][16];
    static struct row rows[2 * EACH];
    struct world w;
    (void)state;
    world_open(&w);
    for (size_t i = 0; i < EACH; i++) {
        snprintf(names[i], sizeof(names[i]), "s%zu", i);
        rows[i] = (struct row){"switch", names[i], "n1", "failed", NO_LINK("n1")};
        rows[EACH + i] = (struct row){"switch", names[i], "n2", "blocked", "blocked", names[i]};
    }
    struct value *status = derive(w.in, rows, ARRAY_LEN(rows));
    const struct value *causes = value_get(status, "causes");
    assert_int_equal(causes->n, CAUSES_MAX);
    assert_int_equal(value_get_int(status, "causes_more", 0), EACH + 1 - CAUSES_MAX);
    assert_int_equal(value_get(causes->v[0], "victims")->n, CAUSE_VICTIMS_MAX);
    assert_int_equal(value_get_int(causes->v[0], "victims_more", 0), EACH - 1 - CAUSE_VICTIMS_MAX);
    value_free(status);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_cases),
        cmocka_unit_test(test_a_reason_for_many_nodes_names_none),
        cmocka_unit_test(test_the_lists_are_bounded),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
