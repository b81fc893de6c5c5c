/* switch_filter.c: the nftables elements for the guests of switches (nftables/part_nat.h,
 * nftables/part_switch.h). */
#include <netinet/in.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_exit.h"
#include "intent/kinds/router_forward.h"
#include "netcfg/host/guest.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/kinds/switch_guests.h"
#include "netcfg/nftables/part_nat.h"
#include "netcfg/nftables/part_switch.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/link_title.h"
#include "netcfg/state/veth.h"
#include "netcfg/state/vrf.h"

struct forwards { /* of all switches of the node */
    struct router_forward *v;
    size_t n, cap;
};

static void add_name(
    struct renderer *r, const struct object *o, enum switch_set set, const char *name)
{
    element_add(r->out, &(struct element){PART_SWITCH, set, name, &o->id, {datum_name(name)}});
}

static bool has_element(const struct netstate *s, const char *link, unsigned part, unsigned set)
{
    ROWS_OF_LINK(s->elements, i, link)
    if (s->elements.v[i].part == part && s->elements.v[i].set == set)
        return true;
    return false;
}

/* --- ports without a guest -------------------------------------------------------------------- */

static bool looks_like_guest(const struct netif *l)
{
    return l->kind == LINK_VETH || l->kind == LINK_TAP || strcmp(l->kind_text, "tun") == 0;
}

void render_each_outside_port(
    struct renderer *r, const struct object *o, const char *bridge, outside_port_fn *fn)
{
    const struct netstate *s = r->host->actual;
    const struct uplink *u;
    const void *key;
    size_t key_n;
    char name[IFNAME_BYTES];
    for (size_t i = 0; map_each(&r->uplinks, &i, &key, &key_n, (void **)&u);) {
        snprintf(name, sizeof(name), "%.*s", (int)key_n, (const char *)key);
        if (strcmp(u->link, bridge) == 0)
            fn(r, o, name);
    }
    for (const struct netif *l = r->out->links.v; l < VEC_END(&r->out->links); l++) {
        const struct netif *is = l->set != 0 ? l : netstate_link(s, l->name);
        if (is != NULL && l->kind == LINK_VETH && netif_is_internal(l) &&
            strcmp(netif_name(is, NA_MASTER), bridge) == 0)
            fn(r, o, l->name);
    }
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        if (!l->ours && looks_like_guest(l) && strcmp(netif_name(l, NA_MASTER), bridge) == 0 &&
            render_leads_outside(r, l))
            fn(r, o, l->name);
}

bool netstate_port_may_be_guest(
    const struct netstate *actual, const struct netstate *desired, const char *port)
{
    const struct netif *l = netstate_link(actual, port);
    return (l == NULL || looks_like_guest(l)) &&
           !has_element(desired, port, PART_SWITCH, SWITCH_OUTSIDE_PORTS);
}

static void add_outside_port(struct renderer *r, const struct object *o, const char *port)
{
    add_name(r, o, SWITCH_OUTSIDE_PORTS, port);
}

/* --- NAT -------------------------------------------------------------------------------------- */

bool route_leads_outside(const struct netstate *s, const struct netroute *route)
{
    return route->dst.len <= 1 && !netstate_in_vrf(s, route->link);
}

static void add_pair(struct renderer *r, const struct netif *l, enum nat_set set, const char *other)
{
    element_add(r->out, &(struct element){PART_NAT, set, l->name, &l->owner,
                            {datum_name(l->name), datum_name(other)}});
}

static void add_public(struct renderer *r, const struct netif *l, const struct ip *ip)
{
    element_add(r->out, &(struct element){PART_NAT, NAT_PUBLIC + (ip->family == 6U), l->name,
                            &l->owner, {datum_name(l->name), datum_ip(ip)}});
}

static void add_exit(struct renderer *r, const struct netif *l, const char *link)
{
    const struct netstate *s = r->host->scope != NULL ? r->host->scope->actual : r->host->actual;
    add_pair(r, l, NAT_EXITS, link);
    ROWS_OF_LINK(s->addrs, i, link)
    if (!ip_is_link_local(&s->addrs.v[i].prefix.ip))
        add_public(r, l, &s->addrs.v[i].prefix.ip);
}

/* A route of the desired state counts once the kernel has it (render_inputs). */
static void add_exits(struct renderer *r, const struct object *o, const struct netif *l)
{
    const struct netstate *s = r->host->actual;
    const struct value *listed = object_value(o, "nat_interfaces", r->host->node);
    const char *link;
    char name[IFNAME_BYTES];
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        for (size_t i = 0; route_leads_outside(s, x) && (link = row_link(ROW_ROUTE, x, i)); i++)
            if (link[0] != '\0' && strcmp(link, l->name) != 0)
                add_exit(r, l, link);
    for (size_t i = 0; listed != NULL && i < listed->n; i++) {
        render_ref(r, listed->v[i]->s, name);
        add_exit(r, l, render_ip_link(r, name));
    }
}

/* The kernel refuses a whole transaction for one duplicate key. Rules refuse those too, but
 * concurrent edits can produce them; the first one counts. */
static void add_forward(
    struct renderer *r, const struct netif *l, const struct router_forward *f, struct forwards *all)
{
    for (const struct router_forward *x = all->v; x < VEC_END(all); x++)
        if (x->to.family == f->to.family && forward_ports_overlap(x, f))
            return;
    VEC_PUSH(all, *f);
    unsigned set = (unsigned)(forward_is_range(f) ? NAT_RANGES : NAT_PORTS) + (f->to.family == 6);
    element_add(r->out, &(struct element){PART_NAT, set, l->name, &l->owner,
                            {datum_number(f->type == FORWARD_TCP ? IPPROTO_TCP : IPPROTO_UDP),
                                datum_range(f->port, f->port_last)},
                            {datum_ip(&f->to), datum_number(f->to_port)}});
}

