/* A bond as the agent sees it: who uses its members, what LACP found, and another name. */
#include "agent/health/lacp.h"
#include "agent/status/health.h"
#include "agent/status/object_state.h"
#include "agent_cluster.h"
#include "netcfg/host/nic.h"

#define BOND(more)                                                                  \
    "{'docs':[{'kind':'bond','name':'up0','nodes':['n1'],'spec':{'members':['eth1'" \
    "],'mode':'802.3ad'" more "}}],'yes':true}"

/* What LACP found, as the kernel tells it. */
static void lacp_finds(uint8_t partner, uint16_t aggregator)
{
    struct netstate *s = kernel_fake_state(c.node[0].t.kernel);
    netstate_link(s, "eth1")->member = (struct bond_member){
        .is = true, .link = true, .aggregator = aggregator, .partner = partner};
    netstate_link(s, "up0")->lacp = (struct bond_lacp){.aggregator = 1, .members = 1};
    pass(2 * LACP_EACH_MS);
}

static void expect_state(enum object_state state, const char *what_, const char *why_)
{
    struct agent *a = c.node[0].t.agent;
    struct object_status s = {0};
    object_status(a, intent_find(a->intent, KIND_BOND, "up0", "n1", NULL), &s);
    assert_string_equal(object_state_text(s.state), object_state_text(state));
    assert_string_equal(s.reason.what, what_);
    assert_string_equal(s.reason.why, why_);
}

static void test_a_member_without_a_partner(void **state)
{
    (void)state;
    does(0, "change.apply", BOND(""));
    lacp_finds(LACP_SYNCHRONIZED, 1);
    expect_state(OBJ_ACTIVE, "", "");
    lacp_finds(0, 1);
    expect_state(OBJ_DEGRADED, "eth1 has no LACP partner", "no LACPDUs arrive on eth1");
    lacp_finds(LACP_SYNCHRONIZED, 2);
    expect_state(OBJ_DEGRADED, "eth1 is not in the bond's active aggregator",
        "LACP aggregates only links that have the same speed and the same partner");
    lacp_finds(LACP_SYNCHRONIZED, 1);
    expect_state(OBJ_ACTIVE, "", "");
}

static void test_every_bond_with_an_idle_member_is_degraded(void **state)
{
    enum { BONDS = 20 };
    struct netstate *s = kernel_fake_state(c.node[0].t.kernel);
    (void)state;
    for (int i = 0; i < BONDS; i++) {
        struct netif nic = *netstate_link(s, "eth1");
        struct netif *l = netstate_add_link(s, what("nic%d", i), nic.kind);
        memcpy(nic.name, l->name, sizeof(nic.name));
        nic.index = 1000 + (uint32_t)i;
        *l = nic;
    }
    pass(1000);
    for (int i = 0; i < BONDS; i++)
        does(0, "change.apply",
            what("{'docs':[{'kind':'bond','name':'up%d','nodes':['n1'],'spec':{'members':"
                 "['nic%d'],'mode':'802.3ad'}}],'yes':true}",
                i, i));
    assert_int_equal(count_at(does(0, "status", NULL), "not_active"), 0);
    for (int i = 0; i < BONDS; i++) {
        netstate_link(s, what("nic%d", i))->member = (struct bond_member){
            .is = true, .link = true, .aggregator = 1};
        netstate_link(s, what("up%d", i))->lacp = (struct bond_lacp){.aggregator = 1, .members = 1};
    }
    pass(2 * LACP_EACH_MS);
    for (int i = 0; i < BONDS; i++)
        expect_text(does(0, "object.show", what("{'kind':'bond','name':'up%d'}", i)),
            "status/n1/reason/what", what("nic%d has no LACP partner", i));
}

static void test_two_ends_that_only_answer(void **state)
{
    (void)state;
    does(0, "change.apply", BOND(",'lacp':'passive'"));
    lacp_finds(0, 1);
    expect_state(OBJ_DEGRADED, "eth1 has no LACP partner",
        "LACP needs one active side: this bond is passive and receives no LACPDUs");
}

/* The bond up0 of a node has the address 02:…:N and this partner; 0: nobody has answered. */
static void hears(unsigned node, uint8_t partner)
{
    struct netstate *s = kernel_fake_state(c.node[node].t.kernel);
    struct netif *bond = netstate_link(s, "up0");
    netif_set_mac(bond, &(struct mac){{2, 0, 0, 0, 0, (uint8_t)(node + 1)}});
    bond->lacp = (struct bond_lacp){.aggregator = 1, .members = 1};
    if (partner)
        bond->lacp.partner = (struct mac){{2, 0, 0, 0, 0, partner}};
    netstate_link(s, "eth1")->member = (struct bond_member){.is = true,
        .link = true,
        .aggregator = 1,
        .partner = partner ? LACP_SYNCHRONIZED : 0,
        .own_mac = bond->attr[NA_MAC].mac};
}

static void speaks(unsigned node, const char *side, uint8_t partner)
{
    char *docs = mem_printf("{'docs':[{'kind':'bond','name':'up0','nodes':['n%u'],'spec':{"
                            "'members':['eth1'],'mode':'802.3ad','lacp':'%s'}}],'yes':true}",
        node + 1, side);
    does(node, "change.apply", docs);
    free(docs);
    hears(node, partner);
}

#define SIDE(node, side)                                                        \
    "{'op':'set','kind':'bond','name':'up0','node':'" node "','spec':{'lacp':'" \
    "" side "'}}"

