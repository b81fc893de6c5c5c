/* conntrack_zones.c: see conntrack_zones.h.
 *
 * A network in which the host takes part stays in zone 0, where the host's own connections and its
 * NAT are. */
#include "netcfg/kinds/conntrack_zones.h"

#include <linux/if_ether.h>
#include <linux/netfilter.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/router.h"
#include "netcfg/foreign/crossing.h"
#include "netcfg/kinds/router.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/nftables/host_links.h"
#include "netcfg/nftables/part_foreign_nat.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/rows/row.h"

enum { ZONE_FIRST = 0x8000, ZONES = 0x8000, VLAN_NATIVE = 1, VLAN_ANY = 0 };

struct zone {
    const struct netif *bridge;
    uint16_t vid; /* 0: all VLANs that have no zone of their own */
    uint16_t number;
};

struct zones {
    struct renderer *r;
    struct zone *v;
    size_t n, cap;
    struct map known;  /* struct zone_vlan of each */
    struct map uppers; /* the same of interfaces that the host has on a bridge */
    bool used[ZONES];
};

static struct zone_vlan key_of(const char *bridge, uint16_t vid)
{
    struct zone_vlan key;
    memset(&key, 0, sizeof(key));
    ifname_copy(key.bridge, bridge);
    key.vid = vid;
    return key;
}

static void add(struct renderer *r, unsigned set, const struct netif *bridge, struct datum first,
    struct datum second, uint16_t zone)
{
    element_add(r->out, &(struct element){PART_ZONES, set, bridge->name, &bridge->owner,
                            .key = {first, second}, .data = {datum_number(zone)}});
}

static bool is_switch(const struct netif *l)
{
    return l != NULL && l->kind == LINK_BRIDGE && !l->borrowed;
}

/* --- routers ---------------------------------------------------------------------------------- */

/* false: it is not the switch of a routed overlay, or its router is not there. */
static bool router_of(const struct renderer *r, const struct netif *l, struct router_ids *ret)
{
    const struct object *o = is_switch(l) ? intent_get(r->in, &l->owner) : NULL;
    const struct object *router = overlay_is_routed(o) ? overlay_router(r->in, o) : NULL;
    const struct netif *vrf = router != NULL ? netstate_link_of(r->out, &router->id, router->name)
                                             : NULL;
    /* A preserved link has no attributes. */
    return vrf != NULL &&
           netstate_router_ids(vrf->set != 0 ? r->out : r->host->actual, router, ret);
}

/* Also those of a router that is left out, whose exit stays open. */
static void render_exit_zones(struct renderer *r, const struct netif *vrf)
{
    static const enum exit_link links[] = {EXIT_INNER, EXIT_TRANSIT};
    const struct object *router = intent_get(r->in, &vrf->owner);
    struct router_ids ids;
    if (router == NULL ||
        !netstate_router_ids(vrf->set != 0 ? r->out : r->host->actual, router, &ids))
        return;
    for (size_t i = 0; i < ARRAY_LEN(links); i++) {
        const struct netif *l = netstate_exit_link(r->out, &router->id, links[i]);
        if (l != NULL)
            add(r, ZONES_OF_HOST, l, datum_name(l->name), (struct datum){0}, ids.zone);
    }
}

void render_router_zones(struct renderer *r)
{
    const struct datum none = {0};
    struct router_ids ids;
    for (const struct netif *l = r->out->links.v; l < VEC_END(&r->out->links); l++) {
        if (l->kind == LINK_VRF)
            render_exit_zones(r, l);
        if (!router_of(r, l, &ids) || !kernel_feature_require(r->host->features, KF_NFT_CONNTRACK))
            continue;
        add(r, ZONES_TRACKED, l, datum_name(l->name), none, 0);
        add(r, ZONES_OF_BRIDGES, l, datum_name(l->name), none, ids.zone);
        add(r, ZONES_OF_HOST, l, datum_name(l->name), none, ids.zone);
        add(r, ZONES_ROUTED, l, datum_name(l->name), none, 0);
        const struct netif *vrf = netstate_link(r->out, ids.vrf);
        add(r, ZONES_OF_HOST, vrf, datum_name(vrf->name), none, ids.zone);
        add(r, ZONES_ROUTED, vrf, datum_name(vrf->name), none, 0);
    }
}

