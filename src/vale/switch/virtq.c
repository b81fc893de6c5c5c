/* virtq.c: see switch/virtq.h. */
#include "vale/switch/virtq.h"

enum { DESCRIPTOR_BYTES = 16, WRAP_BIT = 1 << 15 };

/* --- chains ----------------------------------------------------------------------------------- */

/* Of either layout. `link` is the next one's number (split) or the buffer's id (packed). */
struct descriptor {
    uint64_t address;
    uint32_t bytes;
    uint16_t flags, link;
};

struct chain {
    struct segment *v;
    unsigned n;
    uint64_t bytes;
    bool unmapped;
};

/* An indirect table need not be aligned. */
static struct descriptor descriptor_at(const struct virtq *q, const void *table, size_t i)
{
    struct descriptor d;
    memcpy(&d, (const uint8_t *)table + i * DESCRIPTOR_BYTES, sizeof(d));
    atomic_signal_fence(memory_order_seq_cst); /* the compiler may not read the table again */
    return q->packed ? (struct descriptor){d.address, d.bytes, d.link, d.flags} : d;
}

static bool is_unmapped(const struct virtq *q, uint64_t address)
{
    for (unsigned i = 0; i < q->memory->unmapped_n; i++)
        if (address - q->memory->unmapped[i].guest_address < q->memory->unmapped[i].bytes)
            return true;
    return false;
}

/* As much of it as lies in one region. */
static bool translate(struct virtq *q, uint64_t address, uint32_t bytes, struct segment *ret)
{
    for (unsigned i = 0; i < q->memory->n; i++) {
        const struct virtq_region *r = &q->memory->v[i];
        uint64_t offset = address - r->guest_address, left = r->mapped.bytes - offset;
        if (offset >= r->mapped.bytes)
            continue;
        q->recent = *r;
        *ret = (struct segment){r->mapped.base + offset, bytes < left ? bytes : (uint32_t)left};
        return true;
    }
    return port_fail(q->port,
        is_unmapped(q, address)
            ? "a buffer is in guest memory that is neither a memfd nor a file on tmpfs or hugetlbfs"
            : "a buffer is outside the guest's memory");
}

/* Each descriptor takes a segment, which ends a chain that loops. */
static bool append(struct virtq *q, struct chain *c, struct descriptor d)
{
    if ((d.flags & (VRING_DESC_F_WRITE | VRING_DESC_F_INDIRECT)) != q->direction)
        return port_fail(q->port, "a descriptor has the wrong direction or a nested table");
    c->bytes += d.bytes;
    do {
        if (c->n == FRAME_SEGMENTS_MAX || c->bytes > UINT32_MAX)
            return port_fail(q->port, "a chain of buffers is too long or has no end");
        if (q->direction == 0 && is_unmapped(q, d.address)) {
            c->unmapped = true;
            c->n++;
            return true;
        }
        if (!translate(q, d.address, d.bytes, &c->v[c->n]))
            return false;
        d.address += c->v[c->n].bytes;
        d.bytes -= c->v[c->n++].bytes;
    } while (d.bytes);
    return true;
}

static bool append_table(struct virtq *q, struct chain *c, struct descriptor of)
{
    struct segment table;
    uint32_t n = of.bytes / DESCRIPTOR_BYTES;
    if (!translate(q, of.address, of.bytes, &table) || table.bytes != n * DESCRIPTOR_BYTES)
        return port_fail(q->port, "an indirect table has a wrong size");
    for (uint32_t i = 0; i < n;) {
        struct descriptor d = descriptor_at(q, table.data, i);
        if (q->packed) /* DPDK's driver leaves other flags in its tables */
            d.flags = q->direction;
        if (!append(q, c, d))
            return false;
        if (q->packed ? i + 1 == n : !(d.flags & VRING_DESC_F_NEXT))
            return true;
        i = q->packed ? i + 1 : d.link;
    }
    return port_fail(q->port, "a descriptor's number is beyond its table");
}

