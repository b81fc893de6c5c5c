/* kernel_view.c: the kernel's current interfaces, with their ports, addresses and other rows.
 *
 * Owns one dump per response, and an index over it, because a list of thousands of switches looks
 * up the ports of each. */
#include "agent/query/kernel_view.h"

#include <stdlib.h>
#include <string.h>

#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "agent/draft/mtu.h"
#include "agent/health/gateway.h"
#include "agent/health/limit_watch.h"
#include "agent/health/tunnel.h"
#include "agent/overlay/learning.h"
#include "agent/query/macs.h"
#include "agent/query/port_drops.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/vale.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/tunnels.h"
#include "netcfg/state/vrf.h"

/* --- the index -------------------------------------------------------------------------------- */

/* From the last to the first, so that each name's rows come in their order. */
static void rows_add(struct live_rows *r, size_t i, const char *name)
{
    yield();
    r->next[i] = (size_t)(uintptr_t)map_set_str(&r->first, name, (void *)(uintptr_t)(i + 1));
}

static size_t rows_first(const struct live_rows *r, const char *name)
{
    return (size_t)(uintptr_t)map_get_str(&r->first, name);
}

/* for (size_t i = 0; rows_each(rows, name, &i);) — the row is i - 1 */
static bool rows_each(const struct live_rows *r, const char *name, size_t *number)
{
    *number = *number ? r->next[*number - 1] : rows_first(r, name);
    return *number != 0;
}

#define INDEX(rows, list)                                        \
    do {                                                         \
        (rows)->next = mem_alloc((list).n * sizeof(size_t) + 1); \
        for (size_t i = (list).n; i-- > 0;)                      \
            rows_add(rows, i, (list).v[i].link);                 \
    } while (0)

static void index_ports(struct live *l)
{
    l->ports.next = mem_alloc(l->state.links.n * sizeof(size_t) + 1);
    for (size_t i = l->state.links.n; i-- > 0;) {
        const struct netif *link = &l->state.links.v[i];
        if (netif_has(link, NA_MASTER) && link->attr[NA_MASTER].s[0])
            rows_add(&l->ports, i, link->attr[NA_MASTER].s);
    }
}

/* An ECMP route is shown on the interface of each next hop. */
static void hops_apart(struct netstate *s)
{
    for (size_t i = 0, n = s->routes.n; i < n; i++) {
        for (size_t k = 1; k <= s->routes.v[i].more_n; k++) {
            struct netroute r = s->routes.v[i];
            struct nethop h = netroute_hop(&r, k);
            r.via = h.via;
            memcpy(r.link, h.link, sizeof(r.link));
            r.more_n = 0;
            VEC_PUSH(&s->routes, r);
        }
    }
}

/* Takes `state` over. */
static struct live live_of(struct netstate state)
{
    struct live l = {.state = state};
    index_ports(&l);
    hops_apart(&l.state);
    INDEX(&l.addrs, l.state.addrs);
    INDEX(&l.fdb, l.state.fdb);
    INDEX(&l.vlans, l.state.vlans);
    INDEX(&l.routes, l.state.routes);
    return l;
}

int live_open(struct agent *a, struct live *ret, struct err *e)
{
    struct netstate state;
    int r = converge_dump_stats(a, &state, e);
    if (r == 0)
        *ret = live_of(state);
    return r;
}

/* The port's interface, its switch, and the devices that its traffic is redirected to. */
static void add_port_links(const struct agent *a, const struct object *o, struct link_names *ret)
{
    const struct netstate *known = converge_last_actual(a);
    const char *name = IFNAME_OF(intent_ifname(a->intent, a->node, attached_ifname(a, o)));
    const char *bridge = object_text(o, "switch", a->node);
    const struct netif *link = netstate_link(known, name);
    link_names_add(ret, name);
    link_names_add(ret, o->name);
    link_names_add(ret, bridge ? bridge : "");
    link_names_add(ret, link ? netif_name(link, NA_MASTER) : "");
    ROWS_OF_LINK(known->traffics, i, name)
    link_names_add(ret, known->traffics.v[i].target);
    link_names_sort(ret);
}

