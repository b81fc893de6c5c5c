/* netmodel.c: operations on a netstate as a kernel would carry them out. Links: netmodel_link.c,
 * netmodel_attr.c; rows: the hook `model` of their type. */
#include "netcfg/model/netmodel.h"

#include <errno.h>
#include <string.h>

#include "netcfg/rows/row.h"

void *netmodel_row(const struct netstate *s, enum row_kind k, const void *key)
{
    for (size_t i = 0; i < s->rows[k].n; i++)
        if (row_type(k)->cmp(row_at(s, k, i), key) == 0)
            return row_at(s, k, i);
    return NULL;
}

int netmodel_row_apply(struct netstate *s, const struct kop *op)
{
    enum row_kind k = kop_row_kind(op);
    const void *old = netmodel_row(s, k, &op->row);
    if (kop_adds(op) && row_type(k)->scope == ROW_ON_LINK && netstate_link(s, op->row.link) == NULL)
        return ENODEV;
    if (old != NULL)
        rows_remove(s, k, old);
    if (kop_adds(op)) {
        rows_push(s, k, &op->row)->owner = (object_id){{0}};
        netstate_sort(s);
    }
    return 0;
}

static bool adds_endpoint(const struct netstate *s, const struct kop *op)
{
    const struct netif *l = op->type == KOP_FDB_ADD ? netstate_link(s, op->fdb.link) : NULL;
    return l ? l->kind == LINK_VXLAN : op->type == KOP_FILTER_ADD && netstate_has_ruleset(s);
}

/* Both are sorted, and have no key in common. */
static void rows_merge(struct netstate *s, enum row_kind k, const struct netstate *more)
{
    size_t old = s->rows[k].n, added = more->rows[k].n;
    for (size_t i = 0; i < added; i++)
        rows_push(s, k, row_at(more, k, i));
    while (added > 0) {
        void *to = row_at(s, k, old + added - 1);
        if (old > 0 && row_type(k)->cmp(row_at(s, k, old - 1), row_at(more, k, added - 1)) > 0)
            memcpy(to, row_at(s, k, --old), row_bytes(k));
        else
            memcpy(to, row_at(more, k, --added), row_bytes(k));
    }
}

size_t netmodel_add_endpoints(struct netstate *s, const struct kop *ops, size_t n)
{
    if (n == 0 || !adds_endpoint(s, &ops[0]))
        return 0;
    enum row_kind k = kop_row_kind(&ops[0]);
    struct netstate more = {0};
    size_t i = 0;
    netstate_sort(s);
    for (; i < n && ops[i].type == ops[0].type && adds_endpoint(s, &ops[i]); i++)
        if (!rows_find(s, k, &ops[i].row))
            rows_push(&more, k, &ops[i].row)->owner = (object_id){{0}};
    netstate_sort(&more);
    rows_drop_duplicates(&more, k);
    rows_merge(s, k, &more);
    netstate_done(&more);
    return i;
}

static int link_mark(struct netstate *s, const struct netif *wanted)
{
    struct netif *l = netstate_link(s, wanted->name);
    if (l == NULL)
        return ENODEV;
    netif_mark(l, &wanted->owner, wanted->role, wanted->alias);
    l->ours = wanted->ours;
    l->long_named = wanted->long_named;
    return 0;
}

int netmodel_apply(struct netstate *s, const struct kop *op)
{
    switch (op->type) {
    case KOP_LINK_CREATE:
        return netmodel_link_create(s, op->link);
    case KOP_LINK_DELETE:
        return netmodel_link_delete(s, op->link->name);
    case KOP_LINK_SET:
        return netmodel_link_set(s, op->link);
    case KOP_LINK_MARK:
        return link_mark(s, op->link);
    case KOP_LINK_RENAME:
        return netmodel_link_rename(s, op->link->name, op->new_name);
    default:
        break;
    }
    const struct row_type *t = row_type(kop_row_kind(op));
    return t->model != NULL ? t->model(s, op) : netmodel_row_apply(s, op);
}

int netstate_apply(struct netstate *s, const struct kop *op, struct err *e)
{
    int errno_ = netmodel_apply(s, op);
    if (errno_ == 0)
        return 0;
    char text[KOP_TEXT];
    return err_set(
        e, ERR_KERNEL, what("cannot %s: %s", kop_format(op, text), strerror(errno_)), NULL, NULL);
}
