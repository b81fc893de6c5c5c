/* port_firewall.c: see port_firewall.h.
 *
 * The firewalls of an overlay or a switch belong to its bridge, so they also apply to an interface
 * that a hypervisor attaches without a port object. */
#include "netcfg/kinds/port_firewall.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router.h"
#include "intent/kinds/vale.h"
#include "netcfg/kinds/conntrack_zones.h"
#include "netcfg/kinds/firewall_lists.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/port_existing.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/part_firewall.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/tunnels.h"
#include "schema/action.h"

/* The kernel ends an arrival only if kard is not running. */
enum { ARRIVAL_TIMEOUT_S = FW_ARRIVAL_S + 60 };

struct firewalls {
    struct renderer *r;
    struct firewall_lists lists;
    struct zone_vlans vlans;
    struct map links;   /* the names that have their elements */
    struct map tracked; /* the same for bridges */
    struct map objects; /* the IDs of the ports and overlays whose firewalls are on a link */
};

static bool lists_firewalls(const struct object *o)
{
    return o != NULL && value_get(o->spec, "firewall") != NULL;
}

bool render_can_firewall(struct renderer *r, const struct object *o)
{
    return !lists_firewalls(o) || render_needs(r, o, KF_NFT_CONNTRACK);
}

void firewall_needs(struct here *h)
{
    if (lists_firewalls(h->o))
        here_need(h, KF_NFT_CONNTRACK, "/spec/firewall");
}

/* --- one interface ---------------------------------------------------------------------------- */

static void add_name(struct renderer *r, unsigned set, const struct object *o, const char *link)
{
    element_add(r->out, &(struct element){PART_FIREWALL, set, link, &o->id, {datum_name(link)}});
}

static void add_list(
    struct firewalls *f, const struct object *o, const char *link, uint32_t slot, uint32_t head)
{
    element_add(f->r->out, &(struct element){PART_FIREWALL, FW_LISTS, link, &o->id,
                               {datum_number(slot), datum_name(link)}, {datum_number(head)}});
}

/* The first and the last firewall of a bridge have a tenant scope. */
static void track(struct firewalls *f, const char *bridge)
{
    if (render_has_networks(f->r) && map_set_str(&f->tracked, IFNAME_OF(bridge), f) == NULL)
        render_tracked_bridge(f->r, bridge);
}

/* Each interface has a list, even if its firewalls do not exist: firewalls_fit_scope counts on it.
 * false: the name has its firewalls already. */
static bool apply(struct firewalls *f, const struct object *o, const char *link)
{
    struct renderer *r = f->r;
    if (!kernel_feature_require(r->host->features, KF_NFT_CONNTRACK) ||
        map_set_str(&f->links, link, f) != NULL)
        return false;
    const struct port_firewalls l = firewalls_listed_by(r->in, o);
    const struct firewall_network network = firewall_network_of(r->in, o);
    uint16_t vlan = o->kind == KIND_PORT ? (uint16_t)object_uint(o, "vlan", NULL) : 0;
    if (l.is_missing)
        render_note(r, o, RENDER_BLOCKED, ERR_REF_UNKNOWN,
            what("a firewall of %s does not exist", TITLE_OF(o)),
            why("only what its other firewalls allow can pass, in both directions"),
            offer(fix("create the firewall, or remove it from the list"), action_show(o)));
    map_set(&f->objects, o->id.b, ID_BYTES, f);
    track(f, o->kind == KIND_PORT ? object_text(o, "switch", NULL) : link);
    add_name(r, FW_IN_LINKS, o, link);
    if (o->kind != KIND_PORT)
        add_name(r, o->kind == KIND_SWITCH ? FW_SWITCHES : FW_BRIDGES, o, link);
    add_name(r, FW_IN_DROPS, o, link);
    if (l.filters_out) {
        add_name(r, FW_OUT_LINKS, o, link);
        add_name(r, FW_OUT_DROPS, o, link);
    }
    for (uint32_t i = 0; i < l.n || i == 0; i++) {
        add_list(f, o, link, FW_SLOT_IN + i,
            firewall_list(&f->lists, l.v[i], FIREWALL_IN, &network, vlan));
        if (l.v[i] != NULL && value_get(l.v[i]->spec, "out") != NULL)
            add_list(f, o, link, FW_SLOT_OUT + i,
                firewall_list(&f->lists, l.v[i], FIREWALL_OUT, &network, vlan));
    }
    return true;
}

/* --- ports ------------------------------------------------------------------------------------ */

