/* karvale.c: see karvale.h. One sealed memfd has both rings and all buffers. */
#include "vale/client/karvale.h"

#include <errno.h>
#include <fcntl.h>
#include <poll.h>
#include <stdbool.h>
#include <stdlib.h>
#include <string.h>
#include <sys/eventfd.h>
#include <sys/mman.h>
#include <sys/socket.h>
#include <time.h>
#include <unistd.h>

#include "service/fds_unix.h"
#include "vale/memif_wire.h"
#include "vale/shared.h"

enum {
    SLOTS_DEFAULT = 256,
    SLOTS_MAX = 16384,
    FRAME_DEFAULT = 1522,
    LINE = 64,
    SLOTS_PER_LINE = LINE / sizeof(struct memif_slot),
    ANSWER_MS = 5000,
    RETRY_MS = 100,
};

struct queue {
    struct memif_ring *ring;
    uint32_t buffers;    /* the offset of the first */
    uint16_t head, tail; /* the tail as last read: that is a cache miss */
    int eventfd;
};

struct karvale {
    struct queue tx, rx;
    uint16_t read; /* the next slot of rx to look at */
    uint16_t mask;
    uint32_t frame_bytes, stride;
    uint8_t *memory;
    size_t memory_bytes;
    int memfd, socket;
    char path[];
};

static uint32_t buffer_offset(const struct karvale *k, const struct queue *q, unsigned at)
{
    return q->buffers + (at & k->mask) * k->stride;
}

/* --- connecting ------------------------------------------------------------------------------- */

static int expect(const struct karvale *k, enum memif_type type, struct memif_message *ret)
{
    int ready = poll(&(struct pollfd){k->socket, POLLIN}, 1, ANSWER_MS);
    if (ready <= 0)
        return ready < 0 ? -errno : -ETIMEDOUT;
    ssize_t n = recv(k->socket, ret, sizeof(*ret), 0);
    return n <= 0 ? -ECONNRESET : n == sizeof(*ret) && ret->type == type ? 0 : -EPROTO;
}

static int ask(const struct karvale *k, struct memif_message *x, int fd)
{
    int r = fds_send(k->socket, x, sizeof(*x), &(struct fds){{fd}, fd >= 0});
    return r < 0 ? r : expect(k, x->type == MEMIF_CONNECT ? MEMIF_CONNECTED : MEMIF_ACK, x);
}

static int add_ring(struct karvale *k, struct queue *q)
{
    struct memif_message x = {MEMIF_ADD_RING};
    x.ring.flags = q == &k->tx ? MEMIF_TO_SERVER : 0;
    x.ring.offset = (uint32_t)((uint8_t *)q->ring - k->memory);
    x.ring.log2_slots = (uint8_t)__builtin_popcount(k->mask);
    *q->ring = (struct memif_ring){MEMIF_COOKIE, q == &k->rx ? MEMIF_NO_SIGNALS : 0};
    q->head = q->tail = k->read = 0;
    for (unsigned i = 0; i <= k->mask; i++)
        q->ring->slots[i] = (struct memif_slot){.offset = buffer_offset(k, q, i)};
    return ask(k, &x, q->eventfd);
}

/* Hands the slots that were read back to the switch, in whole cache lines unless the ring is tiny:
 * writing to the line of the next frame's slot would take it from the switch. */
static void refill(struct karvale *k)
{
    struct memif_slot *slots = k->rx.ring->slots;
    unsigned mask = k->mask, head = k->rx.head, bytes = k->frame_bytes;
    unsigned kept = mask < 63 ? 0 : k->read % SLOTS_PER_LINE;
    unsigned n = (uint16_t)(k->read - kept + mask + 1 - head);
    if (n <= mask / 16)
        return;
    for (unsigned i = 0; i < n; i++)
        SHARED_WRITE(slots[(head + i) & mask].bytes, bytes);
    k->rx.head = (uint16_t)(head + n);
    SHARED_RELEASE(k->rx.ring->head, k->rx.head);
}

