/* row.c: operations on rows of any type, driven by the table. */
#include "netcfg/rows/row.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/state/netvalue.h"

#define ROW_INFO(NAME, name, list, driver, ...) \
    [ROW_##NAME] = {&row_##name, sizeof(struct net##name), ROW_DRIVER_##driver},
const struct row_info row_infos[ROW_KINDS] = {ROW_TABLE(ROW_INFO)};

/* --- lists ------------------------------------------------------------------------------------ */

void *row_list_push(struct row_list *l, const void *row, size_t bytes)
{
    if (l->n == l->cap) {
        l->cap = l->cap ? 2 * l->cap : 8;
        l->v = mem_resize(l->v, l->cap * bytes);
    }
    return memcpy((char *)l->v + l->n++ * bytes, row, bytes);
}

struct row_head *rows_push(struct netstate *s, enum row_kind k, const void *row)
{
    return row_list_push(&s->rows[k], row, row_bytes(k));
}

void rows_remove(struct netstate *s, enum row_kind k, const void *row)
{
    size_t i = (size_t)((const char *)row - (const char *)s->rows[k].v) / row_bytes(k);
    memmove(row_at(s, k, i), row_at(s, k, i + 1), (--s->rows[k].n - i) * row_bytes(k));
}

void rows_drop_duplicates(struct netstate *s, enum row_kind k)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->rows[k].n; i++)
        if ((kept == 0 || row_type(k)->cmp(row_at(s, k, kept - 1), row_at(s, k, i)) != 0) &&
            kept++ != i)
            memcpy(row_at(s, k, kept - 1), row_at(s, k, i), row_bytes(k));
    s->rows[k].n = kept;
}

const void *rows_find(const struct netstate *s, enum row_kind k, const void *key)
{
    const struct row_list *l = &s->rows[k];
    return l->n > 0 ? bsearch(key, l->v, l->n, row_bytes(k), row_type(k)->cmp) : NULL;
}

size_t netrows_first(const void *rows, size_t n, size_t bytes, const char *link)
{
    size_t low = 0, high = n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (strcmp((const char *)rows + mid * bytes, link) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

const struct row_head *rows_each_on(
    const struct netstate *s, enum row_kind k, const char *link, size_t *cursor)
{
    const struct row_list *l = &s->rows[k];
    bool by_link = row_type(k)->other_links == NULL;
    if (*cursor == 0 && by_link)
        *cursor = netrows_first(l->v, l->n, row_bytes(k), link);
    while (*cursor < l->n) {
        const struct row_head *row = row_at(s, k, (*cursor)++);
        if (strcmp(row->link, link) == 0)
            return row;
        if (by_link)
            break;
    }
    return NULL;
}

bool row_same(enum row_kind k, const void *a, const void *b)
{
    const struct row_type *t = row_type(k);
    const struct row_head *x = a, *y = b;
    return t->cmp(a, b) == 0 && ID_EQ(&x->owner, &y->owner) && (t->same == NULL || t->same(a, b));
}

bool row_always(const void *row)
{
    (void)row;
    return true;
}

bool rows_equal(const struct netstate *a, const struct netstate *b, enum row_kind k)
{
    bool equal = a->rows[k].n == b->rows[k].n;
    for (size_t i = 0; equal && i < a->rows[k].n; i++)
        equal = row_same(k, row_at(a, k, i), row_at(b, k, i));
    return equal;
}

/* --- links ------------------------------------------------------------------------------------ */

const char *row_link(enum row_kind k, const void *row, size_t i)
{
    const struct row_type *t = row_type(k);
    if (i == 0)
        return t->scope != ROW_HOST_WIDE ? ((const struct row_head *)row)->link : NULL;
    return t->other_links != NULL ? t->other_links(row, i - 1) : NULL;
}

static void drop_rows_on(struct netstate *s, enum row_kind k, const char *link)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->rows[k].n; i++)
        if (strcmp(row_at(s, k, i)->link, link) != 0 && kept++ != i)
            memcpy(row_at(s, k, kept - 1), row_at(s, k, i), row_bytes(k));
    s->rows[k].n = kept;
}

void rows_link_removed(struct netstate *s, const char *link)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        if (row_type(k)->other_link_changed != NULL)
            row_type(k)->other_link_changed(s, link, NULL);
        else if (row_type(k)->scope == ROW_ON_LINK)
            drop_rows_on(s, k, link);
    }
}

void rows_link_renamed(struct netstate *s, const char *from, const char *to)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        for (size_t i = 0; row_type(k)->scope == ROW_ON_LINK && i < s->rows[k].n; i++)
            if (strcmp(row_at(s, k, i)->link, from) == 0)
                memcpy(row_at(s, k, i)->link, to, IFNAME_BYTES);
        if (row_type(k)->other_link_changed != NULL)
            row_type(k)->other_link_changed(s, from, to);
    }
}

static bool is_transactional(const struct kop *op)
{
    return kop_is_row(op) && row_type(kop_row_kind(op))->scope != ROW_ON_LINK;
}

bool kop_continues_transaction(const struct kop *ops, size_t i)
{
    return i > 0 && is_transactional(&ops[i - 1]) && is_transactional(&ops[i]);
}

/* --- values ----------------------------------------------------------------------------------- */

struct value *row_to_value(enum row_kind k, const void *row)
{
    const struct row_head *head = row;
    struct value *v = value_map();
    value_set_text(v, "link", head->link);
    netid_set(v, "owner", &head->owner);
    row_type(k)->to_value(row, v);
    return v;
}

int row_from_value(enum row_kind k, const struct value *v, void *ret_row, struct err *e)
{
    struct kop op; /* has room for a row of any type */
    memset(&op, 0, sizeof(op));
    int code = netvalue_name(v, "link", op.row.link, e);
    if (code == 0)
        code = netid_get(v, "owner", &op.row.owner, e);
    if (code == 0)
        code = row_type(k)->from_value(v, &op.row, e);
    if (code == 0)
        memcpy(ret_row, &op.row, row_bytes(k));
    return code;
}
