/* series.c: see monitor/series.h. */
#include "agent/monitor/series.h"

#include <string.h>

static const struct tier {
    time_ms step_ms;
    int64_t first, steps; /* its ring in `finished` */
} tiers[SERIES_TIERS] = {
    {10000, 0, SERIES_FINE_STEPS},
    {60000, SERIES_FINE_STEPS, SERIES_COARSE_STEPS},
};

enum { MANTISSA = 1 << 10 };

static uint16_t compress(int64_t n)
{
    int shift = 0;
    while (n >> shift >= INT64_C(2) * MANTISSA)
        shift++;
    int64_t half = (INT64_C(1) << shift) / 2;
    return (uint16_t)(1 + (int64_t)shift * MANTISSA + ((n + half) >> shift));
}

static int64_t expand(uint16_t code)
{
    if (code == 0)
        return FIGURE_UNKNOWN;
    int n = code - 1, shift = n < 2 * MANTISSA ? 0 : n / MANTISSA - 1;
    return (int64_t)(n - shift * MANTISSA) << shift;
}

int64_t figure_of(enum figure f, double counted, time_ms interval_ms)
{
    if (interval_ms <= 0)
        return FIGURE_UNKNOWN;
    double rounded = (f < ERRORS ? counted * 1000 / (double)interval_ms : counted) + 0.5;
    return rounded < (double)FIGURE_MAX ? (int64_t)rounded : FIGURE_MAX;
}

/* Finishes the running step, and marks the skipped ones as not measured. */
static void advance(struct series *s, const struct tier *t, int64_t number)
{
    struct series_step *step = &s->running[t - tiers];
    for (enum figure f = 0; f < FIGURES && step->covered_ms; f++)
        s->finished[t->first + step->number % t->steps][f] = compress(
            figure_of(f, step->sums[f], step->covered_ms));
    for (int64_t i = number; i > step->number && i > number - t->steps; i--)
        memset(s->finished[t->first + i % t->steps], 0, sizeof(*s->finished));
    *step = (struct series_step){.number = number};
}

/* Traffic is spread evenly over the interval. Errors and drops stay whole, in its last step. */
void series_add(struct series *s, time_ms from, time_ms to, const double counted[FIGURES])
{
    for (const struct tier *t = tiers; t < tiers + SERIES_TIERS; t++) {
        struct series_step *step = &s->running[t - tiers];
        time_ms oldest = to - t->steps * t->step_ms;
        for (time_ms at = from > oldest ? from : oldest, end; at < to; at = end) {
            int64_t number = at / t->step_ms;
            if (number != step->number)
                advance(s, t, number);
            end = (number + 1) * t->step_ms < to ? (number + 1) * t->step_ms : to;
            step->covered_ms += end - at;
            for (enum figure f = 0; f < ERRORS; f++)
                step->sums[f] += counted[f] * (double)(end - at) / (double)(to - from);
        }
        step->sums[ERRORS] += counted[ERRORS];
        step->sums[DROPS] += counted[DROPS];
    }
}

bool series_is_valid(const struct series *s, time_ms now)
{
    const uint16_t code_max = compress(FIGURE_MAX);
    bool ok = true;
    for (size_t i = 0; i < SERIES_TIERS; i++) {
        const struct series_step *step = &s->running[i];
        ok &= step->number >= 0 && step->number <= now / tiers[i].step_ms;
        ok &= step->covered_ms >= 0 && step->covered_ms <= 2 * tiers[i].step_ms;
        for (enum figure f = 0; f < FIGURES; f++)
            ok &= step->sums[f] >= 0; /* false for NaN */
    }
    for (size_t i = 0; i < SERIES_FINE_STEPS + SERIES_COARSE_STEPS; i++)
        for (enum figure f = 0; f < FIGURES; f++)
            ok &= s->finished[i][f] <= code_max;
    return ok;
}

static const struct tier *tier_for(time_ms span_ms)
{
    return &tiers[span_ms > tiers[0].steps * tiers[0].step_ms];
}

time_ms series_step_ms(time_ms span_ms)
{
    return tier_for(span_ms)->step_ms;
}

size_t series_steps(time_ms span_ms)
{
    const struct tier *t = tier_for(span_ms);
    int64_t n = (span_ms + t->step_ms - 1) / t->step_ms;
    return (size_t)(n < t->steps ? n : t->steps);
}

void series_read(
    const struct series *s, enum figure f, time_ms now, time_ms span_ms, int64_t *ret_values)
{
    const struct tier *t = tier_for(span_ms);
    const struct series_step *step = &s->running[t - tiers];
    int64_t number = (now - 1) / t->step_ms;
    for (size_t i = series_steps(span_ms); i-- > 0; number--) {
        if (number == step->number)
            ret_values[i] = figure_of(f, step->sums[f], step->covered_ms);
        else if (number >= 0 && number < step->number)
            ret_values[i] = expand(s->finished[t->first + number % t->steps][f]);
        else
            ret_values[i] = FIGURE_UNKNOWN;
    }
}
