/* The host's own addresses and routes follow their interface into a switch, and come back.
 *
 *     eth0 192.0.2.3/24, default via 192.0.2.1        eth1 without anything */
#include "render_world.h"

#define HOST                                                                               \
    "link eth0 nic up=1 mtu=1500 master=\nlink eth1 nic up=1 mtu=1500 "                    \
    "master=\n"                                                                            \
    "addr eth0 192.0.2.3/24\naddr eth0 192.0.2.4/24 secondary\naddr eth0 2001:db8::3/64\n" \
    "addr eth0 fe80::3/64 proto=3\nroute eth0 192.0.2.1 proto=3\n"

static char *plan_now(struct world *w)
{
    struct plan p;
    world_render(w);
    plan_make(&w->desired, &w->actual, &w->loans, &p);
    struct buf b = BUF_INIT;
    char text[KOP_TEXT];
    for (size_t i = 0; i < p.n; i++)
        buf_printf(&b, "%s\n", kop_format(&p.v[i], text));
    plan_done(&p);
    return buf_take(&b);
}

static void expect_plan(struct world *w, const char *text)
{
    char *got = plan_now(w);
    assert_string_equal(got, text);
    free(got);
}

/* Where an address or route is in the kernel: "vmbr0", "eth0 vmbr0", "". */
static void expect_at(const struct world *w, const char *ip, const char *links)
{
    struct buf b = BUF_INIT;
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < w->actual.addrs.n; i++)
        if (strcmp(prefix_format(&w->actual.addrs.v[i].prefix, text), ip) == 0)
            buf_printf(&b, "%s%s", b.n ? " " : "", w->actual.addrs.v[i].link);
    for (size_t i = 0; i < w->actual.routes.n; i++)
        if (strcmp(ip_format(&w->actual.routes.v[i].via, text), ip) == 0)
            buf_printf(&b, "%s%s", b.n ? " " : "", w->actual.routes.v[i].link);
    assert_string_equal(buf_cstr(&b), links);
    buf_done(&b);
}

static void hand(struct world *w, enum kop_type type, const char *link, const char *address)
{
    struct netif l = {.kind = LINK_BRIDGE};
    struct kop op = {.type = type};
    if (type == KOP_LINK_DELETE) {
        memcpy(l.name, link, strlen(link));
        op.link = &l;
    } else {
        memcpy(op.addr.link, link, strlen(link));
        assert_int_equal(prefix_parse(address, &op.addr.prefix), 0);
    }
    assert_int_equal(netstate_apply(&w->actual, &op, NULL), 0);
}

static void open_with_switch(struct world *w)
{
    world_open(w, HOST);
    world_add(w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"eth0\"}");
}

static void they_come_with_the_uplink_and_are_never_nowhere(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    expect_plan(&w, "create bridge vmbr0\n"
                    "set eth0 master vmbr0\n"
                    "copy the sysctls of eth0 to vmbr0\n"
                    "add 192.0.2.3/24 to vmbr0\n"
                    "add 192.0.2.4/24 to vmbr0\n"
                    "add 2001:db8::3/64 to vmbr0\n"
                    "add route default via 192.0.2.1 dev vmbr0\n"
                    "remove route default via 192.0.2.1 dev eth0\n"
                    "remove 192.0.2.3/24 from eth0\n"
                    "remove 192.0.2.4/24 from eth0\n"
                    "remove 2001:db8::3/64 from eth0\n");
    world_converge(&w);
    expect_at(&w, "192.0.2.3/24", "vmbr0");
    expect_at(&w, "192.0.2.1", "vmbr0");
    expect_at(&w, "fe80::3/64", "eth0");
    world_close(&w);
}

static void they_come_back_before_the_switch_goes(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    world_converge(&w);
    world_delete(&w, KIND_SWITCH, "vmbr0");
    expect_plan(&w, "add 192.0.2.3/24 to eth0\n"
                    "add 192.0.2.4/24 to eth0\n"
                    "add 2001:db8::3/64 to eth0\n"
                    "add route default via 192.0.2.1 dev eth0\n"
                    "delete bridge vmbr0\n");
    world_converge(&w);
    expect_at(&w, "192.0.2.3/24", "eth0");
    expect_at(&w, "192.0.2.1", "eth0");
    assert_int_equal(w.hostrows.addrs.n + w.hostrows.routes.n, 0);
    world_close(&w);
}

