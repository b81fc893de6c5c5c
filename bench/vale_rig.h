/* vale_rig.h: one contestant of bench_vale: a switch on one CPU and its guests on another. */
#ifndef KAR_BENCH_VALE_RIG_H
#define KAR_BENCH_VALE_RIG_H

#include <karvale.h>
#include <sys/types.h>

#include "vale/counters.h"
#include "vale_virtio.h"

enum { GUEST_CPU = 0, SWITCH_CPU = 1, RIG_PORTS_MAX = 128 };

enum contestant {
    KAR,
    TESTPMD,
    OVS,
    MEMCPY, /* of the same buffers on one core, which nobody else touches */
    COPIER, /* memcpy in the switch's place, between guests that write and read the payload */
    NOBODY, /* those guests alone: what a switch would reach that costs nothing */
};
enum guests {
    LIBKARVALE,
    VIRTIO,    /* vale_virtio.h */
    MIGRATING, /* the same, with the dirty page log on */
    DPDK_MEMIF,
    DPDK_SPLIT,
    DPDK_PACKED,
};

/* Of the benchmark's own guests. Those of DPDK keep frames going round between two ports. */
enum traffic {
    PAIRS,     /* each even port sends prepared frames to the next, as netmap's pkt-gen does */
    PAYLOAD,   /* the same, and every byte is written and read */
    SCATTERED, /* each even port to all odd ones in turn */
    BROADCAST, /* port 0 to all */
    FLOODED,   /* PAIRS, and a third port broadcasts all that it can */
    ONE_PAIR,  /* port 0 to port 1, and the others are silent */
};

struct setup {
    enum contestant contestant;
    enum guests guests;
    unsigned slots, ports;
    enum traffic traffic;
    unsigned macs; /* 0: one for each port */
    unsigned bytes;
    const char *program; /* another kard-vale; NULL: that of this build */
};

static inline bool has_dpdk_guests(const struct setup *is)
{
    return is->guests >= DPDK_MEMIF;
}

struct rig {
    struct setup is;
    char dir[32];
    pid_t switch_pid, guests_pid, database_pid;
    const struct vale_counters *counters; /* of kard-vale */
    int telemetry;                        /* of DPDK's guests */
    struct karvale *ports[RIG_PORTS_MAX];
    struct virtio *virtios[RIG_PORTS_MAX]; /* in their place */
    uint64_t sent[RIG_PORTS_MAX];
    uint64_t dirty_pages; /* that the switch has logged */
};

/* Leaves its processes stopped, so that contestants can take turns. */
void rig_open(struct rig *r, const struct setup *is);
void rig_run(const struct rig *r, bool runs);
void rig_close(struct rig *r);

/* Totals so far: frames that DPDK's guests received; the switch's cycles while it had frames. */
uint64_t rig_dpdk_frames(const struct rig *r);
void rig_cycles(const struct rig *r, double *ret_cycles, double *ret_frames);
/* Frames so far for which OVS had no flow. */
double rig_ovs_upcalls(const struct rig *r);
void pin_to(unsigned cpu);

#endif
