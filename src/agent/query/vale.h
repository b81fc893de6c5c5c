/* vale.h: the fast switches of all nodes: labels, totals, rates and MAC tables. */
#ifndef KAR_AGENT_QUERY_VALE_H
#define KAR_AGENT_QUERY_VALE_H

#include "agent/state.h"

struct agent_task *agent_vale_survey(
    void *ctx, const struct agent_vale_ask *ask, const struct agent_sink *sink);

#endif
