/* The packet filter under reconcile: one transaction, failures and repairs. */
#include <errno.h>

#include "netcfg/nftables/part_guard.h"
#include "netcfg/rows/row.h"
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

/* A bridge, and with a limit also its port vm under storm control. */
static void want_port(struct rig *g, uint32_t limit)
{
    struct netstate copy;
    netstate_done(&g->want);
    g->want = state_of(limit > 0 ? "link lan bridge ours=S\nlink vm tap ours=P master=lan\n"
                                 : "link lan bridge ours=S\n");
    if (limit > 0) {
        element_add(&g->want, &(struct element){PART_GUARD, GUARD_DROP_FLOOD, "vm",
                                  &g->want.links.v[1].owner, {datum_name("vm")}, .limit = limit});
        VEC_PUSH(
            &g->want.rulesets, ((struct netruleset){.intact = true, .parts = 1 << PART_GUARD}));
    }
    netstate_copy(&copy, &g->want);
    rig_send(g, (struct reconcile_event){.type = RE_DESIRED, .state = &copy});
}

static const struct kernel_ops *fake_ops;
static size_t links_created;

/* As the real kernel, whose drivers do not know each other's results. */
static int apply_apart(struct kernel *k, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    for (size_t from = 0, to; from < n; from = to) {
        for (to = from + 1; to < n && kop_continues_transaction(ops, to);)
            to++;
        links_created += ops[from].type == KOP_LINK_CREATE;
        assert_int_equal(fake_ops->apply(k, ops + from, to - from, ret_results + from, e), 0);
    }
    return 0;
}

static void a_port_is_not_created_until_its_elements_are_added(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    want_port(&g, 0);
    struct kernel_ops apart = *(fake_ops = g.k->ops);
    apart.apply = apply_apart;
    g.k->ops = &apart;
    kernel_fake_fail(g.k, 2, ENOMEM, false);
    want_port(&g, 100);
    assert_int_equal(reconcile_status(g.r, &g.want.links.v[1].owner, NULL, NULL), OBJ_FAILED);
    assert_int_equal(links_created, 0);
    assert_int_equal(kernel_fake_state(g.k)->rulesets.n, 0);
    rig_wait(&g, RECONCILE_RETRY_MS_MAX);
    assert_int_equal(links_created, 1);
    assert_int_equal(kernel_fake_state(g.k)->elements.n, 1);
    rig_close(&g);
}

static void forwarding_is_not_borrowed_until_its_fence_is_added(void **state)
{
    (void)state;
    const struct kop fence = {.type = KOP_ELEMENT_ADD, .element = {.link = ELEMENTS_OF_HOST}};
    struct kop on = {.type = KOP_FORWARDING_ADD, .forwarding = {.family = 4, .borrowed = true}};
    struct taken taken = {0};
    taken_note(&taken, &fence, 1, &(struct kop_result){.code = -ERR_KERNEL});
    assert_true(taken_has(&taken, &on));
    on.forwarding.borrowed = false; /* by the field `forwarding` */
    assert_false(taken_has(&taken, &on));
    taken_done(&taken);
}

static void a_failed_update_leaves_the_old_elements(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    want_port(&g, 100);
    kernel_fake_fail(g.k, 2, ENOMEM, false);
    want_port(&g, 200);
    assert_int_equal(kernel_fake_state(g.k)->elements.n, 1);
    assert_int_equal(kernel_fake_state(g.k)->elements.v[0].limit, 100);
    rig_wait(&g, RECONCILE_RETRY_MS_MAX);
    assert_int_equal(kernel_fake_state(g.k)->elements.v[0].limit, 200);
    want_port(&g, 0);
    assert_int_equal(kernel_fake_state(g.k)->rulesets.n, 0);
    rig_close(&g);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_flush_is_repaired_in_one_call_however_often),
        cmocka_unit_test(a_tunnel_whose_change_fails_stays_filtered),
        cmocka_unit_test(a_port_is_not_created_until_its_elements_are_added),
        cmocka_unit_test(forwarding_is_not_borrowed_until_its_fence_is_added),
        cmocka_unit_test(a_failed_update_leaves_the_old_elements),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
