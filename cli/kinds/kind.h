/* kind.h: the columns, examples and special commands of a kind of object: cli_of_KIND, in
 * kind_KIND.c. kind.c generates the commands that all kinds have. */
#ifndef KAR_CLI_KINDS_KIND_H
#define KAR_CLI_KINDS_KIND_H

#include "cli/cli.h"
#include "cli/command.h"
#include "cli/request_change.h"
#include "cli/views/view.h"

struct kind_cli {
    const char *help;       /* of all its commands: "802.1Q and 802.1ad interfaces" */
    const char *one, *many; /* "a VLAN interface", "VLAN interfaces" */
    const struct view *list;
    /* In the order of help; ends with a row without name. A row without `run` is what every kind
     * has (list, show, create, set, edit, rename, delete): it says the example, and what of help
     * and about is otherwise. */
    const struct command *commands;
};

/* The rows of all kinds for the root of the tree: KIND_COUNT of them. */
void kinds_to_commands(struct command *ret);

#define READING (O_BIT(O_OUTPUT))
#define LISTING (O_BIT(O_NODE_FILTER) | O_BIT(O_OUTPUT) | O_BIT(O_WATCH))
#define SHOWING (O_BIT(O_NODE_OF) | O_BIT(O_OUTPUT) | O_BIT(O_WATCH))
#define PREVIEWING (O_BIT(O_DRY_RUN) | O_BIT(O_VERBOSE))
#define CHANGING_ONCE                                                                             \
    (O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_PROVISIONAL) | O_BIT(O_NO_WAIT) | \
        O_BIT(O_CONFIRM) | O_BIT(O_TIMEOUT) | PREVIEWING | O_BIT(O_DETAILS) | O_BIT(O_OUTPUT))
/* For commands whose documents follow from their arguments alone. */
#define CHANGING (CHANGING_ONCE | O_BIT(O_IDEMPOTENCY_KEY) | O_BIT(O_CURRENT))
#define EDITING (CHANGING_ONCE & ~(PREVIEWING | O_BIT(O_OUTPUT)))

/* A command that adds entries to the object's lists of maps, or removes them. */
#define ENTRIES_COMMAND(op_, options_)                                                            \
    .arguments = {{"NAME", OF_OBJECT}}, .options = CHANGING | (options_),                         \
    .fields = FIELDS_ENTRIES, .run = run_change, .method = "change.apply", .build = build_object, \
    .op = (op_)

#endif
