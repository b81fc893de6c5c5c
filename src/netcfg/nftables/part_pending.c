/* part_pending.c: blocks a guest that its hypervisor has attached by another interface, until kard
 * has moved the port's filter there.
 *
 * Not every kernel can match the name of a bridge. A firewall bridge of Proxmox VE is recognized by
 * its only other port, fwln100i0. */
#include "netcfg/nftables/part_pending.h"

/* clang-format off */
#define PURPOSE "protection of a replugged guest"

static const struct nft_set sets[] = {
    [PENDING_LINKS] = {TABLE_BRIDGE, "pending_links", PURPOSE, {NFT_IFNAME}},
    [PENDING_MACS] = {TABLE_BRIDGE, "pending_macs", PURPOSE, {NFT_MAC}},
    [PENDING_KNOWN] = {TABLE_BRIDGE, "pending_known", PURPOSE, {NFT_IFNAME, NFT_MAC}},
};

#define BY_NAME(link, unless) {link " @pending_links " unless "drop", "not filtered yet"}
#define BY_MAC(link, mac) \
    {link " \"vnet*\" ether " mac " @pending_macs " link " . ether " mac " != @pending_known drop", "not filtered yet"}
#define CHAIN(hook, ...) {TABLE_BRIDGE, "pending_" hook, NULL, NFT_RULES(__VA_ARGS__)}

static const struct nft_chain chains[] = {
    CHAIN("prerouting", BY_MAC("iifname", "saddr")),
    CHAIN("input", BY_NAME("iifname", "")),
    CHAIN("forward",
        BY_NAME("iifname", "oifname != \"fwln*\" "),
        BY_NAME("oifname", "iifname != \"fwln*\" "),
        BY_MAC("oifname", "daddr")),
    CHAIN("output", BY_NAME("oifname", ""), BY_MAC("oifname", "daddr")),
};
/* clang-format on */

const struct nft_part part_pending = {"pending", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the filter rules", .uses = USE_PENDING};
