/* mesh_links.c: see host/mesh_links.h. */
#include "netcfg/host/mesh_links.h"

#include <string.h>

#include "base/mem.h"
#include "intent/kinds/encapsulation.h"
#include "netcfg/rows/row.h"

bool overlay_may_use_mesh(const struct object *overlay)
{
    return overlay && !overlay_is_gretap(overlay) && !value_get(overlay->spec, "group");
}

/* In a container, a NIC is a veth. */
bool netif_may_be_in_mesh(const struct netif *l)
{
    if (!l || l->loopback || netif_name(l, NA_MASTER)[0])
        return false;
    return l->kind == LINK_BOND || l->kind == LINK_VLAN ||
           (!l->ours && (l->kind == LINK_VETH || (l->kind == LINK_OTHER && !l->kind_text[0])));
}

const struct netif *mesh_each_link(
    const struct netstate *s, const char *under, const struct ip *local, size_t *cursor)
{
    while (*cursor < s->addrs.n) {
        const struct netaddr *a = &s->addrs.v[(*cursor)++];
        if (ip_cmp(&a->prefix.ip, local) != 0 || ip_is_link_local(local) ||
            strcmp(a->link, under) == 0)
            continue;
        const struct netif *l = netstate_link(s, a->link);
        if (netif_may_be_in_mesh(l))
            return l;
    }
    return NULL;
}

bool mesh_has_other_link(const struct netstate *s, const char *under, const struct ip *local)
{
    return mesh_each_link(s, under, local, &(size_t){0}) != NULL;
}

static bool has_link(const struct netif *l)
{
    return netif_uint(l, NA_UP) && l->carrier;
}

const struct netif *mesh_working_link(
    const struct netstate *s, const struct netif *under, const struct ip *local)
{
    const struct netif *l;
    if (!under || has_link(under))
        return under;
    for (size_t i = 0; (l = mesh_each_link(s, under->name, local, &i));)
        if (has_link(l))
            return l;
    return under;
}

bool mesh_link_leads_to(const struct netstate *s, const char *link, const struct ip *peer)
{
    const char *hop;
    ROWS_OF_LINK(s->addrs, i, link)
    {
        struct prefix subnet = netaddr_subnet(&s->addrs.v[i]);
        if (prefix_contains(&subnet, peer))
            return true;
    }
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++) {
        if (r->dst.len == 0 || !prefix_contains(&r->dst, peer))
            continue;
        for (size_t i = 0; (hop = row_link(ROW_ROUTE, r, i)); i++)
            if (strcmp(hop, link) == 0)
                return true;
    }
    return false;
}
