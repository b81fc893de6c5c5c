/* id_set.c: half full at most, so that a probe always ends. Where an id lies depends on the seed,
 * since whoever writes a change chooses the revisions that it names. */
#include "intent/id_set.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"

enum { ID_SET_FIRST = 16, YIELD_EVERY = 1024 };

/* Multiply and fold, each half with its own secret: enough against chosen ids, as long as the seed
 * is not known. */
static size_t id_set_place(const struct id_set *s, const rev_id *id)
{
    uint64_t a, b;
    memcpy(&a, id->b, 8);
    memcpy(&b, id->b + 8, 8);
    unsigned __int128 m = (unsigned __int128)(a ^ s->seed ^ 0x9e3779b97f4a7c15u) *
                          (b ^ (s->seed << 32 | s->seed >> 32) ^ 0xd1b54a32d192ed03u);
    uint64_t h = (uint64_t)m ^ (uint64_t)(m >> 64);
    return (size_t)(h ^ h >> 29) & (s->cap - 1);
}

/* Where the id is, or the empty place where it belongs. */
static rev_id *id_set_find(const struct id_set *s, const rev_id *id)
{
    size_t at = id_set_place(s, id);
    while (!ID_IS_ZERO(&s->v[at]) && !ID_EQ(&s->v[at], id))
        at = (at + 1) & (s->cap - 1);
    return &s->v[at];
}

/* The old table stays whole until the new one is. */
void id_set_reserve(struct id_set *s, size_t more)
{
    struct id_set grown = *s;
    while ((s->n + more) * 2 > grown.cap)
        grown.cap = grown.cap ? grown.cap * 2 : ID_SET_FIRST;
    if (grown.cap == s->cap)
        return;
    grown.v = mem_alloc(grown.cap * sizeof(*grown.v));
    for (size_t i = 0; i < s->cap; i++) {
        if (i % YIELD_EVERY == YIELD_EVERY - 1)
            yield();
        if (!ID_IS_ZERO(&s->v[i]))
            *id_set_find(&grown, &s->v[i]) = s->v[i];
    }
    free(s->v);
    *s = grown;
}

void id_set_done(struct id_set *s)
{
    free(s->v);
    *s = (struct id_set){.seed = s->seed};
}

bool id_set_has(const struct id_set *s, const rev_id *id)
{
    if (ID_IS_ZERO(id))
        return s->has_zero;
    return s->n > 0 && !ID_IS_ZERO(id_set_find(s, id));
}

void id_set_add(struct id_set *s, const rev_id *id)
{
    if (ID_IS_ZERO(id)) {
        s->has_zero = true;
        return;
    }
    id_set_reserve(s, 1);
    rev_id *place = id_set_find(s, id);
    if (ID_IS_ZERO(place)) {
        *place = *id;
        s->n++;
    }
}

void id_set_copy(struct id_set *dst, const struct id_set *src)
{
    *dst = *src;
    if (src->cap)
        dst->v = mem_dup(src->v, src->cap * sizeof(*src->v));
}
