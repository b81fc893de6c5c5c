/* router_exit.c: the veth pair of an exit, with its addresses and routes. */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/guest_port.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_exit.h"
#include "netcfg/render/host_forwarding.h"
#include "netcfg/state/veth.h"
#include "schema/action.h"
#include "schema/hop.h"

enum { MTU_USUAL = 1500, VLAN_NATIVE = 1, METRIC = 1024 };

/* --- names and addresses ---------------------------------------------------------------------- */

const struct netif *netstate_exit_link(
    const struct netstate *s, const object_id *router, enum exit_link link)
{
    char name[IFNAME_BYTES];
    const struct netif *l = netstate_link(s, exit_link_name(router, link, name));
    return l != NULL && l->ours && ID_EQ(&l->owner, router) ? l : NULL;
}

struct mac exit_link_mac(
    const struct intent *in, const object_id *router, const char *node, enum exit_link link)
{
    static const char *const roles[] = {"exit", "peer", "transit"};
    return render_mac_on(in, node, router, roles[link]);
}

struct ip exit_probe_address(void)
{
    return (struct ip){4, {169, 254, 0, 3}};
}

/* On the transit device and towards the host. No interface has these addresses. */
static struct ip next_hop(uint8_t family)
{
    return family == 4 ? (struct ip){4, {169, 254, 0, 1}} : (struct ip){6, {0xfe, 0x80, [15] = 2}};
}

/* What the host sees of the router: 169.254.64.0/18 or EXIT_LINK_PREFIX6, by the router's number.
 */
static struct prefix address_on_host(const struct exit_site *s, uint8_t family)
{
    struct prefix p = {{4, {169, 254, 64}}, 32};
    if (family == 6 && prefix_parse(EXIT_LINK_PREFIX6, &p) == 0)
        p.len = 128;
    p.ip.b[p.len / 8 - 2] |= (uint8_t)(s->ids->number >> 8);
    p.ip.b[p.len / 8 - 1] = (uint8_t)s->ids->number;
    return p;
}

struct prefix exit_addresses_on_host(uint8_t family)
{
    struct prefix all = address_on_host(
        &(struct exit_site){.ids = &(struct router_ids){.number = 0}}, family);
    all.len -= 13;
    _Static_assert(ROUTER_NUMBER_MAX == (1 << 13) - 1, "the bits of a router's number");
    return all;
}

bool exit_is_address_on_host(const struct ip *ip)
{
    const struct prefix all = exit_addresses_on_host(ip->family);
    return prefix_contains(&all, ip);
}

/* --- the active node -------------------------------------------------------------------------- */

bool netstate_exit_is_active(const struct netstate *s, const object_id *router)
{
    const struct netif *inner = netstate_exit_link(s, router, EXIT_INNER);
    if (inner == NULL)
        return false;
    ROWS_OF_LINK(s->addrs, i, inner->name)
    {
        const struct ip *ip = &s->addrs.v[i].prefix.ip;
        if (ip->family == 4 || !ip_is_link_local(ip))
            return true;
    }
    return false;
}

int netstate_exit_node(const struct netstate *s, const struct intent *in,
    const struct object *router, const char *node)
{
    struct router_exit x = router_exit_of(router);
    char transit[IFNAME_BYTES];
    if (netstate_exit_is_active(s, &router->id) && exit_node_index(&x, node) >= 0)
        return exit_node_index(&x, node);
    exit_link_name(&router->id, EXIT_TRANSIT, transit);
    for (size_t k = 0; k < x.nodes_n; k++) {
        struct mac mac = exit_link_mac(in, &router->id, x.nodes[k], EXIT_TRANSIT);
        ROWS_OF_LINK(s->neighs, i, transit)
        if (memcmp(&s->neighs.v[i].mac, &mac, sizeof(mac)) == 0)
            return (int)k;
    }
    return -1;
}

/* A node that knows of no active exit node tries the first, unless it is an exit node itself: two
 * of those would send packets to each other. */
