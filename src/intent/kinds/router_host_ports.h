/* router_host_ports.h: the ports of the hosts that routers with `exit: host` forward. Pure. */
#ifndef KAR_INTENT_KINDS_ROUTER_HOST_PORTS_H
#define KAR_INTENT_KINDS_ROUTER_HOST_PORTS_H

#include "intent/kinds/router_exit.h"

/* Routers that forward a range of the hosts' ports are indexed by this key (mentions_each_ip). */
#define HOST_RANGES_KEY "#ranges"

/* Finds forwards by protocol, IP family and port. The cost is independent of the width of ranges.
 * Add all, sort, and then search; `v` is the caller's to free. */
struct host_port_index {
    struct host_port_entry *v;
    size_t n, cap;
};
void host_port_index_add(
    struct host_port_index *x, const struct router_forward *f, const void *item);
void host_port_index_sort(struct host_port_index *x);
/* The item of a forward that has one of the outside ports of `f`; NULL: none. */
const void *host_port_index_find(const struct host_port_index *x, const struct router_forward *f);

/* Also true for a switch with forwards, which the functions below treat like such a router. */
bool router_forwards_host_ports(const struct object *router);
/* for (struct host_port_cursor i = {0}; (o = host_port_users_each(in, &i));): all of those. */
struct host_port_cursor {
    size_t kind, at;
};
const struct object *host_port_users_each(const struct intent *in, struct host_port_cursor *c);
/* Whether a node may become the exit of both. */
bool routers_share_host(const struct intent *in, const struct object *a, const struct object *b);
/* A router that forwards this UDP port of its hosts; NULL: none. */
const struct object *router_forwarding_udp(const struct intent *in, uint16_t port);

#endif
