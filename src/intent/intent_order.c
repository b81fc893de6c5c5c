/* intent_order.c: objects in the order of admission: those of a kind, those in conflict, and those
 * that stand on a node. An order is made when it is first asked for. After that a small change
 * moves its own objects in it, and a large one has it made anew. */
#include <assert.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/yield.h"
#include "intent/intent_inner.h"

static int place_cmp(const void *a, const void *b, void *ctx)
{
    const struct intent *in = ctx;
    const struct item *x = item_at(in, *(const uint32_t *)a),
                      *y = item_at(in, *(const uint32_t *)b);
    return x->kind != y->kind ? (x->kind < y->kind ? -1 : 1) : item_rank(x, y);
}

/* --- one order -------------------------------------------------------------------------------- */

static void order_remove(struct order *o, uint32_t place)
{
    size_t at = 0;
    while (at < o->n && o->v[at] != place)
        at++;
    if (at == o->n)
        return;
    o->n--;
    memmove(o->v + at, o->v + at + 1, (o->n - at) * sizeof(*o->v));
}

static void order_insert(const struct intent *in, struct order *o, uint32_t place)
{
    size_t low = 0, high = o->n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if (place_cmp(&place, &o->v[mid], (void *)(uintptr_t)in) < 0)
            high = mid;
        else
            low = mid + 1;
    }
    VEC_PUSH(o, place);
    memmove(o->v + low + 1, o->v + low, (o->n - 1 - low) * sizeof(*o->v));
    o->v[low] = place;
}

static void order_copy(struct order *o)
{
    if (!o->valid || o->n == 0) {
        *o = (struct order){.valid = o->valid};
        return;
    }
    o->v = mem_dup(o->v, o->n * sizeof(*o->v));
    o->cap = o->n;
}

/* --- all of them ------------------------------------------------------------------------------ */

void orders_copy(struct intent *dst, const struct intent *src)
{
    dst->orders = mem_dup(src->orders, sizeof(*src->orders));
    for (size_t i = 0; i < ORDERS; i++)
        order_copy(&dst->orders->of[i]);
    for (size_t i = 0; i < NODE_ORDERS; i++)
        order_copy(&dst->orders->on[i].order);
}

void orders_done(struct intent *in)
{
    for (size_t i = 0; i < ORDERS; i++)
        free(in->orders->of[i].v);
    for (size_t i = 0; i < NODE_ORDERS; i++)
        free(in->orders->on[i].order.v);
    free(in->orders);
}

void orders_forget(struct intent *in)
{
    for (size_t i = 0; i < ORDERS; i++)
        in->orders->of[i].valid = false;
    for (size_t i = 0; i < NODE_ORDERS; i++)
        in->orders->on[i].order.valid = false;
}

static void order_follow(const struct intent *in, struct order *o, uint32_t place, bool before,
    bool after, bool piecewise)
{
    if (!o->valid || (!before && !after))
        return;
    if (!piecewise) {
        o->valid = false;
        return;
    }
    if (before)
        order_remove(o, place);
    if (after)
        order_insert(in, o, place);
}

static void nodes_follow(const struct intent *in, uint32_t place, const struct face *before,
    const struct face *after, bool piecewise)
{
    const struct object *o = item_object(item_at(in, place));
    /* Labels and names of nodes say where others stand, and so does a local nic object. */
    bool settled = before->kind != KIND_NODE && after->kind != KIND_NODE &&
                   before->kind != KIND_NIC && after->kind != KIND_NIC;
    for (size_t i = 0; i < NODE_ORDERS; i++) {
        struct node_order *on = &in->orders->on[i];
        bool now = on->order.valid && settled && o && intent_on_node(in, o, on->node);
        order_follow(
            in, &on->order, place, before->kind >= 0 || !settled, now, piecewise && settled);
    }
}

void orders_follow(struct intent *in, size_t at, const struct face *before, bool piecewise)
{
    struct face after = item_face(item_at(in, at));
    uint32_t place = (uint32_t)at;
    bool moved = before->kind != after.kind || before->created != after.created ||
                 !ID_EQ(&before->created_by, &after.created_by) ||
                 before->standing != after.standing;
    for (size_t k = 0; moved && k < KIND_COUNT; k++)
        order_follow(
            in, &in->orders->of[k], place, before->kind == (int)k, after.kind == (int)k, piecewise);
    if (moved || before->conflict != after.conflict)
        order_follow(in, &in->orders->of[ORDER_CONFLICTS], place, before->conflict, after.conflict,
            piecewise);
    if (moved || !ID_EQ(&before->rev, &after.rev))
        nodes_follow(in, place, before, &after, piecewise);
}