static const char *node_or_first(const struct exit_site *s, int at)
{
    if (at >= 0)
        return s->x.nodes[at];
    return exit_node_index(&s->x, s->r->host->node) < 0 ? s->x.nodes[0] : NULL;
}

static const char *active_node(const struct exit_site *s)
{
    const struct render_host *host = s->r->host;
    const char *node = s->x.nodes[0];
    if (render_is_replay(s->r)) {
        (void)render_replay_wait(s->r, s->router);
        return node_or_first(
            s, netstate_exit_node(host->scope->desired, s->r->in, s->router, host->node));
    }
    enum render_election state = host->exit_of != NULL
                                     ? host->exit_of(host->exit_ctx, s->router, &node)
                                     : ELECTION_DECIDED;
    int at = state == ELECTION_DECIDED ? exit_node_index(&s->x, node) : -1;
    if (state == ELECTION_UNKNOWN) {
        at = netstate_exit_node(host->actual, s->r->in, s->router, host->node);
        s->r->notes->live |= at >= 0;
    }
    if (at < 0 && (state == ELECTION_UNKNOWN || state == ELECTION_RUNNING)) {
        render_note(s->r, s->router, RENDER_ASKED, ERR_BUSY,
            what("%s has no active exit node yet", TITLE_OF(s->router)),
            why("an exit node first checks that no other one has the role"), NULL);
        s->r->notes->v[s->r->notes->n - 1].awaits_exit = true;
    }
    return node_or_first(s, at);
}

/* --- rows ------------------------------------------------------------------------------------- */

void exit_add_address(const struct exit_site *s, const char *link, struct prefix p)
{
    struct netaddr a = {.owner = s->router->id, .prefix = p, .proto = NET_PROTO};
    strncpy(a.link, link, IFNAME_MAX);
    VEC_PUSH(&s->r->out->addrs, a);
}

static void add_route(const struct exit_site *s, const char *link, struct netroute route)
{
    route.owner = s->router->id;
    route.proto = NET_PROTO;
    route.metric = METRIC;
    strncpy(route.link, link, IFNAME_MAX);
    VEC_PUSH(&s->r->out->routes, route);
}

static void add_neighbour(
    const struct exit_site *s, const char *link, const struct ip *ip, const struct mac *mac)
{
    struct netneigh n = {.owner = s->router->id, .ip = *ip, .mac = *mac};
    strncpy(n.link, link, IFNAME_MAX);
    VEC_PUSH(&s->r->out->neighs, n);
}

static void add_route_via(const struct exit_site *s, const char *link, const struct prefix *dst,
    const struct ip *via, bool onlink)
{
    add_route(s, link,
        (struct netroute){.dst = *dst,
            .via = *via,
            .onlink = onlink && (via->family == 4 || !ip_is_link_local(via)),
            .table = s->ids->table});
}

void exit_add_route_over(
    const struct exit_site *s, const char *link, const struct prefix *dst, const struct mac *mac)
{
    struct ip via = next_hop(dst->ip.family);
    if (mac != NULL)
        add_neighbour(s, link, &via, mac);
    add_route_via(s, link, dst, &via, true);
}

void exit_add_next_hop(
    const struct exit_site *s, const char *link, uint8_t family, const struct mac *mac)
{
    exit_add_route_over(s, link, &(struct prefix){.ip.family = family}, mac);
}

void exit_join_vrf(const struct exit_site *s, struct netif *l)
{
    netif_set_name(l, NA_MASTER, s->ids->vrf);
    render_routed_link(s->r, s->router, l->name);
}

/* --- the veth pair ---------------------------------------------------------------------------- */

