/* firewall_table_test.c: how rules become layers of matches that do not overlap. */
#include "intent/kinds/firewall_table.h"

#include "tenant_world.h"

/* The inbound matches of the firewall f as "PEER PROTOCOL/PORTS #RULE", with "|" between layers.
 * `port` selects the network; NULL: the matches that depend on none. */
static void expect_table(const struct world *w, const char *port, const char *expected)
{
    struct firewall_network network = {0};
    struct buf b = BUF_INIT;
    char text[PREFIX_TEXT];
    if (port)
        network = firewall_network_of_port(w->in, tenant_find(w, KIND_PORT, port));
    struct firewall_table t = firewall_table_of(
        w->in, tenant_find(w, KIND_FIREWALL, "f"), FIREWALL_IN, port ? &network : NULL);
    for (size_t i = 0; i < t.n; i++) {
        const struct firewall_match *m = &t.v[i];
        if (i > 0)
            buf_add_str(&b, firewall_same_layer(m - 1, m) ? ", " : " | ");
        if (m->type == MATCH_MEMBERS)
            buf_add_str(&b, m->members->name);
        else
            buf_add_str(&b, m->type == MATCH_ANY ? "any" : prefix_format(&m->prefix, text));
        buf_printf(&b, " %d", m->protocol);
        if (m->first != 0 || m->last != UINT16_MAX)
            buf_printf(&b, "/%d-%d", m->first, m->last);
        buf_printf(&b, " #%zu", m->rule);
    }
    free(t.v);
    assert_text(&b, expected);
}

static void matches_of_one_layer_do_not_overlap(void **state)
{
    static const struct {
        const char *firewall, *expected;
    } rows[] = {
        {"firewall f", ""},
        {"firewall f in=tcp=10-20;tcp=20-30", "any 6/10-20 #0, any 6/21-30 #1"},
        {"firewall f in=tcp=15;tcp=10-20", "any 6/10-20 #1"},
        {"firewall f in=tcp=65535;tcp=65535", "any 6/65535-65535 #0"},
        {"firewall f in=udp=53;tcp=53", "any 6/53-53 #1, any 17/53-53 #0"},
        {"firewall f in=tcp=22;from=any", "any 0 #1"},
        {"firewall f in=protocol=vrrp,50;protocol=esp", "any 50 #0, any 112 #0"},
        {"firewall f in=except=64.0.0.0/2", "0.0.0.0/2 0 #0, 128.0.0.0/1 0 #0, ::/0 0 #0"},
        {"firewall f in=from=10.1.0.0/16,except=10.0.0.0/8", ""},
        {"firewall f "
         "in=from=10.0.0.0/30,except=10.0.0.3,9.0.0.0/8,10.0.0.0,::/0;tcp=22,from=10.0.0.3",
            "10.0.0.1/32 0 #0, 10.0.0.2/32 0 #0, 10.0.0.3/32 6/22-22 #1"},
        {"firewall f in=icmp=true", "any 1 #0, any 58 #0"},
        {"firewall f in=icmp=true,from=192.0.2.0/24,2001:db8::/32",
            "192.0.2.0/24 1 #0, 2001:db8::/32 58 #0"},
        {"firewall f in=tcp=22;from=10.0.0.0/8;from=10.1.0.0/16;from=10.1.2.0/24;from=10.2.0.0/16",
            "10.1.2.0/24 0 #3 | 10.1.0.0/16 0 #2, 10.2.0.0/16 0 #4 | 10.0.0.0/8 0 #1 | "
            "any 6/22-22 #0"},
    };
    struct world w;
    (void)state;
    world_open(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        world_do(&w, rows[i].firewall);
        expect_table(&w, NULL, rows[i].expected);
    }
    world_close(&w);
}

