/* vhost.h: a vhost-user port: its messages (vhost.c), its frames (vhost_net.c), the periodic check
 * of its queues (vhost_check.c) and its state for a new process (vhost_save.c). */
#ifndef KAR_VALE_SWITCH_VHOST_H
#define KAR_VALE_SWITCH_VHOST_H

#include "vale/switch/port_type.h"
#include "vale/switch/virtq.h"

struct vhost_ring {
    struct virtq q; /* first: a queue can be cast to its ring */
    uint64_t descriptors, driver_area, device_area;
    uint32_t base;
    int kick; /* the ring is started while it has one */
    bool enabled;
    /* For vhost_check.c. */
    uint16_t checked_at; /* the position at the last check */
    bool dropped;        /* since then: to the guest for lack of buffers, from it as unmapped */
};

struct vhost_queues {
    unsigned n;
    struct virtq *v[PORT_QUEUES_MAX];
};

struct vhost {
    struct port port;
    struct vhost_queues from_guest, to_guest; /* started and enabled */
    unsigned turn;                            /* the queue that frames were last taken from */
    uint64_t features;
    uint32_t header_bytes; /* before each frame */
    bool owes_interrupt;   /* a process before us may have been killed before it sent one */
    bool owes_rarp;
    uint8_t rarp[60];
    struct vhost_queues draining;         /* from the guest, started but disabled */
    unsigned ticks;                       /* since the last message */
    _Atomic(const char *) stuck, warning; /* the result of the last check; NULL: none */
    struct virtq_memory memory;
    struct virtq_log log;
    /* The messages that set those two, kept with their files for a new process. */
    struct vhost_message memory_message, log_message;
    struct fds memory_fds, log_fds;
    struct vhost_ring rings[2 * PORT_QUEUES_MAX]; /* even: to the guest */
    int socket;
    struct vhost_message message; /* as far as it has come */
    size_t message_bytes;
    struct fds fds;
};

extern const struct port_ops vhost_ops;

/* vhost.c. A port without a guest's state; it owns the socket. */
struct vhost *vhost_new(int socket);
/* Applies a message, takes the descriptors that it keeps, and leaves the reply's payload in `x`.
 * vhost_prepare must follow before the port runs. false from either: the port has failed. */
bool vhost_apply(struct vhost *v, struct vhost_message *x, struct fds *fds);
bool vhost_prepare(struct vhost *v);

/* vhost_check.c: port_ops.tick. */
void vhost_tick(struct port *p);

/* vhost_save.c: port_type.save and restore. */
void vhost_save(const struct port *p, struct value *to, struct saved_fds *fds);
struct port *vhost_restore(
    const struct vale_port_config *config, const struct value *from, struct saved_fds *fds);

#endif
