/* kind_overlay.c: columns and examples of overlays. */
#include <string.h>

#include "cli/kinds/kind.h"
#include "cli/parse.h"
#include "cli/request.h"
#include "cli/smartos.h"

static void cell_vni(struct table *t, const struct row *r, const char *arg)
{
    (void)arg;
    if (value_is(value_get(r->thing, "vni"), VALUE_INT))
        cell_words(t, r, "vni");
    else
        cell_field(t, r, "vni");
}

static void cell_ends(struct table *t, const struct row *r, const char *arg)
{
    const struct value *ends = value_get(value_get(r->thing, "spec"), "endpoints");
    struct buf b = BUF_INIT;

    (void)arg;
    if (!value_is(ends, VALUE_LIST) || ends->n == 0) /* a mesh has one wherever it stands */
        value_to_words(value_get(r->thing, "nodes"), ",", &b);
    for (size_t i = 0; value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *node = value_get_text(ends->v[i], "node");
        const char *address = value_get_text(ends->v[i], "address");
        buf_printf(&b, "%s%s", i ? "," : "", node ? node : address ? address : "?");
    }
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

/* An overlay stands on a VLAN, on another interface, or each end on its own. */
static void cell_underlay(struct table *t, const struct row *r, const char *arg)
{
    const struct value *spec = value_get(r->thing, "spec");
    const struct value *ends = value_get(spec, "endpoints");
    const char *text = value_get_text(spec, "vlan");

    (void)arg;
    if (!text)
        text = value_get_text(spec, "underlay");
    for (size_t i = 0; !text && value_is(ends, VALUE_LIST) && i < ends->n; i++) {
        const char *node = value_get_text(ends->v[i], "node");
        if (node && r->node && strcmp(node, r->node) == 0)
            text = value_get_text(ends->v[i], "vlan");
    }
    table_add(t, STYLE_PLAIN, text);
}

/* Of the tunnel's interface; until it is there, what was asked for. */
static void cell_device(struct table *t, const struct row *r, const char *member)
{
    const struct value *v = value_get(value_get(r->live, "device"), member);
    struct buf b = BUF_INIT;

    if (!v && r->kind && schema_field(r->kind->fields, member)) {
        cell_field(t, r, member);
        return;
    }
    value_to_words(v, ",", &b);
    table_add(t, STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

static const struct column columns[] = {
    {"NAME", 0, cell_text, "name"},
    {"NODE", 0, cell_node, NULL},
    {"PROJECT", COL_OPERATOR | COL_MAYBE, cell_field, "project"},
    {"VNI", COL_RIGHT, cell_vni, NULL},
    {"UNDERLAY", COL_OPERATOR | COL_SPARE, cell_underlay, NULL},
    {"ENDPOINTS", COL_OPERATOR, cell_ends, NULL},
    {"ROUTER", COL_MAYBE, cell_field, "router"},
    {"SUBNET", COL_MAYBE | COL_SPARE, cell_subnet, NULL},
    {"ADDRESS", COL_MAYBE, cell_field, "assigned"},
    {"FIREWALL", COL_MAYBE | COL_SPARE, cell_field, "firewall"},
    {"PORT", COL_OPERATOR | COL_WIDE | COL_RIGHT, cell_field, "port"},
    {"MTU", COL_OPERATOR | COL_RIGHT | COL_SPARE, cell_device, "mtu"},
    {"DEVICE", COL_OPERATOR | COL_WIDE, cell_device, "ifname"},
    {"LEARNING", COL_OPERATOR | COL_WIDE, cell_field, "learning"},
    {"RX", COL_OPERATOR | COL_WIDE | COL_RIGHT, cell_bytes, "rx_bytes"},
    {"TX", COL_OPERATOR | COL_WIDE | COL_RIGHT, cell_bytes, "tx_bytes"},
    {"CHANGED", COL_WIDE | COL_RIGHT, cell_age, "changed"},
    {"STATUS", 0, cell_state, NULL},
    {"REASON", COL_MAYBE | COL_BELOW, cell_reason, NULL},
    {NULL},
};

const struct view view_overlays = {.noun = "overlay",
    .nouns = "overlays",
    .list = "objects",
    .columns = columns,
    .per_node = true,
    .by_name = true};

static void build_unfreeze(const struct invocation *in, struct request *r)
{
    build_of_node(in, r);
    value_set_text(r->params, "name", argument(in, 0));
}

static void print_unfrozen(struct screen *s, const struct value *result)
{
    const char *name = value_get_text(result, "name");
    int64_t n = value_get_int(result, "unfrozen", 0);

    if (n == 0)
        screen_printf(s, "overlay %s has no frozen address\n", name ? name : "?");
    else
        screen_printf(s, "unfroze %lld %s of overlay %s\n", (long long)n,
            n == 1 ? "address" : "addresses", name ? name : "?");
}

static const struct view view_unfrozen = {.print = print_unfrozen};

static const struct command commands[] = {
    {"list", .example = "karctl overlay list"},
    {"show", .options = O_BIT(O_SNIPPET), .example = "karctl overlay show tenant1"},
    {"create", .help = "create an overlay and its switch",
        .about = "An endpoint with an address but no node is a VTEP outside the cluster.",
        .example = "karctl overlay create tenant1 --vni 5001 --endpoint node=n1,vlan=storage "
                   "--endpoint address=10.0.110.9"},
    {"set", .example = "karctl overlay set tenant1 --mtu 1400"},
    {.name = "import",
        .help = "replace the static entries of an overlay with a SmartOS mapping",
        .about = "FILE is the JSON file of the SmartOS or illumos overlay plugin files, or - for "
                 "standard input. Its members ip, port, arp and ndp are used. dhcp-proxy is "
                 "ignored, because broadcasts are sent to every endpoint.",
        .example = "karctl overlay import tenant1 hosts.json",
        .arguments = {{"NAME", OF_OBJECT}, {"FILE", OF_FILE}},
        .options = CHANGING | O_BIT(O_NODE_OF),
        .run = run_change,
        .method = "change.apply",
        .build = build_overlay_import,
        .op = "set"},
    {"edit", .example = "karctl overlay edit tenant1"},
    {"rename", .help = "rename an overlay and its switch",
        .example = "karctl overlay rename tenant1 red"},
    {.name = "unfreeze",
        .help = "let the duplicate addresses of an overlay move again",
        .about =
            "With learning by gossip, an address that keeps moving between two guests is frozen "
            "at one of them. Run this after correcting the duplicate. It acts on all nodes; "
            "--node is needed only on a node that is not in the overlay.",
        .example = "karctl overlay unfreeze tenant1",
        .arguments = {{"NAME", OF_OBJECT}},
        .options = O_BIT(O_OF_NODE) | O_BIT(O_YES) | O_BIT(O_OUTPUT),
        .run = run_read,
        .method = "overlay.unfreeze",
        .build = build_unfreeze,
        .view = &view_unfrozen},
    {"delete", .help = "delete overlays and their switches",
        .example = "karctl overlay delete tenant1"},
    {NULL},
};

const struct kind_cli cli_of_overlay = {
    .help = "VXLAN, Geneve and GRE networks between nodes",
    .one = "an overlay",
    .many = "overlays",
    .list = &view_overlays,
    .commands = commands,
};
