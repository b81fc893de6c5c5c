/* driver.c: see driver.h. Descriptor i of a ring always has buffer i. */
#include "driver.h"

#include <assert.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <unistd.h>

#define NET(feature) VHOST_BIT(VIRTIO_NET_F_##feature)

enum { TABLE = SHARED_BYTES - 16 * SLOTS }; /* indirect, for one frame at a time */

uint8_t *frame_fill(uint8_t *frame, uint32_t bytes, uint8_t from, uint8_t to, unsigned seed)
{
    memcpy(frame, (uint8_t[]){2, 0, 0, 0, 0, to, 2, 0, 0, 0, 0, from, 0x88, 0xb5}, 14);
    if (to == 0xff)
        memset(frame, 0xff, 6);
    for (uint32_t i = 14; i < bytes; i++)
        frame[i] = (uint8_t)(seed + i % 251);
    return frame;
}

void *driver_ring(const struct driver *d, unsigned ring, unsigned area)
{
    return d->memory + ring * RING_BYTES + area;
}

static uint32_t buffer(unsigned ring, unsigned slot)
{
    return RINGS * RING_BYTES + (ring * SLOTS + slot % SLOTS) * BUFFER_BYTES;
}

static uint32_t header_bytes(const struct driver *d)
{
    return d->is.layout == MEMIF ? 0 : d->is.legacy ? 10 : 12;
}

static uint32_t least(uint32_t a, uint32_t b)
{
    return a < b ? a : b;
}

/* --- rings ------------------------------------------------------------------------------------ */

/* `at` is a position in the ring, or in the indirect table. */
static void describe(const struct driver *d, void *table, unsigned at, uint32_t offset,
    uint32_t bytes, uint16_t flags, uint16_t id)
{
    if (d->is.layout == MEMIF) {
        ((struct memif_ring *)table)->slots[at % SLOTS] = (struct memif_slot){
            flags & MEMIF_MORE, 0, bytes, offset};
    } else if (d->is.layout == SPLIT) {
        ((struct vring_desc *)table)[at % SLOTS] = (struct vring_desc){
            GUEST_ADDRESS + offset, bytes, flags, (at + 1) % SLOTS};
    } else {
        struct vring_packed_desc *x = (struct vring_packed_desc *)table + at % SLOTS;
        x->addr = GUEST_ADDRESS + offset;
        x->len = bytes;
        x->id = flags & VRING_DESC_F_NEXT ? UINT16_MAX : id;
        SHARED_RELEASE(x->flags, flags | (at & SLOTS ? VIRTQ_USED : VIRTQ_AVAILABLE));
    }
}

static void offer(struct driver *d, unsigned ring, uint32_t bytes, uint32_t piece)
{
    struct memif_ring *memif = driver_ring(d, ring, 0);
    struct vring_avail *avail = driver_ring(d, ring, DRIVER_AREA);
    bool indirect = d->is.indirect && ring % 2 == TX;
    uint16_t at = d->rings[ring].offered, id = at % SLOTS,
             n = (uint16_t)((bytes + piece - 1) / piece);
    for (unsigned i = n; i--;)
        describe(d, indirect ? (void *)(d->memory + TABLE) : memif, indirect ? i : at + i,
            buffer(ring, at + i), least(piece, bytes - i * piece),
            (uint16_t)((i + 1 < n ? VRING_DESC_F_NEXT : 0) | (ring % 2 ? 0 : VRING_DESC_F_WRITE)),
            id);
    if (indirect)
        describe(d, memif, at, TABLE, 16U * n, VRING_DESC_F_INDIRECT, id);
    d->rings[ring].offered += d->rings[ring].chain[id] = indirect ? 1 : n;
    if (d->is.layout == MEMIF)
        SHARED_RELEASE(memif->head, d->rings[ring].offered);
    if (d->is.layout == SPLIT) {
        avail->ring[avail->idx % SLOTS] = id;
        SHARED_RELEASE(avail->idx, avail->idx + 1);
    }
}

