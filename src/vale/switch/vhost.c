/* vhost.c: the back end's side of vhost-user: features, memory and rings as the front end sets
 * them. */
#include "vale/switch/vhost.h"

#include <errno.h>
#include <linux/if_ether.h>
#include <stdlib.h>
#include <sys/socket.h>
#include <unistd.h>

#include "base/mem.h"
#include "base/point.h"

#define NET(feature) VHOST_BIT(VIRTIO_NET_F_##feature)

/* The front end implements the control queue and GUEST_ANNOUNCE itself, but may show the guest only
 * what is offered here, and Linux rejects a device that has MQ without CTRL_VQ. */
static const uint64_t features_offered = VHOST_BIT(VHOST_F_LOG_ALL) |
                                         VHOST_BIT(VIRTIO_F_VERSION_1) |
                                         VHOST_BIT(VIRTIO_F_ANY_LAYOUT) |
                                         VHOST_BIT(VIRTIO_F_IN_ORDER) |
                                         VHOST_BIT(VIRTIO_F_RING_PACKED) |
                                         VHOST_BIT(VIRTIO_RING_F_INDIRECT_DESC) |
                                         VHOST_BIT(VHOST_F_PROTOCOL_FEATURES) | NET(MRG_RXBUF) |
                                         NET(MQ) | NET(MTU) | NET(CSUM) | NET(HOST_TSO4) |
                                         NET(HOST_TSO6) | NET(HOST_ECN) | NET(GUEST_CSUM) |
                                         NET(GUEST_TSO4) | NET(GUEST_TSO6) | NET(GUEST_ECN) |
                                         NET(CTRL_VQ) | NET(GUEST_ANNOUNCE);
static const uint64_t protocol_offered = VHOST_BIT(VHOST_PROTOCOL_F_MQ) |
                                         VHOST_BIT(VHOST_PROTOCOL_F_LOG_SHMFD) |
                                         VHOST_BIT(VHOST_PROTOCOL_F_RARP) |
                                         VHOST_BIT(VHOST_PROTOCOL_F_REPLY_ACK);

static const struct request {
    enum { UNKNOWN, OF_DEVICE, OF_RING } subject;
    uint32_t bytes_min;
    uint32_t reply_bytes; /* 0: it is only acknowledged, on request */
} requests[VHOST_REQUESTS] = {
    [VHOST_GET_FEATURES] = {OF_DEVICE, 0, 8},
    [VHOST_SET_FEATURES] = {OF_DEVICE, 8},
    [VHOST_SET_OWNER] = {OF_DEVICE, 0},
    [VHOST_RESET_OWNER] = {OF_DEVICE, 0},
    [VHOST_SET_MEM_TABLE] = {OF_DEVICE, 8},
    [VHOST_SET_LOG_BASE] = {OF_DEVICE, 16, 16}, /* rust-vmm expects the request back */
    [VHOST_SET_LOG_FD] = {OF_DEVICE, 0},
    [VHOST_SEND_RARP] = {OF_DEVICE, 8},
    [VHOST_GET_PROTOCOL_FEATURES] = {OF_DEVICE, 0, 8},
    [VHOST_SET_PROTOCOL_FEATURES] = {OF_DEVICE, 8},
    [VHOST_GET_QUEUE_NUM] = {OF_DEVICE, 0, 8},
    [VHOST_SET_VRING_NUM] = {OF_RING, 8},
    [VHOST_SET_VRING_ADDR] = {OF_RING, 40},
    [VHOST_SET_VRING_BASE] = {OF_RING, 8},
    [VHOST_GET_VRING_BASE] = {OF_RING, 8, 8},
    [VHOST_SET_VRING_KICK] = {OF_RING, 8},
    [VHOST_SET_VRING_CALL] = {OF_RING, 8},
    [VHOST_SET_VRING_ERR] = {OF_RING, 8},
    [VHOST_SET_VRING_ENABLE] = {OF_RING, 8},
};

/* --- the dirty page log ----------------------------------------------------------------------- */

