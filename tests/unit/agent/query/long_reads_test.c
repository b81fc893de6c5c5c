/* long_reads_test.c: a read of many objects serves others throughout. Nothing is timed: the work
 * between two yields is counted, as allocations, releases and tests of an object's nodes. */
#include "agent_cluster.h"
#include "api/http/http_exchange.h"
#include "base/yield.h"

enum {
    OBJECTS = 300, /* ports of n3, and as many firewalls of a project */
    BATCH = 100,
    /* A map frees one key for each object. A pass over the values of a reply takes ten or more. */
    MEMORY_CALLS_MAX = 3 * OBJECTS,
    NODE_TESTS_MAX = OBJECTS / 4,
};

static struct work {
    size_t memory_calls, node_tests;
} since_yield, most;

void *__real_mem_alloc(size_t bytes);
void *__wrap_mem_alloc(size_t bytes);
void __real_free(void *p);
void __wrap_free(void *p);
bool __real_intent_on_node(const struct intent *in, const struct object *o, const char *node);
bool __wrap_intent_on_node(const struct intent *in, const struct object *o, const char *node);

void *__wrap_mem_alloc(size_t bytes)
{
    since_yield.memory_calls++;
    return __real_mem_alloc(bytes);
}

void __wrap_free(void *p)
{
    since_yield.memory_calls++;
    __real_free(p);
}

bool __wrap_intent_on_node(const struct intent *in, const struct object *o, const char *node)
{
    since_yield.node_tests++;
    return __real_intent_on_node(in, o, node);
}

static void note_work(void *ctx, int fd)
{
    (void)ctx, (void)fd;
    if (since_yield.memory_calls > most.memory_calls)
        most.memory_calls = since_yield.memory_calls;
    if (since_yield.node_tests > most.node_tests)
        most.node_tests = since_yield.node_tests;
    since_yield = (struct work){0};
}

static void counting_start(void)
{
    since_yield = most = (struct work){0};
    yield_serve_by(&(struct yield_server){.serve = note_work});
}

static void expect_short_stretches(void)
{
    note_work(NULL, -1);
    yield_serve_by(NULL);
    assert_in_range(most.memory_calls, 1, MEMORY_CALLS_MAX);
    assert_in_range(most.node_tests, 0, NODE_TESTS_MAX);
}

/* --- the cluster ------------------------------------------------------------------------------ */

static char first_change[2 * HASH_BYTES + 1];

static void create_many(const char *params, const char *kind, const char *members)
{
    for (int first = 0; first < OBJECTS; first += BATCH) {
        struct buf b = BUF_INIT;
        buf_printf(&b, "{%s'docs':[", params);
        for (int i = first; i < first + BATCH; i++)
            buf_printf(&b, "%s{'kind':'%s','name':'%c%d',%s}", i > first ? "," : "", kind, kind[0],
                i, members);
        buf_add_str(&b, "]}");
        does(0, "change.apply", buf_cstr(&b));
        buf_done(&b);
    }
}

static int open_large(void **state)
{
    open_cluster(state);
    for (unsigned i = 0; i < NODES; i++)
        c.node[i].t.agent->opt.compares = false; /* or each change walks all objects */
    const struct value *v = does(0, "change.apply",
        "{'docs':[{'kind':'switch','name':'lan','nodes':'n3','spec':{}},{'kind':'project',"
        "'name':'acme','spec':{'underlay':'eth1','quota':{'firewalls':1000}}}]}");
    snprintf(first_change, sizeof(first_change), "%s", text_at(v, "change"));
    create_many("", "port", "'nodes':'n3','spec':{'switch':'lan'}");
    create_many("'project':'acme',", "firewall", "'spec':{}");
    pass(3000);
    return 0;
}

/* Returns the length of the reply's list. */
static int64_t read_counted(const char *method, const char *params, const char *list)
{
    struct test_call k = {0};
    counting_start();
    test_begin(&c.node[0].t, &k, method, params);
    settle();
    expect_short_stretches();
    int64_t n = count_at(value_get(k.answer, "result"), list);
    test_end(&k);
    return n;
}

/* --- each read -------------------------------------------------------------------------------- */

#define ALL_PORTS "{'kind':'port','everywhere':true}"

static void test_a_list_of_all_nodes(void **state)
{
    (void)state;
    assert_int_equal(read_counted("object.list", ALL_PORTS, "objects"), OBJECTS);
    const struct value *v = does(0, "object.list", ALL_PORTS);
    assert_non_null(at(v, "objects/0/live/n3"));
    assert_null(at(v, "silent"));
}

static void test_a_list_of_another_node(void **state)
{
    (void)state;
    assert_int_equal(
        read_counted("object.list", "{'kind':'port','node':'n3'}", "objects"), OBJECTS);
}

