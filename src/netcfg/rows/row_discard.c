/* row_discard.c: blackhole, unreachable, prohibit and throw routes, which have no link. */
#include <linux/rtnetlink.h>
#include <string.h>

#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/policy.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"
#include "schema/hop.h"

const char *discard_type_text(unsigned type)
{
    static const char *const texts[] = {[RTN_BLACKHOLE] = "blackhole",
        [RTN_UNREACHABLE] = "unreachable",
        [RTN_PROHIBIT] = "prohibit",
        [RTN_THROW] = "throw"};
    return type <= RTN_THROW ? texts[type] : NULL;
}

uint8_t discard_type_of(const char *text)
{
    for (unsigned type = RTN_BLACKHOLE; type <= RTN_THROW; type++)
        if (strcmp(discard_type_text(type), text) == 0)
            return (uint8_t)type;
    return 0;
}

char *netdiscard_format(const struct netdiscard *x, char text[KOP_TEXT])
{
    char dst[PREFIX_TEXT];
    kop_text_add(text, "%s route to %s", discard_type_text(x->type), prefix_format(&x->dst, dst));
    if (x->metric != 0)
        kop_text_add(text, " metric %u", x->metric);
    if (x->table != TABLE_MAIN)
        kop_text_add(text, " table %u", x->table);
    return text;
}

static int discard_cmp(const void *x, const void *y)
{
    const struct netdiscard *a = x, *b = y;
    int c = prefix_cmp(&a->dst, &b->dst);
    c = c != 0 ? c : CMP(a->table, b->table);
    return c != 0 ? c : CMP(a->metric, b->metric);
}

static bool discard_same(const void *x, const void *y)
{
    const struct netdiscard *a = x, *b = y;
    return a->type == b->type && a->proto == b->proto && a->supersedes == b->supersedes;
}

static void discard_plan_delete(struct planner *p, const void *want, const void *have)
{
    static const object_id nobody;
    const struct netdiscard *x = have;
    if (want == NULL && x->proto == NET_PROTO)
        plan_add(p->out, KOP_DISCARD_DELETE, &nobody, "route not configured")->discard = *x;
}

/* Another program's route in the same place serves until it is superseded. One with metric 0 is
 * imported with metric 1. */
static void discard_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netdiscard *x = want, *is = have;
    if (x == NULL)
        return;
    if (is == NULL || (is->proto == NET_PROTO ? is->type != x->type : x->supersedes)) {
        struct kop *op = plan_add(p->out, KOP_DISCARD_ADD, &x->owner, "route configured");
        op->discard = *x;
        op->discard.replaces = is != NULL;
    }
    is = rows_find(p->have, ROW_DISCARD, &(struct netdiscard){.dst = x->dst, .table = x->table});
    if (x->supersedes && x->metric == 1 && is != NULL && is->type == x->type)
        plan_add(p->out, KOP_DISCARD_DELETE, &x->owner, "route taken over")->discard = *is;
}

static void discard_invert(struct inverter *v, const struct netstate *before, const struct kop *op)
{
    const struct netdiscard *old = kop_adds(op) ? rows_find(before, ROW_DISCARD, &op->discard)
                                                : &op->discard;
    struct kop back = {.discard = old != NULL ? *old : op->discard};
    back.discard.replaces = true;
    undo_add(v, UNDO_IN_PLACE, kop_row_type(ROW_DISCARD, old != NULL), op, back);
}

static bool discard_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)verified, (void)actual;
    return op->discard.proto != NET_PROTO;
}

static void discard_to_value(const void *row, struct value *v)
{
    const struct netdiscard *x = row;
    char dst[PREFIX_TEXT];
    value_set_text(v, "dst", prefix_format(&x->dst, dst));
    value_set_int(v, "table", x->table);
    value_set_int(v, "metric", x->metric);
    value_set_int(v, "type", x->type);
    value_set_int(v, "proto", x->proto);
    value_set_bool(v, "replaces", x->replaces);
}

static int discard_from_value(const struct value *v, void *row, struct err *e)
{
    struct netdiscard *x = row;
    x->table = (uint32_t)value_get_int(v, "table", 0);
    x->metric = (uint32_t)value_get_int(v, "metric", 0);
    x->type = (uint8_t)value_get_int(v, "type", 0);
    x->proto = (uint8_t)value_get_int(v, "proto", 0);
    x->replaces = value_get_bool(v, "replaces", false);
    return discard_type_text(x->type) ? netvalue_prefix(v, "dst", &x->dst, e)
                                      : netvalue_bad(e, "route");
}

static void discard_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s ", kop_adds(op) ? "add" : "remove");
    netdiscard_format(&op->discard, text);
}

const struct row_type row_discard = {
    .purpose = "the routes that discard packets",
    .scope = ROW_HOST_WIDE,
    .cmp = discard_cmp,
    .same = discard_same,
    .plan_delete = discard_plan_delete,
    .plan_add = discard_plan_add,
    .invert = discard_invert,
    .to_value = discard_to_value,
    .from_value = discard_from_value,
    .format = discard_format,
    .is_side_effect = discard_is_side_effect,
};
