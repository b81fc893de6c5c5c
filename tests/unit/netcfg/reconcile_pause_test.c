/* reconcile while it is paused: everything is seen and told, and nothing is carried out. */
#include "reconcile_rig.h"

#define LAN "link lan bridge ours=A up=1 mtu=1500 master=\n"
#define TAP "link t1 tap ours=B up=1 mtu=1500 master=lan\n"
#define VLAN "link storage vlan ours=V parent=eth1 vlan.id=110 up=1 mtu=1500 master=\n"

static void pause_for(struct rig *g, const char *reason)
{
    struct err e;
    err_set(&e, ERR_BLOCKED, reason, NULL, NULL);
    rig_send(g, (struct reconcile_event){.type = RE_PAUSE, .reason = reason ? &e : NULL});
}

static void a_wish_waits_until_the_pause_is_over(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    pause_for(&g, "paused");
    expect(&g, "");
    rig_want(&g, LAN TAP);
    expect(&g, "100 A waiting: paused\n"
               "100 B waiting: paused\n");
    assert_null(netstate_link(kernel_fake_state(g.k), "lan"));
    assert_false(reconcile_converged(g.r));
    assert_int_equal(reconcile_pending(g.r)->n, 2);
    assert_int_equal(g.timer, TIME_NEVER);
    pause_for(&g, "paused longer");
    expect(&g, "100 A waiting: paused longer\n"
               "100 B waiting: paused longer\n");
    g.now = 500;
    pause_for(&g, NULL);
    expect(&g, "500 A applying\n"
               "500 B applying\n"
               "500 journal, 0 loans\n"
               "500   create bridge lan\n"
               "500   create tap t1 master lan mtu 1500\n"
               "500 clear, 0 loans\n"
               "500 A active\n"
               "500 B active\n"
               "500 converged\n");
    assert_true(reconcile_converged(g.r));
    rig_close(&g);
}

/* However often somebody's hand is seen meanwhile, it is no fight, and repaired once. */
static void a_hand_is_shown_and_repaired_afterwards(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, LAN VLAN);
    forget(&g);
    pause_for(&g, "paused");
    hand(&g, KOP_LINK_SET, "link storage vlan mtu=1400\n");
    rig_wait(&g, 10);
    expect(&g, "102 V waiting: paused\n");
    assert_string_equal(reconcile_pending(g.r)->v[0].reason, "drift: mtu set externally to 1400");
    for (int i = 0; i < 2 * RECONCILE_FIGHTS_MAX; i++) {
        hand(&g, KOP_LINK_SET, i % 2 ? "link lan bridge mtu=1400\n" : "link lan bridge mtu=1300\n");
        rig_wait(&g, 10);
    }
    expect(&g, "112 A waiting: paused\n");
    pause_for(&g, NULL);
    expect(&g, "210 V drift: mtu set externally to 1400\n"
               "210 A drift: mtu set externally to 1400\n"
               "210 journal, 0 loans\n"
               "210   set storage mtu 1500\n"
               "210   set lan mtu 1500\n"
               "210 clear, 0 loans\n"
               "210 A active\n"
               "210 V active\n"
               "210 converged\n");
    rig_close(&g);
}

/* Who puts it back himself is told so at once. */
static void what_is_put_right_by_hand_is_active(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, VLAN);
    forget(&g);
    pause_for(&g, "paused");
    hand(&g, KOP_LINK_SET, "link storage vlan mtu=1400\n");
    rig_wait(&g, 10);
    hand(&g, KOP_LINK_SET, "link storage vlan mtu=1500\n");
    rig_wait(&g, 10);
    expect(&g, "102 V waiting: paused\n"
               "112 V active\n"
               "112 converged\n");
    rig_close(&g);
}

/* What is deleted stays in the kernel, and a value that was lent is given back afterwards. */
static void what_is_no_longer_wanted_stays_meanwhile(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, VLAN "link eth1 nic borrowed=N mtu=9000\n");
    assert_int_equal(g.loans.n, 1);
    pause_for(&g, "paused");
    rig_want(&g, "");
    assert_non_null(netstate_link(kernel_fake_state(g.k), "storage"));
    assert_int_equal(g.loans.n, 1);
    pause_for(&g, NULL);
    assert_null(netstate_link(kernel_fake_state(g.k), "storage"));
    assert_int_equal(netif_uint(netstate_link(kernel_fake_state(g.k), "eth1"), NA_MTU), 1500);
    assert_int_equal(g.loans.n, 0);
    rig_close(&g);
}

static void a_pause_holds_from_the_start(void **state)
{
    (void)state;
    struct rig g;
    struct err e;
    struct borrowed loans = {0};
    rig_open(&g);
    reconcile_free(g.r);
    g.r = reconcile_new();
    err_set(&e, ERR_BLOCKED, "paused", NULL, NULL);
    rig_send(&g, (struct reconcile_event){.type = RE_PAUSE, .reason = &e});
    rig_send(&g, (struct reconcile_event){.type = RE_START, .borrowed = &loans});
    forget(&g);
    rig_want(&g, VLAN);
    expect(&g, "100 V waiting: paused\n");
    assert_null(netstate_link(kernel_fake_state(g.k), "storage"));
    rig_close(&g);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_wish_waits_until_the_pause_is_over),
        cmocka_unit_test(a_hand_is_shown_and_repaired_afterwards),
        cmocka_unit_test(what_is_put_right_by_hand_is_active),
        cmocka_unit_test(what_is_no_longer_wanted_stays_meanwhile),
        cmocka_unit_test(a_pause_holds_from_the_start),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
