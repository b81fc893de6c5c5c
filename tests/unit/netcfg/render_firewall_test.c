/* What firewalls cost in the kernel, and that no interface is without its rules.
 * tests/netns/firewall_test.sh sends the packets. */
#include "intent/kinds/firewall_verdict.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/rows/row.h"
#include "render_world.h"

#define HOST "link eth0 nic up=1 mtu=1500 master=\nlink eth1 nic up=1 mtu=1500 master=\n"
#define PORT(fields) "{\"switch\":\"lan\"," fields "}"

static void open_lan(struct world *w, const char *rules)
{
    world_open(w, HOST);
    world_add(w, KIND_SWITCH, "lan", "n1", "{}");
    world_add(w, KIND_FIREWALL, "web", "all", rules);
}

static size_t count(const struct netstate *s, enum firewall_set set)
{
    size_t n = 0;
    for (size_t i = 0; i < s->elements.n; i++)
        n += s->elements.v[i].part == PART_FIREWALL && s->elements.v[i].set == set;
    return n;
}

static bool is_filtered(const struct netstate *s, const char *link, enum firewall_set set)
{
    const struct netelement e = element_row(
        &(struct element){PART_FIREWALL, set, link, NULL, {datum_name(link)}});
    return rows_find(s, ROW_ELEMENT, &e) != NULL;
}

static void edit(struct world *w, const char *port, const char *name, const char *spec)
{
    struct change *c = test_edit(&w->n1, ++w->wall, w->in, &world_find(w, KIND_PORT, port)->id,
        test_object(KIND_PORT, name, "n1", spec));
    intent_apply(w->in, c);
    change_free(c);
}

static void an_unused_firewall_tracks_nothing(void **state)
{
    (void)state;
    struct world w;
    open_lan(&w, "{\"in\":[{\"tcp\":[80]}]}");
    world_add(&w, KIND_PORT, "vm", "n1", "{\"switch\":\"lan\"}");
    world_render(&w);
    assert_int_equal(w.desired.elements.n, 0);
    world_close(&w);
}

static void a_thousand_rules_are_one_lookup_and_a_port_is_six_elements(void **state)
{
    (void)state;
    struct world w;
    struct buf rules = BUF_INIT;
    struct plan p;
    for (unsigned i = 0; i < 1000; i++)
        buf_printf(&rules, "%s{\"tcp\":[%u],\"from\":[\"10.%u.%u.0/24\"]}", i ? "," : "{\"in\":[",
            1 + i % 7, i / 250, i % 250);
    buf_add_str(&rules, "]}");
    open_lan(&w, buf_cstr(&rules));
    world_add(&w, KIND_PORT, "a", "n1", PORT("\"firewall\":[\"web\"]"));
    world_converge(&w);
    assert_int_equal(count(&w.desired, FW_RULES4), 1000);
    assert_int_equal(count(&w.desired, FW_NEXT), 2); /* with the empty layer of overlays */

    world_add(&w, KIND_PORT, "b", "n1", PORT("\"firewall\":[\"web\"]"));
    world_render(&w);
    plan_make(&w.desired, &w.actual, NULL, &p);
    for (size_t i = 0; i < p.n; i++) /* before the link is created */
        assert_int_equal(p.v[i].type == KOP_ELEMENT_ADD, i < 6);
    assert_true(p.n > 6);
    plan_done(&p);
    buf_done(&rules);
    world_close(&w);
}

static void an_interface_is_filtered_before_it_appears_and_until_it_is_renamed(void **state)
{
    (void)state;
    struct world w;
    open_lan(&w, "{}");
    world_add(&w, KIND_PORT, "vnet0", "n1", PORT("\"type\":\"existing\",\"firewall\":[\"web\"]"));
    world_add(&w, KIND_PORT, "old", "n1", PORT("\"firewall\":[\"web\"]"));
    world_add(&w, KIND_PORT, "eth1", "n1", PORT("\"firewall\":[\"web\"]"));
    world_converge(&w);
    assert_true(is_filtered(&w.desired, "vnet0", FW_IN_LINKS));
    assert_false(is_filtered(&w.desired, "eth1", FW_IN_LINKS)); /* the host has this name */

    edit(&w, "old", "new", PORT("\"firewall\":[\"web\"]"));
    world_carry_out(&w);
    assert_true(is_filtered(&w.desired, "old", FW_IN_LINKS));
    assert_true(is_filtered(&w.desired, "new", FW_IN_LINKS));
    assert_true(w.notes.live);
    world_render(&w);
    assert_false(is_filtered(&w.desired, "old", FW_IN_LINKS));
    world_close(&w);
}

