/* why.h: traces the path to an address, object or guest through the cluster, and finds where it
 * breaks. */
#ifndef KAR_AGENT_QUERY_WHY_H
#define KAR_AGENT_QUERY_WHY_H

#include "agent/state.h"

struct agent_task *agent_why(
    void *ctx, const struct agent_why_ask *ask, const struct agent_sink *sink);

#endif
