/* yield.h: cooperative yielding, so that long computations do not block the event loop.
 *
 * The owner of an event loop registers a function that serves it (yield_serve_by). Long
 * computations call yield() often, at points where all shared state is consistent, and
 * yield_until_readable() to wait for a descriptor. On a thread without such a function, yield()
 * does nothing and yield_until_readable() only waits. */
#ifndef KAR_BASE_YIELD_H
#define KAR_BASE_YIELD_H

#include <stdbool.h>

struct yield_server {
    void *ctx;
    /* Serves pending events; with fd >= 0 also new ones, until fd is readable. It must not start
     * long work itself. */
    void (*serve)(void *ctx, int fd);
};

/* Sets the calling thread's server, which is copied. NULL removes it. */
void yield_serve_by(const struct yield_server *b);

void yield(void);
void yield_until_readable(int fd);

/* Yielding is disabled between these calls, to hide inconsistent state. They nest. */
void yield_forbid(void);
void yield_allow(void);
/* Whether the caller runs inside a yield of other work. */
bool yield_is_serving(void);

#endif
