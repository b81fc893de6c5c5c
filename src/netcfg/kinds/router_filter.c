/* router_filter.c: the elements of the routers' packet filter (nftables/part_router.c). */
#include "intent/ifname.h"
#include "intent/kinds/router.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/router.h"
#include "netcfg/nftables/part_peering.h"
#include "netcfg/nftables/part_router.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"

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
}
