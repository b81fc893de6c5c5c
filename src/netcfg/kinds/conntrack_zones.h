/* conntrack_zones.h: gives each network that has addresses of its own a conntrack zone. For
 * port_firewall.c, when the links are sorted and the filter entries rendered. */
#ifndef KAR_NETCFG_KINDS_CONNTRACK_ZONES_H
#define KAR_NETCFG_KINDS_CONNTRACK_ZONES_H

#include "netcfg/render/render_parts.h"

struct zone_vlan {
    char bridge[IFNAME_BYTES];
    uint16_t vid;
};

struct zone_vlans {
    struct zone_vlan *v; /* in any order, with duplicates */
    size_t n, cap;
};

void render_router_zones(struct renderer *r);
/* The other switches, and these VLANs of theirs. */
void render_switch_zones(struct renderer *r, const struct zone_vlans *vlans);
/* Tracks the connections of a bridge, which need not exist, for the sake of a firewall. */
void render_tracked_bridge(struct renderer *r, const char *bridge);
/* Last: exempts all that needs no tracking, if anything is tracked. */
void render_untracked(struct renderer *r);
/* After all other elements: exempts routers and kard-guest from the host's NAT, if it has any. */
void render_foreign_nat(struct renderer *r);
/* Whether a sorted state tracks connections at all, and in this bridge. */
bool conntrack_is_used(const struct netstate *s);
bool conntrack_is_on(const struct netstate *s, const char *bridge);
/* The zone that a sorted state gives to a VLAN (0: none) of a bridge. */
uint16_t conntrack_zone_of(const struct netstate *s, const char *bridge, uint16_t vid);

#endif
