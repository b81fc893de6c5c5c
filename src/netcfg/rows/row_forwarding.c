/* row_forwarding.c: IP forwarding of the whole host and of its interfaces (host/forwarding.h).
 *
 * Other programs rely on these settings too. A plan therefore turns off only what kar has borrowed.
 */
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static const object_id nobody;

static int forwarding_cmp(const void *x, const void *y)
{
    const struct netforwarding *a = x, *b = y;
    int c = a->family != b->family ? CMP(a->family, b->family) : CMP(a->role, b->role);
    return c != 0 ? c : strcmp(a->interface, b->interface);
}

static bool forwarding_same(const void *x, const void *y)
{
    return ((const struct netforwarding *)x)->borrowed ==
           ((const struct netforwarding *)y)->borrowed;
}

/* --- plan ------------------------------------------------------------------------------------- */

static bool old_forwarding_ends(const struct planner *p, uint8_t family)
{
    const struct netforwarding *want = forwarding_find(p->want, FORWARDING_HOST, family, "");
    return (want == NULL || want->borrowed) &&
           old_forwarding_of(p->have, p->loans, family) == OLD_FORWARDING_ENDS;
}

/* The old setting ends among the additions, so that the interfaces are off only for an instant. So
 * does one that has lost its fence, which then stays off if the tables cannot be loaded again. */
static void forwarding_plan_add(struct planner *p, const void *want_row, const void *have_row)
{
    const struct netforwarding *want = want_row, *have = have_row;
    bool ends = have != NULL && (want != NULL || have->role == FORWARDING_HOST) &&
                old_forwarding_ends(p, have->family);
    if (ends && have->role == FORWARDING_HOST)
        plan_add(p->out, KOP_FORWARDING_DELETE, &nobody,
            "IPv%u forwarding is not needed for the whole host", have->family)
            ->forwarding = *have;
    const bool is_unfenced = want != NULL && want->borrowed && have != NULL && have->borrowed &&
                             !netstate_has_ruleset(p->have);
    if (is_unfenced)
        plan_add(p->out, KOP_FORWARDING_DELETE, &nobody, "its nftables rules are missing")
            ->forwarding = *have;
    if (want != NULL && want->role <= FORWARDING_LINK &&
        (have == NULL || ends || is_unfenced || (have->borrowed && !want->borrowed)))
        plan_add(p->out, KOP_FORWARDING_ADD, &want->owner, "IPv%u forwarding is off", want->family)
            ->forwarding = *want;
}

static void forwarding_plan_delete(struct planner *p, const void *want, const void *have_row)
{
    const struct netforwarding *have = have_row;
    if (want == NULL && have->borrowed)
        plan_add(p->out, KOP_FORWARDING_DELETE, &nobody, "IPv%u forwarding is no longer needed",
            have->family)
            ->forwarding = *have;
}

/* Turning it off for the whole host also does so for the interfaces that had it on by themselves.
 */
static void forwarding_invert(
    struct inverter *v, const struct netstate *before, const struct kop *op)
{
    const struct netforwarding *f = &op->forwarding;
    const struct netstate *s = before;
    undo_add(v, UNDO_IN_PLACE, kop_row_type(ROW_FORWARDING, !kop_adds(op)), op, *op);
    if (!kop_adds(op) || f->role != FORWARDING_HOST || f->borrowed)
        return;
    for (const struct netforwarding *x = s->forwardings.v; x < VEC_END(&s->forwardings); x++)
        if (x->family == f->family)
            undo_add(v, UNDO_LAST, KOP_FORWARDING_ADD, op, (struct kop){.forwarding = *x});
}

/* --- journal and messages --------------------------------------------------------------------- */

static void forwarding_to_value(const void *row, struct value *v)
{
    const struct netforwarding *f = row;
    value_set_int(v, "family", f->family);
    if (f->role == FORWARDING_LINK)
        value_set_text(v, "interface", f->interface);
    if (f->borrowed)
        value_set_bool(v, "borrowed", true);
}

static int forwarding_from_value(const struct value *v, void *row, struct err *e)
{
    struct netforwarding *f = row;
    int code = netvalue_family(v, &f->family, e);
    f->borrowed = value_get_bool(v, "borrowed", false);
    f->role = value_get(v, "interface") != NULL ? FORWARDING_LINK : FORWARDING_HOST;
    return code == 0 && f->role == FORWARDING_LINK ? netvalue_name(v, "interface", f->interface, e)
                                                   : code;
}

static void forwarding_format(const struct kop *op, char text[KOP_TEXT])
{
    const struct netforwarding *f = &op->forwarding;
    kop_text_add(text, "turn %s IPv%u forwarding", kop_adds(op) ? "on" : "off", f->family);
    if (f->borrowed)
        kop_text_add(text, " for guests");
    if (f->role == FORWARDING_LINK)
        kop_text_add(text, " on %s", f->interface);
}

/* --- fake kernel ------------------------------------------------------------------------------ */

static int forwarding_model(struct netstate *s, const struct kop *op)
{
    const struct netforwarding *f = &op->forwarding;
    for (size_t i = s->forwardings.n; i-- > 0 && f->role == FORWARDING_HOST && f->family == 4;) {
        struct netforwarding *x = &s->forwardings.v[i];
        if (x->family == 4 && kop_adds(op))
            x->borrowed = false;
        else if (x->family == 4)
            rows_remove(s, ROW_FORWARDING, x);
    }
    return netmodel_row_apply(s, op);
}

const struct row_type row_forwarding = {
    .purpose = "IP forwarding",
    .scope = ROW_HOST_WIDE,
    .cmp = forwarding_cmp,
    .same = forwarding_same,
    .plan_delete = forwarding_plan_delete,
    .plan_add = forwarding_plan_add,
    .invert = forwarding_invert,
    .is_shared = true,
    .to_value = forwarding_to_value,
    .from_value = forwarding_from_value,
    .format = forwarding_format,
    .model = forwarding_model,
};
