/* view_pause.c: a node whose kernel is left as it is for a while. */
#include <string.h>

#include "base/err.h"
#include "cli/human.h"
#include "cli/views/view_change.h"

/* "17:45 UTC", with the day where that is not plain. */
static void until_to_phrase(const struct screen *s, const char *until, struct buf *ret)
{
    time_ms wall;

    if (!until || time_wall_parse(until, &wall) < 0)
        buf_add_str(ret, "?");
    else if (wall - s->now < INT64_C(86400000))
        buf_printf(ret, "%.5s UTC", until + 11);
    else
        buf_printf(ret, "%.10s %.5s UTC", until, until + 11);
}

void pause_to_phrase(const struct screen *s, const struct value *paused, struct buf *ret)
{
    const char *by = value_get_text(paused, "by");

    if (!value_is(paused, VALUE_MAP))
        return;
    buf_add_str(ret, "until ");
    until_to_phrase(s, value_get_text(paused, "until"), ret);
    buf_printf(ret, " by %s", by ? by : "?");
}

/* The node object as the answer has it, and what one of its fields became. */
static const struct value *changed_node(const struct value *result)
{
    const struct value *docs = value_get(result, "docs");

    return value_is(docs, VALUE_LIST) && docs->n > 0 ? docs->v[0] : NULL;
}

static const char *became(const struct value *doc, const char *field)
{
    const struct value *changes = value_get(doc, "changes");

    for (size_t i = 0; value_is(changes, VALUE_LIST) && i < changes->n; i++) {
        const char *name = value_get_text(changes->v[i], "field");
        if (name && strcmp(name, field) == 0)
            return value_get_text(changes->v[i], "to");
    }
    return NULL;
}

/* Who is away hears of it when it returns. */
static void print_waiting(struct screen *s, const struct value *result)
{
    const struct value *nodes = value_get(result, "nodes");

    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++) {
        const char *state = value_get_text(nodes->v[i], "state");
        if (state && strcmp(state, "active") != 0)
            node_line_print(s, nodes->v[i], 0);
    }
}

static int exit_of_pause(const struct value *result)
{
    return value_get_bool(result, "timed_out", false) ? EXIT_TIMEOUT : EXIT_DONE;
}

static void print_paused(struct screen *s, const struct value *result)
{
    const struct value *node = changed_node(result);
    const char *name = value_get_text(node, "name");
    struct buf until = BUF_INIT;

    until_to_phrase(s, became(node, "spec.paused_until"), &until);
    screen_printf(s,
        "%s is paused until %s: drift is reported but not repaired, and changes wait\n",
        name ? name : "?", buf_cstr(&until));
    screen_printf(s, "to resume earlier: karctl node resume %s\n", name ? name : "?");
    buf_done(&until);
    print_waiting(s, result);
}

const struct view view_paused = {.print = print_paused, .exit = exit_of_pause};

static void print_resumed(struct screen *s, const struct value *result)
{
    const char *name = value_get_text(changed_node(result), "name");

    if (!value_get_text(result, "change")) {
        screen_printf(s, "nothing to change: the node is not paused\n");
        return;
    }
    screen_printf(
        s, "%s resumed: applying waiting changes and repairing drift\n", name ? name : "?");
    print_waiting(s, result);
}

const struct view view_resumed = {.print = print_resumed, .exit = exit_of_pause};
