/* series.h: the traffic of one interface over the last hour, in about 1.3 KiB. Pure.
 *
 * Five minutes are kept in steps of 10 s and an hour in steps of a minute. Steps begin at multiples
 * of their length. A finished step is a 16-bit float, exact to 0.05 %. */
#ifndef KAR_AGENT_MONITOR_SERIES_H
#define KAR_AGENT_MONITOR_SERIES_H

#include <stdbool.h>
#include <stddef.h>
#include <stdint.h>

#include "base/time.h"

/* Bits and packets are reported per second, errors and drops as counts. */
enum figure { RX_BITS, TX_BITS, RX_PACKETS, TX_PACKETS, ERRORS, DROPS, FIGURES };
enum { FIGURE_UNKNOWN = -1 };
#define FIGURE_MAX (INT64_C(1) << 53) /* a reader of JSON still counts exactly */

enum { SERIES_FINE_STEPS = 30, SERIES_COARSE_STEPS = 60, SERIES_TIERS = 2 };

struct series { /* starts as {0} */
    struct series_step {
        int64_t number;     /* of the running step */
        time_ms covered_ms; /* the part of it that was measured */
        double sums[FIGURES];
    } running[SERIES_TIERS];
    uint16_t finished[SERIES_FINE_STEPS + SERIES_COARSE_STEPS][FIGURES]; /* 0: not measured */
};

/* Records what was counted between two times, 0 <= from < to. Intervals must not go back. */
void series_add(struct series *s, time_ms from, time_ms to, const double counted[FIGURES]);

/* Whether series_add could have produced these bytes by `now`. */
bool series_is_valid(const struct series *s, time_ms now);

/* The step in which a span of history is reported, and how many of them cover it. */
time_ms series_step_ms(time_ms span_ms);
size_t series_steps(time_ms span_ms);
/* Writes series_steps(span_ms) values, oldest first; the last step is the one that runs at `now`.
 */
void series_read(
    const struct series *s, enum figure f, time_ms now, time_ms span_ms, int64_t *ret_values);

/* The figure for what was counted in an interval: a rate or a count, at most FIGURE_MAX. */
int64_t figure_of(enum figure f, double counted, time_ms interval_ms);

#endif
