/* routing_test.c: which routes a container gets beside those of other networks, and which ones it
 * has lost. Its interface is net1, with 10.2.0.5/24 and fd00:2::5/64. JSON is written with '. */
#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/crypto.h"
#include "base/mem.h"
#include "cni/netavark.h"
#include "cni/routing.h"

#define FIRST4 "{'dst': 'default', 'dev': 'eth0'}"
#define FIRST6 "{'dst': 'default', 'dev': 'eth0', 'metric': 100}"

/* Takes `text` over. */
static char *with_quotes(char *text)
{
    for (char *p = text; (p = strchr(p, '\''));)
        *p = '"';
    return text;
}

static struct value *list_of(const char *entries)
{
    char *text = with_quotes(mem_printf("[%s]", entries));
    struct value *v = NULL;
    assert_int_equal(value_from_json(text, strlen(text), &v, NULL), 0);
    free(text);
    return v;
}

static struct guest guest(void)
{
    struct guest g = {.addresses_n = 2};
    assert_int_equal(prefix_parse("10.2.0.5/24", &g.addresses[0].prefix), 0);
    assert_int_equal(prefix_parse("fd00:2::5/64", &g.addresses[1].prefix), 0);
    assert_int_equal(ip_parse("10.2.0.1", &g.addresses[0].gateway), 0);
    g.addresses[1].gateway = router_link_local();
    return g;
}

static void add_table(
    struct routing *t, const struct guest_address *a, const char *routes, const char *rules)
{
    struct value *route_list = list_of(routes), *rule_list = list_of(rules);
    routing_add(t, route_list, routing_needs_rules(route_list, "net1") ? rule_list : NULL, "net1",
        &a->prefix.ip);
    value_free(route_list);
    value_free(rule_list);
}

static int parse_cni(const char *members, struct cni_request *ret, struct err *e)
{
    const struct cni_environment env = {"ADD", "a", "/run/netns/a", "net1", NULL};
    char *text = with_quotes(
        mem_printf("{'cniVersion': '1.1.0', 'name': 'n', 'overlay': 'web'%s%s}",
            *members ? ", " : "", members));
    const int code = cni_request_parse(&env, text, strlen(text), ret, e);
    free(text);
    return code;
}

static void routes_are_planned(void **state)
{
    static const struct {
        const char *config, *table4, *table6, *expected;
    } cases[] = {
        {"", "", "", "0.0.0.0/0 ::/0 10.3.0.0/24 fd00:3::/64 "},
        {"", FIRST4, FIRST6, "10.3.0.0/24 fd00:3::/64 "},
        {"", FIRST4, "", "::/0 10.3.0.0/24 fd00:3::/64 "},
        {"", "{'dst': 'default', 'dev': 'eth0', 'table': '100'}", FIRST6,
            "0.0.0.0/0 10.3.0.0/24 fd00:3::/64 "},
        {"", FIRST4 ", {'dst': '10.0.0.0/8', 'dev': 'eth0'}", FIRST6, "fd00:3::/64 "},
        {"", FIRST4 ", {'dst': '10.3.0.7', 'dev': 'eth0'}", FIRST6, "10.3.0.0/24 fd00:3::/64 "},
        {"'no_default_route': true", "", "", "10.3.0.0/24 fd00:3::/64 "},
        {"'routes': [{'dst': '10.3.0.9/24'}, {'dst': '10.2.0.0/24'}, {'dst': '::/0'}]", FIRST4,
            FIRST6, "10.3.0.0/24 ::/0 fd00:3::/64 "},
    };
    struct value *overlays = list_of("{'spec': {'subnet': ['10.2.0.0/24', 'fd00:2::/64']}}, "
                                     "{'spec': {'subnet': ['10.3.0.0/24', 'fd00:3::/64']}}");
    struct router_networks networks = router_networks_read(NULL, overlays);
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct guest g = guest();
        struct routing t = {0};
        struct routing_plan plan;
        struct cni_request r;
        struct buf added = BUF_INIT;
        struct err e;
        add_table(&t, &g.addresses[0], cases[i].table4, "");
        add_table(&t, &g.addresses[1], cases[i].table6, "");
        assert_int_equal(parse_cni(cases[i].config, &r, &e), 0);
        assert_int_equal(routing_plan(&t, &r.attachment.routes, &networks, &g, &plan, &e), 0);
        for (size_t k = 0; k < plan.missing.n; k++)
            buf_printf(&added, "%s ", prefix_format(&plan.missing.v[k].to, (char[PREFIX_TEXT]){0}));
        assert_string_equal(buf_cstr(&added), cases[i].expected);
        assert_false(plan.accepts_advertised_default);
        buf_done(&added);
        cni_request_done(&r);
        free(plan.missing.v);
        free(t.v);
        guest_done(&g);
    }
    free(networks.v);
    value_free(overlays);
}

static bool accepts_advertised_default(const char *table6, bool no_default_route)
{
    const struct route_options options = {.no_default_route = no_default_route};
    struct guest g = guest();
    struct routing t = {0};
    struct routing_plan plan;
    add_table(&t, &g.addresses[1], table6, "");
    g.addresses_n = 1;
    assert_int_equal(routing_plan(&t, &options, &(struct router_networks){0}, &g, &plan, NULL), 0);
    free(plan.missing.v);
    free(t.v);
    guest_done(&g);
    return plan.accepts_advertised_default;
}

static void an_ipv4_overlay_may_advertise_the_only_default_route(void **state)
{
    (void)state;
    assert_true(accepts_advertised_default("", false));
    assert_false(accepts_advertised_default(FIRST6, false));
    assert_false(accepts_advertised_default("", true));
}

