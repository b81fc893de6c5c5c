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
    /* Serves what waits for it; fd >= 0: and what comes, until fd is readable. It must not lead to
     * long work itself. */
    void (*serve)(void *ctx, int fd);
};

/* For the calling thread; copied. NULL: others are not served any more. */
void yield_serve_by(const struct yield_server *b);

void yield(void);
void yield_until_readable(int fd);

/* Between the two nobody is served: what is not whole meanwhile must not be seen. They nest. */
void yield_forbid(void);
void yield_allow(void);
/* Whether the caller runs inside a yield of other work. */
bool yield_is_serving(void);

#endif