static bool must_log(const struct vhost *v)
{
    return v->features & VHOST_BIT(VHOST_F_LOG_ALL);
}

/* QEMU frees its log when a migration ends and when it stops the device. If it restarts the device
 * during a migration, it starts the rings before it sends the new log. They wait for that log:
 * marks in the old one would be lost. */
static void drop_log(struct vhost *v)
{
    region_unmap(&v->log.bits);
    fds_close(&v->log_fds);
}

static void move_fds(struct fds *to, struct fds *from)
{
    *to = *from;
    from->n = 0;
}

static bool set_log(struct vhost *v, const struct vhost_message *x, struct fds *fds)
{
    drop_log(v);
    if (fds->n != 1 || !guest_file_is_memory(fds->v[0]))
        return port_fail(&v->port, "the dirty page log is not in shared memory");
    v->log.skips_buffers = POINT_IS_ARMED("dirty-log-broken");
    v->log_message = *x;
    move_fds(&v->log_fds, fds);
    return region_map(&v->port, v->log_fds.v[0], x->log.file_offset, x->log.bytes, &v->log.bits);
}

/* --- rings ------------------------------------------------------------------------------------ */

static bool ring_map(struct vhost_ring *r)
{
    return virtq_map(&r->q, r->descriptors, r->driver_area, r->device_area);
}

static bool ring_start(struct vhost *v, struct vhost_ring *r, struct fds *fds)
{
    if (r->kick < 0) {
        r->q.log = NULL; /* vhost_prepare logs these writes */
        r->q.packed = v->features & VHOST_BIT(VIRTIO_F_RING_PACKED);
        if (!ring_map(r))
            return false;
        virtq_resume(&r->q, r->base);
        virtq_want_kicks(&r->q, false);
    }
    return guest_take_eventfd(&v->port, fds, &r->kick);
}

static void ring_stop(struct vhost *v, struct vhost_ring *r)
{
    if (r->kick < 0)
        return;
    r->base = virtq_base(&r->q);
    guest_close_eventfd(&r->kick);
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++)
        if (v->rings[i].kick >= 0)
            return;
    drop_log(v);
}

