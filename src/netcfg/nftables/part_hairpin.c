/* part_hairpin.c: keeps br_netfilter from bridging translated packets.
 *
 * br_netfilter runs the IP hooks inside the bridge, and bridges a packet whose destination they
 * have changed to one in the same switch. Such a packet can miss source NAT, cannot return through
 * its own port, and meets the firewalls before its translation is complete. So the destination is
 * changed back there. The packet then reaches the gateway, and its VRF translates it again. */
#include "netcfg/nftables/part_hairpin.h"

#include "netcfg/nftables/part_balancer.h"

/* clang-format off */
static const struct nft_set sets[] = {
    [HAIRPIN_SWITCHES] = {TABLE_INET, "hairpin_switches", "hairpin NAT", .key = {NFT_IFNAME, NFT_MAC}, .uses = USE_HAIRPIN},
    [HAIRPIN_TARGETS4] = {TABLE_INET, "hairpin_targets4", "hairpin NAT", .key = {NFT_IFNAME, NFT_IPV4, NFT_IPV4}},
    [HAIRPIN_TARGETS6] = {TABLE_INET, "hairpin_targets6", "hairpin NAT", .key = {NFT_IFNAME, NFT_IPV6, NFT_IPV6}},
};

#define BOTH(RULE) RULE("ip", "4"), RULE("ip6", "6")
/* The label prevents source NAT. The bridge brings the replies to the gateway instead. */
#define NEIGHBOUR(ip, v) \
    {"ct status & confirmed == 0 iifname . " ip " daddr . " ip " daddr @hairpin_targets" v \
        " iifname . " ip " saddr . " ip " daddr != @hairpin_targets" v " " SET_LABEL(BALANCED), \
        "a client in the target's switch keeps its address"}
#define RESTORE(ip, direction) \
    {"ct direction " direction " " ip " daddr set ct " direction " " ip " daddr", "translate it in the VRF"}
#define RESTORE_BOTH(ip, v) RESTORE(ip, "original"), RESTORE(ip, "reply")

static const struct nft_chain chains[] = {
    {TABLE_INET, "hairpin_prerouting", NULL, NFT_RULES(BOTH(NEIGHBOUR), BOTH(RESTORE_BOTH))},
};
/* clang-format on */

const struct nft_part part_hairpin = {
    "hairpin", NFT_LIST(sets), NFT_LIST(chains), .purpose = "the NAT rules and forwards"};
