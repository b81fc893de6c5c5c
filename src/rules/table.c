/* table.c: the tables of rules and of kinds.
 *
 * Owns the order in which rules look, and the rows of those that are about objects of many kinds.
 * What is about one kind stands in its own file, which the table of kinds names. */
#include "intent/kinds/vale.h"
#include "intent/reference.h"
#include "rules/kind.h"

/* Their rules look in the order of the list. */
#define RULES_DECLARED(NAME, name, traits) extern const struct kind_rules rules_of_##name;
#define RULES_LISTED(NAME, name, traits) [KIND_##NAME] = &rules_of_##name,
KINDS(RULES_DECLARED)
static const struct kind_rules *const kinds[KIND_COUNT] = {KINDS(RULES_LISTED)};

/* clang-format off */
/* What a change may not do to an object. */
static const struct rule changes[] = {
    {"named-twice", RULE_CHANGE, K_ALL, rule_twice,
        .refuses = "… appears twice in one change",
        .why = "a change has one document per object, because two could contradict each other"},
    {"managed", RULE_CHANGE, K_MANAGED, rule_managed,
        .refuses = "… cannot be created by a change\n… cannot be deleted by a change",
        .why = "nodes are added by `karctl join`, and removed by `karctl leave` or `karctl node remove`; the "
               "only cluster object is created by `karctl init`"},
    {"read-only", RULE_CHANGE, K_ALL, rule_read_only,
        .refuses = "the … of … cannot be changed",
        .why = "the field is read-only"},
    {"immutable", RULE_CHANGE, K_PLACED, rule_immutable,
        .refuses = "the … of … cannot be changed",
        .why = "the field is fixed at creation; delete the object and create it again with the new value"},
};

/* What holds for every object, or for all that have a field. */
static const struct rule states[] = {
    {"nodes", RULE_OBJECT, K_PLACED, rule_nodes, .merge = MERGE_STATE,
        .refuses = "there is no node …",
        .warns = "no node matches …",
        .why = "objects are configured on nodes of the cluster; a selector that matches no node yet may match "
               "one later"},
    {"per-node", RULE_OBJECT, K_PLACED, rule_per_node, .merge = MERGE_STATE,
        .refuses = "there is no node …\n"
                   "… has … for … but is not configured there\n"
                   "… has no … on …",
        .why = "a per-node field can have values only for the object's nodes, and a required field needs a "
               "value for each of them"},
    {"name-reserved", RULE_OBJECT, K_INTERFACE, rule_name_reserved, .merge = MERGE_IMPOSSIBLE,
        .refuses = "the name … is reserved",
        .why = "names of the form `vx-XXXXXXXX` are used for the tunnel interfaces of overlays, and those with `xr-`, "
               "`xh-` or `xt-` for the exits of routers"},
    {"name-spans", RULE_OBJECT, K_INTERFACE | K(NIC), rule_name_span, .merge = MERGE_CLAIM,
        .refuses = "the name … is taken in the cluster",
        .why = "the name of an object on several nodes is unique in the cluster, even if the two objects "
               "share no node"},
    {"name", RULE_SITE, K_PLACED, rule_name, .merge = MERGE_ADMISSION,
        .refuses = "the name … is taken on …",
        .why = "interface names are unique on a node, across all kinds and regardless of case; this includes "
               "the tunnel interface of an overlay and the peer of a veth. Routes and policy rules have separate namespaces"},
    {"name-meant", RULE_SITE, K_INTERFACE, rule_name_meant, .merge = MERGE_STATE,
        .refuses = "the name … is taken on …",
        .why = "another object refers to a host interface of that name, and would refer to the new object "
               "instead"},
    {"name-role", RULE_SITE, K_INTERFACE, rule_name_role, .merge = MERGE_AUDIT,
        .refuses = "the name … is taken on …",
        .why = "the name is a role of that node, an alias for one of its interfaces"},
    {"address", RULE_SITE, K_ADDRESSED, rule_address, .merge = MERGE_AUDIT,
        .refuses = "address … is taken on …",
        .why = "an address is used by one object per node; only a /32 or /128, or an address of NICs and adopted interfaces, can be shared"},
    {"address-host", RULE_OBJECT, K_ADDRESSED, rule_address_host, .merge = MERGE_IMPOSSIBLE,
        .refuses = "address … of … is not a host address",
        .why = "the first and last addresses of an IPv4 subnet are its network and broadcast addresses"},
    {"address-shared", RULE_OBJECT, K_ADDRESSED, rule_address_shared,
        .warns = "… assigns the same address to … nodes",
        .why = "the address is a duplicate if the nodes share a network"},
    {"address-twice", RULE_OBJECT, K_ADDRESSED, rule_address_twice,
        .warns = "address … of … is also used on …",
        .why = "the address is a duplicate if the nodes share a network"},
    {"address-mtu", RULE_SITE, K_WITH_GATEWAY, rule_address_mtu, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… has MTU … and the IPv6 address …",
        .why = "IPv6 requires an MTU of at least 1280"},
    {"address-pool", RULE_OBJECT, K_ADDRESSED, rule_pool, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… has too many address pools\nno node would use the address pool of …",
        .why = "a node gets one address from each pool, unless it has an `address` of its own or uses DHCP"},
    {"pool-exhausted", RULE_SITE, K_ADDRESSED | K(OVERLAY), rule_pool_exhausted, .merge = MERGE_STATE,
        .refuses = "no address is left for … on …",
        .why = "the address pool or the overlay's subnet has fewer free addresses than the object has nodes"},
    {"subnet", RULE_OBJECT, K_SWITCHES, rule_subnet, .merge = MERGE_CLAIM,
        .refuses = "… has too many subnets\nno subnet is left for …\n… has MTU … and an IPv6 subnet",
        .why = "an overlay or a switch has one subnet of each IP family; `auto` takes free ones from `subnet_pool`"},
    {"subnet-pool", RULE_OBJECT, K(CLUSTER), rule_subnet_pool, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… cannot be a subnet pool",
        .why = "automatic subnets are a /24 or a /64 of a unicast network"},
    {"subnet-overlap", RULE_SITE, K_ADDRESSED | K(OVERLAY), rule_subnet_overlap, .merge = MERGE_AUDIT,
        .refuses = "subnet … of … overlaps … on …",
        .why = "a node has one route to a subnet, so it would not reach the hosts behind the other interface"},
    {"subnet-nodes", RULE_OBJECT, K_SWITCHES, rule_subnet_nodes, .merge = MERGE_AUDIT,
        .refuses = "subnet … of … contains the address of node …",
        .why = "the cluster's own traffic would be sent to the guests"},
    {"peer", RULE_SITE, K_WITH_GATEWAY, rule_peer, .merge = MERGE_IMPOSSIBLE,
        .refuses = "peer … of … has no local address on …\n"
                   "peer … of … is its own address on …",
        .why = "a point-to-point link has a local address and a different peer address"},
    {"gateway", RULE_SITE, K_WITH_GATEWAY, rule_gateway, .merge = MERGE_STATE,
        .refuses = "… has a gateway but no address on …\n"
                   "gateway … of … is its own address on …\n"
                   "gateway … of … is a local address on …\n"
                   "gateway … of … is not a host address on …\n"
                   "gateway … of … is outside its subnet on …",
        .why = "a gateway is another host in one of the interface's subnets; it can be outside them if the "
               "address is a /32 or /128, or if `onlink` is set"},
    {"gateway6", RULE_SITE, K_WITH_GATEWAY, rule_gateway6, .merge = MERGE_IMPOSSIBLE,
        .refuses = "gateway6 … of … is not an IPv6 address\n… has two IPv6 gateways on …",
        .why = "an interface has one gateway for each IP family"},
    {"vlan-dhcp", RULE_SITE, K_WITH_GATEWAY, rule_dhcp, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… has both a static address and DHCP on …",
        .why = "an interface uses either static addresses or DHCP"},
};

