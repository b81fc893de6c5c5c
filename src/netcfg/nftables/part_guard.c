/* part_guard.c: the rules that check what a guest sends, before the bridge learns or forwards it.
 *
 * nft 1.0.6 has no names for the addresses inside neighbour discovery and DHCP, so they are matched
 * as raw bits, in sets of that type. A rule whose field is beyond the end of the frame
 * does not match, so each chain lists what passes and drops the rest. */
#include "netcfg/nftables/part_guard.h"

#include "netcfg/nftables/part_drop_log.h"

const char *const guard_drop_reasons[GUARD_DROPS] = {
    [GUARD_DROP_MAC] = "mac",
    [GUARD_DROP_ADDRESS] = "address",
    [GUARD_DROP_PROTOCOL] = "protocol",
    [GUARD_DROP_SERVER] = "server",
    [GUARD_DROP_FLOOD] = "flood",
};

/* clang-format off */
#define COUNTER(reason) {TABLE_BRIDGE, "guard_drop_" reason, "drop counter", {NFT_IFNAME}, .flags = NFT_COUNTERS}
#define LEARNED (NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE)

static const struct nft_set sets[GUARD_SETS] = {
    [GUARD_DROP_MAC]      = COUNTER("mac"),
    [GUARD_DROP_ADDRESS]  = COUNTER("address"),
    [GUARD_DROP_PROTOCOL] = COUNTER("protocol"),
    [GUARD_DROP_SERVER]   = COUNTER("server"),
    [GUARD_DROP_FLOOD]  = {TABLE_BRIDGE, "guard_flood", "storm control", {NFT_IFNAME}, .flags = NFT_LIMITS | NFT_COUNTERS, .uses = USE_STORM_CONTROL},
    [GUARD_PORTS]       = {TABLE_BRIDGE, "guard_ports", "guard", {NFT_IFNAME}, .uses = USE_GUARD},
    [GUARD_MACS]        = {TABLE_BRIDGE, "guard_macs", "guest MAC address", {NFT_IFNAME, NFT_MAC}},
    [GUARD_RAW_MACS]    = {TABLE_BRIDGE, "guard_raw_macs", "guest MAC address", {NFT_IFNAME, NFT_RAW48}},
    [GUARD_IPV4]        = {TABLE_BRIDGE, "guard_ipv4", "guest address", {NFT_IFNAME, NFT_IPV4}},
    [GUARD_IPV6]        = {TABLE_BRIDGE, "guard_ipv6", "guest address", {NFT_IFNAME, NFT_RAW128}},
    [GUARD_ANY_ADDRESS] = {TABLE_BRIDGE, "guard_any_address", "guest without known addresses", {NFT_IFNAME}},
    [GUARD_PREFIXES]    = {TABLE_BRIDGE, "guard_prefixes", "prefix for private addresses", {NFT_IFNAME, NFT_RAW64}, {NFT_PRIORITY}},
    [GUARD_RESERVED]    = {TABLE_BRIDGE, "guard_reserved", "reserved address", {NFT_PRIORITY, NFT_RAW128}, .uses = USE_PRIVATE_ADDRESSES},
    [GUARD_GATEWAYS]    = {TABLE_BRIDGE, "guard_gateways", "gateway of the guest", {NFT_IFNAME, NFT_IPV4}},
    [GUARD_ROUTES4]     = {TABLE_BRIDGE, "guard_routes4", "addresses behind the guest", {NFT_IFNAME, NFT_IPV4}, .flags = NFT_INTERVALS},
    [GUARD_ROUTES6]     = {TABLE_BRIDGE, "guard_routes6", "addresses behind the guest", {NFT_IFNAME, NFT_IPV6}, .flags = NFT_INTERVALS},
    [GUARD_NEXT_HOPS]   = {TABLE_BRIDGE, "guard_next_hops", "guest address", {NFT_IFNAME}, {NFT_IPV4}},
    [GUARD_CLAIMED]     = {TABLE_BRIDGE, "guard_claimed", "private address", {NFT_IFNAME, NFT_RAW128}, .flags = LEARNED},
    [GUARD_HOLDERS]     = {TABLE_BRIDGE, "guard_holders", "private address", {NFT_IFNAME, NFT_RAW128, NFT_MAC}, .flags = LEARNED},
};

#define DROP(reason) " goto guard_drop_" reason
#define DROP_CHAIN(name, ...) {TABLE_BRIDGE, "guard_drop_" name, NULL, NFT_RULES(__VA_ARGS__, {"drop", "drop"})}
#define COUNT(reason) {"iifname @guard_drop_" reason, "count"}
#define LOG(dropped) {"meta mark set " dropped " jump " DROP_HOOK, "record the drop"}

