/* roster.c: sorting and searching the members' ids. */
#include "gossip/roster.h"

#include <endian.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

static uint64_t prefix_of(const node_id *id)
{
    uint64_t x;
    memcpy(&x, id->b, sizeof(x));
    return be64toh(x);
}

static int by_id(const void *a, const void *b)
{
    return memcmp(a, b, ID_BYTES);
}

struct roster roster_read(const struct gossip_view *view)
{
    struct {
        node_id *v;
        size_t n, cap;
    } ids = {0};
    struct member_record m;
    for (size_t i = 0; view->member_each(view->ctx, &i, &m);)
        if (!m.removed)
            VEC_PUSH(&ids, m.id);
    ids.v = mem_resize(ids.v, (ids.n + 1) * sizeof(*ids.v));
    qsort(ids.v, ids.n, sizeof(*ids.v), by_id);
    return (struct roster){ids.v, ids.n};
}

static size_t count_below(struct roster all, uint64_t prefix)
{
    size_t low = 0, high = all.n;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (prefix_of(&all.v[middle]) < prefix)
            low = middle + 1;
        else
            high = middle;
    }
    return low;
}

struct roster roster_group(struct roster all, const node_id *id, unsigned bits)
{
    uint64_t rest = UINT64_MAX >> bits, last = prefix_of(id) | rest;
    size_t first = count_below(all, last - rest);
    size_t end = last == UINT64_MAX ? all.n : count_below(all, last + 1);
    return (struct roster){all.v + first, end - first};
}

size_t roster_place(struct roster all, const node_id *id)
{
    return count_below(all, prefix_of(id));
}

unsigned roster_shared_bits(const node_id *a, const node_id *b)
{
    return (unsigned)__builtin_clzll((prefix_of(a) ^ prefix_of(b)) | 1);
}
