/* leave.h: leaves the cluster at the user's request. */
#ifndef KAR_AGENT_MEMBERSHIP_LEAVE_H
#define KAR_AGENT_MEMBERSHIP_LEAVE_H

#include "api/agent.h"

struct agent;

enum {
    LEAVE_TELL_MS = 3000,        /* the wait for a member to acknowledge the removal */
    LEAVE_TELL_ALIVE_MS = 15000, /* the same while a member is alive */
    LEAVE_REPLICATE_MS = 5000,   /* and before that, for replication and the lockout check */
    LEAVE_LOOK_MS = 50,          /* the polling interval of these waits */
};

/* The API's function. */
struct agent_task *agent_leave(
    void *ctx, const struct agent_node_ask *ask, const struct agent_sink *sink);
/* While join.leaving or join.asked. */
bool agent_leave_work(struct agent *a);
void agent_leave_done(struct agent *a);

#endif
