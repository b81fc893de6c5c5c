/* exit_forwards_test.c: forwards stay with their guests, and changes tell what they expose. */
#include "intent/ledger/reserve.h"

#include "agent/converge/converge.h"
#include "agent/state.h"
#include "agent/status/peer_status.h"
#include "agent_cluster.h"
#include "intent/kinds/guest_port.h"
#include "netcfg/nftables/part_exit.h"

#define PORT(name, node, spec) \
    "{'kind':'port','name':'" name "','nodes':'" node "','spec':{'switch':'web'" spec "}}"
#define SET(kind, name, rest) "{'op':'set','kind':'" kind "','name':'" name "'," rest "}"
#define DELETE(name) "{'op':'delete','kind':'port','name':'" name "'}"
#define FORWARDS(list) SET("router", "acme", "'spec':{'forwards':[" list "]}")

static char warnings[4096];

static void change(const char *options, const char *docs)
{
    struct buf json = BUF_INIT;
    char *params = mem_printf("{%s'docs':[%s]}", options, docs);
    value_to_json(value_get(does(0, "change.apply", params), "warnings"), 0, &json);
    snprintf(warnings, sizeof(warnings), "%s", buf_cstr(&json));
    buf_done(&json);
    free(params);
    pass(300);
}

static void apply(const char *docs)
{
    change("", docs);
}

static void expect_warning(const char *text)
{
    if (!strstr(warnings, text))
        fail_msg("no \"%s\" in %s", text, warnings);
}

static const struct object *object(enum kind kind, const char *name)
{
    return intent_find(c.node[0].t.agent->intent, kind, name, NULL, NULL);
}

static const char *address_of(const char *port)
{
    static char text[IP_TEXT];
    struct ip ip;
    assert_true(port_ipv4(object(KIND_PORT, port), &ip));
    return ip_format(&ip, text);
}

/* Where a node's kernel sends an outside port; "": nowhere. */
static const char *target_on(unsigned node, uint32_t port)
{
    static char text[IP_TEXT];
    const struct netstate *s = converge_last_actual(c.node[node].t.agent);
    for (const struct netelement *e = s->elements.v; e < VEC_END(&s->elements); e++) {
        if (e->part != PART_EXIT || (e->set != EXIT_PORTS && e->set != EXIT_PORTS + 1) ||
            element_field(e, 3).number != port)
            continue;
        const struct datum to = element_data(e, 0);
        return ip_format(&to.ip, text);
    }
    return "";
}

static int open_tenant(void **state)
{
    open_cluster(state);
    change("'yes':true,", "{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
                          "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
                          "{'kind':'router','name':'acme','spec':{'exit':'host'}}");
    apply("{'kind':'overlay','name':'web','spec':{'underlay':'eth1','router':'acme',"
          "'subnet':['10.1.0.0/27','fd00:1::/64']}}");
    return 0;
}

static void test_a_named_forward_follows_its_port(void **state)
{
    (void)state;
    apply(FORWARDS("{'tcp':80,'udp':80,'to':'www:8080'},{'tcp':81,'to':'db'},"
                   "{'tcp':86,'to':'www','family':'ipv6'}"));
    expect_warning("lead to no port");
    assert_string_equal(target_on(0, 80), "");
    apply(PORT("www", "n1", ",'guest_mac':'02:00:00:00:00:01'") "," PORT("db", "n1", ""));
    assert_string_equal(target_on(0, 80), address_of("www"));
    assert_string_equal(target_on(0, 86), "fd00:1::ff:fe00:1");

    change("'yes':true,", SET("port", "www", "'to':'shop'") "," SET("port", "db", "'to':'sql'"));
    assert_null(strstr(warnings, "forwards"));
    apply(PORT("www", "n1", ""));
    assert_string_equal(target_on(0, 80), address_of("shop"));
    assert_string_equal(target_on(0, 81), address_of("sql"));

    change("'yes':true,", SET("overlay", "web", "'spec':{'subnet':'10.2.0.0/24'}"));
    assert_string_equal(target_on(0, 80), address_of("shop"));
    change("'yes':true,", SET("port", "shop", "'nodes':'n2','spec':{'address':'10.2.0.9'}"));
    assert_string_equal(target_on(0, 80), "");
    assert_string_equal(target_on(1, 80), "10.2.0.9");

    apply(DELETE("shop"));
    expect_warning("TCP port 80 of acme (to shop:8080)");
    apply(PORT("next", "n2", ",'address':'10.2.0.9'"));
    assert_string_equal(target_on(1, 80), "");
}

