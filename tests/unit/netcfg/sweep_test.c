/* sweep_test.c: which tracked connections a change edits, and which it leaves alone. */
#include <netinet/in.h>
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "netcfg/conntrack/sweep_parts.h"
#include "netcfg/nftables/part_exit.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/state/veth.h"

enum { ACTIVE = 0x6001, STANDBY, ROUTED, FOREIGN = 7 };
enum { ADMITTED = FW_SERVER_ADMITTED | FW_SERVER_INBOUND };

static struct ip ip_of(const char *text)
{
    struct ip ip;
    assert_int_equal(ip_parse(text, &ip), 0);
    return ip;
}

static struct datum address(const char *text)
{
    const struct ip ip = ip_of(text);
    return datum_ip(&ip);
}

static void add_zone(struct netstate *s, enum zones_set set, const char *link, uint16_t zone)
{
    element_add(s, &(struct element){PART_ZONES, set, link, .key = {datum_name(link)},
                       .data = {datum_number(zone)}});
}

static void add_router(struct netstate *s, uint16_t zone, const char *bridge, const char *inner)
{
    struct netif link = {.kind = LINK_BRIDGE};
    struct netaddr gateway = {.prefix = {ip_of("10.1.0.1"), 24}};
    strncpy(link.name, bridge, IFNAME_MAX);
    strncpy(gateway.link, bridge, IFNAME_MAX);
    VEC_PUSH(&s->links, link);
    VEC_PUSH(&s->addrs, gateway);
    add_zone(s, ZONES_TRACKED, bridge, 0);
    add_zone(s, ZONES_OF_BRIDGES, bridge, zone);
    add_zone(s, ZONES_OF_HOST, bridge, zone);
    add_zone(s, ZONES_OF_HOST, inner, zone);
}

static struct netstate host(void)
{
    const struct datum inner = datum_name("xa"), own = address("203.0.113.100");
    const struct datum tcp = datum_number(IPPROTO_TCP), port = datum_number(80);
    const struct element elements[] = {
        {PART_EXIT, EXIT_ADDRESSES, "xa", .key = {inner, own}},
        {PART_EXIT, EXIT_SNAT, "xa", .key = {inner}, .data = {own}},
        {PART_EXIT, EXIT_PORTS, "xa", .key = {inner, own, tcp, port},
            .data = {address("10.1.0.12"), port}},
        {PART_EXIT, EXIT_PUBLISHED, "xa", .key = {tcp, port}, .data = {address("169.254.64.1")}},
        {PART_EXIT, EXIT_RANGES, "xa", .key = {inner, own, tcp, datum_range(1000, 2000)},
            .data = {address("10.1.0.12")}},
        {PART_EXIT, EXIT_RANGES, "active",
            .key = {datum_name("active"), own, tcp, datum_range(1000, 2000)},
            .data = {address("10.1.0.12")}},
        {PART_EXIT, EXIT_RANGES, "xa", .key = {inner, own, tcp, datum_range(2001, 3000)},
            .data = {address("10.1.0.11")}},
        {PART_EXIT, EXIT_PUBLISHED_RANGES, "xa", .key = {tcp, datum_range(1000, 2000)},
            .data = {address("169.254.64.1")}},
        {PART_EXIT, EXIT_ADDRESSES, "xr", .key = {datum_name("xr"), own}},
    };
    struct netstate s = {0};
    VEC_PUSH(&s.rulesets, ((struct netruleset){.intact = true, .parts = 1U << PART_ZONES}));
    VEC_PUSH(&s.addrs, ((struct netaddr){.link = "eth0", .prefix = {ip_of("192.0.2.1"), 24}}));
    add_router(&s, ACTIVE, "active", "xa");
    VEC_PUSH(
        &s.links, ((struct netif){.name = "xp", .kind = LINK_VETH, .role = {PEERING_ROLE_PREFIX}}));
    VEC_PUSH(&s.routes,
        ((struct netroute){.link = "xp", .dst = {ip_of("10.2.0.0"), 24}, .proto = NET_PROTO}));
    add_zone(&s, ZONES_OF_HOST, "xp", ACTIVE);
    add_router(&s, STANDBY, "standby", "xs");
    add_router(&s, ROUTED, "routed", "xr");
    for (size_t i = 0; i < ARRAY_LEN(elements); i++)
        element_add(&s, &elements[i]);
    netstate_sort(&s);
    return s;
}

