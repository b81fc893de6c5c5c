/* vhost.h: a vhost-user port, between its messages (vhost.c) and its frames (vhost_net.c). */
#ifndef KAR_VALE_SWITCH_VHOST_H
#define KAR_VALE_SWITCH_VHOST_H

#include "vale/switch/virtq.h"

struct vhost_ring {
    struct virtq q;
    uint64_t descriptors, driver_area, device_area;
    uint32_t base;
    int kick; /* the ring is started while it has one */
    bool enabled;
};

struct vhost_queues { /* that are started and enabled */
    unsigned n;
    struct virtq *v[PORT_QUEUES_MAX];
};

struct vhost {
    struct port port;
    struct vhost_queues from_guest, to_guest;
    unsigned turn; /* the queue that frames were last taken from */
    uint64_t features;
    uint32_t header_bytes; /* before each frame */
    bool owes_interrupt;   /* a process before us may have been killed before it sent one */
    struct virtq_memory memory;
    struct vhost_ring rings[2 * PORT_QUEUES_MAX]; /* even: to the guest */
    int socket;
    struct vhost_message message; /* as far as it has come */
    size_t message_bytes;
    struct fds fds;
};

extern const struct port_ops vhost_ops;

#endif
