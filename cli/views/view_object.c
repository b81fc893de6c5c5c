/* view_object.c: objects in full (show). */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "cli/commands/ping.h"
#include "cli/human.h"
#include "cli/views/snippets.h"
#include "cli/views/view.h"
#include "cli/views/view_project.h"
#include "cli/views/view_router.h"
#include "intent/project/spec.h"

void line_add(struct table *t, const char *label, enum style style, const char *text)
{
    if (!text || !*text)
        return;
    table_add(t, STYLE_DIM, label);
    table_add(t, style, text);
}

void line_value(struct table *t, const char *label, const struct value *v, const char *unit)
{
    struct buf b = BUF_INIT;

    if (v) {
        value_to_words(v, ", ", &b);
        if (unit && value_is(v, VALUE_INT))
            buf_printf(&b, " %s", unit);
        line_add(t, label, STYLE_PLAIN, buf_cstr(&b));
    }
    buf_done(&b);
}

/* "stp priority" for stp_priority, "ageing" for ageing_s: the unit stands after the value. */
static void label_of(const struct field *f, char ret_text[LABEL_TEXT])
{
    size_t n = strlen(f->name), unit = f->unit ? strlen(f->unit) : 0;

    if (unit && n > unit + 1 && f->name[n - unit - 1] == '_' &&
        strcmp(f->name + n - unit, f->unit) == 0)
        n -= unit + 1;
    snprintf(ret_text, LABEL_TEXT, "%.*s", (int)n, f->name);
    for (char *p = ret_text; *p; p++)
        if (*p == '_')
            *p = ' ';
}

/* A list of maps (ends of a tunnel): one line each. */
static void lines_phrases(struct table *t, const char *label, const struct value *list)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        struct buf b = BUF_INIT;
        value_to_phrase(list->v[i], &b);
        line_add(t, i == 0 ? label : " ", STYLE_PLAIN, buf_cstr(&b));
        buf_done(&b);
    }
}

/* A default can depend on other fields, as an overlay's port does on its encapsulation. */
static const struct value *default_of(
    const struct kind_info *kind, const struct value *spec, const struct field *f)
{
    struct value *others = value_is(spec, VALUE_MAP) ? value_clone(spec) : value_map();

    value_set(others, f->name, NULL);
    const struct value *v = schema_value(kind, others, f->name, NULL); /* a constant */
    value_free(others);
    return v;
}

static void line_default(
    struct table *t, const char *label, const struct field *f, const struct value *v)
{
    struct buf b = BUF_INIT;

    if (!v)
        return;
    value_to_words(v, ", ", &b);
    if (f->unit && value_is(v, VALUE_INT))
        buf_printf(&b, " %s", f->unit);
    buf_add_str(&b, " (default)");
    line_add(t, label, STYLE_DIM, buf_cstr(&b));
    buf_done(&b);
}

static bool is_visible(const struct screen *s, const struct field *f)
{
    return !s->project || project_sees(f, NULL);
}

/* Most switches and overlays serve no guests, and these defaults would suggest that they do. */
static bool default_applies(
    const struct kind_info *kind, const struct value *spec, const struct field *f)
{
    bool has_subnet = value_get(spec, "subnet") || value_get_bool(spec, "nat", false);
    bool is_switch = kind == &schema_kinds[KIND_SWITCH];
    bool has_leases = value_get(spec, "dhcp_range") || (is_switch && has_subnet);
    if (strcmp(f->name, "lease_s") == 0)
        return has_leases || value_get(spec, "static_leases");
    if (is_switch && strcmp(f->name, "nat") == 0)
        return has_subnet;
    if (strcmp(f->name, "reach_nodes") == 0)
        return value_get_bool(spec, "nat", false);
    if (is_switch && strcmp(f->name, "isolate") == 0)
        return has_leases || value_get(spec, "firewall");
    return true;
}

