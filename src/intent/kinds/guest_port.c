/* guest_port.c: see intent/kinds/guest_port.h. */
#include "intent/kinds/guest_port.h"

#include <string.h>

#include "intent/intent_inner.h"
#include "intent/kinds/router.h"

const struct object *port_overlay(const struct intent *in, const struct object *port)
{
    const char *name = value_get_text(port->spec, "switch");
    const char *node = port->nodes.type == NODES_LIST && port->nodes.n ? port->nodes.names[0]
                                                                       : NULL;
    return name ? intent_find(in, KIND_OVERLAY, name, node, NULL) : NULL;
}

const struct object *port_router(const struct intent *in, const struct object *port)
{
    return overlay_router(in, port_overlay(in, port));
}

const struct object *overlay_each_port(
    const struct intent *in, const struct object *overlay, size_t *cursor)
{
    const struct object *o;
    while ((o = intent_each(in, KIND_PORT, cursor))) {
        const char *name = value_get_text(o->spec, "switch");
        const struct object *its = name && ifname_same(name, overlay->name) ? port_overlay(in, o)
                                                                            : NULL;
        if (its && ID_EQ(&its->id, &overlay->id))
            return o;
    }
    return NULL;
}

struct port_visit {
    const struct intent *in;
    const struct object *overlay;
    void (*fn)(void *ctx, const struct object *port);
    void *ctx;
};

static void visit_port(void *ctx, const struct object *o)
{
    const struct port_visit *v = ctx;
    if (o->kind == KIND_PORT && port_overlay(v->in, o) == v->overlay)
        v->fn(v->ctx, o);
}

void overlay_visit_ports(const struct intent *in, const struct object *overlay,
    void (*fn)(void *ctx, const struct object *port), void *ctx)
{
    mentions_each_user(in, overlay->name, visit_port, &(struct port_visit){in, overlay, fn, ctx});
}

static void note_port(void *ctx, const struct object *o)
{
    *(bool *)ctx |= o->kind == KIND_PORT;
}

bool any_port_names(const struct intent *in, const char *name)
{
    bool found = false;
    mentions_each_user(in, name, note_port, &found);
    return found;
}

bool port_guest_mac(const struct object *port, struct mac *ret)
{
    const char *text = value_get_text(port->spec, "guest_mac");
    text = text ? text : value_get_text(port->spec, "assigned_mac");
    return text && mac_parse(text, ret) == 0 && mac_is_unicast(ret);
}

static bool parse_as(const char *text, uint8_t family, struct ip *ret)
{
    struct ip ip;
    if (!text || ip_parse(text, &ip) < 0 || ip.family != family)
        return false;
    *ret = ip;
    return true;
}

static bool given_address(const struct object *port, uint8_t family, struct ip *ret)
{
    const struct value *list = value_get(port->spec, "address");
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) && parse_as(list->v[i]->s, family, ret))
            return true;
    return false;
}

bool port_ipv4(const struct object *port, struct ip *ret)
{
    return given_address(port, 4, ret) ||
           parse_as(value_get_text(port->spec, "assigned_address"), 4, ret);
}

struct ip ip_eui64(const struct ip *subnet, const struct mac *mac)
{
    const uint8_t *m = mac->b;
    const uint8_t id[8] = {m[0] ^ 0x02, m[1], m[2], 0xff, 0xfe, m[3], m[4], m[5]};
    struct ip ip = *subnet;
    memcpy(ip.b + 8, id, sizeof(id));
    return ip;
}

bool port_ipv6(const struct intent *in, const struct object *port, struct ip *ret)
{
    struct prefix subnet;
    struct mac mac;
    if (given_address(port, 6, ret))
        return true;
    const struct object *overlay = port_guest_mac(port, &mac) ? port_overlay(in, port) : NULL;
    if (!overlay_is_routed(overlay) || !overlay_subnet(overlay, 6, &subnet))
        return false;
    *ret = ip_eui64(&subnet.ip, &mac);
    return true;
}

bool port_each_shared(const struct object *port, size_t *cursor, struct ip *ret)
{
    const struct value *list = value_get(port->spec, "shared");
    while (value_is(list, VALUE_LIST) && *cursor < list->n && *cursor < PORT_SHARED_MAX) {
        const struct value *v = list->v[(*cursor)++];
        if (value_is(v, VALUE_TEXT) && ip_parse(v->s, ret) == 0)
            return true;
    }
    return false;
}

bool port_is_guarded(const struct intent *in, const struct object *port)
{
    const struct value *guard = value_get(port->spec, "guard");
    if (value_is(guard, VALUE_BOOL))
        return guard->b;
    return value_get(port->spec, "address") || overlay_is_routed(port_overlay(in, port));
}

uint32_t port_flood_pps(const struct intent *in, const struct object *port)
{
    const struct value *pps = object_value(port, "flood_pps", NULL);
    if (pps)
        return (uint32_t)pps->i;
    return port_is_guarded(in, port) ? PORT_GUARD_FLOOD_PPS : 0;
}
