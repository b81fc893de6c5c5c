/* guest_settings_test.c: the settings of a guest, and those that a change makes it renew. */
#include "intent/kinds/guest_settings.h"

#include "intent/kinds/guest_port.h"
#include "tenant_world.h"

#define BIT(setting) (1u << GUEST_##setting)

static void open_with_guest(struct world *w)
{
    tenant_open(w);
    world_do(w, "port vm switch=web address=10.1.0.12 guest_mac=52:54:00:00:00:01");
}

static struct guest_settings of_vm(const struct world *w)
{
    const struct object *port = tenant_find(w, KIND_PORT, "vm");
    struct guest_settings s;
    guest_settings_of(w->in, port, port_overlay(w->in, port), &s);
    return s;
}

static void a_routed_guest_has_the_settings_of_port_overlay_and_router(void **state)
{
    struct world w;
    (void)state;
    open_with_guest(&w);
    struct guest_settings s = of_vm(&w);
    assert_string_equal(s.text[GUEST_NETWORK], "web of router acme");
    assert_string_equal(s.text[GUEST_ADDRESS], "10.1.0.12");
    assert_string_equal(s.text[GUEST_GATEWAY], "10.1.0.1");
    assert_string_equal(s.text[GUEST_SUBNET], "10.1.0.0/24");
    assert_string_equal(s.text[GUEST_ADDRESS6], "fd00:1::5054:ff:fe00:1");
    assert_string_equal(s.text[GUEST_MAC], "52:54:00:00:00:01");
    assert_string_equal(s.text[GUEST_NAME_SERVERS], "the gateway");
    assert_string_equal(s.text[GUEST_DNS_NAME], "vm.acme.internal");
    assert_string_equal(s.text[GUEST_MTU], "");
    assert_true(s.has_dhcp);

    world_do(&w, "set router acme dns=10.1.0.53,192.0.2.53,fd00:1::53");
    s = of_vm(&w);
    assert_string_equal(s.text[GUEST_NAME_SERVERS], "10.1.0.53,fd00:1::53");
    world_close(&w);
}

static void a_guest_without_a_port_or_a_router_has_no_dhcp(void **state)
{
    struct world w;
    struct guest_settings s;
    (void)state;
    open_with_guest(&w);
    guest_settings_of(w.in, NULL, tenant_find(&w, KIND_OVERLAY, "web"), &s);
    assert_false(s.has_dhcp);
    assert_string_equal(s.text[GUEST_ADDRESS], "");
    assert_string_equal(s.text[GUEST_ADDRESS6], "fd00:1::/64");

    world_do(&w, "set port vm switch=lan");
    s = of_vm(&w);
    assert_false(s.has_dhcp);
    assert_string_equal(s.text[GUEST_ADDRESS], "10.1.0.12");
    assert_string_equal(s.text[GUEST_NETWORK], "");
    assert_string_equal(s.text[GUEST_GATEWAY], "");
    world_close(&w);
}

static void the_lower_mtu_of_port_and_overlay_applies(void **state)
{
    struct world w;
    (void)state;
    open_with_guest(&w);
    world_do(&w, "set overlay web mtu=1400\nset port vm mtu=1450");
    assert_int_equal(of_vm(&w).mtu, 1400);
    world_do(&w, "set port vm mtu=1300");
    assert_int_equal(of_vm(&w).mtu, 1300);
    world_close(&w);
}

static void a_change_lists_only_what_the_guest_must_renew(void **state)
{
    static const struct {
        const char *before, *change;
        unsigned changed;
    } rows[] = {
        {NULL, "set port vm rate_mbit=10", 0},
        {NULL, "set port vm address=10.1.0.13", BIT(ADDRESS)},
        {NULL, "set port vm guest_mac=52:54:00:00:00:02", BIT(MAC) | BIT(ADDRESS6)},
        {NULL, "port vm switch=web guest_mac=52:54:00:00:00:01", 0},
        {NULL, "set overlay web subnet=10.1.0.0/23,fd00:1::/64", BIT(SUBNET)},
        {NULL, "set overlay web subnet=10.0.0.0/8,fd00:1::/64", BIT(GATEWAY)},
        {"set overlay web subnet=10.1.0.0/24", "set overlay web subnet=10.1.0.0/24,fd00:1::/64", 0},
        {NULL, "set router acme dns=10.1.0.53", BIT(NAME_SERVERS)},
        {NULL, "set router acme dns=192.0.2.53", 0},
        {NULL, "set overlay web mtu=1400", BIT(MTU)},
        {"set overlay web mtu=1400", "set overlay web mtu=1300", BIT(MTU)},
        {"set overlay web mtu=1400", "set overlay web mtu=1450", 0},
        {"overlay db router=acme subnet=10.2.0.0/24", "set port vm switch=db address=10.2.0.5",
            BIT(NETWORK)},
        {"router beta", "set overlay web router=beta", BIT(NETWORK)},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct world w;
        open_with_guest(&w);
        if (rows[i].before)
            world_do(&w, rows[i].before);
        const struct guest_settings was = of_vm(&w);
        world_do(&w, rows[i].change);
        const struct guest_settings is = of_vm(&w);
        if (guest_settings_changed(&was, &is) != rows[i].changed)
            fail_msg("%s: %#x", rows[i].change, guest_settings_changed(&was, &is));
        world_close(&w);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_routed_guest_has_the_settings_of_port_overlay_and_router),
        cmocka_unit_test(a_guest_without_a_port_or_a_router_has_no_dhcp),
        cmocka_unit_test(the_lower_mtu_of_port_and_overlay_applies),
        cmocka_unit_test(a_change_lists_only_what_the_guest_must_renew),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
