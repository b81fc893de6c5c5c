/* What the agent tells an operator in everyday situations: warnings, fixes, blame and ages. */
#include "agent/probe/probe.h"
#include "agent/rollback/baseline.h"
#include "agent/rollback/rollback.h"
#include "agent_cluster.h"
#include "base/err_cause.h"
#include "schema/hop.h"

#define YES(docs) "{'yes':true,'docs':[" docs "]}"
#define SET(kind, name, spec) "{'op':'set','kind':'" kind "','name':'" name "','spec':{" spec "}}"

static bool says(const struct value *v, const char *text)
{
    struct buf b = BUF_INIT;
    value_to_json(v, 0, &b);
    bool found = strstr(buf_cstr(&b), text) != NULL;
    buf_done(&b);
    return found;
}

static void expect_says(const struct value *v, const char *text)
{
    if (says(v, text))
        return;
    show_json(v);
    fail_msg("expected: %s", text);
}

static struct netstate *kernel(void)
{
    return kernel_fake_state(c.node[0].t.kernel);
}

static void host_adds_address(const char *link, const char *address)
{
    struct kop op = {.type = KOP_ADDR_ADD};
    memcpy(op.addr.link, link, strlen(link));
    assert_int_equal(prefix_parse(address, &op.addr.prefix), 0);
    assert_int_equal(netstate_apply(kernel(), &op, NULL), 0);
    pass(1000);
}

static void host_adds_default_route(const char *link, const char *via, uint32_t table)
{
    struct kop op = {.type = KOP_ROUTE_ADD, .route = {.dst.ip.family = 4, .table = table}};
    memcpy(op.route.link, link, strlen(link));
    assert_int_equal(ip_parse(via, &op.route.via), 0);
    assert_int_equal(netstate_apply(kernel(), &op, NULL), 0);
    pass(1000);
}

#define ETH0(spec) "{'kind':'nic','name':'eth0','nodes':['n1'],'spec':{" spec "}}"

static void test_an_import_needs_no_consent(void **state)
{
    (void)state;
    host_adds_address("eth0", "192.0.2.1/24");
    host_adds_default_route("eth0", "192.0.2.254", TABLE_MAIN);
    expect_says(refuses(0, "change.apply", APPLY(ETH0("'gateway':'192.0.2.99'"))), "management");
    expect_says(refuses(0, "change.apply", APPLY(ETH0("'dhcp':true"))), "management");
    does(0, "change.apply", APPLY(ETH0("'address':'192.0.2.1/24','gateway':'192.0.2.254'")));
}

static void test_a_default_route_of_another_table(void **state)
{
    (void)state;
    host_adds_address("eth1", "10.1.0.1/24");
    host_adds_default_route("eth1", "10.1.0.254", 1);
    expect_says(
        does(0, "change.plan", APPLY(LAN)), "touches the default route of a policy routing table");
}

static void test_every_node_gets_its_own_value(void **state)
{
    (void)state;
    does(0, "change.apply",
        APPLY("{'kind':'switch','name':'lan','nodes':'all','spec':{'uplink':'eth1'}}"));
    expect_says(refuses(0, "change.apply", YES(SET("switch", "lan", "'uplink':{'n2':'eth2'}"))),
        "give every node");
    does(0, "change.apply",
        YES(SET("switch", "lan", "'uplink':{'n1':'eth1','n2':'eth2','n3':'eth1'}")));
    expect_text(does(0, "object.show", "{'kind':'switch','name':'lan'}"), "spec/uplink/n2", "eth2");
}

/* The fake kernel gives every new link a carrier. */
static void create_empty_switch(const char *name)
{
    does(0, "change.apply", what(APPLY("{'kind':'switch','name':'%s','spec':{}}"), name));
    netstate_link(kernel(), name)->carrier = false;
    test_agent_stop(&c.node[0].t);
    test_agent_restart(&c.node[0].t);
    pass(2000);
}

#define ROUTE "{'kind':'route','name':'r','spec':{'to':'10.44.0.0/24','via':'g'}}"

static void test_a_route_over_an_empty_switch_blames_nobody(void **state)
{
    (void)state;
    create_empty_switch("g");
    does(0, "change.apply", APPLY(ROUTE));
    pass(2000);
    for (unsigned i = 0; i < 2; i++) {
        const struct value *status = does(i, "status", NULL);
        expect_text(status, "causes/0/state", "waiting");
        assert_false(says(status, "at_fault"));
    }
}

static void test_a_vlan_counts_its_guest_ports(void **state)
{
    (void)state;
    does(0, "change.apply",
        APPLY("{'kind':'vlan','name':'v','spec':{'parent':'eth1','tag':7}},"
              "{'kind':'switch','name':'lan','spec':{'uplink':'v'}}," TAP7));
    assert_int_equal(at(does(1, "object.list", "{'kind':'vlan','everywhere':true}"),
                         "objects/0/live/n1/guest_ports")
                         ->i,
        1);
}

