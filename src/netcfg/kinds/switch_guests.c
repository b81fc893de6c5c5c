/* switch_guests.c: the addresses and links by which a switch serves its guests.
 *
 *     with a subnet:    guests ── bridge (the gateway) ── the host's routes
 *     without one:      guests ── bridge ── uplink
 *                                   └── gp-… ── gs-… (the DHCP server's address, without a route)
 *
 * Both have the same addresses on every node, so a guest that migrates notices nothing. */
#include "netcfg/kinds/switch_guests.h"

#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/guest_network.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/switch_subnet.h"
#include "netcfg/render/host_forwarding.h"
#include "netcfg/state/bridge_mtu.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"
#include "schema/action.h"
#include "schema/hop.h"

/* --- kernel features -------------------------------------------------------------------------- */

static bool has_firewall(const struct object *o)
{
    return value_get(o->spec, "firewall") != NULL;
}

static bool isolates(const struct object *o)
{
    return object_bool(o, "isolate", NULL);
}

static const struct {
    bool (*applies)(const struct object *o);
    enum kernel_feature feature;
    const char *field;
} needs[] = {
    {switch_has_guest_settings, KF_NFTABLES, ""}, {switch_has_guest_settings, KF_NFT_BRIDGE, ""},
    {switch_has_nat, KF_NFT_NAT, "/spec/nat"},
    {switch_has_service_link, KF_VETH, "/spec/dhcp_range"},
    {has_firewall, KF_NFT_CONNTRACK, "/spec/firewall"},
    {isolates, KF_NFT_CONNTRACK, "/spec/isolate"}, /* its module has the names of bridges */
};

bool render_can_serve_guests(struct renderer *r, const struct object *o)
{
    for (size_t i = 0; i < ARRAY_LEN(needs); i++)
        if (needs[i].applies(o) && !render_needs(r, o, needs[i].feature))
            return false;
    return true;
}

void switch_guests_needs(struct here *h)
{
    for (size_t i = 0; i < ARRAY_LEN(needs); i++)
        if (needs[i].applies(h->o))
            here_need(h, needs[i].feature, needs[i].field);
}

/* --- the host as the gateway ------------------------------------------------------------------ */

static void add_address(
    struct renderer *r, const struct object *o, const char *link, struct prefix p)
{
    struct netaddr a = {.owner = o->id, .prefix = p, .proto = NET_PROTO};
    ifname_copy(a.link, link);
    VEC_PUSH(&r->out->addrs, a);
}

static void render_gateway_addresses(struct renderer *r, const struct object *o, struct netif *l)
{
    struct err e;
    const struct mac mac = gateway_mac_of(&o->id);
    struct prefix gateway;
    netif_set_mac(l, &mac);
    if (switch_subnet_overlaps(r->host->actual, o, r->host->node, true, &e)) {
        r->notes->live = true;
        render_note(r, o, RENDER_BLOCKED, e.code, e.what, e.why, &e.fix);
        return;
    }
    if (overlay_gateway(o, 4, &gateway))
        add_address(r, o, l->name, gateway);
    if (r->host->features->has[KF_IPV6] && overlay_gateway(o, 6, &gateway)) {
        add_address(r, o, l->name, gateway);
        add_address(r, o, l->name, (struct prefix){router_link_local(), 64});
    }
}

/* The clients of a forward may be behind any interface. */
static void render_nat_forwarding(struct renderer *r, const struct object *o)
{
    bool is_wide = value_get(o->spec, "forwards") != NULL ||
                   object_value(o, "nat_interfaces", r->host->node) != NULL;
    for (uint8_t family = 4; family <= 6; family += 2)
        if (overlay_subnet(o, family, &(struct prefix){0}))
            render_forwarding_need(
                r, o, is_wide ? FORWARDING_ANYWHERE : FORWARDING_OUTSIDE, family);
}

/* --- the link of the DHCP server -------------------------------------------------------------- */

/* Once the address is local, the host no longer reaches another machine that has it. */
static bool address_is_free(struct renderer *r, const struct object *o, const struct ip *ip)
{
    const struct netstate *s = r->host->actual;
    const char *use = NULL;
    char text[IP_TEXT];
    for (const struct netaddr *a = s->addrs.v; a < VEC_END(&s->addrs); a++)
        if (ip_cmp(&a->prefix.ip, ip) == 0 && !netstate_faces_guests(s, a->link))
            use = "an address";
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        if (ip_cmp(&x->via, ip) == 0 && !netstate_in_vrf(s, x->link))
            use = "a gateway";
    r->notes->live |= use != NULL;
    return use == NULL ||
           render_note(r, o, RENDER_BLOCKED, ERR_ADDRESS_TAKEN,
               what("%s has no DHCP server on %s", TITLE_OF(o), r->host->node),
               why("the server takes the first address of dhcp_range, but %s is %s of the host",
                   ip_format(ip, text), use),
               offer(fix("begin the range with an unused address"), action_show(o)));
}

static bool name_is_free(struct renderer *r, const struct object *o, const char *name)
{
    return veth_awaits_tag_in(r->host->actual, name, &o->id) || render_name_is_free(r, o, name);
}

static struct netif *render_end(struct renderer *r, const struct object *o, const char *name,
    const char *role, const char *peer)
{
    uint64_t mtu = render_mtu_of_bridge(r, IFNAME_OF(o->name));
    struct netif *l = render_link(r, o, name, LINK_VETH, role);
    netif_set_name(l, NA_VETH_PEER, peer);
    netif_set_uint(l, NA_MTU, mtu != 0 ? mtu : BRIDGE_MTU_DEFAULT);
    if (r->host->features->has[KF_IPV6])
        netif_set_uint(l, NA_ADDRGENMODE, 1);
    return l;
}

