/* render_mtu.c: the MTU of bridges, and whether IPv6 fits, after all links are rendered. */
#include <stdlib.h>

#include "base/mem.h"
#include "intent/kinds/router.h"
#include "netcfg/host/guest.h"
#include "netcfg/render/render_parts.h"
#include "netcfg/state/bridge_mtu.h"

/* --- bridges --------------------------------------------------------------- */

/* A router announces the MTU of its overlay's bridge to all guests, and must reach each of them. */
static bool follows_guests(const struct renderer *r, const struct netif *bridge)
{
    const struct object *o = intent_get(r->in, &bridge->owner);
    return o != NULL && overlay_is_routed(o);
}

static void lower_to(uint64_t *min, uint64_t mtu)
{
    if (mtu != 0 && (*min == 0 || mtu < *min))
        *min = mtu;
}

static void note_port(struct renderer *r, const struct netif *port, uint64_t *min)
{
    const char *master = netif_name(port, NA_MASTER);
    const struct netif *b = master[0] ? render_find(r, master) : NULL;
    if (b != NULL && b->kind == LINK_BRIDGE && (!link_leads_to_guest(port) || follows_guests(r, b)))
        lower_to(&min[b - r->out->links.v], render_mtu_of(r, port->name));
}

/* Without the field `mtu`, a bridge has the smallest MTU of its uplinks and tunnels, including
 * those that another program attached. */
static void render_bridge_mtus(struct renderer *r)
{
    uint64_t *min = mem_alloc((r->out->links.n + 1) * sizeof(*min));
    for (size_t i = 0; i < r->out->links.n; i++)
        note_port(r, &r->out->links.v[i], min);
    for (size_t i = 0; i < r->host->actual->links.n; i++) {
        const struct netif *l = &r->host->actual->links.v[i];
        const struct netif *wanted = l->ours ? NULL : render_find(r, l->name);
        if (!l->ours && (wanted == NULL || !netif_has(wanted, NA_MASTER)))
            note_port(r, l, min);
    }
    for (size_t i = 0; i < r->out->links.n; i++) {
        struct netif *l = &r->out->links.v[i];
        if (l->kind != LINK_BRIDGE || l->borrowed || !netif_has(l, NA_UP) || netif_has(l, NA_MTU))
            continue;
        /* The uplink may be a veth, or not attached yet at boot. */
        const struct value *uplinks = map_get_str(&r->leads, l->name);
        for (size_t k = 0; uplinks != NULL && k < uplinks->n; k++)
            if (render_find(r, uplinks->v[k]->s) != NULL)
                lower_to(&min[i], render_mtu_of(r, uplinks->v[k]->s));
        netif_set_uint(l, NA_MTU, min[i] != 0 ? min[i] : BRIDGE_MTU_DEFAULT);
    }
    free(min);
}

/* --- IPv6 ------------------------------------------------------------------ */

/* An adopted bridge without the field `mtu` may keep a smaller MTU than its ports have. */
static uint64_t effective_mtu(struct renderer *r, const char *link)
{
    const struct netif *l = render_find(r, link);
    /* Neither has a limit, and a look at the kernel would make every later dump cost a render. */
    if (link[0] == '\0' || (l != NULL && l->kind == LINK_VRF && !l->borrowed))
        return 0;
    uint64_t mtu = render_mtu_of(r, link);
    if (l == NULL || l->kind != LINK_BRIDGE || !netif_is_adopted(l))
        return mtu;
    const struct netif *live = netstate_link(r->host->actual, link);
    const struct object *o = intent_get(r->in, &l->owner);
    if (live == NULL || netif_uint(live, NA_MTU) >= IPV6_MTU_MIN || o == NULL ||
        object_uint(o, "mtu", r->host->node) != 0)
        return mtu;
    r->notes->live = true;
    return netif_uint(live, NA_MTU);
}

static bool too_small(struct renderer *r, const char *link, const struct ip *ip)
{
    uint64_t mtu = ip->family == 6 ? effective_mtu(r, link) : 0;
    return mtu != 0 && mtu < IPV6_MTU_MIN;
}

static void say_too_small(struct renderer *r, const struct netaddr *a)
{
    char text[PREFIX_TEXT];
    const struct object *o = intent_get(r->in, &a->owner);
    if (o != NULL)
        render_note(r, o, RENDER_BLOCKED, ERR_FIELD_RANGE,
            what("%s has no address %s on %s", TITLE_OF(o), prefix_format(&a->prefix, text),
                r->host->node),
            why("the interface has MTU %u, and IPv6 requires %d",
                (unsigned)effective_mtu(r, a->link), IPV6_MTU_MIN),
            fix("raise the MTU of %s and of the interfaces below it, or remove the address",
                a->link));
}

/* Removes the next hops on links without IPv6. Returns whether the route has any left. */
static bool keep_usable_hops(struct renderer *r, struct netroute *route)
{
    const struct object *o = route->dst.ip.family == 6 ? intent_get(r->in, &route->owner) : NULL;
    if (o == NULL || value_get(o->spec, "via") == NULL) /* not configured as next hops */
        return !too_small(r, route->link, &route->dst.ip);
    const struct netroute whole = *route;
    for (size_t i = 0; i <= whole.more_n; i++) {
        const struct nethop h = netroute_hop(&whole, i);
        if (!too_small(r, h.link, &whole.dst.ip))
            continue;
        render_note(r, o, RENDER_WAITING, ERR_NIC_INACTIVE,
            what("%s cannot use %s on %s", TITLE_OF(o), h.link, r->host->node),
            why("the interface has MTU %u, and IPv6 requires %d",
                (unsigned)effective_mtu(r, h.link), IPV6_MTU_MIN),
            fix("raise the MTU of %s and of the interfaces below it", h.link));
        if (!netroute_leave(route, h.link))
            return false;
    }
    return true;
}

/* The MTU of a switch is known only after all of its ports are rendered. */
static void render_ipv6(struct renderer *r)
{
    size_t addrs = 0, routes = 0;
    for (size_t i = 0; i < r->out->addrs.n; i++) {
        const struct netaddr *a = &r->out->addrs.v[i];
        if (too_small(r, a->link, &a->prefix.ip))
            say_too_small(r, a);
        else
            r->out->addrs.v[addrs++] = *a;
    }
    for (size_t i = 0; i < r->out->routes.n; i++) {
        struct netroute *route = &r->out->routes.v[i];
        if (keep_usable_hops(r, route))
            r->out->routes.v[routes++] = *route;
    }
    r->out->addrs.n = addrs;
    r->out->routes.n = routes;
}

void render_mtus(struct renderer *r)
{
    render_bridge_mtus(r);
    render_ipv6(r);
}
