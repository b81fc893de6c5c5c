/* part_router.c: what guests may send to their gateway.
 *
 * A packet that arrives in a VRF has the VRF as its input interface, and its switch as `sdif`. Only
 * neighbour discovery keeps the switch, and so does everything on a switch that has lost its VRF.
 * The same holds for the other links of a router. No rule needs connection tracking. */
#include "netcfg/nftables/part_router.h"

/* clang-format off */
static const struct nft_set sets[] = {
    [ROUTER_VRFS] = {TABLE_INET, "router_vrfs", "router", .key = {NFT_IFNAME}, .flags = NFT_GUEST_LINKS, .uses = USE_ROUTER},
    [ROUTER_SWITCHES] = {TABLE_INET, "router_switches", "routed switch", .key = {NFT_IFNAME}, .flags = NFT_GUEST_LINKS, .uses = USE_ROUTER},
    [ROUTER_GATEWAYS4] = {TABLE_INET, "router_gateways4", "gateway", .key = {NFT_IFNAME, NFT_IPV4}, .uses = USE_ROUTER},
    [ROUTER_GATEWAYS6] = {TABLE_INET, "router_gateways6", "gateway", .key = {NFT_IFNAME, NFT_IPV6}, .uses = USE_ROUTER},
    [ROUTER_TUNNELS] = {TABLE_BRIDGE, "router_tunnels", "routed tunnel", .key = {NFT_IFNAME}, .uses = USE_ROUTER},
    [ROUTER_BRIDGED] = {TABLE_INET, "router_bridged", "bridge", .key = {NFT_IFNAME, NFT_IFNAME}},
    [ROUTER_LINKS] = {TABLE_INET, "router_links", "link of a router", .key = {NFT_IFNAME}, .flags = NFT_GUEST_LINKS, .uses = USE_ROUTER},
};

/* Protocols are numbers, because nft needs /etc/protocols for their names. */
#define DNS "meta l4proto { 6, 17 } th dport 53 "
#define DISCOVERY {"icmpv6 type { nd-router-solicit, nd-neighbor-solicit, nd-neighbor-advert } return", "neighbour discovery"}

static const struct nft_chain chains[] = {
    {TABLE_INET, "router_gateway", NULL, NFT_RULES(
        {"icmp type { echo-request, echo-reply } return", "ping"},
        {"icmpv6 type { echo-request, echo-reply } return", "ping"},
        DISCOVERY,
        {"meta nfproto ipv4 udp dport 67 meta sdifname @router_switches return", "DHCP"},
        {DNS "meta sdifname . ip daddr @router_gateways4 return", "DNS"},
        {DNS "meta sdifname . ip6 daddr @router_gateways6 return", "DNS"},
        {"counter drop", "not a service of the gateway"})},
    {TABLE_INET, "router_switch", NULL, NFT_RULES(
        DISCOVERY,
        {"counter drop", "not neighbour discovery, or outside its VRF"})},
    {TABLE_INET, "router_input", NULL, NFT_RULES(
        {"iifname @router_vrfs goto router_gateway", "from a tenant"},
        {"iifname @router_switches goto router_switch", "from a tenant"},
        {"iifname @router_links goto router_switch", "from another node, a peer or the outside"})},
    {TABLE_INET, "router_forward", NULL, NFT_RULES(
        {"iifname . oifname @router_bridged return", "bridged, not routed"},
        {"iifname @router_switches counter drop", "from a switch outside its VRF"},
        {"oifname @router_switches counter drop", "to a switch outside its VRF"},
        {"iifname @router_links counter drop", "from a link outside its VRF"},
        {"oifname @router_links counter drop", "to a link outside its VRF"})},
    /* A guest that followed a redirect would keep a next hop after its route has changed. With
     * br_netfilter, one would also claim that the target of a forward is on the link. IPv6 has no
     * sysctl for this, and that of IPv4 has no effect while it is on for the host. */
    {TABLE_INET, "router_output", NULL, NFT_RULES(
        {"icmp type redirect oifname @router_switches counter drop", "guests always use the gateway"},
        {"icmpv6 type nd-redirect oifname @router_switches counter drop", "guests always use the gateway"})},
    {TABLE_BRIDGE, "router_postrouting", NULL, NFT_RULES(
        {"udp dport > 547 return", "not DHCP"},
        NFT_LATER_FRAGMENTS("return"),
        {"udp dport { 67, 68, 546, 547 } oifname @router_tunnels counter drop", "each node serves DHCP itself"},
        {"icmpv6 type { nd-router-solicit, nd-router-advert } oifname @router_tunnels counter drop", "each node advertises itself"})},
};
/* clang-format on */

const struct nft_part part_router = {"router", NFT_LIST(sets), NFT_LIST(chains),
    .needs = 1 << PART_PEERING, .purpose = "the isolation rules"};