static void render_nat(
    struct renderer *r, const struct object *o, const struct netif *l, struct forwards *all)
{
    struct router_forward f;
    struct prefix address;
    element_add(
        r->out, &(struct element){PART_NAT, NAT_SWITCHES, l->name, &o->id, {datum_name(l->name)}});
    if (!object_bool(o, "reach_nodes", NULL))
        element_add(r->out,
            &(struct element){PART_NAT, NAT_CLOSED, l->name, &o->id, {datum_name(l->name)}});
    const struct mac gateway = gateway_mac_of(&o->id);
    element_add(
        r->out, &(struct element){PART_NAT, NAT_GATEWAYS, l->name, &o->id, {datum_mac(&gateway)}});
    element_add(r->out, &(struct element){PART_NAT, NAT_GATEWAY_OF, l->name, &o->id,
                            {datum_name(l->name)}, {datum_mac(&gateway)}});
    if (!object_bool(o, "isolate", NULL))
        add_pair(r, l, NAT_NEIGHBOURS, l->name);
    add_exits(r, o, l);
    for (uint8_t family = 4; family <= 6; family += 2)
        if (overlay_gateway(o, family, &address))
            add_public(r, l, &address.ip);
    for (size_t i = 0; router_each_forward(o, &i, &f);)
        if (f.type != FORWARD_ADDRESS && switch_forward_resolve(o, &f))
            add_forward(r, l, &f, all);
}

static void render_other_nodes(struct renderer *r)
{
    struct blocked_prefixes all;
    other_node_addresses(r->in, r->host->node, &all);
    for (const struct blocked_prefix *p = all.v; p < VEC_END(&all); p++)
        element_add(r->out, &(struct element){PART_NAT, NAT_NODES + (p->prefix.ip.family == 6U),
                                ELEMENTS_OF_HOST, .key = {datum_ip(&p->prefix.ip)}});
    free(all.v);
}

bool netstate_nat_has_exit(const struct netstate *s, const char *bridge, const char *link)
{
    const struct netelement e = element_row(&(struct element){
        PART_NAT, NAT_EXITS, bridge, .key = {datum_name(bridge), datum_name(link)}});
    return rows_find(s, ROW_ELEMENT, &e) != NULL;
}

bool netstate_leads_outside(const struct netstate *s, uint8_t family)
{
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        if (x->dst.ip.family == family && route_leads_outside(s, x))
            return true;
    return false;
}

bool netstate_faces_guests(const struct netstate *s, const char *link)
{
    const struct netif *l = netstate_link(s, link);
    if (l == NULL || netstate_in_vrf(s, link) || netif_is_service_link(l))
        return l != NULL;
    const struct mac gateway = gateway_mac_of(&l->owner);
    return l->ours && l->kind == LINK_BRIDGE &&
           memcmp(&l->attr[NA_MAC].mac, &gateway, sizeof(gateway)) == 0;
}

/* --- the DHCP server -------------------------------------------------------------------------- */

static void render_service(struct renderer *r, const struct object *o, const struct netif *l)
{
    struct netfilter confined = {.owner = o->id, .role = FILTER_ISOLATE};
    char port[IFNAME_BYTES];
    struct prefix server;
    memcpy(confined.link, l->name, sizeof(confined.link));
    memcpy(confined.underlay, l->name, sizeof(confined.underlay));
    VEC_PUSH(&r->out->filters, confined);
    add_name(r, o, SWITCH_SERVICE_LINKS, l->name);
    add_name(r, o, SWITCH_SERVICE_PORTS, ifname_of_service_port(&o->id, port));
    if (guest_server_address(o, 4, &server))
        element_add(r->out, &(struct element){PART_SWITCH, SWITCH_SERVICE_ADDRESSES, l->name,
                                &o->id, {datum_ip(&server.ip)}});
}

/* --- all -------------------------------------------------------------------------------------- */

static void render_bridge(
    struct renderer *r, const struct object *o, const struct netif *l, struct forwards *all)
{
    const struct kernel_features *features = r->host->features;
    bool isolates = o->kind == KIND_SWITCH && object_bool(o, "isolate", NULL) &&
                    kernel_feature_require(features, KF_NFT_CONNTRACK);
    if (switch_has_nat(o) && kernel_feature_require(features, KF_NFT_NAT))
        render_nat(r, o, l, all);
    if (isolates)
        add_name(r, o, SWITCH_ISOLATING, l->name);
    if (isolates || switch_has_service_link(o))
        render_each_outside_port(r, o, l->name, add_outside_port);
    if (!switch_has_service_link(o) && lease_range_of(o, &(struct address_pool){0}) &&
        kernel_feature_require(features, KF_NFT_CONNTRACK))
        add_name(r, o, SWITCH_DHCP_GATEWAYS, l->name);
}

void render_switch_filters(struct renderer *r)
{
    struct forwards all = {0};
    for (size_t i = 0; r->host->features->has[KF_NFTABLES] && i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        bool may_serve = !l->borrowed && (l->kind == LINK_BRIDGE || netif_is_service_link(l));
        const struct object *o = may_serve ? intent_get(r->in, &l->owner) : NULL;
        if (o == NULL || !(switch_has_guest_settings(o) || value_get(o->spec, "dhcp_range")) ||
            !kernel_feature_require(r->host->features, KF_NFT_BRIDGE))
            continue;
        if (l->kind == LINK_BRIDGE)
            render_bridge(r, o, l, &all);
        else
            render_service(r, o, l);
    }
    if (r->host->scope == NULL && nft_parts_of(r->out) & 1U << PART_NAT)
        render_other_nodes(r);
    free(all.v);
}
