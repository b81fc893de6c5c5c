/* management.c: from the interface that a node object names to the one that has the address, and
 * from there down to the hardware. */
#include "netcfg/host/management.h"

#include <string.h>

#include "base/name.h"
#include "intent/intent.h"
#include "intent/kinds/uplinks.h"
#include "netcfg/host/adopt.h"
#include "netcfg/kinds/switch_guests.h"
#include "schema/hop.h"

enum { MANAGEMENT_DEPTH_MAX = 8 }; /* VLAN on a switch on a VLAN on a bond: what people build */

/* Ports of these take no frames themselves. An interface in a VRF does. */
static bool takes_frames_of_ports(const struct netif *l)
{
    return l->kind == LINK_BRIDGE || l->kind == LINK_BOND || strcmp(l->kind_text, "team") == 0;
}

static const struct netif *above(const struct netstate *s, const struct netif *l)
{
    const char *master = netif_name(l, NA_MASTER);
    const struct netif *m = master[0] ? netstate_link(s, master) : NULL;
    return m && takes_frames_of_ports(m) ? m : NULL;
}

const struct netif *management_link(const struct netstate *s, const char *named)
{
    const struct netif *l = netstate_link(s, named), *m;
    for (int i = 0; l && i < MANAGEMENT_DEPTH_MAX && (m = above(s, l)); i++)
        l = m;
    return l;
}

/* Guests are ports too; what leads out of the host is hardware, or stands on it. */
static bool leads_out(const struct netif *l)
{
    bool is_hardware = l->kind == LINK_OTHER && l->kind_text[0] == '\0';
    return is_hardware || l->kind == LINK_VLAN || takes_frames_of_ports(l);
}

static bool stands_on(
    const struct netstate *s, const struct netif *l, const char *ifname, int depth)
{
    if (ifname_is_of(l->name, ifname))
        return true;
    if (depth == 0)
        return false;
    const char *parent = l->kind != LINK_VETH ? netif_name(l, NA_PARENT) : "";
    const struct netif *below = parent[0] ? netstate_link(s, parent) : NULL;
    if (below)
        return stands_on(s, below, ifname, depth - 1);
    for (size_t i = 0; takes_frames_of_ports(l) && i < s->links.n; i++) {
        const struct netif *port = &s->links.v[i];
        if ((l->kind != LINK_BRIDGE || leads_out(port)) &&
            strcmp(netif_name(port, NA_MASTER), l->name) == 0 &&
            stands_on(s, port, ifname, depth - 1))
            return true;
    }
    return false;
}

bool management_uses(const struct netstate *s, const char *named, const char *ifname)
{
    const struct netif *l = management_link(s, named), *way = netstate_link(s, named);
    for (int i = 0; way && i < MANAGEMENT_DEPTH_MAX; i++, way = above(s, way))
        if (ifname_is_of(way->name, ifname))
            return true;
    return l && stands_on(s, l, ifname, MANAGEMENT_DEPTH_MAX);
}

const char *management_name(const struct netstate *s, const char *found)
{
    const struct netif *l = netstate_link(s, found);
    for (size_t i = 0; l && l->ours && l->kind == LINK_BRIDGE && i < s->links.n; i++) {
        const struct netif *port = &s->links.v[i];
        if (leads_out(port) && strcmp(netif_name(port, NA_MASTER), l->name) == 0)
            return port->name;
    }
    return found;
}

/* --- where the host's address is now ---------------------------------------------------------- */

const char *management_field(const struct intent *in, const char *node)
{
    const struct object *self = intent_node(in, node);
    const char *name = self ? object_text(self, "management", NULL) : NULL;
    return name ? intent_ifname(in, node, name) : NULL;
}

static bool has_address(const struct netstate *s, const struct netif *l)
{
    for (size_t i = 0; l && i < s->addrs.n; i++)
        if (strcmp(s->addrs.v[i].link, l->name) == 0 && !ip_is_link_local(&s->addrs.v[i].prefix.ip))
            return true;
    return false;
}

/* An address on a loopback interface does not show which link its packets arrive on. */
static const struct netif *link_with(const struct netstate *s, const struct ip *ip)
{
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *a = &s->addrs.v[i];
        const struct netif *l = ip_cmp(&a->prefix.ip, ip) ? NULL : netstate_link(s, a->link);
        if (l && !netif_is_routed(l) && !netstate_faces_guests(s, l->name))
            return l;
    }
    return NULL;
}

static const struct netif *link_of_node(const struct netstate *s, const struct object *self)
{
    const struct value *at = self ? object_value(self, "addresses", NULL) : NULL;
    const struct netif *l = NULL;
    for (size_t i = 0; !l && value_is(at, VALUE_LIST) && i < at->n; i++) {
        struct ip ip;
        uint16_t port;
        if (value_is(at->v[i], VALUE_TEXT) && ip_port_parse(at->v[i]->s, 1, &ip, &port) == 0)
            l = link_with(s, &ip);
    }
    return l;
}

/* IPv4 before IPv6, then the lowest metric. */
static const struct netif *link_of_default_route(const struct netstate *s)
{
    const struct netroute *best = NULL;
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *r = &s->routes.v[i];
        const struct netif *l = r->dst.len ? NULL : netstate_link(s, r->link);
        if (!l || netif_is_routed(l) || r->table != TABLE_MAIN)
            continue;
        if (!best || r->dst.ip.family < best->dst.ip.family ||
            (r->dst.ip.family == best->dst.ip.family && r->metric < best->metric))
            best = r;
    }
    return best ? netstate_link(s, best->link) : NULL;
}

/* NULL: no interface that leads out of the host has an address, or several have. */
static const struct netif *only_addressed_link(const struct netstate *s)
{
    const struct netif *found = NULL;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *way = &s->links.v[i];
        if (!adopt_may_be_uplink(way) || netif_is_routed(way))
            continue;
        const struct netif *l = management_link(s, way->name);
        if (l == found || !has_address(s, l))
            continue;
        if (found)
            return NULL;
        found = l;
    }
    return found;
}

const char *management_now(const struct intent *in, const char *node, const struct netstate *s)
{
    const char *field = management_field(in, node);
    if (field && has_address(s, management_link(s, field)))
        return field;
    const struct netif *l = link_of_node(s, intent_node(in, node));
    l = l ? l : link_of_default_route(s);
    l = l ? l : only_addressed_link(s);
    if (!l)
        return field;
    /* Only the switch's object tells an uplink that is a veth from a container's port. */
    const struct object *o = l->kind == LINK_BRIDGE ? intent_get(in, &l->owner) : NULL;
    const char *uplink;
    for (size_t i = 0; (uplink = uplinks_each(o, node, &i));) {
        uplink = intent_ifname(in, node, uplink);
        const struct netif *port = name_is_long(uplink) ? netstate_link(s, uplink) : NULL;
        uplink = port ? port->name : uplink;
        if (management_link(s, uplink) == l)
            return uplink;
    }
    return l->name;
}
