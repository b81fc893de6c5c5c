/* row_rule.c: policy rules. Another program's copy of a desired rule serves in its place, until it
 * is superseded. */
#include <linux/fib_rules.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/plan/plan_parts.h"
#include "netcfg/rows/policy.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/netvalue.h"

char *netrule_format(const struct netrule *x, char text[KOP_TEXT])
{
    char prefix[PREFIX_TEXT];
    kop_text_add(text, "IPv%u rule %u: %sfrom %s", x->family, x->priority, x->invert ? "not " : "",
        x->from.len > 0 ? prefix_format(&x->from, prefix) : "all");
    if (x->to.len > 0)
        kop_text_add(text, " to %s", prefix_format(&x->to, prefix));
    if (x->mask != 0)
        kop_text_add(text, " fwmark %#x/%#x", x->mark, x->mask);
    if (x->iif[0])
        kop_text_add(text, " iif %s", x->iif);
    if (x->oif[0])
        kop_text_add(text, " oif %s", x->oif);
    if (x->action == FR_ACT_TO_TBL)
        kop_text_add(text, " lookup %u", x->table);
    else if (discard_type_text(x->action) != NULL)
        kop_text_add(text, " %s", discard_type_text(x->action));
    if (x->suppress != 0)
        kop_text_add(text, " suppress_prefixlength %d", x->suppress - 1);
    return text;
}

static bool prefixes_overlap(const struct prefix *a, const struct prefix *b)
{
    return a->len == 0 || b->len == 0 || prefix_contains(a, &b->ip) || prefix_contains(b, &a->ip);
}

static bool names_overlap(const char *a, const char *b)
{
    return !a[0] || !b[0] || strcmp(a, b) == 0;
}

bool netrules_compete(const struct netrule *a, const struct netrule *b)
{
    bool same_result = a->action == b->action && a->action != FR_ACT_GOTO && a->table == b->table &&
                       a->suppress == b->suppress;
    if (a->family != b->family || a->priority != b->priority || same_result)
        return false;
    return a->invert || b->invert ||
           (prefixes_overlap(&a->from, &b->from) && prefixes_overlap(&a->to, &b->to) &&
               ((a->mark ^ b->mark) & a->mask & b->mask) == 0 && names_overlap(a->iif, b->iif) &&
               names_overlap(a->oif, b->oif));
}

static int rule_cmp(const void *x, const void *y)
{
    const struct netrule *a = x, *b = y;
    const int order[] = {CMP(a->family, b->family), CMP(a->priority, b->priority),
        prefix_cmp(&a->from, &b->from), prefix_cmp(&a->to, &b->to), strcmp(a->iif, b->iif),
        strcmp(a->oif, b->oif), CMP(a->mask, b->mask), CMP(a->mark, b->mark),
        CMP(a->invert, b->invert), CMP(a->action, b->action), CMP(a->table, b->table),
        CMP(a->suppress, b->suppress), CMP(a->has_more, b->has_more), CMP(a->proto, b->proto)};
    for (size_t i = 0; i < ARRAY_LEN(order); i++)
        if (order[i] != 0)
            return order[i];
    return 0;
}

static bool rule_same(const void *x, const void *y)
{
    return ((const struct netrule *)x)->supersedes == ((const struct netrule *)y)->supersedes;
}

/* As an administrator or a network manager adds it; NULL: there is none. */
static const struct netrule *foreign_copy(const struct netstate *s, const struct netrule *x)
{
    const struct netrule *found = NULL;
    struct netrule key = *x;
    for (key.proto = RTPROT_UNSPEC; found == NULL && key.proto <= RTPROT_STATIC; key.proto++)
        found = rows_find(s, ROW_RULE, &key);
    return found;
}

static void rule_plan_delete(struct planner *p, const void *want, const void *have)
{
    static const object_id nobody;
    const struct netrule *x = have;
    if (want == NULL && x->proto == NET_PROTO)
        plan_add(p->out, KOP_RULE_DELETE, &nobody, "rule not configured")->rule = *x;
}

static void rule_plan_add(struct planner *p, const void *want, const void *have)
{
    const struct netrule *x = want, *copy = x != NULL ? foreign_copy(p->have, x) : NULL;
    if (x == NULL || (copy != NULL && !x->supersedes))
        return;
    if (have == NULL)
        plan_add(p->out, KOP_RULE_ADD, &x->owner, "rule configured")->rule = *x;
    if (copy != NULL)
        plan_add(p->out, KOP_RULE_DELETE, &x->owner, "rule taken over")->rule = *copy;
}

static bool rule_is_side_effect(
    const struct kop *op, const struct netstate *verified, const struct netstate *actual)
{
    (void)verified;
    return foreign_copy(actual, &op->rule) != NULL;
}

static bool rule_is_unaffected(
    const struct netstate *whole, const struct netstate *before, const struct netstate *after)
{
    (void)whole;
    return rows_equal(before, after, ROW_RULE);
}

static void rule_to_value(const void *row, struct value *v)
{
    const struct netrule *x = row;
    char text[PREFIX_TEXT];
    value_set_int(v, "family", x->family);
    value_set_int(v, "priority", x->priority);
    value_set_text(v, "from", x->from.len > 0 ? prefix_format(&x->from, text) : NULL);
    value_set_text(v, "to", x->to.len > 0 ? prefix_format(&x->to, text) : NULL);
    value_set_text(v, "iif", x->iif[0] ? x->iif : NULL);
    value_set_text(v, "oif", x->oif[0] ? x->oif : NULL);
    value_set_int(v, "mark", x->mark);
    value_set_int(v, "mask", x->mask);
    value_set_bool(v, "invert", x->invert);
    value_set_int(v, "action", x->action);
    value_set_int(v, "table", x->table);
    value_set_int(v, "suppress", x->suppress);
    value_set_int(v, "proto", x->proto);
}

static int rule_from_value(const struct value *v, void *row, struct err *e)
{
    struct netrule *x = row;
    int code = netvalue_family(v, &x->family, e);
    if (code == 0 && value_get(v, "from") != NULL)
        code = netvalue_prefix(v, "from", &x->from, e);
    if (code == 0 && value_get(v, "to") != NULL)
        code = netvalue_prefix(v, "to", &x->to, e);
    if (code == 0)
        code = netvalue_optional_name(v, "iif", x->iif, e);
    x->priority = (uint32_t)value_get_int(v, "priority", 0);
    x->mark = (uint32_t)value_get_int(v, "mark", 0);
    x->mask = (uint32_t)value_get_int(v, "mask", 0);
    x->invert = value_get_bool(v, "invert", false);
    x->action = (uint8_t)value_get_int(v, "action", 0);
    x->table = (uint32_t)value_get_int(v, "table", 0);
    x->suppress = (uint8_t)value_get_int(v, "suppress", 0);
    x->proto = (uint8_t)value_get_int(v, "proto", 0);
    return code == 0 ? netvalue_optional_name(v, "oif", x->oif, e) : code;
}

static void rule_format(const struct kop *op, char text[KOP_TEXT])
{
    kop_text_add(text, "%s ", kop_adds(op) ? "add" : "remove");
    netrule_format(&op->rule, text);
}

const struct row_type row_rule = {
    .purpose = "the policy rules",
    .scope = ROW_HOST_WIDE,
    .cmp = rule_cmp,
    .same = rule_same,
    .plan_delete = rule_plan_delete,
    .plan_add = rule_plan_add,
    .is_unaffected = rule_is_unaffected,
    .to_value = rule_to_value,
    .from_value = rule_from_value,
    .format = rule_format,
    .is_side_effect = rule_is_side_effect,
};
