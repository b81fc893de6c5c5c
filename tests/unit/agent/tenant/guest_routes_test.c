/* guest_routes_test.c: routes via guests on all nodes of a router. Each agent compares an
 * incremental render with a full one (agent_options.compares). */
#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent_cluster.h"

#define DOC(kind, name, nodes, spec) \
    "{'kind':'" kind "','name':'" name "','nodes':'" nodes "','spec':{" spec "}}"
#define SET(kind, name, rest) "{'op':'set','kind':'" kind "','name':'" name "'," rest "}"
#define ROUTES(port, list) SET("port", port, "'spec':{'routes':" list "}")
#define OVERLAY(name, spec) DOC("overlay", name, "all", "'underlay':'eth1','router':'acme'," spec)
#define GUEST(name, node, host) \
    DOC("port", name, node, "'switch':'web','address':'10.1.0." host "'")
#define CHANGE(docs) "{'yes':true,'docs':[" docs "]}"

static void apply(const char *params)
{
    does(0, "change.apply", params);
    pass(3000);
}

static int open_tenant(void **state)
{
    open_cluster(state);
    apply(CHANGE(DOC("nic", "eth1", "all", "'address_pool':'192.0.2.0/24'")));
    apply(CHANGE(DOC("router", "acme", "all", "'exit':'host','host_networks':'allow'") "," DOC(
        "firewall", "peers", "all", "'in':[{'from':'peers'}]")));
    apply(CHANGE(OVERLAY("web", "'subnet':['10.1.0.0/24','fd00:1::/64']") "," OVERLAY(
        "db", "'subnet':'10.2.0.0/24','firewall':'peers'")));
    apply(CHANGE(GUEST("old", "n2", "12")));
    apply(CHANGE(GUEST("young", "n3", "13")));
    pass(20000);
    return 0;
}

/* On every node. `via` "": there is no such route. */
static void expect_route(const char *prefix, const char *via)
{
    char text[PREFIX_TEXT];
    for (unsigned node = 0; node < NODES; node++) {
        const struct netstate *s = kernel_fake_state(c.node[node].t.kernel);
        const struct netroute *r = s->routes.v;
        while (r < VEC_END(&s->routes) && strcmp(prefix_format(&r->dst, text), prefix) != 0)
            r++;
        assert_string_equal(r < VEC_END(&s->routes) ? ip_format(&r->via, text) : "", via);
    }
}

static uint64_t full_renders(void)
{
    uint64_t n = 0;
    for (unsigned node = 0; node < NODES; node++) {
        const struct render_counts *counts = &converge_stats(c.node[node].t.agent)->renders;
        for (size_t i = FULL_NONE + 1; i < FULL_REASONS; i++)
            n += counts->applied[i] + counts->previewed[i];
    }
    return n;
}

static void test_routes_follow_their_port_without_a_full_render(void **state)
{
    static const struct {
        const char *change, *via;
    } steps[] = {
        {CHANGE(ROUTES("old", "['172.16.0.0/16','fd00:9::/64']")), "10.1.0.12"},
        {CHANGE(ROUTES("young", "['172.16.5.0/24']")), "10.1.0.12"},
        {CHANGE(SET("port", "old", "'spec':{'address':'10.1.0.22'}")), "10.1.0.22"},
        {CHANGE(SET("port", "old", "'nodes':'n1,n2'")), "10.1.0.22"},
        {CHANGE(SET("port", "old", "'nodes':'n1'")), "10.1.0.22"},
        {CHANGE(SET("port", "old", "'to':'gateway-with-a-long-name'")), "10.1.0.22"},
        {CHANGE(SET("port", "gateway-with-a-long-name", "'spec':{'firewall':'peers'}")),
            "10.1.0.22"},
        {CHANGE(GUEST("plain", "n1", "14")), "10.1.0.22"},
        {CHANGE(SET("overlay", "web", "'spec':{'subnet':['10.1.0.0/23','fd00:7::/64']}")),
            "10.1.0.22"},
        {CHANGE(
             ROUTES("gateway-with-a-long-name", "null") "," ROUTES("young", "['172.16.0.0/16']")),
            "10.1.0.13"},
        {CHANGE("{'op':'delete','kind':'port','name':'young'}"), ""},
        {CHANGE(DOC(
             "port", "new", "n2", "'switch':'db','address':'10.2.0.9','routes':['172.16.0.0/16']")),
            "10.2.0.9"},
        {CHANGE(ROUTES("new", "null")), ""},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(steps); i++) {
        uint64_t before = full_renders();
        apply(steps[i].change);
        expect_route("172.16.0.0/16", steps[i].via);
        if (full_renders() != before)
            fail_msg("a full render for %s", steps[i].change);
    }
}

