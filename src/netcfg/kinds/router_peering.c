/* router_peering.c: the veth pair between two routers, with its routes and filter (docs/adr/0081).
 *
 * The router with the lower ID owns both ends. The filter belongs to each router's VRF, so that it
 * follows that router's consent even while the other is left out and keeps the pair. */
#include "intent/kinds/router_peering.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_peering.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/state/veth.h"

enum { MTU_IPV6_MIN = 1280, MTU_MAX = 65535, ROLE_BYTES = 8 };

static bool is_rendered(const struct renderer *r, const struct object *router)
{
    struct router_ids ids;
    return render_router_ids(r, router, &ids) && render_find(r, ids.vrf)->set != 0;
}

static bool owns_pair(const struct object *router, const struct object *peer)
{
    return memcmp(router->id.b, peer->id.b, ID_BYTES) < 0;
}

/* --- the links -------------------------------------------------------------------------------- */

/* The sender's own gateway then reports a packet that is too large. The peer's might do so from an
 * address that the filter drops. */
static uint64_t least_mtu(const struct renderer *r, const struct object *router, uint64_t least)
{
    const struct object *o;
    for (size_t i = 0; (o = router_each_overlay(r->in, router, &i)) != NULL;) {
        uint64_t mtu = render_mtu_of_bridge(r, o->name);
        least = mtu >= MTU_IPV6_MIN && mtu < least ? mtu : least;
    }
    return least;
}

static const char *role_of(const char *link, char ret[ROLE_BYTES])
{
    static const char digits[] = "0123456789abcdefghijklmnopqrstuvwxyz";
    uint64_t hash = map_hash(0, link, strlen(link));
    ret[0] = PEERING_ROLE_PREFIX;
    for (size_t i = 1; i < ROLE_BYTES - 1; i++, hash /= sizeof(digits) - 1)
        ret[i] = digits[hash % (sizeof(digits) - 1)];
    return ret;
}

static void render_pair(struct renderer *r, const struct object *owner, const struct object *peer)
{
    const struct object *routers[] = {owner, peer};
    const uint64_t mtu = least_mtu(r, owner, least_mtu(r, peer, MTU_MAX));
    char names[2][IFNAME_BYTES];
    for (size_t i = 0; i < 2; i++) {
        peering_link_name(&routers[i]->id, &routers[!i]->id, names[i]);
        if (!veth_awaits_tag_in(r->host->actual, names[i], &owner->id) &&
            !render_name_is_free(r, owner, names[i]))
            return;
    }
    for (size_t i = 0; i < 2; i++) {
        const struct mac mac = router_gateway_mac(routers[i]);
        struct netif *l = render_link(
            r, owner, names[i], LINK_VETH, role_of(names[i], (char[ROLE_BYTES]){0}));
        netif_set_name(l, NA_VETH_PEER, names[!i]);
        netif_set_name(l, NA_MASTER, routers[i]->name);
        netif_set_uint(l, NA_MTU, mtu);
        netif_set_mac(l, &mac);
        if (r->host->features->has[KF_IPV6])
            netif_set_uint(l, NA_ADDRGENMODE, 1);
        render_routed_link(r, owner, names[i]);
    }
}

/* A pair is kept as found while either router is left out, but nothing new is connected then. */
void render_peering_links(struct renderer *r)
{
    const struct object *o, *peer;
    char name[IFNAME_BYTES];
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_ROUTER, &i)) != NULL;)
        for (size_t k = 0; (peer = router_each_peer(r->in, o, &k)) != NULL;) {
            if (!owns_pair(o, peer) || !is_rendered(r, o) ||
                !render_router_ids(r, peer, &(struct router_ids){0}))
                continue;
            bool exists = netstate_link(
                              r->host->actual, peering_link_name(&o->id, &peer->id, name)) != NULL;
            if ((exists || is_rendered(r, peer)) && render_needs(r, o, KF_VETH))
                render_pair(r, o, peer);
        }
}

/* --- one router's side ------------------------------------------------------------------------ */

static void add_prefix(
    const struct exit_site *s, enum peering_set set, const char *link, const struct prefix *p)
{
    element_add(
        s->r->out, &(struct element){PART_PEERING, (unsigned)set + (p->ip.family == 6), s->ids->vrf,
                       &s->router->id, .key = {datum_name(link), datum_prefix(p)}});
}

/* Concurrent changes can give a router subnets that overlap, which a set cannot have. */
static void add_destinations(const struct exit_site *s, const struct object *peer, const char *end)
{
    struct peer_routes back;
    peer_routes_of(s->r->in, peer, &back);
    for (const struct peer_route *x = back.v; x < VEC_END(&back); x++)
        if (x->state == PEER_ROUTE_ACTIVE && ID_EQ(&x->peer->id, &s->router->id))
            add_prefix(s, PEERING_DESTINATIONS, end, &x->prefix);
    free(back.v);
}

static void render_side(
    const struct exit_site *s, const struct object *peer, const struct peer_routes *routes)
{
    struct renderer *r = s->r;
    char end[IFNAME_BYTES], inner[IFNAME_BYTES];
    const struct netif *l = render_find(r, peering_link_name(&s->router->id, &peer->id, end));
    const struct mac mac = router_gateway_mac(peer);
    struct exit_site of_owner = *s;
    bool has_neighbour[2] = {false, false};
    if (l == NULL)
        return;
    of_owner.router = owns_pair(s->router, peer) ? s->router : peer;
    exit_link_name(&s->router->id, EXIT_INNER, inner);
    if (kernel_feature_require(r->host->features, KF_NFT_CONNTRACK))
        element_add(r->out, &(struct element){PART_ZONES, ZONES_OF_HOST, end, &l->owner,
                                .key = {datum_name(end)}, .data = {datum_number(s->ids->zone)}});
    add_destinations(s, peer, end);
    for (const struct peer_route *x = routes->v; x < VEC_END(routes); x++) {
        bool is_ipv6 = x->prefix.ip.family == 6;
        if (x->peer != peer || x->state != PEER_ROUTE_ACTIVE ||
            (is_ipv6 && !r->host->features->has[KF_IPV6]))
            continue;
        add_prefix(s, PEERING_SOURCES, end, &x->prefix);
        add_prefix(s, PEERING_SOURCES, inner, &x->prefix);
        if (l->set != 0)
            exit_add_route_over(&of_owner, end, &x->prefix, has_neighbour[is_ipv6] ? NULL : &mac);
        has_neighbour[is_ipv6] = true;
    }
    exit_render_peer_balancers(s, peer, routes);
}

void exit_render_peers(const struct exit_site *s)
{
    const struct object *peer;
    struct peer_routes routes;
    peer_routes_of(s->r->in, s->router, &routes);
    for (size_t i = 0; (peer = router_each_peer(s->r->in, s->router, &i)) != NULL;)
        render_side(s, peer, &routes);
    free(routes.v);
}