static void a_switch_deleted_by_hand_comes_back_with_them(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    world_converge(&w);
    hand(&w, KOP_LINK_DELETE, "vmbr0", NULL);
    expect_at(&w, "192.0.2.3/24", "");
    world_converge(&w);
    expect_at(&w, "192.0.2.3/24", "vmbr0");
    expect_at(&w, "192.0.2.1", "vmbr0");
    world_close(&w);
}

static void what_its_owner_takes_off_the_switch_is_gone(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    world_converge(&w);
    hand(&w, KOP_ADDR_DELETE, "vmbr0", "2001:db8::3/64");
    expect_plan(&w, "");
    world_converge(&w); /* at rest, what is not wanted any more is forgotten */
    world_delete(&w, KIND_SWITCH, "vmbr0");
    world_converge(&w);
    expect_at(&w, "2001:db8::3/64", "");
    expect_at(&w, "192.0.2.3/24", "eth0");
    world_close(&w);
}

/* The kernel takes routes and IPv6 addresses from an interface that is set down. */
static void what_falls_with_the_switch_comes_back(void **state)
{
    (void)state;
    struct world w;
    struct netif down = {.kind = LINK_BRIDGE, .name = "vmbr0"};
    const struct kop op = {.type = KOP_LINK_SET, .link = &down};
    netif_set_uint(&down, NA_UP, 0);
    open_with_switch(&w);
    world_converge(&w);
    assert_int_equal(netstate_apply(&w.actual, &op, NULL), 0);
    expect_at(&w, "192.0.2.1", "");
    expect_at(&w, "2001:db8::3/64", "");
    world_converge(&w);
    expect_at(&w, "192.0.2.1", "vmbr0");
    expect_at(&w, "2001:db8::3/64", "vmbr0");
    world_close(&w);
}

/* The kernel keeps such a route as long as the interface has any address. */
static void a_route_moves_without_the_address_of_its_gateway(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    hand(&w, KOP_ADDR_ADD, "eth0", "198.51.100.3/24");
    world_converge(&w);
    hand(&w, KOP_ADDR_DELETE, "vmbr0", "192.0.2.4/24");
    hand(&w, KOP_ADDR_DELETE, "vmbr0", "192.0.2.3/24");
    expect_at(&w, "192.0.2.1", "vmbr0");
    world_converge(&w);
    world_delete(&w, KIND_SWITCH, "vmbr0");
    world_converge(&w);
    expect_at(&w, "192.0.2.1", "eth0");
    world_close(&w);
}

/* A DHCP client that renews on the interface puts the address there again. */
static void what_comes_to_the_uplink_later_moves_too(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    world_converge(&w);
    hand(&w, KOP_ADDR_ADD, "eth0", "192.0.2.9/24");
    world_converge(&w);
    expect_at(&w, "192.0.2.9/24", "vmbr0");
    world_close(&w);
}

static void what_is_on_the_switch_itself_stays_there(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    world_converge(&w);
    hand(&w, KOP_ADDR_ADD, "vmbr0", "192.0.2.77/24");
    expect_plan(&w, "");
    world_close(&w);
}

static void every_prefix_of_the_plan_can_be_undone(void **state)
{
    (void)state;
    for (size_t n = 0; n <= 11; n++) {
        struct world w;
        struct plan p, undo;
        open_with_switch(&w);
        world_render(&w);
        plan_make(&w.desired, &w.actual, NULL, &p);
        plan_invert(&p, &w.actual, &undo);
        assert_int_equal(p.n, 11);
        for (size_t i = 0; i < n; i++) {
            assert_int_equal(netstate_apply(&w.actual, &p.v[i], NULL), 0);
            size_t there = 0;
            for (size_t j = 0; j < w.actual.addrs.n; j++)
                there += w.actual.addrs.v[j].prefix.ip.b[3] == 3 &&
                         w.actual.addrs.v[j].prefix.ip.family == 4;
            assert_true(there > 0);
        }
        for (size_t i = 0; i < undo.n; i++)
            (void)netstate_apply(&w.actual, &undo.v[i], NULL);
        expect_at(&w, "192.0.2.3/24", "eth0");
        expect_at(&w, "192.0.2.4/24", "eth0");
        expect_at(&w, "192.0.2.1", "eth0");
        assert_null(netstate_link(&w.actual, "vmbr0"));
        plan_done(&p);
        plan_done(&undo);
        world_close(&w);
    }
}

static void addresses_of_a_nic_object_are_on_the_switch(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_NIC, "eth1", "n1", "{\"address\": [\"10.0.0.1/24\"]}");
    world_converge(&w);
    expect_at(&w, "10.0.0.1/24", "eth1");
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"eth1\"}");
    world_converge(&w);
    expect_at(&w, "10.0.0.1/24", "lan");
    world_delete(&w, KIND_SWITCH, "lan");
    world_converge(&w);
    expect_at(&w, "10.0.0.1/24", "eth1");
    world_close(&w);
}

