/* table.c: the tables of rules and of kinds.
 *
 * Owns the order in which rules look, and the rows of those that are about objects of many kinds.
 * What is about one kind stands in its own file, which the table of kinds names. */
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
        .refuses = "… is named twice in one change",
        .why = "one change has one document for an object, since two could contradict each other"},
    {"managed", RULE_CHANGE, K_MANAGED, rule_managed,
        .refuses = "… cannot be created by a change\n… cannot be deleted by a change",
        .why = "nodes come and go by `karctl join`, `karctl leave` and `karctl node remove`; the cluster "
               "has one object of settings, made when it was founded"},
    {"read-only", RULE_CHANGE, K_ALL, rule_read_only,
        .refuses = "the … of … cannot be changed",
        .why = "the agents set this field; operators only see it"},
    {"immutable", RULE_CHANGE, K_PLACED, rule_immutable,
        .refuses = "the … of … cannot be changed",
        .why = "the field stays as it was made; the fix in the message deletes the object and creates it "
               "with the new value"},
};

/* What holds for every object, or for all that have a field. */
static const struct rule states[] = {
    {"nodes", RULE_OBJECT, K_PLACED, rule_nodes,
        .refuses = "there is no node …",
        .warns = "no node matches …",
        .why = "objects stand on members of the cluster; a label that no node has yet may be given to one "
               "later"},
    {"per-node", RULE_OBJECT, K_PLACED, rule_per_node,
        .refuses = "there is no node …\n… has … for … but does not stand there\n… has no … on …",
        .why = "a field that is given per node has values for nodes on which the object stands; one that is "
               "required has a value for each of them"},
    {"name-reserved", RULE_OBJECT, K_INTERFACE, rule_name_reserved,
        .refuses = "the name … is reserved",
        .why = "`vx-` and eight digits are the names of overlays' devices"},
    {"name-spans", RULE_OBJECT, K_INTERFACE, rule_name_span,
        .refuses = "the name … is taken in the cluster",
        .why = "an object on several nodes has its name alone in the whole cluster, also where it shares no "
               "node with the other"},
    {"name", RULE_SITE, K_PLACED, rule_name,
        .refuses = "the name … is taken on …",
        .why = "an interface has its name alone on a node, whatever its kind and in whatever letter case; an "
               "overlay also takes that of its device, a veth that of its far end. Routes have names of their own"},
    {"name-meant", RULE_SITE, K_INTERFACE, rule_name_meant,
        .refuses = "the name … is taken on …",
        .why = "another object names an interface of the host that is called so, and would mean the new one "
               "from then on"},
    {"name-role", RULE_SITE, K_INTERFACE, rule_name_role,
        .refuses = "the name … is taken on …",
        .why = "it is a role of that node, which stands for one of its interfaces"},
    {"address", RULE_SITE, K_ADDRESSED, rule_address,
        .refuses = "address … is taken on …",
        .why = "an address belongs to one object of a node; only a /32 or /128 may be on several"},
    {"address-host", RULE_OBJECT, K_ADDRESSED, rule_address_host,
        .refuses = "address … of … is no host's address",
        .why = "the first and the last address of an IPv4 subnet mean all of its hosts"},
    {"address-shared", RULE_OBJECT, K_ADDRESSED, rule_address_shared,
        .warns = "… gives one address to … nodes",
        .why = "it is a duplicate if they are on one network"},
    {"address-twice", RULE_OBJECT, K_ADDRESSED, rule_address_twice,
        .warns = "address … of … is on … too",
        .why = "it is a duplicate if the networks of the two nodes meet"},
    {"address-mtu", RULE_SITE, K_WITH_GATEWAY, rule_address_mtu,
        .refuses = "… has MTU … and the IPv6 address …",
        .why = "Linux has no IPv6 on an interface whose MTU is below 1280"},
    {"peer", RULE_SITE, K_WITH_GATEWAY, rule_peer,
        .refuses = "peer … of … has no address on …\npeer … of … is its own address on …",
        .why = "a point-to-point address has a local and a remote end"},
    {"gateway", RULE_SITE, K_WITH_GATEWAY, rule_gateway,
        .refuses = "… has a gateway but no address on …\n"
                   "gateway … of … is its own address on …\n"
                   "gateway … of … is an address of … itself\n"
                   "gateway … of … is no router's address on …\n"
                   "gateway … of … is outside its subnet on …",
        .why = "a gateway is another host, in a subnet in which the interface has an address, unless that is a "
               "/32 or /128 or `onlink` is set"},
    {"gateway6", RULE_SITE, K_WITH_GATEWAY, rule_gateway6,
        .refuses = "gateway6 … of … is not an IPv6 address\n… has two IPv6 gateways on …",
        .why = "an interface has one gateway for each IP family"},
    {"vlan-dhcp", RULE_SITE, K_WITH_GATEWAY, rule_dhcp,
        .refuses = "… has both a static address and DHCP on …",
        .why = "an interface takes its address from the one or the other"},
};

/* Who is touched when an object changes or goes. */
static const struct rule uses[] = {
    {"isolates", RULE_MOVE, K_INTERFACE & ~K(PORT), rule_isolates, tell_isolates,
        .warns = "deleting … isolates …\nmoving … isolates …",
        .why = "guests and objects are connected through it"},
    {"touches-vms", RULE_MOVE, K(SWITCH) | K(OVERLAY) | K(VALE), rule_touches_vms, tell_touches_vms,
        .warns = "changing … touches …",
        .why = "guests are attached to it and may notice"},
    {"moves-ends", RULE_MOVE, K_CARRIERS, rule_moves_ends, tell_moves_ends,
        .warns = "the ends of … move with …",
        .why = "their address changes, which ends outside the cluster must be told"},
    {"loses-ends", RULE_MOVE, K_CARRIERS, rule_loses_ends, tell_loses_ends,
        .warns = "the ends of … lose their address with …",
        .why = "what other ends send to them no longer arrives"},
};
/* clang-format on */

const struct kind_rules *rules_of(enum kind kind)
{
    return kinds[kind];
}

bool rules_carries(enum kind below, enum kind above)
{
    for (const struct field *f = schema_kinds[above].fields; f->name; f++)
        if (f->refs & 1u << below)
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
