/* part_zones.c: tracks connections in the bridges, each network in its own conntrack zone.
 *
 * The IP layer of a node sees only one direction of a routed connection, and would find it invalid.
 * The bridges see both. Linux turns tracking on for all bridges at once, and sets up no NAT for a
 * connection that a bridge has confirmed. So the frames of other bridges are exempted until they
 * reach the IP layer, where setting a zone ends the exemption.
 *
 * Tracking begins before the first rule that needs it is committed, and outlasts the last one. So
 * the exemption has its own transaction, without USE_BRIDGE_TRACKING (in_place_nl.c). */
#include "netcfg/nftables/part_zones.h"

#include "netcfg/nftables/labels.h"

/* clang-format off */
#define ZONE "conntrack zone"
#define DATAGRAM4 "ip saddr . ip daddr . ip id"
#define DATAGRAM6 "ip6 saddr . ip6 daddr . frag id"

static const struct nft_set sets[] = {
    [ZONES_OF_BRIDGES] = {TABLE_BRIDGE, "zones_of_bridges", ZONE, {NFT_IFNAME}, {NFT_ZONE}},
    /* A tag has the layout of a port, and a PVID that of a zone. */
    [ZONES_OF_TAGS] = {TABLE_BRIDGE, "zones_of_tags", ZONE, {NFT_PORT, NFT_IFNAME}, {NFT_ZONE}, .type = "typeof vlan id . iifname : ct zone", .uses = USE_VLAN_ZONES},
    [ZONES_OF_PVIDS] = {TABLE_BRIDGE, "zones_of_pvids", ZONE, {NFT_ZONE, NFT_IFNAME}, {NFT_ZONE}, .type = "typeof meta ibrpvid . iifname : ct zone", .uses = USE_VLAN_ZONES},
    [ZONES_OF_HOST] = {TABLE_INET, "zones_of_host", ZONE, {NFT_IFNAME}, {NFT_ZONE}},
    [ZONES_ROUTED] = {TABLE_INET, "zones_routed", ZONE, {NFT_IFNAME}},
    [ZONES_TRACKED] = {TABLE_BRIDGE, "zones_tracked", "connection tracking", {NFT_IFNAME}},
    [ZONES_UNTRACKED_FRAMES] = {TABLE_BRIDGE, "zones_untracked_frames", "untracked bridging", {NFT_PORT}, .type = "typeof meta protocol", .uses = USE_UNTRACKED_FRAMES},
    [ZONES_UNTRACKED_TUNNELS] = {TABLE_INET, "zones_untracked_tunnels", "untracked tunnel", {NFT_NFPROTO}, .uses = USE_UNTRACKED_TUNNELS},
    [ZONES_UNTRACKED_BROADCASTS] = {TABLE_INET, "zones_untracked_broadcasts", "untracked broadcast", {NFT_NFPROTO}, .uses = USE_UNTRACKED_BROADCASTS},
    [ZONES_FOREIGN] = {TABLE_INET, "zones_foreign", ZONE, {NFT_NFPROTO, NFT_IFNAME}, {NFT_ZONE}, .uses = USE_FOREIGN_ZONES},
    [ZONES_LOST4] = {TABLE_INET, "zones_lost4", "untracked broadcast", {NFT_IFNAME, NFT_IPV4, NFT_IPV4, NFT_PROTO, NFT_PORT}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS},
    [ZONES_LOST6] = {TABLE_INET, "zones_lost6", "untracked broadcast", {NFT_IFNAME, NFT_IPV6, NFT_IPV6, NFT_PROTO, NFT_PORT}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS},
    [ZONES_SHARED_FRAMES] = {TABLE_BRIDGE, "zones_shared_frames", ZONE, {NFT_PORT}, .type = "typeof meta protocol", .uses = USE_FIREWALL_BRIDGES},
    [ZONES_TRANSLATED] = {TABLE_BRIDGE, "zones_translated", ZONE, {NFT_MAC, NFT_MAC, NFT_PORT, NFT_PORT}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE},
    [ZONES_TRANSLATED_ICMP] = {TABLE_BRIDGE, "zones_translated_icmp", ZONE, {NFT_MAC, NFT_MAC, NFT_MARK}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE,
        .type = "typeof ether saddr . ether daddr . @th,0,32"},
    [ZONES_FRAGMENTED4] = {TABLE_BRIDGE, "zones_fragmented4", ZONE, {NFT_IPV4, NFT_IPV4, NFT_PORT}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE,
        .type = "typeof " DATAGRAM4},
    [ZONES_FRAGMENTED6] = {TABLE_BRIDGE, "zones_fragmented6", ZONE, {NFT_IPV6, NFT_IPV6, NFT_MARK}, .flags = NFT_DYNAMIC | NFT_TIMEOUTS | NFT_LARGE,
        .type = "typeof " DATAGRAM6},
};