static void addresses_of_a_vlan_are_on_its_switch(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_VLAN, "storage", "n1",
        "{\"parent\": \"eth1\", \"tag\": 110, \"address\": [\"10.0.110.1/24\"],"
        " \"gateway\": \"10.0.110.254\"}");
    world_converge(&w);
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"storage\"}");
    world_converge(&w);
    expect_at(&w, "10.0.110.1/24", "lan");
    expect_at(&w, "10.0.110.254", "lan");
    world_close(&w);
}

/* Both interfaces have one address; the switch goes from one to the other. */
static void two_interfaces_can_have_the_same(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    world_converge(&w);
    hand(&w, KOP_ADDR_ADD, "eth1", "192.0.2.3/24");
    world_delete(&w, KIND_SWITCH, "vmbr0");
    world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"eth1\"}");
    world_converge(&w);
    expect_at(&w, "192.0.2.3/24", "eth0 vmbr0");
    world_close(&w);
}

/* A switch that cannot be set up as it is wanted stays as it is, under whatever name, and so do the
 * addresses on it. */
static void a_blocked_switch_keeps_them(void **state)
{
    (void)state;
    struct world w;
    struct netif l = {.kind = LINK_BRIDGE, .name = "vmbr0"};
    const struct kop rename = {.type = KOP_LINK_RENAME, .link = &l, .new_name = "ren0"};
    world_open(&w, HOST);
    world_add(&w, KIND_VLAN, "storage", "n1",
        "{\"parent\": \"eth1\", \"tag\": 110, \"address\": [\"10.0.110.1/24\"]}");
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"storage\", \"vlan_filtering\": true}");
    world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"eth0\", \"vlan_filtering\": true}");
    world_converge(&w);
    assert_int_equal(netstate_apply(&w.actual, &rename, NULL), 0);
    w.features.has[KF_BR_VLAN_FILTERING] = false;
    expect_plan(&w, "");
    expect_at(&w, "10.0.110.1/24", "lan");
    expect_at(&w, "192.0.2.3/24", "ren0");
    world_close(&w);
}

/* What a hand gave to a VLAN goes with it into a switch, and stays there when the VLAN goes. */
static void what_a_vlan_leaves_behind_stays(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_VLAN, "storage", "n1", "{\"parent\": \"eth1\", \"tag\": 110}");
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"storage\"}");
    world_converge(&w);
    hand(&w, KOP_ADDR_ADD, "storage", "10.0.110.7/24");
    world_converge(&w);
    expect_at(&w, "10.0.110.7/24", "lan");
    world_delete(&w, KIND_VLAN, "storage");
    world_render(&w);
    assert_int_equal(w.desired.addrs.n, 0);
    world_converge(&w);
    expect_at(&w, "10.0.110.7/24", "lan");
    world_close(&w);
}

/* The host's client hears no server on a port of a bridge: kar renews the lease on the switch. */
static void a_lease_is_renewed_on_the_switch(void **state)
{
    (void)state;
    struct world w;
    struct lease l = {.link = "vmbr0", .confirmed = true};
    world_open(&w, "link eth0 nic up=1 mtu=1500 master=\naddr eth0 192.0.2.50/24 dynamic\n");
    world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"eth0\"}");
    world_converge(&w);
    expect_at(&w, "192.0.2.50/24", "vmbr0");
    assert_non_null(hostrows_lease(&w.hostrows, "vmbr0"));
    assert_false(w.actual.addrs.v[0].dynamic); /* it ends when the server says so */
    assert_int_equal(prefix_parse("192.0.2.51/24", &l.address), 0);
    (void)leases_set(&w.leases, &l);
    world_converge(&w);
    expect_at(&w, "192.0.2.51/24", "vmbr0");
    expect_at(&w, "192.0.2.50/24", "");
    world_delete(&w, KIND_SWITCH, "vmbr0");
    world_converge(&w);
    expect_at(&w, "192.0.2.51/24", "eth0");
    assert_true(w.actual.addrs.v[0].dynamic); /* the host's client goes on with it */
    world_close(&w);
}

static void set_members(struct world *w, const char *spec)
{
    struct change *c = test_edit(&w->n1, ++w->wall, w->in, &world_find(w, KIND_BOND, "up0")->id,
        test_object(KIND_BOND, "up0", "n1", spec));
    intent_apply(w->in, c);
    change_free(c);
}

