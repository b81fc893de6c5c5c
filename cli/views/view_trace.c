/* view_trace.c: the steps of a packet between two endpoints, and the verdict. */
#include <string.h>

#include "cli/views/view.h"

static const char *text_of(const struct value *v, const char *member)
{
    const char *text = value_get_text(v, member);
    return text ? text : "";
}

static void print_end(struct screen *s, const struct value *end)
{
    const char *name = value_get_text(end, "name"), *address = value_get_text(end, "address");

    screen_style(s, STYLE_STRONG, "%s", name ? name : address ? address : "?");
    if (name && address)
        screen_printf(s, " (%s)", address);
}

static void print_header(struct screen *s, const struct value *result)
{
    int64_t port = value_get_int(result, "port", 0);

    if (port)
        screen_printf(s, "%s/%lld", text_of(result, "protocol"), (long long)port);
    else if (strcmp(text_of(result, "protocol"), "icmp") == 0)
        screen_printf(s, "ping");
    else
        screen_printf(s, "protocol %s", text_of(result, "protocol"));
    screen_printf(s, " over IPv%lld from ", (long long)value_get_int(result, "family", 0));
    print_end(s, value_get(result, "from"));
    screen_printf(s, " to ");
    print_end(s, value_get(result, "to"));
    screen_printf(s, "\n");
}

static void print_reason(struct screen *s, const struct value *step, const char *lead)
{
    const struct value *reason = value_get(step, "reason");
    struct buf title = BUF_INIT;

    thing_to_title(step, &title);
    screen_style(s, state_style(text_of(step, "state")) == STYLE_BAD ? STYLE_BAD : STYLE_WARN,
        "%s at %s", lead, buf_cstr(&title));
    if (reason)
        screen_printf(s, ": %s\n", reason_what(reason));
    else
        screen_printf(s, ": not checked: %s\n", text_of(step, "unchecked"));
    reason_print(s, reason, 2);
    buf_done(&title);
}

void trace_print(struct screen *s, const struct value *result)
{
    const struct value *steps = value_get(result, "steps");
    int64_t broken = value_get_int(result, "broken", -1);
    size_t n = value_is(steps, VALUE_LIST) ? steps->n : 0;

    print_header(s, result);
    steps_print(s, steps);
    if (broken >= 0 && (size_t)broken < n)
        print_reason(s, steps->v[broken],
            strcmp(text_of(result, "verdict"), "dropped") == 0 ? "the packet is dropped"
                                                               : "the result is not certain");
    else
        screen_printf(s, "the packet passes\n");
    for (size_t i = 0; i < n; i++) {
        const char *state = text_of(steps->v[i], "state");
        const char *unchecked = value_get_text(steps->v[i], "unchecked");
        if ((int64_t)i == broken)
            continue;
        if (value_get(steps->v[i], "reason"))
            print_reason(
                s, steps->v[i], strcmp(state, "dropped") == 0 ? "also dropped" : "a fault");
        else if (unchecked && strcmp(text_of(result, "verdict"), "dropped") != 0)
            screen_printf(s, "  not checked: %s\n", unchecked);
    }
}
