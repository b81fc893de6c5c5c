/* route.c: see cni/route.h. */
#include "cni/route.h"

#include <string.h>

#include "base/mem.h"
#include "intent/kinds/router_balancer.h"

bool prefix_covers(const struct prefix *outer, const struct prefix *inner)
{
    return outer->ip.family == inner->ip.family && outer->len <= inner->len &&
           prefix_contains(outer, &inner->ip);
}

/* --- configured routes --- */

/* Runtimes write an unset member as null, or as an empty string. */
static const struct value *member(const struct value *map, const char *key)
{
    const struct value *v = key ? value_get(map, key) : NULL;
    return value_is(v, VALUE_NULL) || (value_is(v, VALUE_TEXT) && !v->s_n) ? NULL : v;
}

static int check_members(const struct value *entry, const struct route_syntax *s, struct err *e)
{
    for (size_t i = 0; i < entry->n; i++) {
        const char *key = entry->keys[i];
        const struct value *v = member(entry, key);
        if (!v || strcmp(key, s->to) == 0 || strcmp(key, s->via) == 0 ||
            strcmp(key, s->metric) == 0 ||
            (v == member(entry, s->type) && v->type == VALUE_TEXT && strcmp(v->s, "unicast") == 0))
            continue;
        return err_set(e, ERR_USAGE, what("a route cannot have %.64s", key),
            why("kar adds unicast routes with %s, %s and %s", s->to, s->via, s->metric),
            fix("remove it"));
    }
    return 0;
}

static int read_route(const struct value *entry, const struct route_syntax *s,
    struct container_route *ret, struct err *e)
{
    const char *to = value_get_text(entry, s->to);
    const struct value *via = member(entry, s->via), *metric = member(entry, s->metric);
    struct container_route route = {.metric = s->default_metric};
    if (!to || prefix_parse(to, &route.to) < 0)
        return err_set(e, ERR_USAGE, what("a route has no valid %s", s->to),
            "a destination is an address with a prefix length", fix("write it like 10.3.0.0/24"));
    route.to = prefix_network(&route.to);
    if (via && (via->type != VALUE_TEXT || ip_parse(via->s, &route.via) < 0 ||
                   route.via.family != route.to.ip.family))
        return err_set(e, ERR_USAGE, what("the route to %s has an invalid %s", to, s->via),
            why("its gateway must be an IPv%u address", route.to.ip.family),
            fix("use an address in the overlay"));
    if (metric && (metric->type != VALUE_INT || metric->i < 0 || metric->i > UINT32_MAX))
        return err_set(e, ERR_USAGE, what("the route to %s has an invalid %s", to, s->metric),
            "the kernel's metrics have 32 bits", fix("use a number from 0 to %u", UINT32_MAX));
    if (metric)
        route.metric = (uint32_t)metric->i;
    const int r = check_members(entry, s, e);
    if (r == 0)
        *ret = route;
    return r;
}

int route_options_add(struct route_options *o, const struct value *list,
    const struct route_syntax *syntax, struct err *e)
{
    if (!list || list->type == VALUE_NULL)
        return 0;
    if (list->type != VALUE_LIST)
        return err_set(e, ERR_USAGE, "routes is not a list", "each route is one entry of a list",
            fix("write \"routes\": [{\"%s\": \"10.3.0.0/24\"}]", syntax->to));
    if (list->n > CONFIGURED_ROUTES_MAX - o->n)
        return err_set(e, ERR_USAGE, "the network has too many routes",
            why("the limit is %d", CONFIGURED_ROUTES_MAX), fix("merge them into shorter prefixes"));
    for (size_t i = 0; i < list->n; i++, o->n++)
        if (read_route(list->v[i], syntax, &o->v[o->n], e) < 0)
            return -ERR_USAGE;
    return 0;
}

/* --- the router's networks --- */

static size_t length(const struct value *list)
{
    return value_is(list, VALUE_LIST) ? list->n : 0;
}

static void add_network(struct router_networks *l, const struct prefix *network)
{
    for (size_t i = 0; i < l->n; i++)
        if (prefix_covers(&l->v[i], network))
            return;
    if (l->n < ROUTER_NETWORKS_MAX)
        VEC_PUSH(l, prefix_network(network));
    else
        l->is_truncated = true;
}

static void add_text(struct router_networks *l, const struct value *text)
{
    struct prefix network;
    if (value_is(text, VALUE_TEXT) && prefix_parse(text->s, &network) == 0)
        add_network(l, &network);
}

struct router_networks router_networks_read(
    const struct value *router, const struct value *overlays)
{
    const struct value *routes = value_get(router, "routes"), *peers = value_get(router, "peers");
    const struct object o = {.kind = KIND_ROUTER, .spec = value_get(router, "spec")};
    struct router_networks l = {0};
    struct prefix network;
    for (size_t i = 0; i < length(overlays); i++) {
        const struct object overlay = {
            .kind = KIND_OVERLAY, .spec = value_get(overlays->v[i], "spec")};
        for (uint8_t family = 4; family <= 6; family += 2)
            if (overlay_subnet(&overlay, family, &network))
                add_network(&l, &network);
    }
    for (size_t i = 0; router_each_inside_address(&o, &i, &network.ip);) {
        network.len = (uint8_t)ip_bits(&network.ip);
        add_network(&l, &network);
    }
    for (size_t i = 0; i < length(routes); i++)
        if (value_get_bool(routes->v[i], "active", false))
            add_text(&l, value_get(routes->v[i], "prefix"));
    for (size_t i = 0; i < length(peers); i++) {
        const struct value *subnets = value_get(peers->v[i], "subnets");
        for (size_t k = 0; k < length(subnets); k++)
            add_text(&l, subnets->v[k]);
    }
    return l;
}
