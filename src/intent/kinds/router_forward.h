/* router_forward.h: the ports to which a router's forwards lead. Pure.
 *
 * A target's name is not a reference (intent/reference.h): hypervisors delete a port when its guest
 * stops, and the forward is closed until a port of that name exists again. */
#ifndef KAR_INTENT_KINDS_ROUTER_FORWARD_H
#define KAR_INTENT_KINDS_ROUTER_FORWARD_H

#include "intent/kinds/router.h"

/* The port of the router that has the target's name or address; NULL: none. Of several ports that
 * share it, one is returned. */
const struct object *forward_port(
    const struct intent *in, const struct object *router, const struct router_forward *f);
/* Whether this port of the forward's router has the target's name or address. */
bool forward_matches(
    const struct intent *in, const struct router_forward *f, const struct object *port);
/* Sets `to` of a forward that names a port. false: there is no such port or address, or another
 * port claims that address too. For a switch, it is switch_forward_resolve. */
bool forward_resolve(
    const struct intent *in, const struct object *router, struct router_forward *f);
/* Like router_each_forward, for those that resolve. */
bool router_each_open_forward(const struct intent *in, const struct object *router, size_t *cursor,
    struct router_forward *ret);
/* Whether a forward has this address, and not a name, as its target. `router` may be NULL. */
bool router_forwards_to(const struct object *router, const struct ip *ip);
/* The overlay whose gateway, network or broadcast address is the target; NULL: none. */
const struct object *forward_target_reserved_by(
    const struct intent *in, const struct object *router, const struct router_forward *f);

bool forward_is_range(const struct router_forward *f);
/* Whether this is one of its outside ports. A floating address has none. */
bool forward_has_port(const struct router_forward *f, enum forward_type type, uint16_t port);
/* Whether both have one outside port, whatever their addresses. */
bool forward_ports_overlap(const struct router_forward *a, const struct router_forward *b);
/* The guest's port to which an outside port leads. */
uint16_t forward_guest_port(const struct router_forward *f, uint16_t port);
/* The outside port that leads to a port of the guest; 0: none. */
uint16_t forward_outside_port(const struct router_forward *f, uint16_t guest_port);

/* "443", "10000-20000". */
const char *port_range_text(uint16_t first, uint16_t last, struct err_text *ret);
#define PORT_RANGE_TEXT(first, last) port_range_text(first, last, &(struct err_text){0})
/* "TCP port 443", "UDP ports 10000-20000", "floating address 198.51.100.101". */
const char *forward_text(const struct router_forward *f, struct err_text *ret);
#define FORWARD_TEXT(f) forward_text(f, &(struct err_text){0})
/* "web1:80", "10.1.0.12:80". */
const char *forward_target_text(const struct router_forward *f, struct err_text *ret);
#define TARGET_TEXT(f) forward_target_text(f, &(struct err_text){0})
/* Whether a forward of the port's router leads to it, or to another port with its address. */
bool port_is_forward_target(const struct intent *in, const struct object *port);

#endif
