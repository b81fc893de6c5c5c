/* tree.c: the rows of the cluster-wide commands, and every option once. kind.c has the
 * commands of each kind. */
#include <string.h>

#include "base/mem.h"
#include "cli/confirm.h"
#include "cli/kind.h"
#include "cli/ping.h"
#include "cli/take_over.h"
#include "cli/traffic.h"

const struct option options[O_COUNT] = {
    [O_HELP] = {"help", 'h', OF_NOTHING, false, NULL, "show this help"},
    [O_SOCKET] = {"socket", 0, OF_FILE, false, "PATH",
        "speak to the agent that listens there (default: KARD_SOCKET, else "
        "KARD_ROOT/run/kard/kard.sock)"},
    [O_COLOR] = {"color", 0, OF_COLOR, false, "WHEN",
        "auto, always or never; NO_COLOR in the environment means never"},
    [O_VERSION] = {"version", 0, OF_NOTHING, false, NULL, "show karctl's version"},
    [O_OUTPUT] = {"output", 'o', OF_FORMAT, false, "FORMAT", "table, wide, json, yaml or name"},
    [O_WATCH] = {"watch", 'w', OF_NOTHING, false, NULL, "show it again whenever it changes"},
    [O_FILE] = {"file", 'f', OF_FILE, true, "FILE",
        "YAML or JSON, or a directory of them; - is standard input; may be repeated, and -f left "
        "out"},
    [O_PRUNE] = {"prune", 0, OF_NOTHING, false, NULL,
        "delete what the same files asked for before and no longer name; it is shown first, and "
        "the "
        "port of a running guest needs confirmation"},
    [O_LABEL] = {"label", 0, OF_TEXT, false, "NAME",
        "what the documents belong to for --prune, whatever file they come from (default: the "
        "file or directory on this host)"},
    [O_MESSAGE] = {"message", 'm', OF_TEXT, false, "TEXT", "why; kept in the history"},
    [O_YES] = {"yes", 'y', OF_NOTHING, false, NULL, "accept warnings and risks without asking"},
    [O_FORCE] = {"force", 0, OF_NOTHING, false, NULL,
        "do also what is refused for good reasons, unless it is impossible"},
    [O_PROVISIONAL] = {"provisional", 0, OF_NOTHING, false, NULL,
        "do not wait for names and VNIs to be granted; may end conflicted, and is taken down then"},
    [O_CONFIRM] = {"confirm", 0, OF_LIFETIME, false, "TIME",
        "put the change back unless karctl confirm follows within this time: 60s, 5m", "24h"},
    [O_PROLONG] = {"prolong", 0, OF_LIFETIME, false, "TIME", "let it wait so much longer instead",
        "24h"},
    [O_PUT_BACK] = {"put-back", 0, OF_NOTHING, false, NULL, "put the old state back now instead"},
    [O_TAKE] = {"take", 0, OF_CHANGE, false, "CHANGE",
        "what this change made of it, instead of what is in force"},
    [O_LOST] = {"lost", 0, OF_NOTHING, false, NULL,
        "go on although most of the nodes that decide are gone for good"},
    [O_WITH_ADMITTED] = {"with-admitted", 0, OF_NOTHING, false, NULL,
        "and every node that it let in, and those that they did"},
    [O_NO_WAIT] = {"no-wait", 0, OF_NOTHING, false, NULL,
        "end as soon as the change is durable, before the nodes have applied it"},
    [O_TIMEOUT] = {"timeout", 0, OF_DURATION, false, "TIME",
        "how long to wait for the nodes: 30s (default), 2m, 500ms"},
    [O_TAKE_OVER] = {"take-over", 0, OF_NOTHING, false, NULL,
        "apply the documents, and make the host's network manager leave the interfaces alone"},
    [O_KEEP_OBJECTS] = {"keep-objects", 0, OF_NOTHING, false, NULL,
        "do not delete the imported objects: both programs configure the interfaces"},
    [O_DRY_RUN] = {"dry-run", 0, OF_NOTHING, false, NULL, "show the plan and change nothing"},
    [O_NODE_FILTER] = {"node", 0, OF_NODE, false, "NODE", "list only what is on this node"},
    [O_NODE_OF] = {"node", 0, OF_NODE, false, "NODE",
        "the node that has it alone (also: NODE/NAME); needed where several have one of that name; "
        "of interfaces it is this node otherwise"},
    [O_NODE_ON] = {"node", 0, OF_NODE, true, "NODE",
        "where it shall be: a node, n1,n2, all, or labels as in rack=a (default: this node)"},
    [O_NODES] = {"nodes", 0, OF_NODE, true, "NODES",
        "where it shall be from now on: n1,n2, all, or labels as in rack=a"},
    [O_UNSET] = {"unset", 0, OF_FIELD, true, "FIELD",
        "take a field's value away, so that its default holds; may be repeated"},
    [O_STATS] = {"stats", 0, OF_NOTHING, false, NULL, "with packets, bytes, errors and drops"},
    [O_AT] = {"at", 0, OF_CHANGE, false, "CHANGE", "as it was right after this change"},
    [O_LIMIT] = {"limit", 0, OF_UINT, false, "N", "at most the last N"},
    [O_MACS_LIMIT] = {"limit", 0, OF_UINT, false, "N",
        "at most N addresses, up to 10000 (default: 1000)"},
    [O_TOP_LIMIT] = {"limit", 0, OF_UINT, false, "N", "the busiest N, up to 10000 (default: 20)"},
    [O_SUM] = {"sum", 0, OF_NOTHING, false, NULL, "one row for each name, summed over the nodes"},
    [O_LAST] = {"last", 0, OF_DURATION, false, "TIME",
        "how far back: 5m, 1h (default, and the most)"},
    [O_OPENMETRICS] = {"openmetrics", 0, OF_NOTHING, false, NULL, "in the OpenMetrics format"},
    [O_KIND] = {"kind", 0, OF_KIND, true, "KIND", "only this kind of object"},
    [O_NAME] = {"name", 0, OF_TEXT, false, "NAME", "only the object of this name"},
    [O_CLUSTER_NAME] = {"cluster", 0, OF_NEW_NAME, false, "NAME",
        "the cluster's name (default: kar)"},
    [O_NODE_NAME] = {"node", 0, OF_NEW_NAME, false, "NAME",
        "this node's name (default: the host's)"},
    [O_JOIN_NAME] = {"name", 0, OF_NEW_NAME, false, "NAME",
        "this node's name in the cluster (default: the host's)"},
    [O_EXPIRES] = {"expires", 0, OF_LIFETIME, false, "TIME",
        "how long the token is good for: 24h (default), 30m", "720h"},
    [O_TOKEN_NODE] = {"node", 0, OF_NODE, false, "NODE",
        "the node that made the token (default: this one)"},
    [O_READ_ONLY] = {"read-only", 0, OF_NOTHING, false, NULL,
        "the link's user may look, not change"},
    [O_NO_OPEN] = {"no-open", 0, OF_NOTHING, false, NULL, "only print the link"},
    [O_FROM] = {"from", 0, OF_TEXT, false, "NAME",
        "interface or object to send from; also NODE/NAME (default: as routes lead)"},
    [O_PING_COUNT] = {"count", 'c', OF_UINT, false, "N",
        "how many requests: 5 (default), up to 100"},
    [O_PING_INTERVAL] = {"interval", 0, OF_DURATION, false, "TIME",
        "between two requests: 200ms (default), 10ms to 1s"},
    [O_PING_SIZE] = {"size", 0, OF_UINT, false, "BYTES",
        "of each IP packet, as in an MTU: 80 to 65535; it is not fragmented", .example = "1500"},
    [O_FOR] = {"for", 0, OF_LIFETIME, false, "TIME",
        "how long: 1h (default), 30m; at most 7 days (168h)", "168h"},
    [O_OF_NODE] = {"node", 0, OF_NODE, false, "NODE", "ask this node (default: this one)"},
};