static void race(const char *of_n2, const char *of_n3)
{
    struct test_call calls[2] = {0};
    c.node[2].cut = true;
    pass(30000); /* until no node waits for the other side */
    test_begin(&c.node[1].t, &calls[0], "change.apply", of_n2);
    test_begin(&c.node[2].t, &calls[1], "change.apply", of_n3);
    pass(3000);
    c.node[2].cut = false;
    pass(60000);
    for (size_t i = 0; i < ARRAY_LEN(calls); i++)
        test_end(&calls[i]);
}

static void expect_loser(const char *reason)
{
    for (unsigned node = 0; node < NODES; node++) {
        const struct value *v = does(node, "object.show", "{'kind':'port','name':'young'}");
        expect_text(v, "status/n3/state", "degraded");
        assert_string_equal(text_at(v, "routes/0/reason"), reason);
    }
}

static void test_the_older_port_keeps_a_prefix_that_two_nodes_set_at_once(void **state)
{
    (void)state;
    race(CHANGE(ROUTES("old", "['172.16.0.0/16']")), CHANGE(ROUTES("young", "['172.16.0.0/16']")));
    expect_route("172.16.0.0/16", "10.1.0.12");
    expect_loser("port old has the same route");
    apply(CHANGE(ROUTES("old", "null")));
    expect_route("172.16.0.0/16", "10.1.0.13");
    expect_text(
        does(0, "object.show", "{'kind':'port','name':'young'}"), "status/n3/state", "active");
}

static void test_a_subnet_displaces_a_concurrent_route(void **state)
{
    (void)state;
    race(CHANGE(SET("overlay", "db", "'spec':{'subnet':'10.2.0.0/23'}")),
        CHANGE(ROUTES("young", "['10.2.1.0/24']")));
    expect_route("10.2.1.0/24", "");
    expect_loser("it overlaps 10.2.0.0/23, the subnet of overlay db");
}

static void test_an_automatic_subnet_avoids_the_routes(void **state)
{
    (void)state;
    apply(CHANGE(SET("cluster", "lab", "'spec':{'subnet_pool':'10.9.0.0/21'}")));
    apply(CHANGE(ROUTES("old", "['10.9.0.0/22','10.9.4.0/23','10.9.7.0/24']")));
    apply(CHANGE(OVERLAY("shop", "'subnet':'auto'")));
    expect_text(does(0, "object.show", "{'kind':'overlay','name':'shop'}"),
        "spec/assigned_subnet/0", "10.9.6.0/24");
}

static void test_an_automatic_subnet_avoids_a_load_balancer(void **state)
{
    (void)state;
    apply(CHANGE(SET("cluster", "lab", "'spec':{'subnet_pool':'10.9.0.0/22'}")));
    apply(CHANGE(SET("router", "acme",
        "'spec':{'forwards':[{'address':'10.9.0.1','tcp':80,'targets':['old']},"
        "{'address':'10.9.1.1','tcp':80,'targets':['old']},"
        "{'address':'10.9.3.1','tcp':80,'targets':['old']}]}")));
    apply(CHANGE(OVERLAY("shop", "'subnet':'auto'")));
    expect_text(does(0, "object.show", "{'kind':'overlay','name':'shop'}"),
        "spec/assigned_subnet/0", "10.9.2.0/24");
}

/* The other network is outside the scope of each change. */
static void test_routes_without_nat_are_unique_in_the_cluster(void **state)
{
#define PUBLIC(address) \
    "'exit':'pub','exit_nodes':['n1'],'host_networks':'allow','nat':false,'address':'" address "'"
    (void)state;
    apply(CHANGE(DOC("switch", "pub", "all", "'uplink':'eth2'")));
    apply(CHANGE(DOC("router", "globex", "all", PUBLIC("198.51.100.2/24")) "," DOC(
        "overlay", "shop", "all", "'underlay':'eth1','router':'globex','subnet':'172.16.1.0/24'")));
    apply(CHANGE(ROUTES("old", "['172.16.0.0/16']")));
    const char *routed = CHANGE(SET("router", "acme", "'spec':{" PUBLIC("198.51.100.1/24") "}"));
    expect_text(refuses(0, "change.apply", routed), "code", "address-taken");
    apply(CHANGE(ROUTES("old", "['172.17.0.0/16']")));
    apply(routed);
    expect_text(refuses(0, "change.apply", CHANGE(ROUTES("young", "['172.16.0.0/16']"))), "code",
        "address-taken");
    expect_text(refuses(0, "change.apply",
                    CHANGE(SET("overlay", "shop", "'spec':{'subnet':'172.17.1.0/24'}"))),
        "code", "address-taken");
}

#define TENANT(f) cmocka_unit_test_setup_teardown(f, open_tenant, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TENANT(test_routes_follow_their_port_without_a_full_render),
        TENANT(test_the_older_port_keeps_a_prefix_that_two_nodes_set_at_once),
        TENANT(test_a_subnet_displaces_a_concurrent_route),
        TENANT(test_an_automatic_subnet_avoids_the_routes),
        TENANT(test_an_automatic_subnet_avoids_a_load_balancer),
        TENANT(test_routes_without_nat_are_unique_in_the_cluster),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
