/* flow.c: see foreign/flow.h.
 *
 * Each direction is routed on the sender's node, and only bridged on the receiver's. An exit by the
 * host routes twice: in the VRF, and then in the host (netcfg/kinds/router_exit.h). The guests of a
 * switch with a subnet are routed once, by the host. */
#include "netcfg/foreign/flow.h"

#include <netinet/icmp6.h>

#include <linux/netfilter.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/hypervisor.h"
#include "netcfg/foreign/xtables.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/state/tunnels.h"
#include "netcfg/state/vrf.h"

enum { DNS_PORT = 53, DHCP_PORT = 67 };
enum { ICMP_ECHOREPLY = 0, ICMP_ECHO = 8 }; /* their header has another struct ip */

struct direction {
    const struct flow_site *site;
    const struct guest_flow *flow;
    const struct flow_end *from, *to;
    struct crossing packet; /* without its type and interfaces */
    struct objections *objections;
};

/* --- interfaces and addresses ----------------------------------------------------------------- */

/* The only port of another program's bridge that is not a guest's; NULL: none, or several. */
static const struct netif *sole_uplink(const struct netstate *host, const struct netif *bridge)
{
    const struct netif *found = NULL;
    for (const struct netif *l = host->links.v; l < VEC_END(&host->links); l++) {
        if (l->kind == LINK_TAP || strcmp(netif_name(l, NA_MASTER), bridge->name) != 0 ||
            proxmox_nic_parse(l->name, NULL) || ifname_is_libvirts(l->name))
            continue;
        if (found != NULL)
            return NULL;
        found = l;
    }
    return found;
}

/* A switch of the host reaches the outside through its uplink. */
static struct crossing_link link_of(const struct flow_site *s, const struct netif *l)
{
    if (l == NULL || l->kind != LINK_BRIDGE)
        return (struct crossing_link){l != NULL ? l->name : NULL};
    const struct object *o = l->ours ? intent_get(s->in, &l->owner) : NULL;
    const struct netif *port = NULL;
    if (o != NULL && K_TUNNELS & 1U << o->kind)
        port = netstate_tunnel(s->actual, o);
    else if (o != NULL && object_text(o, "uplink", s->node) != NULL)
        port = netstate_link(s->actual, object_text(o, "uplink", s->node));
    else if (o == NULL)
        port = sole_uplink(s->actual, l);
    return (struct crossing_link){
        l->name, true, port != NULL && !netif_is_mesh_device(port) ? port->name : NULL};
}

/* An address outside kar may still be behind a known port of a bridge of this host. */
static struct crossing_link link_to(
    const struct flow_site *s, const struct netif *l, const struct flow_end *end)
{
    struct crossing_link link = link_of(s, l);
    const struct netif *port = end->port != NULL ? netstate_link(s->actual, end->port) : NULL;
    if (link.is_bridge && port != NULL && strcmp(netif_name(port, NA_MASTER), l->name) == 0)
        link.port = port->name;
    return link;
}

static struct crossing_link exit_end(const struct direction *d, enum exit_link end)
{
    const struct netif *l = netstate_exit_link(d->site->actual, &d->flow->router->id, end);
    return (struct crossing_link){l != NULL ? l->name : NULL, .is_tenants = true};
}

/* The switch of a network, with the port that leads to an end. */
static struct crossing_link switch_to(
    const struct direction *d, const struct object *network, const struct flow_end *end)
{
    const struct netif *own = end->port != NULL && name_is_long(end->port)
                                  ? netstate_link(d->site->actual, end->port)
                                  : NULL;
    const char *port = own != NULL ? own->name : end->port;
    if (end->place != FLOW_HERE || end->network != network)
        port = link_of(d->site, netstate_link(d->site->actual, network->name)).port;
    return (struct crossing_link){
        network->name, true, port, d->flow->router != NULL, switch_has_subnet(network)};
}