/* A port that is left out because its name is taken must not filter the interface that has it. */
static bool has_its_name(const struct renderer *r, const struct object *port)
{
    const char *link = render_port_ifname(r, port);
    const struct netif *wanted = netstate_link(r->out, link);
    const struct netif *is = netstate_link(r->host->actual, link);
    if (wanted != NULL && !wanted->borrowed)
        return ID_EQ(&wanted->owner, &port->id);
    if (link[0] == '\0' || render_uplink(r, link) != NULL)
        return false;
    return is == NULL || netif_is_stand_in(is) || (!is->ours && vale_port_is(port, "existing"));
}

static bool is_filtered(const struct renderer *r, const struct object *port)
{
    return value_get(port->spec, "switch") != NULL && port_firewalls_of(r->in, port).filters_in &&
           has_its_name(r, port) && kernel_feature_require(r->host->features, KF_NFT_CONNTRACK);
}

static uint32_t arrived_until(const struct renderer *r, const struct object *port)
{
    const struct render_host *h = r->host;
    if (!render_is_replay(r))
        return h->arrived_until != NULL ? h->arrived_until(h->arrived_ctx, port) : 0;
    const struct netstate *s = h->scope->desired;
    const char *link = IFNAME_OF(render_port_ifname(r, port));
    ROWS_OF_LINK(s->elements, i, link)
    if (s->elements.v[i].part == PART_FIREWALL && s->elements.v[i].set == FW_ARRIVED)
        return element_data(&s->elements.v[i], 0).number;
    return 0;
}

static void render_arrival(struct renderer *r, const struct object *port)
{
    const char *link = render_port_ifname(r, port);
    uint32_t until = arrived_until(r, port);
    if (until != 0 && is_filtered(r, port))
        element_add(
            r->out, &(struct element){PART_FIREWALL, FW_ARRIVED, link, &port->id,
                        {datum_name(link)}, {datum_number(until)}, .timeout_s = ARRIVAL_TIMEOUT_S});
}

static void render_port(struct firewalls *f, const struct object *port)
{
    const char *bridge = object_text(port, "switch", NULL);
    struct zone_vlan vlan = {.vid = (uint16_t)object_uint(port, "vlan", NULL)};
    if (bridge == NULL)
        return;
    render_arrival(f->r, port);
    if (!lists_firewalls(port) || !has_its_name(f->r, port) ||
        !apply(f, port, IFNAME_OF(render_port_ifname(f->r, port))) || vlan.vid == 0)
        return;
    ifname_copy(vlan.bridge, bridge);
    VEC_PUSH(&f->vlans, vlan);
}

static void add_owner(
    const struct object *port, const char *link, uint16_t zone, struct ip ip, struct netstate *to)
{
    firewall_add_shared(
        to, (struct element){PART_FIREWALL, ip.family == 4 ? FW_ADDRESSES4 : FW_ADDRESSES6,
                .key = {datum_number(zone), datum_ip(&ip)}});
    element_add(to, &(struct element){PART_FIREWALL, ip.family == 4 ? FW_OWNERS4 : FW_OWNERS6, link,
                        &port->id, {datum_name(link), datum_ip(&ip)}});
}

static void add_owned(const struct renderer *r, const struct object *port, struct netstate *to)
{
    const struct netstate *zones = render_has_networks(r) ? r->out : r->host->scope->desired;
    const struct ip link_local = router_link_local();
    struct ip ips[FIREWALL_MEMBER_IPS_MAX];
    struct mac mac;
    uint16_t zone = conntrack_zone_of(
        zones, object_text(port, "switch", NULL), (uint16_t)object_uint(port, "vlan", NULL));
    for (size_t i = 0, n = firewall_member_ips(r->in, port, ips); i < n; i++)
        add_owner(port, render_port_ifname(r, port), zone, ips[i], to);
    if (port_guest_mac(port, &mac))
        add_owner(port, render_port_ifname(r, port), zone, ip_eui64(&link_local, &mac), to);
}

/* Not so while the overlay that lists them has no switch yet. */
static bool has_applied_firewalls(const struct firewalls *f, const struct object *port)
{
    const struct object *listing[] = {
        port, firewall_overlay_of(f->r->in, port), port_switch(f->r->in, port)};
    for (size_t i = 0; i < ARRAY_LEN(listing); i++)
        if (listing[i] != NULL && map_get(&f->objects, listing[i]->id.b, ID_BYTES) != NULL)
            return true;
    return false;
}

/* After the zones. */
static void render_owners(const struct firewalls *f)
{
    struct renderer *r = f->r;
    struct netstate owned = {0};
    const struct object *port;
    netstate_sort(r->out);
    for (size_t i = 0; (port = intent_each_on(r->in, r->host->node, KIND_PORT, &i)) != NULL;)
        if (object_text(port, "switch", NULL) != NULL && is_filtered(r, port) &&
            has_applied_firewalls(f, port))
            add_owned(r, port, &owned);
    for (size_t i = 0; i < owned.elements.n; i++)
        VEC_PUSH(&r->out->elements, owned.elements.v[i]);
    netstate_done(&owned);
}

