/* kind_bond.c: columns and examples of bonds. */
#include "cli/kinds/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"MEMBERS", 0, cell_field, "members"},
    {"MODE", COL_SPARE, cell_field, "mode"},
    {"ADDRESS", COL_MAYBE, cell_field, "address"},
    {"GATEWAY", COL_WIDE, cell_field, "gateway"},
    {"MTU", COL_RIGHT | COL_SPARE, cell_live_or_field, "mtu"},
    {"MAC", COL_WIDE, cell_live, "mac"},
    {"SWITCH", COL_WIDE, cell_live, "master"},
    {"RX", COL_WIDE | COL_RIGHT, cell_bytes, "rx_bytes"},
    {"TX", COL_WIDE | COL_RIGHT, cell_bytes, "tx_bytes"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_bonds = {.noun = "bond",
    .nouns = "bonds",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl bond list\nkarctl bond list --node n1 -o wide"},
    {"show", .example = "karctl bond show up0"},
    {"create",
        .about = "The host's addresses and routes on a member move to the bond, and move back when "
                 "the bond is deleted.",
        .example = "karctl bond create up0 --node n1 --members eth1,eth2\n"
                   "karctl bond create up0 --node n1,n2 --members eth1,eth2 --mode 802.3ad "
                   "--hash-policy layer3+4 --lacp-rate fast"},
    {"set", .example = "karctl bond set up0 --members eth1,eth2,eth3\n"
                       "karctl bond set up0 --mode active-backup"},
    {"edit", .example = "karctl bond edit up0"},
    {"rename", .example = "karctl bond rename up0 trunk0"},
    {"delete", .about = "The members' original settings are restored.",
        .example = "karctl bond delete up0"},
    {NULL},
};

const struct kind_cli cli_of_bond = {
    .help = "bonds (link aggregation and failover)",
    .one = "a bond",
    .many = "bonds",
    .list = &view_bonds,
    .commands = commands,
};
