/* Changes under running guests: the gateway stays, and what cannot stay is a warning. */
#include "agent_cluster.h"

#define SET(kind, name, spec) "{'op':'set','kind':'" kind "','name':'" name "','spec':{" spec "}}"
#define RENAME(kind, name, to) "{'op':'set','kind':'" kind "','name':'" name "','to':'" to "'}"
#define SUBNET(net) SET("overlay", "web", "'subnet':['" net "','fd00:1::/64']")
#define OVERLAY(name, spec) \
    "{'kind':'overlay','name':'" name "','spec':{'underlay':'eth1','router':'acme'," spec "}}"
#define PORT(name, node, on) \
    "{'kind':'port','name':'" name "','nodes':'" node "','spec':{'switch':'" on "'}}"

static const struct value *request(const char *method, const char *docs)
{
    char *params = mem_printf("{'yes':true,'force':true,'docs':[%s]}", docs);
    const struct value *v = does(0, method, params);
    free(params);
    pass(300);
    return v;
}

static const struct value *apply(const char *docs)
{
    return request("change.apply", docs);
}

static void undo(const struct value *result)
{
    does(0, "change.undo", what("{'yes':true,'change':'%s'}", text_at(result, "change")));
    pass(300);
}

static struct netstate *kernel_of(unsigned node)
{
    return kernel_fake_state(c.node[node].t.kernel);
}

static void start_guest(unsigned node, const char *ifname)
{
    ((struct netif *)netstate_link(kernel_of(node), ifname))->carrier = true;
    pass(100);
}

static void attach_guest(unsigned node, const char *ifname, const char *bridge, unsigned mtu)
{
    struct netif l = {.kind = LINK_TAP};
    struct err e;
    snprintf(l.name, sizeof(l.name), "%.15s", ifname);
    netif_set_uint(&l, NA_UP, 1);
    netif_set_uint(&l, NA_MTU, mtu);
    netif_set_name(&l, NA_MASTER, bridge);
    assert_int_equal(
        netstate_apply(kernel_of(node), &(struct kop){.type = KOP_LINK_CREATE, .link = &l}, &e), 0);
    start_guest(node, ifname);
}

static int open_tenant(void **state)
{
    open_cluster(state);
    apply("{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
          "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}},"
          "{'kind':'router','name':'acme'},{'kind':'router','name':'globex'}");
    apply(OVERLAY("web", "'subnet':['10.3.1.0/24','fd00:1::/64']"));
    apply(OVERLAY("db", "'subnet':'10.4.0.4/30'"));
    apply(PORT("a", "n1", "web") "," PORT("idle", "n1", "web") "," PORT("b", "n2", "web"));
    ((struct netif *)netstate_link(kernel_of(0), "idle"))->carrier = false;
    start_guest(0, "a");
    start_guest(1, "b");
    return 0;
}

static void expect_gateway(const char *overlay, const char *address)
{
    const struct ip ip = netstate_address(kernel_of(2), overlay);
    assert_string_equal(ip_format(&ip, (char[IP_TEXT]){0}), address);
}

static void test_the_gateway_stays_while_the_subnet_has_it(void **state)
{
    (void)state;
    undo(apply(SUBNET("10.3.0.0/23")));
    expect_gateway("web", "10.3.1.1");
    apply(SUBNET("10.3.0.0/23"));
    expect_gateway("web", "10.3.1.1");
    apply(OVERLAY("web", "'subnet':'10.3.0.0/22'"));
    expect_gateway("web", "10.3.1.1");
    expect_text(apply(OVERLAY("web", "'subnet':'10.3.0.0/22'")), "docs/0/action", "none");
    const struct value *moved = apply(SUBNET("10.3.2.0/24"));
    expect_gateway("web", "10.3.2.1");
    undo(moved);
    expect_gateway("web", "10.3.1.1");
    apply(SUBNET("10.9.0.0/23"));
    undo(apply(SUBNET("10.9.1.0/24")));
    expect_gateway("web", "10.9.0.1");
}

static void test_an_export_has_the_gateway_and_no_port_gets_it(void **state)
{
    (void)state;
    struct buf json = BUF_INIT;
    apply(SET("overlay", "db", "'subnet':'10.4.0.0/29'"));
    value_to_json(does(0, "history.export", NULL), 0, &json);
    apply("{'op':'delete','kind':'overlay','name':'db'}");
    pass(10000);
    does(0, "change.apply", buf_cstr(&json));
    buf_done(&json);
    expect_gateway("db", "10.4.0.5");
    for (unsigned i = 0; i < 5; i++)
        apply(what(PORT("p%u", "n1", "db"), i));
    expect_text(refuses(0, "change.apply", APPLY(PORT("p5", "n1", "db"))), "code", "limit");
    expect_text(refuses(0, "change.apply", APPLY(SET("port", "p0", "'address':'10.4.0.5'"))), "why",
        "it is the address of the gateway in overlay db");
}