static void lines_of_spec(const struct screen *s, struct table *t, const struct kind_info *kind,
    const struct value *object)
{
    const struct value *spec = value_get(object, "spec");

    for (const struct field *f = kind->fields; f->name; f++) {
        const struct value *v = value_get(spec, f->name);
        char label[LABEL_TEXT];
        label_of(f, label);
        if (strcmp(f->name, "vni") == 0 && value_get(object, "vni"))
            line_value(t, label, value_get(object, "vni"), NULL);
        else if (v && f->type == F_STRUCT)
            lines_phrases(t, label, v);
        else if (v)
            line_value(t, label, v, f->unit);
        else if (f->otherwise && is_visible(s, f) && default_applies(kind, spec, f))
            line_default(t, label, f, default_of(kind, spec, f));
    }
}

static void line_traffic(
    struct table *t, const char *label, const struct value *stats, const char *direction)
{
    char member[32], bytes[HUMAN_TEXT], packets[HUMAN_TEXT];
    int64_t n[4];
    static const char *const what_[] = {"bytes", "packets", "errors", "dropped"};

    for (size_t i = 0; i < 4; i++) {
        snprintf(member, sizeof(member), "%s_%s", direction, what_[i]);
        n[i] = value_get_int(stats, member, -1);
    }
    if (n[0] < 0)
        return;
    struct err_text text;
    line_add(t, label, n[2] > 0 || n[3] > 0 ? STYLE_WARN : STYLE_PLAIN,
        err_text_format(&text, "%s in %s packets, %lld errors, %lld dropped",
            bytes_format((uint64_t)n[0], bytes),
            count_format(n[1] < 0 ? 0 : (uint64_t)n[1], packets), (long long)(n[2] < 0 ? 0 : n[2]),
            (long long)(n[3] < 0 ? 0 : n[3])));
}

void lines_of_stats(struct table *t, const struct value *stats)
{
    line_traffic(t, "received", stats, "rx");
    line_traffic(t, "sent", stats, "tx");
}

static void line_interface(struct table *t, const char *label, const struct value *live)
{
    const char *ifname = value_get_text(live, "ifname");
    struct err_text text;

    if (ifname || value_get(live, "carrier")) /* a project does not get the name */
        line_add(t, label, STYLE_PLAIN,
            err_text_format(&text, "%s%s%s, %s", ifname ? ifname : "", ifname ? ", " : "",
                value_get_bool(live, "up", false) ? "up" : "down",
                value_get_bool(live, "carrier", false) ? "carrier" : "no carrier"));
}

/* "12 of 1024 in use, ageing time 300 s"; an older agent may not count them. */
static void line_drops(struct table *t, const struct value *drops)
{
    static const char *const texts[][2] = {
        {"mac", "by the guard for their MAC address"},
        {"address", "by the guard for their IP address"},
        {"protocol", "by the guard for their VLAN tag or protocol"},
        {"server", "by the guard as from a DHCP server or router"},
        {"flood", "by storm control"},
        {"rate", "by the rate limit"},
        {"connections", "by the connection limit"},
        {"projects", "of these by the limit of all projects"},
        {"resolve", "by the address resolution limit"},
        {"addresses", "by the IP address limit"},
        {"macs", "by the MAC address limit"},
    };
    const char *label = "dropped";
    struct err_text text;

    for (size_t i = 0; i < ARRAY_LEN(texts); i++) {
        long long n = value_get_int(drops, texts[i][0], 0);
        if (n == 0)
            continue;
        line_add(t, label, STYLE_PLAIN, err_text_format(&text, "%lld %s", n, texts[i][1]));
        label = "";
    }
}

