/* The version of the bindings travels in the published status, and repairs lost pushes. */
#include "agent/state.h"
#include "agent_cluster.h"
#include "gossip/bindings/bindings_inner.h"

static const object_id overlay = {{5}};

static struct bindings *bindings_at(unsigned node)
{
    return gossip_bindings(c.node[node].t.agent->gossip);
}

static void test_a_binding_arrives_although_its_pushes_are_lost(void **state)
{
    const node_id nodes[] = {c.node[0].t.agent->identity.self, c.node[1].t.agent->identity.self};
    struct outbox lost = {0};
    struct binding x;
    (void)state;
    for (unsigned i = 0; i < 2; i++) {
        bindings_overlay_set(bindings_at(i), &overlay, nodes, 2, agent_now(c.node[i].t.agent));
        bindings_overlay_ready(bindings_at(i), &overlay);
    }
    pass(3000);
    for (uint8_t i = 1; i <= 2; i++) {
        const struct mac mac = {{2, 0, 0, 0, 0, i}};
        time_ms now = agent_now(c.node[0].t.agent);
        assert_int_equal(bindings_learn(bindings_at(0), &overlay, &mac, NULL, 1, now), 0);
        for (time_ms later = 0; later <= 1000; later += 100)
            bindings_tick(bindings_at(0), now + later, &lost);
        assert_int_equal(lost.n, 3);
        outbox_done(&lost);
        assert_false(bindings_find(bindings_at(1), &overlay, &mac, NULL, &x));
        pass(3000);
        assert_true(bindings_find(bindings_at(1), &overlay, &mac, NULL, &x));
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_binding_arrives_although_its_pushes_are_lost),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
