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

/* `heard` is called once, later. Returns the question's number; 0: nobody can be asked now, or too
 * many are. */
uint64_t echo_begin(struct agent *a, const struct echo_ask *ask, echo_heard_fn heard, void *ctx);
/* Out of an interface and in by it; an address of the loopback is reached by any. */
void echo_through(const struct netstate *s, const char *link, struct echo_ask *ret);
/* Nobody waits any more; `heard` is not called. 0 is none. */
void echo_forget(struct agent *a, uint64_t number);

/* All the far ends of one change, asked together. */
struct far_check;

/* Asks them, each silent one is added to `errs`, with `force` to `warnings`: both the caller's
 * until the end. `done` is called once, later. NULL: nobody is to be asked, done is not called. at
 * = "/docs/N", N the number of the operation. */
struct far_check *far_check_start(struct agent *a, const struct intent *after, const struct op *ops,
    size_t ops_n, const struct netstate *actual, bool force, struct errs *errs,
    struct errs *warnings, void (*done)(void *ctx), void *ctx);
/* Nobody waits any more; done is not called. */
void far_check_forget(struct far_check *c);

#endif
