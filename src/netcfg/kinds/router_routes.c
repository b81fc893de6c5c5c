/* router_routes.c: the routes via guests, in the table of their router on each of its nodes. They
 * belong to the guest's overlay, because its port may be on another node. */
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/guest_route.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/router.h"

enum { METRIC = 1024 };

/* A switch that is preserved may still have another subnet. */
static bool reaches(const struct renderer *r, const struct guest_route *route)
{
    for (const struct netaddr *a = r->out->addrs.v; a < VEC_END(&r->out->addrs); a++)
        if (ID_EQ(&a->owner, &route->overlay->id) && prefix_contains(&a->prefix, &route->via))
            return true;
    return false;
}

/* It may also still be in another VRF. */
static bool is_in_vrf(const struct renderer *r, const struct object *overlay, const char *vrf)
{
    const struct netif *l = render_find(r, overlay->name);
    if (l != NULL && l->set == 0)
        l = netstate_link(r->host->actual, l->name);
    return l != NULL && ifname_same(netif_name(l, NA_MASTER), vrf);
}

void render_guest_routes(
    struct renderer *r, const struct object *router, const struct router_ids *ids)
{
    struct guest_routes l;
    guest_routes_of(r->in, router, &l);
    for (size_t i = 0; i < l.n; i++) {
        const struct guest_route *route = &l.v[i];
        if (route->state != GUEST_ROUTE_ACTIVE || !reaches(r, route) ||
            !is_in_vrf(r, route->overlay, ids->vrf))
            continue;
        struct netroute row = {.owner = route->overlay->id,
            .dst = route->prefix,
            .via = route->via,
            .table = ids->table,
            .metric = METRIC,
            .proto = NET_PROTO};
        ifname_copy(row.link, route->overlay->name);
        VEC_PUSH(&r->out->routes, row);
    }
    guest_routes_done(&l);
}