static bool ring_request(struct vhost *v, struct vhost_message *x, struct fds *fds)
{
    uint32_t index = x->ring.index & ~(uint32_t)VHOST_NO_FD, value = x->ring.value;
    if (index >= ARRAY_LEN(v->rings))
        return port_fail(&v->port, "the guest has more than 16 pairs of queues");
    struct vhost_ring *r = &v->rings[index];
    switch (x->request) {
    case VHOST_SET_VRING_NUM:
        if (value == 0 || value > VIRTQ_SIZE_MAX || value & (value - 1))
            return port_fail(&v->port, "a ring's size is not a power of two up to 32768");
        ring_stop(v, r);
        r->q.size = (uint16_t)value;
        return true;
    case VHOST_SET_VRING_ADDR:
        r->descriptors = x->ring.descriptors;
        r->driver_area = x->ring.driver_area;
        r->device_area = x->ring.device_area;
        r->q.logs_device_area = value & VHOST_RING_LOG;
        r->q.device_area_in_log = x->ring.log;
        return true;
    case VHOST_SET_VRING_BASE:
        r->base = value;
        return true;
    case VHOST_GET_VRING_BASE:
        ring_stop(v, r);
        x->ring.value = r->base;
        return true;
    case VHOST_SET_VRING_KICK:
        return ring_start(v, r, fds);
    case VHOST_SET_VRING_CALL:
        guest_close_eventfd(&r->q.call);
        return x->ring.index & VHOST_NO_FD || guest_take_eventfd(&v->port, fds, &r->q.call);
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
    v->memory.unmapped_n = 0;
    fds_close(&v->memory_fds);
}

/* The front end sends all of the guest's shared memory, also such that holds no frames. */
static bool set_memory(struct vhost *v, const struct vhost_message *x, struct fds *fds)
{
    if (x->regions.n > VHOST_REGIONS_MAX || x->regions.n != fds->n ||
        x->bytes < 8 + x->regions.n * sizeof(struct vhost_region))
        return port_fail(&v->port, "the memory table does not match its size or its files");
    unmap_memory(v);
    v->memory_message = *x;
    move_fds(&v->memory_fds, fds);
    for (unsigned i = 0; i < x->regions.n; i++) {
        const struct vhost_region *r = &x->regions.v[i];
        if (!guest_file_is_memory(v->memory_fds.v[i])) {
            v->memory.unmapped[v->memory.unmapped_n++] = *r;
            continue;
        }
        struct virtq_region *to = &v->memory.v[v->memory.n++];
        *to = (struct virtq_region){r->guest_address, r->user_address};
        if (!region_map(&v->port, v->memory_fds.v[i], r->file_offset, r->bytes, &to->mapped))
            return false;
    }
    return v->memory.n || !v->memory.unmapped_n ||
           port_fail(
               &v->port, "the guest's memory is neither a memfd nor a file on tmpfs or hugetlbfs");
}

/* A reverse ARP request (RFC 903) from the guest, which makes all switches learn its new place. */
static void queue_rarp(struct vhost *v, const uint8_t mac[ETH_ALEN])
{
    /* The EtherType; hardware Ethernet; protocol IPv4; the lengths of their addresses; opcode 3. */
    static const uint8_t fixed[] = {0x80, 0x35, 0, 1, 8, 0, ETH_ALEN, 4, 0, 3};
    enum { SENDER = 2 * ETH_ALEN + sizeof(fixed), TARGET = SENDER + ETH_ALEN + 4 };
    memset(v->rarp, 0xff, ETH_ALEN);
    memcpy(v->rarp + ETH_ALEN, mac, ETH_ALEN);
    memcpy(v->rarp + SENDER - sizeof(fixed), fixed, sizeof(fixed));
    memcpy(v->rarp + SENDER, mac, ETH_ALEN);
    memcpy(v->rarp + TARGET, mac, ETH_ALEN);
    v->owes_rarp = true;
}

static bool device_request(struct vhost *v, struct vhost_message *x, struct fds *fds)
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
        if (must_log(v) && !(x->number & VHOST_BIT(VHOST_F_LOG_ALL)))
            drop_log(v);
        v->features = x->number;
        return !(x->number & ~features_offered) ||
               port_fail(&v->port, "the guest uses a feature that was not offered");
    case VHOST_SET_PROTOCOL_FEATURES:
        return !(x->number & ~protocol_offered) ||
               port_fail(&v->port, "the guest uses a feature that was not offered");
    case VHOST_SET_MEM_TABLE:
        return set_memory(v, x, fds);
    case VHOST_SET_LOG_BASE:
        return set_log(v, x, fds);
    case VHOST_SEND_RARP:
        queue_rarp(v, x->mac);
        return true;
    case VHOST_RESET_OWNER:
        for (size_t i = 0; i < ARRAY_LEN(v->rings); i++)
            ring_stop(v, &v->rings[i]);
        return true;
    default: /* the connection is the owner, and signalling the eventfd of SET_LOG_FD is optional */
        return true;
    }
}

static const struct request *request_of(const struct vhost_message *x)
{
    return &requests[x->request < VHOST_REQUESTS ? x->request : 0];
}

bool vhost_apply(struct vhost *v, struct vhost_message *x, struct fds *fds)
{
    const struct request *r = request_of(x);
    if (r->subject == UNKNOWN || x->bytes < r->bytes_min ||
        (x->flags & VHOST_VERSION_MASK) != VHOST_VERSION)
        return port_fail(&v->port, "a vhost-user message is unknown or too short");
    return r->subject == OF_RING ? ring_request(v, x, fds) : device_request(v, x, fds);
}

