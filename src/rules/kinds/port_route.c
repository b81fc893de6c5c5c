/* port_route.c: a route via a guest fits its router, and no other port of the router has it. */
#include "rules/kinds/port_route.h"

#include <stdlib.h>

#include "intent/kinds/guest_port.h"
#include "intent/kinds/guest_route.h"
#include "intent/kinds/router_exit.h"
#include "schema/pool.h"

#define PREFIX_OF(p) prefix_format(p, (char[PREFIX_TEXT]){0})

/* The router whose routes the subject can change; NULL: none. */
static const struct object *router_of(const struct rules *r)
{
    if (r->o->kind == KIND_PORT)
        return port_has_routes(r->o) ? port_router(r->in, r->o) : NULL;
    return r->o->kind == KIND_ROUTER ? r->o : overlay_router(r->in, r->o);
}

/* A port of the change answers for its own routes. */
static bool answers_for(const struct rules *r, const struct guest_route *route)
{
    if (r->o->kind == KIND_PORT)
        return route->port == r->o;
    if (rules_subject(r, &route->port->id))
        return false;
    return r->o->kind == KIND_OVERLAY ? route->overlay == r->o
                                      : !rules_subject(r, &route->overlay->id);
}

static void refuse(struct rules *r, const struct guest_route *route, enum err_code code,
    const char *reason, const struct object *rival)
{
    if (r->o != route->port)
        rule_refuse(r, r->o->kind == KIND_OVERLAY ? "/spec/subnet" : "/spec", code,
            what("%s cannot keep route %s", TITLE_OF(route->port), PREFIX_OF(&route->prefix)),
            reason,
            offer(fix("change the port's routes in the same change, or remove the route first"),
                action_show(OTHER(r, route->port))));
    else
        rule_refuse(r, "/spec/routes", code,
            what("%s cannot have route %s", TITLE_OF(route->port), PREFIX_OF(&route->prefix)),
            reason,
            offer(fix("list only networks that are behind this guest, such as 172.16.0.0/24"),
                rival ? action_show(OTHER(r, rival)) : NULL));
}

/* --- within the router --- */

static void note_routing_port(void *ctx, const struct object *port)
{
    const struct object **first = ctx;
    if (port_has_routes(port) && (!*first || ID_CMP(&port->id, &(*first)->id) < 0))
        *first = port;
}

static void check_router_exists(struct rules *r)
{
    const struct object *port = r->o;
    if (r->o->kind == KIND_OVERLAY && !overlay_is_routed(r->o)) {
        port = NULL;
        overlay_visit_ports(r->in, r->o, note_routing_port, &port);
        port = port && !rules_subject(r, &port->id) ? port : NULL;
    }
    if (port_has_routes(port) && !overlay_is_routed(port_overlay(r->in, port)))
        rule_refuse(r, port == r->o ? "/spec/routes" : "/spec/router", ERR_FIELD_CONFLICT,
            what("%s cannot have routes without a router", TITLE_OF(port)),
            why("the routes belong to the router of the port's overlay"),
            fix("remove the port's routes; without a router, turn the guard off for a guest that "
                "routes"));
}

/* Of two ports of one change, the later one is refused. */
static bool precedes(const struct rules *r, const struct object *other, const struct object *port)
{
    const struct subject *s = rules_subject(r, &other->id);
    return other != port && (!s || (port == r->o && s->op < r->s->op));
}

static void check_route(struct rules *r, const struct guest_routes *l, size_t at)
{
    struct guest_route route = l->v[at];
    struct err_text reason;
    size_t i = at;
    if (route.state == GUEST_ROUTE_IN_SUBNET || route.state == GUEST_ROUTE_IN_EXIT)
        return; /* router_addresses.c */
    if (route.state == GUEST_ROUTE_ACTIVE || route.state >= GUEST_ROUTE_TAKEN) {
        while (i > 0 && prefix_cmp(&l->v[i - 1].prefix, &route.prefix) == 0)
            i--;
        for (route.rival = NULL;
             !route.rival && i < l->n && prefix_cmp(&l->v[i].prefix, &route.prefix) == 0; i++)
            route.rival = precedes(r, l->v[i].port, route.port) ? l->v[i].port : NULL;
        if (!route.rival)
            return;
        route.state = GUEST_ROUTE_TAKEN;
    }
    refuse(r, &route,
        route.state == GUEST_ROUTE_INVALID     ? ERR_FIELD_RANGE
        : route.state == GUEST_ROUTE_NO_SUBNET ? ERR_FIELD_CONFLICT
                                               : ERR_ADDRESS_TAKEN,
        guest_route_reason(&route, &reason), route.rival);
}

