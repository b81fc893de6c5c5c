/* part_fence.c: where kar has borrowed forwarding, the host routes nothing but guests' packets. */
#include "netcfg/nftables/part_fence.h"

#include "netcfg/nftables/host_links.h"

/* clang-format off */
#define PURPOSE "forwarding only for guests"
#define UNFENCED "meta nfproto . iif | " NFT_TEXT(HOST_LINK_BIT) " != @fence_links meta nfproto != @fence_families "

static const struct nft_set sets[] = {
    [FENCE_LINKS] = {TABLE_INET, "fence_links", PURPOSE, .key = {NFT_NFPROTO, NFT_MARK}, .type = "type nf_proto . iface_index"},
    [FENCE_FAMILIES] = {TABLE_INET, "fence_families", PURPOSE, .key = {NFT_NFPROTO}},
    [FENCE_OLD] = {TABLE_INET, "fence_old", PURPOSE, .key = {NFT_NFPROTO, NFT_IFNAME}},
    [FENCE_OLD_BRIDGES] = {TABLE_INET, "fence_old_bridges", PURPOSE, .key = {NFT_IFNAME, NFT_IFNAME}},
};

static const struct nft_chain chains[] = {
    {TABLE_INET, "fence", NULL, NFT_RULES(
        {UNFENCED "return", "the host forwards it anyway"},
        {"oifname @" GUEST_LINKS " return", "to a guest, whose network has its own filter"},
        {"iifname @" GUEST_LINKS " return", "from a guest"},
        {"ip daddr 224.0.0.0/4 return", "multicast routing has its own setting"},
        {"ip6 daddr ff00::/8 return", "multicast routing has its own setting"},
        {MAY_BE_BRIDGED "meta priority set meta priority | " FENCED_BIT " return", "left to postrouting"},
        {"counter drop", "forwarding is on only for guests"})},
    {TABLE_INET, "fence_forward", NULL, NFT_RULES(
        {"meta nfproto . iifname @fence_old meta nfproto . oifname @fence_old iifname . oifname != @fence_old_bridges counter drop",
            "forwarding is on only for guests"},
        {MAY_BE_BRIDGED "return", "left to the last chain of the hook"},
        {"goto fence", "routed"})},
    {TABLE_INET, "fence_postrouting", NULL, NFT_RULES(
        {"iif != 0 " UNFENCED "return", "another program has set it"},
        {MAY_BE_BRIDGED "counter drop", "forwarding is on only for guests"},
        {"meta priority set meta priority ^ " FENCED_BIT, "bridged"})},
};
/* clang-format on */

const struct nft_part part_fence = {"fence", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the forwarding rules", .uses = USE_FENCE};
