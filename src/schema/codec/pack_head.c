/* pack_head.c: the one table of the forms that msgpack has for what we write. */
#include "schema/codec/pack_head.h"

/* A form's number stands in its first byte, or in `wide` bytes behind it. `least` is the smallest
 * for which there is no shorter form; of negative ones -1 - x is compared, which is what is left
 * when all bits are turned over. */
struct form {
    enum pack_type type;
    uint8_t within; /* the bits of the first byte that are a count */
    uint8_t wide;
    uint8_t each; /* bytes that each element has at least; 0: it is a number, no count */
    bool negative;
    uint64_t least;
};

static const struct form forms[256] = {
    [0x00 ... 0x7f] = {PACK_INT},
    [0x80 ... 0x8f] = {PACK_MAP, .within = 0x0f, .each = 2},
    [0x90 ... 0x9f] = {PACK_ARRAY, .within = 0x0f, .each = 1},
    [0xa0 ... 0xbf] = {PACK_TEXT, .within = 0x1f, .each = 1},
    [0xc0] = {PACK_NIL},
    [0xc2 ... 0xc3] = {PACK_BOOL},
    [0xc4] = {PACK_BIN, .wide = 1, .each = 1},
    [0xc5] = {PACK_BIN, .wide = 2, .each = 1, .least = 0x100},
    [0xc6] = {PACK_BIN, .wide = 4, .each = 1, .least = 0x10000},
    [0xcc] = {PACK_INT, .wide = 1, .least = 0x80},
    [0xcd] = {PACK_INT, .wide = 2, .least = 0x100},
    [0xce] = {PACK_INT, .wide = 4, .least = 0x10000},
    [0xcf] = {PACK_INT, .wide = 8, .least = 0x100000000},
    [0xd0] = {PACK_INT, .wide = 1, .negative = true, .least = 32},
    [0xd1] = {PACK_INT, .wide = 2, .negative = true, .least = 0x80},
    [0xd2] = {PACK_INT, .wide = 4, .negative = true, .least = 0x8000},
    [0xd3] = {PACK_INT, .wide = 8, .negative = true, .least = 0x80000000},
    [0xd9] = {PACK_TEXT, .wide = 1, .each = 1, .least = 32},
    [0xda] = {PACK_TEXT, .wide = 2, .each = 1, .least = 0x100},
    [0xdb] = {PACK_TEXT, .wide = 4, .each = 1, .least = 0x10000},
    [0xdc] = {PACK_ARRAY, .wide = 2, .each = 1, .least = 16},
    [0xdd] = {PACK_ARRAY, .wide = 4, .each = 1, .least = 0x10000},
    [0xde] = {PACK_MAP, .wide = 2, .each = 2, .least = 16},
    [0xdf] = {PACK_MAP, .wide = 4, .each = 2, .least = 0x10000},
    [0xe0 ... 0xff] = {PACK_INT},
};

/* The number behind the first byte; of a negative one -1 - x, and a positive one where a negative
 * belongs gives 0, which is less than any `least` there. */
static uint64_t form_number(const struct form *f, const uint8_t *p)
{
    uint64_t x = 0;
    if (f->negative && !(p[0] & 0x80))
        return 0;
    for (size_t i = 0; i < f->wide; i++)
        x = x << 8 | (uint8_t)(f->negative ? ~p[i] : p[i]);
    return x;
}

bool pack_head(const uint8_t *p, size_t n, struct pack_head *ret)
{
    const struct form *f = n ? &forms[*p] : &forms[0xc1];
    if (f->type == PACK_NONE || n <= f->wide)
        return false;
    uint64_t x = f->wide ? form_number(f, p + 1) : *p & f->within;
    size_t bytes = (size_t)1 + f->wide;
    if (x < f->least || (f->each && x > (n - bytes) / f->each))
        return false;
    *ret = (struct pack_head){f->type, bytes, f->each ? (size_t)x : 0};
    return true;
}
