/* container.h: the container's side of a port: an interface in its network namespace. */
#ifndef KAR_CNI_CONTAINER_H
#define KAR_CNI_CONTAINER_H

#include "cni/guest.h"

struct container {
    int netns, host; /* descriptors of its namespace and of ours */
    const char *ifname;
};

/* Call container_close in any case. Errors: ERR_NOT_FOUND, ERR_USAGE (it is not a container's
 * network namespace), ERR_DENIED. */
int container_open(const char *netns, const char *ifname, struct container *ret, struct err *e);
void container_close(struct container *c);

/* false: it has no such interface. */
bool container_mac(const struct container *c, struct mac *ret);
/* Moves an interface of the host in. Errors, also of the following: ERR_KERNEL. */
int container_take(const struct container *c, const char *peer, struct err *e);
/* May be repeated. Sets g->routes, and drops an IPv6 address if the interface has no IPv6. Further
 * errors: those of routing_plan. */
int container_configure(const struct container *c, const struct route_options *options,
    const struct router_networks *networks, struct guest *g, struct err *e);
int container_check(const struct container *c, const struct guest *g, struct err *e);

#endif
