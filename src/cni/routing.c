/* routing.c: see cni/routing.h. */
#include "cni/routing.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"

enum {
    TABLE_MAIN = 254,
    TABLE_LOCAL = 255,
    IPV6_METRIC = 1024, /* the kernel's default */
    /* Above the metrics of connected subnets (0 and 256), so that a network which is attached later
     * takes its own subnet over. */
    ROUTER_METRIC = 1024,
};

/* --- reading --- */

static bool member_is(const struct value *map, const char *key, const char *text)
{
    const char *is = value_get_text(map, key);
    return is && strcmp(is, text) == 0;
}

static uint32_t table_of(const struct value *entry, uint32_t otherwise)
{
    const char *text = value_get_text(entry, "table");
    return text ? (uint32_t)strtoul(text, NULL, 10) : otherwise;
}

static bool leaves_by(const struct value *route, const char *ifname)
{
    const struct value *hops = value_get(route, "nexthops");
    for (size_t i = 0; value_is(hops, VALUE_LIST) && i < hops->n; i++)
        if (member_is(hops->v[i], "dev", ifname))
            return true;
    return member_is(route, "dev", ifname);
}

/* ip(8) omits the length of a single address. */
static bool read_prefix(const char *text, uint8_t family, struct prefix *ret)
{
    *ret = (struct prefix){.ip.family = family};
    if (!text)
        return false;
    if (strcmp(text, "default") == 0 || strcmp(text, "all") == 0)
        return true;
    if (ip_parse(text, &ret->ip) == 0)
        ret->len = (uint8_t)ip_bits(&ret->ip);
    else if (prefix_parse(text, ret) < 0)
        return false;
    return ret->ip.family == family;
}

/* The one rule of all VRFs names no table. */
static bool rule_selects(const struct value *rule, uint32_t table, const struct ip *source)
{
    struct prefix from;
    if (!read_prefix(value_get_text(rule, "src"), source->family, &from))
        return false;
    const int64_t len = value_get_int(rule, "srclen", from.len);
    if (len >= 0 && len < from.len)
        from.len = (uint8_t)len;
    return (value_get(rule, "not") || prefix_contains(&from, source)) &&
           (value_get(rule, "l3mdev") || table_of(rule, 0) == table);
}

static bool is_selected(const struct value *rules, uint32_t table, const struct ip *source)
{
    for (size_t i = 0; value_is(rules, VALUE_LIST) && i < rules->n; i++)
        if (rule_selects(rules->v[i], table, source))
            return true;
    return false;
}

/* Local, broadcast and multicast routes have a type. */
static bool is_own(const struct value *route, const char *ifname)
{
    return !value_get(route, "type") && table_of(route, TABLE_MAIN) != TABLE_LOCAL &&
           leaves_by(route, ifname);
}

bool routing_needs_rules(const struct value *routes, const char *ifname)
{
    for (size_t i = 0; value_is(routes, VALUE_LIST) && i < routes->n; i++)
        if (table_of(routes->v[i], TABLE_MAIN) != TABLE_MAIN && is_own(routes->v[i], ifname))
            return true;
    return false;
}

void routing_add(struct routing *t, const struct value *routes, const struct value *rules,
    const char *ifname, const struct ip *source)
{
    for (size_t i = 0; value_is(routes, VALUE_LIST) && i < routes->n; i++) {
        const struct value *v = routes->v[i];
        struct table_route route = {.metric = (uint32_t)value_get_int(v, "metric", 0),
            .table = table_of(v, TABLE_MAIN),
            .is_own = is_own(v, ifname)};
        if (read_prefix(value_get_text(v, "dst"), source->family, &route.to) &&
            (route.table == TABLE_MAIN ||
                (route.is_own && is_selected(rules, route.table, source))))
            VEC_PUSH(t, route);
    }
}

/* --- questions --- */

static bool is_same(const struct prefix *a, const struct prefix *b)
{
    return a->len == b->len && prefix_covers(a, b);
}

static bool has_default(const struct routing *t, uint8_t family, bool own)
{
    for (const struct table_route *x = t->v; x < VEC_END(t); x++)
        if (x->is_own == own && x->to.ip.family == family && x->to.len == 0)
            return true;
    return false;
}

/* By more than its default route. */
static bool other_network_has(const struct routing *t, const struct prefix *to)
{
    for (const struct table_route *x = t->v; x < VEC_END(t); x++)
        if (!x->is_own && x->to.len > 0 && prefix_covers(&x->to, to))
            return true;
    return false;
}

/* The route of the main table that adding this one would replace. */
static const struct table_route *occupant(const struct routing *t, const struct container_route *r)
{
    const uint32_t metric = r->metric || r->to.ip.family == 4 ? r->metric : IPV6_METRIC;
    for (const struct table_route *x = t->v; x < VEC_END(t); x++)
        if (x->table == TABLE_MAIN && x->metric == metric && is_same(&x->to, &r->to))
            return x;
    return NULL;
}