/* --- overlays, and links that are about to be renamed ----------------------------------------- */

/* The switch of which the overlay is the uplink; NULL: it has its own. */
static const struct netif *switch_above(
    const struct renderer *r, const struct netstate *s, const struct object *overlay)
{
    char device[IFNAME_BYTES];
    const struct uplink *u = render_uplink(r, ifname_of_overlay(&overlay->id, device));
    return u != NULL ? netstate_link_of(s, &u->by->id, u->by->name) : NULL;
}

static void add_unfiltered(struct renderer *r, const struct object *o, const char *port)
{
    add_name(r, FW_TUNNELS, o, port);
}

/* Returns whether it has added something. */
static bool render_link_of(struct firewalls *f, const struct netstate *s, const struct netif *l)
{
    const struct object *o = l->ours ? intent_get(f->r->in, &l->owner) : NULL;
    if (!lists_firewalls(o) || !intent_on_node(f->r->in, o, f->r->host->node))
        return false;
    if (o->kind == KIND_PORT)
        return l->role[0] == '\0' && value_get(o->spec, "switch") != NULL && apply(f, o, l->name);
    if (l->kind == LINK_BRIDGE && o->kind == KIND_SWITCH && apply(f, o, l->name)) {
        render_each_outside_port(f->r, o, l->name, add_unfiltered);
        return true;
    }
    if (l->kind == LINK_BRIDGE)
        return apply(f, o, l->name);
    if (!netif_is_tunnel(l) || !kernel_feature_require(f->r->host->features, KF_NFT_CONNTRACK))
        return false;
    const struct netif *above = switch_above(f->r, s, o);
    bool is_new = map_set_str(&f->links, l->name, f) == NULL;
    if (is_new)
        add_name(f->r, FW_TUNNELS, o, l->name);
    return (above != NULL && apply(f, o, above->name)) || is_new;
}

static void add_gateway(struct renderer *r, const struct netif *bridge, struct ip ip)
{
    element_add(
        r->out, &(struct element){PART_FIREWALL, ip.family == 4 ? FW_GATEWAYS4 : FW_GATEWAYS6,
                    bridge->name, &bridge->owner, {datum_name(bridge->name), datum_ip(&ip)}});
}

static void render_gateway_access(struct renderer *r, const struct netif *l)
{
    const struct object *o = l->kind == LINK_BRIDGE ? intent_get(r->in, &l->owner) : NULL;
    struct prefix gateway;
    if (overlay_is_routed(o) || switch_has_subnet(o))
        add_name(r, FW_ROUTED, o, l->name);
    if (guest_server_address(o, 4, &gateway))
        add_gateway(r, l, gateway.ip);
    if (overlay_gateway(o, 6, &gateway)) {
        add_gateway(r, l, gateway.ip);
        add_gateway(r, l, router_link_local());
    }
}

/* --- all -------------------------------------------------------------------------------------- */

void render_firewalls(struct renderer *r)
{
    struct firewalls f = {r, .lists.r = r};
    const struct netstate *actual = r->host->actual;
    const struct object *port;
    for (size_t i = 0; (port = intent_each_on(r->in, r->host->node, KIND_PORT, &i)) != NULL;)
        render_port(&f, port);
    for (size_t i = 0; i < r->out->links.n; i++)
        render_link_of(&f, r->out, &r->out->links.v[i]);
    /* A link stays filtered under its old name until it has the new one. */
    for (size_t i = 0; i < actual->links.n; i++)
        r->notes->live |= render_link_of(&f, actual, &actual->links.v[i]);
    firewall_render_members(&f.lists);
    render_router_zones(r);
    uint32_t parts = r->host->scope != NULL ? netstate_parts(r->host->scope->desired) : 0;
    bool is_used = f.links.n > 0 || parts & 1U << PART_FIREWALL;
    /* In zone 0, a packet that an exit has masqueraded would clash with its own entry. */
    if (render_has_networks(r) &&
        (is_used || (r->host->tracking.frames && (parts | nft_parts_of(r->out)) & 1U << PART_EXIT)))
        render_switch_zones(r, &f.vlans);
    for (size_t i = 0; is_used && render_has_networks(r) && i < r->out->links.n; i++)
        render_gateway_access(r, &r->out->links.v[i]);
    if (f.links.n > 0)
        render_owners(&f);
    render_untracked(r);
    firewall_lists_done(&f.lists);
    map_done(&f.objects);
    map_done(&f.tracked);
    map_done(&f.links);
    free(f.vlans.v);
}

bool firewalls_are_rendered(const struct netstate *s)
{
    return netstate_parts(s) & 1U << PART_FIREWALL;
}