static struct netif *render_end(const struct exit_site *s, enum exit_link end, uint64_t mtu)
{
    bool is_inner = end == EXIT_INNER;
    struct mac mac = exit_link_mac(s->r->in, &s->router->id, s->r->host->node, end);
    struct netif *l = render_link(
        s->r, s->router, is_inner ? s->inner : s->outer, LINK_VETH, is_inner ? "exit" : "peer");
    netif_set_name(l, NA_VETH_PEER, is_inner ? s->outer : s->inner);
    netif_set_uint(l, NA_MTU, mtu);
    netif_set_mac(l, &mac);
    if (s->r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    return l;
}

static bool name_is_free(const struct exit_site *s, const char *name)
{
    return veth_awaits_tag_in(s->r->host->actual, name, &s->router->id) ||
           render_name_is_free(s->r, s->router, name);
}

/* Only nftables marks a packet for the gate, so nothing leaves while the ruleset is flushed. */
static bool render_veth(const struct exit_site *s, const char *bridge, uint64_t mtu)
{
    struct nettraffic gate = {.owner = s->router->id, .role = TRAFFIC_GATE, .mark = EXIT_MARK};
    if (!render_needs(s->r, s->router, KF_VETH) || !name_is_free(s, s->inner) ||
        !name_is_free(s, s->outer))
        return false;
    exit_join_vrf(s, render_end(s, EXIT_INNER, mtu));
    netif_set_name(render_end(s, EXIT_OUTER, mtu), NA_MASTER, bridge);
    memcpy(gate.link, s->inner, sizeof(gate.link));
    VEC_PUSH(&s->r->out->traffics, gate);
    return true;
}

/* --- by the host ------------------------------------------------------------------------------ */

/* The host's end has no address, which other programs might choose as a source. */
static void render_host_family(struct exit_site *s, uint8_t family)
{
    const char *node = s->r->host->node;
    struct prefix own = address_on_host(s, family);
    struct mac inner = exit_link_mac(s->r->in, &s->router->id, node, EXIT_INNER);
    struct mac outer = exit_link_mac(s->r->in, &s->router->id, node, EXIT_OUTER);
    VEC_PUSH(&s->addresses, own);
    exit_add_next_hop(s, s->inner, family, &outer);
    add_neighbour(s, s->outer, &own.ip, &inner);
    add_route(s, s->outer, (struct netroute){.dst = own, .table = TABLE_MAIN});
}

static bool render_by_host(struct exit_site *s)
{
    if (!render_veth(s, "", MTU_USUAL))
        return false;
    render_routed_link(s->r, s->router, s->outer);
    if (s->is_active)
        render_host_family(s, 4);
    if (s->is_active && exit_has_family(s->r->in, s->router, 6))
        render_host_family(s, 6);
    return true;
}

/* --- by a switch ------------------------------------------------------------------------------ */

static void render_gateway_route(
    const struct exit_site *s, const struct prefix *address, const struct ip *gateway)
{
    if (address->ip.family != 0 && gateway->family != 0)
        add_route_via(s, s->inner, &(struct prefix){.ip.family = gateway->family}, gateway,
            !prefix_contains(address, gateway));
}

static void join_native_vlan(const struct exit_site *s)
{
    struct netvlan v = {.owner = s->router->id, .vid = VLAN_NATIVE, .pvid = true, .untagged = true};
    memcpy(v.link, s->outer, sizeof(v.link));
    VEC_PUSH(&s->r->out->vlans, v);
}

static bool render_by_switch(struct exit_site *s)
{
    struct renderer *r = s->r;
    const struct netif *bridge = render_find(r, s->x.switch_name);
    if (bridge == NULL || bridge->kind != LINK_BRIDGE)
        return render_note(r, s->router, RENDER_BLOCKED, ERR_NOT_FOUND,
            what("switch %s is missing on %s", s->x.switch_name, r->host->node),
            why("%s has this switch as its exit", TITLE_OF(s->router)),
            offer(fix("repair the switch, or choose other exit nodes"), action_show(s->router)));
    char name[IFNAME_BYTES];
    bool filters = netif_uint(bridge, NA_BR_VLAN_FILTERING) != 0;
    uint64_t mtu = render_mtu_of_bridge(r, bridge->name);
    memcpy(name, bridge->name, sizeof(name));
    if (!render_veth(s, name, mtu != 0 ? mtu : MTU_USUAL))
        return false;
    if (filters)
        join_native_vlan(s);
    /* Else it would answer for the tenant's gateways, which may be addresses of the outside. */
    render_tunable(r, s->router, s->inner, TUNABLE_ARP_IGNORE, 1);
    if (s->x.address6.ip.family != 0) { /* neighbour discovery needs a link-local address */
        struct mac mac = exit_link_mac(r->in, &s->router->id, r->host->node, EXIT_INNER);
        struct ip link_local = next_hop(6);
        exit_add_address(s, s->inner, (struct prefix){ip_eui64(&link_local, &mac), 64});
    }
    if (!s->is_active)
        return true;
    exit_addresses_of(s->router, &s->addresses);
    render_gateway_route(s, &s->x.address4, &s->x.gateway4);
    render_gateway_route(s, &s->x.address6, &s->x.gateway6);
    return true;
}

/* --- the whole -------------------------------------------------------------------------------- */

static void render_links(struct exit_site *s)
{
    const char *node = s->r->host->node;
    s->active = s->x.nodes_n > 0 ? active_node(s) : node;
    s->is_active = s->active != NULL && strcmp(s->active, node) == 0;
    if (s->x.nodes_n == 0 ? s->x.type == EXIT_HOST : exit_node_index(&s->x, node) >= 0)
        s->has_veth = s->x.type == EXIT_HOST ? render_by_host(s) : render_by_switch(s);
    if (s->is_active && !s->has_veth) {
        s->is_active = false;
        s->active = NULL;
    }
    for (size_t i = 0; i < s->addresses.n; i++)
        exit_add_address(s, s->inner, s->addresses.v[i]);
    s->has_transit = s->x.nodes_n > 0 && exit_render_transit(s);
}

/* A router that is left out keeps its links, with their rows. */
static void render_exit(
    struct renderer *r, const struct object *router, const struct router_ids *ids)
{
    struct exit_site s = {.r = r, .router = router, .ids = ids, .x = router_exit_of(router)};
    if (s.x.type != EXIT_NONE && render_find(r, ids->vrf)->set != 0 &&
        render_needs(r, router, KF_NFT_NAT) && render_needs(r, router, KF_NFT_CONNTRACK)) {
        exit_link_name(&router->id, EXIT_INNER, s.inner);
        exit_link_name(&router->id, EXIT_OUTER, s.outer);
        exit_link_name(&router->id, EXIT_TRANSIT, s.transit);
        render_links(&s);
        exit_render_filter(&s);
    }
    exit_render_balancers(&s);
    exit_render_peers(&s);
    exit_render_announcements(&s);
    free(s.addresses.v);
}

/* Also for an exit that is only preserved. */
static void render_host_wide(struct renderer *r, const struct object *router, bool *has_shared_sets)
{
    struct router_exit x = router_exit_of(router);
    char inner[IFNAME_BYTES];
    if (render_find(r, exit_link_name(&router->id, EXIT_INNER, inner)) == NULL)
        return;
    if (!*has_shared_sets)
        exit_render_blocked(r, &router->id);
    *has_shared_sets = true;
    for (uint8_t family = 4; x.type == EXIT_HOST && family <= 6; family += 2)
        if (family == 4 || exit_has_family(r->in, router, 6))
            render_forwarding_need(r, router, FORWARDING_ANYWHERE, family);
}

void render_exits(struct renderer *r)
{
    const struct object *o;
    struct router_ids ids;
    bool has_shared_sets = false;
    render_peering_links(r);
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_ROUTER, &i)) != NULL;) {
        if (!render_router_ids(r, o, &ids))
            continue;
        render_exit(r, o, &ids);
        render_host_wide(r, o, &has_shared_sets);
        exit_render_reject(r, o);
    }
    exit_render_hairpins(r);
}
