/* guest_steering.c: see guest_steering.h. */
#include "netcfg/kinds/guest_steering.h"

#include "intent/kinds/guest_network.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/part_steering.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"

static void add_dhcp(struct renderer *r, const struct netif *l)
{
    element_add(r->out,
        &(struct element){PART_STEERING, STEERING_DHCP, l->name, &l->owner, {datum_name(l->name)}});
}

static void add_dns(
    struct renderer *r, const struct object *o, const struct netif *l, const char *seen_as)
{
    struct prefix server;
    for (uint8_t family = 4; family <= 6; family += 2)
        if (guest_server_address(o, family, &server))
            element_add(r->out,
                &(struct element){PART_STEERING, family == 4 ? STEERING_DNS4 : STEERING_DNS6,
                    l->name, &o->id, {datum_name(seen_as), datum_ip(&server.ip)}});
}

static bool serves_switch(const struct renderer *r, const struct object *o, const struct netif *l)
{
    return o != NULL && (switch_has_subnet(o) || switch_has_service_link(o)) &&
           l == netstate_server_link(r->out, o);
}

static bool can_steer(const struct renderer *r)
{
    return r->host->features->has[KF_NFTABLES] &&
           kernel_feature_require(r->host->features, KF_NFT_PAYLOAD);
}

void render_guest_steering(struct renderer *r)
{
    for (const struct netif *l = r->out->links.v; l < VEC_END(&r->out->links); l++) {
        bool may_serve = !l->borrowed && (l->kind == LINK_BRIDGE || netif_is_service_link(l));
        const struct object *o = may_serve ? intent_get(r->in, &l->owner) : NULL;
        if (l->kind == LINK_VRF && can_steer(r)) {
            add_dhcp(r, l);
        } else if (o != NULL && netstate_in_vrf(r->out, l->name) && can_steer(r)) {
            add_dhcp(r, l); /* a broadcast leaves without passing the VRF */
            add_dns(r, o, l, netif_name(l, NA_MASTER));
        } else if (serves_switch(r, o, l) && can_steer(r)) {
            add_dhcp(r, l);
            add_dns(r, o, l, l->name);
            if (l->kind == LINK_BRIDGE)
                add_dns(r, o, l, "lo"); /* the host may ask for its guests' names */
        }
    }
}

bool netstate_is_steered(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->elements, i, link)
    if (s->elements.v[i].part == PART_STEERING)
        return true;
    return false;
}
