/* The hash policy of new and existing bonds, and the advice for those that carry a tunnel. */
#include "agent/status/peer_status.h"
#include "agent_cluster.h"
#include "netcfg/state/netattr.h"

#define FORCE(docs) "{'docs':[" docs "],'yes':true,'force':true}"
#define BOND(more)                                                                  \
    "{'kind':'bond','name':'up0','nodes':['n1'],'spec':{'members':['eth0','eth1']," \
    "'address':'10.7.0.1/24'" more "}}"
#define LACP ",'mode':'802.3ad'"
#define SET(spec) FORCE("{'op':'set','kind':'bond','name':'up0','spec':{" spec "}}")
#define OVERLAY(name, under, more) \
    "{'kind':'overlay','name':'" name "','nodes':['n1'],'spec':{'underlay':'" under "'" more "}}"
#define ON_VLAN(more) "{'kind':'overlay','name':'red','nodes':['n1'],'spec':{'vlan':'v20'" more "}}"
#define ADVICE "sends all tunnel traffic to a node over one member"

static void expect_policy(const char *stored, const char *in_kernel)
{
    const struct object *o = intent_find(c.node[0].t.agent->intent, KIND_BOND, "up0", "n1", NULL);
    const struct netif *l = netstate_link(kernel_fake_state(c.node[0].t.kernel), "up0");
    const char *field = value_get_text(o->spec, "hash_policy");
    assert_string_equal(field ? field : "", stored);
    assert_string_equal(
        netattr_word(NA_BOND_HASH_POLICY, netif_uint(l, NA_BOND_HASH_POLICY)), in_kernel);
}

/* The fix of the only such warning; "": there is none. */
static const char *advice_for(const char *params)
{
    const struct value *warnings = value_get(does(0, "change.plan", params), "warnings");
    const char *found = "";
    for (size_t i = 0; warnings && i < warnings->n; i++) {
        if (!strstr(value_get_text(warnings->v[i], "what"), ADVICE))
            continue;
        assert_string_equal(found, "");
        found = value_get_text(warnings->v[i], "fix");
    }
    return found;
}

static void test_a_new_bond_hashes_ports(void **state)
{
    (void)state;
    does(0, "change.apply", FORCE(BOND(LACP)));
    expect_policy("layer3+4", "layer3+4");
    does(0, "change.apply", FORCE(BOND(LACP))); /* the same file again */
    expect_policy("layer3+4", "layer3+4");
    assert_string_equal(advice_for(FORCE(OVERLAY("red", "up0", ""))), "");
    does(0, "change.apply", SET("'mode':'active-backup'"));
    expect_policy("", "layer2");
    does(0, "change.apply", SET("'mode':'balance-xor'"));
    expect_policy("layer3+4", "layer3+4");
}

static void test_a_bond_without_the_field_keeps_layer2(void **state)
{
    (void)state;
    does(0, "change.apply", FORCE(BOND(LACP)));
    does(0, "change.apply", SET("'hash_policy':null"));
    expect_policy("", "layer2");
    does(0, "change.apply", FORCE(BOND(LACP ",'miimon':50")));
    does(0, "change.apply", SET("'mode':'balance-xor'"));
    expect_policy("", "layer2");
}

static void test_no_policy_is_stored_beside_an_older_node(void **state)
{
    struct value *v = value_map();
    struct buf b = BUF_INIT;
    (void)state;
    value_set_int(v, "level", LEVEL_0_4);
    value_to_msgpack(v, &b);
    agent_fact_heard(c.node[0].t.agent,
        &(struct gossip_action){.member = c.node[1].t.agent->identity.self, .bytes = b});
    does(0, "change.apply", FORCE(BOND(LACP)));
    expect_policy("", "layer2");
    value_free(v);
    buf_done(&b);
}

