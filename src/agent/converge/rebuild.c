/* rebuild.c: see converge/rebuild.h. */
#include "agent/converge/rebuild.h"

#include "agent/converge/converge.h"
#include "agent/converge/converge_inner.h"
#include "netcfg/host/adopt.h"

/* A link without attributes is one that must stay as it is (plan.h). */
static bool is_rebuilt(const struct netif *l)
{
    return l->ours && !l->borrowed && l->set != 0 && !netif_is_adopted(l) && l->kind != LINK_TAP &&
           l->kind != LINK_VETH;
}

void rebuild_mark_all(struct netstate *desired)
{
    for (size_t i = 0; i < desired->links.n; i++)
        desired->links.v[i].rebuilds = is_rebuilt(&desired->links.v[i]);
}

void rebuild_start(struct agent *a, const struct plan *plan)
{
    for (size_t i = 0; i < plan->n; i++)
        if (plan->v[i].type == KOP_LINK_DELETE)
            map_set_str(&a->converge->rebuilds, plan->v[i].link->name, a);
    converge_invalidate(a, FULL_REBUILD);
}

bool rebuild_mark(const struct agent *a, struct netstate *desired)
{
    const struct map *names = &a->converge->rebuilds;
    for (size_t i = 0; names->n && i < desired->links.n; i++) {
        struct netif *l = &desired->links.v[i];
        l->rebuilds = is_rebuilt(l) && map_get_str(names, l->name);
    }
    return names->n > 0;
}

void rebuild_applied(struct agent *a, const struct kop *ops, size_t n)
{
    for (size_t i = 0; a->converge->rebuilds.n && i < n; i++)
        if (ops[i].type == KOP_LINK_DELETE || ops[i].type == KOP_LINK_CREATE)
            map_remove_str(&a->converge->rebuilds, ops[i].link->name);
}

void rebuild_rest(struct agent *a)
{
    map_done(&a->converge->rebuilds);
    converge_invalidate(a, FULL_REBUILD);
}
