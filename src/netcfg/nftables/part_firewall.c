/* part_firewall.c: the rules that apply firewalls to the ports of bridges.
 *
 * Each end of a connection has a bit in the conntrack mark, which its port sets when it admits the
 * connection. A conntrack entry alone proves nothing: the host confirms a routed packet before its
 * port sees it. While rules are searched, the packet mark holds the slot or the layer. */
#include "netcfg/nftables/part_firewall.h"

#include "intent/kinds/firewall_builtin.h"
#include "intent/kinds/firewall_table.h"

_Static_assert(FIREWALLS_LISTED_MAX == 8 && FW_SLOT_IN == 1 && FW_SLOT_OUT == 17, "see SLOTS");
_Static_assert(FIREWALL_LAYERS_MAX == 8 * 8, "see EIGHT_TIMES");

/* clang-format off */
#define RULE_FLAGS (NFT_INTERVALS | NFT_COUNTERS)

static const struct nft_set sets[] = {
    [FW_IN_LINKS] = {TABLE_BRIDGE, "fw_in_links", "firewall", {NFT_IFNAME}},
    [FW_OUT_LINKS] = {TABLE_BRIDGE, "fw_out_links", "outbound firewall", {NFT_IFNAME}},
    [FW_TUNNELS] = {TABLE_BRIDGE, "fw_tunnels", "firewall", {NFT_IFNAME}},
    [FW_IN_DROPS] = {TABLE_BRIDGE, "fw_in_drops", "firewall", {NFT_IFNAME}, .flags = NFT_COUNTERS},
    [FW_OUT_DROPS] = {TABLE_BRIDGE, "fw_out_drops", "outbound firewall", {NFT_IFNAME}, .flags = NFT_COUNTERS},
    [FW_LISTS] = {TABLE_BRIDGE, "fw_lists", "firewall", {NFT_MARK, NFT_IFNAME}, {NFT_MARK}},
    [FW_NEXT] = {TABLE_BRIDGE, "fw_next", "firewall", {NFT_MARK}, {NFT_MARK}},
    [FW_RULES_ANY] = {TABLE_BRIDGE, "fw_rules_any", "firewall rule", {NFT_MARK, NFT_PROTO, NFT_PORT}, .flags = RULE_FLAGS},
    [FW_RULES4] = {TABLE_BRIDGE, "fw_rules4", "firewall rule", {NFT_MARK, NFT_PROTO, NFT_PORT, NFT_IPV4}, .flags = RULE_FLAGS},
    [FW_RULES6] = {TABLE_BRIDGE, "fw_rules6", "firewall rule", {NFT_MARK, NFT_PROTO, NFT_PORT, NFT_IPV6}, .flags = RULE_FLAGS},
    [FW_RULES_MEMBERS] = {TABLE_BRIDGE, "fw_rules_members", "firewall rule", {NFT_MARK, NFT_PROTO, NFT_PORT}, .flags = RULE_FLAGS},
    [FW_MEMBERS4] = {TABLE_BRIDGE, "fw_members4", "firewall member", {NFT_MARK, NFT_IPV4}},
    [FW_MEMBERS6] = {TABLE_BRIDGE, "fw_members6", "firewall member", {NFT_MARK, NFT_IPV6}},
    [FW_MEMBER_MACS] = {TABLE_BRIDGE, "fw_member_macs", "firewall member", {NFT_MARK, NFT_MAC}},
    [FW_ADDRESSES4] = {TABLE_BRIDGE, "fw_addresses4", "firewall", {NFT_ZONE, NFT_IPV4}},
    [FW_ADDRESSES6] = {TABLE_BRIDGE, "fw_addresses6", "firewall", {NFT_ZONE, NFT_IPV6}},
    [FW_OWNERS4] = {TABLE_BRIDGE, "fw_owners4", "firewall", {NFT_IFNAME, NFT_IPV4}},
    [FW_OWNERS6] = {TABLE_BRIDGE, "fw_owners6", "firewall", {NFT_IFNAME, NFT_IPV6}},
    [FW_ARRIVED] = {TABLE_BRIDGE, "fw_arrived", "admission of migrated connections", {NFT_IFNAME}, {NFT_MARK}, NFT_TIMEOUTS},
    [FW_RESUMED4] = {TABLE_BRIDGE, "fw_resumed4", "migrated connection", {NFT_IFNAME, NFT_IPV4, NFT_PORT, NFT_PORT}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS},
    [FW_RESUMED6] = {TABLE_BRIDGE, "fw_resumed6", "migrated connection", {NFT_IFNAME, NFT_IPV6, NFT_PORT, NFT_PORT}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS},
    [FW_ROUTED] = {TABLE_BRIDGE, "fw_routed", "access to the gateway", {NFT_IFNAME}},
    [FW_GATEWAYS4] = {TABLE_BRIDGE, "fw_gateways4", "access to the gateway", {NFT_IFNAME, NFT_IPV4}},
    [FW_GATEWAYS6] = {TABLE_BRIDGE, "fw_gateways6", "access to the gateway", {NFT_IFNAME, NFT_IPV6}},
};

