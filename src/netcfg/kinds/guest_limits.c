/* guest_limits.c: the elements of nftables/part_limits.c. They follow from the links and zones of
 * the desired state, so an object that is left out keeps its limits. */
#include "netcfg/kinds/guest_limits.h"

#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router.h"
#include "intent/project/project.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/nftables/part_limits.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/state/vrf.h"

struct limits {
    struct renderer *r;
    uint32_t table;     /* the size of the conntrack table; 0: connections are not counted */
    struct map *routes; /* for port_each_range */
};

/* The part, link and owner of some elements. */
struct place {
    struct netstate *out;
    enum nft_part_id part;
    const char *link;
    const object_id *owner;
};

static void add_pair(const struct place *p, unsigned set, struct datum first, struct datum second)
{
    element_add(p->out, &(struct element){p->part, set, p->link, p->owner, .key = {first, second}});
}

static void add_rate(const struct place *p, unsigned set, struct datum key, uint32_t rate)
{
    element_add(
        p->out, &(struct element){p->part, set, p->link, p->owner, .key = {key}, .limit = rate});
}

static void add_name(const struct place *p, unsigned set, const char *name)
{
    add_rate(p, set, datum_name(name), 0);
}

static uint32_t field_or(const struct object *o, const char *field, uint32_t fallback)
{
    return (uint32_t)value_get_int(o->spec, field, fallback);
}

/* --- connections ------------------------------------------------------------------------------ */

static uint32_t round_up(uint32_t least)
{
    uint32_t limit = CONNECTION_LIMIT_MIN;
    while (limit < least && limit < CONNECTION_LIMIT_MAX)
        limit *= 2;
    return limit;
}

static uint32_t round_down(uint32_t share)
{
    return round_up(share / 2 + 1);
}

static bool shares_limit(const struct object *o)
{
    return o->kind == KIND_ROUTER && object_project(o) != NULL &&
           value_get(o->spec, "connections_max") == NULL;
}

uint32_t router_shared_connection_limit(const struct object *router, uint32_t table)
{
    return shares_limit(router) ? round_down(table / CONNTRACK_PROJECT_SHARE) : 0;
}

static void add_connections(
    const struct place *p, unsigned set, struct datum key, const struct object *o, uint32_t share)
{
    const uint32_t least = field_or(o, "connections_max", round_down(share));
    if (least != 0 && !shares_limit(o))
        add_pair(p, set, key, datum_number(round_up(least)));
}

/* Connections from the outside have a share of their own, so that a scan does not stop the guests.
 * An operator who gives a router more than any default takes it out of the projects' pool. */
static void add_share(const struct limits *x, const struct place *p, const char *link,
    const struct object *router, bool is_outer)
{
    const char *project = object_project(router);
    const uint32_t own = field_or(router, "connections_max", 1);
    if (project == NULL || own == 0 || own > x->table / CONNTRACK_ROUTER_SHARE)
        return;
    const uint32_t share = shares_limit(router)
                               ? (uint32_t)map_hash(is_outer, project, strlen(project)) |
                                     SHARE_OF_PROJECT
                               : SHARE_POOL_ONLY;
    element_add(p->out, &(struct element){p->part, LIMIT_SHARES, p->link, p->owner,
                            .key = {datum_name(link)}, .data = {datum_number(share)}});
}

static void add_table_shares(const struct limits *x, enum nft_part_id part)
{
    const struct place p = {x->r->out, part, ELEMENTS_OF_HOST, NULL};
    add_rate(&p, LIMIT_CHURN, datum_number(IPPROTO_TCP), x->table / CONNTRACK_CHURN_SHARE + 1);
    add_rate(
        &p, LIMIT_OF_PROJECTS, datum_number(round_down(x->table / CONNTRACK_PROJECT_SHARE)), 0);
}

