/* rule.c: policy routing rules. */
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/policy_rule.h"
#include "rules/kind.h"
#include "schema/hop.h"

static void check_prefix(
    struct rules *r, const char *field, const struct prefix *p, unsigned family)
{
    char text[PREFIX_TEXT];
    if (p->ip.family != 0 && p->ip.family != family)
        rule_refuse(r, field, ERR_FIELD_CONFLICT,
            what("%s mixes IPv4 and IPv6 on %s", TITLE_OF(r->o), r->node),
            why("the rule is for IPv%u, but %s is not", family, prefix_format(p, text)),
            fix("create one rule for each IP family"));
}

static void rule_policy_family(struct rules *r)
{
    const struct rule_match m = policy_rule_match(r->o, r->node);
    check_prefix(r, "/spec/from", &m.from, m.family);
    check_prefix(r, "/spec/to", &m.to, m.family);
}

static void rule_policy_action(struct rules *r)
{
    const char *action = object_text(r->o, "action", NULL);
    bool has_table = table_number(object_value(r->o, "table", NULL)) != TABLE_MAIN;
    if (strcmp(action, "lookup") != 0 && (has_table || object_value(r->o, "suppress_prefix", NULL)))
        rule_refuse(r, "/spec/action", ERR_FIELD_CONFLICT,
            what("%s looks up no table", TITLE_OF(r->o)), why("the action is %s", action),
            fix("unset table and suppress_prefix, or use the action lookup"));
}

static bool prefixes_overlap(const struct prefix *a, const struct prefix *b)
{
    return a->len == 0 || b->len == 0 || prefix_contains(a, &b->ip) || prefix_contains(b, &a->ip);
}

static bool links_overlap(const struct rules *r, const struct object *other, const char *field)
{
    const char *a = object_text(r->o, field, r->node), *b = object_text(other, field, r->node);
    return !a || !b ||
           ifname_same(intent_ifname(r->in, r->node, a), intent_ifname(r->in, r->node, b));
}

static bool may_match_same_packet(const struct rules *r, const struct object *other)
{
    const struct rule_match a = policy_rule_match(r->o, r->node),
                            b = policy_rule_match(other, r->node);
    if (a.family != b.family)
        return false;
    return object_bool(r->o, "invert", NULL) || object_bool(other, "invert", NULL) ||
           (prefixes_overlap(&a.from, &b.from) && prefixes_overlap(&a.to, &b.to) &&
               ((a.mark ^ b.mark) & a.mask & b.mask) == 0 && links_overlap(r, other, "iif") &&
               links_overlap(r, other, "oif"));
}

static bool has_same_result(const struct object *a, const struct object *b)
{
    return strcmp(object_text(a, "action", NULL), object_text(b, "action", NULL)) == 0 &&
           table_number(object_value(a, "table", NULL)) ==
               table_number(object_value(b, "table", NULL));
}

/* The kernel tries rules of one priority in the order of their creation, which a reboot changes. */
static void rule_policy_order(struct rules *r)
{
    uint64_t priority = object_uint(r->o, "priority", NULL);
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, r->node, KIND_RULE, &i));) {
        const struct subject *other = rules_subject(r, &o->id);
        if (o == r->o || (other && other->op > r->s->op) ||
            object_uint(o, "priority", NULL) != priority || has_same_result(o, r->o) ||
            !may_match_same_packet(r, o))
            continue;
        rule_refuse(r, "/spec/priority", ERR_FIELD_CONFLICT,
            what("the order of %s and %s is undefined on %s", TITLE_OF(r->o), TITLE_OF(o), r->node),
            why("both have priority %u, and a packet can match both", (unsigned)priority),
            fix("choose another priority"));
        return;
    }
}

static void takes_of_rule(struct site *s, const struct object *o)
{
    site_add_take(s, o, TAKE_NAME, TAKE_ITSELF, "/name",
        what("rule %s", ifname_key(o->name, (char[IFNAME_KEY]){0})));
    site_add_user(s, o, "iif", object_text(o, "iif", s->node));
    site_add_user(s, o, "oif", object_text(o, "oif", s->node));
}

/* clang-format off */
static const struct rule rows[] = {
    {"rule-family", RULE_SITE, K(RULE), rule_policy_family, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… mixes IPv4 and IPv6 on …",
        .why = "IPv4 and IPv6 need separate policy rules"},
    {"rule-action", RULE_OBJECT, K(RULE), rule_policy_action, .merge = MERGE_IMPOSSIBLE,
        .refuses = "… looks up no table",
        .why = "`table` and `suppress_prefix` apply only to the action `lookup`"},
    {"rule-order", RULE_SITE, K(RULE), rule_policy_order, .merge = MERGE_AUDIT,
        .refuses = "the order of … and … is undefined on …",
        .why = "the order of policy rules with the same priority could change at a reboot"},
};
/* clang-format on */

const struct kind_rules rules_of_rule = {
    .takes = takes_of_rule,
    .rows = RULE_ROWS(rows),
};
