/* drain.h: starts and ends the maintenance of a node (agent/cluster/maintenance.h). */
#ifndef KAR_AGENT_MEMBERSHIP_DRAIN_H
#define KAR_AGENT_MEMBERSHIP_DRAIN_H

#include "api/agent.h"

/* The API's functions. */
struct agent_task *agent_node_drain(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);
struct agent_task *agent_node_undrain(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);

#endif
