/* guest_route.h: the prefixes that a router routes via its guests (the port's field `routes`).
 * Pure.
 *
 * Concurrent changes can break what the rules check. The table then says which routes are in
 * effect, with the same result on every node. */
#ifndef KAR_INTENT_KINDS_GUEST_ROUTE_H
#define KAR_INTENT_KINDS_GUEST_ROUTE_H

#include "base/map.h"
#include "intent/intent.h"

enum { PORT_ROUTES_MAX = 64, ROUTER_ROUTES_MAX = 1024 };

enum guest_route_state {
    GUEST_ROUTE_ACTIVE,
    GUEST_ROUTE_INVALID,     /* see guest_route_fault */
    GUEST_ROUTE_IN_SUBNET,   /* it overlaps a subnet of the overlay `rival` */
    GUEST_ROUTE_IN_EXIT,     /* it overlaps the exit's subnet, gateway or a floating address */
    GUEST_ROUTE_NO_SUBNET,   /* the port's overlay has no subnet of its IP family */
    GUEST_ROUTE_TAKEN,       /* the older port `rival` has the same prefix */
    GUEST_ROUTE_NO_NEXT_HOP, /* the port has not been granted an address in its subnet */
};

struct guest_route {
    struct prefix prefix;
    struct ip via; /* the guest's address; family 0: none */
    enum guest_route_state state;
    bool is_outermost; /* active, and inside no other active route */
    const struct object *port, *overlay, *rival;
};

struct guest_range { /* addresses whose longest match is a route of this port */
    struct ip first, last;
    const struct object *port;
};

struct guest_routes {
    struct guest_route *v; /* by address; a prefix comes before those that it contains */
    size_t n, cap;
    struct {
        struct guest_range *v; /* by address, and disjoint */
        size_t n, cap;
    } ranges;
};

bool port_has_routes(const struct object *port);
/* for (size_t i = 0; port_each_route(port, &i, &prefix);): all that it lists, active or not. */
bool port_each_route(const struct object *port, size_t *cursor, struct prefix *ret);
/* Why no port can have this route; NULL: it is valid. */
const char *guest_route_fault(const struct prefix *prefix);
/* Why the route is not in effect; NULL: it is. */
const char *guest_route_reason(const struct guest_route *route, struct err_text *ret);

/* The routes of the router's ports on all nodes. `router` may be NULL. */
void guest_routes_of(
    const struct intent *in, const struct object *router, struct guest_routes *ret);
void guest_routes_done(struct guest_routes *routes);
/* The active route with the longest prefix that contains the address. false: none. */
bool guest_route_to(const struct intent *in, const struct object *router, const struct ip *ip,
    struct guest_route *ret);

/* for (size_t i = 0; (range = port_each_range(&cache, in, port, &i));). `cache` keeps the table of
 * each router for further calls; it starts as MAP_INIT. */
const struct guest_range *port_each_range(
    struct map *cache, const struct intent *in, const struct object *port, size_t *cursor);
void guest_routes_cache_done(struct map *cache);

/* --- routers without NAT, whose routes are visible outside --- */

/* Whether the overlay's subnets are visible outside: it has no router, or one without NAT. */
bool overlay_is_public(const struct intent *in, const struct object *overlay);
/* The port of another router without NAT that lists a route overlapping the prefix; NULL: none.
 * `router` may be NULL. */
const struct object *public_route_overlapping(
    const struct intent *in, const struct object *router, const struct prefix *prefix);
/* The same, or else such a public overlay of no or another router. */
const struct object *public_network_overlapping(
    const struct intent *in, const struct object *router, const struct prefix *prefix);

#endif
