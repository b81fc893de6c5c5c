/* plan_invert.c: the way back: what undoes a plan that was begun, whatever part of it was carried
 * out.
 *
 * Operations come back in reverse, each as what was there before; what a deleted link carried is
 * collected and comes last, when all links are there again. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netattr.h"

struct above { /* a link that names another one as its bridge or parent */
    const char *below;
    const struct netif *link;
};

struct inverter {
    const struct plan *p;
    const struct netstate *before;
    struct plan *out;
    struct plan rows[ROW_KINDS]; /* UNDO_AFTER_LINKS */
    struct plan last;            /* UNDO_LAST */
    struct {
        const char **v;
        size_t n, cap;
    } bridges;            /* names of those that the plan or its undoing moves the mtu of */
    const char **deleted; /* sorted names of links that the plan deletes */
    size_t deleted_n;
    struct {
        struct above *v;
        size_t n, cap;
        bool made;
    } above; /* sorted by below, when first asked for */
};

static int name_cmp(const void *a, const void *b)
{
    return strcmp(*(const char *const *)a, *(const char *const *)b);
}

static bool is_deleted(const struct inverter *v, const char *name)
{
    return v->deleted_n > 0 &&
           bsearch(&name, v->deleted, v->deleted_n, sizeof(*v->deleted), name_cmp) != NULL;
}

static int above_cmp(const void *a_, const void *b_)
{
    const struct above *a = a_, *b = b_;
    int c = strcmp(a->below, b->below);
    return c != 0 ? c : strcmp(a->link->name, b->link->name);
}

/* The links that were above `name`: *ret_n of them. */
static const struct above *above_of(struct inverter *v, const char *name, size_t *ret_n)
{
    static const enum netattr refs[] = {NA_PARENT, NA_MASTER};
    for (size_t i = 0; !v->above.made && i < 2 * v->before->links.n; i++) {
        const struct netif *l = &v->before->links.v[i / 2];
        const char *below = netif_name(l, refs[i % 2]);
        if (below[0])
            VEC_PUSH(&v->above, ((struct above){below, l}));
    }
    if (!v->above.made && v->above.n > 1)
        qsort(v->above.v, v->above.n, sizeof(*v->above.v), above_cmp);
    v->above.made = true;
    size_t low = 0, high = v->above.n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (strcmp(v->above.v[mid].below, name) < 0)
            low = mid + 1;
        else
            high = mid;
    }
    for (*ret_n = 0; low + *ret_n < v->above.n; ++*ret_n) {
        if (strcmp(v->above.v[low + *ret_n].below, name) != 0)
            break;
    }
    return v->above.n ? &v->above.v[low] : NULL;
}

void undo_add(struct inverter *v, enum undo_stage stage, enum kop_type type, const struct kop *of,
    struct kop row)
{
    row.type = type;
    row.object = of->object;
    row.disruptive = row.joined = row.is_default = false;
    snprintf(row.reason, sizeof(row.reason), "undo of: %.140s", of->reason);
    struct plan *to = stage == UNDO_IN_PLACE ? v->out
                      : stage == UNDO_LAST   ? &v->last
                                             : &v->rows[kop_row_kind(&row)];
    VEC_PUSH(to, row);
}

static struct kop *back_link(
    struct inverter *v, enum kop_type type, const struct netif *l, const struct kop *of)
{
    struct kop *op = plan_add_link(v->out, type, l, "undo of: %.140s", of->reason);
    op->object = of->object;
    return op;
}

/* --- rows ------------------------------------------------------------------ */

static void row_back(struct inverter *v, enum row_kind k, const void *row, const struct kop *of)
{
    struct kop op = {0};
    memcpy(&op.row, row, row_bytes(k));
    undo_add(v, row_type(k)->scope == ROW_ON_LINK ? UNDO_AFTER_LINKS : UNDO_IN_PLACE,
        kop_row_type(k, true), of, op);
}

static void kind_back(
    struct inverter *v, enum row_kind k, const struct netif *l, const struct kop *of)
{
    const struct row_type *t = row_type(k);
    const struct row_head *row;
    for (size_t i = 0; (row = rows_each_on(v->before, k, l->name, &i)) != NULL;)
        if (t->is_restored == NULL || t->is_restored(row, l))
            row_back(v, k, row, of);
}

