/* kind_vlan.c: columns and examples of VLANs. */
#include "cli/kinds/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"PARENT", COL_SPARE, cell_field, "parent"},
    {"TAG", COL_RIGHT, cell_field, "tag"},
    {"PORTS", COL_RIGHT | COL_MAYBE | COL_SPARE, cell_live, "guest_ports"},
    {"ADDRESS", 0, cell_field, "address"},
    {"GATEWAY", COL_WIDE, cell_field, "gateway"},
    {"MTU", COL_RIGHT | COL_SPARE, cell_live_or_field, "mtu"},
    {"PROTOCOL", COL_WIDE, cell_field, "protocol"},
    {"MAC", COL_WIDE, cell_live, "mac"},
    {"SWITCH", COL_WIDE, cell_live, "master"},
    {"RX", COL_WIDE | COL_RIGHT, cell_bytes, "rx_bytes"},
    {"TX", COL_WIDE | COL_RIGHT, cell_bytes, "tx_bytes"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_vlans = {.noun = "vlan",
    .nouns = "vlans",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl vlan list\nkarctl vlan list --node n1 -o json"},
    {"show", .example = "karctl vlan show storage"},
    {"create",
        .example = "karctl vlan create storage --parent eth1 --tag 110 --address 10.0.110.1/24\n"
                   "karctl vlan create storage --node n1,n2 --parent eth1 --tag 110 "
                   "--address n1=10.0.110.1/24 --address n2=10.0.110.2/24"},
    {"set",
        .example = "karctl vlan set storage --mtu 9000\nkarctl vlan set storage --unset gateway"},
    {"edit", .example = "karctl vlan edit storage"},
    {"rename", .example = "karctl vlan rename storage san"},
    {"delete", .about = "Warns about the switches, overlays and VMs that would lose their uplink.",
        .example = "karctl vlan delete storage"},
    {NULL},
};

const struct kind_cli cli_of_vlan = {
    .help = "VLAN interfaces (802.1Q and 802.1ad)",
    .one = "a VLAN interface",
    .many = "VLAN interfaces",
    .list = &view_vlans,
    .commands = commands,
};
