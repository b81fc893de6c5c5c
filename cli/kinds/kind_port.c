/* kind_port.c: columns and examples of ports. */
#include "cli/commands/cmd_move.h"
#include "cli/kinds/kind.h"

static void cell_switch(struct table *t, const struct row *r, const char *arg)
{
    (void)arg;
    cell_field(t, r, value_get(value_get(r->thing, "spec"), "vale") ? "vale" : "switch");
}

static void cell_address(struct table *t, const struct row *r, const char *member)
{
    table_add(t, STYLE_PLAIN, value_get_text(value_get(r->thing, "guest"), member));
}

static void cell_guest_mac(struct table *t, const struct row *r, const char *arg)
{
    (void)arg;
    if (value_get(value_get(r->thing, "guest"), "mac"))
        cell_address(t, r, "mac");
    else
        cell_field(t, r, "guest_mac");
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"PROJECT", COL_OPERATOR | COL_MAYBE, cell_field, "project"},
    {"SWITCH", 0, cell_switch, NULL},
    {"ADDRESS", COL_MAYBE, cell_address, "ipv4"},
    {"GUEST-MAC", COL_MAYBE | COL_SPARE, cell_guest_mac, NULL},
    {"TYPE", COL_SPARE, cell_field, "type"},
    {"OWNER", COL_SPARE, cell_field, "owner"},
    {"VLAN", COL_RIGHT | COL_MAYBE, cell_field, "vlan"},
    {"TRUNK", COL_MAYBE | COL_SPARE, cell_field, "trunk"},
    {"FIREWALL", COL_MAYBE | COL_SPARE, cell_field, "firewall"},
    {"MTU", COL_WIDE | COL_RIGHT, cell_live_or_field, "mtu"},
    {"HOST-MAC", COL_OPERATOR | COL_WIDE, cell_live_or_field, "mac"},
    {"IPV6", COL_WIDE | COL_MAYBE, cell_address, "ipv6"},
    {"PEER", COL_WIDE, cell_field, "peer"},
    {"RX", COL_OPERATOR | COL_WIDE | COL_RIGHT, cell_bytes, "rx_bytes"},
    {"TX", COL_OPERATOR | COL_WIDE | COL_RIGHT, cell_bytes, "tx_bytes"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STP", COL_MAYBE, cell_live, "stp"},
    {"GUEST", COL_MAYBE, cell_guest, NULL},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_ports = {.noun = "port",
    .nouns = "ports",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl port list"},
    {"show", .options = O_BIT(O_SNIPPET) | O_BIT(O_DROPS),
        .example = "karctl port show web1\nkarctl port show web1 --for libvirt\n"
                   "karctl port show web1 --drops"},
    {"create", .help = "attach a VM or a container to a switch",
        .example = "karctl port create web1 --switch br0 --type tap --owner web1\n"
                   "karctl port create db1 --switch br0 --type veth --vlan 20\n"
                   "karctl port create vm1 --vale fast --type vhost-user\n"
                   "karctl port create vm2 --switch br0 --node n1,n2"},
    {"set", .example = "karctl port set web1 --vlan 30"},
    {"edit", .example = "karctl port edit web1"},
    {"rename", .example = "karctl port rename web1 web2"},
    {.name = "move",
        .help = "move a port to another node, following its guest",
        .about =
            "Adds the new node to the port, waits until the guest runs there, and removes the "
            "port from its other nodes. Migrate the guest with its hypervisor meanwhile. A port "
            "without a guest moves at once, and so does any port with --force. After a time-out, "
            "an interruption or --no-wait the port stays on both nodes, and repeating the command "
            "continues the move.",
        .example = "karctl port move web1 --to n2\nkarctl port move web1 --to n2 --timeout 1h",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = (CHANGING_ONCE & ~(O_BIT(O_CONFIRM) | O_BIT(O_DETAILS))) | O_BIT(O_NODE_OF) |
                   O_BIT(O_TO),
        .project_advice = "add the new node with karctl port set NAME --nodes OLD,NEW, and after "
                          "the migration keep only that one with --nodes NEW",
        .run = run_move,
        .method = "port.move",
        .build = build_move,
        .view = &view_moved},
    {"delete", .help = "detach and delete ports",
        .about = "Accepts several names and patterns such as 'web*', and lists the matches first. "
                 "Asks for confirmation on a terminal, unless --yes is given.",
        .example = "karctl port delete web1\nkarctl port delete web1 'db*'"},
    {NULL},
};

const struct kind_cli cli_of_port = {
    .help = "switch ports for VMs and containers",
    .one = "a port",
    .many = "ports",
    .list = &view_ports,
    .commands = commands,
};