/* Derives all that the worker uses anew, so that no order of messages leaves a stale pointer. */
bool vhost_prepare(struct vhost *v)
{
    uint64_t f = v->features;
    v->header_bytes = f & (VHOST_BIT(VIRTIO_F_VERSION_1) | NET(MRG_RXBUF))
                          ? sizeof(struct virtio_net_hdr_mrg_rxbuf)
                          : sizeof(struct virtio_net_hdr);
    v->port.offloads = (f & NET(GUEST_CSUM) ? OFFLOAD_CHECKSUM : 0U) |
                       (f & NET(GUEST_TSO4) ? OFFLOAD_TCP4 : 0U) |
                       (f & NET(GUEST_TSO6) ? OFFLOAD_TCP6 : 0U) |
                       (f & NET(GUEST_ECN) ? OFFLOAD_ECN : 0U);
    v->from_guest.n = v->to_guest.n = v->draining.n = v->port.wakeups_n = v->turn = v->ticks = 0;
    v->stuck = v->warning = NULL;
    v->owes_interrupt = true;
    if (must_log(v) && !v->log.bits.bytes)
        return true;
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++) {
        struct vhost_ring *r = &v->rings[i];
        bool enabled = r->enabled || !(f & VHOST_BIT(VHOST_F_PROTOCOL_FEATURES));
        if (r->kick < 0)
            continue;
        if (!ring_map(r))
            return false;
        r->q.log = must_log(v) ? &v->log : NULL;
        if (r->q.log)
            virtq_log_ring(&r->q);
        if (i % 2 && enabled) {
            v->from_guest.v[v->from_guest.n++] = &r->q;
            v->port.wakeups[v->port.wakeups_n++] = r->kick;
        } else if (i % 2) {
            v->draining.v[v->draining.n++] = &r->q;
        } else if (enabled) {
            v->to_guest.v[v->to_guest.n++] = &r->q;
        }
    }
    return !port_has_failed(&v->port);
}

/* --- the connection --------------------------------------------------------------------------- */

static bool answer(struct vhost *v, struct vhost_message *x)
{
    uint32_t bytes = request_of(x)->reply_bytes;
    if (!vhost_apply(v, x, &v->fds) || !vhost_prepare(v))
        return false;
    if (!bytes && !(x->flags & VHOST_NEED_REPLY))
        return true;
    struct vhost_message reply = {
        x->request, VHOST_VERSION | VHOST_REPLY, bytes ? bytes : sizeof(x->number)};
    memcpy(&reply.log, &x->log, bytes);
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

struct vhost *vhost_new(int socket)
{
    struct vhost *v = MEM_NEW(struct vhost);
    v->port.ops = &vhost_ops;
    v->socket = socket;
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++)
        v->rings[i] = (struct vhost_ring){.kick = -1,
            .q = {&v->port, &v->memory, .direction = i % 2 ? 0 : VRING_DESC_F_WRITE, .call = -1}};
    return v;
}

static int vhost_open(const struct vale_switch_config *sw, const struct vale_port_config *config,
    struct fds *fds, struct port **ret, struct err *e)
{
    (void)sw, (void)config, (void)e;
    *ret = &vhost_new(fds_take(fds, 0))->port;
    return 0;
}

static bool vhost_is_ready(const struct port *p)
{
    const struct vhost *v = (const struct vhost *)p;
    return v->from_guest.n && v->to_guest.n;
}

static bool vhost_drains(const struct port *p)
{
    return ((const struct vhost *)p)->draining.n;
}

static struct port_health vhost_health(const struct port *p)
{
    const struct vhost *v = (const struct vhost *)p;
    return (struct port_health){must_log(v) && v->log.bits.bytes, v->stuck, v->warning};
}

static void vhost_close(struct port *p)
{
    struct vhost *v = (struct vhost *)p;
    for (size_t i = 0; i < ARRAY_LEN(v->rings); i++) {
        guest_close_eventfd(&v->rings[i].kick);
        guest_close_eventfd(&v->rings[i].q.call);
    }
    unmap_memory(v);
    drop_log(v);
    fds_close(&v->fds);
    close(v->socket);
    free(v);
}

const struct port_type vhost_port_type = {SOCK_STREAM, vhost_open, vhost_serve, vhost_is_ready,
    vhost_close, vhost_save, vhost_restore, .drains = vhost_drains, .health = vhost_health};
