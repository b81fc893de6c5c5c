/* router_peering.h: the routers with which a router exchanges packets, and their subnets. Pure.
 *
 * A name in `peers` is consent, not a reference: it may name a router of another project, or none.
 * Concurrent changes can break what the rules check. Only the subnets concerned are then left out,
 * with the same result on every node. */
#ifndef KAR_INTENT_KINDS_ROUTER_PEERING_H
#define KAR_INTENT_KINDS_ROUTER_PEERING_H

#include "intent/kinds/router.h"

#define PEER_PREFIXES_FIELD "peer_prefixes"
#define PEER_IDS_FIELD "assigned_peers"

enum { ROUTER_PEERS_MAX = 64, PEER_PREFIXES_MAX = 16 /* of one peer */ };

/* for (size_t i = 0; (name = router_each_peer_name(router, &i));). `router` may be NULL. */
const char *router_each_peer_name(const struct object *router, size_t *cursor);
bool router_lists_peer(const struct object *router, const char *name);
/* The ID of the router that the name meant when the consent was given; NULL: it means any. */
const char *router_peer_id(const struct object *router, const char *name);
/* Whether it lists `peer` and means that one, and both or neither are on a single node. */
bool router_accepts_peer(const struct object *router, const struct object *peer);
/* The router of this name, if both accept each other; else NULL. `router` need not be in `in`. */
const struct object *router_peer_named(
    const struct intent *in, const struct object *router, const char *name);
/* for (size_t i = 0; (peer = router_each_peer(in, router, &i));): those that agree. */
const struct object *router_each_peer(
    const struct intent *in, const struct object *router, size_t *cursor);

struct peer_limit {
    struct prefix v[PEER_PREFIXES_MAX]; /* none is inside another */
    size_t n;
    size_t listed; /* 0: the router accepts all subnets */
};

/* The prefixes that the router accepts from the peer of this name. */
struct peer_limit router_peer_limit(const struct object *router, const char *name);

/* The end of their veth pair that is in the VRF of `router`. */
char *peering_link_name(const object_id *router, const object_id *peer, char ret[IFNAME_BYTES]);

enum peer_route_state { PEER_ROUTE_ACTIVE, PEER_ROUTE_ENCRYPTION, PEER_ROUTE_OVERLAP };

struct peer_route {
    struct prefix prefix;
    enum peer_route_state state;
    const struct object *peer, *overlay;
    const struct object *rival; /* unless it is active: an overlay, a port, or the router itself */
};

struct peer_routes {
    struct peer_route *v; /* the caller's to free; in the order of `peers` */
    size_t n, cap;
};

/* The subnets of its peers, as far as it accepts them. Its own networks take precedence, and then
 * those of earlier peers. */
void peer_routes_of(const struct intent *in, const struct object *router, struct peer_routes *ret);
/* The active route that contains the address. false: none. `router` may be NULL. */
bool peer_route_to(const struct intent *in, const struct object *router, const struct ip *ip,
    struct peer_route *ret);
/* Why the route is not in effect, without the name of a third router; NULL: it is. */
const char *peer_route_reason(
    const struct object *router, const struct peer_route *route, struct err_text *ret);

#endif
