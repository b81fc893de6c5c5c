/* virtq_log.c: marks the pages that a virtqueue has written in the dirty page log, from which the
 * front end learns what a live migration must copy again.
 *
 * The front end clears a bit and then copies the page. So a page is marked after the write, and a
 * bit that is still set after a fence needs no locked instruction: its page is yet to be copied. */
#include "vale/switch/virtq.h"

static inline void mark(const struct virtq *q, struct region bits, uint64_t address, uint32_t bytes)
{
    uint64_t page = address / VHOST_LOG_PAGE_BYTES;
    uint64_t last = page + (address % VHOST_LOG_PAGE_BYTES + bytes - 1) / VHOST_LOG_PAGE_BYTES;
    if (last / 8 >= bits.bytes) {
        port_fail(q->port, "the dirty page log is too small for the guest's memory");
        return;
    }
    for (; page <= last; page++) {
        uint8_t bit = (uint8_t)(1U << page % 8);
        if (!(SHARED_READ(bits.base[page / 8]) & bit))
            __atomic_fetch_or(&bits.base[page / 8], bit, __ATOMIC_RELAXED);
    }
}

static bool contains(const struct virtq_region *r, const uint8_t *p)
{
    return (uintptr_t)p - (uintptr_t)r->mapped.base < r->mapped.bytes;
}

/* Each segment lies in one mapped region. */
static void mark_segments(const struct virtq *q, const struct segment *v, unsigned n)
{
    const struct region bits = q->log->bits;
    struct virtq_region r = {0};
    for (const struct segment *s = v; s < v + n; s++) {
        if (s->bytes == 0)
            continue;
        for (unsigned i = 0; !contains(&r, s->data); i++)
            r = q->memory->v[i];
        mark(q, bits, r.guest_address + (uint64_t)(s->data - r.mapped.base), s->bytes);
    }
}

void virtq_log_buffers(const struct virtq *q, const struct segment *v, unsigned n)
{
    shared_fence();
    if (!q->log->skips_buffers)
        mark_segments(q, v, n);
}

/* All that the device may write of a ring: one to three pages at the usual sizes. */
void virtq_log_ring(const struct virtq *q)
{
    size_t used_bytes = sizeof(*q->used) + q->size * sizeof(*q->used->ring);
    shared_fence();
    if (q->packed)
        mark_segments(q, &(struct segment){(uint8_t *)q->ring, q->size * sizeof(*q->ring)}, 1);
    if (q->logs_device_area)
        mark(q, q->log->bits, q->device_area_in_log,
            (uint32_t)(q->packed ? sizeof(*q->device) : used_bytes));
}
