/* kind_project.c: columns and examples of projects. */
#include "cli/kinds/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"EXIT", 0, cell_field, "exit"},
    {"ADDRESSES", COL_MAYBE, cell_field, "addresses"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

static const struct view view_projects = {
    .noun = "project", .nouns = "projects", .list = "objects", .columns = columns, .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl project list"},
    {"show", .example = "karctl project show acme"},
    {"create",
        .example =
            "karctl project create acme --vlan fabric --exit host --quota routers=1,ports=200"},
    {"set", .example = "karctl project set acme --quota ports=500"},
    {"edit", .example = "karctl project edit acme"},
    {"delete", .example = "karctl project delete acme"},
    {NULL},
};

const struct kind_cli cli_of_project = {
    .help = "tenants' projects, with their own names, quotas and tokens",
    .one = "a project",
    .many = "projects",
    .list = &view_projects,
    .commands = commands,
};
