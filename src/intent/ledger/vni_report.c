/* vni_report.c: see vni_report.h. */
#include "intent/ledger/vni_report.h"

#include <stdlib.h>
#include <string.h>

#include "base/be64.h"
#include "base/mem.h"
#include "intent/ledger/vni_set.h"

uint32_t vni_report_tag(const object_id *overlay)
{
    return (uint32_t)(get_be64(overlay->b) >> 32);
}

void vni_report_add_stale(struct vni_report *x, uint32_t vni, const object_id *overlay)
{
    if (x->stale_n == VNI_STALE_MAX) {
        x->slot = x->settled = x->cleared = 0;
        return;
    }
    x->stale = mem_resize(x->stale, (x->stale_n + 1) * sizeof(*x->stale));
    x->stale[x->stale_n++] = (struct vni_stale){vni, vni_report_tag(overlay)};
}

bool vni_report_equal(const struct vni_report *a, const struct vni_report *b)
{
    return a->slot == b->slot && a->settled == b->settled && a->cleared == b->cleared &&
           a->stale_n == b->stale_n &&
           (!a->stale_n || memcmp(a->stale, b->stale, a->stale_n * sizeof(*a->stale)) == 0);
}

void vni_report_copy(struct vni_report *dst, const struct vni_report *src)
{
    *dst = *src;
    dst->stale = src->stale_n ? mem_dup(src->stale, src->stale_n * sizeof(*src->stale)) : NULL;
}

void vni_report_done(struct vni_report *x)
{
    free(x->stale);
    *x = (struct vni_report){0};
}

struct value *vni_report_to_value(const struct vni_report *x)
{
    struct value *v = value_map();
    value_set_int(v, "slot", (int64_t)x->slot);
    if (x->settled)
        value_set_int(v, "settled", (int64_t)x->settled);
    if (x->cleared)
        value_set_int(v, "cleared", (int64_t)x->cleared);
    struct value *list = x->stale_n ? value_set(v, "stale", value_list()) : NULL;
    for (size_t i = 0; i < x->stale_n; i++) {
        struct value *pair = value_add(list, value_list());
        value_add(pair, value_int(x->stale[i].vni));
        value_add(pair, value_int(x->stale[i].overlay));
    }
    return v;
}

static bool is_within(const struct value *v, int64_t least, int64_t most)
{
    return value_is(v, VALUE_INT) && v->i >= least && v->i <= most;
}

static bool is_stale_list(const struct value *list)
{
    bool good = value_is(list, VALUE_LIST) && list->n <= VNI_STALE_MAX;
    for (size_t i = 0; good && i < list->n; i++) {
        const struct value *pair = list->v[i];
        good = value_is(pair, VALUE_LIST) && pair->n >= 2 && is_within(pair->v[0], 1, VNI_MAX) &&
               is_within(pair->v[1], 0, UINT32_MAX);
    }
    return good;
}

bool vni_report_from_value(const struct value *v, struct vni_report *ret)
{
    const struct value *slot = value_get(v, "slot"), *list = value_get(v, "stale");
    const struct value *settled = value_get(v, "settled"), *cleared = value_get(v, "cleared");
    if (!is_within(slot, 0, INT64_MAX) || (settled && !is_within(settled, 0, slot->i)) ||
        (cleared && !is_within(cleared, 0, slot->i)) || (list && !is_stale_list(list)))
        return false;
    *ret = (struct vni_report){.slot = (uint64_t)slot->i,
        .settled = settled ? (uint64_t)settled->i : 0,
        .cleared = cleared ? (uint64_t)cleared->i : 0};
    if (!list || list->n == 0)
        return true;
    ret->stale_n = list->n;
    ret->stale = mem_alloc(list->n * sizeof(*ret->stale));
    for (size_t i = 0; i < list->n; i++)
        ret->stale[i] = (struct vni_stale){
            (uint32_t)list->v[i]->v[0]->i, (uint32_t)list->v[i]->v[1]->i};
    return true;
}
