/* virtq.h: the device's side of a virtqueue, split or packed (virtio 1.1, sections 2.6 and 2.7).
 *
 * Buffers are taken, completed and published strictly in order. So the ring itself records what is
 * in flight, and a new process finds there where the killed one stopped (virtq_resume). */
#ifndef KAR_VALE_SWITCH_VIRTQ_H
#define KAR_VALE_SWITCH_VIRTQ_H

#define VIRTIO_RING_NO_LEGACY
#include <linux/virtio_ring.h>

#include "vale/shared.h"
#include "vale/switch/guest.h"
#include "vale/switch/vhost_wire.h"

enum {
    VIRTQ_SIZE_MAX = 32768,
    VIRTQ_AVAILABLE = 1 << VRING_PACKED_DESC_F_AVAIL,
    VIRTQ_USED = 1 << VRING_PACKED_DESC_F_USED,
};

/* In the address of a packed descriptor: it and so many after it are being published. */
#define VIRTQ_PUBLISHING UINT64_C(0xffff6b6172000000)

struct virtq_memory {
    struct virtq_region {
        uint64_t guest_address, user_address; /* of buffers; of rings */
        struct region mapped;
    } v[VHOST_REGIONS_MAX];
    unsigned n;
    /* Regions whose file is not memory (guest_file_is_memory), such as an NVDIMM on a disk. */
    struct vhost_region unmapped[VHOST_REGIONS_MAX];
    unsigned unmapped_n;
};

/* The dirty page log of a migration: one bit for each page of guest memory. */
struct virtq_log {
    struct region bits;
    bool skips_buffers; /* a fault that a test injects */
};

struct virtq {
    struct port *port;
    const struct virtq_memory *memory;
    struct virtq_region recent; /* where the last buffer was */
    union {
        struct {
            struct vring_desc *table;
            struct vring_avail *avail;
            struct vring_used *used;
        };
        struct {
            struct vring_packed_desc *ring;
            struct vring_packed_desc_event *driver, *device;
        };
    };
    bool packed;
    uint16_t size;      /* a power of two, so that the positions below may overflow */
    uint16_t direction; /* VRING_DESC_F_WRITE or 0, which all descriptors must have */
    uint16_t published, next;
    uint16_t end; /* split: of what the driver had offered at virtq_refresh */
    int call;
    const struct virtq_log *log; /* NULL unless a migration runs */
    bool logs_device_area;
    uint64_t device_area_in_log; /* its address there */
};

struct virtq_buffer {
    uint16_t at, id; /* its position, and the driver's name for it */
    uint32_t bytes;
};

/* Finds the ring's three parts by their addresses in the front end. false: the port has failed. */
bool virtq_map(struct virtq *q, uint64_t descriptors, uint64_t driver_area, uint64_t device_area);
/* Continues where the ring was left. `base` is the front end's position, which is stale if the
 * previous back end was killed. */
void virtq_resume(struct virtq *q, uint32_t base);
uint32_t virtq_base(const struct virtq *q);
void virtq_want_kicks(struct virtq *q, bool wanted);
/* Whether the ring agrees with what was published. If not, a third party has written to it, and the
 * driver waits for a buffer that will never be completed. Reads all of a packed ring. */
bool virtq_is_in_sync(const struct virtq *q);

/* virtq_log.c. Both need q->log, and are called after the writes. */
void virtq_log_buffers(const struct virtq *q, const struct segment *v, unsigned n);
void virtq_log_ring(const struct virtq *q);

/* Before a run of virtq_take. */
static inline void virtq_refresh(struct virtq *q)
{
    if (q->packed)
        return;
    q->end = SHARED_ACQUIRE(q->avail->idx);
    if ((uint16_t)(q->end - q->next) > q->size) {
        port_fail(q->port, "a ring's index is beyond its slots");
        q->end = q->next;
    }
}

/* The rest of virtq_take, for chains, indirect tables and another region. */
unsigned virtq_take_chain(struct virtq *q, struct virtq_buffer *b, struct segment *ret);

/* The next buffer, as up to FRAME_SEGMENTS_MAX segments. Returns how many; 0 if there is none or
 * the port has failed. Until it is completed, q->next = b->at puts the buffer back. A buffer from
 * the guest that has a part in an unmapped region is returned as one segment {NULL, 0}. */
static inline unsigned virtq_take(struct virtq *q, struct virtq_buffer *b, struct segment *ret)
{
    uint16_t at = q->next, mask = (uint16_t)(q->size - 1), flags, id;
    uint64_t address;
    uint32_t bytes;
    if (q->packed) {
        const struct vring_packed_desc *d = &q->ring[at & mask];
        flags = SHARED_ACQUIRE(d->flags) ^ (at & q->size ? VIRTQ_USED : VIRTQ_AVAILABLE);
        if (flags & (VIRTQ_AVAILABLE | VIRTQ_USED))
            return 0;
        id = SHARED_READ(d->id);
        address = SHARED_READ(d->addr);
        bytes = SHARED_READ(d->len);
    } else {
        if (at == q->end)
            return 0;
        id = SHARED_READ(q->avail->ring[at & mask]);
        if (id > mask)
            return port_fail(q->port, "a descriptor's number is beyond its table");
        const struct vring_desc *d = &q->table[id];
        flags = SHARED_READ(d->flags);
        address = SHARED_READ(d->addr);
        bytes = SHARED_READ(d->len);
    }
    uint8_t *data = region_at(&q->recent.mapped, address - q->recent.guest_address, bytes);
    *b = (struct virtq_buffer){at, id, bytes};
    if (flags != q->direction || !data)
        return virtq_take_chain(q, b, ret);
    *ret = (struct segment){data, bytes};
    q->next = (uint16_t)(at + 1);
    return 1;
}

/* Of a packed ring: from now on, a process after us publishes all that was taken. */
static inline void virtq_commit(struct virtq *q)
{
    SHARED_RELEASE(q->ring[q->published & (q->size - 1U)].addr,
        VIRTQ_PUBLISHING | (uint16_t)(q->next - q->published));
}

/* Notes how many bytes were written to a buffer, once all that were taken have been filled. The
 * driver sees it after virtq_publish. */
static inline void virtq_complete(struct virtq *q, const struct virtq_buffer *b, uint32_t written)
{
    unsigned slot = b->at & (q->size - 1U);
    if (!q->packed) {
        struct vring_used_elem *e = &q->used->ring[slot];
        SHARED_UPDATE(e->id, b->id);
        SHARED_UPDATE(e->len, written);
    } else if (written) { /* over the buffer's size: it can never be taken again */
        virtq_commit(q);
        SHARED_RELEASE(q->ring[slot].len, written);
    }
}

/* Gives all that was taken back to the driver, and interrupts it unless it polls. */
void virtq_publish(struct virtq *q);

#endif
