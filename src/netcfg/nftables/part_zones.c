/* part_zones.c: tracks connections in the bridges, each network in its own conntrack zone.
 *
 * The IP layer of a node sees only one direction of a routed connection, and would find it invalid.
 * The bridges see both. */
#include "netcfg/nftables/part_zones.h"

/* clang-format off */
#define ZONE "conntrack zone"

static const struct nft_set sets[] = {
    [ZONES_OF_BRIDGES] = {TABLE_BRIDGE, "zones_of_bridges", ZONE, {NFT_IFNAME}, {NFT_ZONE}},
    /* A tag has the layout of a port, and a PVID that of a zone. */
    [ZONES_OF_TAGS] = {TABLE_BRIDGE, "zones_of_tags", ZONE, {NFT_PORT, NFT_IFNAME}, {NFT_ZONE}, .type = "typeof vlan id . iifname : ct zone"},
    [ZONES_OF_PVIDS] = {TABLE_BRIDGE, "zones_of_pvids", ZONE, {NFT_ZONE, NFT_IFNAME}, {NFT_ZONE}, .type = "typeof meta ibrpvid . iifname : ct zone"},
    [ZONES_OF_HOST] = {TABLE_INET, "zones_of_host", ZONE, {NFT_IFNAME}, {NFT_ZONE}},
    [ZONES_ROUTED] = {TABLE_INET, "zones_routed", ZONE, {NFT_IFNAME}},
};

static const struct nft_chain chains[] = {
    /* Conntrack has priority -200. The first zone that a packet gets is final. */
    {TABLE_BRIDGE, "zone", "type filter hook prerouting priority -300", NFT_RULES(
        {"ether type vlan ct zone set vlan id . meta ibrname map @zones_of_tags", "a VLAN has its own addresses"},
        {"ether type != vlan ct zone set meta ibrpvid . meta ibrname map @zones_of_pvids", "a VLAN has its own addresses"},
        {"ct zone set meta ibrname map @zones_of_bridges", "a tenant has its own addresses"})},
    {TABLE_INET, "zone_in", "type filter hook prerouting priority -300", NFT_RULES(
        {"ct state != untracked ct zone set iifname map @zones_of_host", "a tenant has its own addresses"})},
    /* A guest that migrates back finds entries whose TCP windows are out of date, and hosts often
     * drop invalid packets. */
    {TABLE_INET, "zone_forward", "type filter hook forward priority -300", NFT_RULES(
        {"ct state invalid iifname @zones_routed tcp flags & (syn | ack) == ack notrack", "left to the firewalls of ports"})},
    {TABLE_INET, "zone_out", "type filter hook output priority -300", NFT_RULES(
        {"ct zone set oifname map @zones_of_host", "a tenant has its own addresses"})},
};
/* clang-format on */

const struct nft_part part_zones = {
    "zones", NFT_LIST(sets), NFT_LIST(chains), .is_always_rendered = true};