static void test_a_namesake_gets_no_forward(void **state)
{
    (void)state;
    apply("{'kind':'router','name':'bob'},{'kind':'overlay','name':'other','spec':"
          "{'underlay':'eth1','router':'bob','subnet':'10.1.0.0/27'}}");
    apply("{'kind':'port','name':'www','nodes':'n3','spec':{'switch':'other'}}");
    apply(PORT("www", "n2", ",'address':'10.1.0.2'") "," FORWARDS("{'tcp':80,'to':'www'}"));
    apply(PORT("www", "n1", ""));
    assert_string_equal(target_on(0, 80), "");
    assert_string_equal(target_on(1, 80), "10.1.0.2");
    assert_string_equal(target_on(2, 80), "");
}

static void test_a_forwarded_address_is_only_given_on_request(void **state)
{
    enum { OTHER_ADDRESSES = 28 };
    (void)state;
    apply(PORT("www", "n1", ",'address':'10.1.0.2'") "," FORWARDS("{'tcp':80,'to':'10.1.0.2'}"));
    assert_null(strstr(warnings, "forwards"));
    apply(DELETE("www"));
    expect_warning("lead to no port");
    for (int i = 0; i < OTHER_ADDRESSES; i++) {
        apply(what(PORT("p%d", "n1", ""), i));
        assert_string_not_equal(address_of(what("p%d", i)), "10.1.0.2");
    }
    expect_text(refuses(0, "change.apply", "{'docs':[" PORT("db", "n1", "") "]}"), "why",
        "10.1.0.2 has no port, but router acme forwards TCP port 80 to it");
    apply(PORT("db", "n1", ",'address':'10.1.0.2'"));
    expect_warning("TCP port 80 of acme to port db");
}

static void test_a_forward_to_an_unused_address_warns(void **state)
{
    (void)state;
    apply(FORWARDS("{'tcp':80,'to':'10.1.0.9'}"));
    expect_warning("lead to no port: TCP port 80 of acme (to 10.1.0.9)");
    apply(SET("router", "acme", "'spec':{'dns':'203.0.113.9'}"));
    assert_null(strstr(warnings, "forwards"));
}

#define RULES(list) SET("firewall", "fw", "'spec':{'in':[" list "]}")
#define DROPPED "a firewall drops forwards: TCP port 2222 of acme (to www:22)\""

/* The node that takes the changes has the port, or not: their scopes differ. */
static void check_dropped_forwards(const char *port)
{
    static const char *const closed[] = {RULES("{'tcp':2222}"), RULES("{'udp':22}"),
        RULES("{'tcp':22,'from':'web'}"), RULES("{'from':'10.1.0.8/29'}"),
        RULES("{'tcp':22,'from':'2001:db8::/32'}")};
    static const char *const open[] = {RULES("{'tcp':'20-30'}"), RULES("{'from':'10.1.0.0/16'}"),
        RULES("{'tcp':22,'from':['web','203.0.113.9']}"), RULES("{'tcp':'any'}"),
        RULES("{'udp':53},{'tcp':22}")};
    apply("{'kind':'firewall','name':'fw','spec':{'in':[{'tcp':80}]}}");
    apply(port);
    apply(FORWARDS("{'tcp':2222,'to':'www:22'},{'tcp':80,'to':'www'}"));
    expect_warning(DROPPED);
    apply(FORWARDS("{'tcp':2222,'to':'www:22'}"));
    assert_null(strstr(warnings, "drops"));
    for (size_t i = 0; i < ARRAY_LEN(open); i++) {
        change("'yes':true,", open[i]);
        assert_null(strstr(warnings, "drops"));
        change("'yes':true,", closed[i]);
        expect_warning(DROPPED);
    }
    change("'yes':true,", SET("port", "www", "'spec':{'firewall':null}"));
    assert_null(strstr(warnings, "drops"));
    change("'yes':true,", SET("overlay", "web", "'spec':{'firewall':'fw'}"));
    expect_warning(DROPPED);
}

static void test_a_dropped_forward_warns(void **state)
{
    (void)state;
    check_dropped_forwards(PORT("www", "n1", ",'firewall':'fw'"));
}

static void test_a_dropped_forward_of_another_node_warns(void **state)
{
    (void)state;
    check_dropped_forwards(PORT("www", "n2", ",'firewall':'fw'"));
}

