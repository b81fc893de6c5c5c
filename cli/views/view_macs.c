/* view_macs.c: the MAC tables of switches, by themselves and within `show`. */
#include <stdio.h>
#include <string.h>

#include "cli/human.h"
#include "cli/views/view.h"

/* Behind what it is: a guest's port, the network on the uplink, or another node. */
static void cell_behind(struct table *t, const struct row *r, const char *arg)
{
    const char *from = value_get_text(r->thing, "from"), *port = value_get_text(r->thing, "port");
    const char *behind = value_get_text(r->thing, "behind");

    (void)arg;
    if (!behind)
        behind = value_get_text(r->thing, "end");
    if (from && strcmp(from, "tunnel") == 0)
        table_printf(t, STYLE_PLAIN, "tunnel %s", behind ? behind : port ? port : "?");
    else if (from && strcmp(from, "uplink") == 0)
        table_printf(t, STYLE_PLAIN, "uplink %s", port ? port : "?");
    else
        table_add(t, STYLE_PLAIN, port);
}

/* A guest, or a node whose own interface it is. */
static void cell_who(struct table *t, const struct row *r, const char *arg)
{
    const char *guest = value_get_text(r->thing, "guest");
    const char *host = value_get_text(r->thing, "host");

    (void)arg;
    if (guest || !host)
        table_add(t, STYLE_PLAIN, guest);
    else
        table_printf(t, STYLE_DIM, "node %s", host);
}

/* The first address, and the number of the others. */
static void cell_ips(struct table *t, const struct row *r, const char *arg)
{
    const struct value *ips = value_get(r->thing, "ips");
    bool any = value_is(ips, VALUE_LIST) && ips->n > 0 && value_is(ips->v[0], VALUE_TEXT);

    (void)arg;
    if (any && ips->n > 1)
        table_printf(t, STYLE_PLAIN, "%s +%zu", ips->v[0]->s, ips->n - 1);
    else
        table_add(t, STYLE_PLAIN, any ? ips->v[0]->s : NULL);
}

static void cell_idle(struct table *t, const struct row *r, const char *arg)
{
    const struct value *idle = value_get(r->thing, "idle_s");
    char text[HUMAN_TEXT];

    (void)arg;
    table_add(t, STYLE_PLAIN, value_is(idle, VALUE_INT) ? age_format(idle->i * 1000, text) : "");
}

static const struct column all_columns[] = {
    {"MAC", 0, cell_text, "mac"},
    {"SWITCH", 0, cell_text, "switch"},
    {"VLAN", COL_RIGHT | COL_MAYBE, cell_words, "vlan"},
    {"NODE", 0, cell_text, "node"},
    {"PORT", 0, cell_behind, NULL},
    {"OWNER", COL_MAYBE, cell_who, NULL},
    {"IP", COL_MAYBE | COL_SPARE, cell_ips, NULL},
    {"AGE", COL_RIGHT | COL_SPARE, cell_idle, NULL},
    {"INTERFACE", COL_WIDE, cell_text, "port"},
    {"ENDPOINT", COL_WIDE, cell_text, "end"},
    {NULL},
};

static const struct column columns_of_one[] = {
    {"MAC", 0, cell_text, "mac"},
    {"VLAN", COL_RIGHT | COL_MAYBE, cell_words, "vlan"},
    {"PORT", 0, cell_behind, NULL},
    {"OWNER", COL_MAYBE, cell_who, NULL},
    {"IP", COL_MAYBE | COL_SPARE, cell_ips, NULL},
    {"AGE", COL_RIGHT, cell_idle, NULL},
    {NULL},
};

void rows_print(
    struct screen *s, const struct column *columns, const struct value *rows, unsigned indent)
{
    const struct view view = {.columns = columns};
    struct table t;

    view_to_table(&view, s, rows, &t);
    if (!s->wide)
        table_fit(&t, s);
    if (table_rows(&t) > 0)
        table_print(&t, s, true, indent);
    table_done(&t);
}

void macs_print(struct screen *s, const struct value *macs, const char *of_switch, const char *node)
{
    enum { SHOWN_MAX = 20 };
    struct value *shown = value_list();

    for (size_t i = 0; value_is(macs, VALUE_LIST) && i < macs->n && i < SHOWN_MAX; i++)
        value_add(shown, value_clone(macs->v[i]));
    rows_print(s, columns_of_one, shown, 2);
    if (value_is(macs, VALUE_LIST) && macs->n > shown->n)
        screen_printf(s, "  and more: karctl switch macs %s --node %s\n", of_switch, node);
    value_free(shown);
}

static void print_macs(struct screen *s, const struct value *result)
{
    rows_print(s, all_columns, value_get(result, "macs"), 0);
}

void silent_print(struct screen *s, const struct value *result)
{
    const struct value *silent = value_get(result, "silent");

    for (size_t i = 0; value_is(silent, VALUE_LIST) && i < silent->n; i++) {
        const struct value *reason = value_get(silent->v[i], "reason");
        const char *node = value_get_text(silent->v[i], "node");
        screen_style(s, STYLE_WARN, "no data from %s", node ? node : "?");
        screen_printf(s, ": %s\n", reason_what(reason));
    }
}

static void remark_macs(struct screen *s, const struct value *result)
{
    const struct value *macs = value_get(result, "macs");
    long long shown = value_is(macs, VALUE_LIST) ? (long long)macs->n : 0;
    long long total = (long long)value_get_int(result, "total", 0);

    if (shown == 0)
        screen_printf(s, "no switch has learned an address%s\n",
            value_get(result, "silent") ? " on the nodes that responded" : "");
    if (total > shown)
        screen_printf(s,
            "showing %lld of %lld addresses; name a switch, use --node, or raise --limit\nto find "
            "one address: karctl why MAC\n",
            shown, total);
    silent_print(s, result);
}

const struct view view_macs = {
    .print = print_macs, .names = "macs", .remark = remark_macs, .is_polled = true};
