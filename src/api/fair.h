/* fair.h: which entry of a full table is evicted, so that no owner can push out the others. */
#ifndef KAR_API_FAIR_H
#define KAR_API_FAIR_H

#include <stddef.h>
#include <stdint.h>

/* Given the owners of n entries, oldest first: the oldest entry of the owner that has the most. */
static inline size_t fair_victim(const uint64_t *owners, size_t n)
{
    size_t victim = 0, most = 0;
    for (size_t i = 0; i + most < n; i++) {
        size_t count = 0;
        for (size_t k = i; k < n; k++)
            count += owners[k] == owners[i];
        if (count > most) {
            most = count;
            victim = i;
        }
    }
    return victim;
}

#endif
