/* router_announce.h: the prefixes that a router offers to the operator's BGP speaker. Pure. */
#ifndef KAR_INTENT_KINDS_ROUTER_ANNOUNCE_H
#define KAR_INTENT_KINDS_ROUTER_ANNOUNCE_H

#include "intent/kinds/router.h"

enum { ANNOUNCE_METRIC = 8600 }; /* of the kernel routes; FRR's configuration matches it */

/* The field by which an overlay claims its subnets in the whole cluster. */
#define ANNOUNCED_FIELD "assigned_public"

/* Both are false for NULL. */
bool router_announces(const struct object *router);
bool router_announces_subnets(const struct object *router);
/* The exit switch on the node, if it has the router's gateway of this IP family as its address;
 * else NULL. The host then routes for the router. */
const struct object *exit_routing_switch(
    const struct intent *in, const struct object *router, const char *node, uint8_t family);

struct announcement {
    struct prefix prefix;
    struct ip next_hop;          /* the router's address */
    const struct object *origin; /* an overlay, a port with routes, or the router */
    bool is_routed;              /* by the host, which gets a kernel route */
};

struct announcements {
    struct announcement *v; /* the caller's to free */
    size_t n, cap;
};

/* On an exit node; NULL: the first. */
void announcements_of(const struct intent *in, const struct object *router, const char *node,
    struct announcements *ret);

#endif
