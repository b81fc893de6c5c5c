/* reachability.h: the agent's pings, each with one callback. Also pings the remote endpoints of the
 * tunnels that a change creates, which is the asynchronous part of validation. */
#ifndef KAR_AGENT_PROBE_REACHABILITY_H
#define KAR_AGENT_PROBE_REACHABILITY_H

#include "agent/probe/echo.h"
#include "base/err.h"

struct agent;
struct intent;
struct netstate;
struct op;

typedef void (*echo_heard_fn)(void *ctx, const struct echo_answer *answer);

/* `heard` is called once, later. Returns the ping's number; 0: pings are unavailable, or too many
 * are in flight. */
uint64_t echo_begin(struct agent *a, const struct echo_ask *ask, echo_heard_fn heard, void *ctx);
/* The same for a health check. These have a limit of their own. */
uint64_t service_check_begin(
    struct agent *a, const struct service_check *c, echo_heard_fn heard, void *ctx);
/* How many more can begin now. */
size_t service_checks_available(const struct agent *a);
/* Binds the ping to an interface, except to a loopback or dummy, which any interface reaches. */
void echo_through(const struct netstate *s, const char *link, struct echo_ask *ret);
/* Cancels a ping; `heard` is not called. 0 is ignored. */
void echo_forget(struct agent *a, uint64_t number);

/* Concurrent pings to all remote endpoints of one change. */
struct far_check;

/* Adds each endpoint that is certainly unreachable to `errs`, or with `force` to `warnings`; both
 * must outlive the check. An unanswered ping counts only if the next hop is silent too, or if NAT
 * explains it. Otherwise the tunnel's keepalives decide later. `done` is called once, later. NULL:
 * there is nothing to ping, and `done` is not called. at = "/docs/N", where N is the index of the
 * operation. */
struct far_check *far_check_start(struct agent *a, const struct intent *after, const struct op *ops,
    size_t ops_n, const struct netstate *actual, bool force, struct errs *errs,
    struct errs *warnings, void (*done)(void *ctx), void *ctx);
/* Cancels the check; `done` is not called. */
void far_check_forget(struct far_check *c);

#endif
