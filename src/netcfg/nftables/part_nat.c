/* part_nat.c: address translation and filter of switches whose gateway is the host itself.
 *
 * Guests open connections only through the interfaces of NAT_EXITS, and are reached only by the
 * host and through forwards. With br_netfilter, bridged packets pass here, too. */
#include "netcfg/nftables/part_nat.h"

#include "netcfg/nftables/part_exit.h"
#include "netcfg/nftables/part_zones.h"

/* clang-format off */
#define SETS_OF(i, IP, v) \
    [NAT_PUBLIC + (i)] = {TABLE_INET, "nat_public" v, "outside address", .key = {NFT_IFNAME, IP}}, \
    [NAT_NODES + (i)] = {TABLE_INET, "nat_nodes" v, "address of another node", .key = {IP}}, \
    [NAT_PORTS + (i)] = {TABLE_INET, "nat_ports" v, "port forward", \
        .key = {NFT_PROTO, NFT_PORT}, .data = {IP, NFT_PORT}}, \
    [NAT_RANGES + (i)] = {TABLE_INET, "nat_ranges" v, "port range forward", \
        .key = {NFT_PROTO, NFT_PORT}, .data = {IP}, .flags = NFT_INTERVALS}

static const struct nft_set sets[NAT_SETS] = {
    [NAT_SWITCHES] = {TABLE_INET, "nat_switches", "source NAT", .key = {NFT_IFNAME}, .flags = NFT_GUEST_LINKS},
    [NAT_EXITS] = {TABLE_INET, "nat_exits", "outside interface", .key = {NFT_IFNAME, NFT_IFNAME}},
    [NAT_NEIGHBOURS] = {TABLE_INET, "nat_neighbours", "traffic between guests", .key = {NFT_IFNAME, NFT_IFNAME}},
    [NAT_GATEWAYS] = {TABLE_INET, "nat_gateways", "source NAT", .key = {NFT_MAC}},
    [NAT_GATEWAY_OF] = {TABLE_INET, "nat_gateway_of", "source NAT", .key = {NFT_IFNAME}, .data = {NFT_MAC}},
    [NAT_CLOSED] = {TABLE_INET, "nat_closed", "block of the other nodes", .key = {NFT_IFNAME}},
    SETS_OF(0, NFT_IPV4, "4"),
    SETS_OF(1, NFT_IPV6, "6"),
};

#define BOTH(RULE, set) RULE("ip", "4", set), RULE("ip6", "6", set)
#define DNAT(ip, v, set) {"meta nfproto ipv" v " meta l4proto { tcp, udp } dnat " ip " to " NFT_PORT_RANGE " map @nat_" set v, "a forward"}
#define TO_NODE(ip, v, set) {"ct direction original " ip " daddr @nat_" set v " iifname @nat_closed counter drop", "a node trusts the host's address"}
#define PUBLISHED(ip, v, set) \
    {"ct status dnat iifname . ct original " ip " daddr @nat_" set v " goto nat_leaving", "to a port that another program publishes"}
#define KNOWN "ct state established,related "

/* Linux sets up NAT only where it first tracks a connection. With br_netfilter that would be a bridge
 * between the guest and its switch, such as a firewall bridge of Proxmox VE. There the frames to and
 * from the gateway get their own zone. They are recognised by its MAC address, which begins with 02. */
#define PASSING(field, first_byte) \
    {"@ll," first_byte ",8 2 ether " field " @nat_gateways iifname != @nat_switches " \
        "ct zone set " NFT_TEXT(ZONE_BRIDGED), "in a bridge in front of the switch"}

static const struct nft_chain chains[] = {
    {TABLE_INET, "nat_passing", NULL, NFT_RULES(PASSING("daddr", "0"), PASSING("saddr", "48"))},
    {TABLE_INET, "nat_leaving", NULL, NFT_RULES(
        {"ct state established meta l4proto 6 accept", "an open connection"},
        {"ct state { invalid, untracked } counter drop", "would not be translated"},
        {"ct state new fib saddr . iif oif missing counter drop", "the replies would go to another network"},
        {"ct state new ip daddr 169.254.0.0/16 counter drop", "a link-local service of the host, such as a cloud's metadata"},
        BOTH(TO_NODE, "nodes"),
        {"meta l4proto != 6 goto tunnel_forward", "may be a tunnel"})},
    {TABLE_INET, "nat_from_guest", NULL, NFT_RULES(
        {"iifname . oifname @nat_exits goto nat_leaving", "to the outside"},
        {"ct status dnat ct direction reply iifname . oifname @nat_neighbours ether saddr set iifname map @nat_gateway_of",
            "the client has sent its request to the gateway"},
        {"iifname . oifname @nat_neighbours accept", "to another guest"},
        {KNOWN "ct direction reply accept", "a reply"},
        {"ct status dnat oifname @nat_switches goto nat_leaving", "to a forward of a switch"},
        {"ct status dnat oifname @exit_host_ends goto nat_leaving", "to a forward of a router", USE_EXIT},
        BOTH(PUBLISHED, "public"),
        {"counter drop", "to another network of the host"})},
    {TABLE_INET, "nat_to_guest", NULL, NFT_RULES(
        {KNOWN "accept", "an open connection"},
        {"ct status dnat accept", "a forward"},
        {"counter drop", "no forward"})},
    /* The host may have connected from any of its addresses. */
    {TABLE_INET, "nat_reply_input", NULL, NFT_RULES(
        {"ct state related goto confined_input", "an error"},
        {"return", "a reply"})},

    {TABLE_INET, "nat_forwards", NULL, NFT_RULES(
        {"ip daddr 127.0.0.0/8 return", "cannot be routed"},
        {"ip6 daddr ::1 return", "cannot be routed"},
        BOTH(DNAT, "ports"),
        {"tcp flags & (syn | ack) != syn return", "may belong to an untracked connection from an ephemeral port of the host"},
        BOTH(DNAT, "ranges"))},
    {TABLE_INET, "nat_destination", NULL, NFT_RULES(
        {ON_HOST "meta l4proto { 6, 17 } fib daddr type local goto nat_forwards", "to the host"})},
    {TABLE_INET, "nat_source", NULL, NFT_RULES(
        {"oifname != @nat_switches masquerade", "the host's address"},
        {"ct status dnat masquerade", "else the target would answer the client directly"})},
};
/* clang-format on */

const struct nft_part part_nat = {"nat", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the NAT rules and forwards", .uses = USE_NAT};
