/* gossip_rig.h: a cluster of real agents, kard or serf, on loopback in its own network namespace,
 * and what each of them reports. Nodes are numbered from 0 and named n0, n1, … */
#ifndef KAR_BENCH_GOSSIP_RIG_H
#define KAR_BENCH_GOSSIP_RIG_H

#include <stdbool.h>
#include <sys/socket.h>

#include "base/buf.h"
#include "base/time.h"
#include "bench.h"

enum { RIG_NODES_MAX = 30, RIGS_MAX = 8, RIG_WAIT_MS = 120000 };
enum report { REPORT_CHANGE, REPORT_DEAD, REPORT_ALIVE, REPORTS };

struct rig;

struct product {
    const char *name;
    /* Starts node i, connects its sockets, and subscribes. `first`: it has to join. */
    void (*start)(struct rig *r, size_t i, bool first);
    void (*change)(struct rig *r, size_t i, size_t number); /* does not wait */
    /* In the stream of reports, the number of a change or node stands between two texts. */
    const char *around[REPORTS][2];
};
extern const struct product kard_product, serf_product;

struct rig_node {
    pid_t pid;
    int ask, watch;  /* sockets; -1 while it is down */
    struct buf tail; /* of what `watch` brought */
    bool awaited;
    time_ms declared_at; /* when another node last reported it dead while it ran */
};

struct rig {
    const struct product *product;
    const char *program;
    char *dir;
    size_t n;
    int namespace;
    struct rig_node node[RIG_NODES_MAX];
    int64_t join_ns; /* the slowest; kard only */
    /* The report that is awaited, from `lack` more nodes. */
    enum report report;
    size_t number, lack;
    int64_t began_ns, took_ns;
    unsigned false_deaths;
};

/* product, program and n are set. Its files go into a new directory below `under`. */
void rig_start(struct rig *r, const char *under);
void rig_stop(struct rig *r);
/* Each of these begins a wait for all nodes to report it; rigs_await sets took_ns. */
void rig_change(struct rig *r, size_t number);
void rig_kill(struct rig *r, size_t i);
void rig_restart(struct rig *r, size_t i);
void rigs_await(struct rig *v, size_t n);
/* Reads reports for so long. */
void rigs_listen(struct rig *v, size_t n, time_ms ms);
/* Sent by all its nodes so far, IP headers included. */
double rig_bytes(const struct rig *r);

/* For products. */
int connect_soon(const struct sockaddr *to, socklen_t n, const char *name);
void send_all(int fd, const void *p, size_t n);

#endif