/* What goes with a link, or with its being up. On somebody else's only what is ours: they may have
 * changed their mind since. */
static void rows_back(struct inverter *v, const struct netif *l, const struct kop *of)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        if (row_type(k)->scope == ROW_ON_LINK)
            kind_back(v, k, l, of);
}

static void invert_row(struct inverter *v, const struct kop *op)
{
    enum row_kind k = kop_row_kind(op);
    const struct row_type *t = row_type(k);
    if (op->final)
        return;
    if (t->invert != NULL) {
        t->invert(v, v->before, op);
        return;
    }
    const void *old = kop_adds(op) ? rows_find(v->before, k, &op->row) : &op->row;
    if (old == NULL)
        undo_add(v, UNDO_IN_PLACE, kop_row_type(k, false), op, *op);
    else if (!kop_adds(op) || (t->same != NULL && !t->same(old, &op->row)))
        row_back(v, k, old, op);
}

/* --- mtu of bridges -------------------------------------------------------- */

/* A link comes, goes or changes: the bridge that it is in before and after may follow its mtu. */
static void bridges_note(struct inverter *v, const struct kop *op)
{
    const struct netif *l = netstate_link(v->before, op->link->name);
    const struct netif *both[] = {op->link, l};
    bool moves = op->type != KOP_LINK_SET || netif_has(op->link, NA_MASTER) ||
                 netif_has(op->link, NA_MTU);
    for (size_t i = 0; moves && i < ARRAY_LEN(both); i++) {
        if (both[i] != NULL && both[i]->kind == LINK_BRIDGE)
            VEC_PUSH(&v->bridges, both[i]->name);
        else if (both[i] != NULL && netif_name(both[i], NA_MASTER)[0])
            VEC_PUSH(&v->bridges, both[i]->attr[NA_MASTER].s);
    }
}

static void bridges_back(struct inverter *v)
{
    if (v->bridges.n > 1)
        qsort(v->bridges.v, v->bridges.n, sizeof(*v->bridges.v), name_cmp);
    for (size_t i = 0; i < v->bridges.n; i++) {
        const struct netif *b = netstate_link(v->before, v->bridges.v[i]);
        bool again = i > 0 && strcmp(v->bridges.v[i - 1], v->bridges.v[i]) == 0;
        if (b == NULL || again || !b->ours || !netif_has(b, NA_MTU))
            continue;
        char title[NETMARK_TITLE];
        plan_add_link(v->out, KOP_LINK_SET, b, "%s: previous MTU restored", netmark_title(b, title))
            ->link->set = 1ULL << NA_MTU;
    }
}

/* --- links ----------------------------------------------------------------- */

/* A deleted bridge, bond or VRF gets its ports back, those included that nobody declared. */
static void ports_back(struct inverter *v, const struct netif *bridge, const struct kop *of)
{
    size_t n;
    const struct above *above = above_of(v, bridge->name, &n);
    for (size_t i = 0; i < n; i++) {
        const struct netif *port = above[i].link;
        if (strcmp(netif_name(port, NA_MASTER), bridge->name) != 0 || is_deleted(v, port->name))
            continue;
        uint64_t bits = 1ULL << NA_MASTER;
        for (enum netattr a = 0; bridge->kind == LINK_BRIDGE && a < NA_COUNT; a++)
            if (netattrs[a].place == AT_PORT && netif_has(port, a))
                bits |= 1ULL << a;
        back_link(v, KOP_LINK_SET, port, of)->link->set = bits;
        if (bridge->kind == LINK_VRF)
            rows_back(v, port, of);
        else
            kind_back(v, ROW_VLAN, port, of);
    }
}

static void invert_delete(struct inverter *v, const struct kop *op)
{
    const struct netif *l = netstate_link(v->before, op->link->name);
    if (l == NULL || op->final)
        return;
    back_link(v, KOP_LINK_CREATE, l, op);
    rows_back(v, l, op);
    if (l->kind == LINK_BRIDGE || l->kind == LINK_BOND || l->kind == LINK_VRF)
        ports_back(v, l, op);
}