/* ICMP and TCP may be invalid for other reasons. The rate bounds the size of the set. */
#define NOTE_LOST(ip, v) \
    {"meta nfproto ipv" v " meta l4proto != { 1, 6, 58 } iifname != @" GUEST_LINKS " limit rate 10/second " \
     "update @zones_lost" v " { iifname . " ip " saddr . " ip " daddr . meta l4proto . th dport timeout 1m }", \
        "kard checks whether the host's firewall still accepts it"}

/* A masqueraded packet that an outside router sends back would clash with its own entry. */
#define PASSING_BY(address) \
    {"iifname @isolated fib " address " type local ct zone set " NFT_TEXT(ZONE_BRIDGED) " accept", "bridged past the host"}

/* So would one in a firewall bridge of Proxmox VE on this host, where only NAT's choice of another
 * port avoids that. Such connections get their own zone there, and the guest's others keep theirs.
 * An echo needs none: Linux chooses another identifier before the bridge confirms it. */
#define OF_HOST "ether saddr . ether daddr . "
#define OF_GUEST "ether daddr . ether saddr . "
#define HAS_PORTS "meta l4proto { 6, 17, 132 } "
#define NOTE_ICMP(key) "update @zones_translated_icmp { " OF_HOST key " timeout 1m } return"
/* An element that expires later than its first timeout would keep a saved ruleset from loading. */
#define NOTE_PORTS(time) "update @zones_translated { " OF_HOST "th sport . th dport timeout " time " } "
#define REZONE(match, set, comment) {match " @zones_translated" set " goto zone_translated", comment, USE_FIREWALL_BRIDGES}
#define REZONE_ICMP(protocol, key, comment) \
    REZONE("meta l4proto " protocol " " OF_HOST key, "_icmp", comment), REZONE("meta l4proto " protocol " " OF_GUEST key, "_icmp", comment)
#define FIRST_FRAGMENT4 "ip frag-off & 0x3fff == 0x2000 "
#define FIRST_FRAGMENT6 "meta protocol ip6 frag frag-off 0 "
#define TO_NOTE(text, comment) {text, comment, USE_FIREWALL_BRIDGES | USE_BRIDGE_TRACKING}

