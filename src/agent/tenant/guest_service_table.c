/* guest_service_table.c: derives kard-guest's table from the intent, and notes what differs from
 * before. After a small change it visits only the ports that changed. */
#include "agent/tenant/guest_service_inner.h"

#include <stdio.h>
#include <stdlib.h>

#include "agent/changed_objects.h"
#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/overlay/learning.h"
#include "agent/status/health.h"
#include "agent/tenant/leases.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/dhcp_options.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_settings.h"
#include "intent/kinds/router_exit.h"
#include "netcfg/kinds/guest_steering.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/state/vrf.h"
#include "rules/admission.h"

/* --- name servers ----------------------------------------------------------------------------- */

/* A resolver on the host would reveal its /etc/hosts, its leases and its local zones. */
static bool is_on_host(const struct agent *a, const struct ip *ip)
{
    return ip_is_loopback(ip) || ip_is_link_local(ip) || ip_is_multicast(ip) || ip_is_mapped(ip) ||
           hex_is_zero(ip->b, sizeof(ip->b)) || netstate_host_addr(converge_last_actual(a), ip);
}

static bool is_blocked(const struct intent *in, struct blocked_prefixes *l, const struct ip *ip)
{
    if (!l->v)
        exit_blocked_prefixes(in, l);
    for (size_t i = 0; i < l->n; i++)
        if (prefix_contains(&l->v[i].prefix, ip))
            return true;
    return false;
}

/* Queries are relayed from the host's own routing table, so a server of `dns` has to be one that an
 * exit would let the guests reach. A server inside the tenant cannot be asked from there, nor from
 * the gateway, whose replies would stay on the server's node: guests are told to ask it. */
static void choose_servers(const struct agent *a, const struct object *o,
    const struct guest_servers *hosts, struct blocked_prefixes *blocked, struct served_router *r)
{
    const struct intent *in = intent_in_effect(a);
    struct ip dns[ROUTER_DNS_MAX];
    size_t n = router_dns(o, dns);
    r->announced = r->upstream = (struct guest_servers){0};
    r->refused = (struct ip){0};
    for (const struct ip *ip = dns; ip < dns + n; ip++)
        if (router_overlay_of(in, o, ip))
            guest_servers_add(&r->announced, ip);
        else if (!is_on_host(a, ip) && !is_blocked(in, blocked, ip))
            guest_servers_add(&r->upstream, ip);
        else if (!r->refused.family)
            r->refused = *ip;
    r->upstream_is_hosts = !r->upstream.n && !r->refused.family &&
                           router_exit_of(o).type != EXIT_NONE;
    for (size_t i = 0; r->upstream_is_hosts && i < hosts->n; i++)
        if (!is_on_host(a, &hosts->v[i]))
            guest_servers_add(&r->upstream, &hosts->v[i]);
}

/* The guests of a switch belong to the site, so they may resolve whatever the host resolves. */
static void choose_servers_of_switch(const struct agent *a, const struct object *o,
    const struct guest_servers *hosts, struct served_router *r)
{
    struct ip dns[GUEST_DNS_SERVERS_MAX];
    r->announced = r->upstream = (struct guest_servers){0};
    for (size_t i = 0, n = guest_dns_servers(o, dns); i < n; i++)
        guest_servers_add(&r->announced, &dns[i]);
    r->upstream_is_hosts = switch_has_nat(o) || guest_router_address(o, &(struct ip){0});
    for (size_t i = 0; r->upstream_is_hosts && i < hosts->n; i++)
        if (!is_on_host(a, &hosts->v[i]))
            guest_servers_add(&r->upstream, &hosts->v[i]);
}

const struct guest_servers *guest_service_host_servers(const struct agent *a)
{
    return &a->guest_service->host_resolver.servers;
}

/* The table may not have the network yet, and without one the resolver has not been read. */
struct guest_servers guest_service_upstream(const struct agent *a, const struct object *o)
{
    const struct guest_service_wire *wire = a->opt.guest_service;
    struct resolv_conf c = a->guest_service->host_resolver;
    struct blocked_prefixes blocked = {0};
    struct served_router r = {0};
    if (wire && a->guest_service->segments.n == 0)
        c = wire->host_resolver(wire->ctx);
    if (o->kind == KIND_SWITCH)
        choose_servers_of_switch(a, o, &c.servers, &r);
    else
        choose_servers(a, o, &c.servers, &blocked, &r);
    free(blocked.v);
    return r.upstream_is_hosts && r.announced.n > 0 ? (struct guest_servers){0} : r.upstream;
}