int live_open_for(struct agent *a, const struct object *o, struct live *ret, struct err *e)
{
    const struct netif *link = netstate_link(converge_last_actual(a), o->name);
    struct link_names names = {0};
    struct netstate state = {0};
    if (o->kind != KIND_PORT || (link && link->kind != LINK_TAP && link->kind != LINK_VETH))
        return live_open(a, ret, e);
    add_port_links(a, o, &names);
    int r = converge_look_stats(a, &names, &state, e);
    if (r == 0)
        *ret = live_of(state);
    link_names_done(&names);
    return r;
}

static void rows_done(struct live_rows *r)
{
    map_done(&r->first);
    free(r->next);
}

void live_done(struct live *l)
{
    netstate_done(&l->state);
    rows_done(&l->ports);
    rows_done(&l->addrs);
    rows_done(&l->fdb);
    rows_done(&l->vlans);
    rows_done(&l->routes);
    *l = (struct live){0};
}

/* --- details of an interface ------------------------------------------------------------------ */

struct value *live_stats(const struct netif *link)
{
    const struct netif_stats *s = &link->stats;
    const struct {
        const char *name;
        uint64_t n;
    } rows[] = {
        {"rx_packets", s->rx_packets},
        {"rx_bytes", s->rx_bytes},
        {"rx_errors", s->rx_errors},
        {"rx_dropped", s->rx_dropped},
        {"tx_packets", s->tx_packets},
        {"tx_bytes", s->tx_bytes},
        {"tx_errors", s->tx_errors},
        {"tx_dropped", s->tx_dropped},
    };
    struct value *v = value_map();
    for (size_t i = 0; i < ARRAY_LEN(rows); i++)
        value_set_int(v, rows[i].name, (int64_t)(rows[i].n & INT64_MAX));
    return v;
}

struct value *live_addresses(const struct live *l, const char *ifname)
{
    struct value *list = value_list();
    char text[PREFIX_TEXT];
    for (size_t i = 0; rows_each(&l->addrs, ifname, &i);)
        value_add(list, value_text(prefix_format(&l->state.addrs.v[i - 1].prefix, text)));
    return list;
}

static struct value *live_ports(const struct live *l, const char *bridge)
{
    struct value *list = value_list();
    for (size_t i = 0; rows_each(&l->ports, bridge, &i);)
        if (!netif_serves_dhcp(&l->state.links.v[i - 1]))
            value_add(list, value_text(l->state.links.v[i - 1].name));
    return list;
}

static void set_churn(struct value *member, const struct bond_member *m)
{
    if (!m->partner_churn.known)
        return;
    bool actor = m->actor_churn.churned, partner = m->partner_churn.churned;
    value_set_text(member, "churned",
        actor && partner ? "both"
        : actor          ? "actor"
        : partner        ? "partner"
                         : "none");
    value_set_int(member, "actor_churns", m->actor_churn.count);
    value_set_int(member, "partner_churns", m->partner_churn.count);
}

/* The members of a bond, with the reason if LACP excluded one (health/lacp.h). */
static struct value *live_members(const struct live *l, const struct netif *bond)
{
    struct value *list = value_list();
    for (size_t i = 0; rows_each(&l->ports, bond->name, &i);) {
        const struct netif *link = &l->state.links.v[i - 1];
        const struct bond_member *m = &link->member;
        struct value *v = value_add(list, value_map());
        value_set_text(v, "name", link->name);
        value_set_text(v, "state", !m->link ? "no link" : m->backup ? "backup" : "active");
        value_set_int(v, "failures", m->failures);
        if (!m->aggregator)
            continue;
        value_set_int(v, "aggregator", m->aggregator);
        value_set_text(v, "lacp",
            !(m->partner & LACP_SYNCHRONIZED)        ? "no partner"
            : m->aggregator != bond->lacp.aggregator ? "apart"
                                                     : "agreed");
        set_churn(v, m);
    }
    return list;
}

