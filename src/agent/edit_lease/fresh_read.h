/* fresh_read.h: delays a request until this node has a given change, or all acknowledged ones. */
#ifndef KAR_AGENT_EDIT_LEASE_FRESH_READ_H
#define KAR_AGENT_EDIT_LEASE_FRESH_READ_H

#include "agent/state.h"

/* API handler. `change` is a full ID or NULL. The result is {unasked?}. */
struct agent_task *agent_catch_up(
    void *ctx, bool current, const char *change, const struct agent_sink *sink);

#endif
