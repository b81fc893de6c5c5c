/* host_addresses.h: while a router or a switch with NAT exists, each node lists the addresses and
 * subnets of its host in its node object, so that the other nodes can block them for their guests
 * (intent/kinds/router_exit.h). */
#ifndef KAR_AGENT_HOST_HOST_ADDRESSES_H
#define KAR_AGENT_HOST_HOST_ADDRESSES_H

#include "agent/state.h"

/* Whether this node's object has the list or needs it; and whether it still lacks it. */
bool host_addresses_are_used(const struct agent *a);
bool host_addresses_are_missing(const struct agent *a);
/* The same, if this change of the configuration can be the cause. */
bool host_addresses_become_missing(const struct agent *a, const struct delta *d);
bool host_addresses_are_stale(struct agent *a);
/* Sets or removes the lists in the spec of this node's object. */
void host_addresses_publish(struct agent *a, struct value *spec);

#endif