static struct connection_edit edit_of(struct sweep *s, struct connection c)
{
    struct netstate actual = host();
    const struct connection_visitor v = sweep_prepare(s, &actual);
    struct connection_edit edit = {.labels = c.labels};
    netstate_done(&actual);
    v.visit(v.ctx, &c, &edit);
    return edit;
}

static struct connection inbound(uint16_t zone, uint16_t port, uint32_t labels)
{
    const struct connection_end client = {ip_of("10.1.0.11"), 40000},
                                server = {ip_of("10.1.0.12"), port};
    return (struct connection){
        zone, IPPROTO_TCP, client, server, server, client, labels, .answered = true};
}

static struct sweep *after_a_start(void)
{
    struct netstate actual = host();
    struct sweep *s = sweep_new();
    sweep_note_start(s, &actual);
    netstate_done(&actual);
    return s;
}

static void note_removal(struct sweep *s, const struct element *e)
{
    struct netstate actual = host();
    struct kop op = {.type = KOP_ELEMENT_DELETE, .element = element_row(e)};
    sweep_note_plan(s, &(struct plan){.v = &op, .n = 1}, &actual, &actual);
    netstate_done(&actual);
}

static void only_wrong_translations_are_changed(void **state)
{
    static const char guest[] = "10.1.0.11", target[] = "10.1.0.12", far[] = "198.18.0.9";
    static const char own[] = "203.0.113.100", former[] = "203.0.113.101", node[] = "192.0.2.1";
    static const char peer[] = "10.2.0.11";
    static const struct {
        unsigned zone, action;
        const char *client, *source, *destination, *server;
    } rows[] = {
        {ACTIVE, CONNECTION_KEEP, guest, own, far, far},
        {ACTIVE, CONNECTION_DELETE, guest, former, far, far},
        {ACTIVE, CONNECTION_DELETE, guest, guest, far, far},
        {ACTIVE, CONNECTION_KEEP, guest, guest, target, target},
        {ACTIVE, CONNECTION_DELETE, guest, own, target, target},
        {ACTIVE, CONNECTION_KEEP, guest, guest, peer, peer},
        {ACTIVE, CONNECTION_DELETE, guest, own, peer, peer},
        {ACTIVE, CONNECTION_KEEP, peer, peer, target, target},
        {ACTIVE, CONNECTION_KEEP, far, far, own, target},
        {ACTIVE, CONNECTION_KEEP, guest, own, own, target},
        {ACTIVE, CONNECTION_DELETE, target, own, own, guest},
        {ACTIVE, CONNECTION_REPLACE, far, far, own, guest},
        {ACTIVE, CONNECTION_DELETE, far, far, own, own},
        {ACTIVE, CONNECTION_DELETE, far, far, former, target},
        {STANDBY, CONNECTION_DELETE, guest, own, far, far},
        {STANDBY, CONNECTION_KEEP, guest, guest, far, far},
        {ROUTED, CONNECTION_KEEP, guest, guest, far, far},
        {FOREIGN, CONNECTION_KEEP, guest, former, far, far},
        {0, CONNECTION_KEEP, far, far, node, "169.254.64.1"},
        {0, CONNECTION_DELETE, far, far, node, "169.254.64.2"},
        {0, CONNECTION_KEEP, far, far, node, "172.17.0.2"},
        {0, CONNECTION_KEEP, far, far, node, node},
    };
    struct sweep *s = after_a_start();
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct connection c = inbound((uint16_t)rows[i].zone, 80, 0);
        c.client.ip = ip_of(rows[i].client);
        c.source.ip = ip_of(rows[i].source);
        c.destination.ip = ip_of(rows[i].destination);
        c.server.ip = ip_of(rows[i].server);
        if (edit_of(s, c).action != rows[i].action)
            fail_msg("row %zu", i);
    }
    sweep_free(s);
}

