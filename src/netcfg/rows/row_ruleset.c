/* row_ruleset.c: kar's nftables tables with their chains, rules and empty sets, as one host-wide
 * row. It is wanted as long as any filter entry (row_filter.c) or element (row_element.c) is. */
#include "netcfg/model/netmodel.h"
#include "netcfg/nftables/element.h"
#include "netcfg/nftables/part.h"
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
    return a->intact == b->intact && a->parts == b->parts;
}

static void ruleset_plan_delete(struct planner *p, const void *want, const void *have)
{
    if (want == NULL && p->want->elements.n == 0)
        plan_add(p->out, KOP_RULESET_DELETE, &(object_id){{0}}, "no object needs the packet filter")
            ->ruleset = *(const struct netruleset *)have;
}

/* The parts follow from the elements, of which those of failed objects were taken out since they
 * were rendered: a part that the kernel refuses must not fail the transactions of other objects. */
static void ruleset_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netruleset *is = have, wanted = {.intact = true, .parts = nft_parts_of(p->want)};
    if (want == NULL && have == NULL)
        return; /* the scope of a change has elements, but no ruleset */
    if ((want != NULL || wanted.parts != 0) && (is == NULL || !ruleset_same(&wanted, is)))
        plan_add(p->out, KOP_RULESET_ADD, &(object_id){{0}}, "the packet filter %s",
            is == NULL    ? "is not installed"
            : !is->intact ? "is damaged, or of another version"
                          : "needs other rules")
            ->ruleset = wanted;
}

/* Counts no further than `most`. Host-wide elements exist only as long as others do. */
static size_t count_elements(const struct netstate *s, enum nft_part_id part, size_t most)
{
    size_t n = 0;
    for (size_t i = 0; i < s->elements.n && n < most; i++)
        n += s->elements.v[i].part == part && !element_is_host_wide(&s->elements.v[i]);
    return n;
}

static size_t count_rows(const struct netstate *s)
{
    return s->filters.n + s->elements.n;
}

/* Only the first and the last row of the host and of each part matter to it, unless another part
 * needs that one. */
static bool ruleset_is_unaffected(
    const struct netstate *whole, const struct netstate *before, const struct netstate *after)
{
    uint32_t installed = netstate_parts(whole);
    for (enum nft_part_id p = 0; p < PARTS; p++) {
        size_t was = count_elements(before, p, SIZE_MAX), is = count_elements(after, p, 1);
        bool is_needed = nft_parts_complete(installed & ~(1U << p)) & 1U << p;
        if (is > 0 ? !(installed & 1U << p)
                   : was > 0 && !is_needed && count_elements(whole, p, was + 1) <= was)
            return false;
    }
    return (count_rows(whole) > 0) == (count_rows(whole) + count_rows(after) > count_rows(before));
}

static void ruleset_to_value(const void *row, struct value *v)
{
    const struct netruleset *r = row;
    value_set_bool(v, "intact", r->intact);
    for (enum nft_part_id p = 0; p < PARTS; p++)
        if (r->parts & 1U << p)
            value_set_bool(v, nft_part(p)->name, true);
}

static int ruleset_from_value(const struct value *v, void *row, struct err *e)
{
    struct netruleset *r = row;
    (void)e;
    r->intact = value_get_bool(v, "intact", true);
    for (enum nft_part_id p = 0; p < PARTS; p++)
        r->parts |= value_get_bool(v, nft_part(p)->name, false) ? 1U << p : 0;
    r->parts = nft_parts_complete(r->parts);
    return 0;
}

static void ruleset_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s the nftables rules of kar", kop_adds(op) ? "install" : "remove");
}

static bool ruleset_is_present(const struct netstate *s, const struct kop *op)
{
    return s->rulesets.n > 0 && (!kop_adds(op) || ruleset_same(s->rulesets.v, &op->ruleset));
}

/* The entries are in the sets of the tables. */
static int ruleset_model(struct netstate *s, const struct kop *op)
{
    size_t kept = 0;
    if (!kop_adds(op) || !netstate_has_ruleset(s))
        s->filters.n = s->elements.n = 0;
    for (size_t i = 0; i < s->elements.n; i++)
        if (op->ruleset.parts & 1U << s->elements.v[i].part)
            s->elements.v[kept++] = s->elements.v[i];
    s->elements.n = kept;
    return netmodel_row_apply(s, op);
}

const struct row_type row_ruleset = {
    .purpose = "the packet filter",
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
