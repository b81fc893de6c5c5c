/* effects_test.c: plans and drift of a tenant speak of the user's objects. */
#include "agent_cluster.h"
#include "intent/ifname.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/link_title.h"

#define DOCS(docs) "{'yes':true,'docs':[" docs "]}"
#define ROUTER(spec) "{'kind':'router','name':'red','spec':{" spec "}}"
#define FORWARD "'exit':'host','forwards':[{'tcp':2222,'to':'web1:22'}]"
#define NET                                                                                       \
    "{'kind':'overlay','name':'net','spec':{'underlay':'eth1','router':'red','subnet':'10.1.0.0/" \
    "24'}}"
#define WWW(spec) "{'kind':'firewall','name':'www','spec':{" spec "}}"
#define PORT(name, spec) \
    "{'kind':'port','name':'" name "','nodes':'n1','spec':{'switch':'net'" spec "}}"
#define WEB1 PORT("web1", ",'address':'10.1.0.11','firewall':'www'")
#define RULES "'in':[{'tcp':[80,443]}],'out':[{'tcp':5432,'to':'net'}]"
#define TENANT ROUTER(FORWARD) "," NET "," WWW(RULES) "," WEB1

static void expect_no_internal_name(const char *text)
{
    static const char *const names[] = {"xr-", "xh-", "xt-", "vx-", "ifb-", "fw_", " _", "-exits"};
    for (size_t i = 0; i < ARRAY_LEN(names); i++)
        if (strstr(text, names[i]))
            fail_msg("an internal name in: %s", text);
}

/* The visible steps of one node, a line each. */
static void expect_steps(const struct value *plan, const char *node, const char *expected)
{
    const struct value *nodes = value_get(plan, "nodes");
    struct buf lines = BUF_INIT;
    for (size_t i = 0; i < nodes->n; i++) {
        const struct value *steps = value_get(nodes->v[i], "steps");
        for (size_t k = 0; k < steps->n; k++) {
            expect_no_internal_name(text_at(steps->v[k], "text"));
            if (strcmp(text_at(nodes->v[i], "node"), node) == 0 &&
                !value_get_bool(steps->v[k], "internal", false))
                buf_printf(&lines, "%s\n", text_at(steps->v[k], "text"));
        }
    }
    assert_string_equal(buf_cstr(&lines), expected);
    buf_done(&lines);
}

/* n2 asks, so that the steps of n1 come from another node. */
static const struct value *plan_of(const char *docs)
{
    char *params = mem_printf("{'docs':[%s]}", docs);
    const struct value *plan = does(1, "change.plan", params);
    free(params);
    return plan;
}

static void apply(const char *params)
{
    does(0, "change.apply", params);
    pass(500);
}

static int open_underlay(void **state)
{
    open_cluster(state);
    apply(DOCS("{'kind':'nic','name':'eth1','nodes':'all','spec':{'address':"
               "{'n1':'192.0.2.1/24','n2':'192.0.2.2/24','n3':'192.0.2.3/24'}}}"));
    return 0;
}

static int open_tenant(void **state)
{
    open_underlay(state);
    apply(DOCS(TENANT));
    return 0;
}

#define NETWORK_STEPS                                                          \
    "Create router red\n"                                                      \
    "Connect router red to the outside through each guest's host, with NAT\n"  \
    "Block connections from the guests of router red to the hosts' networks\n" \
    "Create overlay net with subnet 10.1.0.0/24\n"                             \
    "Connect net to router red, with gateway 10.1.0.1\n"                       \
    "Serve DHCP and DNS on net\n"                                              \
    "Turn on IPv4 forwarding for guests on eth1\n"

static void a_new_tenant(void **state)
{
    (void)state;
    const struct value *plan = plan_of(TENANT);
    expect_steps(plan, "n1",
        NETWORK_STEPS "Create TAP port web1 on net with MTU 1450\n"
                      "Give the guest of web1 the address 10.1.0.11\n"
                      "Guard web1 against forged source addresses\n"
                      "Forward TCP 2222 of the host to port 22 of web1 (10.1.0.11)\n"
                      "Apply firewall www to web1\n"
                      "Allow TCP 80, 443 from anywhere to web1\n"
                      "Allow TCP 5432 from web1 to net\n"
                      "Drop all other connections to web1\n"
                      "Drop all other connections from web1\n");
    expect_steps(plan, "n3", NETWORK_STEPS);
}

