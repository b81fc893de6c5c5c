/* part_firewall.c: the rules that apply firewalls to the ports of bridges.
 *
 * Each end of a connection has conntrack labels, which its port sets when it admits the connection.
 * A conntrack entry alone proves nothing: the host confirms a routed packet before its port sees
 * it. While rules are searched, the packet's priority holds the slot or the layer. Its mark belongs
 * to other programs, unless it is about to be dropped. */
#include "netcfg/nftables/part_firewall.h"

#include "intent/kinds/firewall_builtin.h"
#include "intent/kinds/firewall_table.h"
#include "netcfg/nftables/part_balancer.h"
#include "netcfg/nftables/part_drop_log.h"
#include "netcfg/nftables/part_reject.h"
#include "netcfg/nftables/part_switch.h"

_Static_assert(FIREWALLS_LISTED_MAX == 8 && FW_SLOT_IN == 1 && FW_SLOT_OUT == 17, "see SLOTS");
_Static_assert(FIREWALL_LAYERS_MAX == 8 * 8, "see EIGHT_TIMES");

/* clang-format off */
#define RULE_FLAGS (NFT_INTERVALS | NFT_COUNTERS | NFT_EARLY | NFT_SWAPPABLE)

static const struct nft_set sets[] = {
    [FW_IN_LINKS] = {TABLE_BRIDGE, "fw_in_links", "firewall", {NFT_IFNAME}, .uses = USE_FIREWALL},
    [FW_OUT_LINKS] = {TABLE_BRIDGE, "fw_out_links", "outbound firewall", {NFT_IFNAME}, .uses = USE_OUTBOUND_RULES},
    [FW_TUNNELS] = {TABLE_BRIDGE, "fw_tunnels", "firewall", {NFT_IFNAME}},
    [FW_IN_DROPS] = {TABLE_BRIDGE, "fw_in_drops", "firewall", {NFT_IFNAME}, .flags = NFT_COUNTERS},
    [FW_OUT_DROPS] = {TABLE_BRIDGE, "fw_out_drops", "outbound firewall", {NFT_IFNAME}, .flags = NFT_COUNTERS},
    [FW_LISTS] = {TABLE_BRIDGE, "fw_lists", "firewall", {NFT_PRIORITY, NFT_IFNAME}, {NFT_PRIORITY}},
    [FW_NEXT] = {TABLE_BRIDGE, "fw_next", "firewall", {NFT_PRIORITY}, {NFT_PRIORITY}},
    [FW_RULES_ANY] = {TABLE_BRIDGE, "fw_rules_any", "firewall rule", {NFT_PRIORITY, NFT_PROTO, NFT_PORT}, .flags = RULE_FLAGS},
    [FW_RULES4] = {TABLE_BRIDGE, "fw_rules4", "firewall rule", {NFT_PRIORITY, NFT_PROTO, NFT_PORT, NFT_IPV4}, .flags = RULE_FLAGS},
    [FW_RULES6] = {TABLE_BRIDGE, "fw_rules6", "firewall rule", {NFT_PRIORITY, NFT_PROTO, NFT_PORT, NFT_IPV6}, .flags = RULE_FLAGS},
    [FW_RULES_MEMBERS] = {TABLE_BRIDGE, "fw_rules_members", "firewall rule", {NFT_PRIORITY, NFT_PROTO, NFT_PORT}, .flags = RULE_FLAGS},
    [FW_MEMBERS4] = {TABLE_BRIDGE, "fw_members4", "firewall member", {NFT_PRIORITY, NFT_IPV4}},
    [FW_MEMBERS6] = {TABLE_BRIDGE, "fw_members6", "firewall member", {NFT_PRIORITY, NFT_IPV6}},
    [FW_MEMBER_MACS] = {TABLE_BRIDGE, "fw_member_macs", "firewall member", {NFT_PRIORITY, NFT_MAC}},
    [FW_ROUTED_MACS] = {TABLE_BRIDGE, "fw_routed_macs", "firewall member", {NFT_PRIORITY, NFT_MAC, NFT_IFNAME}},
    [FW_ADDRESSES4] = {TABLE_BRIDGE, "fw_addresses4", "firewall", {NFT_ZONE, NFT_IPV4}},
    [FW_ADDRESSES6] = {TABLE_BRIDGE, "fw_addresses6", "firewall", {NFT_ZONE, NFT_IPV6}},
    [FW_OWNERS4] = {TABLE_BRIDGE, "fw_owners4", "firewall", {NFT_IFNAME, NFT_IPV4}},
    [FW_OWNERS6] = {TABLE_BRIDGE, "fw_owners6", "firewall", {NFT_IFNAME, NFT_IPV6}},
    [FW_ARRIVED] = {TABLE_BRIDGE, "fw_arrived", "admission of migrated connections", {NFT_IFNAME}, {NFT_PRIORITY}, NFT_TIMEOUTS},
    [FW_ROUTED] = {TABLE_BRIDGE, "fw_routed", "access to the gateway", {NFT_IFNAME}},
    [FW_GATEWAYS4] = {TABLE_BRIDGE, "fw_gateways4", "access to the gateway", {NFT_IFNAME, NFT_IPV4}},
    [FW_GATEWAYS6] = {TABLE_BRIDGE, "fw_gateways6", "access to the gateway", {NFT_IFNAME, NFT_IPV6}},
    [FW_BRIDGES] = {TABLE_BRIDGE, "fw_bridges", "firewall", {NFT_IFNAME}, .uses = USE_OVERLAY_FIREWALL},
    [FW_SWITCHES] = {TABLE_BRIDGE, "fw_switches", "firewall", {NFT_IFNAME}, .uses = USE_SWITCH_FIREWALL},
};

