/* exit_failover_test.c: how long whole agents take to replace an exit node, on the virtual clock.
 */
#include "agent/probe/frames.h"
#include "agent/tenant/exits.h"
#include "agent_cluster.h"

enum {
    FAILOVER_MS = 6000, /* promised in docs/routers.md */
    MOMENTS = 10,       /* of the failure, spread over the failure detector's period */
    MOMENT_MS = 230,
};

static unsigned probes;

static void lose_frame(void *ctx, const struct frame *f)
{
    (void)ctx, (void)f;
    probes++;
}

static void watch_arp(void *ctx, const struct ip *v, size_t n)
{
    (void)ctx, (void)v, (void)n;
}

static bool watch_beacons(void *ctx, const uint32_t *links, size_t n)
{
    (void)ctx, (void)links, (void)n;
    return true;
}

static bool receive_nothing(void *ctx, enum frame_class class, struct frame *ret)
{
    (void)ctx, (void)class, (void)ret;
    return false;
}

/* No probe is answered, so each one takes its whole timeout. */
static void open_exits(void **state)
{
    static const struct frame_wire wire = {
        NULL, lose_frame, watch_arp, watch_beacons, receive_nothing};
    open_cluster(state);
    for (unsigned i = 0; i < NODES; i++) {
        test_agent_stop(&c.node[i].t);
        c.node[i].t.frames = &wire;
        node_start(&c.node[i]);
        pass(1500);
    }
    does(0, "change.apply",
        "{'yes':true,'docs':[{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
        "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
        "{'kind':'switch','name':'public','nodes':['n1','n2']},"
        "{'kind':'router','name':'red','spec':{'exit':'public','exit_nodes':['n1','n2'],"
        "'address':['203.0.113.100/24'],'gateway':['203.0.113.254']}},"
        "{'kind':'overlay','name':'web','spec':{'underlay':'eth1','router':'red',"
        "'subnet':'10.1.0.0/24'}}]}");
    pass(5000);
}

static const char *exit_seen_by(unsigned node)
{
    const struct agent *a = c.node[node].t.agent;
    const char *name = exit_active_node(a, intent_find(a->intent, KIND_ROUTER, "red", NULL, NULL));
    return name ? name : "none";
}

static void a_dead_exit_node_is_replaced_in_time(void **state)
{
    for (time_ms moment = 0; moment < MOMENTS; moment++) {
        open_exits(state);
        pass(moment * MOMENT_MS);
        assert_string_equal(exit_seen_by(2), "n1");
        c.node[0].cut = true;
        test_agent_stop(&c.node[0].t);
        probes = 0;
        pass(FAILOVER_MS);
        assert_string_equal(exit_seen_by(1), "n2");
        assert_string_equal(exit_seen_by(2), "n2");
        assert_true(probes > 0);
        close_all(state);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(a_dead_exit_node_is_replaced_in_time)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
