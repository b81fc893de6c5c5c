/* link_scope.c: see netcfg/state/link_scope.h. */
#include "netcfg/state/link_scope.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/altname.h"
#include "netcfg/state/tunnels.h"

/* --- names ------------------------------------------------------------------------------------ */

void link_names_add(struct link_names *l, const char *name)
{
    char copy[IFNAME_BYTES] = "";
    name = IFNAME_OF(name);
    if (!name[0] || strlen(name) > IFNAME_MAX)
        return; /* no link is called so */
    strncpy(copy, name, IFNAME_MAX);
    if (l->n == l->cap) {
        l->cap = l->cap ? 2 * l->cap : 16;
        l->v = mem_resize(l->v, l->cap * sizeof(*l->v));
    }
    memcpy(l->v[l->n++], copy, sizeof(copy));
}

void link_names_done(struct link_names *l)
{
    free(l->v);
    *l = (struct link_names){0};
}

static int name_cmp(const void *a, const void *b)
{
    return strcmp(a, b);
}

void link_names_sort(struct link_names *l)
{
    size_t kept = 0;
    if (l->n == 0)
        return;
    qsort(l->v, l->n, sizeof(*l->v), name_cmp);
    for (size_t i = 0; i < l->n; i++)
        if (kept == 0 || strcmp(l->v[kept - 1], l->v[i]) != 0)
            memmove(l->v[kept++], l->v[i], sizeof(*l->v));
    l->n = kept;
}

static bool names_have(const struct link_names *l, size_t sorted, const char *name)
{
    return name[0] && sorted > 0 && bsearch(name, l->v, sorted, sizeof(*l->v), name_cmp) != NULL;
}

bool link_names_have(const struct link_names *l, const char *name)
{
    return names_have(l, l->n, name);
}

/* --- what is around -----------------------------------------------------------------------------
 */

static bool has_address(const struct netstate *s, const char *name)
{
    ROWS_OF_LINK(s->addrs, i, name)
    return true;
    return false;
}

static void foreign_links_add(struct foreign_links *s, const struct netstate *actual)
{
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netif *l = &actual->links.v[i];
        struct foreign_link x = {.named = l->altnames[0][0] != '\0'};
        if (l->ours)
            continue;
        x.has_tag_vni_or_address = l->kind == LINK_VLAN || linkkind_is_tunnel(l->kind) ||
                                   has_address(actual, l->name);
        memcpy(x.name, l->name, sizeof(x.name));
        memcpy(x.master, netif_name(l, NA_MASTER), sizeof(x.master));
        memcpy(x.parent, netif_name(l, NA_PARENT), sizeof(x.parent));
        VEC_PUSH(s, x);
    }
}

void foreign_links_of(const struct netstate *actual, struct foreign_links *ret)
{
    *ret = (struct foreign_links){0};
    foreign_links_add(ret, actual);
}

void foreign_links_renew(
    struct foreign_links *s, const struct link_names *names, const struct netstate *part)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->n; i++)
        if (!link_names_have(names, s->v[i].name))
            s->v[kept++] = s->v[i];
    s->n = kept;
    foreign_links_add(s, part);
}

void foreign_links_done(struct foreign_links *s)
{
    free(s->v);
    *s = (struct foreign_links){0};
}

/* An interface that objects know by another one of its names. */
static void add_named(struct link_names *names, const struct netstate *actual,
    const struct foreign_links *foreign_links)
{
    for (size_t i = 0; i < foreign_links->n; i++) {
        const struct netif *l = foreign_links->v[i].named
                                    ? netstate_link(actual, foreign_links->v[i].name)
                                    : NULL;
        for (size_t k = 0; l != NULL && k < ALTNAMES_KEPT && l->altnames[k][0]; k++)
            if (names_have(names, names->n, l->altnames[k])) {
                link_names_add(names, l->name);
                link_names_sort(names);
                break;
            }
    }
}

void link_scope_close(struct link_names *names, const struct netstate *actual,
    const struct foreign_links *foreign_links, bool has_tag_vni_or_address)
{
    static const enum netattr below[] = {NA_MASTER, NA_PARENT, NA_VETH_PEER};
    size_t before;
    for (size_t i = 0; has_tag_vni_or_address && i < foreign_links->n; i++)
        if (foreign_links->v[i].has_tag_vni_or_address)
            link_names_add(names, foreign_links->v[i].name);
    link_names_sort(names);
    add_named(names, actual, foreign_links);
    do {
        before = names->n;
        for (size_t i = 0; i < before; i++) {
            const struct netif *l = netstate_link(actual, names->v[i]);
            for (size_t k = 0; l != NULL && k < ARRAY_LEN(below); k++)
                if (!names_have(names, before, netif_name(l, below[k])))
                    link_names_add(names, netif_name(l, below[k]));
        }
        for (size_t i = 0; i < foreign_links->n; i++) {
            const struct foreign_link *x = &foreign_links->v[i];
            if ((names_have(names, before, x->master) || names_have(names, before, x->parent)) &&
                !names_have(names, before, x->name))
                link_names_add(names, x->name);
        }
        link_names_sort(names);
    } while (names->n > before);
}

