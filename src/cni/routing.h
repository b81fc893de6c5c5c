/* routing.h: the routing tables of a container, which other networks and plug-ins also write to.
 * Decides which routes an interface gets, and whether it still has them. Pure. */
#ifndef KAR_CNI_ROUTING_H
#define KAR_CNI_ROUTING_H

#include "cni/guest.h"

struct table_route {
    struct prefix to;
    uint32_t metric, table;
    bool is_own; /* it leaves by the attachment's interface */
};

/* The main table, and the interface's routes in the other tables that its address uses. */
struct routing {
    struct table_route *v; /* the caller's to free */
    size_t n, cap;
};

/* Appends the routes of one IP family. `routes` and `rules` are the lists that `ip -N -json` prints
 * for all tables, and `source` is the interface's address, or only a family. `rules` may be NULL.
 */
void routing_add(struct routing *t, const struct value *routes, const struct value *rules,
    const char *ifname, const struct ip *source);
/* Whether routing_add needs the rules: the interface has a route outside the standard tables. */
bool routing_needs_rules(const struct value *routes, const char *ifname);

struct routing_plan {
    struct container_routes missing; /* the caller's to free */
    bool accepts_advertised_default;
};

/* Sets g->routes to the interface's routes. None of them replaces a route of another network.
 * Errors: ERR_USAGE: a configured route has no gateway in the overlay; ERR_EXISTS: another network
 * has it. */
int routing_plan(const struct routing *t, const struct route_options *options,
    const struct router_networks *networks, struct guest *g, struct routing_plan *ret,
    struct err *e);

/* Finds a subnet or route of `g` for which no packet leaves by the interface. A later plug-in may
 * have moved a route to another table, or replaced it by a wider one. false: there is none. */
bool routing_find_lost(const struct routing *t, const struct guest *g, struct prefix *ret);

#endif
