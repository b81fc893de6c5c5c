/* element_order.c: see element_order.h. */
#include "netcfg/nftables/element_order.h"

#include "base/map.h"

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
        if (!(parts & 1U << e->part) || (!is_early(e) && nft_set_of(e)->data[0] != NFT_PRIORITY))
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

bool elements_may_linger(const struct nft_set *set, const struct netstate *added)
{
    struct netelement any = {0};
    if (!(set->flags & NFT_EARLY) || !nft_set_find(set->name, &any))
        return false;
    for (const struct netelement *e = added->elements.v; e < VEC_END(&added->elements); e++)
        if (e->part == any.part)
            return false;
    return true;
}

void elements_take_lingering(
    struct netstate *deleted, const struct netstate *added, struct netstate *ret_lingering)
{
    const struct nft_set *set = NULL;
    bool lingers = false;
    size_t kept = 0;
    for (size_t i = 0; i < deleted->elements.n; i++) {
        const struct netelement *e = &deleted->elements.v[i];
        if (nft_set_of(e) != set)
            lingers = elements_may_linger(set = nft_set_of(e), added);
        if (lingers)
            VEC_PUSH(&ret_lingering->elements, *e);
        else
            deleted->elements.v[kept++] = *e;
    }
    deleted->elements.n = kept;
}
