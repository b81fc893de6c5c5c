/* clock.h: detects skew between this node's wall clock and those of the other nodes. */
#ifndef KAR_AGENT_DRAFT_CLOCK_H
#define KAR_AGENT_DRAFT_CLOCK_H

#include <stdbool.h>
#include <stddef.h>

#include "base/err.h"
#include "base/time.h"

struct agent;
struct change;
struct checks;

enum {
    CLOCK_OFF_MS = 5000,           /* a larger skew is reported, and requires --force */
    CLOCK_FOLLOW_MS = 24 * 3600000 /* the hybrid clock follows timestamps up to this far ahead */
};

/* The median of n values, in any order, n > 0; of the two in the middle the one nearer to zero,
 * zero if they lie on both sides of it. */
time_ms clock_median(const time_ms *v, size_t n);
/* Checks that this node's clock is accurate enough to make changes. Errors: ERR_CLOCK. */
int agent_clock_gate(const struct agent *a, bool force, struct err *e);
/* Advances the hybrid clock past an accepted change, unless its timestamp is far ahead of all
 * clocks. Otherwise one faulty clock would determine the timestamps of all later changes. */
void agent_clock_follow(struct agent *a, const struct change *c);
/* Doctor checks: the local clock, and other clocks that differ from the majority. */
void agent_clock_checks(const struct agent *a, struct checks *l);

#endif
