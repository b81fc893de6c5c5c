/* confirm.h: changes with a rollback timer: request, confirmation, extension and rollback
 * (docs/adr/0026). agent/cluster/confirmation.h has their states. */
#ifndef KAR_AGENT_CHANGES_CONFIRM_H
#define KAR_AGENT_CHANGES_CONFIRM_H

#include "agent/draft/draft.h"

enum {
    CONFIRM_TURN_MS = 1000,    /* for a step to reach the nodes whose turn comes later */
    CONFIRM_LISTEN_MS = 60000, /* at most, after a start: links and spanning tree come up */
    CONFIRM_LISTEN_MS_MIN = 3000,
    CONFIRM_RETRY_MS = 5000,
    CONFIRM_STANDBY_MS = 3000, /* after the last turn, before any other node steps in */
};

/* The API handler. */
struct agent_task *agent_confirm(
    void *ctx, const struct agent_confirm_ask *ask, const struct agent_sink *sink);

#endif
