/* kind_nic.c: commands on the interfaces that the host has. view_nic.c has how they look. */
#include "cli/commands/cmd_nic_list.h"
#include "cli/kinds/kind.h"

static const struct command commands[] = {
    {.name = "list",
        .help = "list the host's own interfaces and their state",
        .example = "karctl nic list\nkarctl nic list --node all -o wide",
        .options = LISTING | O_BIT(O_SELECTOR),
        .run = run_nic_list,
        .method = "nic.list",
        .build = build_nic_list,
        .view = &view_nics},
    {.name = "show",
        .help = "show the details of a physical interface",
        .example = "karctl nic show eth1 --stats",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = SHOWING | O_BIT(O_STATS),
        .run = run_read,
        .method = "nic.show",
        .build = build_nic_show,
        .view = &view_nic},
    {"set", .help = "set the addresses, MTU and tuning of a physical interface",
        .about =
            "kar saves the original value of each setting, and --unset restores it. "
            "--node also takes all, a list or a selector: these nodes then share the settings, "
            "and the name alone refers to them. A node's own settings override shared ones.",
        .example = "karctl nic set eth1 --mtu 9000\nkarctl nic set eth1 --unset mtu\n"
                   "karctl nic set uplink --node all --mtu 9000 --channels auto"},
    {"edit", .help = "edit the settings of a physical interface in a text editor",
        .example = "karctl nic edit eth1"},
    {"delete", .help = "restore the original settings of physical interfaces",
        .about = "Deletes only kar's settings, never the interface.",
        .example = "karctl nic delete eth1"},
    {NULL},
};

const struct kind_cli cli_of_nic = {
    .help = "physical NICs and other interfaces that kar did not create",
    .one = "a physical interface",
    .many = "physical interfaces",
    .commands = commands,
};