static void test_a_list_in_a_project(void **state)
{
    (void)state;
    assert_int_equal(read_counted("object.list", "{'project':'acme'}", "objects"), OBJECTS + 1);
}

static void test_an_export(void **state)
{
    (void)state;
    assert_int_equal(read_counted("history.export", "{'kinds':['port']}", "docs"), OBJECTS);
    assert_int_equal(read_counted("history.export", "{'kinds':['switch']}", "docs"), 1);
}

static void test_a_diff(void **state)
{
    (void)state;
    assert_int_equal(
        read_counted("history.diff", what("{'from':'%s'}", first_change), "docs"), 2 * OBJECTS);
}

/* --- meanwhile -------------------------------------------------------------------------------- */

static void test_a_client_leaves_while_other_nodes_are_asked(void **state)
{
    struct test_call k = {0};
    (void)state;
    test_begin(&c.node[0].t, &k, "object.list", ALL_PORTS);
    assert_null(k.answer);
    counting_start();
    test_end(&k);
    settle();
    expect_short_stretches();
}

/* Each list has the objects of the moment at which it began. */
static void test_two_lists_around_a_change(void **state)
{
    struct test_call before = {0}, change = {0}, after = {0};
    struct test_agent *t = &c.node[0].t;
    (void)state;
    c.node[2].cut = true; /* so that both are under way at once */
    test_begin(t, &before, "object.list", ALL_PORTS);
    test_begin(t, &change, "change.apply",
        "{'yes':true,'wait':false,'docs':[{'kind':'switch','name':'here','nodes':'n1','spec':{}},"
        "{'kind':'port','name':'new','nodes':'n1','spec':{'switch':'here'}}]}");
    for (int i = 0; !change.answer && i < 2500; i++)
        pass(1);
    assert_non_null(at(change.answer, "result"));
    test_begin(t, &after, "object.list", ALL_PORTS);
    assert_null(before.answer);
    c.node[2].cut = false;
    for (int i = 0; !(before.answer && after.answer) && i < 10000; i++)
        pass(1);
    assert_int_equal(count_at(before.answer, "result/objects"), OBJECTS);
    assert_int_equal(count_at(after.answer, "result/objects"), OBJECTS + 1);
    test_end(&before);
    test_end(&change);
    test_end(&after);
}

struct interruption {
    struct http_exchange *exchange; /* NULL: its client has left */
    size_t yields, leaves_at, answers;
};

static void interrupt(void *ctx, int fd)
{
    enum { STATUS_EVERY = 997 };
    struct interruption *x = ctx;
    struct test_call k = {0};
    (void)fd;
    if (++x->yields == x->leaves_at) {
        http_exchange_release(x->exchange);
        x->exchange = NULL;
    }
    if (x->yields % STATUS_EVERY)
        return;
    test_begin(&c.node[0].t, &k, "status", NULL);
    x->answers += at(k.answer, "result") != NULL;
    test_end(&k);
}

/* Returns the number of yields. */
static size_t list_by_http(size_t leaves_at)
{
    struct test_agent *t = &c.node[0].t;
    struct http_site site = {.opt.agent = agent_api(t->agent)};
    struct interruption x = {.exchange = MEM_NEW(struct http_exchange), .leaves_at = leaves_at};
    *x.exchange = (struct http_exchange){.site = &site, .peer = t->peer};
    http_exchange_call(x.exchange,
        "{\"id\":1,\"method\":\"object.list\",\"params\":{\"project\":\"acme\"}}", NULL);
    yield_serve_by(&(struct yield_server){&x, interrupt});
    assert_true(http_exchanges_work(&site));
    yield_serve_by(NULL);
    assert_true(x.answers > 0);
    if (x.exchange) {
        assert_non_null(strstr(buf_cstr(&x.exchange->out), "\"f299\""));
        http_exchange_release(x.exchange);
    }
    assert_false(http_exchanges_work(&site));
    assert_int_equal(site.bytes, 0);
    return x.yields;
}

static void test_status_and_a_disconnection_at_any_stage_of_a_list(void **state)
{
    enum { STAGES = 8 };
    (void)state;
    size_t yields = list_by_http(0);
    for (size_t i = 1; i < STAGES; i++)
        list_by_http(yields * i / STAGES);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_a_list_of_all_nodes),
        cmocka_unit_test(test_a_list_of_another_node),
        cmocka_unit_test(test_a_list_in_a_project),
        cmocka_unit_test(test_an_export),
        cmocka_unit_test(test_a_diff),
        cmocka_unit_test(test_a_client_leaves_while_other_nodes_are_asked),
        cmocka_unit_test(test_status_and_a_disconnection_at_any_stage_of_a_list),
        cmocka_unit_test(test_two_lists_around_a_change),
    };
    return cmocka_run_group_tests(tests, open_large, close_all);
}