static void test_contradictory_families_are_refused(void **state)
{
    (void)state;
    expect_text(refuses(0, "change.apply",
                    "{'docs':[" FORWARDS("{'tcp':80,'to':'10.1.0.2','family':'ipv6'}") "]}"),
        "code", "field-conflict");
}

static void listens_on_443(void *ctx, host_listener_fn fn, void *fn_ctx)
{
    (void)ctx;
    fn(fn_ctx, &(struct host_listener){.ip.family = 4, .port = 443});
}

static bool is_reported(unsigned node)
{
    struct buf json = BUF_INIT;
    value_to_json(does(node, "doctor", "{}"), 0, &json);
    bool is = strstr(buf_cstr(&json), "listens: TCP 0.0.0.0:443") != NULL;
    buf_done(&json);
    return is;
}

static void test_a_service_of_the_host_is_noticed(void **state)
{
    (void)state;
    c.node[1].t.host.listeners = c.node[2].t.host.listeners = listens_on_443;
    apply(FORWARDS("{'tcp':443,'to':'www'}"));
    apply(PORT("www", "n2", ""));
    expect_warning("n2 listens: TCP 0.0.0.0:443");
    assert_true(is_reported(1) && !is_reported(2));
#define STANDBY SET("router", "acme", "'spec':{'exit_nodes':['n1','n3']}")
    expect_text(refuses(0, "change.apply", "{'docs':[" STANDBY "]}"), "code", "confirm-needed");
    change("'yes':true,", STANDBY);
    expect_warning("n3 listens");
    pass(60000);
    assert_true(!is_reported(0) && !is_reported(1) && is_reported(2));
    c.node[0].t.host.listeners = listens_on_443;
    c.node[2].t.host.listeners = NULL;
    pass(11000);
    assert_true(is_reported(0) && !is_reported(2));
}

static void test_a_range_warns_only_of_the_services_that_it_adds(void **state)
{
    (void)state;
    c.node[1].t.host.listeners = listens_on_443;
    apply(PORT("www", "n2", "") "," FORWARDS("{'tcp':'400-442','udp':'400-500','to':'www'}"));
    assert_null(strstr(warnings, "listens"));
#define WIDER FORWARDS("{'tcp':'400-500','to':'www'}")
    expect_text(refuses(0, "change.apply", "{'docs':[" WIDER "]}"), "code", "confirm-needed");
    change("'yes':true,", WIDER);
    expect_warning("n2 listens: TCP 0.0.0.0:443");
    apply(FORWARDS("{'tcp':'443-600','to':'www'}"));
    assert_null(strstr(warnings, "listens"));
    assert_true(is_reported(1));
    apply(FORWARDS("{'tcp':'444-600','to':'www'}"));
    assert_false(is_reported(1));
}

static size_t elements_on(unsigned node)
{
    return converge_last_actual(c.node[node].t.agent)->elements.n;
}

static void test_a_range_costs_as_much_as_one_port(void **state)
{
    (void)state;
    apply(PORT("www", "n1", "") "," FORWARDS("{'udp':'10000-10000','to':'www'}"));
    const struct value *entry = value_get(object(KIND_ROUTER, "acme")->spec, "forwards")->v[0];
    assert_int_equal(value_get_int(entry, "udp", 0), 10000);
    size_t of_one = elements_on(0);
    apply(FORWARDS("{'udp':'10000-50000','to':'www'}"));
    assert_string_equal(target_on(0, 10000), "");
    assert_int_equal(elements_on(0), of_one);
}

static void expect_refusal(const char *docs, const char *text)
{
    char *params = mem_printf("{'yes':true,'docs':[%s]}", docs);
    struct buf json = BUF_INIT;
    value_to_json(refuses(0, "change.apply", params), 0, &json);
    if (!strstr(buf_cstr(&json), text))
        fail_msg("no \"%s\" in %s", text, buf_cstr(&json));
    buf_done(&json);
    free(params);
}

#define BOB(list) "{'kind':'router','name':'bob','spec':{'exit':'host','forwards':[" list "]}}"

