/* port_drops.h: the frames that the guard, storm control and rate limit of a port have dropped. */
#ifndef KAR_AGENT_QUERY_PORT_DROPS_H
#define KAR_AGENT_QUERY_PORT_DROPS_H

#include "agent/state.h"
#include "netcfg/state/netstate.h"

typedef void (*port_drops_fn)(void *ctx, const char *port, const char *reason, uint64_t packets);

/* The counters of guard and storm control: of one port, or with NULL of all. */
void port_drops_each(const struct agent *a, const char *port, port_drops_fn visit, void *ctx);
/* The member `drops` of a port's live state, which also has the rate limit's; NULL: it has none. */
struct value *port_drops_value(const struct agent *a, const struct netstate *s, const char *port);

#endif