static void edits_of_a_tenant(void **state)
{
    static const char *const edits[][2] = {
        {WWW("'in':[{'tcp':[80,443]},{'tcp':22,'from':'203.0.113.9'}],'out':[{'tcp':5432,'to':'net'"
             "}]"),
            "Allow TCP 22 from 203.0.113.9 to web1\n"},
        {WWW("'in':[{'tcp':[443,8443],'icmp':true}]"),
            "Remove the rule that allows TCP 80 from anywhere to web1\n"
            "Allow TCP 8443 and ICMP from anywhere to web1\n"
            "Remove the rule that allows TCP 5432 from web1 to net\n"
            "Allow all outbound connections from web1\n"},
        {WWW("'in':[{'tcp':443},{'tcp':80}],'out':[{'tcp':5432,'to':'net'},{}]"),
            "Allow all traffic from web1 to anywhere\n"},
        {WWW("'in':[{'tcp':[80,443],'protocol':['vrrp',99]}],"
             "'out':[{'tcp':5432,'to':'net','except':['10.1.0.7','10.1.0.8/30']}]"),
            "Allow protocol 99, vrrp from anywhere to web1\n"
            "Remove the rule that allows TCP 5432 from web1 to net\n"
            "Allow TCP 5432 from web1 to net except 10.1.0.7, 10.1.0.8/30\n"},
        {PORT("web1", ",'address':'10.1.0.11'"), "Remove firewall www from web1\n"
                                                 "Allow all inbound connections to web1\n"
                                                 "Allow all outbound connections from web1\n"},
        {PORT("web1", ",'address':'10.1.0.12','firewall':'www','connections_max':1024"),
            "Give the guest of web1 the address 10.1.0.12\n"
            "Set the connection limit of port web1 to 1024\n"
            "Forward TCP 2222 of the host to port 22 of web1 (10.1.0.12)\n"},
        {ROUTER("'exit':'host','forwards':[{'udp':53,'to':'10.1.0.11'},{'tcp':80,'to':'web2'}]"),
            "Stop forwarding TCP 2222 of the host\n"
            "Forward UDP 53 of the host to port 53 of 10.1.0.11\n"
            "Keep TCP 80 of the host closed until port web2 has an address in router red\n"},
        {ROUTER("'exit':'host','forwards':[{'tcp':'2000-3000','to':'web1'}]"),
            "Forward TCP 2000-2221 of the host to the same ports of web1 (10.1.0.11)\n"
            "Forward TCP 2222 of the host to port 2222 of web1 (10.1.0.11)\n"
            "Forward TCP 2223-3000 of the host to the same ports of web1 (10.1.0.11)\n"},
        {ROUTER(FORWARD ",'dns':'192.0.2.53'"),
            "Set the upstream DNS servers of router red to 192.0.2.53\n"},
        {"{'op':'set','kind':'overlay','name':'net','spec':{'ntp':['10.1.0.5','10.1.0.6']}},"
         "{'op':'set','kind':'port','name':'web1','spec':{'boot_file':'http://h/a'}}",
            "Set the NTP servers of overlay net to 10.1.0.5, 10.1.0.6\n"
            "Set the boot file of port web1 to http://h/a\n"},
        {ROUTER(""), "Disconnect router red from the outside\n"
                     "Turn off IPv4 forwarding for guests on eth1\n"
                     "Stop forwarding TCP 2222 of the host\n"},
        {"{'op':'delete','kind':'port','name':'web1','nodes':'n1'},"
         "{'op':'delete','kind':'overlay','name':'net'},{'op':'delete','kind':'router','name':'red'"
         "},"
         "{'op':'delete','kind':'firewall','name':'www'}",
            "Delete port web1\n"
            "Turn off IPv4 forwarding for guests on eth1\n"
            "Delete overlay net with its gateway\n"
            "Delete router red with its exit and forwards\n"},
    };
    (void)state;
    for (size_t i = 0; i < ARRAY_LEN(edits); i++)
        expect_steps(plan_of(edits[i][0]), "n1", edits[i][1]);
}

