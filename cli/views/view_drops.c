/* view_drops.c: the list of a port's recent drops, for `port show --drops`. */
#include <stdlib.h>

#include "base/err.h"
#include "cli/hint.h"
#include "cli/views/view.h"

static void cell_source(struct table *t, const struct row *r, const char *arg)
{
    (void)arg;
    cell_text(t, r, value_get(r->thing, "address") ? "address" : "mac");
}

static void cell_why(struct table *t, const struct row *r, const char *arg)
{
    const struct value *reason = value_get(r->thing, "reason");
    const char *because = value_get_text(reason, "why");

    (void)arg;
    table_printf(
        t, STYLE_PLAIN, "%s%s%s", reason_what(reason), because ? ": " : "", because ? because : "");
}

static const char *command_of(const struct value *entry)
{
    const struct value *actions = value_get(value_get(entry, "reason"), "actions");

    for (size_t i = 0; value_is(actions, VALUE_LIST) && i < actions->n; i++)
        if (value_get_bool(actions->v[i], "writes", false))
            return value_get_text(actions->v[i], "command");
    return NULL;
}

/* The command that would allow the packet, or else why none does. */
static void cell_note(struct table *t, const struct row *r, const char *arg)
{
    const char *command = command_of(r->thing);

    if (!command) {
        cell_why(t, r, arg);
        return;
    }
    char *hint = hint_text(r->screen, command);
    table_printf(t, STYLE_PLAIN, "to allow: %s", hint);
    free(hint);
}

static void print_remarks(struct screen *s, const struct value *port, const struct value *drops)
{
    const struct value *entries = value_get(drops, "entries"), *silent = value_get(port, "silent");
    long long unrecorded = value_get_int(drops, "unrecorded", 0);
    long long omitted = value_get_int(drops, "omitted", 0);
    bool is_empty = !value_is(entries, VALUE_LIST) || entries->n == 0;

    if (is_empty && !value_get_bool(drops, "filtered", true))
        screen_printf(s, "the port has neither a firewall nor a guard\n");
    else if (is_empty && !silent)
        screen_printf(s, "no drops were recorded in the last %lld minutes\n",
            (long long)value_get_int(drops, "timeout_s", 0) / 60);
    if (unrecorded > 0)
        screen_style(s, STYLE_WARN,
            "incomplete: %lld more packets were not recorded, because too many different ones were "
            "dropped\n",
            unrecorded);
    if (omitted > 0)
        screen_style(s, STYLE_WARN, "incomplete: %lld older entries are not shown\n", omitted);
    for (size_t i = 0; value_is(silent, VALUE_LIST) && i < silent->n; i++) {
        const struct value *reason = value_get(silent->v[i], "reason");
        const char *node = value_get_text(silent->v[i], "node");
        screen_style(s, STYLE_WARN, "incomplete: %s\n",
            reason ? reason_what(reason) : what("node %s did not answer", node ? node : "?"));
        reason_print(s, reason, 2);
    }
}

void drops_print(struct screen *s, const struct value *port)
{
    static const struct column columns[] = {
        {"LAST", COL_RIGHT, cell_age, "last_seen"},
        {"PACKETS", COL_RIGHT, cell_words, "packets"},
        {"NODE", COL_SPARE, cell_text, "node"},
        {"CAUSE", 0, cell_text, "cause"},
        {"DIRECTION", 0, cell_text, "direction"},
        {"ADDRESS", 0, cell_source, NULL},
        {"SERVICE", COL_MAYBE, cell_text, "service"},
        {"NOTE", COL_BELOW, cell_note, NULL},
        {NULL},
    };
    const struct value *drops = value_get(port, "drops");

    rows_print(s, columns, value_get(drops, "entries"), 0);
    print_remarks(s, port, drops);
}