/* The oldest buffer, if the switch has given it back. */
static bool take_back(struct driver *d, unsigned ring, uint32_t *ret_bytes)
{
    uint16_t at = d->rings[ring].taken, id = at % SLOTS;
    struct memif_ring *memif = driver_ring(d, ring, 0);
    struct vring_packed_desc *packed = driver_ring(d, ring, 16U * id);
    struct vring_used *used = driver_ring(d, ring, DEVICE_AREA);
    unsigned both = VIRTQ_USED | VIRTQ_AVAILABLE;
    if (d->is.layout == MEMIF   ? SHARED_ACQUIRE(memif->tail) == at
        : d->is.layout == SPLIT ? SHARED_ACQUIRE(used->idx) == d->rings[ring].used
                                : (SHARED_ACQUIRE(packed->flags) & both) != (at & SLOTS ? 0 : both))
        return false;
    struct vring_used_elem e = d->is.layout == MEMIF
                                   ? (struct vring_used_elem){id, memif->slots[id].bytes}
                               : d->is.layout == SPLIT
                                   ? used->ring[d->rings[ring].used++ % SLOTS]
                                   : (struct vring_used_elem){packed->id, packed->len};
    assert(at != d->rings[ring].offered && e.id == id);
    d->rings[ring].taken += d->rings[ring].chain[id];
    *ret_bytes = e.len;
    return true;
}

static unsigned room(const struct driver *d, unsigned ring)
{
    return (uint16_t)(d->rings[ring].taken + SLOTS - d->rings[ring].offered);
}

static void refill(struct driver *d, unsigned ring)
{
    for (unsigned n = d->is.rx_chain ? d->is.rx_chain : 1; room(d, ring) >= n;)
        offer(d, ring, n * BUFFER_BYTES, BUFFER_BYTES);
}

bool driver_send(struct driver *d, unsigned queue, const uint8_t *frame, uint32_t bytes,
    const struct virtio_net_hdr *offload)
{
    static uint8_t whole[SLOTS * BUFFER_BYTES];
    uint32_t ring = 2 * queue + TX, piece = d->is.piece ? d->is.piece : BUFFER_BYTES, ignored;
    memcpy(whole, offload ? offload : &(struct virtio_net_hdr){0}, sizeof(*offload));
    memcpy(whole + header_bytes(d), frame, bytes);
    bytes += header_bytes(d);
    while (take_back(d, ring, &ignored))
        ;
    if (bytes > room(d, ring) * piece)
        return false;
    for (uint32_t i = 0; i * piece < bytes; i++)
        memcpy(d->memory + buffer(ring, d->rings[ring].offered + i), whole + i * piece,
            least(piece, bytes - i * piece));
    offer(d, ring, bytes, piece);
    shared_fence();
    uint16_t *flags = driver_ring(
        d, ring, (unsigned[]){4, DEVICE_AREA, DEVICE_AREA + 2}[d->is.layout]);
    if (SHARED_READ(*flags) == 0)
        eventfd_write(d->kicks[ring], 1);
    return true;
}

uint32_t driver_receive(
    struct driver *d, unsigned queue, uint8_t *ret, struct virtio_net_hdr *ret_offload)
{
    static uint8_t whole[SLOTS * BUFFER_BYTES];
    const struct memif_ring *memif = driver_ring(d, 2 * queue, 0);
    uint32_t ring = 2 * queue, all = 0, buffers = 0, bytes;
    for (bool more = true; more; all += bytes) {
        unsigned at = d->rings[ring].taken;
        if (!take_back(d, ring, &bytes)) {
            assert(all == 0);
            return 0;
        }
        for (uint32_t i = 0; i < bytes; i += BUFFER_BYTES)
            memcpy(whole + all + i, d->memory + buffer(ring, at + i / BUFFER_BYTES),
                least(BUFFER_BYTES, bytes - i));
        more = d->is.layout == MEMIF ? memif->slots[at % SLOTS].flags
                                     : !d->is.legacy && ++buffers != whole[10];
    }
    refill(d, ring);
    if (ret_offload)
        memcpy(ret_offload, whole, sizeof(*ret_offload));
    memcpy(ret, whole + header_bytes(d), all - header_bytes(d));
    return all - header_bytes(d);
}

/* --- messages --------------------------------------------------------------------------------- */

static struct memif_message *add_memif(struct driver *d, uint16_t type, int fd)
{
    struct message *m = &d->handshake[d->handshake_n++];
    m->memif.type = type;
    m->bytes = sizeof(m->memif);
    m->fds = (struct fds){{fd}, fd >= 0};
    return &m->memif;
}

static void memif_handshake(struct driver *d, uint16_t rings)
{
    add_memif(d, MEMIF_INIT, -1)->init.version = MEMIF_VERSION;
    add_memif(d, MEMIF_ADD_REGION, d->memfd)->region.bytes = SHARED_BYTES;
    for (uint16_t i = 0; i < rings; i++) {
        struct memif_message *m = add_memif(d, MEMIF_ADD_RING, i % 2 ? d->kicks[i] : d->calls[i]);
        m->ring = (__typeof__(m->ring)){i % 2, i / 2, 0, i * RING_BYTES, __builtin_ctz(SLOTS)};
        ((struct memif_ring *)driver_ring(d, i, 0))->cookie = MEMIF_COOKIE;
    }
    add_memif(d, MEMIF_CONNECT, -1);
}