static bool order_holds(size_t which, const struct item *it)
{
    return (which == ORDER_CONFLICTS ? it->pub.revs_n > 1 : it->kind == which) && item_object(it);
}

static int place_cmp_yielding(const void *a, const void *b, void *ctx)
{
    if ((*(const uint32_t *)a + *(const uint32_t *)b) % 1024 == 0)
        yield();
    return place_cmp(a, b, ctx);
}

static void order_sort(const struct intent *in, struct order *o, bool yields)
{
    void *ctx = (void *)(uintptr_t)in;
    size_t sorted = 1; /* they mostly arrive in order */
    while (sorted < o->n && place_cmp(&o->v[sorted - 1], &o->v[sorted], ctx) < 0)
        sorted++;
    if (sorted < o->n)
        qsort_r(o->v, o->n, sizeof(*o->v), yields ? place_cmp_yielding : place_cmp, ctx);
}

/* Made aside: whoever is served while it is sorted may ask for the same order. */
static const struct order *order_get(const struct intent *in, size_t which)
{
    struct order *o = &in->orders->of[which], made = {.valid = true};
    if (o->valid)
        return o;
    for (size_t i = 0; i < in->n; i++)
        if (order_holds(which, item_at(in, i)))
            VEC_PUSH(&made, (uint32_t)i);
    order_sort(in, &made, which != ORDER_CONFLICTS);
    free(o->v);
    *o = made;
    return o;
}

/* The one asked for least lately gives way. */
static const struct order *node_order_get(const struct intent *in, const char *node)
{
    struct node_order *on = in->orders->on;
    assert(strlen(node) < sizeof(on->node));
    for (size_t i = 0; i < NODE_ORDERS; i++) {
        struct node_order *x = &in->orders->on[i];
        if (x->order.valid && strcmp(x->node, node) == 0) {
            x->asked = ++in->orders->asked;
            return &x->order;
        }
        if (!x->order.valid || (on->order.valid && x->asked < on->asked))
            on = x;
    }
    on->asked = ++in->orders->asked;
    on->order.n = 0;
    on->order.valid = true;
    snprintf(on->node, sizeof(on->node), "%s", node);
    for (size_t i = 0; i < in->n; i++) {
        const struct object *o = item_object(item_at(in, i));
        if (o && intent_on_node(in, o, node))
            VEC_PUSH(&on->order, (uint32_t)i);
    }
    order_sort(in, &on->order, false);
    return &on->order;
}

/* --- asking ----------------------------------------------------------------------------------- */

const struct object *intent_each(const struct intent *in, int kind, size_t *cursor)
{
    size_t first = kind < 0 ? 0 : (size_t)kind, last = kind < 0 ? KIND_COUNT - 1 : (size_t)kind;
    size_t at = *cursor;
    yield(); /* what goes through thousands of objects lets others be served */
    for (size_t k = first; k <= last; k++) {
        const struct order *o = order_get(in, k);
        if (at < o->n) {
            ++*cursor;
            return item_object(item_at(in, o->v[at]));
        }
        at -= o->n;
    }
    return NULL;
}

/* Where those of this kind begin, or would. */
static size_t order_kind(const struct intent *in, const struct order *o, int kind)
{
    size_t low = 0, high = o->n;
    while (low < high) {
        size_t mid = low + (high - low) / 2;
        if ((int)item_object(item_at(in, o->v[mid]))->kind < kind)
            low = mid + 1;
        else
            high = mid;
    }
    return low;
}

size_t intent_count_on(const struct intent *in, const char *node, int kind)
{
    const struct order *o = node_order_get(in, node);
    if (kind >= 0)
        return order_kind(in, o, kind + 1) - order_kind(in, o, kind);
    int placed = 0; /* the first kind that users place: the managed ones come before */
    while (schema_kinds[placed].is_managed)
        placed++;
    return o->n - order_kind(in, o, placed);
}

const struct object *intent_each_on(
    const struct intent *in, const char *node, int kind, size_t *cursor)
{
    yield();
    const struct order *o = node_order_get(in, node);
    if (*cursor == 0 && kind > 0)
        *cursor = order_kind(in, o, kind);
    const struct object *x = *cursor < o->n ? item_object(item_at(in, o->v[*cursor])) : NULL;
    if (!x || (kind >= 0 && (int)x->kind != kind))
        return NULL;
    ++*cursor;
    return x;
}

const struct entry *intent_each_conflict(const struct intent *in, size_t *cursor)
{
    const struct order *o = order_get(in, ORDER_CONFLICTS);
    return *cursor < o->n ? &item_at(in, o->v[(*cursor)++])->pub : NULL;
}