/* The member that brought them is removed, in one case while a switch is above the bond. */
static void they_stay_on_a_bond_while_a_member_is_left(void **state)
{
    (void)state;
    for (int in_switch = 0; in_switch <= 1; in_switch++) {
        const char *top = in_switch ? "vmbr0" : "up0";
        struct world w;
        world_open(&w, HOST);
        world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth0\", \"eth1\"]}");
        if (in_switch)
            world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"up0\"}");
        world_converge(&w);
        set_members(&w, "{\"members\": [\"eth1\"]}");
        world_converge(&w);
        netif_set_name(netstate_link(&w.actual, "eth0"), NA_MASTER, ""); /* as its loan ends */
        world_converge(&w);
        expect_at(&w, "192.0.2.3/24", top);
        expect_at(&w, "192.0.2.1", top);
        if (in_switch)
            world_delete(&w, KIND_SWITCH, "vmbr0");
        world_delete(&w, KIND_BOND, "up0");
        world_converge(&w);
        expect_at(&w, "192.0.2.3/24", "eth1");
        world_close(&w);
    }
}

/* As a rollback does: the other member may be cabled to another network. */
static void a_member_that_joined_later_takes_them_back(void **state)
{
    (void)state;
    for (int carrier = 0; carrier <= 1; carrier++) {
        struct world w;
        world_open(&w, HOST);
        world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth1\"]}");
        world_converge(&w);
        set_members(&w, "{\"members\": [\"eth1\", \"eth0\"]}");
        world_converge(&w);
        expect_at(&w, "192.0.2.3/24", "up0");
        netstate_link(&w.actual, "eth0")->carrier = carrier;
        set_members(&w, "{\"members\": [\"eth1\"]}");
        world_carry_out(&w);
        netif_set_name(netstate_link(&w.actual, "eth0"), NA_MASTER, ""); /* as its loan ends */
        world_converge(&w);
        expect_at(&w, "192.0.2.3/24", carrier ? "eth0" : "up0");
        expect_at(&w, "192.0.2.1", carrier ? "eth0" : "up0");
        world_close(&w);
    }
}

static void they_survive_the_store(void **state)
{
    (void)state;
    struct world w;
    struct hostrows again = {0};
    struct err e;
    open_with_switch(&w);
    world_converge(&w);
    assert_int_equal(w.hostrows.addrs.n, 3);
    assert_int_equal(w.hostrows.routes.n, 1);
    struct value *v = hostrows_to_value(&w.hostrows);
    assert_int_equal(hostrows_from_value(v, &again, &e), 0);
    assert_true(hostrows_equal(&w.hostrows, &again));
    value_free(v);
    hostrows_done(&again);
    v = value_map();
    assert_int_equal(hostrows_from_value(v, &again, &e), -ERR_SYNTAX);
    value_free(v);
    world_close(&w);
}

/* Otherwise the stored list would still name the bond after a restart. */
static void a_move_from_a_bond_to_its_switch_changes_the_list(void **state)
{
    (void)state;
    struct world w;
    struct hostrows on_bond = {0};
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth0\", \"eth1\"]}");
    world_converge(&w);
    hostrows_merge(&on_bond, &w.hostrows);
    world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"up0\"}");
    world_converge(&w);
    assert_false(hostrows_equal(&on_bond, &w.hostrows));
    hostrows_merge(&on_bond, &w.hostrows);
    assert_int_equal(on_bond.addrs.n, 3);
    hostrows_done(&on_bond);
    world_close(&w);
}

static void they_reach_the_bond_before_its_switch_is_deleted(void **state)
{
    (void)state;
    struct world w;
    world_open(&w, HOST);
    world_add(&w, KIND_BOND, "up0", "n1", "{\"members\": [\"eth0\", \"eth1\"]}");
    world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"up0\"}");
    world_converge(&w);
    world_delete(&w, KIND_SWITCH, "vmbr0");
    char *plan = plan_now(&w);
    const char *added = strstr(plan, "add 192.0.2.3/24 to up0");
    assert_non_null(added);
    assert_non_null(strstr(added, "delete bridge vmbr0"));
    free(plan);
    world_converge(&w);
    expect_at(&w, "192.0.2.3/24", "up0");
    expect_at(&w, "192.0.2.1", "up0");
    world_close(&w);
}

