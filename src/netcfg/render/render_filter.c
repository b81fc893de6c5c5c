/* render_filter.c: the packet filter that follows from the rendered links
 * (docs/tasks/isolation.md).
 *
 * A tunnel exchanges packets only with the endpoints of its overlay, over its underlay and the
 * other interfaces of a routed mesh.
 * The host is isolated from each switch on which it has no address and no route. An address
 * from the subnet of an overlay or a switch opens the switch for that address only. */
#include <linux/rtnetlink.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router.h"
#include "intent/kinds/static_entries.h"
#include "netcfg/host/advertised.h"
#include "netcfg/host/mesh_links.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/kinds/guest_limits.h"
#include "netcfg/kinds/port_drop_log.h"
#include "netcfg/kinds/port_firewall.h"
#include "netcfg/nftables/part.h"
#include "netcfg/render/render_parts.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/tunnels.h"

static struct netfilter entry_of(const struct netif *l, enum filter_role role)
{
    struct netfilter f = {.owner = l->owner, .role = role};
    memcpy(f.link, l->name, sizeof(f.link));
    return f;
}

/* --- tunnels ---------------------------------------------------------------------------------- */

/* An overlay that was edited while a node was removed may still list that node. */
static bool is_peer(const struct renderer *r, const struct end *e)
{
    return e->node == NULL ||
           (strcmp(e->node, r->host->node) != 0 && intent_node(r->in, e->node) != NULL);
}

/* An external VTEP with a UDP port of its own is sent to on that port. */
static void filter_remote_port(struct renderer *r, struct netfilter f, uint16_t port)
{
    f.port = port;
    VEC_PUSH(&r->out->filters, f);
    f.role = FILTER_VNI;
    f.peer = (struct ip){.family = f.peer.family};
    memset(f.underlay, 0, sizeof(f.underlay));
    VEC_PUSH(&r->out->filters, f);
}

/* A router's transit device has the endpoints of its overlays, and is always filtered. */
static const struct object *overlay_to_filter(const struct renderer *r, const struct netif *l)
{
    const struct object *o = intent_get(r->in, &l->owner);
    if (o != NULL && o->kind == KIND_ROUTER)
        return router_each_overlay(r->in, o, &(size_t){0});
    return o != NULL && object_bool(o, "filter", r->host->node) ? o : NULL;
}

/* The last endpoint that was looked up: thousands of overlays may share it. */
struct mesh_check {
    char under[IFNAME_BYTES];
    struct ip local;
    bool is_mesh;
};

static const struct netstate *all_links(const struct renderer *r)
{
    return r->host->scope != NULL ? r->host->scope->actual : r->host->actual;
}

/* The entries of a mesh follow the addresses and routes in the kernel, kar's own included. */
static bool is_in_mesh(
    struct renderer *r, const char *under, const struct ip *local, struct mesh_check *last)
{
    if (strcmp(last->under, under) == 0 && ip_cmp(&last->local, local) == 0)
        return last->is_mesh;
    *last = (struct mesh_check){
        .local = *local, .is_mesh = mesh_has_other_link(all_links(r), under, local)};
    ifname_copy(last->under, under);
    r->notes->live |= last->is_mesh || mesh_has_other_link(r->out, under, local);
    return last->is_mesh;
}

static void filter_mesh_links(struct renderer *r, const struct netfilter *f, const struct ip *local)
{
    const struct netif *l;
    for (size_t i = 0; (l = mesh_each_link(all_links(r), f->underlay, local, &i)) != NULL;) {
        struct netfilter other = *f;
        memcpy(other.underlay, l->name, sizeof(other.underlay));
        if (mesh_link_leads_to(all_links(r), l->name, &f->peer))
            VEC_PUSH(&r->out->filters, other);
    }
}

