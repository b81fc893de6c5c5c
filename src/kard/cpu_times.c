/* cpu_times.c: see cpu_times.h. */
#include "kard/cpu_times.h"

#include <ctype.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

/* Columns: user nice system idle iowait irq softirq steal. Those after them are part of user. */
enum { COLUMN_IRQ = 5, COLUMN_SOFTIRQ = 6, COLUMNS = 8, CPUS_MAX = 8192 };

static struct cpu_time parse_columns(const char *text)
{
    struct cpu_time t = {0};
    for (int i = 0; i < COLUMNS && *text == ' '; i++) {
        char *end;
        uint64_t ticks = strtoull(text, &end, 10);
        t.all += ticks;
        t.interrupts += i == COLUMN_IRQ || i == COLUMN_SOFTIRQ ? ticks : 0;
        text = end;
    }
    return t;
}

bool cpu_times_take(struct cpu_times *last, const char *text, struct interrupt_load *ret)
{
    bool known = false;
    while ((text = strstr(text, "\ncpu"))) {
        char *end;
        text += strlen("\ncpu");
        unsigned long cpu = strtoul(text, &end, 10);
        if (!isdigit((unsigned char)*text) || cpu >= CPUS_MAX)
            continue;
        while (last->n <= cpu)
            VEC_PUSH(last, (struct cpu_time){0});
        struct cpu_time was = last->v[cpu], is = parse_columns(end);
        last->v[cpu] = is;
        if (was.all == 0 || is.all <= was.all || is.interrupts < was.interrupts)
            continue;
        uint64_t percent = 100 * (is.interrupts - was.interrupts) / (is.all - was.all);
        if (!known || percent > ret->percent)
            *ret = (struct interrupt_load){(unsigned)cpu, percent < 100 ? (unsigned)percent : 100};
        known = true;
    }
    return known;
}
