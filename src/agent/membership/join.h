/* join.h: joins this node to a cluster. */
#ifndef KAR_AGENT_MEMBERSHIP_JOIN_H
#define KAR_AGENT_MEMBERSHIP_JOIN_H

#include "api/agent.h"
#include "gossip/session/join.h"

struct agent;
struct gossip_event;
struct identity;
struct deferred_reply;

enum {
    JOIN_CATCH_UP_MS = 20000, /* a join is answered when what the cluster knows is here, or when
                                 nothing has come for so long */
    JOIN_REPORT_MS = 1000,
};

/* The API's functions. */
struct agent_task *agent_join(
    void *ctx, const char *token, const char *name, bool dry, const struct agent_sink *sink);
/* The same under the host's name and with a given identity. A caller that repeats a join with one
 * identity gets its admission even if the first answer was lost. */
void agent_join_as(
    struct agent *a, const char *token, const struct identity *as, const struct agent_sink *sink);

/* A datagram while joining. false: none of this is under way. */
bool agent_join_event(struct agent *a, const struct gossip_event *ev);

#endif
