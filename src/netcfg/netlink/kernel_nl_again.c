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
#include "netcfg/netlink/kernel_nl_row.h"

enum { FRUITLESS_MAX = 5 }; /* lists in a row that differ, and have nothing of what is lost */

/* The rows of one class, out of the cache. */
struct rows {
    char *v;
    size_t n, cap, size;
    enum row_kind kind;
};

static int rows_cmp(const void *a, const void *b, void *rows)
{
    return cached_cmp(((const struct rows *)rows)->kind, a, b);
}

static void rows_take(struct kernel_cache *c, enum row_kind k, struct rows *ret)
{
    *ret = (struct rows){c->rows[k].v, c->rows[k].n, c->rows[k].cap, row_nls[k]->bytes, k};
    c->rows[k] = (struct row_list){0};
}

static void rows_put(struct kernel_cache *c, struct rows *r)
{
    free(c->rows[r->kind].v);
    c->rows[r->kind] = (struct row_list){r->v, r->n, r->cap};
}

/* In order, each once. */
static void rows_tidy(struct rows *r)
{
    size_t kept = 0;
    if (r->n == 0)
        return;
    qsort_r(r->v, r->n, r->size, rows_cmp, r);
    for (size_t i = 1; i < r->n; i++)
        if (rows_cmp(r->v + kept * r->size, r->v + i * r->size, r) != 0 && ++kept != i)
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
        while (k < n && rows_cmp(now->v + k * now->size, row, now) < 0)
            k++;
        if (k < n && rows_cmp(now->v + k * now->size, row, now) == 0)
            continue;
        while (s < seen->n && rows_cmp(seen->v + s * now->size, row, now) < 0)
            s++;
        if (s < seen->n && rows_cmp(seen->v + s * now->size, row, now) == 0)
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

/* Notes the links of rows that only one of two lists has. Both in order. */
static void rows_moved(struct kernel_cache *c, unsigned class, const struct rows *before,
    const struct rows *now, void (*note)(struct kernel_cache *c, uint32_t index))
{
    bool host_wide = row_type(class)->scope == ROW_HOST_WIDE;
    for (size_t b = 0, n = 0; b < before->n || n < now->n;) {
        const struct cached_row *was = (const void *)(before->v + b * before->size);
        const struct cached_row *is = (const void *)(now->v + n * now->size);
        int cmp = b == before->n ? 1 : n == now->n ? -1 : cached_cmp(class, was, is);
        if (cmp != 0 || !row_same(class, &was->row, &is->row))
            note(c, host_wide ? 0 : (cmp <= 0 ? was : is)->index);
        b += cmp <= 0;
        n += cmp >= 0;
    }
}

int class_list_whole(struct kernel_nl *k, unsigned class, const struct link_set *of,
    class_list_fn list, struct err *e)
{
    struct rows before, seen = {0}, now, others;
    size_t lost = SIZE_MAX, listed = 0, fruitless = 0;
    int r;
    rows_take(&k->cache, class, &before);
    others = (struct rows){.size = before.size, .kind = before.kind};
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
    rows_moved(&k->cache, class, &before, &seen,
        of != NULL ? kernel_cache_moved : kernel_cache_listed_change);
    free(before.v);
    bool made_of_two = seen.n > listed;
    for (size_t i = 0; i < others.n; i++)
        rows_add(&seen, others.v + i * others.size);
    free(others.v);
    rows_put(&k->cache, &seen);
    return r == 0 ? made_of_two : r;
}