/* --- cutting ---------------------------------------------------------------------------------- */

static bool spans(const struct link_names *names, enum row_kind k, const void *row)
{
    const char *link;
    for (size_t i = 0; (link = row_link(k, row, i)) != NULL; i++)
        if (link_names_have(names, link))
            return true;
    return false;
}

static void rows_cut(
    const struct netstate *s, enum row_kind k, const struct link_names *names, struct netstate *ret)
{
    const struct row_head *row;
    if (row_type(k)->other_links != NULL) { /* not sorted by link */
        for (size_t i = 0; i < s->rows[k].n; i++)
            if (spans(names, k, row_at(s, k, i)))
                rows_push(ret, k, row_at(s, k, i));
        return;
    }
    for (size_t n = 0; n < names->n && s->rows[k].n > 0; n++)
        for (size_t i = 0; (row = rows_each_on(s, k, names->v[n], &i)) != NULL;)
            rows_push(ret, k, row);
}

void link_scope_cut(const struct netstate *s, const struct link_names *names, struct netstate *ret)
{
    *ret = (struct netstate){0};
    for (size_t i = 0; i < names->n; i++) {
        const struct netif *l = netstate_link(s, names->v[i]);
        if (l != NULL)
            VEC_PUSH(&ret->links, *l);
    }
    ret->links.sorted = true;
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        rows_cut(s, k, names, ret);
}

bool scope_keeps_owner(const struct scope_states *s, const object_id *whole,
    const object_id *before, const object_id *after)
{
    bool is_same = before != NULL && after != NULL ? ID_EQ(before, after) : before == after;
    if (is_same)
        return true;
    if (whole == NULL || (before != NULL && ID_EQ(before, whole)))
        return false;
    return after == NULL || s->precedes(s->ctx, whole, after);
}

static const object_id *owner_in(const struct netstate *s, enum row_kind k, const void *key)
{
    const struct row_head *row = rows_find(s, k, key);
    return row != NULL ? &row->owner : NULL;
}

static bool keeps_shared_rows(const struct scope_states *s, enum row_kind k)
{
    const struct netstate *parts[] = {s->before, s->after};
    for (size_t n = 0; n < ARRAY_LEN(parts); n++)
        for (size_t i = 0; i < parts[n]->rows[k].n; i++) {
            const void *key = row_at(parts[n], k, i);
            if (!scope_keeps_owner(s, owner_in(s->whole, k, key), owner_in(s->before, k, key),
                    owner_in(s->after, k, key)))
                return false;
        }
    return true;
}

bool link_scope_leaves_host_rows(const struct scope_states *s)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        const struct row_type *t = row_type(k);
        if (t->scope == ROW_HOST_WIDE &&
            !(t->is_shared                 ? keeps_shared_rows(s, k)
                : t->is_unaffected != NULL ? t->is_unaffected(s->whole, s->before, s->after)
                                           : s->before->rows[k].n + s->after->rows[k].n == 0))
            return false;
    }
    return true;
}

void link_scope_drop_host_rows(struct netstate *part)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        if (row_type(k)->scope == ROW_HOST_WIDE)
            part->rows[k].n = 0;
}

/* --- putting back ----------------------------------------------------------------------------- */

struct list { /* one of the lists of a state, whatever its rows are */
    void *v;
    size_t n, row_bytes;
    int (*cmp)(const void *a, const void *b);
    enum row_kind kind; /* ROW_KINDS: the links */
};

struct edit { /* of a row: what was there, and what is to be there; NULL: none */
    const void *was, *is;
};
struct edits {
    struct edit *v;
    size_t n, cap;
    size_t added; /* how many of them add a row */
};

static const void *row(const struct list *l, size_t i)
{
    return i < l->n ? (const char *)l->v + i * l->row_bytes : NULL;
}

static bool same(const struct list *l, const void *a, const void *b)
{
    return l->kind == ROW_KINDS ? netif_same(a, b) : row_same(l->kind, a, b);
}

