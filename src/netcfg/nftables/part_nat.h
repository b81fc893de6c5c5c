/* part_nat.h: the sets of switches with NAT. */
#ifndef KAR_NETCFG_NFTABLES_PART_NAT_H
#define KAR_NETCFG_NFTABLES_PART_NAT_H

#include "netcfg/nftables/part.h"

/* NAT_PUBLIC and each set from NAT_NODES on are for IPv4, and the next one is the same for IPv6. */
enum nat_set {
    NAT_SWITCHES,
    NAT_EXITS,      /* switch . interface through which its guests may connect */
    NAT_NEIGHBOURS, /* switch . the same switch, unless it isolates its guests */
    NAT_GATEWAYS,   /* the MAC address of a switch */
    NAT_GATEWAY_OF, /* switch → that address */
    NAT_PUBLIC,     /* switch . address of the host at which its guests may use other NAT */
    NAT_CLOSED = NAT_PUBLIC + 2, /* switch whose guests may not connect to NAT_NODES */
    NAT_NODES,                   /* address of another node */
    NAT_PORTS = NAT_NODES + 2,   /* protocol . port of the host → guest . port */
    NAT_RANGES = NAT_PORTS + 2,  /* protocol . ports of the host → guest */
    NAT_SETS = NAT_RANGES + 2
};

#endif
