/* router.c: see intent/kinds/router.h. */
#include "intent/kinds/router.h"

#include <string.h>

#include "intent/kinds/guest_network.h"
#include "intent/kinds/pools.h"
#include "intent/kinds/router_balancer.h"
#include "schema/target.h"

bool overlay_is_routed(const struct object *o)
{
    return o && o->kind == KIND_OVERLAY && value_get_text(o->spec, "router");
}

const struct object *overlay_router(const struct intent *in, const struct object *overlay)
{
    return overlay_is_routed(overlay)
               ? intent_find(in, KIND_ROUTER, value_get_text(overlay->spec, "router"),
                     nodes_is_local(&overlay->nodes) ? overlay->nodes.names[0] : NULL, NULL)
               : NULL;
}

bool overlay_subnet(const struct object *overlay, uint8_t family, struct prefix *ret)
{
    const struct address_pools subnets = subnets_of_overlay(overlay);
    for (size_t i = 0; i < subnets.n; i++) {
        if (subnets.v[i].subnet.ip.family == family) {
            *ret = subnets.v[i].subnet;
            return true;
        }
    }
    return false;
}

bool overlay_gateway(const struct object *overlay, uint8_t family, struct prefix *ret)
{
    if (!(overlay_is_routed(overlay) || switch_has_subnet(overlay)) ||
        !overlay_subnet(overlay, family, ret))
        return false;
    const char *text = family == 4 ? value_get_text(overlay->spec, "assigned_gateway") : NULL;
    struct ip kept;
    if (text && ip_parse(text, &kept) == 0 && prefix_contains(ret, &kept) &&
        !prefix_is_edge(ret, &kept))
        ret->ip = kept;
    else
        ret->ip.b[ip_bits(&ret->ip) / 8 - 1] |= 1;
    return true;
}

const struct object *router_each_overlay(
    const struct intent *in, const struct object *router, size_t *cursor)
{
    const struct object *o;
    while ((o = intent_each(in, KIND_OVERLAY, cursor))) {
        const char *name = value_get_text(o->spec, "router");
        const struct object *its = name && ifname_same(name, router->name) ? overlay_router(in, o)
                                                                           : NULL;
        if (its && ID_EQ(&its->id, &router->id))
            return o;
    }
    return NULL;
}

const struct object *router_overlay_of(
    const struct intent *in, const struct object *router, const struct ip *ip)
{
    const struct object *o;
    struct prefix subnet;
    for (size_t i = 0; (o = router_each_overlay(in, router, &i));)
        if (overlay_subnet(o, ip->family, &subnet) && prefix_contains(&subnet, ip))
            return o;
    return NULL;
}

struct mac gateway_mac_of(const object_id *id)
{
    struct mac mac = {{0x02}}; /* locally administered */
    memcpy(mac.b + 1, id->b, sizeof(mac.b) - 1);
    return mac;
}

struct mac router_gateway_mac(const struct object *router)
{
    return gateway_mac_of(&router->id);
}

struct ip router_link_local(void)
{
    return (struct ip){6, {0xfe, 0x80, [15] = 1}};
}

static struct prefix outside_address(const struct object *router, uint8_t family)
{
    const struct value *list = object_value(router, "address", NULL);
    struct prefix p;
    for (size_t i = 0; list && i < list->n; i++)
        if (prefix_parse(list->v[i]->s, &p) == 0 && p.ip.family == family)
            return p;
    return (struct prefix){0};
}

static struct ip outside_gateway(const struct object *router, uint8_t family)
{
    const struct value *list = object_value(router, "gateway", NULL);
    struct ip ip;
    for (size_t i = 0; list && i < list->n; i++)
        if (ip_parse(list->v[i]->s, &ip) == 0 && ip.family == family)
            return ip;
    return (struct ip){0};
}

struct router_exit router_exit_of(const struct object *router)
{
    if (switch_has_subnet(router))
        return (struct router_exit){switch_has_nat(router) ? EXIT_HOST : EXIT_NONE, .nat = true};
    const char *name = object_text(router, "exit", NULL);
    struct router_exit x = {.type = EXIT_NONE, .nat = true};
    if (strcmp(name, "none") == 0)
        return x;
    const struct value *nodes = object_value(router, "exit_nodes", NULL);
    for (; nodes && x.nodes_n < nodes->n && x.nodes_n < ROUTER_EXIT_NODES_MAX; x.nodes_n++)
        x.nodes[x.nodes_n] = nodes->v[x.nodes_n]->s;
    x.type = strcmp(name, "host") == 0 ? EXIT_HOST : EXIT_SWITCH;
    if (x.type == EXIT_HOST)
        return x;
    if (x.nodes_n == 0 && nodes_is_local(&router->nodes))
        x.nodes[x.nodes_n++] = router->nodes.names[0];
    x.switch_name = name;
    x.address4 = outside_address(router, 4);
    x.address6 = outside_address(router, 6);
    x.gateway4 = outside_gateway(router, 4);
    x.gateway6 = outside_gateway(router, 6);
    x.nat = object_bool(router, "nat", NULL);
    return x;
}

