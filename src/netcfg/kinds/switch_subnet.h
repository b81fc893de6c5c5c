/* switch_subnet.h: whether the subnet of a switch conflicts with the host's networks. */
#ifndef KAR_NETCFG_KINDS_SWITCH_SUBNET_H
#define KAR_NETCFG_KINDS_SWITCH_SUBNET_H

#include "intent/intent.h"
#include "netcfg/state/netstate.h"

/* Whether a subnet of the switch overlaps the network of another interface. `only_new`: a subnet
 * that the switch does not have in the kernel yet. */
bool switch_subnet_overlaps(const struct netstate *s, const struct object *o, const char *node,
    bool only_new, struct err *e);

#endif