#define WATCHED (READING | O_BIT(O_WATCH))

static void print_init(struct screen *s, const struct value *result)
{
    const struct value *cluster = value_get(result, "cluster"), *node = value_get(result, "node");
    const char *cluster_name = value_get_text(cluster, "name");
    const char *node_name = value_get_text(node, "name");
    char id[16];

    screen_printf(s, "cluster %s (%s) founded\n", cluster_name ? cluster_name : "?",
        id_short(value_get_text(cluster, "id"), id));
    screen_printf(s, "this node is %s (%s)\n", node_name ? node_name : "?",
        id_short(value_get_text(node, "id"), id));
    screen_printf(s, "next: karctl nic list, then karctl apply -f net.yaml; other nodes: karctl "
                     "token create\n");
}

static const struct view view_init = {.print = print_init};

const struct command token_commands[] = {
    {.name = "create",
        .help = "make a token with which one node can join",
        .about = "It is good once. Who has it can join: hand it on as you would a password.",
        .example = "karctl token create\nkarctl token create --expires 30m",
        .options = O_BIT(O_EXPIRES) | READING,
        .run = run_read,
        .method = "token.create",
        .build = build_token_create,
        .view = &view_token},
    {.name = "list",
        .help = "list the tokens that a node made, without their secrets",
        .example = "karctl token list\nkarctl token list --node n2",
        .options = O_BIT(O_TOKEN_NODE) | WATCHED,
        .run = run_read,
        .method = "token.list",
        .build = build_token_list,
        .view = &view_tokens},
    {.name = "revoke",
        .help = "make a token good for nothing",
        .example = "karctl token revoke 9f2c11d0",
        .arguments = {{"TOKEN", OF_TEXT}},
        .options = O_BIT(O_TOKEN_NODE) | O_BIT(O_YES) | READING,
        .run = run_read,
        .method = "token.revoke",
        .build = build_token_revoke,
        .view = &view_revoked},
    {NULL},
};

