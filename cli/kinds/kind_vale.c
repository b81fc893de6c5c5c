/* kind_vale.c: examples and commands of fast switches. */
#include "cli/kinds/kind.h"

/* One document without a name, which stands for each vale that run_change finds unused. */
static void build_unused(const struct invocation *in, struct request *r)
{
    build_object(in, r);
    value_set_text(value_get(r->params, "docs")->v[0], "node", given_text(in, O_NODE_FILTER));
    r->wants_cluster = false;
    r->wants_unused = true;
}

static const struct command commands[] = {
    {.name = "list",
        .help = "list fast switches with labels, rates and totals",
        .about = "A switch is labelled Fully Connected if it has guest ports and a parent, "
                 "Isolated if it has only guest ports, and Unused if it has none.",
        .example = "karctl vale list\nkarctl vale list --node n2 -o wide",
        .options = LISTING | O_BIT(O_SELECTOR),
        .run = run_read,
        .method = "vale.list",
        .build = build_nic_list,
        .view = &view_vales},
    {"show", .help = "show a fast switch with its ports", .example = "karctl vale show fast"},
    {.name = "stats",
        .help = "show counters and rates of the ports of fast switches",
        .about =
            "RX is traffic that the switch received from the port. Rates cover the last second.",
        .example = "karctl vale stats\nkarctl vale stats fast -o wide",
        .arguments = {{"VALE", OF_OBJECT, .optional = true}},
        .options = LISTING,
        .run = run_read,
        .method = "vale.stats",
        .build = build_macs,
        .view = &view_vale_stats},
    {.name = "macs",
        .help = "show the MAC tables of fast switches",
        .example = "karctl vale macs\nkarctl vale macs fast --node n2",
        .arguments = {{"VALE", OF_OBJECT, .optional = true}},
        .options = LISTING | O_BIT(O_MACS_LIMIT),
        .run = run_read,
        .method = "vale.macs",
        .build = build_macs,
        .view = &view_vale_macs},
    {"create", .about = "Without a parent VLAN or overlay, the guests can reach only each other.",
        .example = "karctl vale create fast\nkarctl vale create fast --vlan guests --cpu 1\n"
                   "karctl vale create fast --node all --overlay blue"},
    {"set", .example = "karctl vale set fast --vlan guests\nkarctl vale set fast --unset vlan"},
    {"edit", .example = "karctl vale edit fast"},
    {"rename",
        .about = "Its ports are updated in the same change. Guests on vhost-user or memif sockets "
                 "must reconnect.",
        .example = "karctl vale rename fast lane"},
    {"delete", .about = "Warns about the attached VMs.", .example = "karctl vale delete fast"},
    {.name = "destroy-unused",
        .help = "delete all fast switches that have no guest ports",
        .about = "Lists them first. A fast switch on several nodes is deleted only if it is unused "
                 "on all of them. With --node, such switches are skipped.",
        .example = "karctl vale destroy-unused --dry-run\nkarctl vale destroy-unused --node n2",
        .options = CHANGING_ONCE | O_BIT(O_NODE_FILTER),
        .run = run_change,
        .method = "change.apply",
        .build = build_unused,
        .op = "delete"},
    {NULL},
};

const struct kind_cli cli_of_vale = {
    .help = "fast switches (VALE) for the guests of a host",
    .one = "a fast switch",
    .many = "fast switches",
    .commands = commands,
};
