/* view_cluster.c: members as such: tokens, joining, leaving, renaming, removing. */
#include <string.h>

#include "base/err.h"
#include "cli/human.h"
#include "cli/views/view_change.h"

/* --- tokens ---------------------------------------------------------------------------------- */

/* Alone, for: karctl join "$(karctl token create)" */
static void print_token(struct screen *s, const struct value *result)
{
    const char *token = value_get_text(result, "token");

    screen_printf(s, "%s\n", token ? token : "?");
}

static void remark_token(struct screen *s, const struct value *result)
{
    const char *until = value_get_text(result, "expires");
    long long uses = value_get_int(result, "uses", 1);

    screen_printf(s, "%s, valid until %s\non the new node: karctl join TOKEN\n",
        uses > 1 ? what("%lld uses", uses) : "single-use", until ? until : "?");
    warnings_print(s, value_get(result, "warnings"));
}

const struct view view_token = {.print = print_token, .remark = remark_token};

/* An older kard reports only `used_by`. */
static void cell_uses(struct table *t, const struct row *r, const char *member)
{
    const struct value *joined = value_get(r->thing, "joined");
    size_t used = value_is(joined, VALUE_LIST) ? joined->n : value_get(r->thing, "used_by") != NULL;

    table_add(
        t, STYLE_PLAIN, what("%zu/%lld", used, (long long)value_get_int(r->thing, member, 1)));
}

static void cell_joined(struct table *t, const struct row *r, const char *member)
{
    cell_words(t, r, value_get(r->thing, member) ? member : "used_by");
}

static const struct column token_columns[] = {
    {"ID", 0, cell_text, "id"},
    {"STATE", 0, cell_text, "state"},
    {"CREATED", COL_RIGHT, cell_age, "created"},
    {"EXPIRES", 0, cell_text, "expires"},
    {"USES", COL_RIGHT, cell_uses, "uses"},
    {"LABELS", COL_MAYBE, cell_words, "labels"},
    {"USED BY", 0, cell_joined, "joined"},
    {"NODE", COL_WIDE, cell_text, "node"},
    {NULL},
};

const struct view view_tokens = {.noun = "token",
    .nouns = "tokens",
    .list = "tokens",
    .columns = token_columns,
    .is_polled = true};

static void print_revoked(struct screen *s, const struct value *result)
{
    const char *id = value_get_text(result, "id");
    screen_printf(s, "token %s revoked\n", id ? id : "?");
}

const struct view view_revoked = {.print = print_revoked};

/* --- in and out ------------------------------------------------------------------------------ */

static const char *name_in(const struct value *result, const char *member)
{
    const char *name = value_get_text(value_get(result, member), "name");
    return name ? name : "?";
}

static int exit_of_found(const struct value *result)
{
    const struct value *unreachable = value_get(result, "unreachable");
    return value_is(unreachable, VALUE_LIST) && unreachable->n ? EXIT_DIFFERS : EXIT_DONE;
}

static void print_found(struct screen *s, const struct value *result)
{
    const struct value *found = value_get(result, "found");

    for (size_t i = 0; value_is(found, VALUE_LIST) && i < found->n; i++) {
        const char *name = value_get_text(found->v[i], "name");
        const char *at = value_get_text(found->v[i], "at");
        screen_printf(s, "found %s at %s\n", name ? name : "?", at ? at : "?");
    }
    if (exit_of_found(result) == EXIT_DONE)
        screen_printf(s, "all nodes are reachable\n");
}

static void remark_found(struct screen *s, const struct value *result)
{
    warnings_print(s, value_get(result, "warnings"));
}

const struct view view_found = {
    .names = "found", .print = print_found, .remark = remark_found, .exit = exit_of_found};

