/* pause.h: pauses and resumes a node. */
#ifndef KAR_AGENT_MEMBERSHIP_PAUSE_H
#define KAR_AGENT_MEMBERSHIP_PAUSE_H

#include "api/agent.h"

enum {
    PAUSE_S = 3600,
    PAUSE_S_MAX = 7 * 86400, /* forgotten for longer, a node is no longer what it is asked to be */
};

/* The API's functions. */
struct agent_task *agent_node_pause(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);
struct agent_task *agent_node_resume(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);

#endif
