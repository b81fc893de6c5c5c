/* node_rename_test.c: an object follows a node that is renamed or removed. */
#include "intent/node_rename.h"

#include "world.h"

static void every_mention_of_the_node_follows(void **state)
{
    static const struct {
        const char *before, *to, *after; /* the node is n2; `after` NULL: it is not mentioned */
    } rows[] = {
        {"switch s nodes=n2,n3", "z", "switch s nodes=n3,z"},
        {"switch s nodes=n2,n3", NULL, "switch s nodes=n3"},
        {"switch s nodes=n2", NULL, "switch s nodes=n2"}, /* a list cannot be empty */
        {"switch s nodes=n1,n3 uplink=n2", "z", NULL},
        {"switch s nodes=rack=b uplink=n2=eth1,n3=eth2", "z",
            "switch s nodes=rack=b uplink=z=eth1,n3=eth2"},
        {"switch s nodes=rack=b uplink=n2=eth1,n3=eth2", NULL,
            "switch s nodes=rack=b uplink=n3=eth2"},
        {"router r exit_nodes=n2,n1", "z", "router r exit_nodes=z,n1"},
        {"router r exit_nodes=n2,n1", NULL, "router r exit_nodes=n1"},
        {"router r exit_nodes=n2", NULL, "router r"},
        {"router r exit_nodes=n3", "z", NULL},
        {"overlay o endpoints=node=n2,vlan=v;address=192.0.2.9;node=n1", "z",
            "overlay o endpoints=node=z,vlan=v;address=192.0.2.9;node=n1"},
        {"overlay o endpoints=node=n2,vlan=v;address=192.0.2.9;node=n1", NULL,
            "overlay o endpoints=address=192.0.2.9;node=n1"},
        {"overlay o endpoints=node=n1;node=n3", "z", NULL},
    };
    struct world w;
    (void)state;
    world_open(&w);
    for (size_t i = 0; i < ARRAY_LEN(rows); i++) {
        struct change *before = world_change(&w, rows[i].before);
        struct change *after = world_change(&w, rows[i].after ? rows[i].after : rows[i].before);
        struct object *o = object_clone(before->ops[0].object);
        const struct object *expected = after->ops[0].object;
        if (node_renamed_in(o, "n2", rows[i].to) != (rows[i].after != NULL) ||
            !nodes_equal(&o->nodes, &expected->nodes) || !value_equal(o->spec, expected->spec))
            fail_msg("row %zu: %s", i, rows[i].before);
        object_free(o);
        change_free(before);
        change_free(after);
    }
    world_close(&w);
}

int main(void)
{
    const struct CMUnitTest tests[] = {
        cmocka_unit_test(every_mention_of_the_node_follows),
    };
    return cmocka_run_group_tests(tests, NULL, NULL);
}
