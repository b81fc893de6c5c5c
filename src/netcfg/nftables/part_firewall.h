/* part_firewall.h: the sets of the firewalls (docs/adr/0063). Their rules are fixed.
 *
 *   FW_IN_LINKS: interface ── FW_LISTS: slot, interface ──> layer ── FW_NEXT ──> layer ──> 0
 *
 * A layer is a number, by which the sets of rules and members are keyed. */
#ifndef KAR_NETCFG_NFTABLES_PART_FIREWALL_H
#define KAR_NETCFG_NFTABLES_PART_FIREWALL_H

#include "netcfg/nftables/labels.h"

enum firewall_set {
    FW_IN_LINKS,  /* ports and bridges that have a firewall */
    FW_OUT_LINKS, /* those of them whose outbound packets are filtered, too */
    FW_TUNNELS,   /* ports of such bridges that lead to no guest */
    FW_IN_DROPS,  /* the same as the first two, to count what is dropped */
    FW_OUT_DROPS,
    FW_LISTS, /* slot, interface: the first layer of a firewall */
    FW_NEXT,  /* layer: the next one, or 0 */
    /* Layer, protocol, port; in the two for prefixes also the peer. */
    FW_RULES_ANY,
    FW_RULES4,
    FW_RULES6,
    FW_RULES_MEMBERS,
    /* Layer, peer. */
    FW_MEMBERS4,
    FW_MEMBERS6,
    FW_MEMBER_MACS,
    FW_ROUTED_MACS, /* and its bridge, because two overlays of a router may have one MAC address */
    FW_ADDRESSES4,  /* conntrack zone, address of a port of this node that has a firewall */
    FW_ADDRESSES6,
    FW_OWNERS4, /* that port, its address */
    FW_OWNERS6,
    FW_ARRIVED,   /* port: until when it admits the connections of a migrated guest */
    FW_ROUTED,    /* bridges of routers */
    FW_GATEWAYS4, /* bridge, address */
    FW_GATEWAYS6,
    /* The overlays and the switches among FW_IN_LINKS, so that a node without any needs no lookup.
     */
    FW_BRIDGES,
    FW_SWITCHES,
};

/* The slot of an interface's first firewall; the others follow. */
enum { FW_SLOT_IN = 1, FW_SLOT_OUT = 17 };

enum { FW_ARRIVAL_S = 600 };

/* If the beginning of a connection was not seen, a port from this one on is taken for a client's.
 */
#define FW_EPHEMERAL_PORT 32768

#endif
