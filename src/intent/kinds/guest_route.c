/* guest_route.c: see intent/kinds/guest_route.h. */
#include "intent/kinds/guest_route.h"

#include <stdlib.h>

#include "base/ip_step.h"
#include "base/mem.h"
#include "intent/intent_inner.h"
#include "intent/kinds/address_table.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_exit.h"
#include "schema/pool.h"

enum { NESTING_MAX = 128 }; /* one prefix of each length */

/* --- one route -------------------------------------------------------------------------------- */

bool port_has_routes(const struct object *port)
{
    return port && port->kind == KIND_PORT && value_get(port->spec, "routes");
}

bool port_each_route(const struct object *port, size_t *cursor, struct prefix *ret)
{
    const struct value *list = value_get(port->spec, "routes");
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < PORT_ROUTES_MAX) {
        const struct value *v = list->v[(*cursor)++];
        if (value_is(v, VALUE_TEXT) && prefix_parse(v->s, ret) == 0)
            return true;
    }
    return false;
}

const char *guest_route_fault(const struct prefix *prefix)
{
    static const struct {
        struct prefix prefix;
        const char *fault;
    } reserved[] = {
        {{{4, {127}}, 8}, "it overlaps the loopback addresses"},
        {{{4, {169, 254}}, 16}, "it overlaps the link-local addresses"},
        {{{4, {224}}, 4}, "it overlaps the multicast addresses"},
        {{{4, {0}}, 8}, "it overlaps the reserved range 0.0.0.0/8"},
        {{{4, {255, 255, 255, 255}}, 32}, "it contains the broadcast address"},
        {{{4, {192, 0, 0, 8}}, 32}, "it contains 192.0.0.8, which exits use"},
        {{{6, {0}}, 80}, "it overlaps ::/80, which has the loopback and IPv4-mapped addresses"},
        {{{6, {0xfe, 0x80}}, 10}, "it overlaps the link-local addresses"},
        {{{6, {0xff}}, 8}, "it overlaps the multicast addresses"},
        {{{6, {0xfd, 0x6b, 0x61, 0x72, 0x65, 0x78}}, 48},
            "it overlaps " EXIT_LINK_PREFIX6 ", which exits use"},
    };
    const struct prefix network = prefix_network(prefix);
    if (prefix->len == 0)
        return "a default route would return the guest's own packets to it";
    if (prefix_cmp(&network, prefix) != 0)
        return "the address has host bits set beyond the prefix length";
    for (size_t i = 0; i < ARRAY_LEN(reserved); i++)
        if (prefixes_overlap(prefix, &reserved[i].prefix))
            return reserved[i].fault;
    return NULL;
}

const char *guest_route_reason(const struct guest_route *route, struct err_text *ret)
{
    const uint8_t family = route->prefix.ip.family;
    struct prefix subnet = {0};
    switch (route->state) {
    case GUEST_ROUTE_ACTIVE:
        break;
    case GUEST_ROUTE_INVALID:
        return guest_route_fault(&route->prefix);
    case GUEST_ROUTE_IN_SUBNET:
        (void)overlay_subnet(route->rival, family, &subnet);
        return err_text_format(ret, "it overlaps %s, the subnet of overlay %s",
            prefix_format(&subnet, (char[PREFIX_TEXT]){0}), route->rival->name);
    case GUEST_ROUTE_IN_EXIT:
        return "it overlaps the subnet, the gateway or a floating address of the router's exit";
    case GUEST_ROUTE_NO_SUBNET:
        return err_text_format(ret, "overlay %s has no IPv%u subnet, so the route has no next hop",
            route->overlay->name, family);
    case GUEST_ROUTE_TAKEN:
        return err_text_format(ret, "port %s has the same route", route->rival->name);
    case GUEST_ROUTE_NO_NEXT_HOP:
        return err_text_format(ret, "the port has not been granted an IPv%u address", family);
    }
    return NULL;
}

/* --- the table of a router -------------------------------------------------------------------- */

struct search {
    const struct intent *in;
    const struct object *router, *overlay;
    struct map seen; /* object IDs; the index may give an object twice */
    struct {
        const struct object **v;
        size_t n, cap;
    } overlays;
    struct guest_routes *routes;
};

static void note_port(void *ctx, const struct object *port)
{
    struct search *s = ctx;
    struct guest_route route = {.port = port, .overlay = s->overlay};
    if (!port_has_routes(port) || port_overlay(s->in, port) != s->overlay ||
        map_set(&s->seen, port->id.b, ID_BYTES, s))
        return;
    for (size_t i = 0; port_each_route(port, &i, &route.prefix);)
        VEC_PUSH(s->routes, route);
}