static void limit_switch_zones(const struct limits *x)
{
    struct netstate *out = x->r->out;
    for (size_t i = 0, n = out->elements.n; i < n; i++) {
        const struct netelement e = out->elements.v[i];
        if (e.part != PART_ZONES || (e.set != ZONES_OF_BRIDGES && e.set != ZONES_OF_TAGS))
            continue;
        const struct object *o = intent_get(x->r->in, &e.owner);
        const struct datum zone = element_data(&e, 0);
        if (o != NULL && zone.number > ROUTER_ZONE_BASE + ROUTER_NUMBER_MAX)
            add_connections(&(struct place){out, PART_LIMITS, e.link, &o->id}, LIMIT_OF_ZONES, zone,
                o, x->table / CONNTRACK_SWITCH_SHARE);
    }
}

uint32_t netstate_connection_limit(const struct netstate *s, const char *link)
{
    link = IFNAME_OF(link);
    ROWS_OF_LINK(s->elements, i, link)
    {
        const struct netelement *e = &s->elements.v[i];
        if (e->part == PART_LIMITS && (e->set == LIMIT_OF_LINKS || e->set == LIMIT_OF_ZONES))
            return element_field(e, 1).number;
    }
    return 0;
}

/* --- ports ------------------------------------------------------------------------------------ */

static void limit_macs(struct renderer *r, const struct netif *l, uint32_t macs)
{
    const struct place p = {r->out, PART_MAC_LIMITS, l->name, &l->owner};
    if (macs == 0 || !kernel_feature_require(r->host->features, KF_NFT_BRIDGE))
        return;
    add_name(&p, LIMIT_MAC_PORTS, l->name);
    add_rate(&p, LIMIT_MACS, datum_name(l->name), macs);
}

static void limit_port(const struct limits *x, const struct netif *l, const struct object *port)
{
    const struct place p = {x->r->out, PART_LIMITS, l->name, &port->id};
    bool routed = overlay_is_routed(port_overlay(x->r->in, port));
    bool guarded = port_is_guarded(x->r->in, port);
    uint32_t addresses = guarded ? GUARDED_ADDRESSES_DEFAULT : UNGUARDED_ADDRESSES_DEFAULT;
    const struct guest_range *range;
    if (!guarded)
        limit_macs(x->r, l, field_or(port, "macs_max", routed ? ROUTED_MACS_DEFAULT : 0));
    if (x->table == 0)
        return;
    add_name(&p, LIMIT_GUESTS, l->name);
    add_connections(&p, LIMIT_OF_LINKS, datum_name(l->name), port, x->table / CONNTRACK_PORT_SHARE);
    if (routed)
        add_rate(
            &p, LIMIT_ADDRESSES, datum_name(l->name), field_or(port, "addresses_max", addresses));
    for (size_t i = 0; guarded && (range = port_each_range(x->routes, x->r->in, port, &i));)
        add_pair(&p, range->first.family == 4 ? LIMIT_ROUTES4 : LIMIT_ROUTES6, datum_name(l->name),
            datum_ip_range(&range->first, &range->last));
}

/* --- routers ---------------------------------------------------------------------------------- */

/* Concurrent edits can make subnets overlap, and the kernel would refuse the whole transaction. */
static bool overlaps_earlier(
    const struct intent *in, const struct object *overlay, const struct prefix *subnet)
{
    const struct object *router = overlay_router(in, overlay), *o;
    struct prefix p;
    for (size_t i = 0; (o = router_each_overlay(in, router, &i)) != NULL && o != overlay;)
        if (overlay_subnet(o, subnet->ip.family, &p) &&
            (prefix_contains(&p, &subnet->ip) || prefix_contains(subnet, &p.ip)))
            return true;
    return false;
}

