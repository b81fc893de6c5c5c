/* bridge_firewall.h: what the host's IP firewall does to bridged packets.
 *
 * With br_netfilter they pass the forward hook, like routed ones. Counters before and after the
 * firewall show its verdicts, whether it uses nftables, iptables-nft or iptables-legacy. */
#ifndef KAR_NETCFG_BRIDGE_FIREWALL_H
#define KAR_NETCFG_BRIDGE_FIREWALL_H

#include <stddef.h>

#include "base/addr.h"

struct bridged_count { /* of unicast, DHCP and neighbour solicitations */
    char bridge[IFNAME_BYTES];
    uint8_t family;
    uint64_t packets;
};

struct bridged_counts {
    struct bridged_count *v;
    size_t n, cap;
};

struct bridge_firewall {
    bool filters[2];     /* IPv4, IPv6: bridged packets pass the forward hook */
    bool counting;       /* the counters are installed */
    uint64_t generation; /* changes with the nftables rules */
    /* The caller frees these. ICMP and broadcasts that have passed are only in `control`. */
    struct bridged_counts entered, passed, control;
};

#endif
