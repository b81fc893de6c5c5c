/* part_zones.c: tracks connections in the bridges, each network in its own conntrack zone.
 *
 * The IP layer of a node sees only one direction of a routed connection, and would find it invalid.
 * The bridges see both. Linux turns tracking on for all bridges at once, and sets up no NAT for a
 * connection that a bridge has confirmed. So the frames of other bridges are exempted until they
 * reach the IP layer, where setting a zone ends the exemption. */
#include "netcfg/nftables/part_zones.h"

#include "netcfg/nftables/ruleset.h"

/* clang-format off */
#define ZONE "conntrack zone"

static const struct nft_set sets[] = {
    [ZONES_OF_BRIDGES] = {TABLE_BRIDGE, "zones_of_bridges", ZONE, {NFT_IFNAME}, {NFT_ZONE}},
    /* A tag has the layout of a port, and a PVID that of a zone. */
    [ZONES_OF_TAGS] = {TABLE_BRIDGE, "zones_of_tags", ZONE, {NFT_PORT, NFT_IFNAME}, {NFT_ZONE}, .type = "typeof vlan id . iifname : ct zone"},
    [ZONES_OF_PVIDS] = {TABLE_BRIDGE, "zones_of_pvids", ZONE, {NFT_ZONE, NFT_IFNAME}, {NFT_ZONE}, .type = "typeof meta ibrpvid . iifname : ct zone"},
    [ZONES_OF_HOST] = {TABLE_INET, "zones_of_host", ZONE, {NFT_IFNAME}, {NFT_ZONE}},
    [ZONES_ROUTED] = {TABLE_INET, "zones_routed", ZONE, {NFT_IFNAME}},
    [ZONES_TRACKED] = {TABLE_BRIDGE, "zones_tracked", "connection tracking", {NFT_IFNAME}},
    [ZONES_UNTRACKED_FRAMES] = {TABLE_BRIDGE, "zones_untracked_frames", "untracked bridging", {NFT_PORT}, .type = "typeof meta protocol"},
    [ZONES_UNTRACKED_TUNNELS] = {TABLE_INET, "zones_untracked_tunnels", "untracked tunnel", {NFT_NFPROTO}},
};

#define TEXT_OF(x) #x
#define TEXT(x) TEXT_OF(x)

/* The first fragment would skip the reassembly for which the others wait. */
#define WHOLE_4 "ip frag-off & 0x3fff == 0 "
#define WHOLE_6 "ip6 nexthdr 17 "
#define UNTRACK " meta nfproto @zones_untracked_tunnels notrack accept"
#define TUNNEL_IN(ip, v) \
    {WHOLE_##v RULESET_TUNNEL " . " ip " saddr . iifname @endpoints" #v UNTRACK, "from an endpoint"}, \
    {WHOLE_##v RULESET_TUNNEL " . " ip " saddr @routed" #v UNTRACK, "from an endpoint"}
#define TUNNEL_OUT(v) {"meta nfproto ipv" v " " RULESET_TUNNEL " @vnis" v UNTRACK, "to an endpoint"}
/* A masqueraded packet that an outside router sends back would clash with its own entry. */
#define PASSING_BY(address) \
    {"iifname @isolated fib " address " type local ct zone set " TEXT(ZONE_BRIDGED) " accept", "bridged past the host"}

static const struct nft_chain chains[] = {
    /* Conntrack has priority -200. The first zone that a packet gets is final. */
    {TABLE_BRIDGE, "zone", "type filter hook prerouting priority -300", NFT_RULES(
        {"meta ibrname != @zones_tracked meta protocol @zones_untracked_frames notrack accept", "no router and no firewall"},
        {"ether type vlan ct zone set vlan id . meta ibrname map @zones_of_tags", "a VLAN has its own addresses"},
        {"ether type != vlan ct zone set meta ibrpvid . meta ibrname map @zones_of_pvids", "a VLAN has its own addresses"},
        {"ct zone set meta ibrname map @zones_of_bridges", "a tenant has its own addresses"})},
    {TABLE_INET, "zone_from_bridge", NULL, NFT_RULES(
        PASSING_BY("saddr"),
        PASSING_BY("daddr"),
        {"ct zone set 0", "the host tracks it as usual"})},
    /* Reassembly has priority -400, and skips untracked packets. */
    {TABLE_INET, "zone_in", "type filter hook prerouting priority -410", NFT_RULES(
        {"ct state established accept", "tracked by its bridge"},
        {"ct zone set iifname map @zones_of_host accept", "a tenant has its own addresses"},
        TUNNEL_IN("ip", 4),
        TUNNEL_IN("ip6", 6),
        {"ct state untracked meta iifkind { \"bridge\", \"vlan\", \"macvlan\", \"ipvlan\" } goto zone_from_bridge",
            "exempted in its bridge"})},
    /* A guest that migrates back finds entries whose TCP windows are out of date, and hosts often
     * drop invalid packets. */
    {TABLE_INET, "zone_forward", "type filter hook forward priority -300", NFT_RULES(
        {"ct state invalid iifname @zones_routed tcp flags & (syn | ack) == ack notrack", "left to the firewalls of ports"},
        {"ct state invalid iifname @zones_routed meta sdifname \"xp-*\" notrack", "the zone of a peer may see only one direction"})},
    {TABLE_INET, "zone_out", "type filter hook output priority -300", NFT_RULES(
        {"ct zone set oifname map @zones_of_host accept", "a tenant has its own addresses"},
        TUNNEL_OUT("4"),
        TUNNEL_OUT("6"))},
};
/* clang-format on */

const struct nft_part part_zones = {"zones", NFT_LIST(sets), NFT_LIST(chains),
    .is_always_rendered = true, .purpose = "the connection tracking"};
