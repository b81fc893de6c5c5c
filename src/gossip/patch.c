/* patch.c: see gossip/patch.h. Between the common prefix and suffix, the aligned blocks of the old
 * string are looked up at every position of the new one, as in rsync. */
#include "gossip/patch.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/bytes.h"

enum { BLOCK = 16 }; /* longer than a copy and the head of the literal after it */
#define COPY (UINT32_C(1) << 31)

struct blocks {
    uint32_t *offsets; /* by hash: offset + 1; 0: none */
    unsigned bits;
};

bool span_equal(struct span a, struct span b)
{
    return a.n == b.n && (a.n == 0 || memcmp(a.p, b.p, a.n) == 0);
}

static void add_literal(struct span s, size_t from, size_t to, struct buf *ret)
{
    if (from == to)
        return;
    bytes_add_u32(ret, (uint32_t)(to - from));
    buf_add(ret, s.p + from, to - from);
}

static void add_copy(size_t offset, size_t n, struct buf *ret)
{
    if (n == 0)
        return;
    bytes_add_u32(ret, (uint32_t)n | COPY);
    bytes_add_u32(ret, (uint32_t)offset);
}

/* A collision only makes the patch longer. */
static uint32_t *block_slot(const struct blocks *b, const uint8_t *p)
{
    static const uint64_t odd = UINT64_C(0x9e3779b97f4a7c15);
    uint64_t x[2];
    memcpy(x, p, BLOCK);
    return &b->offsets[((x[0] * odd >> 29) + x[0] + x[1]) * odd >> (64 - b->bits)];
}

static struct blocks blocks_of(struct span s, size_t from, size_t to)
{
    struct blocks b = {.bits = 4};
    while ((size_t)1 << b.bits < 4 * (to - from) / BLOCK)
        b.bits++;
    b.offsets = mem_alloc(sizeof(*b.offsets) << b.bits);
    for (size_t i = from; i + BLOCK <= to; i += BLOCK) {
        uint32_t *slot = block_slot(&b, s.p + i);
        *slot = *slot ? *slot : (uint32_t)i + 1;
    }
    return b;
}

/* Both strings end before their common suffix. */
static void add_middle(struct span before, struct span after, size_t from, struct buf *ret)
{
    struct blocks b = blocks_of(before, from, before.n);
    size_t done = from;
    for (size_t at = from; at + BLOCK <= after.n;) {
        size_t old = *block_slot(&b, after.p + at), n = BLOCK;
        if (old-- == 0 || memcmp(before.p + old, after.p + at, BLOCK) != 0) {
            at++;
            continue;
        }
        for (; at > done && old > 0 && before.p[old - 1] == after.p[at - 1]; n++)
            at--, old--;
        while (at + n < after.n && old + n < before.n && before.p[old + n] == after.p[at + n])
            n++;
        add_literal(after, done, at, ret);
        add_copy(old, n, ret);
        done = at += n;
    }
    add_literal(after, done, after.n, ret);
    free(b.offsets);
}

void patch_make(struct span before, struct span after, struct buf *ret)
{
    size_t common = before.n < after.n ? before.n : after.n, prefix = 0, suffix = 0;
    if (span_equal(before, after))
        return;
    if (after.n == 0)
        bytes_add_u32(ret, 0);
    while (prefix < common && before.p[prefix] == after.p[prefix])
        prefix++;
    while (prefix + suffix < common &&
           before.p[before.n - 1 - suffix] == after.p[after.n - 1 - suffix])
        suffix++;
    before.n -= suffix;
    after.n -= suffix;
    add_copy(0, prefix, ret);
    add_middle(before, after, prefix, ret);
    add_copy(before.n, suffix, ret);
}

bool patch_apply(struct span before, struct span patch, size_t max, struct buf *ret)
{
    struct bytes in = {patch.p, patch.n, false};
    buf_clear(ret);
    while (in.n > 0) {
        uint32_t word = bytes_u32(&in);
        size_t n = word & ~COPY, offset = word & COPY ? bytes_u32(&in) : 0;
        const uint8_t *literal = word & COPY ? NULL : bytes_take(&in, n);
        if (in.bad || n > max - ret->n ||
            (word & COPY && (offset > before.n || n > before.n - offset)))
            return false;
        if (n > 0)
            buf_add(ret, literal ? literal : before.p + offset, n);
    }
    return true;
}