static void test_a_tunnel_on_a_layer2_bond_gets_advice(void **state)
{
    (void)state;
    assert_non_null(strstr(
        advice_for(FORCE(BOND(LACP ",'hash_policy':'layer2'") "," OVERLAY("red", "up0", ""))),
        "--hash-policy layer3+4"));
    does(0, "change.apply",
        FORCE(BOND(LACP ",'hash_policy':'layer2+3'") ","
                                                     "{'kind':'vlan','name':'v20','nodes':['n1'],'"
                                                     "spec':{'parent':'up0','tag':20,"
                                                     "'address':'10.8.0.1/24'}}"));
    assert_string_not_equal(advice_for(FORCE(ON_VLAN("") "," OVERLAY("blue", "up0", ""))), "");
    assert_string_not_equal(advice_for(FORCE(ON_VLAN(""))), "");
    assert_string_equal(advice_for(FORCE(ON_VLAN(",'encrypt':true"))), "");
    does(0, "change.apply", "{'docs':[" ON_VLAN("") "]}"); /* without consent */
    assert_string_equal(advice_for(FORCE(ON_VLAN(",'ttl':9"))), "");
}

static void test_the_bonds_of_other_nodes_get_one_warning(void **state)
{
    (void)state;
    does(0, "change.apply",
        FORCE("{'kind':'bond','name':'up0','nodes':['n2','n3'],'spec':{'members':['eth0','eth1'],"
              "'mode':'802.3ad','hash_policy':'layer2','address':{'n2':'10.7.0.2/24',"
              "'n3':'10.7.0.3/24'}}}"));
    assert_string_not_equal(
        advice_for(
            FORCE("{'kind':'overlay','name':'red','nodes':['n2','n3'],'spec':{'underlay':'up0'}}")),
        "");
}

static void test_a_bond_of_the_host_keeps_its_policy(void **state)
{
    struct netstate *s = kernel_fake_state(c.node[0].t.kernel);
    struct netif *bond = netstate_add_link(s, "up0", LINK_BOND);
    (void)state;
    bond->index = 1000;
    bond->carrier = true;
    netif_set_uint(bond, NA_UP, 1);
    netif_set_uint(bond, NA_MTU, 1500);
    netif_set_uint(bond, NA_BOND_MODE, 2); /* balance-xor */
    netif_set_uint(bond, NA_BOND_HASH_POLICY, 0);
    netif_set_uint(bond, NA_BOND_ARP_INTERVAL, 0);
    netif_set_name(netstate_link(s, "eth0"), NA_MASTER, "up0");
    netif_set_name(netstate_link(s, "eth1"), NA_MASTER, "up0");
    pass(1000);
    assert_non_null(
        strstr(advice_for(FORCE("{'kind':'nic','name':'up0','nodes':['n1'],'spec':{'address':"
                                "'10.7.0.1/24'}}," OVERLAY("red", "up0", ""))),
            "xmit_hash_policy to layer3+4"));
    does(0, "change.apply", FORCE(BOND(",'mode':'balance-xor','adopt':true")));
    expect_policy("", "layer2");
    assert_non_null(strstr(advice_for(FORCE(OVERLAY("red", "up0", ""))), "--hash-policy layer3+4"));
}

static void test_gre_needs_the_inner_headers(void **state)
{
    const char *gre = FORCE(OVERLAY("red", "up0", ",'encapsulation':'gretap'"));
    (void)state;
    does(0, "change.apply", FORCE(BOND(LACP)));
    assert_non_null(strstr(advice_for(gre), "--hash-policy encap3+4"));
    does(0, "change.apply", SET("'hash_policy':'encap3+4'"));
    assert_string_equal(advice_for(gre), "");
}

static void test_a_bond_with_one_active_member_gets_no_advice(void **state)
{
    (void)state;
    assert_string_equal(advice_for(FORCE(BOND("") "," OVERLAY("red", "up0", ""))), "");
    does(0, "change.apply", FORCE(BOND(LACP ",'hash_policy':'layer2'")));
    does(0, "change.apply", SET("'members':['eth1']"));
    assert_string_equal(advice_for(FORCE(OVERLAY("red", "up0", ""))), "");
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        THREE(test_a_new_bond_hashes_ports),
        THREE(test_a_bond_without_the_field_keeps_layer2),
        THREE(test_no_policy_is_stored_beside_an_older_node),
        THREE(test_a_tunnel_on_a_layer2_bond_gets_advice),
        THREE(test_the_bonds_of_other_nodes_get_one_warning),
        THREE(test_a_bond_of_the_host_keeps_its_policy),
        THREE(test_gre_needs_the_inner_headers),
        THREE(test_a_bond_with_one_active_member_gets_no_advice),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
