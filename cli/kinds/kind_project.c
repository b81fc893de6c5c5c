/* kind_project.c: columns and examples of projects. */
#include "cli/commands/cmd_project.h"
#include "cli/kinds/kind.h"
#include "cli/views/view_project.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODES", COL_SPARE, cell_node, NULL},
    {"ROUTERS", COL_RIGHT, cell_usage, "routers"},
    {"OVERLAYS", COL_RIGHT, cell_usage, "overlays"},
    {"PORTS", COL_RIGHT, cell_usage, "ports"},
    {"FIREWALLS", COL_RIGHT | COL_SPARE, cell_usage, "firewalls"},
    {"RULES", COL_RIGHT | COL_SPARE, cell_usage, "rules"},
    {"MATCHES", COL_RIGHT | COL_WIDE, cell_usage, "matches"},
    {"FORWARDS", COL_RIGHT | COL_WIDE, cell_usage, "forwards"},
    {"ROUTES", COL_RIGHT | COL_WIDE, cell_usage, "routes"},
    {"ADDRESSES", COL_RIGHT | COL_WIDE, cell_usage, "addresses"},
    {"EXIT", COL_SPARE, cell_field, "exit"},
    {"PREFIXES", COL_WIDE, cell_field, "addresses"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_summary_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_summary_reason, NULL},
    {NULL},
};

const struct view view_projects = {
    .noun = "project", .nouns = "projects", .list = "objects", .columns = columns, .by_name = true};

static const struct command commands[] = {
    {"list", .help = "list projects, and how much of each quota they use",
        .example = "karctl project list\nkarctl project list -o wide"},
    {"show", .help = "show the settings, quotas and members of a project",
        .reading = &project_with_members, .example = "karctl project show acme"},
    {.name = "members",
        .help = "list the routers, overlays, firewalls and ports of a project",
        .about = "The operator sees their full names and their live state on each node. For the "
                 "columns of one kind: karctl port list --where project=acme",
        .example = "karctl project members acme",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = READING | O_BIT(O_WATCH) | O_BIT(O_CURRENT),
        .in_project = true,
        .run = run_read,
        .method = "object.show",
        .build = build_show,
        .reading = &project_members_listed},
    {"create",
        .about =
            "The project's routers and overlays get its nodes, underlay and exit. Without --node, "
            "it is on all nodes.\n\nTo work in it: karctl --project acme router create main\n\n"
            "To give a tenant access: karctl api-token create ci --project acme --role write\n\n"
            "To move an existing router into it, with its overlays and their ports: karctl router "
            "set legacy --project acme",
        .example = "karctl project create acme --vlan fabric --exit host\n"
                   "karctl project create acme --node all --vlan fabric --exit public --addresses "
                   "198.51.100.96/28 --gateway 198.51.100.254/24 --quota routers=1,ports=200"},
    {"set",
        .about = "The members follow a change of the nodes, the exit or a limit. Lowering a quota "
                 "deletes nothing.",
        .example = "karctl project set acme --quota ports=500"},
    {"edit", .example = "karctl project edit acme"},
    {"delete",
        .about = "Without --with-members, the project must be empty: delete its members first, or "
                 "release them with --unset project. The project's API tokens end, even if the "
                 "change is undone.",
        .example = "karctl project delete acme\nkarctl project delete acme --with-members",
        .options = O_BIT(O_WITH_MEMBERS)},
    {NULL},
};

const struct kind_cli cli_of_project = {
    .help = "tenants' projects, with their own names, quotas and tokens",
    .one = "a project",
    .many = "projects",
    .list = &view_projects,
    .commands = commands,
};
