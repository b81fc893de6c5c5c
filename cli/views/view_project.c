/* view_project.c: see view_project.h. */
#include "cli/views/view_project.h"

#include "base/err.h"
#include "cli/hint.h"
#include "cli/views/view_change.h"

/* --- quotas ----------------------------------------------------------------------------------- */

/* "full", "exceeded", or NULL. */
static const char *usage_note(const struct value *usage)
{
    int64_t used = value_get_int(usage, "used", 0), limit = value_get_int(usage, "limit", 0);
    return used > limit ? "exceeded" : used == limit && used > 0 ? "full" : NULL;
}

void cell_usage(struct table *t, const struct row *r, const char *quota)
{
    const struct value *usage = value_get(value_get(r->thing, "usage"), quota);

    table_printf(t, usage_note(usage) ? STYLE_WARN : STYLE_PLAIN, "%lld/%lld",
        (long long)value_get_int(usage, "used", 0), (long long)value_get_int(usage, "limit", 0));
}

static void print_usage(struct screen *s, const struct value *usage)
{
    struct table t = TABLE_INIT;

    if (!value_is(usage, VALUE_MAP))
        return;
    table_add_column(&t, "QUOTA", false, false);
    table_add_column(&t, "USED", true, false);
    table_add_column(&t, "LIMIT", true, false);
    table_add_column(&t, "STATE", false, true);
    for (size_t i = 0; i < usage->n; i++) {
        table_add(&t, STYLE_PLAIN, usage->keys[i]);
        table_printf(&t, STYLE_PLAIN, "%lld", (long long)value_get_int(usage->v[i], "used", 0));
        table_printf(&t, STYLE_PLAIN, "%lld", (long long)value_get_int(usage->v[i], "limit", 0));
        table_add(&t, STYLE_WARN, usage_note(usage->v[i]));
    }
    screen_printf(s, "\n");
    table_print(&t, s, true, 2);
    table_done(&t);
}

/* --- members ---------------------------------------------------------------------------------- */

static void cell_address(struct table *t, const struct row *r, const char *arg)
{
    const char *guest = value_get_text(value_get(r->thing, "guest"), "ipv4");

    if (guest)
        table_add(t, STYLE_PLAIN, guest);
    else if (r->kind && schema_field(r->kind->fields, "subnet"))
        cell_subnet(t, r, arg);
    else
        cell_field(t, r, "address");
}

static const struct column member_columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"KIND", 0, cell_text, "kind"},
    {"INTERFACE", COL_MAYBE | COL_SPARE, cell_text, "interface"},
    {"ADDRESS", COL_MAYBE, cell_address, NULL},
    {"RX", COL_OPERATOR | COL_SPARE | COL_RIGHT, cell_bytes, "rx_bytes"},
    {"TX", COL_OPERATOR | COL_SPARE | COL_RIGHT, cell_bytes, "tx_bytes"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"GUEST", COL_MAYBE, cell_guest, NULL},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_project_members = {.noun = "member",
    .nouns = "members",
    .list = "objects",
    .columns = member_columns,
    .per_node = true,
    .by_name = true};

void project_print(struct screen *s, const struct value *project)
{
    static const struct column columns[] = {{"MEMBER", 0, cell_text, "name"},
        {"KIND", 0, cell_text, "kind"}, {"NODES", 0, cell_node, NULL},
        {"ADDRESS", COL_MAYBE, cell_address, NULL}, {"STATUS", 0, cell_summary_state, NULL},
        {NULL}};
    enum { SHOWN_MAX = 30 };
    const struct value *members = value_get(project, "members");

    print_usage(s, value_get(project, "usage"));
    if (!value_is(members, VALUE_LIST) || members->n == 0)
        return;
    struct value *shown = value_list();
    for (size_t i = 0; i < members->n && i < SHOWN_MAX; i++)
        value_add(shown, value_clone(members->v[i]));
    screen_printf(s, "\n");
    rows_print(s, columns, shown, 2);
    if (members->n > shown->n)
        hint_print(s, what("  and %zu more: karctl project members %s\n", members->n - shown->n,
                          value_get_text(project, "name")));
    value_free(shown);
}

/* --- status ----------------------------------------------------------------------------------- */

static void print_status(struct screen *s, const struct value *result)
{
    const struct value *not_active = value_get(result, "not_active");

    screen_printf(s, "project ");
    screen_style(s, STYLE_STRONG, "%s", value_get_text(result, "project"));
    screen_printf(s, ": ");
    status_headline_print(s, result);
    screen_printf(s, "objects: ");
    state_counts_print(s, value_get(result, "objects"), "none");
    screen_printf(s, "\n");
    print_usage(s, value_get(result, "usage"));
    if (value_is(not_active, VALUE_LIST) && not_active->n > 0)
        screen_printf(s, "\nnot active:\n");
    unfinished_print(s, not_active, NULL);
}

static int exit_of_status(const struct value *result)
{
    return view_status.exit(result);
}

const struct view view_project_status = {.print = print_status, .exit = exit_of_status};