static struct ip exit_address(
    const struct flow_site *s, const struct object *router, uint8_t family)
{
    char inner[IFNAME_BYTES];
    exit_link_name(&router->id, EXIT_INNER, inner);
    ROWS_OF_LINK(s->actual->addrs, i, inner)
    {
        const struct ip *ip = &s->actual->addrs.v[i].prefix.ip;
        if (ip->family == family && (family == 4 || !ip_is_link_local(ip)))
            return *ip;
    }
    return (struct ip){0};
}

bool flow_exits_here(const struct flow_site *s, const struct object *router, uint8_t family)
{
    return exit_address(s, router, family).family != 0;
}

/* The guest's address on the exit's veth pair. */
static struct endpoint_address translated(const struct direction *d, const struct flow_end *guest)
{
    const struct guest_flow *f = d->flow;
    struct endpoint_address a = f->published;
    if (!f->is_forwarded)
        a = (struct endpoint_address){
            exit_source_of(d->site->in, f->router, &guest->address.ip), guest->address.port};
    if (router_exit_of(f->router).type == EXIT_HOST)
        a.ip = exit_address(d->site, f->router, f->family);
    return a;
}

/* --- crossings -------------------------------------------------------------------------------- */

static void note_link(const struct flow_site *s, const struct crossing_link *l)
{
    if (s->crossed != NULL && l->name != NULL)
        map_set_str(s->crossed, l->name, s->crossed);
    if (s->crossed != NULL && l->port != NULL)
        map_set_str(s->crossed, l->port, s->crossed);
}

/* Proxmox VE filters a guest in a bridge of its own, between the guest and `port`. */
static void cross_firewall_bridge(
    const struct direction *d, struct crossing c, const char *port, bool is_from_guest)
{
    const struct netstate *host = d->site->actual;
    struct proxmox_nic nic;
    if (port == NULL || !proxmox_nic_parse(port, &nic) ||
        strcmp(port, nic.ports[PROXMOX_FIREWALL_PORT]) != 0)
        return;
    bool is_sample = strcmp(port, FLOW_FIREWALLED_GUEST) == 0;
    const struct netif *guest = netstate_link(host, nic.ports[PROXMOX_TAP]);
    const struct netif *bridge = netstate_link(host, nic.firewall_bridge);
    const struct netif *inner = netstate_link(
        host, what("fwln%s", nic.firewall_bridge + strlen("fwbr")));
    guest = guest != NULL ? guest : netstate_link(host, nic.ports[PROXMOX_VETH]);
    if (!is_sample && (guest == NULL || bridge == NULL || inner == NULL))
        return;
    const struct crossing_link to_guest = {
        is_sample ? "fwbr0i0" : bridge->name, true, is_sample ? "tap0i0" : guest->name};
    const struct crossing_link to_switch = {
        to_guest.name, true, is_sample ? "fwln0i0" : inner->name};
    if (is_from_guest && c.changes_dst)
        c.dst = c.outer;
    if (!is_from_guest && c.changes_src)
        c.src = c.outer;
    if (!is_from_guest && c.type != CROSS_BRIDGED)
        c.sender = (struct mac){{0}};
    c.type = CROSS_BRIDGED;
    c.in = is_from_guest ? to_guest : to_switch;
    c.out = is_from_guest ? to_switch : to_guest;
    c.is_in_firewall_bridge = true;
    c.vrf = NULL;
    c.has_reverse_path = TRUTH_MAYBE;
    c.changes_src = c.changes_dst = false;
    note_link(d->site, &c.in);
    note_link(d->site, &c.out);
    crossing_check(d->site->rules, &c, d->objections);
}

static void cross(const struct direction *d, struct crossing c, enum crossing_type type,
    struct crossing_link in, struct crossing_link out)
{
    c.type = type;
    c.in = in;
    c.out = out;
    if (d->from != NULL && d->from->port != NULL && in.port != NULL &&
        ifname_is_of(in.port, d->from->port))
        c.sender = d->from->mac;
    note_link(d->site, &in);
    note_link(d->site, &out);
    if (type != CROSS_FROM_HOST)
        cross_firewall_bridge(d, c, in.port, true);
    crossing_check(d->site->rules, &c, d->objections);
    if (type != CROSS_TO_HOST)
        cross_firewall_bridge(d, c, out.port, false);
}

