/* vale.c: kard-vale beside testpmd, OVS-DPDK and memcpy; bench/vale prepares the machine and runs
 * it.
 *
 * The two sides of a row take turns, since a shared machine's speed changes by the second.
 * kard-vale learns and looks up addresses; testpmd only copies from one port to the other. */
#include <getopt.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "bench.h"
#include "vale_load.h"

/* Many short runs, so that both sides see the same speeds of the machine. DPDK's guests run longer:
 * asking for their counters takes time from them. */
enum { RUNS = 25, WARM_MS = 15, RUN_MS = 25, DPDK_RUN_MS = 100, SIZES = 4 };
enum { LEARN_MS = 500, LEARN_STEPS_MAX = 60, FLOWS_WARM_MS = 150 };

/* A hypervisor moves CPUs between dies, which changes rates more than any switch does. A run of
 * either side during which they were apart is repeated, whatever its result. */
enum { ONE_CACHE_NS = 300, REPEATS_PER_RUN = 4, REST_MS = 20 };

static const unsigned sizes[SIZES] = {64, 512, 1500, 9000};

static unsigned runs = RUNS;
static const char *against; /* another kard-vale, in the place of each peer */

#define SHOWN (-1) /* in the place of a limit */

/* clang-format off */
static const struct row {
    const char *title, *beside;
    struct setup ours, peer;
    double ratio_min[SIZES]; /* 0: that size is left out */
    double cycles_max;       /* of the peer's, at 64 bytes */
} rows[] = {
    {"memif, DPDK, ring 1024", "testpmd", {KAR, DPDK_MEMIF, 1024, 2}, {TESTPMD, DPDK_MEMIF, 1024, 2}, {1.1, SHOWN, 1.1}},
    {"memif, DPDK, ring 256", "testpmd", {KAR, DPDK_MEMIF, 256, 2}, {TESTPMD, DPDK_MEMIF, 256, 2}, {1.1, 0, 1.1}},
    {"libkarvale, ring 1024", "all DPDK", {KAR, LIBKARVALE, 1024, 2}, {TESTPMD, DPDK_MEMIF, 1024, 2}, {1.1, 0, 1.1}},
    {"libkarvale, ring 256", "all DPDK", {KAR, LIBKARVALE, 256, 2}, {TESTPMD, DPDK_MEMIF, 256, 2}, {1.6, 0, 2.1}},
    {"libkarvale, ring 256", "testpmd", {KAR, LIBKARVALE, 256, 2}, {TESTPMD, LIBKARVALE, 256, 2}, {SHOWN, SHOWN, SHOWN, SHOWN}},
    {"vhost-user, split", "OVS-DPDK", {KAR, DPDK_SPLIT, 256, 2}, {OVS, DPDK_SPLIT, 256, 2}, {1.4, SHOWN, 2, SHOWN}, 0.4},
    {"vhost-user, split", "testpmd", {KAR, DPDK_SPLIT, 256, 2}, {TESTPMD, DPDK_SPLIT, 256, 2}, {SHOWN, 0, SHOWN}},
    {"vhost-user, packed", "testpmd", {KAR, DPDK_PACKED, 256, 2}, {TESTPMD, DPDK_PACKED, 256, 2}, {SHOWN, 0, SHOWN}},
    {"16 ports in pairs", "2 ports", {KAR, LIBKARVALE, 256, 16}, {KAR, LIBKARVALE, 256, 2}, {0.6, 0, 0.6}},
    {"16 ports, each to 8", "2 ports", {KAR, LIBKARVALE, 256, 16, SCATTERED}, {KAR, LIBKARVALE, 256, 2}, {0.7, 0, 0.7}},
    {"virtio, 16 each to 8", "2 ports", {KAR, VIRTIO, 256, 16, SCATTERED}, {KAR, VIRTIO, 256, 2}, {0.7, 0, 0.7}},
    {"virtio, 16 each to 8", "OVS-DPDK", {KAR, VIRTIO, 256, 16, SCATTERED}, {OVS, VIRTIO, 256, 16, SCATTERED}, {2.5, 0, SHOWN}},
    {"2 of 128 ports busy", "2 ports", {KAR, LIBKARVALE, 256, 128, ONE_PAIR}, {KAR, LIBKARVALE, 256, 2}, {SHOWN}},
    {"16 ports, broadcast", "2 ports", {KAR, LIBKARVALE, 256, 16, BROADCAST}, {KAR, LIBKARVALE, 256, 2}, {SHOWN, 0, SHOWN}},
    {"1,000 MACs", "2 MACs", {KAR, LIBKARVALE, 256, 2, PAIRS, 1000}, {KAR, LIBKARVALE, 256, 2, PAIRS, 2}, {SHOWN}},
    {"50,000 MACs", "2 MACs", {KAR, LIBKARVALE, 256, 2, PAIRS, 50000}, {KAR, LIBKARVALE, 256, 2, PAIRS, 2}, {0.6}},
    {"virtio, 50,000 MACs", "OVS-DPDK", {KAR, VIRTIO, 256, 2, PAIRS, 50000}, {OVS, VIRTIO, 256, 2, PAIRS, 50000}, {2.5}},
    {"virtio, dirty log on", "log off", {KAR, MIGRATING, 256, 2}, {KAR, VIRTIO, 256, 2}, {0.7, 0, 0.7}},
    {"virtio, two ports", "memif", {KAR, VIRTIO, 256, 2}, {KAR, LIBKARVALE, 256, 2}, {SHOWN, 0, SHOWN}},
    {"a third port floods", "no flood", {KAR, LIBKARVALE, 256, 3, FLOODED}, {KAR, LIBKARVALE, 256, 2}, {0.9, 0, 0.9}},
    {"payload used", "copier", {KAR, LIBKARVALE, 256, 2, PAYLOAD}, {COPIER, LIBKARVALE, 256, 2}, {0, 0, 0.7}},
    {"payload used, 16 ports", "copier", {KAR, LIBKARVALE, 256, 16, PAYLOAD}, {COPIER, LIBKARVALE, 8 * 256, 2}, {0, 0, 0.7}},
    {"payload used", "memcpy", {KAR, LIBKARVALE, 256, 2, PAYLOAD}, {MEMCPY, LIBKARVALE, 256, 2}, {0, 0, SHOWN}},
    {"payload used, 16 ports", "memcpy", {KAR, LIBKARVALE, 256, 16, PAYLOAD}, {MEMCPY, LIBKARVALE, 8 * 256, 2}, {0, 0, SHOWN}},
    {"payload used, 1024", "memcpy", {KAR, LIBKARVALE, 1024, 2, PAYLOAD}, {MEMCPY, LIBKARVALE, 1024, 2}, {0, 0, SHOWN}},
    {"payload, 16 of 1024", "memcpy", {KAR, LIBKARVALE, 1024, 16, PAYLOAD}, {MEMCPY, LIBKARVALE, 8 * 1024, 2}, {0, 0, 0.7}},
    {"payload, no switch", "memcpy", {NOBODY, LIBKARVALE, 256, 2}, {MEMCPY, LIBKARVALE, 256, 2}, {0, 0, SHOWN}},
    {"the copier itself", "memcpy", {COPIER, LIBKARVALE, 256, 2}, {MEMCPY, LIBKARVALE, 256, 2}, {0, 0, SHOWN}},
    {"copier, as 16 ports", "memcpy", {COPIER, LIBKARVALE, 8 * 256, 2}, {MEMCPY, LIBKARVALE, 8 * 256, 2}, {0, 0, SHOWN}},
};
/* clang-format on */

