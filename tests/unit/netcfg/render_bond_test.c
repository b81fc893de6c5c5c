/* What a bond and its members become, and that they are given back. */
#include "render_world.h"

#define HOST                                                                     \
    "link eth0 nic up=1 mtu=1500 master=\n"                                      \
    "link eth1 nic up=1 mtu=9000 master=\nlink eth2 nic up=0 mtu=1500 master=\n" \
    "addr eth0 192.0.2.1/24\n"
#define MEMBER " up=yes mtu=1500 master=up0\n"
#define BOND "up0 bond bond/up0 up=yes mtu=1500 master=none"

static void expect(struct world *w, const char *text)
{
    world_render(w);
    char *got = world_text(w);
    assert_string_equal(got, text);
    free(got);
}

static void members_are_borrowed(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1",
        "{\"members\": [\"fabric\", \"eth2\"], \"mode\": \"802.3ad\", \"hash_policy\": "
        "\"layer3+4\","
        " \"lacp\": \"passive\", \"lacp_rate\": \"fast\", \"min_links\": 1, \"miimon\": 50,"
        " \"address\": [\"10.0.0.1/24\"], \"gateway\": \"10.0.0.254\"}");
    expect(&w,
        "eth1 nic borrowed bond/up0" MEMBER "eth2 nic borrowed bond/up0" MEMBER BOND
        " bond.mode=802.3ad bond.hash_policy=layer3+4 bond.lacp_active=passive bond.lacp_rate=fast"
        " bond.min_links=1 bond.miimon=50 bond.updelay=0 bond.downdelay=0\n"
        "addr up0 10.0.0.1/24\nroute up0 10.0.0.254 metric 1024\n");
    world_converge(&w);
    world_close(&w);
}

/* The kernel refuses the settings of LACP in other modes. */
static void other_modes_say_nothing_of_lacp(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\"], \"mode\": \"balance-alb\"}");
    expect(&w, "eth1 nic borrowed bond/up0" MEMBER BOND
               " bond.mode=balance-alb bond.hash_policy=layer2 bond.min_links=0 bond.miimon=100"
               " bond.updelay=0 bond.downdelay=0 bond.primary=none\n");
    world_converge(&w);
    world_close(&w);
}

static uint64_t mtu_over_jumbo_nics(const char *spec)
{
    struct world w;
    world_open(&w, HOST);
    netif_set_uint(netstate_link(&w.actual, "eth1"), NA_MTU, 9000);
    netif_set_uint(netstate_link(&w.actual, "eth2"), NA_MTU, 8000);
    world_add(&w, KIND_BOND, "up0", "n1", spec);
    world_converge(&w);
    uint64_t mtu = netif_uint(netstate_link(&w.actual, "up0"), NA_MTU);
    world_close(&w);
    return mtu;
}

static void a_bond_of_an_earlier_version_keeps_its_mtu(void **state)
{
    (void)state;
    assert_int_equal(mtu_over_jumbo_nics("{\"members\": [\"eth1\", \"eth2\"]}"), 1500);
    assert_int_equal(
        mtu_over_jumbo_nics("{\"members\": [\"eth1\", \"eth2\"], \"mtu\": \"auto\"}"), 8000);
}

static void a_member_that_is_lost_leaves_the_others(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\", \"eth7\"]}");
    world_render(&w);
    assert_int_equal(w.desired.links.n, 2);
    assert_int_equal(w.notes.n, 1);
    assert_int_equal(w.notes.v[0].outcome, RENDER_BLOCKED);
    assert_string_equal(w.notes.v[0].reason.what, "there is no interface eth7 on n1");
    assert_string_equal(w.notes.v[0].reason.why,
        "bond n1/up0 has this interface as a member; the bond runs on its other members");
    world_close(&w);
}

static void a_member_without_a_link_is_told(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\", \"eth2\"]}");
    world_converge(&w);
    netstate_link(&w.actual, "eth2")->carrier = false;
    world_render(&w);
    assert_int_equal(w.notes.n, 1);
    assert_int_equal(w.notes.v[0].outcome, RENDER_WAITING);
    assert_string_equal(w.notes.v[0].reason.what, "eth2 has no link on n1");
    netstate_link(&w.actual, "eth1")->carrier = false;
    world_render(&w);
    assert_int_equal(w.notes.v[0].outcome, RENDER_UNPLUGGED);
    world_close(&w);
}

/* A bond that cannot be made any more keeps what it has, members included. */
static void what_is_left_out_stays(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\"]}");
    world_converge(&w);
    w.features.has[KF_BOND] = false;
    world_render(&w);
    assert_string_equal(netif_name(netstate_link(&w.desired, "eth1"), NA_MASTER), "up0");
    struct plan p;
    plan_make(&w.desired, &w.actual, NULL, &p);
    assert_int_equal(p.n, 0);
    plan_done(&p);
    world_close(&w);
}

/* The mode is taken at creation only: the VLAN above and the members come back to the new one. */
static void another_mode_makes_it_anew(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(
        &w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\"], \"address\": [\"10.0.0.1/24\"]}");
    world_add(&w, KIND_VLAN, "v7", "n1", "{\"parent\": \"up0\", \"tag\": 7}");
    world_converge(&w);
    world_delete(&w, KIND_BOND, "up0");
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\"], \"mode\": \"balance-rr\"}");
    world_converge(&w);
    assert_int_equal(netif_uint(netstate_link(&w.actual, "up0"), NA_BOND_MODE), 0);
    assert_string_equal(netif_name(netstate_link(&w.actual, "eth1"), NA_MASTER), "up0");
    assert_string_equal(netif_name(netstate_link(&w.actual, "v7"), NA_PARENT), "up0");
    world_close(&w);
}

static const char *address_is_on(struct world *w)
{
    world_render(w);
    assert_int_equal(w->desired.addrs.n, 1);
    assert_string_equal(w->desired.addrs.v[0].home, "eth0");
    return w->desired.addrs.v[0].link;
}

/* Into the bond, on into the switch above it; two bonds that name each other (two sides of a split
 * made them) end nothing. */
static void the_hosts_address_moves_with_its_nic(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth0\", \"eth2\"]}");
    assert_string_equal(address_is_on(&w), "up0");
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"up0\"}");
    assert_string_equal(address_is_on(&w), "lan");
    world_add(&w, KIND_BOND, "up1", "n1", "{\"members\": [\"up2\"]}");
    world_add(&w, KIND_BOND, "up2", "n1", "{\"members\": [\"up1\"]}");
    assert_string_equal(address_is_on(&w), "lan");
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(members_are_borrowed),
        cmocka_unit_test(other_modes_say_nothing_of_lacp),
        cmocka_unit_test(a_bond_of_an_earlier_version_keeps_its_mtu),
        cmocka_unit_test(a_member_that_is_lost_leaves_the_others),
        cmocka_unit_test(a_member_without_a_link_is_told),
        cmocka_unit_test(what_is_left_out_stays),
        cmocka_unit_test(another_mode_makes_it_anew),
        cmocka_unit_test(the_hosts_address_moves_with_its_nic),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
