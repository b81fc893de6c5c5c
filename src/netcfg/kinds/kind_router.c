/* kind_router.c: a router is a VRF. The switch of each of its overlays is in that VRF, and has the
 * same gateway addresses on every node (docs/adr/0060). */
#include "base/name.h"
#include "netcfg/kinds/router.h"

#include <string.h>

#include "base/mem.h"
#include "intent/kinds/router_balancer.h"
#include "netcfg/kinds/guest_limits.h"
#include "netcfg/kinds/kind.h"
#include "netcfg/render/host_forwarding.h"
#include "netcfg/state/vrf.h"
#include "rules/site.h"
#include "schema/action.h"

/* --- numbers ---------------------------------------------------------------------------------- */

/* 0: it is outside the routers' range. */
static uint16_t number_of_table(uint64_t table)
{
    return table > ROUTER_TABLE_BASE && table <= ROUTER_TABLE_BASE + ROUTER_NUMBER_MAX
               ? (uint16_t)(table - ROUTER_TABLE_BASE)
               : 0;
}

/* 0: it is no router's VRF. */
static uint16_t number_of(const struct netif *l)
{
    return l != NULL && l->kind == LINK_VRF ? number_of_table(netif_uint(l, NA_VRF_TABLE)) : 0;
}

static bool ids_of(const struct netif *vrf, struct router_ids *ret)
{
    uint16_t number = number_of(vrf);
    if (number == 0)
        return false;
    *ret = (struct router_ids){.number = number,
        .zone = (uint16_t)(ROUTER_ZONE_BASE + number),
        .table = (uint32_t)(ROUTER_TABLE_BASE + number)};
    memcpy(ret->vrf, vrf->name, sizeof(ret->vrf));
    return true;
}

bool netstate_router_ids(
    const struct netstate *s, const struct object *router, struct router_ids *ret)
{
    return ids_of(netstate_link_of(s, &router->id, router->name), ret);
}

/* A preserved link has no attributes. */
static bool ids_of_wanted(const struct renderer *r, const struct netif *l, struct router_ids *ret)
{
    return ids_of(l->set != 0 ? l : netstate_link(r->host->actual, l->name), ret);
}

bool render_router_ids(
    const struct renderer *r, const struct object *router, struct router_ids *ret)
{
    const struct netif *l = router != NULL ? render_find(r, router->name) : NULL;
    return l != NULL && ID_EQ(&l->owner, &router->id) && ids_of_wanted(r, l, ret);
}

static void mark_taken(const struct netstate *s, bool taken[ROUTER_NUMBER_MAX + 1])
{
    for (size_t i = 0; i < s->links.n; i++)
        taken[number_of(&s->links.v[i])] = true;
    for (size_t i = 0; i < s->rules.n; i++)
        taken[number_of_table(s->rules.v[i].table)] = true;
    for (const struct netroute *x = s->routes.v; x < VEC_END(&s->routes); x++)
        taken[number_of_table(x->table)] |= x->proto != NET_PROTO;
    for (const struct netdiscard *x = s->discards.v; x < VEC_END(&s->discards); x++)
        taken[number_of_table(x->table)] |= x->proto != NET_PROTO;
}

/* The search starts at a place that follows from the id: so a router nearly always has one number
 * on all nodes and after a reboot, and none inherits the connections of one just deleted. */
static uint16_t choose_number(const struct renderer *r, const struct object *o)
{
    struct router_ids ids;
    if (netstate_router_ids(r->host->actual, o, &ids))
        return ids.number;
    bool taken[ROUTER_NUMBER_MAX + 1] = {false};
    unsigned start = (unsigned)o->id.b[0] << 8 | o->id.b[1];
    mark_taken(r->host->scope != NULL ? r->host->scope->actual : r->host->actual, taken);
    mark_taken(r->out, taken);
    for (unsigned i = 0; i < ROUTER_NUMBER_MAX; i++) {
        uint16_t number = (uint16_t)((start + i) % ROUTER_NUMBER_MAX + 1);
        if (!taken[number])
            return number;
    }
    return 0;
}