static void filter_tunnel(struct renderer *r, const struct netif *wanted, struct mesh_check *last)
{
    const struct object *o = overlay_to_filter(r, wanted);
    /* The device of an object that is left out has no wanted attributes, and keeps its own. */
    const struct netif *l = wanted->set != 0 ? wanted : render_live(r, wanted->name);
    enum netattr of_family = wanted->kind == LINK_VXLAN ? NA_VX_LOCAL : NA_VX_REMOTE;
    if (o == NULL || l == NULL || !netif_has(l, of_family))
        return;
    struct netfilter f = entry_of(wanted, FILTER_VNI);
    if (netif_is_mesh_device(wanted)) /* its devices come and go, its switch stays */
        ifname_copy(f.link, o->name);
    f.port = l->kind == LINK_GRETAP ? FILTER_PORT_GRETAP : (uint16_t)netif_uint(l, NA_VX_PORT);
    f.vni = (uint32_t)netif_uint(l, NA_VX_ID);
    f.peer.family = l->attr[of_family].ip.family;
    VEC_PUSH(&r->out->filters, f);
    f.role = FILTER_ENDPOINT;
    memcpy(f.underlay, netif_name(l, NA_PARENT), sizeof(f.underlay));
    if (l->kind == LINK_VXLAN && netif_has(l, NA_VX_REMOTE)) {
        f.peer = l->attr[NA_VX_REMOTE].ip; /* its multicast group */
        VEC_PUSH(&r->out->filters, f);
    }
    struct ends ends;
    ends_of(r->in, o, &ends);
    ends_add_static(o, &ends);
    const struct end *own = ends_on_node(&ends, r->host->node);
    struct ip local = l->attr[NA_VX_LOCAL].ip;
    if (!netif_has(l, NA_VX_LOCAL) && own != NULL) /* Geneve */
        local = own->address;
    bool in_mesh = f.underlay[0] && overlay_may_use_mesh(o) &&
                   is_in_mesh(r, f.underlay, &local, last);
    for (size_t i = 0; i < ends.n; i++) {
        struct ip address = ends_tunnel_address(r->in, o, &ends.v[i]);
        if (address.family != f.peer.family || !is_peer(r, &ends.v[i]))
            continue;
        f.peer = address;
        VEC_PUSH(&r->out->filters, f);
        if (in_mesh)
            filter_mesh_links(r, &f, &local);
        if (ends.v[i].port != 0)
            filter_remote_port(r, f, ends.v[i].port);
    }
    ends_done(&ends);
}

/* --- switches --------------------------------------------------------------------------------- */

bool render_address_is_given(const struct kernel_features *f, const struct netaddr *a)
{
    if (a->prefix.ip.family == 6 && ip_is_link_local(&a->prefix.ip))
        return f->has[KF_ADDR_PROTO] && a->proto != ADDR_PROTO_LINK_LOCAL && !netaddr_is_ours(a);
    return !netaddr_is_ours(a);
}

/* Router advertisements may come from a guest. Their addresses and routes count only on a bridge
 * that another program set up, which may be configured by them alone. */
static bool trusts_advertisements(const struct renderer *r, const char *link)
{
    const struct netif *l = netstate_link(r->out, link);
    return l != NULL && netif_is_adopted(l);
}

static void add_route_links(struct map *links, const struct netroute *route)
{
    const char *link;
    for (size_t i = 0; (link = row_link(ROW_ROUTE, route, i)) != NULL; i++)
        map_set_str(links, link, links);
}

static bool is_of_subnet(const struct renderer *r, const struct netaddr *a)
{
    const struct object *o = intent_get(r->in, &a->owner);
    return o != NULL && (K_TUNNELS & 1U << o->kind || switch_has_subnet(o));
}

/* The links on which the host has, or is to have, an address or a route. The link by which the node
 * is managed always counts: isolating that would lock the operator out. */
static void find_host_links(const struct renderer *r, struct map *ret, struct map *ret_confined)
{
    const struct netstate *actual = r->host->actual;
    for (size_t i = 0; i < r->out->addrs.n; i++)
        map_set_str(is_of_subnet(r, &r->out->addrs.v[i]) ? ret_confined : ret,
            r->out->addrs.v[i].link, ret);
    for (size_t i = 0; i < r->out->routes.n; i++)
        add_route_links(ret, &r->out->routes.v[i]);
    for (size_t i = 0; i < actual->addrs.n; i++) {
        const struct netaddr *a = &actual->addrs.v[i];
        if (render_address_is_given(r->host->features, a) &&
            (a->proto != ADDR_PROTO_ADVERTISED || trusts_advertisements(r, a->link)))
            map_set_str(ret, a->link, ret);
    }
    for (size_t i = 0; i < actual->routes.n; i++) {
        const struct netroute *route = &actual->routes.v[i];
        if (netroute_is_hosts(route) &&
            (!netroute_is_advertised(route) || trusts_advertisements(r, route->link)))
            add_route_links(ret, route);
    }
    const struct object *node = intent_node(r->in, r->host->node);
    const char *management = node != NULL ? object_text(node, "management", NULL) : NULL;
    if (management != NULL)
        map_set_str(ret, render_ip_link(r, render_ifname(r, management)), ret);
}

