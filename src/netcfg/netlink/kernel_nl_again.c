/* kernel_nl_again.c: a list of what hangs on links, until it is whole.
 *
 * Of links and addresses the kernel says when a list was interrupted (NLM_F_DUMP_INTR); of these it
 * does not: what others add and delete meanwhile shifts the place at which it goes on, so that
 * entries that are there all the time are passed over, or come twice (seen on 6.18: 40 of 3,000
 * forwarding entries). So what was there before and is not in the list is looked for again, and
 * lost only when the next list is the same, or several that differ do not have it: two in a row
 * often break at the same place. Owns no socket: the caller makes the list. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl.h"

enum { FRUITLESS_MAX = 5 }; /* lists in a row that differ, and have nothing of what is lost */

/* The rows of one class, out of the cache. */
struct rows {
    char *v;
    size_t n, cap, size;
    int (*cmp)(const void *, const void *);
};

static int index_cmp(uint32_t a, uint32_t b)
{
    return (a > b) - (a < b);
}

static int addr_cmp(const void *x, const void *y)
{
    const struct addr_row *a = x, *b = y;
    int c = index_cmp(a->index, b->index);
    return c != 0 ? c : netaddr_cmp(&a->addr, &b->addr);
}

static int fdb_cmp(const void *x, const void *y)
{
    const struct fdb_row *a = x, *b = y;
    int c = index_cmp(a->index, b->index);
    return c != 0 ? c : netfdb_cmp(&a->fdb, &b->fdb);
}

static int vlan_cmp(const void *x, const void *y)
{
    const struct vlan_row *a = x, *b = y;
    int c = index_cmp(a->index, b->index);
    return c != 0 ? c : index_cmp(a->vlan.vid, b->vlan.vid);
}

static int route_cmp(const void *x, const void *y)
{
    const struct route_row *a = x, *b = y;
    int c = index_cmp(a->index, b->index);
    if (c == 0)
        c = netroute_cmp(&a->route, &b->route);
    if (c == 0) /* of other programs, several may have the same key */
        c = ip_cmp(&a->route.via, &b->route.via);
    return c != 0 ? c : index_cmp(a->route.proto, b->route.proto);
}

#define TAKE(list, cmp_)                                                                       \
    do {                                                                                       \
        *ret = (struct rows){(char *)(list).v, (list).n, (list).cap, sizeof(*(list).v), cmp_}; \
        (list).v = NULL;                                                                       \
        (list).n = (list).cap = 0;                                                             \
    } while (0)
#define PUT(list)                \
    do {                         \
        free((list).v);          \
        (list).v = (void *)r->v; \
        (list).n = r->n;         \
        (list).cap = r->cap;     \
    } while (0)

static void rows_take(struct kernel_cache *c, enum netclass class, struct rows *ret)
{
    if (class == CLASS_ADDR)
        TAKE(c->addrs, addr_cmp);
    else if (class == CLASS_FDB)
        TAKE(c->fdb, fdb_cmp);
    else if (class == CLASS_VLAN)
        TAKE(c->vlans, vlan_cmp);
    else
        TAKE(c->routes, route_cmp);
}

static void rows_put(struct kernel_cache *c, enum netclass class, struct rows *r)
{
    if (class == CLASS_ADDR)
        PUT(c->addrs);
    else if (class == CLASS_FDB)
        PUT(c->fdb);
    else if (class == CLASS_VLAN)
        PUT(c->vlans);
    else
        PUT(c->routes);
}

/* In order, each once. */
static void rows_tidy(struct rows *r)
{
    size_t kept = 0;
    if (r->n == 0)
        return;
    qsort(r->v, r->n, r->size, r->cmp);
    for (size_t i = 1; i < r->n; i++)
        if (r->cmp(r->v + kept * r->size, r->v + i * r->size) != 0 && ++kept != i)
            memcpy(r->v + kept * r->size, r->v + i * r->size, r->size);
    r->n = kept + 1;
}

static void rows_add(struct rows *r, const char *row)
{
    if (r->n == r->cap) {
        r->cap = r->cap ? 2 * r->cap : 16;
        r->v = mem_resize(r->v, r->cap * r->size);
    }
    memcpy(r->v + r->n++ * r->size, row, r->size);
}

