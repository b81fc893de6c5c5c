/* gossip_rig.c: clusters of real agents, and what they report. */
#include "gossip_rig.h"

#include <errno.h>
#include <fcntl.h>
#include <linux/tcp.h>
#include <netinet/in.h>
#include <poll.h>
#include <sched.h>
#include <signal.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"

enum {
    TCP_HEADERS = 52,    /* IPv4 and TCP with timestamps */
    TAIL_BYTES = 64,     /* longer than any report's texts */
    SAME_ALARM_MS = 5000 /* reports of one node's death so close together count once */
};

void send_all(int fd, const void *p, size_t n)
{
    for (const char *at = p; n > 0;) {
        ssize_t r = write(fd, at, n);
        if (r < 0 && errno != EINTR)
            die("write");
        at += r > 0 ? r : 0;
        n -= r > 0 ? (size_t)r : 0;
    }
}

/* Whoever listens there is still on the way when it is refused. */
int connect_soon(const struct sockaddr *to, socklen_t n, const char *name)
{
    time_ms deadline = clock_monotonic() + RIG_WAIT_MS;
    for (;;) {
        int fd = socket(to->sa_family, SOCK_STREAM | SOCK_CLOEXEC, 0);
        if (fd >= 0 && connect(fd, to, n) == 0)
            return fd;
        if (fd < 0 || clock_monotonic() > deadline)
            die(name);
        close(fd);
        usleep(5000);
    }
}

void rig_start(struct rig *r, const char *under)
{
    r->dir = mem_printf("%s/kar-bench-gossip-XXXXXX", under);
    if (!mkdtemp(r->dir))
        die(r->dir);
    enter_namespace();
    r->namespace = open("/proc/self/ns/net", O_RDONLY | O_CLOEXEC);
    for (size_t i = 0; i < r->n; i++)
        r->product->start(r, i, true);
}

static void node_kill(struct rig_node *x)
{
    kill(x->pid, SIGKILL);
    reap(x->pid);
    close(x->ask);
    close(x->watch);
    buf_done(&x->tail);
    *x = (struct rig_node){.ask = -1, .watch = -1};
}

void rig_stop(struct rig *r)
{
    for (size_t i = 0; i < r->n; i++)
        node_kill(&r->node[i]);
    run((const char *const[]){"rm", "-rf", r->dir, NULL});
    close(r->namespace);
    free(r->dir);
}

/* serf is controlled by TCP, over the same loopback as its gossip. */
static double control_bytes(int fd)
{
    struct tcp_info t = {0};
    socklen_t n = sizeof(t);
    if (getsockopt(fd, IPPROTO_TCP, TCP_INFO, &t, &n) < 0)
        return 0;
    return (double)(t.tcpi_bytes_sent + t.tcpi_bytes_received) +
           (double)(t.tcpi_segs_in + t.tcpi_segs_out) * TCP_HEADERS;
}

double rig_bytes(const struct rig *r)
{
    char *path = mem_printf("/proc/%d/net/dev", (int)r->node[0].pid), line[512], *at = NULL;
    FILE *f = fopen(path, "r");
    while (f && !at && fgets(line, sizeof(line), f))
        at = strstr(line, "lo:");
    if (!at)
        die(path);
    fclose(f);
    free(path);
    double bytes = strtod(at + 3, NULL);
    for (size_t i = 0; i < r->n; i++)
        bytes -= control_bytes(r->node[i].ask) + control_bytes(r->node[i].watch);
    return bytes;
}

static void expect(struct rig *r, enum report report, size_t number)
{
    r->report = report;
    r->number = number;
    r->lack = 0;
    for (size_t i = 0; i < r->n; i++) {
        r->node[i].awaited = report == REPORT_CHANGE || i != number;
        r->lack += r->node[i].awaited;
    }
    r->began_ns = clock_monotonic_ns();
}

void rig_change(struct rig *r, size_t number)
{
    expect(r, REPORT_CHANGE, number);
    r->product->change(r, number % r->n, number);
}

void rig_kill(struct rig *r, size_t i)
{
    expect(r, REPORT_DEAD, i);
    node_kill(&r->node[i]);
}

void rig_restart(struct rig *r, size_t i)
{
    expect(r, REPORT_ALIVE, i);
    if (setns(r->namespace, CLONE_NEWNET) < 0)
        die("setns");
    r->product->start(r, i, false);
}

static void reported(struct rig *r, struct rig_node *by, enum report report, size_t number)
{
    if (by->awaited && report == r->report && number == r->number) {
        by->awaited = false;
        r->lack--;
        r->took_ns = clock_monotonic_ns() - r->began_ns;
    } else if (report == REPORT_DEAD && number < r->n && r->node[number].pid != 0) {
        r->false_deaths += clock_monotonic() - r->node[number].declared_at > SAME_ALARM_MS;
        r->node[number].declared_at = clock_monotonic();
    }
}

static void read_reports(struct rig *r, struct rig_node *x)
{
    char piece[65536];
    size_t old = x->tail.n;
    ssize_t n = read(x->watch, piece, sizeof(piece));
    if (n <= 0)
        die("a watched agent is gone");
    buf_add(&x->tail, piece, (size_t)n);
    const char *text = buf_cstr(&x->tail), *end = text + x->tail.n;
    for (enum report k = 0; k < REPORTS; k++) {
        const char *before = r->product->around[k][0], *after = r->product->around[k][1];
        for (const char *at = text;
             (at = memmem(at, (size_t)(end - at), before, strlen(before)));) {
            char *rest;
            size_t number = strtoul(at + strlen(before), &rest, 10);
            if (strncmp(rest, after, strlen(after)) == 0 && rest + strlen(after) > text + old)
                reported(r, x, k, number);
            at = rest;
        }
    }
    if (x->tail.n > TAIL_BYTES)
        buf_drop(&x->tail, x->tail.n - TAIL_BYTES);
}

static void poll_all(struct rig *v, size_t n, time_ms ms)
{
    struct pollfd p[RIGS_MAX * RIG_NODES_MAX] = {0};
    size_t k = 0;
    for (struct rig *r = v; r < v + n; r++) {
        for (size_t i = 0; i < r->n; i++)
            p[k++] = (struct pollfd){.fd = r->node[i].watch, .events = POLLIN};
    }
    if (poll(p, k, (int)ms) < 0)
        die("poll");
    k = 0;
    for (struct rig *r = v; r < v + n; r++) {
        for (size_t i = 0; i < r->n; i++) {
            if (p[k++].revents)
                read_reports(r, &r->node[i]);
        }
    }
}

void rigs_listen(struct rig *v, size_t n, time_ms ms)
{
    for (time_ms end = clock_monotonic() + ms; ms > 0; ms = end - clock_monotonic())
        poll_all(v, n, ms);
}

void rigs_await(struct rig *v, size_t n)
{
    static const char *const what[REPORTS] = {"change ", "the death of n", "the return of n"};
    time_ms deadline = clock_monotonic() + RIG_WAIT_MS;
    for (struct rig *r = v; r < v + n; r++) {
        while (r->lack > 0 && clock_monotonic() < deadline)
            poll_all(v, n, 100);
        if (r->lack > 0) {
            fprintf(stderr, "bench/gossip: %zu of %zu %s agents did not report %s%zu\n", r->lack,
                r->n, r->product->name, what[r->report], r->number);
            exit(1);
        }
    }
}