bool router_exit_has_node(const struct router_exit *x, const char *node)
{
    for (size_t i = 0; i < x->nodes_n; i++)
        if (strcmp(x->nodes[i], node) == 0)
            return true;
    return false;
}

bool router_forward_ports(
    const struct value *entry, enum forward_type type, struct router_forward *f)
{
    const struct value *v = value_get(entry, type == FORWARD_UDP ? "udp" : "tcp");
    struct uint_range r;
    if (value_is(v, VALUE_INT) && v->i >= 1 && v->i <= UINT16_MAX)
        r = (struct uint_range){(uint64_t)v->i, (uint64_t)v->i};
    else if (!value_is(v, VALUE_TEXT) || schema_range_parse(v->s, 1, UINT16_MAX, &r) < 0)
        return false;
    f->port = (uint16_t)r.first;
    f->port_last = (uint16_t)r.last;
    return true;
}

bool router_forward_target(const struct value *entry, struct router_forward *f)
{
    const char *to = value_get_text(entry, "to"), *address = value_get_text(entry, "address");
    const char *family = value_get_text(entry, "family");
    if (!to || !target_name_parse(to, f->port, f->to_name, &f->to_port))
        return to && ip_port_parse(to, f->port, &f->to, &f->to_port) == 0;
    bool is_ipv6 = family ? strcmp(family, "ipv6") == 0 : address && strchr(address, ':');
    f->to = (struct ip){.family = is_ipv6 ? 6 : 4};
    return true;
}

static bool forward_parse(
    const struct object *router, const struct value *row, bool udp, struct router_forward *f)
{
    const char *address = value_get_text(row, "address");
    bool is_whole = !value_get(row, "tcp") && !value_get(row, "udp");
    f->type = is_whole ? FORWARD_ADDRESS : udp ? FORWARD_UDP : FORWARD_TCP;
    if (forward_entry_is_balancer(row))
        return false;
    if (is_whole ? udp || !address : !router_forward_ports(row, f->type, f))
        return false;
    if (!router_forward_target(row, f) || (f->port_last != f->port && f->to_port != f->port))
        return false;
    if (address)
        return ip_parse(address, &f->address) == 0 && f->address.family == f->to.family;
    f->address = outside_address(router, f->to.family).ip;
    return true;
}

bool router_each_forward(const struct object *router, size_t *cursor, struct router_forward *ret)
{
    const struct value *list = value_get(router->spec, "forwards");
    while (
        value_is(list, VALUE_LIST) && *cursor / 2 < list->n && *cursor / 2 < ROUTER_FORWARDS_MAX) {
        struct router_forward f = {.index = *cursor / 2};
        if (forward_parse(router, list->v[f.index], (*cursor)++ % 2 == 1, &f)) {
            *ret = f;
            return true;
        }
    }
    return false;
}

bool router_each_outside_address(const struct object *router, size_t *cursor, struct ip *ret)
{
    enum { OWN = 2 };
    const struct value *list = value_get(router->spec, "forwards");
    size_t n = value_is(list, VALUE_LIST) && list->n <= ROUTER_FORWARDS_MAX ? list->n : 0;
    while (*cursor < OWN + n) {
        size_t i = (*cursor)++;
        const struct value *entry = i < OWN ? NULL : list->v[i - OWN];
        if (entry && forward_entry_is_balancer(entry) && !balancer_entry_is_outside(router, entry))
            continue;
        const char *text = entry ? value_get_text(entry, "address") : NULL;
        *ret = i < OWN ? outside_address(router, i ? 6 : 4).ip : (struct ip){0};
        if (ret->family || (text && ip_parse(text, ret) == 0))
            return true;
    }
    return false;
}

size_t router_dns(const struct object *router, struct ip ret[ROUTER_DNS_MAX])
{
    const struct value *list = object_value(router, "dns", NULL);
    size_t n = 0;
    for (size_t i = 0; list && i < list->n && n < ROUTER_DNS_MAX; i++)
        n += ip_parse(list->v[i]->s, &ret[n]) == 0;
    return n;
}
