/* vale_virtio.c: see vale_virtio.h. Descriptor i always has buffer i. */
#include "vale_virtio.h"

#define VIRTIO_RING_NO_LEGACY
#include <linux/virtio_net.h>
#include <linux/virtio_ring.h>
#include <poll.h>
#include <stdlib.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <unistd.h>

#include "base/mem.h"
#include "bench.h"
#include "service/fds_unix.h"
#include "vale/shared.h"
#include "vale/switch/vhost_wire.h"

enum {
    RX = 0,
    TX = 1,
    PAGE = 4096,
    MEMORY_BYTES = 2 << 20, /* one huge page: enough for rings of 256 or 512 slots */
    LOG_WORDS = MEMORY_BYTES / PAGE / 64,
    RING_BYTES = 8 * PAGE,
    HEADER = sizeof(struct virtio_net_hdr_mrg_rxbuf),
    HEADROOM = 64, /* frames begin at a cache line, as in DPDK's buffers */
    STRIDE = 25 * 64,
    FRAME_MAX = STRIDE - HEADROOM,
    ANSWER_MS = 30000,
};

struct queue {
    struct vring_desc *table;
    struct vring_avail *avail;
    struct vring_used *used;
    uint16_t offered, taken;
    int kick, call;
};

struct virtio {
    struct queue queues[2];
    unsigned slots;
    uint8_t *memory;
    uint64_t *log;
    int socket;
};

/* In huge pages if bench/vale has reserved them, as a guest's memory should be. */
static void *share(size_t bytes, bool huge, int *ret_fd)
{
    int fd = memfd_create("guest", MFD_CLOEXEC | (huge ? MFD_HUGETLB : 0));
    void *p = fd < 0 || ftruncate(fd, (off_t)bytes) < 0
                  ? MAP_FAILED
                  : mmap(NULL, bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, fd, 0);
    if (p == MAP_FAILED && !huge)
        die("the guest's memory");
    if (p != MAP_FAILED) {
        *ret_fd = fd;
        return p;
    }
    close(fd);
    return share(bytes, false, ret_fd);
}

static void say(const struct virtio *g, struct vhost_message m, int fd)
{
    m.flags = VHOST_VERSION;
    if (fds_send(g->socket, &m, VHOST_HEADER_BYTES + m.bytes, &(struct fds){{fd}, fd >= 0}) < 0)
        die("the switch has closed a vhost-user socket");
}

static void say_number(const struct virtio *g, uint32_t request, uint64_t number, int fd)
{
    say(g, (struct vhost_message){request, .bytes = 8, .number = number}, fd);
}

static uint64_t answer(const struct virtio *g)
{
    struct vhost_message m = {0};
    if (poll(&(struct pollfd){g->socket, POLLIN}, 1, ANSWER_MS) != 1 ||
        read(g->socket, &m, sizeof(m)) < VHOST_HEADER_BYTES)
        die("the switch does not answer on a vhost-user socket");
    return m.number;
}

static uint64_t ask(const struct virtio *g, uint32_t request)
{
    say(g, (struct vhost_message){request}, -1);
    return answer(g);
}

static uint8_t *frame_at(const struct virtio *g, unsigned queue, unsigned i)
{
    return g->memory + 2 * RING_BYTES + (queue * g->slots + i) * STRIDE + HEADROOM;
}

static void start_queue(struct virtio *g, unsigned index)
{
    uint8_t *at = g->memory + index * RING_BYTES;
    struct queue *q = &g->queues[index];
    *q = (struct queue){(void *)at, (void *)(at + 4 * PAGE), (void *)(at + 5 * PAGE),
        .kick = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC),
        .call = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC)};
    q->avail->flags = VRING_AVAIL_F_NO_INTERRUPT;
    for (unsigned i = 0; i < g->slots; i++)
        q->table[i] = (struct vring_desc){(uint64_t)(frame_at(g, index, i) - HEADER - g->memory),
            HEADER + FRAME_MAX, index == RX ? VRING_DESC_F_WRITE : 0};
    say_number(g, VHOST_SET_VRING_NUM, (uint64_t)g->slots << 32 | index, -1);
    say_number(g, VHOST_SET_VRING_BASE, index, -1);
    say(g,
        (struct vhost_message){VHOST_SET_VRING_ADDR, .bytes = 40,
            .ring = {index, g->log ? VHOST_RING_LOG : 0, (uintptr_t)q->table, (uintptr_t)q->used,
                (uintptr_t)q->avail, (uint64_t)((uint8_t *)q->used - g->memory)}},
        -1);
    say_number(g, VHOST_SET_VRING_CALL, index, q->call);
    say_number(g, VHOST_SET_VRING_KICK, index, q->kick);
    say_number(g, VHOST_SET_VRING_ENABLE, UINT64_C(1) << 32 | index, -1);
}

