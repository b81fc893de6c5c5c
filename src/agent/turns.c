/* turns.c: see agent/turns.h. */
#include "agent/turns.h"

#include "base/mem.h"

static const size_t urgent[] = {COMPONENT_echoes, COMPONENT_protocol, COMPONENT_exits,
    COMPONENT_arp, COMPONENT_tunnels, COMPONENT_balancers, COMPONENT_publisher};

struct turns {
    struct turn_times {
        time_ms longest, most_late;
    } of[COMPONENT_COUNT];
    time_ms busy_ms;                       /* of work without a break */
    time_ms scanned_ms;                    /* the same when the deadlines were last read */
    bool is_serving;                       /* the overdue ones */
    time_ms overdue_by[ARRAY_LEN(urgent)]; /* plus one; 0: it has had its turn */
};

void turns_note(struct agent *a, size_t row, time_ms began)
{
    struct turns *t = a->turns;
    const time_ms took = agent_now(a) - began;
    t->busy_ms += took;
    if (took > t->of[row].longest)
        t->of[row].longest = took;
}

void turns_note_idle(struct agent *a)
{
    a->turns->busy_ms = a->turns->scanned_ms = 0;
}

/* Negative: it is not due. A deadline may lie far in the past to say "at once", so only the time of
 * the present work counts. */
static time_ms lateness_of(const struct agent *a, size_t row)
{
    const struct component *c = a->components[row];
    const time_ms due = c->deadline && component_runs(a, c) ? c->deadline(a) : TIME_NEVER;
    const time_ms now = agent_now(a);
    return due > now ? -1 : due < now - a->turns->busy_ms ? a->turns->busy_ms : now - due;
}

static void scan(struct agent *a)
{
    struct turns *t = a->turns;
    for (size_t row = 0; row < COMPONENT_COUNT; row++) {
        /* The deadline of converge is past for as long as it works. */
        const time_ms late = row == COMPONENT_converge ? 0 : lateness_of(a, row);
        if (late > t->of[row].most_late)
            t->of[row].most_late = late;
        for (size_t i = 0; i < ARRAY_LEN(urgent); i++)
            if (urgent[i] == row)
                t->overdue_by[i] = late + 1;
    }
}

static size_t take_latest(struct turns *t)
{
    size_t latest = 0;
    for (size_t i = 1; i < ARRAY_LEN(urgent); i++)
        latest = t->overdue_by[i] > t->overdue_by[latest] ? i : latest;
    if (t->overdue_by[latest] == 0)
        return COMPONENT_COUNT;
    t->overdue_by[latest] = 0;
    return urgent[latest];
}

/* Their own turns cause no scan, so that they cannot starve the others. */
size_t turns_find_overdue(struct agent *a)
{
    struct turns *t = a->turns;
    if (!t->is_serving && t->busy_ms - t->scanned_ms < OVERDUE_MS)
        return COMPONENT_COUNT;
    if (!t->is_serving)
        scan(a);
    const size_t row = take_latest(t);
    t->is_serving = row < COMPONENT_COUNT;
    t->scanned_ms = t->busy_ms;
    return row;
}

METRIC(component_longest_turn_seconds, gauge, "component",
    "The longest time for which a part of kard has kept the others waiting.");
METRIC(component_most_late_seconds, gauge, "component",
    "The longest time by which other work has delayed a timer of a part of kard.");

static void sample(struct agent *a, struct exposition *x)
{
#define NAME(name, state) #name,
    static const char *const names[] = {COMPONENTS(NAME)};
#undef NAME
    for (size_t row = 0; row < COMPONENT_COUNT; row++) {
        const struct turn_times *t = &a->turns->of[row];
        if (t->longest >= OVERDUE_MS || row == COMPONENT_converge)
            exposition_add(
                x, M_component_longest_turn_seconds, (uint64_t)t->longest, LABELS(names[row]));
        if (t->most_late >= OVERDUE_MS || row == COMPONENT_balancers || row == COMPONENT_exits)
            exposition_add(
                x, M_component_most_late_seconds, (uint64_t)t->most_late, LABELS(names[row]));
    }
}

const struct component turns_component = {
    .state_bytes = sizeof(struct turns),
    .survives_leave = true,
    .metrics = METRIC_LIST(M_component_longest_turn_seconds, M_component_most_late_seconds),
    .sample = sample,
};
