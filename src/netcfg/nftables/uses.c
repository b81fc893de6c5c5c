/* uses.c: see uses.h. */
#include "netcfg/nftables/uses.h"

#include "netcfg/nftables/part.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/tunnels.h"

enum {
    USES_OF_FILTERS = USE_TUNNELS4 | USE_TUNNELS6 | USE_ROUTED_TUNNELS | USE_GRE | USE_CONFINED,
};

static uint64_t uses_of_filter(const struct netfilter *f)
{
    const bool has_underlay = f->underlay[0] != '\0';
    if (f->role == FILTER_ISOLATE)
        return has_underlay ? USE_CONFINED : 0;
    return (f->peer.family == 4 ? USE_TUNNELS4 : USE_TUNNELS6) |
           (f->role == FILTER_ENDPOINT && !has_underlay ? USE_ROUTED_TUNNELS : 0) |
           (f->port == FILTER_PORT_GRETAP ? USE_GRE : 0);
}

static uint64_t uses_of_parts(uint32_t parts)
{
    uint64_t uses = 0;
    for (enum nft_part_id p = 0; p < PARTS; p++)
        uses |= parts & 1U << p ? nft_part(p)->uses : 0;
    return uses;
}

uint64_t nft_uses_of(uint32_t parts, const struct netstate *rows)
{
    uint64_t uses = uses_of_parts(parts);
    for (size_t i = 0; i < rows->filters.n; i++)
        uses |= uses_of_filter(&rows->filters.v[i]);
    for (size_t i = 0; i < rows->elements.n; i++)
        if (parts & 1U << rows->elements.v[i].part)
            uses |= nft_set_of(&rows->elements.v[i])->uses;
    return uses;
}

uint64_t nft_uses_possible(uint32_t parts)
{
    uint64_t uses = USES_OF_FILTERS | uses_of_parts(parts);
    for (enum nft_part_id p = 0; p < PARTS; p++)
        for (size_t s = 0; parts & 1U << p && s < nft_part(p)->sets_n; s++)
            uses |= nft_part(p)->sets[s].uses;
    return uses;
}

bool nft_uses_cover(uint64_t installed, uint64_t needed)
{
    return (needed & ~installed) == 0 && ((installed ^ needed) & USES_WITHOUT_LOOKUP) == 0;
}

/* --- guest links ------------------------------------------------------------------------------ */

const char *guest_link_of_filter(const struct netfilter *f)
{
    return f->role == FILTER_ISOLATE ? f->link : NULL;
}

const char *guest_link_of_element(const struct netelement *e)
{
    return nft_set_of(e)->flags & NFT_GUEST_LINKS ? (const char *)e->key : NULL;
}

static void add_name(struct map *names, const char *name)
{
    if (name != NULL)
        map_set(names, name, strlen(name) + 1, names);
}

void guest_links_collect(const struct netstate *rows, struct map *ret)
{
    for (size_t i = 0; i < rows->filters.n; i++)
        add_name(ret, guest_link_of_filter(&rows->filters.v[i]));
    for (size_t i = 0; i < rows->elements.n; i++)
        add_name(ret, guest_link_of_element(&rows->elements.v[i]));
}

/* --- a change --------------------------------------------------------------------------------- */

static void keep(struct uses_change *c, uint64_t uses, const char *guest_link)
{
    c->uses |= uses;
    if (guest_link != NULL && c->unused_links.n > 0)
        map_remove(&c->unused_links, guest_link, strlen(guest_link) + 1);
}

/* Most rows add nothing to the result, and are not searched for among the deleted ones. */
static bool matters(const struct uses_change *c, uint64_t uses, const char *guest_link)
{
    return (uses & ~c->uses) != 0 || (guest_link != NULL && c->unused_links.n > 0);
}

static void keep_rows(struct uses_change *c, uint32_t parts, const struct netstate *rows,
    const struct netstate *except)
{
    for (size_t i = 0; i < rows->filters.n; i++) {
        const struct netfilter *f = &rows->filters.v[i];
        if (matters(c, uses_of_filter(f), guest_link_of_filter(f)) &&
            rows_find(except, ROW_FILTER, f) == NULL)
            keep(c, uses_of_filter(f), guest_link_of_filter(f));
    }
    for (size_t i = 0; i < rows->elements.n; i++) {
        const struct netelement *e = &rows->elements.v[i];
        if (parts & 1U << e->part && matters(c, nft_set_of(e)->uses, guest_link_of_element(e)) &&
            rows_find(except, ROW_ELEMENT, e) == NULL)
            keep(c, nft_set_of(e)->uses, guest_link_of_element(e));
    }
}

struct uses_change nft_uses_after(uint32_t parts, const struct netstate *installed,
    const struct netstate *deleted, const struct netstate *added)
{
    struct uses_change c = {uses_of_parts(parts), MAP_INIT};
    const uint32_t removed = netstate_parts(installed) & ~parts;
    guest_links_collect(deleted, &c.unused_links);
    for (size_t i = 0; removed != 0 && i < installed->elements.n; i++)
        if (removed & 1U << installed->elements.v[i].part)
            add_name(&c.unused_links, guest_link_of_element(&installed->elements.v[i]));
    keep_rows(&c, parts, installed, deleted);
    keep_rows(&c, parts, added, &(struct netstate){0});
    return c;
}