/* The kernel lowered the VLANs above when the parent's mtu went down. */
static void children_mtu_back(struct inverter *v, const struct netif *l, const struct kop *op)
{
    size_t n = 0;
    uint64_t mtu = op->link->attr[NA_MTU].u;
    const struct above *above = mtu < netif_uint(l, NA_MTU) ? above_of(v, l->name, &n) : NULL;
    for (size_t i = 0; i < n; i++) {
        const struct netif *child = above[i].link;
        if (child->kind == LINK_VLAN && netif_uint(child, NA_MTU) > mtu &&
            strcmp(netif_name(child, NA_PARENT), l->name) == 0 && !is_deleted(v, child->name))
            back_link(v, KOP_LINK_SET, child, op)->link->set = 1ULL << NA_MTU;
    }
}

static void invert_set(struct inverter *v, const struct kop *op)
{
    const struct netif *l = netstate_link(v->before, op->link->name);
    if (l == NULL || is_deleted(v, l->name))
        return;
    uint64_t bits = op->link->set & l->set;
    bool joins = (bits >> NA_MASTER) & 1;
    for (enum netattr a = 0; joins && a < NA_COUNT; a++) {
        if (netattrs[a].place == AT_PORT && netif_name(l, NA_MASTER)[0] && netif_has(l, a))
            bits |= 1ULL << a; /* of its port in the former bridge */
        else if (netattrs[a].place == AT_PORT)
            bits &= ~(1ULL << a);
    }
    if (bits != 0)
        back_link(v, KOP_LINK_SET, l, op)->link->set = bits;
    bool falls = netif_has(op->link, NA_UP) && op->link->attr[NA_UP].u == 0;
    if (falls || (joins && l->kind == LINK_BRIDGE)) /* its master is a VRF, which flushes it */
        rows_back(v, l, op);
    else if (joins)
        kind_back(v, ROW_VLAN, l, op);
    if (netif_has(op->link, NA_MTU))
        children_mtu_back(v, l, op);
}

static void invert_rename(struct inverter *v, const struct kop *op)
{
    struct kop *again = back_link(v, KOP_LINK_RENAME, op->link, op);
    memcpy(again->link->name, op->new_name, IFNAME_BYTES);
    memcpy(again->new_name, op->link->name, IFNAME_BYTES);
}

static void invert_one(struct inverter *v, const struct kop *op)
{
    const struct netif *l;
    if (op->type <= KOP_LINK_SET)
        bridges_note(v, op);
    switch (op->type) {
    case KOP_LINK_CREATE:
        back_link(v, KOP_LINK_DELETE, op->link, op);
        break;
    case KOP_LINK_DELETE:
        invert_delete(v, op);
        break;
    case KOP_LINK_SET:
        invert_set(v, op);
        break;
    case KOP_LINK_MARK:
        l = netstate_link(v->before, op->link->name);
        if (l != NULL && !is_deleted(v, l->name))
            back_link(v, KOP_LINK_MARK, l, op);
        break;
    case KOP_LINK_RENAME:
        invert_rename(v, op);
        break;
    default:
        invert_row(v, op);
        break;
    }
}

static void append(struct plan *dst, struct plan *rows)
{
    for (size_t i = 0; i < rows->n; i++)
        plan_add_copy(dst, &rows->v[i]);
    plan_done(rows);
}

void plan_invert(const struct plan *p, const struct netstate *actual, struct plan *ret)
{
    struct plan out = {0};
    struct inverter v = {.p = p, .before = actual, .out = &out};
    v.deleted = mem_alloc((p->n + 1) * sizeof(*v.deleted));
    for (size_t i = 0; i < p->n; i++) {
        if (p->v[i].type == KOP_LINK_DELETE)
            v.deleted[v.deleted_n++] = p->v[i].link->name;
    }
    qsort(v.deleted, v.deleted_n, sizeof(*v.deleted), name_cmp);
    for (size_t i = p->n; i-- > 0;) {
        yield();
        invert_one(&v, &p->v[i]);
    }
    bridges_back(&v);
    size_t first_row = out.n;
    for (enum row_kind k = 0; k < ROW_KINDS; k++)
        append(&out, &v.rows[k]);
    plan_hostrows_order(&out, first_row);
    append(&out, &v.last);
    plan_join_vlans(&out, 0);
    free(v.deleted);
    free(v.above.v);
    free(v.bridges.v);
    *ret = out;
}
