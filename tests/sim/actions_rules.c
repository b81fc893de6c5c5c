/* actions_rules.c: the actions that rules, admission and the ledger offer. See actions.h. */
#include "actions.h"

#define VLAN "vlan create v --parent eth1 --tag 110"
#define VLAN_WITH_ADDRESS VLAN " --address 10.0.110.1/24"
#define VLAN_ON_TWO VLAN " --node n1,n2 --address n1=10.0.110.1/24,n2=10.0.110.2/24"
#define PAIR "--endpoint node=n1,vlan=v --endpoint node=n2,vlan=v"
#define GUEST_IN_VLAN \
    "switch create lan --uplink eth1 --vlan-filtering", "port create vm1 --switch lan --vlan 110"

static const struct object *object(const struct cnode *n, enum kind kind, const char *name)
{
    return intent_find(n->t.agent->intent, kind, name, n->name, NULL);
}

static void other_address_remains(struct cluster *c, struct cnode *n)
{
    const struct value *list = object_value(object(n, KIND_VLAN, "v"), "address", "n1");
    EXPECT(c, list && list->n == 1 && strcmp(list->v[0]->s, "10.0.111.1/24") == 0);
}

static void n2_keeps_its_uplink(struct cluster *c, struct cnode *n)
{
    EXPECT(c, object_text(object(n, KIND_SWITCH, "a"), "uplink", "n2"));
}

static void has_new_tag(struct cluster *c, struct cnode *n)
{
    world_run(c, 1000);
    EXPECT(c, object_uint(object(n, KIND_VLAN, "v"), "tag", "n1") == 111);
    EXPECT(c, answers(n, "object.show", "{'kind':'vlan','name':'v'}", "\"active\""));
}

static void has_new_vni(struct cluster *c, struct cnode *n)
{
    AWAIT(c, GRANT_MS, claim_is_held(n, 5001));
}

static void parent_is_the_switch(struct cluster *c, struct cnode *n)
{
    const struct object *vlan = object(n, KIND_VLAN, "v");
    EXPECT(c, vlan && strcmp(object_text(vlan, "parent", "n1"), "lan") == 0);
}

static void has_host_prefixes(struct cluster *c, struct cnode *n)
{
    const struct object *o = object(n, KIND_LOOPBACK, "vtep");
    EXPECT(c, strcmp(object_value(o, "address", "n1")->v[0]->s, "10.255.0.1/32") == 0);
    EXPECT(c, strcmp(object_value(o, "address", "n2")->v[0]->s, "10.255.0.2/32") == 0);
}

static void mesh_exists(struct cluster *c, struct cnode *n)
{
    EXPECT(c, object(n, KIND_OVERLAY, "red") && object(n, KIND_OVERLAY, "blue"));
}

/* --- concurrent changes: n3 is cut off from the quorum of n1 and n2 --- */

static void split(struct cluster *c, struct cnode *n)
{
    (void)n;
    world_split(c, 1u << 2);
}

static void heal(struct cluster *c)
{
    world_run(c, 5000);
    net_heal(&c->net);
    world_rest(c);
}

static void same_tag_twice(struct cluster *c, struct cnode *n)
{
    split(c, n);
    life_apply(&n[2], "{'kind':'vlan','name':'a','spec':{'parent':'eth1','tag':110}}");
    world_run(c, 1000);
    life_apply(n, "{'kind':'vlan','name':'b','nodes':'all','spec':{'parent':'eth1','tag':110}}");
    heal(c);
}

static void same_name_twice(struct cluster *c, struct cnode *n)
{
    split(c, n);
    life_apply_provisional(&n[2], "{'kind':'switch','name':'lan','nodes':'all'}");
    world_run(c, 5000);
    life_apply(&n[2], "{'kind':'port','name':'vm1','spec':{'switch':'lan'}}");
    life_apply(n, "{'kind':'switch','name':'lan','nodes':'all','spec':{'ageing_s':60}}");
    world_run(c, 20000);
    heal(c);
}

static void winner_remains(struct cluster *c, struct cnode *n)
{
    const struct object *lan = object(n, KIND_SWITCH, "lan");
    EXPECT(c, lan && object_uint(lan, "ageing_s", NULL) == 60);
}

static void same_vni_twice(struct cluster *c, struct cnode *n)
{
    split(c, n);
    claim_ask(&n[2], 5000);
    claim(n, 5000);
    heal(c);
}

static void two_nodes_of_one_name(struct cluster *c, struct cnode *n)
{
    struct cnode *first = cluster_add(c), *second = cluster_add(c);
    snprintf(second->name, sizeof(second->name), "%s", "n4");
    world_split(c, 1u << 2 | 1u << second->i);
    world_run(c, 10000);
    EXPECT(c, life_join(first, &n[0], 30000) && life_join(second, &n[2], 30000));
    world_run(c, 10000);
    net_heal(&c->net);
    world_run(c, 15000);
}