/* One character for each operation: "+" if it is joined to the one before it. */
static void expect_joined(struct world *w, const char *expected)
{
    struct plan p, inverse;
    struct buf b = BUF_INIT;
    world_render(w);
    plan_make(&w->desired, &w->actual, &w->loans, &p);
    for (size_t i = 0; i < p.n; i++)
        buf_printf(&b, "%c", p.v[i].joined ? '+' : '.');
    assert_string_equal(buf_cstr(&b), expected);
    plan_invert(&p, &w->actual, &inverse);
    for (size_t i = 0; i < inverse.n; i++)
        assert_false(inverse.v[i].joined);
    plan_done(&inverse);
    plan_done(&p);
    buf_done(&b);
}

static void only_a_handover_is_joined(void **state)
{
    (void)state;
    struct world w;
    open_with_switch(&w);
    expect_joined(&w, "..+++++++++");
    world_converge(&w);
    world_add(&w, KIND_SWITCH, "lan", "n1", "{\"uplink\": \"eth1\"}");
    expect_joined(&w, "....");
    world_converge(&w);
    world_delete(&w, KIND_SWITCH, "vmbr0");
    expect_joined(&w, ".++++");
    assert_int_equal(ip_parse("2001:db8::3", &w.actual.routes.v[0].src), 0);
    expect_joined(&w, ".....");
    world_close(&w);
}

static void expect_imported_rows_move(const char *host, bool is_taken)
{
    struct world w;
    struct value *taken = value_list();
    value_add(taken, value_text("eth0"));
    world_open(&w, host);
    world_add(&w, KIND_SWITCH, "vmbr0", "n1", "{\"uplink\": \"eth0\"}");
    w.taken = is_taken ? taken : NULL;
    world_add(&w, KIND_NIC, "eth0", "n1",
        "{\"address\": [\"192.0.2.3/24\", \"192.0.2.4/24\", \"2001:db8::3/64\"], "
        "\"gateway\": \"192.0.2.1\", \"gateway6\": \"2001:db8::1\"}");
    world_converge(&w);
    expect_at(&w, "2001:db8::3/64", "vmbr0");
    expect_at(&w, "2001:db8::1", "vmbr0");
    expect_at(&w, "192.0.2.3/24", "vmbr0");
    expect_at(&w, "192.0.2.1", is_taken ? "vmbr0" : "vmbr0 vmbr0"); /* they differ in metric */
    value_free(taken);
    world_close(&w);
}

/* 1024 is also the metric of the object's gateway. */
static void they_leave_an_imported_uplink(void **state)
{
    (void)state;
    expect_imported_rows_move(HOST "route eth0 2001:db8::1 proto=3 metric=1024\n", false);
}

/* kar claims no addresses while it waits for a manager at boot, so they are still the host's. */
static void they_leave_an_uplink_that_was_taken_over(void **state)
{
    (void)state;
    expect_imported_rows_move(HOST "route eth0 2001:db8::1 proto=3 metric=100\n", true);
    expect_imported_rows_move(HOST "route eth0 2001:db8::1 proto=3 metric=1024\n", true);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(they_come_with_the_uplink_and_are_never_nowhere),
        cmocka_unit_test(they_come_back_before_the_switch_goes),
        cmocka_unit_test(a_switch_deleted_by_hand_comes_back_with_them),
        cmocka_unit_test(what_its_owner_takes_off_the_switch_is_gone),
        cmocka_unit_test(what_falls_with_the_switch_comes_back),
        cmocka_unit_test(a_route_moves_without_the_address_of_its_gateway),
        cmocka_unit_test(what_comes_to_the_uplink_later_moves_too),
        cmocka_unit_test(what_is_on_the_switch_itself_stays_there),
        cmocka_unit_test(every_prefix_of_the_plan_can_be_undone),
        cmocka_unit_test(addresses_of_a_nic_object_are_on_the_switch),
        cmocka_unit_test(addresses_of_a_vlan_are_on_its_switch),
        cmocka_unit_test(two_interfaces_can_have_the_same),
        cmocka_unit_test(a_blocked_switch_keeps_them),
        cmocka_unit_test(what_a_vlan_leaves_behind_stays),
        cmocka_unit_test(a_lease_is_renewed_on_the_switch),
        cmocka_unit_test(they_stay_on_a_bond_while_a_member_is_left),
        cmocka_unit_test(a_member_that_joined_later_takes_them_back),
        cmocka_unit_test(they_survive_the_store),
        cmocka_unit_test(a_move_from_a_bond_to_its_switch_changes_the_list),
        cmocka_unit_test(they_reach_the_bond_before_its_switch_is_deleted),
        cmocka_unit_test(only_a_handover_is_joined),
        cmocka_unit_test(they_leave_an_imported_uplink),
        cmocka_unit_test(they_leave_an_uplink_that_was_taken_over),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
