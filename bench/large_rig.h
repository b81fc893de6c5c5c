/* large_rig.h: real kards on loopback, of which the first holds a large history (large_past.h).
 * Between rig_open and rig_close the working directory is their lab. */
#ifndef KAR_BENCH_LARGE_RIG_H
#define KAR_BENCH_LARGE_RIG_H

#include <stdbool.h>
#include <stddef.h>

enum { RIG_NODES = 4, RIG_LINE = 1024, HELD_MAX_MS = 50 };

/* Founds the cluster on n1, and leaves that stopped. Returns the bytes of its history. */
size_t rig_open(bool snapshot, size_t objects_per_change);
void rig_close(void);

#define PATH_OF(node, below) rig_path(node, below, (char[64]){0})
char *rig_path(int node, const char *below, char ret[64]);

void rig_start(int node);
void rig_signal(int node, int signal);
void rig_kill(int node);
/* A field of /proc/PID/status, such as "VmRSS:". */
double rig_memory_mib(int node, const char *field);

/* These ask `node`, and end the benchmark unless it answers (karctl: with 0 or `also`). Meanwhile
 * this node and the higher ones are asked for agent.info every 2 ms, at times for status. They
 * return the longest wait for that, in ms. */
#define KARCTL_ON(node, ...) rig_karctl(node, (const char *[]){__VA_ARGS__, NULL}, 0)
double rig_karctl(int node, const char *const *words, int also);
double rig_call(int node, const char *method);
double rig_idle(int node, unsigned seconds);

/* More about the last of those calls. */
struct rig_waits {
    double cpu_ms;    /* the most processor time that a kard used during one such wait */
    double queued_ms; /* the longest wait for the method below */
};
struct rig_waits rig_waits(void);
/* From now on `node` is also asked for this method, which is not quick, on its own connection. */
void rig_queue(const char *method);

/* How many lines of karctl's last output begin so; ret_rest gets the rest of the last one. */
size_t rig_lines(const char *prefix, char ret_rest[RIG_LINE]);

double now_s(void);
void keep_worst(double *worst, double x);

#endif
