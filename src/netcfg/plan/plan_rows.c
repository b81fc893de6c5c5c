/* plan_rows.c: for each row type, one merge of the desired and the actual list to delete rows, and
 * one to add them.
 *
 * A row that both sides have still comes again where its link is made anew, or where the kernel
 * takes it along with something else. */
#include <stdio.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"

static void merge(
    struct planner *p, enum row_kind k, void (*fn)(struct planner *, const void *, const void *))
{
    size_t want_n = p->want->rows[k].n, have_n = p->have->rows[k].n;
    for (size_t w = 0, h = 0; fn != NULL && (w < want_n || h < have_n);) {
        const void *want = w < want_n ? row_at(p->want, k, w) : NULL;
        const void *have = h < have_n ? row_at(p->have, k, h) : NULL;
        int c = !want ? 1 : !have ? -1 : row_type(k)->cmp(want, have);
        fn(p, c <= 0 ? want : NULL, c >= 0 ? have : NULL);
        w += c <= 0;
        h += c >= 0;
    }
}

const struct netif *plan_kept_link(const struct planner *p, const char *name, uint32_t *ret_have)
{
    uint32_t h = plan_link_index(p->have, name);
    if (h == LINK_NONE || have_is_doomed(p, h))
        return NULL;
    uint32_t w = p->want_of[h];
    if (w == LINK_NONE && p->have->links.v[h].ours)
        return NULL;
    if (w != LINK_NONE && !want_will_be(p, w))
        return NULL;
    *ret_have = h;
    return &p->have->links.v[h];
}

const struct netif *plan_wanted_link(
    const struct planner *p, const char *name, uint32_t *ret_want, bool *ret_fresh)
{
    uint32_t w = plan_link_index(p->want, name);
    if (w == LINK_NONE || !want_will_be(p, w))
        return NULL;
    *ret_want = w;
    *ret_fresh = p->want_fate[w] != WANT_KEEP;
    return &p->want->links.v[w];
}

bool plan_keeps_vrf(const struct planner *p, uint32_t table)
{
    for (uint32_t h = 0; h < p->have->links.n; h++) {
        const struct netif *l = &p->have->links.v[h];
        if (l->kind == LINK_VRF && !have_is_doomed(p, h) &&
            (table == 0 || netif_uint(l, NA_VRF_TABLE) == table))
            return true;
    }
    return false;
}

const struct netif *plan_row_owner(const struct planner *p, uint32_t h)
{
    static const struct netif nobody;
    uint32_t w = p->want_of[h];
    const struct netif *l = w != LINK_NONE ? &p->want->links.v[w] : &p->have->links.v[h];
    const char *kind = strrchr(l->alias, ':');
    bool nic = kind != NULL && strncmp(kind, ":nic/", 5) == 0;
    return l->borrowed && !nic ? &nobody : l;
}

char *plan_owner_title(const struct planner *p, uint32_t h, char text[NETMARK_TITLE])
{
    const struct netif *l = plan_row_owner(p, h);
    if (l->name[0] != '\0')
        return netmark_title(l, text);
    snprintf(text, NETMARK_TITLE, "%s", p->have->links.v[h].name);
    return text;
}

static bool is_on_link(enum row_kind k)
{
    return row_type(k)->scope == ROW_ON_LINK;
}

void plan_rows_delete(struct planner *p)
{
    for (enum row_kind k = ROW_KINDS; k-- > 0;)
        if (is_on_link(k))
            merge(p, k, row_type(k)->plan_delete);
}

static bool is_of_nftables(enum row_kind k)
{
    return row_infos[k].driver == ROW_DRIVER_NFT;
}

/* The operations on nftables are consecutive, and so one transaction. */
void plan_rows_independent(struct planner *p)
{
    for (int nftables = 0; nftables <= 1; nftables++)
        for (enum row_kind k = ROW_KINDS; k-- > 0;)
            if (!is_on_link(k) && is_of_nftables(k) == nftables)
                merge(p, k, row_type(k)->plan_delete);
    for (int nftables = 1; nftables >= 0; nftables--)
        for (enum row_kind k = 0; k < ROW_KINDS; k++)
            if (!is_on_link(k) && is_of_nftables(k) == nftables)
                merge(p, k, row_type(k)->plan_add);
}

void plan_rows_add(struct planner *p)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        if (is_on_link(k))
            merge(p, k, row_type(k)->plan_add);
}
