/* Bridges and bonds that other programs made: a port of kar's joins one; one becomes an object, and
 * is given back. */
#include "test_agent.h"

static bool has_vlan(const struct netstate *s, const char *link, uint16_t vid)
{
    for (size_t i = 0; i < s->vlans.n; i++)
        if (strcmp(s->vlans.v[i].link, link) == 0 && s->vlans.v[i].vid == vid)
            return true;
    return false;
}

static bool is_untouched(const struct netstate *s, const struct netif *before)
{
    const struct netif *l = netstate_link(s, before->name);
    return l && !l->ours && !l->alias[0] && netif_diff(before, l) == 0;
}

/* A port joins it, and nothing else of it is touched. */
static void test_port_on_a_foreign_bridge(void **state)
{
    struct test_agent *t = *state;
    struct netstate *s = kernel_fake_state(t->kernel);
    struct netif *br0 = netstate_add_link(s, "br0", LINK_BRIDGE);
    netif_set_uint(br0, NA_UP, 1);
    netif_set_uint(br0, NA_MTU, 1500);
    netif_set_uint(br0, NA_BR_VLAN_FILTERING, 1);
    netif_set_uint(br0, NA_BR_VLAN_DEFAULT_PVID, 1);
    netstate_sort(s);
    struct netif before = *netstate_link(s, "br0");
    expect_error(
        ask_error(t, "change.apply", APPLY("{'kind':'port','name':'vm1','spec':{'switch':'br1'}}")),
        "ref-unknown", "/docs/0/spec/switch", "no switch br1 on n1");
    expect_error(ask_error(t, "change.apply",
                     APPLY("{'kind':'port','name':'vm1','spec':{'switch':'eth1'}}")),
        "ref-kind", "/docs/0/spec/switch", "eth1");
    must(t, "change.apply",
        APPLY("{'kind':'port','name':'vm1','spec':{'switch':'br0','vlan':20}},"
              "{'kind':'port','name':'vm2','spec':{'switch':'br0'}}"));
    test_agent_wait(t, 1000);
    assert_string_equal(netif_name(netstate_link(s, "vm1"), NA_MASTER), "br0");
    assert_string_equal(netif_name(netstate_link(s, "vm2"), NA_MASTER), "br0");
    assert_true(has_vlan(s, "vm1", 20) && !has_vlan(s, "vm1", 1));
    assert_true(has_vlan(s, "vm2", 1));
    assert_true(is_untouched(s, &before));

    /* Somebody makes it anew: its port returns to it. */
    netstate_remove_link(s, "br0");
    test_agent_wait(t, 1000);
    VEC_PUSH(&s->links, before);
    s->links.sorted = false;
    netstate_sort(s);
    test_agent_wait(t, 1000);
    assert_string_equal(netif_name(netstate_link(s, "vm1"), NA_MASTER), "br0");
    must(t, "change.apply",
        APPLY("{'op':'delete','kind':'port','name':'vm1'},"
              "{'op':'delete','kind':'port','name':'vm2'}"));
    test_agent_wait(t, 1000);
    assert_true(is_untouched(s, &before));
}

/* vmbr0 with eth1, a guest and an address becomes a switch and is given back: only the mark moves.
 */
static void test_adopt_and_release(void **state)
{
    struct test_agent *t = *state;
    struct netstate *s = kernel_fake_state(t->kernel);
    struct netif *br = netstate_add_link(s, "vmbr0", LINK_BRIDGE);
    struct netaddr a = {.link = "vmbr0"};
    netif_set_uint(br, NA_UP, 1);
    netif_set_uint(br, NA_MTU, 1500);
    netif_set_uint(br, NA_BR_STP, 0);
    netif_set_uint(br, NA_BR_PRIORITY, 32768);
    netif_set_uint(br, NA_BR_AGEING, 1000);
    netif_set_uint(br, NA_BR_VLAN_FILTERING, 0);
    netif_set_uint(br, NA_BR_VLAN_DEFAULT_PVID, 1);
    netif_set_mac(br, &(struct mac){{2, 1, 2, 3, 4, 5}});
    struct netif *guest = netstate_add_link(s, "vnet0", LINK_TAP);
    netif_set_uint(guest, NA_UP, 1);
    netif_set_uint(guest, NA_MTU, 1500);
    netif_set_name(guest, NA_MASTER, "vmbr0");
    netif_set_name(netstate_link(s, "eth1"), NA_MASTER, "vmbr0");
    assert_int_equal(prefix_parse("192.0.2.10/24", &a.prefix), 0);
    VEC_PUSH(&s->addrs, a);
    netstate_sort(s);
    struct netstate before = {0};
    netstate_copy(&before, s);

    const struct value *adopt = value_get(must(t, "nic.show", "{'name':'vmbr0'}"), "adopt");
    expect_text(adopt, "kind", "switch");
    expect_text(adopt, "spec/uplink", "eth1");
    expect_text(adopt, "spec/address/0", "192.0.2.10/24");
    assert_int_equal(at(adopt, "spec/ageing_s")->i, 10);
    struct buf b = BUF_INIT;
    value_to_json(value_get(adopt, "spec"), 0, &b);
    char *doc = mem_printf(
        "{'docs':[{'op':'create','kind':'switch','name':'vmbr0','spec':%s}]}", buf_cstr(&b));
    buf_done(&b);
    const struct value *plan = must(t, "change.plan", doc);
    assert_int_equal(count_at(plan, "nodes/0/operations"), 1);
    must(t, "change.apply", doc);
    test_agent_wait(t, 1000);
    assert_true(netstate_link(s, "vmbr0")->ours);
    for (size_t i = 0; i < before.links.n; i++)
        assert_int_equal(
            netif_diff(&before.links.v[i], netstate_link(s, before.links.v[i].name)), 0);
    assert_int_equal(s->addrs.n, before.addrs.n);

    /* The host starts again, its own program makes the bridge again: it is marked again. */
    test_agent_stop(t);
    *netstate_link(s, "vmbr0") = *netstate_link(&before, "vmbr0");
    test_agent_restart(t);
    test_agent_wait(t, 1000);
    assert_true(netstate_link(s, "vmbr0")->ours);

    must(t, "change.apply", APPLY("{'op':'delete','kind':'switch','name':'vmbr0'}"));
    test_agent_wait(t, 1000);
    assert_true(netstate_equal(s, &before));
    netstate_done(&before);
    free(doc);
}

