/* router_services.c: see foreign/router_services.h. */
#include "netcfg/foreign/router_services.h"

#include <netinet/icmp6.h>
#include <stdlib.h>
#include <string.h>

#include "base/buf.h"
#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/guest_network.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/state/tunnels.h"

enum { DHCP_SERVER = 67, DHCP_CLIENT = 68, DNS = 53, HTTPS = 443 };

struct sample { /* a guest of this node */
    const struct flow_site *site;
    struct guest_flow flow; /* from the guest to its gateway, by TCP */
    enum flow_place remote; /* FLOW_HERE if the router has no other node */
    struct objections *objections;
};

static bool guest_of(
    const struct flow_site *s, const struct object *overlay, uint8_t family, struct flow_end *ret)
{
    struct prefix p;
    if (!guest_server_address(overlay, family, &p))
        return false;
    p.ip.b[ip_bits(&p.ip) / 8 - 1]++;
    *ret = (struct flow_end){
        FLOW_HERE, overlay, s->has_firewall_bridges ? FLOW_FIREWALLED_GUEST : "(guest)", {p.ip}};
    return true;
}

/* No packet is sent to it. Firewalls often drop the addresses for documentation. */
static struct flow_end outside(uint8_t family)
{
    return (struct flow_end){.address.ip = family == 4 ? (struct ip){4, {1, 2, 3, 4}}
                                                       : (struct ip){6, {0x2a, [15] = 1}}};
}

static void check(const struct sample *s, const struct guest_flow *f)
{
    flow_check(s->site, f, s->objections);
}

static void check_dhcp(const struct sample *s)
{
    struct guest_flow f = s->flow;
    if (f.family != 4)
        return;
    f.protocol = IPPROTO_UDP;
    f.client.address.port = DHCP_CLIENT;
    f.server.address.port = DHCP_SERVER;
    check(s, &f);
    f.client.address.ip = (struct ip){4};
    f.server.address.ip = (struct ip){4, {255, 255, 255, 255}};
    check(s, &f);
    /* The broadcast of a bridge's only guest (nftables/part_zones.c). */
    f.is_untracked = s->site->rules->sees_bridged[0] && conntrack_is_used(s->site->actual);
    if (f.is_untracked)
        check(s, &f);
}

static void check_discovery(const struct sample *s)
{
    struct guest_flow f = s->flow;
    if (f.family != 6)
        return;
    f.protocol = IPPROTO_ICMPV6;
    f.client.address.ip = (struct ip){6, {0xfe, 0x80, [15] = 2}};
    f.server.address.ip = (struct ip){6, {0xff, 2, [11] = 1, 0xff, [15] = 1}};
    f.discovery = ND_NEIGHBOR_SOLICIT;
    check(s, &f);
    f.server.address.ip = (struct ip){6, {0xff, 2, [15] = 2}};
    f.discovery = ND_ROUTER_SOLICIT;
    check(s, &f);
}

/* One name server that the host may ask is enough. */
static void check_upstream(const struct sample *s)
{
    const struct object *o = s->flow.router != NULL ? s->flow.router : s->flow.client.network;
    struct objections all = {0};
    struct ip server;
    bool is_blocked = true;
    for (size_t i = 0; is_blocked && s->site->upstream(s->site, o, i, &server); i++) {
        struct objections l = {0};
        flow_check_query(s->site, &server, &l);
        is_blocked = objections_drop(&l) == TRUTH_YES;
        for (size_t k = 0; k < l.n; k++)
            VEC_PUSH(&all, l.v[k]);
        free(l.v);
    }
    for (size_t k = 0; is_blocked && k < all.n; k++)
        VEC_PUSH(s->objections, all.v[k]);
    free(all.v);
}

/* A fix may open single ports of the host, so TCP needs its own sample. */
static void check_dns(const struct sample *s)
{
    struct guest_flow f = s->flow;
    f.server.address.port = DNS;
    f.protocol = IPPROTO_UDP;
    check(s, &f);
    f.protocol = IPPROTO_TCP;
    check(s, &f);
    check_upstream(s);
}

static void check_switching(const struct sample *s)
{
    struct guest_flow f = s->flow;
    f.server = f.client;
    f.server.address.port = HTTPS;
    check(s, &f);
}

/* To the first other overlay, so that the number of samples grows only linearly. */
static void check_routing(const struct sample *s)
{
    struct guest_flow f = s->flow;
    const struct object *o;
    for (size_t i = 0; (o = router_each_overlay(s->site->in, f.router, &i)) != NULL;) {
        if (o == f.client.network || !guest_of(s->site, o, f.family, &f.server))
            continue;
        f.server.place = s->remote;
        f.server.address.port = HTTPS;
        check(s, &f);
        return;
    }
}

