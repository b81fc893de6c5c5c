/* be64.h: big-endian 64-bit integers, which sort numerically as byte keys. */
#ifndef KAR_BASE_BE64_H
#define KAR_BASE_BE64_H

#include <stdint.h>

/* Returns what follows the 8 bytes. */
static inline uint8_t *put_be64(uint8_t *p, uint64_t x)
{
    for (int shift = 56; shift >= 0; shift -= 8)
        *p++ = (uint8_t)(x >> shift);
    return p;
}

static inline uint64_t get_be64(const uint8_t *p)
{
    uint64_t x = 0;
    for (int i = 0; i < 8; i++)
        x = x << 8 | p[i];
    return x;
}

#endif
