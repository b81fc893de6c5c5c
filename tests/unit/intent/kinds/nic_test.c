/* A shared nic object, and the local ones that override it. */
#include "intent/kinds/nic.h"

#include "intent/requirement.h"
#include "world.h"

static void a_local_object_overrides_the_shared_one(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "set node n2 roles=uplink=eth1\nnic uplink nodes=n2 mtu=1400");
    world_do(&w, "nic eth1@all nodes=n1,n2 mtu=9000 address=n1=10.0.0.1/24");
    const struct object *shared = nic_shared(w.in, "eth1");
    assert_ptr_equal(nic_override(w.in, shared, "n2"), nic_local(w.in, "uplink", "n2"));
    assert_null(nic_override(w.in, shared, "n3"));
    assert_true(intent_on_node(w.in, shared, "n1"));
    assert_false(intent_on_node(w.in, shared, "n2"));
    assert_int_equal(intent_count_on(w.in, "n2", KIND_NIC), 1);
    assert_string_equal(requirement_unmet(w.in, shared, "n1", LEVEL_0_2).field, "nodes");
    assert_null(requirement_unmet(w.in, nic_local(w.in, "uplink", "n2"), "n1", LEVEL_0_2).field);

    world_do(&w, "delete nic uplink@n2");
    assert_ptr_equal(intent_each_on(w.in, "n2", KIND_NIC, &(size_t){0}), shared);
    struct value *n1 = nic_inherited(w.in, "eth1", "n1"), *n2 = nic_inherited(w.in, "uplink", "n2");
    struct value *n3 = nic_inherited(w.in, "eth1", "n3");
    assert_string_equal(value_get(n1, "address")->v[0]->s, "10.0.0.1/24");
    assert_int_equal(n2->n, 1);
    assert_int_equal(value_get_int(n2, "mtu", 0), 9000);
    assert_int_equal(n3->n, 0);
    value_free(n1);
    value_free(n2);
    value_free(n3);
    world_do(&w, "set nic eth1 address=");
    assert_string_equal(
        requirement_unmet(w.in, nic_shared(w.in, "eth1"), "n1", LEVEL_0_2).field, "nodes");
    world_close(&w);
}

static void a_device_has_the_name_that_its_node_published(void **state)
{
    struct world w;
    (void)state;
    world_open(&w);
    world_do(&w, "set node n1 roles=a=52-54-00-00-00-0A,b=03:00.0 devices=0000:03:00.0=eth3");
    assert_string_equal(intent_ifname(w.in, "n1", "a"), "52:54:00:00:00:0a");
    assert_string_equal(intent_ifname(w.in, "n1", "b"), "eth3");
    assert_string_equal(
        requirement_unmet(w.in, intent_node(w.in, "n1"), "n1", LEVEL_0_2).field, "roles");
    world_do(&w, "nic b nodes=n1 gro=on");
    assert_true(nic_is_tuned(nic_local(w.in, "b", "n1")));
    assert_false(nic_sets_link(nic_local(w.in, "b", "n1")));
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(a_local_object_overrides_the_shared_one),
        cmocka_unit_test(a_device_has_the_name_that_its_node_published),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