static int shake_hands(struct karvale *k)
{
    struct memif_message hello = {0}, init = {MEMIF_INIT}, region = {MEMIF_ADD_REGION};
    int r = expect(k, MEMIF_HELLO, &hello);
    if (r < 0)
        return r;
    while (__builtin_popcount(k->mask) > hello.hello.log2_slots_max)
        k->mask /= 2;
    init.init.version = MEMIF_VERSION;
    region.region.bytes = k->memory_bytes;
    if ((r = ask(k, &init, -1)) < 0 || (r = ask(k, &region, k->memfd)) < 0 ||
        (r = add_ring(k, &k->tx)) < 0 || (r = add_ring(k, &k->rx)) < 0)
        return r;
    refill(k);
    r = ask(k, &(struct memif_message){MEMIF_CONNECT}, -1);
    SHARED_RELEASE(k->rx.ring->head, k->rx.head); /* other servers clear it when they connect */
    return r;
}

static void close_fd(int *fd)
{
    if (*fd >= 0)
        close(*fd);
    *fd = -1;
}

static int connect_port(struct karvale *k)
{
    k->socket = fds_connect(k->path, SOCK_SEQPACKET);
    int r = k->socket < 0 ? k->socket : shake_hands(k);
    if (r < 0)
        close_fd(&k->socket);
    return r;
}

static int make_memory(struct karvale *k, unsigned slots)
{
    size_t ring = (sizeof(struct memif_ring) + slots * sizeof(struct memif_slot) + LINE - 1) /
                  LINE * LINE;
    /* An odd number of cache lines, or the frames' headers would share a few sets of the cache. */
    k->stride = ((k->frame_bytes + LINE - 1) / LINE | 1) * LINE;
    k->tx.buffers = (uint32_t)(2 * ring);
    k->rx.buffers = k->tx.buffers + slots * k->stride;
    k->memory_bytes = k->rx.buffers + slots * k->stride;
    k->tx.eventfd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    k->rx.eventfd = eventfd(0, EFD_NONBLOCK | EFD_CLOEXEC);
    k->memfd = memfd_create("karvale", MFD_CLOEXEC | MFD_ALLOW_SEALING);
    if (k->tx.eventfd < 0 || k->rx.eventfd < 0 || k->memfd < 0 ||
        ftruncate(k->memfd, (off_t)k->memory_bytes) < 0 ||
        fcntl(k->memfd, F_ADD_SEALS, F_SEAL_SHRINK) < 0)
        return -errno;
    void *p = mmap(
        NULL, k->memory_bytes, PROT_READ | PROT_WRITE, MAP_SHARED | MAP_POPULATE, k->memfd, 0);
    if (p == MAP_FAILED)
        return -errno;
    k->memory = p;
    k->tx.ring = p;
    k->rx.ring = (void *)(k->memory + ring);
    return 0;
}

int karvale_open(const char *path, unsigned slots, unsigned frame_bytes, struct karvale **ret)
{
    slots = slots ? slots : SLOTS_DEFAULT;
    frame_bytes = frame_bytes ? frame_bytes : FRAME_DEFAULT;
    if (slots > SLOTS_MAX || slots & (slots - 1) || frame_bytes < LINE || frame_bytes > UINT16_MAX)
        return -EINVAL;
    struct karvale *k = malloc(sizeof(*k) + strlen(path) + 1);
    if (!k)
        return -ENOMEM;
    *k = (struct karvale){.mask = (uint16_t)(slots - 1), .frame_bytes = frame_bytes, .socket = -1};
    memcpy(k->path, path, strlen(path) + 1);
    int r = make_memory(k, slots);
    if (r == 0)
        r = connect_port(k);
    if (r == 0)
        *ret = k;
    else
        karvale_close(k);
    return r;
}

void karvale_close(struct karvale *k)
{
    if (!k)
        return;
    close_fd(&k->socket);
    close_fd(&k->memfd);
    close_fd(&k->tx.eventfd);
    close_fd(&k->rx.eventfd);
    if (k->memory)
        munmap(k->memory, k->memory_bytes);
    free(k);
}

/* --- frames ----------------------------------------------------------------------------------- */

static unsigned tx_room(const struct karvale *k)
{
    return (uint16_t)(k->tx.tail + k->mask + 1 - k->tx.head);
}

