/* balancer_buckets.c: rendezvous hashing with bounded loads.
 *
 * Adjacent buckets form one of 64 groups, which rank the targets. The kernel scales its hash to the
 * number of buckets, so a client stays in its group when that number changes. */
#include "netcfg/kinds/balancer_buckets.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"

enum { GROUPS = 64, SHARE_MIN = 8, UNASSIGNED = UINT8_MAX };

struct pairing {
    uint64_t weight;
    uint8_t group, target;
};

struct assignment {
    const struct bucket_target *targets;
    struct pairing *pairs; /* by descending weight */
    size_t pairs_n, buckets;
    size_t load[BALANCER_TARGETS_MAX];
    uint8_t *target_of;
};

static int pairing_cmp(const void *x, const void *y)
{
    const struct pairing *a = x, *b = y;
    if (a->weight != b->weight)
        return a->weight > b->weight ? -1 : 1;
    return a->target - b->target;
}

static void fill_up_to(struct assignment *a, size_t limit, bool used_only)
{
    size_t width = a->buckets / GROUPS;
    for (const struct pairing *p = a->pairs; p < ARRAY_END(a->pairs, a->pairs_n); p++) {
        if (used_only && !a->targets[p->target].is_used)
            continue;
        uint8_t *group = a->target_of + p->group * width;
        for (size_t i = 0; i < width && a->load[p->target] < limit; i++) {
            if (group[i] != UNASSIGNED)
                continue;
            group[i] = p->target;
            a->load[p->target]++;
        }
    }
}

/* Every target gets its share before any gets one of the remaining buckets. */
static void distribute(struct assignment *a, size_t targets, bool used_only)
{
    fill_up_to(a, a->buckets / targets, used_only);
    fill_up_to(a, a->buckets / targets + 1, used_only);
}

size_t balancer_assign_buckets(
    const struct bucket_target *targets, size_t n, uint8_t ret[BALANCER_BUCKETS_MAX])
{
    struct assignment a = {targets, .buckets = GROUPS, .target_of = ret};
    size_t used = 0;
    for (size_t i = 0; i < n; i++)
        used += targets[i].is_used;
    if (used == 0)
        return 0;
    while (a.buckets < n * SHARE_MIN)
        a.buckets *= 4;
    a.pairs = mem_alloc(n * GROUPS * sizeof(*a.pairs));
    for (size_t i = 0; i < n; i++)
        for (unsigned k = 0; k < GROUPS; k++) {
            const uint8_t group = (uint8_t)k;
            a.pairs[a.pairs_n++] = (struct pairing){
                map_hash(targets[i].key, &group, 1), group, (uint8_t)i};
        }
    qsort(a.pairs, a.pairs_n, sizeof(*a.pairs), pairing_cmp);
    memset(ret, UNASSIGNED, a.buckets);
    distribute(&a, n, false);
    for (size_t i = 0; i < a.buckets; i++)
        if (!targets[ret[i]].is_used)
            ret[i] = UNASSIGNED;
    distribute(&a, used, true);
    free(a.pairs);
    return a.buckets;
}