static void a_missing_firewall_closes_both_directions(void **state)
{
    (void)state;
    struct world w;
    open_lan(&w, "{\"in\":[{\"tcp\":[80]}]}");
    world_add(&w, KIND_PORT, "vm", "n1", PORT("\"firewall\":[\"web\"]"));
    world_converge(&w);
    assert_false(is_filtered(&w.desired, "vm", FW_OUT_LINKS));
    world_delete(&w, KIND_FIREWALL, "web");
    world_render(&w);
    assert_true(is_filtered(&w.desired, "vm", FW_IN_LINKS));
    assert_true(is_filtered(&w.desired, "vm", FW_OUT_LINKS));
    assert_int_equal(count(&w.desired, FW_RULES_ANY), 0);
    assert_int_equal(w.notes.n, 1);
    assert_int_equal(w.notes.v[0].outcome, RENDER_BLOCKED);
    world_close(&w);
}

static void no_port_is_created_that_the_kernel_cannot_filter(void **state)
{
    (void)state;
    struct world w;
    open_lan(&w, "{}");
    w.features.has[KF_NFT_CONNTRACK] = false;
    world_add(&w, KIND_PORT, "vm", "n1", PORT("\"firewall\":[\"web\"]"));
    world_render(&w);
    assert_null(netstate_link(&w.desired, "vm"));
    assert_int_equal(w.desired.elements.n, 0);
    world_close(&w);
}

static void only_a_network_without_the_host_has_a_zone_of_its_own(void **state)
{
    (void)state;
    struct world w;
    open_lan(&w, "{}");
    world_add(
        &w, KIND_SWITCH, "nat", "n1", "{\"address\":[\"10.0.0.1/24\"],\"vlan_filtering\":true}");
    world_add(&w, KIND_PORT, "vm", "n1", "{\"switch\":\"nat\",\"vlan\":10,\"firewall\":[\"web\"]}");
    world_render(&w);
    assert_int_equal(conntrack_zone_of(&w.desired, "nat", 0), 0);
    assert_int_not_equal(conntrack_zone_of(&w.desired, "nat", 10), 0);
    assert_int_not_equal(conntrack_zone_of(&w.desired, "lan", 0), 0);
    assert_int_not_equal(
        conntrack_zone_of(&w.desired, "lan", 0), conntrack_zone_of(&w.desired, "nat", 10));
    world_close(&w);
}

static void the_verdict_names_the_rule(void **state)
{
    (void)state;
    static const struct {
        bool out;
        const char *peer;
        uint8_t protocol;
        uint16_t port;
        unsigned kind;
        size_t rule;
    } cases[] = {
        {false, "192.0.2.1", 6, 80, FIREWALL_RULE, 0},
        {false, "192.0.2.1", 6, 95, FIREWALL_RULE, 1},
        {false, "192.0.2.1", 6, 101, FIREWALL_DROPPED},
        {false, "192.0.2.1", 17, 80, FIREWALL_DROPPED},
        {false, "10.9.0.1", 6, 80, FIREWALL_RULE, 2},
        {false, "10.1.0.1", 1, 0, FIREWALL_RULE, 3},
        {false, "10.1.0.1", 17, 5, FIREWALL_RULE, 2},
        {false, "172.16.0.2", 17, 7, FIREWALL_RULE, 4},
        {false, "172.16.0.3", 17, 7, FIREWALL_DROPPED}, /* a member on another switch */
        {true, "192.0.2.1", 6, 25, FIREWALL_OUT_UNSET},
    };
    struct world w;
    open_lan(&w,
        "{\"in\":[{\"tcp\":[\"80-90\"]},{\"tcp\":[\"85-100\"]},{\"from\":[\"10.0.0.0/8\"]},"
        "{\"icmp\":true,\"from\":[\"10.1.0.0/16\"]},{\"udp\":[7],\"from\":[\"web\"]}]}");
    world_add(&w, KIND_SWITCH, "other", "n1", "{}");
    world_add(&w, KIND_PORT, "a", "n1", PORT("\"firewall\":[\"web\"]"));
    world_add(
        &w, KIND_PORT, "b", "n1", PORT("\"firewall\":[\"web\"],\"address\":[\"172.16.0.2\"]"));
    world_add(&w, KIND_PORT, "c", "n1",
        "{\"switch\":\"other\",\"firewall\":[\"web\"],\"address\":[\"172.16.0.3\"]}");
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct firewall_packet p = {
            cases[i].out, .protocol = cases[i].protocol, .port = cases[i].port};
        print_message("case %zu\n", i);
        assert_int_equal(ip_parse(cases[i].peer, cases[i].out ? &p.dst : &p.src), 0);
        struct firewall_verdict v = firewall_verdict(w.in, world_find(&w, KIND_PORT, "a"), &p);
        assert_int_equal(v.kind, cases[i].kind);
        assert_int_equal(v.rule, cases[i].rule);
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(an_unused_firewall_tracks_nothing),
        cmocka_unit_test(a_thousand_rules_are_one_lookup_and_a_port_is_six_elements),
        cmocka_unit_test(an_interface_is_filtered_before_it_appears_and_until_it_is_renamed),
        cmocka_unit_test(a_missing_firewall_closes_both_directions),
        cmocka_unit_test(no_port_is_created_that_the_kernel_cannot_filter),
        cmocka_unit_test(only_a_network_without_the_host_has_a_zone_of_its_own),
        cmocka_unit_test(the_verdict_names_the_rule),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