static enum truth host_routes_via(const struct flow_site *s, const struct ip *ip, const char *link)
{
    const struct netif *l = s->route(s, ip, &(struct ip){0});
    if (ip->family == 0 || ip_is_link_local(ip))
        return TRUTH_MAYBE;
    return l != NULL && strcmp(l->name, link) == 0 ? TRUTH_YES : TRUTH_NO;
}

static void bridge(const struct direction *d, const struct object *network)
{
    struct crossing c = d->packet;
    if (d->flow->router == NULL)
        c.has_reverse_path = host_routes_via(d->site, &c.src.ip, network->name);
    else if (d->from->network != network)
        c.has_reverse_path = TRUTH_NO;
    cross(d, c, CROSS_BRIDGED, switch_to(d, network, d->from), switch_to(d, network, d->to));
}

/* Between the exit's veth pair and the outside. */
static void cross_edge(const struct direction *d, bool leaves)
{
    const struct guest_flow *f = d->flow;
    const struct router_exit x = router_exit_of(f->router);
    struct crossing_link inside = exit_end(d, EXIT_OUTER), outside;
    struct crossing c = d->packet;
    c.vrf = NULL;
    c.outer = *(leaves ? &c.src : &c.dst) = translated(d, leaves ? d->from : d->to);
    if (x.type == EXIT_SWITCH) {
        inside = (struct crossing_link){x.switch_name, true, inside.name};
        outside = link_of(d->site, netstate_link(d->site->actual, x.switch_name));
        c.has_reverse_path = host_routes_via(d->site, &c.src.ip, x.switch_name);
    } else {
        const struct flow_end *far = leaves ? d->to : d->from;
        outside = link_to(d->site, d->site->route(d->site, &far->address.ip, &c.outer.ip), far);
        c.outer = f->published.ip.family != 0 ? f->published : c.outer;
        c.is_forwarded = f->is_forwarded;
        c.changes_src = leaves;
        c.changes_dst = !leaves;
    }
    cross(d, c, x.type == EXIT_SWITCH ? CROSS_BRIDGED : CROSS_ROUTED, leaves ? inside : outside,
        leaves ? outside : inside);
}

/* On the active exit node. A guest that uses a forward of its own router stays in the VRF. */
static void cross_exit(const struct direction *d)
{
    struct crossing_link in = exit_end(d, EXIT_INNER), out = in;
    struct crossing c = d->packet;
    c.is_forwarded = d->flow->is_forwarded;
    c.changes_dst = d->from->place == FLOW_OUTSIDE;
    c.changes_src = d->to->place == FLOW_OUTSIDE;
    c.outer = translated(d, c.changes_src ? d->from : d->to);
    if (d->from->place == FLOW_HERE) {
        in = switch_to(d, d->from->network, d->from);
    } else if (d->from->place == FLOW_ELSEWHERE) {
        in = exit_end(d, EXIT_TRANSIT);
        c.has_reverse_path = TRUTH_NO; /* the replies take the overlay */
    }
    if (!c.changes_src)
        out = switch_to(d, d->to->network, d->to);
    cross(d, c, CROSS_ROUTED, in, out);
    if (c.changes_src || c.changes_dst)
        cross_edge(d, c.changes_src);
}

