/* macs.c: see query/macs.h.
 *
 * Every node reads its own MAC tables. The node that got the request merges them, applies the row
 * limit, and names the guests behind remote endpoints from the other nodes' rows. */
#include "agent/query/macs.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/self.h"
#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/overlay/learning.h"
#include "agent/peers/survey.h"
#include "agent/query/leased_guests.h"
#include "agent/requests/reply.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/ends.h"
#include "netcfg/host/uplinks.h"
#include "netcfg/state/altname.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"

enum {
    OWN_MAX = 1000,      /* of one node's own addresses: switches, tunnels, NICs */
    OWN_ALL_MAX = 65536, /* of all nodes */
};

static const char *const from_texts[] = {"port", "uplink", "tunnel"};

/* --- what is behind a port -------------------------------------------------------------------- */

enum mac_from mac_from_port(
    const struct agent *a, const struct netstate *s, const struct netif *port)
{
    const struct netif *bridge = netstate_link(s, netif_name(port, NA_MASTER));
    const struct object *o = bridge && bridge->ours ? intent_get(a->intent, &bridge->owner) : NULL;
    if (netif_is_tunnel(port))
        return MAC_FROM_TUNNEL;
    if (uplinks_include(a->intent, o, a->node, port))
        return MAC_FROM_UPLINK;
    if (port->kind == LINK_TAP || port->kind == LINK_VETH || attached_port(a, port->name))
        return MAC_FROM_PORT;
    return MAC_FROM_UPLINK;
}

const char *mac_end_node(const struct agent *a, const struct object *overlay, const struct ip *end)
{
    struct ends ends;
    const char *node = NULL;
    if (!overlay || overlay->kind != KIND_OVERLAY || !end->family)
        return NULL;
    ends_of(a->intent, overlay, &ends);
    for (size_t i = 0; i < ends.n && !node; i++) {
        struct ip address = ends_tunnel_address(a->intent, overlay, &ends.v[i]);
        if (ip_cmp(&address, end) == 0)
            node = ends.v[i].node;
    }
    ends_done(&ends);
    return node; /* owned by the intent */
}

const char *mac_guest(const struct agent *a, const char *port)
{
    const struct object *o = attached_port(a, port);
    const char *owner = o ? object_text(o, "owner", a->node) : NULL;
    return owner ? owner : a->opt.host->vm_of(a->opt.host->ctx, port);
}

/* --- this node's tables ----------------------------------------------------------------------- */

/* Caches the previous row's port: rows are grouped by port, and a port may have thousands. */
struct last_port {
    const struct netif *link;
    const struct object *owner;
    enum mac_from from;
    char *guest;
    struct ip end;
    const char *end_node;
};

static void look_at_port(const struct agent *a, const struct netstate *s,
    const struct learned_mac *m, struct last_port *p)
{
    if (!p->link || strcmp(p->link->name, m->port) != 0) {
        free(p->guest);
        *p = (struct last_port){.link = netstate_link(s, m->port)};
        p->from = p->link ? mac_from_port(a, s, p->link) : MAC_FROM_PORT;
        p->owner = p->link && p->link->ours ? intent_get(a->intent, &p->link->owner) : NULL;
        const char *guest = p->from == MAC_FROM_PORT ? mac_guest(a, m->port) : NULL;
        p->guest = guest ? mem_strdup(guest) : NULL;
    }
    if (ip_cmp(&p->end, &m->end) != 0) {
        p->end = m->end;
        p->end_node = mac_end_node(a, p->owner, &m->end);
    }
}

static struct value *mac_value(
    const struct agent *a, const struct learned_mac *m, const struct last_port *p)
{
    struct value *v = value_map();
    char text[IP_TEXT];
    value_set_text(v, "mac", mac_format(&m->mac, text));
    value_set_text(v, "switch", ifname_long_name(a->intent, a->node, m->bridge));
    if (m->vlan)
        value_set_int(v, "vlan", m->vlan);
    value_set_text(v, "node", a->node);
    value_set_text(v, "port", ifname_long_name(a->intent, a->node, m->port));
    value_set_text(v, "from", from_texts[p->from]);
    value_set_text(v, "behind", p->end_node);
    if (m->end.family)
        value_set_text(v, "end", ip_format(&m->end, text));
    value_set_text(v, "guest", p->guest);
    value_set_int(v, "idle_s", m->idle_s);
    return v;
}

/* kar's switches, and foreign bridges that have one of kar's ports. */
static bool is_switch(const struct netstate *s, const char *bridge)
{
    const struct netif *l = netstate_link(s, bridge);
    for (size_t i = 0; l && !l->ours && i < s->links.n; i++)
        if (s->links.v[i].ours && strcmp(netif_name(&s->links.v[i], NA_MASTER), bridge) == 0)
            return true;
    return l && l->ours;
}

