/* http_throttle.c: leaky buckets, as the generic cell rate algorithm. */
#include "api/http_throttle.h"

#include "base/map.h"

unsigned http_throttle_fail(struct http_throttle *t, uint64_t client, time_ms wall)
{
    const time_ms capacity = (time_ms)HTTP_THROTTLE_BURST * HTTP_THROTTLE_INTERVAL_MS;
    time_ms *empty_at = &t->empty_at[map_hash(0, &client, sizeof(client)) % HTTP_THROTTLE_BUCKETS];
    if (*empty_at < wall)
        *empty_at = wall;
    if (*empty_at > wall + capacity) /* the clock was set back */
        *empty_at = wall + capacity;
    time_ms excess = *empty_at + HTTP_THROTTLE_INTERVAL_MS - (wall + capacity);
    if (excess > 0)
        return (unsigned)((excess + 999) / 1000);
    *empty_at += HTTP_THROTTLE_INTERVAL_MS;
    return 0;
}
