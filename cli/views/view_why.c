/* view_why.c: a way through the cluster, a step a line, and the place where it breaks. */
#include <string.h>

#include "cli/views/causes.h"
#include "cli/views/view.h"

static void title_of(const struct value *step, struct buf *ret)
{
    const char *kind = value_get_text(step, "kind"), *name = value_get_text(step, "name");

    buf_printf(ret, "%s %s", kind ? kind : "interface", name ? name : "?");
}

static void cell_mark(struct table *t, const struct row *r, const char *arg)
{
    const char *state = value_get_text(r->thing, "state");

    (void)arg;
    table_add(t, state_style(state), state_mark(r->screen, state));
}

static void cell_title(struct table *t, const struct row *r, const char *arg)
{
    struct buf b = BUF_INIT;

    (void)arg;
    title_of(r->thing, &b);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

static void cell_step_state(struct table *t, const struct row *r, const char *arg)
{
    const char *state = value_get_text(r->thing, "state");

    (void)arg;
    table_add(t, state_style(state), state);
}

static void print_header(struct screen *s, const struct value *result)
{
    const char *what_ = value_get_text(result, "what"), *mac = value_get_text(result, "mac");
    const char *found = value_get_text(result, "found"), *node = value_get_text(result, "node");

    screen_style(s, STYLE_STRONG, "%s", what_ ? what_ : "?");
    if (mac && what_ && strcmp(mac, what_) != 0)
        screen_printf(s, " (%s)", mac);
    if (node)
        screen_printf(s, ": %s, on %s\n", found ? found : "known", node);
    else if (mac)
        screen_printf(s, ": not on any node of the cluster, but these nodes have learned it\n");
    else
        screen_printf(s, ": not on any node of the cluster, and the route to it fails\n");
}

static bool same_what(const struct value *a, const struct value *b)
{
    return strcmp(reason_what(value_get(a, "reason")), reason_what(value_get(b, "reason"))) == 0;
}

static void print_break(struct screen *s, const struct value *step, const struct value *causes)
{
    const struct value *reason = value_get(step, "reason");
    const char *node = value_get_text(step, "node"), *state = value_get_text(step, "state");
    const char *kind = value_get_text(step, "kind");
    struct buf title = BUF_INIT;

    title_of(step, &title);
    if (node && kind && strcmp(kind, "node") != 0)
        buf_printf(&title, " on %s", node);
    screen_style(s, STYLE_BAD, "the path breaks at %s", buf_cstr(&title));
    screen_printf(s, ": %s\n", *reason_what(reason) ? reason_what(reason) : state ? state : "?");
    buf_done(&title);
    size_t n = value_is(causes, VALUE_LIST) ? causes->n : 0;
    bool is_cause = n > 0 && same_what(step, causes->v[0]);
    reason_print(s, reason, 2);
    for (size_t i = is_cause; i < n; i++) {
        screen_printf(s, "cause: ");
        cause_print(s, causes->v[i], 2);
    }
}

static void print_unchecked(
    struct screen *s, const struct value *steps, const struct value *conflicts)
{
    size_t said = 0;

    for (size_t i = 0; value_is(steps, VALUE_LIST) && i < steps->n; i++) {
        const char *text = value_get_text(steps->v[i], "unchecked");
        struct buf title = BUF_INIT;
        if (!text)
            continue;
        if (said++ == 0)
            screen_style(s, STYLE_WARN, "no fault was found, but this could not be checked:\n");
        thing_to_title(steps->v[i], &title);
        screen_printf(s, "  %s: %s\n", buf_cstr(&title), text);
        buf_done(&title);
    }
    if (value_is(conflicts, VALUE_LIST) && conflicts->n > 0) {
        screen_style(s, STYLE_WARN, "an object on this path has an unresolved conflict:\n");
        for (size_t i = 0; i < conflicts->n; i++)
            cause_print(s, conflicts->v[i], 2);
    } else if (said == 0)
        screen_printf(s, "this path is healthy\n");
}

void steps_print(struct screen *s, const struct value *steps)
{
    static const struct column columns[] = {{"", 0, cell_mark, NULL},
        {"NODE", 0, cell_text, "node"}, {"STEP", 0, cell_title, NULL},
        {"STATE", 0, cell_step_state, NULL}, {"", COL_MAYBE, cell_text, "note"}, {NULL}};
    static const struct view view = {.columns = columns};
    struct table t;

    view_to_table(&view, s, steps, &t);
    t.wraps = true;
    table_print(&t, s, false, 1);
    table_done(&t);
}

static void print_why(struct screen *s, const struct value *result)
{
    const struct value *steps = value_get(result, "steps");
    int64_t broken = value_get_int(result, "broken", -1);
    int64_t more = value_get_int(result, "nodes_more", 0);

    if (value_get(result, "verdict")) {
        trace_print(s, result);
        return;
    }
    print_header(s, result);
    steps_print(s, steps);
    if (value_get(result, "also_on")) {
        struct buf b = BUF_INIT;
        value_to_words(value_get(result, "also_on"), ", ", &b);
        screen_printf(s, " also found on %s: karctl why NODE/%s\n", buf_cstr(&b),
            value_get_text(result, "what"));
        buf_done(&b);
    }
    if (more > 0)
        screen_printf(s, " and %lld more nodes\n", (long long)more);
    if (value_is(steps, VALUE_LIST) && broken >= 0 && (size_t)broken < steps->n)
        print_break(s, steps->v[broken], value_get(result, "causes"));
    else
        print_unchecked(s, steps, value_get(result, "causes"));
}

static int exit_of_why(const struct value *result)
{
    return value_get_int(result, "broken", -1) >= 0 ? EXIT_DIFFERS : EXIT_DONE;
}

const struct view view_why = {.print = print_why, .remark = silent_print, .exit = exit_of_why};