static void limit_overlay(
    const struct limits *x, const struct netif *l, const struct object *overlay)
{
    struct renderer *r = x->r;
    const struct place p = {r->out, PART_LIMITS, l->name, &overlay->id};
    const struct object *router = overlay_router(r->in, overlay);
    char tunnel[IFNAME_BYTES];
    struct prefix gateway;
    if (router == NULL)
        return;
    const struct mac mac = router_gateway_mac(router);
    add_name(&p, LIMIT_ROUTED, l->name);
    add_share(x, &p, l->name, router, false);
    add_name(&p, LIMIT_TUNNELS, ifname_of_overlay(&overlay->id, tunnel));
    add_pair(&p, LIMIT_ROUTERS, datum_name(l->name), datum_mac(&mac));
    for (uint8_t family = 4; family <= 6; family += 2) {
        if (!overlay_gateway(overlay, family, &gateway) ||
            overlaps_earlier(r->in, overlay, &gateway))
            continue;
        add_pair(&p, family == 4 ? LIMIT_SUBNETS4 : LIMIT_SUBNETS6, datum_mac(&mac),
            datum_prefix(&gateway));
        add_pair(&p, family == 4 ? LIMIT_GATEWAYS4 : LIMIT_GATEWAYS6, datum_mac(&mac),
            datum_ip(&gateway.ip));
    }
}

static void limit_exit(const struct limits *x, const struct object *router, uint16_t zone)
{
    const struct netif *inner = netstate_exit_link(x->r->out, &router->id, EXIT_INNER);
    uint32_t share = x->table / CONNTRACK_ROUTER_SHARE;
    uint32_t pps = field_or(router, "resolve_pps", RESOLVE_PPS_DEFAULT);
    const bool by_host = router_exit_of(router).type == EXIT_HOST;
    char outer[IFNAME_BYTES], transit[IFNAME_BYTES];
    if (inner == NULL)
        return;
    const struct place p = {x->r->out, PART_EXIT_LIMITS, inner->name, &router->id};
    exit_link_name(&router->id, EXIT_OUTER, outer);
    add_name(&p, LIMIT_ENTRANCES, inner->name);
    add_name(&p, LIMIT_ENTRANCES, exit_link_name(&router->id, EXIT_TRANSIT, transit));
    add_connections(&p, LIMIT_OF_ZONES, datum_number(zone), router, share);
    add_connections(&p, LIMIT_OF_LINKS, datum_name(by_host ? outer : inner->name), router, share);
    add_share(x, &p, transit, router, false);
    add_share(x, &p, inner->name, router, !by_host);
    if (by_host)
        add_share(x, &p, outer, router, true);
    add_rate(&p, LIMIT_RESOLVE, datum_name(inner->name), pps);
    add_rate(&p, LIMIT_RESOLVE, datum_name(outer), pps);
}

static void limit_router(const struct limits *x, const struct netif *vrf, const struct object *o)
{
    const struct place p = {x->r->out, PART_LIMITS, vrf->name, &o->id};
    const struct mac mac = router_gateway_mac(o);
    struct router_ids ids;
    /* A preserved link has no attributes. */
    if (!netstate_router_ids(vrf->set != 0 ? x->r->out : x->r->host->actual, o, &ids))
        return;
    add_connections(
        &p, LIMIT_OF_ZONES, datum_number(ids.zone), o, x->table / CONNTRACK_ROUTER_SHARE);
    add_rate(&p, LIMIT_RESOLVE, datum_mac(&mac), field_or(o, "resolve_pps", RESOLVE_PPS_DEFAULT));
    limit_exit(x, o, ids.zone);
}

/* --- the whole host --------------------------------------------------------------------------- */

struct subnets {
    struct prefix *v;
    size_t n, cap;
};

static bool is_foreign(const struct netstate *s, const struct netaddr *a)
{
    const struct netif *l = netstate_link(s, a->link);
    return l != NULL && !l->ours && a->proto != NET_PROTO;
}

/* A preserved link has no attributes, and so no master. */
static bool is_of_router(const struct renderer *r, const struct netstate *s, const char *link)
{
    const struct netif *l = netstate_link(s, link);
    return netstate_in_vrf(l != NULL && l->set == 0 ? r->host->actual : s, link);
}