static void a_narrowed_range_keeps_the_connections_of_its_ports(void **state)
{
    static const struct {
        uint16_t port;
        const char *server; /* in the router */
        unsigned on_host;
    } rows[] = {{999, "203.0.113.100", CONNECTION_DELETE}, {1000, NULL, CONNECTION_KEEP},
        {2000, NULL, CONNECTION_KEEP}, {2001, "10.1.0.11", CONNECTION_DELETE},
        {3001, "203.0.113.100", CONNECTION_DELETE}};
    const struct datum tcp = datum_number(IPPROTO_TCP), all = datum_range(1, 4000);
    struct sweep *s = sweep_new();
    (void)state;
    note_removal(s, &(struct element){PART_EXIT, EXIT_RANGES, "xa",
                        .key = {datum_name("xa"), address("203.0.113.100"), tcp, all}});
    note_removal(s, &(struct element){PART_EXIT, EXIT_PUBLISHED_RANGES, "xa", .key = {tcp, all}});
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct connection c = inbound(ACTIVE, rows[i].port, 0);
        c.client.ip = c.source.ip = ip_of("198.18.0.9");
        c.destination.ip = ip_of("203.0.113.100");
        const struct connection_edit edit = edit_of(s, c);
        assert_int_equal(edit.action, rows[i].server ? CONNECTION_REPLACE : CONNECTION_KEEP);
        if (rows[i].server)
            assert_true(connection_end_equal(
                &edit.server, &(struct connection_end){ip_of(rows[i].server), rows[i].port}));
        c.zone = 0;
        c.destination.ip = ip_of("192.0.2.1");
        c.server.ip = ip_of("169.254.64.1");
        assert_int_equal(edit_of(s, c).action, rows[i].on_host);
    }
    sweep_free(s);
}

static void a_start_checks_all_connections(void **state)
{
    struct sweep *s = after_a_start();
    (void)state;
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, ADMITTED | BALANCED_BIT)).labels,
        FW_SERVER_INBOUND | BALANCED_BIT);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, 0)).labels, 0);
    assert_int_equal(edit_of(s, inbound(FOREIGN, 22, ADMITTED)).labels, ADMITTED);
    sweep_free(s);
}

static void only_an_upgrade_reads_the_mark(void **state)
{
    struct netstate old = {0}, desired = host();
    struct kop op = {.type = KOP_ELEMENT_ADD, .element = desired.elements.v[0]};
    struct connection reversed = inbound(ACTIVE, 22, 0), foreign = inbound(FOREIGN, 22, 0);
    struct sweep *restart = after_a_start(), *upgrade = sweep_new();
    (void)state;
    VEC_PUSH(&old.rulesets, ((struct netruleset){.intact = false}));
    sweep_note_start(upgrade, &old);
    sweep_note_plan(upgrade, &(struct plan){.v = &op, .n = 1}, &old, &desired);
    reversed.mark = foreign.mark = 0x28000000;
    assert_int_equal(edit_of(upgrade, reversed).labels, FW_SERVER_OUTBOUND | HAS_ROOM_BIT);
    assert_int_equal(edit_of(upgrade, foreign).labels, 0);
    assert_int_equal(edit_of(restart, reversed).labels, 0);
    sweep_free(restart);
    sweep_free(upgrade);
    netstate_done(&old);
    netstate_done(&desired);
}

static void a_removed_rule_concerns_only_its_ports(void **state)
{
    struct sweep *s = sweep_new();
    (void)state;
    assert_false(sweep_is_due(s));
    note_removal(s, &(struct element){PART_FIREWALL, FW_RULES_ANY, "_rule",
                        .key = {datum_number(1), datum_range(6, 6), datum_range(20, 22)}});
    assert_true(sweep_is_due(s));
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, ADMITTED)).labels, FW_SERVER_INBOUND);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, FW_SERVER_ADMITTED)).labels, FW_SERVER_INBOUND);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 23, ADMITTED)).labels, ADMITTED);
    sweep_free(s);
}

