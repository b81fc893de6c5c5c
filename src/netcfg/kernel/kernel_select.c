/* kernel_select.c: of a whole state, what hangs on a few links. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/kernel/kernel.h"

struct names {
    const char **v; /* sorted */
    size_t n;
};

static int name_cmp(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static bool is_named(const struct names *names, const char *link)
{
    return names->n > 0 && bsearch(&link, names->v, names->n, sizeof(*names->v), name_cmp) != NULL;
}

static bool route_is_named(const struct names *names, const struct netroute *r)
{
    bool found = is_named(names, r->link);
    for (size_t i = 0; i < r->more_n && !found; i++)
        found = is_named(names, r->more[i].link);
    return found;
}

#define SELECT(list, test)                    \
    for (size_t i_ = 0; i_ < s->list.n; i_++) \
        if ((test) != others)                 \
            VEC_PUSH(&ret->list, s->list.v[i_]);

void kernel_select(
    const struct netstate *s, const char *const *names, size_t n, bool others, struct netstate *ret)
{
    struct names sorted = {mem_alloc((n + 1) * sizeof(*sorted.v)), n};
    if (n > 0)
        memcpy(sorted.v, names, n * sizeof(*sorted.v));
    qsort(sorted.v, n, sizeof(*sorted.v), name_cmp);
    memset(ret, 0, sizeof(*ret));
    SELECT(links, is_named(&sorted, s->links.v[i_].name))
    SELECT(addrs, is_named(&sorted, s->addrs.v[i_].link))
    SELECT(fdb, is_named(&sorted, s->fdb.v[i_].link))
    SELECT(vlans, is_named(&sorted, s->vlans.v[i_].link))
    SELECT(routes, route_is_named(&sorted, &s->routes.v[i_]))
    netstate_sort(ret);
    free(sorted.v);
}
