/* bucket.h: rate limits: one token bucket per address, in a bounded table.
 *
 * Addresses of one owner share a bucket (ip_same_owner). Only verified addresses may be entered,
 * because a spoofed one would use up its owner's tokens. */
#ifndef KAR_GOSSIP_BUCKET_H
#define KAR_GOSSIP_BUCKET_H

#include <stdbool.h>

#include "base/addr.h"
#include "base/budget.h"
#include "base/map.h"
#include "base/time.h"

enum { BUCKETS_MAX = 1024 }; /* the least recently used gives way */

struct buckets {
    struct map of; /* address → struct budget * */
    unsigned per_s, burst;
};

void buckets_done(struct buckets *b);
/* Takes one token. false: there is none. */
bool buckets_take(struct buckets *b, const struct ip *from, time_ms now);

/* Events of this second and the one before, whoever caused them. */
struct rate {
    time_ms second;
    unsigned n, before;
};
/* Counts one; how many there were in the last one to two seconds, this one among them. */
unsigned rate_count(struct rate *r, time_ms now);

#endif
