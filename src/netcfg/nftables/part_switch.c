/* part_switch.c: see part_switch.h.
 *
 * The DHCP server of a switch has the same IP and MAC address on every node, so it exchanges frames
 * only with the node's own guests. The exception is an ARP probe, which has no sender address, and
 * comes from a MAC address of its node. */
#include "netcfg/nftables/part_switch.h"

/* clang-format off */
#define SERVER "DHCP server"
#define LEARNED (NFT_DYNAMIC | NFT_TIMEOUTS)

static const struct nft_set sets[] = {
    [SWITCH_OUTSIDE_PORTS] = {TABLE_BRIDGE, "outside_ports", "port without a guest", {NFT_IFNAME}},
    [SWITCH_ISOLATING] = {TABLE_BRIDGE, "isolating_switches", "isolation of guests", {NFT_IFNAME}, .uses = USE_ISOLATED_GUESTS},
    [SWITCH_SERVICE_LINKS] = {TABLE_INET, "service_links", SERVER, {NFT_IFNAME}, .flags = NFT_GUEST_LINKS, .uses = USE_SERVICE_LINKS},
    [SWITCH_SERVICE_PORTS] = {TABLE_BRIDGE, "service_ports", SERVER, {NFT_IFNAME}, .uses = USE_SERVICE_LINKS},
    [SWITCH_SERVICE_ADDRESSES] = {TABLE_ARP, "service_addresses", SERVER, {NFT_IPV4}, .uses = USE_SERVICE_LINKS},
    [SWITCH_DHCP_GATEWAYS] = {TABLE_BRIDGE, "dhcp_gateways", "limit of DHCP requests", {NFT_IFNAME}, .uses = USE_DHCP_LIMITS},
    [SWITCH_DHCP_REQUESTS] = {TABLE_BRIDGE, "dhcp_requests", "limit of DHCP requests", {NFT_IFNAME}, .flags = LEARNED},
    [SWITCH_DHCP_SERVERS] = {TABLE_BRIDGE, "dhcp_servers", "other DHCP servers", {NFT_IFNAME, NFT_IPV4}, .flags = LEARNED},
    /* A tag has the layout of a port. */
    [SWITCH_DHCP_SERVERS_TAGGED] = {TABLE_BRIDGE, "dhcp_servers_tagged", "other DHCP servers", {NFT_IFNAME, NFT_IPV4, NFT_PORT},
        .flags = LEARNED, .type = "typeof iifname . ip saddr . vlan id"},
};

#define FOR_A_WHILE " timeout " NFT_TEXT(DHCP_SERVER_SEEN_S) "s }"
#define GUEST(io) MAY_BE_GUEST(io) io "ifname != @outside_ports "

static const struct nft_chain chains[] = {
    {TABLE_INET, "service_input", NULL, NFT_RULES(
        {"meta nfproto ipv4 udp dport 67 return", "DHCP"},
        {"meta nfproto ipv4 meta l4proto { 6, 17 } th dport 53 fib daddr . iif type local return", "DNS"},
        {"counter drop", "not a service for guests"})},

    {TABLE_BRIDGE, "dhcp_limit", NULL, NFT_RULES(
        {"update @dhcp_requests { iifname timeout 1m limit rate over 10/second burst 40 packets } counter drop",
            "one guest must not keep the server from the others"})},
    {TABLE_BRIDGE, "dhcp_server_seen", NULL, NFT_RULES(
        NFT_LATER_FRAGMENTS("return"),
        /* nft 1.0.6 omits `ether type vlan` from a listing, which it then cannot load. */
        {"vlan id != 4095 update @dhcp_servers_tagged { iifname . ip saddr . vlan id" FOR_A_WHILE, "in a VLAN"},
        {"ether type ip update @dhcp_servers { iifname . ip saddr" FOR_A_WHILE, "untagged"})},
    {TABLE_BRIDGE, "service_from_guest", NULL, NFT_RULES(
        {"udp dport 67 goto dhcp_limit", "DHCP"})},
    {TABLE_BRIDGE, "service_request", NULL, NFT_RULES(
        {GUEST("i") "goto service_from_guest", "from a guest of this node"},
        {"arp operation reply arp daddr ip 0.0.0.0 accept", "the answer to a probe"},
        {"drop", "not from a guest of this node"})},
    {TABLE_BRIDGE, "service_reply", NULL, NFT_RULES(
        {GUEST("o") "accept", "to a guest of this node"},
        {"arp operation request arp saddr ip 0.0.0.0 accept", "a probe"},
        {"drop", "not to a guest of this node"})},

    {TABLE_BRIDGE, "isolate_guests", NULL, NFT_RULES(
        {GUEST("i") GUEST("o") "counter drop", "from one guest to another"})},
};
/* clang-format on */

const struct nft_part part_switch = {"switch", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the filter rules"};