static void test_joined_ends_are_not_both_passive(void **state)
{
    (void)state;
    speaks(0, "active", 2);
    speaks(1, "passive", 1);
    pass(2 * LACP_EACH_MS);
    const struct value *v = refuses(0, "change.apply", "{'docs':[" SIDE("n1", "passive") "]}");
    expect_text(v, "what", "bond n1/up0 on n1 cannot be passive");
    expect_text(v, "why",
        "the bond is connected to bond n2/up0 on n2, which is also passive, so neither side would "
        "start "
        "LACP");
    expect_text(v, "at", "/docs/0/spec/lacp");
    refuses(2, "change.apply", "{'docs':[" SIDE("n1", "passive") "]}"); /* whoever is asked */
    does(0, "change.apply",
        "{'docs':[" SIDE("n1", "passive") "," SIDE("n2", "active") "],'yes':true}");
}

static void test_who_else_only_answers_is_named(void **state)
{
    (void)state;
    speaks(0, "passive", 0);
    speaks(1, "passive", 0);
    pass(3 * LACP_EACH_MS);
    does(2, "change.apply", "{'docs':[{'kind':'switch','name':'lan','nodes':['n3']}]}");
    expect_state(OBJ_DEGRADED, "eth1 has no LACP partner",
        "LACP needs one active side: this bond is passive, and so is bond n2/up0 on "
        "n2, which has no partner either");
}

/* What doctor says of the bond of n1; NULL: nothing. */
static const struct value *doctor_on_bond(void)
{
    const struct value *checks = value_get(does(0, "doctor", NULL), "checks");
    for (size_t i = 0; i < checks->n; i++)
        if (strcmp(value_get(checks->v[i], "name")->s, "bond n1/up0") == 0)
            return checks->v[i];
    return NULL;
}

static void test_bonds_at_the_same_switches_differ(void **state)
{
    (void)state;
    speaks(0, "active", 9);
    speaks(1, "passive", 9);
    pass(2 * LACP_EACH_MS);
    assert_null(doctor_on_bond());
    does(0, "change.apply",
        "{'docs':[{'op':'set','kind':'bond','name':'up0','node':'n2','spec':{'lacp_rate':'fast',"
        "'mtu':1400}},{'kind':'vlan','name':'v20','nodes':['n1'],'spec':{'parent':'up0','tag':20}}"
        "],'yes':true}");
    hears(1, 9);
    pass(2 * LACP_EACH_MS);
    const struct value *v = doctor_on_bond();
    expect_text(v, "result", "warn");
    expect_text(v, "what",
        "bond n1/up0 on n1 and bond n2/up0 on n2 connect to the same switches but have different "
        "settings");
    expect_text(v, "why",
        "lacp_rate is slow on n1 and fast on n2, mtu is 1500 on n1 and 1400 on n2, VLAN 20 is on "
        "n1 "
        "only");
    hears(1, 8); /* other switches */
    pass(2 * LACP_EACH_MS);
    assert_null(doctor_on_bond());
}

static void test_a_member_is_used_by_its_bond(void **state)
{
    (void)state;
    does(0, "change.apply", BOND(""));
    const struct value *v = does(0, "nic.show", "{'name':'eth1'}");
    expect_text(v, "used_by/0/kind", "bond");
    expect_text(v, "used_by/0/name", "up0");
    expect_text(v, "editable_why", "this interface is a member of up0; edit that bond instead");
}

/* eth1 is a faster one than the others. */
static int hardware(
    struct kernel *k, const struct netif *l, struct nic_hardware *ret, struct err *e)
{
    (void)k, (void)e;
    *ret = (struct nic_hardware){
        .speed_mbps = strcmp(l->name, "eth1") == 0 ? 10000 : 1000, .duplex = NIC_DUPLEX_FULL};
    return 0;
}

static void test_members_of_two_speeds_are_told_of(void **state)
{
    (void)state;
    struct kernel *k = c.node[0].t.kernel;
    const struct kernel_ops *fake = k->ops;
    static struct kernel_ops ops;
    ops = *fake;
    ops.hardware = hardware;
    k->ops = &ops;
    const struct value *v = does(0, "change.apply",
        "{'docs':[{'kind':'bond','name':'up0','nodes':['n1'],'spec':{'members':['eth0','eth1']}}]"
        ",'yes':true}");
    expect_text(v, "warnings/0/what", "eth0 and eth1 of bond n1/up0 differ in speed");
    expect_text(v, "warnings/0/at", "/docs/0/spec/members");
    v = does(0, "change.apply",
        "{'docs':[{'op':'set','kind':'bond','name':'up0','spec':{'miimon':50}}],'yes':true}");
    assert_int_equal(count_at(v, "warnings"), 0); /* they are members already */
    k->ops = fake;
}

/* What it carries follows it, though that is fixed. */
static void test_a_tunnel_follows_its_name(void **state)
{
    (void)state;
    does(0, "change.apply", BOND(",'address':'10.7.0.1/24'"));
    does(0, "change.apply",
        "{'docs':[{'kind':'overlay','name':'red','spec':{'underlay':'up0','endpoints':["
        "{'node':'n1'},{'address':'10.7.0.9'}]}}],'yes':true}");
    does(0, "change.apply",
        "{'docs':[{'op':'set','kind':'bond','name':'up0','to':'trunk0'}],'yes':true}");
    assert_true(kernel_has(&c.node[0].t, "trunk0"));
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_member_without_a_partner),
        THREE(test_every_bond_with_an_idle_member_is_degraded),
        THREE(test_two_ends_that_only_answer),
        THREE(test_joined_ends_are_not_both_passive),
        THREE(test_who_else_only_answers_is_named),
        THREE(test_bonds_at_the_same_switches_differ),
        THREE(test_a_member_is_used_by_its_bond),
        THREE(test_members_of_two_speeds_are_told_of),
        THREE(test_a_tunnel_follows_its_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