/* --- other switches --------------------------------------------------------------------------- */

static void find_uppers(struct zones *z, const struct netstate *s, bool foreign_only)
{
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        const char *parent = netif_name(l, NA_PARENT);
        uint64_t vid = l->kind == LINK_VLAN ? netif_uint(l, NA_VLAN_ID) : VLAN_NATIVE;
        if (parent[0] == '\0' || (foreign_only && l->ours))
            continue;
        const struct zone_vlan keys[] = {key_of(parent, (uint16_t)vid), key_of(parent, VLAN_ANY)};
        map_set(&z->uppers, &keys[0], sizeof(keys[0]), z);
        map_set(&z->uppers, &keys[1], sizeof(keys[1]), z);
    }
}

static bool is_isolated(const struct netstate *s, const struct netif *bridge)
{
    ROWS_OF_LINK(s->filters, i, bridge->name)
    if (s->filters.v[i].role == FILTER_ISOLATE)
        return s->filters.v[i].underlay[0] == '\0';
    return false;
}

/* The host's addresses on an adopted bridge may be in any VLAN. */
static void want_zone(struct zones *z, const struct netif *bridge, uint16_t vid)
{
    const struct zone_vlan key = key_of(bridge->name, vid);
    bool has_host = map_get(&z->uppers, &key, sizeof(key)) != NULL ||
                    (!is_isolated(z->r->out, bridge) &&
                        (vid <= VLAN_NATIVE || netif_is_adopted(bridge)));
    if (!has_host && map_set(&z->known, &key, sizeof(key), z) == NULL)
        VEC_PUSH(z, ((struct zone){bridge, vid}));
}

static void take(struct zones *z, struct zone *zone, uint32_t number)
{
    if (number < ZONE_FIRST || z->used[number - ZONE_FIRST])
        return;
    z->used[number - ZONE_FIRST] = true;
    zone->number = (uint16_t)number;
}

/* 0: it has none of its own. */
static uint16_t zone_in(const struct netstate *s, const char *bridge, uint16_t vid)
{
    ROWS_OF_LINK(s->elements, i, bridge)
    {
        const struct netelement *e = &s->elements.v[i];
        if (e->part == PART_ZONES && e->set == (vid ? ZONES_OF_TAGS : ZONES_OF_BRIDGES) &&
            (vid == 0 || element_field(e, 0).number == vid))
            return (uint16_t)element_data(e, 0).number;
    }
    return 0;
}

uint16_t conntrack_zone_of(const struct netstate *s, const char *bridge, uint16_t vid)
{
    bridge = IFNAME_OF(bridge);
    uint16_t zone = zone_in(s, bridge, vid);
    return zone != 0 ? zone : zone_in(s, bridge, 0);
}

static void render_zone(struct zones *z, struct zone *zone)
{
    const struct datum name = datum_name(zone->bridge->name), vid = datum_number(zone->vid);
    uint64_t hash = map_hash(zone->vid, zone->bridge->owner.b, ID_BYTES);
    for (unsigned i = 0; zone->number == 0 && i < ZONES; i++)
        take(z, zone, ZONE_FIRST + (uint32_t)((hash + i) % ZONES));
    if (zone->vid == 0) {
        add(z->r, ZONES_OF_BRIDGES, zone->bridge, name, vid, zone->number);
        return;
    }
    add(z->r, ZONES_OF_TAGS, zone->bridge, vid, name, zone->number);
    add(z->r, ZONES_OF_PVIDS, zone->bridge, vid, name, zone->number);
}