/* The DHCP server of a switch without a subnet is behind a veth pair, and has no route. */
static void cross_service_link(const struct direction *d, const struct flow_end *guest)
{
    const struct flow_site *s = d->site;
    char name[IFNAME_BYTES];
    const struct netif *own = netstate_link(
        s->actual, ifname_of_service_link(&guest->network->id, name));
    if (own == NULL)
        return;
    const struct crossing_link server = {own->name, .is_tenants = true};
    const struct crossing_link near = switch_to(d, guest->network, guest);
    const struct crossing_link far = {near.name, true, netif_name(own, NA_VETH_PEER)};
    bool asks = d->from == guest;
    struct crossing c = d->packet;
    if (c.src.ip.b[0] != 0) /* reverse path filters admit a DHCP client without an address */
        c.has_reverse_path = host_routes_via(s, &c.src.ip, near.name);
    cross(d, c, CROSS_BRIDGED, asks ? near : far, asks ? far : near);
    if (c.src.ip.b[0] != 0)
        c.has_reverse_path = asks ? TRUTH_NO : TRUTH_YES;
    cross(d, c, asks ? CROSS_TO_HOST : CROSS_FROM_HOST, server, server);
}

static void cross_gateway(const struct direction *d)
{
    const struct flow_end *guest = d->from->place == FLOW_GATEWAY ? d->to : d->from;
    if (guest->place != FLOW_HERE)
        return;
    struct crossing_link link = switch_to(d, guest->network, guest);
    if (switch_has_service_link(guest->network))
        cross_service_link(d, guest);
    else
        cross(d, d->packet, d->from == guest ? CROSS_TO_HOST : CROSS_FROM_HOST, link, link);
}

static bool is_routed_by_host(const struct guest_flow *f)
{
    return f->router == NULL &&
           (switch_has_subnet(f->client.network) || switch_has_subnet(f->server.network)) &&
           (f->is_forwarded || f->client.network != f->server.network);
}

/* `ret_source` is the host's address towards an end that is outside. */
static struct crossing_link host_link_to(
    const struct direction *d, const struct flow_end *end, struct ip *ret_source)
{
    return end->place == FLOW_HERE
               ? switch_to(d, end->network, end)
               : link_to(d->site, d->site->route(d->site, &end->address.ip, ret_source), end);
}

/* A forward translates the server's address, and otherwise NAT translates the client's. */
static void cross_host(const struct direction *d)
{
    const struct guest_flow *f = d->flow;
    const struct flow_end *guest = f->is_forwarded ? &f->server : &f->client;
    struct crossing c = d->packet;
    if (guest->place != FLOW_HERE)
        return;
    c.outer.port = f->is_forwarded ? f->published.port : guest->address.port;
    const struct crossing_link in = host_link_to(d, d->from, &c.outer.ip);
    const struct crossing_link out = host_link_to(d, d->to, &c.outer.ip);
    if (f->published.ip.family != 0)
        c.outer.ip = f->published.ip;
    c.is_forwarded = f->is_forwarded;
    c.changes_src = d->from == guest;
    c.changes_dst = d->to == guest;
    cross(d, c, CROSS_ROUTED, in, out);
}

static void cross_own_address(const struct direction *d)
{
    struct crossing_link inner = exit_end(d, EXIT_INNER);
    bool leaves = d->from == &d->flow->server;
    if (!d->flow->exits_here)
        return;
    cross(d, d->packet, leaves ? CROSS_FROM_HOST : CROSS_TO_HOST, inner, inner);
    cross_edge(d, leaves);
}

static void check_direction(const struct direction *d)
{
    const struct guest_flow *f = d->flow;
    const struct flow_end *from = d->from, *to = d->to;
    bool uses_exit = f->is_forwarded || from->place == FLOW_OUTSIDE || to->place == FLOW_OUTSIDE;
    if (f->server.place == FLOW_GATEWAY || f->client.place == FLOW_GATEWAY) {
        cross_gateway(d);
    } else if (is_routed_by_host(f)) {
        cross_host(d);
    } else if (from->place == FLOW_OUTSIDE && to->place == FLOW_OUTSIDE) {
        cross_own_address(d);
    } else if (f->router == NULL || (!uses_exit && from->network == to->network)) {
        if (from->place == FLOW_HERE || to->place == FLOW_HERE)
            bridge(d, from->place == FLOW_HERE ? from->network : to->network);
    } else if (uses_exit && f->exits_here) {
        cross_exit(d);
    } else {
        if (from->place == FLOW_HERE)
            cross(d, d->packet, CROSS_ROUTED, switch_to(d, from->network, from),
                uses_exit ? exit_end(d, EXIT_TRANSIT) : switch_to(d, to->network, to));
        if (to->place == FLOW_HERE && (uses_exit || from->place != FLOW_HERE))
            bridge(d, to->network);
    }
}