/* --- sysctls ---------------------------------------------------------------------------------- */

void render_tunable(struct renderer *r, const struct object *o, const char *link,
    enum tunable_id id, unsigned value)
{
    struct nettunable x = {.owner = o->id, .id = (uint8_t)id, .value = (uint8_t)value};
    ifname_copy(x.link, link);
    if (tunable_infos[id].family == 4 || r->host->features->has[KF_IPV6])
        VEC_PUSH(&r->out->tunables, x);
}

void render_routed_link(struct renderer *r, const struct object *o, const char *link)
{
    render_link_forwarding(r, o, link, overlay_subnet(o, 6, &(struct prefix){0}));
    render_tunable(r, o, link, TUNABLE_RP_FILTER, 2);
    render_tunable(r, o, link, TUNABLE_DISABLE_IPV6, 0);
    render_tunable(r, o, link, TUNABLE_ACCEPT_RA, 0);
}

/* --- the gateway ------------------------------------------------------------------------------ */

bool render_router_is_ready(struct renderer *r, const struct object *overlay)
{
    const struct object *router = overlay_router(r->in, overlay);
    struct router_ids ids;
    if (!overlay_is_routed(overlay) || render_router_ids(r, router, &ids))
        return true;
    return render_note(r, overlay, RENDER_BLOCKED, ERR_BLOCKED,
        what("router %s is missing on %s", value_get_text(overlay->spec, "router"), r->host->node),
        why("%s has its gateway in that router", TITLE_OF(overlay)),
        offer(fix("repair the router first"), action_show(router != NULL ? router : overlay)));
}

static void add_address(struct renderer *r, const struct object *overlay, struct prefix p)
{
    struct netaddr a = {.owner = overlay->id, .prefix = p, .proto = NET_PROTO};
    ifname_copy(a.link, overlay->name);
    VEC_PUSH(&r->out->addrs, a);
}

void render_overlay_gateway(struct renderer *r, const struct object *overlay)
{
    const struct object *router = overlay_router(r->in, overlay);
    const struct mac mac = router_gateway_mac(router);
    struct netif *bridge = render_find(r, overlay->name);
    struct prefix gateway;
    netif_set_name(bridge, NA_MASTER, router->name);
    netif_set_mac(bridge, &mac);
    render_routed_link(r, overlay, overlay->name);
    if (overlay_gateway(overlay, 4, &gateway))
        add_address(r, overlay, gateway);
    if (r->host->features->has[KF_IPV6] && overlay_gateway(overlay, 6, &gateway)) {
        add_address(r, overlay, gateway);
        add_address(r, overlay, (struct prefix){router_link_local(), 64});
    }
}

/* --- the VRF ---------------------------------------------------------------------------------- */

static bool render_router(struct renderer *r, const struct object *o)
{
    if (!render_needs(r, o, KF_VRF) || !render_needs(r, o, KF_NFTABLES) ||
        !render_needs(r, o, KF_NFT_BRIDGE) || !render_name_is_free(r, o, o->name))
        return false;
    uint16_t number = choose_number(r, o);
    if (number == 0)
        return render_note(r, o, RENDER_BLOCKED, ERR_LIMIT,
            what("%s has too many VRFs", r->host->node),
            why("all %d routing tables for routers are in use", ROUTER_NUMBER_MAX),
            offer(fix("delete another router"), action_list(KIND_ROUTER, NULL)));
    netif_set_uint(render_link(r, o, o->name, LINK_VRF, ""), NA_VRF_TABLE,
        (uint32_t)(ROUTER_TABLE_BASE + number));
    render_tunable(r, o, o->name, TUNABLE_DISABLE_IPV6, 0);
    return true;
}

