/* kind_firewall.c: columns and examples of firewalls. */
#include "cli/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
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
            "karctl firewall create db --in tcp=5432,from=https --out to=none"},
    {"set", .about = "--in and --out replace all rules of that direction.",
        .example = "karctl firewall set https --in tcp=443 --in udp=443"},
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