static const struct command before_kinds[] = {
    {.name = "init",
        .help = "found a cluster on this node",
        .about = "Makes the node's key, the cluster and its first member. The node works alone "
                 "from then on;\nothers join with a token.",
        .example = "karctl init --cluster lab --node n1",
        .options = O_BIT(O_CLUSTER_NAME) | O_BIT(O_NODE_NAME) | READING,
        .run = run_read,
        .method = "cluster.init",
        .build = build_init,
        .view = &view_init},
    {.name = "token", .help = "tokens, with which other nodes join", .children = token_commands},
    {.name = "join",
        .help = "join a cluster with a token",
        .about =
            "Asks the node that made the token, directly or through another one. The token's "
            "secret is\nnever sent. This host's network stays as it is until the cluster asks "
            "something of it.\n- reads the token from standard input: other users of this host see "
            "the arguments of programs.\n--dry-run shows what the cluster would do to this host; "
            "the "
            "token stays valid.",
        .example =
            "karctl join KARD1-4ce1… --dry-run\nkarctl join KARD1-4ce1…\nkarctl join - --name n2",
        .arguments = {{"TOKEN", OF_TEXT}},
        .options = O_BIT(O_JOIN_NAME) | O_BIT(O_DRY_RUN) | O_BIT(O_YES) | READING,
        .run = run_read,
        .method = "cluster.join",
        .build = build_join,
        .view = &view_joined},
    {.name = "leave",
        .help = "take this node out of its cluster",
        .about = "The others forget what stood on this node alone; this host's network stays as it "
                 "is. The\nnode can join again with a new token. Asks on a terminal. Needs --force "
                 "while no other\nnode is known to have the changes that were made here.",
        .example = "karctl leave -m 'the host is retired'",
        .options = O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) | READING,
        .run = run_read,
        .method = "cluster.leave",
        .build = build_leave,
        .view = &view_left},
    {.name = "status",
        .help = "show how the cluster is, and what is not as it should be",
        .about = "Ends with 1 when an object is blocked, failed or otherwise in trouble.",
        .example = "karctl status\nkarctl status -w",
        .options = WATCHED,
        .run = run_read,
        .method = "status",
        .build = build_nothing,
        .view = &view_status},
    {.name = "apply",
        .help = "make the network as files say",
        .about = "Checks all documents at once, keeps the change durably, then shows each node's "
                 "result.\nObjects that the files do not name stay as they are. A refused file "
                 "changes nothing.\nA directory is all *.yaml, *.yml and *.json in it.",
        .arguments = {{"FILE", OF_FILE, .optional = true, .many = true}},
        .example = "karctl apply -f net.yaml -m 'storage network'\n"
                   "karctl apply -f network.d --prune\n"
                   "karctl vlan show storage -o yaml | sed 's/mtu: 1500/mtu: 9000/' | "
                   "karctl apply -f -",
        .options = O_BIT(O_FILE) | O_BIT(O_PRUNE) | O_BIT(O_LABEL) | CHANGING,
        .run = run_change,
        .method = "change.apply",
        .build = build_apply,
        .view = &view_apply},
    {.name = "confirm",
        .help = "keep a change that was made with --confirm",
        .about =
            "Works on any node. Refused while a node that the change touches does not answer: that "
            "node\nputs the old state back when its time runs out, and all others follow.",
        .example = "karctl confirm\nkarctl confirm --prolong 1m\nkarctl confirm --put-back",
        .arguments = {{"CHANGE", OF_CHANGE, .optional = true}},
        .options = O_BIT(O_PROLONG) | O_BIT(O_PUT_BACK) | O_BIT(O_MESSAGE) | O_BIT(O_YES) |
                   O_BIT(O_FORCE) | READING,
        .run = run_read,
        .method = "change.confirm",
        .build = build_confirm,
        .view = &view_confirm},
    {.name = "plan",
        .help = "show what apply would do, operation by operation",
        .about = "Every node that is touched computes its own kernel operations against its live "
                 "kernel.\nNothing is changed.",
        .example = "karctl plan -f net.yaml",
        .arguments = {{"FILE", OF_FILE, .optional = true, .many = true}},
        .options = O_BIT(O_FILE) | O_BIT(O_PRUNE) | O_BIT(O_LABEL) | O_BIT(O_FORCE) | READING,
        .run = run_read,
        .method = "change.plan",
        .build = build_apply,
        .view = &view_plan},
    {.name = "diff",
        .help = "show what differs between files and what is asked for now",
        .about = "Ends with 0 when nothing does, with 1 when something does.",
        .example = "karctl diff -f net.yaml && echo up to date",
        .arguments = {{"FILE", OF_FILE, .optional = true, .many = true}},
        .options = O_BIT(O_FILE) | O_BIT(O_PRUNE) | O_BIT(O_LABEL) | O_BIT(O_FORCE) | READING,
        .run = run_read,
        .method = "change.plan",
        .build = build_apply,
        .view = &view_plan_diff},
    {.name = "import",
        .help = "print the host's live network configuration as documents",
        .about = "Bonds, VLANs, bridges, addresses, gateways and routes. Applying the documents "
                 "adopts the\ninterfaces without interrupting traffic. Settings that they cannot "
                 "express are listed on\nstandard error. With --take-over, kar becomes the only "
                 "program that configures them.",
        .example = "karctl import > host.yaml\nkarctl import --node n2 -o json\n"
                   "karctl import --take-over --dry-run",
        .options = O_BIT(O_OF_NODE) | O_BIT(O_TAKE_OVER) | O_BIT(O_DRY_RUN) | O_BIT(O_MESSAGE) |
                   O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_TIMEOUT) | READING,
        .run = run_import,
        .method = "host.import",
        .build = build_of_node,
        .view = &view_import},
    {.name = "adopt",
        .help = "take over a bridge, bond or VLAN that another program made, as it is",
        .children = adopt_commands},
    {.name = "release",
        .help = "give interfaces back that were taken over or adopted",
        .about = "Without a command it undoes karctl import --take-over on this host: it restores "
                 "the network\nmanager's files, deletes the imported objects, and has the manager "
                 "configure the interfaces.",
        .example = "karctl release --dry-run\nkarctl release",
        .options = O_BIT(O_KEEP_OBJECTS) | O_BIT(O_DRY_RUN) | O_BIT(O_MESSAGE) | O_BIT(O_YES) |
                   O_BIT(O_TIMEOUT) | READING,
        .run = run_release_host,
        .build = build_nothing,
        .children = release_commands},
};

