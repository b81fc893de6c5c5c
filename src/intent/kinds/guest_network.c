/* guest_network.c: see intent/kinds/guest_network.h. */
#include "intent/kinds/guest_network.h"
#include "intent/kinds/firewall.h"
#include "intent/kinds/guest_port.h"

#include <strings.h>

enum { LEASES_PER_PORT = 16, RANGE_SHARE = 4, VLAN_DEFAULT = 1 };

static bool is_switch(const struct object *o)
{
    return o && o->kind == KIND_SWITCH;
}

bool switch_has_subnet(const struct object *o)
{
    return is_switch(o) && object_value(o, "subnet", NULL);
}

bool switch_has_nat(const struct object *o)
{
    return is_switch(o) && object_bool(o, "nat", NULL);
}

bool switch_has_service_link(const struct object *o)
{
    return is_switch(o) && value_get(o->spec, "dhcp_range") && !switch_has_subnet(o);
}

bool switch_has_guest_settings(const struct object *o)
{
    return is_switch(o) && (switch_has_subnet(o) || switch_has_service_link(o) ||
                               value_get(o->spec, "firewall") || object_bool(o, "isolate", NULL));
}

const struct object *port_network(const struct intent *in, const struct object *port)
{
    const struct object *o = port_overlay(in, port);
    return o ? o : port_switch(in, port);
}

const struct object *port_served_network(const struct intent *in, const struct object *port)
{
    const struct object *o = port_network(in, port);
    struct prefix server;
    struct ip own;
    if (!is_switch(o))
        return overlay_is_routed(o) ? o : NULL;
    return guest_server_address(o, 4, &server) && port_ipv4(port, &own) &&
                   prefix_contains(&server, &own) && port_guest_mac(port, &(struct mac){{0}})
               ? o
               : NULL;
}

/* --- what guests are told --------------------------------------------------------------------- */

bool dhcp_range_field(const struct object *o, struct address_pool *ret)
{
    const char *text = o && K_SWITCHES & 1U << o->kind ? value_get_text(o->spec, "dhcp_range")
                                                       : NULL;
    return text && address_pool_parse(text, ret, NULL) == 0;
}

bool guest_server_address(const struct object *o, uint8_t family, struct prefix *ret)
{
    struct address_pool range;
    if (!switch_has_service_link(o))
        return overlay_gateway(o, family, ret);
    if (family != 4 || !dhcp_range_field(o, &range) || range.first.family != 4)
        return false;
    *ret = (struct prefix){range.first, range.subnet.len};
    return true;
}

bool guest_router_address(const struct object *o, struct ip *ret)
{
    const char *text = is_switch(o) ? value_get_text(o->spec, "dhcp_gateway") : NULL;
    struct prefix own;
    if (text)
        return ip_parse(text, ret) == 0 && ret->family == 4;
    if ((is_switch(o) && !switch_has_nat(o)) || !overlay_gateway(o, 4, &own))
        return false;
    *ret = own.ip;
    return true;
}

size_t guest_dns_servers(const struct object *o, struct ip ret[GUEST_DNS_SERVERS_MAX])
{
    const struct value *list = is_switch(o) ? object_value(o, "dhcp_dns", NULL) : NULL;
    size_t n = 0;
    for (size_t i = 0; list && i < list->n && n < GUEST_DNS_SERVERS_MAX; i++)
        n += ip_parse(list->v[i]->s, &ret[n]) == 0;
    return n;
}

uint16_t guest_vlan(const struct object *o)
{
    if (!is_switch(o) || !object_bool(o, "vlan_filtering", NULL))
        return 0;
    uint64_t vlan = object_uint(o, "dhcp_vlan", NULL);
    return (uint16_t)(vlan ? vlan : VLAN_DEFAULT);
}

/* --- leases ----------------------------------------------------------------------------------- */

static uint32_t number_of(const struct ip *ip)
{
    return (uint32_t)ip->b[0] << 24 | (uint32_t)ip->b[1] << 16 | (uint32_t)ip->b[2] << 8 | ip->b[3];
}

struct ip lease_range_at(const struct address_pool *range, uint32_t position)
{
    uint32_t x = number_of(&range->first) + position;
    return (struct ip){4, {(uint8_t)(x >> 24), (uint8_t)(x >> 16), (uint8_t)(x >> 8), (uint8_t)x}};
}

uint32_t lease_range_position(const struct address_pool *range, const struct ip *ip)
{
    return number_of(ip) - number_of(&range->first);
}

bool lease_range_of(const struct object *o, struct address_pool *ret)
{
    struct prefix server;
    if (!guest_server_address(o, 4, &server))
        return false;
    const struct prefix subnet = prefix_network(&server);
    if (!dhcp_range_field(o, ret)) {
        if (!is_switch(o))
            return false;
        *ret = address_pool_of(&subnet);
    }
    if (!prefix_contains(&subnet, &ret->first) || !prefix_contains(&subnet, &ret->last))
        return false;
    if (address_pool_size(ret) > LEASE_RANGE_MAX)
        ret->last = lease_range_at(ret, LEASE_RANGE_MAX - 1);
    ret->subnet = subnet;
    return true;
}

uint32_t lease_seconds(const struct object *o)
{
    return (uint32_t)object_uint(o, "lease_s", NULL);
}

uint32_t leases_per_port(const struct object *o)
{
    struct address_pool range;
    uint32_t given = (uint32_t)object_uint(o, "leases_per_port", NULL);
    uint32_t share = lease_range_of(o, &range) ? address_pool_size(&range) / RANGE_SHARE : 0;
    return given ? given : share < 1 ? 1 : share < LEASES_PER_PORT ? share : LEASES_PER_PORT;
}

bool static_leases_each(const struct object *o, size_t *cursor, struct static_lease *ret)
{
    const struct value *list = o ? value_get(o->spec, "static_leases") : NULL;
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < STATIC_LEASES_MAX) {
        const struct value *v = list->v[*cursor];
        const char *mac = value_get_text(v, "mac"), *address = value_get_text(v, "address");
        const char *name = value_get_text(v, "name");
        *ret = (struct static_lease){.name = name ? name : "", .index = (*cursor)++};
        if (mac && address && mac_parse(mac, &ret->mac) == 0 &&
            ip_parse(address, &ret->address) == 0)
            return true;
    }
    return false;
}

/* --- forwards --------------------------------------------------------------------------------- */

bool switch_forward_resolve(const struct object *o, struct router_forward *f)
{
    struct static_lease lease;
    struct prefix gateway;
    bool is_known = !f->to_name[0];
    for (size_t i = 0; !is_known && static_leases_each(o, &i, &lease);)
        if ((is_known = strcasecmp(lease.name, f->to_name) == 0))
            f->to = lease.address;
    return is_known && overlay_gateway(o, f->to.family, &gateway) &&
           prefix_contains(&gateway, &f->to) && !prefix_is_edge(&gateway, &f->to) &&
           ip_cmp(&gateway.ip, &f->to) != 0;
}
