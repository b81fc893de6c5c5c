/* router_exit_test.c: the addresses, forwards and blocked destinations of a router's exit. */
#include "intent/kinds/router_exit.h"

#include "intent/kinds/router_host_ports.h"
#include "tenant_world.h"

#define BY_SWITCH "set router acme exit=public exit_nodes=n2,n1 "

static const struct object *acme(const struct world *w)
{
    return tenant_find(w, KIND_ROUTER, "acme");
}

static void expect_families(const struct world *w, bool ipv4, bool ipv6)
{
    assert_int_equal(exit_has_family(w->in, acme(w), 4), ipv4);
    assert_int_equal(exit_has_family(w->in, acme(w), 6), ipv6);
}

static void an_exit_has_the_families_of_its_addresses(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    assert_false(exits_exist(w.in));
    expect_families(&w, false, false);
    world_do(&w, "set router acme exit=host");
    assert_true(exits_exist(w.in));
    expect_families(&w, true, true);
    world_do(&w, "set overlay web subnet=10.1.0.0/24");
    expect_families(&w, true, false);
    world_do(&w, BY_SWITCH "address=198.51.100.100/24");
    expect_families(&w, true, false);
    world_do(&w, BY_SWITCH "address=2001:db8::100/64");
    expect_families(&w, false, true);
    world_close(&w);
}

static void exit_nodes_keep_their_order_of_preference(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, BY_SWITCH);
    const struct router_exit x = router_exit_of(acme(&w));
    assert_int_equal(exit_node_index(&x, "n2"), 0);
    assert_int_equal(exit_node_index(&x, "n1"), 1);
    assert_int_equal(exit_node_index(&x, "n3"), -1);
    assert_int_equal(exit_node_index(&x, NULL), -1);
    world_close(&w);
}

static void expect_addresses(const struct world *w, const char *expected)
{
    struct exit_addresses l;
    struct buf b = BUF_INIT;
    exit_addresses_of(acme(w), &l);
    for (size_t i = 0; i < l.n; i++)
        buf_printf(&b, "%s%s", i ? " " : "", prefix_format(&l.v[i], (char[PREFIX_TEXT]){0}));
    free(l.v);
    assert_text(&b, expected);
}

static void each_outside_address_is_listed_once(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, BY_SWITCH "address=198.51.100.100/24 forwards=tcp=22,to=10.1.0.12;"
                           "address=198.51.100.101,tcp=53,udp=53,to=10.1.0.12;"
                           "address=2001:db8::101,to=fd00:1::12");
    expect_addresses(&w, "198.51.100.100/24 198.51.100.101/32 2001:db8::101/128");
    world_do(&w, "set router acme exit=host");
    expect_addresses(&w, "");
    world_close(&w);
}

/* Sets the router's only forward, and compares the nodes on which it is open. */
static void expect_open_on(struct world *w, const char *to, const char *expected)
{
    static const char *const nodes[] = {"n1", "n2", "n3"};
    struct router_forward f;
    struct buf b = BUF_INIT;
    char line[128];
    snprintf(line, sizeof(line), "set router acme forwards=tcp=22,to=%s", to);
    world_do(w, line);
    assert_true(router_each_forward(acme(w), &(size_t){0}, &f));
    for (size_t i = 0; i < ARRAY_LEN(nodes); i++)
        if (exit_forward_is_on(w->in, acme(w), &f, nodes[i]))
            buf_printf(&b, "%s%s", b.n ? " " : "", nodes[i]);
    assert_text(&b, expected);
}