static bool leads_to(const struct routing *t, const struct prefix *to, bool in_main)
{
    for (const struct table_route *x = t->v; x < VEC_END(t); x++)
        if (x->is_own && (x->table == TABLE_MAIN) == in_main && prefix_covers(&x->to, to))
            return true;
    return false;
}

static bool is_lost(const struct routing *t, const struct prefix *to)
{
    return !leads_to(t, to, true) && !leads_to(t, to, false);
}

bool routing_find_lost(const struct routing *t, const struct guest *g, struct prefix *ret)
{
    for (size_t i = 0; i < g->addresses_n + g->routes.n; i++) {
        const struct prefix to = i < g->addresses_n ? prefix_network(&g->addresses[i].prefix)
                                                    : g->routes.v[i - g->addresses_n].to;
        if (is_lost(t, &to)) {
            *ret = to;
            return true;
        }
    }
    return false;
}

/* --- planning --- */

static bool has_route_to(const struct guest *g, const struct prefix *to)
{
    for (size_t i = 0; i < g->routes.n; i++)
        if (is_same(&g->routes.v[i].to, to))
            return true;
    return false;
}

static int plan_configured(
    const struct routing *t, struct container_route route, struct guest *g, struct err *e)
{
    const struct guest_address *a = guest_address_of(g, route.to.ip.family);
    const struct table_route *rival = occupant(t, &route);
    char to[PREFIX_TEXT], text[PREFIX_TEXT];
    if (!a || is_same(&a->prefix, &route.to))
        return 0;
    const struct prefix subnet = prefix_network(&a->prefix);
    prefix_format(&route.to, to);
    if (!route.via.family)
        route.via = a->gateway;
    if (!route.via.family)
        return err_set(e, ERR_USAGE, what("the route to %s has no gateway", to),
            "the overlay has no router", fix("give the route a gateway, or the overlay a router"));
    if (!guest_is_neighbor(g, &route.via))
        return err_set(e, ERR_USAGE, what("the gateway of the route to %s is unreachable", to),
            why("%s is not in the overlay's subnet", ip_format(&route.via, text)),
            fix("use a gateway in %s", prefix_format(&subnet, (char[PREFIX_TEXT]){0})));
    if (rival && !rival->is_own)
        return err_set(e, ERR_EXISTS, what("the container already has a route to %s", to),
            why("another network has added it with the same metric, %u", rival->metric),
            fix("give one of the routes another metric (priority in CNI), or remove it"));
    VEC_PUSH(&g->routes, route);
    return 0;
}

static void plan_default(const struct routing *t, const struct guest_address *a, struct guest *g)
{
    const uint8_t family = a->gateway.family;
    const struct container_route route = {.to.ip.family = family, .via = a->gateway};
    if (family && !has_route_to(g, &route.to) &&
        (has_default(t, family, true) || !has_default(t, family, false)))
        VEC_PUSH(&g->routes, route);
}

/* Also beside a default route: a network that is attached later may take that over. */
static void plan_network(const struct routing *t, const struct prefix *to, struct guest *g)
{
    const struct guest_address *a = guest_address_of(g, to->ip.family);
    if (a && a->gateway.family && !prefix_covers(&a->prefix, to) && !has_route_to(g, to) &&
        !other_network_has(t, to))
        VEC_PUSH(&g->routes, ((struct container_route){*to, a->gateway, ROUTER_METRIC}));
}

int routing_plan(const struct routing *t, const struct route_options *options,
    const struct router_networks *networks, struct guest *g, struct routing_plan *ret,
    struct err *e)
{
    const struct prefix default6 = {.ip.family = 6};
    g->routes.n = 0;
    for (size_t i = 0; i < options->n; i++) {
        const int r = plan_configured(t, options->v[i], g, e);
        if (r < 0)
            return r;
    }
    for (size_t i = 0; !options->no_default_route && i < g->addresses_n; i++)
        plan_default(t, &g->addresses[i], g);
    for (size_t i = 0; i < networks->n; i++)
        plan_network(t, &networks->v[i], g);
    *ret = (struct routing_plan){0};
    /* An overlay may get IPv6 later, or have a guest as its router. */
    ret->accepts_advertised_default = !options->no_default_route && !has_route_to(g, &default6) &&
                                      !has_default(t, 6, false);
    for (const struct container_route *r = g->routes.v; r < VEC_END(&g->routes); r++)
        if (!occupant(t, r) && !leads_to(t, &r->to, false))
            VEC_PUSH(&ret->missing, *r);
    return 0;
}
