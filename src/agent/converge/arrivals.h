/* arrivals.h: the ports whose guests have just arrived on this node.
 *
 * Conntrack here has not seen their connections begin, so for ten minutes their firewalls admit TCP
 * segments from the middle of a connection. */
#ifndef KAR_AGENT_CONVERGE_ARRIVALS_H
#define KAR_AGENT_CONVERGE_ARRIVALS_H

#include "agent/state.h"
#include "netcfg/state/netstate.h"

void arrivals_make(struct agent *a);
bool arrivals_work(struct agent *a);
time_ms arrivals_deadline(const struct agent *a);
void arrivals_done(struct agent *a);

/* The guest of a port on several nodes has begun to wait or to run here. */
void arrivals_note(struct agent *a, const struct object *port);
/* The first call takes over the arrivals that an earlier kard has left in the kernel. */
void arrivals_restore(struct agent *a, const struct netstate *actual);
/* `arrived_until` of struct render_host; ctx is the agent. */
uint32_t arrivals_until(void *ctx, const struct object *port);

#endif
