/* vhost.c: the back end's side of vhost-user: features, memory and rings as the front end sets
 * them. */
#include "vale/switch/vhost.h"

#include <errno.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"
#include "vale/switch/port_type.h"

#define NET(feature) VHOST_BIT(VIRTIO_NET_F_##feature)

static const uint64_t features_offered = VHOST_BIT(VIRTIO_F_VERSION_1) |
                                         VHOST_BIT(VIRTIO_F_ANY_LAYOUT) |
                                         VHOST_BIT(VIRTIO_F_IN_ORDER) |
                                         VHOST_BIT(VIRTIO_F_RING_PACKED) |
                                         VHOST_BIT(VIRTIO_RING_F_INDIRECT_DESC) |
                                         VHOST_BIT(VHOST_F_PROTOCOL_FEATURES) | NET(MRG_RXBUF) |
                                         NET(MQ) | NET(MTU) | NET(CSUM) | NET(HOST_TSO4) |
                                         NET(HOST_TSO6) | NET(HOST_ECN) | NET(GUEST_CSUM) |
                                         NET(GUEST_TSO4) | NET(GUEST_TSO6) | NET(GUEST_ECN);
static const uint64_t protocol_offered = VHOST_BIT(VHOST_PROTOCOL_F_MQ) |
                                         VHOST_BIT(VHOST_PROTOCOL_F_REPLY_ACK);

static const struct request {
    enum { UNKNOWN, OF_DEVICE, OF_RING } subject;
    uint32_t bytes_min;
    bool has_reply;
} requests[VHOST_REQUESTS] = {
    [VHOST_GET_FEATURES] = {OF_DEVICE, 0, true},
    [VHOST_SET_FEATURES] = {OF_DEVICE, 8},
    [VHOST_SET_OWNER] = {OF_DEVICE, 0},
    [VHOST_RESET_OWNER] = {OF_DEVICE, 0},
    [VHOST_SET_MEM_TABLE] = {OF_DEVICE, 8},
    [VHOST_GET_PROTOCOL_FEATURES] = {OF_DEVICE, 0, true},
    [VHOST_SET_PROTOCOL_FEATURES] = {OF_DEVICE, 8},
    [VHOST_GET_QUEUE_NUM] = {OF_DEVICE, 0, true},
    [VHOST_SET_VRING_NUM] = {OF_RING, 8},
    [VHOST_SET_VRING_ADDR] = {OF_RING, 40},
    [VHOST_SET_VRING_BASE] = {OF_RING, 8},
    [VHOST_GET_VRING_BASE] = {OF_RING, 8, true},
    [VHOST_SET_VRING_KICK] = {OF_RING, 8},
    [VHOST_SET_VRING_CALL] = {OF_RING, 8},
    [VHOST_SET_VRING_ERR] = {OF_RING, 8},
    [VHOST_SET_VRING_ENABLE] = {OF_RING, 8},
};

/* --- rings ------------------------------------------------------------------------------------ */

static bool ring_map(struct vhost_ring *r)
{
    return virtq_map(&r->q, r->descriptors, r->driver_area, r->device_area);
}

static bool ring_start(struct vhost *v, struct vhost_ring *r)
{
    if (r->kick < 0) {
        r->q.packed = v->features & VHOST_BIT(VIRTIO_F_RING_PACKED);
        if (!ring_map(r))
            return false;
        virtq_resume(&r->q, r->base);
        virtq_want_kicks(&r->q, false);
    }
    return guest_take_eventfd(&v->port, &v->fds, &r->kick);
}

static void ring_stop(struct vhost_ring *r)
{
    if (r->kick >= 0)
        r->base = virtq_base(&r->q);
    guest_close_eventfd(&r->kick);
}