#define OWN_MAC(field) "iifname . " field " @guard_raw_macs"
#define OTHER_MAC(field) "iifname . " field " != @guard_macs"
#define ANY_ADDRESS {"iifname @guard_any_address return", "the port has no address"}
#define OTHER_ADDRESS(drop) {DROP(drop), "not an address of the port"}
/* A renumbered guest renews its lease from its old address. Its requests become those of a guest
 * without an address, which claim nothing, so that the server can refuse the old lease. */
#define RENUMBERED "a renewal from another address"

#define OWN_IPV6(field) {"iifname . " field " @guard_ipv6 return", "the port's address"}
/* Another port's address in the same prefix has the form of EUI-64, or is listed as shared. The
 * priority only carries the overlay's number from one lookup to the next. */
#define CHOSEN_IPV6(field, prefix, middle, drop) \
    ANY_ADDRESS, \
    {middle " 0xfffe" DROP(drop), "derived from another MAC address"}, \
    {"meta priority set iifname . " prefix " map @guard_prefixes " \
        "meta priority . " field " != @guard_reserved meta priority set 0 goto guard_private_" drop, "a private address"}, \
    OTHER_ADDRESS(drop)
/* A kernel without nft_meta_bridge can guard ports. It has no zones, which need that module too. */
#define HAS_BRIDGE_NAMES USE_ZONES
#define PRIVATE_CHAIN(field, drop) \
    {TABLE_BRIDGE, "guard_private_" drop, NULL, NFT_RULES( \
        {"meta ibrname . " field " . ether saddr @guard_holders return", "the guest was the first to use it", HAS_BRIDGE_NAMES}, \
        {"meta ibrname . " field " @guard_claimed" DROP(drop), "another guest uses it", HAS_BRIDGE_NAMES})}

#define VERB(verb) "@ll,112,32 " NFT_TEXT(verb) " "
#define CLAIMED "{ meta obrname . @ll,144,128"
#define FOR_A_WHILE " timeout " NFT_TEXT(GUARD_CLAIM_S) "s } "