/* Who is touched when an object changes or goes. */
static const struct rule uses[] = {
    {"isolates", RULE_MOVE, K_INTERFACE & ~(K(PORT) | K(ROUTER) | K(FIREWALL)), rule_isolates, tell_isolates,
        .warns = "deleting … isolates …\nmoving … isolates …",
        .why = "guests and other objects are connected through the object"},
    {"touches-vms", RULE_MOVE, K(SWITCH) | K(OVERLAY) | K(VALE), rule_touches_vms, tell_touches_vms,
        .warns = "changing … affects …",
        .why = "the attached guests may be interrupted"},
    {"moves-ends", RULE_MOVE, K_CARRIERS, rule_moves_ends, tell_moves_ends,
        .warns = "changing … moves the endpoints of …",
        .why = "the VTEP address changes, so external VTEPs must be reconfigured"},
    {"loses-ends", RULE_MOVE, K_CARRIERS, rule_loses_ends, tell_loses_ends,
        .warns = "the endpoints of … lose their address on …",
        .why = "packets from remote endpoints no longer arrive"},
};
/* clang-format on */

const struct kind_rules *rules_of(enum kind kind)
{
    return kinds[kind];
}

const char *rules_connected_by(const struct object *o, const char *node)
{
    if (o->kind == KIND_VALE)
        return vale_parent_field(o, node);
    return vale_named_by(o) ? "vale" : rules_of(o->kind)->connected_by;
}

bool rules_carries(enum kind below, enum kind above)
{
    for (const struct field *f = schema_kinds[above].fields; f->name; f++)
        if (f->refs & 1u << below && !field_is_reference(f))
            return true;
    return false;
}

/* The tables one after the other: what changes, what stays of each kind, states, the rules of each
 * kind, uses. */
static struct rule_rows rows_at(size_t table)
{
    const size_t n = KIND_COUNT;
    if (table == 0)
        return (struct rule_rows)RULE_ROWS(changes);
    if (table <= n)
        return kinds[table - 1]->fixed;
    if (table == n + 1)
        return (struct rule_rows)RULE_ROWS(states);
    if (table <= 2 * n + 1)
        return kinds[table - n - 2]->rows;
    return (struct rule_rows)RULE_ROWS(uses);
}

const struct rule *rules_each(struct rule_cursor *c)
{
    while (c->at == c->rows.n) {
        if (c->table == 2 * KIND_COUNT + 3)
            return NULL;
        c->rows = rows_at(c->table++);
        c->at = 0;
    }
    c->order++;
    return &c->rows.v[c->at++];
}
