/* root_helper.h: the agent's requests to kard-helper(8), served one at a time and in order.
 * kard/helper_uv.c carries them; an agent without it, as in a simulation, has no helper. */
#ifndef KAR_AGENT_HOST_ROOT_HELPER_H
#define KAR_AGENT_HOST_ROOT_HELPER_H

#include "agent/agent.h"

enum { HELPER_QUEUE_MAX = 16 };

/* Either `result` or `e` is NULL. ERR_UNREACHABLE: the helper is unavailable. */
typedef void helper_done_fn(
    struct agent *a, void *ctx, const struct value *result, const struct err *e);

bool helper_is_attached(const struct agent *a);
/* `request` is copied; its values must have been checked, since a space would start another
 * argument. Errors, after which `done` is not called: ERR_UNREACHABLE, ERR_BUSY. */
int helper_ask(
    struct agent *a, const char *request, helper_done_fn *done, void *ctx, struct err *e);
/* The requests with this callback are still carried out, but it is not called. */
void helper_forget(struct agent *a, helper_done_fn *done);

/* The interfaces that are taken over, as the helper last listed them; NULL: none. */
const struct value *helper_taken(const struct agent *a);
/* Whether the helper has reported them since the start. */
bool helper_knows_taken(const struct agent *a);
bool helper_has_taken(const struct agent *a, const char *link);

/* For the transport. */
void helper_attach(struct agent *a);
const char *helper_next(const struct agent *a); /* NULL: the queue is empty */
/* These complete that request, with the helper's line of JSON or with an error. */
void helper_answered(struct agent *a, const char *json, size_t n);
void helper_failed(struct agent *a, const struct err *e);

#endif
