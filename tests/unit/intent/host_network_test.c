/* host_network_test.c: the objects that a node keeps without its cluster. */
#include "intent/host_network.h"

#include "tenant_world.h"

static void expect_names(const struct object_list *l, const char *expected)
{
    struct buf b = BUF_INIT;
    for (size_t i = 0; i < l->n; i++)
        buf_printf(&b, "%s ", l->v[i]->name);
    assert_text(&b, expected);
}

static void what_depends_on_an_overlay_needs_the_cluster(void **state)
{
    struct world w;
    struct object_list own = {0}, others = {0};
    (void)state;
    world_open(&w);
    world_do(&w, "overlay wide nodes=n1,n2\nswitch lan nodes=n1,n2\nswitch away nodes=n2\n"
                 "switch above uplink=wide\nport direct switch=lan\nport indirect switch=above");
    host_network_of(w.in, "n1", &own, &others);
    expect_names(&own, "lan direct ");
    expect_names(&others, "wide above indirect ");
    object_list_done(&own);
    object_list_done(&others);
    world_close(&w);
}

static void a_copy_has_only_the_values_of_its_node(void **state)
{
    struct world w;
    struct object_list own = {0}, others = {0};
    (void)state;
    world_open(&w);
    world_do(&w, "switch lan nodes=n1,n2 uplink=n1=eth1,n2=eth2 stp=true\n"
                 "port vm nodes=n2 switch=lan assigned_mac=52:54:00:00:00:01");
    struct change *expected = world_change(&w,
        "switch x nodes=n2 uplink=eth2 stp=true\n"
        "port y nodes=n2 switch=lan guest_mac=52:54:00:00:00:01");
    host_network_of(w.in, "n2", &own, &others);
    expect_names(&own, "lan vm ");
    for (size_t i = 0; i < own.n; i++) {
        assert_true(nodes_equal(&own.v[i]->nodes, &expected->ops[i].object->nodes));
        assert_true(value_equal(own.v[i]->spec, expected->ops[i].object->spec));
    }
    change_free(expected);
    object_list_done(&own);
    object_list_done(&others);
    world_close(&w);
}

static void a_namesake_is_an_object_that_would_collide_on_the_node(void **state)
{
    static const struct {
        const char *kept;
        bool collides;
    } rows[] = {
        {"switch lan", true}, {"vlan lan parent=eth0 tag=5", true}, {"switch away", false},
        {"route lan to=10.0.0.0/8", false}, {"route out to=10.0.0.0/8", true}, {"nic eth1", true},
        {"nic eth2", false}, /* its own settings override the shared ones */
    };
    struct world w, former;
    (void)state;
    world_open(&w);
    world_open(&former);
    world_do(&w, "switch lan nodes=n1,n2\nswitch away nodes=n2\nroute out to=10.9.0.0/16\n"
                 "nic eth1 nodes=n1\nnic eth2 nodes=n1,n2");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct change *c = world_change_by(&former, 1, rows[i].kept);
        const struct object *o = c->ops[0].object, *found = host_network_namesake(w.in, o, "n1");
        assert_string_equal(found ? found->name : "", rows[i].collides ? o->name : "");
        change_free(c);
    }
    struct object *renamed = object_clone(tenant_find(&w, KIND_SWITCH, "lan"));
    renamed->name[0] = 'w';
    assert_ptr_equal(
        host_network_namesake(w.in, renamed, "n1"), tenant_find(&w, KIND_SWITCH, "lan"));
    assert_null(host_network_namesake(w.in, renamed, "n3"));
    object_free(renamed);
    world_close(&former);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(what_depends_on_an_overlay_needs_the_cluster),
        cmocka_unit_test(a_copy_has_only_the_values_of_its_node),
        cmocka_unit_test(a_namesake_is_an_object_that_would_collide_on_the_node),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
