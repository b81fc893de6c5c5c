/* part_switch.h: the sets of the rules that treat all guests of a switch alike: access to its DHCP
 * server, and isolation. */
#ifndef KAR_NETCFG_NFTABLES_PART_SWITCH_H
#define KAR_NETCFG_NFTABLES_PART_SWITCH_H

#include "netcfg/nftables/part.h"

enum switch_set {
    SWITCH_OUTSIDE_PORTS, /* TAPs and veths that lead to no guest */
    SWITCH_ISOLATING,     /* bridge */
    SWITCH_SERVICE_LINKS, /* the DHCP server's end of its veth pair */
    SWITCH_SERVICE_PORTS, /* the end in the bridge */
    SWITCH_SERVICE_ADDRESSES,
    SWITCH_DHCP_GATEWAYS, /* bridges on whose own address leases are served */
    SWITCH_DHCP_REQUESTS, /* limits the rate of each port */
    /* The other DHCP servers that were seen lately. */
    SWITCH_DHCP_SERVERS,        /* port . address */
    SWITCH_DHCP_SERVERS_TAGGED, /* port . address . VLAN */
};

#define DHCP_SERVER_SEEN_S 600

/* For the input ("i") or output ("o") interface. No other kind of interface leads to a guest. */
#define MAY_BE_GUEST(io) "meta " io "ifkind { \"tun\", \"veth\" } "

#endif
