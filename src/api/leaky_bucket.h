/* leaky_bucket.h: a rate limit, as the generic cell rate algorithm. Pure. */
#ifndef KAR_API_LEAKY_BUCKET_H
#define KAR_API_LEAKY_BUCKET_H

#include <stdint.h>

/* All are times in one unit. Adds `cost` to a bucket that has drained at *empty_at, and returns 0.
 * If that would exceed its capacity, it adds nothing and returns the time to wait. */
static inline int64_t leaky_bucket_add(
    int64_t *empty_at, int64_t now, int64_t cost, int64_t capacity)
{
    if (*empty_at < now)
        *empty_at = now;
    if (*empty_at > now + capacity) /* the clock was set back */
        *empty_at = now + capacity;
    int64_t excess = *empty_at + cost - (now + capacity);
    if (excess > 0)
        return excess;
    *empty_at += cost;
    return 0;
}

#endif
