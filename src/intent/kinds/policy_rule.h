/* policy_rule.h: the packets that a policy rule matches on a node. Pure. */
#ifndef KAR_INTENT_KINDS_POLICY_RULE_H
#define KAR_INTENT_KINDS_POLICY_RULE_H

#include "base/addr.h"
#include "schema/object.h"

struct rule_match {
    uint8_t family;
    struct prefix from, to; /* as written; family 0: unset */
    uint32_t mark, mask;    /* mask 0: any mark */
};

struct rule_match policy_rule_match(const struct object *rule, const char *node);

#endif
