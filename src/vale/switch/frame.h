/* frame.h: frames on their way through the switch. They stay in the sender's memory, which the
 * sender may rewrite at any moment: only the lengths here are checked, and to be trusted. */
#ifndef KAR_VALE_SWITCH_FRAME_H
#define KAR_VALE_SWITCH_FRAME_H

#include <linux/virtio_net.h>
#include <string.h>

#include "vale/config.h"

enum {
    FRAME_BYTES_MIN = 14,          /* an Ethernet header */
    FRAME_BYTES_MAX = 65535 + 128, /* the largest IP payload, and the headers before it */
    FRAME_SEGMENTS_MAX = 256,      /* Linux uses 19 at most, Windows up to this */
    BATCH_SEGMENTS_MAX = 2048,
    BATCH_BYTES_MAX = 256 * 1024, /* ends a turn, so that large frames keep nobody waiting */
};

struct segment {
    uint8_t *data;
    uint32_t bytes;
};

struct frame {
    const uint8_t *data;           /* the first segment */
    uint32_t first;                /* its bytes */
    uint32_t bytes;                /* of all segments */
    const struct segment *more;    /* the others, where first < bytes; else unset */
    struct virtio_net_hdr offload; /* checksum and segmentation left to do; zero: none */
};

struct batch {
    struct frame frames[VALE_BATCH_MAX];
    struct segment segments[BATCH_SEGMENTS_MAX]; /* for `more` */
};

/* Reads a frame from its beginning, across segments. */
struct frame_reader {
    const uint8_t *data;
    uint32_t left; /* of this segment */
    const struct segment *next;
};

static inline struct frame_reader frame_reader(const struct frame *f)
{
    return (struct frame_reader){f->data, f->first, f->first < f->bytes ? f->more : NULL};
}

/* The next n bytes; the frame must have them. */
void frame_read(struct frame_reader *r, uint8_t *to, uint32_t n);

void frame_copy_large(uint8_t *to, const uint8_t *from, uint32_t n);

/* memcpy for frames. Small ones are not worth a call. */
static inline void frame_copy(uint8_t *to, const uint8_t *from, uint32_t n)
{
    if (n > 64) {
        frame_copy_large(to, from, n);
    } else if (n >= 32) {
        memcpy(to, from, 32);
        memcpy(to + n - 32, from + n - 32, 32);
    } else {
        memcpy(to, from, n);
    }
}

/* Where the IP header begins in the first n bytes of a frame, behind any VLAN tags. Returns its
 * version; 0 if there is none, or not all of its fixed part. */
unsigned frame_find_ip(const uint8_t *p, uint32_t n, uint32_t *ret_offset);

#endif
