/* row_unreachable.c: the default route that keeps a VRF's lookups out of the host's tables. It has
 * no link, but a name of its own: it is added before its VRF, and deleted after it. */
#include <inttypes.h>
#include <stdio.h>
#include <string.h>

#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"
#include "netcfg/state/vrf.h"

/* No object has a name that begins with an underscore. */
struct netunreachable netunreachable_of(const object_id *owner, uint8_t family, uint32_t table)
{
    struct netunreachable x = {.owner = *owner, .family = family, .table = table};
    snprintf(x.link, sizeof(x.link), "_vrf%010" PRIu32, table);
    return x;
}

static int unreachable_cmp(const void *x, const void *y)
{
    const struct netunreachable *a = x, *b = y;
    int c = strcmp(a->link, b->link);
    return c != 0 ? c : CMP(a->family, b->family);
}

static void unreachable_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netunreachable *x = want;
    if (x != NULL && have == NULL)
        plan_add(p->out, KOP_UNREACHABLE_ADD, &x->owner,
            "IPv%u lookups in table %u would continue in the host's tables", x->family, x->table)
            ->unreachable = *x;
}

static void unreachable_plan_delete(struct planner *p, const void *want, const void *have)
{
    static const object_id nobody;
    const struct netunreachable *x = have;
    if (want == NULL && !plan_keeps_vrf(p, x->table))
        plan_add(p->out, KOP_UNREACHABLE_DELETE, &nobody, "no router has table %u", x->table)
            ->unreachable = *x;
}

static void unreachable_to_value(const void *row, struct value *v)
{
    const struct netunreachable *x = row;
    value_set_int(v, "family", x->family);
    value_set_int(v, "table", x->table);
}

static int unreachable_from_value(const struct value *v, void *row, struct err *e)
{
    struct netunreachable *x = row;
    uint64_t table = 0;
    int code = netvalue_uint(v, "table", UINT32_MAX, &table, e);
    *x = netunreachable_of(&x->owner, 0, (uint32_t)table);
    return code == 0 ? netvalue_family(v, &x->family, e) : code;
}

static void unreachable_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s unreachable IPv%u default route in table %u",
        kop_adds(op) ? "add" : "remove", op->unreachable.family, op->unreachable.table);
}

const struct row_type row_unreachable = {
    .purpose = "the routing table",
    .scope = ROW_BY_NAME,
    .has_no_link = true,
    .protects = true,
    .cmp = unreachable_cmp,
    .plan_delete = unreachable_plan_delete,
    .plan_add = unreachable_plan_add,
    .to_value = unreachable_to_value,
    .from_value = unreachable_from_value,
    .format = unreachable_format,
};
