/* bridge_firewall.h: what the host's IP firewall does to bridged packets.
 *
 * With br_netfilter they pass the forward hook, like routed ones. Counters before and after the
 * firewall show its verdicts, whether it uses nftables, iptables-nft or iptables-legacy. */
#ifndef KAR_NETCFG_BRIDGE_FIREWALL_H
#define KAR_NETCFG_BRIDGE_FIREWALL_H

#include <stddef.h>

#include "base/addr.h"

enum { FORWARD_CHAINS_MAX = 16, FORWARD_NAME_BYTES = 64 };

struct forward_chain { /* of another program, in nftables */
    uint8_t family;    /* 4 or 6; 0: both */
    bool drops;        /* by its policy */
    char table[FORWARD_NAME_BYTES], name[FORWARD_NAME_BYTES];
};

struct forward_chains {
    struct forward_chain v[FORWARD_CHAINS_MAX];
    size_t n;
};

struct bridged_count { /* of unicast and DHCP packets */
    char bridge[IFNAME_BYTES];
    uint8_t family;
    uint64_t packets;
};

struct bridged_counts {
    struct bridged_count *v;
    size_t n, cap;
};

struct bridge_firewall {
    bool filters[2];                       /* IPv4, IPv6: bridged packets pass the forward hook */
    bool legacy[2];                        /* iptables-legacy has a filter table */
    bool applies;                          /* they pass it, and another program has rules there */
    bool counting;                         /* the counters are installed */
    uint64_t generation;                   /* changes with the nftables rules */
    struct forward_chains chains, inputs;  /* at the forward hook; at the input hook */
    struct bridged_counts entered, passed; /* the caller frees both */
};

#endif
