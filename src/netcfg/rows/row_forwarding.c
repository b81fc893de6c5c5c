/* row_forwarding.c: IP forwarding of one family, for the whole host.
 *
 * The setting has no owner, and container engines and libvirt rely on it too. So it is turned off
 * again only to undo a plan, or after the last router if that turned it on (host/forwarding.h). */
#include "netcfg/host/forwarding.h"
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

static void forwarding_plan_delete(struct planner *p, const void *want, const void *have)
{
    static const object_id nobody;
    const struct netforwarding *f = have;
    if (want == NULL &&
        forwarding_is_due_off(&(struct forwarding_view){p->want, p->have, p->loans}, f->family))
        plan_add(p->out, KOP_FORWARDING_DELETE, &nobody, "IPv%u forwarding is no longer needed",
            f->family)
            ->forwarding = (struct netforwarding){.family = f->family, .temporary = true};
}

static void forwarding_to_value(const void *row, struct value *v)
{
    value_set_int(v, "family", ((const struct netforwarding *)row)->family);
    if (((const struct netforwarding *)row)->temporary)
        value_set_bool(v, "temporary", true);
}

static int forwarding_from_value(const struct value *v, void *row, struct err *e)
{
    struct netforwarding *f = row;
    f->temporary = value_get_bool(v, "temporary", false);
    return netvalue_family(v, &f->family, e);
}

static void forwarding_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(
        text, "turn %s IPv%u forwarding", kop_adds(op) ? "on" : "off", op->forwarding.family);
}

const struct row_type row_forwarding = {
    .purpose = "IP forwarding",
    .scope = ROW_HOST_WIDE,
    .cmp = forwarding_cmp,
    .plan_delete = forwarding_plan_delete,
    .plan_add = forwarding_plan_add,
    .is_shared = true,
    .to_value = forwarding_to_value,
    .from_value = forwarding_from_value,
    .format = forwarding_format,
};
