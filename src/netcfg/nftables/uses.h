/* uses.h: what a node's filter entries and elements are used for. The rules of the hooks (hooks.c)
 * are installed only for these uses, so that packets do not pay for the others. Pure.
 *
 * Uses and guest links are not rows. The driver derives them from the rows, and installs them no
 * later than those, so no plan, failure or rollback can separate the two. */
#ifndef KAR_NETCFG_NFTABLES_USES_H
#define KAR_NETCFG_NFTABLES_USES_H

#include "base/map.h"
#include "netcfg/state/netstate.h"

enum nft_use {
    /* Of filter entries. */
    USE_TUNNELS4 = 1 << 0,
    USE_TUNNELS6 = 1 << 1,
    USE_ROUTED_TUNNELS = 1 << 2, /* on a loopback */
    USE_GRE = 1 << 3,
    USE_CONFINED = 1 << 4,
    /* Of parts and their sets. */
    USE_ZONES = 1 << 5,
    USE_VLAN_ZONES = 1 << 6,
    USE_UNTRACKED_FRAMES = 1 << 7,
    USE_UNTRACKED_TUNNELS = 1 << 8,
    USE_GUARD = 1 << 9,
    USE_STORM_CONTROL = 1 << 10,
    USE_PENDING = 1 << 11,
    USE_FIREWALL = 1 << 12,
    USE_OVERLAY_FIREWALL = 1 << 13,
    USE_LIMITS = 1 << 14,
    USE_MAC_LIMITS = 1 << 15,
    USE_ROUTER = 1 << 16,
    USE_PEERING = 1 << 17,
    USE_BALANCER = 1 << 18,
    USE_HAIRPIN = 1 << 19,
    USE_EXIT = 1 << 20,
    USE_EXIT_LIMITS = 1 << 21,
    USE_REJECT_AT_GATEWAY = 1 << 22,
    USE_REJECT_ON_HOST = 1 << 23,
    USE_OUTBOUND_RULES = 1 << 24,
    USE_PRIVATE_ADDRESSES = 1 << 25,
    USE_NAT = 1 << 26,
    USE_SERVICE_LINKS = 1 << 27,
    USE_SWITCH_FIREWALL = 1 << 28,
    USE_ISOLATED_GUESTS = 1 << 29,
    USE_DHCP_LIMITS = 1 << 30,
    USE_FENCE = 1ULL << 31,
    USE_STEERING = 1ULL << 32,
    USE_BRIDGE_TRACKING = 1ULL << 33, /* comes after USE_ZONES, and goes before it */
    USE_UNTRACKED_BROADCASTS = 1ULL << 34,
    USE_FOREIGN_NAT = 1ULL << 35,
    USE_FOREIGN_ZONES = 1ULL << 36,
    USE_FIREWALL_BRIDGES = 1ULL << 37,

    USE_ALL = (1ULL << 38) - 1,
    /* Their rules do not look at their sets. The rules of any other use only cost time when its
     * sets are empty. */
    USES_WITHOUT_LOOKUP = USE_UNTRACKED_FRAMES | USE_UNTRACKED_TUNNELS,
};

/* The uses of these parts (part.h) with these rows. Elements of other parts do not count. */
uint64_t nft_uses_of(uint32_t parts, const struct netstate *rows);
/* The uses whose rules need no other parts than these. */
uint64_t nft_uses_possible(uint32_t parts);
/* Whether the rules for `installed` filter correctly where `needed` are the uses. */
bool nft_uses_cover(uint64_t installed, uint64_t needed);

/* The set of all interfaces on which the host restricts its input. One lookup in it lets the host's
 * own traffic skip those rules. A surplus name only costs time. */
#define GUEST_LINKS "guest_links"

/* The name that a row needs in that set; NULL: none. */
const char *guest_link_of_filter(const struct netfilter *f);
const char *guest_link_of_element(const struct netelement *e);
/* Adds the names of all rows as keys, each with its terminating zero. */
void guest_links_collect(const struct netstate *rows, struct map *ret);

struct uses_change {
    uint64_t uses;           /* afterwards */
    struct map unused_links; /* names that leave GUEST_LINKS; the caller frees it */
};

/* The effect of a change that leaves these parts installed. All states are sorted. */
struct uses_change nft_uses_after(uint32_t parts, const struct netstate *installed,
    const struct netstate *deleted, const struct netstate *added);

#endif
