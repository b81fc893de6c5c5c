/* connections.h: makes tracked connections follow the configuration (netcfg/conntrack/sweep.h). */
#ifndef KAR_AGENT_TENANT_CONNECTIONS_H
#define KAR_AGENT_TENANT_CONNECTIONS_H

#include "agent/state.h"
#include "netcfg/conntrack/sweep.h"

/* Whether open connections have yet to follow a change. INPUT_IDLE is sent when they have. */
bool connections_are_outdated(const struct agent *a);
/* Postpones sweeps until each call with true has been followed by one with false. */
void connections_hold(struct agent *a, bool held);
/* The guest of a port that spans nodes has stopped running on this node. */
void connections_note_departure(struct agent *a, const object_id *port);
/* It is about to run here, or has begun to. */
void connections_note_arrival(struct agent *a, const struct object *port);
/* See sweep_note_rerouting. */
void connections_note_rerouting(struct agent *a, uint16_t zone, const struct rerouted_prefixes *l);

#endif
