/* management.c: from the interface that a node object names to the one that has the address, and
 * from there down to the hardware. */
#include "netcfg/host/management.h"

#include <string.h>

enum { MANAGEMENT_DEPTH_MAX = 8 }; /* VLAN on a switch on a VLAN on a bond: what people build */

/* Ports of these take no frames themselves. An interface in a VRF does. */
static bool takes_frames_of_ports(const struct netlink *l)
{
    return l->kind == LINK_BRIDGE || l->kind == LINK_BOND || strcmp(l->kind_text, "team") == 0;
}

static const struct netlink *above(const struct netstate *s, const struct netlink *l)
{
    const char *master = netlink_name(l, NA_MASTER);
    const struct netlink *m = master[0] ? netstate_link(s, master) : NULL;
    return m && takes_frames_of_ports(m) ? m : NULL;
}

const struct netlink *management_link(const struct netstate *s, const char *named)
{
    const struct netlink *l = netstate_link(s, named), *m;
    for (int i = 0; l && i < MANAGEMENT_DEPTH_MAX && (m = above(s, l)); i++)
        l = m;
    return l;
}

/* Guests are ports too; what leads out of the host is hardware, or stands on it. */
static bool leads_out(const struct netlink *l)
{
    bool is_hardware = l->kind == LINK_OTHER && l->kind_text[0] == '\0';
    return is_hardware || l->kind == LINK_VLAN || takes_frames_of_ports(l);
}

static bool stands_on(
    const struct netstate *s, const struct netlink *l, const char *ifname, int depth)
{
    if (strcmp(l->name, ifname) == 0)
        return true;
    if (depth == 0)
        return false;
    const char *parent = l->kind == LINK_VLAN ? netlink_name(l, NA_PARENT) : "";
    const struct netlink *below = parent[0] ? netstate_link(s, parent) : NULL;
    if (below)
        return stands_on(s, below, ifname, depth - 1);
    for (size_t i = 0; takes_frames_of_ports(l) && i < s->links.n; i++) {
        const struct netlink *port = &s->links.v[i];
        if (leads_out(port) && strcmp(netlink_name(port, NA_MASTER), l->name) == 0 &&
            stands_on(s, port, ifname, depth - 1))
            return true;
    }
    return false;
}

bool management_uses(const struct netstate *s, const char *named, const char *ifname)
{
    const struct netlink *l = management_link(s, named), *way = netstate_link(s, named);
    for (int i = 0; way && i < MANAGEMENT_DEPTH_MAX; i++, way = above(s, way))
        if (strcmp(way->name, ifname) == 0)
            return true;
    return l && stands_on(s, l, ifname, MANAGEMENT_DEPTH_MAX);
}

const char *management_name(const struct netstate *s, const char *found)
{
    const struct netlink *l = netstate_link(s, found);
    for (size_t i = 0; l && l->ours && l->kind == LINK_BRIDGE && i < s->links.n; i++) {
        const struct netlink *port = &s->links.v[i];
        if (leads_out(port) && strcmp(netlink_name(port, NA_MASTER), l->name) == 0)
            return port->name;
    }
    return found;
}
