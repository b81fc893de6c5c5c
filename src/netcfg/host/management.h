/* management.h: the interface through which a host is administered, and the interfaces below it.
 *
 * It is derived from the kernel each time, because addresses move: to the switch or bond above
 * the interface that the node object refers to, or to another interface. Pure. */
#ifndef KAR_NETCFG_MANAGEMENT_H
#define KAR_NETCFG_MANAGEMENT_H

#include "netcfg/state/netstate.h"

struct intent;

/* The node object's field `management`, with a role resolved. NULL: it is unset. */
const char *management_field(const struct intent *in, const char *node);

/* The `named` argument for the functions below. It is the field while that interface, or the switch
 * or bond above it, has an address. Otherwise it leads to the interface that has one of the node's
 * cluster addresses, else the default route, else the host's only address; failing these it is the
 * field, or NULL. */
const char *management_now(const struct intent *in, const char *node, const struct netstate *s);

/* What takes the frames of the interface of this name: itself, or the bridge or bond that it is a
 * port of. NULL: there is no such interface. */
const struct netif *management_link(const struct netstate *s, const char *named);

/* Whether `ifname` is that interface, or one below it that its frames pass through. */
bool management_uses(const struct netstate *s, const char *named, const char *ifname);

/* The name to remember for an interface that was found by its address: where kar's own switch has
 * the address, that of its uplink, which remains when the switch goes. */
const char *management_name(const struct netstate *s, const char *found);

#endif
