/* policy_rule.c: see intent/kinds/policy_rule.h. */
#include "intent/kinds/policy_rule.h"

#include <string.h>

static struct prefix prefix_of(const struct object *rule, const char *field, const char *node)
{
    const char *text = object_text(rule, field, node);
    struct prefix p;
    return text && prefix_parse(text, &p) == 0 ? p : (struct prefix){0};
}

struct rule_match policy_rule_match(const struct object *rule, const char *node)
{
    const char *family = object_text(rule, "family", node);
    struct rule_match m = {.from = prefix_of(rule, "from", node),
        .to = prefix_of(rule, "to", node),
        .mark = (uint32_t)object_uint(rule, "fwmark", node),
        .mask = (uint32_t)object_uint(rule, "fwmask", node)};
    bool six = family ? strcmp(family, "ipv6") == 0 : m.from.ip.family == 6 || m.to.ip.family == 6;
    m.family = six ? 6 : 4;
    if (m.mask == 0 && object_value(rule, "fwmark", node))
        m.mask = UINT32_MAX;
    return m;
}
