/* http_throttle.c: a leaky bucket for each hash of a client's address. */
#include "api/http/http_throttle.h"

#include "api/leaky_bucket.h"
#include "base/map.h"

unsigned http_throttle_fail(struct http_throttle *t, uint64_t client, time_ms wall)
{
    const time_ms capacity = (time_ms)HTTP_THROTTLE_BURST * HTTP_THROTTLE_INTERVAL_MS;
    time_ms *empty_at = &t->empty_at[map_hash(0, &client, sizeof(client)) % HTTP_THROTTLE_BUCKETS];
    time_ms wait = leaky_bucket_add(empty_at, wall, HTTP_THROTTLE_INTERVAL_MS, capacity);
    return (unsigned)((wait + 999) / 1000);
}
