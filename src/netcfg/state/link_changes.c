/* link_changes.c: see netcfg/state/link_changes.h. */
#include "netcfg/state/link_changes.h"

#include <string.h>

#include "netcfg/rows/row.h"
#include "netcfg/state/link_scope.h"

static char member;

void link_changes_add(struct link_changes *c, const char *name)
{
    c->unknown |= name[0] == '\0' || strlen(name) > IFNAME_MAX || c->names.n == LINK_CHANGES_MAX;
    if (!c->unknown)
        map_set(&c->names, name, strlen(name) + 1, &member);
}

/* Unlike netif_same, it covers every member. Different padding only causes a needless read. */
static bool is_copy(const struct netif *x, const struct netif *y)
{
    return memcmp((const uint8_t *)x, (const uint8_t *)y, sizeof(*x)) == 0;
}

static void add_links(
    struct link_changes *c, const struct netstate *before, const struct netstate *after)
{
    for (size_t b = 0, a = 0; b < before->links.n || a < after->links.n;) {
        const struct netif *was = b < before->links.n ? &before->links.v[b] : NULL;
        const struct netif *is = a < after->links.n ? &after->links.v[a] : NULL;
        int order = was == NULL ? 1 : is == NULL ? -1 : netif_cmp(was, is);
        if (order != 0 || !is_copy(was, is))
            link_changes_add(c, (order <= 0 ? was : is)->name);
        b += order <= 0;
        a += order >= 0;
    }
}

static void add_rows(struct link_changes *c, enum row_kind k, const struct netstate *before,
    const struct netstate *after)
{
    for (size_t b = 0, a = 0; b < before->rows[k].n || a < after->rows[k].n;) {
        const struct row_head *was = b < before->rows[k].n ? row_at(before, k, b) : NULL;
        const struct row_head *is = a < after->rows[k].n ? row_at(after, k, a) : NULL;
        int order = was == NULL ? 1 : is == NULL ? -1 : row_type(k)->cmp(was, is);
        if (order != 0 || !row_same(k, was, is))
            link_changes_add(c, (order <= 0 ? was : is)->link);
        b += order <= 0;
        a += order >= 0;
    }
}

void link_changes_between(
    struct link_changes *c, const struct netstate *before, const struct netstate *after)
{
    add_links(c, before, after);
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        add_rows(c, k, before, after);
}

void link_changes_move(struct link_changes *to, struct link_changes *from)
{
    const void *name;
    to->unknown |= from->unknown;
    for (size_t i = 0; map_each(&from->names, &i, &name, NULL, NULL);)
        link_changes_add(to, name);
    link_changes_done(from);
}

void link_changes_remove(struct link_changes *c, const struct link_names *names)
{
    for (size_t i = 0; i < names->n && c->names.n > 0; i++)
        map_remove(&c->names, names->v[i], strlen(names->v[i]) + 1);
}

bool link_changes_any(const struct link_changes *c)
{
    return c->unknown || c->names.n > 0;
}

void link_changes_list(const struct link_changes *c, struct link_names *to)
{
    const void *name;
    for (size_t i = 0; map_each(&c->names, &i, &name, NULL, NULL);)
        link_names_add(to, name);
    link_names_sort(to);
}

void link_changes_done(struct link_changes *c)
{
    map_done(&c->names);
    *c = (struct link_changes){0};
}
