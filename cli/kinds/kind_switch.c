/* kind_switch.c: columns, examples and commands of switches. */
#include "cli/kinds/kind.h"

static void cell_ports(struct table *t, const struct row *r, const char *arg)
{
    const struct value *ports = value_get(r->live, "ports");

    (void)arg;
    if (value_is(ports, VALUE_LIST))
        table_printf(t, STYLE_PLAIN, "%zu", ports->n);
    else
        table_add(t, STYLE_PLAIN, "");
}

static void cell_macs(struct table *t, const struct row *r, const char *arg)
{
    const struct value *macs = value_get(r->live, "mac_table");
    int64_t used = value_get_int(macs, "used", -1), max = value_get_int(macs, "max", 0);

    (void)arg;
    if (used < 0)
        table_add(t, STYLE_PLAIN, "");
    else if (max > 0)
        table_printf(t, used * 10 >= max * 9 ? STYLE_WARN : STYLE_PLAIN, "%lld/%lld",
            (long long)used, (long long)max);
    else
        table_printf(t, STYLE_PLAIN, "%lld", (long long)used);
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"UPLINK", 0, cell_field, "uplink"},
    {"PORTS", COL_RIGHT | COL_SPARE, cell_ports, NULL},
    {"MACS", COL_RIGHT | COL_SPARE, cell_macs, NULL},
    {"ADDRESS", COL_MAYBE, cell_field, "address"},
    {"SUBNET", COL_MAYBE, cell_subnet, NULL},
    {"DHCP-RANGE", COL_WIDE | COL_MAYBE, cell_field, "dhcp_range"},
    {"FIREWALL", COL_WIDE | COL_MAYBE, cell_field, "firewall"},
    {"MTU", COL_WIDE | COL_RIGHT, cell_live_or_field, "mtu"},
    {"STP", COL_WIDE, cell_field, "stp"},
    {"VLANS", COL_WIDE, cell_field, "vlan_filtering"},
    {"AGEING/s", COL_WIDE | COL_RIGHT, cell_field, "ageing_s"},
    {"MAC", COL_WIDE, cell_live, "mac"},
    {"RX", COL_RIGHT | COL_SPARE, cell_bytes, "rx_bytes"},
    {"TX", COL_RIGHT | COL_SPARE, cell_bytes, "tx_bytes"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_switches = {.noun = "switch",
    .nouns = "switches",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static const struct command commands[] = {
    {"list", .example = "karctl switch list\nkarctl switch list -o wide"},
    {"show", .help = "show a virtual switch with its ports and MAC table",
        .options = O_BIT(O_SNIPPET),
        .example = "karctl switch show br0\nkarctl switch show br0 --for libvirt"},
    {.name = "macs",
        .help = "show the MAC tables of the switches on all nodes",
        .about = "Shows the node and port on which each address was learned: a guest's port, the "
                 "uplink, or the tunnel to another node. Includes the switches of overlays. Nodes "
                 "that do not respond are listed.",
        .example = "karctl switch macs\nkarctl switch macs lan --node n2\n"
                   "karctl switch macs --limit 10000 -o json",
        .arguments = {{"SWITCH", OF_OBJECT, .optional = true}},
        .options = LISTING | O_BIT(O_MACS_LIMIT),
        .run = run_read,
        .method = "switch.macs",
        .build = build_macs,
        .view = &view_macs},
    {"create",
        .about = "A switch without an uplink is an isolated segment. With --nat, its guests get "
                 "addresses, names and a way out. With --dhcp-range, they get addresses of the "
                 "uplink's network.",
        .example = "karctl switch create br0 --uplink storage --dry-run\n"
                   "karctl switch create br0 --uplink storage\n"
                   "karctl switch create guests --subnet 10.20.0.0/24 --nat\n"
                   "karctl switch create office --node all --uplink vlan20 --dhcp-range "
                   "192.168.20.100-192.168.20.199/24 --dhcp-gateway 192.168.20.1"},
    {"set", .example = "karctl switch set br0 --stp --stp-priority 4096\n"
                       "karctl switch set br0 --uplink eth1,eth2 --stp\n"
                       "karctl switch set br0 --unset uplink"},
    {"add-forward", .help = "forward ports of the host to guests",
        ENTRIES_COMMAND("add", O_BIT(O_COMMENT)),
        .about = "The target is an address, or the name of a static lease.",
        .example = "karctl switch add-forward guests --forward tcp=2222,to=10.20.0.12:22\n"
                   "karctl switch add-forward guests --forward tcp=443,to=web1"},
    {"remove-forward", .help = "remove port forwards",
        ENTRIES_COMMAND("remove", O_BIT(O_IF_PRESENT)),
        .example = "karctl switch remove-forward guests --forward tcp=443,to=web1"},
    {"add-lease", .help = "add static leases", ENTRIES_COMMAND("add", 0),
        .about = "The others stay. To remove one: karctl lease release GUEST.",
        .example = "karctl switch add-lease guests --static-lease "
                   "mac=52:54:00:12:34:56,address=10.20.0.5,name=web1"},
    {"edit", .example = "karctl switch edit lan"},
    {"rename", .example = "karctl switch rename lan office"},
    {"delete", .about = "Warns about the attached VMs.",
        .example = "karctl switch delete br0\nkarctl switch delete 'test-*'"},
    {NULL},
};

const struct kind_cli cli_of_switch = {
    .help = "virtual switches (bridges)",
    .one = "a virtual switch",
    .many = "virtual switches",
    .list = &view_switches,
    .commands = commands,
};
