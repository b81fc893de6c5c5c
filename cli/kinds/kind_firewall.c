/* kind_firewall.c: columns and examples of firewalls. */
#include <string.h>

#include "cli/kinds/kind.h"
#include "intent/kinds/firewall.h"

enum { RULES_WIDTH = 40 }; /* further rules are only counted */

static void cell_rules(struct table *t, const struct row *r, const char *field)
{
    enum firewall_direction d = strcmp(field, "in") == 0 ? FIREWALL_IN : FIREWALL_OUT;
    const struct object firewall = {.spec = value_get(r->thing, "spec")};
    struct firewall_rule rule;
    struct buf b = BUF_INIT;
    size_t more = 0;

    for (size_t i = 0; firewall_each_rule(&firewall, d, &i, &rule);) {
        size_t before = b.n;
        buf_add_str(&b, before ? "; " : "");
        firewall_rule_text(&rule, d, &b);
        if (before && (more || b.n > RULES_WIDTH)) {
            b.n = before;
            more++;
        }
    }
    if (more)
        buf_printf(&b, "; %zu more", more);
    table_add(t, STYLE_PLAIN, b.n ? buf_cstr(&b) : d == FIREWALL_IN ? "nothing" : "all");
    buf_done(&b);
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"PROJECT", COL_OPERATOR | COL_MAYBE, cell_field, "project"},
    {"IN", 0, cell_rules, "in"},
    {"OUT", 0, cell_rules, "out"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_summary_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_summary_reason, NULL},
    {NULL},
};

static const struct view view_firewalls = {.noun = "firewall",
    .nouns = "firewalls",
    .list = "objects",
    .columns = columns,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl firewall list\nkarctl firewall list -o json"},
    {"show", .example = "karctl firewall show https"},
    {"create",
        .about = "Each --in or --out is one rule. Replies to allowed connections always pass. To "
                 "apply the firewall: karctl port set vm1 --firewall https",
        .example =
            "karctl firewall create https --in tcp=80,443 --in tcp=22,icmp,from=192.0.2.0/24\n"
            "karctl firewall create db --in tcp=5432,from=https --out to=none\n"
            "karctl firewall create vpn --in udp=500,4500,protocol=esp --in protocol=vrrp\n"
            "karctl firewall create internet --out to=0.0.0.0/0,except=10.0.0.0/8"},
    {"set",
        .about = "--in and --out replace all rules of that direction. To keep the others, use "
                 "add-rule.",
        .example = "karctl firewall set https --in tcp=443 --in udp=443"},
    {"add-rule", .help = "add rules to a firewall", ENTRIES_COMMAND("add", O_BIT(O_COMMENT)),
        .example = "karctl firewall add-rule https --in tcp=8080-8090,from=10.0.0.0/8\n"
                   "karctl firewall add-rule https --in tcp=22,from=192.0.2.7 --comment backup"},
    {"remove-rule", .help = "remove rules from a firewall",
        ENTRIES_COMMAND("remove", O_BIT(O_IF_PRESENT)),
        .about = "Connections that no rule allows any more end. The last outbound rule cannot be "
                 "removed this "
                 "way, because everything could then go out.",
        .example = "karctl firewall remove-rule https --in tcp=8080-8090,from=10.0.0.0/8"},
    {"edit", .example = "karctl firewall edit https"},
    {"rename", .example = "karctl firewall rename https frontend"},
    {"delete", .example = "karctl firewall delete https"},
    {NULL},
};

const struct kind_cli cli_of_firewall = {
    .help = "stateful firewalls for ports and overlays",
    .one = "a firewall",
    .many = "firewalls",
    .list = &view_firewalls,
    .commands = commands,
};
