/* port_guard.c: a port's elements in the sets of nftables/part_guard.c, and its traffic control. */
#include "netcfg/kinds/port_guard.h"

#include <string.h>

#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/vale.h"
#include "netcfg/kinds/port_existing.h"
#include "netcfg/kinds/port_queue.h"
#include "netcfg/nftables/part_guard.h"
#include "netcfg/rows/row.h"

enum { BYTES_PER_MBIT = 125000 };

static const struct ip link_local_prefix = {6, {0xfe, 0x80}};

static bool has_elements(const struct intent *in, const struct object *port)
{
    return !vale_named_by(port) && (port_is_guarded(in, port) || port_flood_pps(in, port) != 0);
}

static uint64_t rate_of(const struct object *port, const char *node)
{
    return vale_named_by(port) ? 0 : object_uint(port, "rate_mbit", node) * BYTES_PER_MBIT;
}

bool port_guard_is_possible(struct renderer *r, const struct object *port)
{
    char queue[IFNAME_BYTES];
    if (has_elements(r->in, port) &&
        !(render_needs(r, port, KF_NFTABLES) && render_needs(r, port, KF_NFT_BRIDGE)))
        return false;
    return rate_of(port, r->host->node) == 0 ||
           (render_needs(r, port, KF_IFB) &&
               render_name_is_free(r, port, ifname_of_queue(&port->id, queue)));
}

void port_guard_needs(struct here *h)
{
    if (has_elements(h->in, h->o)) {
        const char *field = port_is_guarded(h->in, h->o) ? "/spec/guard" : "/spec/flood_pps";
        here_need(h, h->features->has[KF_NFTABLES] ? KF_NFT_BRIDGE : KF_NFTABLES, field);
    }
    if (rate_of(h->o, h->node) != 0)
        here_need(h, KF_IFB, "/spec/rate_mbit");
}

/* --- traffic control -------------------------------------------------------------------------- */

static void add_traffic(struct renderer *r, const struct object *port, const char *link,
    enum traffic_role role, uint64_t rate, const char *target)
{
    struct nettraffic t = {.owner = port->id, .role = role, .rate = rate};
    ifname_copy(t.link, link);
    ifname_copy(t.target, target);
    VEC_PUSH(&r->out->traffics, t);
}

/* Only what an interface sends can be queued, so the guest's frames pass an IFB device. A policer
 * would drop bursts, and keep TCP well below the rate. */
void render_port_rate(struct renderer *r, const struct object *port)
{
    uint64_t rate = rate_of(port, r->host->node);
    char queue[IFNAME_BYTES];
    if (rate == 0 || port_qdisc_is_taken(r, port, TRAFFIC_FOREIGN_ROLES))
        return;
    struct netif *l = render_link(r, port, ifname_of_queue(&port->id, queue), LINK_IFB, "rate");
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    add_traffic(r, port, render_port_ifname(r, port), TRAFFIC_LIMIT, rate, "");
    add_traffic(r, port, render_port_ifname(r, port), TRAFFIC_REDIRECT, 0, queue);
    add_traffic(r, port, queue, TRAFFIC_LIMIT, rate, "");
}

/* Whether the port has an interface here, and is not merely kept as it is. */
static bool is_rendered(const struct renderer *r, const struct object *port)
{
    const struct netif *l = port != NULL ? render_find(r, render_port_ifname(r, port)) : NULL;
    return l != NULL && ID_EQ(&l->owner, &port->id) && (l->borrowed || netif_has(l, NA_UP));
}

static void render_mirror(struct renderer *r, const struct object *port)
{
    const char *to = object_text(port, "mirror", r->host->node);
    const struct object *target = to ? intent_find(r->in, KIND_PORT, to, r->host->node, NULL)
                                     : NULL;
    if (!is_rendered(r, target) || !is_rendered(r, port) ||
        port_qdisc_is_taken(r, port, 1U << TRAFFIC_FOREIGN_INGRESS))
        return;
    to = render_port_ifname(r, target);
    add_traffic(r, port, render_port_ifname(r, port), TRAFFIC_MIRROR_IN, 0, to);
    add_traffic(r, port, render_port_ifname(r, port), TRAFFIC_MIRROR_OUT, 0, to);
}

/* --- elements --------------------------------------------------------------------------------- */

static struct element element_of(
    const struct renderer *r, const struct object *port, enum guard_set set)
{
    const char *link = render_port_ifname(r, port);
    return (struct element){PART_GUARD, set, link, &port->id, .key = {datum_name(link)}};
}

