/* replace.h: replaces a lost node with a new host, which takes over its name and all references
 * to it. */
#ifndef KAR_AGENT_MEMBERSHIP_REPLACE_H
#define KAR_AGENT_MEMBERSHIP_REPLACE_H

#include "agent/state.h"

/* After a start it takes a moment to know who is there. */
enum { REPLACE_KNOWN_MS = 10000 };

/* The API's function: `name` is replaced by `to`, or by this node. */
struct agent_task *agent_node_replace(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);

#endif
