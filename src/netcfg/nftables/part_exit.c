/* part_exit.c: address translation and filter of routers' exits (docs/adr/0061).
 *
 * The veth pair of an exit resets connection tracking. With `exit: host` a packet is therefore
 * translated twice: in the router's zone to the inner end's address, and then by the host. */
#include "netcfg/nftables/part_exit.h"

#include <assert.h>

#include "netcfg/kinds/router.h"
#include "netcfg/nftables/part_balancer.h"

#define MARK NFT_TEXT(EXIT_MARK)

/* A rule drops the packets that match, so a miss would let them through. */
#define BLOCKING (NFT_INTERVALS | NFT_SWAPPABLE | NFT_GAPLESS)

/* clang-format off */
#define SETS_OF(i, IP, v) \
    [EXIT_BLOCKED + (i)] = {TABLE_INET, "exit_blocked" v, "blocked destination", \
        .key = {IP, IP}, .flags = BLOCKING}, \
    [EXIT_SUBNETS + (i)] = {TABLE_INET, "exit_subnets" v, "subnet behind an exit", \
        .key = {NFT_IFNAME, IP}, .flags = BLOCKING}, \
    [EXIT_ADDRESSES + (i)] = {TABLE_INET, "exit_addresses" v, "address of an exit", .key = {NFT_IFNAME, IP}}, \
    [EXIT_SNAT + (i)] = {TABLE_INET, "exit_snat" v, "source NAT", .key = {NFT_IFNAME}, .data = {IP}}, \
    [EXIT_FLOAT_OUT + (i)] = {TABLE_INET, "exit_floating_out" v, "source NAT to a floating address", \
        .key = {NFT_IFNAME, IP}, .data = {IP}}, \
    [EXIT_FLOAT_IN + (i)] = {TABLE_INET, "exit_floating_in" v, "floating address", \
        .key = {NFT_IFNAME, IP}, .data = {IP}}, \
    [EXIT_PORTS + (i)] = {TABLE_INET, "exit_ports" v, "port forward", \
        .key = {NFT_IFNAME, IP, NFT_PROTO, NFT_PORT}, .data = {IP, NFT_PORT}}, \
    [EXIT_HAIRPIN + (i)] = {TABLE_INET, "exit_hairpin" v, "hairpin NAT", \
        .key = {NFT_IFNAME, IP}, .data = {IP}, .flags = NFT_INTERVALS}, \
    [EXIT_PUBLISHED + (i)] = {TABLE_INET, "exit_published" v, "forwarded port of the host", \
        .key = {NFT_PROTO, NFT_PORT}, .data = {IP}}, \
    [EXIT_RANGES + (i)] = {TABLE_INET, "exit_ranges" v, "port range forward", \
        .key = {NFT_IFNAME, IP, NFT_PROTO, NFT_PORT}, .data = {IP}, .flags = NFT_INTERVALS}, \
    [EXIT_PUBLISHED_RANGES + (i)] = {TABLE_INET, "exit_published_ranges" v, "forwarded port range of the host", \
        .key = {NFT_PROTO, NFT_PORT}, .data = {IP}, .flags = NFT_INTERVALS}, \
    [EXIT_HOST_NETWORKS + (i)] = {TABLE_INET, "exit_host_networks" v, "network of a host", \
        .key = {IP, IP}, .flags = BLOCKING}, \
    [EXIT_PUBLIC + (i)] = {TABLE_INET, "exit_public" v, "outside address of a router", .key = {IP}}

static const struct nft_set sets[EXIT_SETS] = {
    [EXIT_INNER_ENDS] = {TABLE_INET, "exit_inner_ends", "exit", .key = {NFT_IFNAME}},
    [EXIT_SWITCH_ENDS] = {TABLE_INET, "exit_switch_ends", "exit by a switch", .key = {NFT_IFNAME}},
    [EXIT_ROUTED_ENDS] = {TABLE_INET, "exit_routed_ends", "exit without NAT", .key = {NFT_IFNAME}},
    [EXIT_HOST_ENDS] = {TABLE_INET, "exit_host_ends", "exit by the host", .key = {NFT_IFNAME}, .flags = NFT_GUEST_LINKS},
    [EXIT_CLOSED_ENDS] = {TABLE_INET, "exit_closed_ends", "exit that blocks host networks", .key = {NFT_IFNAME}},
    [EXIT_READY] = {TABLE_INET, "exit_ready", "exit", .key = {NFT_NFPROTO}, .flags = NFT_LATE},
    SETS_OF(0, NFT_IPV4, "4"),
    SETS_OF(1, NFT_IPV6, "6"),
};