static void a_host_forward_is_open_on_the_nodes_of_its_guest(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "set router acme exit=host\n"
                 "port a nodes=n2 switch=web address=10.1.0.12 guest_mac=52:54:00:00:00:0c\n"
                 "port b nodes=n1 switch=web address=10.1.0.13 shared=10.1.0.9\n"
                 "port c nodes=n3 switch=web shared=10.1.0.9\n"
                 "port d nodes=n3 switch=lan address=10.1.0.14");
    expect_open_on(&w, "10.1.0.12", "n2");
    expect_open_on(&w, "fd00:1::5054:ff:fe00:c", "n2");
    expect_open_on(&w, "10.1.0.9", "n1 n3");
    expect_open_on(&w, "10.1.0.14", "n1 n2 n3"); /* d is not in the overlay */
    expect_open_on(&w, "10.9.0.1", "n1 n2 n3");
    /* With exit nodes, the guest's node does not matter. */
    world_do(&w, "set router acme exit_nodes=n1,n2,n3");
    expect_open_on(&w, "10.1.0.12", "n1 n2 n3");
    world_close(&w);
}

static void open_with_underlay(struct world *w)
{
    world_open(w);
    world_do(w, "vlan fabric nodes=n1,n2 parent=eth1 tag=100 "
                "address=n1=10.0.100.1/24,n2=10.0.100.2/24\n"
                "overlay red vlan=fabric endpoints=node=n1;node=n2;address=203.0.113.9\n"
                "set node n1 addresses=192.0.2.1:9000,2001:db8::1\n"
                "set node n2 host_addresses=192.0.2.2/32,172.16.0.2/32,172.16.0.0/20");
}

static void nodes_underlays_and_reserved_addresses_are_blocked(void **state)
{
    static const struct {
        const char *ip, *prefix; /* prefix NULL: not blocked */
        enum blocked_reason reason;
        const char *object;
    } rows[] = {
        {"127.0.0.1", "127.0.0.0/8", BLOCKED_RESERVED, ""},
        {"169.254.1.1", "169.254.0.0/16", BLOCKED_RESERVED, ""},
        {"fe80::2", "fe80::/10", BLOCKED_RESERVED, ""},
        {"fd6b:6172:6578::1", EXIT_LINK_PREFIX6, BLOCKED_RESERVED, ""},
        {"192.0.2.1", "192.0.2.1/32", BLOCKED_NODE, "n1"},
        {"2001:db8::1", "2001:db8::1/128", BLOCKED_NODE, "n1"},
        {"192.0.2.2", "192.0.2.2/32", BLOCKED_NODE, "n2"},
        {"172.16.0.2", "172.16.0.0/20", BLOCKED_UNDERLAY, "n2"},
        {"10.0.100.255", "10.0.100.0/24", BLOCKED_UNDERLAY, "red"},
        {"203.0.113.9", "203.0.113.9/32", BLOCKED_UNDERLAY, "red"},
        {"192.0.2.3"},
        {"2001:db8::2"},
        {"172.16.16.0"},
        {"10.0.101.0"},
        {"203.0.113.10"},
    };
    struct world w;
    (void)state;
    open_with_underlay(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        const struct ip ip = ip_from(rows[i].ip);
        struct blocked_prefix by;
        char text[PREFIX_TEXT];
        if (exit_blocks(w.in, &ip, NULL) != (rows[i].prefix != NULL))
            fail_msg("%s", rows[i].ip);
        if (!rows[i].prefix)
            continue;
        assert_true(exit_blocks(w.in, &ip, &by));
        assert_string_equal(prefix_format(&by.prefix, text), rows[i].prefix);
        assert_int_equal(by.reason, rows[i].reason);
        assert_string_equal(by.object ? by.object->name : "", rows[i].object);
    }
    world_close(&w);
}

static void blocked_prefixes_are_sorted_and_disjoint(void **state)
{
    struct world w;
    struct blocked_prefixes l;
    (void)state;
    open_with_underlay(&w);
    exit_blocked_prefixes(w.in, &l);
    assert_true(l.n > 1);
    for (size_t i = 1; i < l.n; i++) {
        assert_true(ip_cmp(&l.v[i - 1].prefix.ip, &l.v[i].prefix.ip) < 0);
        assert_false(prefix_contains(&l.v[i - 1].prefix, &l.v[i].prefix.ip));
    }
    free(l.v);
    world_close(&w);
}

