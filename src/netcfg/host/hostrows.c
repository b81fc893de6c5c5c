/* hostrows.c: the list of the host's rows that moved, and its stored form. */
#include "netcfg/host/hostrows.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/rows/row.h"

static const void *row_of(const struct row_list *l, enum row_kind k, size_t i)
{
    return (const char *)l->v + i * row_bytes(k);
}

void hostrows_done(struct hostrows *h)
{
    for (size_t n = 0; n < HOSTROW_KINDS; n++)
        free(h->rows[hostrow_kinds[n]].v);
    *h = (struct hostrows){0};
}

void hostrows_of(const struct netstate *desired, struct hostrows *ret)
{
    *ret = (struct hostrows){0};
    for (size_t n = 0; n < HOSTROW_KINDS; n++) {
        enum row_kind k = hostrow_kinds[n];
        for (size_t i = 0; i < desired->rows[k].n; i++)
            if (hostrow_home(k, row_at(desired, k, i), 0)[0])
                row_list_push(&ret->rows[k], row_at(desired, k, i), row_bytes(k));
    }
}

static bool index_has(
    const struct hostrow_index *x, enum row_kind k, const void *row, bool same_link)
{
    uint64_t identity = hostrow_identity(k, row);
    const void *other;
    for (size_t i = 0; (other = hostrow_index_each(x, identity, &i)) != NULL;)
        if (strcmp(hostrow_home(k, other, 0), hostrow_home(k, row, 0)) == 0 &&
            (!same_link || strcmp(hostrow_link(k, other, 0), hostrow_link(k, row, 0)) == 0))
            return true;
    return false;
}

/* The rows of `from` that `h` lacks; the caller frees v. */
static struct row_list beyond(
    const struct hostrows *h, const struct hostrows *from, enum row_kind k, bool same_link)
{
    struct hostrow_index known;
    struct row_list more = {0};
    hostrow_index_make(&h->rows[k], k, &known);
    for (size_t i = 0; i < from->rows[k].n; i++)
        if (!index_has(&known, k, row_of(&from->rows[k], k, i), same_link))
            row_list_push(&more, row_of(&from->rows[k], k, i), row_bytes(k));
    free(known.v);
    return more;
}

void hostrows_merge(struct hostrows *h, const struct hostrows *from)
{
    for (size_t n = 0; n < HOSTROW_KINDS; n++) {
        enum row_kind k = hostrow_kinds[n];
        struct row_list more = beyond(h, from, k, false);
        for (size_t i = 0; i < more.n; i++)
            row_list_push(&h->rows[k], row_of(&more, k, i), row_bytes(k));
        free(more.v);
    }
}

bool hostrows_equal(const struct hostrows *a, const struct hostrows *b)
{
    bool same = true;
    for (size_t n = 0; same && n < HOSTROW_KINDS; n++) {
        enum row_kind k = hostrow_kinds[n];
        struct row_list more = beyond(b, a, k, true);
        same = a->rows[k].n == b->rows[k].n && more.n == 0;
        free(more.v);
    }
    return same;
}

const struct netaddr *hostrows_lease(const struct hostrows *h, const char *link)
{
    for (size_t i = 0; h != NULL && i < h->addrs.n; i++) {
        const struct netaddr *a = &h->addrs.v[i];
        if (a->leased && strcmp(a->link, link) == 0 && strcmp(a->home, link) != 0)
            return a;
    }
    return NULL;
}

/* --- stored form ----------------------------------------------------------- */

static const char *const list_names[ROW_KINDS] = {
    [ROW_ADDR] = "addresses", [ROW_ENTRY] = "entries", [ROW_ROUTE] = "routes"};

struct value *hostrows_to_value(const struct hostrows *h)
{
    struct value *v = value_map();
    for (size_t n = 0; n < HOSTROW_KINDS; n++) {
        enum row_kind k = hostrow_kinds[n];
        struct value *list = value_set(v, list_names[k], value_list());
        for (size_t i = 0; i < h->rows[k].n; i++)
            value_add(list, row_to_value(k, row_of(&h->rows[k], k, i)));
    }
    return v;
}

static int list_from_value(
    const struct value *list, enum row_kind k, struct row_list *ret, struct err *e)
{
    int code = 0;
    if (list == NULL && k == ROW_ENTRY)
        return 0; /* version 0.2 has none */
    if (!value_is(list, VALUE_LIST) || list->n > HOSTROWS_MAX)
        return err_set(e, ERR_SYNTAX, what("stored addresses of the host cannot be read"),
            why("they were written by another version of kard"), NULL);
    for (size_t i = 0; code == 0 && i < list->n; i++) {
        union hostrow row;
        code = row_from_value(k, list->v[i], &row, e);
        if (code == 0 && hostrow_home(k, &row, 0)[0])
            row_list_push(ret, &row, row_bytes(k));
    }
    return code;
}

int hostrows_from_value(const struct value *v, struct hostrows *ret, struct err *e)
{
    struct hostrows h = {0};
    int code = 0;
    for (size_t n = 0; code == 0 && n < HOSTROW_KINDS; n++) {
        enum row_kind k = hostrow_kinds[n];
        code = list_from_value(value_get(v, list_names[k]), k, &h.rows[k], e);
    }
    if (code == 0)
        *ret = h;
    else
        hostrows_done(&h);
    return code;
}
