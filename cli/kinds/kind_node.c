/* kind_node.c: columns and commands of the members of the cluster. */
#include <string.h>

#include "base/addr.h"
#include "cli/human.h"
#include "cli/kinds/kind.h"

static void cell_member_state(struct table *t, const struct row *r, const char *arg)
{
    const struct value *m = value_get(r->thing, "member");
    const char *state = value_get_text(m, "member");
    bool lags = !value_get_bool(m, "in_sync", true) && state && strcmp(state, "alive") == 0;

    (void)arg;
    if (value_get_bool(m, "cloned", false))
        table_add(t, STYLE_BAD, "cloned");
    else if (value_get(m, "fault"))
        table_add(t, STYLE_BAD,
            what(
                "%s, unhealthy", value_get_bool(m, "self", false) || !state ? "this node" : state));
    else if (value_get_bool(m, "self", false))
        table_add(t, STYLE_GOOD, "this node");
    else
        table_add(t, lags ? STYLE_WARN : state_style(state),
            lags    ? "alive, behind"
            : state ? state
                    : "");
}

static void cell_member_ms(struct table *t, const struct row *r, const char *member)
{
    const struct value *v = value_get(value_get(r->thing, "member"), member);
    char text[HUMAN_TEXT];

    table_add(t, STYLE_PLAIN, value_is(v, VALUE_INT) ? elapsed_format(v->i, text) : "");
}

static void cell_decides(struct table *t, const struct row *r, const char *arg)
{
    table_add(
        t, STYLE_PLAIN, value_get_bool(value_get(r->thing, "member"), arg, false) ? "yes" : "");
}

static void cell_member_text(struct table *t, const struct row *r, const char *member)
{
    const char *text = value_get_text(value_get(r->thing, "member"), member);

    table_add(t, STYLE_PLAIN, text ? text : "");
}

/* An older kard reports only the field. */
static void cell_management(struct table *t, const struct row *r, const char *member)
{
    if (value_get_text(value_get(r->thing, "member"), member))
        cell_member_text(t, r, member);
    else
        cell_field(t, r, member);
}

static void cell_public(struct table *t, const struct row *r, const char *arg)
{
    const struct value *spec = value_get(r->thing, "spec");
    const char *address = value_get_text(spec, "public_address");
    uint16_t port = (uint16_t)value_get_int(spec, "public_port", 0);
    char text[IP_PORT_TEXT];
    struct ip ip;

    (void)arg;
    table_add(t, STYLE_PLAIN,
        address && ip_parse(address, &ip) == 0 ? ip_port_format(&ip, port, 0, text) : "");
}

static void cell_paused(struct table *t, const struct row *r, const char *arg)
{
    struct buf b = BUF_INIT;

    (void)arg;
    pause_to_phrase(r->screen, value_get(value_get(r->thing, "member"), "paused"), &b);
    table_add(t, STYLE_WARN, buf_cstr(&b));
    buf_done(&b);
}

static void cell_maintenance(struct table *t, const struct row *r, const char *member)
{
    const char *since = value_get_text(value_get(value_get(r->thing, "member"), member), "since");
    char age[HUMAN_TEXT];

    table_add(t, STYLE_WARN, age_of(r->screen, since, age));
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"STATE", 0, cell_member_state, NULL},

    {"SEEN", COL_RIGHT | COL_MAYBE | COL_SPARE, cell_member_ms, "heard_ms"},
    {"RTT", COL_RIGHT | COL_MAYBE | COL_SPARE, cell_member_ms, "rtt_ms"},
    {"VOTER", COL_MAYBE | COL_SPARE, cell_decides, "decides"},
    {"MAINTENANCE", COL_MAYBE, cell_maintenance, "maintenance"},
    {"ADDRESSES", 0, cell_field, "addresses"},
    {"PUBLIC", COL_MAYBE, cell_public, NULL},
    {"SITE", COL_MAYBE | COL_SPARE, cell_field, "site"},
    {"LABELS", 0, cell_field, "labels"},
    {"ROLES", COL_MAYBE | COL_SPARE, cell_field, "roles"},
    {"MANAGEMENT", COL_MAYBE | COL_SPARE, cell_management, "management"},
    {"VERSION", COL_MAYBE | COL_SPARE, cell_member_text, "version"},
    {"ID", COL_WIDE, cell_id, "id"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"PAUSED", COL_MAYBE | COL_BELOW, cell_paused, NULL},
    {NULL},
};

