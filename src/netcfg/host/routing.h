/* routing.h: whether the host's routes and policy rules leave a subnet to one interface. Pure.
 *
 * `ip route get` cannot answer this: it knows neither a subnet that has yet to be added, nor the
 * routes that one hides, and tells of a single address and packet. */
#ifndef KAR_NETCFG_HOST_ROUTING_H
#define KAR_NETCFG_HOST_ROUTING_H

#include "netcfg/state/netstate.h"

/* A route of any table, type and protocol. */
struct listed_route {
    struct prefix dst;
    struct ip via;           /* family 0: none, or several */
    char link[IFNAME_BYTES]; /* empty: likewise */
    uint32_t table, metric;
    uint8_t proto, type; /* RTPROT_…, RTN_… */
    bool is_selective;   /* only for some sources or types of service */
    bool is_unread;      /* no state has its protocol, which is a routing daemon's */
};

struct routing {
    struct {
        struct listed_route *v; /* at least those that overlap the subnets in question */
        size_t n, cap;
    } routes;
    struct {
        struct netrule *v; /* in the order in which they are tried */
        size_t n, cap;
    } rules;
};

/* Starts with the policy rules of the state and the kernel's own, and no routes. */
void routing_init(struct routing *r, const struct netstate *s);
void routing_done(struct routing *r);
/* The kernel tries it after those with the same priority. */
void routing_add_rule(struct routing *r, const struct netrule *rule);

/* In ascending order of harm. */
enum route_conflict_type {
    ROUTE_CONFLICT_NONE,
    ROUTE_CONFLICT_CONNECTED, /* the subnet overlaps that of another interface */
    ROUTE_CONFLICT_COVERED,   /* it is a part of a routed network, which loses that part */
    ROUTE_CONFLICT_DIVERTED,  /* a rule before the main table sends its packets elsewhere */
    ROUTE_CONFLICT_OVERLAP,   /* a route to it, or to a part of it, leads elsewhere */
};

struct route_conflict {
    enum route_conflict_type type;
    const struct netrule *rule;
    const struct listed_route *route; /* NULL: the rule itself discards the packets */
};

/* The worst conflict, given that the main table has the subnet on `link`. It points into r. */
struct route_conflict route_conflict_find(
    const struct routing *r, const struct prefix *subnet, const char *link);
/* Whether the main table does have that route. */
bool routing_has_subnet(const struct routing *r, const struct prefix *subnet, const char *link);
/* `owner` is the title of the object whose subnet it is. `name` is a name for a rule object. */
void route_conflict_explain(const struct route_conflict *c, const struct prefix *subnet,
    const char *owner, const char *name, const char *node, struct err *ret);

#endif
