/* ping.h: the pings that users ask for. */
#ifndef KAR_AGENT_QUERY_PING_H
#define KAR_AGENT_QUERY_PING_H

#include "agent/probe/echo.h"
#include "agent/state.h"

/* Together a quarter of ECHO_ASKED_MAX: the rest is kept for health checks. */
enum { PINGS_MAX = 8, PING_UNANSWERED_MAX = 8 };

/* The method `ping`. */
struct agent_task *agent_ping(
    void *ctx, const struct agent_ping_ask *ask, const struct agent_sink *sink);

void ping_forget(struct agent *a, struct ping *p);

/* ping_path.c: interface, source and destination of a request, in the kernel `s`.
 * Errors: ERR_NOT_FOUND, ERR_FIELD_TYPE, ERR_FIELD_MISSING. */
int ping_path(const struct agent *a, const struct netstate *s, const struct agent_ping_ask *ask,
    struct echo_ask *ret, struct err *e);

#endif
