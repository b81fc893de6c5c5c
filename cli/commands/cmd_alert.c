/* cmd_alert.c: `karctl alert`: its command and view. */
#include "cli/cli.h"
#include "cli/kinds/kind.h"

static void print_tested(struct screen *s, const struct value *result)
{
    const char *hook = value_get_text(result, "hook"), *node = value_get_text(result, "node");

    screen_printf(s, "the %s of %s has delivered a test alert\n", hook ? hook : "hook",
        node ? node : "this node");
}

static const struct view view_tested = {.print = print_tested};

const struct command alert_commands[] = {
    {.name = "test",
        .help = "send a test alert through a node's alert hook",
        .about = "The hook is a command or a webhook, configured in kard.yaml. Waits for the "
                 "delivery, and prints the reason if it fails.",
        .example = "karctl alert test\nkarctl alert test --node n2",
        .options = O_BIT(O_OF_NODE) | O_BIT(O_YES) | READING,
        .run = run_read,
        .method = "alert.test",
        .build = build_of_node,
        .view = &view_tested},
    {NULL},
};