/* --- connections ------------------------------------------------------------------------------ */

static struct crossing first_packet(const struct flow_site *s, const struct guest_flow *f)
{
    struct crossing c = {.host = s->actual,
        .family = f->family,
        .protocol = f->protocol,
        .icmp_type = f->family == 4 ? ICMP_ECHO : ICMP6_ECHO_REQUEST,
        .src = f->client.address,
        .dst = f->server.address,
        .has_reverse_path = TRUTH_YES,
        .is_traced = f->is_traced,
        .is_served = f->server.place == FLOW_GATEWAY &&
                     (f->server.address.port == DNS_PORT || f->server.address.port == DHCP_PORT)};
    struct router_ids ids;
    if (f->router != NULL && netstate_router_ids(s->actual, f->router, &ids))
        c.vrf = netstate_link(s->actual, ids.vrf)->name;
    if (f->hides_client)
        c.src.ip = (struct ip){0};
    if (f->hides_server)
        c.dst.ip = (struct ip){0};
    if (f->discovery != 0)
        c.icmp_type = f->discovery;
    if (f->discovery != 0 || f->is_untracked)
        c.state = TRACKED_NOT;
    return c;
}

static struct crossing reply_to(const struct crossing *first, const struct guest_flow *f)
{
    struct crossing c = *first;
    struct prefix gateway;
    c.src = first->dst;
    c.dst = first->src;
    c.icmp_type = c.family == 4 ? ICMP_ECHOREPLY : (uint8_t)(c.icmp_type + 1);
    if (f->discovery != 0) {
        c.src.ip = router_link_local();
    } else if (f->server.place == FLOW_GATEWAY && c.family == 4 && c.src.ip.b[0] == UINT8_MAX &&
               guest_server_address(f->client.network, 4, &gateway)) {
        c.dst.ip = c.src.ip; /* the answer to a broadcast is a connection of its own */
        c.src.ip = gateway.ip;
        c.state = TRACKED_NEW;
    } else {
        c.state = TRACKED_REPLY;
    }
    return c;
}

void flow_check(const struct flow_site *s, const struct guest_flow *f, struct objections *ret)
{
    /* A gateway serves only guests, and only a router has an outside address. */
    if (f->client.place == FLOW_OUTSIDE &&
        (f->server.place == FLOW_GATEWAY || (f->server.place == FLOW_OUTSIDE && f->router == NULL)))
        return;
    const struct crossing first = first_packet(s, f);
    size_t i = ret->n;
    bool may_be_diverted = false;
    check_direction(&(struct direction){s, f, &f->client, &f->server, first, ret});
    check_direction(&(struct direction){s, f, &f->server, &f->client, reply_to(&first, f), ret});
    for (; i < ret->n; i++) { /* foreign NAT may send the connection along another way */
        ret->v[i].is_certain &= !may_be_diverted;
        may_be_diverted |= ret->v[i].hook->is_nat && !ret->v[i].is_certain;
    }
}

static enum truth diverts(
    const struct flow_site *s, const struct netaddr *a, uint8_t protocol, uint16_t port)
{
    const struct crossing c = {CROSS_TO_HOST, s->actual, {a->link}, .family = a->prefix.ip.family,
        .protocol = protocol, .dst = {a->prefix.ip, port}, .has_reverse_path = TRUTH_YES};
    struct objections l = {0};
    enum truth diverted = TRUTH_NO;
    crossing_check(s->rules, &c, &l);
    for (size_t i = 0; i < l.n; i++)
        if (l.v[i].hook->is_nat && diverted != TRUTH_YES)
            diverted = l.v[i].is_diverted ? TRUTH_YES : TRUTH_MAYBE;
    free(l.v);
    return diverted;
}

