/* router_balancer.c: the addresses and nftables elements of a router's load balancers
 * (nftables/part_balancer.h).
 *
 * Concurrent edits can give two balancers one address and port; the first one counts. */
#include <netinet/in.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "base/yield.h"
#include "intent/kinds/guest_route.h"
#include "netcfg/kinds/balancer_buckets.h"
#include "netcfg/kinds/router_exit_parts.h"
#include "netcfg/nftables/part_balancer.h"
#include "netcfg/rows/row.h"

struct balancer { /* one protocol of one entry, on this node */
    const struct exit_site *s;
    const struct router_balancer *b;
    struct ip address; /* with `exit: host`, that of the exit's inner end */
    uint8_t protocol;
    const struct object *router;      /* that has the entry */
    const struct peer_routes *routes; /* to that router, if it is a peer; else NULL */
    struct target {
        struct router_forward to;
        bool is_present;
        unsigned flags; /* enum target_flag */
    } targets[BALANCER_TARGETS_MAX];
    size_t n;
};

static struct netelement row_of(const struct balancer *x, enum balancer_set set, struct element e)
{
    e.part = PART_BALANCER;
    e.set = balancer_set_of(set, &x->address);
    e.link = x->s->ids->vrf;
    e.owner = &x->s->router->id;
    return element_row(&e);
}

static void add(const struct balancer *x, enum balancer_set set, struct element e)
{
    VEC_PUSH(&x->s->r->out->elements, row_of(x, set, e));
}

static struct element record_of(
    const struct balancer *x, const struct router_forward *to, unsigned flags)
{
    return (struct element){.key = {datum_number(x->s->ids->zone), datum_ip(&x->address),
                                datum_number(balancer_service(x->protocol, x->b->port)),
                                datum_ip(&to->to), datum_number(to->to_port)},
        .data = {datum_number(flags)}};
}

/* --- targets ---------------------------------------------------------------------------------- */

static unsigned health_in(const struct netstate *s, const struct balancer *x,
    const struct router_forward *to, unsigned draining)
{
    static const unsigned healths[] = {TARGET_UP, TARGET_UP | TARGET_NODE_DRAINED};
    for (size_t i = 0; i < ARRAY_LEN(healths); i++) {
        const struct netelement row = row_of(
            x, BALANCER_TARGETS, record_of(x, to, healths[i] | draining));
        if (rows_find(s, ROW_ELEMENT, &row) != NULL)
            return healths[i];
    }
    return 0;
}

static unsigned flags_of(const struct balancer *x, const struct router_forward *to)
{
    struct renderer *r = x->s->r;
    const struct render_host *h = r->host;
    const unsigned draining = balancer_drains(x->b, to) ? TARGET_DRAINING : 0;
    if (render_is_replay(r))
        return draining | health_in(h->scope->desired, x, to, draining);
    return draining |
           (h->target_health ? h->target_health(h->target_ctx, x->router, x->b, to) : TARGET_UP);
}

static bool is_in_peer(const struct balancer *x, const struct ip *ip)
{
    for (const struct peer_route *p = x->routes->v; p < VEC_END(x->routes); p++)
        if (p->peer == x->router && p->state == PEER_ROUTE_ACTIVE &&
            prefix_contains(&p->prefix, ip))
            return true;
    return false;
}

/* Packets for any other address would leave by the exit. A port of the host leads only to targets
 * whose replies leave on this node. */
static bool is_reachable(const struct balancer *x, const struct router_forward *to)
{
    const struct exit_site *s = x->s;
    const struct intent *in = s->r->in;
    const char *node = s->r->host->node;
    bool is_local_only = balancer_is_per_node(s->router, x->b);
    struct guest_route route;
    if (x->routes != NULL)
        return is_in_peer(x, &to->to);
    if (router_overlay_of(in, s->router, &to->to) != NULL)
        return !is_local_only || exit_forward_is_on(in, s->router, to, node);
    return guest_route_to(in, s->router, &to->to, &route) &&
           (!is_local_only || intent_on_node(in, route.port, node));
}

static bool is_listed(const struct balancer *x, const struct router_forward *to)
{
    for (const struct target *t = x->targets; t < x->targets + x->n; t++)
        if (t->is_present && t->to.to_port == to->to_port && ip_cmp(&t->to.to, &to->to) == 0)
            return true;
    return false;
}

