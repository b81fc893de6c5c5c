/* firewall_test.c: the rules and peers of a firewall, and the firewalls of a port. */
#include "intent/kinds/firewall.h"

#include "tenant_world.h"
#include "test_change.h"

/* Each readable rule as "INDEX: TEXT; ". The specification is not validated. */
static void expect_rules(const char *spec, enum firewall_direction d, const char *expected)
{
    struct object *o = test_object(KIND_FIREWALL, "f", "all", spec);
    struct firewall_rule rule;
    struct buf b = BUF_INIT;
    for (size_t i = 0; firewall_each_rule(o, d, &i, &rule);) {
        buf_printf(&b, "%zu: ", rule.index);
        firewall_rule_text(&rule, d, &b);
        buf_add_str(&b, "; ");
    }
    assert_text(&b, expected);
    object_free(o);
}

static void a_rule_is_shown_with_its_protocols_and_peers(void **state)
{
    static const struct {
        const char *field, *expected;
    } rows[] = {
        {"in=tcp=22,80,from=web", "tcp 22,80 from web"},
        {"in=tcp=8000-8100,udp=53,icmp=true", "tcp 8000-8100 udp 53 icmp"},
        {"in=udp=any", "udp"},
        {"in=icmp=true", "icmp"},
        {"in=icmp=false", "nothing"},
        {"in=from=192.0.2.0/24,web", "all from 192.0.2.0/24,web"},
        {"in=udp=500,protocol=99,esp", "udp 500 protocol esp,99"},
        {"out=except=10.0.0.0/8,fd00::1", "all except 10.0.0.0/8,fd00::1/128"},
        {"out=udp=123,to=web", "udp 123 to web"},
    };
    struct world w;
    (void)state;
    world_open(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        enum firewall_direction d = rows[i].field[0] == 'i' ? FIREWALL_IN : FIREWALL_OUT;
        struct firewall_rule rule;
        struct buf b = BUF_INIT;
        char line[128];
        snprintf(line, sizeof(line), "firewall f %s", rows[i].field);
        world_do(&w, line);
        assert_true(
            firewall_each_rule(tenant_find(&w, KIND_FIREWALL, "f"), d, &(size_t){0}, &rule));
        firewall_rule_text(&rule, d, &b);
        assert_text(&b, rows[i].expected);
    }
    world_close(&w);
}

static void an_unreadable_rule_is_skipped_and_the_others_keep_their_index(void **state)
{
    static const char spec[] = "{\"in\":[7,{\"icmp\":true,\"hours\":\"9-17\"},{\"to\":[\"any\"]},"
                               "{\"icmp\":true},{}]}";
    (void)state;
    expect_rules(spec, FIREWALL_IN, "3: icmp; 4: all; ");
    expect_rules(spec, FIREWALL_OUT, "");
    expect_rules("{\"in\":[{\"except\":[\"web\"]},{\"except\":\"10.0.0.0/"
                 "8\"},{\"protocol\":[0,256,\"x\"]}]}",
        FIREWALL_IN, "2: nothing; ");
    expect_rules("{\"in\":\"all\"}", FIREWALL_IN, "");
}

