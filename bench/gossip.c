/* gossip.c: clusters of 3, 10 and 30 kards beside as many agents of Debian's serf.
 *
 *   change   from the request at one node until every node has reported it, and the bytes for it
 *   idle     bytes of a node, over one period of kard's rekeying
 *   kill     from SIGKILL until every other node has declared the node dead
 *   load     running nodes that are declared dead while the processors are overbooked
 *
 * Usage: bench_gossip [PHASE…], by default all. KARD names another kard. Exits with 1 when a limit
 * is missed. All stores share one disk, as those of real hosts do not, so changes are measured once
 * more with the stores on tmpfs. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "gossip_rig.h"

enum {
    SIZES = 3,
    RIGS = 2 * SIZES,
    CHANGES = 300,
    EVENTS = 100,
    WARM_UP = 5,
    GAP_MS = 20,
    SETTLE_MS = 12000, /* after joining, until the acceptors are chosen */
    IDLE_MS = 130000,
    KILLS = 25,
    BUSY_PER_CPU = 4,
    BUSY_MAX = 128,
    STALLS = 4,
    JOIN_MAX_MS = 1000,
};

static const size_t sizes[SIZES] = {3, 10, 30};
static struct rig rigs[RIGS]; /* kard's by size, then serf's */
static bool missed;

/* One figure of every rig. The limit is on the ratio at the greatest size; 0: none. */
static void row(const char *name, const double v[RIGS], int digits, double limit)
{
    printf("%-34s", name);
    for (size_t i = 0; i < SIZES; i++) {
        printf(" | %7.*f %7.*f ", digits, v[i], digits, v[SIZES + i]);
        if (v[SIZES + i] > 0)
            printf("%5.3f", v[i] / v[SIZES + i]);
        else
            printf("%5s", "-");
    }
    bool over = limit > 0 && v[SIZES - 1] > limit * v[RIGS - 1];
    if (limit > 0)
        printf("  limit %g%s", limit, over ? " MISSED" : "");
    printf("\n");
    missed |= over;
}

/* Listens for so long; bytes a node and second. */
static void rates(struct rig *v, size_t n, time_ms ms, double *ret)
{
    for (size_t i = 0; i < n; i++)
        ret[i] = rig_bytes(&v[i]);
    rigs_listen(v, n, ms);
    for (size_t i = 0; i < n; i++)
        ret[i] = (rig_bytes(&v[i]) - ret[i]) / (double)v[i].n / ((double)ms / 1000);
}

struct spread {
    double median[RIGS], p99[RIGS], bytes[RIGS];
    double idle[RIGS]; /* given: the rate that is not due to the changes */
};

/* Changes in n rigs at once; their figures go to index `at` and on. */
static void spread(struct rig *v, size_t n, size_t count, size_t at, struct spread *s)
{
    int64_t ns[SIZES][WARM_UP + CHANGES];
    time_ms began = clock_monotonic();
    for (size_t i = 0; i < n; i++)
        s->bytes[at + i] = rig_bytes(&v[i]);
    for (size_t k = 0; k < WARM_UP + count; k++) {
        for (size_t i = 0; i < n; i++)
            rig_change(&v[i], k);
        rigs_await(v, n);
        for (size_t i = 0; i < n; i++)
            ns[i][k] = v[i].took_ns;
        rigs_listen(v, n, GAP_MS);
    }
    double seconds = (double)(clock_monotonic() - began) / 1000;
    for (size_t i = 0; i < n; i++, at++) {
        double bytes = (rig_bytes(&v[i]) - s->bytes[at]) / (double)v[i].n;
        s->bytes[at] = (bytes - s->idle[at] * seconds) / (double)(WARM_UP + count);
        s->median[at] = percentile_ms(ns[i] + WARM_UP, count, 50);
        s->p99[at] = percentile_ms(ns[i] + WARM_UP, count, 99);
    }
}

static void phase_change(void)
{
    struct rig memory[SIZES];
    struct spread s = {0};
    rates(rigs, RIGS, SETTLE_MS, s.idle);
    spread(&rigs[SIZES], SIZES, EVENTS, SIZES, &s); /* serf waits for timers, not for processors */
    for (size_t i = 0; i < SIZES; i++)
        spread(&rigs[i], 1, CHANGES, i, &s);
    row("change to all, median ms", s.median, 1, 0);
    row("change to all, p99 ms", s.p99, 1, 0.05);
    row("bytes a node and change", s.bytes, 0, 0);
    for (size_t i = 0; i < SIZES; i++) {
        memory[i] = (struct rig){&kard_product, rigs[i].program, .n = sizes[i]};
        rig_start(&memory[i], "/dev/shm");
    }
    rigs_listen(memory, SIZES, SETTLE_MS);
    for (size_t i = 0; i < SIZES; i++) {
        spread(&memory[i], 1, CHANGES, i, &s);
        rig_stop(&memory[i]);
    }
    row("stores on tmpfs, median ms", s.median, 1, 0);
    row("stores on tmpfs, p99 ms", s.p99, 1, 0.05);
}