/* The rules run on a tenant's scope, which has neither the other router nor the other overlay. */
static void test_a_range_takes_no_port_of_another_tenant(void **state)
{
    (void)state;
    apply(BOB("") "," FORWARDS("{'udp':'10000-20000','to':'www'},{'udp':30000,'to':'www'}"));
    expect_refusal(BOB("{'udp':15000,'to':'db'}"), "UDP port 15000 of the hosts is taken");
    expect_refusal(BOB("{'udp':'19000-21000','to':'db'}"), "UDP port 19000 of the hosts is taken");
    expect_refusal(BOB("{'udp':'20001-40000','to':'db'}"), "UDP port 30000 of the hosts is taken");
    expect_refusal(BOB("{'udp':'4000-5000','to':'db'}"), "UDP port 4789 of the hosts is taken");
    expect_refusal("{'kind':'overlay','name':'lan','spec':{'underlay':'eth1','port':15000}}",
        "UDP port 15000 of the hosts is taken");
    apply(BOB("{'udp':'20001-29999','tcp':'10000-20000','to':'db'}"));
}

/* The kernel would refuse the whole transaction for two ranges that overlap. */
static void test_of_two_concurrent_ranges_one_is_rendered(void **state)
{
    (void)state;
    apply(BOB("") "," PORT("www", "n1", ""));
    apply("{'kind':'overlay','name':'other','spec':{'underlay':'eth1','router':'bob'}},"
          "{'kind':'port','name':'db','nodes':'n1','spec':{'switch':'other'}}");
    c.node[2].cut = true;
    pass(60000);
    apply(FORWARDS("{'udp':'10000-20000','to':'www'}"));
    does(2, "change.apply", "{'yes':true,'docs':[" BOB("{'udp':'20000-30000','to':'db'}") "]}");
    c.node[2].cut = false;
    pass(60000);
    assert_int_equal(value_get(does(0, "conflicts.list", NULL), "collisions")->n, 1);
    const struct netstate *s = converge_last_actual(c.node[0].t.agent);
    size_t ranges = 0;
    for (const struct netelement *e = s->elements.v; e < VEC_END(&s->elements); e++)
        ranges += e->part == PART_EXIT && e->set == EXIT_PUBLISHED_RANGES;
    assert_int_equal(ranges, 1);
}

static void test_a_plan_names_only_the_ports_that_change(void **state)
{
    struct buf json = BUF_INIT;
    (void)state;
    apply(PORT("www", "n1", "") "," FORWARDS("{'udp':'10000-20000','to':'www'}"));
    value_to_json(
        does(0, "change.plan", "{'docs':[" FORWARDS("{'udp':'9000-15000','to':'www'}") "]}"), 0,
        &json);
    assert_non_null(strstr(buf_cstr(&json), "Stop forwarding UDP 15001-20000 of the host"));
    assert_non_null(strstr(buf_cstr(&json), "Forward UDP 9000-9999 of the host"));
    assert_null(strstr(buf_cstr(&json), "UDP 10000"));
    buf_done(&json);
}

static void test_a_later_overlay_warns_of_a_target_that_it_reserves(void **state)
{
    (void)state;
    apply(FORWARDS(
        "{'tcp':80,'to':'10.2.0.1'},{'tcp':81,'to':'10.2.0.255'},{'tcp':82,'to':'fd00:1::'}"));
    expect_warning("leads to fd00:1::, which no guest can have");
    apply("{'kind':'overlay','name':'db','spec':{'underlay':'eth1','router':'acme',"
          "'subnet':'10.2.0.0/24'}}");
    expect_warning("no guest can have: TCP port 80 of acme (to 10.2.0.1)");
    expect_warning("TCP port 81 of acme (to 10.2.0.255)");
}

#define ROUTER(name, spec) "{'kind':'router','name':'" name "','spec':{" spec "}}"

static const char *access_of(const char *router)
{
    const char *text = value_get_text(object(KIND_ROUTER, router)->spec, "host_networks");
    return text ? text : "unset";
}

/* As at a boot, where they appear one after the other. */
static void test_each_new_address_is_published_at_once(void **state)
{
    (void)state;
    for (unsigned i = 1; i <= 3; i++) {
        struct buf json = BUF_INIT;
        change("'yes':true,",
            what(SET("nic", "eth2", "'node':'n1','spec':{'address':'10.7%u.0.1/24'}"), i));
        pass(1700);
        value_to_json(value_get(object(KIND_NODE, "n1")->spec, "host_subnets"), 0, &json);
        assert_non_null(strstr(buf_cstr(&json), what("10.7%u.0.0/24", i)));
        buf_done(&json);
    }
}

