/* vale_latency.c: how long a frame takes through kard-vale while it polls and when it has to be
 * woken, and what it costs while nothing comes. */
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <sys/epoll.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/prctl.h>
#include <time.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/time.h"
#include "bench.h"
#include "vale_load.h"

enum {
    RUNS = 60,
    SAMPLES = 40,
    ASLEEP_NS = 500000,
    BETWEEN_NS = 10000,
    LOST_NS = 1000000000,
    BURST = 32
};
enum { IDLE, HALF_LOAD, WOKEN, IN_READ, IN_EPOLL, SERIES };

struct background {
    double gap_ns; /* between two bursts from port 2 to port 3 */
    double next_ns;
};

/* A process that does nothing but wake up. */
struct sleeper {
    pid_t pid;
    int eventfd;
    atomic_bool *awake;
};

static int64_t keep_up(struct rig *r, struct background *b)
{
    int64_t now = clock_monotonic_ns();
    if (b && (double)now >= b->next_ns) {
        load_receive(r, 3);
        b->next_ns += b->gap_ns * load_send(r, 2, BURST) / BURST;
    }
    return now;
}

static int64_t pause_for(struct rig *r, struct background *b, int64_t ns)
{
    for (int64_t until = clock_monotonic_ns() + ns; keep_up(r, b) < until;)
        ;
    return clock_monotonic_ns();
}

static void one_way(struct rig *r, struct background *b, unsigned from, int64_t began)
{
    load_send(r, from, 1);
    while (!load_receive(r, from ^ 1))
        if (keep_up(r, b) - began > LOST_NS)
            die("a frame was lost");
}

static int64_t round_trip(struct rig *r, struct background *b)
{
    int64_t began = pause_for(r, b, BETWEEN_NS);
    one_way(r, b, 0, began);
    one_way(r, b, 1, began);
    return clock_monotonic_ns() - began;
}

static struct sleeper sleeper_start(bool in_epoll)
{
    struct sleeper s = {.eventfd = eventfd(0, EFD_CLOEXEC),
        .awake = mmap(NULL, 1, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_ANONYMOUS, -1, 0)};
    struct epoll_event event = {EPOLLIN | EPOLLET};
    if (s.eventfd < 0 || s.awake == MAP_FAILED || (s.pid = fork()) < 0)
        die("cannot start a process");
    if (s.pid)
        return s;
    int epoll = epoll_create1(0);
    prctl(PR_SET_PDEATHSIG, SIGKILL);
    pin_to(SWITCH_CPU);
    if (in_epoll)
        epoll_ctl(epoll, EPOLL_CTL_ADD, s.eventfd, &event);
    for (eventfd_t n;; *s.awake = true)
        in_epoll ? epoll_wait(epoll, &event, 1, -1) : eventfd_read(s.eventfd, &n);
}

static int64_t sleeper_wake(const struct sleeper *s, int64_t after_ns)
{
    *s->awake = false;
    int64_t began = pause_for(NULL, NULL, after_ns);
    eventfd_write(s->eventfd, 1);
    while (!*s->awake)
        ;
    return clock_monotonic_ns() - began;
}

static void sample(
    struct rig *r, struct sleeper *s, double full_mpps, int64_t *const *ns, size_t from)
{
    for (size_t i = 0; i < SAMPLES; i++) /* wakes the worker, and its CPU */
        round_trip(r, NULL);
    for (size_t i = from; i < from + SAMPLES; i++)
        ns[IDLE][i] = round_trip(r, NULL);
    struct background half = {BURST * 2e3 / full_mpps, (double)clock_monotonic_ns()};
    for (size_t i = from; i < from + SAMPLES; i++)
        ns[HALF_LOAD][i] = round_trip(r, &half);
    for (size_t i = from; i < from + SAMPLES; i++) { /* all three sleep equally long */
        int64_t began = pause_for(r, NULL, ASLEEP_NS + VALE_SPIN_US_DEFAULT * 1000);
        one_way(r, NULL, 0, began);
        ns[WOKEN][i] = clock_monotonic_ns() - began;
    }
    for (int k = IN_READ; k <= IN_EPOLL; k++)
        for (size_t i = from; i < from + SAMPLES; i++)
            ns[k][i] = sleeper_wake(&s[k - IN_READ], ASLEEP_NS);
}

static double cpu_seconds(pid_t pid)
{
    clockid_t clock;
    struct timespec t;
    if (clock_getcpuclockid(pid, &clock) != 0 || clock_gettime(clock, &t) < 0)
        die("cannot read the CPU time of kard-vale");
    return (double)t.tv_sec + (double)t.tv_nsec / 1e9;
}

static bool print(int64_t *const *ns, size_t n, double idle_percent, double line_ns)
{
    static const char *const titles[SERIES] = {"round trip, polling", "round trip, at half load",
        "one way, worker asleep", "an eventfd ends a read", "an eventfd ends epoll_wait"};
    double median[SERIES];
    printf("\n| latency, us                |    p50 |    p99 |\n|---|---|---|\n");
    for (int k = 0; k < SERIES; k++) {
        median[k] = percentile_ms(ns[k], n, 50) * 1e3;
        printf(
            "| %-26s | %6.2f | %6.2f |\n", titles[k], median[k], percentile_ms(ns[k], n, 99) * 1e3);
    }
    printf("| %-26s | %6.2f |        |\n", "a cache line, both ways", line_ns / 1e3);
    /* Each less what the same takes with the other side awake: forwarding, or the answer's way. */
    double woken = (median[WOKEN] - median[IDLE] / 2) / (median[IN_READ] - line_ns / 2e3);
    bool holds = median[IDLE] <= 2 && woken <= 1.1 && idle_percent < 1;
    printf("\nRound trip %.2f us (at most 2); woken in %.2f of the eventfd's time (at most 1.10), "
           "%.2f with the frame forwarded; idle %.2f %% of a core (below 1)%s\n",
        median[IDLE], woken, median[WOKEN] / median[IN_READ], idle_percent,
        holds ? "." : ": MISSED");
    return holds;
}

bool latency_report(void)
{
    struct sleeper s[] = {sleeper_start(false), sleeper_start(true)};
    int64_t *ns[SERIES];
    struct rig r;
    rig_open(&r, &(struct setup){KAR, LIBKARVALE, 256, 4, .bytes = 64});
    rig_run(&r, true);
    double full_mpps = load_rate(&r, 200), cpu = cpu_seconds(r.switch_pid);
    sleep(2);
    double idle_percent = (cpu_seconds(r.switch_pid) - cpu) / 2 * 100;
    for (unsigned port = 0; port < r.is.ports; port++)
        load_receive(&r, port);
    for (int k = 0; k < SERIES; k++)
        ns[k] = mem_alloc(sizeof(int64_t) * SAMPLES * RUNS);
    for (size_t i = 0; i < RUNS; i++)
        sample(&r, s, full_mpps, ns, i * SAMPLES);
    double line_ns = floor_line_ns();
    reap(s[0].pid);
    reap(s[1].pid);
    rig_close(&r);
    bool holds = print(ns, (size_t)SAMPLES * RUNS, idle_percent, line_ns);
    for (int k = 0; k < SERIES; k++)
        free(ns[k]);
    return holds;
}
