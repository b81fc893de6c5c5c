/* wire.h: appends numbers in network byte order. */
#ifndef KAR_GUEST_CORE_WIRE_H
#define KAR_GUEST_CORE_WIRE_H

#include "base/buf.h"

static inline void wire_add16(struct buf *b, uint32_t x)
{
    buf_add(b, (uint8_t[]){(uint8_t)(x >> 8), (uint8_t)x}, 2);
}

static inline void wire_add32(struct buf *b, uint32_t x)
{
    wire_add16(b, x >> 16);
    wire_add16(b, x);
}

/* Appends zeros until there are n bytes. */
static inline void wire_pad(struct buf *b, size_t n)
{
    while (b->n < n)
        buf_add_byte(b, 0);
}

#endif