/* No route leads to the guests through this link. The loose check passes their packets if the host
 * has any route to them, and overrides a strict one of the whole host. */
static unsigned reverse_path_filter(const struct renderer *r, const struct ip *guest)
{
    const struct netstate *states[] = {r->out, r->host->actual};
    for (size_t i = 0; i < ARRAY_LEN(states); i++)
        for (const struct netroute *x = states[i]->routes.v; x < VEC_END(&states[i]->routes); x++)
            if (x->table == TABLE_MAIN && prefix_contains(&x->dst, guest) &&
                (states[i] == r->out || netroute_is_hosts(x)))
                return 2;
    return 0;
}

static void render_service_link(struct renderer *r, const struct object *o)
{
    char link[IFNAME_BYTES], port[IFNAME_BYTES];
    const struct mac mac = gateway_mac_of(&o->id);
    struct mac port_mac = render_mac(r, &o->id, "peer");
    struct netvlan vlan = {.owner = o->id, .vid = guest_vlan(o), .pvid = true, .untagged = true};
    struct prefix server;
    ifname_of_service_link(&o->id, link);
    ifname_of_service_port(&o->id, port);
    if (!guest_server_address(o, 4, &server) || !address_is_free(r, o, &server.ip) ||
        !name_is_free(r, o, link) || !name_is_free(r, o, port))
        return;
    netif_set_mac(render_end(r, o, link, SERVICE_LINK_ROLE, port), &mac);
    struct netif *l = render_end(r, o, port, "peer", link);
    port_mac.b[0] = 0xfe; /* a bridge without an address of its own takes the lowest of its ports */
    netif_set_mac(l, &port_mac);
    netif_set_name(l, NA_MASTER, o->name);
    memcpy(vlan.link, port, sizeof(vlan.link));
    l->exact_vlans = vlan.vid != 0;
    if (vlan.vid != 0)
        VEC_PUSH(&r->out->vlans, vlan);
    add_address(r, o, link, (struct prefix){server.ip, 32});
    render_tunable(r, o, link, TUNABLE_ARP_IGNORE, 1);
    render_tunable(r, o, link, TUNABLE_RP_FILTER, reverse_path_filter(r, &server.ip));
}

/* In any role, such as that of an adopted bridge. */
static const struct netif *own_link(
    const struct netstate *s, const struct object *o, const char *name)
{
    const struct netif *l = netstate_link(s, name);
    return l != NULL && l->ours && ID_EQ(&l->owner, &o->id) ? l : NULL;
}

const struct netif *netstate_guest_bridge(const struct netstate *s, const struct object *o)
{
    return own_link(s, o, o->name);
}

const struct netif *netstate_server_link(const struct netstate *s, const struct object *o)
{
    char name[IFNAME_BYTES];
    return own_link(
        s, o, switch_has_service_link(o) ? ifname_of_service_link(&o->id, name) : o->name);
}

/* --- validation ------------------------------------------------------------------------------- */

static bool host_uses(const struct here *h, const struct ip *ip)
{
    struct static_address own;
    for (size_t i = 0; addresses_each(h->o, h->node, &i, &own);)
        if (ip_cmp(&own.prefix.ip, ip) == 0)
            return true;
    const struct netaddr *a = map_get_str(&h->addresses, ip_format(ip, (char[IP_TEXT]){0}));
    return a != NULL && !netstate_faces_guests(h->actual, a->link);
}

void switch_guests_validate(struct here *h)
{
    const struct value *names = object_value(h->o, "nat_interfaces", h->node);
    struct static_lease lease;
    struct err e;
    if (switch_subnet_overlaps(h->actual, h->o, h->node, true, &e))
        here_refuse(h, "/spec/subnet", e.code, e.what, e.why, &e.fix);
    for (size_t i = 0; static_leases_each(h->o, &i, &lease);)
        if (host_uses(h, &lease.address))
            here_refuse(h, what("/spec/static_leases/%zu", lease.index), ERR_ADDRESS_TAKEN,
                what("static lease %s is an address of %s",
                    ip_format(&lease.address, (char[IP_TEXT]){0}), h->node),
                why("the guest would cut the host off"), fix("give the lease another address"));
    for (size_t i = 0; names != NULL && i < names->n; i++)
        if (here_link(h, names->v[i]->s) == NULL)
            here_advise(h, "/spec/nat_interfaces", ERR_REF_UNKNOWN,
                what("%s has no outside interface %s", h->node, names->v[i]->s),
                why("guests can use it only once it exists"), fix("check its name"));
}

/* --- all -------------------------------------------------------------------------------------- */

void render_switch_networks(struct renderer *r)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_SWITCH, &i)) != NULL;) {
        struct netif *l = switch_has_guest_settings(o) ? render_find(r, o->name) : NULL;
        if (l == NULL || !ID_EQ(&l->owner, &o->id))
            continue;
        bool is_preserved = l->set == 0;
        if (!is_preserved && switch_has_subnet(o)) {
            render_gateway_addresses(r, o, l);
            /* Without NAT, too, its guests may use the forwards of other switches. */
            render_link_forwarding(r, o, IFNAME_OF(o->name),
                switch_has_nat(o) && overlay_subnet(o, 6, &(struct prefix){0}));
        }
        if (!is_preserved && switch_has_service_link(o))
            render_service_link(r, o);
        if (switch_has_nat(o))
            render_nat_forwarding(r, o);
    }
}
