/* balancer_buckets.h: assigns the hash buckets of a load balancer to its targets. Pure.
 *
 * The result is the same on every node, and does not depend on the order of the targets. */
#ifndef KAR_NETCFG_KINDS_BALANCER_BUCKETS_H
#define KAR_NETCFG_KINDS_BALANCER_BUCKETS_H

#include "intent/kinds/router_balancer.h"

enum { BALANCER_BUCKETS_MAX = 1024 };

struct bucket_target {
    uint64_t key; /* a hash of its identity */
    bool is_used;
};

/* Writes the index of each bucket's target, and returns the number of buckets: 64, 256 or 1,024, or
 * 0 if none of the n <= BALANCER_TARGETS_MAX targets is used. The shares of the used targets differ
 * by one bucket at most, and each keeps the buckets that it has while all are used. */
size_t balancer_assign_buckets(
    const struct bucket_target *targets, size_t n, uint8_t ret[BALANCER_BUCKETS_MAX]);

#endif
