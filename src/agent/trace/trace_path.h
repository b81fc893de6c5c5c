/* trace_path.h: the steps of a packet, and what the configuration does to it at each. Pure.
 *
 * A step is a map as in the result of `trace`, with the state "passes", "dropped" or "unknown". If
 * its node has something to verify, it also has `check`: {type, objects: [{id, rev}], peer?, mac?,
 * address?, guest_address?, shared?, flow?, destination?}, whose first object is the step's, or the
 * network of a guest without a port (trace/trace_here.h). The steps continue behind a filter that
 * drops the packet, so that all missing rules show at once.
 */
#ifndef KAR_AGENT_QUERY_TRACE_PATH_H
#define KAR_AGENT_QUERY_TRACE_PATH_H

#include "agent/trace/trace_ends.h"
#include "intent/kinds/router_balancer.h"

enum { TRACE_STEPS_MAX = 32 };

struct trace_cluster {
    void *ctx;
    const char *(*guest_node)(void *ctx, const struct object *port);
    /* Of a router with exit nodes; NULL: none is active. */
    const char *(*exit_node)(void *ctx, const struct object *router);
    /* Why a load balancer's target is not up; NULL: it is. */
    const char *(*target_fault)(void *ctx, const struct object *router,
        const struct router_balancer *b, const struct router_forward *target, struct err_text *ret);
    /* The guest that uses a private IPv6 address; NULL: none. The function may be NULL. */
    const struct mac *(*address_holder)(
        void *ctx, const struct object *overlay, const struct ip *ip);
    const char *own_node; /* the likeliest one for a guest whose node is not known; may be NULL */
};

/* A list of steps, the caller's. Sets the nodes of the endpoints, and the destination's port if a
 * forward leads to one. */
struct value *trace_path(
    const struct intent *in, const struct trace_cluster *cluster, struct trace_question *q);

#endif