static void phase_idle(void)
{
    double v[RIGS];
    rates(rigs, RIGS, IDLE_MS, v);
    row("idle bytes a node and second", v, 0, 1);
}

static void phase_kill(void)
{
    int64_t ns[RIGS][KILLS];
    double median[RIGS], worst[RIGS];
    for (size_t k = 0; k < KILLS; k++) {
        for (size_t i = 0; i < RIGS; i++)
            rig_kill(&rigs[i], 1 + k % (rigs[i].n - 1));
        rigs_await(rigs, RIGS);
        for (size_t i = 0; i < RIGS; i++) {
            ns[i][k] = rigs[i].took_ns;
            rig_restart(&rigs[i], rigs[i].number);
        }
        rigs_await(rigs, RIGS);
        rigs_listen(rigs, RIGS, 2000 + (time_ms)k * 1000 / KILLS); /* out of step with the probes */
    }
    for (size_t i = 0; i < RIGS; i++) {
        median[i] = percentile_ms(ns[i], KILLS, 50) / 1000;
        worst[i] = percentile_ms(ns[i], KILLS, 100) / 1000;
    }
    row("killed to dead on all, median s", median, 2, 0.5);
    row("killed to dead on all, worst s", worst, 2, 0);
}

/* Stops one node after the other for so long, each time another as far as there are any. */
static void stalls(const char *name, time_ms ms, size_t first)
{
    double v[RIGS];
    for (size_t i = 0; i < RIGS; i++)
        rigs[i].false_deaths = 0;
    for (size_t k = first; k < first + STALLS; k++) {
        for (size_t i = 0; i < RIGS && ms > 0; i++)
            kill(rigs[i].node[k % rigs[i].n].pid, SIGSTOP);
        rigs_listen(rigs, RIGS, ms);
        for (size_t i = 0; i < RIGS; i++)
            kill(rigs[i].node[k % rigs[i].n].pid, SIGCONT);
        rigs_listen(rigs, RIGS, 4000);
    }
    for (size_t i = 0; i < RIGS; i++)
        v[i] = rigs[i].false_deaths;
    row(name, v, 0, 0);
}

static void phase_load(void)
{
    pid_t busy[BUSY_MAX];
    long n = 0;
    while (n < BUSY_MAX && n < BUSY_PER_CPU * sysconf(_SC_NPROCESSORS_ONLN))
        busy[n++] = spawn((const char *const[]){"sh", "-c", "while :; do :; done", NULL});
    stalls("false deaths, busy processors", 0, 0);
    stalls("  and 4 stalls of 2 s", 2000, 0);
    stalls("  and 4 stalls of 5 s", 5000, STALLS);
    while (n > 0)
        reap(busy[--n]);
}

static void start_all(void)
{
    const char *kard = getenv("KARD");
    for (size_t i = 0; i < RIGS; i++) {
        rigs[i].product = i < SIZES ? &kard_product : &serf_product;
        rigs[i].program = i >= SIZES ? "serf" : kard ? kard : KARD;
        rigs[i].n = sizes[i % SIZES];
        rig_start(&rigs[i], "/var/tmp");
    }
    double join_ms = (double)rigs[SIZES - 1].join_ns / 1e6;
    missed = join_ms > JOIN_MAX_MS;
    printf("slowest join: %.0f ms  limit %d%s\n%34s", join_ms, JOIN_MAX_MS, missed ? " MISSED" : "",
        "");
    for (size_t i = 0; i < SIZES; i++)
        printf(" | %2zu kard %2zu serf ratio", sizes[i], sizes[i]);
    printf("\n");
    rigs_listen(rigs, RIGS, SETTLE_MS);
}

int main(int argc, char **argv)
{
    struct {
        const char *name;
        void (*run)(void);
        bool chosen;
    } phases[] = {
        {"change", phase_change}, {"idle", phase_idle}, {"kill", phase_kill}, {"load", phase_load}};
    for (int i = 1; i < argc; i++) {
        size_t k = 0;
        while (k < ARRAY_LEN(phases) && strcmp(argv[i], phases[k].name) != 0)
            k++;
        if (k == ARRAY_LEN(phases)) {
            fprintf(stderr, "usage: bench/gossip [change] [idle] [kill] [load]\n");
            return 2;
        }
        phases[k].chosen = true;
    }
    setvbuf(stdout, NULL, _IOLBF, 0);
    start_all();
    for (size_t k = 0; k < ARRAY_LEN(phases); k++) {
        if (argc == 1 || phases[k].chosen)
            phases[k].run();
    }
    for (size_t i = 0; i < RIGS; i++)
        rig_stop(&rigs[i]);
    return missed;
}
