/* row_vrf_rule.c: the policy rule that sends a VRF's lookups to its table first.
 *
 * The kernel's own such rule follows the rule for the host's addresses, which would therefore
 * shadow those of tenants. Ours has preference 0 and precedes it (docs/adr/0060). */
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

static int vrf_rule_cmp(const void *x, const void *y)
{
    const struct netvrf_rule *a = x, *b = y;
    return CMP(a->family, b->family);
}

static bool vrf_rule_same(const void *x, const void *y)
{
    const struct netvrf_rule *a = x, *b = y;
    return a->misplaced == b->misplaced;
}

static void vrf_rule_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netvrf_rule *x = want;
    if (x != NULL && (have == NULL || !vrf_rule_same(want, have)))
        plan_add(p->out, KOP_VRF_RULE_ADD, &x->owner,
            have != NULL ? "the IPv%u policy rules with priority 0 are out of order"
                         : "the host's IPv%u addresses would shadow those of tenants",
            x->family)
            ->vrf_rule = *x;
}

static void vrf_rule_plan_delete(struct planner *p, const void *want, const void *have)
{
    static const object_id nobody;
    if (want == NULL && !plan_keeps_vrf(p, 0))
        plan_add(p->out, KOP_VRF_RULE_DELETE, &nobody, "no router is left")->vrf_rule = *(
            const struct netvrf_rule *)have;
}

static void vrf_rule_to_value(const void *row, struct value *v)
{
    value_set_int(v, "family", ((const struct netvrf_rule *)row)->family);
}

static int vrf_rule_from_value(const struct value *v, void *row, struct err *e)
{
    return netvalue_family(v, &((struct netvrf_rule *)row)->family, e);
}

static void vrf_rule_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s the IPv%u policy rule for VRFs", kop_adds(op) ? "add" : "remove",
        op->vrf_rule.family);
}

const struct row_type row_vrf_rule = {
    .purpose = "the policy rule for routers",
    .scope = ROW_HOST_WIDE,
    .cmp = vrf_rule_cmp,
    .same = vrf_rule_same,
    .plan_delete = vrf_rule_plan_delete,
    .plan_add = vrf_rule_plan_add,
    .is_shared = true,
    .to_value = vrf_rule_to_value,
    .from_value = vrf_rule_from_value,
    .format = vrf_rule_format,
};
