/* exit_test.c: what an exit blocks, and which tracked connections a change of it outdates. */
#include "../intent/world.h"
#include "intent/kinds/router_exit.h"
#include "netcfg/kernel/connection.h"

static struct ip ip_of(const char *text)
{
    struct ip ip;
    assert_int_equal(ip_parse(text, &ip), 0);
    return ip;
}

/* The kernel refuses a set whose prefixes overlap. */
static void blocked_prefixes_cover_nodes_and_underlays_once(void **state)
{
    static const struct {
        const char *address;
        bool blocked;
    } rows[] = {{"10.0.0.2", true}, {"10.0.0.200", true}, {"10.0.1.1", false}, {"192.0.2.7", true},
        {"192.0.2.8", false}, {"169.254.169.254", true}, {"2001:db8::7", true},
        {"2001:db8::8", false}, {"::ffff:8.8.8.8", true}, {"64:ff9b::808:808", false}};
    struct blocked_prefixes all;
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w,
        "vlan fabric nodes=n1,n2 parent=eth1 tag=10 address=n1=10.0.0.1/24,n2=10.0.0.2/24\n"
        "overlay web nodes=n1,n2 vlan=fabric\n"
        "set node n1 host_addresses=10.0.0.1/32,192.0.2.7/32,2001:db8::7/128,nonsense");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct ip ip = ip_of(rows[i].address);
        if (exit_blocks(w.in, &ip, NULL) != rows[i].blocked)
            fail_msg("%s", rows[i].address);
    }
    exit_blocked_prefixes(w.in, &all);
    for (size_t i = 0; i < all.n; i++)
        for (size_t k = 0; k < all.n; k++)
            assert_int_equal(prefix_contains(&all.v[i].prefix, &all.v[k].prefix.ip), i == k);
    free(all.v);
    world_close(&w);
}

static void only_connections_with_a_wrong_translation_are_stale(void **state)
{
    enum { ACTIVE = 1, STANDBY, ROUTED, OTHER };
    static const struct {
        uint16_t zone;
        const char *source, *destination, *reply_destination;
        bool snat, dnat, stale;
    } rows[] = {
        {ACTIVE, "10.1.0.11", "198.18.0.9", "203.0.113.100", true, false, false},
        {ACTIVE, "10.1.0.11", "198.18.0.9", "203.0.113.101", true, false, true},
        {ACTIVE, "10.1.0.11", "198.18.0.9", "10.1.0.11", false, false, true},
        {ACTIVE, "10.1.0.11", "10.1.0.12", "10.1.0.11", false, false, false},
        {ACTIVE, "198.18.0.9", "203.0.113.100", "198.18.0.9", false, true, false},
        {ACTIVE, "198.18.0.9", "203.0.113.101", "198.18.0.9", false, true, true},
        {STANDBY, "10.1.0.11", "198.18.0.9", "203.0.113.100", true, false, true},
        {STANDBY, "10.1.0.11", "198.18.0.9", "10.1.0.11", false, false, false},
        {ROUTED, "10.1.0.11", "198.18.0.9", "10.1.0.11", false, false, false},
        {OTHER, "10.1.0.11", "198.18.0.9", "203.0.113.101", true, false, false},
    };
    struct prefix subnet = {ip_of("10.1.0.0"), 24}, own = {ip_of("203.0.113.100"), 24};
    struct exit_zone zones[] = {{ACTIVE, true, {&subnet, 1}, {&own, 1}},
        {STANDBY, false, {&subnet, 1}}, {ROUTED, false, {&subnet, 1}, {&own, 1}}};
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct connection c = {rows[i].zone, ip_of(rows[i].source), ip_of(rows[i].destination),
            ip_of(rows[i].reply_destination), rows[i].snat, rows[i].dnat};
        if (connection_is_stale(&(struct stale_filter){zones, ARRAY_LEN(zones)}, &c) !=
            rows[i].stale)
            fail_msg("row %zu", i);
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(blocked_prefixes_cover_nodes_and_underlays_once),
        cmocka_unit_test(only_connections_with_a_wrong_translation_are_stale),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