/* bridge NULL: every switch. Appends at most `max`, returns how many there are. */
static size_t macs_read(const struct agent *a, const struct netstate *s, const struct netif *bridge,
    size_t max, struct value *ret)
{
    struct learned_macs macs = {0};
    struct last_port port = {0};
    const struct netif *master = NULL;
    struct map leased = MAP_INIT; /* the names in the leases of `master` */
    const char *last = "";
    bool shown = false;
    size_t n = 0;
    if (!a->kernel->ops->macs || a->kernel->ops->macs(a->kernel, bridge, &macs, NULL) < 0)
        return 0; /* the rest of the response is still useful */
    for (size_t i = 0; i < macs.n; i++) {
        const struct learned_mac *m = &macs.v[i];
        if (strcmp(last, m->bridge) != 0) {
            master = netstate_link(s, m->bridge);
            shown = bridge || is_switch(s, m->bridge);
            map_done(&leased);
            leased = leased_guest_names(
                a, master && master->ours ? intent_get(a->intent, &master->owner) : NULL);
        }
        last = m->bridge;
        const struct netif *l = shown ? netstate_link(s, m->port) : NULL;
        if (!shown || (l && netif_serves_dhcp(l)) || n++ >= max)
            continue;
        look_at_port(a, s, m, &port);
        struct value *row = value_add(ret, mac_value(a, m, &port));
        value_set(row, "ips", master ? learning_ips(a, master->index, &m->mac) : NULL);
        if (!port.guest)
            value_set_text(row, "guest", map_get(&leased, &m->mac, sizeof(m->mac)));
    }
    map_done(&leased);
    free(port.guest);
    free(macs.v);
    return n;
}

struct value *macs_of_bridge(
    const struct agent *a, const struct netstate *s, const struct netif *bridge)
{
    struct value *list = value_list();
    macs_read(a, s, bridge, API_MACS_OTHERWISE, list);
    return list;
}

/* The MAC addresses of this host's interfaces, which identify it in other nodes' tables. */
static struct value *own_macs(const struct netstate *s)
{
    struct value *list = value_list();
    char text[MAC_TEXT];
    for (size_t i = 0; i < s->links.n && list->n < OWN_MAX; i++) {
        const struct netif *l = &s->links.v[i];
        if (netif_has(l, NA_MAC) && mac_is_unicast(&l->attr[NA_MAC].mac))
            value_add(list, value_text(mac_format(&l->attr[NA_MAC].mac, text)));
    }
    return list;
}

/* {macs, total, known, own}: known tells whether there is such a switch here. */
static struct value *tables_here(struct agent *a, const struct value *params)
{
    const struct netstate *s;
    const char *name = value_get_text(params, "name");
    struct value *v = value_map(), *list = value_set(v, "macs", value_list());
    size_t max = (size_t)value_get_int(params, "limit", API_MACS_OTHERWISE), n = 0;
    const struct netif *bridge = NULL;
    if (converge_actual(a, &s, NULL) == 0) {
        bridge = name ? netstate_link(s, name) : NULL;
        bridge = bridge && bridge->kind == LINK_BRIDGE ? bridge : NULL;
        n = name && !bridge ? 0 : macs_read(a, s, bridge, max, list);
        value_set(v, "own", own_macs(s));
    }
    value_set_int(v, "total", (int64_t)n);
    value_set_bool(v, "known", bridge != NULL);
    return v;
}

/* --- merging the nodes' tables ---------------------------------------------------------------- */

struct owned { /* the address of a node's own interface */
    struct mac mac;
    char node[NODE_NAME_MAX + 1];
};

struct tables {
    char name[OBJECT_NAME_MAX + 1], node[NODE_NAME_MAX + 1]; /* "": all */
    size_t max;
    struct value *rows; /* at most twice `max`, then cut */
    struct {
        struct owned *v;
        size_t n, cap;
    } own;
    uint64_t total;
    bool known;    /* some node has a switch of that name */
    bool for_node; /* another node merges the tables, and gets `here` unchanged */
    struct value *here;
};

static int text_cmp(const struct value *x, const struct value *y, const char *member)
{
    const char *a = value_get_text(x, member), *b = value_get_text(y, member);
    return strverscmp(a ? a : "", b ? b : "");
}

static int row_cmp(const void *x, const void *y)
{
    static const char *const order[] = {"switch", "node", "port"};
    const struct value *a = *(const struct value *const *)x, *b = *(const struct value *const *)y;
    int c = 0;
    for (size_t i = 0; c == 0 && i < ARRAY_LEN(order); i++)
        c = text_cmp(a, b, order[i]);
    c = c ? c : strcmp(value_get_text(a, "mac"), value_get_text(b, "mac"));
    return c ? c : (int)(value_get_int(a, "vlan", 0) - value_get_int(b, "vlan", 0));
}

