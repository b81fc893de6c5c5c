/* kind_route.c: columns and examples of static routes. */
#include "cli/kinds/kind.h"

/* A route that discards packets shows its type instead. */
static void cell_via(struct table *t, const struct row *r, const char *field)
{
    cell_field(t, r, value_get(value_get(r->thing, "spec"), field) ? field : "type");
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"TO", 0, cell_field, "to"},
    {"VIA", 0, cell_via, "via"},
    {"METRIC", COL_RIGHT | COL_SPARE, cell_field, "metric"},
    {"TABLE", COL_SPARE, cell_field, "table"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_routes = {.noun = "route",
    .nouns = "routes",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl route list\nkarctl route list --node n1 -o json"},
    {"show", .example = "karctl route show spine"},
    {"create",
        .about = "Several next hops give an ECMP route. A next hop is not used while its interface "
                 "has no link.",
        .example = "karctl route create lab --to 10.20.0.0/16 --via 10.0.1.254\n"
                   "karctl route create spine --to 10.20.0.0/16 --via 10.0.1.1,10.0.2.1 "
                   "--metric 100\n"
                   "karctl route create spine6 --to fd20::/32 --via fe80::1%eth1\n"
                   "karctl route create unused --to 10.30.0.0/16 --type blackhole"},
    {"set", .example = "karctl route set spine --metric 200\nkarctl route set spine --unset table"},
    {"edit", .example = "karctl route edit spine"},
    {"rename", .about = "The kernel route is not changed.",
        .example = "karctl route rename spine fabric"},
    {"delete", .example = "karctl route delete spine"},
    {NULL},
};

const struct kind_cli cli_of_route = {
    .help = "static routes, with one or more next hops",
    .one = "a route",
    .many = "routes",
    .list = &view_routes,
    .commands = commands,
};
