/* route.h: the routes that a network gives its containers: configured ones, and those to the
 * networks of its router. Pure. */
#ifndef KAR_CNI_ROUTE_H
#define KAR_CNI_ROUTE_H

#include "base/addr.h"
#include "base/err.h"
#include "schema/value.h"

enum {
    CONFIGURED_ROUTES_MAX = 64,
    ROUTER_NETWORKS_MAX = 4096, /* a result with these routes stays below PLUGIN_INPUT_MAX */
};

/* The same names in a CNI configuration and in Podman's options. */
#define NO_DEFAULT_ROUTE "no_default_route"
#define NO_ROUTER_ROUTES "no_router_routes"

struct container_route {
    struct prefix to;
    struct ip via;   /* family 0, only in route_options: the overlay's gateway */
    uint32_t metric; /* 0: the kernel's default */
};

struct container_routes {
    struct container_route *v;
    size_t n, cap;
};

struct route_options {
    struct container_route v[CONFIGURED_ROUTES_MAX];
    size_t n;
    bool no_default_route, no_router_routes;
};

/* How a runtime writes a route. */
struct route_syntax {
    const char *to, *via, *metric;
    const char *type; /* NULL: it has none */
    uint32_t default_metric;
};

/* Appends the routes of `list`, which may be NULL. Errors: ERR_USAGE. */
int route_options_add(struct route_options *o, const struct value *list,
    const struct route_syntax *syntax, struct err *e);

struct router_networks {
    struct prefix *v; /* the caller's to free */
    size_t n, cap;
    bool is_truncated; /* at ROUTER_NETWORKS_MAX */
};

/* The destinations inside a tenant's network: the subnets of the router, the networks behind its
 * guests, the subnets of its peers, and its inside load balancers. `router` is the result of
 * object.show, and `overlays` the list of its overlays. */
struct router_networks router_networks_read(
    const struct value *router, const struct value *overlays);

/* Whether `outer` has every address of `inner`. */
bool prefix_covers(const struct prefix *outer, const struct prefix *inner);

#endif