struct message vhost_says(uint32_t request, uint32_t bytes, uint64_t number, int fd)
{
    return (struct message){.vhost = {request, VHOST_VERSION, bytes, {number}},
        .bytes = VHOST_HEADER_BYTES + bytes,
        .fds = {{fd, fd}, fd >= 0}};
}

static struct message *add_vhost(
    struct driver *d, uint32_t request, uint32_t bytes, uint64_t number, int fd)
{
    d->handshake[d->handshake_n] = vhost_says(request, bytes, number, fd);
    return &d->handshake[d->handshake_n++];
}

/* The base is always that of a new ring: QEMU knows no better after its back end was killed. */
static void vhost_handshake(struct driver *d, uint16_t rings)
{
    bool packed = d->is.layout == PACKED;
    add_vhost(d, VHOST_SET_FEATURES, 8,
        VHOST_BIT(VHOST_F_PROTOCOL_FEATURES) | VHOST_BIT(VIRTIO_RING_F_INDIRECT_DESC) |
            (d->is.legacy ? 0 : VHOST_BIT(VIRTIO_F_VERSION_1)) |
            (d->is.rx_chain ? 0 : NET(MRG_RXBUF)) | (packed ? VHOST_BIT(VIRTIO_F_RING_PACKED) : 0) |
            (d->is.offloads ? NET(CSUM) | NET(HOST_TSO4) | NET(GUEST_CSUM) | NET(GUEST_TSO4) : 0),
        -1);
    struct message *m = add_vhost(d, VHOST_SET_MEM_TABLE, 72, 2, d->memfd);
    m->vhost.regions.v[0] = (struct vhost_region){GUEST_ADDRESS, SEAM, USER_ADDRESS, 0};
    m->vhost.regions.v[1] = (struct vhost_region){
        GUEST_ADDRESS + SEAM, SHARED_BYTES - SEAM, USER_ADDRESS + SEAM, SEAM};
    m->fds.n = 2;
    for (uint16_t i = 0; i < rings; i++) {
        uint64_t at = USER_ADDRESS + (uint64_t)i * RING_BYTES;
        add_vhost(d, VHOST_SET_VRING_NUM, 8, i, -1)->vhost.ring.value = SLOTS;
        add_vhost(d, VHOST_SET_VRING_BASE, 8, i, -1)->vhost.ring.value = packed ? 0x8000 : 0;
        add_vhost(d, VHOST_SET_VRING_ADDR, 40, i, -1)->vhost.ring = (__typeof__(m->vhost.ring)){
            i, 0, at, at + DEVICE_AREA, at + DRIVER_AREA};
        add_vhost(d, VHOST_SET_VRING_KICK, 8, i, d->kicks[i]);
        add_vhost(d, VHOST_SET_VRING_CALL, 8, i, d->calls[i]);
        add_vhost(d, VHOST_SET_VRING_ENABLE, 8, i, -1)->vhost.ring.value = 1;
    }
}

bool driver_say(struct driver *d, const struct message *m)
{
    int r = fds_send(d->socket, m, m->bytes, &m->fds) < 0 ? -1 : 1;
    while (d->port && r > 0)
        r = d->type->serve(d->port);
    return r >= 0;
}

bool driver_shake_hands(struct driver *d)
{
    for (size_t i = 0; i < d->handshake_n; i++)
        if (!driver_say(d, &d->handshake[i]))
            return false;
    return true;
}

/* --- migration -------------------------------------------------------------------------------- */

static bool changes_for_log(const struct message *m)
{
    return m->vhost.request == VHOST_SET_FEATURES || m->vhost.request == VHOST_SET_VRING_ADDR;
}

