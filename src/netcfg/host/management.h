/* management.h: the interface through which a host is administered, and what it stands on.
 *
 * A node object names one interface; the address may stand higher: the address of a NIC that
 * becomes the uplink of a switch moves to the switch, which then is the management interface. So
 * ask where the address stands, not what the name is. Pure over a dump of the kernel. */
#ifndef KAR_NETCFG_MANAGEMENT_H
#define KAR_NETCFG_MANAGEMENT_H

#include "netcfg/state/netstate.h"

/* What takes the frames of the interface of this name: itself, or the bridge or bond that it is a
 * port of. NULL: there is no such interface. */
const struct netlink *management_link(const struct netstate *s, const char *named);

/* Whether `ifname` is that interface, or one below it that its frames pass through. */
bool management_uses(const struct netstate *s, const char *named, const char *ifname);

/* The name to remember for an interface that was found by its address: where kar's own switch has
 * the address, that of its uplink, which remains when the switch goes. */
const char *management_name(const struct netstate *s, const char *found);

#endif
