/* render_bridge.c: what follows from the ports of bridges, after all links are rendered: the MTU,
 * with VLAN filtering which VLANs go where, and whether IPv6 fits. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/render/render_parts.h"

enum { MTU_ALONE = 1500, VLAN_NATIVE = 1, VLANS = 4095 };

/* Whether no object decides which bridge the link is in. */
static bool is_free(const struct renderer *r, const struct netif *l)
{
    const struct netif *w = l->ours ? NULL : render_find(r, l->name);
    return !l->ours && (w == NULL || !netif_has(w, NA_MASTER));
}

/* --- mtu ------------------------------------------------------------------- */

/* The smallest of the ports', declared or not, as the kernel has it by itself until somebody sets
 * it: said here so that it is so again after the field was removed. */
static void mtu_note(struct renderer *r, const char *bridge, uint64_t mtu, uint64_t *min)
{
    const struct netif *b = bridge[0] ? render_find(r, bridge) : NULL;
    if (b == NULL || b->kind != LINK_BRIDGE || mtu == 0)
        return;
    uint64_t *of = &min[b - r->out->links.v];
    *of = *of == 0 || mtu < *of ? mtu : *of;
}

static void render_mtus(struct renderer *r)
{
    uint64_t *min = mem_alloc((r->out->links.n + 1) * sizeof(*min));
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        if (netif_name(l, NA_MASTER)[0] != '\0' && l->kind != LINK_BRIDGE) /* that is in a VRF */
            mtu_note(r, l->attr[NA_MASTER].s, render_mtu_of(r, l->name), min);
    }
    for (size_t i = 0; i < r->host->actual->links.n; i++) {
        const struct netif *l = &r->host->actual->links.v[i];
        if (netif_name(l, NA_MASTER)[0] && is_free(r, l))
            mtu_note(r, l->attr[NA_MASTER].s, netif_uint(l, NA_MTU), min);
    }
    for (size_t i = 0; i < r->out->links.n; i++) {
        struct netif *l = &r->out->links.v[i];
        if (l->kind == LINK_BRIDGE && !l->borrowed && netif_has(l, NA_UP) && !netif_has(l, NA_MTU))
            netif_set_uint(l, NA_MTU, min[i] != 0 ? min[i] : MTU_ALONE);
    }
    free(min);
}

/* --- VLANs ----------------------------------------------------------------- */

struct vlans_used { /* of one bridge: what its uplink has to carry */
    bool used[VLANS];
};

static void add_vid(struct renderer *r, const struct netif *l, const object_id *owner, uint16_t vid,
    bool untagged, bool self)
{
    struct netvlan v = {
        .vid = vid, .pvid = untagged, .untagged = untagged, .self = self, .owner = *owner};
    memcpy(v.link, l->name, sizeof(v.link));
    VEC_PUSH(&r->out->vlans, v);
}

static void add_port_vlans(
    struct renderer *r, const struct object *o, const struct netif *l, struct vlans_used *of_bridge)
{
    uint16_t access = (uint16_t)object_uint(o, "vlan", r->host->node);
    const struct value *trunk = object_value(o, "trunk", r->host->node);
    struct uint_range range;
    bool tagged = false;
    for (size_t i = 0; schema_vlans_each(trunk, &i, &range);) {
        for (uint64_t vid = range.first; vid <= range.last && vid < VLANS; vid++) {
            tagged = true;
            of_bridge->used[vid] = true;
            if (vid != access)
                add_vid(r, l, &o->id, (uint16_t)vid, false, false);
        }
    }
    if (access == 0 && tagged)
        return; /* a trunk alone carries nothing untagged */
    access = access != 0 ? access : VLAN_NATIVE;
    of_bridge->used[access] = true;
    add_vid(r, l, &o->id, access, true, false);
}

/* A bridge with filtering whose VLANs are decided here. */
static const struct netif *filtering_bridge(const struct renderer *r, const struct netif *port)
{
    const char *name = netif_name(port, NA_MASTER);
    const struct netif *b = name[0] ? render_find(r, name) : NULL;
    return b != NULL && netif_uint(b, NA_BR_VLAN_FILTERING) != 0 ? b : NULL;
}

/* On a bridge that is not kar's only the VLANs of a port that asks for some are decided. */
static bool asks_foreign_vlans(
    const struct renderer *r, const struct object *o, const struct netif *port)
{
    const char *node = r->host->node, *name = netif_name(port, NA_MASTER);
    const struct netif *b = name[0] && render_find(r, name) == NULL
                                ? netstate_link(r->host->actual, name)
                                : NULL;
    return b != NULL && netif_uint(b, NA_BR_VLAN_FILTERING) != 0 &&
           (object_value(o, "vlan", node) != NULL || object_value(o, "trunk", node) != NULL);
}

static struct vlans_used *used_of(struct map *by_bridge, const struct netif *bridge)
{
    struct vlans_used *u = map_get_str(by_bridge, bridge->name);
    if (u == NULL) {
        u = MEM_NEW(struct vlans_used);
        map_set_str(by_bridge, bridge->name, u);
    }
    return u;
}