static void rows_cut(struct tables *t)
{
    if (t->rows->n > 1)
        qsort(t->rows->v, t->rows->n, sizeof(*t->rows->v), row_cmp);
    while (t->rows->n > t->max)
        value_free(t->rows->v[--t->rows->n]);
}

/* Copies a string from another node's response, unless it is too long. */
static void copy_text(
    struct value *to, const struct value *from, const char *member, size_t bytes_max)
{
    const struct value *v = value_get(from, member);
    if (value_is(v, VALUE_TEXT) && v->s_n <= bytes_max)
        value_set_text(to, member, v->s);
}

static void copy_int(struct value *to, const struct value *from, const char *member, int64_t max)
{
    const struct value *v = value_get(from, member);
    if (value_is(v, VALUE_INT) && v->i >= 0 && v->i <= max)
        value_set_int(to, member, v->i);
}

static void copy_ips(struct value *to, const struct value *from)
{
    const struct value *ips = value_get(from, "ips");
    struct value *list = value_is(ips, VALUE_LIST) ? value_set(to, "ips", value_list()) : NULL;
    struct ip ip;
    for (size_t i = 0; list && i < ips->n && i < LEARNING_IPS_SHOWN; i++)
        if (value_is(ips->v[i], VALUE_TEXT) && ip_parse(ips->v[i]->s, &ip) == 0)
            value_add(list, value_text(ip_format(&ip, (char[IP_TEXT]){0})));
}

/* NULL: the row is invalid. */
static struct value *row_read(const char *node, const struct value *said)
{
    const char *text = value_get_text(said, "mac"), *from = value_get_text(said, "from");
    struct mac mac;
    char mac_text[MAC_TEXT];
    size_t i = 0;
    while (i < ARRAY_LEN(from_texts) && (!from || strcmp(from, from_texts[i]) != 0))
        i++;
    if (!text || mac_parse(text, &mac) < 0 || i == ARRAY_LEN(from_texts))
        return NULL;
    struct value *v = value_map();
    value_set_text(v, "mac", mac_format(&mac, mac_text));
    copy_text(v, said, "switch", OBJECT_NAME_MAX);
    copy_int(v, said, "vlan", 4094);
    value_set_text(v, "node", node);
    copy_text(v, said, "port", OBJECT_NAME_MAX);
    value_set_text(v, "from", from_texts[i]);
    copy_text(v, said, "behind", NODE_NAME_MAX);
    copy_text(v, said, "end", IP_TEXT - 1);
    copy_text(v, said, "guest", OBJECT_NAME_MAX);
    copy_int(v, said, "idle_s", INT32_MAX);
    copy_ips(v, said);
    return v;
}

static void take_own(struct tables *t, const char *node, const struct value *own)
{
    for (size_t i = 0; value_is(own, VALUE_LIST) && i < own->n && i < OWN_MAX; i++) {
        struct owned x = {0};
        if (t->own.n == OWN_ALL_MAX || !value_is(own->v[i], VALUE_TEXT) ||
            mac_parse(own->v[i]->s, &x.mac) < 0)
            continue;
        snprintf(x.node, sizeof(x.node), "%s", node);
        VEC_PUSH(&t->own, x);
    }
}

static void take(void *ctx, const char *node, const struct value *said)
{
    struct tables *t = ctx;
    if (t->for_node) {
        t->here = value_clone(said);
        return;
    }
    take_own(t, node, value_get(said, "own"));
    const struct value *macs = value_get(said, "macs");
    size_t n = value_is(macs, VALUE_LIST) ? macs->n : 0;
    int64_t total = value_get_int(said, "total", 0);
    t->known |= value_get_bool(said, "known", false);
    t->total += total > (int64_t)n && total <= LEARNED_MACS_MAX ? (uint64_t)total : n;
    for (size_t i = 0; i < n && i < t->max; i++) {
        struct value *row = row_read(node, macs->v[i]);
        if (row)
            value_add(t->rows, row);
    }
    if (t->rows->n > t->max)
        rows_cut(t);
}

/* --- the result ------------------------------------------------------------------------------- */

static int place_cmp(const void *x, const void *y)
{
    const struct value *a = *(const struct value *const *)x, *b = *(const struct value *const *)y;
    int c = text_cmp(a, b, "mac");
    c = c ? c : text_cmp(a, b, "switch");
    return c ? c : text_cmp(a, b, "node");
}

