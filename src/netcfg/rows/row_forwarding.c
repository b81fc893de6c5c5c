/* row_forwarding.c: IP forwarding of one family, for the whole host.
 *
 * The setting has no owner, and container engines and libvirt rely on it too. So a plan only turns
 * it on; it is turned off again only to undo that same plan. */
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static int forwarding_cmp(const void *x, const void *y)
{
    const struct netforwarding *a = x, *b = y;
    return CMP(a->family, b->family);
}

static void forwarding_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netforwarding *f = want;
    if (f != NULL && have == NULL)
        plan_add(p->out, KOP_FORWARDING_ADD, &f->owner, "IPv%u forwarding is off", f->family)
            ->forwarding = *f;
}

/* An object that sets the field always takes the full path. */
static bool forwarding_is_unaffected(
    const struct netstate *whole, const struct netstate *before, const struct netstate *after)
{
    (void)whole;
    return rows_equal(before, after, ROW_FORWARDING);
}

static void forwarding_to_value(const void *row, struct value *v)
{
    value_set_int(v, "family", ((const struct netforwarding *)row)->family);
}

static int forwarding_from_value(const struct value *v, void *row, struct err *e)
{
    int64_t family = value_get_int(v, "family", 0);
    if (family != 4 && family != 6)
        return netvalue_bad(e, "family");
    ((struct netforwarding *)row)->family = (uint8_t)family;
    return 0;
}

static void forwarding_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(
        text, "turn %s IPv%u forwarding", kop_adds(op) ? "on" : "off", op->forwarding.family);
}

const struct row_type row_forwarding = {
    .scope = ROW_HOST_WIDE,
    .cmp = forwarding_cmp,
    .plan_add = forwarding_plan_add,
    .is_unaffected = forwarding_is_unaffected,
    .to_value = forwarding_to_value,
    .from_value = forwarding_from_value,
    .format = forwarding_format,
};