static void line_mac_table(struct table *t, const struct value *macs)
{
    int64_t used = value_get_int(macs, "used", -1), max = value_get_int(macs, "max", 0);
    struct buf b = BUF_INIT;

    if (!value_is(macs, VALUE_MAP))
        return;
    if (used >= 0)
        buf_printf(&b, "%lld", (long long)used);
    if (max > 0)
        buf_printf(&b, "%s%lld", used >= 0 ? " of " : "limit ", (long long)max);
    if (used >= 0)
        buf_add_str(&b, " in use");
    if (value_get(macs, "ageing_s"))
        buf_printf(&b, "%sageing time %lld s", b.n ? ", " : "",
            (long long)value_get_int(macs, "ageing_s", 0));
    line_add(t, "mac table", STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

static void line_learning(struct table *t, const struct value *learning)
{
    static const char *const members[] = {"macs", "local_macs", "ips", "local_ips", "duplicates"};
    long long n[sizeof(members) / sizeof(*members)];
    struct err_text text;

    for (size_t i = 0; i < sizeof(n) / sizeof(*n); i++)
        n[i] = value_get_int(learning, members[i], 0);
    if (learning)
        line_add(t, "gossip", n[4] > 0 ? STYLE_WARN : STYLE_PLAIN,
            err_text_format(&text, "%lld MAC (%lld local), %lld IP (%lld local), %lld frozen", n[0],
                n[1], n[2], n[3], n[4]));
}

static void lines_of_vrf(struct table *t, const struct value *vrf)
{
    const struct value *overlays = value_get(vrf, "overlays");

    line_value(t, "routing table", value_get(vrf, "table"), NULL);
    for (size_t i = 0; value_is(overlays, VALUE_LIST) && i < overlays->n; i++) {
        const char *name = value_get_text(overlays->v[i], "name");
        struct buf b = BUF_INIT;
        buf_printf(&b, "%s: ", name ? name : "?");
        value_to_words(value_get(overlays->v[i], "gateways"), ", ", &b);
        line_add(t, "gateway", STYLE_PLAIN, buf_cstr(&b));
        buf_done(&b);
    }
}

static void line_lacp(struct table *t, const struct value *lacp)
{
    const char *partner = value_get_text(lacp, "partner");
    struct err_text text;

    if (partner)
        line_add(t, "lacp", STYLE_PLAIN,
            err_text_format(&text, "partner %s, %lld members in aggregator %lld", partner,
                (long long)value_get_int(lacp, "members", 0),
                (long long)value_get_int(lacp, "aggregator", 0)));
}

/* A guest that may send more than its switch carries. */
static void line_guest(struct table *t, const struct value *guest)
{
    const char *how = value_get_text(guest, "fix");
    struct err_text text;

    if (how)
        line_add(t, "guest", STYLE_WARN,
            err_text_format(&text, "MTU must not exceed %lld; %s",
                (long long)value_get_int(guest, "mtu", 0), how));
}

/* An overlay has its tunnel's interface below the switch that carries its name. */
static void lines_of_device(struct table *t, const struct value *device)
{
    line_interface(t, "device", device);
    line_value(t, "device mtu", value_get(device, "mtu"), "bytes");
    line_value(t, "local endpoint", value_get(device, "local"), NULL);
    lines_phrases(t, "tunnels", value_get(device, "tunnels"));
    lines_phrases(t, "forwards", value_get(device, "fdb"));
}

/* One line where the arguments are the same for every QEMU, or the agent is older than 0.3. */
static void lines_qemu(struct table *t, const struct value *live)
{
    const char *before = value_get_text(live, "qemu"), *since = value_get_text(live, "qemu_9_2");
    bool differ = before && since && strcmp(before, since) != 0;

    line_add(t, differ ? "qemu < 9.2" : "qemu", STYLE_PLAIN, before);
    line_add(t, "qemu >= 9.2", STYLE_PLAIN, differ ? since : NULL);
    const char *advice = snippet_vhost_net_advice(live);
    line_add(t, "vhost-net", STYLE_PLAIN,
        advice ? what("off: %s", advice) : value_get_text(live, "vhost_net"));
}

const char *guest_text(const struct value *port, const char *node)
{
    const struct value *live = node ? value_get(value_get(port, "live"), node) : NULL;
    const struct value *status = node ? value_get(value_get(port, "status"), node) : NULL;
    const char *presence = value_get_text(status, "presence");

    if (presence && strcmp(presence, "standby") == 0)
        return presence;
    if (presence && strcmp(presence, "running") == 0)
        return "connected";
    if (presence && strcmp(presence, "none") == 0 && value_get(port, "guest_node"))
        return "elsewhere";
    if (!value_get(live, "connected"))
        return NULL;
    return value_get_bool(live, "connected", false) ? "connected" : "disconnected";
}

void users_to_words(const struct value *link, struct buf *ret)
{
    const struct value *users = value_get(link, "used_by");

    for (size_t i = 0; value_is(users, VALUE_LIST) && i < users->n; i++) {
        if (i > 0)
            buf_add_str(ret, ", ");
        thing_to_title(users->v[i], ret);
    }
}

/* Churn has lines of its own. */
static void lines_of_members(struct table *t, const struct value *members)
{
    static const char *const churn[] = {"churned", "actor_churns", "partner_churns"};
    struct value *plain = value_is(members, VALUE_LIST) ? value_clone(members) : value_list();
    struct err_text text;

    for (size_t i = 0; i < plain->n; i++)
        for (size_t k = 0; value_is(plain->v[i], VALUE_MAP) && k < ARRAY_LEN(churn); k++)
            value_set(plain->v[i], churn[k], NULL);
    lines_phrases(t, "members", plain);
    for (size_t i = 0; i < plain->n; i++) {
        const char *name = value_get_text(members->v[i], "name");
        const char *now = value_get_text(members->v[i], churn[0]);
        long long actor = value_get_int(members->v[i], churn[1], 0);
        long long partner = value_get_int(members->v[i], churn[2], 0);
        if (name && now)
            line_add(t, i ? " " : "lacp churn", strcmp(now, "none") ? STYLE_WARN : STYLE_PLAIN,
                err_text_format(
                    &text, "%s %s; so far actor %lld, partner %lld", name, now, actor, partner));
    }
    value_free(plain);
}

static bool is_tagged(const struct value *vlan)
{
    return !value_get_bool(vlan, "untagged", false) && !value_get_bool(vlan, "pvid", false);
}

/* "1 (untagged, pvid), 10-20, 30" */
static void line_vlans(struct table *t, const struct value *vlans)
{
    struct buf b = BUF_INIT;

    for (size_t i = 0; value_is(vlans, VALUE_LIST) && i < vlans->n; i++) {
        const struct value *v = vlans->v[i];
        long long first = value_get_int(v, "vlan", 0), last = first;
        bool untagged = value_get_bool(v, "untagged", false);
        bool pvid = value_get_bool(v, "pvid", false);
        for (; is_tagged(v) && i + 1 < vlans->n && is_tagged(vlans->v[i + 1]) &&
               value_get_int(vlans->v[i + 1], "vlan", 0) - 1 == last;
             i++)
            last++;
        buf_printf(&b, "%s%lld", b.n ? ", " : "", first);
        if (last > first)
            buf_printf(&b, "-%lld", last);
        if (!is_tagged(v))
            buf_printf(&b, " (%s)", !pvid ? "untagged" : untagged ? "untagged, pvid" : "pvid");
    }
    line_add(t, "vlans", STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

static void line_users(struct table *t, const struct value *live)
{
    struct buf b = BUF_INIT;

    users_to_words(live, &b);
    line_add(t, "used by", STYLE_PLAIN, buf_cstr(&b));
    buf_done(&b);
}

static void line_firewall_drops(struct table *t, const struct value *drops)
{
    struct err_text text;

    if (drops)
        line_add(t, "firewall", STYLE_PLAIN,
            err_text_format(&text, "packets dropped: %lld in, %lld out",
                (long long)value_get_int(drops, "in", 0),
                (long long)value_get_int(drops, "out", 0)));
}

static void lines_of_live(struct table *t, const struct value *live, const char *guest)
{
    line_interface(t, "interface", live);
    line_add(t, "guest", STYLE_PLAIN, guest);
    line_value(t, "stp state", value_get(live, "stp"), NULL);
    line_value(t, "label", value_get(live, "label"), NULL);
    line_value(t, "vale port", value_get(live, "vale_name"), NULL);
    line_value(t, "connection", value_get(live, "connection"), NULL);
    line_add(t, "refused", STYLE_WARN, value_get_text(live, "refused"));
    line_add(t, "warning", STYLE_WARN, value_get_text(live, "warning"));
    if (value_get_bool(live, "dirty_logging", false))
        line_add(t, "migration", STYLE_PLAIN, "in progress; the port logs dirty pages");
    line_value(t, "guest pid", value_get(live, "pid"), NULL);
    line_value(t, "socket", value_get(live, "socket"), NULL);
    lines_qemu(t, live);
    line_value(t, "mac", value_get(live, "mac"), NULL);
    line_value(t, "mtu", value_get(live, "mtu"), "bytes");
    line_guest(t, value_get(live, "guest"));
    line_value(t, "queue length", value_get(live, "queue_length"), "packets");
    line_value(t, "qdisc", value_get(live, "qdisc"), NULL);
    line_value(t, "addresses", value_get(live, "addresses"), NULL);
    line_value(t, "parent", value_get(live, "parent"), NULL);
    line_value(
        t, value_get(live, "mac_table") ? "router" : "switch", value_get(live, "master"), NULL);
    lines_of_vrf(t, value_get(live, "vrf"));
    line_value(t, "peer", value_get(live, "peer"), NULL);
    line_value(t, "ports", value_get(live, "ports"), NULL);
    line_users(t, live);
    lines_of_members(t, value_get(live, "members"));
    line_lacp(t, value_get(live, "lacp"));
    line_vlans(t, value_get(live, "vlans"));
    lines_phrases(t, "routes", value_get(live, "routes"));
    line_mac_table(t, value_get(live, "mac_table"));
    line_learning(t, value_get(live, "learning"));
    line_firewall_drops(t, value_get(live, "firewall_drops"));
    lines_of_device(t, value_get(live, "device"));
    lines_of_probes(t, live);
    lines_of_stats(t, value_get(live, "stats"));
    line_drops(t, value_get(live, "drops"));
    line_drops(t, value_get(live, "limit_drops"));
    line_value(t, "limit", value_get(live, "connections_max"), "connections");
}

void lines_print(struct screen *s, struct table *t)
{
    table_print(t, s, false, 2);
    table_done(t);
}

struct table lines_start(void)
{
    struct table t = TABLE_INIT;

    table_add_column(&t, "", false, false);
    table_add_column(&t, "", false, false);
    return t;
}

/* Why nothing is known of a node's kernel. */
static void print_silent(struct screen *s, const struct value *object, const char *node)
{
    const struct value *silent = value_get(object, "silent");

    for (size_t i = 0; value_is(silent, VALUE_LIST) && i < silent->n; i++) {
        const struct value *reason = value_get(silent->v[i], "reason");
        const char *name = value_get_text(silent->v[i], "node");
        if (!name || strcmp(name, node) != 0)
            continue;
        screen_printf(s, "  its live state is unknown: %s\n",
            reason ? reason_what(reason) : "the node did not answer");
        reason_print(s, reason, 2);
    }
}

static void print_node(struct screen *s, const struct value *object, const char *node)
{
    const struct value *status = value_get(value_get(object, "status"), node);
    const struct value *reason = value_get(status, "reason");
    const char *state = value_get_text(status, "state");
    char age[HUMAN_TEXT];
    struct table t = lines_start();

    screen_printf(s, "\n");
    screen_style(s, STYLE_STRONG, "%s", node);
    if (state) {
        screen_printf(s, "  %s ", state_mark(s, state));
        screen_style(s, state_style(state), "%s", state);
        age_of(s, value_get_text(status, "since"), age);
        if (*age)
            screen_printf(s, " for %s", age);
        if (*reason_what(reason))
            screen_printf(s, ": %s", reason_what(reason));
    }
    screen_printf(s, "\n");
    reason_print(s, reason, 2);
    lines_of_live(&t, value_get(value_get(object, "live"), node), guest_text(object, node));
    lines_print(s, &t);
    vale_ports_print(s, value_get(value_get(value_get(object, "live"), node), "attached"));
    macs_print(s, value_get(value_get(value_get(object, "live"), node), "macs"),
        value_get_text(object, "name"), node);
    print_silent(s, object, node);
}

static void print_history(struct screen *s, const struct value *history)
{
    static const struct column columns[] = {{"CHANGE", 0, cell_id, "change"},
        {"AGE", COL_RIGHT, cell_age, "at"}, {"AUTHOR", 0, cell_text, "author"},
        {"NODE", COL_OPERATOR, cell_text, "origin"}, {"ACTION", 0, cell_text, "op"},
        {"MESSAGE", COL_OPERATOR, cell_text, "message"}, {NULL}};
    static const struct view view = {.columns = columns};
    struct table t;

    if (!value_is(history, VALUE_LIST) || history->n == 0)
        return;
    screen_printf(s, "\n");
    screen_style(s, STYLE_STRONG, "history\n");
    view_to_table(&view, s, history, &t);
    table_print(&t, s, false, 2);
    table_done(&t);
}

static void print_counters(struct screen *s, const struct value *counters)
{
    static const struct column columns[] = {{"DIRECTION", 0, cell_text, "direction"},
        {"ADMITTED", COL_RIGHT, cell_words, "packets"}, {"RULE", 0, cell_text, "rule"}, {NULL}};

    if (!value_is(counters, VALUE_LIST) || counters->n == 0)
        return;
    screen_printf(s, "\n");
    rows_print(s, columns, counters, 2);
}

/* An older agent does not list the fixed fields. */
static bool is_writable(const struct value *object, const struct field *f)
{
    const struct value *fixed = value_get(object, "fixed");

    for (size_t i = 0; value_is(fixed, VALUE_LIST) && i < fixed->n; i++)
        if (value_is(fixed->v[i], VALUE_TEXT) && strcmp(fixed->v[i]->s, f->name) == 0)
            return false;
    return !(f->flags & (FIELD_IMMUTABLE | FIELD_READ_ONLY));
}

/* -o wide: every field, with whether and to what it can be set. */
static void print_fields(struct screen *s, const struct kind_info *kind, const struct value *object)
{
    static const char *const titles[] = {"FIELD", "WRITABLE", "VALUE", "DEFAULT", "ALLOWED", NULL};
    enum { VALUE_WIDTH_MAX = 40 }; /* a value for each of many nodes would widen every row */
    struct table t = TABLE_INIT;

    for (size_t i = 0; titles[i]; i++)
        table_add_column(&t, titles[i], false, false);
    for (const struct field *f = kind->fields; f->name; f++) {
        if (!is_visible(s, f))
            continue;
        bool may_set = is_writable(object, f) && (!s->project || f->flags & FIELD_PROJECT_SETS);
        const struct value *v = f->type == F_VNI ? value_get(object, "vni") : NULL;
        v = v ? v : value_get(value_get(object, "spec"), f->name);
        const struct value *usual = default_of(kind, value_get(object, "spec"), f);
        struct buf value = BUF_INIT, otherwise = BUF_INIT, possible = BUF_INIT;
        value_to_words(v ? v : usual, ",", &value);
        if (usual != f->otherwise_value)
            value_to_words(usual, ",", &otherwise);
        bool is_long = v && (f->type == F_STRUCT || value.n > VALUE_WIDTH_MAX);
        schema_type_text(f, &possible);
        table_add(&t, STYLE_PLAIN, f->name);
        table_add(&t, STYLE_PLAIN, may_set ? "yes" : "no");
        table_add(&t, STYLE_PLAIN, is_long ? "see above" : buf_cstr(&value));
        table_add(
            &t, STYLE_PLAIN, usual == f->otherwise_value ? f->otherwise : buf_cstr(&otherwise));
        table_add(&t, STYLE_PLAIN, buf_cstr(&possible));
        buf_done(&value);
        buf_done(&otherwise);
        buf_done(&possible);
    }
    screen_printf(s, "\n");
    table_print(&t, s, true, 2);
    table_done(&t);
}

static void lines_of_guests(struct table *t, const struct value *object)
{
    const struct value *usage = value_get(object, "guest_addresses");
    const struct value *leases = value_get(object, "leases");
    struct err_text text;

    line_value(t, "guest IPv6 address", value_get(value_get(object, "guest"), "ipv6"), NULL);
    if (usage)
        line_add(t, "guest addresses", STYLE_PLAIN,
            err_text_format(&text, "%lld of %lld used, %lld reserved by nodes, %lld free",
                (long long)value_get_int(usage, "used", 0),
                (long long)value_get_int(usage, "total", 0),
                (long long)value_get_int(usage, "reserved", 0),
                (long long)value_get_int(usage, "free", 0)));
    if (leases)
        line_add(t, "leases", STYLE_PLAIN,
            err_text_format(&text, "%lld of %lld addresses leased, %lld static",
                (long long)value_get_int(leases, "dynamic", 0),
                (long long)value_get_int(leases, "range", 0),
                (long long)value_get_int(leases, "static", 0)));
}

static void lines_of_routes(struct table *t, const struct value *routes)
{
    for (size_t i = 0; value_is(routes, VALUE_LIST) && i < routes->n; i++) {
        const char *prefix = value_get_text(routes->v[i], "prefix");
        const char *port = value_get_text(routes->v[i], "port");
        const char *via = value_get_text(routes->v[i], "via");
        const char *reason = value_get_text(routes->v[i], "reason");
        if (prefix && port && reason)
            line_add(
                t, "route", STYLE_WARN, what("%s of %s is inactive: %s", prefix, port, reason));
        else if (prefix && port && via)
            line_add(t, "route", STYLE_PLAIN, what("%s via %s (%s)", prefix, via, port));
    }
}

static void print_other_edits(struct screen *s, const struct value *edits)
{
    if (!edits)
        return;
    screen_printf(s, "\n");
    conflict_print(s, edits);
}

/* A project has nothing in a node's kernel, so an active one has nothing to show there. */
static bool is_idle_project(const struct value *object, const char *node)
{
    const char *state = value_get_text(value_get(value_get(object, "status"), node), "state");
    return value_get(object, "usage") && (!state || strcmp(state, "active") == 0);
}

/* `raw` has the texts with their line ends. */
static void print_details(struct screen *s, const struct value *object, const struct value *raw)
{
    const char *kind_name = value_get_text(object, "kind"), *name = value_get_text(object, "name");
    const struct kind_info *kind = kind_name ? schema_kind(kind_name) : NULL;
    const char *id = value_get_text(object, "id"), *rev = value_get_text(object, "rev");
    const char *author = value_get_text(object, "author");
    char created[HUMAN_TEXT], changed[HUMAN_TEXT], short_id[16], short_rev[16];
    struct table t = lines_start();
    struct err_text text;
    struct node_names nodes;

    screen_style(s, STYLE_STRONG, "%s %s\n", kind_name ? kind_name : "object", name ? name : "?");
    line_value(&t, "nodes", value_get(object, "nodes"), NULL);
    line_value(&t, "interface", value_get(object, "interface"), NULL);
    line_value(&t, "guest runs on", value_get(object, "guest_node"), NULL);
    line_value(&t, "active exit node", value_get(object, "exit_node"), NULL);
    if (kind)
        lines_of_spec(s, &t, kind, object);
    lines_of_guests(&t, object);
    line_users(&t, object);
    lines_of_routes(&t, value_get(object, "routes"));
    age_of(s, value_get_text(object, "created"), created);
    age_of(s, value_get_text(object, "changed"), changed);
    if (*created)
        line_add(&t, "created", STYLE_PLAIN, err_text_format(&text, "%s ago", created));
    if (*changed)
        line_add(&t, "changed", STYLE_PLAIN,
            err_text_format(
                &text, "%s ago%s%s", changed, author ? " by " : "", author ? author : ""));
    line_value(&t, "source", value_get(object, "source"), NULL);
    if (id)
        line_add(&t, "id", STYLE_PLAIN,
            err_text_format(&text, "%s%s%s", id_short(id, short_id), rev ? ", revision " : "",
                id_short(rev, short_rev)));
    lines_print(s, &t);
    print_other_edits(s, value_get(object, "conflict"));
    print_other_edits(s, value_get(object, "pending"));
    if (kind && s->wide)
        print_fields(s, kind, object);
    print_counters(s, value_get(object, "counters"));
    router_print(s, object);
    project_print(s, object);
    object_nodes(object, &nodes);
    for (size_t i = 0; i < nodes.n; i++)
        if (!is_idle_project(object, nodes.v[i]))
            print_node(s, object, nodes.v[i]);
    free(nodes.v);
    snippets_print(s, raw);
    print_history(s, value_get(object, "history"));
}

static void print_object(struct screen *s, const struct value *raw)
{
    struct value *object = value_clone(raw);

    value_make_printable(object);
    if (value_get(object, "drops"))
        drops_print(s, object);
    else
        print_details(s, object, raw);
    value_free(object);
}

const struct view view_object = {.print = print_object, .is_verbatim = true, .is_polled = true};
