/* bridge_firewall.h: what the host's IP firewall does to bridged packets.
 *
 * With br_netfilter they pass the forward hook, like routed ones. Counters before and after the
 * firewall show its verdicts, whether it uses nftables, iptables-nft or iptables-legacy. */
#ifndef KAR_NETCFG_BRIDGE_FIREWALL_H
#define KAR_NETCFG_BRIDGE_FIREWALL_H

#include <stddef.h>

#include "base/addr.h"

/* Each counter before the firewall is followed by its counterpart after it. The first two count
 * DHCP, neighbour solicitations, and all unicast but a TCP SYN. */
enum bridged_counter {
    BRIDGED_ENTERED,
    BRIDGED_PASSED,
    BRIDGED_SYN_ENTERED,
    BRIDGED_SYN_PASSED,
    BRIDGED_COUNTERS
};

struct bridged_count {
    char bridge[IFNAME_BYTES];
    uint8_t family;
    enum bridged_counter counter;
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
