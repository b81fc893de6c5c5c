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
    CLOCK_OFF_MS = 5000,           /* more than this is said, and asks for --force */
    CLOCK_FOLLOW_MS = 24 * 3600000 /* stamps of others are followed up to so far ahead */
};

/* The median of n values, in any order, n > 0; of the two in the middle the one nearer to zero,
 * zero if they lie on both sides of it. */
time_ms clock_median(const time_ms *v, size_t n);
/* Whether this node may make changes by its clock. Errors: ERR_CLOCK. */
int agent_clock_gate(const struct agent *a, bool force, struct err *e);
/* A change was accepted: ours are stamped later from now on, unless its own stamp is far ahead of
 * all clocks. One member whose clock errs would set those of all changes to come. */
void agent_clock_follow(struct agent *a, const struct change *c);
/* The doctor's: our clock, and those of others which are off most of them. */
void agent_clock_checks(const struct agent *a, struct checks *l);

#endif
