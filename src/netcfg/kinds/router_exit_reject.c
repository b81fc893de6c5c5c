/* router_exit_reject.c: the elements of nftables/part_reject.h. */
#include <stdlib.h>

#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_balancer.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_reject.h"

static void add(struct renderer *r, const struct object *router, enum reject_set set,
    struct datum first, struct datum second)
{
    element_add(r->out,
        &(struct element){PART_REJECT, set, router->name, &router->id, .key = {first, second}});
}

static bool each_subnet(
    const struct renderer *r, const struct object *router, size_t *cursor, struct prefix *ret)
{
    const struct object *overlay;
    while ((overlay = router_each_overlay(r->in, router, cursor)) != NULL)
        if (overlay_subnet(overlay, 6, ret))
            return true;
    return false;
}

/* The prefixes of a set must not overlap. */
static void admit_balancers(struct renderer *r, const struct object *router, const struct mac *mac)
{
    struct router_balancer b;
    struct guest_route route;
    for (size_t i = 0; router_each_balancer(router, &i, &b);)
        if (!b.is_outside && b.address.family == 6 &&
            router_overlay_of(r->in, router, &b.address) == NULL &&
            !guest_route_to(r->in, router, &b.address, &route))
            add(r, router, REJECT_SUBNETS, datum_mac(mac), datum_ip(&b.address));
}

static void admit_peers(struct renderer *r, const struct object *router, const struct mac *mac)
{
    struct peer_routes l;
    peer_routes_of(r->in, router, &l);
    for (size_t i = 0; i < l.n; i++)
        if (l.v[i].state == PEER_ROUTE_ACTIVE && l.v[i].prefix.ip.family == 6)
            add(r, router, REJECT_SUBNETS, datum_mac(mac), datum_prefix(&l.v[i].prefix));
    free(l.v);
}

static void reject_at_gateway(
    struct renderer *r, const struct object *router, const struct prefix *outside)
{
    const struct mac mac = router_gateway_mac(router);
    struct exit_addresses own;
    struct guest_routes routes;
    struct prefix p;
    add(r, router, REJECT_GATEWAYS, datum_mac(&mac), (struct datum){0});
    for (size_t i = 0; each_subnet(r, router, &i, &p);)
        add(r, router, REJECT_SUBNETS, datum_mac(&mac), datum_prefix(&p));
    guest_routes_of(r->in, router, &routes);
    for (size_t i = 0; i < routes.n; i++)
        if (routes.v[i].is_outermost && routes.v[i].prefix.ip.family == 6)
            add(r, router, REJECT_SUBNETS, datum_mac(&mac), datum_prefix(&routes.v[i].prefix));
    guest_routes_done(&routes);
    admit_balancers(r, router, &mac);
    admit_peers(r, router, &mac);
    exit_addresses_of(router, &own);
    for (size_t i = 0; i < own.n; i++) {
        p = prefix_network(prefix_contains(outside, &own.v[i].ip) ? outside : &own.v[i]);
        if (p.ip.family == 6)
            add(r, router, REJECT_ON_LINK, datum_mac(&mac), datum_prefix(&p));
    }
    free(own.v);
}

/* A kernel without the feature still sends its rate-limited errors. */
void exit_render_reject(struct renderer *r, const struct object *router)
{
    const struct router_exit x = router_exit_of(router);
    char outer[IFNAME_BYTES];
    if (x.gateway6.family != 0 || !each_subnet(r, router, &(size_t){0}, &(struct prefix){0}) ||
        !kernel_feature_require(r->host->features, KF_NFT_REJECT))
        return;
    if (x.type != EXIT_HOST)
        reject_at_gateway(r, router, &x.address6);
    else if (render_find(r, exit_link_name(&router->id, EXIT_OUTER, outer)) != NULL)
        add(r, router, REJECT_HOST_ENDS, datum_name(outer), (struct datum){0});
}
