/* overlay_static.h: the static entries of an overlay as forwarding and neighbour entries. Private
 * to kind_overlay.c. */
#ifndef KAR_NETCFG_KINDS_OVERLAY_STATIC_H
#define KAR_NETCFG_KINDS_OVERLAY_STATIC_H

#include "intent/kinds/static_entries.h"
#include "netcfg/render/render_parts.h"

/* The port of a forwarding entry that leads to this endpoint: 0 if it is the device's. */
uint16_t overlay_remote_port(const struct object *o, const struct end *e);

/* After the VXLAN device is rendered. `ends` includes those of ends_add_static. */
void render_static_entries(
    struct renderer *r, const struct object *o, const struct ends *ends, const char *device);

#endif