static void expect_source(const struct world *w, const char *guest, const char *expected)
{
    const struct ip ip = ip_from(guest);
    assert_ip(exit_source_of(w->in, acme(w), &ip), expected);
}

static void a_guest_leaves_with_its_floating_address_or_the_routers(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, BY_SWITCH "address=198.51.100.100/24,2001:db8::100/64 "
                           "forwards=address=198.51.100.101,to=10.1.0.12;"
                           "address=198.51.100.102,tcp=22,to=10.1.0.13");
    expect_source(&w, "10.1.0.12", "198.51.100.101");
    expect_source(&w, "10.1.0.13", "198.51.100.100");
    expect_source(&w, "fd00:1::13", "2001:db8::100");
    world_do(&w, "set router acme nat=false");
    expect_source(&w, "10.1.0.12", "198.51.100.101");
    expect_source(&w, "10.1.0.13", "10.1.0.13");
    world_do(&w, "router acme nodes=n1,n2,n3 exit=host");
    expect_source(&w, "10.1.0.12", "");
    world_close(&w);
}

/* The index of the forward that receives the packet; -1: none. */
static int forward_for(const struct world *w, const char *to, enum forward_type type, uint16_t port)
{
    const struct ip ip = ip_from(to);
    struct router_forward f;
    return exit_forward_of(w->in, acme(w), &ip, type, port, &f) ? (int)f.index : -1;
}

static void a_forwarded_port_has_priority_over_a_floating_address(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, BY_SWITCH "address=198.51.100.100/24 forwards=tcp=2222,to=10.1.0.12:22;"
                           "address=198.51.100.101,to=10.1.0.13;"
                           "address=198.51.100.101,udp=53,to=10.1.0.14");
    assert_int_equal(forward_for(&w, "198.51.100.100", FORWARD_TCP, 2222), 0);
    assert_int_equal(forward_for(&w, "198.51.100.100", FORWARD_TCP, 22), -1);
    assert_int_equal(forward_for(&w, "198.51.100.100", FORWARD_UDP, 2222), -1);
    assert_int_equal(forward_for(&w, "198.51.100.100", FORWARD_ADDRESS, 0), -1);
    assert_int_equal(forward_for(&w, "198.51.100.101", FORWARD_UDP, 53), 2);
    assert_int_equal(forward_for(&w, "198.51.100.101", FORWARD_TCP, 53), 1);
    assert_int_equal(forward_for(&w, "198.51.100.101", FORWARD_ADDRESS, 0), 1);
    assert_int_equal(forward_for(&w, "198.51.100.102", FORWARD_TCP, 2222), -1);
    /* A host's forward is on all its addresses of the guest's family. */
    world_do(&w, "router acme nodes=n1,n2,n3 exit=host forwards=tcp=2222,to=10.1.0.12:22");
    assert_int_equal(forward_for(&w, "192.0.2.1", FORWARD_TCP, 2222), 0);
    assert_int_equal(forward_for(&w, "2001:db8::1", FORWARD_TCP, 2222), -1);
    world_close(&w);
}

static struct router_forward udp_ports(uint16_t first, uint16_t last)
{
    return (struct router_forward){FORWARD_UDP, .port = first, .port_last = last, .to.family = 4};
}