static void peers_that_do_not_resolve_are_skipped(void **state)
{
    struct world w;
    struct firewall_rule rule;
    struct firewall_peer peer;
    size_t rules = 0, peers = 0;
    (void)state;
    tenant_open(&w);
    world_do(&w, "firewall f in=from=gone,web,f,192.0.2.0/24;from=none;tcp=22");
    const struct object *f = tenant_find(&w, KIND_FIREWALL, "f");

    assert_true(firewall_each_rule(f, FIREWALL_IN, &rules, &rule));
    assert_true(firewall_each_peer(w.in, &rule, &peers, &peer));
    assert_int_equal(peer.type, PEER_OVERLAY);
    assert_ptr_equal(peer.object, tenant_find(&w, KIND_OVERLAY, "web"));
    assert_true(firewall_each_peer(w.in, &rule, &peers, &peer));
    assert_int_equal(peer.type, PEER_FIREWALL);
    assert_ptr_equal(peer.object, f);
    assert_true(firewall_each_peer(w.in, &rule, &peers, &peer));
    assert_int_equal(peer.type, PEER_PREFIX);
    assert_ip(peer.prefix.ip, "192.0.2.0");
    assert_int_equal(peer.prefix.len, 24);
    assert_false(firewall_each_peer(w.in, &rule, &peers, &peer));

    assert_true(firewall_each_rule(f, FIREWALL_IN, &rules, &rule));
    assert_false(firewall_each_peer(w.in, &rule, &(size_t){0}, &peer));

    peers = 0;
    assert_true(firewall_each_rule(f, FIREWALL_IN, &rules, &rule));
    assert_true(firewall_each_peer(w.in, &rule, &peers, &peer));
    assert_int_equal(peer.type, PEER_ANY);
    assert_false(firewall_each_peer(w.in, &rule, &peers, &peer));
    world_close(&w);
}

static void expect_firewalls(struct port_firewalls l, const char *expected)
{
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < l.n; i++)
        buf_printf(&b, "%s ", l.v[i]->name);
    buf_printf(&b, "[%s%s%s]", l.filters_in ? "in" : "", l.filters_out ? " out" : "",
        l.is_missing ? " missing" : "");
    assert_text(&b, expected);
}

static void a_port_has_its_own_firewalls_and_those_of_its_overlay(void **state)
{
    static const struct {
        const char *port, *expected;
    } rows[] = {
        {"port p switch=lan", "[]"},
        {"port p switch=lan firewall=ssh", "ssh [in]"},
        {"port p switch=lan firewall=ssh,closed", "ssh closed [in out]"},
        {"port p switch=lan firewall=gone", "[in out missing]"},
        {"port p switch=web", "base [in]"},
        {"port p switch=web firewall=ssh", "ssh base [in]"},
        {"port p switch=web firewall=base", "base [in]"},
        {"port p switch=above firewall=ssh", "ssh base [in]"},
    };
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "firewall base in=icmp=true\nfirewall ssh in=tcp=22\nfirewall closed out=to=none\n"
                 "set overlay web firewall=base\nswitch lan\nswitch above uplink=web");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        world_do(&w, rows[i].port);
        expect_firewalls(
            port_firewalls_of(w.in, tenant_find(&w, KIND_PORT, "p")), rows[i].expected);
    }
    expect_firewalls(firewalls_listed_by(w.in, tenant_find(&w, KIND_PORT, "p")), "ssh [in]");
    world_close(&w);
}

static void a_firewall_applies_to_ports_of_all_nodes(void **state)
{
    struct world w;
    struct buf b = BUF_INIT;
    const struct object *port;
    (void)state;
    tenant_open(&w);
    world_do(&w, "firewall ssh in=tcp=22\nfirewall other\nset overlay web firewall=ssh");
    world_do(&w, "port a nodes=n1 switch=lan firewall=ssh");
    world_do(&w, "port b nodes=n1 switch=lan firewall=other");
    world_do(&w, "port c nodes=n2 switch=web");
    const struct object *ssh = tenant_find(&w, KIND_FIREWALL, "ssh");
    for (size_t i = 0; (port = firewall_each_port(w.in, ssh, &i));)
        buf_add_str(&b, port->name);
    assert_text(&b, "ac");
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_rule_is_shown_with_its_protocols_and_peers),
        cmocka_unit_test(an_unreadable_rule_is_skipped_and_the_others_keep_their_index),
        cmocka_unit_test(peers_that_do_not_resolve_are_skipped),
        cmocka_unit_test(a_port_has_its_own_firewalls_and_those_of_its_overlay),
        cmocka_unit_test(a_firewall_applies_to_ports_of_all_nodes),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
