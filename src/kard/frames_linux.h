/* frames_linux.h: agent/probe/frames.h on this host's kernel. */
#ifndef KAR_KARD_FRAMES_LINUX_H
#define KAR_KARD_FRAMES_LINUX_H

#include "agent/probe/frames.h"

struct frames_linux {
    struct frame_wire wire;
    int out, arp; /* sockets; -1: not open yet */
    struct beacon_tap {
        uint32_t link;
        int fd;
    } taps[FRAME_PARENTS_MAX];
    size_t taps_n, next_tap;
    bool warned;
};

/* Sockets are opened when they are first needed, and closed when the process ends. */
const struct frame_wire *frames_linux_init(struct frames_linux *f);

#endif
