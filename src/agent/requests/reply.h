/* reply.h: deferred replies to requests that are not changes: tokens, RPCs, joining and leaving. */
#ifndef KAR_AGENT_REQUESTS_REPLY_H
#define KAR_AGENT_REQUESTS_REPLY_H

#include "agent/state.h"

/* Registers it with the agent, which answers for it when it stops. */
struct deferred_reply *deferred_reply_new(struct agent *a, const struct agent_sink *sink);
struct agent_task *deferred_reply_task(struct deferred_reply *e);
struct agent *deferred_reply_agent(const struct deferred_reply *e);
/* Takes the event over. */
void deferred_reply_event(struct deferred_reply *e, struct value *event);
/* Whom it is about, for messages. */
void deferred_reply_named(struct deferred_reply *e, const char *name);
const char *deferred_reply_name(const struct deferred_reply *e);
/* The end: one answer, then it is freed. deferred_reply_done takes the result over. */
void deferred_reply_done(struct deferred_reply *e, struct value *result);
void deferred_reply_fail(struct deferred_reply *e, const struct err *err);
/* Waits for a batch to be durable, then ends with `result` (taken over), or with the store's error.
 * `then` (may be NULL) is called before a good end. */
void deferred_reply_commit(struct deferred_reply *e, struct store_batch *b, struct value *result,
    void (*then)(struct agent *a, void *ctx), void *ctx);
/* A commit of the caller's own ends it: it is not ended meanwhile. */
void deferred_reply_is_committed(struct deferred_reply *e);

void deferred_reply_forget(struct deferred_reply *e);
/* For what ends at once with an error, before there is an errand. NULL. */
struct agent_task *sink_fail(const struct agent_sink *sink, const struct err *e);
/* The `event` of a sink that only waits for the end. */
bool sink_skips(void *ctx, struct value *event);
/* For a request whose outcome does not matter. */
extern const struct agent_sink sink_discards;
/* Why a commit that came back with `result` < 0 is not durable; e: what the store says, or NULL. */
void store_failed(int result, const struct err *e, struct err *ret);
/* The error for a client that a component's `stop` turns away. */
void agent_interrupted(const struct agent *a, struct err *ret);

#endif