static struct value *live_lacp(const struct bond_lacp *lacp)
{
    char text[MAC_TEXT];
    struct value *v = value_map();
    value_set_int(v, "aggregator", lacp->aggregator);
    value_set_int(v, "members", lacp->members);
    value_set_text(v, "partner", mac_format(&lacp->partner, text));
    return v;
}

static struct value *live_routes(const struct live *l, const char *ifname)
{
    struct value *list = value_list();
    char text[PREFIX_TEXT];
    for (size_t i = 0; rows_each(&l->routes, ifname, &i);) {
        const struct netroute *r = &l->state.routes.v[i - 1];
        struct value *v = value_add(list, value_map());
        value_set_text(v, "dst", r->dst.len ? prefix_format(&r->dst, text) : "default");
        if (r->via.family)
            value_set_text(v, "via", ip_format(&r->via, text));
        value_set_int(v, "metric", r->metric);
        value_set_int(v, "table", r->table);
    }
    return list;
}

static struct value *live_fdb(const struct live *l, const char *ifname)
{
    struct value *list = value_list();
    char text[IP_TEXT];
    for (size_t i = 0; rows_each(&l->fdb, ifname, &i);) {
        const struct netfdb *f = &l->state.fdb.v[i - 1];
        if (f->dst.family == 0)
            continue; /* the bridge's half of a static entry */
        struct value *v = value_add(list, value_map());
        value_set_text(v, "mac", mac_format(&f->mac, text));
        value_set_text(v, "dst", ip_format(&f->dst, text));
        if (f->port)
            value_set_int(v, "port", f->port);
        if (f->vni)
            value_set_int(v, "vni", f->vni);
    }
    return list;
}

static struct value *live_vlans(const struct live *l, const char *ifname)
{
    struct value *list = value_list();
    for (size_t i = 0; rows_each(&l->vlans, ifname, &i);) {
        const struct netvlan *f = &l->state.vlans.v[i - 1];
        struct value *v = value_add(list, value_map());
        value_set_int(v, "vlan", f->vid);
        value_set_bool(v, "untagged", f->untagged);
        value_set_bool(v, "pvid", f->pvid);
    }
    return list;
}

/* Of a bridge: how full its MAC table is. */
static struct value *live_mac_table(const struct netif *link)
{
    struct value *v = value_map();
    bool limited = netif_has(link, NA_BR_FDB_MAX_LEARNED);
    if (link->macs_learned >= 0)
        value_set_int(v, "used", link->macs_learned);
    value_set_int(v, "max", limited ? (int64_t)link->attr[NA_BR_FDB_MAX_LEARNED].u : 0);
    if (netif_has(link, NA_BR_AGEING))
        value_set_int(v, "ageing_s", (int64_t)link->attr[NA_BR_AGEING].u / 100);
    return v;
}

bool live_is_balancer_address(const struct netstate *s, const struct netaddr *a)
{
    const struct netif *l = netstate_link(s, a->link);
    return a->prefix.len == ip_bits(&a->prefix.ip) && l && l->ours &&
           (l->kind == LINK_BRIDGE || l->kind == LINK_VRF) && netstate_in_vrf(s, a->link);
}

static struct value *live_gateway_addresses(const struct live *l, const char *bridge)
{
    struct value *list = value_list();
    for (size_t i = 0; rows_each(&l->addrs, bridge, &i);) {
        const struct netaddr *a = &l->state.addrs.v[i - 1];
        if (!live_is_balancer_address(&l->state, a))
            value_add(list, value_text(prefix_format(&a->prefix, (char[PREFIX_TEXT]){0})));
    }
    return list;
}