static const struct command after_kinds[] = {
    {.name = "drift",
        .help = "show where somebody changed the kernel behind kar's back",
        .about = "Standing differences and those repaired lately. Ends with 1 when one stands.",
        .example = "karctl drift",
        .options = O_BIT(O_OF_NODE) | WATCHED,
        .run = run_read,
        .method = "drift.list",
        .build = build_of_node,
        .view = &view_drift},
    {.name = "history",
        .help = "show who changed what, when, on which node and why",
        .example = "karctl history --limit 10\nkarctl history --kind vlan --name storage",
        .options = O_BIT(O_LIMIT) | O_BIT(O_KIND) | O_BIT(O_NAME) | WATCHED,
        .run = run_read,
        .method = "history.list",
        .build = build_history,
        .view = &view_history,
        .children = history_commands},
    {.name = "undo",
        .help = "take one change back",
        .about = "What it set becomes what it was before, as a new change; what others set since "
                 "stays.\nRefused when something that it set was set anew since, unless --force.",
        .example = "karctl undo 7f3a12c0 -m 'wrong parent'",
        .arguments = {{"CHANGE", OF_CHANGE}},
        .options = CHANGING,
        .run = run_change,
        .method = "change.undo",
        .build = build_undo,
        .view = &view_apply},
    {.name = "export",
        .help = "print objects as documents that apply takes",
        .about = "All of them, or those of the kinds named; in the order of kind and name, so that "
                 "two\nexports can be compared. Without cluster and node it fits another cluster.",
        .example = "karctl export > net.yaml\nkarctl export vlan switch\n"
                   "karctl export --at 7f3a12c0",
        .arguments = {{"KIND", OF_KIND, .optional = true, .many = true}},
        .options = O_BIT(O_AT) | READING,
        .run = run_read,
        .method = "history.export",
        .build = build_export,
        .view = &view_documents},
    {.name = "watch",
        .help = "show changes, states, drift and links as they happen",
        .example = "karctl watch\nkarctl watch --kind vlan -o json",
        .options = O_BIT(O_KIND) | READING,
        .run = run_watch,
        .method = "watch",
        .build = build_watch},
    {.name = "top",
        .help = "show the busiest interfaces, switches and VMs of the cluster",
        .about = "On a terminal it is drawn anew every 2 s. KIND may also be tunnel, the VXLAN "
                 "device of an\noverlay. A port receives what its VM receives, and a switch what "
                 "its ports receive.",
        .example =
            "karctl top\nkarctl top port --limit 5\nkarctl top node\nkarctl top overlay --sum",
        .arguments = {{"KIND", OF_TRAFFIC, .optional = true}, {"NAME", OF_TEXT, .optional = true}},
        .options = O_BIT(O_TOP_LIMIT) | O_BIT(O_SUM) | LISTING,
        .run = run_top,
        .method = "rates",
        .build = build_top,
        .view = &view_top},
    {.name = "traffic",
        .help = "show the traffic of the last hour",
        .about = "In steps of a minute; of 10 s for the last 5 minutes. Without --node it is "
                 "summed over all\nnodes. KIND is as for top.",
        .example = "karctl traffic vlan storage\nkarctl traffic nic eth1 --node n2 --last "
                   "5m\nkarctl traffic node n1",
        .arguments = {{"KIND", OF_TRAFFIC}, {"NAME", OF_TEXT, .optional = true}},
        .options = O_BIT(O_LAST) | LISTING,
        .run = run_read,
        .method = "rates",
        .build = build_traffic,
        .view = &view_traffic},
    {.name = "metrics",
        .help = "print this node's metrics as Prometheus reads them",
        .example = "karctl metrics\nkarctl metrics --openmetrics",
        .options = O_BIT(O_OPENMETRICS) | READING,
        .run = run_read,
        .method = "metrics",
        .build = build_metrics,
        .view = &view_metrics},
    {.name = "conflicts",
        .help = "show edits that were made at once, claims that were lost, what a node left over",
        .about = "Each with the command that settles it. Edits that wait for the ledger are shown, "
                 "too.\nEnds with 1 when there is something to settle.",
        .example = "karctl conflicts",
        .options = WATCHED,
        .run = run_read,
        .method = "conflicts.list",
        .build = build_nothing,
        .view = &view_conflicts,
        .children = conflicts_commands},
    {.name = "web",
        .help = "print and open a one-time link to this node's web page",
        .about = "The link signs one browser in for 12 hours, with your name and your rights. On "
                 "a\nterminal it is opened by the program in BROWSER, or on a desktop by xdg-open.",
        .example = "karctl web\nkarctl web --read-only --no-open",
        .options = O_BIT(O_READ_ONLY) | O_BIT(O_NO_OPEN) | O_BIT(O_OUTPUT),
        .run = run_web,
        .method = "web.link",
        .build = build_web,
        .view = &view_web_link,
        .children = web_commands},
    {.name = "doctor",
        .help = "check this node: kernel, store, rights, neighbours of kar",
        .about = "Ends with 1 when a check fails. Each finding comes with what to do.",
        .example = "karctl doctor",
        .options = O_BIT(O_OF_NODE) | READING,
        .run = run_read,
        .method = "doctor",
        .build = build_of_node,
        .view = &view_doctor},
    {.name = "why",
        .help = "follow the way to an address, a guest or an object, and say where it breaks",
        .about = "WHAT is a MAC or IP address, a VNI, or the name of an object, an interface, a "
                 "guest or a "
                 "node;\nalso NODE/NAME. From what has it through port, switch, tunnel and VLAN to "
                 "the wire, then from\nthere to the switches of other nodes: what is asked for, "
                 "what the forwarding tables know, and\nwhether it works. Ends with 1 where the "
                 "way breaks.",
        .example = "karctl why 52:54:00:12:34:56\nkarctl why 10.0.110.2\nkarctl why web1",
        .arguments = {{"WHAT", OF_TEXT}},
        .options = READING,
        .run = run_read,
        .method = "why",
        .build = build_why,
        .view = &view_why},
    {.name = "ping",
        .help = "ping a gateway or any address, from an interface of any node",
        .about = "Without ADDRESS: the gateway. Ends with 1 when no reply came.",
        .example = "karctl ping --from n2/storage\nkarctl ping fd00::1 --node n2 --count 20",
        .arguments = {{"ADDRESS", OF_TEXT, .optional = true}},
        .options = O_BIT(O_OF_NODE) | O_BIT(O_FROM) | O_BIT(O_PING_COUNT) | O_BIT(O_PING_INTERVAL) |
                   O_BIT(O_PING_SIZE) | READING,
        .run = run_read,
        .method = "ping",
        .build = build_ping,
        .view = &view_ping},
    {.name = "explain",
        .help = "explain a kind of object or one of its fields",
        .example = "karctl explain\nkarctl explain vlan\nkarctl explain vlan.tag",
        .arguments = {{"KIND[.FIELD]", OF_PATH, .optional = true}},
        .options = READING,
        .run = run_explain},
    {.name = "version",
        .help = "show the versions of karctl and of the agent",
        .example = "karctl version",
        .options = READING,
        .run = run_version},
    {.name = "completion",
        .help = "print the completion script of a shell",
        .example = "source <(karctl completion bash)\n"
                   "karctl completion zsh > ~/.zsh/completion/_karctl",
        .arguments = {{"SHELL", OF_SHELL}},
        .run = run_completion},
    {.name = "help",
        .help = "show the help of a command",
        .example = "karctl help vlan create",
        .arguments = {{"COMMAND", OF_COMMAND, .optional = true, .many = true}},
        .run = run_help},
    {.name = "__complete",
        .hidden = true,
        .help = "print candidates for the last word",
        .example = "karctl __complete -- vlan show ''",
        .arguments = {{"WORD", OF_TEXT, .optional = true, .many = true}},
        .run = run_complete},
    {NULL},
};

