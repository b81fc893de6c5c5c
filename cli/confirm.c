/* confirm.c: see confirm.h. */
#include "cli/confirm.h"

#include <string.h>

#include "cli/human.h"
#include "cli/views/view_change.h"

void build_confirm(const struct invocation *in, struct request *r)
{
    if (given(in, O_PROLONG) && given(in, O_PUT_BACK))
        err_set(errs_add(&r->errs), ERR_USAGE, "--extend and --rollback cannot be combined",
            "a change is either given more time or rolled back", fix("omit one of them"));
    value_set_text(r->params, "change", argument(in, 0));
    value_set_text(r->params, "message", given_text(in, O_MESSAGE));
    if (given(in, O_PUT_BACK))
        value_set_text(r->params, "action", "put-back");
    if (given(in, O_PROLONG)) {
        value_set_text(r->params, "action", "prolong");
        value_set_int(r->params, "for_s", (given_number(in, O_PROLONG, 0) + 999) / 1000);
    }
    if (given(in, O_FORCE))
        value_set_bool(r->params, "force", true);
}

void build_rollback(const struct invocation *in, struct request *r)
{
    build_confirm(in, r);
    value_set_text(r->params, "action", "put-back");
}

static const char *text_of(const struct value *v, const char *key)
{
    const char *text = value_get_text(v, key);

    return text ? text : "?";
}

static bool state_is(const struct value *v, const char *state)
{
    return strcmp(text_of(v, "state"), state) == 0;
}

const char *confirm_phrase(const struct value *confirm, struct err_text *ret)
{
    char left[HUMAN_TEXT];

    if (!confirm)
        return "";
    if (state_is(confirm, "waiting") && value_get_int(confirm, "left_ms", 0) <= 0)
        return "was not confirmed in time, and its rollback is pending";
    if (state_is(confirm, "waiting"))
        return err_text_format(ret, "will be rolled back in %s unless it is confirmed",
            age_format(value_get_int(confirm, "left_ms", 0), left));
    if (value_get_bool(confirm, "expired", false))
        return err_text_format(
            ret, "was rolled back by %s: not confirmed in time", text_of(confirm, "on"));
    return err_text_format(ret, "was %s by %s on %s",
        state_is(confirm, "confirmed") ? "confirmed" : "rolled back", text_of(confirm, "by"),
        text_of(confirm, "on"));
}

void confirm_print(struct screen *s, const struct value *confirm)
{
    bool waits = state_is(confirm, "waiting");
    struct err_text text;
    char id[16];

    if (!confirm)
        return;
    screen_style(s, waits ? STYLE_WARN : STYLE_PLAIN, "change %s %s\n",
        id_short(value_get_text(confirm, "change"), id), confirm_phrase(confirm, &text));
    if (value_get(confirm, "reason")) {
        screen_printf(s, "  %s\n", text_of(value_get(confirm, "reason"), "what"));
        reason_print(s, value_get(confirm, "reason"), 4);
    } else if (waits && value_get_int(confirm, "left_ms", 0) > 0) {
        screen_printf(s,
            "  to confirm: karctl confirm %s\n  for more time: karctl confirm %s --extend 1m\n"
            "  to roll back: karctl rollback %s\n",
            id, id, id);
    }
}

void confirms_print(struct screen *s, const struct value *status)
{
    const struct value *all = value_get(status, "confirms");

    if (!value_is(all, VALUE_LIST))
        confirm_print(s, value_get(status, "confirm"));
    for (size_t i = 0; value_is(all, VALUE_LIST) && i < all->n; i++)
        confirm_print(s, all->v[i]);
}

static bool same_node(const struct value *risks, size_t i, size_t k)
{
    return k < risks->n && strcmp(text_of(risks->v[i], "node"), text_of(risks->v[k], "node")) == 0;
}

/* One line for each node. The verb that its risks share is printed once. */
void risks_print(struct screen *s, const struct value *risks)
{
    for (size_t i = 0, first = 0; value_is(risks, VALUE_LIST) && i < risks->n; i++) {
        const char *text = text_of(risks->v[i], "text");
        size_t verb = strcspn(text, " ") + 1;
        bool last = !same_node(risks, i, i + 1);
        if (i == first) {
            screen_style(s, STYLE_WARN, "risk:");
            screen_printf(s, " on %s it %s", text_of(risks->v[i], "node"), text);
        } else {
            bool shared = text[verb - 1] &&
                          strncmp(text, text_of(risks->v[first], "text"), verb) == 0;
            screen_printf(s, "%s %s", last ? " and" : ",", shared ? text + verb : text);
        }
        if (last) {
            screen_printf(s, "\n");
            first = i + 1;
        }
    }
}

const char *unplugged_phrase(const struct value *guest, struct err_text *ret)
{
    const char *name = value_get_text(guest, "name");

    return err_text_format(ret, "%s port %s of %s running guest%s%s on %s",
        strcmp(text_of(guest, "action"), "delete") == 0 ? "deletes" : "moves",
        text_of(guest, "port"), name ? "the" : "a", name ? " " : "", name ? name : "",
        text_of(guest, "node"));
}

void unplugged_print(struct screen *s, const struct value *guests)
{
    struct err_text text;

    for (size_t i = 0; value_is(guests, VALUE_LIST) && i < guests->n; i++) {
        screen_style(s, STYLE_WARN, "warning:");
        screen_printf(s, " this %s\n", unplugged_phrase(guests->v[i], &text));
    }
}

static void print_confirm(struct screen *s, const struct value *result)
{
    const struct value *nodes = value_get(result, "nodes");

    confirm_print(s, value_get(result, "confirm"));
    documents_print(s, value_get(result, "docs"));
    warnings_print(s, value_get(result, "warnings"));
    for (size_t i = 0; value_is(nodes, VALUE_LIST) && i < nodes->n; i++)
        if (!state_is(nodes->v[i], "active"))
            node_result_print(s, nodes->v[i], 0, NULL);
}

static int exit_of_confirm(const struct value *result)
{
    return view_apply.exit(result);
}

const struct view view_confirm = {.print = print_confirm, .exit = exit_of_confirm};
