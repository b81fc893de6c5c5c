/* budget.h: a token bucket. */
#ifndef KAR_BASE_BUDGET_H
#define KAR_BASE_BUDGET_H

#include <stdbool.h>
#include <stddef.h>

#include "base/time.h"

/* One token bucket; zeroed, it is full. */
struct budget {
    time_ms at;
    uint64_t spent_milli; /* thousandths of a token, at that time */
};
/* Takes n tokens. false: there are not so many, and none is taken. */
bool budget_take(struct budget *b, size_t n, unsigned per_s, unsigned burst, time_ms now);
/* The same for an n that may exceed the burst: half a burst suffices, and the rest is owed. */
bool budget_borrow(struct budget *b, size_t n, unsigned per_s, unsigned burst, time_ms now);

#endif