#define BIT(end, name) NFT_TEXT(LABEL_##end##_##name)
#define HAS(end, name) "ct label " BIT(end, name)

/* A packet goes to or from the guest, and its connection is inbound or outbound. These are the words
 * that differ: the guest's interface and its bridge, the addresses of the peer and the guest, the
 * port that rules name, those rules, and the guest's end of the connection when the packet has its
 * original direction, and when it is a reply. */
#define IN(RULES) RULES("in", "oifname", "meta obrname", "saddr", "daddr", "dport", INBOUND, SERVER, CLIENT)
#define OUT(RULES) RULES("out", "iifname", "meta ibrname", "daddr", "saddr", "dport", OUTBOUND, CLIENT, SERVER)
#define IN_REPLY(RULES) RULES("in_reply", "oifname", "meta obrname", "saddr", "daddr", "sport", OUTBOUND, SERVER, CLIENT)
#define OUT_REPLY(RULES) RULES("out_reply", "iifname", "meta ibrname", "daddr", "saddr", "sport", INBOUND, CLIENT, SERVER)

#define ESTABLISHED(d, link, bridge, peer, own, port, rules, original, reply) \
    {HAS(original, ADMITTED) " ct direction original ct state established,related accept", "admitted before"}, \
    {HAS(reply, ADMITTED) " ct direction reply accept", "a reply"}
#define FILTERED(d, link, bridge, ...) \
    {link " @fw_in_links goto fw_" d, "the port has a firewall"}, \
    {bridge " @fw_bridges " link " != @fw_tunnels goto fw_" d, "the overlay has a firewall", USE_OVERLAY_FIREWALL}
/* A NIC that another program attaches is not filtered, even while kard is stopped. */
#define SWITCH_FILTERED(d, io) \
    {"meta " io "brname @fw_switches " MAY_BE_GUEST(io) io "ifname != @fw_tunnels goto fw_" d, \
        "the switch has a firewall", USE_SWITCH_FIREWALL}

#define CHECK_AGAIN(d, link, bridge, peer, own, port, rules, original, reply) \
    {"ct direction original " HAS(original, rules) " goto fw_" d "_rules", "a known connection"}, \
    {"ct direction reply " HAS(reply, rules) " goto fw_" d "_rules", "a known connection"}

/* The labels of an ICMP error are those of the connection which it quotes, and the copies of a flooded
 * frame share theirs. A guest without a guard could admit a connection in another guest's name. */
#define OF_ANOTHER_PORT(ip, v, link, own) \
    {"ct zone . " ip " " own " @fw_addresses" v " " link " . " ip " " own " != @fw_owners" v " accept", "the address is another port's"}
#define UNLISTED(ip, v, link, own) link " . " ip " " own " != @fw_owners" v " "
#define LABEL_END(direction, end, rules) \
    {"ct direction " direction " ct label set " BIT(end, ADMITTED) " | " BIT(end, rules), "admit the connection"}
