/* translated_connections_test.c: the tracking that outlasts a node's last router ends with the
 * translated connections. The check comes only every few hours, so this needs a fake clock. */
#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent_cluster.h"
#include "netcfg/nftables/part_zones.h"

static bool has_connection;

static int read_elements(struct kernel *k, unsigned part, unsigned set, const char *link,
    struct element_counts *ret, struct err *e)
{
    (void)k, (void)link, (void)e;
    *ret = (struct element_counts){0};
    if (has_connection && part == PART_ZONES && set == ZONES_TRANSLATED)
        VEC_PUSH(ret, (struct element_count){0});
    return 0;
}

static bool is_tracking(const struct agent *a)
{
    return netstate_parts(converge_last_actual(a)) & 1U << PART_ZONES;
}

static void test_it_ends_on_a_node_that_has_left(void **state)
{
    (void)state;
    static struct kernel_ops ops;
    struct agent *a = c.node[2].t.agent;
    ops = *a->kernel->ops;
    ops.elements = read_elements;
    a->kernel->ops = &ops;
    has_connection = true;
    does(0, "change.apply",
        "{'yes':true,'docs':[{'kind':'router','name':'red','nodes':'n3','spec':{'exit':'host'}},"
        "{'kind':'nic','name':'eth1','nodes':'n3','spec':{'address':'192.0.2.3/24'}}]}");
    pass(3000);
    does(0, "change.apply", "{'yes':true,'docs':[{'op':'delete','kind':'router','name':'red'}]}");
    pass(3000);
    does(0, "node.remove", "{'name':'n3','force':true}");
    pass(10000);
    does(2, "cluster.leave", "{'force':true}");
    pass(10000);
    assert_true(is_tracking(a));
    has_connection = false;
    c.node[2].t.now += 3 * 3600 * 1000;
    pass(1000);
    assert_false(is_tracking(a));
}

int main(void)
{
    const struct CMUnitTest tests[] = {THREE(test_it_ends_on_a_node_that_has_left)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
