/* Guests that other programs put into switches of ours: a change that cuts them off or touches them
 * asks first, wherever they are, and a repaired switch has them again. */
#include "agent_cluster.h"

#define LAN_BOTH "{'kind':'switch','name':'lan','nodes':['n1','n3'],'spec':{}}"
#define DELETE(kind, name) "{'op':'delete','kind':'" kind "','name':'" name "'}"

static struct netstate *kernel_of(unsigned node)
{
    return kernel_fake_state(c.node[node].t.kernel);
}

/* What libvirt does when it starts a guest. */
static void plug(unsigned node, const char *name, const char *bridge)
{
    struct netif l = {.kind = LINK_TAP};
    struct err e;
    snprintf(l.name, sizeof(l.name), "%s", name);
    netif_set_uint(&l, NA_UP, 1);
    netif_set_name(&l, NA_MASTER, bridge);
    if (netstate_apply(kernel_of(node), &(struct kop){.type = KOP_LINK_CREATE, .link = &l}, &e) < 0)
        fail_msg("%s", e.what);
    pass(100);
}

static void expect_asked(const char *docs, const char *what_)
{
    const struct value *e = refuses(0, "change.apply", docs);
    assert_string_equal(text_at(e, "code"), "confirm-needed");
    expect_text(e, "warnings/0/what", what_);
    assert_int_equal(count_at(e, "warnings"), 1);
}

static void test_a_deletion_asks(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN_BOTH));
    plug(0, "tap7", "lan"); /* which web7 holds: test_vm_of */
    plug(0, "vnet1", "lan");
    expect_asked(
        APPLY(DELETE("switch", "lan")), "deleting switch lan isolates VM web7 (tap7), vnet1");
    does(0, "change.apply", "{'yes':true,'docs':[" DELETE("switch", "lan") "]}");
    assert_false(kernel_has(&c.node[0].t, "lan"));
    assert_true(kernel_has(&c.node[0].t, "vnet1"));
}

static void test_a_new_switch_warns_of_the_guests_that_it_inherits(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN_BOTH));
    plug(2, "vnet1", "lan");
    does(0, "change.apply", "{'yes':true,'docs':[" DELETE("switch", "lan") "]}");
    expect_text(does(0, "change.apply", APPLY(LAN_BOTH)), "warnings/0/what",
        "guests of a deleted network on n3 join the new one: vnet1 (lan)");
}

static void test_a_vm_with_two_ports_is_named_once(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN_BOTH));
    does(0, "change.apply",
        APPLY("{'kind':'port','name':'p1','nodes':'n1','spec':{'switch':'lan','owner':'web'}},"
              "{'kind':'port','name':'p2','nodes':'n1','spec':{'switch':'lan','owner':'web'}}"));
    expect_asked(APPLY(DELETE("switch", "lan")), "deleting switch lan isolates VM web");
}

static void test_a_deletion_asks_for_guests_elsewhere(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN_BOTH));
    plug(2, "vnet1", "lan");
    expect_asked(APPLY(DELETE("switch", "lan")), "deleting switch lan isolates vnet1");
    assert_non_null(strstr(text_at(c.node[0].t.answer, "error/warnings/0/why"), "on n3"));
}

/* The VLAN leads out of the switch that the guest is in. */
static void test_what_the_switch_stands_on_counts(void **state)
{
    (void)state;
    does(0, "change.apply",
        APPLY("{'kind':'vlan','name':'v10','nodes':'n1','spec':{'parent':'eth1','tag':10}},"
              "{'kind':'switch','name':'out','nodes':'n1','spec':{'uplink':'v10'}}"));
    plug(0, "vnet1", "out");
    expect_asked(APPLY("{'op':'set','kind':'switch','name':'out','spec':{'uplink':'eth2'}}"),
        "changing switch n1/out affects vnet1");
    const struct value *e = refuses(0, "change.apply", APPLY(DELETE("vlan", "v10")));
    assert_int_equal(count_at(e, "warnings"), 2); /* the switch, which rules know, and its guest */
    expect_text(e, "warnings/1/what", "deleting vlan n1/v10 isolates vnet1");
}

static void test_what_does_not_reach_them_does_not_ask(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN_BOTH));
    plug(0, "vnet1", "lan");
    does(0, "change.apply",
        APPLY("{'op':'set','kind':'switch','name':'lan','spec':{'ageing_s':60}}"));
    does(0, "change.apply",
        APPLY("{'kind':'port','name':'t1','nodes':'n1','spec':{'switch':'lan'}}"));
    does(0, "change.apply", APPLY(DELETE("port", "t1")));
}