static void node_joins(struct cluster *c, struct cnode *n)
{
    world_join(c, n);
}

/* n3 is removed while n4, which is cut off, writes a document that refers to it. */
static void refer_to_removed(struct cluster *c, struct cnode *n, const char *document)
{
    world_split(c, 1u << 3);
    life_apply(&n[3], "%s", document);
    world_run(c, 20000);
    life_remove(n, &n[2]);
    world_run(c, 20000);
    net_heal(&c->net);
    world_run(c, 30000);
}

static void object_on_removed(struct cluster *c, struct cnode *n)
{
    refer_to_removed(c, n, "{'kind':'switch','name':'lan','nodes':'n3'}");
}

static void nodes_with_removed(struct cluster *c, struct cnode *n)
{
    refer_to_removed(c, n,
        "{'kind':'switch','name':'lan','nodes':['n3','n4'],'spec':{'uplink':{'n3':'eth1','n4':'"
        "eth1'}}}");
}

static void value_for_removed(struct cluster *c, struct cnode *n)
{
    refer_to_removed(c, n,
        "{'kind':'switch','name':'lan','nodes':'all','spec':{'uplink':{'n3':'eth1','n4':'eth1'}}}");
}

/* clang-format off */
static const struct action_row rows[] = {
    /* --- another object has what the change needs --- */
    {"delete-holder", .setup = {"nic set eth1 --mtu 9000"}, .ask = "bond create up0 --members eth1",
        .code = "uplink-taken"},
    {"free-uplink", .setup = {"switch create a --uplink eth1"}, .ask = "bond create up0 --members eth1",
        .code = "uplink-taken"},
    {"free-uplink", 2, {"switch create a --node n1,n2 --uplink eth1"}, .ask = "switch create b --uplink eth1",
        .code = "uplink-taken", .check = n2_keeps_its_uplink},
    {"free-address", .setup = {VLAN_WITH_ADDRESS ",10.0.111.1/24"},
        .ask = "switch create lan --address 10.0.110.1/24", .code = "address-taken", .check = other_address_remains},
    {"free-address", 2, {VLAN_ON_TWO}, .ask = "switch create lan --address 10.0.110.1/24", .code = "address-taken"},
    {"free-mac", .setup = {"switch create lan", "port create vm1 --switch lan --mac 52:54:00:00:00:01"},
        .ask = "port create vm2 --switch lan --mac 52:54:00:00:00:01", .code = "address-taken"},
    {"tags-per-parent", .setup = {VLAN}, .ask = "vlan create w --parent eth2 --tag 110", .code = "vlan-tag-taken"},
    {"raise-switch-limit", .setup = {"cluster set --switches-per-node-max 1", "switch create a"},
        .ask = "switch create b", .code = "switches-max"},

    /* --- immutable fields --- */
    {"recreate", .setup = {VLAN_WITH_ADDRESS, "switch create lan --uplink v"}, .ask = "vlan set v --tag 111",
        .code = "field-immutable", .check = has_new_tag},
    {"recreate", 2, {VLAN_ON_TWO, "overlay create blue --vni 5000 " PAIR}, .ask = "overlay set blue --vni 5001",
        .code = "field-immutable", .check = has_new_vni},
    {"delete-to-recreate", .setup = {VLAN_WITH_ADDRESS, "vlan create w --parent eth1 --tag 120 --address 10.0.120.1/24",
        "overlay create blue --vlan v --vni 5000"},
        .ask = "call change.apply {'docs':[{'kind':'overlay','name':'blue','spec':{'vlan':'w','vni':5000}}]}",
        .code = "field-immutable"},
    {"alias-renamed-nic", .setup = {VLAN}, .ask = "vlan set v --parent eth2", .code = "field-immutable"},

    /* --- MTUs --- */
    {"raise-parent-mtu", .setup = {"nic set eth1 --mtu 1500"}, .ask = VLAN " --mtu 9000", .code = "field-range"},
    {"lower-vlan-mtu", .setup = {"nic set eth1 --mtu 9000", VLAN " --mtu 9000"}, .ask = "nic set eth1 --mtu 1500",
        .code = "field-range"},
    {"raise-underlay-mtu", .setup = {"nic set eth1 --mtu 9000", VLAN_WITH_ADDRESS " --mtu 1500"},
        .ask = "overlay create blue --vlan v --mtu 1500", .code = "overlay-underlay"},
    {"auto-mtu", .setup = {VLAN_WITH_ADDRESS, "overlay create blue --vlan v --mtu 1450"},
        .ask = "vlan set v --mtu 1400", .code = "overlay-underlay"},
    {"auto-mtu", .setup = {"bond create in0 --members eth1 --mtu 1400"},
        .ask = "bond create up0 --members in0 --mtu 1500", .code = "field-conflict"},

    /* --- overlays --- */
    {"create-underlay", .ask = "overlay create blue --vlan v", .code = "ref-unknown",
        .inputs = {"eth1", "110", "10.0.110.1/24"}},
    {"address-endpoint", .setup = {VLAN}, .ask = "overlay create blue --vlan v", .code = "overlay-underlay",
        .inputs = {"10.0.110.1/24"}},
    {"address-endpoint", .setup = {VLAN " --dhcp"}, .ask = "overlay create blue --vlan v",
        .code = "overlay-underlay", .inputs = {"10.0.110.1/24"}},
    {"address-endpoint", 2, {"switch create under --node n1,n2"},
        .ask = "overlay create blue --underlay under --endpoint node=n1 --endpoint node=n2",
        .code = "overlay-underlay", .inputs = {"10.0.1.1/24", "10.0.1.2/24"}},
    {"address-endpoint", 2, {VLAN " --node n1,n2 --address n1=10.0.110.1/24,n2=10.0.111.2/24"},
        .ask = "overlay create blue " PAIR, .code = "overlay-ends", .inputs = {"10.0.110.2/24"}},
    {"create-mesh", 2, {VLAN_ON_TWO, "overlay create blue " PAIR}, .ask = "overlay create red " PAIR,
        .code = "tunnel-taken", .replaces = true, .check = mesh_exists},
    {"set-vni-pool", .setup = {VLAN_WITH_ADDRESS}, .ask = "overlay create blue --vlan v --vni gold",
        .code = "ref-unknown", .inputs = {"7000-7099"}},
    {"set-vni-range", .setup = {VLAN_WITH_ADDRESS, "cluster set --vni-range 7000-7000", "overlay create blue --vlan v"},
        .ask = "overlay create red --vlan v", .code = "vni-exhausted", .inputs = {"7000-7099"}},
    {"use-host-prefixes", 2, {"loopback create vtep --node n1,n2 --address n1=10.255.0.1/24,n2=10.255.0.2/24"},
        .ask = "call change.plan {'docs':[{'kind':'overlay','name':'blue','nodes':'all','spec':{'underlay':'vtep'}}]}",
        .code = "overlay-ends", .check = has_host_prefixes},

    /* --- ports and their VLANs --- */
    {"enable-vlan-filtering", .setup = {"switch create lan"}, .ask = "port create vm1 --switch lan --vlan 10",
        .code = "field-conflict"},
    {"create-filtering-switch", .setup = {VLAN_WITH_ADDRESS, "overlay create blue --vlan v"},
        .ask = "port create vm1 --switch blue --vlan 10", .code = "field-conflict", .inputs = {"lan"}},
    {"clear-port-vlans", .setup = {GUEST_IN_VLAN, "port create vm2 --switch lan --trunk 20"},
        .ask = "switch set lan --no-vlan-filtering", .code = "field-conflict"},
    {"create-vlan-on-switch", .setup = {GUEST_IN_VLAN}, .ask = VLAN, .code = "in-use", .replaces = true,
        .check = parent_is_the_switch},
    {"move-vlan-to-switch", .setup = {"switch create lan --uplink eth1 --vlan-filtering", VLAN_WITH_ADDRESS},
        .ask = "call change.plan {'docs':[{'kind':'port','name':'vm1','spec':{'switch':'lan','vlan':110}}]}",
        .code = "parent-carries-switch", .check = parent_is_the_switch},
    {"create-fast-switch", .ask = "port create vm1 --vale fast", .code = "ref-unknown"},
    {"reconnect", .setup = {"switch create a", "switch create b", "port create vm1 --switch a"},
        .ask = "switch delete a", .code = "in-use", .inputs = {"b"}},
    {"repeat-yes", .setup = {"switch create a", "port create vm1 --switch a"}, .ask = "switch delete a",
        .code = "in-use"},

    /* --- objects that are not admitted --- */
    {"delete-inactive", .setup = {VLAN_WITH_ADDRESS, "overlay create blue --vlan v", "vlan delete v"},
        .ask = "status", .code = "ref-unknown"},
    {"delete-inactive", 3, .prepare = same_tag_twice, .ask = "conflicts"},
    {"delete-inactive", 3, .prepare = same_name_twice, .ask = "switch list", .check = winner_remains},
    {"reattach-port", 3, .prepare = same_name_twice, .ask = "port list", .code = "name-taken"},
    {"auto-vni", 3, .prepare = same_vni_twice, .ask = "status", .code = "vni-taken"},
    {"rename-namesake", 3, .prepare = two_nodes_of_one_name, .ask = "conflicts", .inputs = {"other"}},
    {"keep-nodes-with-parent", .setup = {"vlan create v --node all --parent n1=eth1 --tag 110"},
        .prepare = node_joins, .ask = "status", .code = "field-missing"},
    {"delete-leftover", 5, .prepare = object_on_removed, .ask = "conflicts"},
    {"drop-leftover-node", 5, .prepare = nodes_with_removed, .ask = "conflicts"},
    {"drop-leftover-value", 5, .prepare = value_for_removed, .ask = "conflicts"},
};
/* clang-format on */

ACTION_ROWS(rows)