unsigned karvale_reserve(
    struct karvale *restrict k, struct karvale_frame *restrict ret, unsigned most)
{
    if (tx_room(k) < most)
        k->tx.tail = SHARED_ACQUIRE(k->tx.ring->tail);
    unsigned room = tx_room(k);
    unsigned n = k->socket < 0 ? 0 : room < most ? room : most;
    for (unsigned i = 0; i < n; i++)
        ret[i] = (struct karvale_frame){
            k->memory + buffer_offset(k, &k->tx, k->tx.head + i), k->frame_bytes};
    return n;
}

void karvale_send(struct karvale *k, const struct karvale_frame *frames, unsigned n)
{
    struct memif_ring *ring = k->tx.ring;
    if (n == 0)
        return;
    for (unsigned i = 0, head = k->tx.head, mask = k->mask; i < n; i++)
        SHARED_UPDATE(ring->slots[(head + i) & mask].bytes, frames[i].bytes);
    k->tx.head = (uint16_t)(k->tx.head + n);
    SHARED_RELEASE(ring->head, k->tx.head);
    shared_fence();
    if (!(SHARED_READ(ring->flags) & MEMIF_NO_SIGNALS))
        eventfd_write(k->tx.eventfd, 1);
}

unsigned karvale_receive(
    struct karvale *restrict k, struct karvale_frame *restrict ret, unsigned most)
{
    unsigned n = 0;
    bool in_chain = false;
    refill(k);
    __builtin_prefetch(&k->rx.ring->slots[k->read & k->mask]); /* beside the tail, not after it */
    if ((uint16_t)(k->rx.tail - k->read) < most)
        k->rx.tail = SHARED_ACQUIRE(k->rx.ring->tail);
    for (unsigned i = 4; i < (uint16_t)(k->rx.tail - k->read) && i < most; i += 4)
        prefetch_to_write(&k->rx.ring->slots[(k->read + i) & k->mask]);
    for (; k->read != k->rx.tail && n < most; k->read++) {
        struct memif_slot s = k->rx.ring->slots[k->read & k->mask];
        if (!in_chain && !(s.flags & MEMIF_MORE) && s.bytes <= k->frame_bytes)
            ret[n++] = (struct karvale_frame){
                k->memory + buffer_offset(k, &k->rx, k->read), s.bytes};
        in_chain = s.flags & MEMIF_MORE;
    }
    return n;
}

/* --- waiting ---------------------------------------------------------------------------------- */

static int64_t now_ms(void)
{
    struct timespec t;
    clock_gettime(CLOCK_MONOTONIC, &t);
    return (int64_t)t.tv_sec * 1000 + t.tv_nsec / 1000000;
}

static bool has_frames(const struct karvale *k)
{
    return SHARED_ACQUIRE(k->rx.ring->tail) != k->read;
}

/* After the handshake the switch says only one thing: that it disconnects. */
static int wait_once(struct karvale *k, int timeout_ms)
{
    struct pollfd polled[] = {{k->rx.eventfd, POLLIN}, {k->socket, POLLIN}};
    eventfd_t count;
    refill(k);
    SHARED_WRITE(k->rx.ring->flags, 0);
    shared_fence();
    int r = poll(polled, 2, has_frames(k) ? 0 : timeout_ms) < 0 ? -errno : 0;
    SHARED_WRITE(k->rx.ring->flags, MEMIF_NO_SIGNALS);
    if (polled[0].revents)
        eventfd_read(k->rx.eventfd, &count);
    if (polled[1].revents)
        close_fd(&k->socket);
    return r < 0 ? r : has_frames(k);
}

int karvale_wait(struct karvale *k, int timeout_ms)
{
    int64_t until = now_ms() + timeout_ms;
    for (int left = timeout_ms;;) {
        bool away = k->socket < 0 && connect_port(k) < 0;
        int r = wait_once(k, away && (left < 0 || left > RETRY_MS) ? RETRY_MS : left);
        if (r != 0)
            return r;
        if (timeout_ms >= 0 && (left = (int)(until - now_ms())) <= 0)
            return k->socket < 0 ? -ENOTCONN : 0;
    }
}