static void test_a_repaired_switch_has_them_again(void **state)
{
    (void)state;
    does(0, "change.apply", APPLY(LAN_BOTH));
    plug(0, "vnet1", "lan");
    struct netif lan = {.name = "lan"};
    assert_int_equal(
        netstate_apply(kernel_of(0), &(struct kop){.type = KOP_LINK_DELETE, .link = &lan}, NULL),
        0);
    pass(200);
    assert_string_equal(netif_name(netstate_link(kernel_of(0), "vnet1"), NA_MASTER), "lan");
    assert_int_equal(count_at(does(0, "drift.list", NULL), "standing"), 0);
}

/* Ports of ours and guests of other programs, by node. */
static void test_a_plan_lists_the_vms(void **state)
{
    (void)state;
    does(0, "change.apply",
        APPLY(LAN_BOTH
            ",{'kind':'port','name':'p1','nodes':'n3','spec':{'switch':'lan','owner':'mail'}}"));
    plug(0, "tap7", "lan");
    plug(2, "vnet1", "lan");
    const struct value *plan = does(0, "change.plan", APPLY(DELETE("switch", "lan")));
    assert_int_equal(count_at(plan, "nodes/0/vms"), 1);
    expect_text(plan, "nodes/0/vms/0/name", "web7");
    assert_int_equal(count_at(plan, "nodes/1/vms"), 2);
    expect_text(plan, "nodes/1/vms/0/name", "vnet1");
    expect_text(plan, "nodes/1/vms/1/port", "p1");
    expect_text(plan, "nodes/1/vms/1/name", "mail");
    expect_text(does(0, "change.plan", APPLY(DELETE("port", "p1"))), "nodes/0/vms/0/name", "mail");
    plan = does(0, "change.plan",
        APPLY("{'op':'set','kind':'switch','name':'lan','spec':{'ageing_s':60}}"));
    assert_null(value_get(value_get(plan, "nodes")->v[1], "vms"));
}

static void test_a_plan_lists_the_vms_above_a_recreated_link(void **state)
{
    (void)state;
    does(0, "change.apply",
        "{'yes':true,'docs':[{'kind':'bond','name':'up0','spec':{'members':['eth2']}},"
        "{'kind':'switch','name':'out','spec':{'uplink':'up0'}},"
        "{'kind':'port','name':'p1','spec':{'switch':'out','owner':'mail'}}]}");
    const struct value *plan = does(0, "change.plan",
        APPLY("{'op':'set','kind':'bond','name':'up0','spec':{'mode':'balance-xor'}}"));
    assert_int_equal(count_at(plan, "nodes/0/vms"), 1);
    expect_text(plan, "nodes/0/vms/0/name", "mail");
}

static void test_a_plan_tells_interrupted_from_disconnected(void **state)
{
    static const struct {
        const char *docs, *effect, *step;
    } rows[] = {
        {APPLY("{'op':'set','kind':'switch','name':'out','spec':{'uplink':null}}"), "disconnected",
            "Detach v10 from out"},
        {APPLY(DELETE("switch", "out")), "disconnected", "Delete switch out"},
        {APPLY(DELETE("vlan", "v10")), "disconnected", "Delete VLAN interface v10"},
        {APPLY("{'op':'set','kind':'switch','name':'out','spec':{'uplink':'eth2'}}"), "interrupted",
            NULL},
        {APPLY("{'op':'set','kind':'switch','name':'out','spec':{'stp':true}}"), "interrupted",
            "Enable STP on out"},
    };
    (void)state;
    does(0, "change.apply",
        APPLY("{'kind':'vlan','name':'v10','nodes':'n3','spec':{'parent':'eth1','tag':10}},"
              "{'kind':'switch','name':'out','nodes':'n3','spec':{'uplink':'v10'}},"
              "{'kind':'port','name':'p1','nodes':'n3','spec':{'switch':'out'}}"));
    plug(2, "vnet1", "out");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        const struct value *plan = does(0, "change.plan", rows[i].docs);
        const struct value *nodes = value_get(plan, "nodes"), *n3 = nodes->v[nodes->n - 1];
        assert_int_equal(count_at(n3, "vms"), 2);
        expect_text(n3, "vms/0/effect", rows[i].effect);
        expect_text(n3, "vms/1/effect", rows[i].effect);
        if (rows[i].step)
            expect_text(n3, "steps/0/text", rows[i].step);
    }
    expect_text(does(0, "change.plan", APPLY(DELETE("port", "p1"))), "nodes/0/vms/0/effect",
        "disconnected");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_deletion_asks),
        THREE(test_a_new_switch_warns_of_the_guests_that_it_inherits),
        THREE(test_a_vm_with_two_ports_is_named_once),
        THREE(test_a_deletion_asks_for_guests_elsewhere),
        THREE(test_what_the_switch_stands_on_counts),
        THREE(test_what_does_not_reach_them_does_not_ask),
        THREE(test_a_repaired_switch_has_them_again),
        THREE(test_a_plan_lists_the_vms),
        THREE(test_a_plan_tells_interrupted_from_disconnected),
        THREE(test_a_plan_lists_the_vms_above_a_recreated_link),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