static void note_overlay(void *ctx, const struct object *o)
{
    struct search *s = ctx;
    const struct object *router = overlay_router(s->in, o);
    if (router && ID_EQ(&router->id, &s->router->id) && !map_set(&s->seen, o->id.b, ID_BYTES, s))
        VEC_PUSH(&s->overlays, o);
}

static int rank(const struct intent *in, const struct object *a, const struct object *b)
{
    return item_rank(intent_item(in, &a->id), intent_item(in, &b->id));
}

/* The uses that rank above routes. Of two subnets, the older one comes first. */
static void find_rivals(struct search *s, struct address_table *ret)
{
    const struct object **v = s->overlays.v;
    *ret = (struct address_table){0};
    for (size_t i = 1; i < s->overlays.n; i++)
        for (size_t k = i; k > 0 && rank(s->in, v[k], v[k - 1]) < 0; k--) {
            const struct object *older = v[k];
            v[k] = v[k - 1];
            v[k - 1] = older;
        }
    for (size_t i = 0; i < s->overlays.n; i++)
        address_table_add_subnets(ret, v[i]);
    address_table_add_router(ret, s->router);
}

static enum guest_route_state state_alone(
    const struct search *s, const struct address_table *rivals, struct guest_route *route)
{
    const uint8_t family = route->prefix.ip.family;
    struct prefix subnet;
    struct ip via;
    if (guest_route_fault(&route->prefix))
        return GUEST_ROUTE_INVALID;
    const struct address_entry *rival = address_table_rival(
        rivals, &route->prefix, ADDRESS_GUEST_ROUTE);
    if (rival) {
        route->rival = rival->overlay;
        return rival->use == ADDRESS_SUBNET ? GUEST_ROUTE_IN_SUBNET : GUEST_ROUTE_IN_EXIT;
    }
    if (!overlay_subnet(route->overlay, family, &subnet))
        return GUEST_ROUTE_NO_SUBNET;
    /* The address of a port that the ledger has not accepted may be another port's. */
    if (!(family == 4 ? port_ipv4(route->port, &via) : port_ipv6(s->in, route->port, &via)) ||
        !prefix_contains(&subnet, &via) ||
        entry_status(intent_entry(s->in, &route->port->id)) != CHANGE_COMMITTED)
        return GUEST_ROUTE_NO_NEXT_HOP;
    route->via = via;
    return GUEST_ROUTE_ACTIVE;
}

static int route_cmp(const void *x, const void *y)
{
    const struct guest_route *a = x, *b = y;
    int c = ip_cmp(&a->prefix.ip, &b->prefix.ip);
    c = c ? c : a->prefix.len - b->prefix.len;
    return c ? c : ID_CMP(&a->port->id, &b->port->id);
}

/* The order is that of the audit (rules/audit.c), which reports the others. */
static void keep_oldest(const struct intent *in, struct guest_route *same, size_t n)
{
    const struct guest_route *oldest = same;
    for (size_t i = 1; i < n; i++)
        oldest = rank(in, same[i].port, oldest->port) < 0 ? &same[i] : oldest;
    for (struct guest_route *route = same; route < same + n; route++) {
        if (route == oldest ||
            (route->state != GUEST_ROUTE_ACTIVE && route->state != GUEST_ROUTE_NO_NEXT_HOP))
            continue;
        route->state = GUEST_ROUTE_TAKEN;
        route->rival = oldest->port;
    }
}

static struct ip last_of(const struct prefix *p)
{
    struct ip last = p->ip;
    for (unsigned bit = p->len; bit < ip_bits(&last); bit++)
        last.b[bit / 8] |= (uint8_t)(0x80 >> bit % 8);
    return last;
}

/* `step` is 1 or -1. No valid route has the first or the last address of its family. */
static struct ip neighbour_of(struct ip ip, int step)
{
    ip_step(&ip, step > 0);
    return ip;
}

static void add_range(
    struct guest_routes *l, struct ip first, struct ip last, const struct guest_route *route)
{
    if (ip_cmp(&first, &last) <= 0)
        VEC_PUSH(&l->ranges, ((struct guest_range){first, last, route->port}));
}

static void find_ranges(struct guest_routes *l)
{
    const struct guest_route *open[NESTING_MAX];
    struct ip next = {0}; /* the first address that is in no range yet */
    size_t depth = 0;
    for (size_t i = 0; i <= l->n; i++) {
        struct guest_route *route = i < l->n ? &l->v[i] : NULL;
        if (route && route->state != GUEST_ROUTE_ACTIVE)
            continue;
        while (depth && !(route && prefix_contains(&open[depth - 1]->prefix, &route->prefix.ip))) {
            const struct ip last = last_of(&open[--depth]->prefix);
            add_range(l, next, last, open[depth]);
            next = neighbour_of(last, 1);
        }
        if (!route)
            break;
        if (depth)
            add_range(l, next, neighbour_of(route->prefix.ip, -1), open[depth - 1]);
        route->is_outermost = depth == 0;
        next = route->prefix.ip;
        open[depth++] = route;
    }
}