/* --- DHCP options ----------------------------------------------------------------------------- */

static bool read_boot(const struct object *o, struct guest_boot *ret)
{
    struct boot_settings s;
    if (!boot_settings_of(o, &s))
        return false;
    *ret = (struct guest_boot){.server = s.server};
    guest_boot_set_file(ret, GUEST_BOOT_DEFAULT, s.files[BOOT_FILE]);
    guest_boot_set_file(ret, GUEST_BOOT_UEFI, s.files[BOOT_FILE_UEFI]);
    guest_boot_set_file(ret, GUEST_BOOT_HTTP, s.files[BOOT_FILE_HTTP]);
    guest_boot_set_file(ret, GUEST_BOOT_IPXE, s.files[BOOT_FILE_IPXE]);
    return true;
}

static void read_options(const struct object *overlay, struct guest_segment *ret)
{
    struct ip ntp[OVERLAY_NTP_MAX];
    for (size_t i = 0, n = overlay_ntp(overlay, ntp); i < n; i++)
        guest_servers_add(&ret->ntp, &ntp[i]);
    (void)read_boot(overlay, &ret->boot);
}

/* --- segments --------------------------------------------------------------------------------- */

struct value *guest_table_segment_value(const struct guest_service *g, const object_id *id)
{
    const struct served_segment *s = map_get(&g->segments, id, sizeof(*id));
    return s ? guest_segment_to_value(&s->is) : guest_id_to_value(id);
}

static void segment_changed(struct guest_service *g, const object_id *id)
{
    map_set(&g->unsent_segments, id, sizeof(*id), g);
    saved_note_segment(g, id);
}

static void *get_or_add(struct map *m, const object_id *id, size_t bytes)
{
    void *x = map_get(m, id, sizeof(*id));
    if (!x)
        map_set(m, id, sizeof(*id), x = mem_alloc(bytes));
    return x;
}

static const struct served_router *router_read(
    struct agent *a, const struct object *o, struct blocked_prefixes *blocked)
{
    struct guest_service *g = a->guest_service;
    struct served_router *r = get_or_add(&g->routers, &o->id, sizeof(*r));
    const struct ip refused = r->refused;
    if (r->scan == g->scan)
        return r;
    health_changed_if(a, r->scan == 0);
    r->id = o->id;
    r->scan = g->scan;
    const size_t upstreams = r->upstream.n;
    if (o->kind == KIND_SWITCH)
        choose_servers_of_switch(a, o, &g->host_resolver.servers, r);
    else
        choose_servers(a, o, &g->host_resolver.servers, blocked, r);
    health_changed_if(a, ip_cmp(&refused, &r->refused) != 0 || upstreams != r->upstream.n);
    return r;
}

/* The interface with the server's address. An overlay's serves only inside the router's VRF. */
static const struct netif *link_of(
    const struct agent *a, const struct object *overlay, const struct object *router)
{
    if (overlay == router)
        return netstate_server_link(converge_last_actual(a), overlay);
    const struct netif *l = netstate_link(converge_last_actual(a), overlay->name);
    return l && l->ours && l->kind == LINK_BRIDGE && ID_EQ(&l->owner, &overlay->id) &&
                   ifname_is_of(netif_name(l, NA_MASTER), router->name)
               ? l
               : NULL;
}

/* On the site's network, guests learn only of an MTU that is smaller than the usual one. */
static void read_switch(const struct object *o, struct guest_segment *is)
{
    enum { MTU_USUAL = 1500 };
    is->upstream_is_hosts = false;
    is->is_not_router = !switch_has_nat(o);
    if (!switch_has_service_link(o))
        return;
    if (!guest_router_address(o, &is->router4))
        is->router4 = (struct ip){0};
    is->mtu = is->mtu < MTU_USUAL ? is->mtu : 0;
}