#define CLIENT "0x10000000"
#define SERVER "0x20000000"
#define HAS(end) "ct mark & " end " == " end

/* Most rules exist for both directions. These are the words that differ: the guest's interface and
 * its bridge, the addresses and ports of the peer and the guest, and the guest's end of a connection
 * when a packet has its original direction, and when it is a reply. */
#define IN(RULES) RULES("in", "oifname", "meta obrname", "saddr", "daddr", "sport", "dport", SERVER, CLIENT)
#define OUT(RULES) RULES("out", "iifname", "meta ibrname", "daddr", "saddr", "dport", "sport", CLIENT, SERVER)

#define ESTABLISHED(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    {"ct state established,related ct direction original " HAS(original) " accept", "admitted before"}, \
    {"ct state established,related ct direction reply " HAS(reply) " accept", "a reply"}, \
    {link " @fw_in_links goto fw_" d, "the port has a firewall"}, \
    {bridge " @fw_in_links " link " != @fw_tunnels goto fw_" d, "the overlay has a firewall"}

/* The mark of an ICMP error is that of the connection which it quotes, and the copies of a flooded
 * frame share theirs. A guest without a guard could admit a connection in another guest's name. */
#define OF_ANOTHER_PORT(ip, v, link, own) \
    {"ct zone . " ip " " own " @fw_addresses" v " " link " . " ip " " own " != @fw_owners" v " accept", "the address is another port's"}
#define ADMIT(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    {"ct state related accept", "admitted without its connection"}, \
    {"ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00 accept", "admitted for this port alone"}, \
    OF_ANOTHER_PORT("ip", "4", link, own), \
    OF_ANOTHER_PORT("ip6", "6", link, own), \
    {"ct direction original ct mark set ct mark | " original, "admit the connection"}, \
    {"ct direction reply ct mark set ct mark | " reply, "admit the connection"}, \
    {"accept", "admitted"}

/* The terms of intent/kinds/firewall_builtin.h. */
#define IS_ARP "meta protocol { arp, 0x8035 } "
#define IS_ND "ip6 hoplimit 255 icmpv6 type 133-136 "
#define IS_MLD "ip6 daddr ff00::/8 icmpv6 type { 130, 131, 132, 143 } "
#define IS_IP(v) "meta protocol " FAMILY_##v " "
#define IPV4_PROTOCOL(n) "ip protocol " #n " "
#define UDP_FROM(n) "udp sport " #n " "
#define UDP_TO(n) "udp dport " #n " "
#define TCP_OR_UDP_TO(n) "meta l4proto { 6, 17 } th dport " #n " "
#define TO_MULTICAST4 "ip daddr 224.0.0.0/4 "
#define TO_BROADCAST4 "ip daddr 255.255.255.255 "
#define PEER_IS_GATEWAY(d, v) d(BRIDGE) " . " FAMILY_##v " " d(PEER) " @fw_gateways" #v " "
#define NOT_ROUTED(d) d(BRIDGE) " != @fw_routed "

#define FAMILY_4 "ip"
#define FAMILY_6 "ip6"
#define BRIDGE(d, link, bridge, ...) bridge
#define PEER(d, link, bridge, peer, ...) peer
#define ACCEPT_PACKET "accept"
#define ACCEPT_CONNECTION "goto fw_out_admit"
#define BUILTIN(terms, action, comment) {terms ACCEPT_##action, comment}

/* A guest that migrates back still has its old conntrack entries here, whose TCP windows are out
 * of date. The packets of those connections stay invalid, so a set tracks them instead, with the
 * timeout that conntrack has. Untracked, they also pass a host that has br_netfilter and drops
 * invalid packets. */
#define MID_STREAM "tcp flags & (syn | ack) == ack "
#define RESUME(ip, v, link, peer, peer_port, own_port) \
    "update @fw_resumed" v " { " link " . " ip " " peer " . tcp " peer_port " . tcp " own_port " timeout 5d } notrack"
#define RESUMED(ip, v, link, peer, peer_port, own_port) \
    {"ct state invalid,untracked " MID_STREAM link " . " ip " " peer " . tcp " peer_port " . tcp " own_port " @fw_resumed" v " " \
        RESUME(ip, v, link, peer, peer_port, own_port) " accept", "a migrated connection"}
#define MIGRATED(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    RESUMED("ip", "4", link, peer, peer_port, own_port), \
    RESUMED("ip6", "6", link, peer, peer_port, own_port), \
    {MID_STREAM "meta mark set " link " map @fw_arrived meta mark set 0 goto fw_" d "_arrived", "the guest has just arrived"}
#define ARRIVED(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    {"ct state invalid,untracked " RESUME("ip", "4", link, peer, peer_port, own_port), "conntrack cannot follow it"}, \
    {"ct state invalid,untracked " RESUME("ip6", "6", link, peer, peer_port, own_port), "conntrack cannot follow it"}, \
    {"goto fw_" d "_admit", "a migrated connection"}

/* The host fragments a routed packet before its port sees it. */
#define LATER_FRAGMENT(match) \
    {match " ct direction original " HAS(SERVER) " accept", "the first fragment was admitted"}, \
    {match " ct direction reply " HAS(CLIENT) " accept", "the first fragment was admitted"}

