/* vale_netdev.c: netdev ports of the fast switch beside the kernel's bridge: frames from TAP to TAP
 * and from veth to veth, and TCP with TSO between two namespaces.
 *
 * One thread sends and receives, and only what arrives counts. The kernel forwards in the sender's
 * system call; the worker, which has all the work without BPF, runs on another CPU. Within a run
 * the contenders take turns every few milliseconds, so that a slow moment of the machine hits them
 * all.
 *
 * usage: bench_vale_netdev [--quick]. Exit code 1: a limit is missed; --quick judges none. */
#include <poll.h>
#include <sched.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/time.h"
#include "bench.h"
#include "netdev_rig.h"

enum contender { BRIDGE, VALE, DIRECT, WORKER, CONTENDERS };
enum medium { TAP, VETH, TCP, MEDIA };
enum { RUNS = 5, TURNS = 99, TURNS_QUICK = 12, TURN_NS = 2000000, TCP_BYTES = 128 * 1024 };

static const char *const switch_names[CONTENDERS] = {"bridge0", "vale", "direct", "worker"};

static const struct row {
    const char *name;
    enum medium medium;
    unsigned bytes;
    unsigned window; /* frames under way; they fit the receiver's default buffer */
    double limit;    /* of the ratio; 0: none */
    bool quick;
} rows[] = {
    {"TAP 64 B", TAP, 64, 64, 1.0, true},
    {"TAP 512 B", TAP, 512, 64, 1.0},
    {"TAP 1500 B", TAP, 1500, 64, 1.0, true},
    {"TAP 9000 B", TAP, 9000, 8, 1.0},
    {"veth 64 B", VETH, 64, 64},
    {"veth 512 B", VETH, 512, 64},
    {"veth 1500 B", VETH, 1500, 64},
    {"veth 9000 B", VETH, 9000, 8},
    {"TCP with TSO", TCP, 0, 0, 1.0, true},
};

static int ends[CONTENDERS][MEDIA][2]; /* the sender's descriptor, the receiver's */
static int namespaces[CONTENDERS][2];
static _Alignas(4096) uint8_t out[TCP_BYTES], in[TCP_BYTES];

/* Takes the first CPU, and returns the last one for the worker. */
static int choose_cpus(void)
{
    cpu_set_t set;
    int first = -1, last = 0;
    sched_getaffinity(0, sizeof(set), &set);
    for (int cpu = 0; cpu < CPU_SETSIZE; cpu++)
        if (CPU_ISSET((size_t)cpu, &set)) {
            first = first < 0 ? cpu : first;
            last = cpu;
        }
    CPU_ZERO(&set);
    CPU_SET((size_t)first, &set);
    sched_setaffinity(0, sizeof(set), &set);
    return last;
}

static void plug(struct rig *r, enum contender c, const char *name)
{
    static bool told;
    rig_shell("ip link set %s mtu 9000 %s", name, c == BRIDGE ? "master bridge0" : "");
    r->direct = c == DIRECT && strncmp(name, "veth", 4) == 0;
    if (c == BRIDGE || rig_attach(r, switch_names[c], name, c != WORKER) == ERR_OK || c == WORKER ||
        told)
        return;
    puts("BPF is not allowed here, so every frame passes the worker: run this as root");
    told = true;
}

static void build(struct rig *r, enum contender c, int worker_cpu)
{
    static const char netfilter[] = "/proc/sys/net/bridge/bridge-nf-call-iptables";
    struct vale_switch_config config = vale_switch_defaults(switch_names[c]);
    int *netns = namespaces[c];
    config.cpu = worker_cpu;
    if (c == BRIDGE)
        rig_shell("ip link add bridge0 up type bridge mcast_snooping 0");
    else
        value_free(rig_call(r, "switch.set", vale_switch_to_value(&config)));
    if (access(netfilter, W_OK) == 0) /* it would slow the bridge */
        write_text(netfilter, "0");
    for (unsigned side = 0; side < 2; side++) {
        char name[VALE_NAME];
        snprintf(name, sizeof(name), "tap%u", 2 * c + side);
        ends[c][TAP][side] = rig_tap(name, 0);
        plug(r, c, name);
        snprintf(name, sizeof(name), "veth%u", 2 * c + side);
        netns[side] = rig_veth(name, 1 + side);
        rig_shell_in(netns[side],
            "ip link set eth0 mtu 9000 && ip route replace 10.0.0.0/24 dev eth0 mtu 1500");
        ends[c][VETH][side] = rig_packet_socket(netns[side]);
        plug(r, c, name);
    }
}

/* Both ends speak, so that the switch knows where they are. */
static void introduce(const int fd[2])
{
    for (uint8_t side = 0; side < 2; side++) {
        while (read(fd[!side], in, sizeof(in)) > 0) {
        }
        rig_header(out, side, 0xff);
        if (write(fd[side], out, 64) < 0 ||
            poll(&(struct pollfd){fd[!side], POLLIN}, 1, 5000) != 1 ||
            read(fd[!side], in, sizeof(in)) < 0)
            die("no frame passes");
    }
    rig_header(out, 0, 1);
}

