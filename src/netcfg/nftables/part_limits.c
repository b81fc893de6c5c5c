/* part_limits.c: the rules that limit connections, neighbour entries and MAC addresses
 * (docs/adr/0070). */
#include "netcfg/nftables/part_limits.h"

/* clang-format off */
#define RECENT (NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE)
#define PER_MINUTE (NFT_LIMITS | NFT_PER_MINUTE)
#define CONNECTIONS "connection limit"
#define RESOLUTION "address resolution limit"
#define ADDRESSES "IP address limit"
#define MACS "MAC address limit"

#define NUMBERED(key) "typeof " key " . numgen random mod 2"
#define COMMON_SETS(table, p, ROUTER, TARGET6) \
    [LIMIT_OF_LINKS] = {table, p "of_links", CONNECTIONS, {NFT_IFNAME, NFT_MARK}, .type = NUMBERED("iifname")}, \
    [LIMIT_OF_ZONES] = {table, p "of_zones", CONNECTIONS, {NFT_ZONE, NFT_MARK}, .type = NUMBERED("ct zone")}, \
    [LIMIT_LINK_LISTS] = {table, p "link_lists", CONNECTIONS, {NFT_IFNAME, NFT_MARK}, \
        .flags = NFT_DYNAMIC | NFT_LARGE, .type = NUMBERED("iifname")}, \
    [LIMIT_ZONE_LISTS] = {table, p "zone_lists", CONNECTIONS, {NFT_ZONE, NFT_MARK}, \
        .flags = NFT_DYNAMIC | NFT_LARGE, .type = NUMBERED("ct zone")}, \
    [LIMIT_REFUSALS] = {table, p "refusals", CONNECTIONS, {NFT_IFNAME}, .flags = RECENT}, \
    [LIMIT_PAUSED] = {table, p "paused", CONNECTIONS, {NFT_IFNAME}, .flags = RECENT}, \
    [LIMIT_CONNECTION_DROPS] = {table, p "connection_drops", CONNECTIONS, {NFT_IFNAME}, .flags = RECENT}, \
    [LIMIT_SHARES] = {table, p "shares", CONNECTIONS, {NFT_IFNAME}, {NFT_MARK}, .type = "typeof iifname : meta priority"}, \
    [LIMIT_OF_PROJECTS] = {table, p "of_projects", CONNECTIONS, {NFT_MARK}, .type = "typeof numgen random mod 2"}, \
    [LIMIT_SHARE_LISTS] = {table, p "share_lists", CONNECTIONS, {NFT_MARK, NFT_MARK}, \
        .flags = NFT_DYNAMIC | NFT_LARGE, .type = NUMBERED("meta priority")}, \
    [LIMIT_POOL_LISTS] = {table, p "pool_lists", CONNECTIONS, {NFT_MARK}, \
        .flags = NFT_DYNAMIC | NFT_LARGE, .type = "typeof numgen random mod 2"}, \
    [LIMIT_POOL_DROPS] = {table, p "pool_drops", CONNECTIONS, {NFT_IFNAME}, .flags = RECENT}, \
    [LIMIT_CHURN] = {table, p "churn", "limit of closed connections", {NFT_PROTO}, .flags = PER_MINUTE}, \
    [LIMIT_RESOLVE] = {table, p "resolve", RESOLUTION, {ROUTER}, .flags = NFT_LIMITS}, \
    [LIMIT_ASKED4] = {table, p "asked4", RESOLUTION, {ROUTER, NFT_IPV4}, .flags = RECENT}, \
    [LIMIT_ASKED6] = {table, p "asked6", RESOLUTION, {ROUTER, TARGET6}, .flags = RECENT}, \
    [LIMIT_ANSWERED4] = {table, p "answered4", RESOLUTION, {ROUTER, NFT_IPV4}, .flags = RECENT}, \
    [LIMIT_ANSWERED6] = {table, p "answered6", RESOLUTION, {ROUTER, NFT_IPV6}, .flags = RECENT}, \
    [LIMIT_RESOLVE_DROPS] = {table, p "resolve_drops", RESOLUTION, {NFT_IFNAME}, .flags = RECENT}