/* Of a router: its table, and the gateway addresses on each of its switches. */
static struct value *live_vrf(const struct live *l, const struct netif *vrf)
{
    struct value *v = value_map();
    value_set_int(v, "table", (int64_t)netif_uint(vrf, NA_VRF_TABLE));
    struct value *list = value_set(v, "overlays", value_list());
    for (size_t i = 0; rows_each(&l->ports, vrf->name, &i);) {
        const struct netif *link = &l->state.links.v[i - 1];
        if (link->kind != LINK_BRIDGE)
            continue;
        struct value *overlay = value_add(list, value_map());
        value_set_text(overlay, "name", NETIF_TITLE(link));
        value_set(overlay, "gateways", live_gateway_addresses(l, link->name));
    }
    return v;
}

/* --- an interface, an object ------------------------------------------------------------------ */

static void set_name(
    struct value *v, const char *member, const struct netif *link, enum netattr attr)
{
    if (netif_has(link, attr) && link->attr[attr].s[0])
        value_set_text(v, member, link->attr[attr].s);
}

static void set_list(struct value *v, const char *member, struct value *list)
{
    if (list->n)
        value_set(v, member, list);
    else
        value_free(list);
}

/* NULL: the link is no port of a bridge that runs STP. */
static const char *stp_state(const struct live *l, const struct netif *link)
{
    static const char *const texts[] = {
        "disabled", "listening", "learning", "forwarding", "blocking"};
    const struct netif *bridge = netstate_link(&l->state, netif_name(link, NA_MASTER));
    bool runs = bridge && netif_uint(bridge, NA_BR_STP) != 0;
    return runs && link->port_state < ARRAY_LEN(texts) ? texts[link->port_state] : NULL;
}

static struct value *live_link(const struct live *l, const struct netif *link)
{
    char text[MAC_TEXT];
    struct value *v = value_map();
    value_set_text(v, "ifname", link->name);
    value_set_bool(v, "up", netif_has(link, NA_UP) && link->attr[NA_UP].u);
    value_set_bool(v, "carrier", link->carrier);
    if (netif_has(link, NA_MAC) && link->kind != LINK_VRF)
        value_set_text(v, "mac", mac_format(&link->attr[NA_MAC].mac, text));
    if (netif_has(link, NA_MTU) && link->kind != LINK_VRF)
        value_set_int(v, "mtu", (int64_t)link->attr[NA_MTU].u);
    value_set(v, "addresses", live_addresses(l, link->name));
    set_name(v, "parent", link, NA_PARENT);
    set_name(v, "master", link, NA_MASTER);
    set_name(v, "peer", link, NA_VETH_PEER);
    value_set_text(v, "stp", stp_state(l, link));
    if (link->kind == LINK_BRIDGE) {
        value_set(v, "ports", live_ports(l, link->name));
        value_set(v, "mac_table", live_mac_table(link));
    }
    if (link->kind == LINK_VRF)
        value_set(v, "vrf", live_vrf(l, link));
    if (link->kind == LINK_BOND)
        value_set(v, "members", live_members(l, link));
    if (link->lacp.aggregator)
        value_set(v, "lacp", live_lacp(&link->lacp));
    set_list(v, "routes", live_routes(l, link->name));
    set_list(v, "vlans", live_vlans(l, link->name));
    value_set(v, "stats", live_stats(link));
    return v;
}

static bool link_is_of(const struct netif *link, const struct object *o)
{
    return link && link->ours && ID_EQ(&link->owner, &o->id);
}

/* An object's main interface: the one with its name. */
static const struct netif *link_main(
    const struct agent *a, const struct live *l, const struct object *o)
{
    const struct netif *link = netstate_link(
        &l->state, intent_ifname(a->intent, a->node, attached_ifname(a, o)));
    bool borrows = o->kind == KIND_NIC || (o->kind == KIND_PORT && netif_is_stand_in(link)) ||
                   (o->kind == KIND_PORT && !strcmp(object_text(o, "type", a->node), "existing"));
    return borrows || link_is_of(link, o) ? link : NULL;
}

