/* view_vale.c: fast switches, the traffic of their ports, and their MAC tables. */
#include <stdio.h>
#include <string.h>

#include "cli/human.h"
#include "cli/views/view.h"

/* --- cells --- */

/* "950 pps", "12.3 Mpps", "9.4 Gbit/s"; "n/a" without counters. */
static const char *rate_text(const struct value *of, const char *member, char ret[HUMAN_TEXT])
{
    bool bits = strstr(member, "bytes") != NULL;
    double n = (double)value_get_int(value_get(of, "rates"), member, -1) * (bits ? 8 : 1);

    return n < 0 ? "n/a" : rate_format(n, bits ? "bit/s" : "pps", ret);
}

static void cell_rate(struct table *t, const struct row *r, const char *member)
{
    const struct value *attached = value_get(r->live, "attached");
    bool empty = value_is(attached, VALUE_LIST) && attached->n == 0;

    table_add(t, STYLE_PLAIN, empty ? "" : rate_text(r->live, member, (char[HUMAN_TEXT]){0}));
}

static void cell_counter(struct table *t, const struct row *r, const char *member)
{
    int64_t n = value_get_int(value_get(r->live, "stats"), member, -1);
    char text[HUMAN_TEXT] = "n/a";

    if (n >= 0)
        (strstr(member, "bytes") ? bytes_format : count_format)((uint64_t)n, text);
    table_add(t, n > 0 && strstr(member, "dropped") ? STYLE_WARN : STYLE_PLAIN, text);
}

static void cell_length(struct table *t, const struct row *r, const char *member)
{
    const struct value *list = value_get(r->live, member);

    table_printf(t, STYLE_PLAIN, "%zu", value_is(list, VALUE_LIST) ? list->n : 0);
}

static void cell_seconds(struct table *t, const struct row *r, const char *member)
{
    int64_t s = value_get_int(r->thing, member, -1);
    char text[HUMAN_TEXT];

    table_add(t, STYLE_PLAIN, s >= 0 && s <= INT32_MAX ? age_format(s * 1000, text) : "");
}

/* --- list --- */

static void remark_totals(struct screen *s, const struct value *result)
{
    const struct value *totals = value_get(result, "totals");
    char packets[HUMAN_TEXT], bits[HUMAN_TEXT];

    screen_printf(s, "vales: %lld (%lld active)   guest ports: %lld (%lld TAP)",
        (long long)value_get_int(totals, "vales", 0), (long long)value_get_int(totals, "active", 0),
        (long long)value_get_int(totals, "ports", 0), (long long)value_get_int(totals, "taps", 0));
    if (value_get(totals, "rates"))
        screen_printf(s, "   received: %s, %s", rate_text(totals, "rx_packets", packets),
            rate_text(totals, "rx_bytes", bits));
    screen_printf(s, "\n");
    silent_print(s, result);
}

static const struct column vale_columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"VLAN", 0, cell_field, "vlan"},
    {"OVERLAY", COL_MAYBE, cell_field, "overlay"},
    {"PORTS", COL_RIGHT, cell_length, "ports"},
    {"LABEL", 0, cell_live, "label"},
    {"PACKETS", COL_RIGHT | COL_SPARE, cell_rate, "rx_packets"},
    {"RATE", COL_RIGHT | COL_SPARE, cell_rate, "rx_bytes"},
    {"CPU", COL_RIGHT | COL_MAYBE | COL_SPARE, cell_field, "cpu"},
    {"TAPS", COL_WIDE | COL_RIGHT, cell_live, "taps"},
    {"BACKEND", COL_WIDE, cell_field, "backend"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_vales = {.list = "objects",
    .columns = vale_columns,
    .per_node = true,
    .by_name = true,
    .remark = remark_totals,
    .is_polled = true};

/* --- stats --- */

static const struct column port_columns[] = {
    {"PORT", 0, cell_text, "vale_name"},
    {"NODE", COL_MAYBE, cell_text, "node"},
    {"TYPE", COL_SPARE, cell_text, "type"},
    {"OWNER", COL_WIDE, cell_text, "owner"},
    {"STATE", 0, cell_text, "connection"},
    {"RX", COL_RIGHT, cell_counter, "rx_packets"},
    {"TX", COL_RIGHT, cell_counter, "tx_packets"},
    {"RX-BYTES", COL_RIGHT | COL_WIDE, cell_counter, "rx_bytes"},
    {"TX-BYTES", COL_RIGHT | COL_WIDE, cell_counter, "tx_bytes"},
    {"RX-DROP", COL_RIGHT | COL_SPARE, cell_counter, "rx_dropped"},
    {"TX-DROP", COL_RIGHT | COL_SPARE, cell_counter, "tx_dropped"},
    {"RX-PPS", COL_RIGHT | COL_WIDE, cell_rate, "rx_packets"},
    {"TX-PPS", COL_RIGHT | COL_WIDE, cell_rate, "tx_packets"},
    {"RX-RATE", COL_RIGHT, cell_rate, "rx_bytes"},
    {"TX-RATE", COL_RIGHT, cell_rate, "tx_bytes"},
    {NULL},
};

void vale_ports_print(struct screen *s, const struct value *attached)
{
    rows_print(s, port_columns, attached, 2);
}

static void print_stats(struct screen *s, const struct value *result)
{
    rows_print(s, port_columns, value_get(result, "ports"), 0);
}

const struct view view_vale_stats = {
    .print = print_stats, .names = "ports", .remark = remark_totals, .is_polled = true};

/* --- macs --- */

static void print_macs(struct screen *s, const struct value *result)
{
    static const struct column columns[] = {
        {"MAC", 0, cell_text, "mac"},
        {"VALE", 0, cell_text, "vale"},
        {"NODE", 0, cell_text, "node"},
        {"PORT", 0, cell_text, "port"},
        {"AGE", COL_RIGHT, cell_seconds, "age_s"},
        {NULL},
    };

    rows_print(s, columns, value_get(result, "macs"), 0);
}

static void remark_macs(struct screen *s, const struct value *result)
{
    const struct value *macs = value_get(result, "macs");
    long long shown = value_is(macs, VALUE_LIST) ? (long long)macs->n : 0;
    long long total = (long long)value_get_int(result, "total", 0);

    if (shown == 0 && !value_get(result, "silent"))
        screen_printf(s, "no vale has learned an address\n");
    if (total > shown)
        screen_printf(s,
            "showing %lld of %lld addresses; name a vale or a node, or raise --limit\n", shown,
            total);
    silent_print(s, result);
}

const struct view view_vale_macs = {
    .print = print_macs, .names = "macs", .remark = remark_macs, .is_polled = true};
