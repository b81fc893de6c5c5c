/* part_steering.c: see part_steering.h.
 *
 * A socket on port 53 or 67 of one interface keeps every other program from binding that port on
 * all addresses, and the reverse. So the port is rewritten just before a packet reaches its socket,
 * and just after the reply has left it. That needs no state: connection tracking, the host's
 * firewall and captures see only the standard ports. */
#include "netcfg/nftables/part_steering.h"

/* clang-format off */
static const struct nft_set sets[] = {
    [STEERING_DHCP] = {TABLE_INET, "steering_dhcp", "DHCP server", {NFT_IFNAME}},
    [STEERING_DNS4] = {TABLE_INET, "steering_dns4", "name server", {NFT_IFNAME, NFT_IPV4}},
    [STEERING_DNS6] = {TABLE_INET, "steering_dns6", "name server", {NFT_IFNAME, NFT_IPV6}},
};

#define DNS NFT_TEXT(GUEST_DNS_OWN_PORT)
#define DHCP NFT_TEXT(GUEST_DHCP_OWN_PORT)
/* With nft 1.0.6, a new port also changes a checksum of 0, which stands for none. */
#define SET_SENT_UDP(from, to) \
    {"udp sport " from " udp checksum 0 udp sport set " to " udp checksum set 0", "without a checksum"}, \
    {"udp sport " from " udp sport set " to, "with a checksum"}
/* With nft 1.1, a new port spoils the sum that the kernel keeps of a received packet, which would
 * then be discarded. So it loses its checksum, also in IPv6 (guest/sockets_linux.c). */
#define SET_RECEIVED_UDP(from, to) {"udp dport " from " udp dport set " to " udp checksum set 0", "over UDP"}
#define SET_TCP(field, from, to) {"tcp " field " " from " tcp " field " set " to, "over TCP"}

static const struct nft_chain chains[] = {
    {TABLE_INET, "steering_input", NULL, NFT_RULES(
        {"meta nfproto ipv4 udp dport 67 iifname @steering_dhcp goto steering_dhcp_request", "DHCP"},
        {"th dport 53 iifname . ip daddr @steering_dns4 goto steering_dns_query", "DNS"},
        {"th dport 53 iifname . ip6 daddr @steering_dns6 goto steering_dns_query", "DNS"})},
    {TABLE_INET, "steering_dhcp_request", NULL, NFT_RULES(
        SET_RECEIVED_UDP("67", DHCP))},
    {TABLE_INET, "steering_dns_query", NULL, NFT_RULES(
        SET_RECEIVED_UDP("53", DNS),
        SET_TCP("dport", "53", DNS))},
    {TABLE_INET, "steering_bypass", NULL, NFT_RULES(
        {"udp dport " OWN_PORTS " iifname @steering_dhcp counter drop", "would evade the filters for ports 53 and 67"},
        {"tcp dport " DNS " iifname @steering_dhcp counter drop", "would evade the filters for port 53"})},

    {TABLE_INET, "steering_output", NULL, NFT_RULES(
        {"meta nfproto ipv4 udp sport " DHCP " oifname @steering_dhcp goto steering_dhcp_reply", "DHCP"},
        {"th sport " DNS " oifname . ip saddr @steering_dns4 goto steering_dns_reply", "DNS"},
        {"th sport " DNS " oifname . ip6 saddr @steering_dns6 goto steering_dns_reply", "DNS"})},
    {TABLE_INET, "steering_dhcp_reply", NULL, NFT_RULES(
        SET_SENT_UDP(DHCP, "67"))},
    {TABLE_INET, "steering_dns_reply", NULL, NFT_RULES(
        SET_SENT_UDP(DNS, "53"),
        SET_TCP("sport", DNS, "53"))},
};
/* clang-format on */

const struct nft_part part_steering = {"steering", NFT_LIST(sets), NFT_LIST(chains),
    .purpose = "the rules for DHCP and DNS", .uses = USE_STEERING};
