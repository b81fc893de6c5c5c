/* ifname_test.c: the interface names that objects create or refer to. */
#include "intent/ifname.h"

#include "intent/kinds/encapsulation.h"
#include "intent/scope.h"
#include "tenant_world.h"

#define LONG_NAME "a-name-of-more-than-fifteen"

static void a_derived_name_leads_back_to_its_object(void **state)
{
    struct world w;
    char key[IFNAME_KEY];
    (void)state;
    world_open(&w);
    world_do(&w, "switch " LONG_NAME "\nport vm switch=lan type=veth peer=inside");
    const struct object *o = tenant_find(&w, KIND_SWITCH, LONG_NAME);
    assert_in_range(strlen(ifname_key(LONG_NAME, key)), 1, IFNAME_MAX);
    assert_string_equal(ifname_long_name(w.in, "n1", key), LONG_NAME);
    assert_string_equal(ifname_long_name(w.in, "n2", key), key);
    assert_ptr_equal(ifname_owner(w.in, "n1", key), o);
    assert_null(ifname_owner(w.in, "n2", key));
    assert_ptr_equal(ifname_owner(w.in, "n1", "inside"), tenant_find(&w, KIND_PORT, "vm"));
    assert_null(ifname_owner(w.in, "n1", "lan")); /* a port only refers to it */
    world_close(&w);
}

static void long_ports_with_one_beginning_have_different_peers(void **state)
{
    struct world w;
    char a[IFNAME_BYTES], b[IFNAME_BYTES];
    (void)state;
    world_open(&w);
    world_do(&w, "port " LONG_NAME "1 type=veth\nport " LONG_NAME "2 type=veth");
    assert_string_not_equal(ifname_of_peer(tenant_find(&w, KIND_PORT, LONG_NAME "1"), a),
        ifname_of_peer(tenant_find(&w, KIND_PORT, LONG_NAME "2"), b));
    assert_string_equal(ifname_of_unique_peer(LONG_NAME "1", 0, b), a);
    assert_string_not_equal(ifname_of_unique_peer(LONG_NAME "1", 1, b), a);
    world_close(&w);
}

static void each_geneve_endpoint_has_a_device_unless_there_are_only_two(void **state)
{
    struct world w;
    const struct ip one = ip_from("192.0.2.1"), two = ip_from("192.0.2.2");
    char single[IFNAME_BYTES];
    (void)state;
    world_open(&w);
    world_do(&w, "overlay mesh nodes=n1,n2,n3 encapsulation=geneve\n"
                 "overlay pair encapsulation=geneve endpoints=node=n1;node=n2");
    const struct object *mesh = tenant_find(&w, KIND_OVERLAY, "mesh");
    const struct tunnel_name a = tunnel_name_of(mesh, &one), b = tunnel_name_of(mesh, &two);
    assert_memory_equal(a.name, "gn-", 3);
    assert_int_equal(strlen(a.name), IFNAME_MAX);
    assert_string_not_equal(a.name, b.name);
    assert_string_not_equal(a.role, b.role);

    const struct object *pair = tenant_find(&w, KIND_OVERLAY, "pair");
    const struct tunnel_name c = tunnel_name_of(pair, &one);
    assert_string_equal(c.name, ifname_of_overlay(&pair->id, single));
    assert_string_equal(c.role, "");
    assert_true(ifname_is_reserved(c.name));
    world_close(&w);
}

static void note_name(void *ctx, const char *name)
{
    map_set_str(ctx, name, ctx);
}

static void the_names_of_a_node_have_their_roles_resolved(void **state)
{
    struct world w;
    struct map names = MAP_INIT;
    (void)state;
    world_open(&w);
    world_do(&w, "set node n1 roles=outside=eno1\nswitch lan uplink=outside\n"
                 "switch away nodes=n2 uplink=eth2");
    intent_ifnames(w.in, "n1", note_name, &names);
    assert_non_null(map_get_str(&names, "lan"));
    assert_non_null(map_get_str(&names, "eno1"));
    assert_int_equal(names.n, 2);

    const struct object *lan = tenant_find(&w, KIND_SWITCH, "lan");
    assert_true(intent_names_link(w.in, "n1", "outside", NULL));
    assert_false(intent_names_link(w.in, "n1", "outside", lan));
    assert_false(intent_names_link(w.in, "n1", "eth2", NULL));
    world_do(&w, "port vm switch=lan");
    assert_true(intent_names_link(w.in, "n1", "lan", lan));
    map_done(&names);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_derived_name_leads_back_to_its_object),
        cmocka_unit_test(long_ports_with_one_beginning_have_different_peers),
        cmocka_unit_test(each_geneve_endpoint_has_a_device_unless_there_are_only_two),
        cmocka_unit_test(the_names_of_a_node_have_their_roles_resolved),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