static void start_log(struct virtio *g)
{
    int fd;
    g->log = share(LOG_WORDS * 8, false, &fd);
    say(g, (struct vhost_message){VHOST_SET_LOG_BASE, .bytes = 16, .number = LOG_WORDS * 8}, fd);
    answer(g);
    close(fd);
}

static void offer(struct queue *q, unsigned slots, unsigned n)
{
    for (unsigned i = 0; i < n; i++, q->offered++)
        SHARED_UPDATE(
            q->avail->ring[q->offered & (slots - 1)], (uint16_t)(q->offered & (slots - 1)));
    SHARED_RELEASE(q->avail->idx, q->offered);
}

struct virtio *virtio_open(int socket, unsigned slots, bool migrates)
{
    struct virtio *g = MEM_NEW(struct virtio);
    uint64_t features = VHOST_BIT(VIRTIO_F_VERSION_1) | VHOST_BIT(VIRTIO_NET_F_MRG_RXBUF) |
                        VHOST_BIT(VHOST_F_PROTOCOL_FEATURES) |
                        (migrates ? VHOST_BIT(VHOST_F_LOG_ALL) : 0);
    int fd;
    *g = (struct virtio){
        .slots = slots, .memory = share(MEMORY_BYTES, true, &fd), .socket = socket};
    say(g, (struct vhost_message){VHOST_SET_OWNER}, -1);
    if (features & ~ask(g, VHOST_GET_FEATURES))
        die("the switch lacks a virtio feature");
    ask(g, VHOST_GET_PROTOCOL_FEATURES);
    say_number(
        g, VHOST_SET_PROTOCOL_FEATURES, migrates ? VHOST_BIT(VHOST_PROTOCOL_F_LOG_SHMFD) : 0, -1);
    if (migrates)
        start_log(g);
    say_number(g, VHOST_SET_FEATURES, features, -1);
    say(g,
        (struct vhost_message){VHOST_SET_MEM_TABLE, .bytes = 8 + sizeof(struct vhost_region),
            .regions = {1, .v = {{0, MEMORY_BYTES, (uintptr_t)g->memory}}}},
        fd);
    close(fd);
    start_queue(g, RX);
    start_queue(g, TX);
    offer(&g->queues[RX], slots, slots);
    ask(g, VHOST_GET_FEATURES); /* the switch has read all that came before */
    return g;
}

void virtio_close(struct virtio *g)
{
    if (!g)
        return;
    for (unsigned i = 0; i < ARRAY_LEN(g->queues); i++) {
        close(g->queues[i].kick);
        close(g->queues[i].call);
    }
    close(g->socket);
    munmap(g->memory, MEMORY_BYTES);
    if (g->log)
        munmap(g->log, LOG_WORDS * 8);
    free(g);
}

/* Both switches complete buffers in order. */
unsigned virtio_reserve(struct virtio *g, struct karvale_frame *ret, unsigned most)
{
    struct queue *q = &g->queues[TX];
    if (g->slots - (uint16_t)(q->offered - q->taken) < most)
        q->taken = SHARED_ACQUIRE(q->used->idx);
    unsigned room = g->slots - (uint16_t)(q->offered - q->taken), n = room < most ? room : most;
    for (unsigned i = 0; i < n; i++)
        ret[i] = (struct karvale_frame){
            frame_at(g, TX, (q->offered + i) & (g->slots - 1)), FRAME_MAX};
    return n;
}

void virtio_send(struct virtio *g, const struct karvale_frame *frames, unsigned n)
{
    struct queue *q = &g->queues[TX];
    if (n == 0)
        return;
    for (unsigned i = 0; i < n; i++)
        SHARED_UPDATE(q->table[(q->offered + i) & (g->slots - 1)].len, HEADER + frames[i].bytes);
    offer(q, g->slots, n);
    shared_fence();
    if (!(SHARED_READ(q->used->flags) & VRING_USED_F_NO_NOTIFY))
        eventfd_write(q->kick, 1);
}

/* Offers the buffers of the call before again. */
unsigned virtio_receive(struct virtio *g, struct karvale_frame *ret, unsigned most)
{
    struct queue *q = &g->queues[RX];
    unsigned n = 0, spent = g->slots - (uint16_t)(q->offered - q->taken);
    if (spent)
        offer(q, g->slots, spent);
    for (uint16_t end = SHARED_ACQUIRE(q->used->idx); q->taken != end && n < most; q->taken++) {
        const struct vring_used_elem *e = &q->used->ring[q->taken & (g->slots - 1)];
        ret[n++] = (struct karvale_frame){frame_at(g, RX, e->id), e->len - HEADER};
    }
    return n;
}

unsigned virtio_collect_log(struct virtio *g)
{
    unsigned pages = 0;
    for (unsigned i = 0; i < LOG_WORDS; i++)
        pages += (unsigned)__builtin_popcountll(
            __atomic_exchange_n(&g->log[i], 0, __ATOMIC_SEQ_CST));
    return pages;
}
