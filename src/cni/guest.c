/* guest.c: see cni/guest.h. */
#include "cni/guest.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/project/project.h"

static void add_address(const struct object *overlay, const char *text, struct guest *g)
{
    struct guest_address a = {0};
    struct prefix subnet;
    if (!text || ip_parse(text, &a.prefix.ip) < 0 ||
        !overlay_subnet(overlay, a.prefix.ip.family, &subnet))
        return;
    a.prefix.len = subnet.len;
    if (overlay_gateway(overlay, a.prefix.ip.family, &subnet))
        a.gateway = subnet.ip.family == 4 ? subnet.ip : router_link_local();
    g->addresses[g->addresses_n++] = a;
}

/* The tenant's own, or else the gateway. */
static void read_name_servers(
    const struct object *overlay, const struct value *own, struct guest *g)
{
    struct prefix gateway;
    for (size_t i = 0; value_is(own, VALUE_LIST) && i < own->n && i < ROUTER_DNS_MAX; i++)
        if (value_is(own->v[i], VALUE_TEXT) &&
            ip_parse(own->v[i]->s, &g->name_servers[g->name_servers_n]) == 0)
            g->name_servers_n++;
    if (g->name_servers_n == 0 &&
        overlay_gateway(overlay, g->addresses[0].prefix.ip.family, &gateway))
        g->name_servers[g->name_servers_n++] = gateway.ip;
}

int guest_read(
    const struct value *port, const struct value *overlay, struct guest *ret, struct err *e)
{
    const struct value *guest = value_get(port, "guest");
    const struct object o = {.kind = KIND_OVERLAY, .spec = value_get(overlay, "spec")};
    const char *mac = value_get_text(guest, "mac"), *router = value_get_text(o.spec, "router");
    *ret = (struct guest){0};
    snprintf(ret->router, sizeof(ret->router), "%s",
        router ? project_short_name(object_project(&o), router) : "");
    add_address(&o, value_get_text(guest, "ipv4"), ret);
    add_address(&o, value_get_text(guest, "ipv6"), ret);
    read_name_servers(&o, value_get(guest, "dns"), ret);
    if (mac && mac_parse(mac, &ret->mac) == 0 && ret->addresses_n)
        return 0;
    return err_set(e, ERR_FIELD_MISSING, "the container's port has no address",
        "kar assigns one in an overlay with a router, and to a guarded port in an overlay with an "
        "IPv4 subnet",
        fix("give the overlay a router or a subnet, and do not turn the guard off"));
}

void guest_done(struct guest *g)
{
    free(g->routes.v);
    g->routes = (struct container_routes){0};
}

const struct guest_address *guest_address_of(const struct guest *g, uint8_t family)
{
    for (size_t i = 0; i < g->addresses_n; i++)
        if (g->addresses[i].prefix.ip.family == family)
            return &g->addresses[i];
    return NULL;
}

bool guest_is_neighbor(const struct guest *g, const struct ip *ip)
{
    const struct guest_address *a = guest_address_of(g, ip->family);
    return a && (prefix_contains(&a->prefix, ip) || (ip->family == 6 && ip_is_link_local(ip)));
}

/* --- results --- */

static struct value *member_of(struct value *map, const char *key, enum value_type type)
{
    struct value *v = value_get(map, key);
    return value_is(v, type) ? v
                             : value_set(map, key, type == VALUE_MAP ? value_map() : value_list());
}

static void result_add_address(
    const struct cni_request *r, const struct guest_address *a, struct value *result)
{
    char text[PREFIX_TEXT];
    struct value *ip = value_add(member_of(result, "ips", VALUE_LIST), value_map());
    if (r->version < CNI_1_0_0)
        value_set_text(ip, "version", a->prefix.ip.family == 4 ? "4" : "6");
    value_set_text(ip, "address", prefix_format(&a->prefix, text));
    value_set_text(ip, "gateway", a->gateway.family ? ip_format(&a->gateway, text) : NULL);
    value_set_int(ip, "interface", (int64_t)value_get(result, "interfaces")->n - 1);
}