/* What other programs gave their guests has to get out, too. */
static void add_guest_vlans(struct renderer *r, struct map *by_bridge)
{
    const struct netstate *s = r->host->actual;
    const struct netif *l = NULL, *b = NULL;
    for (size_t i = 0; i < s->vlans.n; i++) {
        const struct netvlan *v = &s->vlans.v[i];
        if (l == NULL || strcmp(l->name, v->link) != 0) { /* rows of one link stand together */
            l = netstate_link(s, v->link);
            b = l != NULL && is_free(r, l) ? filtering_bridge(r, l) : NULL;
        }
        if (b != NULL && v->vid < VLANS)
            used_of(by_bridge, b)->used[v->vid] = true;
    }
}

/* The host in a VLAN of the switch: the bridge itself is a member, and the uplink carries it. */
static void add_host_vlans(struct renderer *r, struct map *by_bridge)
{
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        const char *parent = l->kind == LINK_VLAN ? netif_name(l, NA_PARENT) : "";
        const struct netif *b = parent[0] ? render_find(r, parent) : NULL;
        uint64_t vid = netif_uint(l, NA_VLAN_ID);
        if (b == NULL || b->kind != LINK_BRIDGE || netif_uint(b, NA_BR_VLAN_FILTERING) == 0)
            continue;
        used_of(by_bridge, b)->used[vid % VLANS] = true;
        if (vid != VLAN_NATIVE)
            add_vid(r, b, &l->owner, (uint16_t)vid, false, true);
    }
}

/* The uplink of an adopted bridge keeps its untagged VLANs. */
static void keep_untagged(
    struct renderer *r, const struct netif *l, const object_id *owner, struct vlans_used *tagged)
{
    ROWS_OF_LINK(r->host->actual->vlans, i, l->name)
    {
        struct netvlan v = r->host->actual->vlans.v[i];
        if (!v.untagged && !v.pvid)
            continue;
        v.owner = *owner;
        VEC_PUSH(&r->out->vlans, v);
        tagged->used[v.vid % VLANS] = false;
    }
    r->notes->live = true;
}

/* `uplink_vlans`, or else the VLANs in use on the switch. */
static void add_uplink_vlans(struct renderer *r, const struct object *o, struct netif *l,
    const struct netif *bridge, struct vlans_used *tagged)
{
    const struct value *admitted = object_value(o, "uplink_vlans", r->host->node);
    const struct netif *is = netstate_link(r->host->actual, l->name);
    bool attached = is != NULL && strcmp(netif_name(is, NA_MASTER), bridge->name) == 0;
    struct uint_range range;
    if (admitted != NULL)
        *tagged = (struct vlans_used){{0}};
    for (size_t i = 0; schema_vlans_each(admitted, &i, &range);)
        for (uint64_t vid = range.first; vid <= range.last && vid < VLANS; vid++)
            tagged->used[vid] = true;
    l->exact_vlans = admitted != NULL;
    if (!netif_is_adopted(bridge) || (l->exact_vlans && !attached))
        add_vid(r, l, &o->id, VLAN_NATIVE, true, false);
    if (netif_is_adopted(bridge) && l->exact_vlans && attached)
        keep_untagged(r, l, &o->id, tagged);
    else
        tagged->used[VLAN_NATIVE] = false;
    for (unsigned vid = VLAN_NATIVE; vid < VLANS; vid++)
        if (tagged->used[vid])
            add_vid(r, l, &o->id, (uint16_t)vid, false, false);
}

static void render_vlans(struct renderer *r)
{
    struct map by_bridge = MAP_INIT;
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_PORT, &i)) != NULL;) {
        const struct netif *l = render_find(r, o->name);
        const struct netif *b = l != NULL ? filtering_bridge(r, l) : NULL;
        if (b != NULL && ID_EQ(&l->owner, &o->id))
            add_port_vlans(r, o, l, used_of(&by_bridge, b));
        else if (l != NULL && ID_EQ(&l->owner, &o->id) && asks_foreign_vlans(r, o, l))
            add_port_vlans(r, o, l, &(struct vlans_used){{0}});
    }
    add_guest_vlans(r, &by_bridge);
    add_host_vlans(r, &by_bridge);
    for (size_t i = 0; i < r->out->links.n; i++) {
        struct netif *l = &r->out->links.v[i];
        if (l->kind == LINK_BRIDGE && netif_uint(l, NA_BR_VLAN_FILTERING) != 0 &&
            !netif_is_adopted(l))
            add_vid(r, l, &l->owner, VLAN_NATIVE, true, true);
        const struct netif *b = filtering_bridge(r, l);
        const struct uplink *u = render_uplink(r, l->name);
        if (b != NULL && u != NULL && strcmp(u->link, b->name) == 0)
            add_uplink_vlans(r, u->by, l, b, used_of(&by_bridge, b));
    }
    map_done_with(&by_bridge, free);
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

void render_bridges(struct renderer *r)
{
    render_mtus(r);
    render_vlans(r);
    render_ipv6(r);
}