static bool ring_request(struct vhost *v, struct vhost_message *x)
{
    uint32_t index = x->ring.index & ~(uint32_t)VHOST_NO_FD, value = x->ring.value;
    if (index >= ARRAY_LEN(v->rings))
        return port_fail(&v->port, "the guest has more than 16 pairs of queues");
    struct vhost_ring *r = &v->rings[index];
    switch (x->request) {
    case VHOST_SET_VRING_NUM:
        if (value == 0 || value > VIRTQ_SIZE_MAX || value & (value - 1))
            return port_fail(&v->port, "a ring's size is not a power of two up to 32768");
        ring_stop(r);
        r->q.size = (uint16_t)value;
        return true;
    case VHOST_SET_VRING_ADDR:
        r->descriptors = x->ring.descriptors;
        r->driver_area = x->ring.driver_area;
        r->device_area = x->ring.device_area;
        return true;
    case VHOST_SET_VRING_BASE:
        r->base = value;
        return true;
    case VHOST_GET_VRING_BASE:
        ring_stop(r);
        x->ring.value = r->base;
        return true;
    case VHOST_SET_VRING_KICK:
        return ring_start(v, r);
    case VHOST_SET_VRING_CALL:
        guest_close_eventfd(&r->q.call);
        return x->ring.index & VHOST_NO_FD || guest_take_eventfd(&v->port, &v->fds, &r->q.call);
    case VHOST_SET_VRING_ENABLE:
        r->enabled = value;
        return true;
    default: /* errors are told by disconnecting */
        return true;
    }
}

/* --- the device ------------------------------------------------------------------------------- */

static void unmap_memory(struct vhost *v)
{
    while (v->memory.n)
        region_unmap(&v->memory.v[--v->memory.n].mapped);
}

static bool set_memory(struct vhost *v, const struct vhost_message *x)
{
    if (x->regions.n > VHOST_REGIONS_MAX || x->regions.n != v->fds.n ||
        x->bytes < 8 + x->regions.n * sizeof(struct vhost_region))
        return port_fail(&v->port, "the memory table does not match its size or its files");
    unmap_memory(v);
    for (unsigned i = 0; i < x->regions.n; i++, v->memory.n++) {
        const struct vhost_region *r = &x->regions.v[i];
        v->memory.v[i] = (struct virtq_region){r->guest_address, r->user_address};
        if (!region_map(&v->port, v->fds.v[i], r->file_offset, r->bytes, &v->memory.v[i].mapped))
            return false;
    }
    return true;
}

static bool device_request(struct vhost *v, struct vhost_message *x)
{
    switch (x->request) {
    case VHOST_GET_FEATURES:
        x->number = features_offered;
        return true;
    case VHOST_GET_PROTOCOL_FEATURES:
        x->number = protocol_offered;
        return true;
    case VHOST_GET_QUEUE_NUM:
        x->number = PORT_QUEUES_MAX;
        return true;
    case VHOST_SET_FEATURES:
        v->features = x->number;
        return !(x->number & ~features_offered) ||
               port_fail(&v->port, "the guest uses a feature that was not offered");
    case VHOST_SET_PROTOCOL_FEATURES:
        return !(x->number & ~protocol_offered) ||
               port_fail(&v->port, "the guest uses a feature that was not offered");
    case VHOST_SET_MEM_TABLE:
        return set_memory(v, x);
    case VHOST_RESET_OWNER:
        for (size_t i = 0; i < ARRAY_LEN(v->rings); i++)
            ring_stop(&v->rings[i]);
        return true;
    default: /* the connection is the owner */
        return true;
    }
}

/* Derives all that the worker uses anew, so that no order of messages leaves a stale pointer. */
static bool prepare(struct vhost *v)
{
    uint64_t f = v->features;
    v->header_bytes = f & (VHOST_BIT(VIRTIO_F_VERSION_1) | NET(MRG_RXBUF))
                          ? sizeof(struct virtio_net_hdr_mrg_rxbuf)
                          : sizeof(struct virtio_net_hdr);
    v->port.offloads = (f & NET(GUEST_CSUM) ? OFFLOAD_CHECKSUM : 0U) |
                       (f & NET(GUEST_TSO4) ? OFFLOAD_TCP4 : 0U) |
                       (f & NET(GUEST_TSO6) ? OFFLOAD_TCP6 : 0U) |
                       (f & NET(GUEST_ECN) ? OFFLOAD_ECN : 0U);
    v->from_guest.n = v->to_guest.n = v->port.wakeups_n = 0;
    v->owes_interrupt = true;
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++) {
        struct vhost_ring *r = &v->rings[i];
        struct vhost_queues *queues = i % 2 ? &v->from_guest : &v->to_guest;
        if (r->kick < 0 || (!r->enabled && f & VHOST_BIT(VHOST_F_PROTOCOL_FEATURES)))
            continue;
        if (!ring_map(r))
            return false;
        queues->v[queues->n++] = &r->q;
        if (i % 2)
            v->port.wakeups[v->port.wakeups_n++] = r->kick;
    }
    return true;
}

