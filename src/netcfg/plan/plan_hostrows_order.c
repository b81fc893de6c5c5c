/* plan_hostrows_order.c: the order in which the kernel accepts the host's rows. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"

enum stage { BELOW_IP, ADDRESSES, ON_LINK_ROUTES, ENTRIES, OTHER_ROUTES = ENTRIES + ENTRY_TYPES };

struct position {
    int stage;
    int64_t rank;
    size_t op;
};

static struct position position_of(const struct kop *op, size_t i)
{
    struct position at = {.stage = BELOW_IP, .op = i};
    const struct netroute *r = &op->route;
    switch (kop_row_kind(op)) {
    case ROW_ADDR:
        at.stage = ADDRESSES;
        at.rank = op->addr.order;
        break;
    case ROW_ENTRY:
        at.stage = ENTRIES + (int)op->entry.type;
        at.rank = op->entry.order;
        break;
    case ROW_ROUTE:
        at.stage = r->via.family == 0 && r->more_n == 0 && r->nexthop == 0 ? ON_LINK_ROUTES
                                                                           : OTHER_ROUTES;
        at.rank = r->order;
        break;
    default:
        break;
    }
    if (!kop_adds(op))
        at = (struct position){-at.stage, -at.rank, i};
    return at;
}

static int position_cmp(const void *x, const void *y)
{
    const struct position *a = x, *b = y;
    int c = CMP(a->stage, b->stage);
    c = c != 0 ? c : CMP(a->rank, b->rank);
    return c != 0 ? c : CMP(a->op, b->op);
}

void plan_hostrows_order(struct plan *out, size_t from)
{
    size_t n = out->n - from;
    bool any = false;
    for (size_t i = from; i < out->n && !any; i++)
        any = hostrow_is_carried(kop_row_kind(&out->v[i]), &out->v[i].row) ||
              (out->v[i].type == KOP_ADDR_ADD && out->v[i].addr.order != 0);
    if (!any)
        return;
    struct position *at = mem_alloc(n * sizeof(*at));
    struct kop *unsorted = mem_dup(out->v + from, n * sizeof(*unsorted));
    for (size_t i = 0; i < n; i++)
        at[i] = position_of(&unsorted[i], i);
    qsort(at, n, sizeof(*at), position_cmp);
    for (size_t i = 0; i < n; i++)
        out->v[from + i] = unsorted[at[i].op];
    free(unsorted);
    free(at);
}