/* A frame for an address that no port lists may be another guest's, by flooding or by a wrong MAC
 * address. So only a packet from that address lets the connection skip the rules. Until then a new
 * connection is undecided. */
#define BOTH_RULES(end) BIT(end, INBOUND) "," BIT(end, OUTBOUND)
#define UNDECIDED(ip, v) \
    {"ct direction original ct label ! " BOTH_RULES(SERVER) " " UNLISTED(ip, v, "oifname", "daddr") \
        SET_LABEL(SERVER_UNDECIDED), "the guest's answer decides"}
#define IS_UNDECIDED HAS_LABEL(SERVER_UNDECIDED) "ct label ! " BOTH_RULES(SERVER) " "
/* If no inbound rule allows it, only a neighbour has admitted it, so it is a new connection. */
#define DECIDE(ip, v) \
    {"ct direction reply " IS_UNDECIDED UNLISTED(ip, v, "iifname", "saddr") "jump fw_out_reply_search", "the guest's first answer"}
#define UNTIL_ANSWERED(link, own) \
    {UNLISTED("ip", "4", link, own) "accept", "the guest has yet to use the address"}, \
    {UNLISTED("ip6", "6", link, own) "accept", "the guest has yet to use the address"}
#define UNLISTED_in(link, own) UNDECIDED("ip", "4"), UNDECIDED("ip6", "6"), UNTIL_ANSWERED(link, own),
#define UNLISTED_in_reply(link, own) UNTIL_ANSWERED(link, own),
#define UNLISTED_out(link, own)
#define UNLISTED_out_reply(link, own)
#define ADMIT(name, link, own, rules, original, reply) \
    {"ct state related accept", "admitted without its connection"}, \
    {"ether daddr & 01:00:00:00:00:00 == 01:00:00:00:00:00 accept", "admitted for this port alone"}, \
    OF_ANOTHER_PORT("ip", "4", link, own), \
    OF_ANOTHER_PORT("ip6", "6", link, own), \
    UNLISTED_##name(link, own) \
    LABEL_END("original", original, rules), \
    LABEL_END("reply", reply, rules), \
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

#define MID_STREAM "tcp flags & (syn | ack) == ack "
#define MIGRATED_IF(match, d, link) \
    {match MID_STREAM "meta priority set " link " map @fw_arrived meta priority set 0 goto fw_" d "_arrived", "the guest has just arrived"}
#define MIGRATED(d, link, ...) MIGRATED_IF("", d, link)
/* Every connection is admitted. It counts as inbound if a rule allows that, so that it ends with the
 * rule. */
#define CLIENT_AND_SERVER(client, server) \
    "tcp " client " >= " NFT_TEXT(FW_EPHEMERAL_PORT) " tcp " server " < " NFT_TEXT(FW_EPHEMERAL_PORT)
#define ARRIVED(d, inbound, outbound, own_port, peer_port) \
    {TABLE_BRIDGE, "fw_" d "_arrived", NULL, NFT_RULES( \
        {CLIENT_AND_SERVER(own_port, peer_port) " goto fw_" outbound "_admit", "the guest has a client's port"}, \
        {"jump fw_" inbound "_search", "an inbound connection"}, \
        {"goto fw_" outbound "_admit", "an outbound connection"})}

/* The host fragments a routed packet before its port sees it. A later fragment is useless without
 * the first one, so an unlisted address gets it as soon as any rules have judged the connection. */
#define JUDGED_CLIENT "ct label " BOTH_RULES(CLIENT) " "
#define JUDGED_SERVER "ct label " BOTH_RULES(SERVER) "," LABEL(SERVER_UNDECIDED) " "
#define LATER_FRAGMENT(match, ip, v) \
    {match " ct direction original " HAS(SERVER, ADMITTED) " accept", "the first fragment was admitted"}, \
    {match " ct direction reply " HAS(CLIENT, ADMITTED) " accept", "the first fragment was admitted"}, \
    {match " ct direction original " JUDGED_SERVER UNLISTED(ip, v, "oifname", "daddr") "accept", "the first fragment decides"}, \
    {match " ct direction reply " JUDGED_CLIENT UNLISTED(ip, v, "oifname", "daddr") "accept", "the first fragment decides"}