/* Once a scope's change is in the desired state, its new switches have their numbers there. */
static void take_from_whole(struct zones *z, const struct netstate *whole)
{
    bool lacks = false;
    for (struct zone *zone = z->v; zone < VEC_END(z); zone++) {
        if (zone->number == 0)
            take(z, zone, zone_in(whole, zone->bridge->name, zone->vid));
        lacks |= zone->number == 0;
    }
    for (const struct netelement *e = whole->elements.v; lacks && e < VEC_END(&whole->elements);
         e++)
        if (e->part == PART_ZONES && (e->set == ZONES_OF_BRIDGES || e->set == ZONES_OF_TAGS))
            take(z, &(struct zone){0}, element_data(e, 0).number);
}

void render_switch_zones(struct renderer *r, const struct zone_vlans *vlans)
{
    struct zones *z = MEM_NEW(struct zones);
    struct router_ids ids;
    z->r = r;
    netstate_sort(r->out);
    find_uppers(z, r->out, false);
    find_uppers(z, r->host->actual, true);
    for (const struct netif *l = r->out->links.v; l < VEC_END(&r->out->links); l++)
        if (is_switch(l) && !router_of(r, l, &ids))
            want_zone(z, l, 0);
    for (size_t i = 0; i < vlans->n; i++)
        if (is_switch(netstate_link(r->out, vlans->v[i].bridge)))
            want_zone(z, netstate_link(r->out, vlans->v[i].bridge), vlans->v[i].vid);
    for (size_t i = 0; i < z->n; i++) /* another number would lose a switch its connections */
        take(z, &z->v[i], zone_in(r->host->actual, z->v[i].bridge->name, z->v[i].vid));
    if (r->host->scope != NULL)
        take_from_whole(z, r->host->scope->desired);
    for (size_t i = 0; i < z->n; i++)
        render_zone(z, &z->v[i]);
    map_done(&z->known);
    map_done(&z->uppers);
    free(z->v);
    free(z);
}

/* --- what is tracked -------------------------------------------------------------------------- */

void render_tracked_bridge(struct renderer *r, const char *bridge)
{
    const struct netif *l = netstate_link(r->out, bridge);
    element_add(r->out, &(struct element){PART_ZONES, ZONES_TRACKED, bridge,
                            l != NULL ? &l->owner : NULL, .key = {datum_name(bridge)}});
}

bool conntrack_is_used(const struct netstate *s)
{
    return s->rulesets.n > 0 && s->rulesets.v[0].parts & 1U << PART_ZONES;
}

bool conntrack_is_on(const struct netstate *s, const char *bridge)
{
    const struct netelement e = element_row(
        &(struct element){PART_ZONES, ZONES_TRACKED, bridge, .key = {datum_name(bridge)}});
    return rows_find(s, ROW_ELEMENT, &e) != NULL;
}

static void add_host_wide(struct netstate *to, enum zones_set set, struct datum key)
{
    element_add(to, &(struct element){PART_ZONES, set, ELEMENTS_OF_HOST, .key = {key}});
}

static bool has_address(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->addrs, i, link)
    if (s->addrs.v[i].prefix.ip.family == 4 || !ip_is_link_local(&s->addrs.v[i].prefix.ip))
        return true;
    return false;
}

/* The zone that ends an exemption overrides those of the host's rules, such as Proxmox VE's
 * for its firewall bridges and VRFs. So kar assigns the same, in which their connections are. If it
 * cannot tell which, it still separates a bridge that the host does not route for. */
