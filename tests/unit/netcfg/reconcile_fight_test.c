/* reconcile against another program that keeps undoing its repairs. */
#include "reconcile_rig.h"

#define LAN "link lan bridge ours=A up=1 mtu=1500 master=\n"

static void a_fight_is_left_alone_after_five_rounds(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, "link lan bridge ours=A up=1 mtu=1500 master= bridge.stp=0\n");
    for (int i = 0; i < RECONCILE_FIGHTS_MAX; i++) {
        hand(&g, KOP_LINK_SET, "link lan bridge mtu=1400\n");
        rig_wait(&g, 1000);
        assert_int_equal(netif_uint(netstate_link(kernel_fake_state(g.k), "lan"), NA_MTU), 1500);
    }
    forget(&g);
    hand(&g, KOP_LINK_SET, "link lan bridge mtu=1400 bridge.stp=1\n");
    rig_wait(&g, 1000);
    expect(&g, "5102 A drift: stp set externally to 1\n" /* which nobody fought over yet */
               "5102 journal, 0 loans\n"
               "5102   set lan stp 0\n"
               "5102 clear, 0 loans\n"
               "5102 A contested: contested: mtu set externally to 1400\n");
    assert_false(reconcile_converged(g.r));
    /* Left alone, whatever else happens. */
    hand(&g, KOP_LINK_SET, "link lan bridge mtu=1300\n");
    rig_wait(&g, 1000);
    expect(&g, "");
    /* After its pause it is tried again. */
    rig_wait(&g, RECONCILE_CONTESTED_MS_MIN);
    expect(&g, "8102 A drift: mtu set externally to 1300\n"
               "8102 journal, 0 loans\n"
               "8102   set lan mtu 1500\n"
               "8102 clear, 0 loans\n"
               "8102 A active\n"
               "8102 converged\n");
    rig_close(&g);
}

/* On a busy host the other program needs seconds for each round. */
static void a_slow_fight_is_interrupted_too(void **state)
{
    (void)state;
    struct rig g;
    object_id a = state_object('A');
    rig_open(&g);
    rig_want(&g, "link lan bridge ours=A up=1 mtu=1500 master=\n");
    for (int i = 0; i <= RECONCILE_FIGHTS_MAX; i++) {
        rig_wait(&g, 4000);
        hand(&g, KOP_LINK_SET, "link lan bridge mtu=1400\n");
    }
    rig_wait(&g, 100);
    assert_int_equal(reconcile_status(g.r, &a, NULL, NULL), OBJ_CONTESTED);
    rig_wait(&g, RECONCILE_CONTESTED_MS_MIN);
    assert_true(reconcile_converged(g.r));
    rig_close(&g);
}

static void an_edit_ends_a_fight(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, LAN);
    for (int i = 0; i <= RECONCILE_FIGHTS_MAX; i++) {
        hand(&g, KOP_LINK_DELETE, "link lan bridge\n");
        rig_wait(&g, 100);
    }
    object_id a = state_object('A');
    assert_int_equal(reconcile_status(g.r, &a, NULL, NULL), OBJ_CONTESTED);
    assert_null(netstate_link(kernel_fake_state(g.k), "lan"));
    forget(&g);
    rig_want(&g, "link lan bridge ours=A up=1 mtu=1400 master=\n");
    expect(&g, "700 A applying\n"
               "700 journal, 0 loans\n"
               "700   create bridge lan\n"
               "700   set lan mtu 1400\n"
               "700 clear, 0 loans\n"
               "700 A active\n"
               "700 converged\n");
    rig_close(&g);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_fight_is_left_alone_after_five_rounds),
        cmocka_unit_test(a_slow_fight_is_interrupted_too),
        cmocka_unit_test(an_edit_ends_a_fight),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