#define SLOT(d, of, n) \
    {"meta mark set " #n " meta mark set meta mark . " of " map @fw_lists jump fw_" d "_firewall", "slot " #n}
#define SLOTS(d, of, a, b, c, e, f, g, h, i) \
    SLOT(d, of, a), SLOT(d, of, b), SLOT(d, of, c), SLOT(d, of, e), \
    SLOT(d, of, f), SLOT(d, of, g), SLOT(d, of, h), SLOT(d, of, i)

#define DROP(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    {link " @fw_" d "_drops drop", "no rule allows it"}, \
    {bridge " @fw_" d "_drops drop", "no rule allows it"}, \
    {"drop", "no rule allows it"}

/* nftables has no loops. */
#define ONCE(chain) {"meta mark != 0 jump " chain, "while layers are left"}
#define EIGHT_TIMES(chain) \
    ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain)

/* For `meta l4proto` among ranges, nft 1.0.6 writes an instruction that newer kernels refuse. So no
 * rule admits a packet that conntrack finds invalid. */
#define SERVICE "meta mark . ct protocol . th dport"
#define ALLOW(d) " meta mark set 0 goto fw_" d "_admit"
#define LAYER(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    {SERVICE " @fw_rules_any" ALLOW(d), "a rule for any peer"}, \
    {SERVICE " . ip " peer " @fw_rules4" ALLOW(d), "a rule for a prefix or an overlay"}, \
    {SERVICE " . ip6 " peer " @fw_rules6" ALLOW(d), "a rule for a prefix or an overlay"}, \
    {"meta mark . ip " peer " @fw_members4 " SERVICE " @fw_rules_members" ALLOW(d), "a rule for a firewall's ports"}, \
    {"meta mark . ip6 " peer " @fw_members6 " SERVICE " @fw_rules_members" ALLOW(d), "a rule for a firewall's ports"}, \
    {"meta mark . ether " peer " @fw_member_macs " SERVICE " @fw_rules_members" ALLOW(d), "a rule for a firewall's ports"}, \
    {"meta mark set meta mark map @fw_next", "the next layer"}

#define SEARCH(d, link, bridge, peer, own, peer_port, own_port, original, reply) \
    {TABLE_BRIDGE, "fw_" d "_admit", NULL, NFT_RULES(ADMIT(d, link, bridge, peer, own, peer_port, own_port, original, reply))}, \
    {TABLE_BRIDGE, "fw_" d "_arrived", NULL, NFT_RULES(ARRIVED(d, link, bridge, peer, own, peer_port, own_port, original, reply))}, \
    {TABLE_BRIDGE, "fw_" d "_layer", NULL, NFT_RULES(LAYER(d, link, bridge, peer, own, peer_port, own_port, original, reply))}, \
    {TABLE_BRIDGE, "fw_" d "_layers", NULL, NFT_RULES(EIGHT_TIMES("fw_" d "_layer"))}, \
    {TABLE_BRIDGE, "fw_" d "_firewall", NULL, NFT_RULES(EIGHT_TIMES("fw_" d "_layers"))}

static const struct nft_chain chains[] = {
    IN(SEARCH),
    OUT(SEARCH),
    {TABLE_BRIDGE, "fw_in", NULL, NFT_RULES(
        FIREWALL_BUILTIN_IN(BUILTIN),
        LATER_FRAGMENT("ip frag-off & 0x1fff != 0"),
        LATER_FRAGMENT("meta protocol ip6 frag frag-off != 0"),
        IN(MIGRATED),
        SLOTS("in", "oifname", 1, 2, 3, 4, 5, 6, 7, 8),
        SLOTS("in", "meta obrname", 1, 2, 3, 4, 5, 6, 7, 8),
        IN(DROP))},
    {TABLE_BRIDGE, "fw_out_rules", NULL, NFT_RULES(
        FIREWALL_BUILTIN_OUT(BUILTIN),
        SLOTS("out", "iifname", 17, 18, 19, 20, 21, 22, 23, 24),
        SLOTS("out", "meta ibrname", 17, 18, 19, 20, 21, 22, 23, 24),
        OUT(DROP))},
    {TABLE_BRIDGE, "fw_out", NULL, NFT_RULES(
        OUT(MIGRATED),
        {"iifname @fw_out_links goto fw_out_rules", "the port has outbound rules"},
        {"meta ibrname @fw_out_links goto fw_out_rules", "the overlay has outbound rules"},
        {"goto fw_out_admit", "everything may go out"})},
    {TABLE_BRIDGE, "fw_from_guest", "type filter hook prerouting priority -150", NFT_RULES(OUT(ESTABLISHED))},
    {TABLE_BRIDGE, "fw_to_guest", "type filter hook postrouting priority 0", NFT_RULES(IN(ESTABLISHED))},
};
/* clang-format on */

const struct nft_part part_firewall = {
    "firewall", NFT_LIST(sets), NFT_LIST(chains), 1U << PART_ZONES, .is_always_rendered = true};
