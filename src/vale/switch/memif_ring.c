/* memif_ring.c: frames out of a memif guest's rings, and into them. */
#include "base/mem.h"
#include "vale/shared.h"
#include "vale/switch/flow.h"
#include "vale/switch/memif.h"

enum { SLOTS_PER_LINE = 64 / sizeof(struct memif_slot) };

/* Slots that the guest has handed over. Its head is a cache miss: read only if more are wanted. */
static unsigned handed_over(struct memif *m, struct memif_queue *q, unsigned wanted)
{
    if ((uint16_t)(q->head - q->tail) < wanted)
        q->head = SHARED_ACQUIRE(q->ring->head);
    unsigned n = (uint16_t)(q->head - q->tail);
    return n <= q->mask + 1U ? n : port_fail(&m->port, "a ring's head is beyond its slots");
}

static inline bool buffer_of(struct memif *m, const struct memif_slot *s, struct segment *ret)
{
    uint16_t region = SHARED_READ(s->region);
    uint32_t bytes = SHARED_READ(s->bytes);
    uint64_t offset = SHARED_READ(s->offset);
    if (region >= GUEST_REGIONS_MAX || !bytes || offset + bytes > m->regions[region].bytes)
        return port_fail(&m->port, "a buffer is empty or outside the guest's memory");
    *ret = (struct segment){m->regions[region].base + offset, bytes};
    return true;
}

/* The further segments of a frame, from slot `at` on. Returns how many; 0 if the port has failed.
 */
static unsigned take_rest(struct memif *m, const struct memif_queue *q, unsigned at, unsigned end,
    struct frame *f, struct segment *rest)
{
    uint64_t bytes = f->first;
    for (unsigned n = 0; at + n < end && n + 1 < FRAME_SEGMENTS_MAX; n++) {
        const struct memif_slot *s = &q->ring->slots[(at + n) & q->mask];
        if (!buffer_of(m, s, &rest[n]) || (bytes += rest[n].bytes) > UINT32_MAX)
            break;
        if (!(SHARED_READ(s->flags) & MEMIF_MORE)) {
            f->bytes = (uint32_t)bytes;
            f->more = rest;
            return n + 1;
        }
    }
    return port_fail(&m->port, "a chain of buffers is too long or has no end");
}

static unsigned take(struct memif *m, struct memif_queue *q, struct batch *b, unsigned most)
{
    const struct memif_slot *slots = q->ring->slots;
    unsigned at = q->tail, end = at + handed_over(m, q, most), mask = q->mask, n = 0, segments = 0;
    for (uint64_t bytes = 0; at < end && n < most && bytes < BATCH_BYTES_MAX;) {
        const struct memif_slot *s = &slots[at++ & mask];
        struct frame *f = &b->frames[n++];
        struct segment first;
        if (!buffer_of(m, s, &first))
            return 0;
        __builtin_prefetch(first.data);
        *f = (struct frame){first.data, first.bytes, first.bytes};
        if (SHARED_READ(s->flags) & MEMIF_MORE) {
            unsigned more = take_rest(m, q, at, end, f, b->segments + segments);
            if (!more)
                return 0;
            at += more;
            segments += more;
            if (segments > BATCH_SEGMENTS_MAX - FRAME_SEGMENTS_MAX)
                break;
        }
        bytes += f->bytes;
    }
    q->tail = (uint16_t)at;
    return n;
}

/* Where the next frame of the ring will be. Only for a prefetch: the slot may not be valid yet. */
static const void *next_buffer(const struct memif *m, const struct memif_queue *q)
{
    const struct memif_slot *s = &q->ring->slots[q->tail & q->mask];
    unsigned region = SHARED_READ(s->region) % GUEST_REGIONS_MAX;
    uint32_t offset = SHARED_READ(s->offset);
    return offset < m->regions[region].bytes ? m->regions[region].base + offset : NULL;
}

/* A lone frame has no others with which to overlap its cache and TLB misses, so a port that is not
 * busy fetches what its next frame will need. Only if no other worker sends to it. */
static inline void prefetch_next(const struct memif *m)
{
    const struct memif_queue *back = m->to_guest.v;
    __builtin_prefetch(&back->ring->head);
    __builtin_prefetch(&back->ring->slots[back->tail & back->mask]);
    if (!m->busy) {
        __builtin_prefetch(&m->from_guest.v->ring->head);
        __builtin_prefetch(next_buffer(m, m->from_guest.v));
        prefetch_to_write(next_buffer(m, back));
    }
}

static unsigned memif_receive(struct port *p, struct batch *b, unsigned most)
{
    struct memif *m = (struct memif *)p;
    unsigned n = 0;
    if (!p->shared)
        prefetch_next(m);
    for (unsigned i = 0; i < m->from_guest.n && n == 0; i++) {
        m->turn = m->turn + 1 < m->from_guest.n ? m->turn + 1 : 0;
        n = take(m, &m->from_guest.v[m->turn], b, most);
    }
    m->busy = n > 0;
    return n;
}

