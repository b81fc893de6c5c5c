/* hello.c: the bytes of a hello.
 *
 *   to 6 | from 6 | 0x88b5 | "kar1" | flags 1 | unheard_n 1 | mtu 4 | node 16 | unheard 16 each
 *   | sequence 2, if a flag says so
 *   | if a flag says so: unheard_here 1 | asked_n 1 | overlay 4 | turn 4 | overlays 2 | step_ms 4
 *     | path_ms 4 | asked 16 each
 *
 * Numbers are big-endian. What follows the last one is left for later versions. */
#include "agent/probe/hello.h"

#include <string.h>

enum { HEAD_BYTES = 14, FIXED_BYTES = HEAD_BYTES + 26, SEQUENCE_BYTES = 2, ROTATION_BYTES = 20 };
enum { FLAG_ASKS = 1, FLAG_SEQUENCE = 2, FLAG_ROTATES = 4, FLAG_IN_TURN = 8, FLAG_BUSY = 16 };

_Static_assert(FIXED_BYTES + SEQUENCE_BYTES + ROTATION_BYTES +
                       (HELLO_UNHEARD_MAX + HELLO_ASKED_MAX) * ID_BYTES <=
                   HELLO_FRAME_MAX,
    "a hello fits");

/* "Slow protocols": no setting of a bridge makes it pass them on (BR_GROUPFWD_RESTRICTED). */
static const uint8_t to_bridge[6] = {0x01, 0x80, 0xc2, 0, 0, 0x02};
static const uint8_t magic[4] = {'k', 'a', 'r', '1'};

static void put_number(uint8_t **p, uint32_t number, int bytes)
{
    while (bytes-- > 0)
        *(*p)++ = (uint8_t)(number >> 8 * bytes);
}

static void put_bytes(uint8_t **p, const void *bytes, size_t n)
{
    memcpy(*p, bytes, n);
    *p += n;
}

void hello_write(const struct hello *h, uint32_t link, struct hello_frame *ret)
{
    uint8_t *p = ret->b;
    size_t unheard = h->unheard_n < HELLO_UNHEARD_MAX ? h->unheard_n : HELLO_UNHEARD_MAX;
    size_t asked = h->asked_n < HELLO_ASKED_MAX ? h->asked_n : HELLO_ASKED_MAX;
    put_bytes(&p, to_bridge, 6);
    put_bytes(&p, h->mac.b, 6);
    put_number(&p, HELLO_ETHERTYPE, 2);
    put_bytes(&p, magic, sizeof(magic));
    *p++ = (uint8_t)((h->asks ? FLAG_ASKS : 0) | (h->has_sequence ? FLAG_SEQUENCE : 0) |
                     (h->rotates ? FLAG_ROTATES : 0) | (h->in_turn ? FLAG_IN_TURN : 0) |
                     (h->busy ? FLAG_BUSY : 0));
    *p++ = (uint8_t)unheard;
    put_number(&p, h->mtu, 4);
    put_bytes(&p, h->from.b, ID_BYTES);
    put_bytes(&p, h->unheard, unheard * ID_BYTES);
    if (h->has_sequence)
        put_number(&p, h->sequence, SEQUENCE_BYTES);
    if (h->rotates) {
        *p++ = (uint8_t)h->unheard_here;
        *p++ = (uint8_t)asked;
        put_number(&p, h->overlay, 4);
        put_number(&p, h->turn, 4);
        put_number(&p, h->overlays, 2);
        put_number(&p, h->step_ms, 4);
        put_number(&p, h->path_ms, 4);
        put_bytes(&p, h->asked, asked * ID_BYTES);
    }
    ret->link = link;
    ret->n = (uint16_t)(p - ret->b);
}

static uint32_t take_number(const uint8_t **p, int bytes)
{
    uint32_t number = 0;
    while (bytes-- > 0)
        number = number << 8 | *(*p)++;
    return number;
}

static bool rotation_read(const uint8_t *p, size_t n, struct hello *h)
{
    if (n < ROTATION_BYTES)
        return false;
    h->unheard_here = *p++;
    h->asked_n = *p++;
    if (h->unheard_here > h->unheard_n || h->asked_n > HELLO_ASKED_MAX ||
        n < ROTATION_BYTES + h->asked_n * ID_BYTES)
        return false;
    h->overlay = take_number(&p, 4);
    h->turn = take_number(&p, 4);
    h->overlays = (uint16_t)take_number(&p, 2);
    h->step_ms = take_number(&p, 4);
    h->path_ms = take_number(&p, 4);
    memcpy(h->asked, p, h->asked_n * ID_BYTES);
    return true;
}

bool hello_read(const struct hello_frame *f, struct hello *ret)
{
    const uint8_t *p = f->b;
    if (f->n < FIXED_BYTES || f->n > HELLO_FRAME_MAX || memcmp(p, to_bridge, 6) != 0 ||
        p[12] != HELLO_ETHERTYPE >> 8 || p[13] != (HELLO_ETHERTYPE & 0xff) ||
        memcmp(p + HEAD_BYTES, magic, sizeof(magic)) != 0 || p[19] > HELLO_UNHEARD_MAX ||
        f->n < FIXED_BYTES + p[19] * ID_BYTES + (p[18] & FLAG_SEQUENCE ? SEQUENCE_BYTES : 0))
        return false;
    uint8_t flags = p[18];
    *ret = (struct hello){.asks = flags & FLAG_ASKS,
        .has_sequence = flags & FLAG_SEQUENCE,
        .rotates = flags & FLAG_ROTATES,
        .in_turn = flags & FLAG_ROTATES && flags & FLAG_IN_TURN,
        .busy = flags & FLAG_BUSY,
        .unheard_n = p[19]};
    memcpy(ret->mac.b, p + 6, 6);
    p += 20;
    ret->mtu = take_number(&p, 4);
    memcpy(ret->from.b, p, ID_BYTES);
    memcpy(ret->unheard, p + ID_BYTES, ret->unheard_n * ID_BYTES);
    p += (1 + ret->unheard_n) * ID_BYTES;
    if (ret->has_sequence)
        ret->sequence = (uint16_t)take_number(&p, SEQUENCE_BYTES);
    return !ret->rotates || rotation_read(p, (size_t)(f->b + f->n - p), ret);
}
