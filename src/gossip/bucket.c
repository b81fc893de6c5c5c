/* bucket.c: token buckets by address, and a count per second. */
#include "gossip/bucket.h"

#include <stdlib.h>

#include "base/mem.h"

void buckets_done(struct buckets *b)
{
    map_done_with(&b->of, free);
}

static void evict(struct buckets *b)
{
    const void *key, *oldest = NULL;
    void *value;
    size_t n, oldest_n = 0;
    time_ms at = TIME_NEVER;
    for (size_t i = 0; map_each(&b->of, &i, &key, &n, &value);) {
        if (((struct budget *)value)->at < at) {
            at = ((struct budget *)value)->at;
            oldest = key;
            oldest_n = n;
        }
    }
    if (oldest)
        free(map_remove(&b->of, oldest, oldest_n));
}

bool buckets_take(struct buckets *b, const struct ip *from, time_ms now)
{
    struct budget *t = map_get(&b->of, from, ip_owner_bytes(from));
    if (!t) {
        if (b->of.n >= BUCKETS_MAX)
            evict(b);
        t = MEM_NEW(struct budget);
        map_set(&b->of, from, ip_owner_bytes(from), t);
    }
    return budget_take(t, 1, b->per_s, b->burst, now);
}

unsigned rate_count(struct rate *r, time_ms now)
{
    time_ms second = now / 1000;
    if (second != r->second) {
        r->before = second == r->second + 1 ? r->n : 0;
        r->n = 0;
        r->second = second;
    }
    return r->before + ++r->n;
}
