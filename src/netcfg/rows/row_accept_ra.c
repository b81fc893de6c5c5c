/* row_accept_ra.c: the host's interfaces go on accepting router advertisements while IPv6
 * forwarding is on for routers. An addition sets accept_ra to 2, a deletion to 1. No desired state
 * has such rows: they follow from the forwarding row (host/forwarding.h). */
#include <string.h>

#include "netcfg/host/forwarding.h"
#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static const object_id nobody;

static int accept_ra_cmp(const void *x, const void *y)
{
    const struct netaccept_ra *a = x, *b = y;
    return strcmp(a->interface, b->interface);
}

static bool accept_ra_same(const void *x, const void *y)
{
    const struct netaccept_ra *a = x, *b = y;
    return a->always == b->always;
}

static void accept_ra_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netaccept_ra *x = have;
    (void)want;
    if (x != NULL && !x->always &&
        forwarding_is_borrowed(&(struct forwarding_view){p->want, p->have, p->loans}, 6))
        plan_add(p->out, KOP_ACCEPT_RA_ADD, &nobody,
            "%s: would ignore router advertisements while the host forwards", x->interface)
            ->accept_ra = *x;
}

static void accept_ra_plan_delete(struct planner *p, const void *want, const void *have)
{
    const struct netaccept_ra *x = have;
    (void)want;
    if (accept_ra_is_due_back(&(struct forwarding_view){p->want, p->have, p->loans}, x))
        plan_add(p->out, KOP_ACCEPT_RA_DELETE, &nobody, "%s: accept_ra, original value restored",
            x->interface)
            ->accept_ra = *x;
}

static void accept_ra_invert(
    struct inverter *v, const struct netstate *before, const struct kop *op)
{
    (void)before;
    undo_add(v, UNDO_IN_PLACE, kop_row_type(ROW_ACCEPT_RA, !kop_adds(op)), op, *op);
}

static void accept_ra_to_value(const void *row, struct value *v)
{
    value_set_text(v, "interface", ((const struct netaccept_ra *)row)->interface);
}

static int accept_ra_from_value(const struct value *v, void *row, struct err *e)
{
    return netvalue_name(v, "interface", ((struct netaccept_ra *)row)->interface, e);
}

static void accept_ra_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "set accept_ra of %s to %d", op->accept_ra.interface, kop_adds(op) ? 2 : 1);
}

static bool accept_ra_is_present(const struct netstate *s, const struct kop *op)
{
    const struct netaccept_ra *have = rows_find(s, ROW_ACCEPT_RA, &op->accept_ra);
    return have != NULL && have->always;
}

/* The setting follows the forwarding row, whose drift is reported instead. */
static bool accept_ra_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)op, (void)verified, (void)actual;
    return true;
}

static int accept_ra_model(struct netstate *s, const struct kop *op)
{
    struct netaccept_ra *have = netmodel_row(s, ROW_ACCEPT_RA, &op->accept_ra);
    if (have != NULL)
        have->always = kop_adds(op);
    return 0;
}

const struct row_type row_accept_ra = {
    .purpose = "the handling of router advertisements",
    .scope = ROW_HOST_WIDE,
    .cmp = accept_ra_cmp,
    .same = accept_ra_same,
    .plan_delete = accept_ra_plan_delete,
    .plan_add = accept_ra_plan_add,
    .invert = accept_ra_invert,
    .to_value = accept_ra_to_value,
    .from_value = accept_ra_from_value,
    .format = accept_ra_format,
    .is_present = accept_ra_is_present,
    .is_side_effect = accept_ra_is_side_effect,
    .model = accept_ra_model,
};
