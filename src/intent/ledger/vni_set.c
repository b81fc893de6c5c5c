/* vni_set.c: a bitmap in pages, each with its number of members, so that full stretches are passed
 * by and what nobody uses takes no memory. */
#include "intent/ledger/vni_set.h"

#include <stdlib.h>

#include "base/mem.h"
#include "schema/value.h"

enum { WORD = 64, WORDS = VNI_PAGE / WORD };

struct vni_page {
    uint32_t taken, refs;
    uint64_t bits[WORDS];
};

void vni_set_done(struct vni_set *s)
{
    if (s->refs && --*s->refs == 0) {
        for (size_t i = 0; i < s->pages_n; i++)
            if (s->pages[i] && --s->pages[i]->refs == 0)
                free(s->pages[i]);
        free(s->pages);
        free(s->refs);
    }
    *s = (struct vni_set){0};
}

void vni_set_copy(struct vni_set *dst, const struct vni_set *src)
{
    *dst = *src;
    if (dst->refs)
        ++*dst->refs;
}

static struct vni_page *page_of(const struct vni_set *s, uint32_t vni)
{
    return vni / VNI_PAGE < s->pages_n ? s->pages[vni / VNI_PAGE] : NULL;
}

static uint64_t *word_of(struct vni_page *p, uint32_t vni)
{
    return &p->bits[vni % VNI_PAGE / WORD];
}

static uint64_t bit_of(uint32_t vni)
{
    return (uint64_t)1 << (vni % WORD);
}

bool vni_set_has(const struct vni_set *s, uint32_t vni)
{
    struct vni_page *p = page_of(s, vni);
    return p && (*word_of(p, vni) & bit_of(vni));
}

static void table_own(struct vni_set *s)
{
    if (s->refs && *s->refs == 1)
        return;
    if (s->refs) {
        --*s->refs;
        s->pages = mem_dup(s->pages, s->pages_n * sizeof(*s->pages));
        for (size_t i = 0; i < s->pages_n; i++)
            if (s->pages[i])
                s->pages[i]->refs++;
    }
    s->refs = mem_dup(&(size_t){1}, sizeof(size_t));
}

/* The VNI's page, which no other set uses. */
static struct vni_page *page_make(struct vni_set *s, uint32_t vni)
{
    table_own(s);
    if (vni / VNI_PAGE >= s->pages_n)
        s->pages = mem_resize(s->pages, (vni / VNI_PAGE + 1) * sizeof(*s->pages));
    while (vni / VNI_PAGE >= s->pages_n)
        s->pages[s->pages_n++] = NULL;
    struct vni_page **p = &s->pages[vni / VNI_PAGE];
    if (!*p) {
        *p = MEM_NEW(struct vni_page);
    } else if ((*p)->refs > 1) {
        (*p)->refs--;
        *p = mem_dup(*p, sizeof(**p));
    }
    (*p)->refs = 1;
    return *p;
}

/* Adds first to last, a word at a time: one stored range can hold all 16 million VNIs. */
static void take_range(struct vni_set *s, uint32_t first, uint32_t last)
{
    for (uint32_t vni = first; vni <= last; vni = (vni / WORD + 1) * WORD) {
        struct vni_page *p = page_make(s, vni);
        uint64_t *word = word_of(p, vni), bits = ~(bit_of(vni) - 1);
        if (last / WORD == vni / WORD)
            bits &= bit_of(last) | (bit_of(last) - 1);
        p->taken += (uint32_t)__builtin_popcountll(bits & ~*word);
        *word |= bits;
    }
}

void vni_set_take(struct vni_set *s, uint32_t vni)
{
    if (vni <= VNI_MAX)
        take_range(s, vni, vni);
}

uint32_t vni_set_next(const struct vni_set *s, uint32_t vni)
{
    while (vni / VNI_PAGE < s->pages_n) {
        struct vni_page *p = page_of(s, vni);
        uint64_t bits = p ? *word_of(p, vni) & ~(bit_of(vni) - 1) : 0;
        if (bits)
            return vni / WORD * WORD + (uint32_t)__builtin_ctzll(bits);
        vni = p ? (vni / WORD + 1) * WORD : (vni / VNI_PAGE + 1) * VNI_PAGE;
    }
    return 0;
}

void vni_set_join(struct vni_set *s, const struct vni_set *other)
{
    for (uint32_t vni = 0; (vni = vni_set_next(other, vni + 1)); vni |= VNI_PAGE - 1) {
        struct vni_page *to = page_make(s, vni), *from = page_of(other, vni);
        for (size_t i = 0; i < WORDS; i++) {
            to->taken += (uint32_t)__builtin_popcountll(from->bits[i] & ~to->bits[i]);
            to->bits[i] |= from->bits[i];
        }
    }
}

void vni_set_give(struct vni_set *s, uint32_t vni)
{
    if (!vni_set_has(s, vni))
        return;
    struct vni_page *p = page_make(s, vni);
    *word_of(p, vni) &= ~bit_of(vni);
    p->taken--;
}

uint32_t vni_set_lowest_free(const struct vni_set *s, uint32_t first, uint32_t last)
{
    uint64_t vni = first ? first : 1, end = last > VNI_MAX ? VNI_MAX : last;
    while (vni <= end) {
        struct vni_page *p = page_of(s, (uint32_t)vni);
        if (!p)
            return (uint32_t)vni;
        if (p->taken == VNI_PAGE) {
            vni = (vni / VNI_PAGE + 1) * VNI_PAGE;
            continue;
        }
        /* What is free in this word from here on. */
        uint64_t free_bits = ~*word_of(p, (uint32_t)vni) & ~(bit_of((uint32_t)vni) - 1);
        if (free_bits == 0) {
            vni = (vni / WORD + 1) * WORD;
            continue;
        }
        vni = vni / WORD * WORD + (uint64_t)__builtin_ctzll(free_bits);
        return vni <= end ? (uint32_t)vni : 0;
    }
    return 0;
}

struct value *vni_set_to_value(const struct vni_set *s)
{
    struct value *list = value_list();
    for (uint32_t vni = 0; list->n / 2 < VNI_RANGES_MAX && (vni = vni_set_next(s, vni + 1));) {
        uint32_t gap = vni_set_lowest_free(s, vni, VNI_MAX);
        value_add(list, value_int(vni));
        vni = gap ? gap - 1 : VNI_MAX;
        value_add(list, value_int(vni));
    }
    return list;
}

void vni_set_from_value(struct vni_set *s, const struct value *list)
{
    int64_t done = 0;
    for (size_t i = 0; value_is(list, VALUE_LIST) && i + 1 < list->n; i += 2) {
        const struct value *first = list->v[i], *last = list->v[i + 1];
        if (!value_is(first, VALUE_INT) || !value_is(last, VALUE_INT) || first->i <= done ||
            last->i < first->i || last->i > VNI_MAX)
            return;
        take_range(s, (uint32_t)first->i, (uint32_t)last->i);
        done = last->i;
    }
}