unsigned virtq_take_chain(struct virtq *q, struct virtq_buffer *b, struct segment *ret)
{
    struct chain c = {ret};
    struct descriptor d = {.flags = VRING_DESC_F_NEXT, .link = b->id};
    uint16_t at = b->at;
    while (d.flags & VRING_DESC_F_NEXT) {
        unsigned i = q->packed ? at++ & (q->size - 1U) : d.link;
        if (i >= q->size)
            return port_fail(q->port, "a descriptor's number is beyond its table");
        d = descriptor_at(q, q->table, i);
        if (!(d.flags & VRING_DESC_F_INDIRECT ? append_table(q, &c, d) : append(q, &c, d)))
            return 0;
    }
    /* The driver puts the id into the last descriptor, and expects it in the first. */
    if (q->packed && SHARED_READ(q->ring[b->at & (q->size - 1U)].id) != d.link) {
        SHARED_WRITE(q->ring[b->at & (q->size - 1U)].id, d.link);
        if (q->log)
            virtq_log_ring(q);
    }
    if (c.unmapped) {
        *ret = (struct segment){0};
        c = (struct chain){ret, 1};
    }
    b->bytes = (uint32_t)c.bytes;
    q->next = q->packed ? at : (uint16_t)(at + 1);
    return c.n;
}

/* --- publishing ------------------------------------------------------------------------------- */

/* The USED and AVAIL bits of a descriptor that was used at this position. */
static unsigned used_bits(const struct virtq *q, unsigned at)
{
    return at & q->size ? 0 : VIRTQ_AVAILABLE | VIRTQ_USED;
}

/* The first descriptor is marked last, so that the driver sees whole frames. Those inside a chain,
 * which it skips, are marked too: then the USED bits of a ring change at our position only. */
static void mark_used(struct virtq *q, uint16_t from, uint16_t n)
{
    struct vring_packed_desc *ring = q->ring;
    unsigned size = q->size, direction = q->direction;
    for (unsigned at = (unsigned)from + n; at-- > from;)
        SHARED_RELEASE(ring[at & (size - 1)].flags,
            (uint16_t)(direction | (at & size ? 0 : VIRTQ_AVAILABLE | VIRTQ_USED)));
}

void virtq_publish(struct virtq *q)
{
    if (q->published == q->next)
        return;
    if (q->packed) {
        virtq_commit(q);
        mark_used(q, q->published, (uint16_t)(q->next - q->published));
    } else {
        SHARED_RELEASE(q->used->idx, q->next);
    }
    q->published = q->next;
    shared_fence();
    if (q->log)
        virtq_log_ring(q);
    if (q->packed ? SHARED_READ(q->driver->flags) != VRING_PACKED_EVENT_FLAG_DISABLE
                  : !(SHARED_READ(q->avail->flags) & VRING_AVAIL_F_NO_INTERRUPT))
        guest_signal(q->port, q->call);
}

void virtq_want_kicks(struct virtq *q, bool wanted)
{
    if (q->packed)
        SHARED_WRITE(q->device->flags, wanted ? 0 : VRING_PACKED_EVENT_FLAG_DISABLE);
    else
        SHARED_WRITE(q->used->flags, wanted ? 0 : VRING_USED_F_NO_NOTIFY);
    if (q->log)
        virtq_log_ring(q);
}

bool virtq_is_in_sync(const struct virtq *q)
{
    if (!q->packed)
        return SHARED_READ(q->used->idx) == q->published;
    for (unsigned i = 1; i <= q->size; i++) {
        unsigned at = q->published - i;
        if ((SHARED_READ(q->ring[at & (q->size - 1U)].flags) ^ used_bits(q, at)) & VIRTQ_USED)
            return false;
    }
    return true;
}

/* --- starting and stopping -------------------------------------------------------------------- */

static void *area(const struct virtq *q, uint64_t address, size_t bytes, size_t alignment)
{
    void *p = NULL;
    for (unsigned i = 0; !p && i < q->memory->n; i++)
        p = region_at(&q->memory->v[i].mapped, address - q->memory->v[i].user_address, bytes);
    return (uintptr_t)p % alignment ? NULL : p;
}