static void test_a_new_router_blocks_the_host_networks(void **state)
{
    (void)state;
    assert_string_equal(access_of("acme"), "block");
    apply(ROUTER("acme", "'exit':'host'"));
    assert_string_equal(access_of("acme"), "block");
    apply(SET("router", "acme", "'spec':{'host_networks':'allow'}"));
    apply(ROUTER("acme", "'exit':'host'"));
    assert_string_equal(access_of("acme"), "allow");
    apply(SET("router", "acme", "'spec':{'host_networks':null}"));
    assert_string_equal(access_of("acme"), "block");
}

static void hear_level(int level)
{
    struct value *v = value_map();
    struct buf b = BUF_INIT;
    value_set_int(v, "level", level);
    value_to_msgpack(v, &b);
    agent_fact_heard(c.node[0].t.agent,
        &(struct gossip_action){.member = c.node[1].t.agent->identity.self, .bytes = b});
    value_free(v);
    buf_done(&b);
}

static bool doctor_says(const char *text)
{
    struct buf json = BUF_INIT;
    value_to_json(does(0, "doctor", "{}"), 0, &json);
    bool says = strstr(buf_cstr(&json), text) != NULL;
    buf_done(&json);
    return says;
}

static void test_a_router_without_the_field_stays_open(void **state)
{
    (void)state;
    hear_level(LEVEL_0_3);
    apply(ROUTER("old", "'exit':'host'") "," ROUTER("inner", ""));
    hear_level(LEVEL_0_6);
    apply(ROUTER("old", "'exit':'host','dns':'203.0.113.9'"));
    apply(SET("router", "old", "'spec':{'dns':null}"));
    assert_string_equal(access_of("old"), "unset");
    assert_true(doctor_says("karctl router set old --host-networks block"));
    assert_false(doctor_says("router set inner"));

    apply(SET("router", "old", "'spec':{'host_networks':'block'}"));
    assert_false(doctor_says("router set old"));
    const struct value *last = does(0, "history.list", "{'limit':1,'kind':'router'}");
    does(0, "change.undo", what("{'yes':true,'change':'%s'}", text_at(last, "changes/0/change")));
    assert_string_equal(access_of("old"), "unset");

    assert_string_equal(access_of("inner"), "unset");
    apply(SET("router", "inner", "'spec':{'exit':'host'}"));
    assert_string_equal(access_of("inner"), "block");
}

/* --- load balancers --- */

#define INSIDE(address, targets) "{'address':'" address "','tcp':80,'targets':[" targets "]}"

static const char *targets_of(unsigned node, size_t index)
{
    static char text[256];
    struct buf json = BUF_INIT;
    const struct object *o = intent_find(
        c.node[node].t.agent->intent, KIND_ROUTER, "acme", NULL, NULL);
    value_to_json(value_get(value_get(o->spec, "forwards")->v[index], "targets"), 0, &json);
    snprintf(text, sizeof(text), "%s", buf_cstr(&json));
    buf_done(&json);
    return text;
}

/* The node whose reserve has the address; -1: none. With family 0, any of `node` is returned. */
static int reserve_with(struct ip *ip, int node)
{
    const struct ledger *l = c.node[0].t.agent->ledger;
    struct port_claim x;
    for (const void *i = NULL; ledger_each_reserved(l, &object(KIND_OVERLAY, "web")->id, &i, &x);)
        for (int n = 0; n < 3; n++)
            if (ID_EQ(&x.node, &c.node[n].t.agent->identity.self) &&
                (ip->family ? ip_cmp(ip, &x.ip) == 0 : n == node)) {
                *ip = x.ip;
                return n;
            }
    return -1;
}

static void test_no_port_gets_the_address_of_a_balancer(void **state)
{
    enum { OTHER_ADDRESSES = 28 };
    struct ip ip = {0};
    char text[IP_TEXT];
    (void)state;
    pass(2000);
    assert_int_equal(reserve_with(&ip, 1), 1);
    ip_format(&ip, text);
    apply(what(FORWARDS(INSIDE("%s", "'a'") "," INSIDE("fd00:1::ff:fe00:1", "'a'")), text));
    pass(2000);
    assert_int_equal(reserve_with(&ip, 0), -1);
    expect_refusal(what(PORT("a", "n1", ",'address':'%s'"), text), "load balancer of router acme");
    expect_refusal(what(PORT("a", "n2", ",'address':'%s'"), text), "load balancer of router acme");
    expect_refusal(what(PORT("a", "n2", ",'shared':'%s'"), text), "load balancer of router acme");
    expect_refusal(PORT("a", "n2", ",'guest_mac':'02:00:00:00:00:01'"), "fd00:1::ff:fe00:1");
    for (int i = 0; i < OTHER_ADDRESSES; i++) {
        apply(what(PORT("p%d", "n1", ",'assigned_address':'%s'"), i, text));
        assert_string_not_equal(address_of(what("p%d", i)), text);
    }
    expect_refusal(PORT("a", "n1", ""), "no address is left");
    expect_refusal(
        what(FORWARDS(INSIDE("%s", "'a'")), address_of("p0")), "an address of port n1/p0");
}

