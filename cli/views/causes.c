/* causes.c: see cli/views/causes.h. */
#include "cli/views/causes.h"

#include <string.h>

#include "cli/human.h"
#include "cli/views/view.h"

enum { NODES_SHOWN = 6, VICTIMS_SHOWN = 8 };

/* "overlay red on n1, n2", "node n3". */
static void print_title(struct screen *s, const struct value *v)
{
    const struct value *nodes = value_get(v, "nodes");
    const char *kind = value_get_text(v, "kind"), *name = value_get_text(v, "name");
    size_t n = value_is(nodes, VALUE_LIST) ? nodes->n : 0;

    if (n > 0 && kind && strcmp(kind, "node") == 0)
        screen_printf(s, "node%s", n > 1 ? "s" : "");
    else
        screen_printf(s, "%s %s%s", kind ? kind : "object", name ? name : "?", n ? " on" : "");
    for (size_t i = 0; i < n && i < NODES_SHOWN; i++)
        screen_printf(
            s, "%s %s", i ? "," : "", value_is(nodes->v[i], VALUE_TEXT) ? nodes->v[i]->s : "?");
    if (n > NODES_SHOWN)
        screen_printf(s, " and %zu more", n - NODES_SHOWN);
}

void cause_print(struct screen *s, const struct value *cause, unsigned indent)
{
    const struct value *reason = value_get(cause, "reason");
    const char *state = value_get_text(cause, "state");
    char age[HUMAN_TEXT];

    print_title(s, cause);
    screen_printf(s, ": ");
    screen_style(s, state_style(state), "%s", state ? state : "unknown");
    if (*age_of(s, value_get_text(cause, "since"), age))
        screen_printf(s, " for %s", age);
    screen_printf(s, "%s%s\n", *reason_what(reason) ? ": " : "", reason_what(reason));
    reason_print(s, reason, indent);
}

static void print_victims(struct screen *s, const struct value *cause)
{
    const struct value *victims = value_get(cause, "victims");
    size_t n = value_is(victims, VALUE_LIST) ? victims->n : 0;
    int64_t more = value_get_int(cause, "victims_more", 0);

    for (size_t i = 0; i < n && i < VICTIMS_SHOWN; i++) {
        const char *state = value_get_text(victims->v[i], "state");
        const char *text = value_get_text(victims->v[i], "what");
        screen_printf(s, "    %s ", i ? "        " : "affects:");
        print_title(s, victims->v[i]);
        screen_style(s, STYLE_DIM, ": %s%s%s", state ? state : "unknown", text ? ": " : "",
            text ? text : "");
        screen_printf(s, "\n");
    }
    more += n > VICTIMS_SHOWN ? (int64_t)(n - VICTIMS_SHOWN) : 0;
    if (more > 0)
        screen_printf(s, "             and %lld more: karctl status -o json\n", (long long)more);
}

void causes_print(struct screen *s, const struct value *status)
{
    const struct value *causes = value_get(status, "causes");
    int64_t more = value_get_int(status, "causes_more", 0);

    for (size_t i = 0; value_is(causes, VALUE_LIST) && i < causes->n; i++) {
        screen_printf(s, "\n%s ", state_mark(s, value_get_text(causes->v[i], "state")));
        cause_print(s, causes->v[i], 4);
        print_victims(s, causes->v[i]);
    }
    if (more > 0)
        screen_printf(s, "\nand %lld more causes: karctl status -o json\n", (long long)more);
    more = value_get_int(status, "not_active_more", 0);
    if (more > 0)
        screen_printf(s,
            "\n%lld objects that are not active are only counted here; `karctl KIND list` shows "
            "them\n",
            (long long)more);
}