static void test_a_limit_of_one(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(SET("cluster", "lab", "'switches_per_node_max':1") "," LAN));
    expect_text(refuses(0, "change.apply", APPLY("{'kind':'switch','name':'b','spec':{}}")), "what",
        "n1 would have more than 1 switch");
}

static void test_a_kept_interface_is_imported(void **state)
{
    (void)state;
    does(2, "change.apply", APPLY(LAN));
    does(2, "cluster.leave", "{'force':true}");
    expect_text(refuses(2, "nic.show", "{'name':'lan'}"), "detail", "kept-alone");
}

/* --- the age of a cause --- */

static void test_causes_differ_in_more_than_figures(void **state)
{
    (void)state;
    assert_true(err_same_cause(&(struct err){.what = "loss of 30 % from n2"},
        &(struct err){.what = "loss of 5 % from n2"}));
    assert_false(err_same_cause(
        &(struct err){.what = "loss from n2"}, &(struct err){.what = "loss from n3"}));
    assert_false(
        err_same_cause(&(struct err){.what = "loss"}, &(struct err){.what = "loss from n3"}));
}

static void test_a_new_cause_has_its_own_age(void **state)
{
    (void)state;
    create_empty_switch("g");
    create_empty_switch("h");
    does(0, "change.apply", APPLY(ROUTE));
    char *first = mem_strdup(text_at(does(0, "status", NULL), "causes/0/since"));
    pass(3000);
    expect_text(does(0, "status", NULL), "causes/0/since", first);
    does(0, "change.apply", YES(SET("route", "r", "'via':'h'")));
    assert_true(strcmp(text_at(does(0, "status", NULL), "causes/0/since"), first) > 0);
    free(first);
}

/* --- after a rollback --- */

static struct agent *guarded(unsigned node)
{
    static const struct probe_wire unused = {0};
    struct agent *a = c.node[node].t.agent;
    a->opt.probe = &unused; /* only a guarded agent keeps a baseline */
    baseline_start(a);
    a->opt.probe = NULL;
    return a;
}

static struct object *lan_now(void)
{
    return object_clone(intent_find(c.node[0].t.agent->intent, KIND_SWITCH, "lan", "n1", NULL));
}

static void roll_back_to(struct agent *a, const struct object *good)
{
    struct baseline_entry *x = baseline_find(a, &good->id);
    assert_non_null(x);
    object_free(x->good);
    x->good = object_clone(good);
    baseline_try(a, x);
    rollback_decide(a, &(struct err){.what = "the node was cut off", .why = "no witness answered"});
    rollback_verified(a, true);
}

static void test_an_unrelated_edit_applies_the_rest_again(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN));
    struct object *good = lan_now();
    does(0, "change.apply", YES(SET("switch", "lan", "'uplink':'eth2'")));
    roll_back_to(guarded(0), good);
    pass(1000);
    expect_says(does(1, "change.plan", APPLY(SET("switch", "lan", "'ageing_s':100"))),
        "also applies again what n1 has rolled back: uplink of switch n1/lan");
    assert_false(
        says(does(0, "change.plan", APPLY(SET("switch", "lan", "'uplink':'eth1'"))), "again"));
    assert_false(
        says(does(0, "change.plan", APPLY("{'kind':'switch','name':'b','spec':{}}")), "again"));
    object_free(good);
}

static void test_a_deletion_is_forced_on_each_node(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY("{'kind':'switch','name':'lan','nodes':'all','spec':{}}"));
    struct object *good = lan_now();
    struct agent *both[] = {guarded(0), guarded(1)};
    does(0, "change.apply", YES("{'op':'delete','kind':'switch','name':'lan'}"));
    for (size_t i = 0; i < ARRAY_LEN(both); i++)
        roll_back_to(both[i], good);
    pass(2000);
    const struct value *e = refuses(2, "object.show", "{'kind':'switch','name':'lan'}");
    expect_says(e, "karctl node retry n1 --force");
    expect_says(e, "karctl node retry n2 --force");
    object_free(good);
}

int main(void)
{
    if (crypto_init() < 0)
        return 1;
    const struct CMUnitTest tests[] = {
        THREE(test_an_import_needs_no_consent),
        THREE(test_a_default_route_of_another_table),
        THREE(test_every_node_gets_its_own_value),
        THREE(test_a_route_over_an_empty_switch_blames_nobody),
        THREE(test_a_vlan_counts_its_guest_ports),
        THREE(test_a_limit_of_one),
        THREE(test_a_kept_interface_is_imported),
        cmocka_unit_test(test_causes_differ_in_more_than_figures),
        THREE(test_a_new_cause_has_its_own_age),
        THREE(test_an_unrelated_edit_applies_the_rest_again),
        THREE(test_a_deletion_is_forced_on_each_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
