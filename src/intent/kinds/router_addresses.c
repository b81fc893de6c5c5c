/* router_addresses.c: see intent/kinds/router_addresses.h. */
#include "intent/kinds/router_addresses.h"

#include <stdlib.h>

#include "base/mem.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_peering.h"

void router_own_addresses(
    const struct intent *in, const struct object *router, struct address_table *ret)
{
    struct guest_routes routes;
    const struct object *overlay;
    *ret = (struct address_table){0};
    if (!router)
        return;
    for (size_t i = 0; (overlay = router_each_overlay(in, router, &i));)
        address_table_add_subnets(ret, overlay);
    address_table_add_router(ret, router);
    guest_routes_of(in, router, &routes);
    for (const struct guest_route *x = routes.v; x < VEC_END(&routes); x++)
        VEC_PUSH(ret, ((struct address_entry){x->prefix, ADDRESS_GUEST_ROUTE, x->port, x->overlay,
                          .is_inactive = x->state != GUEST_ROUTE_ACTIVE}));
    guest_routes_done(&routes);
}

void router_addresses(
    const struct intent *in, const struct object *router, struct address_table *ret)
{
    struct peer_routes peers;
    router_own_addresses(in, router, ret);
    peer_routes_of(in, router, &peers);
    for (const struct peer_route *x = peers.v; x < VEC_END(&peers); x++)
        VEC_PUSH(ret, ((struct address_entry){x->prefix, ADDRESS_PEER_SUBNET, x->overlay,
                          x->overlay, .is_inactive = x->state != PEER_ROUTE_ACTIVE}));
    free(peers.v);
}

bool router_address_at(const struct intent *in, const struct object *router, const struct ip *ip,
    unsigned uses, struct address_entry *ret)
{
    struct address_table t;
    router_addresses(in, router, &t);
    const struct address_entry *found = address_table_find(&t, ip, uses);
    if (found && ret)
        *ret = *found;
    free(t.v);
    return found != NULL;
}