/* A switch is its own `router`. Returns whether its ports have to be read again. */
static bool segment_read(struct agent *a, const struct object *overlay, const struct object *router,
    const struct served_router *r)
{
    struct guest_service *g = a->guest_service;
    const struct netif *bridge = link_of(a, overlay, router);
    struct served_segment *s = get_or_add(&g->segments, &overlay->id, sizeof(*s));
    struct guest_segment is = {.id = overlay->id,
        .router = router->id,
        .link = bridge ? bridge->index : 0,
        .mtu = bridge ? (uint32_t)netif_uint(bridge, NA_MTU) : 0,
        .has_leases = lease_range_of(overlay, &(struct address_pool){0}),
        .is_steered = bridge && netstate_is_steered(converge_last_actual(a), bridge->name),
        .announced = r->announced,
        .upstream = r->upstream,
        .upstream_is_hosts = r->upstream_is_hosts,
        .retry = r->upstream_is_hosts ? g->host_resolver.retry : GUEST_RETRY_DEFAULT};
    snprintf(is.router_name, sizeof(is.router_name), "%s", guest_name_of(router));
    if (overlay == router)
        read_switch(overlay, &is);
    else
        read_options(overlay, &is);
    (void)guest_server_address(overlay, 4, &is.gateway4);
    if (a->kernel->ops->features(a->kernel)->has[KF_IPV6])
        (void)guest_server_address(overlay, 6, &is.gateway6);
    bool ports_differ = s->scan == 0 || prefix_cmp(&is.gateway6, &s->is.gateway6) != 0 ||
                        (overlay == router && prefix_cmp(&is.gateway4, &s->is.gateway4) != 0);
    bool differs = memcmp(&is, &s->is, sizeof(is)) != 0;
    if (s->error && !guest_segment_same_sockets(&is, &s->is)) {
        free(s->error);
        s->error = NULL;
        health_changed(a);
    }
    s->is = is;
    if (differs)
        segment_changed(g, &is.id);
    s->scan = g->scan;
    snprintf(s->name, sizeof(s->name), "%s", overlay->name);
    snprintf(s->link_name, sizeof(s->link_name), "%s", bridge ? bridge->name : "");
    return ports_differ;
}

bool guest_table_steering_differs(const struct agent *a)
{
    const struct served_segment *s;
    for (size_t i = 0; map_each(&a->guest_service->segments, &i, NULL, NULL, (void **)&s);)
        if (s->is.is_steered != netstate_is_steered(converge_last_actual(a), s->link_name))
            return true;
    return false;
}

static void segment_free(void *p)
{
    free(((struct served_segment *)p)->error);
    free(p);
}

/* NULL: its guests are not served here. */
static const struct object *serving_router(const struct agent *a, const struct object *overlay)
{
    const struct intent *in = intent_in_effect(a);
    if (!overlay || !intent_on_node(in, overlay, a->node) ||
        entry_status(intent_entry(in, &overlay->id)) != CHANGE_COMMITTED)
        return NULL;
    return switch_has_subnet(overlay) || switch_has_service_link(overlay)
               ? overlay
               : overlay_router(in, overlay);
}

static void segment_drop(struct agent *a, struct served_segment *s)
{
    map_remove(&a->guest_service->segments, &s->is.id, sizeof(s->is.id));
    segment_changed(a->guest_service, &s->is.id);
    segment_free(s);
    health_changed(a);
}

/* Returns whether the ports have to be read again. */
static bool segments_scan(struct agent *a, const struct intent *in)
{
    struct guest_service *g = a->guest_service;
    struct blocked_prefixes blocked = {0};
    const struct object *o, *router;
    struct served_segment *s;
    struct served_router *r;
    bool ports_differ = false;
    g->scan++;
    for (int kind = 0; in && kind < KIND_COUNT; kind++)
        for (size_t i = 0; K_SWITCHES & 1U << kind && (o = intent_each_on(in, a->node, kind, &i));)
            if ((router = serving_router(a, o)))
                ports_differ |= segment_read(a, o, router, router_read(a, router, &blocked));
    free(blocked.v);
    for (size_t i = 0; map_each(&g->segments, &i, NULL, NULL, (void **)&s);)
        if (s->scan != g->scan) {
            segment_drop(a, s);
            ports_differ = true;
        }
    for (size_t i = 0; map_each(&g->routers, &i, NULL, NULL, (void **)&r);)
        if (r->scan != g->scan) {
            free(map_remove(&g->routers, &r->id, sizeof(r->id)));
            health_changed(a);
        }
    return ports_differ;
}

/* --- ports ------------------------------------------------------------------------------------ */