static void add(
    struct renderer *r, const struct object *port, enum guard_set set, struct datum value)
{
    struct element e = element_of(r, port, set);
    e.key[1] = value;
    element_add(r->out, &e);
}

static void add_address(struct renderer *r, const struct object *port, const struct ip *ip)
{
    add(r, port, ip->family == 4 ? GUARD_IPV4 : GUARD_IPV6, datum_ip(ip));
}

static struct datum number_of(const struct object *overlay)
{
    const uint8_t *id = overlay->id.b;
    return datum_number((uint32_t)id[0] << 24 | (uint32_t)(id[1] << 16 | id[2] << 8 | id[3]));
}

static void add_prefix(struct renderer *r, const struct object *port, const struct object *overlay,
    const struct ip *prefix)
{
    struct element e = element_of(r, port, GUARD_PREFIXES);
    e.key[1] = datum_ip(prefix);
    e.data[0] = number_of(overlay);
    element_add(r->out, &e);
}

static void add_addresses(struct renderer *r, const struct object *port)
{
    const struct object *overlay = port_overlay(r->in, port);
    struct prefix subnet;
    struct ip ip;
    bool ipv4 = port_ipv4(port, &ip);
    if (ipv4)
        add_address(r, port, &ip);
    bool ipv6 = port_ipv6(r->in, port, &ip);
    if (ipv6)
        add_address(r, port, &ip);
    for (size_t i = 0; port_each_shared(port, &i, &ip);)
        add_address(r, port, &ip);
    if (overlay_is_routed(overlay)) {
        if (overlay_gateway(overlay, 4, &subnet))
            add(r, port, GUARD_GATEWAYS, datum_ip(&subnet.ip));
        add_prefix(r, port, overlay, &link_local_prefix);
        if (overlay_subnet(overlay, 6, &subnet))
            add_prefix(r, port, overlay, &subnet.ip);
    } else if (!ipv4 && !ipv6 && !(overlay != NULL && overlay_subnet(overlay, 4, &subnet))) {
        add(r, port, GUARD_ANY_ADDRESS, datum_number(0));
    }
}

static void add_routes(struct renderer *r, const struct object *port, struct map *routes)
{
    struct element next_hop = element_of(r, port, GUARD_NEXT_HOPS);
    const struct guest_range *range;
    bool has_ipv4 = false;
    struct ip own;
    for (size_t i = 0; (range = port_each_range(routes, r->in, port, &i)) != NULL;) {
        has_ipv4 |= range->first.family == 4;
        add(r, port, range->first.family == 4 ? GUARD_ROUTES4 : GUARD_ROUTES6,
            datum_ip_range(&range->first, &range->last));
    }
    if (!has_ipv4 || !port_ipv4(port, &own))
        return;
    next_hop.data[0] = datum_ip(&own);
    element_add(r->out, &next_hop);
}

/* A port that is not admitted has not been granted its addresses. */
static void add_elements(
    struct renderer *r, const struct object *port, bool admitted, struct map *routes)
{
    struct element flood = element_of(r, port, GUARD_DROP_FLOOD);
    struct mac mac;
    flood.limit = port_flood_pps(r->in, port);
    if (flood.limit != 0)
        element_add(r->out, &flood);
    if (!port_is_guarded(r->in, port))
        return;
    add(r, port, GUARD_PORTS, datum_number(0));
    for (enum guard_set reason = 0; reason < GUARD_DROP_FLOOD; reason++)
        add(r, port, reason, datum_number(0));
    if (!admitted || !port_guest_mac(port, &mac))
        return;
    struct ip link_local = ip_eui64(&link_local_prefix, &mac);
    add(r, port, GUARD_MACS, datum_mac(&mac));
    add(r, port, GUARD_RAW_MACS, datum_mac(&mac));
    add_address(r, port, &link_local);
    add_addresses(r, port);
    add_routes(r, port, routes);
}

static bool can_guard(const struct renderer *r)
{
    return r->host->features->has[KF_NFTABLES] &&
           kernel_feature_require(r->host->features, KF_NFT_BRIDGE);
}

/* Whether the kernel has elements of a port or overlay; with `keep` they stay. */
static bool find_elements(struct renderer *r, const struct object *o, bool keep)
{
    const struct netstate *s = r->host->actual;
    bool any = false;
    r->notes->live = true;
    const char *link = IFNAME_OF(render_port_ifname(r, o));
    ROWS_OF_LINK(s->elements, i, link)
    {
        any |= s->elements.v[i].part == PART_GUARD;
        if (keep && s->elements.v[i].part == PART_GUARD)
            rows_push(r->out, ROW_ELEMENT, &s->elements.v[i])->owner = o->id;
    }
    return any;
}