/* The bytes that arrived. What is under way at the end is waited for, one turn at most. */
static int64_t pump(const struct row *row, const int fd[2], int64_t until_ns)
{
    int64_t sent = 0, got = 0, now;
    while ((now = clock_monotonic_ns()) < until_ns + (got < sent ? TURN_NS : 0)) {
        ssize_t n;
        if (row->medium == TCP) {
            if (now < until_ns && (n = send(fd[0], out, sizeof(out), MSG_DONTWAIT)) > 0)
                sent += n;
            while ((n = recv(fd[1], in, sizeof(in), MSG_DONTWAIT)) > 0)
                got += n;
            continue;
        }
        while (now < until_ns && sent - got < row->window * row->bytes &&
               (n = write(fd[0], out, row->bytes)) > 0)
            sent += n;
        while (got < sent && (n = read(fd[1], in, sizeof(in))) > 0)
            got += n;
    }
    return got;
}

static int by_size(const void *a, const void *b)
{
    const double *x = a, *y = b;
    return (*x > *y) - (*x < *y);
}

/* Gbit/s of each run, in rising order. */
static void measure(const struct row *row, unsigned turns, double ret[CONTENDERS][RUNS])
{
    /* Each follows each of the others equally often. */
    static const enum contender order[] = {
        BRIDGE, VALE, DIRECT, WORKER, BRIDGE, DIRECT, VALE, WORKER, DIRECT, BRIDGE, WORKER, VALE};
    for (unsigned c = 0; c < CONTENDERS && row->medium != TCP; c++)
        introduce(ends[c][row->medium]);
    for (unsigned i = 0; i < RUNS; i++) {
        int64_t bytes[CONTENDERS] = {0}, ns[CONTENDERS] = {0};
        for (unsigned c = 0; c < CONTENDERS && row->medium == TCP; c++) /* new for each run */
            rig_tcp(namespaces[c][0], namespaces[c][1], 2, ends[c][TCP]);
        for (unsigned turn = 0; turn < turns * CONTENDERS; turn++) {
            enum contender c = order[turn % ARRAY_LEN(order)];
            int64_t began = clock_monotonic_ns();
            bytes[c] += pump(row, ends[c][row->medium], began + TURN_NS);
            ns[c] += clock_monotonic_ns() - began;
        }
        for (unsigned c = 0; c < CONTENDERS; c++)
            ret[c][i] = 8.0 * (double)bytes[c] / (double)ns[c];
        for (unsigned c = 0; c < CONTENDERS && row->medium == TCP; c++) {
            close(ends[c][TCP][0]);
            close(ends[c][TCP][1]);
        }
    }
    for (unsigned c = 0; c < CONTENDERS; c++)
        qsort(ret[c], RUNS, sizeof(double), by_size);
}

static bool report(const struct row *row, bool quick)
{
    double gbit[CONTENDERS][RUNS];
    bool in_frames = row->bytes == 64;
    measure(row, quick ? TURNS_QUICK : TURNS, gbit);
    printf("%-13s %-6s", row->name, in_frames ? "Mpps" : "Gbit/s");
    for (unsigned c = 0; c < CONTENDERS; c++) {
        double median = gbit[c][RUNS / 2];
        printf(" %7.2f ±%2.0f%%", in_frames ? median * 125 / row->bytes : median,
            50 * (gbit[c][RUNS - 1] - gbit[c][0]) / median);
        if (c != BRIDGE)
            printf(" %5.3fx", median / gbit[BRIDGE][RUNS / 2]);
    }
    enum contender judged = row->medium == TAP ? VALE : DIRECT;
    bool holds = quick || gbit[judged][RUNS / 2] >= row->limit * gbit[BRIDGE][RUNS / 2];
    if (!quick && row->limit > 0)
        printf("  %s >= %.1fx: %s", switch_names[judged], row->limit, holds ? "ok" : "MISSED");
    putchar('\n');
    return holds;
}

int main(int argc, char **argv)
{
    struct rig r;
    bool quick = argc == 2 && strcmp(argv[1], "--quick") == 0, holds = true;
    if (argc > 1 && !quick) {
        fputs("usage: bench_vale_netdev [--quick]\n", stderr);
        return 2;
    }
    setlinebuf(stdout);
    rig_init(&r, false);
    int worker_cpu = choose_cpus();
    for (unsigned c = 0; c < CONTENDERS; c++)
        build(&r, c, worker_cpu);
    printf("%-19s %13s %19s %19s %19s\n", "medians of 5 runs", "kernel bridge", "vale",
        "veths direct", "vale without BPF");
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        if (!quick || rows[i].quick)
            holds &= report(&rows[i], quick);
    rig_done(&r);
    return holds ? 0 : 1;
}
