/* guest_route_test.c: which routes via guests are in effect, and which port an address belongs to.
 */
#include "intent/kinds/guest_route.h"

#include "tenant_world.h"

#define PORT(name, host, routes)                                                        \
    "port " name " switch=web address=10.1.0." #host " guest_mac=02:00:00:00:00:" #host \
    " routes=" routes

static void assert_routes(const struct world *w, const char *expected)
{
    struct guest_routes l;
    struct buf b = BUF_INIT;
    char text[PREFIX_TEXT];
    guest_routes_of(w->in, tenant_find(w, KIND_ROUTER, "acme"), &l);
    for (size_t i = 0; i < l.n; i++) {
        const char *reason = guest_route_reason(&l.v[i], &(struct err_text){0});
        if (l.v[i].state == GUEST_ROUTE_TAKEN) /* their order is that of random IDs */
            continue;
        buf_printf(&b, "%s %s%s: ", prefix_format(&l.v[i].prefix, text), l.v[i].port->name,
            l.v[i].is_outermost ? "" : " (inner)");
        buf_printf(&b, "%s\n", reason ? reason : ip_format(&l.v[i].via, text));
    }
    guest_routes_done(&l);
    assert_text(&b, expected);
}

static void assert_ranges(const struct world *w, const char *port, const char *expected)
{
    const struct guest_range *range;
    struct map cache = MAP_INIT;
    struct buf b = BUF_INIT;
    char first[IP_TEXT], last[IP_TEXT];
    for (size_t i = 0;
         (range = port_each_range(&cache, w->in, tenant_find(w, KIND_PORT, port), &i));)
        buf_printf(&b, "%s-%s ", ip_format(&range->first, first), ip_format(&range->last, last));
    guest_routes_cache_done(&cache);
    assert_text(&b, expected);
}

static const char *port_to(const struct world *w, const char *address)
{
    const struct ip ip = ip_from(address);
    struct guest_route route;
    return guest_route_to(w->in, tenant_find(w, KIND_ROUTER, "acme"), &ip, &route)
               ? route.port->name
               : "";
}

static void a_longer_prefix_takes_its_addresses_from_a_shorter_one(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, PORT("a", 11, "172.16.0.0/16,172.16.5.128/25,fd00:9::/48"));
    world_do(&w, PORT("b", 12, "172.16.0.0/24,172.16.5.0/24,172.17.0.0/24,fd00:9:0:1::/64"));
    world_do(&w, "port c switch=web");
    assert_routes(&w, "172.16.0.0/16 a: 10.1.0.11\n"
                      "172.16.0.0/24 b (inner): 10.1.0.12\n"
                      "172.16.5.0/24 b (inner): 10.1.0.12\n"
                      "172.16.5.128/25 a (inner): 10.1.0.11\n"
                      "172.17.0.0/24 b: 10.1.0.12\n"
                      "fd00:9::/48 a: fd00:1::ff:fe00:11\n"
                      "fd00:9:0:1::/64 b (inner): fd00:1::ff:fe00:12\n");
    assert_ranges(&w, "a",
        "172.16.1.0-172.16.4.255 172.16.5.128-172.16.5.255 172.16.6.0-172.16.255.255 "
        "fd00:9::-fd00:9::ffff:ffff:ffff:ffff fd00:9:0:2::-fd00:9:0:ffff:ffff:ffff:ffff:ffff ");
    assert_ranges(&w, "b",
        "172.16.0.0-172.16.0.255 172.16.5.0-172.16.5.127 172.17.0.0-172.17.0.255 "
        "fd00:9:0:1::-fd00:9:0:1:ffff:ffff:ffff:ffff ");
    assert_ranges(&w, "c", "");
    assert_string_equal(port_to(&w, "172.16.5.127"), "b");
    assert_string_equal(port_to(&w, "172.16.5.128"), "a");
    assert_string_equal(port_to(&w, "172.18.0.1"), "");
    world_close(&w);
}

/* The rules refuse all of these, but concurrent changes can produce them. */
static void a_route_that_breaks_a_rule_is_inactive(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w,
        "set router acme exit=pub exit_nodes=n1 address=198.51.100.9/24 gateway=192.0.2.1\n"
        "overlay db router=acme subnet=10.2.0.0/24");
    world_do(&w, PORT("a", 11, "0.0.0.0/0,10.2.0.0/16,172.16.0.1/24,192.0.2.0/24,224.1.0.0/16"));
    world_do(&w, "port b switch=db routes=172.17.0.0/24,fd00:9::/64");
    assert_routes(&w,
        "0.0.0.0/0 a (inner): a default route would return the guest's own packets to it\n"
        "10.2.0.0/16 a (inner): it overlaps 10.2.0.0/24, the subnet of overlay db\n"
        "172.16.0.1/24 a (inner): the address has host bits set beyond the prefix length\n"
        "172.17.0.0/24 b (inner): the port has not been granted an IPv4 address\n"
        "192.0.2.0/24 a (inner): it overlaps the subnet, the gateway or a floating address of the "
        "router's exit\n"
        "224.1.0.0/16 a (inner): it overlaps the multicast addresses\n"
        "fd00:9::/64 b (inner): overlay db has no IPv6 subnet, so the route has no next hop\n");
    assert_ranges(&w, "a", "");
    world_close(&w);
}

static void the_older_port_keeps_a_prefix_whatever_the_order_of_the_changes(void **state)
{
    (void)state;
    for (unsigned first = 0; first < 2; first++) {
        struct world w;
        tenant_open(&w);
        world_do(&w, "port old switch=web address=10.1.0.11");
        world_do(&w, "port young nodes=n2 switch=web address=10.1.0.12");
        struct change *c[] = {world_change_by(&w, 1, "set port young routes=172.16.0.0/24"),
            world_change_by(&w, 2, "set port old routes=172.16.0.0/24")};
        world_accept(&w, c[first]);
        world_accept(&w, c[!first]);
        assert_string_equal(port_to(&w, "172.16.0.1"), "old");
        assert_ranges(&w, "young", "");
        world_do(&w, "delete port old");
        assert_string_equal(port_to(&w, "172.16.0.1"), "young");
        change_free(c[0]);
        change_free(c[1]);
        world_close(&w);
    }
}

static void only_networks_without_nat_are_public(void **state)
{
    struct prefix route, subnet;
    struct world w;
    (void)state;
    assert_int_equal(prefix_parse("172.16.0.0/12", &route), 0);
    assert_int_equal(prefix_parse("10.0.0.0/8", &subnet), 0);
    tenant_open(&w);
    world_do(&w, PORT("a", 11, "172.16.0.0/24"));
    assert_null(public_network_overlapping(w.in, NULL, &route));
    assert_null(public_network_overlapping(w.in, NULL, &subnet));
    world_do(&w, "set router acme exit=pub exit_nodes=n1 address=198.51.100.9/24 nat=false");
    assert_string_equal(public_network_overlapping(w.in, NULL, &route)->name, "a");
    assert_string_equal(public_network_overlapping(w.in, NULL, &subnet)->name, "web");
    assert_null(public_network_overlapping(w.in, tenant_find(&w, KIND_ROUTER, "acme"), &route));
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_longer_prefix_takes_its_addresses_from_a_shorter_one),
        cmocka_unit_test(a_route_that_breaks_a_rule_is_inactive),
        cmocka_unit_test(the_older_port_keeps_a_prefix_whatever_the_order_of_the_changes),
        cmocka_unit_test(only_networks_without_nat_are_public),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