static void test_one_change_creates_a_balancer_and_its_network(void **state)
{
    (void)state;
    apply("{'kind':'router','name':'bob','spec':{'forwards':[" INSIDE("10.2.0.2", "'a'") "," INSIDE(
        "10.2.0.3", "'a'") "," INSIDE("10.2.0.4", "'a'") "," INSIDE("10.2.0.6",
        "'a'") "]}},"
               "{'kind':'overlay','name':'db','spec':{'underlay':'eth1','router':'bob',"
               "'subnet':'10.2.0.0/"
               "29'}},{'kind':'port','name':'a','nodes':'n1','spec':{'switch':'db'}}");
    assert_string_equal(address_of("a"), "10.2.0.5");
}

static void test_a_balancer_takes_no_address_of_an_unreachable_node(void **state)
{
    struct ip ip = {0};
    (void)state;
    pass(2000);
    assert_int_equal(reserve_with(&ip, 2), 2);
    c.node[2].cut = true;
    pass(60000);
    expect_refusal(
        what(FORWARDS(INSIDE("%s", "'a'")), ip_format(&ip, (char[IP_TEXT]){0})), "n3 has reserved");
}

static void test_a_concurrent_port_with_the_address_is_reported(void **state)
{
    (void)state;
    c.node[2].cut = true;
    pass(60000);
    apply(PORT("a", "n1", ",'address':'10.1.0.2'"));
    does(2, "change.apply", "{'yes':true,'docs':[" FORWARDS(INSIDE("10.1.0.2", "'b'")) "]}");
    c.node[2].cut = false;
    pass(60000);
    assert_int_equal(value_get(does(0, "conflicts.list", NULL), "collisions")->n, 1);
}

/* Configuration management applies the same file again and again. */
static void test_each_spelling_is_the_same_balancer(void **state)
{
    static const char *const spellings[] = {
        "{'tcp':80,'to':['a','b:81']}", "'80/tcp,to=a,b:81'", "'tcp=http,targets=a,targets=b:81'"};
    (void)state;
    apply(FORWARDS("{'tcp':80,'targets':['a','b:81']}"));
    for (size_t i = 0; i < ARRAY_LEN(spellings); i++) {
        const char *params = what("{'docs':[" FORWARDS("%s") "]}", spellings[i]);
        assert_true(value_is(value_get(does(0, "change.apply", params), "change"), VALUE_NULL));
    }
}

static void test_targets_follow_their_ports(void **state)
{
    (void)state;
    apply(PORT("a", "n1", "") "," PORT("b", "n2", "") "," FORWARDS(
        "{'tcp':80,'udp':81,'to':['a:8080','b','a','10.1.0.9','gone']}"));
    expect_warning("TCP port 80 of acme (to 10.1.0.9)");
    change("'yes':true,", SET("port", "a", "'to':'b'") "," SET("port", "b", "'to':'a'"));
    assert_string_equal(targets_of(0, 0), "[\"b:8080\",\"a\",\"b\",\"10.1.0.9\",\"gone\"]");
    change("'yes':true,", SET("port", "a", "'to':'c'"));
    assert_non_null(strstr(targets_of(0, 0), "\"c\""));
    assert_null(strstr(warnings, "forwards"));
}