void catching_up_print(struct screen *s, const struct value *of)
{
    const struct value *v = value_get(of, "catching_up");
    const char *unit = value_get_text(v, "unit");
    long long done = value_get_int(v, "done", 0), total = value_get_int(v, "total", 0);

    if (unit && total == 0)
        screen_style(s, STYLE_WARN, "catching up: waiting for another node\n");
    else if (unit)
        screen_style(s, STYLE_WARN, "catching up: %lld of %lld %s, %lld objects so far\n", done,
            total, unit, (long long)value_get_int(v, "objects", 0));
}

static void print_joined(struct screen *s, const struct value *result)
{
    char took[HUMAN_TEXT];
    int64_t members = value_get_int(result, "members", 0);

    if (!value_get_bool(result, "caught_up", false)) {
        screen_style(s, STYLE_WARN, "this node was admitted as %s, ", name_in(result, "node"));
        screen_printf(s, "but is still catching up with the cluster: karctl status\n");
        return;
    }
    if (value_get(result, "found")) {
        screen_printf(s, "this node is already %s of cluster %s\n", name_in(result, "node"),
            name_in(result, "cluster"));
        print_found(s, result);
        return;
    }
    if (value_get_bool(result, "already_member", false)) {
        screen_printf(s, "nothing to change: this node is already %s of cluster %s\n",
            name_in(result, "node"), name_in(result, "cluster"));
        return;
    }
    screen_printf(s, "this node is %s of cluster %s, %lld node%s, in %s\n", name_in(result, "node"),
        name_in(result, "cluster"), (long long)members, members == 1 ? "" : "s",
        elapsed_format(value_get_int(result, "elapsed_ms", 0), took));
    kept_print(s, result);
    not_active_print(s, value_get(result, "rolled_back"));
    if (value_get_bool(result, "timed_out", false))
        screen_printf(s, "its configuration is still being applied: karctl status\n");
}

static int exit_of_joined(const struct value *result)
{
    const struct value *rolled_back = value_get(result, "rolled_back");

    if (value_is(rolled_back, VALUE_LIST) && rolled_back->n > 0)
        return EXIT_DIFFERS;
    if (value_get_bool(result, "timed_out", false))
        return EXIT_TIMEOUT;
    return value_get_bool(result, "caught_up", false) ? EXIT_DONE : EXIT_TIMEOUT;
}

const struct view view_joined = {.print = print_joined,
    .remark = remark_found,
    .event = catching_up_print,
    .exit = exit_of_joined};

static void print_left(struct screen *s, const struct value *result)
{
    const char *name = value_get_text(result, "left");
    screen_printf(
        s, "%s has left its cluster; the host's network is unchanged\n", name ? name : "this node");
    if (value_get_bool(result, "not_handed_over", false))
        screen_style(s, STYLE_WARN,
            "it was a voting node, and no other node has taken over: see karctl status on the "
            "others\n");
    else if (value_get_bool(result, "not_announced", false))
        screen_style(s, STYLE_WARN,
            "no other node has acknowledged this; if they still list the node: karctl node remove "
            "%s\n",
            name ? name : "NAME");
    kept_print(s, result);
}

const struct view view_left = {.print = print_left};

static const struct value *first_of(const struct value *v, const char *key)
{
    const struct value *list = value_get(v, key);
    return value_is(list, VALUE_LIST) && list->n ? list->v[0] : NULL;
}

/* The change that renames or removes, as kard answers every change that is not waited for. */
static void print_member_changed(struct screen *s, const struct value *result)
{
    char id[16];
    const char *change = value_get_text(result, "change");
    if (change)
        screen_printf(
            s, "change %s accepted; karctl node list shows the nodes\n", id_short(change, id));
    else
        screen_printf(s, "nothing to change\n");
    const struct value *object = first_of(first_of(result, "nodes"), "objects");
    const char *state = value_get_text(object, "state");
    if (state && strcmp(state, "pending") == 0) {
        screen_style(s, STYLE_WARN, "the change is pending\n");
        reason_print(s, value_get(object, "reason"), 4);
    }
}

const struct view view_member_changed = {.print = print_member_changed};