static void result_add_route(
    const struct cni_request *r, const struct container_route *route, struct value *result)
{
    char text[PREFIX_TEXT];
    struct value *v = value_add(member_of(result, "routes", VALUE_LIST), value_map());
    value_set_text(v, "dst", prefix_format(&route->to, text));
    value_set_text(v, "gw", ip_format(&route->via, text));
    if (route->metric && r->version >= CNI_1_1_0)
        value_set_int(v, "priority", route->metric);
}

/* The configuration's, or else the router's. */
static void result_add_dns(const struct cni_request *r, const struct guest *g, struct value *result)
{
    const struct value *given = value_get(r->config, "dns");
    if (value_is(given, VALUE_MAP) && given->n) {
        value_set(result, "dns", value_clone(given));
    } else if (g->router[0]) {
        struct value *dns = member_of(result, "dns", VALUE_MAP);
        for (size_t i = 0; i < g->name_servers_n; i++)
            value_add(member_of(dns, "nameservers", VALUE_LIST),
                value_text(ip_format(&g->name_servers[i], (char[IP_TEXT]){0})));
        value_add(member_of(dns, "search", VALUE_LIST), value_printf("%s.internal", g->router));
    }
}

struct value *guest_result(const struct cni_request *r, const struct guest *g)
{
    const struct value *previous = value_get(r->config, "prevResult");
    struct value *result = value_is(previous, VALUE_MAP) ? value_clone(previous) : value_map();
    value_set_text(result, "cniVersion", cni_versions[r->version]);
    struct value *interfaces = member_of(result, "interfaces", VALUE_LIST);
    value_set_text(value_add(interfaces, value_map()), "name", r->attachment.port);
    struct value *inner = value_add(interfaces, value_map());
    value_set_text(inner, "name", r->env.ifname);
    value_set_text(inner, "mac", mac_format(&g->mac, (char[MAC_TEXT]){0}));
    value_set_text(inner, "sandbox", r->env.netns);
    for (size_t i = 0; i < g->addresses_n; i++)
        result_add_address(r, &g->addresses[i], result);
    for (size_t i = 0; i < g->routes.n; i++)
        result_add_route(r, &g->routes.v[i], result);
    result_add_dns(r, g, result);
    return result;
}

static bool lists(const struct value *list, const char *key, const char *text)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_get_text(list->v[i], key) && strcmp(value_get_text(list->v[i], key), text) == 0)
            return true;
    return false;
}

/* A result does not name the interface of a route, but its gateway tells. */
static void read_routes(const struct value *list, struct guest *g)
{
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++) {
        const char *to = value_get_text(list->v[i], "dst"), *via = value_get_text(list->v[i], "gw");
        struct container_route route = {0};
        if (to && via && prefix_parse(to, &route.to) == 0 && ip_parse(via, &route.via) == 0 &&
            route.to.ip.family == route.via.family && guest_is_neighbor(g, &route.via))
            VEC_PUSH(&g->routes, route);
    }
}

int guest_as_added(const struct cni_request *r, struct guest *g, struct err *e)
{
    const struct value *result = value_get(r->config, "prevResult");
    char text[PREFIX_TEXT];
    size_t kept = 0;
    for (struct guest_address *a = g->addresses; a < ARRAY_END(g->addresses, g->addresses_n); a++) {
        if (lists(value_get(result, "ips"), "address", prefix_format(&a->prefix, text)))
            g->addresses[kept++] = *a;
        else if (a->prefix.ip.family == 4 || g->addresses_n == 1) /* IPv6 may be off */
            return err_set(e, ERR_STALE, "the container's port has another address",
                why("port %s has %s now", r->attachment.port, text), fix("restart the container"));
    }
    g->addresses_n = kept;
    read_routes(value_get(result, "routes"), g);
    return 0;
}
