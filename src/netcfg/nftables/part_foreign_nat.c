/* part_foreign_nat.c: keeps other programs' NAT from the connections that are only kar's.
 *
 * The host's NAT chains also see the packets within a router, whose addresses may be those of
 * libvirt's or Docker's networks, and a port that Docker publishes includes each gateway's address.
 * Linux runs no further NAT chain once a connection is translated, even to its own address. */
#include "netcfg/nftables/part_foreign_nat.h"

#include "netcfg/nftables/part_exit.h"

/* clang-format off */
static const struct nft_set sets[] = {
    [FOREIGN_NAT_FAMILIES] = {TABLE_INET, "foreign_nat_families", "exemption from the host's NAT", {NFT_NFPROTO}},
};

#define BOTH(RULE) RULE("ip", "4"), RULE("ip6", "6")
#define KEEP_DESTINATION(ip, v) {"meta nfproto ipv" v " dnat " ip " to " ip " daddr", "unchanged"}
#define KEEP_SOURCE(ip, v) {"meta nfproto ipv" v " snat " ip " to " ip " saddr", "unchanged"}
#define DNS(ip, v) \
    {"th dport 53 iifname . " ip " daddr @steering_dns" v " goto keep_destination", "for kard-guest", USE_STEERING}

static const struct nft_chain chains[] = {
    {TABLE_INET, "keep_destination", NULL, NFT_RULES(BOTH(KEEP_DESTINATION))},
    {TABLE_INET, "keep_source", NULL, NFT_RULES(BOTH(KEEP_SOURCE))},
    {TABLE_INET, "foreign_dnat", NULL, NFT_RULES(
        {"ct zone " ROUTER_ZONES " goto keep_destination", "within a router", USE_ZONES},
        BOTH(DNS),
        {"udp dport 67 iifname @steering_dhcp goto keep_destination", "for kard-guest", USE_STEERING})},
};
/* clang-format on */

const struct nft_part part_foreign_nat = {"foreign_nat", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the exemptions from the host's NAT",
    .uses = USE_FOREIGN_NAT};
