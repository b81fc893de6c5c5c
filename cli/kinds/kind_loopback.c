/* kind_loopback.c: columns and examples of loopbacks. */
#include "cli/kinds/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"ADDRESS", 0, cell_field, "address"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_loopbacks = {.noun = "loopback",
    .nouns = "loopbacks",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl loopback list\nkarctl loopback list --node n1 -o json"},
    {"show", .example = "karctl loopback show vtep"},
    {"create",
        .about = "Other hosts need routes to its addresses, from karctl route create or from a "
                 "routing daemon. To use it as the underlay of an overlay: karctl overlay create "
                 "blue --node n1,n2 --underlay vtep",
        .example = "karctl loopback create vtep --node n1,n2 --address n1=10.255.0.1/32 --address "
                   "n2=10.255.0.2/32"},
    {"set", .example = "karctl loopback set vtep --address n1=10.255.0.1/32,2001:db8::1/128"},
    {"edit", .example = "karctl loopback edit vtep"},
    {"rename", .example = "karctl loopback rename vtep vtep0"},
    {"delete", .about = "Warns about overlays that would lose an endpoint.",
        .example = "karctl loopback delete vtep"},
    {NULL},
};

const struct kind_cli cli_of_loopback = {
    .help = "loopback interfaces (for example VTEP addresses)",
    .one = "a loopback",
    .many = "loopbacks",
    .list = &view_loopbacks,
    .commands = commands,
};