static void each_port_of_a_range_leads_to_the_same_port(void **state)
{
    const struct ip host = {.family = 4};
    struct world w;
    struct router_forward f;
    (void)state;
    tenant_open(&w);
    world_do(&w, "set router acme exit=host forwards=udp=100-200,to=10.1.0.12;"
                 "udp=300-400,to=10.1.0.12:500;udp=201,to=10.1.0.12:53");
    assert_false(exit_forward_of(w.in, acme(&w), &host, FORWARD_UDP, 99, &f));
    assert_false(exit_forward_of(w.in, acme(&w), &host, FORWARD_TCP, 100, &f));
    assert_false(exit_forward_of(w.in, acme(&w), &host, FORWARD_UDP, 300, &f));
    assert_true(exit_forward_of(w.in, acme(&w), &host, FORWARD_UDP, 200, &f));
    assert_string_equal(FORWARD_TEXT(&f), "UDP ports 100-200");
    assert_int_equal(forward_guest_port(&f, 150), 150);
    assert_int_equal(forward_outside_port(&f, 150), 150);
    assert_int_equal(forward_outside_port(&f, 201), 0);
    assert_true(exit_forward_of(w.in, acme(&w), &host, FORWARD_UDP, 201, &f));
    assert_int_equal(forward_guest_port(&f, 201), 53);
    assert_int_equal(forward_outside_port(&f, 53), 201);
    assert_int_equal(forward_outside_port(&f, 201), 0);
    assert_ptr_equal(router_forwarding_udp(w.in, 150), acme(&w));
    assert_null(router_forwarding_udp(w.in, 202));
    world_close(&w);
}

static void the_index_of_host_ports_finds_every_overlap(void **state)
{
    enum { LAST = 24 };
    const struct router_forward all[] = {
        udp_ports(20, 20), udp_ports(3, 12), udp_ports(5, 6), udp_ports(15, 17), udp_ports(8, 8)};
    struct host_port_index index = {0};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(all); i++)
        host_port_index_add(&index, &all[i], &all[i]);
    host_port_index_sort(&index);
    for (unsigned n = 0; n < LAST * LAST; n++) {
        struct router_forward f = udp_ports((uint16_t)(n / LAST), (uint16_t)(n / LAST + n % LAST));
        const struct router_forward *found = host_port_index_find(&index, &f);
        bool overlaps = false;
        for (size_t i = 0; i < ARRAY_LEN(all); i++)
            overlaps |= all[i].port <= f.port_last && f.port <= all[i].port_last;
        assert_int_equal(found && forward_ports_overlap(found, &f), overlaps);
        assert_int_equal(found != NULL, overlaps);
        f.to.family = 6;
        assert_null(host_port_index_find(&index, &f));
    }
    free(index.v);
}

static void routers_share_a_host_that_may_be_the_exit_of_both(void **state)
{
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "set router acme exit=host");
    world_do(&w, "router globex nodes=n1,n2 exit=host");
    assert_true(routers_share_host(w.in, acme(&w), tenant_find(&w, KIND_ROUTER, "globex")));
    world_do(&w, "set router globex exit_nodes=n2");
    assert_true(routers_share_host(w.in, acme(&w), tenant_find(&w, KIND_ROUTER, "globex")));
    world_do(&w, "set router acme exit_nodes=n1");
    assert_false(routers_share_host(w.in, acme(&w), tenant_find(&w, KIND_ROUTER, "globex")));
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_exit_has_the_families_of_its_addresses),
        cmocka_unit_test(exit_nodes_keep_their_order_of_preference),
        cmocka_unit_test(each_outside_address_is_listed_once),
        cmocka_unit_test(a_host_forward_is_open_on_the_nodes_of_its_guest),
        cmocka_unit_test(nodes_underlays_and_reserved_addresses_are_blocked),
        cmocka_unit_test(blocked_prefixes_are_sorted_and_disjoint),
        cmocka_unit_test(a_guest_leaves_with_its_floating_address_or_the_routers),
        cmocka_unit_test(a_forwarded_port_has_priority_over_a_floating_address),
        cmocka_unit_test(each_port_of_a_range_leads_to_the_same_port),
        cmocka_unit_test(the_index_of_host_ports_finds_every_overlap),
        cmocka_unit_test(routers_share_a_host_that_may_be_the_exit_of_both),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
