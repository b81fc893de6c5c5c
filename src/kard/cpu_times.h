/* cpu_times.h: the interrupt load of the CPUs, from successive readings of /proc/stat. */
#ifndef KAR_KARD_CPU_TIMES_H
#define KAR_KARD_CPU_TIMES_H

#include "agent/host.h"

struct cpu_times {
    struct cpu_time {
        uint64_t all, interrupts; /* ticks since boot */
    } * v;                        /* by the CPU's number; to be freed */
    size_t n, cap;
};

/* Replaces the last reading by `text`. Returns whether there was an interval, and its load. */
bool cpu_times_take(struct cpu_times *last, const char *text, struct interrupt_load *ret);

#endif