/* A hypervisor may attach an interface before kar sees it, so its elements come first. Those of a
 * port that is left out must not be put on an interface that was never the port's. */
static bool has_interface(struct renderer *r, const struct object *port, enum verdict_type verdict)
{
    const char *link = render_port_ifname(r, port);
    const struct netif *l = render_find(r, link);
    if (link[0] == '\0')
        return false;
    if (l != NULL)
        return ID_EQ(&l->owner, &port->id) || netif_is_given_up(l);
    if (verdict == VERDICT_CONFLICTED &&
        intent_find(r->in, KIND_PORT, port->name, r->host->node, NULL) != port)
        return false;
    if (render_live(r, link) == NULL || !ifname_same(link, port->name))
        return netcfg_of(KIND_PORT)->borrows(port, r->host->node);
    return find_elements(r, port, false);
}

static void render_guard(
    struct renderer *r, const struct object *port, struct map *names, struct map *routes)
{
    const struct verdict *v = r->v != NULL ? admission_verdict(r->v, &port->id) : NULL;
    enum verdict_type verdict = v != NULL ? v->type : VERDICT_ADMITTED;
    if (vale_named_by(port) || (verdict == VERDICT_ADMITTED && !has_elements(r->in, port)) ||
        !has_interface(r, port, verdict) ||
        map_set_str(names, IFNAME_OF(render_port_ifname(r, port)), names) != NULL)
        return;
    if ((verdict != VERDICT_ADMITTED || !can_guard(r)) && find_elements(r, port, true))
        return;
    if (has_elements(r->in, port) && can_guard(r))
        add_elements(r, port, verdict == VERDICT_ADMITTED, routes);
}

/* --- addresses that guests must not choose ---------------------------------------------------- */

static bool has_private_addresses(const struct renderer *r, const struct object *overlay)
{
    return overlay_is_routed(overlay) && intent_on_node(r->in, overlay, r->host->node) &&
           can_guard(r);
}

static void reserve(struct renderer *r, const struct object *overlay, const struct ip *ip)
{
    element_add(r->out, &(struct element){PART_GUARD, GUARD_RESERVED, overlay->name, &overlay->id,
                            .key = {number_of(overlay), datum_ip(ip)}});
}

static void reserve_gateways(struct renderer *r, const struct object *overlay)
{
    struct ip link_local = router_link_local();
    const struct object *router = overlay_router(r->in, overlay);
    struct router_balancer b;
    struct prefix p;
    reserve(r, overlay, &link_local);
    for (size_t i = 0; router != NULL && router_each_balancer(router, &i, &b);)
        if (b.address.family == 6 && router_overlay_of(r->in, router, &b.address) == overlay)
            reserve(r, overlay, &b.address);
    if (overlay_gateway(overlay, 6, &p))
        reserve(r, overlay, &p.ip);
    if (overlay_subnet(overlay, 6, &p)) /* the subnet-router anycast address */
        reserve(r, overlay, &p.ip);
}

static void reserve_shared(struct renderer *r, const struct object *port)
{
    struct ip ip;
    for (size_t i = 0; port_each_shared(port, &i, &ip);)
        if (ip.family == 6 && has_private_addresses(r, port_overlay(r->in, port)))
            reserve(r, port_overlay(r->in, port), &ip);
}

void render_port_guards(struct renderer *r)
{
    const char *node = r->host->node;
    struct map names = MAP_INIT, routes = MAP_INIT;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, node, KIND_PORT, &i)) != NULL;)
        render_mirror(r, o);
    for (size_t i = 0; (o = intent_each_on(r->in, node, KIND_PORT, &i)) != NULL;)
        render_guard(r, o, &names, &routes);
    guest_routes_cache_done(&routes);
    map_done(&names);
    for (size_t i = 0; (o = intent_each_on(r->in, node, KIND_OVERLAY, &i)) != NULL;)
        if (has_private_addresses(r, o))
            reserve_gateways(r, o);
        else if (overlay_is_routed(o))
            (void)find_elements(r, o, true);
    for (size_t i = 0; (o = intent_each(r->in, KIND_PORT, &i)) != NULL;)
        reserve_shared(r, o);
}
