/* part_fence.c: where kar has borrowed forwarding, the host routes nothing but guests' packets. */
#include "netcfg/nftables/part_fence.h"

/* clang-format off */
#define PURPOSE "forwarding only for guests"

static const struct nft_set sets[] = {
    [FENCE_LINKS] = {TABLE_INET, "fence_links", PURPOSE, .key = {NFT_NFPROTO, NFT_IFNAME}},
    [FENCE_FAMILIES] = {TABLE_INET, "fence_families", PURPOSE, .key = {NFT_NFPROTO}},
    [FENCE_EXEMPT] = {TABLE_INET, "fence_exempt", "forwarding for other programs", .key = {NFT_IFNAME}},
};

static const struct nft_chain chains[] = {
    {TABLE_INET, "fence", NULL, NFT_RULES(
        {"oifname @" GUEST_LINKS " return", "to a guest, whose network has its own filter"},
        {"meta nfproto . iifname != @fence_links meta nfproto != @fence_families return", "the host forwards it anyway"},
        {"iifname @" GUEST_LINKS " return", "from a guest"},
        {"oifname @fence_exempt return", "to another program's network"},
        {"ip daddr 224.0.0.0/4 return", "multicast routing has its own setting"},
        {"ip6 daddr ff00::/8 return", "multicast routing has its own setting"},
        {"ip6 hoplimit 255 return", "the host's neighbour discovery, which has an input interface"},
        {"counter drop", "forwarding is on only for guests"})},
    {TABLE_INET, "fence_forward", NULL, NFT_RULES(
        {MAY_BE_BRIDGED "return", "left to postrouting"},
        {"goto fence", "routed"})},
};
/* clang-format on */

const struct nft_part part_fence = {"fence", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the forwarding rules", .uses = USE_FENCE};
