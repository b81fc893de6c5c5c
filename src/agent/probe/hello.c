/* hello.c: the bytes of a hello.
 *
 *   to 6 | from 6 | 0x88b5 | "kar1" | flags 1 | unheard_n 1 | mtu 4 | node 16 | unheard 16 each
 *   | sequence 2, if a flag says so
 *
 * Numbers are big-endian. What follows the last one is left for later versions. */
#include "agent/probe/hello.h"

#include <string.h>

enum { HEAD_BYTES = 14, FIXED_BYTES = HEAD_BYTES + 26, FLAG_ASKS = 1, FLAG_SEQUENCE = 2 };

_Static_assert(FIXED_BYTES + HELLO_UNHEARD_MAX * ID_BYTES + 2 <= HELLO_FRAME_MAX, "a hello fits");

/* "Slow protocols": no setting of a bridge makes it pass them on (BR_GROUPFWD_RESTRICTED). */
static const uint8_t to_bridge[6] = {0x01, 0x80, 0xc2, 0, 0, 0x02};
static const uint8_t magic[4] = {'k', 'a', 'r', '1'};

void hello_write(const struct hello *h, uint32_t link, struct hello_frame *ret)
{
    uint8_t *p = ret->b;
    size_t unheard = h->unheard_n < HELLO_UNHEARD_MAX ? h->unheard_n : HELLO_UNHEARD_MAX;
    memcpy(p, to_bridge, 6);
    memcpy(p + 6, h->mac.b, 6);
    p[12] = HELLO_ETHERTYPE >> 8;
    p[13] = HELLO_ETHERTYPE & 0xff;
    memcpy(p + HEAD_BYTES, magic, sizeof(magic));
    p[18] = (uint8_t)((h->asks ? FLAG_ASKS : 0) | (h->has_sequence ? FLAG_SEQUENCE : 0));
    p[19] = (uint8_t)unheard;
    for (int i = 0; i < 4; i++)
        p[20 + i] = (uint8_t)(h->mtu >> (24 - 8 * i));
    memcpy(p + 24, h->from.b, ID_BYTES);
    for (size_t i = 0; i < unheard; i++)
        memcpy(p + FIXED_BYTES + i * ID_BYTES, h->unheard[i].b, ID_BYTES);
    ret->link = link;
    ret->n = (uint16_t)(FIXED_BYTES + unheard * ID_BYTES);
    if (h->has_sequence) {
        p[ret->n++] = (uint8_t)(h->sequence >> 8);
        p[ret->n++] = (uint8_t)h->sequence;
    }
}

bool hello_read(const struct hello_frame *f, struct hello *ret)
{
    const uint8_t *p = f->b;
    if (f->n < FIXED_BYTES || memcmp(p, to_bridge, 6) != 0 || p[12] != HELLO_ETHERTYPE >> 8 ||
        p[13] != (HELLO_ETHERTYPE & 0xff) || memcmp(p + HEAD_BYTES, magic, sizeof(magic)) != 0 ||
        p[19] > HELLO_UNHEARD_MAX ||
        f->n < FIXED_BYTES + p[19] * ID_BYTES + (p[18] & FLAG_SEQUENCE ? 2 : 0))
        return false;
    *ret = (struct hello){.asks = p[18] & FLAG_ASKS, .unheard_n = p[19]};
    memcpy(ret->mac.b, p + 6, 6);
    for (int i = 0; i < 4; i++)
        ret->mtu = ret->mtu << 8 | p[20 + i];
    memcpy(ret->from.b, p + 24, ID_BYTES);
    for (size_t i = 0; i < ret->unheard_n; i++)
        memcpy(ret->unheard[i].b, p + FIXED_BYTES + i * ID_BYTES, ID_BYTES);
    const uint8_t *end = p + FIXED_BYTES + ret->unheard_n * ID_BYTES;
    ret->has_sequence = p[18] & FLAG_SEQUENCE;
    ret->sequence = (uint16_t)(ret->has_sequence ? end[0] << 8 | end[1] : 0);
    return true;
}
