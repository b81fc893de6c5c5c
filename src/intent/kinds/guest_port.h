/* guest_port.h: what a port says about its guest: addresses, guard and limits. Pure. */
#ifndef KAR_INTENT_KINDS_GUEST_PORT_H
#define KAR_INTENT_KINDS_GUEST_PORT_H

#include "intent/intent.h"

enum {
    PORT_SHARED_MAX = 16,
    PORT_GUARD_FLOOD_PPS = 1000, /* the default of `flood_pps` on a guarded port */
};

/* The overlay that the port is attached to; NULL: none. */
const struct object *port_overlay(const struct intent *in, const struct object *port);
/* The router of that overlay; NULL: none. */
const struct object *port_router(const struct intent *in, const struct object *port);
/* for (size_t i = 0; (port = overlay_each_port(in, overlay, &i));): those of all nodes. A whole
 * loop visits every port of `in`. */
const struct object *overlay_each_port(
    const struct intent *in, const struct object *overlay, size_t *cursor);
/* The same in no particular order, without visiting other ports. One may come more than once. */
void overlay_visit_ports(const struct intent *in, const struct object *overlay,
    void (*fn)(void *ctx, const struct object *port), void *ctx);
/* Whether a port of any node may be attached to this name, even if nothing has it. */
bool any_port_names(const struct intent *in, const char *name);

/* Given, or else assigned. false: the port has none. */
bool port_guest_mac(const struct object *port, struct mac *ret);
bool port_ipv4(const struct object *port, struct ip *ret);
/* Given, or else the one that SLAAC forms from the guest's MAC address in a routed overlay. */
bool port_ipv6(const struct intent *in, const struct object *port, struct ip *ret);
/* The modified EUI-64 address (RFC 4291, appendix A) in the first 64 bits of `subnet`. */
struct ip ip_eui64(const struct ip *subnet, const struct mac *mac);
/* for (size_t i = 0; port_each_shared(port, &i, &ip);) */
bool port_each_shared(const struct object *port, size_t *cursor, struct ip *ret);

/* The field `guard`; by default whether the port has an address or is in a routed overlay. */
bool port_is_guarded(const struct intent *in, const struct object *port);
/* The limit for broadcast and multicast frames from the guest; 0: none. */
uint32_t port_flood_pps(const struct intent *in, const struct object *port);

#endif
