/* render_lease.c: what a DHCP lease configures in addition to its address: routes, the MTU, and the
 * MAC address of the switch or bond that uses it. */
#include <string.h>

#include "base/mem.h"
#include "netcfg/render/render_parts.h"
#include "schema/hop.h"

bool render_wants_lease(const struct renderer *r, const struct object *o)
{
    return object_is(o, "dhcp", r->host->node) || bootwaits_need_lease(r->host->bootwaits, o->name);
}

void render_lease_note(
    struct renderer *r, const struct object *o, const char *link, const char *where)
{
    const char *node = r->host->node;
    const struct leases *leases = r->host->leases;
    if (!render_wants_lease(r, o) || leases_find(leases, link) != NULL)
        return;
    if (leases != NULL && leases->no_client)
        render_note(r, o, RENDER_WAITING, ERR_BUSY, what("%s has no DHCP client", TITLE_OF(o)),
            why("udhcpc is not installed on %s", node),
            fix("install the package udhcpc on %s; kard uses it within seconds", node));
    else
        render_note(r, o, RENDER_WAITING, ERR_BUSY, what("%s has no DHCP lease yet", TITLE_OF(o)),
            why("no server has answered on %s", where),
            fix("check the DHCP server and what leads to it, or: karctl %s set %s --no-dhcp "
                "--address ADDRESS/LENGTH",
                schema_kinds[o->kind].name, o->name));
}

/* --- MTU -------------------------------------------------------------------------------------- */

/* Whether a switch or bond above the link has an MTU of its own, or is not rendered. */
static bool is_fixed_above(const struct renderer *r, const char *link)
{
    enum { NESTING_MAX = 8 };
    const struct uplink *u;
    for (int depth = 0; depth < NESTING_MAX && (u = render_uplink(r, link)) != NULL; depth++) {
        if (u->held || value_get(u->by->spec, "mtu") != NULL)
            return true;
        link = u->by->name;
    }
    return false;
}

/* 0: no lease that is used over the link has an MTU. */
static uint64_t offered_mtu(const struct renderer *r, const char *link)
{
    const struct leases *all = r->host->leases;
    for (size_t i = 0; all != NULL && i < all->n; i++)
        if (all->v[i].options.mtu != 0 &&
            strcmp(render_ip_link(r, all->v[i].link), render_ip_link(r, link)) == 0)
            return is_fixed_above(r, link) ? 0 : all->v[i].options.mtu;
    return 0;
}

uint64_t render_lease_mtu(const struct renderer *r, const char *link, uint64_t most)
{
    uint64_t mtu = offered_mtu(r, link);
    return mtu != 0 && mtu < most ? mtu : most;
}

void render_lease_mtus(struct renderer *r)
{
    const struct netstate *s = r->host->actual;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netlink *nic = &s->links.v[i];
        uint64_t mtu = nic->ours ? 0 : offered_mtu(r, nic->name);
        if (mtu == 0 || (nic->mtu_max != 0 && mtu > nic->mtu_max))
            continue;
        struct netlink *l = render_put(r, nic->name, nic->kind); /* its object claims it later */
        l->borrowed = true;
        netlink_set_uint(l, NA_MTU, mtu);
    }
}

/* --- routes ----------------------------------------------------------------------------------- */

static bool same_destination(const struct netroute *a, const struct netroute *b)
{
    return prefix_cmp(&a->dst, &b->dst) == 0 && a->table == b->table;
}

/* Whether a route over another interface has this destination and metric. */
static bool metric_is_taken(const struct renderer *r, const struct netroute *route)
{
    const struct netstate *s = r->host->actual;
    for (size_t i = 0; i < r->out->routes.n; i++)
        if (netroute_same_place(&r->out->routes.v[i], route))
            return true;
    for (size_t i = 0; i < s->routes.n; i++)
        if (netroute_is_hosts(&s->routes.v[i]) && netroute_same_place(&s->routes.v[i], route) &&
            strcmp(s->routes.v[i].link, route->link) != 0)
            return true;
    return false;
}

/* A static gateway or route to the same destination over the same interface takes precedence. */
static void add_route(struct renderer *r, const struct leased *x, const struct lease_route *offered)
{
    const struct prefix *address = &x->lease->address;
    struct netroute route = {.dst = offered->dst,
        .via = offered->via,
        .onlink = offered->via.family != 0 && !prefix_contains(address, &offered->via),
        .table = TABLE_MAIN,
        .metric = x->metric,
        .proto = NET_PROTO,
        .owner = x->by->id};
    if (ip_cmp(&route.via, &address->ip) == 0) /* how some servers say "on the link" */
        route.via = (struct ip){0};
    else if (route.via.family != 0 && prefix_is_edge(address, &route.via))
        return;
    strncpy(route.link, render_ip_link(r, x->lease->link), IFNAME_MAX);
    for (size_t i = 0; i < r->out->routes.n; i++)
        if (same_destination(&r->out->routes.v[i], &route) &&
            strcmp(r->out->routes.v[i].link, route.link) == 0)
            return;
    while (metric_is_taken(r, &route))
        route.metric++;
    VEC_PUSH(&r->out->routes, route);
}

void render_leases(struct renderer *r)
{
    for (size_t i = 0; i < r->leased.n; i++) {
        const struct leased *x = &r->leased.v[i];
        const struct lease *l = x->lease;
        if (l->gateway.family != 0)
            add_route(r, x, &(struct lease_route){.dst.ip.family = 4, .via = l->gateway});
        for (size_t k = 0; k < l->options.routes_n; k++)
            add_route(r, x, &l->options.routes[k]);
    }
}
