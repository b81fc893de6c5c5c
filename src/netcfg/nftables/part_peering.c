/* part_peering.c: a router accepts from a peer only packets from that peer's subnets to its own.
 *
 * The part is installed with a node's first router, so a peering only adds elements. */
#include "netcfg/nftables/part_peering.h"

/* clang-format off */
#define SETS_OF(i, IP, v) \
    [PEERING_SOURCES + (i)] = {TABLE_INET, "peering_sources" v, "subnet of a peer", {NFT_IFNAME, IP}, .flags = NFT_INTERVALS, .uses = USE_PEERING}, \
    [PEERING_DESTINATIONS + (i)] = {TABLE_INET, "peering_destinations" v, "subnet for a peer", {NFT_IFNAME, IP}, .flags = NFT_INTERVALS}, \
    [PEERING_RECENT + (i)] = {TABLE_INET, "peering_recent" v, "address resolution limit", {NFT_IFNAME, IP}, \
        .flags = NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE}

static const struct nft_set sets[PEERING_SETS] = {
    [PEERING_ENDS] = {TABLE_INET, "peering_ends", "peering", {NFT_IFNAME}, .uses = USE_PEERING},
    [PEERING_SCANS] = {TABLE_INET, "peering_scans", "address resolution limit", {NFT_IFNAME}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS},
    SETS_OF(0, NFT_IPV4, "4"),
    SETS_OF(1, NFT_IPV6, "6"),
};

#define BOTH(RULE) RULE("ip", "4"), RULE("ip6", "6")
#define FROM_PEER(ip, v) "iifname . " ip " saddr @peering_sources" v
#define ADMIT(ip, v) {FROM_PEER(ip, v) " iifname . " ip " daddr @peering_destinations" v " goto peering_limit", "between their subnets"}
#define SPOOFED(ip, v) {"iifname \"xr-*\" " FROM_PEER(ip, v) " counter drop", "a peer's address from outside"}
#define RECENT(ip, v) {"iifname . " ip " daddr @peering_recent" v " accept", "counted before"}
#define COUNT(ip, v) {"add @peering_recent" v " { iifname . " ip " daddr timeout 10s }", "within the limit"}

static const struct nft_chain chains[] = {
    /* Each destination may cost a neighbour entry, and the sender's own limit sees only its router. */
    {TABLE_INET, "peering_limit", NULL, NFT_RULES(
        BOTH(RECENT),
        {"update @peering_scans { iifname timeout 1m limit rate over 128/second burst 1024 packets } counter drop", "a scan"},
        BOTH(COUNT))},
    {TABLE_INET, "peering_in", NULL, NFT_RULES(
        BOTH(ADMIT),
        {"counter drop", "peering is not transitive"})},
    {TABLE_INET, "peering_prerouting", NULL, NFT_RULES(
        {"iifname @peering_ends goto peering_in", "from a peer"},
        BOTH(SPOOFED))},
};
/* clang-format on */

const struct nft_part part_peering = {"peering", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the peering"};
