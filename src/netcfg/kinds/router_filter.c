/* router_filter.c: the elements of the routers' packet filter (nftables/part_router.c). */
#include <linux/netfilter.h>
#include <string.h>

#include "intent/ifname.h"
#include "intent/kinds/router.h"
#include "netcfg/host/forwarding.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/router.h"
#include "netcfg/nftables/part_peering.h"
#include "netcfg/nftables/part_router.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"

static const object_id nobody;

static void add(struct renderer *r, enum router_set set, const char *link, const object_id *owner,
    struct datum first, struct datum second)
{
    element_add(r->out, &(struct element){PART_ROUTER, set, link, owner, .key = {first, second}});
}

static void filter_overlay(struct renderer *r, const struct object *o)
{
    const struct datum name = datum_name(o->name), none = {0};
    char tunnel[IFNAME_BYTES];
    struct prefix gateway;
    ifname_of_overlay(&o->id, tunnel);
    add(r, ROUTER_SWITCHES, o->name, &o->id, name, none);
    add(r, ROUTER_BRIDGED, o->name, &o->id, name, name);
    add(r, ROUTER_TUNNELS, tunnel, &o->id, datum_name(tunnel), none);
    if (overlay_gateway(o, 4, &gateway))
        add(r, ROUTER_GATEWAYS4, o->name, &o->id, name, datum_ip(&gateway.ip));
    if (overlay_gateway(o, 6, &gateway))
        add(r, ROUTER_GATEWAYS6, o->name, &o->id, name, datum_ip(&gateway.ip));
}

/* Containers, NAT networks and VPNs need forwarding, and may have found it on. */
static bool is_uplink(const struct renderer *r, const struct netif *l)
{
    const struct netstate *s = r->host->actual;
    const struct object *owner = l->ours ? intent_get(r->in, &l->owner) : NULL;
    if (l->ours)
        return owner != NULL && owner->kind != KIND_ROUTER && !overlay_is_routed(owner) &&
               !netstate_in_vrf(s, l->name);
    return !l->loopback && !netstate_is_nat_bridge(s, l) && strcmp(l->kind_text, "tun") != 0 &&
           strcmp(l->kind_text, "wireguard") != 0;
}

/* Forwarding that is on only for routers and NAT does not make the host a router between its
 * networks. */
static void filter_uplinks(struct renderer *r, unsigned family)
{
    const struct netstate *s = r->host->actual;
    if (!forwarding_is_borrowed(&(struct forwarding_view){r->out, s, r->host->loans}, family))
        return;
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netif *l = netstate_link(s, s->addrs.v[i].link);
        if (l == NULL || ip_is_link_local(&s->addrs.v[i].prefix.ip) || !is_uplink(r, l))
            continue;
        const struct datum name = datum_name(l->name);
        add(r, ROUTER_UPLINKS, ELEMENTS_OF_HOST, &nobody,
            datum_number(family == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6), name);
        if (l->kind == LINK_BRIDGE)
            add(r, ROUTER_BRIDGED, ELEMENTS_OF_HOST, &nobody, name, name);
    }
}

void render_router_filter(struct renderer *r)
{
    for (size_t i = 0; r->out->vrf_rules.n > 0 && i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        if (l->kind == LINK_VRF)
            add(r, ROUTER_VRFS, l->name, &l->owner, datum_name(l->name), (struct datum){0});
        else if (netif_is_peering(l))
            element_add(r->out, &(struct element){PART_PEERING, PEERING_ENDS, l->name, &l->owner,
                                    .key = {datum_name(l->name)}});
        else if (l->kind == LINK_BRIDGE && netstate_in_vrf(r->out, l->name))
            filter_overlay(r, intent_get(r->in, &l->owner));
        if (l->kind != LINK_VRF && l->kind != LINK_BRIDGE && netstate_in_vrf(r->out, l->name))
            add(r, ROUTER_LINKS, l->name, &l->owner, datum_name(l->name), (struct datum){0});
    }
    if (r->host->scope != NULL) /* the host's addresses are among the inputs (render_inputs) */
        return;
    filter_uplinks(r, 4);
    filter_uplinks(r, 6);
}