static void prepare_migration(struct driver *d)
{
    struct message *m = d->migration;
    d->log_fd = memfd_create("log", MFD_CLOEXEC);
    d->log = mmap(NULL, LOG_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, d->log_fd, 0);
    int sized = ftruncate(d->log_fd, LOG_BYTES);
    assert(sized == 0 && d->log != MAP_FAILED);
    *m++ = vhost_says(VHOST_SET_PROTOCOL_FEATURES, 8,
        VHOST_BIT(VHOST_PROTOCOL_F_LOG_SHMFD) | VHOST_BIT(VHOST_PROTOCOL_F_RARP), -1);
    *m++ = vhost_says(VHOST_SET_LOG_BASE, 16, LOG_BYTES, d->log_fd);
    *m++ = vhost_says(VHOST_SET_LOG_FD, 0, 0, d->calls[0]);
    for (size_t i = 0; i < d->handshake_n; i++) {
        if (!changes_for_log(&d->handshake[i]))
            continue;
        *m = d->handshake[i];
        struct vhost_message *x = &m++->vhost;
        if (x->request == VHOST_SET_FEATURES) {
            x->number |= VHOST_BIT(VHOST_F_LOG_ALL);
        } else {
            x->ring.value = VHOST_RING_LOG;
            x->ring.log = x->ring.device_area - USER_ADDRESS + GUEST_ADDRESS;
        }
    }
    d->migration_n = (size_t)(m - d->migration);
}

bool driver_log(struct driver *d, bool on)
{
    const struct message *v = on ? d->migration : d->handshake;
    for (size_t i = 0; i < (on ? d->migration_n : d->handshake_n); i++)
        if ((on || changes_for_log(&v[i])) && !driver_say(d, &v[i]))
            return false;
    return true;
}

void driver_log_sync(struct driver *d)
{
    d->copy = d->copy ? d->copy : malloc(SHARED_BYTES);
    assert(d->copy);
    memset(d->log, 0, LOG_BYTES);
    memcpy(d->copy, d->memory, SHARED_BYTES);
}

bool driver_log_is_complete(const struct driver *d)
{
    for (uint32_t at = 0; at < SHARED_BYTES; at += VHOST_LOG_PAGE_BYTES) {
        uint32_t page = (GUEST_ADDRESS + at) / VHOST_LOG_PAGE_BYTES;
        if (!(d->log[page / 8] & 1 << page % 8) &&
            memcmp(d->copy + at, d->memory + at, least(VHOST_LOG_PAGE_BYTES, SHARED_BYTES - at)) !=
                0)
            return false;
    }
    return true;
}

/* --- life ------------------------------------------------------------------------------------- */

void driver_init(struct driver *d, struct style is)
{
    *d = (struct driver){is, .memfd = memfd_create("guest", MFD_CLOEXEC), .socket = -1,
        .type = is.layout == MEMIF ? &memif_port_type : &vhost_port_type};
    d->memory = mmap(NULL, SHARED_BYTES, PROT_READ | PROT_WRITE, MAP_SHARED, d->memfd, 0);
    int sized = ftruncate(d->memfd, SHARED_BYTES);
    assert(sized == 0 && d->memory != MAP_FAILED);
    for (unsigned i = 0; i < RINGS; i++) {
        d->kicks[i] = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
        d->calls[i] = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
        if (i % 2 == RX)
            refill(d, i);
    }
    (is.layout == MEMIF ? memif_handshake : vhost_handshake)(d, is.two_queues ? 4 : 2);
    if (is.layout != MEMIF)
        prepare_migration(d);
}

static void hang_up(struct driver *d)
{
    if (d->port)
        d->type->close(d->port);
    if (d->socket >= 0)
        close(d->socket);
}

void driver_open_port(struct driver *d, uint8_t number)
{
    struct vale_switch_config sw = vale_switch_defaults("test");
    struct fds pair = {.n = 2};
    hang_up(d);
    int r = socketpair(AF_UNIX, d->type->socket_type, 0, pair.v) |
            d->type->open(&sw, &(struct vale_port_config){"port"}, &pair, &d->port, NULL);
    assert(r == 0);
    d->socket = pair.v[1];
    d->port->number = number;
    d->port->counters = &d->counters;
}

void driver_plug(struct driver *d, struct forwarder *f, uint8_t number)
{
    if (d->port)
        forwarder_stop(f, d->port);
    driver_open_port(d, number);
    bool ready = driver_shake_hands(d) && d->type->is_ready(d->port);
    assert(ready);
    forwarder_start(f, d->port);
}

void driver_done(struct driver *d)
{
    hang_up(d);
    for (unsigned i = 0; i < RINGS; i++) {
        close(d->kicks[i]);
        close(d->calls[i]);
    }
    if (d->log) {
        close(d->log_fd);
        munmap(d->log, LOG_BYTES);
    }
    free(d->copy);
    close(d->memfd);
    munmap(d->memory, SHARED_BYTES);
}