struct result {
    double mpps[RUNS], cycles[RUNS], line_ns[RUNS]; /* sorted */
};

#define MEDIAN(v) ((v)[runs / 2])

static int ascending(const void *a, const void *b)
{
    const double *x = a, *y = b;
    return (*x > *y) - (*x < *y);
}

/* Run i. Returns whether the CPUs shared a cache before and after it. */
static bool run_once(struct rig *rig, unsigned i, struct result *ret)
{
    double cycles[2], frames[2], before_ns = floor_line_ns();
    rig_run(rig, true);
    load_rate(rig, rig->is.contestant == OVS && rig->is.macs ? FLOWS_WARM_MS : WARM_MS);
    rig_cycles(rig, &cycles[0], &frames[0]);
    ret->mpps[i] = load_rate(rig, has_dpdk_guests(&rig->is) ? DPDK_RUN_MS : RUN_MS);
    rig_cycles(rig, &cycles[1], &frames[1]);
    rig_run(rig, false);
    ret->line_ns[i] = floor_line_ns();
    ret->cycles[i] = frames[1] > frames[0] ? (cycles[1] - cycles[0]) / (frames[1] - frames[0]) : 0;
    return before_ns < ONE_CACHE_NS && ret->line_ns[i] < ONE_CACHE_NS;
}

