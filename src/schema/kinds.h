/* kinds.h: the list of the kinds of objects, and sets of them.
 *
 * The enum below and the tables of kinds in src/rules, src/netcfg and cli are made of it: a new
 * kind is a row here, and a file in each of those rooms (docs/new-kind.md). */
#ifndef KAR_SCHEMA_KINDS_H
#define KAR_SCHEMA_KINDS_H

enum kind_traits {
    IS_INTERFACE = 1 << 0,  /* its name is an interface's name (one space over all such kinds) */
    HAS_ADDRESSES = 1 << 1, /* those of its field `address` */
    HAS_GATEWAY = 1 << 2,   /* frames leave by it: the fields `gateway` and `mtu` */
    CARRIES_ENDS = 1 << 3,  /* the ends of overlays can stand on it */
    CARRIES_PORTS = 1 << 4, /* it makes a switch, one of `switches_per_node_max` */
    FINDS_WAYS = 1 << 5,    /* by the addresses and routes that the node has */
    IS_NEAR = 1 << 6,       /* what is done to one is felt around it only (intent/around.h) */
};

/* clang-format off */
/* Created by the agents; users may only set. */
#define KINDS_MANAGED(X) \
    X(CLUSTER, cluster, 0) \
    X(NODE, node, 0)

/* Placed on nodes by users, in the order of admission and of rendering: a kind stands on earlier
 * ones; an overlay's device may be a switch's uplink. */
#define KINDS_PLACED(X) \
    X(NIC, nic, HAS_ADDRESSES | HAS_GATEWAY | CARRIES_ENDS) \
    X(BOND, bond, IS_INTERFACE | HAS_ADDRESSES | HAS_GATEWAY | CARRIES_ENDS) \
    X(VLAN, vlan, IS_INTERFACE | HAS_ADDRESSES | HAS_GATEWAY | CARRIES_ENDS | IS_NEAR) \
    X(LOOPBACK, loopback, IS_INTERFACE | HAS_ADDRESSES | CARRIES_ENDS) \
    X(OVERLAY, overlay, IS_INTERFACE | CARRIES_PORTS | FINDS_WAYS | IS_NEAR) \
    X(SWITCH, switch, IS_INTERFACE | HAS_ADDRESSES | HAS_GATEWAY | CARRIES_ENDS | CARRIES_PORTS | IS_NEAR) \
    X(VALE, vale, IS_INTERFACE) \
    X(PORT, port, IS_INTERFACE | IS_NEAR) \
    X(ROUTE, route, FINDS_WAYS)

#define KINDS(X) KINDS_MANAGED(X) KINDS_PLACED(X)

#define KIND_NUMBER(NAME, name, traits) KIND_##NAME,
enum kind {
    KINDS(KIND_NUMBER)
    KIND_COUNT
};

#define K(kind) (1u << KIND_##kind) /* in a set of kinds: K(VLAN) | K(SWITCH) */
#define K_EACH(NAME, name, traits) | K(NAME)
#define K_INTERFACES(NAME, name, traits) | ((traits) & IS_INTERFACE ? K(NAME) : 0)
#define K_ADDRESSES(NAME, name, traits) | ((traits) & HAS_ADDRESSES ? K(NAME) : 0)
#define K_GATEWAYS(NAME, name, traits) | ((traits) & HAS_GATEWAY ? K(NAME) : 0)
#define K_ENDS(NAME, name, traits) | ((traits) & CARRIES_ENDS ? K(NAME) : 0)
#define K_PORTS(NAME, name, traits) | ((traits) & CARRIES_PORTS ? K(NAME) : 0)
#define K_WAYS(NAME, name, traits) | ((traits) & FINDS_WAYS ? K(NAME) : 0)
#define K_NEARS(NAME, name, traits) | ((traits) & IS_NEAR ? K(NAME) : 0)
enum kind_sets {
    K_MANAGED = 0 KINDS_MANAGED(K_EACH),
    K_PLACED = 0 KINDS_PLACED(K_EACH),
    K_ALL = K_MANAGED | K_PLACED,
    K_INTERFACE = 0 KINDS(K_INTERFACES),
    K_ADDRESSED = 0 KINDS(K_ADDRESSES),
    K_LEADS_OUT = 0 KINDS(K_GATEWAYS),
    K_CARRIERS = 0 KINDS(K_ENDS),
    K_SWITCHES = 0 KINDS(K_PORTS),
    K_WAYFINDERS = 0 KINDS(K_WAYS),
    K_NEAR = 0 KINDS(K_NEARS),
    K_TUNNELS = K_SWITCHES & K_WAYFINDERS, /* many stand on one interface and do not feel each other */
    K_UNDERLAYS = K_CARRIERS & ~K(VLAN), /* a VLAN is named by `vlan`, all others by `underlay` */
};
/* clang-format on */

#endif
