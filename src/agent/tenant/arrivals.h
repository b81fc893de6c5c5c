/* arrivals.h: the ports whose guests have just arrived on this node.
 *
 * Conntrack here has not seen their connections begin, so for ten minutes their firewalls admit TCP
 * segments from the middle of a connection. */
#ifndef KAR_AGENT_TENANT_ARRIVALS_H
#define KAR_AGENT_TENANT_ARRIVALS_H

#include "agent/state.h"
#include "netcfg/state/netstate.h"

/* The guest of a port on several nodes has begun to wait or to run here. */
void arrivals_note(struct agent *a, const struct object *port);

#endif
