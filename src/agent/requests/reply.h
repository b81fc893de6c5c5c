/* reply.h: deferred replies to requests that are not changes: tokens, RPCs, joining and leaving. */
#ifndef KAR_AGENT_REQUESTS_REPLY_H
#define KAR_AGENT_REQUESTS_REPLY_H

#include "agent/state.h"

/* Registers a reply, which fails if the agent stops or leaves its cluster. */
struct deferred_reply *deferred_reply_new(struct agent *a, const struct agent_sink *sink);
struct agent_task *deferred_reply_task(struct deferred_reply *e);
struct agent *deferred_reply_agent(const struct deferred_reply *e);
/* Takes ownership of the event. */
void deferred_reply_event(struct deferred_reply *e, struct value *event);
/* The node that the request concerns, for messages. */
void deferred_reply_named(struct deferred_reply *e, const char *name);
const char *deferred_reply_name(const struct deferred_reply *e);
/* Both send the reply and free it. deferred_reply_done takes ownership of the result. */
void deferred_reply_done(struct deferred_reply *e, struct value *result);
void deferred_reply_fail(struct deferred_reply *e, const struct err *err);
/* Commits the batch, then replies with `result` (consumed) or with the store's error. `then` (may
 * be NULL) is called before a successful reply. */
void deferred_reply_commit(struct deferred_reply *e, struct store_batch *b, struct value *result,
    void (*then)(struct agent *a, void *ctx), void *ctx);
/* The caller's own commit will complete the reply, so stopping or leaving does not fail it. */
void deferred_reply_is_committed(struct deferred_reply *e);

void deferred_reply_forget(struct deferred_reply *e);
/* Fails a request at once, without a deferred reply. Returns NULL. */
struct agent_task *sink_fail(const struct agent_sink *sink, const struct err *e);
/* The `event` of a sink that ignores events. */
bool sink_skips(void *ctx, struct value *event);
/* For a request whose outcome does not matter. */
extern const struct agent_sink sink_discards;
/* The error of a commit that failed with `result` < 0; e: the store's error, or NULL. */
void store_failed(int result, const struct err *e, struct err *ret);
/* The error for a request that a component's `stop` interrupts. */
void agent_interrupted(const struct agent *a, struct err *ret);

#endif