static void test_older_nodes_move_the_gateway_with_a_warning(void **state)
{
    (void)state;
    suspend_leases();
    const struct value *e = refuses(0, "change.apply", APPLY(SUBNET("10.3.0.0/23")));
    expect_text(e, "code", "confirm-needed");
    expect_text(e, "why", "the gateway of overlay web moves from 10.3.1.1 to 10.3.0.1");
    suspend_leases();
    apply(SUBNET("10.3.0.0/23"));
    expect_gateway("web", "10.3.0.1");
}

/* "SETTING: GUESTS" of each warning, with "*" if it says that DHCP or SLAAC delivers the change. */
static void expect_stale(const char *docs, const char *expected)
{
    static const char head[] = "running guests keep their old ";
    const struct value *plan = request("change.plan", docs), *all = value_get(plan, "warnings");
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < all->n; i++)
        if (strncmp(text_at(all->v[i], "what"), head, strlen(head)) == 0)
            buf_printf(&b, "%s%s%s", b.n ? "; " : "", text_at(all->v[i], "what") + strlen(head),
                strstr(text_at(all->v[i], "fix"), "follow") ? "*" : "");
    assert_string_equal(buf_cstr(&b), expected);
    assert_null(at(plan, "nodes/0/stale_guests"));
    buf_done(&b);
}

static void test_each_setting_names_its_guests(void **state)
{
#define ALL "n1/a, n2/b, web7 (n3/tap7)*"
    static const char *const cases[][2] = {
        {SET("overlay", "web", "'mtu':1300"), "MTU: " ALL},
        {SET("nic", "eth1", "'mtu':1400"), "MTU: " ALL},
        {SET("port", "a", "'mtu':1300"), "MTU: n1/a"},
        {SET("port", "b", "'address':'10.3.1.9'"), "IPv4 address: n2/b*"},
        {SET("port", "a", "'guest_mac':'02:00:00:00:00:09'"),
            "IPv6 address: n1/a*; MAC address: n1/a"},
        {SET("port", "a", "'switch':'db'"), "network configuration: n1/a*"},
        {"{'op':'delete','kind':'port','name':'a'},"
         "{'op':'create','kind':'port','name':'a','nodes':'n1','spec':{'switch':'db'}}",
            "network configuration: n1/a*; MAC address: n1/a"},
        {SET("overlay", "web", "'router':'globex'"), "network configuration: " ALL},
        {SUBNET("10.3.0.0/23"), "netmask: " ALL},
        {SUBNET("10.7.0.0/24"), "IPv4 address: n1/a, n2/b*; gateway: " ALL},
        {SET("overlay", "web", "'subnet':['10.3.1.0/24','fd00:2::/64']"), "IPv6 address: " ALL},
        {SET("router", "acme", "'dns':'10.3.1.53'"), "name server: " ALL},
        {RENAME("port", "b", "c"), "DNS name: n2/b*"},
        {RENAME("router", "acme", "ajax"), "DNS name: " ALL},
        {SET("router", "acme", "'dns':'203.0.113.53'"), ""},
        {SET("port", "idle", "'address':'10.3.1.9'"), ""},
        {SET("port", "a", "'owner':'x'"), ""},
        {SET("overlay", "db", "'mtu':1300"), ""},
        {SET("nic", "eth1", "'mtu':9000"), ""},
        {RENAME("overlay", "web", "shop"), ""},
    };
    (void)state;
    attach_guest(2, "tap7", "web", 1450);
    for (size_t i = 0; i < ARRAY_LEN(cases); i++)
        expect_stale(cases[i][0], cases[i][1]);
    const struct value *v = does(
        0, "change.apply", APPLY(SET("port", "b", "'address':'10.3.1.9'")));
    expect_text(v, "warnings/0/detail", "advisory");
}

static void test_the_list_is_bounded(void **state)
{
    (void)state;
    apply("{'kind':'switch','name':'lan','nodes':'all'}");
    for (unsigned i = 0; i < 45; i++)
        attach_guest(i / 15, what("t%x", i % 15), "lan", 1500);
    expect_stale(SET("switch", "lan", "'mtu':1400"),
        "MTU: n1/t0, n1/t1, n1/t2, n1/t3, n1/t4, n1/t5, n1/t6, n1/t7, n1/t8, n1/t9, n1/ta, n1/tb "
        "and 33 more");
}

static void test_the_ports_of_an_unreachable_node_are_named(void **state)
{
    (void)state;
    c.node[1].cut = true;
    pass(30000);
    expect_stale(SET("router", "acme", "'dns':'10.3.1.53'"), "name server: n1/a, n2/b*");
}

#define TENANT(f) cmocka_unit_test_setup_teardown(f, open_tenant, close_all)

int main(void)
{
    const struct CMUnitTest tests[] = {
        TENANT(test_the_gateway_stays_while_the_subnet_has_it),
        TENANT(test_an_export_has_the_gateway_and_no_port_gets_it),
        TENANT(test_older_nodes_move_the_gateway_with_a_warning),
        TENANT(test_each_setting_names_its_guests),
        TENANT(test_the_list_is_bounded),
        TENANT(test_the_ports_of_an_unreachable_node_are_named),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
