/* turns.h: a FIFO queue of requests that wait for the agent.
 *
 * The event loop also runs in the middle of the agent's work (base/yield.h), so a transport never
 * executes a request in a callback. It queues the request here. */
#ifndef KAR_API_TURNS_H
#define KAR_API_TURNS_H

#include <stdbool.h>
#include <stdint.h>

struct turn {
    void (*run)(void *ctx);
    void *ctx;
    uint64_t number; /* 0: not queued */
    bool quick;
    struct turn *next;
};

struct turns { /* zeroed: empty */
    struct turn *first;
    uint64_t last_number;
};

/* Queues t, whose run and ctx are set. quick: see api_line_is_quick. */
void turns_add(struct turns *q, struct turn *t, bool quick);
void turns_remove(struct turns *q, struct turn *t); /* if it is queued */
/* Between two pieces of the agent's work: runs the oldest request. false: there is none. */
bool turns_run_one(struct turns *q);
/* In the middle of that work: runs the quick requests that are queued now. */
void turns_run_quick(struct turns *q);

#endif