/* OVS installs a flow for each pair of addresses, and is measured once it has all. */
static void await_flows(struct rig *rig)
{
    double upcalls = 0, before = -1;
    rig_run(rig, true);
    for (unsigned steps = 0; upcalls != before; steps++) {
        if (steps == LEARN_STEPS_MAX) {
            fprintf(stderr, "bench_vale: OVS keeps missing flows; logs are in %s\n", rig->dir);
            exit(2);
        }
        load_rate(rig, LEARN_MS);
        before = upcalls;
        upcalls = rig_ovs_upcalls(rig);
    }
    rig_run(rig, false);
}

static void measure(const struct setup setups[2], struct result ret[2])
{
    struct rig rigs[2];
    unsigned repeats = 0;
    for (unsigned k = 0; k < 2; k++) {
        rig_open(&rigs[k], &setups[k]);
        if (setups[k].contestant == OVS && setups[k].macs)
            await_flows(&rigs[k]);
    }
    for (unsigned i = 0; i < runs; i++)
        for (unsigned k = 0; k < 2; k++)
            while (!run_once(&rigs[k], i, &ret[k]) && repeats++ < REPEATS_PER_RUN * runs)
                usleep(REST_MS * 1000); /* idle CPUs are placed anew */
    for (unsigned k = 0; k < 2; k++) {
        qsort(ret[k].mpps, runs, sizeof(double), ascending);
        qsort(ret[k].cycles, runs, sizeof(double), ascending);
        qsort(ret[k].line_ns, runs, sizeof(double), ascending);
        if (MEDIAN(ret[k].mpps) == 0) {
            fprintf(stderr, "bench_vale: no frame arrived; logs are in %s\n", rigs[k].dir);
            exit(2);
        }
        if (setups[k].guests == MIGRATING && rigs[k].dirty_pages == 0) {
            fprintf(stderr, "bench_vale: no page was logged; logs are in %s\n", rigs[k].dir);
            exit(2);
        }
        rig_close(&rigs[k]);
    }
}

static double gbits(const struct result *r, unsigned bytes)
{
    return MEDIAN(r->mpps) * bytes * 8 / 1000;
}

/* The spread is half the distance between the slowest run and the fastest. */
static void print_rate(const struct result *r)
{
    printf(" %6.1f ±%2.0f%% |", MEDIAN(r->mpps),
        (r->mpps[runs - 1] - r->mpps[0]) / MEDIAN(r->mpps) * 50);
}

