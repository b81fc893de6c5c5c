/* vhost_check.c: the periodic work of a vhost-user port, kept out of the path of frames: it drains
 * disabled transmit queues, and finds queues that do not move. */
#include "vale/switch/vhost.h"

enum {
    DRAIN_BUFFERS_MAX = 256, /* of a queue in one tick */
    CHECK_TICKS = 10,        /* two to three seconds */
};

static void drain(struct virtq *q)
{
    struct segment segments[FRAME_SEGMENTS_MAX];
    struct virtq_buffer buffer;
    unsigned n = 0;
    virtq_refresh(q);
    for (; n < DRAIN_BUFFERS_MAX && virtq_take(q, &buffer, segments); n++)
        virtq_complete(q, &buffer, 0);
    virtq_publish(q);
    vale_count(&q->port->counters->rx_packets, n);
    vale_count(&q->port->counters->rx_dropped, n);
}

/* Adds what it finds to `found`. */
static void check(const struct vhost_queues *queues, struct port_health *found)
{
    for (unsigned i = 0; i < queues->n; i++) {
        struct vhost_ring *r = (struct vhost_ring *)queues->v[i];
        bool to_guest = r->q.direction != 0, idle = r->checked_at == r->q.published;
        if (idle && !virtq_is_in_sync(&r->q))
            found->stuck = to_guest ? "the guest's receive ring is out of sync with the switch"
                                    : "the guest's transmit ring is out of sync with the switch";
        if (r->dropped && !to_guest)
            found->warning = "frames that the guest sends from an NVDIMM or other memory on a disk "
                             "are dropped";
        if (r->dropped && to_guest && idle)
            found->warning = "a receive queue has no buffers: the guest's interface is down, or "
                             "its driver has stopped reading";
        r->checked_at = r->q.published;
        r->dropped = false;
    }
}

void vhost_tick(struct port *p)
{
    struct vhost *v = (struct vhost *)p;
    struct port_health found = {0};
    /* Not in the first tick after a message: a front end starts a ring before it enables it, and
     * DPDK disables its rings while it changes its memory table. */
    for (unsigned i = 0; v->ticks && i < v->draining.n; i++)
        drain(v->draining.v[i]);
    if (++v->ticks % CHECK_TICKS)
        return;
    check(&v->to_guest, &found);
    check(&v->from_guest, &found);
    v->stuck = found.stuck;
    v->warning = found.warning;
}
