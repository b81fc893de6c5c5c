/* The packet filter under reconcile: one transaction, failures and repairs. */
#include "reconcile_rig.h"

enum { ENDPOINTS = 100 }; /* more than the first slice of a plan */

/* Tunnel vx of object V, filtered, and an address that the kernel refuses where `fails`. */
static void want_tunnel(struct rig *g, bool fails)
{
    struct netstate copy;
    netstate_done(&g->want);
    g->want = state_of(fails ? "link vx vxlan ours=V mtu=1000\naddr vx fd00::1/64 owner=V\n"
                             : "link vx vxlan ours=V mtu=1000\n");
    VEC_PUSH(&g->want.rulesets, ((struct netruleset){.intact = true}));
    for (unsigned i = 0; i < ENDPOINTS; i++)
        VEC_PUSH(&g->want.filters, ((struct netfilter){.link = "vx",
                                       .owner = g->want.links.v[0].owner,
                                       .role = FILTER_ENDPOINT,
                                       .peer = {4, {10, 0, 0, (uint8_t)i}}}));
    netstate_copy(&copy, &g->want);
    rig_send(g, (struct reconcile_event){.type = RE_DESIRED, .state = &copy});
}

static void flush(struct rig *g)
{
    struct kop op = {.type = KOP_RULESET_DELETE};
    assert_int_equal(netstate_apply(kernel_fake_state(g->k), &op, NULL), 0);
    rig_send(g, (struct reconcile_event){.type = RE_KERNEL_CHANGED});
    rig_wait(g, 10);
}

static void a_flush_is_repaired_in_one_call_however_often(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    want_tunnel(&g, false);
    for (int i = 0; i < 2 * RECONCILE_FIGHTS_MAX; i++) {
        g.slices = 0;
        flush(&g);
        assert_int_equal(g.slices, 1);
        assert_int_equal(kernel_fake_state(g.k)->filters.n, ENDPOINTS);
    }
    rig_close(&g);
}

static void a_tunnel_whose_change_fails_stays_filtered(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    want_tunnel(&g, false);
    want_tunnel(&g, true);
    assert_int_equal(reconcile_status(g.r, &g.want.links.v[0].owner, NULL, NULL), OBJ_FAILED);
    flush(&g);
    assert_int_equal(kernel_fake_state(g.k)->filters.n, ENDPOINTS);
    rig_wait(&g, RECONCILE_RETRY_MS_MAX);
    assert_int_equal(kernel_fake_state(g.k)->filters.n, ENDPOINTS);
    rig_close(&g);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_flush_is_repaired_in_one_call_however_often),
        cmocka_unit_test(a_tunnel_whose_change_fails_stays_filtered),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