void rule_port_routes(struct rules *r)
{
    struct guest_routes l;
    check_router_exists(r);
    guest_routes_of(r->in, router_of(r), &l);
    for (size_t i = 0; i < l.n; i++)
        if (answers_for(r, &l.v[i]))
            check_route(r, &l, i);
    guest_routes_done(&l);
}

void rule_port_route_count(struct rules *r)
{
    const struct value *list = port_has_routes(r->o) ? object_value(r->o, "routes", NULL) : NULL;
    struct guest_routes l, before;
    guest_routes_of(r->in, router_of(r), &l);
    guest_routes_of(r->intents[BEFORE], l.n > ROUTER_ROUTES_MAX ? router_of(r) : NULL, &before);
    if (list && list->n > PORT_ROUTES_MAX)
        rule_refuse(r, "/spec/routes", ERR_LIMIT, what("%s has too many routes", TITLE_OF(r->o)),
            why("it lists %zu, and the limit is %d", list->n, PORT_ROUTES_MAX),
            fix("combine them into shorter prefixes"));
    else if (l.n > ROUTER_ROUTES_MAX && l.n > before.n)
        rule_refuse(r, list ? "/spec/routes" : "/spec/router", ERR_LIMIT,
            what("%s has too many routes", TITLE_OF(router_of(r))),
            why("its ports list %zu, and the limit is %d", l.n, ROUTER_ROUTES_MAX),
            fix("combine them into shorter prefixes"));
    guest_routes_done(&l);
    guest_routes_done(&before);
}

/* --- outside the router --- */

static void check_public_route(
    struct rules *r, const struct guest_route *route, const struct blocked_prefixes *hosts)
{
    const struct object *rival = public_network_overlapping(r->in, router_of(r), &route->prefix);
    const struct subject *s = rival ? rules_subject(r, &rival->id) : NULL;
    if (s && rival->kind == KIND_PORT && s->op > r->s->op)
        rival = NULL;
    for (size_t i = 0; !rival && i < hosts->n; i++)
        rival = prefixes_overlap(&hosts->v[i].prefix, &route->prefix) ? hosts->v[i].object : NULL;
    if (rival)
        refuse(r, route, ERR_ADDRESS_TAKEN,
            why("its router has no NAT, and the route overlaps a network of %s", TITLE_OF(rival)),
            rival);
}

static void check_public_subnets(struct rules *r, const struct object *overlay)
{
    struct prefix subnet;
    for (uint8_t family = 4; overlay_is_public(r->in, overlay) && family <= 6; family += 2) {
        const struct object *port = overlay_subnet(overlay, family, &subnet)
                                        ? public_route_overlapping(
                                              r->in, overlay_router(r->in, overlay), &subnet)
                                        : NULL;
        if (port && !rules_subject(r, &port->id))
            rule_refuse(r, r->o == overlay ? "/spec/subnet" : "/spec/nat", ERR_ADDRESS_TAKEN,
                what("subnet %s of %s overlaps a route of %s", PREFIX_OF(&subnet),
                    TITLE_OF(overlay), TITLE_OF(port)),
                why("networks without a router or without NAT are unique in the cluster"),
                offer(fix("choose another subnet"), action_show(OTHER(r, port))));
    }
}

void rule_public_routes(struct rules *r)
{
    const struct object *router = router_of(r), *o;
    struct blocked_prefixes hosts = {0};
    struct guest_routes l;
    if (r->o->kind == KIND_OVERLAY)
        check_public_subnets(r, r->o);
    if (!router || router_exit_of(router).nat)
        return;
    for (size_t i = 0; router == r->o && (o = router_each_overlay(r->in, router, &i));)
        if (!rules_subject(r, &o->id))
            check_public_subnets(r, o);
    guest_routes_of(r->in, router, &l);
    if (l.n > 0)
        exit_host_networks(r->in, &hosts);
    for (size_t i = 0; i < l.n; i++)
        if (l.v[i].state == GUEST_ROUTE_ACTIVE && answers_for(r, &l.v[i]))
            check_public_route(r, &l.v[i], &hosts);
    guest_routes_done(&l);
    free(hosts.v);
}