static void a_long_list_of_rules_is_cut(void **state)
{
    struct buf docs = BUF_INIT, steps = BUF_INIT;
    (void)state;
    buf_add_str(&docs, "{'kind':'firewall','name':'www','spec':{'out':[{'tcp':5432,'to':'net'}],"
                       "'in':[{'tcp':[80,443]}");
    for (unsigned i = 1; i <= 40; i++) {
        buf_printf(&docs, ",{'udp':%u}", i);
        if (i <= 32)
            buf_printf(&steps, "Allow UDP %u from anywhere to web1\n", i);
    }
    buf_add_str(&docs, "]}}");
    buf_add_str(&steps, "Apply 8 more inbound rules of firewall www\n");
    expect_steps(plan_of(buf_cstr(&docs)), "n1", buf_cstr(&steps));
    buf_done(&docs);
    buf_done(&steps);
}

#define LAN_NAME "lan-with-a-name-that-is-far-too-long-for-any-network-interface"
#define VM_NAME "vm-with-a-name-that-is-far-too-long-for-any-network-interface"

static void long_names_are_shown_in_full(void **state)
{
    (void)state;
    expect_steps(plan_of("{'kind':'switch','name':'" LAN_NAME "','nodes':'n1'},"
                         "{'kind':'port','name':'" VM_NAME "','nodes':'n1',"
                         "'spec':{'switch':'" LAN_NAME "','guard':true,'rate_mbit':10}}"),
        "n1",
        "Isolate the host from " LAN_NAME "\n"
        "Create switch " LAN_NAME "\n"
        "Create TAP port " VM_NAME " on " LAN_NAME "\n"
        "Set the rate limit on " VM_NAME " to 10 Mbit/s\n"
        "Guard " VM_NAME " against forged source addresses\n");
}

static const char *exit_name(enum exit_link end, char ret[IFNAME_BYTES])
{
    const struct object *red = intent_find(
        c.node[0].t.agent->intent, KIND_ROUTER, "red", NULL, NULL);
    return exit_link_name(&red->id, end, ret);
}

/* Sets every internal link of n1 down, and removes the elements and addresses of the exit. */
static void damage(void)
{
    struct netstate *s = kernel_fake_state(c.node[0].t.kernel);
    char inner[IFNAME_BYTES];
    const struct row_head *row;
    for (size_t i = 0; i < s->links.n; i++)
        if (netif_is_internal(&s->links.v[i]))
            netif_set_uint(&s->links.v[i], NA_UP, 0);
    exit_name(EXIT_INNER, inner);
    while ((row = rows_each_on(s, ROW_ELEMENT, inner, &(size_t){0})))
        rows_remove(s, ROW_ELEMENT, row);
    while ((row = rows_each_on(s, ROW_ADDR, inner, &(size_t){0})))
        rows_remove(s, ROW_ADDR, row);
    pass(70000);
}

static void expect_drift(const char *list, const char *text)
{
    const struct value *rows = value_get(does(0, "drift.list", NULL), list);
    bool found = false;
    for (size_t i = 0; i < rows->n; i++) {
        expect_no_internal_name(text_at(rows->v[i], "text"));
        found |= strstr(text_at(rows->v[i], "text"), text) != NULL;
    }
    if (!found) {
        show_json(rows);
        fail_msg("no drift says: %s", text);
    }
}

static void drift_names_the_objects(void **state)
{
    (void)state;
    does(0, "node.pause", "{'name':'n1'}");
    damage();
    expect_drift("standing", "the exit of router red: set down externally");
    does(0, "node.resume", "{'name':'n1'}");
    pass(2000);
    expect_drift("repaired", "the tunnel of overlay net: set down externally");
    expect_drift("repaired",
        "remove an entry of the NAT rules and forwards of the exit of router red (port forward)");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test_setup_teardown(a_new_tenant, open_underlay, close_all),
        cmocka_unit_test_setup_teardown(edits_of_a_tenant, open_tenant, close_all),
        cmocka_unit_test_setup_teardown(a_long_list_of_rules_is_cut, open_tenant, close_all),
        cmocka_unit_test_setup_teardown(long_names_are_shown_in_full, open_tenant, close_all),
        cmocka_unit_test_setup_teardown(drift_names_the_objects, open_tenant, close_all),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