static void find_subnets(
    const struct renderer *r, const struct netstate *s, bool foreign_only, struct subnets *ret)
{
    for (const struct netaddr *a = s->addrs.v; a < VEC_END(&s->addrs); a++)
        if (a->prefix.ip.family == 4 && a->prefix.len < 31 && !is_of_router(r, s, a->link) &&
            (!foreign_only || is_foreign(s, a)))
            VEC_PUSH(ret, prefix_network(&a->prefix));
}

/* A subnet comes before those that it contains. */
static int subnet_cmp(const void *x, const void *y)
{
    const struct prefix *a = x, *b = y;
    int c = ip_cmp(&a->ip, &b->ip);
    return c != 0 ? c : a->len - b->len;
}

static void add_host_subnets(struct renderer *r)
{
    const struct place p = {r->out, PART_EXIT_LIMITS, ELEMENTS_OF_HOST, NULL};
    const struct prefix any = {.ip.family = 4}, *last = NULL;
    struct subnets all = {0};
    find_subnets(r, r->out, false, &all);
    find_subnets(r, r->host->actual, true, &all);
    if (all.n > 1)
        qsort(all.v, all.n, sizeof(*all.v), subnet_cmp);
    for (size_t i = 0; i < all.n; i++) {
        if (last != NULL && prefix_contains(last, &all.v[i].ip))
            continue;
        last = &all.v[i];
        add_pair(&p, LIMIT_ON_LINK, datum_prefix(&any), datum_prefix(last));
    }
    free(all.v);
}

static void limit_host(const struct limits *x)
{
    add_table_shares(x, PART_LIMITS);
    if (!(nft_parts_of(x->r->out) & 1U << PART_EXIT_LIMITS))
        return;
    add_table_shares(x, PART_EXIT_LIMITS);
    add_host_subnets(x->r);
}

/* --- all -------------------------------------------------------------------------------------- */

static uint32_t table_size(const struct renderer *r)
{
    const struct render_host *h = r->host;
    uint32_t parts = nft_parts_of(r->out);
    if (h->scope != NULL)
        parts |= netstate_parts(h->scope->desired);
    if (!(parts & 1U << PART_ZONES) || !kernel_feature_require(h->features, KF_NFT_CONNLIMIT))
        return 0;
    uint32_t size = h->conntrack_max != NULL ? h->conntrack_max(h->conntrack_ctx) : 0;
    return size != 0 ? size : CONNTRACK_DEFAULT_MAX;
}

void render_guest_limits(struct renderer *r)
{
    struct map routes = MAP_INIT;
    const struct limits x = {r, table_size(r), &routes};
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        const struct object *o = intent_get(r->in, &l->owner);
        if (o == NULL)
            continue;
        if (o->kind == KIND_PORT && l->role[0] == '\0' && l->kind != LINK_BRIDGE &&
            value_get(o->spec, "switch") != NULL)
            limit_port(&x, l, o);
        else if (x.table != 0 && l->kind == LINK_BRIDGE && overlay_is_routed(o))
            limit_overlay(&x, l, o);
        else if (x.table != 0 && l->kind == LINK_VRF)
            limit_router(&x, l, o);
    }
    guest_routes_cache_done(&routes);
    if (x.table != 0 && render_has_networks(r))
        limit_switch_zones(&x);
    if (x.table != 0 && r->host->scope == NULL)
        limit_host(&x);
}

void guest_limits_needs(struct here *h)
{
    static const struct {
        const char *at;
        enum kernel_feature feature;
    } fields[] = {
        {"/spec/connections_max", KF_NFT_CONNLIMIT},
        {"/spec/addresses_max", KF_NFT_CONNLIMIT},
        {"/spec/resolve_pps", KF_NFT_CONNLIMIT},
        {"/spec/macs_max", KF_NFT_BRIDGE},
    };
    for (size_t i = 0; i < ARRAY_LEN(fields); i++)
        if (field_or(h->o, fields[i].at + strlen("/spec/"), 0) != 0)
            here_need(h, fields[i].feature, fields[i].at);
}