static void a_deleted_member_concerns_no_other_connection(void **state)
{
    struct sweep *s = sweep_new();
    struct element member = {
        PART_FIREWALL, FW_MEMBERS4, "_member", .key = {datum_number(1), address("10.1.0.13")}};
    (void)state;
    sweep_note_deletion(s, &(struct sweep_port){.ips = {ip_of("10.1.0.13")}});
    note_removal(s, &member);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, ADMITTED)).labels, ADMITTED);
    member.key[1] = address("10.1.0.11");
    note_removal(s, &member);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, ADMITTED)).labels, FW_SERVER_INBOUND);
    sweep_free(s);
}

static void a_new_address_inherits_no_admission(void **state)
{
    enum { AS_INBOUND = FW_CLIENT_ADMITTED | FW_CLIENT_INBOUND };
    const struct element listed = {
        PART_FIREWALL, FW_ADDRESSES4, "new", .key = {datum_number(ACTIVE), address("10.1.0.11")}};
    struct kop op = {.type = KOP_ELEMENT_ADD, .element = element_row(&listed)};
    struct netstate actual = host();
    struct sweep *s = sweep_new();
    (void)state;
    sweep_note_plan(s, &(struct plan){.v = &op, .n = 1}, &actual, &actual);
    netstate_done(&actual);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, AS_INBOUND | ADMITTED)).labels,
        FW_CLIENT_OUTBOUND | ADMITTED);
    assert_int_equal(edit_of(s, inbound(STANDBY, 22, AS_INBOUND)).labels, AS_INBOUND);
    sweep_free(s);
}

static void a_released_address_spares_other_tenants_and_the_host(void **state)
{
    const struct ip ip = ip_of("10.1.0.12");
    struct sweep *s = sweep_new();
    (void)state;
    sweep_note_release(s, ACTIVE, &ip);
    sweep_note_release(s, 0, &ip);
    assert_int_equal(edit_of(s, inbound(ACTIVE, 22, 0)).action, CONNECTION_DELETE);
    assert_int_equal(edit_of(s, inbound(STANDBY, 22, 0)).action, CONNECTION_KEEP);
    assert_int_equal(edit_of(s, inbound(0, 22, ADMITTED)).action, CONNECTION_DELETE);
    assert_int_equal(edit_of(s, inbound(0, 22, 0)).action, CONNECTION_KEEP);
    sweep_free(s);
}

static void only_the_longest_prefix_decides_whether_an_address_was_rerouted(void **state)
{
    struct rerouted_prefix v[] = {
        {{ip_of("172.16.0.0"), 16}, .has_moved = true}, {{ip_of("172.16.5.0"), 24}}};
    struct connection moved = inbound(ACTIVE, 22, ADMITTED), kept = moved;
    struct sweep *s = sweep_new();
    (void)state;
    moved.server.ip = ip_of("172.16.4.1");
    kept.server.ip = ip_of("172.16.5.1");
    sweep_note_rerouting(s, ACTIVE, &(struct rerouted_prefixes){v, ARRAY_LEN(v)});
    assert_true(sweep_is_due(s));
    assert_int_equal(edit_of(s, moved).action, CONNECTION_DELETE);
    assert_int_equal(edit_of(s, kept).action, CONNECTION_KEEP);
    moved.zone = STANDBY;
    assert_int_equal(edit_of(s, moved).action, CONNECTION_KEEP);
    sweep_free(s);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(only_wrong_translations_are_changed),
        cmocka_unit_test(a_narrowed_range_keeps_the_connections_of_its_ports),
        cmocka_unit_test(a_start_checks_all_connections),
        cmocka_unit_test(only_an_upgrade_reads_the_mark),
        cmocka_unit_test(a_removed_rule_concerns_only_its_ports),
        cmocka_unit_test(a_deleted_member_concerns_no_other_connection),
        cmocka_unit_test(a_new_address_inherits_no_admission),
        cmocka_unit_test(only_the_longest_prefix_decides_whether_an_address_was_rerouted),
        cmocka_unit_test(a_released_address_spares_other_tenants_and_the_host),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