static void render_lookups(struct renderer *r, const object_id *router, uint32_t table)
{
    bool first = r->out->vrf_rules.n == 0;
    uint8_t last = r->host->features->has[KF_IPV6] ? 6 : 4;
    for (uint8_t family = 4; family <= last; family += 2) {
        VEC_PUSH(&r->out->unreachables, netunreachable_of(router, family, table));
        if (first)
            VEC_PUSH(
                &r->out->vrf_rules, ((struct netvrf_rule){.owner = *router, .family = family}));
    }
}

/* A switch that is preserved while its VRF goes would put its subnet into the host's table. */
static bool is_stranded(const struct renderer *r, const struct netaddr *a)
{
    const struct netstate *actual = r->host->actual;
    const struct netif *l = render_find(r, a->link);
    if (l == NULL || l->kind != LINK_BRIDGE || l->set != 0 || l->borrowed)
        return false;
    if (!netstate_in_vrf(actual, l->name))
        return overlay_is_routed(intent_get(r->in, &l->owner));
    const struct netif *is = netstate_link(actual, l->name);
    const struct netif *vrf = netstate_link(actual, netif_name(is, NA_MASTER));
    const struct netif *wanted = render_find(r, vrf->name);
    return wanted == NULL || !ID_EQ(&wanted->owner, &vrf->owner);
}

static void drop_stranded_gateways(struct renderer *r)
{
    size_t kept = 0;
    for (size_t i = 0; i < r->out->addrs.n; i++)
        if (!is_stranded(r, &r->out->addrs.v[i]))
            r->out->addrs.v[kept++] = r->out->addrs.v[i];
    r->out->addrs.n = kept;
}

static const struct object *oldest_with_ipv6(const struct renderer *r)
{
    const struct object *o, *oldest = NULL;
    struct router_ids ids;
    struct prefix subnet;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_OVERLAY, &i)) != NULL;) {
        const struct object *router = overlay_router(r->in, o);
        if (render_router_ids(r, router, &ids) && overlay_subnet(o, 6, &subnet) &&
            (oldest == NULL || site_rank(r->in, router, oldest) < 0))
            oldest = router;
    }
    return oldest;
}

void render_routers(struct renderer *r)
{
    const struct object *o;
    struct router_ids ids;
    drop_stranded_gateways(r);
    for (size_t i = 0; i < r->out->links.n; i++) {
        const struct netif *l = &r->out->links.v[i];
        if (l->kind == LINK_VRF && ids_of_wanted(r, l, &ids))
            render_lookups(r, &l->owner, ids.table);
    }
    if (r->out->vrf_rules.n == 0)
        return;
    for (size_t i = 0; (o = intent_each_on(r->in, r->host->node, KIND_ROUTER, &i)) != NULL;)
        if (render_router_ids(r, o, &ids))
            render_guest_routes(r, o, &ids);
    if ((o = oldest_with_ipv6(r)) != NULL)
        render_forwarding_need(r, o, FORWARDING_WITHIN, 6);
}

/* Without the packet filter, guests would reach the host's services at their gateway. */
static void router_needs(struct here *h)
{
    here_need(h, KF_VRF, "");
    here_need(h, KF_NFTABLES, "");
    if (router_exit_of(h->o).type != EXIT_NONE) {
        here_need(h, KF_VETH, "/spec/exit");
        here_need(h, KF_NFT_NAT, "/spec/exit");
        here_need(h, KF_NFT_CONNTRACK, "/spec/exit");
    }
    if (value_get(h->o->spec, "peers") != NULL)
        here_need(h, KF_VETH, "/spec/peers");
    if (router_has_balancers(h->o)) {
        here_need(h, KF_NFT_CONNTRACK, "/spec/forwards");
        here_need(h, KF_NFT_BALANCER, "/spec/forwards");
    }
    here_need(h, KF_NFT_BRIDGE, "");
    guest_limits_needs(h);
}

const struct kind_netcfg netcfg_of_router = {
    .render = render_router,
    .needs = router_needs,
};