/* With one remote endpoint. Keepalives decide the uncertain cases. */
static void check_tunnel(const struct sample *s)
{
    const struct netstate *host = s->site->actual;
    const struct netif *l = netstate_tunnel(host, s->flow.client.network);
    struct objections found = {0};
    if (l == NULL)
        return;
    size_t at = netrows_first(host->fdb.v, host->fdb.n, sizeof(*host->fdb.v), l->name);
    if (at < host->fdb.n && strcmp(host->fdb.v[at].link, l->name) == 0)
        flow_check_tunnel(s->site, l, &host->fdb.v[at].dst, TRACKED_NEW, &found);
    for (size_t i = 0; i < found.n; i++)
        if (found.v[i].is_certain)
            VEC_PUSH(s->objections, found.v[i]);
    free(found.v);
}

/* A standby exit node is checked in both of its roles, before a failover depends on it. */
static void check_by_exit(const struct sample *s, struct guest_flow f)
{
    if (f.router == NULL) { /* of a switch */
        check(s, &f);
        return;
    }
    const struct router_exit x = router_exit_of(f.router);
    bool can_exit = x.nodes_n == 0 || router_exit_has_node(&x, s->site->node);
    if (!can_exit || x.nodes_n > 1)
        check(s, &f);
    f.exits_here = true;
    if (can_exit)
        check(s, &f);
    (f.is_forwarded ? &f.server : &f.client)->place = s->remote;
    if (can_exit && x.nodes_n > 0)
        check(s, &f);
}

static void check_exit(const struct sample *s)
{
    struct guest_flow f = s->flow;
    f.server = outside(f.family);
    f.server.address.port = HTTPS;
    if (exit_has_family(s->site->in, f.router, f.family))
        check_by_exit(s, f);
}

/* A firewall may admit only some clients on purpose, so a drop is certain only if it hits all. */
static void check_forward(const struct sample *s, const struct router_forward *x)
{
    struct objections of_one = {0};
    struct guest_flow f = s->flow;
    f.server = f.client;
    f.client = outside(f.family);
    f.protocol = x->type == FORWARD_UDP ? IPPROTO_UDP : IPPROTO_TCP;
    f.server.address = (struct endpoint_address){x->to, x->port != 0 ? x->to_port : HTTPS};
    f.published = (struct endpoint_address){x->address, x->port != 0 ? x->port : HTTPS};
    f.is_forwarded = true;
    check_by_exit(&(struct sample){s->site, f, s->remote, &of_one}, f);
    f.hides_client = true;
    if (of_one.n > 0)
        check_by_exit(s, f);
    free(of_one.v);
}

static void check_forwards(const struct sample *s)
{
    const struct object *router = s->flow.router;
    struct router_forward x;
    struct prefix subnet;
    if (!overlay_subnet(s->flow.client.network, s->flow.family, &subnet))
        return;
    for (size_t i = 0; router_each_open_forward(s->site->in, router, &i, &x);)
        if (prefix_contains(&subnet, &x.to) &&
            (router_exit_of(router).nodes_n > 0 ||
                exit_forward_is_on(s->site->in, router, &x, s->site->node)))
            check_forward(s, &x);
}

/* --- switches --------------------------------------------------------------------------------- */

/* Name servers that the leases name are reached through NAT, unless they are guests. */
static void check_switch_dns(const struct sample *s)
{
    const struct object *o = s->flow.client.network;
    struct ip servers[GUEST_DNS_SERVERS_MAX], source;
    struct guest_flow f = s->flow;
    if (guest_dns_servers(o, servers) == 0) {
        check_dns(s);
        return;
    }
    const struct netif *way = s->site->route(s->site, servers, &source);
    f.protocol = IPPROTO_UDP;
    f.server = (struct flow_end){.address = {servers[0], DNS}};
    if (switch_has_nat(o) && servers[0].family == f.family && way != NULL &&
        !ifname_is_of(way->name, o->name))
        check(s, &f);
}

static void check_neighbours(const struct sample *s)
{
    const struct object *o = s->flow.client.network;
    if (switch_has_subnet(o) && !object_bool(o, "isolate", NULL))
        check_switching(s);
}

static bool has_way_out(const struct sample *s)
{
    const struct flow_end far = outside(s->flow.family);
    return switch_has_nat(s->flow.client.network) &&
           s->site->route(s->site, &far.address.ip, &(struct ip){0}) != NULL;
}