/* Names each guest behind a tunnel from the row of the remote endpoint's node. */
static void name_far_guests(struct value *rows)
{
    struct {
        struct value **v;
        size_t n, cap;
    } local = {0};
    for (size_t i = 0; i < rows->n; i++)
        if (value_get_text(rows->v[i], "guest"))
            VEC_PUSH(&local, rows->v[i]);
    if (local.n > 1)
        qsort(local.v, local.n, sizeof(*local.v), place_cmp);
    for (size_t i = 0; local.n && i < rows->n; i++) {
        struct value *row = rows->v[i], *key = value_map();
        value_set_text(key, "mac", value_get_text(row, "mac"));
        value_set_text(key, "switch", value_get_text(row, "switch"));
        value_set_text(key, "node", value_get_text(row, "behind"));
        struct value **found = value_get_text(row, "behind")
                                   ? bsearch(&key, local.v, local.n, sizeof(*local.v), place_cmp)
                                   : NULL;
        if (found)
            value_set_text(row, "guest", value_get_text(*found, "guest"));
        value_free(key);
    }
    free(local.v);
}

static int owned_cmp(const void *x, const void *y)
{
    return memcmp(x, y, sizeof(struct mac));
}

/* Labels the addresses of other nodes' switches, tunnels and NICs, which are learned like those of
 * guests. */
static void name_nodes(struct tables *t)
{
    if (t->own.n > 1)
        qsort(t->own.v, t->own.n, sizeof(*t->own.v), owned_cmp);
    for (size_t i = 0; t->own.n && i < t->rows->n; i++) {
        struct owned key = {0}, *found;
        mac_parse(value_get_text(t->rows->v[i], "mac"), &key.mac);
        found = bsearch(&key, t->own.v, t->own.n, sizeof(*t->own.v), owned_cmp);
        if (found && !value_get_text(t->rows->v[i], "guest"))
            value_set_text(t->rows->v[i], "host", found->node);
    }
}

static int refuse_unknown(const struct tables *t, const struct survey *s, struct err *e)
{
    struct value *silent = survey_silent(s);
    int r = err_set(e, ERR_NOT_FOUND,
        what("there is no switch %s%s%s", t->name, t->node[0] ? " on " : "", t->node),
        silent ? why("%zu nodes did not respond, and none of the others has this switch", silent->n)
               : NULL,
        offer(fix("check the name"), action_list(KIND_SWITCH, NULL),
            action_list(KIND_OVERLAY, NULL)));
    value_free(silent);
    return r;
}

/* Whether the switch is configured, even if no kernel has it yet. */
static bool is_wanted(const struct agent *a, const struct tables *t)
{
    static const enum kind kinds[] = {KIND_SWITCH, KIND_OVERLAY};
    bool several = false, any = false;
    for (size_t i = 0; i < ARRAY_LEN(kinds) && !any; i++)
        any = intent_find(a->intent, kinds[i], t->name, t->node[0] ? t->node : NULL, &several) ||
              several;
    return any;
}

static struct value *end(void *ctx, struct survey *s, struct err *e)
{
    struct tables *t = ctx;
    if (t->for_node) {
        struct value *here = t->here;
        t->here = NULL;
        return here;
    }
    if (t->name[0] && !t->known && !is_wanted(survey_agent(s), t)) {
        refuse_unknown(t, s, e);
        return NULL;
    }
    rows_cut(t);
    name_far_guests(t->rows);
    name_nodes(t);
    struct value *v = value_map();
    value_set_int(v, "total", (int64_t)(t->total > t->rows->n ? t->total : t->rows->n));
    value_set(v, "macs", t->rows);
    value_set(v, "silent", survey_silent(s));
    t->rows = NULL;
    return v;
}

static void tables_free(void *ctx)
{
    struct tables *t = ctx;
    value_free(t->rows);
    value_free(t->here);
    free(t->own.v);
    free(t);
}

struct agent_task *agent_switch_macs(
    void *ctx, const struct agent_macs_ask *ask, const struct agent_sink *sink)
{
    static const struct survey_form form = {.method = "switch.macs",
        .here = tables_here,
        .take = take,
        .end = end,
        .free = tables_free};
    struct agent *a = ctx;
    struct err e;
    struct node_names nodes = {0};
    if (agent_founded(a, &e) < 0 || agent_node_known(a, ask->node, &e) < 0)
        return sink_fail(sink, &e);
    struct tables *t = MEM_NEW(struct tables);
    struct value *params = value_map();
    snprintf(t->name, sizeof(t->name), "%s", ask->name ? ask->name : "");
    snprintf(t->node, sizeof(t->node), "%s", ask->node ? ask->node : "");
    t->max = ask->limit;
    t->for_node = ask->here;
    t->rows = value_list();
    value_set_text(params, "name", ask->name);
    value_set_int(params, "limit", ask->limit);
    if (ask->here)
        node_names_add(&nodes, a->node);
    else if (ask->node)
        node_names_add(&nodes, intent_node(a->intent, ask->node)->name);
    else
        survey_everyone(a, &nodes);
    struct agent_task *task = survey_start(a, &form, t, params, &nodes, sink);
    node_names_done(&nodes);
    value_free(params);
    return task;
}