const struct view view_nodes = {
    .noun = "node", .nouns = "nodes", .list = "objects", .columns = columns, .by_name = true};

static const struct command commands[] = {
    {"list", .help = "list the nodes of the cluster", .example = "karctl node list"},
    {"show", .example = "karctl node show n1"},
    {"set", .help = "set a node's labels, roles, management interface and public address",
        .example = "karctl node set n1 --label rack=a --role uplink=eno1\nkarctl node set n2 "
                   "--public-address 203.0.113.2 --public-port 51820"},
    {"edit", .help = "edit a node's settings in a text editor", .example = "karctl node edit n1"},
    {.name = "rename",
        .help = "rename a node and update all references to it",
        .example = "karctl node rename n3 db1",
        .arguments = {{"NAME", OF_OBJECT}, {"NEW", OF_NEW_NAME}},
        .options = O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.rename",
        .build = build_node_rename,
        .view = &view_member_changed},
    {.name = "label",
        .help = "set or remove labels of a node",
        .about = "Equivalent to node set --label. An empty value removes the label.",
        .example = "karctl node label n1 rack=a tier=db\nkarctl node label n1 rack=",
        .arguments = {{"NAME", OF_OBJECT}, {"LABEL=VALUE", OF_TEXT, .many = true}},
        .options = CHANGING,
        .run = run_change,
        .method = "change.apply",
        .build = build_node_label,
        .view = &view_apply},
    {.name = "find",
        .help = "look for unreachable nodes at new addresses",
        .about = "Reunites a cluster whose hosts were all renumbered. Run it on one node, with the "
                 "new addresses of the others in any order. It needs no quorum, and nodes "
                 "authenticate each other as usual. Exits with 1 if a node remains unreachable.",
        .example = "karctl node find 192.0.2.2 192.0.2.3",
        .arguments = {{"ADDRESS", OF_TEXT, .many = true}},
        .options = O_BIT(O_YES) | O_BIT(O_TIMEOUT) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.find",
        .build = build_node_find,
        .view = &view_found},
    {.name = "replace",
        .help = "replace a lost node with a new host",
        .about =
            "First join the new host under a temporary name. This command then gives it the old "
            "node's name, labels, roles and objects: VLANs, switches, ports and tunnel endpoints. "
            "It shows the plan first. NEW defaults to this node.\n\nThe old node's access is "
            "revoked. Keep that host powered off, or it continues to use the same addresses.",
        .example = "karctl node replace n3 --dry-run\nkarctl node replace n3 -m 'new mainboard'",
        .arguments = {{"OLD", OF_OBJECT}, {"NEW", OF_OBJECT, .optional = true}},
        .options = CHANGING_ONCE & ~(O_BIT(O_PROVISIONAL) | O_BIT(O_CONFIRM) | O_BIT(O_DETAILS)),
        .plan_first = true,
        .run = run_change,
        .method = "node.replace",
        .build = build_node_replace,
        .view = &view_apply},
    {.name = "pause",
        .help = "suspend changes and drift repair on a node",
        .about = "Use this for manual maintenance. kard reports drift without repairing it, and "
                 "new changes wait. The pause ends at its timeout or at a reboot. Restarting kard "
                 "does not end it. NAME defaults to this node.",
        .example = "karctl node pause n2 --for 30m -m 'new cables'\nkarctl node pause",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = O_BIT(O_FOR) | PREVIEWING | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) |
                   O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.pause",
        .build = build_node_pause,
        .view = &view_paused},
    {.name = "resume",
        .help = "end the pause of a node",
        .about = "Applies the waiting changes and repairs drift. --dry-run shows the operations.",
        .example = "karctl node resume n2 --dry-run\nkarctl node resume n2",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = PREVIEWING | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.resume",
        .build = build_node_pause,
        .view = &view_resumed},
    {.name = "drain",
        .help = "put a node into maintenance",
        .about = "The node hands over its vote and its exits, and raises no alerts until karctl "
                 "node undrain is run, also across reboots. Lists the guests that are still "
                 "connected; kar does not move them. Exits with 0 if the host can be stopped, and "
                 "with 1 if guests remain or are unknown, an exit cannot move, or the quorum needs "
                 "its vote. Run it again to check again. NAME defaults to this node.",
        .example = "karctl node drain n2 -m 'kernel upgrade'\nkarctl node drain",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = PREVIEWING | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) |
                   O_BIT(O_TIMEOUT) | O_BIT(O_OUTPUT),
        .run = run_drain,
        .method = "node.drain",
        .build = build_node_pause,
        .view = &view_drained},
    {.name = "undrain",
        .help = "end the maintenance of a node",
        .about = "Its faults raise alerts again, and it can become a voting node. NAME defaults "
                 "to this node.",
        .example = "karctl node undrain n2",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = PREVIEWING | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.undrain",
        .build = build_node_pause,
        .view = &view_undrained},
    {.name = "retry",
        .help = "reapply the changes that a node has rolled back",
        .about = "A node rolls back a change that cuts it off, and keeps the previous "
                 "configuration until the object is edited or this command is run. The new attempt "
                 "is checked too, unless --force is given. NAME defaults to this node.",
        .example = "karctl node retry n2\nkarctl node retry n2 --force",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_NO_WAIT) | O_BIT(O_OUTPUT),
        .run = run_retry,
        .method = "node.retry",
        .build = build_node_retry,
        .view = &view_retried},
    {.name = "rebuild",
        .alias = "restart",
        .help = "delete and recreate a node's interfaces, without a reboot",
        .about = "Recreates the bonds, VLANs, switches and tunnels that kar created on the node, "
                 "which interrupts their traffic briefly. Guests keep their interfaces and are "
                 "reattached. Adopted interfaces remain. Asks for confirmation on a terminal, and "
                 "requires --yes without one. NAME defaults to this node.",
        .example = "karctl node rebuild n2 --dry-run\nkarctl node rebuild n2",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_DRY_RUN) | O_BIT(O_NO_WAIT) |
                   O_BIT(O_TIMEOUT) | O_BIT(O_OUTPUT),
        .run = run_retry,
        .method = "node.rebuild",
        .build = build_node_retry,
        .view = &view_rebuilt},
    {.name = "remove",
        .help = "remove a node from the cluster, even if it is unreachable",
        .about = "Requires the quorum. Revokes the node's access, deletes the objects that exist "
                 "only on "
                 "it, and removes it from node lists. Its name and VNIs become available again. "
                 "The host's network is left unchanged. Asks for confirmation on a terminal. "
                 "Without a terminal, prints its warnings and continues.",
        .example = "karctl node remove n3 -m 'hardware failure'\nkarctl node remove n3 "
                   "--dry-run\nkarctl node remove n3 --with-admitted -m 'key compromised'\nkarctl "
                   "node remove n1 n3 --lost --force",
        .arguments = {{"NAME", OF_OBJECT, .many = true}},
        .options = PREVIEWING | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) |
                   O_BIT(O_WITH_ADMITTED) | O_BIT(O_LOST) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.remove",
        .build = build_node_remove,
        .view = &view_member_changed},
    {NULL},
};

const struct kind_cli cli_of_node = {
    .help = "nodes of the cluster",
    .one = "a node",
    .many = "nodes",
    .list = &view_nodes,
    .commands = commands,
};
