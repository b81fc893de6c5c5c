/* kind_rule.c: columns and examples of policy rules. */
#include "cli/kinds/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"PRIORITY", COL_RIGHT, cell_field, "priority"},
    {"FROM", 0, cell_field, "from"},
    {"TO", 0, cell_field, "to"},
    {"IIF", COL_MAYBE, cell_field, "iif"},
    {"OIF", COL_MAYBE, cell_field, "oif"},
    {"FWMARK", COL_MAYBE, cell_field, "fwmark"},
    {"ACTION", COL_SPARE, cell_field, "action"},
    {"TABLE", 0, cell_field, "table"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

static const struct view view_rules = {.noun = "policy rule",
    .nouns = "policy rules",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl rule list\nkarctl rule list --node n1 -o json"},
    {"show", .example = "karctl rule show second"},
    {"create", .about = "Routes are added to the rule's table with route create --table.",
        .example = "karctl rule create second --priority 1000 --from 198.51.100.0/24 --table 100"},
    {"set", .example = "karctl rule set second --priority 900"},
    {"edit", .example = "karctl rule edit second"},
    {"rename", .about = "The kernel's rule is not changed.",
        .example = "karctl rule rename second vswitch"},
    {"delete", .example = "karctl rule delete second"},
    {NULL},
};

const struct kind_cli cli_of_rule = {
    .help = "policy routing rules, which select a routing table",
    .one = "a policy rule",
    .many = "policy rules",
    .list = &view_rules,
    .commands = commands,
};
