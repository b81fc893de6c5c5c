/* row_ruleset.c: kar's nftables tables with their chains, rules and empty sets, as one host-wide
 * row. It is wanted as long as any filter entry is (row_filter.c). */
#include "netcfg/model/netmodel.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"

static int ruleset_cmp(const void *a, const void *b)
{
    (void)a, (void)b;
    return 0;
}

static bool ruleset_same(const void *x, const void *y)
{
    const struct netruleset *a = x, *b = y;
    return a->intact == b->intact;
}

static void ruleset_plan_delete(struct planner *p, const void *want, const void *have)
{
    if (want == NULL)
        plan_add(p->out, KOP_RULESET_DELETE, &(object_id){{0}}, "no object needs the packet filter")
            ->ruleset = *(const struct netruleset *)have;
}

static void ruleset_plan_add(struct planner *p, const void *want, const void *have)
{
    if (want != NULL && (have == NULL || !ruleset_same(want, have)))
        plan_add(p->out, KOP_RULESET_ADD, &(object_id){{0}}, "the packet filter is %s",
            have == NULL ? "not installed" : "damaged, or of another version")
            ->ruleset = *(const struct netruleset *)want;
}

/* Only the first filter entry of the host and the last one matter to it. */
static bool ruleset_is_unaffected(
    const struct netstate *whole, const struct netstate *before, const struct netstate *after)
{
    return (whole->filters.n > 0) == (whole->filters.n + after->filters.n > before->filters.n);
}

static void ruleset_to_value(const void *row, struct value *v)
{
    value_set_bool(v, "intact", ((const struct netruleset *)row)->intact);
}

static int ruleset_from_value(const struct value *v, void *row, struct err *e)
{
    (void)e;
    ((struct netruleset *)row)->intact = value_get_bool(v, "intact", true);
    return 0;
}

static void ruleset_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s the nftables rules of kar", kop_adds(op) ? "install" : "remove");
}

static bool ruleset_is_present(const struct netstate *s, const struct kop *op)
{
    return kop_adds(op) ? netstate_has_ruleset(s) : s->rulesets.n > 0;
}

/* The entries are in the sets of the tables. */
static int ruleset_model(struct netstate *s, const struct kop *op)
{
    if (!kop_adds(op) || !netstate_has_ruleset(s))
        s->filters.n = 0;
    return netmodel_row_apply(s, op);
}

const struct row_type row_ruleset = {
    .scope = ROW_HOST_WIDE,
    .protects = true,
    .cmp = ruleset_cmp,
    .same = ruleset_same,
    .plan_delete = ruleset_plan_delete,
    .plan_add = ruleset_plan_add,
    .is_unaffected = ruleset_is_unaffected,
    .to_value = ruleset_to_value,
    .from_value = ruleset_from_value,
    .format = ruleset_format,
    .is_present = ruleset_is_present,
    .model = ruleset_model,
};