static const struct nft_chain chains[] = {
    DROP_CHAIN("mac", COUNT("mac"), LOG(DROPPED_MAC)),
    DROP_CHAIN("address", COUNT("address"), LOG(DROPPED_ADDRESS)),
    DROP_CHAIN("target", COUNT("address"), LOG(DROPPED_TARGET)),
    DROP_CHAIN("protocol", COUNT("protocol")),
    DROP_CHAIN("server", COUNT("server")),
    PRIVATE_CHAIN("@nh,64,128", "address"),
    PRIVATE_CHAIN("@th,64,128", "target"),
    {TABLE_BRIDGE, "guard_claim", NULL, NFT_RULES(
        {VERB(GUARD_CLAIM) "update @guard_holders " CLAIMED " . ether saddr" FOR_A_WHILE
            "update @guard_claimed " CLAIMED FOR_A_WHILE, "a guest uses the address", HAS_BRIDGE_NAMES},
        {VERB(GUARD_RELEASE) "delete @guard_claimed " CLAIMED " } "
            "delete @guard_holders " CLAIMED " . ether saddr }", "the address is free", HAS_BRIDGE_NAMES},
        {VERB(GUARD_CLAIM) "drop", "also if the sets are full"},
        {VERB(GUARD_RELEASE) "drop", "not for guests"})},
    {TABLE_BRIDGE, "guard_arp", NULL, NFT_RULES(
        {"@nh,0,48 != 0x000108000604" DROP("protocol"), "not for IPv4 over Ethernet"},
        {OTHER_MAC("arp saddr ether") DROP("mac"), "the sender's MAC address"},
        {"iifname . arp saddr ip @guard_ipv4 return", "the port's address"},
        {"arp saddr ip 0.0.0.0 return", "an address probe"},
        ANY_ADDRESS,
        {"arp operation request iifname . arp daddr ip @guard_gateways arp saddr ip set 0.0.0.0 return", RENUMBERED},
        /* Linux asks from the source of the waiting packet, if that is one of its own addresses. */
        {"arp operation request iifname . arp saddr ip @guard_routes4 arp saddr ip set iifname map @guard_next_hops return",
            "a request from behind the guest becomes its own"},
        OTHER_ADDRESS("address"))},
    {TABLE_BRIDGE, "guard_dhcp", NULL, NFT_RULES(
        {OWN_MAC("@th,288,48") " return", "the client's MAC address"},
        {DROP("mac"), "a request for another client"})},
    {TABLE_BRIDGE, "guard_ipv4_header", NULL, NFT_RULES(
        {"udp sport 67" DROP("server"), "from a DHCP server"},
        {"udp dport 68" DROP("server"), "to a DHCP client"},
        {"icmp type { redirect, router-advertisement }" DROP("server"), "a guest is not a router"},
        {"udp dport 67 goto guard_dhcp", "to a DHCP server"})},
    {TABLE_BRIDGE, "guard_ipv4", NULL, NFT_RULES(
        {"ip frag-off & 0x1fff == 0 jump guard_ipv4_header", "has a transport header"},
        {"iifname . ip saddr @guard_ipv4 return", "the port's address"},
        {"ip saddr 0.0.0.0 udp dport 67 return", "a DHCP client without a lease"},
        ANY_ADDRESS,
        {"udp sport 68 udp dport 67 ip saddr set 0.0.0.0 ip daddr set 255.255.255.255 return", RENUMBERED},
        {"iifname . ip saddr @guard_routes4 return", "from behind the guest"},
        OTHER_ADDRESS("address"))},
    {TABLE_BRIDGE, "guard_target", NULL, NFT_RULES(OWN_IPV6("@th,64,128"), CHOSEN_IPV6("@th,64,128", "@th,64,64", "@th,152,16", "target"))},
    /* Only one option is allowed, because rules cannot walk a list of them. */
    {TABLE_BRIDGE, "guard_nd", NULL, NFT_RULES(
        {"ip6 nexthdr != 58" DROP("protocol"), "fragmented, or behind an extension header"},
        {"@th,0,8 136 jump guard_target", "the advertised address"},
        {"@th,0,8 135 ip6 saddr :: jump guard_target", "duplicate address detection"},
        {"@th,0,8 133 ip6 length 8 return", "router solicitation"},
        {"@th,0,8 133 ip6 length 16 @th,64,16 0x0101 " OWN_MAC("@th,80,48") " return", "with a link-layer address"},
        {"@th,0,8 != 133 ip6 length 24 return", "neighbour solicitation or advertisement"},
        {"@th,0,8 != 133 ip6 length 32 @th,200,8 1 " OWN_MAC("@th,208,48") " return", "with a link-layer address"},
        {"@th,0,8 != 133 ip6 length 32 @th,192,16 0x0e01 return", "with a nonce"},
        {DROP("mac"), "another link-layer address"})},
    {TABLE_BRIDGE, "guard_routed", NULL, NFT_RULES(
        NFT_LATER_FRAGMENTS("return"),
        {"icmpv6 type 130-143" DROP("address"), "neighbour discovery and MLD are not routed"})},
    {TABLE_BRIDGE, "guard_ipv6_source", NULL, NFT_RULES(
        OWN_IPV6("@nh,64,128"),
        {"iifname . ip6 saddr @guard_routes6 goto guard_routed", "from behind the guest"},
        CHOSEN_IPV6("@nh,64,128", "@nh,64,64", "@nh,152,16", "address"))},
    {TABLE_BRIDGE, "guard_ipv6_payload", NULL, NFT_RULES(
        {"frag frag-off != 0 goto guard_ipv6_source", "has no transport header"},
        {"udp sport 547" DROP("server"), "from a DHCPv6 server"},
        {"udp dport 546" DROP("server"), "to a DHCPv6 client"},
        {"icmpv6 type { nd-router-advert, nd-redirect }" DROP("server"), "a guest is not a router"},
        {"icmpv6 type { 133, 135, 136 } jump guard_nd", "neighbour discovery"},
        {"ip6 saddr :: icmpv6 type { 131, 133, 135, 143 } return", "before the first address"},
        {"goto guard_ipv6_source", "its address"})},
    /* RFC 7113: an extension header after the fragment header can move the ICMPv6 header into a
     * later fragment. */
    {TABLE_BRIDGE, "guard_ipv6", NULL, NFT_RULES(
        {"@nh,48,8 6 iifname . @nh,64,128 @guard_ipv6 return", "TCP needs no other check"},
        {"frag nexthdr { 0, 43, 44, 60 }" DROP("protocol"), "a fragmented header chain"},
        {"meta l4proto != 0 goto guard_ipv6_payload", "the header chain is complete"},
        {DROP("protocol"), "an incomplete header chain"})},
    /* `ether type` is that of a VLAN tag if the frame has one. QEMU announces a migration by RARP. */
    {TABLE_BRIDGE, "guard_frame", NULL, NFT_RULES(
        {"ether type < 0x8100 ip protocol 6 iifname . ip saddr @guard_ipv4 iifname . ether saddr @guard_macs return",
            "untagged TCP needs no other check"},
        {"ether type != { ip, ip6, arp, 0x8035 }" DROP("protocol"), "a VLAN tag, or another protocol"},
        {OTHER_MAC("ether saddr") DROP("mac"), "not the guest's MAC address"},
        {"meta protocol ip goto guard_ipv4", "IPv4"},
        {"meta protocol ip6 goto guard_ipv6", "IPv6"},
        {"meta protocol arp goto guard_arp", "ARP"})},
};
/* clang-format on */

const struct nft_part part_guard = {"guard", NFT_LIST(sets), NFT_LIST(chains), 1U << PART_DROP_HOOK,
    .is_always_rendered = true, .purpose = "the guard"};