#define BOTH(RULE) RULE("ip", "4"), RULE("ip6", "6")
#define REPLY {"ct direction reply return", "a reply"}
#define NOT_READY {"ct state new meta nfproto != @exit_ready counter drop", "the prefixes may not be in effect yet"}
#define PORTS "meta l4proto { tcp, udp } "

#define BLOCKED(ip, v) \
    {ip " saddr . " ip " daddr @exit_blocked" v " counter drop", "a node, the underlay or a reserved address"}
#define HOST_NETWORK(ip, v, near, far) \
    {ip " " near " . " ip " " far " @exit_host_networks" v " " ip " " far " != @exit_public" v " counter drop", \
        "a network of the hosts"}
#define TO_HOST_NETWORK(ip, v) HOST_NETWORK(ip, v, "saddr", "daddr")
#define FROM_HOST_NETWORK(ip, v) HOST_NETWORK(ip, v, "daddr", "saddr")
/* Not related packets: the gateway that reports a smaller MTU is in such a network. */
#define OLD_REPLY(link) \
    {"ct direction reply ct state established ct status & dnat == 0 " link " @exit_closed_ends jump exit_from_host_network", \
        "the connection may be older than the block"}
#define SPOOFED(ip, v) {"meta sdifname . " ip " saddr @exit_subnets" v " counter drop", "a guest's address from outside"}
#define ROUTED_IN(ip, v) \
    {"meta sdifname @exit_routed_ends meta sdifname . " ip " daddr @exit_subnets" v " return", "routed without NAT"}
#define OPEN " meta mark set " MARK " accept"
#define TRANSLATED_OUT(ip, v) {"oifname . " ip " saddr @exit_addresses" v OPEN, "from an address of the exit"}
#define ROUTED_OUT(ip, v) \
    {"oifname @exit_routed_ends oifname . " ip " saddr @exit_subnets" v OPEN, "routed without NAT"}

#define PORT_IN(ip, v) \
    {PORTS "dnat " ip " to iifname . " ip " daddr . meta l4proto . th dport map @exit_ports" v, "a port forward"}
#define RANGE_IN(ip, v) \
    {PORTS "dnat " ip " to iifname . " ip " daddr . " NFT_PORT_RANGE " map @exit_ranges" v, "a port range"}
#define FLOAT_IN(ip, v) {"dnat " ip " to iifname . " ip " daddr map @exit_floating_in" v, "a floating address"}
static_assert(ROUTER_ZONE_BASE == 24576 && ROUTER_ZONE_BASE + ROUTER_NUMBER_MAX == 32767, "ROUTER_ZONES");
#define PUBLISHED(ip, v) \
    {"meta nfproto ipv" v " dnat " ip " to meta l4proto . th dport map @exit_published" v, "a port of the host"}
#define PUBLISHED_RANGE(ip, v) \
    {"meta nfproto ipv" v " " PORTS "dnat " ip " to " NFT_PORT_RANGE " map @exit_published_ranges" v, "a port range of the host"}
#define FLOAT_OUT(ip, v) {"snat " ip " to oifname . " ip " saddr map @exit_floating_out" v, "a floating address"}
#define SNAT(ip, v) {"meta nfproto ipv" v " snat " ip " to oifname map @exit_snat" v, "the router's address"}
/* Else the target would answer the client directly, with its own address. */
#define HAIRPIN(ip, v) \
    {"ct status dnat " LACKS_LABEL(BALANCED) "snat " ip " to oifname . " ip " saddr map @exit_hairpin" v, \
        "from a guest to a forward"}
/* The host's ends have no address, so masquerading would take any, even one in a guest's subnet. */
#define HOST_HAIRPIN(ip, v) \
    {"meta nfproto ipv" v " iifname @exit_host_ends oifname @exit_host_ends snat " ip " to ct original " ip " daddr", \
        "from a guest to a port of the host"}