/* --- the connection --------------------------------------------------------------------------- */

static bool answer(struct vhost *v, struct vhost_message *x)
{
    const struct request *r = &requests[x->request < VHOST_REQUESTS ? x->request : 0];
    if (r->subject == UNKNOWN || x->bytes < r->bytes_min ||
        (x->flags & VHOST_VERSION_MASK) != VHOST_VERSION)
        return port_fail(&v->port, "a vhost-user message is unknown or too short");
    if (!(r->subject == OF_RING ? ring_request(v, x) : device_request(v, x)) || !prepare(v))
        return false;
    if (!r->has_reply && !(x->flags & VHOST_NEED_REPLY))
        return true;
    struct vhost_message reply = {
        x->request, VHOST_VERSION | VHOST_REPLY, sizeof(x->number), {r->has_reply ? x->number : 0}};
    int sent = fds_send(v->socket, &reply, VHOST_HEADER_BYTES + reply.bytes, NULL);
    return sent == -EAGAIN ? port_fail(&v->port, "the guest does not read replies") : sent == 0;
}

/* Reads no further than the message goes, since the next one has descriptors of its own. */
static int read_message(struct vhost *v)
{
    for (;;) {
        size_t have = v->message_bytes;
        uint64_t whole = VHOST_HEADER_BYTES +
                         (have < VHOST_HEADER_BYTES ? 0 : (uint64_t)v->message.bytes);
        ssize_t n = -EMSGSIZE;
        if (have == whole)
            return 1;
        if (whole <= sizeof(v->message))
            n = fds_receive(v->socket, (char *)&v->message + have, whole - have, &v->fds);
        if (n == -EMSGSIZE)
            port_fail(&v->port, "a vhost-user message is too long or has too many descriptors");
        if (n <= 0)
            return n == -EAGAIN ? 0 : -1;
        v->message_bytes += (size_t)n;
    }
}

static int vhost_serve(struct port *p)
{
    struct vhost *v = (struct vhost *)p;
    int r = read_message(v);
    if (r <= 0)
        return r;
    r = answer(v, &v->message) ? 1 : -1;
    v->message_bytes = 0;
    fds_close(&v->fds);
    return r;
}

static int vhost_open(const struct vale_switch_config *sw, const struct vale_port_config *config,
    struct fds *fds, struct port **ret, struct err *e)
{
    struct vhost *v = MEM_NEW(struct vhost);
    (void)sw, (void)config, (void)e;
    v->port.ops = &vhost_ops;
    v->socket = fds_take(fds, 0);
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++)
        v->rings[i] = (struct vhost_ring){.kick = -1,
            .q = {&v->port, &v->memory, .direction = i % 2 ? 0 : VRING_DESC_F_WRITE, .call = -1}};
    *ret = &v->port;
    return 0;
}

static bool vhost_is_ready(const struct port *p)
{
    const struct vhost *v = (const struct vhost *)p;
    return v->from_guest.n && v->to_guest.n;
}

static void vhost_close(struct port *p)
{
    struct vhost *v = (struct vhost *)p;
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++) {
        guest_close_eventfd(&v->rings[i].kick);
        guest_close_eventfd(&v->rings[i].q.call);
    }
    unmap_memory(v);
    fds_close(&v->fds);
    close(v->socket);
    free(v);
}

const struct port_type vhost_port_type = {
    SOCK_STREAM, vhost_open, vhost_serve, vhost_is_ready, vhost_close};
