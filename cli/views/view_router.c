/* view_router.c: see cli/views/view_router.h. */
#include "cli/views/view_router.h"

static const struct column targets[] = {
    {"LOAD BALANCER", 0, cell_text, "listener"},
    {"TARGET", COL_MAYBE, cell_text, "name"},
    {"ADDRESS", 0, cell_text, "address"},
    {"NODE", COL_MAYBE, cell_text, "node"},
    {"STATE", 0, cell_text, "state"},
    {"REASON", COL_MAYBE, cell_text, "reason"},
    {NULL},
};

static const struct column peers[] = {
    {"PEER", 0, cell_text, "name"},
    {"STATE", 0, cell_text, "state"},
    {"SUBNETS", COL_MAYBE, cell_words, "subnets"},
    {"ACCEPTED", COL_MAYBE, cell_words, "prefixes"},
    {"REASON", COL_MAYBE, cell_text, "reason"},
    {NULL},
};

static const struct column announced[] = {
    {"ANNOUNCED", 0, cell_text, "prefix"},
    {"VIA", 0, cell_text, "next_hop"},
    {"FRR READS IT FROM", 0, cell_text, "by"},
    {NULL},
};

static void print_table(struct screen *s, const struct column *columns, const struct value *rows)
{
    if (!value_is(rows, VALUE_LIST) || rows->n == 0)
        return;
    screen_printf(s, "\n");
    rows_print(s, columns, rows, 2);
}

void router_print(struct screen *s, const struct value *object)
{
    print_table(s, announced, value_get(object, "announced"));
    print_table(s, peers, value_get(object, "peers"));
    print_table(s, targets, value_get(object, "targets"));
}