bool virtq_map(struct virtq *q, uint64_t descriptors, uint64_t driver_area, uint64_t device_area)
{
    size_t listed = q->packed ? 0 : q->size;
    q->recent = (struct virtq_region){0};
    q->table = area(q, descriptors, (size_t)q->size * DESCRIPTOR_BYTES, DESCRIPTOR_BYTES);
    q->avail = area(q, driver_area, sizeof(*q->avail) + listed * sizeof(*q->avail->ring), 2);
    q->used = area(q, device_area, sizeof(*q->used) + listed * sizeof(*q->used->ring), 4);
    return (q->size && q->table && q->avail && q->used) ||
           port_fail(q->port, "a ring is misaligned or outside the guest's shared memory");
}

/* A process that was killed after virtq_commit left its note in a descriptor that is still
 * available. */
static void finish_publishing(struct virtq *q)
{
    for (unsigned i = 0; i < q->size; i++) {
        unsigned lap = SHARED_ACQUIRE(q->ring[i].flags) & (VIRTQ_AVAILABLE | VIRTQ_USED);
        uint64_t n = SHARED_READ(q->ring[i].addr) - VIRTQ_PUBLISHING;
        if (n <= q->size && (lap == VIRTQ_AVAILABLE || lap == VIRTQ_USED)) {
            mark_used(q, (uint16_t)(lap == VIRTQ_USED ? i + q->size : i), (uint16_t)n);
            return;
        }
    }
}

/* The driver keeps a descriptor's USED bit when it offers it again; only the device flips it. So
 * the bits change at the device's position. false: they change in several places. */
static bool find_position(const struct virtq *q, uint16_t *ret)
{
    unsigned changes = 0, at = 0;
    bool used = SHARED_READ(q->ring[0].flags) & VIRTQ_USED;
    for (unsigned i = 1; i < q->size; i++)
        if (used != (bool)(SHARED_READ(q->ring[i].flags) & VIRTQ_USED)) {
            used = !used;
            at = i;
            changes++;
        }
    if (changes <= 1)
        *ret = (uint16_t)(used ? at + q->size : at);
    return changes <= 1;
}

/* Marks all that is still available before a position as used, the oldest last. The driver may be
 * offering a descriptor again that it has skipped in a chain, hence the compare-and-swap. */
static void discard_before(struct virtq *q, uint16_t position)
{
    for (unsigned i = 1; i <= q->size; i++) {
        unsigned at = position - i, used = used_bits(q, at);
        uint16_t *flags = &q->ring[at & (q->size - 1U)].flags, was = SHARED_READ(*flags);
        if ((was & (VIRTQ_AVAILABLE | VIRTQ_USED)) == (used ^ VIRTQ_USED))
            __atomic_compare_exchange_n(flags, &was, (uint16_t)(q->direction | used), false,
                __ATOMIC_RELEASE, __ATOMIC_RELAXED);
    }
}

/* QEMU cannot learn a packed ring's position from a back end that was killed. Until it reconnects,
 * it discards what the guest sends, starting at the base of the ring's last start
 * (virtqueue_packed_drop_all). That leaves a gap of available descriptors, at which the driver
 * waits. QEMU has done so if its base has changed since that start, so each start records the base
 * in the ring: in off_wrap, which is unused without VIRTIO_RING_F_EVENT_IDX. 0 is no record. */
static uint16_t resume_packed(struct virtq *q, uint32_t base)
{
    uint16_t position = (uint16_t)((base & (q->size - 1U)) + (base & WRAP_BIT ? 0 : q->size));
    uint16_t record = (uint16_t)(position + 1), recorded = SHARED_READ(q->device->off_wrap);
    finish_publishing(q);
    if ((recorded && recorded != record) || !find_position(q, &position)) {
        discard_before(q, position);
        find_position(q, &position);
    }
    SHARED_WRITE(q->device->off_wrap, record);
    return position;
}

void virtq_resume(struct virtq *q, uint32_t base)
{
    q->published = q->next = q->packed ? resume_packed(q, base) : SHARED_READ(q->used->idx);
}

uint32_t virtq_base(const struct virtq *q)
{
    uint32_t at = (q->next & (q->size - 1U)) | (q->next & q->size ? 0 : WRAP_BIT);
    return q->packed ? at << 16 | at : q->next;
}
