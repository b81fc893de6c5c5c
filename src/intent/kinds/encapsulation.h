/* encapsulation.h: the tunnel interfaces that an overlay has on a node. Pure.
 *
 * A VXLAN device reaches all remote endpoints; a Geneve or gretap device reaches one. An overlay
 * with a single device calls it as ifname_of_overlay says (docs/adr/0046). */
#ifndef KAR_INTENT_KINDS_ENCAPSULATION_H
#define KAR_INTENT_KINDS_ENCAPSULATION_H

#include "intent/intent.h"

enum { TUNNEL_ROLE_BYTES = 8 };

bool overlay_is_gretap(const struct object *overlay);
bool overlay_is_vxlan(const struct object *overlay);
/* False for a field that the overlay's encapsulation does not have. */
bool overlay_supports_field(const struct object *overlay, const char *field);
/* Geneve or gretap, unless `endpoints` lists exactly two: those can never change. */
bool overlay_has_device_per_end(const struct object *overlay);

/* The device that leads to a remote endpoint, and its role in the ownership tag; the role is empty
 * where the overlay has a single device. */
struct tunnel_name {
    char name[IFNAME_BYTES];
    char role[TUNNEL_ROLE_BYTES];
};
struct tunnel_name tunnel_name_of(const struct object *overlay, const struct ip *remote);

#endif