static void lost_routes_are_found(void **state)
{
#define SUBNET "{'dst': '10.2.0.0/24', 'dev': 'net1'}, "
#define MOVED SUBNET "{'dst': 'default', 'dev': 'net1', 'table': '100'}"
    static const struct {
        const char *routes, *rules;
        bool is_lost;
    } cases[] = {
        {SUBNET "{'dst': '10.3.0.0/24', 'dev': 'net1'}", "", false},
        {SUBNET "{'dst': '10.3.0.0/25', 'dev': 'net1'}", "", true},
        {SUBNET FIRST4, "", true},
        {SUBNET "{'dst': 'default', 'nexthops': [{'dev': 'eth0'}, {'dev': 'net1'}]}", "", false},
        {SUBNET "{'dst': '10.3.0.0/24', 'type': '7', 'dev': 'net1'}", "", true},
        {MOVED, "{'src': '10.2.0.5', 'table': '100'}", false},
        {MOVED, "{'src': '10.2.0.0', 'srclen': 24, 'table': '100'}", false},
        {MOVED, "{'src': 'all', 'l3mdev': null}", false},
        {MOVED, "{'src': '10.2.0.6', 'table': '100'}", true},
        {MOVED, "{'src': 'all', 'table': '254'}", true},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct guest g = guest();
        struct routing t = {0};
        struct prefix lost;
        g.addresses_n = 1;
        VEC_PUSH(&g.routes, ((struct container_route){.to = {{4, {10, 3}}, 24}}));
        add_table(&t, &g.addresses[0], cases[i].routes, cases[i].rules);
        if (routing_find_lost(&t, &g, &lost) != cases[i].is_lost)
            fail_msg("case %zu", i);
        free(t.v);
        guest_done(&g);
    }
}

static void bad_routes_are_refused(void **state)
{
    static const char *const cases[] = {
        "'routes': '10.3.0.0/24'",
        "'routes': ['10.3.0.0/24']",
        "'routes': [{'dst': '10.3.0.0'}]",
        "'routes': [{'dst': '10.3.0.0/24', 'gw': 'fe80::1'}]",
        "'routes': [{'dst': '10.3.0.0/24', 'priority': -1}]",
        "'routes': [{'dst': '10.3.0.0/24', 'priority': 4294967296}]",
        "'ipam': {'routes': [{'dst': '10.3.0.0/24', 'table': 5}]}",
        "'no_default_route': 'true'",
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(cases); i++) {
        struct cni_request r;
        struct err e = {0};
        assert_int_equal(parse_cni(cases[i], &r, &e), CNI_INVALID_CONFIG);
        assert_true(e.what[0] && e.why[0] && e.fix.text[0]);
        cni_request_done(&r);
    }
}

static void the_numbers_of_routes_are_limited(void **state)
{
    static const struct route_syntax syntax = {.to = "prefix", .via = "gw", .metric = "metric"};
    struct value *router = value_map(), *routes = value_set(router, "routes", value_list());
    struct value *one = list_of("{'prefix': '10.3.0.0/24'}");
    struct route_options options = {0};
    (void)state;
    for (size_t i = 0; i < CONFIGURED_ROUTES_MAX; i++)
        assert_int_equal(route_options_add(&options, one, &syntax, NULL), 0);
    assert_int_equal(route_options_add(&options, one, &syntax, NULL), -ERR_USAGE);
    for (int i = 0; i <= ROUTER_NETWORKS_MAX; i++) {
        struct value *route = value_add(routes, value_map());
        value_set(route, "prefix", value_printf("10.%d.%d.0/24", i / 256, i % 256));
        value_set_bool(route, "active", true);
    }
    struct router_networks networks = router_networks_read(router, NULL);
    assert_int_equal(networks.n, ROUTER_NETWORKS_MAX);
    assert_true(networks.is_truncated);
    free(networks.v);
    value_free(one);
    value_free(router);
}

static int parse_netavark(const char *network, const char *options, struct route_options *ret)
{
    char *text = with_quotes(
        mem_printf("{'container_id': 'a', 'network': {'name': 'web', %s}, "
                   "'network_options': {'interface_name': 'net1', 'options': {%s}}}",
            network, options));
    struct netavark_request r;
    const int result = netavark_request_parse(
        NETAVARK_SETUP, "/run/netns/a", text, strlen(text), &r, &(struct err){0});
    *ret = r.attachment.routes;
    netavark_request_done(&r);
    free(text);
    return result;
}

static void podmans_options_are_read(void **state)
{
    struct route_options o;
    (void)state;
    assert_int_equal(
        parse_netavark("'options': {'no_default_route': '1', 'no_router_routes': 'true'}",
            "'no_router_routes': 'false'", &o),
        0);
    assert_true(o.no_default_route && !o.no_router_routes);
    assert_int_equal(parse_netavark("'routes': [{'destination': '::/0', 'gateway': 'fe80::1', "
                                    "'metric': 7, 'route_type': 'unicast'}]",
                         "", &o),
        0);
    assert_true(o.n == 1 && o.v[0].metric == 7);
    assert_int_equal(
        parse_netavark("'routes': [{'destination': '::/0', 'route_type': 'blackhole'}]", "", &o),
        -ERR_USAGE);
    assert_int_equal(parse_netavark("'routes': null", "'no_default_route': 'yes'", &o), -ERR_USAGE);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(routes_are_planned),
        cmocka_unit_test(an_ipv4_overlay_may_advertise_the_only_default_route),
        cmocka_unit_test(lost_routes_are_found),
        cmocka_unit_test(bad_routes_are_refused),
        cmocka_unit_test(the_numbers_of_routes_are_limited),
        cmocka_unit_test(podmans_options_are_read),
    };
    crypto_init();
    return cmocka_run_group_tests(tests, NULL, NULL);
}
