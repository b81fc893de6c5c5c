/* part_balancer.h: the sets of load balancers (docs/adr/0080). */
#ifndef KAR_NETCFG_NFTABLES_PART_BALANCER_H
#define KAR_NETCFG_NFTABLES_PART_BALANCER_H

#include "netcfg/nftables/labels.h"

#define IS_BALANCED HAS_LABEL(BALANCED)
/* The mark of a health check's socket. It avoids the bits that other programs test, such as 0x4000
 * (kube-proxy), 0x3f00 (mwan3) and 0xff0000 (Tailscale). */
#define CHECK_REQUEST_MARK 0x6b000063
#define IS_HEALTH_CHECK HAS_LABEL(HEALTH_CHECK)
/* Readdresses a frame in a routed switch, so that the IP layer gets it. */
#define TO_GATEWAY "ether daddr set meta ibrname map @balancer_gateways meta pkttype set host "

/* Each set from BALANCER_INSIDE on is for IPv4, and the next one is the same for IPv6. */
enum balancer_set {
    BALANCER_GATEWAYS, /* routed switch → the gateway's MAC address */
    BALANCER_SENDERS,  /* zone . connection → the source MAC address of a frame on its detour */
    BALANCER_INSIDE,   /* zone . address . protocol . port */
    BALANCER_OUTSIDE = BALANCER_INSIDE + 2,  /* inner end of an exit . address . protocol . port */
    BALANCER_BUCKETS = BALANCER_OUTSIDE + 2, /* zone . address . port . bucket → target . port */
    BALANCER_SELF = BALANCER_BUCKETS + 2,    /* zone . target . the same target */
    /* zone . address . balancer_service . target . port → whether it is up. No rule reads it. It
     * keeps the health across a restart, and tells the sweep which connections may go on. */
    BALANCER_TARGETS = BALANCER_SELF + 2,
    /* Direct connections that may clash with translated ones. */
    BALANCER_DIRECT = BALANCER_TARGETS + 2,     /* switch . target . protocol . port */
    BALANCER_DIRECT_ANY = BALANCER_DIRECT + 2,  /* switch . target, with any port */
    BALANCER_CLIENTS = BALANCER_DIRECT_ANY + 2, /* switch . sources that the gateway routes */
    BALANCER_SETS = BALANCER_CLIENTS + 2
};

/* The set for the address's IP family. */
static inline unsigned balancer_set_of(enum balancer_set set, const struct ip *ip)
{
    return (unsigned)set + (ip->family == 6);
}

static inline uint32_t balancer_service(uint8_t protocol, uint16_t port)
{
    return (uint32_t)protocol << 16 | port;
}

/* A balancer's buckets are numbered from here. `buckets` is 64, 256 or 1,024. */
static inline uint32_t balancer_first_bucket(uint8_t protocol, bool is_sticky, size_t buckets)
{
    return protocol * 100000U + (is_sticky ? 10000U : 0) + (uint32_t)buckets;
}

#endif