/* Geneve and gretap: every device with its remote endpoint, and the counters of all together. */
static void live_tunnels(const struct live *l, const struct netif *first, struct value *device)
{
    struct value *list = value_set(device, "tunnels", value_list());
    struct netif sum = {0};
    char text[IP_TEXT];
    size_t i = (size_t)(first - l->state.links.v) + 1;
    for (const struct netif *link = first; link;
         link = netstate_each_mesh_device(&l->state, &first->owner, &i)) {
        struct value *v = value_add(list, value_map());
        value_set_text(v, "ifname", link->name);
        value_set_text(v, "remote", ip_format(&link->attr[NA_VX_REMOTE].ip, text));
        netif_stats_add(&sum.stats, &link->stats);
    }
    value_set(device, "stats", live_stats(&sum));
}

/* An overlay's tunnel device; the overlay's name belongs to its switch. */
static struct value *live_device(const struct live *l, const struct object *overlay)
{
    char text[IP_TEXT];
    const struct netif *link = netstate_tunnel(&l->state, overlay);
    if (!link_is_of(link, overlay))
        return NULL;
    struct value *v = live_link(l, link);
    if (netif_has(link, NA_VX_LOCAL))
        value_set_text(v, "local", ip_format(&link->attr[NA_VX_LOCAL].ip, text));
    value_set(v, "fdb", live_fdb(l, link->name));
    if (link->kind != LINK_VXLAN)
        live_tunnels(l, link, v);
    return v;
}

/* The other ports of the switch or fast switch whose uplink the VLAN is. */
static int64_t ports_above(const struct agent *a, const struct live *l, const struct object *vlan,
    const struct netif *link)
{
    const struct object *vale = vale_above(a->intent, vlan, a->node), *o;
    const char *bridge = netif_name(link, NA_MASTER);
    int64_t n = 0;
    for (size_t i = 0; vale && (o = intent_each_on(a->intent, a->node, KIND_PORT, &i));)
        n += vale_of_port(a->intent, o, a->node) == vale;
    for (size_t i = 0; !vale && bridge[0] && rows_each(&l->ports, bridge, &i);)
        n += &l->state.links.v[i - 1] != link;
    return n;
}

static void add_tap_queue(const struct netstate *s, const struct netif *link, struct value *to)
{
    if (netif_has(link, NA_TUN_QUEUE_LENGTH))
        value_set_int(to, "queue_length", (int64_t)netif_uint(link, NA_TUN_QUEUE_LENGTH));
    ROWS_OF_LINK(s->traffics, i, link->name)
    {
        if (s->traffics.v[i].role == TRAFFIC_QDISC)
            value_set_text(to, "qdisc", qdisc_name(s->traffics.v[i].qdisc));
    }
}

struct value *live_object(const struct agent *a, const struct live *l, const struct object *o)
{
    struct value *v = value_map();
    const struct netif *link = intent_on_node(a->intent, o, a->node) ? link_main(a, l, o) : NULL;
    struct value *gateways = gateways_value(a, &o->id);
    if (!link && gateways) /* a route */
        value_set(value_set(v, a->node, value_map()), "gateways", gateways);
    if (!link)
        return v;
    struct value *here = value_set(v, a->node, live_link(l, link));
    value_set(here, "gateways", gateways);
    value_set(here, "ends", tunnel_ends_value(a, &o->id));
    value_set(here, "learning", learning_value(a, &o->id));
    if (o->kind == KIND_PORT) {
        value_set(here, "guest", mtu_of_guest(a, &l->state, link));
        value_set_bool(here, "connected", link->carrier);
        if (l->in_full)
            value_set(here, "drops", port_drops_value(a, &l->state, link->name));
        if (l->in_full)
            add_tap_queue(&l->state, link, here);
    }
    if (o->kind == KIND_VLAN)
        value_set_int(here, "guest_ports", ports_above(a, l, o, link));
    if (o->kind == KIND_OVERLAY)
        value_set(here, "device", live_device(l, o));
    if (l->in_full)
        set_list(here, "used_by", link_used_by(a, link));
    if (l->in_full)
        limit_watch_show(a, o, link->name, here);
    if (l->in_full && link->kind == LINK_BRIDGE)
        set_list(here, "macs", macs_of_bridge(a, &l->state, link));
    return v;
}