/* An address that is not granted yet, or went to another port, is not handed out. */
static bool port_derive(const struct agent *a, const struct object *o, struct guest_port *ret)
{
    const struct intent *in = intent_in_effect(a);
    const struct object *overlay = port_served_network(in, o);
    const struct verdict *v = admission_verdict(a->verdicts, &o->id);
    if (!overlay || !map_get(&a->guest_service->segments, &overlay->id, sizeof(overlay->id)) ||
        entry_status(intent_entry(in, &o->id)) != CHANGE_COMMITTED ||
        (v && (v->type == VERDICT_PENDING || v->type == VERDICT_CONFLICTED)))
        return false;
    *ret = (struct guest_port){.id = o->id, .segment = overlay->id};
    snprintf(ret->name, sizeof(ret->name), "%s", guest_name_of(o));
    (void)port_ipv4(o, &ret->address4);
    (void)port_ipv6(in, o, &ret->address6);
    return port_guest_mac(o, &ret->mac);
}

struct value *guest_table_port_value(const struct guest_service *g, const object_id *id)
{
    const struct served_port *p = map_get(&g->ports, id, sizeof(*id));
    struct value *v = p ? guest_port_to_value(&p->is) : guest_id_to_value(id);
    if (p && p->boot)
        guest_boot_to_value(p->boot, v);
    return v;
}

static void port_changed(struct guest_service *g, const object_id *id)
{
    map_set(&g->unsent_ports, id, sizeof(*id), g);
    saved_note_port(g, id);
}

static void port_free(void *p)
{
    free(((struct served_port *)p)->boot);
    free(p);
}

static void entry_forget(struct guest_service *g, const object_id *id, bool is_lease)
{
    struct served_port *p = map_get(&g->ports, id, sizeof(*id));
    if (!p || p->is_lease != is_lease)
        return;
    map_remove(&g->ports, id, sizeof(*id));
    port_changed(g, id);
    port_free(p);
}

static void port_forget(struct guest_service *g, const object_id *id)
{
    entry_forget(g, id, false);
}

void guest_service_drop_lease(struct agent *a, const object_id *id)
{
    entry_forget(a->guest_service, id, true);
}

void guest_service_set_lease(struct agent *a, const struct guest_port *lease)
{
    struct served_port *p = get_or_add(&a->guest_service->ports, &lease->id, sizeof(*p));
    if (memcmp(&p->is, lease, sizeof(*lease)) == 0)
        return;
    p->is = *lease;
    p->is_lease = true;
    port_changed(a->guest_service, &lease->id);
}

/* Returns whether they have changed. */
static bool port_read_boot(const struct object *o, struct served_port *p)
{
    struct guest_boot boot;
    bool has = read_boot(o, &boot);
    if (has ? p->boot && memcmp(p->boot, &boot, sizeof(boot)) == 0 : !p->boot)
        return false;
    free(p->boot);
    p->boot = has ? mem_dup(&boot, sizeof(boot)) : NULL;
    return true;
}

/* A client waits for minutes on an IPv6 address that the guest has not taken. */
static void port_update(
    struct agent *a, struct served_port *p, struct guest_port is, bool boot_changed)
{
    is.address6 = learning_guest_ipv6(a, &is.id);
    if (!is.address6.family && a->guest_service->has_older_nodes)
        is.address6 = p->configured6;
    if (!boot_changed && memcmp(&is, &p->is, sizeof(is)) == 0)
        return;
    p->is = is;
    port_changed(a->guest_service, &is.id);
}

void guest_table_refresh_address(struct agent *a, const object_id *port)
{
    struct served_port *p = map_get(&a->guest_service->ports, port, sizeof(*port));
    if (p)
        port_update(a, p, p->is, false);
}

void guest_table_refresh_port(struct agent *a, const object_id *id)
{
    struct guest_service *g = a->guest_service;
    const struct object *o = g->segments.n ? intent_get(intent_in_effect(a), id) : NULL;
    struct guest_port is;
    if (!o || o->kind != KIND_PORT || !port_derive(a, o, &is)) {
        port_forget(g, id);
        return;
    }
    struct served_port *p = get_or_add(&g->ports, id, sizeof(*p));
    p->configured6 = is.address6;
    p->scan = g->scan;
    port_update(a, p, is, port_read_boot(o, p));
}

