/* guest_port_test.c: the addresses, guard and flood limit of a port's guest. */
#include "intent/kinds/guest_port.h"

#include "tenant_world.h"

static void a_routed_guest_has_the_ipv6_address_of_its_mac_address(void **state)
{
    static const struct {
        const char *port, *expected;
    } rows[] = {
        /* RFC 2464 §4 has this MAC address and its interface identifier. */
        {"port p switch=web guest_mac=34:56:78:9a:bc:de", "fd00:1::3656:78ff:fe9a:bcde"},
        {"port p switch=web assigned_mac=52:54:00:00:00:01", "fd00:1::5054:ff:fe00:1"},
        {"port p switch=web assigned_mac=52:54:00:00:00:01 guest_mac=52:54:00:00:00:02",
            "fd00:1::5054:ff:fe00:2"},
        {"port p switch=web", ""},
        {"port p switch=old guest_mac=52:54:00:00:00:01", ""},
        {"port p switch=bare guest_mac=52:54:00:00:00:01", ""},
        {"port p switch=bare address=10.3.0.5,fd00:3::5", "fd00:3::5"},
    };
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "overlay old router=acme subnet=10.2.0.0/24\noverlay bare subnet=fd00:3::/64");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct ip ip = {0};
        world_do(&w, rows[i].port);
        assert_int_equal(
            port_ipv6(w.in, tenant_find(&w, KIND_PORT, "p"), &ip), rows[i].expected[0] != 0);
        assert_ip(ip, rows[i].expected);
    }
    world_close(&w);
}

static void an_address_or_a_router_turns_the_guard_on(void **state)
{
    static const struct {
        const char *port;
        bool guarded;
        uint32_t flood_pps;
    } rows[] = {
        {"port p switch=lan", false, 0},
        {"port p switch=lan guard=true", true, 1000},
        {"port p switch=lan address=10.1.0.12", true, 1000},
        {"port p switch=lan flood_pps=50", false, 50},
        {"port p switch=web", true, 1000},
        {"port p switch=web guard=false", false, 0},
        {"port p switch=web flood_pps=0", true, 0},
    };
    struct world w;
    (void)state;
    tenant_open(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        world_do(&w, rows[i].port);
        const struct object *p = tenant_find(&w, KIND_PORT, "p");
        assert_int_equal(port_is_guarded(w.in, p), rows[i].guarded);
        assert_int_equal(port_flood_pps(w.in, p), rows[i].flood_pps);
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_routed_guest_has_the_ipv6_address_of_its_mac_address),
        cmocka_unit_test(an_address_or_a_router_turns_the_guard_on),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
