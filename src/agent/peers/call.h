/* call.h: RPC: calls an API method on another node for a local client. */
#ifndef KAR_AGENT_PEERS_CALL_H
#define KAR_AGENT_PEERS_CALL_H

#include "api/agent.h"
#include "base/buf.h"
#include "base/id.h"

struct agent;
struct cluster_member;

/* Questions that users of this node have open: the rest of CALL_ASKED_MAX is kept for changes,
 * which must ask, too. */
enum { CALLS_USERS_MAX = 512, CALLS_USERS_NODE_MAX = 64 /* of them, to one node */ };

/* The API's functions: whether a node is another one of the cluster, and a method asked there for a
 * user. */
bool agent_is_elsewhere(void *ctx, const char *node, bool reached, enum feature_level level);
struct agent_task *agent_ask_for_user(void *ctx, const char *node, const char *method,
    const struct value *params, const struct agent_sink *sink);
/* The same for the agent itself. The request is repeated while the other node has too many. */
struct agent_task *agent_ask(struct agent *a, const char *node, const char *method,
    const struct value *params, const struct agent_sink *sink);
/* Whether a response can be expected from the member, which may be NULL. */
bool agent_may_ask(const struct agent *a, const struct cluster_member *m);
/* Why a node does not answer: since when nothing is heard of it. code: 0, or the call's. */
void agent_call_unanswered(const struct agent *a, const char *node, int code, struct err *e);

/* GA_CALLED, GA_ANSWERED. */
void agent_call_serve(
    struct agent *a, const node_id *from, uint64_t number, const struct buf *question);
void agent_call_answered(struct agent *a, uint64_t number, int code, const struct buf *answer);

#endif
