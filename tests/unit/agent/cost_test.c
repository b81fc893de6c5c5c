/* cost_test.c: work stays in proportion to what is asked, and long work lets others be served.
 * Nothing is timed: a loop over objects or changes yields at each step, and the steps are counted.
 */
#include "agent/cluster/change_log.h"
#include "agent/peers/protocol.h"
#include "agent/state.h"
#include "agent_cluster.h"
#include "base/rng.h"
#include "base/yield.h"

enum { PORTS = 120, ROWS = 1000 };

static size_t yields;

static void count(void *ctx, int fd)
{
    (void)ctx, (void)fd;
    yields++;
}

static size_t steps_of(const char *method, const char *params)
{
    yields = 0;
    yield_serve_by(&(struct yield_server){.serve = count});
    does(0, method, params);
    yield_serve_by(NULL);
    return yields;
}

/* Takes the document. */
static void apply(char *doc)
{
    char *params = mem_printf("{'docs':[%s]}", doc);
    does(0, "change.apply", params);
    free(params);
    free(doc);
}

static void put_switch(const char *name, const char *node, int ageing_s)
{
    apply(mem_printf(
        "{'kind':'switch','name':'%s','nodes':'%s','spec':{'ageing_s':%d}}", name, node, ageing_s));
}

/* A change each. */
static void make_ports(void)
{
    for (int i = 0; i < PORTS; i++)
        apply(mem_printf("{'kind':'port','name':'tap%d','nodes':'n3','spec':{'switch':'lan'}}", i));
}

static size_t steps_of_undo(int ageing_s)
{
    put_switch("mine", "n1", ageing_s);
    const struct value *last = does(0, "history.list", "{'limit':1}");
    char *params = mem_printf("{'change':'%s'}", text_at(last, "changes/0/change"));
    size_t steps = steps_of("change.undo", params);
    free(params);
    const struct value *shown = does(0, "object.show", "{'kind':'switch','name':'mine'}");
    assert_int_equal(value_get_int(at(shown, "spec"), "ageing_s", 0), 60);
    return steps;
}

static void test_undo_reads_only_the_changes_of_its_objects(void **state)
{
    (void)state;
    c.node[0].t.agent->opt.compares = false; /* or each change walks all objects */
    put_switch("mine", "n1", 60);
    put_switch("lan", "n3", 60);
    size_t few = steps_of_undo(70);
    make_ports();
    assert_in_range(steps_of_undo(80), 1, few + PORTS / 2);
}

static size_t steps_of_why_without(unsigned node)
{
    c.node[node].cut = true;
    pass(30000);
    size_t steps = steps_of("why", "{'what':'tap119'}");
    const struct value *v = does(0, "why", "{'what':'tap119'}");
    expect_text(v, "node", "n3");
    expect_text(v, "found", "port tap119");
    return steps;
}

static void test_why_walks_the_objects_once_for_all_silent_nodes(void **state)
{
    (void)state;
    put_switch("lan", "n3", 60);
    make_ports();
    size_t one = steps_of_why_without(2);
    assert_in_range(steps_of_why_without(1), PORTS, one + PORTS / 2);
}

static void count_until_n1_speaks(void *ctx, int fd)
{
    const struct agent *a = c.node[0].t.agent;
    if (a && !a->gossip && a->protocol->epoch)
        count(ctx, fd);
}

static void test_a_start_serves_others_while_it_counts_its_changes(void **state)
{
    (void)state;
    put_switch("lan", "n3", 60);
    make_ports();
    test_agent_stop(&c.node[0].t);
    yields = 0;
    yield_serve_by(&(struct yield_server){.serve = count_until_n1_speaks});
    node_start(&c.node[0]);
    yield_serve_by(NULL);
    assert_non_null(c.node[0].t.agent->gossip);
    assert_true(yields >= PORTS);
}

/* --- the index of changes --- */

static struct history history;
static change_id ids[ROWS];
static size_t added;

static void look_up(void *ctx, int fd)
{
    count(ctx, fd);
    for (size_t i = 0; i < added; i++) {
        const struct history_row *row = history_find(&history, &ids[i]);
        assert_true(row && row->seq == i);
    }
}

static void test_history_stays_whole_while_it_grows_and_is_sorted(void **state)
{
    struct rng r;
    (void)state;
    rng_seed(&r, 1);
    yields = 0;
    yield_serve_by(&(struct yield_server){.serve = look_up});
    for (added = 0; added < ROWS; added++) {
        struct change *x = change_new();
        for (size_t i = 0; i < sizeof(x->id.b); i++)
            x->id.b[i] = (uint8_t)rng_below(&r, 256);
        x->hlc = rng_below(&r, ROWS);
        x->seq = added;
        ids[added] = x->id;
        history_add(&history, x);
        change_free(x);
    }
    assert_true(yields > 0);
    yields = 0;
    history_order(&history);
    assert_true(yields > 0);
    yield_serve_by(NULL);
    look_up(NULL, -1);
    for (size_t i = 1; i < ROWS; i++)
        assert_true(history.v[i - 1].hlc <= history.v[i].hlc);
    history_done(&history);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_undo_reads_only_the_changes_of_its_objects),
        THREE(test_why_walks_the_objects_once_for_all_silent_nodes),
        THREE(test_a_start_serves_others_while_it_counts_its_changes),
        cmocka_unit_test(test_history_stays_whole_while_it_grows_and_is_sorted),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
