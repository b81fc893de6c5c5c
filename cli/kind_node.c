/* kind_node.c: columns and commands of the members of the cluster. */
#include <string.h>

#include "cli/human.h"
#include "cli/kind.h"

static void cell_member_state(struct table *t, const struct row *r, const char *arg)
{
    const struct value *m = value_get(r->thing, "member");
    const char *state = value_get_text(m, "member");
    bool lags = !value_get_bool(m, "in_sync", true) && state && strcmp(state, "alive") == 0;

    (void)arg;
    if (value_get_bool(m, "cloned", false))
        table_add(t, STYLE_BAD, "cloned");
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

static void cell_paused(struct table *t, const struct row *r, const char *arg)
{
    struct buf b = BUF_INIT;

    (void)arg;
    pause_to_phrase(r->screen, value_get(value_get(r->thing, "member"), "paused"), &b);
    table_add(t, STYLE_WARN, buf_cstr(&b));
    buf_done(&b);
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"STATE", 0, cell_member_state, NULL},

    {"HEARD", COL_RIGHT | COL_MAYBE | COL_SPARE, cell_member_ms, "heard_ms"},
    {"RTT", COL_RIGHT | COL_MAYBE | COL_SPARE, cell_member_ms, "rtt_ms"},
    {"DECIDES", COL_MAYBE | COL_SPARE, cell_decides, "decides"},
    {"ADDRESSES", 0, cell_field, "addresses"},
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
    {"list", .help = "list the members of the cluster", .example = "karctl node list"},
    {"show", .example = "karctl node show n1"},
    {"set", .help = "set labels, roles and the management interface of a member",
        .example = "karctl node set n1 --label rack=a --role uplink=eno1"},
    {"edit", .help = "edit labels, roles and management interface of a member as a text",
        .example = "karctl node edit n1"},
    {.name = "rename",
        .help = "give a member another name, in all that names it",
        .example = "karctl node rename n3 db1",
        .arguments = {{"NAME", OF_OBJECT}, {"NEW", OF_NEW_NAME}},
        .options = O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.rename",
        .build = build_node_rename,
        .view = &view_member_changed},
    {.name = "label",
        .help = "set or take away labels of a member",
        .about = "The same as node set --label; an empty value takes a label away.",
        .example = "karctl node label n1 rack=a tier=db\nkarctl node label n1 rack=",
        .arguments = {{"NAME", OF_OBJECT}, {"LABEL=VALUE", OF_TEXT, .many = true}},
        .options = CHANGING,
        .run = run_change,
        .method = "change.apply",
        .build = build_node_label,
        .view = &view_apply},
    {.name = "replace",
        .help = "let a new host take the place of one that is gone",
        .about =
            "The new host joins under a name of its own. Then it gets the other one's name, "
            "labels and\nroles, and all objects that name it: VLANs, switches, ports, ends of "
            "tunnels. What would\nbe done is shown first. Without NEW it is this node. The old "
            "one is locked out, and must be\nswitched off: its host would go on with the same "
            "addresses.",
        .example = "karctl node replace n3 --dry-run\nkarctl node replace n3 -m 'new mainboard'",
        .arguments = {{"OLD", OF_OBJECT}, {"NEW", OF_OBJECT, .optional = true}},
        .options = CHANGING & ~(O_BIT(O_PROVISIONAL) | O_BIT(O_CONFIRM)),
        .plan_first = true,
        .run = run_change,
        .method = "node.replace",
        .build = build_node_replace,
        .view = &view_apply},
    {.name = "pause",
        .help = "leave a member's kernel as it is for a while",
        .about = "For work by hand: kard shows drift there and does not repair it, and changes are "
                 "kept and\nwait. It ends by itself, also when the host is started anew; not when "
                 "kard is.\nWithout a name it is this node.",
        .example = "karctl node pause n2 --for 30m -m 'new cables'\nkarctl node pause",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = O_BIT(O_FOR) | O_BIT(O_DRY_RUN) | O_BIT(O_MESSAGE) | O_BIT(O_YES) |
                   O_BIT(O_FORCE) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.pause",
        .build = build_node_pause,
        .view = &view_paused},
    {.name = "resume",
        .help = "end a pause now",
        .about = "What waits is applied and drift is repaired; --dry-run shows it before.",
        .example = "karctl node resume n2 --dry-run\nkarctl node resume n2",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = O_BIT(O_DRY_RUN) | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) |
                   O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.resume",
        .build = build_node_pause,
        .view = &view_resumed},
    {.name = "retry",
        .help = "apply the changes again that a member has rolled back",
        .about =
            "A node rolls back a change that cuts it off, and keeps the previous configuration "
            "until the\nobject is edited or this command is run. The new attempt is checked "
            "too, unless --force is\ngiven. Without a name it is this node.",
        .example = "karctl node retry n2\nkarctl node retry n2 --force",
        .arguments = {{"NAME", OF_OBJECT, .optional = true}},
        .options = O_BIT(O_YES) | O_BIT(O_FORCE) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.retry",
        .build = build_node_retry,
        .view = &view_retried},
    {.name = "remove",
        .help = "take a member out of the cluster, also one that is lost",
        .about = "It is locked out at once. What stood on it alone is deleted, lists of nodes lose "
                 "it; its\nhost's network stays as it is. Its name and what it held are free "
                 "again.\nAsks "
                 "on a terminal. Without one, a reachable node with guests needs --yes or --force.",
        .example = "karctl node remove n3 -m 'burnt'\n"
                   "karctl node remove n3 --dry-run\n"
                   "karctl node remove n3 --with-admitted -m 'somebody else had its key'\n"
                   "karctl node remove n1 n3 --lost --force",
        .arguments = {{"NAME", OF_OBJECT, .many = true}},
        .options = O_BIT(O_DRY_RUN) | O_BIT(O_MESSAGE) | O_BIT(O_YES) | O_BIT(O_FORCE) |
                   O_BIT(O_WITH_ADMITTED) | O_BIT(O_LOST) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "node.remove",
        .build = build_node_remove,
        .view = &view_member_changed},
    {NULL},
};

const struct kind_cli cli_of_node = {
    .help = "the members of the cluster",
    .one = "a member",
    .many = "members",
    .list = &view_nodes,
    .commands = commands,
};