/* A missing target stays in the list, so that the others keep their buckets. */
static void find_targets(struct balancer *x)
{
    struct router_forward to;
    for (size_t i = 0; balancer_each_target(x->b, &i, &to);) {
        bool is_present = forward_resolve(x->s->r->in, x->router, &to) && is_reachable(x, &to) &&
                          !is_listed(x, &to);
        x->targets[x->n++] = (struct target){to, is_present, is_present ? flags_of(x, &to) : 0};
    }
}

static uint64_t key_of(const struct router_forward *to)
{
    char text[IP_TEXT];
    const char *identity = to->to_name[0] ? to->to_name : ip_format(&to->to, text);
    return map_hash(to->to_port, identity, strlen(identity));
}

/* --- one balancer ----------------------------------------------------------------------------- */

static void add_buckets(const struct balancer *x)
{
    struct bucket_target list[BALANCER_TARGETS_MAX];
    uint8_t target_of[BALANCER_BUCKETS_MAX];
    unsigned best = 1;
    for (const struct target *t = x->targets; t < x->targets + x->n; t++)
        if (t->is_present && target_rank(t->flags) > best)
            best = target_rank(t->flags);
    for (size_t i = 0; i < x->n; i++) {
        const struct target *t = &x->targets[i];
        list[i] = (struct bucket_target){
            key_of(&t->to), t->is_present && target_rank(t->flags) == best};
    }
    size_t n = balancer_assign_buckets(list, x->n, target_of);
    uint32_t first = balancer_first_bucket(x->protocol, x->b->is_sticky, n);
    for (uint32_t i = 0; i < n; i++) {
        const struct router_forward *to = &x->targets[target_of[i]].to;
        add(x, BALANCER_BUCKETS,
            (struct element){.key = {datum_number(x->s->ids->zone), datum_ip(&x->address),
                                 datum_number(x->b->port), datum_number(first + i)},
                .data = {datum_ip(&to->to), datum_number(to->to_port)}});
    }
}

static void add_target(const struct balancer *x, const struct target *t)
{
    const struct datum ip = datum_ip(&t->to.to);
    add(x, BALANCER_TARGETS, record_of(x, &t->to, t->flags));
    if (x->b->address.family == 0 || x->routes != NULL)
        return;
    add(x, BALANCER_SELF, (struct element){.key = {datum_number(x->s->ids->zone), ip, ip}});
    exit_add_hairpin(x->s, &t->to);
}

/* false: it has none. */
static bool add_targets(struct balancer *x)
{
    bool has_any = false;
    yield();
    find_targets(x);
    for (const struct target *t = x->targets; t < x->targets + x->n; t++) {
        has_any |= t->is_present;
        if (t->is_present)
            add_target(x, t);
    }
    add_buckets(x);
    return has_any;
}

static void add_listener(const struct balancer *x, enum balancer_set set, struct datum entrance)
{
    add(x, set,
        (struct element){.key = {entrance, datum_ip(&x->address), datum_number(x->protocol),
                             datum_number(x->b->port)}});
}

/* As a local address it is answered for by ARP and ND, is never routed to the exit, and has the
 * gateway's filter. */
static void add_inside_address(const struct exit_site *s, const struct ip *ip)
{
    struct renderer *r = s->r;
    const struct object *overlay = router_overlay_of(r->in, s->router, ip);
    const struct object *owner = overlay != NULL ? overlay : s->router;
    const struct netif *l = render_find(r, owner->name);
    struct netaddr a = {
        .owner = owner->id, .prefix = {*ip, (uint8_t)ip_bits(ip)}, .proto = NET_PROTO};
    struct prefix gateway;
    if (l == NULL || l->set == 0 || !ID_EQ(&l->owner, &owner->id) ||
        (ip->family == 6 && !r->host->features->has[KF_IPV6]) ||
        (overlay != NULL && overlay_gateway(overlay, ip->family, &gateway) &&
            ip_cmp(&gateway.ip, ip) == 0))
        return;
    ifname_copy(a.link, l->name);
    VEC_PUSH(&r->out->addrs, a);
}

