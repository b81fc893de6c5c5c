/* The limits on switches and routed overlays, as the API shows them. */
#include "agent/status/peer_status.h"
#include "agent_cluster.h"
#include "base/yield.h"

/* Tenants first..last on n2, each a router with two overlays. The caller's. */
static char *tenants(int first, int last)
{
    struct buf b = BUF_INIT;
    buf_add_str(&b, "{'yes':true,'docs':[");
    for (int i = first; i <= last; i++) {
        buf_printf(&b, "%s{'kind':'router','name':'r%d','nodes':['n2']}", i > first ? "," : "", i);
        for (int k = 0; k < 2; k++)
            buf_printf(&b,
                ",{'kind':'overlay','name':'o%d-%d','nodes':['n2'],'spec':{'underlay':'under',"
                "'router':'r%d'}}",
                i, k, i);
    }
    buf_add_str(&b, "]}");
    char *text = mem_strdup(buf_cstr(&b));
    buf_done(&b);
    return text;
}

static const struct value *submit(const char *method, int first, int last, bool good)
{
    char *params = tenants(first, last);
    const struct value *v = said(0, method, params, good);
    free(params);
    return v;
}

static void set(const char *field, int to)
{
    char *params = mem_printf(
        "{'docs':[{'op':'set','kind':'cluster','name':'lab','spec':{'%s':%d}}]}", field, to);
    does(0, "change.apply", params);
    free(params);
}

static bool mentions(const struct value *v, const char *text)
{
    bool found = value_is(v, VALUE_TEXT) && strstr(v->s, text);
    for (size_t i = 0; (value_is(v, VALUE_LIST) || value_is(v, VALUE_MAP)) && i < v->n; i++)
        found |= mentions(v->v[i], text);
    return found;
}

static int open_underlay(void **state)
{
    open_cluster(state);
    does(0, "change.apply",
        "{'docs':[{'kind':'switch','name':'under','nodes':'all','spec':{'address_pool':"
        "'10.9.0.0/24'}}]}");
    return 0;
}

static void the_defaults_allow_more_tenants_than_switches(void **state)
{
    (void)state;
    submit("change.plan", 1, 60, true);
}

static void routed_overlays_have_a_limit_of_their_own(void **state)
{
    (void)state;
    set("switches_per_node_max", 2);
    set("routed_overlays_per_node_max", 4);
    submit("change.apply", 1, 2, true);
    expect_error(submit("change.plan", 3, 3, false), "switches-max", "/docs/1",
        "n2 would have more than 4 routed overlays");
    const struct value *v = does(1, "doctor", NULL);
    assert_true(mentions(v, "1 of 2 switches") && mentions(v, "4 of 4 routed overlays"));
    assert_true(mentions(v, "karctl cluster set --routed-overlays-per-node-max 8"));
    v = does(1, "metrics", NULL);
    assert_true(mentions(v, "kar_node_switches{routed=\"true\"} 4"));
    assert_true(mentions(v, "kar_node_switches_limit{routed=\"false\"} 2"));
}

static void an_exit_node_publishes_all_its_routers(void **state)
{
    enum { ROUTERS = 300 };
    struct buf b = BUF_INIT;
    (void)state;
    buf_add_str(&b, "{'yes':true,'wait':false,'docs':[");
    for (int i = 0; i < ROUTERS; i++)
        buf_printf(&b,
            "%s{'kind':'router','name':'r%d','nodes':['n2'],'spec':{'exit':'host','exit_nodes':['"
            "n2']}}",
            i ? "," : "", i);
    buf_add_str(&b, "]}");
    does(0, "change.apply", buf_cstr(&b));
    buf_done(&b);
    pass(1000);
    const struct cluster_member *n2 = members_named(c.node[0].t.agent->members, "n2");
    const struct value *exits = member_published(n2, "exits");
    assert_int_equal(exits ? exits->n : 0, ROUTERS);
}

static void count_step(void *ctx, int fd)
{
    (void)fd;
    ++*(size_t *)ctx;
}

/* A loop over objects yields at each step. */
static size_t steps_of_conflicts(void)
{
    size_t steps = 0;
    pass(1000);
    yield_serve_by(&(struct yield_server){&steps, count_step});
    does(0, "conflicts.list", NULL);
    yield_serve_by(NULL);
    return steps;
}

static void listing_conflicts_does_not_visit_each_port_for_each_overlay(void **state)
{
    enum { TENANTS = 20, PORTS = 100 };
    struct buf b = BUF_INIT;
    (void)state;
    submit("change.apply", 1, TENANTS, true);
    const size_t without = steps_of_conflicts();
    buf_add_str(&b, "{'yes':true,'wait':false,'docs':[");
    for (int i = 0; i < PORTS; i++)
        buf_printf(&b, "%s{'kind':'port','name':'p%d','nodes':['n2'],'spec':{'switch':'o%d-0'}}",
            i ? "," : "", i, 1 + i % TENANTS);
    buf_add_str(&b, "]}");
    does(0, "change.apply", buf_cstr(&b));
    buf_done(&b);
    assert_in_range(steps_of_conflicts(), without, without + PORTS * TENANTS);
}

static void set_level(unsigned node, enum feature_level level)
{
    members_find(c.node[0].t.agent->members, &c.node[node].t.agent->identity.self)->level = level;
}

static void an_older_node_keeps_the_common_limit(void **state)
{
    (void)state;
    set("switches_per_node_max", 3);
    submit("change.apply", 1, 1, true);
    pass(3000);
    set_level(2, LEVEL_0_3); /* it has no tenant */
    submit("change.plan", 2, 2, true);
    set_level(1, LEVEL_0_3);
    expect_error(submit("change.plan", 2, 2, false), "switches-max", "/docs/2",
        "n2 runs kar 0.3, in which routed overlays count as switches");
    set("switches_per_node_max", 5);
    set_level(1, LEVEL_0_3);
    submit("change.plan", 2, 2, true);
}

#define TEST(f) cmocka_unit_test_setup_teardown(f, open_underlay, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TEST(the_defaults_allow_more_tenants_than_switches),
        TEST(routed_overlays_have_a_limit_of_their_own),
        TEST(an_exit_node_publishes_all_its_routers),
        TEST(listing_conflicts_does_not_visit_each_port_for_each_overlay),
        TEST(an_older_node_keeps_the_common_limit),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
