/* What reconcile does for ports that other programs put into bridges of ours. */
#include "reconcile_rig.h"

#define LAN "link lan bridge ours=A up=1 mtu=1500 master=\n"

static const char *master_of(struct rig *g, const char *name)
{
    return netif_name(netstate_link(kernel_fake_state(g->k), name), NA_MASTER);
}

static void a_guest_comes_back_with_its_bridge(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, LAN);
    hand(&g, KOP_LINK_CREATE, "link vnet0 tap up=1 master=lan\n");
    hand(&g, KOP_LINK_CREATE, "link vnet1 tap up=1 master=lan\n");
    rig_wait(&g, 10);
    forget(&g);
    hand(&g, KOP_LINK_SET, "link vnet1 tap master=\n"); /* left by itself: stays out */
    rig_wait(&g, 5000);
    hand(&g, KOP_LINK_SET, "link vnet0 tap master=\n"); /* the kernel lets ports go before */
    rig_wait(&g, 100);
    expect(&g, "");
    hand(&g, KOP_LINK_DELETE, "link lan bridge\n");
    rig_wait(&g, 10);
    expect(&g, "5212 A drift: lan deleted externally\n"
               "5212 journal, 0 loans\n"
               "5212   create bridge lan\n"
               "5212   set vnet0 master lan\n"
               "5212 clear, 0 loans\n"
               "5212 converged\n");
    assert_string_equal(master_of(&g, "vnet1"), "");
    rig_close(&g);
}

/* Its program took it elsewhere, or ended, before the bridge was there again. */
static void a_guest_that_went_elsewhere_stays_there(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, LAN);
    hand(&g, KOP_LINK_CREATE, "link vnet0 tap up=1 master=lan\n");
    hand(&g, KOP_LINK_CREATE, "link vnet1 tap up=1 master=lan\n");
    hand(&g, KOP_LINK_CREATE, "link virbr0 bridge up=1\n");
    rig_wait(&g, 10);
    forget(&g);
    hand(&g, KOP_LINK_DELETE, "link lan bridge\n");
    hand(&g, KOP_LINK_DELETE, "link vnet1 tap\n");
    hand(&g, KOP_LINK_SET, "link vnet0 tap master=virbr0\n");
    rig_wait(&g, 10);
    assert_string_equal(master_of(&g, "vnet0"), "virbr0");
    assert_true(reconcile_converged(g.r));
    rig_close(&g);
}

/* To its program a switch is a name: the one that an undo makes is another object. */
static void a_guest_comes_back_with_an_undo_but_not_for_ever(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, LAN);
    hand(&g, KOP_LINK_CREATE, "link vnet0 tap up=1 master=lan\n");
    rig_wait(&g, 10);
    rig_want(&g, "");
    assert_string_equal(master_of(&g, "vnet0"), "");
    rig_wait(&g, 300000);
    rig_want(&g, "link lan bridge ours=B up=1 mtu=1500 master=\n");
    assert_string_equal(master_of(&g, "vnet0"), "lan");
    rig_want(&g, "");
    rig_wait(&g, 700000);
    rig_want(&g, LAN);
    assert_string_equal(master_of(&g, "vnet0"), "");
    rig_close(&g);
}

#define FILTERING                                                           \
    "link lan bridge ours=A up=1 mtu=1500 master= bridge.vlan_filtering=1 " \
    "bridge.vlan_default_pvid=0\n"                                          \
    "vid lan 1 pvid untagged self owner=A\n"

static char *vlans_of_guest(struct rig *g, const char *name)
{
    const struct netstate *s = kernel_fake_state(g->k);
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < s->vlans.n; i++)
        if (strcmp(s->vlans.v[i].link, name) == 0)
            buf_printf(&b, "%u%s%s ", s->vlans.v[i].vid, s->vlans.v[i].pvid ? " pvid" : "",
                s->vlans.v[i].untagged ? " untagged" : "");
    return buf_take(&b);
}