/* A rule that cannot be evaluated would seem to divert every port, also the reserved one. */
bool flow_is_published(
    const struct flow_site *s, const struct netaddr *a, uint8_t protocol, uint16_t port)
{
    enum { RESERVED_PORT = 1023 };
    const enum truth t = diverts(s, a, protocol, port);
    return t == TRUTH_YES ||
           (t == TRUTH_MAYBE && diverts(s, a, protocol, RESERVED_PORT) == TRUTH_NO);
}

struct port_visitor {
    void (*fn)(void *ctx, uint16_t port);
    void *ctx;
};

static void visit_rule_ports(const struct foreign_rule *rule, const struct port_visitor *v)
{
    for (size_t i = 0; i < rule->n; i++) {
        const struct foreign_expr *x = &rule->v[i];
        if (x->op == OP_RANGE && x->bytes == sizeof(uint16_t))
            v->fn(v->ctx, (uint16_t)(x->data[0] << 8 | x->data[1]));
        else if (x->op == OP_MATCH)
            xtables_each_port(x, v->fn, v->ctx);
    }
}

/* Each field of a key begins at a multiple of four bytes. */
static void visit_set_ports(const struct foreign_set *set, const struct port_visitor *v)
{
    for (size_t i = 0; i < set->n; i++)
        for (size_t at = 0; at + 2 <= set->key_bytes && at < FOREIGN_VALUE_BYTES; at += 4)
            v->fn(v->ctx, (uint16_t)(set->v[i].first[at] << 8 | set->v[i].first[at + 1]));
}

static bool has_nat(const struct foreign_rules *r, const struct foreign_table *t)
{
    for (size_t i = 0; i < r->hooks.n; i++)
        if (r->hooks.v[i].is_nat && r->hooks.v[i].chain->table == t)
            return true;
    return false;
}

void flow_each_nat_port(const struct flow_site *s, void (*fn)(void *ctx, uint16_t port), void *ctx)
{
    const struct port_visitor v = {fn, ctx};
    const struct foreign_chain *chain;
    const struct foreign_set *set;
    for (size_t i = 0; i < s->rules->tables.n; i++) {
        const struct foreign_table *t = s->rules->tables.v[i];
        if (!has_nat(s->rules, t))
            continue;
        for (size_t k = 0; map_each(&t->chains, &k, NULL, NULL, (void **)&chain);)
            for (size_t n = 0; n < chain->n; n++)
                visit_rule_ports(&chain->v[n], &v);
        for (size_t k = 0; map_each(&t->sets, &k, NULL, NULL, (void **)&set);)
            visit_set_ports(set, &v);
    }
}

/* Both directions go to the tunnel's port, so neither is a reply. */
void flow_check_tunnel(const struct flow_site *s, const struct netif *tunnel, const struct ip *peer,
    enum tracked_state state, struct objections *ret)
{
    const struct direction d = {s, .objections = ret};
    const struct netif *parent = netstate_link(s->actual, netif_name(tunnel, NA_PARENT));
    struct ip local = {0};
    struct crossing_link underlay = link_of(s, parent != NULL ? parent : s->route(s, peer, &local));
    struct crossing c = {.host = s->actual,
        .family = peer->family,
        .protocol = tunnel->kind == LINK_GRETAP ? IPPROTO_GRE : IPPROTO_UDP,
        .src = {*peer},
        .dst = {netif_has(tunnel, NA_VX_LOCAL) ? tunnel->attr[NA_VX_LOCAL].ip : local,
            (uint16_t)netif_uint(tunnel, NA_VX_PORT)},
        .state = state,
        .has_reverse_path = TRUTH_YES,
        .is_tunnel = true};
    cross(&d, c, CROSS_TO_HOST, underlay, underlay);
    c.src.ip = c.dst.ip;
    c.dst.ip = *peer;
    cross(&d, c, CROSS_FROM_HOST, underlay, underlay);
}

