/* router_forward.c: see intent/kinds/router_forward.h. */
#include "intent/kinds/router_forward.h"

#include "intent/intent_inner.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_balancer.h"
#include "intent/ledger/port_address.h"

static bool own_address(
    const struct intent *in, const struct object *port, uint8_t family, struct ip *ret)
{
    return family == 4 ? port_ipv4(port, ret) : port_ipv6(in, port, ret);
}

bool forward_matches(
    const struct intent *in, const struct router_forward *f, const struct object *port)
{
    struct ip ip;
    if (f->to_name[0])
        return ifname_same(f->to_name, port->name);
    for (size_t i = 0; port_each_shared(port, &i, &ip);)
        if (ip_cmp(&ip, &f->to) == 0)
            return true;
    return own_address(in, port, f->to.family, &ip) && ip_cmp(&ip, &f->to) == 0;
}

/* The address of a port that the ledger has not accepted may be another port's. */
static bool is_guest_of(const struct intent *in, const struct object *port, const void *ctx)
{
    const struct object *router = ctx, *its = port_router(in, port);
    return its && ID_EQ(&its->id, &router->id) &&
           entry_status(intent_entry(in, &port->id)) != CHANGE_REFUSED;
}

/* Ports of different nodes may have one name. The oldest keeps the forward. */
static const struct object *port_named(
    const struct intent *in, const struct object *router, const char *name)
{
    const struct item *a = names_find(in, SCOPE_SPAN, KIND_PORT, name, NULL, is_guest_of, router);
    const struct item *b = names_find(
        in, SCOPE_SOME_LOCAL, KIND_PORT, name, NULL, is_guest_of, router);
    const struct item *best = !a || (b && item_rank(b, a) < 0) ? b : a;
    return best ? item_object(best) : NULL;
}

const struct object *forward_port(
    const struct intent *in, const struct object *router, const struct router_forward *f)
{
    if (f->to_name[0])
        return port_named(in, router, f->to_name);
    const struct object *overlay = router_overlay_of(in, router, &f->to), *port;
    if (overlay && f->to.family == 4)
        return port_with_address(in, overlay, &f->to);
    for (size_t i = 0; overlay && (port = overlay_each_port(in, overlay, &i));)
        if (forward_matches(in, f, port))
            return port;
    return NULL;
}

/* Concurrent changes can give two ports one address. Neither is sure to be the one that has it. */
static bool is_other_port(const struct object *port, const void *ctx)
{
    return !ID_EQ(&port->id, (const object_id *)ctx);
}

bool forward_resolve(const struct intent *in, const struct object *router, struct router_forward *f)
{
    if (router->kind == KIND_SWITCH)
        return switch_forward_resolve(router, f);
    if (!f->to_name[0])
        return true;
    const struct object *port = port_named(in, router, f->to_name);
    return port && own_address(in, port, f->to.family, &f->to) &&
           !port_naming(in, value_get_text(port->spec, "switch"),
               ip_format(&f->to, (char[IP_TEXT]){0}), is_other_port, &port->id);
}

bool router_each_open_forward(const struct intent *in, const struct object *router, size_t *cursor,
    struct router_forward *ret)
{
    while (router_each_forward(router, cursor, ret))
        if (forward_resolve(in, router, ret))
            return true;
    return false;
}

bool port_is_forward_target(const struct intent *in, const struct object *port)
{
    const struct object *router = port_router(in, port);
    struct router_forward f;
    for (size_t i = 0; router && router_each_target(router, &i, &f);) {
        if (forward_matches(in, &f, port))
            return true;
        if (!f.to_name[0])
            continue;
        forward_resolve(in, router, &f);
        if (forward_matches(in, &(struct router_forward){.to = f.to}, port))
            return true;
    }
    return false;
}

bool router_forwards_to(const struct object *router, const struct ip *ip)
{
    struct router_forward f;
    for (size_t i = 0; router && router_each_target(router, &i, &f);)
        if (!f.to_name[0] && ip_cmp(&f.to, ip) == 0)
            return true;
    return false;
}

/* In IPv6, the first address of a subnet is the anycast address of its routers (RFC 4291). */
const struct object *forward_target_reserved_by(
    const struct intent *in, const struct object *router, const struct router_forward *f)
{
    const struct object *overlay = f->to_name[0] ? NULL : router_overlay_of(in, router, &f->to);
    struct prefix gateway, subnet;
    if (!overlay || !overlay_subnet(overlay, f->to.family, &subnet))
        return NULL;
    subnet = prefix_network(&subnet);
    bool is_edge = f->to.family == 4 ? prefix_is_edge(&subnet, &f->to)
                                     : ip_cmp(&subnet.ip, &f->to) == 0;
    bool is_gateway = overlay_gateway(overlay, f->to.family, &gateway) &&
                      ip_cmp(&gateway.ip, &f->to) == 0;
    return is_edge || is_gateway ? overlay : NULL;
}

/* --- TCP and UDP ports --- */

bool forward_is_range(const struct router_forward *f)
{
    return f->port != f->port_last;
}

bool forward_has_port(const struct router_forward *f, enum forward_type type, uint16_t port)
{
    return type != FORWARD_ADDRESS && f->type == type && port >= f->port && port <= f->port_last;
}

bool forward_ports_overlap(const struct router_forward *a, const struct router_forward *b)
{
    return forward_has_port(a, b->type, b->port) || forward_has_port(b, a->type, a->port);
}

uint16_t forward_guest_port(const struct router_forward *f, uint16_t port)
{
    return f->type == FORWARD_ADDRESS || forward_is_range(f) ? port : f->to_port;
}

uint16_t forward_outside_port(const struct router_forward *f, uint16_t guest_port)
{
    if (f->type == FORWARD_ADDRESS ||
        (forward_is_range(f) && forward_has_port(f, f->type, guest_port)))
        return guest_port;
    return f->to_port == guest_port ? f->port : 0;
}

const char *port_range_text(uint16_t first, uint16_t last, struct err_text *ret)
{
    return first == last ? err_text_format(ret, "%u", first)
                         : err_text_format(ret, "%u-%u", first, last);
}

const char *forward_text(const struct router_forward *f, struct err_text *ret)
{
    char text[IP_TEXT];
    const char *address = f->address.family ? ip_format(&f->address, text) : "";
    if (f->type == FORWARD_ADDRESS)
        return err_text_format(ret, "floating address %s", address);
    return err_text_format(ret, "%s port%s %s%s%s", f->type == FORWARD_TCP ? "TCP" : "UDP",
        forward_is_range(f) ? "s" : "", PORT_RANGE_TEXT(f->port, f->port_last),
        address[0] ? " at " : "", address);
}

const char *forward_target_text(const struct router_forward *f, struct err_text *ret)
{
    if (f->to_name[0])
        return err_text_format(ret, "%s:%u", f->to_name, f->to_port);
    return err_text_format(
        ret, "%s", ip_port_format(&f->to, f->to_port, 0, (char[IP_PORT_TEXT]){0}));
}
