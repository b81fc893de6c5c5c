/* kind.c: the table of kinds, and the commands that every kind has. */
#include "cli/kinds/kind.h"

#include <string.h>

#include "base/mem.h"

#define CLI_DECLARED(NAME, name, traits) extern const struct kind_cli cli_of_##name;
#define CLI_LISTED(NAME, name, traits) {KIND_##NAME, &cli_of_##name},

KINDS(CLI_DECLARED)

/* In the order of help: first what operators make. */
static const struct listed {
    enum kind kind;
    const struct kind_cli *cli;
} kinds[KIND_COUNT] = {KINDS_PLACED(CLI_LISTED) KINDS_MANAGED(CLI_LISTED)};

/* Their help names the kind where it says ONE or MANY. */
static const struct command common[] = {
    {.name = "list",
        .help = "list MANY",
        .options = LISTING | O_BIT(O_WHERE) | O_BIT(O_SELECTOR) | O_BIT(O_CURRENT),
        .run = run_read,
        .method = "object.list",
        .build = build_list},
    {.name = "show",
        .help = "show the details of ONE",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = SHOWING | O_BIT(O_CURRENT),
        .run = run_read,
        .method = "object.show",
        .build = build_show,
        .view = &view_object},
    {.name = "create",
        .help = "create ONE",
        .arguments = {{"NAME", OF_NEW_NAME}},
        .options = CHANGING | O_BIT(O_NODE_ON),
        .fields = FIELDS_CREATE,
        .run = run_change,
        .method = "change.apply",
        .build = build_object,
        .op = "create"},
    {.name = "set",
        .help = "change ONE",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = CHANGING | O_BIT(O_UNSET),
        .fields = FIELDS_SET,
        .run = run_change,
        .method = "change.apply",
        .build = build_object,
        .op = "set"},
    {.name = "edit",
        .help = "edit ONE in a text editor",
        .about = "Uses the editor in VISUAL or EDITOR, and shows the changes before applying them. "
                 "If they are rejected, the edited file is kept.",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = EDITING | O_BIT(O_NODE_OF),
        .run = run_edit,
        .method = "change.apply",
        .build = build_object,
        .op = "set"},
    {.name = "rename",
        .help = "rename ONE",
        .about =
            "The interface is kept, and references to the object are updated in the same change.",
        .arguments = {{"NAME", OF_OBJECT}, {"NEW", OF_NEW_NAME}},
        .options = CHANGING | O_BIT(O_NODE_OF),
        .run = run_change,
        .method = "change.apply",
        .build = build_rename,
        .op = "set"},
    {.name = "delete",
        .help = "delete MANY",
        .arguments = {{"NAME", OF_OBJECT, .many = true}},
        .options = CHANGING | O_BIT(O_IF_PRESENT) | O_BIT(O_NODE_OF),
        .run = run_change,
        .method = "change.apply",
        .build = build_object,
        .op = "delete"},
};

static char *help_of(const char *pattern, const struct kind_cli *kind)
{
    const char *many = strstr(pattern, "MANY"), *at = many ? many : strstr(pattern, "ONE");

    return mem_printf("%.*s%s%s", (int)(at - pattern), pattern, many ? kind->many : kind->one,
        at + (many ? 4 : 3));
}

static struct command command_of(
    const struct kind_info *info, const struct kind_cli *kind, const struct command *row)
{
    struct command c = *row;

    for (size_t i = 0; !row->run && i < ARRAY_LEN(common); i++) {
        if (strcmp(row->name, common[i].name) != 0)
            continue;
        c = common[i];
        c.help = row->help ? row->help : help_of(c.help, kind);
        c.about = row->about ? row->about : c.about;
        c.example = row->example;
        c.reading = row->reading;
        c.options |= row->options;
        c.view = c.view ? c.view : c.build == build_list ? kind->list : NULL;
        if (c.fields == FIELDS_SET && !info->is_managed)
            c.options |= O_BIT(O_NODE_OF) | O_BIT(O_NODES);
    }
    c.kind = info;
    if (!row->run || row->fields == FIELDS_ENTRIES)
        c.in_project = K_IN_PROJECT & 1u << info->kind ||
                       (info->kind == KIND_PROJECT && c.run == run_read);
    return c;
}

void kinds_to_commands(struct command *ret)
{
    for (size_t k = 0; k < KIND_COUNT; k++) {
        const struct kind_info *info = &schema_kinds[kinds[k].kind];
        const struct kind_cli *kind = kinds[k].cli;
        size_t n = 0;
        while (kind->commands[n].name)
            n++;
        struct command *children = mem_alloc((n + 1) * sizeof(*children));
        for (size_t i = 0; i < n; i++)
            children[i] = command_of(info, kind, &kind->commands[i]);
        children[n] = (struct command){.name = NULL};
        ret[k] = (struct command){.name = info->name,
            .alias = info->alias,
            .help = kind->help,
            .kind = info,
            .children = children};
    }
}