static bool compare(const struct row *row, unsigned size)
{
    struct setup setups[] = {row->ours, against ? row->ours : row->peer};
    struct result r[2];
    setups[1].program = against;
    setups[0].bytes = setups[1].bytes = sizes[size];
    measure(setups, r);
    double ratio = MEDIAN(r[0].mpps) / MEDIAN(r[1].mpps),
           limit = against ? SHOWN : row->ratio_min[size];
    bool holds = ratio >= limit;
    printf("| %-22s | %5u | %7.0f |", row->title, sizes[size], MEDIAN(r->line_ns));
    print_rate(&r[0]);
    printf(" %6.0f | %6.0f | %-8s |", gbits(r, sizes[size]), MEDIAN(r->cycles),
        against ? "other" : row->beside);
    print_rate(&r[1]);
    printf(" %5.2f | %5s", ratio, limit > 0 ? what("%.2f", limit) : "");
    if (!against && row->cycles_max > 0 && size == 0) {
        double cycles = MEDIAN(r[0].cycles) / MEDIAN(r[1].cycles);
        printf("; %.2f of its %.0f cycles, at most %.2f", cycles, MEDIAN(r[1].cycles),
            row->cycles_max);
        holds = holds && cycles <= row->cycles_max;
    }
    printf("%s |\n", holds ? "" : " MISSED");
    return holds;
}

/* The manual page VALE(4) gives 20 Mpps and 70 Gbit/s for one core of its day. */
static bool headline(void)
{
    static const struct setup setups[] = {
        {KAR, LIBKARVALE, 256, 2, .bytes = 64}, {KAR, LIBKARVALE, 256, 2, .bytes = 1500}};
    struct result r[2];
    measure(setups, r);
    printf("memif to memif on one core: %.0f Mpps at 64 bytes, %.0f Gbit/s at 1,500 (VALE(4): 20 "
           "and 70)\n",
        MEDIAN(r[0].mpps), gbits(&r[1], 1500));
    return MEDIAN(r[0].mpps) >= 20 && gbits(&r[1], 1500) >= 70;
}

/* Without texts, all rows. A text is a part of "TITLE / PEER / BYTES". */
static bool is_selected(const char *name, char *const *texts)
{
    bool selected = !*texts;
    for (; *texts; texts++)
        selected |= strstr(name, *texts) != NULL;
    return selected;
}

/* bench/vale describes the arguments. */
int main(int argc, char **argv)
{
    static const struct option options[] = {{"quick", no_argument, NULL, 'q'},
        {"runs", required_argument, NULL, 'r'}, {"against", required_argument, NULL, 'a'}, {0}};
    bool quick = false;
    for (int option; (option = getopt_long(argc, argv, "", options, NULL)) != -1;) {
        quick |= option == 'q';
        if (option == 'r')
            runs = (unsigned)strtoul(optarg, NULL, 10);
        if (option == 'a' && !(against = realpath(optarg, NULL)))
            die(optarg);
        if (option == '?' || runs < 1 || runs > RUNS) {
            fprintf(stderr,
                "usage: bench_vale [--quick] [--runs 1..%d] [--against KARD-VALE] [TEXT...]\n",
                RUNS);
            return 2;
        }
    }
    char *const *texts = argv + optind;
    setvbuf(stdout, NULL, _IOLBF, 0);
    pin_to(GUEST_CPU);
    bool holds = *texts || headline();
    if (quick)
        return 0;
    enter_namespace(); /* OVS makes interfaces */
    printf("\n| guests                 | bytes | line ns |        Mpps | Gbit/s | cycles | beside  "
           " |    its Mpps | ratio | limit |\n"
           "|---|---|---|---|---|---|---|---|---|---|\n");
    for (const struct row *row = rows; row < rows + ARRAY_LEN(rows); row++)
        for (unsigned size = 0; size < SIZES; size++)
            if (row->ratio_min[size] != 0 &&
                is_selected(what("%s / %s / %u", row->title, row->beside, sizes[size]), texts))
                holds &= compare(row, size);
    if (is_selected("latency", texts))
        holds &= latency_report();
    return !holds;
}
