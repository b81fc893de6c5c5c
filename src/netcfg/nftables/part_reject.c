/* part_reject.c: refuses IPv6 connections that cannot leave, so that guests use IPv4 at once.
 *
 * The kernel's own ICMPv6 errors are limited to a few a second. A TCP reset is not limited, and
 * neither is an error that the bridge sends. UDP sockets ignore the code "no route". */
#include "netcfg/nftables/part_reject.h"

/* clang-format off */
static const struct nft_set sets[] = {
    [REJECT_GATEWAYS] = {TABLE_BRIDGE, "reject_gateways", "router without an IPv6 exit", .key = {NFT_MAC}, .flags = NFT_LATE, .uses = USE_REJECT_AT_GATEWAY},
    [REJECT_SUBNETS] = {TABLE_BRIDGE, "reject_subnets", "routed IPv6 subnet",
        .key = {NFT_MAC, NFT_IPV6}, .flags = NFT_INTERVALS},
    [REJECT_ON_LINK] = {TABLE_BRIDGE, "reject_on_link", "IPv6 prefix of an exit switch",
        .key = {NFT_MAC, NFT_IPV6}, .flags = NFT_INTERVALS},
    [REJECT_HOST_ENDS] = {TABLE_INET, "reject_host_ends", "IPv6 exit by the host", .key = {NFT_IFNAME}, .uses = USE_REJECT_ON_HOST},
};

#define ROUTABLE(a) \
    {"ether " a " . ip6 " a " @reject_subnets accept", "within the tenant"}, \
    {"ether " a " . ip6 " a " @reject_on_link accept", "on the exit switch"}, \
    {"ip6 " a " { fe80::/10, ff00::/8 } accept", "not routed"}

static const struct nft_chain chains[] = {
    {TABLE_BRIDGE, "reject_request", NULL, NFT_RULES(
        {"tcp flags & (syn | ack) != syn accept", "an open connection outlasts a change of the subnets"},
        ROUTABLE("daddr"),
        {"icmpv6 type 0-127 accept", "an error gets no error"},
        {"ether type ip6 meta l4proto 6 counter reject with tcp reset", "no IPv6 exit"},
        {"ether type ip6 counter reject with icmpv6 type admin-prohibited", "no IPv6 exit"})},
    {TABLE_BRIDGE, "reject_answer", NULL, NFT_RULES(
        ROUTABLE("saddr"),
        {"tcp flags & rst == rst meta mark set " REJECT_MARK, "a refusal"},
        {"icmpv6 type destination-unreachable meta mark set " REJECT_MARK, "a refusal"})},

    {TABLE_INET, "reject_on_host", NULL, NFT_RULES(
        {"tcp flags & (syn | ack) != syn accept", "an open connection outlasts a short loss of the route"},
        {"meta l4proto 6 counter reject with tcp reset", "no IPv6 exit"},
        {"counter reject with icmpv6 type admin-prohibited", "no IPv6 exit"})},
    {TABLE_INET, "reject_prerouting", NULL, NFT_RULES(
        {"fib daddr . mark type { unreachable, prohibit } goto reject_on_host", "the host has no route"})},
    /* The new source is the address in EXIT_LINK_PREFIX6 that no router has. */
    {TABLE_INET, "reject_output", NULL, NFT_RULES(
        {"oifname @reject_host_ends ip6 saddr { ::1, fe80::/10 } "
            "ip6 saddr set fd6b:6172:6578::", "the host has no address that can be routed"})},
};
/* clang-format on */

const struct nft_part part_reject = {"reject", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the rejection of unroutable IPv6 packets"};
