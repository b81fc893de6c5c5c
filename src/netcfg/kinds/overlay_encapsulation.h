/* overlay_encapsulation.h: the attributes of Geneve and gretap devices, and the optional ones of
 * VXLAN. Private to kind_overlay.c. */
#ifndef KAR_NETCFG_KINDS_OVERLAY_ENCAPSULATION_H
#define KAR_NETCFG_KINDS_OVERLAY_ENCAPSULATION_H

#include "netcfg/render/render_parts.h"

/* false: the overlay has no multicast group. */
bool overlay_group(const struct object *o, struct ip *ret);

void fill_group_and_source_ports(const struct object *o, struct netif *l);
void fill_udp_checksum(const struct object *o, const struct ip *local, struct netif *l);
void fill_geneve(
    const struct renderer *r, const struct object *o, const struct ip *local, struct netif *l);
void fill_gretap(
    const struct renderer *r, const struct object *o, const struct ip *local, struct netif *l);

/* What the rules cannot see: an address that only the live underlay has, and concurrent edits.
 * false with a note. */
bool encapsulation_fits(struct renderer *r, const struct object *o, const struct ip *local,
    bool is_routed, bool has_own_switch);

#endif
