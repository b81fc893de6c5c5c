/* bridge_firewall.h: what the host's IP firewall does to bridged packets.
 *
 * With br_netfilter they pass the IP hooks, like routed ones. Counters before and after the
 * firewall show its verdicts, whether it uses nftables, iptables-nft or iptables-legacy. */
#ifndef KAR_NETCFG_BRIDGE_FIREWALL_H
#define KAR_NETCFG_BRIDGE_FIREWALL_H

#include <stddef.h>

#include "base/addr.h"

enum bridged_gauge { /* a counter before a hook's chains, and one after them */
    BRIDGED_SYN,     /* forward: TCP SYNs */
    BRIDGED_OTHER,   /* forward: other unicast, DHCP and neighbour solicitations */
    /* SYNs, ICMP and DHCP, also for the host. Link-local sources are left out, as guests have such
     * an address without using IPv6. */
    BRIDGED_PREROUTING,
    BRIDGED_GAUGES
};

struct bridged_count {
    char bridge[IFNAME_BYTES];
    uint8_t family;
    enum bridged_gauge gauge;
    bool has_passed; /* it is the second counter */
    uint64_t packets;
};

struct bridged_counts {
    struct bridged_count *v;
    size_t n, cap;
};

struct bridge_firewall {
    bool filters[2];              /* IPv4, IPv6: bridged packets pass the forward hook */
    bool counting;                /* the counters are installed */
    uint64_t generation;          /* changes with the nftables rules */
    struct bridged_counts counts; /* the caller frees them */
};

#endif