/* bond0 with two members and an address becomes kar's; one member leaves it; it is given back. */
static void test_adopt_a_bond(void **state)
{
    struct test_agent *t = *state;
    struct netstate *s = kernel_fake_state(t->kernel);
    struct netif *bond = netstate_add_link(s, "bond0", LINK_BOND);
    struct netaddr a = {.link = "bond0"};
    netif_set_uint(bond, NA_UP, 1);
    netif_set_uint(bond, NA_MTU, 1500);
    netif_set_uint(bond, NA_BOND_MODE, 1); /* active-backup */
    netif_set_uint(bond, NA_BOND_HASH_POLICY, 1);
    netif_set_uint(bond, NA_BOND_MIN_LINKS, 0);
    netif_set_uint(bond, NA_BOND_MIIMON, 0); /* by ARP */
    netif_set_mac(bond, &(struct mac){{2, 1, 2, 3, 4, 5}});
    netif_set_name(bond, NA_MASTER, "");
    netif_set_name(netstate_link(s, "eth1"), NA_MASTER, "bond0");
    netif_set_name(netstate_link(s, "eth2"), NA_MASTER, "bond0");
    assert_int_equal(prefix_parse("192.0.2.10/24", &a.prefix), 0);
    VEC_PUSH(&s->addrs, a);
    netstate_sort(s);
    struct netstate before = {0};
    netstate_copy(&before, s);

    const struct value *adopt = value_get(must(t, "nic.show", "{'name':'bond0'}"), "adopt");
    expect_text(adopt, "kind", "bond");
    expect_text(adopt, "spec/members/1", "eth2");
    expect_text(adopt, "spec/mode", "active-backup");
    struct buf b = BUF_INIT;
    value_to_json(value_get(adopt, "spec"), 0, &b);
    char *doc = mem_printf(
        "{'docs':[{'op':'create','kind':'bond','name':'bond0','spec':%s}]}", buf_cstr(&b));
    buf_done(&b);
    assert_int_equal(count_at(must(t, "change.plan", doc), "nodes/0/operations"), 1);
    must(t, "change.apply", doc);
    test_agent_wait(t, 1000);
    assert_true(netstate_link(s, "bond0")->ours);
    must(t, "change.apply", APPLY("{'op':'delete','kind':'bond','name':'bond0'}"));
    test_agent_wait(t, 1000);
    assert_true(netstate_equal(s, &before));

    must(t, "change.apply", doc);
    must(t, "change.apply",
        APPLY("{'op':'set','kind':'bond','name':'bond0','spec':{'members':['eth1']}}"));
    test_agent_wait(t, 1000);
    assert_string_equal(netif_name(netstate_link(s, "eth1"), NA_MASTER), "bond0");
    assert_string_equal(netif_name(netstate_link(s, "eth2"), NA_MASTER), "");
    must(t, "change.apply", APPLY("{'op':'delete','kind':'bond','name':'bond0'}"));
    test_agent_wait(t, 1000);
    assert_string_equal(netif_name(netstate_link(s, "eth1"), NA_MASTER), "bond0");
    assert_string_equal(netif_name(netstate_link(s, "eth2"), NA_MASTER), "");
    netstate_done(&before);
    free(doc);
}

int main(void)
{
#define TEST(f) cmocka_unit_test_setup_teardown(f, setup_founded, teardown)
    const struct CMUnitTest tests[] = {
        TEST(test_port_on_a_foreign_bridge),
        TEST(test_adopt_and_release),
        TEST(test_adopt_a_bond),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