void flow_check_bridge(const struct flow_site *s, const char *bridge, uint8_t family,
    enum truth has_reverse_path, struct objections *ret)
{
    const struct crossing_link link = {
        bridge, true, .is_tenants = netstate_in_vrf(s->actual, bridge)};
    crossing_check(s->rules,
        &(struct crossing){CROSS_BRIDGED, s->actual, link, link, .family = family,
            .protocol = IPPROTO_TCP, .has_reverse_path = has_reverse_path, .is_to_any_port = true},
        ret);
}

void flow_check_query(const struct flow_site *s, const struct ip *server, struct objections *ret)
{
    const struct direction d = {s, .objections = ret};
    const struct netif *l = s->route(s, server, &(struct ip){0});
    struct crossing c = {.host = s->actual,
        .family = server->family,
        .protocol = IPPROTO_UDP,
        .dst = {*server, DNS_PORT},
        .is_hosts_own = true};
    if (l == NULL)
        return;
    const struct crossing_link way = link_of(s, l);
    cross(&d, c, CROSS_FROM_HOST, way, way);
    c.protocol = IPPROTO_TCP;
    cross(&d, c, CROSS_FROM_HOST, way, way);
}

/* The packet still has its entry in the earlier hooks. */
void flow_check_lost(const struct flow_site *s, const struct crossing *c, struct objections *ret)
{
    struct crossing as_new = *c;
    struct objections l = {0};
    as_new.state = TRACKED_NEW;
    crossing_check(s->rules, &as_new, &l);
    if (l.n == 0)
        crossing_check(s->rules, c, &l);
    for (const struct objection *o = l.v; o < VEC_END(&l); o++)
        if (o->is_certain && o->crossing.state != TRACKED_NEW &&
            o->hook->number == NF_INET_LOCAL_IN)
            VEC_PUSH(ret, *o);
    free(l.v);
}

static enum truth drops_broadcast(
    const struct flow_site *s, const struct netaddr *a, enum tracked_state state)
{
    static const struct ip all4 = {4, {255, 255, 255, 255}}, all6 = {6, {0xff, 2, [15] = 1}};
    const uint8_t family = a->prefix.ip.family;
    struct objections l = {0};
    crossing_check(s->rules,
        &(struct crossing){CROSS_TO_HOST, s->actual, {a->link, true}, .family = family,
            .protocol = IPPROTO_UDP, .src = {a->prefix.ip}, .dst = {family == 4 ? all4 : all6},
            .state = state, .has_reverse_path = TRUTH_YES},
        &l);
    const enum truth drops = objections_drop(&l);
    free(l.v);
    return drops;
}

bool flow_admits_untracked(const struct flow_site *s)
{
    const struct netstate *host = s->actual;
    for (const struct netaddr *a = host->addrs.v; a < VEC_END(&host->addrs); a++) {
        const struct netif *l = netstate_link(host, a->link);
        if (l != NULL && l->kind == LINK_BRIDGE && !ip_is_link_local(&a->prefix.ip) &&
            !netstate_in_vrf(host, l->name) &&
            drops_broadcast(s, a, TRACKED_NOT) < drops_broadcast(s, a, TRACKED_NEW))
            return true;
    }
    return false;
}

void flow_check_port(const struct flow_site *s, const struct netif *link, const struct ip *peer,
    uint8_t protocol, struct endpoint_address own, struct objections *ret)
{
    const struct direction d = {s, .objections = ret};
    const struct crossing_link way = link_of(s, link);
    struct crossing c = {.host = s->actual,
        .family = own.ip.family,
        .protocol = protocol,
        .src = {*peer},
        .dst = own,
        .has_reverse_path = TRUTH_YES,
        .is_authenticated = true};
    cross(&d, c, CROSS_TO_HOST, way, way);
    c.src.ip = own.ip;
    c.dst.ip = *peer;
    cross(&d, c, CROSS_FROM_HOST, way, way);
}