/* An ICMP error has no ports by which the rules could judge it. */
#define REFUSAL(ip, v) \
    {"ct state related ct direction reply " HAS(SERVER, INBOUND) "," LABEL(SERVER_UNDECIDED) " " UNLISTED(ip, v, "iifname", "saddr") "accept", \
        "an error is the guest's first answer"}

/* An entry without room for labels is older than the firewalls. Once it is answered, the rules judge
 * each of its packets by its direction. A sweep recreates it where that is misleading. */
#define UNLABELLED(d) \
    {"ct status seen-reply " SET_LABEL(HAS_ROOM) LACKS_LABEL(HAS_ROOM) "jump fw_" d "_unlabelled", "an old connection"}
#define BY_DIRECTION(d) \
    {TABLE_BRIDGE, "fw_" d "_unlabelled", NULL, NFT_RULES( \
        {"ct state related accept", "an error"}, \
        {"ip frag-off & 0x1fff != 0 accept", "the first fragment decides"}, \
        {"meta protocol ip6 frag frag-off != 0 accept", "the first fragment decides"}, \
        {"ct direction reply goto fw_" d "_reply_rules", "a reply"})}

#define SLOT(d, of, n) \
    {"meta priority set " #n " meta priority set meta priority . " of " map @fw_lists jump fw_" d "_firewall", "slot " #n}
#define SLOTS(d, of, a, b, c, e, f, g, h, i) \
    SLOT(d, of, a), SLOT(d, of, b), SLOT(d, of, c), SLOT(d, of, e), \
    SLOT(d, of, f), SLOT(d, of, g), SLOT(d, of, h), SLOT(d, of, i)
#define SLOTS_INBOUND(d, of) SLOTS(d, of, 1, 2, 3, 4, 5, 6, 7, 8)
#define SLOTS_OUTBOUND(d, of) SLOTS(d, of, 17, 18, 19, 20, 21, 22, 23, 24)

#define DROP(d, link, bridge, ...) \
    {link " @fw_" d "_drops drop", "no rule allows it"}, \
    {bridge " @fw_" d "_drops drop", "no rule allows it"}, \
    {"drop", "no rule allows it"}

#define LOG(dropped, invalid) \
    {"meta mark set " DROPPED_##dropped " ct state invalid meta mark set " DROPPED_##invalid, "the reason"}, \
    {"jump " DROP_HOOK, "record the drop"}

/* nftables has no loops. */
#define ONCE(chain) {"meta priority != 0 jump " chain, "while layers are left"}
#define EIGHT_TIMES(chain) \
    ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain), ONCE(chain)

/* For `meta l4proto` among ranges, nft 1.0.6 writes an instruction that newer kernels refuse. So no
 * rule admits a packet that conntrack finds invalid. */
#define SERVICE(port) "meta priority . ct protocol . th " port
/* In IPv6, conntrack skips AH and reports the protocol inside it, while `th` points at AH. */
#define SERVICE_OF_AH(port) "meta priority . ip6 nexthdr . th " port
#define IF_AH(d) {"meta l4proto 51 meta protocol ip6 goto fw_" d "_layer_ah", "AH in IPv6"}
#define ALLOW(d) " meta priority set 0 goto fw_" d "_admit"
#define PEER_RULES(d, service, peer, v) \
    {service " . " peer " @fw_rules" v ALLOW(d), "a rule for a prefix or an overlay"}, \
    {"meta priority . " peer " @fw_members" v " " service " @fw_rules_members" ALLOW(d), "a rule for a firewall's ports"}
#define ANY_PEER(d, service) {service " @fw_rules_any" ALLOW(d), "a rule for any peer"}
#define NEXT_LAYER {"meta priority set meta priority map @fw_next", "the next layer"}
#define LAYER(d, bridge, peer, service) \
    ANY_PEER(d, service), \
    PEER_RULES(d, service, "ip6 " peer, "6"), \
    {"meta priority . ether " peer " @fw_member_macs " service " @fw_rules_members" ALLOW(d), "a rule for a firewall's ports"}, \
    {"meta priority . ether " peer " . " bridge " @fw_routed_macs " service " @fw_rules_members" ALLOW(d), "a rule for a firewall's ports"}, \
    NEXT_LAYER

/* The peer as the client's first packet had it, before any translation. */
#define TRACKED_PEER(d, service, peer) \
    PEER_RULES(d, service, "ct original ip " peer, "4"), PEER_RULES(d, service, "ct original ip6 " peer, "6")
/* br_netfilter restores a bridged reply's source after these rules. They must judge the address and
 * port that the guest has used, not those of the target. */
#define TRANSLATED(chain, service) \
    {TABLE_BRIDGE, chain, NULL, NFT_RULES(ANY_PEER("in_reply", service), TRACKED_PEER("in_reply", service, "daddr"), NEXT_LAYER)}
#define HAS_PORTS "meta l4proto { 6, 17 } "
#define IS_TRANSLATED_REPLY "ct status dnat ct direction reply "
#define SPECIAL_in_reply \
    {IS_TRANSLATED_REPLY HAS_PORTS "goto fw_in_reply_layer_ports", "a translated reply"}, \
    {IS_TRANSLATED_REPLY "goto fw_in_reply_layer_address", "a translated reply"},
/* A target that reaches itself gets the load balancer's address as its source. Rules may name
 * either. Every other client keeps its address, so this admits nobody else. */
#define OWN_BALANCER(d, direction) \
    {"ct status snat " IS_BALANCED "ct direction " direction " jump fw_" d "_layer_client", "may be the guest itself"},
#define SPECIAL_in OWN_BALANCER("in", "original")
#define SPECIAL_out_reply OWN_BALANCER("out_reply", "reply")
#define SPECIAL_out
#define CLIENT_LAYER(d, link, bridge, peer, own, port, ...) \
    {TABLE_BRIDGE, "fw_" d "_layer_client", NULL, NFT_RULES(TRACKED_PEER(d, SERVICE(port), "saddr"))}

/* The chain fw_…_search returns if no rule allows the packet. */
#define SEARCH(name, d, link, bridge, peer, own, port, rules, original, reply) \
    {TABLE_BRIDGE, "fw_" d "_admit", NULL, NFT_RULES(ADMIT(name, link, own, rules, original, reply))}, \
    {TABLE_BRIDGE, "fw_" d "_layer_ah", NULL, NFT_RULES(LAYER(d, bridge, peer, SERVICE_OF_AH(port)))}, \
    {TABLE_BRIDGE, "fw_" d "_layer", NULL, NFT_RULES( \
        IF_AH(d), SPECIAL_##name PEER_RULES(d, SERVICE(port), "ip " peer, "4"), LAYER(d, bridge, peer, SERVICE(port)))}, \
    {TABLE_BRIDGE, "fw_" d "_layers", NULL, NFT_RULES(EIGHT_TIMES("fw_" d "_layer"))}, \
    {TABLE_BRIDGE, "fw_" d "_firewall", NULL, NFT_RULES(EIGHT_TIMES("fw_" d "_layers"))}, \
    {TABLE_BRIDGE, "fw_" d "_search", NULL, NFT_RULES( \
        SLOTS_##rules(d, link), SLOTS_##rules(d, bridge), {"meta priority set 0", "no rule allows it"})}
#define SEARCH_IN(...) SEARCH(in, __VA_ARGS__)
#define SEARCH_OUT(...) SEARCH(out, __VA_ARGS__)
#define SEARCH_IN_REPLY(...) SEARCH(in_reply, __VA_ARGS__)
#define SEARCH_OUT_REPLY(...) SEARCH(out_reply, __VA_ARGS__)
#define FIND_RULE(d, ...) {"jump fw_" d "_search", "the rules of the port and its overlay"}

#define NO_OUTBOUND_RULES(d, link, bridge, ...) link " != @fw_out_links " bridge " != @fw_out_links "
/* Without ports, both directions share one conntrack entry, which their packets keep alive. A packet
 * that is refused as a reply must still be able to open its own connection. */
#define WITHOUT_PORTS(d) \
    {"meta l4proto != { 1, 6, 17, 33, 58, 132, 136 } goto fw_" d "_rules", "either end may open it"}
#define HEALTH_CHECK(d, direction, v) \
    {IS_HEALTH_CHECK "ct direction " direction " " PEER_IS_GATEWAY(d, v) "accept", "a health check"}
#define DNS_REPLY(v) \
    {"meta l4proto { 6, 17 } th sport 53 " PEER_IS_GATEWAY(IN, v) "goto fw_in_reply_admit", "DNS of the gateway"}

static const struct nft_chain chains[] = {
    IN(SEARCH_IN),
    OUT(SEARCH_OUT),
    IN_REPLY(SEARCH_IN_REPLY),
    OUT_REPLY(SEARCH_OUT_REPLY),
    IN(CLIENT_LAYER),
    OUT_REPLY(CLIENT_LAYER),
    TRANSLATED("fw_in_reply_layer_ports", HAS_PORTS "meta priority . ct protocol . ct original proto-dst"),
    TRANSLATED("fw_in_reply_layer_address", SERVICE("sport")),
    BY_DIRECTION("in"),
    BY_DIRECTION("out"),
    ARRIVED("in", "in", "in_reply", "dport", "sport"),
    ARRIVED("out", "out_reply", "out", "sport", "dport"),
    {TABLE_BRIDGE, "fw_in_rules", NULL, NFT_RULES(IN(FIND_RULE), LOG(IN, IN_INVALID), IN(DROP))},
    {TABLE_BRIDGE, "fw_out_rules", NULL, NFT_RULES(
        {OUT(NO_OUTBOUND_RULES) "goto fw_out_admit", "everything may go out"},
        FIREWALL_BUILTIN_OUT(BUILTIN),
        OUT(FIND_RULE),
        LOG(OUT, OUT_INVALID),
        OUT(DROP))},
    {TABLE_BRIDGE, "fw_out_reply_rules", NULL, NFT_RULES(
        OUT_REPLY(FIND_RULE), WITHOUT_PORTS("out"), LOG(OUT_REPLY, OUT_INVALID), OUT(DROP))},
    {TABLE_BRIDGE, "fw_in_reply_rules", NULL, NFT_RULES(
        {IN(NO_OUTBOUND_RULES) "goto fw_in_reply_admit", "everything may go out"},
        DNS_REPLY(4),
        DNS_REPLY(6),
        IN_REPLY(FIND_RULE),
        WITHOUT_PORTS("in"),
        LOG(IN_REPLY, IN_INVALID),
        IN(DROP))},
    {TABLE_BRIDGE, "fw_in", NULL, NFT_RULES(
        {"meta mark " REJECT_MARK " meta mark set 0 accept", "the gateway refuses a connection"},
        HEALTH_CHECK(IN, "original", 4),
        HEALTH_CHECK(IN, "original", 6),
        FIREWALL_BUILTIN_IN(BUILTIN),
        LATER_FRAGMENT("ip frag-off & 0x1fff != 0", "ip", "4"),
        LATER_FRAGMENT("meta protocol ip6 frag frag-off != 0", "ip6", "6"),
        MIGRATED_IF(IS_UNDECIDED, "in", "oifname"),
        IN(CHECK_AGAIN),
        IN_REPLY(CHECK_AGAIN),
        IN(MIGRATED),
        UNLABELLED("in"),
        {"goto fw_in_rules", "a new connection"})},
    {TABLE_BRIDGE, "fw_out", NULL, NFT_RULES(
        HEALTH_CHECK(OUT, "reply", 4),
        HEALTH_CHECK(OUT, "reply", 6),
        REFUSAL("ip", "4"),
        REFUSAL("ip6", "6"),
        DECIDE("ip", "4"),
        DECIDE("ip6", "6"),
        OUT(CHECK_AGAIN),
        OUT_REPLY(CHECK_AGAIN),
        OUT(MIGRATED),
        UNLABELLED("out"),
        {"ct state new,established " MID_STREAM CLIENT_AND_SERVER("dport", "sport") " " OUT(NO_OUTBOUND_RULES)
            "goto fw_out_reply_rules", "an inbound connection that is older than the firewall"},
        {"goto fw_out_rules", "a new connection"})},
    {TABLE_BRIDGE, "fw_from_guest", NULL, NFT_RULES(
        OUT(ESTABLISHED),
        {"ct state untracked accept", "everything may go out, and no connection needs a label", 0, USE_OUTBOUND_RULES},
        OUT(FILTERED),
        SWITCH_FILTERED("out", "i"))},
    {TABLE_BRIDGE, "fw_to_guest", NULL, NFT_RULES(IN(ESTABLISHED), IN(FILTERED), SWITCH_FILTERED("in", "o"))},
};
/* clang-format on */

const struct nft_part part_firewall = {"firewall", NFT_LIST(sets), NFT_LIST(chains),
    1U << PART_ZONES | 1U << PART_DROP_HOOK, .is_always_rendered = true,
    .purpose = "the filter rules"};