/* A preserved switch stays in its VRF as long as that is wanted. */
static bool is_routed(const struct renderer *r, const struct netif *wanted)
{
    const struct netif *l = wanted->set != 0 ? wanted
                                             : netstate_link(r->host->actual, wanted->name);
    const struct netif *vrf = l != NULL ? netstate_link(r->out, netif_name(l, NA_MASTER)) : NULL;
    return vrf != NULL && vrf->kind == LINK_VRF;
}

static void filter_switch(struct renderer *r, const struct netif *l, const struct map *host_links,
    const struct map *confined)
{
    const struct object *o = intent_get(r->in, &l->owner);
    struct netfilter f = entry_of(l, FILTER_ISOLATE);
    if (is_routed(r, l))
        return; /* kinds/router_filter.c */
    if (map_get_str(confined, l->name) != NULL)
        memcpy(f.underlay, l->name, sizeof(f.underlay));
    if (o != NULL && map_get_str(host_links, l->name) == NULL &&
        !object_is(o, "dhcp", r->host->node))
        VEC_PUSH(&r->out->filters, f);
}

/* A fast switch takes the frames of its end of the veth to an overlay only once it is attached. */
static bool is_end_of_vale(const struct renderer *r, const struct netif *l)
{
    const struct object *o = l->kind == LINK_VETH ? intent_get(r->in, &l->owner) : NULL;
    return o != NULL && o->kind == KIND_VALE && l->role[0] == '\0';
}

/* --- all -------------------------------------------------------------------------------------- */

/* Links that were created for another cluster are left alone, and so is their protection. */
static void keep_foreign_entries(struct renderer *r, const struct map *host_links)
{
    const struct netstate *actual = r->host->actual;
    for (size_t i = 0; i < actual->filters.n; i++) {
        const struct netfilter *f = &actual->filters.v[i];
        const struct netif *l = netstate_link(actual, f->link);
        if (l == NULL || l->ours || !netmark_alias(l->alias))
            continue;
        r->notes->live = true;
        if (f->role != FILTER_ISOLATE || map_get_str(host_links, f->link) == NULL)
            VEC_PUSH(&r->out->filters, *f);
    }
}

static void keep_foreign_elements(struct renderer *r)
{
    const struct netstate *actual = r->host->actual;
    for (size_t i = 0; i < actual->elements.n; i++) {
        const struct netif *l = netstate_link(actual, actual->elements.v[i].link);
        if (l == NULL || l->ours || !netmark_alias(l->alias) || netstate_link(r->out, l->name))
            continue;
        r->notes->live = true;
        VEC_PUSH(&r->out->elements, actual->elements.v[i]);
    }
}

void render_filter(struct renderer *r)
{
    struct map host_links = MAP_INIT, confined = MAP_INIT, meshes = MAP_INIT;
    struct mesh_check last = {0};
    render_drop_logs(r);
    if (!r->host->features->has[KF_NFTABLES])
        return;
    find_host_links(r, &host_links, &confined);
    render_boot_host_links(r, &host_links);
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        bool done = netif_is_mesh_device(l) && map_set(&meshes, l->owner.b, ID_BYTES, r) != NULL;
        if (netif_is_tunnel(l) && !l->borrowed && !done)
            filter_tunnel(r, l, &last);
        if (l->kind == LINK_BRIDGE && !l->borrowed)
            filter_switch(r, l, &host_links, &confined);
        if (is_end_of_vale(r, l))
            VEC_PUSH(&r->out->filters, entry_of(l, FILTER_ISOLATE));
    }
    keep_foreign_entries(r, &host_links);
    render_firewalls(r);
    render_guest_limits(r);
    keep_foreign_elements(r);
    render_foreign_nat(r);
    map_done(&host_links);
    map_done(&confined);
    map_done(&meshes);
    if (r->out->filters.n + r->out->elements.n > 0)
        VEC_PUSH(&r->out->rulesets,
            ((struct netruleset){.intact = true, .parts = nft_parts_of(r->out)}));
}