static void expect_vlans(struct rig *g, const char *name, const char *text)
{
    char *is = vlans_of_guest(g, name);
    assert_string_equal(is, text);
    free(is);
}

static void hand_vlan(struct rig *g, enum kop_type type, struct netvlan v)
{
    struct kop op = {.type = type, .vlan = v};
    assert_int_equal(netstate_apply(kernel_fake_state(g->k), &op, NULL), 0);
    g->k->ops->events(g->k);
    rig_send(g, (struct reconcile_event){.type = RE_KERNEL_CHANGED});
    rig_wait(g, 10);
}

static void a_guest_gets_vlan_1_once_and_keeps_what_it_is_given(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, FILTERING);
    hand(&g, KOP_LINK_CREATE, "link vnet0 tap up=1 master=lan\n");
    rig_wait(&g, 10);
    expect_vlans(&g, "vnet0", "1 pvid untagged ");
    hand_vlan(&g, KOP_VLAN_DELETE, (struct netvlan){.link = "vnet0", .vid = 1});
    expect_vlans(&g, "vnet0", "");
    hand_vlan(&g, KOP_VLAN_ADD,
        (struct netvlan){.link = "vnet0", .vid = 20, .pvid = true, .untagged = true});
    expect_vlans(&g, "vnet0", "20 pvid untagged ");
    /* A look in the middle of a deletion: the port is still there, its VLANs are not. */
    hand_vlan(&g, KOP_VLAN_DELETE, (struct netvlan){.link = "vnet0", .vid = 20});
    hand(&g, KOP_LINK_DELETE, "link lan bridge\n");
    rig_wait(&g, 10);
    assert_string_equal(master_of(&g, "vnet0"), "lan");
    expect_vlans(&g, "vnet0", "20 pvid untagged ");
    /* Long before it they were taken away on purpose. */
    hand_vlan(&g, KOP_VLAN_DELETE, (struct netvlan){.link = "vnet0", .vid = 20});
    rig_wait(&g, 5000);
    hand(&g, KOP_LINK_DELETE, "link lan bridge\n");
    rig_wait(&g, 10);
    assert_string_equal(master_of(&g, "vnet0"), "lan");
    expect_vlans(&g, "vnet0", "");
    assert_true(reconcile_converged(g.r));
    rig_close(&g);
}

static void a_guest_is_not_cut_off_by_filtering(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, "link lan bridge ours=A up=1 mtu=1500 master= bridge.vlan_filtering=0 "
                 "bridge.vlan_default_pvid=0\n");
    hand(&g, KOP_LINK_CREATE, "link vnet0 tap up=1 master=lan\n");
    rig_wait(&g, 10);
    expect_vlans(&g, "vnet0", "");
    rig_want(&g, FILTERING);
    expect_vlans(&g, "vnet0", "1 pvid untagged ");
    rig_close(&g);
}

/* Two interfaces in one switch would be a loop between their networks. */
static void a_former_uplink_is_no_guest(void **state)
{
    (void)state;
    struct rig g;
    rig_open(&g);
    rig_want(&g, LAN "link eth0 nic borrowed=A up=1 master=lan\n");
    rig_want(&g, "");
    rig_want(&g, LAN "link eth1 nic borrowed=A up=1 master=lan\n");
    assert_string_equal(master_of(&g, "eth0"), "");
    hand(&g, KOP_LINK_DELETE, "link lan bridge\n");
    rig_wait(&g, 10);
    assert_string_equal(master_of(&g, "eth0"), "");
    assert_string_equal(master_of(&g, "eth1"), "lan");
    rig_close(&g);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_guest_comes_back_with_its_bridge),
        cmocka_unit_test(a_guest_that_went_elsewhere_stays_there),
        cmocka_unit_test(a_guest_comes_back_with_an_undo_but_not_for_ever),
        cmocka_unit_test(a_guest_gets_vlan_1_once_and_keeps_what_it_is_given),
        cmocka_unit_test(a_guest_is_not_cut_off_by_filtering),
        cmocka_unit_test(a_former_uplink_is_no_guest),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
