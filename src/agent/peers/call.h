/* call.h: RPC: calls an API method on another node, for a local client or the agent. */
#ifndef KAR_AGENT_PEERS_CALL_H
#define KAR_AGENT_PEERS_CALL_H

#include "api/agent.h"
#include "base/buf.h"
#include "base/id.h"

struct agent;
struct cluster_member;

/* Concurrent requests of this node's users. The rest of CALL_ASKED_MAX is reserved for changes,
 * which also need RPCs. */
enum { CALLS_USERS_MAX = 512, CALLS_USERS_NODE_MAX = 64 /* of them, to one node */ };

/* For the API: whether `node` is another node of the cluster, and an RPC to it for a user. */
bool agent_is_elsewhere(void *ctx, const char *node, bool reached, enum feature_level level);
struct agent_task *agent_ask_for_user(void *ctx, const char *node, const char *method,
    const struct value *params, const struct agent_sink *sink);
/* An RPC for the agent itself. The request is repeated while the other node has too many. */
struct agent_task *agent_ask(struct agent *a, const char *node, const char *method,
    const struct value *params, const struct agent_sink *sink);
/* Whether a response can be expected from the member, which may be NULL. */
bool agent_may_ask(const struct agent *a, const struct cluster_member *m);
/* The error for a node that does not respond, with when it was last seen. code: 0, or the RPC's. */
void agent_call_unanswered(const struct agent *a, const char *node, int code, struct err *e);

/* GA_CALLED, GA_ANSWERED. */
void agent_call_serve(
    struct agent *a, const node_id *from, uint64_t number, const struct buf *question);
void agent_call_answered(struct agent *a, uint64_t number, int code, const struct buf *answer);

#endif