const struct command conflicts_commands[] = {
    {.name = "settle",
        .help = "keep what is in force of edits that were made at once, or take another of them",
        .about = "Makes one edit that knows them all. Every one of them stays in the history.",
        .example = "karctl conflicts settle vlan storage\n"
                   "karctl conflicts settle vlan storage --take 91bb0d2e",
        .arguments = {{"KIND", OF_KIND}, {"NAME", OF_TEXT}},
        .options = CHANGING | O_BIT(O_NODE_OF) | O_BIT(O_TAKE),
        .run = run_change,
        .method = "change.apply",
        .build = build_settle,
        .view = &view_apply},
    {NULL},
};

const struct command history_commands[] = {
    {.name = "show",
        .help = "show one change in full, with its signature",
        .example = "karctl history show 7f3a12c0",
        .arguments = {{"CHANGE", OF_CHANGE}},
        .options = READING,
        .run = run_read,
        .method = "history.show",
        .build = build_history_show,
        .view = &view_change},
    {.name = "diff",
        .help = "show what differs between two moments",
        .about = "Without the second change: between the first and now. Ends with 1 when "
                 "something differs.",
        .example = "karctl history diff 7f3a12c0\nkarctl history diff 7f3a12c0 91bb0d2e",
        .arguments = {{"FROM", OF_CHANGE}, {"TO", OF_CHANGE, .optional = true}},
        .options = READING,
        .run = run_read,
        .method = "history.diff",
        .build = build_history_diff,
        .view = &view_history_diff},
    {NULL},
};

static const struct command root = {
    .name = "karctl",
    .help = "keep the network of a group of Linux hosts as it was asked to be",
    .about = "Speaks to the kard of this host. `karctl COMMAND --help` says more about each "
             "command.\n\nExit codes: 0 done, 1 differs or degraded, 2 usage, 3 rejected, 4 agent "
             "unreachable,\n5 not found or conflict, 6 wait timed out, 7 denied.",
    .example = "karctl init\n"
               "karctl vlan create storage --parent eth1 --tag 110 --address 10.0.110.1/24\n"
               "karctl apply -f net.yaml\n"
               "karctl status",
    .options = O_BIT(O_VERSION),
};

const struct command *command_root(void)
{
    enum { BEFORE = ARRAY_LEN(before_kinds) };
    static struct command children[BEFORE + KIND_COUNT + ARRAY_LEN(after_kinds)], made;

    if (!made.name) {
        memcpy(children, before_kinds, sizeof(before_kinds));
        kinds_to_commands(children + BEFORE);
        memcpy(children + BEFORE + KIND_COUNT, after_kinds, sizeof(after_kinds));
        made = root;
        made.children = children;
    }
    return &made;
}