static void settle(struct search *s)
{
    struct guest_routes *l = s->routes;
    struct address_table rivals;
    find_rivals(s, &rivals);
    qsort(l->v, l->n, sizeof(*l->v), route_cmp);
    for (size_t i = 0; i < l->n; i++)
        l->v[i].state = state_alone(s, &rivals, &l->v[i]);
    for (size_t first = 0, end = 0; first < l->n; first = end) {
        while (end < l->n && prefix_cmp(&l->v[end].prefix, &l->v[first].prefix) == 0)
            end++;
        keep_oldest(s->in, &l->v[first], end - first);
    }
    find_ranges(l);
    free(rivals.v);
}

void guest_routes_of(const struct intent *in, const struct object *router, struct guest_routes *ret)
{
    struct search s = {in, router, .seen = MAP_INIT, .routes = ret};
    *ret = (struct guest_routes){0};
    if (router)
        mentions_each_user(in, router->name, note_overlay, &s);
    for (size_t i = 0; i < s.overlays.n; i++) {
        s.overlay = s.overlays.v[i];
        mentions_each_user(in, s.overlay->name, note_port, &s);
    }
    if (ret->n > 0)
        settle(&s);
    map_done(&s.seen);
    free(s.overlays.v);
}

void guest_routes_done(struct guest_routes *routes)
{
    free(routes->v);
    free(routes->ranges.v);
    *routes = (struct guest_routes){0};
}

bool guest_route_to(const struct intent *in, const struct object *router, const struct ip *ip,
    struct guest_route *ret)
{
    struct guest_routes l;
    bool found = false;
    guest_routes_of(in, router, &l);
    for (size_t i = l.n; !found && i-- > 0;)
        if ((found = l.v[i].state == GUEST_ROUTE_ACTIVE && prefix_contains(&l.v[i].prefix, ip)))
            *ret = l.v[i];
    guest_routes_done(&l);
    return found;
}

/* --- the ranges of a port --------------------------------------------------------------------- */

const struct guest_range *port_each_range(
    struct map *cache, const struct intent *in, const struct object *port, size_t *cursor)
{
    const struct object *router = port_has_routes(port) ? port_router(in, port) : NULL;
    if (!router)
        return NULL;
    struct guest_routes *l = map_get(cache, router->id.b, ID_BYTES);
    if (!l) {
        map_set(cache, router->id.b, ID_BYTES, l = MEM_NEW(struct guest_routes));
        guest_routes_of(in, router, l);
    }
    while (*cursor < l->ranges.n) {
        const struct guest_range *range = &l->ranges.v[(*cursor)++];
        if (ID_EQ(&range->port->id, &port->id))
            return range;
    }
    return NULL;
}

static void routes_free(void *routes)
{
    guest_routes_done(routes);
    free(routes);
}

void guest_routes_cache_done(struct map *cache)
{
    map_done_with(cache, routes_free);
}

/* --- routers without NAT ---------------------------------------------------------------------- */

bool overlay_is_public(const struct intent *in, const struct object *overlay)
{
    const struct object *router = overlay_router(in, overlay);
    return router ? !router_exit_of(router).nat : !overlay_is_routed(overlay);
}

static bool is_same(const struct object *a, const struct object *b)
{
    return a && b && ID_EQ(&a->id, &b->id);
}

const struct object *public_route_overlapping(
    const struct intent *in, const struct object *router, const struct prefix *prefix)
{
    const struct object *o, *found = NULL;
    for (size_t i = 0; !found && (o = intent_each(in, KIND_ROUTER, &i));) {
        struct guest_routes l;
        if (value_get_bool(o->spec, "nat", true) || is_same(o, router))
            continue;
        guest_routes_of(in, o, &l);
        for (size_t k = 0; !found && k < l.n; k++)
            found = prefixes_overlap(&l.v[k].prefix, prefix) ? l.v[k].port : NULL;
        guest_routes_done(&l);
    }
    return found;
}

const struct object *public_network_overlapping(
    const struct intent *in, const struct object *router, const struct prefix *prefix)
{
    const struct object *o = public_route_overlapping(in, router, prefix);
    struct prefix subnet;
    if (o)
        return o;
    for (size_t i = 0; (o = intent_each(in, KIND_OVERLAY, &i));)
        if (overlay_subnet(o, prefix->ip.family, &subnet) && prefixes_overlap(&subnet, prefix) &&
            overlay_is_public(in, o) && !is_same(overlay_router(in, o), router))
            return o;
    return NULL;
}
