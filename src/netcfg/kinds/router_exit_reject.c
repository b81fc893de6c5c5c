/* router_exit_reject.c: the elements of nftables/part_reject.h. */
#include <stdlib.h>

#include "intent/kinds/router_addresses.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_reject.h"

static void add(struct renderer *r, const struct object *router, enum reject_set set,
    struct datum first, struct datum second)
{
    element_add(r->out,
        &(struct element){PART_REJECT, set, router->name, &router->id, .key = {first, second}});
}

static bool has_ipv6_subnet(const struct renderer *r, const struct object *router)
{
    const struct object *overlay;
    for (size_t i = 0; (overlay = router_each_overlay(r->in, router, &i)) != NULL;)
        if (overlay_subnet(overlay, 6, &(struct prefix){0}))
            return true;
    return false;
}

static void reject_at_gateway(
    struct renderer *r, const struct object *router, const struct prefix *outside)
{
    const struct mac mac = router_gateway_mac(router);
    struct exit_addresses own;
    struct address_table inside;
    struct prefix p;
    add(r, router, REJECT_GATEWAYS, datum_mac(&mac), (struct datum){0});
    router_addresses(r->in, router, &inside);
    address_table_keep_outermost(&inside, ADDRESSES_INSIDE); /* those of a set must not overlap */
    for (size_t i = 0; i < inside.n; i++)
        if (inside.v[i].prefix.ip.family == 6)
            add(r, router, REJECT_SUBNETS, datum_mac(&mac), datum_prefix(&inside.v[i].prefix));
    free(inside.v);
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
    if (x.gateway6.family != 0 || !has_ipv6_subnet(r, router) ||
        !kernel_feature_require(r->host->features, KF_NFT_REJECT))
        return;
    if (x.type != EXIT_HOST)
        reject_at_gateway(r, router, &x.address6);
    else if (render_find(r, exit_link_name(&router->id, EXIT_OUTER, outer)) != NULL)
        add(r, router, REJECT_HOST_ENDS, datum_name(outer), (struct datum){0});
}
