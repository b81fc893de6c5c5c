/* kernel_select.c: of a whole state, what hangs on a few links. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/kernel/kernel.h"
#include "netcfg/rows/row.h"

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

static bool row_is_named(const struct names *names, enum row_kind k, const void *row)
{
    const char *link;
    for (size_t i = 0; (link = row_link(k, row, i)) != NULL; i++)
        if (is_named(names, link))
            return true;
    return false;
}

void kernel_select(
    const struct netstate *s, const char *const *names, size_t n, bool others, struct netstate *ret)
{
    struct names sorted = {mem_alloc((n + 1) * sizeof(*sorted.v)), n};
    if (n > 0)
        memcpy(sorted.v, names, n * sizeof(*sorted.v));
    qsort(sorted.v, n, sizeof(*sorted.v), name_cmp);
    memset(ret, 0, sizeof(*ret));
    for (size_t i = 0; i < s->links.n; i++)
        if (is_named(&sorted, s->links.v[i].name) != others)
            VEC_PUSH(&ret->links, s->links.v[i]);
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        for (size_t i = 0; i < s->rows[k].n; i++)
            if (row_is_named(&sorted, k, row_at(s, k, i)) != others)
                rows_push(ret, k, row_at(s, k, i));
    netstate_sort(ret);
    free(sorted.v);
}