static const struct nft_chain chains[] = {
    {TABLE_BRIDGE, "zone_note_translated", NULL, NFT_RULES(
        NFT_LATER_FRAGMENTS("return"),
        TO_NOTE("ct state new,related " HAS_PORTS SET_LABEL(REZONED), "an older connection may have got another port"),
        TO_NOTE(HAS_LABEL(REZONED) HAS_PORTS NOTE_PORTS("3h") "ct expiration <= 200s " NOTE_PORTS("5m"), "shorter if it ends soon"),
        TO_NOTE(HAS_LABEL(REZONED) HAS_PORTS NOTE_ICMP("@th,0,32"), "for errors about it"),
        TO_NOTE(HAS_LABEL(REZONED) "ct state related meta l4proto 1 " NOTE_ICMP("@th,224,32"), "an error"),
        TO_NOTE(HAS_LABEL(REZONED) "ct state related meta l4proto 58 " NOTE_ICMP("@th,384,32"), "an error"))},
    /* All fragments need the same zone to be reassembled, but only the first has the ports. The IP
     * layer sets the zone where it can: reassembly in the bridge forgets the size of the fragments. */
    {TABLE_BRIDGE, "zone_translated", NULL, NFT_RULES(
        TO_NOTE(FIRST_FRAGMENT4 "update @zones_fragmented4 { " DATAGRAM4 " timeout 2s }", "a first fragment"),
        TO_NOTE(FIRST_FRAGMENT6 "update @zones_fragmented6 { " DATAGRAM6 " timeout 2s }", "a first fragment"),
        {"meta priority set " NFT_TEXT(ZONE_BRIDGED), "for zone_from_bridge", USE_FIREWALL_BRIDGES | USE_UNTRACKED_FRAMES},
        {"ct zone set " NFT_TEXT(ZONE_BRIDGED), "this bridge tracks it", USE_FIREWALL_BRIDGES | USE_BRIDGE_TRACKING, USE_UNTRACKED_FRAMES})},
    {TABLE_BRIDGE, "zone_of_fragment", NULL, NFT_RULES(
        {DATAGRAM4 " @zones_fragmented4 goto zone_translated", "like the first one", USE_FIREWALL_BRIDGES},
        {DATAGRAM6 " @zones_fragmented6 goto zone_translated", "like the first one", USE_FIREWALL_BRIDGES})},
    {TABLE_BRIDGE, "zone_of_translated", NULL, NFT_RULES(
        NFT_LATER_FRAGMENTS("goto zone_of_fragment"),
        REZONE(HAS_PORTS OF_HOST "th sport . th dport", "", "to the guest"),
        REZONE(HAS_PORTS OF_GUEST "th dport . th sport", "", "a reply"),
        REZONE_ICMP("1", "@th,224,32", "an error that quotes the ports"),
        REZONE_ICMP("58", "@th,384,32", "an error that quotes the ports"),
        TO_NOTE(FIRST_FRAGMENT4 "delete @zones_fragmented4 { " DATAGRAM4 " }", "another datagram has had this identification"))},
    {TABLE_BRIDGE, "zone_of_vlan", NULL, NFT_RULES(
        {"ether type vlan ct zone set vlan id . meta ibrname map @zones_of_tags", "a tagged frame", USE_BRIDGE_TRACKING},
        {"ether type != vlan ct zone set meta ibrpvid . meta ibrname map @zones_of_pvids", "an untagged frame", USE_BRIDGE_TRACKING})},
    {TABLE_INET, "zone_from_bridge", NULL, NFT_RULES(
        {"meta priority " NFT_TEXT(ZONE_BRIDGED) " meta priority set 0 ct zone set " NFT_TEXT(ZONE_BRIDGED) " accept", "of the host's NAT",
            USE_FIREWALL_BRIDGES},
        PASSING_BY("saddr"),
        PASSING_BY("daddr"),
        {"ct zone set 0", "the host tracks it as usual"})},
    /* With br_netfilter, a bridge that tracks connections takes the new entry from a broadcast or
     * multicast that no other port gets. Hosts drop it as invalid, but may accept too much as untracked. */
    {TABLE_INET, "zone_lost", NULL, NFT_RULES(
        NOTE_LOST("ip", "4"),
        NOTE_LOST("ip6", "6"),
        {"meta nfproto ipv4 udp dport 67 notrack", "a bridge's only guest needs its lease"},
        {"meta nfproto @zones_untracked_broadcasts fib daddr type != local notrack", "the host's firewall treats it like a new one",
            USE_UNTRACKED_BROADCASTS})},
    /* A guest that migrates back finds entries whose TCP windows are out of date, and hosts often
     * drop invalid packets. */
    {TABLE_INET, "zone_forward", NULL, NFT_RULES(
        {"iifname @zones_routed tcp flags & (syn | ack) == ack notrack", "left to the firewalls of ports"},
        {"iifname @zones_routed meta sdifname \"xp-*\" notrack", "the zone of a peer may see only one direction"})},
};
/* clang-format on */

const struct nft_part part_zones = {"zones", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the connection tracking",
    .uses = USE_ZONES | USE_BRIDGE_TRACKING};