static void repeat_foreign_zones(struct renderer *r)
{
    const struct netstate *s = r->host->actual;
    struct map parents = MAP_INIT;
    uint16_t zone;
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++)
        map_set_str(&parents, netif_name(l, NA_PARENT), r);
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        if (!may_run_over_bridge(s, l) || l->ours || netstate_link(r->out, l->name) != NULL)
            continue;
        const bool only_bridges = l->kind == LINK_BRIDGE && !has_address(s, l->name) &&
                                  map_get_str(&parents, l->name) == NULL;
        for (uint8_t family = 4; family <= 6; family += 2) {
            const enum truth t = bridge_has_zone(r->host->foreign_rules, s, l->name, family, &zone);
            if (t == TRUTH_YES || (t == TRUTH_MAYBE && only_bridges))
                element_add(
                    r->out, &(struct element){PART_ZONES, ZONES_FOREIGN, ELEMENTS_OF_HOST,
                                .key = {datum_number(family == 4 ? NFPROTO_IPV4 : NFPROTO_IPV6),
                                    datum_name(l->name)},
                                .data = {datum_number(t == TRUTH_YES ? zone : ZONE_BRIDGED)}});
        }
    }
    map_done(&parents);
}

static bool firewall_bridges_have_zone(const struct render_host *host, uint8_t family)
{
    uint16_t zone;
    return host->tracking.zones && bridge_has_zone(host->foreign_rules, host->actual, "fwbr100i0",
                                       family, &zone) != TRUTH_NO;
}

/* The parts of another version's tables are not known. Connections that are reset can be opened
 * again, so they matter less than broadcasts that keep being lost. */
static bool keeps_tracking(const struct render_host *h)
{
    const struct netstate *s = h->actual;
    const bool may_track = conntrack_is_used(s) || (s->rulesets.n > 0 && !s->rulesets.v[0].intact);
    return may_track && !h->loses_broadcasts && h->has_translated_connections != NULL &&
           h->has_translated_connections(h->translated_ctx);
}

void render_untracked(struct renderer *r)
{
    const struct host_tracking *expected = &r->host->tracking;
    if (r->host->scope != NULL ||
        !(nft_parts_of(r->out) & 1U << PART_ZONES || keeps_tracking(r->host)))
        return;
    if (expected->zones)
        repeat_foreign_zones(r);
    for (uint8_t family = 4; expected->bridged && family <= 6; family += 2)
        if (!firewall_bridges_have_zone(r->host, family))
            add_host_wide(
                r->out, ZONES_SHARED_FRAMES, datum_number(family == 4 ? ETH_P_IP : ETH_P_IPV6));
    if (!expected->frames) {
        add_host_wide(r->out, ZONES_UNTRACKED_FRAMES, datum_number(ETH_P_IP));
        add_host_wide(r->out, ZONES_UNTRACKED_FRAMES, datum_number(ETH_P_IPV6));
    }
    if (expected->bridged && !expected->admits_untracked) {
        add_host_wide(r->out, ZONES_UNTRACKED_BROADCASTS, datum_number(NFPROTO_IPV4));
        add_host_wide(r->out, ZONES_UNTRACKED_BROADCASTS, datum_number(NFPROTO_IPV6));
    }
    if (!expected->tunnels) {
        add_host_wide(r->out, ZONES_UNTRACKED_TUNNELS, datum_number(NFPROTO_IPV4));
        add_host_wide(r->out, ZONES_UNTRACKED_TUNNELS, datum_number(NFPROTO_IPV6));
    }
}

void render_foreign_nat(struct renderer *r)
{
    static const uint8_t families[] = {NFPROTO_IPV4, NFPROTO_IPV6};
    if (r->host->scope != NULL || !r->host->tracking.translates ||
        !(nft_parts_of(r->out) & (1U << PART_ZONES | 1U << PART_STEERING)) ||
        !kernel_feature_require(r->host->features, KF_NFT_NAT))
        return;
    for (size_t i = 0; i < ARRAY_LEN(families); i++)
        element_add(r->out, &(struct element){PART_FOREIGN_NAT, FOREIGN_NAT_FAMILIES,
                                ELEMENTS_OF_HOST, .key = {datum_number(families[i])}});
}
