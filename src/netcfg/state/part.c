/* part.c: see netcfg/state/part.h. */
#include "netcfg/state/part.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/state/altname.h"

/* --- names ------------------------------------------------------------------------------------ */

void link_names_add(struct link_names *l, const char *name)
{
    char copy[IFNAME_BYTES] = "";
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

static void names_sort(struct link_names *l)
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

static void strangers_add(struct strangers *s, const struct netstate *actual)
{
    for (size_t i = 0; i < actual->links.n; i++) {
        const struct netlink *l = &actual->links.v[i];
        struct stranger x = {.named = l->altnames[0][0] != '\0'};
        if (l->ours)
            continue;
        x.taking = l->kind == LINK_VLAN || l->kind == LINK_VXLAN || has_address(actual, l->name);
        memcpy(x.name, l->name, sizeof(x.name));
        memcpy(x.master, netlink_name(l, NA_MASTER), sizeof(x.master));
        memcpy(x.parent, netlink_name(l, NA_PARENT), sizeof(x.parent));
        VEC_PUSH(s, x);
    }
}

void strangers_of(const struct netstate *actual, struct strangers *ret)
{
    *ret = (struct strangers){0};
    strangers_add(ret, actual);
}

void strangers_renew(
    struct strangers *s, const struct link_names *names, const struct netstate *part)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->n; i++)
        if (!link_names_have(names, s->v[i].name))
            s->v[kept++] = s->v[i];
    s->n = kept;
    strangers_add(s, part);
}

void strangers_done(struct strangers *s)
{
    free(s->v);
    *s = (struct strangers){0};
}

/* An interface that objects know by another one of its names. */
static void add_named(
    struct link_names *names, const struct netstate *actual, const struct strangers *strangers)
{
    for (size_t i = 0; i < strangers->n; i++) {
        const struct netlink *l = strangers->v[i].named
                                      ? netstate_link(actual, strangers->v[i].name)
                                      : NULL;
        for (size_t k = 0; l != NULL && k < ALTNAMES_KEPT && l->altnames[k][0]; k++)
            if (names_have(names, names->n, l->altnames[k])) {
                link_names_add(names, l->name);
                names_sort(names);
                break;
            }
    }
}

void part_close(struct link_names *names, const struct netstate *actual,
    const struct strangers *strangers, bool taking)
{
    static const enum netattr below[] = {NA_MASTER, NA_PARENT, NA_VETH_PEER};
    size_t before;
    for (size_t i = 0; taking && i < strangers->n; i++)
        if (strangers->v[i].taking)
            link_names_add(names, strangers->v[i].name);
    names_sort(names);
    add_named(names, actual, strangers);
    do {
        before = names->n;
        for (size_t i = 0; i < before; i++) {
            const struct netlink *l = netstate_link(actual, names->v[i]);
            for (size_t k = 0; l != NULL && k < ARRAY_LEN(below); k++)
                if (!names_have(names, before, netlink_name(l, below[k])))
                    link_names_add(names, netlink_name(l, below[k]));
        }
        for (size_t i = 0; i < strangers->n; i++) {
            const struct stranger *x = &strangers->v[i];
            if ((names_have(names, before, x->master) || names_have(names, before, x->parent)) &&
                !names_have(names, before, x->name))
                link_names_add(names, x->name);
        }
        names_sort(names);
    } while (names->n > before);
}

/* --- cutting ---------------------------------------------------------------------------------- */

void part_cut(const struct netstate *s, const struct link_names *names, struct netstate *ret)
{
    *ret = (struct netstate){0};
    for (size_t i = 0; i < names->n; i++) {
        const char *name = names->v[i];
        const struct netlink *l = netstate_link(s, name);
        if (l != NULL)
            VEC_PUSH(&ret->links, *l);
        ROWS_OF_LINK(s->addrs, k, name)
        VEC_PUSH(&ret->addrs, s->addrs.v[k]);
        ROWS_OF_LINK(s->fdb, k, name)
        VEC_PUSH(&ret->fdb, s->fdb.v[k]);
        ROWS_OF_LINK(s->vlans, k, name)
        VEC_PUSH(&ret->vlans, s->vlans.v[k]);
    }
    ret->links.sorted = true;
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *r = &s->routes.v[i];
        bool has = names_have(names, names->n, r->link);
        for (size_t k = 0; k < r->more_n && !has; k++)
            has = names_have(names, names->n, r->more[k].link);
        if (has)
            VEC_PUSH(&ret->routes, *r);
    }
}

/* --- putting back ----------------------------------------------------------------------------- */