/* Puts those of `before` that `now` lacks and `seen`, the list before it, has into `now`. Returns
 * how many neither has. All in order. */
static size_t rows_lost(const struct rows *before, const struct rows *seen, struct rows *now)
{
    size_t lost = 0, s = 0, k = 0, n = now->n;
    for (size_t i = 0; i < before->n; i++) {
        const char *row = before->v + i * before->size;
        while (k < n && now->cmp(now->v + k * now->size, row) < 0)
            k++;
        if (k < n && now->cmp(now->v + k * now->size, row) == 0)
            continue;
        while (s < seen->n && now->cmp(seen->v + s * now->size, row) < 0)
            s++;
        if (s < seen->n && now->cmp(seen->v + s * now->size, row) == 0)
            rows_add(now, seen->v + s * now->size);
        else
            lost++;
    }
    return lost;
}

static uint32_t index_of(const char *row)
{
    uint32_t index;
    memcpy(&index, row, sizeof(index)); /* the first member of each */
    return index;
}

/* Leaves those of these links in `rows`; the others go to `ret`. */
static void rows_part(struct rows *rows, const struct link_set *of, struct rows *ret)
{
    size_t kept = 0;
    for (size_t i = 0; i < rows->n; i++) {
        char *row = rows->v + i * rows->size;
        if (!link_set_has(of, index_of(row)))
            rows_add(ret, row);
        else if (kept++ != i)
            memcpy(rows->v + (kept - 1) * rows->size, row, rows->size);
    }
    rows->n = kept;
}

/* Of two rows of one key, whether they say the same. */
static bool row_same(enum netclass class, const void *x, const void *y)
{
    if (class == CLASS_ADDR) {
        const struct netaddr *a = &((const struct addr_row *)x)->addr;
        const struct netaddr *b = &((const struct addr_row *)y)->addr;
        return a->proto == b->proto && a->dynamic == b->dynamic;
    }
    if (class == CLASS_VLAN) {
        const struct netvlan *a = &((const struct vlan_row *)x)->vlan;
        const struct netvlan *b = &((const struct vlan_row *)y)->vlan;
        return a->pvid == b->pvid && a->untagged == b->untagged;
    }
    return true;
}

/* Notes the links of rows that only one of two lists has. Both in order. */
static void rows_moved(
    struct kernel_cache *c, enum netclass class, const struct rows *before, const struct rows *now)
{
    for (size_t b = 0, n = 0; b < before->n || n < now->n;) {
        const char *was = before->v + b * before->size, *is = now->v + n * now->size;
        int cmp = b == before->n ? 1 : n == now->n ? -1 : now->cmp(was, is);
        if (cmp != 0 || !row_same(class, was, is))
            kernel_cache_moved(c, index_of(cmp <= 0 ? was : is));
        b += cmp <= 0;
        n += cmp >= 0;
    }
}

int class_list_whole(struct kernel_nl *k, enum netclass class, const struct link_set *of,
    class_list_fn list, struct err *e)
{
    struct rows before, seen = {0}, now, others;
    size_t lost = SIZE_MAX, listed = 0, fruitless = 0;
    int r;
    rows_take(&k->cache, class, &before);
    others = (struct rows){.size = before.size, .cmp = before.cmp};
    if (of != NULL)
        rows_part(&before, of, &others);
    rows_tidy(&before);
    do {
        size_t lacked = lost, listed_before = listed;
        r = list(k, class, of, e);
        rows_take(&k->cache, class, &now);
        rows_tidy(&now);
        listed = now.n;
        lost = r == 0 ? rows_lost(&before, &seen, &now) : 0;
        bool same = listed == listed_before && now.n == listed;
        fruitless = lost < lacked ? 0 : same ? FRUITLESS_MAX : fruitless + 1;
        free(seen.v);
        seen = now;
        rows_tidy(&seen);
    } while (lost > 0 && fruitless < FRUITLESS_MAX);
    if (of != NULL)
        rows_moved(&k->cache, class, &before, &seen);
    free(before.v);
    bool made_of_two = seen.n > listed;
    for (size_t i = 0; i < others.n; i++)
        rows_add(&seen, others.v + i * others.size);
    free(others.v);
    rows_put(&k->cache, class, &seen);
    return r == 0 ? made_of_two : r;
}
