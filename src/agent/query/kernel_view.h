/* kernel_view.h: the kernel's live state as the API shows it; private to the queries. */
#ifndef KAR_AGENT_QUERY_KERNEL_VIEW_H
#define KAR_AGENT_QUERY_KERNEL_VIEW_H

#include "agent/state.h"

/* The rows of one kind that belong to a name, found without walking all of them. */
struct live_rows {
    struct map first; /* name → number of its first row */
    size_t *next; /* row → number of the next one of the same name; numbers are from 1, 0 ends */
};

struct live {
    struct netstate state; /* with counters */
    struct live_rows ports, addrs, fdb, vlans, routes;
    bool in_full; /* include details that need a request each, such as MAC tables */
};

/* Dumps the kernel for one response. ret is the caller's (live_done). Errors: ERR_KERNEL. */
int live_open(struct agent *a, struct live *ret, struct err *e);
/* The same for one object. For the port of a guest it reads only the links that are shown. */
int live_open_for(struct agent *a, const struct object *o, struct live *ret, struct err *e);
void live_done(struct live *l);

struct value *live_stats(const struct netif *link);
struct value *live_addresses(const struct live *l, const char *ifname);
/* Whether it is the address of an inside load balancer. */
bool live_is_balancer_address(const struct netstate *s, const struct netaddr *a);
/* {NODE: {…}} if the object is configured on this node and exists in the kernel; else empty. */
struct value *live_object(const struct agent *a, const struct live *l, const struct object *o);
/* [{kind, name}]: the objects that have the interface as parent, uplink, underlay or member. */
struct value *link_used_by(const struct agent *a, const struct netif *l);

#endif