struct list { /* one of the lists of a state, whatever its rows are */
    void *v;
    size_t n, row_bytes;
    int (*cmp)(const void *a, const void *b);
    bool (*same)(const void *a, const void *b);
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

static void edits_find(const struct list *was, const struct list *is, struct edits *ret)
{
    for (size_t i = 0, k = 0; i < was->n || k < is->n;) {
        struct edit e = {row(was, i), row(is, k)};
        int c = e.was == NULL ? 1 : e.is == NULL ? -1 : was->cmp(e.was, e.is);
        e.was = c <= 0 ? e.was : NULL;
        e.is = c >= 0 ? e.is : NULL;
        i += c <= 0;
        k += c >= 0;
        ret->added += c > 0;
        if (c != 0 || !was->same(e.was, e.is))
            VEC_PUSH(ret, e);
    }
}

static bool edits_fit(const struct list *in, const struct edits *edits)
{
    for (size_t i = 0; i < edits->n; i++) {
        const struct edit *e = &edits->v[i];
        const void *key = e->was != NULL ? e->was : e->is, *there = row(in, place(in, key));
        there = there != NULL && in->cmp(there, key) == 0 ? there : NULL;
        if (e->was == NULL ? there != NULL : there == NULL || !in->same(there, e->was))
            return false;
    }
    return true;
}

/* The list has room for all that comes. */
static void edits_make(struct list *in, const struct edits *edits)
{
    for (size_t i = 0; i < edits->n; i++) {
        const struct edit *e = &edits->v[i];
        size_t at = place(in, e->was != NULL ? e->was : e->is);
        char *to = (char *)in->v + at * in->row_bytes;
        if (e->was == NULL)
            memmove(to + in->row_bytes, to, (in->n++ - at) * in->row_bytes);
        if (e->is == NULL)
            memmove(to, to + in->row_bytes, (--in->n - at) * in->row_bytes);
        else
            memcpy(to, e->is, in->row_bytes);
    }
}

#define ROWS_OF(Name, type)                                                 \
    static int Name##_cmp(const void *a, const void *b)                     \
    {                                                                       \
        return type##_cmp((const struct type *)a, (const struct type *)b);  \
    }                                                                       \
    static bool Name##_same(const void *a, const void *b)                   \
    {                                                                       \
        return type##_same((const struct type *)a, (const struct type *)b); \
    }
ROWS_OF(link, netlink)
ROWS_OF(addr, netaddr)
ROWS_OF(fdb, netfdb)
ROWS_OF(vlan, netvlan)
ROWS_OF(route, netroute)

#define LIST(s, list, name)                                                     \
    {                                                                           \
        (s)->list.v, (s)->list.n, sizeof(*(s)->list.v), name##_cmp, name##_same \
    }
#define LISTS(s)                                                                             \
    {                                                                                        \
        LIST(s, links, link), LIST(s, addrs, addr), LIST(s, fdb, fdb), LIST(s, vlans, vlan), \
            LIST(s, routes, route)                                                           \
    }
enum { LISTS_N = 5 };

#define MAKE(list, i)                                                            \
    do {                                                                         \
        size_t most_ = s->list.n + edits[i].added;                               \
        if (most_ > s->list.cap) {                                               \
            s->list.cap = most_ + most_ / 8;                                     \
            s->list.v = mem_resize(s->list.v, s->list.cap * sizeof(*s->list.v)); \
        }                                                                        \
        in[i].v = s->list.v;                                                     \
        edits_make(&in[i], &edits[i]);                                           \
        s->list.n = in[i].n;                                                     \
    } while (0)

static void links_edit(struct netstate *s, const struct edits *edits)
{
    for (size_t i = 0; i < edits->n; i++) {
        const struct netlink *was = edits->v[i].was, *is = edits->v[i].is;
        const struct list in = LIST(s, links, link);
        size_t at = place(&in, was != NULL ? was : is);
        if (was == NULL)
            netstate_insert_link(s, at, is);
        else if (is == NULL)
            netstate_erase_link(s, at);
        else
            s->links.v[at] = *is;
    }
}

bool part_replace(struct netstate *s, const struct netstate *was, const struct netstate *is)
{
    struct list in[] = LISTS(s);
    const struct list from[] = LISTS(was), to[] = LISTS(is);
    struct edits edits[LISTS_N] = {0};
    bool fits = true;
    for (size_t i = 0; i < LISTS_N && fits; i++) {
        edits_find(&from[i], &to[i], &edits[i]);
        fits = edits_fit(&in[i], &edits[i]);
    }
    if (fits) {
        links_edit(s, &edits[0]);
        MAKE(addrs, 1);
        MAKE(fdb, 2);
        MAKE(vlans, 3);
        MAKE(routes, 4);
    }
    for (size_t i = 0; i < LISTS_N; i++)
        free(edits[i].v);
    return fits;
}
