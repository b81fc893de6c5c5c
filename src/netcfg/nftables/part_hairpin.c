/* part_hairpin.c: lets a guest reach itself through a forward or load balancer under br_netfilter.
 *
 * Such a packet is bridged, and the bridge confirms the connection before source NAT. So its source
 * is replaced without state, by an address that nobody has: the dummy address of RFC 7600, or the
 * first of EXIT_LINK_PREFIX6. */
#include "netcfg/nftables/part_hairpin.h"

/* clang-format off */
static const struct nft_set sets[] = {
    [HAIRPIN_PORTS] = {TABLE_BRIDGE, "hairpin_ports", "hairpin mode", .key = {NFT_IFNAME, NFT_IFNAME}, .uses = USE_HAIRPIN},
};

#define STAND_IN(RULE) RULE("ip", "192.0.0.8"), RULE("ip6", "fd6b:6172:6578::")
#define REFLECT(ip, address) \
    {"ct status dnat " ip " saddr set " address " ether saddr set 02:00:00:00:00:00 accept", "from a guest to its own forward"}
#define REFLECTED_REPLY(ip, address) \
    {ip " daddr " address " iifname . iifname @hairpin_ports " ip " daddr set " ip " saddr", "a guest's reply to itself"}

static const struct nft_chain chains[] = {
    {TABLE_BRIDGE, "hairpin_reply", NULL, NFT_RULES(STAND_IN(REFLECTED_REPLY))},
    {TABLE_BRIDGE, "hairpin_forward", NULL, NFT_RULES(
        STAND_IN(REFLECT),
        {"drop", "a guest must not get its own frames back"})},
};
/* clang-format on */

const struct nft_part part_hairpin = {
    "hairpin", NFT_LIST(sets), NFT_LIST(chains), .purpose = "the NAT rules and forwards"};
