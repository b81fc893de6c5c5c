/* element_order.c: see element_order.h. */
#include "netcfg/nftables/element_order.h"

#include "base/map.h"
#include "netcfg/nftables/part.h"

static bool is_early(const struct netelement *e)
{
    return nft_set_of(e)->flags & NFT_EARLY;
}

static uint32_t parts_with_early(const struct netstate *s)
{
    uint32_t parts = 0;
    for (size_t i = 0; i < s->elements.n; i++)
        if (is_early(&s->elements.v[i]))
            parts |= 1U << s->elements.v[i].part;
    return parts;
}

/* A number that is only in keys may have elements which the same change deletes, and which overlap
 * the new ones. */
static void find_numbers(const struct netstate *s, uint32_t parts, struct map *ret)
{
    for (size_t i = 0; parts != 0 && i < s->elements.n; i++) {
        const struct netelement *e = &s->elements.v[i];
        if (!(parts & 1U << e->part) || (!is_early(e) && nft_set_of(e)->data[0] != NFT_MARK))
            continue;
        const uint32_t number = (is_early(e) ? element_field(e, 0) : element_data(e, 0)).number;
        map_set(ret, &number, sizeof(number), ret);
    }
}

void elements_take_early(
    const struct netstate *installed, struct netstate *added, struct netstate *ret_early)
{
    struct map used = MAP_INIT;
    size_t kept = 0;
    find_numbers(installed, parts_with_early(added), &used);
    for (size_t i = 0; i < added->elements.n; i++) {
        const struct netelement *e = &added->elements.v[i];
        const uint32_t number = is_early(e) ? element_field(e, 0).number : 0;
        if (is_early(e) && map_get(&used, &number, sizeof(number)) == NULL)
            VEC_PUSH(&ret_early->elements, *e);
        else
            added->elements.v[kept++] = *e;
    }
    added->elements.n = kept;
    map_done(&used);
}

void elements_take_late(struct netstate *added, struct netstate *ret_late)
{
    const uint32_t parts = parts_with_early(added);
    size_t kept = 0;
    for (size_t i = 0; i < added->elements.n; i++) {
        const struct netelement *e = &added->elements.v[i];
        if (parts & 1U << e->part && !is_early(e))
            VEC_PUSH(&ret_late->elements, *e);
        else
            added->elements.v[kept++] = *e;
    }
    added->elements.n = kept;
}