/* A firewall may allow only some servers on purpose, so a drop is certain only if it hits all. */
static void check_nat_interface(const struct sample *s, const char *link)
{
    const struct netstate *host = s->site->actual;
    struct guest_flow f = s->flow;
    struct objections of_one = {0};
    for (const struct netaddr *a = host->addrs.v; a < VEC_END(&host->addrs); a++) {
        if (a->prefix.ip.family != f.family || ip_is_link_local(&a->prefix.ip) ||
            !ifname_is_of(a->link, link))
            continue;
        f.server = (struct flow_end){.address = {a->prefix.ip, HTTPS}};
        uint8_t *last = &f.server.address.ip.b[ip_bits(&a->prefix.ip) / 8 - 1];
        *last = (uint8_t)((*last & ~3) | ((*last & 3) == 1 ? 2 : 1)); /* a neighbour */
        flow_check(s->site, &f, &of_one);
        f.hides_server = true;
        if (of_one.n > 0)
            check(s, &f);
        break;
    }
    free(of_one.v);
}

static void check_nat(const struct sample *s)
{
    struct guest_flow f = s->flow;
    f.server = outside(f.family);
    f.server.address.port = HTTPS;
    if (has_way_out(s))
        check(s, &f);
    const struct value *listed = object_value(f.client.network, "nat_interfaces", s->site->node);
    for (size_t i = 0; listed != NULL && i < listed->n; i++)
        check_nat_interface(s, listed->v[i]->s);
}

static void check_switch_forwards(const struct sample *s)
{
    const struct object *o = s->flow.client.network;
    struct router_forward x;
    if (!has_way_out(s))
        return;
    for (size_t i = 0; router_each_open_forward(s->site->in, o, &i, &x);)
        if (x.to.family == s->flow.family)
            check_forward(s, &x);
}

/* --- all services ----------------------------------------------------------------------------- */

typedef void service_fn(const struct sample *s);

static void check_network(struct sample s, const struct object *network, service_fn *run)
{
    struct prefix server;
    s.flow.protocol = IPPROTO_TCP;
    for (s.flow.family = 4; s.flow.family <= 6; s.flow.family += 2) {
        if (!guest_server_address(network, s.flow.family, &server) ||
            !guest_of(s.site, network, s.flow.family, &s.flow.client))
            continue;
        s.flow.server = (struct flow_end){FLOW_GATEWAY, .address.ip = server.ip};
        run(&s);
    }
}

static void check_overlays(const struct flow_site *site, const struct object *router,
    service_fn *run, struct objections *ret)
{
    const struct object *o;
    size_t cursor = 0;
    (void)intent_each_node_of(site->in, router, &cursor);
    enum flow_place remote = intent_each_node_of(site->in, router, &cursor) ? FLOW_ELSEWHERE
                                                                            : FLOW_HERE;
    for (size_t i = 0; (o = router_each_overlay(site->in, router, &i)) != NULL;) {
        yield();
        check_network((struct sample){site, {router}, remote, ret}, o, run);
    }
}

void router_services_check(const struct flow_site *s, const struct object *router,
    struct objections *ret, struct err_text *ret_names)
{
    static const struct {
        const char *name;
        service_fn *of_router, *of_switch; /* NULL: it has no such service */
    } services[] = {
        {"DHCP", check_dhcp, check_dhcp},
        {"DNS", check_dns, check_switch_dns},
        {"neighbour discovery", check_discovery, check_discovery},
        {"switching", check_switching, check_neighbours},
        {"routing", check_routing, NULL},
        {"exit", check_exit, NULL},
        {"NAT", NULL, check_nat},
        {"forwards", check_forwards, check_switch_forwards},
        {"tunnels", check_tunnel, NULL},
    };
    struct buf certain = BUF_INIT, possible = BUF_INIT;
    for (size_t i = 0; i < ARRAY_LEN(services); i++) {
        struct objections l = {0};
        if (router->kind == KIND_SWITCH && services[i].of_switch != NULL)
            check_network((struct sample){s, {0}, FLOW_HERE, &l}, router, services[i].of_switch);
        else if (router->kind == KIND_ROUTER && services[i].of_router != NULL)
            check_overlays(s, router, services[i].of_router, &l);
        if (l.n == 0)
            continue;
        struct buf *names = objections_worst(&l)->is_certain ? &certain : &possible;
        buf_printf(names, "%s%s", names->n > 0 ? ", " : "", services[i].name);
        for (size_t k = 0; k < l.n; k++)
            VEC_PUSH(ret, l.v[k]);
        free(l.v);
    }
    err_text_format(ret_names, "%s", buf_cstr(certain.n > 0 ? &certain : &possible));
    buf_done(&certain);
    buf_done(&possible);
}