/* While an exit moves, an open connection can clash with its translated entry. With another source
 * port it would get a reset; this way its packet is only dropped. */
#define MID_STREAM(ip, v) \
    {"ct zone " ROUTER_ZONES " tcp flags & syn == 0 snat " ip " to " ip " saddr : tcp sport", "an open connection keeps its port"}

static const struct nft_chain chains[] = {
    {TABLE_INET, "exit_to_host_network", NULL, NFT_RULES(BOTH(TO_HOST_NETWORK))},
    {TABLE_INET, "exit_from_host_network", NULL, NFT_RULES(BOTH(FROM_HOST_NETWORK))},
    {TABLE_INET, "exit_blocked", NULL, NFT_RULES(
        REPLY,
        NOT_READY,
        BOTH(BLOCKED),
        {"iifname @exit_closed_ends goto exit_to_host_network", "by the host"},
        {"oifname @exit_closed_ends goto exit_to_host_network", "by a switch"})},
    {TABLE_INET, "exit_inbound", NULL, NFT_RULES(
        OLD_REPLY("meta sdifname"),
        REPLY,
        NOT_READY,
        BOTH(SPOOFED),
        {"oifname @exit_inner_ends counter drop", "the target's subnet has no route yet, and the connection would keep the source NAT"},
        {"ct status dnat return", "a forward"},
        BOTH(ROUTED_IN),
        {"counter drop", "no forward"})},
    {TABLE_INET, "exit_from_router", NULL, NFT_RULES(
        {"ct state { invalid, untracked } counter drop", "would not be translated"},
        {"ct status & dnat == 0 goto exit_blocked", "to the outside"},
        REPLY,
        {"oifname != @exit_host_ends counter drop", "a port that another program forwards"})},
    {TABLE_INET, "exit_published", NULL, NFT_RULES(
        BOTH(PUBLISHED),
        {"tcp flags & (syn | ack) != syn return", "may belong to an untracked connection from an ephemeral port of the host"},
        BOTH(PUBLISHED_RANGE))},

    {TABLE_INET, "exit_input", NULL, NFT_RULES(
        REPLY,
        {"counter drop", "a guest to the host"})},
    {TABLE_INET, "exit_forward", NULL, NFT_RULES(
        {"meta sdifname @exit_inner_ends jump exit_inbound", "from outside"},
        {"oifname @exit_switch_ends goto exit_blocked", "to an exit switch"},
        {"iifname @exit_host_ends goto exit_from_router", "from a router to the host's networks"},
        {"oifname != @exit_host_ends return", "not to a router"},
        OLD_REPLY("oifname"),
        REPLY,
        {"ct status dnat return", "a port of the host"},
        {"counter drop", "no forward"})},
    {TABLE_INET, "exit_gate", NULL, NFT_RULES(
        BOTH(TRANSLATED_OUT),
        BOTH(ROUTED_OUT),
        {"ip6 saddr { ::, fe80::/10 }" OPEN, "neighbour discovery"},
        {"counter drop", "not translated"})},

    {TABLE_INET, "exit_dnat", NULL, NFT_RULES(
        BOTH(PORT_IN),
        BOTH(RANGE_IN),
        BOTH(FLOAT_IN),
        {ON_HOST "iifname != @isolated " PORTS "fib daddr type local goto exit_published", "to the host"})},
    {TABLE_INET, "exit_dnat_local", NULL, NFT_RULES(
        {"ip daddr 127.0.0.0/8 accept", "cannot be routed"},
        {"ip6 daddr ::1 accept", "cannot be routed"},
        {ON_HOST PORTS "fib daddr type local goto exit_published", "from the host to itself"})},
    {TABLE_INET, "exit_snat", NULL, NFT_RULES(
        BOTH(FLOAT_OUT),
        BOTH(SNAT),
        BOTH(HAIRPIN),
        BOTH(HOST_HAIRPIN),
        {"iifname @exit_host_ends masquerade", "the host's address"},
        BOTH(MID_STREAM))},
};
/* clang-format on */

const struct nft_part part_exit = {"exit", NFT_LIST(sets), NFT_LIST(chains),
    .needs = 1 << PART_ZONES | 1 << PART_HAIRPIN, .purpose = "the NAT rules and forwards",
    .uses = USE_EXIT};