#define DROP(set, link) " update @" set "_drops { " link " timeout 1d counter } drop"

/* --- connections ------------------------------------------------------------------------------ */

/* `ct count` walks its whole list for a new connection, so a limit is split into lists of 128, of
 * which a connection gets a random one. Their number must be a constant: each limit has its rule,
 * and its own range of lists. A random number modulo 1 puts a constant into a key. */
#define STEP(limit, lists, pool, p, kind, key, chain) \
    {key " . numgen random mod 1 offset " #limit " @" p "of_" kind "s add @" p kind "_lists { " \
        key " . numgen random mod " #lists " offset " #limit " ct count over 128 } goto " chain "_full", \
        #limit " connections"}
/* A limit, the number of its lists, and that for all projects together: three times as many. */
#define EACH_LIMIT(X, ...) \
    X(128, 1, 3, __VA_ARGS__), X(256, 2, 6, __VA_ARGS__), X(512, 4, 12, __VA_ARGS__), \
    X(1024, 8, 24, __VA_ARGS__), X(2048, 16, 48, __VA_ARGS__), X(4096, 32, 96, __VA_ARGS__), \
    X(8192, 64, 192, __VA_ARGS__), X(16384, 128, 384, __VA_ARGS__), X(32768, 256, 768, __VA_ARGS__), \
    X(65536, 512, 1536, __VA_ARGS__), X(131072, 1024, 3072, __VA_ARGS__), X(262144, 2048, 6144, __VA_ARGS__), \
    X(524288, 4096, 12288, __VA_ARGS__), X(1048576, 8192, 24576, __VA_ARGS__), \
    X(2097152, 16384, 49152, __VA_ARGS__), X(4194304, 32768, 98304, __VA_ARGS__)
_Static_assert(CONNECTION_LIMIT_MIN == 128 && CONNECTION_LIMIT_MAX == 4194304, "see EACH_LIMIT");

/* Each refusal has walked a full list, so most of a flood is dropped without that. */
#define COUNT(table, chain, p, kind, key, link, ...) \
    {table, chain "_full", NULL, NFT_RULES( \
        {"update @" p "refusals { " link " timeout 1m limit rate over 200/second burst 50 packets } " \
            "update @" p "paused { " link " timeout 100ms }", "a flood"}, \
        {DROP(p "connection", link), "at the limit"})}, \
    {table, chain, NULL, NFT_RULES( \
        {link " @" p "paused" DROP(p "connection", link), "a flood"}, \
        EACH_LIMIT(STEP, p, kind, key, chain), ##__VA_ARGS__)}

/* The routers of a project share their lists. A key cannot contain the result of a lookup, so the
 * priority of the connection's first packet holds the share, and then the verdict. */
#define PROJECT_FULL "0:1"
#define POOL_FULL "0:2"
#define POOL_ONLY "0:3"
_Static_assert(SHARE_POOL_ONLY == 3, "see POOL_ONLY");

#define COUNT_WITH_SHARE(table, chain, p, kind, key, link) \
    {table, chain "_shared", NULL, NFT_RULES( \
        {"jump limit_share", "the limits of projects"}, \
        {"meta priority " POOL_FULL " update @" p "pool_drops { " link " timeout 1d counter }", "all projects are at their limit"}, \
        {"meta priority != 0 goto " chain "_full", "at a limit"})}, \
    COUNT(table, chain, p, kind, key, link, \
        {"meta priority set " link " map @" p "shares goto " chain "_shared", "a project's router"})

#define SHARE_STEP(limit, lists, pool, p) \
    {"numgen random mod 1 offset " #limit " @" p "of_projects goto limit_share_" #limit, #limit " connections"}
#define SHARE_CHAIN(limit, lists, pool, table, p) \
    {table, "limit_share_" #limit, NULL, NFT_RULES( \
        {"meta priority != " POOL_ONLY " add @" p "share_lists { meta priority . numgen random mod " #lists " offset " #limit \
            " ct count over 128 } meta priority set " PROJECT_FULL " return", "the project's limit"}, \
        {"add @" p "pool_lists { numgen random mod " #pool " offset " #limit " ct count over 128 } meta priority set " POOL_FULL " return", \
            "the host's reserve"}, \
        {"meta priority set 0", "within both"})}
#define SHARES(table, p) \
    EACH_LIMIT(SHARE_CHAIN, table, p), \
    {table, "limit_share", NULL, NFT_RULES(EACH_LIMIT(SHARE_STEP, p), {"meta priority set 0", "no limit"})}

#define FIRST_PACKET "ct state new ct status & confirmed == 0 "

/* `ct count` ignores closed TCP connections, whose entries stay for two minutes. The kernel applies
 * the policy to IPv6 as well. */
#define SHORT_TIMEOUTS(table) {table, "ct timeout", "limit_short", \
    "protocol tcp\nl3proto ip\npolicy = { syn_sent : 10, syn_recv : 10, time_wait : 1, close : 1 }"}
#define CHURN(match, p) {match "meta l4proto @" p "churn ct timeout set \"limit_short\"", "many new connections"}

/* --- switches --------------------------------------------------------------------------------- */

static const struct nft_set sets[] = {
    COMMON_SETS(TABLE_BRIDGE, "limit_", NFT_MAC, NFT_RAW128),
    [LIMIT_ROUTERS] = {TABLE_BRIDGE, "limit_routers", RESOLUTION, {NFT_IFNAME, NFT_MAC}},
    [LIMIT_ROUTED] = {TABLE_BRIDGE, "limit_routed", RESOLUTION, {NFT_IFNAME}},
    [LIMIT_SUBNETS4] = {TABLE_BRIDGE, "limit_subnets4", RESOLUTION, {NFT_MAC, NFT_IPV4}, .flags = NFT_INTERVALS},
    [LIMIT_SUBNETS6] = {TABLE_BRIDGE, "limit_subnets6", RESOLUTION, {NFT_MAC, NFT_IPV6}, .flags = NFT_INTERVALS},
    [LIMIT_GATEWAYS4] = {TABLE_BRIDGE, "limit_gateways4", RESOLUTION, {NFT_MAC, NFT_IPV4}},
    [LIMIT_GATEWAYS6] = {TABLE_BRIDGE, "limit_gateways6", RESOLUTION, {NFT_MAC, NFT_IPV6}},
    [LIMIT_SCANNED] = {TABLE_BRIDGE, "limit_scanned", RESOLUTION, {NFT_MAC}, .flags = RECENT},
    [LIMIT_SCANNERS] = {TABLE_BRIDGE, "limit_scanners", RESOLUTION, {NFT_IFNAME}, .flags = RECENT},
    [LIMIT_TUNNELS] = {TABLE_BRIDGE, "limit_tunnels", "routed tunnel", {NFT_IFNAME}},
    [LIMIT_GUESTS] = {TABLE_BRIDGE, "limit_guests", "port", {NFT_IFNAME}},
    [LIMIT_ADDRESSES] = {TABLE_BRIDGE, "limit_addresses", ADDRESSES, {NFT_IFNAME}, .flags = PER_MINUTE},
    [LIMIT_UNMANAGED] = {TABLE_BRIDGE, "limit_unmanaged", ADDRESSES, {NFT_IFNAME}, .flags = RECENT},
    [LIMIT_UNMANAGED_MACS] = {TABLE_BRIDGE, "limit_unmanaged_macs", MACS, {NFT_IFNAME, NFT_MAC}, .flags = RECENT},
    [LIMIT_SOURCES4] = {TABLE_BRIDGE, "limit_sources4", ADDRESSES, {NFT_IFNAME, NFT_IPV4}, .flags = RECENT},
    [LIMIT_SOURCES6] = {TABLE_BRIDGE, "limit_sources6", ADDRESSES, {NFT_IFNAME, NFT_IPV6}, .flags = RECENT},
    [LIMIT_ADVERTISED] = {TABLE_BRIDGE, "limit_advertised", ADDRESSES, {NFT_IFNAME, NFT_RAW128}, .flags = RECENT},
    [LIMIT_ADDRESS_DROPS] = {TABLE_BRIDGE, "limit_address_drops", ADDRESSES, {NFT_IFNAME}, .flags = RECENT},
    [LIMIT_ROUTES4] = {TABLE_BRIDGE, "limit_routes4", ADDRESSES, {NFT_IFNAME, NFT_IPV4}, .flags = NFT_INTERVALS},
    [LIMIT_ROUTES6] = {TABLE_BRIDGE, "limit_routes6", ADDRESSES, {NFT_IFNAME, NFT_IPV6}, .flags = NFT_INTERVALS},
};

/* An address costs one token a minute, however many frames have it. */
#define SOURCE(match, field, set) \
    {match "iifname . " field " != @limit_" set " jump limit_address", "a new address"}, \
    {match "add @limit_" set " { iifname . " field " timeout 1m }", "within the limit"}

/* A source behind a guest's route has no neighbour entry: the guard keeps it out of ARP and ND. */
#define IP_SOURCE(ip, v) SOURCE("iifname . " ip " saddr != @limit_routes" v " ", ip " saddr", "sources" v)

#define UNKNOWN(ip, v) \
    {"ether daddr . " ip " daddr @limit_subnets" v " ether daddr . " ip " daddr != @limit_gateways" v \
        " ether daddr . " ip " daddr != @limit_answered" v \
        " update @limit_scanners { iifname timeout 1m limit rate over 10/second burst 50 packets }" \
        DROP("limit_resolve", "iifname"), "to an address that has not answered"}
/* The hook sees a request once for each port to which it is flooded. */
#define ASKED(match, target, v) \
    {match " ether saddr . " target " != @limit_asked" v " add @limit_asked" v " { ether saddr . " target " timeout 500ms }" \
        " ether saddr @limit_resolve update @limit_scanned { ether saddr timeout 10s }", "too many requests"}
/* Any address behind a guest's route has a MAC address, so a scan would fill the set. */
#define ANSWERED(ip, v) \
    {"ether saddr . " ip " daddr @limit_subnets" v " update @limit_answered" v " { ether saddr . " ip " daddr timeout 1h }", \
        "its MAC address was found"}

#define MULTICAST "@ll,0,8 & 1 == 1 "
#define DHCP "udp sport 68 udp dport 67 "

static const struct nft_chain chains[] = {
    COUNT(TABLE_BRIDGE, "limit_port", "limit_", "link", "iifname", "iifname"),
    SHARES(TABLE_BRIDGE, "limit_"),
    COUNT_WITH_SHARE(TABLE_BRIDGE, "limit_zone", "limit_", "zone", "ct zone", "meta ibrname"),
    {TABLE_BRIDGE, "limit_connection", NULL, NFT_RULES(
        {DHCP "ip daddr 255.255.255.255 accept", "a guest at its limit keeps its lease"},
        {DHCP "ether daddr . ip daddr @limit_gateways4 accept", "a guest at its limit keeps its lease"},
        {"ct zone 0 iifname != @limit_guests accept", "may be the host's"},
        {"iifname @limit_guests jump limit_port", "the port's limit"},
        {"jump limit_zone", "the tenant's limit"},
        CHURN("", "limit_"))},
    {TABLE_BRIDGE, "limit_address", NULL, NFT_RULES(
        {"iifname @limit_addresses" DROP("limit_address", "iifname"), "the port's limit"},
        {"iifname != @limit_guests update @limit_unmanaged { iifname timeout 1m limit rate over 256/minute burst 256 packets }"
            DROP("limit_address", "meta ibrname"), "an interface without a port object"})},
    {TABLE_BRIDGE, "limit_to_gateway", NULL, NFT_RULES(
        IP_SOURCE("ip", "4"),
        IP_SOURCE("ip6", "6"),
        {"ether daddr != @limit_scanned return", "the router resolves few addresses"},
        UNKNOWN("ip", "4"),
        UNKNOWN("ip6", "6"))},
    /* In a rule with the ICMPv6 type, nft 1.1 lists the target in a form that it cannot load. */
    {TABLE_BRIDGE, "limit_advertisement", NULL, NFT_RULES(SOURCE("", "@th,64,128", "advertised"))},
    {TABLE_BRIDGE, "limit_solicitation", NULL, NFT_RULES(ASKED("", "@th,64,128", "6"))},
    {TABLE_BRIDGE, "limit_from_guest", NULL, NFT_RULES(
        SOURCE("iifname != @limit_guests ", "ether saddr", "unmanaged_macs"),
        SOURCE("", "arp saddr ip", "sources4"),
        {"icmpv6 type nd-neighbor-advert jump limit_advertisement", "resolves a neighbour"},
        {MULTICAST "goto limit_to_gateway", "the gateway may answer"},
        {"meta ibrname . ether daddr @limit_routers goto limit_to_gateway", "to the gateway"})},
    {TABLE_BRIDGE, "limit_from_gateway", NULL, NFT_RULES(
        ASKED(MULTICAST "arp operation request", "arp daddr ip", "4"),
        {MULTICAST "icmpv6 type nd-neighbor-solicit goto limit_solicitation", "a request"},
        {MULTICAST "return", "needs no MAC address"},
        ANSWERED("ip", "4"),
        ANSWERED("ip6", "6"))},
    {TABLE_BRIDGE, "limit_prerouting", NULL, NFT_RULES(
        {"meta ibrname @limit_routed iifname != @limit_tunnels jump limit_from_guest", "from a router's guest"},
        {FIRST_PACKET "goto limit_connection", "a new connection"})},
};

/* --- exits ------------------------------------------------------------------------------------ */

static const struct nft_set exit_sets[] = {
    COMMON_SETS(TABLE_INET, "limit_exit_", NFT_IFNAME, NFT_IPV6),
    [LIMIT_ENTRANCES] = {TABLE_INET, "limit_exit_entrances", CONNECTIONS, {NFT_IFNAME}},
    [LIMIT_ON_LINK] = {TABLE_INET, "limit_exit_on_link", RESOLUTION, {NFT_IPV4, NFT_IPV4}, .flags = NFT_INTERVALS},
};

/* This table does not see ARP, so it counts next hops. One that differs from the destination is a
 * gateway. */
#define HOP(link, ip) link " . rt " ip " nexthop"
#define KEEP(key, v) " update @limit_exit_answered" v " { " key " timeout 1h }"
#define KNOWN_HOP(link, ip, v) \
    {HOP(link, ip) " @limit_exit_answered" v KEEP(HOP(link, ip), v) " return", "the next hop exists"}, \
    {HOP(link, ip) " @limit_exit_asked" v " return", "counted before"}
#define NEW_HOP(link, ip, v) \
    {"add @limit_exit_asked" v " { " HOP(link, ip) " timeout 2s } " \
        link " . " ip " daddr != @limit_exit_asked" v KEEP(HOP(link, ip), v), "a gateway"}
#define RESOLVE(link) \
    KNOWN_HOP(link, "ip", "4"), \
    KNOWN_HOP(link, "ip6", "6"), \
    {link " @limit_exit_resolve" DROP("limit_exit_resolve", link), "too many new next hops"}, \
    NEW_HOP(link, "ip", "4"), \
    NEW_HOP(link, "ip6", "6")
#define REPLIED(link, ip, v) \
    {link " . " ip " saddr @limit_exit_asked" v KEEP(link " . " ip " saddr", v), "the next hop exists"}

static const struct nft_chain exit_chains[] = {
    SHARES(TABLE_INET, "limit_exit_"),
    COUNT_WITH_SHARE(TABLE_INET, "limit_zone", "limit_exit_", "zone", "ct zone", "meta sdifname"),
    COUNT_WITH_SHARE(TABLE_INET, "limit_switch_in", "limit_exit_", "link", "meta sdifname", "meta sdifname"),
    COUNT_WITH_SHARE(TABLE_INET, "limit_host_out", "limit_exit_", "link", "iifname", "iifname"),
    COUNT_WITH_SHARE(TABLE_INET, "limit_host_in", "limit_exit_", "link", "oifname", "oifname"),
    {TABLE_INET, "limit_connection", NULL, NFT_RULES(
        {"meta sdifname @exit_switch_ends jump limit_switch_in", "a scan from outside must not stop the guests"},
        {"meta sdifname @limit_exit_entrances meta sdifname != @exit_switch_ends jump limit_zone", "from the host, or from another node"},
        CHURN("meta sdifname @limit_exit_entrances ", "limit_exit_"),
        {"iifname != @exit_host_ends oifname != @exit_host_ends accept", "not translated by the host"},
        {"iifname @exit_host_ends jump limit_host_out", "from a router"},
        {"oifname @exit_host_ends jump limit_host_in", "to a router"},
        CHURN("", "limit_exit_"))},
    {TABLE_INET, "limit_switch_hop", NULL, NFT_RULES(RESOLVE("oifname"))},
    {TABLE_INET, "limit_host_hop", NULL, NFT_RULES(
        {"meta oiftype != ether return", "a VPN has no neighbours"},
        {"ip saddr . ip daddr != @limit_exit_on_link return", "rt nexthop does not show an IPv6 gateway"},
        RESOLVE("iifname"))},
    {TABLE_INET, "limit_reply", NULL, NFT_RULES(
        REPLIED("meta sdifname", "ip", "4"),
        REPLIED("meta sdifname", "ip6", "6"),
        REPLIED("oifname", "ip", "4"),
        REPLIED("oifname", "ip6", "6"))},
    {TABLE_INET, "limit_forward", NULL, NFT_RULES(
        {"ct status assured accept", "counted before"},
        {"ct direction reply goto limit_reply", "a reply"},
        {"ct state established accept", "counted before"},
        {"oifname @exit_switch_ends jump limit_switch_hop", "to an exit switch"},
        {"iifname @exit_host_ends jump limit_host_hop", "to the host's networks"},
        {FIRST_PACKET "goto limit_connection", "a new connection"})},
};

/* --- MAC addresses ---------------------------------------------------------------------------- */

static const struct nft_set mac_sets[] = {
    [LIMIT_MAC_PORTS] = {TABLE_BRIDGE, "limit_mac_ports", MACS, {NFT_IFNAME}},
    [LIMIT_MACS] = {TABLE_BRIDGE, "limit_macs", MACS, {NFT_IFNAME}, .flags = PER_MINUTE},
    [LIMIT_MAC_SOURCES] = {TABLE_BRIDGE, "limit_mac_sources", MACS, {NFT_IFNAME, NFT_MAC}, .flags = RECENT},
    [LIMIT_MAC_DROPS] = {TABLE_BRIDGE, "limit_mac_drops", MACS, {NFT_IFNAME}, .flags = RECENT},
};

static const struct nft_chain mac_chains[] = {
    {TABLE_BRIDGE, "limit_mac", NULL, NFT_RULES(
        {"iifname . ether saddr @limit_mac_sources return", "counted before"},
        {"iifname @limit_macs" DROP("limit_mac", "iifname"), "the port's limit"},
        {"add @limit_mac_sources { iifname . ether saddr timeout 1m }", "within the limit"})},
};
/* clang-format on */

const struct nft_part part_limits = {"limit", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .object = SHORT_TIMEOUTS(TABLE_BRIDGE),
    .purpose = "the connection and address limits", .uses = USE_LIMITS};
const struct nft_part part_exit_limits = {"exit limit", NFT_LIST(exit_sets), NFT_LIST(exit_chains),
    1U << PART_EXIT, .is_always_rendered = true, .object = SHORT_TIMEOUTS(TABLE_INET),
    .purpose = "the connection limits", .uses = USE_EXIT_LIMITS};
const struct nft_part part_mac_limits = {"MAC limit", NFT_LIST(mac_sets), NFT_LIST(mac_chains),
    .is_always_rendered = true, .purpose = "the MAC address limit", .uses = USE_MAC_LIMITS};
