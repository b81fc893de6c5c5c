/* budget.c: see base/budget.h. */
#include "base/budget.h"

bool budget_take(struct budget *b, size_t n, unsigned per_s, unsigned burst, time_ms now)
{
    uint64_t passed = now > b->at ? (uint64_t)(now - b->at) : 0;
    b->spent_milli = passed > b->spent_milli / per_s ? 0 : b->spent_milli - passed * per_s;
    b->at = now;
    if (b->spent_milli + (uint64_t)n * 1000 > (uint64_t)burst * 1000)
        return false;
    b->spent_milli += (uint64_t)n * 1000;
    return true;
}

bool budget_borrow(struct budget *b, size_t n, unsigned per_s, unsigned burst, time_ms now)
{
    size_t owed = n > burst / 2 ? n - burst / 2 : 0;
    if (!budget_take(b, n - owed, per_s, burst, now))
        return false;
    b->spent_milli += (uint64_t)owed * 1000;
    return true;
}
