/* kind_router.c: columns and examples of routers. */
#include "cli/kinds/kind.h"

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"PROJECT", COL_OPERATOR | COL_MAYBE, cell_field, "project"},
    {"EXIT", 0, cell_field, "exit"},
    {"EXIT-NODES", COL_MAYBE, cell_field, "exit_nodes"},
    {"ACTIVE", COL_MAYBE, cell_text, "exit_node"},
    {"ADDRESS", COL_MAYBE, cell_field, "address"},
    {"GATEWAY", COL_WIDE, cell_field, "gateway"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

static const struct view view_routers = {.noun = "router",
    .nouns = "routers",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

#define TARGETS_COMMAND(op_, build_, options_)                                     \
    .arguments = {{"NAME", OF_OBJECT}, {"TARGET", OF_PORT, .many = true}},         \
    .options = CHANGING | (options_), .fields = FIELDS_ENTRIES, .run = run_change, \
    .method = "change.apply", .build = (build_), .op = (op_)
#define PEERS_COMMAND(op_, options_)                                               \
    .arguments = {{"NAME", OF_OBJECT}, {"PEER", OF_OBJECT, .many = true}},         \
    .options = CHANGING | (options_), .run = run_change, .method = "change.apply", \
    .build = build_peers, .in_project = true, .op = (op_)
#define ABOUT_TARGETS                                                                          \
    "A target is the name of a port or an address, with an optional :PORT. If the router has " \
    "several load balancers, --forward selects one by its address and port."

static const struct command commands[] = {
    {"list", .example = "karctl router list\nkarctl router list -o json"},
    {"show", .example = "karctl router show acme"},
    {"create",
        .about = "Without --node, the router is on all nodes. To give it a network: karctl overlay "
                 "create web --node all --vlan fabric --router acme",
        .example = "karctl router create acme --node all --exit host\n"
                   "karctl router create acme --exit public --exit-nodes n1,n2 --address "
                   "198.51.100.100/24 --gateway 198.51.100.254"},
    {"set",
        .about = "--forward replaces all forwards. To keep the others, use add-forward.\n\nAs the "
                 "only field, --project gives the router to that project, with its overlays, their "
                 "ports and their firewalls; --unset project releases them. Beside another field, "
                 "or before the command, --project selects the project to work in.",
        .example = "karctl router set acme --forward tcp=2222,to=10.1.0.12:22 --forward "
                   "address=198.51.100.101,to=10.1.0.12\n"
                   "karctl router set legacy --project acme"},
    {"add-forward", .help = "add port forwards, floating addresses or load balancers",
        ENTRIES_COMMAND("add", O_BIT(O_COMMENT)),
        .example =
            "karctl router add-forward acme --forward tcp=8080,to=vm1:80\n"
            "karctl router add-forward acme --forward udp=10000-20000,to=pbx\n"
            "karctl router add-forward acme --forward address=10.1.0.50,tcp=80,targets=web1,web2"},
    {"remove-forward", .help = "remove port forwards, floating addresses or load balancers",
        ENTRIES_COMMAND("remove", O_BIT(O_IF_PRESENT)),
        .about = "For a load balancer, its address and ports are enough.",
        .example = "karctl router remove-forward acme --forward tcp=8080,to=vm1:80\n"
                   "karctl router remove-forward acme --forward address=10.1.0.50,tcp=80"},
    {"add-target", .help = "add targets to a load balancer",
        TARGETS_COMMAND("add-target", build_targets, 0), .about = ABOUT_TARGETS,
        .example =
            "karctl router add-target acme web3\n"
            "karctl router add-target acme web3:8080 web4:8080 --forward address=10.1.0.50,tcp=80"},
    {"remove-target", .help = "remove targets from a load balancer",
        TARGETS_COMMAND("remove-target", build_targets, O_BIT(O_IF_PRESENT)),
        .about = ABOUT_TARGETS
        " Clients of a removed target get a reset; to let them finish, use drain-target first.",
        .example = "karctl router remove-target acme web1"},
    {"drain-target", .help = "give targets of a load balancer no new connections",
        TARGETS_COMMAND("add-target", build_draining, 0),
        .about = ABOUT_TARGETS " The open connections of a draining target continue.",
        .example = "karctl router drain-target acme web1"},
    {"undrain-target", .help = "give draining targets new connections again",
        TARGETS_COMMAND("remove-target", build_draining, 0), .about = ABOUT_TARGETS,
        .example = "karctl router undrain-target acme web1"},
    {"add-peer", .help = "agree to exchange packets with other routers",
        PEERS_COMMAND("add", O_BIT(O_PREFIXES)),
        .about = "The peering begins when the other router lists this one too. Without --prefixes, "
                 "the router accepts all present and later subnets of the peer.",
        .example = "karctl router add-peer acme globex\nkarctl router add-peer globex acme "
                   "--prefixes 10.1.0.0/16"},
    {"remove-peer", .help = "end the peering with other routers",
        PEERS_COMMAND("remove", O_BIT(O_IF_PRESENT)),
        .example = "karctl router remove-peer acme globex"},
    {"edit", .example = "karctl router edit acme"},
    {"rename", .about = "The DNS names of its guests change with it.",
        .example = "karctl router rename acme globex"},
    {"delete", .example = "karctl router delete acme"},
    {NULL},
};

const struct kind_cli cli_of_router = {
    .help = "tenant routers: addresses, names, gateway and exit",
    .one = "a router",
    .many = "routers",
    .list = &view_routers,
    .commands = commands,
};