static void an_overlay_matches_only_within_its_router(void **state)
{
    struct world w;
    size_t matches, layers;
    (void)state;
    tenant_open(&w);
    world_do(&w, "router globex\noverlay shop router=globex subnet=10.1.0.0/24\n"
                 "overlay db router=acme subnet=10.2.0.0/24\n"
                 "port own switch=db\nport foreign switch=shop\nport plain switch=lan\n"
                 "firewall f in=udp=53,from=f;tcp=22,from=web;tcp=80");
    expect_table(&w, "own", "10.1.0.0/24 6/22-22 #1, fd00:1::/64 6/22-22 #1 | f 17/53-53 #0");
    expect_table(&w, "foreign", "f 17/53-53 #0");
    expect_table(&w, "plain", "f 17/53-53 #0");
    expect_table(&w, NULL, "any 6/80-80 #2");
    firewall_table_size(w.in, tenant_find(&w, KIND_FIREWALL, "f"), FIREWALL_IN, &matches, &layers);
    assert_int_equal(matches, 4);
    assert_int_equal(layers, 3);
    world_do(&w, "firewall f in=tcp=22,from=web;from=web,f,except=10.1.0.0/25,fd00::/8");
    expect_table(&w, "own", "10.1.0.128/25 0 #1 | 10.1.0.0/24 6/22-22 #0, fd00:1::/64 6/22-22 #0");
    expect_table(&w, "foreign", "");
    firewall_table_size(w.in, tenant_find(&w, KIND_FIREWALL, "f"), FIREWALL_IN, &matches, &layers);
    assert_int_equal(matches, 3);
    assert_true(layers >= 2);
    world_close(&w);
}

/* Every pair of exceptions within 10.0.0.0/28, against every address. */
static void exceptions_leave_exactly_the_other_addresses(void **state)
{
    enum { PREFIXES = 31, ADDRESSES = 16 };
    char text[2][PREFIX_TEXT], line[160];
    struct prefix all[PREFIXES];
    struct world w;
    size_t n = 0;
    (void)state;
    for (unsigned len = 28; len <= 32; len++)
        for (unsigned host = 0; host < ADDRESSES; host += 1U << (32 - len))
            all[n++] = (struct prefix){{4, {10, 0, 0, (uint8_t)host}}, (uint8_t)len};
    world_open(&w);
    for (const struct prefix *a = all; a < all + n; a++)
        for (const struct prefix *b = all; b < a; b++) {
            snprintf(line, sizeof(line), "firewall f in=from=10.0.0.0/28,except=%s,%s",
                prefix_format(a, text[0]), prefix_format(b, text[1]));
            world_do(&w, line);
            struct firewall_table t = firewall_table_of(
                w.in, tenant_find(&w, KIND_FIREWALL, "f"), FIREWALL_IN, NULL);
            for (const struct prefix *x = all + n - ADDRESSES; x < all + n; x++) {
                size_t found = 0;
                for (size_t i = 0; i < t.n; i++)
                    found += prefix_contains(&t.v[i].prefix, &x->ip);
                if (found != !(prefix_contains(a, &x->ip) || prefix_contains(b, &x->ip)))
                    fail_msg("%s: 10.0.0.%d has %zu matches", line, x->ip.b[3], found);
            }
            free(t.v);
        }
    world_close(&w);
}

static void a_network_is_a_router_or_an_overlay_or_a_vlan(void **state)
{
    static const struct {
        const char *ports;
        bool same;
    } rows[] = {
        {"port a switch=web\nport b switch=db", true},
        {"port a switch=web\nport b switch=bare", false},
        {"port a switch=bare\nport b switch=bare", true},
        {"port a switch=lan\nport b switch=dmz", false},
        {"port a switch=lan vlan=10\nport b switch=lan vlan=20", false},
        {"port a switch=lan vlan=1\nport b switch=lan", true},
        {"port a switch=lan\nport b nodes=n2 switch=lan", true},
    };
    struct world w;
    (void)state;
    tenant_open(&w);
    world_do(&w, "overlay db router=acme subnet=10.2.0.0/24\noverlay bare");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        world_do(&w, rows[i].ports);
        uint64_t a = firewall_network_of_port(w.in, tenant_find(&w, KIND_PORT, "a")).key;
        uint64_t b = firewall_network_of_port(w.in, tenant_find(&w, KIND_PORT, "b")).key;
        if ((a == b) != rows[i].same)
            fail_msg("row %zu", i);
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(matches_of_one_layer_do_not_overlap),
        cmocka_unit_test(an_overlay_matches_only_within_its_router),
        cmocka_unit_test(exceptions_leave_exactly_the_other_addresses),
        cmocka_unit_test(a_network_is_a_router_or_an_overlay_or_a_vlan),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