static void test_a_target_that_admits_no_client_warns(void **state)
{
    (void)state;
    apply("{'kind':'firewall','name':'fw','spec':{'in':[{'tcp':80,'from':'web'}]}}");
    apply(PORT("a", "n2", ",'firewall':'fw'") "," FORWARDS(INSIDE("10.9.0.1", "'a'")));
    assert_null(strstr(warnings, "drops"));
    apply(FORWARDS(INSIDE("10.9.0.1", "'a','a:81'")));
    expect_warning("drops forwards: TCP port 80 at 10.9.0.1 of acme (to a:81)\"");
    change("'yes':true,", RULES("{'tcp':80,'from':'none'}"));
    expect_warning("drops forwards: TCP port 80 at 10.9.0.1 of acme (to a)\"");
    change("'yes':true,", RULES("{'tcp':80,'from':'web'}"));
    apply(FORWARDS("{'tcp':80,'targets':['a']}"));
    expect_warning("drops forwards: TCP port 80 of acme (to a)\"");
}

static void test_a_balancer_takes_a_port_of_the_hosts(void **state)
{
    (void)state;
    c.node[1].t.host.listeners = c.node[2].t.host.listeners = listens_on_443;
    apply(PORT("a", "n2", "") "," FORWARDS("{'address':'10.9.0.1','tcp':443,'targets':['a']}"));
    assert_false(is_reported(1));
    change("'yes':true,", FORWARDS("{'tcp':443,'udp':5000,'targets':['a']}"));
    expect_warning("n2 listens: TCP 0.0.0.0:443");
    assert_true(is_reported(1) && !is_reported(2));
    apply(BOB(""));
    expect_refusal(BOB("{'tcp':443,'to':'db'}"), "TCP port 443 of the hosts is taken");
    expect_refusal(BOB("{'tcp':443,'targets':'db'}"), "TCP port 443 of the hosts is taken");
    expect_refusal(BOB("{'udp':4789,'targets':'db'}"), "UDP port 4789 of the hosts is taken");
}

static bool conntrack_fails;

static int edit_connections(struct kernel *k, const struct connection_visitor *f, struct err *e)
{
    (void)k, (void)f;
    return conntrack_fails ? err_set(e, ERR_KERNEL, "cannot list", "no netlink interface", NULL)
                           : 0;
}

static void test_connections_that_outlive_a_change_degrade_their_network(void **state)
{
    static struct kernel_ops ops;
    struct kernel *k = c.node[0].t.agent->kernel;
    (void)state;
    ops = *k->ops;
    ops.edit_connections = edit_connections;
    k->ops = &ops;
    conntrack_fails = true;
    apply(PORT("db", "n1", ""));
    apply(FORWARDS("{'tcp':5432,'to':'db'}"));
    const char *shown = "{'kind':'overlay','name':'web'}";
    expect_text(does(1, "object.show", shown), "status/n1/state", "degraded");
    conntrack_fails = false;
    pass(11000);
    expect_text(does(1, "object.show", shown), "status/n1/state", "active");
}

#define TENANT(f) cmocka_unit_test_setup_teardown(f, open_tenant, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TENANT(test_a_named_forward_follows_its_port),
        TENANT(test_a_namesake_gets_no_forward),
        TENANT(test_a_forwarded_address_is_only_given_on_request),
        TENANT(test_a_forward_to_an_unused_address_warns),
        TENANT(test_a_dropped_forward_warns),
        TENANT(test_a_dropped_forward_of_another_node_warns),
        TENANT(test_contradictory_families_are_refused),
        TENANT(test_a_service_of_the_host_is_noticed),
        TENANT(test_a_range_warns_only_of_the_services_that_it_adds),
        TENANT(test_a_range_costs_as_much_as_one_port),
        TENANT(test_a_range_takes_no_port_of_another_tenant),
        TENANT(test_of_two_concurrent_ranges_one_is_rendered),
        TENANT(test_a_plan_names_only_the_ports_that_change),
        TENANT(test_a_later_overlay_warns_of_a_target_that_it_reserves),
        TENANT(test_each_new_address_is_published_at_once),
        TENANT(test_a_new_router_blocks_the_host_networks),
        TENANT(test_a_router_without_the_field_stays_open),
        TENANT(test_no_port_gets_the_address_of_a_balancer),
        TENANT(test_one_change_creates_a_balancer_and_its_network),
        TENANT(test_a_balancer_takes_no_address_of_an_unreachable_node),
        TENANT(test_a_concurrent_port_with_the_address_is_reported),
        TENANT(test_each_spelling_is_the_same_balancer),
        TENANT(test_targets_follow_their_ports),
        TENANT(test_a_target_that_admits_no_client_warns),
        TENANT(test_a_balancer_takes_a_port_of_the_hosts),
        TENANT(test_connections_that_outlive_a_change_degrade_their_network),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