static void memif_release(struct port *p)
{
    struct memif *m = (struct memif *)p;
    const struct memif_queue *q = &m->from_guest.v[m->turn];
    SHARED_RELEASE(q->ring->tail, q->tail);
}

/* Any frame into as many buffers as it needs. false: no room. */
static bool put_chain(struct memif *m, struct memif_queue *q, const struct frame *f)
{
    struct segment buffers[FRAME_SEGMENTS_MAX];
    struct frame_reader r = frame_reader(f);
    unsigned n = 0;
    for (uint32_t left = f->bytes; left; left -= buffers[n++].bytes) {
        if (n == FRAME_SEGMENTS_MAX || handed_over(m, q, n + 1) <= n ||
            !buffer_of(m, &q->ring->slots[(q->tail + n) & q->mask], &buffers[n]))
            return false;
        if (buffers[n].bytes > left)
            buffers[n].bytes = left;
    }
    for (unsigned i = 0; i < n; i++) {
        struct memif_slot *s = &q->ring->slots[q->tail++ & q->mask];
        frame_read(&r, buffers[i].data, buffers[i].bytes);
        SHARED_WRITE(s->bytes, buffers[i].bytes);
        SHARED_WRITE(s->flags, i + 1 < n ? MEMIF_MORE : 0);
    }
    return true;
}

/* The usual case, for as many frames in a row as it holds: one segment into one buffer. Finds all
 * buffers before it copies, so that their cache misses overlap. */
static unsigned put_plain(
    struct memif *m, struct memif_queue *q, const struct frame *v, unsigned most, uint64_t *bytes)
{
    uint8_t *to[VALE_BATCH_MAX];
    struct memif_slot *slots = q->ring->slots;
    unsigned room = handed_over(m, q, most), at = q->tail, mask = q->mask, n = 0;
    uint64_t sum = 0;
    /* The next batch's slots, too; not the first line, which the guest polls. */
    for (unsigned i = SLOTS_PER_LINE; i < room && i <= 2 * most; i += SLOTS_PER_LINE)
        prefetch_to_write(&slots[(at + i) & mask]);
    for (most = most < room ? most : room; n < most; n++) {
        struct memif_slot *s = &slots[(at + n) & mask];
        struct segment buffer;
        uint32_t size = v[n].bytes;
        if (!buffer_of(m, s, &buffer) || v[n].first != size || size > buffer.bytes)
            break;
        prefetch_to_write(to[n] = buffer.data);
        SHARED_WRITE(s->bytes, size);
        SHARED_WRITE(s->flags, 0);
        sum += size;
    }
    for (unsigned i = 0; i < n; i++)
        frame_copy(to[i], v[i].data, v[i].bytes);
    q->tail = (uint16_t)(at + n);
    *bytes += sum;
    return n;
}

static unsigned put(
    struct port *p, unsigned queue, const struct frame *v, unsigned n, uint64_t *bytes)
{
    struct memif *m = (struct memif *)p;
    struct memif_queue *q = &m->to_guest.v[queue];
    unsigned sent = 0;
    if (!p->shared)
        m->busy = true;
    while ((sent += put_plain(m, q, v + sent, n - sent, bytes)) < n && put_chain(m, q, &v[sent]))
        *bytes += v[sent++].bytes;
    return sent;
}

static unsigned memif_send(struct port *p, const struct frame *v, unsigned n, uint64_t *bytes)
{
    return flow_spread(p, ((struct memif *)p)->to_guest.n, put, v, n, bytes);
}

static void memif_want_wakeups(struct port *p, bool wanted)
{
    struct memif *m = (struct memif *)p;
    for (unsigned i = 0; i < m->from_guest.n; i++)
        SHARED_WRITE(m->from_guest.v[i].ring->flags, wanted ? 0 : MEMIF_NO_SIGNALS);
}

static void memif_flush(struct port *p)
{
    struct memif_queues *queues = &((struct memif *)p)->to_guest;
    for (struct memif_queue *q = queues->v; q < VEC_END(queues); q++) {
        if (q->flushed == q->tail)
            continue;
        q->flushed = q->tail;
        __builtin_prefetch(&q->ring->flags);
        prefetch_to_write(&q->ring->tail);
        SHARED_RELEASE(q->ring->tail, q->tail);
        shared_fence();
        if (!(SHARED_READ(q->ring->flags) & MEMIF_NO_SIGNALS))
            guest_signal(p, q->eventfd);
    }
}

const struct port_ops memif_ops = {
    memif_receive, memif_release, memif_send, memif_want_wakeups, memif_flush};
