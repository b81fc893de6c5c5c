/* view_topology.c: the cabling as a tree: switches and segments with their hosts, then each node
 * with its NICs. */
#include "cli/views/view.h"

static size_t count(const struct value *list)
{
    return value_is(list, VALUE_LIST) ? list->n : 0;
}

static const char *text_of(const struct value *v, const char *member)
{
    const char *text = value_get_text(v, member);
    return text ? text : "";
}

static struct table branches_start(size_t columns)
{
    struct table t = TABLE_INIT;
    for (size_t i = 0; i < columns; i++)
        table_add_column(&t, "", false, i > 0);
    return t;
}

static const char *branch(const struct screen *s, bool is_last)
{
    if (s->utf8)
        return is_last ? "└─" : "├─";
    return is_last ? "`-" : "|-";
}

static void branches_print(struct screen *s, struct table *t)
{
    if (table_rows(t) > 0)
        table_print(t, s, false, 0);
    table_done(t);
}

static void peer_add(struct table *t, const struct value *peer)
{
    const char *port = text_of(peer, "port");
    table_printf(t, STYLE_PLAIN, "%s%s%s", text_of(peer, "name"), port[0] ? " " : "", port);
}

static void print_switch(struct screen *s, const struct value *v)
{
    const struct value *nics = value_get(v, "nics");
    const char *address = text_of(v, "address");
    struct table t = branches_start(2);
    screen_style(s, STYLE_STRONG, "switch %s", text_of(v, "name"));
    screen_style(
        s, STYLE_DIM, " (chassis %s%s%s)", text_of(v, "chassis"), address[0] ? ", " : "", address);
    screen_printf(s, "\n");
    for (size_t i = 0; i < count(nics); i++) {
        table_printf(
            &t, STYLE_PLAIN, "%s %s", branch(s, i + 1 == nics->n), text_of(nics->v[i], "port"));
        table_printf(
            &t, STYLE_PLAIN, "%s %s", text_of(nics->v[i], "node"), text_of(nics->v[i], "nic"));
    }
    branches_print(s, &t);
}

static void print_segment(struct screen *s, const struct value *v)
{
    const struct value *nics = value_get(v, "nics"), *others = value_get(v, "neighbors");
    size_t left = count(nics) + count(others);
    screen_style(s, STYLE_STRONG, "%s", text_of(v, "name"));
    screen_style(s, STYLE_DIM, " (inferred: a switch without LLDP)");
    screen_printf(s, "\n");
    for (size_t i = 0; i < count(nics); i++)
        screen_printf(s, "%s %s %s\n", branch(s, --left == 0), text_of(nics->v[i], "node"),
            text_of(nics->v[i], "nic"));
    for (size_t i = 0; i < count(others); i++)
        screen_printf(s, "%s %s %s %s\n", branch(s, --left == 0), text_of(others->v[i], "type"),
            text_of(others->v[i], "name"), text_of(others->v[i], "port"));
}

static void print_node(struct screen *s, const struct value *v)
{
    const struct value *nics = value_get(v, "nics");
    struct table t = branches_start(s->wide ? 4 : 2);
    screen_style(s, STYLE_STRONG, "node %s", text_of(v, "name"));
    if (value_get(v, "rack"))
        screen_style(s, STYLE_DIM, " (rack %s)", text_of(v, "rack"));
    screen_printf(s, "%s\n", count(nics) ? "" : ": no physical NIC");
    for (size_t i = 0; i < count(nics); i++) {
        const struct value *nic = nics->v[i];
        const char *bond = text_of(nic, "bond");
        table_printf(&t, STYLE_PLAIN, "%s %s%s%s", branch(s, i + 1 == nics->n),
            text_of(nic, "name"), bond[0] ? " in " : "", bond);
        if (value_get(nic, "peer"))
            peer_add(&t, value_get(nic, "peer"));
        else
            table_add(&t, STYLE_DIM, value_get_bool(nic, "link", false) ? "unknown" : "no link");
        if (s->wide) {
            table_add(&t, STYLE_PLAIN, text_of(nic, "mac"));
            table_add(&t, STYLE_PLAIN, text_of(nic, "role"));
        }
    }
    branches_print(s, &t);
}

static void print_difference(struct screen *s, const struct value *v)
{
    screen_style(s, STYLE_WARN, "%s %s", state_mark(s, "warn"), reason_what(v));
    screen_printf(s, "\n    why: %s\n    fix: %s\n", text_of(v, "why"), text_of(v, "advice"));
}

static void print_topology(struct screen *s, const struct value *result)
{
    static const struct {
        const char *member;
        void (*print)(struct screen *s, const struct value *v);
    } parts[] = {{"switches", print_switch}, {"segments", print_segment}, {"nodes", print_node},
        {"differences", print_difference}};
    bool is_first = true;
    for (size_t i = 0; i < sizeof(parts) / sizeof(parts[0]); i++) {
        const struct value *list = value_get(result, parts[i].member);
        for (size_t k = 0; k < count(list); k++, is_first = false) {
            screen_printf(s, "%s", is_first ? "" : "\n");
            parts[i].print(s, list->v[k]);
        }
    }
}

static void remark_topology(struct screen *s, const struct value *result)
{
    long long more = (long long)value_get_int(result, "differences_total", 0) -
                     (long long)count(value_get(result, "differences"));
    if (more > 0)
        screen_printf(s, "%lld more nodes are cabled differently; use --node to see one\n", more);
    silent_print(s, result);
}

static int exit_of_topology(const struct value *result)
{
    return count(value_get(result, "differences")) ? EXIT_DIFFERS : EXIT_DONE;
}

const struct view view_topology = {.print = print_topology,
    .names = "nodes",
    .remark = remark_topology,
    .exit = exit_of_topology,
    .is_polled = true};