static void ports_scan(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    const struct object *o;
    const struct served_port *p;
    g->scan++;
    for (size_t i = 0; g->segments.n && (o = intent_each(intent_in_effect(a), KIND_PORT, &i));)
        guest_table_refresh_port(a, &o->id);
    for (size_t i = 0; map_each(&g->ports, &i, NULL, NULL, (void **)&p);)
        if (p->scan != g->scan)
            port_forget(g, &p->is.id);
}

/* --- tenants ---------------------------------------------------------------------------------- */

static void refresh_visited(void *ctx, const struct object *port)
{
    guest_table_refresh_port(ctx, &port->id);
}

static void refresh_segment(struct agent *a, const object_id *id, struct blocked_prefixes *blocked)
{
    struct guest_service *g = a->guest_service;
    const struct object *o = intent_get(intent_in_effect(a), id), *router = serving_router(a, o);
    struct served_segment *s = map_get(&g->segments, id, sizeof(*id));
    const struct served_port *p;
    if (router && segment_read(a, o, router, router_read(a, router, blocked)))
        overlay_visit_ports(intent_in_effect(a), o, refresh_visited, a);
    if (router || !s)
        return;
    segment_drop(a, s);
    for (size_t i = 0; map_each(&g->ports, &i, NULL, NULL, (void **)&p);) {
        const object_id port = p->is.id;
        if (ID_EQ(&p->is.segment, id))
            guest_table_refresh_port(a, &port);
    }
}

static bool has_segment(const struct guest_service *g, const object_id *router)
{
    const struct served_segment *s;
    for (size_t i = 0; map_each(&g->segments, &i, NULL, NULL, (void **)&s);)
        if (ID_EQ(&s->is.router, router))
            return true;
    return false;
}

/* A tenant scope lists a router together with all of its overlays. */
static void refresh_tenants(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    const struct changed_objects *l = &g->changed;
    struct blocked_prefixes blocked = {0};
    g->scan++;
    for (size_t i = 0; i < l->n; i++)
        if (l->v[i].kind == KIND_OVERLAY)
            refresh_segment(a, &l->v[i].id, &blocked);
    free(blocked.v);
    for (size_t i = 0; i < l->n; i++) {
        const struct served_router *r = map_get(&g->routers, &l->v[i].id, sizeof(object_id));
        if (r && r->scan != g->scan && !has_segment(g, &r->id)) {
            free(map_remove(&g->routers, &l->v[i].id, sizeof(object_id)));
            health_changed(a);
        }
    }
}

static bool has_networks_to_serve(const struct agent *a, const struct intent *in, bool scans)
{
    const struct object *o;
    for (size_t i = 0; scans && (o = intent_each_on(in, a->node, KIND_SWITCH, &i));)
        if (serving_router(a, o))
            return true;
    return intent_each(in, KIND_ROUTER, &(size_t){0}) != NULL;
}

void guest_table_refresh(struct agent *a)
{
    struct guest_service *g = a->guest_service;
    const struct intent *in = a->founded ? intent_in_effect(a) : NULL;
    bool older = !members_have_level(a->members, LEVEL_0_4);
    bool all = g->changed.all || !g->scanned || !in || older != g->has_older_nodes;
    g->has_older_nodes = older;
    g->segments_stale |= (g->changed.kinds & ~(K(PORT) | K(OVERLAY) | K(ROUTER) | K(FIREWALL))) !=
                         0;
    leases_refresh(a);
    if (in && !g->segments.n && !has_networks_to_serve(a, in, all || g->segments_stale))
        in = NULL;
    if (in && !g->segments.n)
        g->host_resolver = a->opt.guest_service->host_resolver(a->opt.guest_service->ctx);
    if (all || g->segments_stale)
        all |= segments_scan(a, in);
    else if (g->changed.kinds & (K(OVERLAY) | K(ROUTER)))
        refresh_tenants(a);
    if (all)
        ports_scan(a);
    for (size_t i = 0; !all && i < g->changed.n; i++)
        if (g->changed.v[i].kind == KIND_PORT)
            guest_table_refresh_port(a, &g->changed.v[i].id);
    changed_objects_done(&g->changed);
    g->segments_stale = false;
    g->scanned = true;
    saved_flush(a);
}

void guest_table_done(struct guest_service *g)
{
    map_done_with(&g->routers, free);
    map_done_with(&g->segments, segment_free);
    map_done_with(&g->ports, port_free);
    map_done(&g->unsent_segments);
    map_done(&g->unsent_ports);
    buf_done(&g->saved.changes);
    changed_objects_done(&g->changed);
}
