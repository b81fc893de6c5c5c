/* rename_test.c: what names an object follows it to another name, and nothing else does. */
#include "../intent/world.h"

#include "rules/rename.h"

/* "switch lan {…}" of every follower, one a line. */
static char *followers_text(struct world *w, enum kind kind, const char *name, const char *node,
    const char *to, struct err *e)
{
    const struct object *o = intent_find(w->in, kind, name, node, NULL);
    struct followers f;
    struct buf b = BUF_INIT;
    assert_non_null(o);
    int r = followers_of(w->in, w->ledger, o, to, &f, e);
    for (size_t i = 0; r == 0 && i < f.n; i++) {
        struct value *spec = value_clone(f.v[i]->spec);
        value_set(spec, "key", NULL);
        buf_printf(&b, "%s %s ", schema_kinds[f.v[i]->kind].name, f.v[i]->name);
        value_to_json(spec, 0, &b);
        buf_add_str(&b, "\n");
        value_free(spec);
    }
    if (r < 0)
        buf_add_str(&b, e->what);
    followers_done(&f);
    return buf_take(&b);
}

static void expect_followers(const char *given, enum kind kind, const char *name, const char *node,
    const char *to, const char *expected)
{
    struct world w;
    struct err e = {0};
    world_open(&w);
    world_do(&w, given);
    char *text = followers_text(&w, kind, name, node, to, &e);
    assert_string_equal(text, expected);
    free(text);
    world_close(&w);
}

static void test_ports_follow_their_switch(void **state)
{
    (void)state;
    expect_followers("switch lan nodes=n1\nport g1 nodes=n1 switch=lan vlan=3\n"
                     "port g2 nodes=n1 switch=LAN\nswitch lan2 nodes=n1\n"
                     "port g3 nodes=n1 switch=lan2",
        KIND_SWITCH, "lan", "n1", "office",
        "port g1 {\"switch\":\"office\",\"vlan\":3}\nport g2 {\"switch\":\"office\"}\n");
}

static void test_only_what_means_it(void **state)
{
    (void)state;
    expect_followers("switch lan nodes=n1\nswitch lan nodes=n2\nport g1 nodes=n1 switch=lan\n"
                     "port g2 nodes=n2 switch=lan",
        KIND_SWITCH, "lan", "n2", "office", "port g2 {\"switch\":\"office\"}\n");
}

static void test_ends_uplinks_and_nodes_follow_a_vlan(void **state)
{
    (void)state;
    expect_followers(
        "vlan storage nodes=n1,n2 parent=eth1 tag=110\n"
        "overlay red endpoints=node=n1,vlan=storage;node=n2,vlan=storage\n"
        "switch lan nodes=n1 uplink=storage\nset node n1 management=storage roles=san=storage",
        KIND_VLAN, "storage", NULL, "san0",
        "node n1 {\"labels\":{\"rack\":\"a\"},\"management\":\"san0\",\"roles\":{\"san\":\"san0\"}"
        "}\noverlay red {\"endpoints\":[{\"node\":\"n1\",\"vlan\":\"san0\"},{\"node\":\"n2\","
        "\"vlan\":\"san0\"}]}\nswitch lan {\"uplink\":\"san0\"}\n");
}

/* Each node has a VLAN of its own under one name; a switch on both names it once. */
static void test_one_name_for_two_objects(void **state)
{
    (void)state;
    const char
        *given = "vlan up nodes=n1 parent=eth1 tag=110\nvlan up nodes=n2 parent=eth1 tag=110\n"
                 "switch lan nodes=n1,n2 uplink=up";
    expect_followers(given, KIND_VLAN, "up", "n1", "up1",
        "switch lan {\"uplink\":{\"n1\":\"up1\",\"n2\":\"up\"}}\n");
    expect_followers("vlan up nodes=n1 parent=eth1 tag=110 address=10.0.0.1/24\n"
                     "vlan up nodes=n2 parent=eth1 tag=110 address=10.0.0.2/24\n"
                     "overlay red nodes=n1,n2 vlan=up",
        KIND_VLAN, "up", "n1", "up1", "up is the vlan of overlay red");
}

/* The role says what the interface is called; who uses the role has nothing to follow. */
static void test_a_role_follows_for_those_that_use_it(void **state)
{
    (void)state;
    expect_followers("vlan storage nodes=n1 parent=eth1 tag=110\nset node n1 roles=up=storage\n"
                     "switch lan nodes=n1 uplink=up",
        KIND_VLAN, "storage", "n1", "san0",
        "node n1 {\"labels\":{\"rack\":\"a\"},\"roles\":{\"up\":\"san0\"}}\n");
}

static void test_the_far_end_of_a_veth_keeps_its_name(void **state)
{
    (void)state;
    struct world w;
    world_open(&w);
    world_do(&w, "switch lan nodes=n1\nport db1 nodes=n1 switch=lan type=veth\n"
                 "port web1 nodes=n1 switch=lan");
    const struct object *veth = intent_find(w.in, KIND_PORT, "db1", "n1", NULL);
    const struct object *tap = intent_find(w.in, KIND_PORT, "web1", "n1", NULL);
    struct object *a = object_clone(veth), *b = object_clone(tap);
    rename_keep(w.in, veth, a);
    rename_keep(w.in, tap, b);
    assert_string_equal(value_get_text(a->spec, "peer"), "db1-gst");
    assert_null(value_get(b->spec, "peer"));
    object_free(a);
    object_free(b);
    world_close(&w);
}

static void test_renames_on_two_nodes_merge_in_one_field(void **state)
{
    struct world w;
    struct followers f[2];
    (void)state;
    world_open(&w);
    world_do(&w, "vlan up nodes=n1 parent=eth1 tag=5\nvlan up nodes=n2 parent=eth1 tag=6\n"
                 "switch lan nodes=n1,n2 uplink=up");
    for (size_t i = 0; i < 2; i++)
        assert_int_equal(
            followers_of(w.in, w.ledger, intent_find(w.in, KIND_VLAN, "up", i ? "n2" : "n1", NULL),
                i ? "six" : "five", &f[i], NULL),
            0);
    struct object *edited = f[0].v[0];
    follower_merge(intent_get(w.in, &edited->id), f[1].v[0], NULL, edited);
    assert_string_equal(object_text(edited, "uplink", "n1"), "five");
    assert_string_equal(object_text(edited, "uplink", "n2"), "six");
    followers_done(&f[0]);
    followers_done(&f[1]);
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(test_ports_follow_their_switch),
        cmocka_unit_test(test_only_what_means_it),
        cmocka_unit_test(test_ends_uplinks_and_nodes_follow_a_vlan),
        cmocka_unit_test(test_one_name_for_two_objects),
        cmocka_unit_test(test_renames_on_two_nodes_merge_in_one_field),
        cmocka_unit_test(test_a_role_follows_for_those_that_use_it),
        cmocka_unit_test(test_the_far_end_of_a_veth_keeps_its_name),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