/* Where the row of this key is, or belongs. */
static size_t place(const struct list *l, const void *key)
{
    size_t low = 0, high = l->n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (l->cmp(row(l, mid), key) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

static void edits_find(const struct list *before, const struct list *after, struct edits *ret)
{
    for (size_t i = 0, k = 0; i < before->n || k < after->n;) {
        struct edit e = {row(before, i), row(after, k)};
        int c = e.was == NULL ? 1 : e.is == NULL ? -1 : before->cmp(e.was, e.is);
        e.was = c <= 0 ? e.was : NULL;
        e.is = c >= 0 ? e.is : NULL;
        i += c <= 0;
        k += c >= 0;
        ret->added += c > 0;
        if (c != 0 || !same(before, e.was, e.is))
            VEC_PUSH(ret, e);
    }
}

static bool edits_fit(const struct list *in, const struct edits *edits)
{
    for (size_t i = 0; i < edits->n; i++) {
        const struct edit *e = &edits->v[i];
        const void *key = e->was != NULL ? e->was : e->is, *there = row(in, place(in, key));
        there = there != NULL && in->cmp(there, key) == 0 ? there : NULL;
        if (e->was == NULL ? there != NULL : there == NULL || !same(in, there, e->was))
            return false;
    }
    return true;
}

static char *row_in(const struct list *l, size_t i)
{
    return (char *)l->v + i * l->row_bytes;
}

/* Replaces and deletes, from the front. A list may have megabytes, so each row moves at most once.
 */
static void edits_remove(struct list *in, const struct edits *edits)
{
    struct list rest = *in;
    size_t kept = 0;
    for (const struct edit *e = edits->v; e < VEC_END(edits); e++) {
        if (e->was == NULL)
            continue;
        size_t at = place(&rest, e->was);
        if (e->is != NULL) {
            memcpy(row_in(&rest, at), e->is, in->row_bytes);
            continue;
        }
        if (rest.v != row_in(in, kept))
            memmove(row_in(in, kept), rest.v, at * in->row_bytes);
        kept += at;
        rest.v = row_in(&rest, at + 1);
        rest.n -= at + 1;
    }
    if (kept + rest.n < in->n)
        memmove(row_in(in, kept), rest.v, rest.n * in->row_bytes);
    in->n = kept + rest.n;
}

/* The same for insertions, from the back. The list has room for them. */
static void edits_insert(struct list *in, const struct edits *edits)
{
    struct list head = *in;
    for (size_t i = edits->n, left = edits->added; left > 0;) {
        const struct edit *e = &edits->v[--i];
        if (e->was != NULL)
            continue;
        size_t at = place(&head, e->is);
        memmove(row_in(in, at + left), row_in(in, at), (head.n - at) * in->row_bytes);
        memcpy(row_in(in, at + --left), e->is, in->row_bytes);
        head.n = at;
    }
    in->n += edits->added;
}

static int link_cmp(const void *a, const void *b)
{
    return netif_cmp(a, b);
}

static struct list list_of(const struct netstate *s, enum row_kind k)
{
    if (k == ROW_KINDS)
        return (struct list){s->links.v, s->links.n, sizeof(*s->links.v), link_cmp, k};
    return (struct list){s->rows[k].v, s->rows[k].n, row_bytes(k), row_type(k)->cmp, k};
}

static void rows_edit(struct netstate *s, enum row_kind k, const struct edits *edits)
{
    struct row_list *rows = &s->rows[k];
    size_t most = rows->n + edits->added;
    if (edits->n == 0)
        return;
    if (most > rows->cap) {
        rows->cap = most + most / 8;
        rows->v = mem_resize(rows->v, rows->cap * row_bytes(k));
    }
    struct list in = list_of(s, k);
    edits_remove(&in, edits);
    edits_insert(&in, edits);
    rows->n = in.n;
}

static void links_edit(struct netstate *s, const struct edits *edits)
{
    for (size_t i = 0; i < edits->n; i++) {
        const struct netif *before = edits->v[i].was, *after = edits->v[i].is;
        const struct list in = list_of(s, ROW_KINDS);
        size_t at = place(&in, before != NULL ? before : after);
        if (before == NULL)
            netstate_insert_link(s, at, after);
        else if (after == NULL)
            netstate_erase_link(s, at);
        else
            s->links.v[at] = *after;
    }
}

bool link_scope_replace(
    struct netstate *s, const struct netstate *before, const struct netstate *after)
{
    struct edits edits[ROW_KINDS + 1] = {0};
    bool fits = true;
    for (enum row_kind k = 0; k <= ROW_KINDS && fits; k++) {
        const struct list in = list_of(s, k), from = list_of(before, k), to = list_of(after, k);
        edits_find(&from, &to, &edits[k]);
        fits = edits_fit(&in, &edits[k]);
    }
    if (fits)
        links_edit(s, &edits[ROW_KINDS]);
    for (enum row_kind k = 0; k < ROW_KINDS && fits; k++)
        rows_edit(s, k, &edits[k]);
    for (enum row_kind k = 0; k <= ROW_KINDS; k++)
        free(edits[k].v);
    return fits;
}

/* --- what a change touches -------------------------------------------------------------------- */

bool link_scope_extend(
    struct link_names *names, const struct netstate *before, const struct netstate *after)
{
    size_t sorted = names->n;
    bool covers = true;
    for (enum row_kind k = 0; k <= ROW_KINDS && covers; k++) {
        const struct list from = list_of(before, k), to = list_of(after, k);
        struct edits edits = {0};
        edits_find(&from, &to, &edits);
        for (size_t i = 0; i < edits.n && covers; i++) {
            const void *x = edits.v[i].was != NULL ? edits.v[i].was : edits.v[i].is;
            const char *link = k == ROW_KINDS ? ((const struct netif *)x)->name : row_link(k, x, 0);
            if (link == NULL || names_have(names, sorted, link))
                continue;
            covers = k != ROW_KINDS && row_type(k)->scope == ROW_BY_NAME;
            link_names_add(names, link);
        }
        free(edits.v);
    }
    link_names_sort(names);
    return covers;
}
