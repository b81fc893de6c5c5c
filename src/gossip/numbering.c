/* numbering.c: small numbers for keys of one size. */
#include "gossip/numbering.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

struct numbered {
    uint32_t references;
    uint16_t number, next_free;
    uint8_t key[];
};

void numbering_done(struct numbering *t)
{
    for (size_t i = 0; i < t->n; i++)
        free(t->v[i]);
    free(t->v);
    map_done(&t->by_key);
    *t = (struct numbering){0};
}

uint16_t numbering_find(const struct numbering *t, const void *key, size_t bytes)
{
    const struct numbered *row = map_get(&t->by_key, key, bytes);
    return row ? row->number : 0;
}

static struct numbered *add(struct numbering *t, const void *key, size_t bytes)
{
    struct numbered *row;
    if (t->free != 0) {
        row = t->v[t->free - 1];
        t->free = row->next_free;
    } else if (t->n < UINT16_MAX) {
        row = mem_alloc(sizeof(*row) + bytes);
        VEC_PUSH(t, row);
        row->number = (uint16_t)t->n;
    } else {
        return NULL;
    }
    memcpy(row->key, key, bytes);
    map_set(&t->by_key, key, bytes, row);
    return row;
}

uint16_t numbering_take(struct numbering *t, const void *key, size_t bytes, uint16_t guess)
{
    struct numbered *row = guess > 0 && guess <= t->n ? t->v[guess - 1] : NULL;
    if (!row || row->references == 0 || memcmp(row->key, key, bytes) != 0)
        row = map_get(&t->by_key, key, bytes);
    if (!row)
        row = add(t, key, bytes);
    if (!row)
        return 0;
    row->references++;
    return row->number;
}

void numbering_release(struct numbering *t, uint16_t number, size_t bytes)
{
    struct numbered *row = number ? t->v[number - 1] : NULL;
    if (!row || --row->references > 0)
        return;
    map_remove(&t->by_key, row->key, bytes);
    row->next_free = t->free;
    t->free = number;
}

const void *numbering_key(const struct numbering *t, uint16_t number)
{
    return t->v[number - 1]->key;
}