/* NULL: it takes no connections on this node. */
static const struct ip *address_of(const struct exit_site *s, const struct router_balancer *b)
{
    if (b->address.family != 0)
        return &b->address;
    return s->x.type == EXIT_HOST ? exit_own_address(s, b->family) : NULL;
}

static bool is_first(const struct balancer *x, struct map *listeners)
{
    const struct netelement row = row_of(x, BALANCER_INSIDE,
        (struct element){.key = {datum_number(0), datum_ip(&x->address), datum_number(x->protocol),
                             datum_number(x->b->port)}});
    return map_set(listeners, row.key, element_key_bytes(&row), listeners) == NULL;
}

static void render_balancer(
    const struct exit_site *s, const struct router_balancer *b, struct map *listeners)
{
    const struct ip *address = address_of(s, b);
    if (address == NULL)
        return;
    struct balancer x = {
        s, b, *address, b->type == FORWARD_TCP ? IPPROTO_TCP : IPPROTO_UDP, s->router};
    if (!is_first(&x, listeners))
        return;
    bool has_targets = add_targets(&x);
    if (b->address.family != 0)
        add_listener(&x, BALANCER_INSIDE, datum_number(s->ids->zone));
    else if (has_targets)
        (void)exit_publish_port(s, &x.targets[0].to, address);
    if (!b->is_outside)
        add_inside_address(s, address);
    else if (s->is_active)
        add_listener(&x, BALANCER_OUTSIDE, datum_name(s->inner));
}

/* --- all -------------------------------------------------------------------------------------- */

/* false: the router has no switch here, or the kernel cannot balance. */
static bool add_gateways(const struct exit_site *s)
{
    struct renderer *r = s->r;
    const struct mac mac = router_gateway_mac(s->router);
    const struct object *o;
    bool any = false;
    for (size_t i = 0; (o = router_each_overlay(r->in, s->router, &i)) != NULL;) {
        const struct netif *l = render_find(r, o->name);
        if (l == NULL || l->set == 0 || !ID_EQ(&l->owner, &o->id)) {
            any |= l != NULL && ID_EQ(&l->owner, &o->id); /* it keeps its element */
            continue;
        }
        if (!kernel_feature_require(r->host->features, KF_NFT_CONNTRACK) ||
            !kernel_feature_require(r->host->features, KF_NFT_BALANCER))
            return false;
        element_add(r->out, &(struct element){PART_BALANCER, BALANCER_GATEWAYS, l->name, &o->id,
                                .key = {datum_name(l->name)}, .data = {datum_mac(&mac)}});
        any = true;
    }
    return any;
}

/* A router that is left out keeps the rows of its VRF. */
void exit_render_balancers(const struct exit_site *s)
{
    struct renderer *r = s->r;
    struct map listeners = MAP_INIT;
    struct router_balancer b;
    bool has_switches = add_gateways(s);
    if (render_find(r, s->ids->vrf)->set == 0 || !router_has_balancers(s->router) ||
        !render_needs(r, s->router, KF_NFT_CONNTRACK) ||
        !render_needs(r, s->router, KF_NFT_BALANCER) || !has_switches || !render_has_networks(r))
        return;
    for (size_t i = 0; router_each_balancer(s->router, &i, &b);)
        render_balancer(s, &b, &listeners);
    map_done(&listeners);
}

/* The client's own router translates, because only its zone sees the replies on the client's node.
 */
void exit_render_peer_balancers(
    const struct exit_site *s, const struct object *peer, const struct peer_routes *routes)
{
    struct map listeners = MAP_INIT;
    struct router_balancer b;
    if (render_find(s->r, s->ids->vrf)->set == 0 || !router_has_balancers(peer) ||
        !render_has_networks(s->r) || !add_gateways(s))
        return;
    for (size_t i = 0; router_each_balancer(peer, &i, &b);) {
        struct balancer x = {
            s, &b, b.address, b.type == FORWARD_TCP ? IPPROTO_TCP : IPPROTO_UDP, peer, routes};
        if (b.is_outside || !is_in_peer(&x, &b.address) || !is_first(&x, &listeners))
            continue;
        (void)add_targets(&x);
        add_listener(&x, BALANCER_INSIDE, datum_number(s->ids->zone));
    }
    map_done(&listeners);
}
