/* A journal that version 0.2 wrote is replayed, and written again in the same form. */
#include "netcfg/plan/plan.h"
#include "netcfg/state/netvalue.h"
#include "state_text.h"

#define OWNER "\"owner\":\"41000000000000000000000000000000\""

static const char journal[] =
    "[{\"op\":\"vlan-add\",\"reason\":\"\",\"vid_last\":12,\"row\":{\"link\":\"t1\",\"vid\":10,"
    "\"pvid\":false,\"untagged\":false,\"self\":false," OWNER "}},"
    "{\"op\":\"vlan-delete\",\"reason\":\"\",\"row\":{\"link\":\"t1\",\"vid\":11,\"pvid\":false,"
    "\"untagged\":false,\"self\":false}},"
    "{\"op\":\"addr-add\",\"reason\":\"\",\"row\":{\"link\":\"lan\",\"address\":\"10.0.0.1/24\","
    "\"proto\":0," OWNER ",\"home\":\"eth0\",\"dynamic\":true,\"leased\":true,\"valid_s\":60,"
    "\"preferred_s\":30}},"
    "{\"op\":\"addr-delete\",\"reason\":\"\",\"row\":{\"link\":\"lan\",\"address\":\"fd00::1/64\","
    "\"proto\":86}},"
    "{\"op\":\"fdb-add\",\"reason\":\"\",\"row\":{\"link\":\"vx\",\"mac\":\"00:00:00:00:00:00\","
    "\"dst\":\"192.0.2.2\",\"port\":4790,\"vni\":7," OWNER "}},"
    "{\"op\":\"fdb-delete\",\"reason\":\"\",\"row\":{\"link\":\"vx\",\"mac\":\"00:00:00:00:00:00\","
    "\"dst\":\"192.0.2.3\",\"port\":0,\"vni\":0}},"
    "{\"op\":\"route-add\",\"reason\":\"\",\"row\":{\"link\":\"lan\",\"dst\":\"10.9.0.0/16\","
    "\"via\":\"10.0.0.2\",\"table\":254,\"metric\":5,\"proto\":86," OWNER ",\"src\":\"10.0.0.1\","
    "\"replaces\":true,\"weight\":2,\"more\":[{\"link\":\"lan\",\"via\":\"10.0.0.3\",\"weight\":1,"
    "\"onlink\":true}]}},"
    "{\"op\":\"route-delete\",\"reason\":\"\",\"row\":{\"link\":\"lan\",\"dst\":\"0.0.0.0/0\","
    "\"table\":254,\"metric\":0,\"proto\":3,\"onlink\":true,\"home\":\"eth0\"}}]";

static void an_old_journal_is_replayed(void **state)
{
    (void)state;
    struct netstate s = state_of("link lan bridge ours=A up=1 mtu=1500\n"
                                 "link t1 tap ours=T master=lan\n"
                                 "link vx vxlan ours=V\n"
                                 "addr lan fd00::1/64\n");
    struct value *stored;
    struct plan p;
    assert_int_equal(value_from_json(journal, strlen(journal), &stored, NULL), 0);
    assert_int_equal(plan_from_value(stored, &p, NULL), 0);
    for (size_t i = 0; i < p.n; i++)
        assert_int_equal(netstate_apply(&s, &p.v[i], NULL), 0);
    assert_int_equal(s.vlans.n, 2);
    assert_int_equal(s.vlans.v[1].vid, 12);
    assert_int_equal(s.addrs.n, 1);
    assert_int_equal(s.addrs.v[0].valid_s, 60);
    assert_int_equal(s.fdb.n, 1);
    assert_int_equal(s.fdb.v[0].port, 4790);
    assert_int_equal(s.routes.n, 1);
    assert_int_equal(s.routes.v[0].more_n, 1);

    struct value *again = plan_to_value(&p);
    assert_true(value_equal(stored, again));
    value_free(again);
    value_free(stored);
    plan_done(&p);
    netstate_done(&s);
}

/* Version 0.4 refuses a link with an unknown member of `attrs`, and every TAP has a queue length.
 */
static void a_newer_attribute_is_stored_apart(void **state)
{
    struct netif tap = {.name = "t1", .kind = LINK_TAP}, read;
    (void)state;
    netif_set_uint(&tap, NA_TUN_QUEUE_LENGTH, 4000);
    struct value *stored = netif_to_value(&tap);
    assert_int_equal(value_get(stored, "attrs")->n, 0);
    assert_int_equal(netif_from_value(stored, &read, NULL), 0);
    assert_int_equal(netif_uint(&read, NA_TUN_QUEUE_LENGTH), 4000);
    value_free(stored);
}

static const char attributes_of_0_4[] =
    " up mtu mac master parent addrgenmode vlan.id vlan.protocol bridge.stp bridge.priority "
    "bridge.forward_delay bridge.hello bridge.max_age bridge.ageing bridge.vlan_filtering "
    "bridge.vlan_default_pvid bridge.mcast_snooping bridge.fdb_max_learned vxlan.id "
    "vxlan.local vxlan.port vxlan.ttl vxlan.tos vxlan.learning vxlan.ageing vxlan.limit "
    "vxlan.udp_csum vxlan.remote vxlan.source_ports gre.ttl gre.tos tun.owner tun.multi_queue "
    "tun.vnet_hdr veth.peer veth.peer_mac bond.mode bond.hash_policy bond.lacp_active "
    "bond.lacp_rate bond.min_links bond.miimon bond.updelay bond.downdelay bond.arp_interval "
    "bond.arp_ip_target bond.arp_validate bond.primary vrf.table port.learning port.flood "
    "port.neigh_suppress port.isolated port.hairpin ";

static void every_attribute_that_0_4_lacks_is_marked(void **state)
{
    (void)state;
    for (enum netattr a = 0; a < NA_COUNT; a++) {
        char word[64];
        snprintf(word, sizeof(word), " %s ", netattrs[a].name);
        bool is_known = strstr(attributes_of_0_4, word) != NULL;
        bool is_marked = netattrs[a].flags & NETATTR_SINCE_0_5;
        if (is_known == is_marked)
            fail_msg("%s must %shave NETATTR_SINCE_0_5", netattrs[a].name, is_known ? "not " : "");
    }
}

int main(void)
{
    const struct CMUnitTest tests[] = {cmocka_unit_test(an_old_journal_is_replayed),
        cmocka_unit_test(a_newer_attribute_is_stored_apart),
        cmocka_unit_test(every_attribute_that_0_4_lacks_is_marked)};
    return cmocka_run_group_tests(tests, NULL, NULL);
}
