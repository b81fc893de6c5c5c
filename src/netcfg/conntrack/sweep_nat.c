/* sweep_nat.c: the connections whose translation differs from the one that the maps of
 * nftables/part_exit.h and nftables/part_nat.h would give them now. */
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "netcfg/conntrack/sweep_parts.h"
#include "netcfg/kinds/router_exit.h"
#include "netcfg/nftables/part_exit.h"
#include "netcfg/nftables/part_nat.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/veth.h"

/* The key of an element, with its zone in place of its interface. It has no padding. */
struct lookup {
    uint16_t zone, set; /* the set for IPv4 */
    uint16_t port;
    uint8_t protocol;
    struct ip ip; /* only the family, if the set has no address */
};

struct range_translation {
    struct lookup key; /* with the first port */
    uint16_t last;
    struct ip to;
};

struct subnet_list {
    struct prefix *v;
    size_t n, cap;
};

/* --- the maps --------------------------------------------------------------------------------- */

static bool is_in(const struct netelement *e, unsigned set)
{
    return e->set == set || e->set == set + 1;
}

/* 0: the interface is in no router. */
static uint16_t zone_of(const struct netstate *s, const char *link)
{
    ROWS_OF_LINK(s->elements, i, link)
    if (s->elements.v[i].part == PART_ZONES && s->elements.v[i].set == ZONES_OF_HOST)
        return (uint16_t)element_data(&s->elements.v[i], 0).number;
    return 0;
}

void sweep_nat_note(struct sweep *s, const struct netelement *e, const struct netstate *in)
{
    if (is_in(e, EXIT_PUBLISHED) || is_in(e, EXIT_PUBLISHED_RANGES))
        sweep_flag(s, 0, NULL, SWEEP_NAT);
    else if (is_in(e, EXIT_SUBNETS) || is_in(e, EXIT_ADDRESSES) || is_in(e, EXIT_SNAT) ||
             is_in(e, EXIT_FLOAT_OUT) || is_in(e, EXIT_FLOAT_IN) || is_in(e, EXIT_PORTS) ||
             is_in(e, EXIT_RANGES))
        sweep_flag(s, zone_of(in, e->link), NULL, SWEEP_NAT);
}

/* A forward of a switch takes ports of the host, as one of a router does. false: `e` is none. */
static bool switch_forward_of(const struct netelement *e, struct range_translation *ret)
{
    if (e->part != PART_NAT || e->set < NAT_PORTS)
        return false;
    const struct datum ports = element_field(e, 1);
    const struct ip to = element_data(e, 0).ip;
    bool is_range = e->set >= NAT_RANGES;
    *ret = (struct range_translation){
        {0, is_range ? EXIT_PUBLISHED_RANGES : EXIT_PUBLISHED, (uint16_t)ports.number,
            (uint8_t)element_field(e, 0).number, {to.family}},
        (uint16_t)(is_range ? ports.last_number : ports.number), to};
    return true;
}

void sweep_nat_note_switch(struct sweep *s, const struct kop *op)
{
    struct range_translation f;
    if (kop_adds(op) && op->element.set >= NAT_CLOSED && op->element.set < NAT_PORTS)
        sweep_flag(s, 0, NULL, SWEEP_NAT);
    if (!switch_forward_of(&op->element, &f))
        return;
    sweep_flag(s, 0, NULL, SWEEP_NAT);
    if (!kop_adds(op))
        VEC_PUSH(&s->withdrawn, f);
}

static void put(struct sweep *s, struct lookup key, struct connection_end to)
{
    struct connection_end *copy = MEM_NEW(struct connection_end);
    *copy = to;
    free(map_set(&s->translations, &key, sizeof(key), copy));
}

static const struct connection_end *get(const struct sweep *s, struct lookup key)
{
    return map_get(&s->translations, &key, sizeof(key));
}

static void put_range(struct sweep *s, struct lookup key, struct datum ports, const struct ip *to)
{
    key.port = (uint16_t)ports.number;
    VEC_PUSH(&s->ranges, ((struct range_translation){key, (uint16_t)ports.last_number, *to}));
}

/* Ranges of one set are equal or apart, so those that overlap compare as equal. */
static int range_cmp(const void *x, const void *y)
{
    const struct range_translation *a = x, *b = y;
    struct lookup without_port = a->key;
    without_port.port = b->key.port;
    int c = memcmp(&without_port, &b->key, sizeof(b->key));
    return c != 0 ? c : (a->key.port > b->last) - (a->last < b->key.port);
}

/* NULL: no range has the key's port. */
static const struct ip *get_in_range(const struct sweep *s, struct lookup key)
{
    const struct range_translation one = {key, key.port};
    const struct range_translation *found = s->ranges.n > 0
                                                ? bsearch(&one, s->ranges.v, s->ranges.n,
                                                      sizeof(one), range_cmp)
                                                : NULL;
    return found != NULL ? &found->to : NULL;
}

static void read_element(struct sweep *s, uint16_t zone, const struct netelement *e)
{
    if (is_in(e, EXIT_ADDRESSES))
        put(s, (struct lookup){zone, EXIT_ADDRESSES, .ip = element_field(e, 1).ip},
            (struct connection_end){0});
    if (nft_set_of(e)->data[0] == NFT_NONE)
        return;
    struct connection_end to = {element_data(e, 0).ip};
    if (is_in(e, EXIT_SNAT))
        put(s, (struct lookup){zone, EXIT_SNAT, .ip.family = to.ip.family}, to);
    if (is_in(e, EXIT_FLOAT_OUT))
        put(s, (struct lookup){zone, EXIT_FLOAT_OUT, .ip = element_field(e, 1).ip}, to);
    if (is_in(e, EXIT_FLOAT_IN))
        put(s, (struct lookup){zone, EXIT_FLOAT_IN, .ip = element_field(e, 1).ip}, to);
    if (is_in(e, EXIT_PORTS))
        put(s,
            (struct lookup){zone, EXIT_PORTS, (uint16_t)element_field(e, 3).number,
                (uint8_t)element_field(e, 2).number, element_field(e, 1).ip},
            (struct connection_end){to.ip, (uint16_t)element_data(e, 1).number});
    if (is_in(e, EXIT_PUBLISHED))
        put(s,
            (struct lookup){0, EXIT_PUBLISHED, (uint16_t)element_field(e, 1).number,
                (uint8_t)element_field(e, 0).number, {to.ip.family}},
            to);
    if (is_in(e, EXIT_RANGES))
        put_range(s,
            (struct lookup){
                zone, EXIT_RANGES, 0, (uint8_t)element_field(e, 2).number, element_field(e, 1).ip},
            element_field(e, 3), &to.ip);
    if (is_in(e, EXIT_PUBLISHED_RANGES))
        put_range(s,
            (struct lookup){
                0, EXIT_PUBLISHED_RANGES, 0, (uint8_t)element_field(e, 0).number, {to.ip.family}},
            element_field(e, 1), &to.ip);
}

static void read_switch_forward(struct sweep *s, const struct netelement *e)
{
    struct range_translation f;
    if (!switch_forward_of(e, &f))
        return;
    if (f.key.set == EXIT_PUBLISHED)
        put(s, f.key, (struct connection_end){f.to, (uint16_t)element_data(e, 1).number});
    else
        VEC_PUSH(&s->ranges, f);
}

static void add_inside(struct sweep *s, uint16_t zone, const struct prefix *p)
{
    struct subnet_list *list = map_get(&s->subnets, &zone, sizeof(zone));
    if (list == NULL) {
        list = MEM_NEW(struct subnet_list);
        map_set(&s->subnets, &zone, sizeof(zone), list);
    }
    VEC_PUSH(list, *p);
}

/* In zone 0, the inside is the subnets whose guests may not connect to the other nodes. */
static void read_switch_block(
    struct sweep *s, const struct netstate *actual, const struct netelement *e)
{
    if (e->part == PART_NAT && is_in(e, NAT_NODES))
        put(s, (struct lookup){0, EXIT_BLOCKED, .ip = element_field(e, 0).ip},
            (struct connection_end){0});
    if (e->part != PART_NAT || e->set != NAT_CLOSED)
        return;
    ROWS_OF_LINK(actual->addrs, i, e->link)
    add_inside(s, 0, &actual->addrs.v[i].prefix);
}

/* The routes of kar over a router's switch lead to the networks behind its guests, and those over a
 * peering to its peer's. Neither is translated. */
static void read_route(struct sweep *s, const struct netstate *actual, const struct netroute *r)
{
    const struct netif *l = r->proto == NET_PROTO ? netstate_link(actual, r->link) : NULL;
    uint16_t zone = l != NULL && (l->kind == LINK_BRIDGE || netif_is_peering(l))
                        ? zone_of(actual, r->link)
                        : 0;
    if (zone != 0 && r->dst.len > 0)
        add_inside(s, zone, &r->dst);
}

/* A gateway's address gives a subnet of its router. An address outside all routers is the host's.
 */
static void read_address(struct sweep *s, const struct netstate *actual, const struct netaddr *a)
{
    const struct netif *l = netstate_link(actual, a->link);
    uint16_t zone = zone_of(actual, a->link);
    if (zone == 0 && !ip_is_loopback(&a->prefix.ip))
        put(s, (struct lookup){0, EXIT_ADDRESSES, .ip = a->prefix.ip}, (struct connection_end){0});
    if (zone == 0 || l == NULL || l->kind != LINK_BRIDGE)
        return;
    add_inside(s, zone, &a->prefix);
    if (s->everything)
        sweep_flag(s, zone, NULL, SWEEP_NAT);
}

void sweep_nat_prepare(struct sweep *s, const struct netstate *actual)
{
    const char *link = "";
    uint16_t zone = 0;
    sweep_nat_done(s);
    if (!s->everything && !(s->any_flags & (SWEEP_NAT | SWEEP_DEPARTED | SWEEP_MOVED_IN)))
        return;
    for (const struct netelement *e = actual->elements.v; e < VEC_END(&actual->elements); e++) {
        sweep_balancer_read(s, e);
        read_switch_forward(s, e);
        read_switch_block(s, actual, e);
        if (e->part != PART_EXIT)
            continue;
        if (strcmp(link, e->link) != 0)
            zone = zone_of(actual, e->link);
        link = e->link;
        read_element(s, zone, e);
    }
    if (s->ranges.n > 1)
        qsort(s->ranges.v, s->ranges.n, sizeof(*s->ranges.v), range_cmp);
    for (size_t i = 0; i < actual->addrs.n; i++)
        read_address(s, actual, &actual->addrs.v[i]);
    for (size_t i = 0; i < actual->routes.n; i++)
        read_route(s, actual, &actual->routes.v[i]);
    if (s->everything)
        sweep_flag(s, 0, NULL, SWEEP_NAT);
}

static void subnets_free(void *list)
{
    free(((struct subnet_list *)list)->v);
    free(list);
}

void sweep_nat_done(struct sweep *s)
{
    map_done_with(&s->translations, free);
    map_done_with(&s->subnets, subnets_free);
    sweep_balancer_done(s);
    free(s->ranges.v);
    memset(&s->ranges, 0, sizeof(s->ranges));
}

/* --- connections ------------------------------------------------------------------------------ */

bool sweep_nat_is_inside(const struct sweep *s, uint16_t zone, const struct ip *ip)
{
    const struct subnet_list *list = map_get(&s->subnets, &zone, sizeof(zone));
    for (size_t i = 0; list != NULL && i < list->n; i++)
        if (prefix_contains(&list->v[i], ip))
            return true;
    return false;
}

bool sweep_nat_is_own(const struct sweep *s, uint16_t zone, const struct ip *ip)
{
    return get(s, (struct lookup){zone, EXIT_ADDRESSES, .ip = *ip}) != NULL;
}

static struct connection_end server_for(const struct sweep *s, const struct connection *c)
{
    const struct connection_end *d = &c->destination;
    const struct connection_end *to = get(
        s, (struct lookup){c->zone, EXIT_PORTS, d->port, c->protocol, d->ip});
    if (to != NULL)
        return *to;
    const struct ip *guest = get_in_range(
        s, (struct lookup){c->zone, EXIT_RANGES, d->port, c->protocol, d->ip});
    if (guest != NULL)
        return (struct connection_end){*guest, d->port};
    to = get(s, (struct lookup){c->zone, EXIT_FLOAT_IN, .ip = d->ip});
    return (struct connection_end){to != NULL ? to->ip : d->ip, d->port};
}

static bool has_right_source(const struct sweep *s, const struct connection *c)
{
    const struct ip *client = &c->client.ip, *server = &c->server.ip;
    bool is_hairpin = sweep_nat_is_own(s, c->zone, &c->destination.ip) &&
                      sweep_nat_is_own(s, c->zone, &c->source.ip);
    if (!sweep_nat_is_inside(s, c->zone, client) || sweep_nat_is_inside(s, c->zone, server) ||
        sweep_nat_is_own(s, c->zone, server))
        return ip_cmp(&c->source.ip, client) == 0 || is_hairpin;
    const struct connection_end *to = get(
        s, (struct lookup){c->zone, EXIT_FLOAT_OUT, .ip = *client});
    if (to == NULL)
        to = get(s, (struct lookup){c->zone, EXIT_SNAT, .ip.family = client->family});
    return ip_cmp(&c->source.ip, to != NULL ? &to->ip : client) == 0;
}

/* br_netfilter bridges a guest's flow to a forward and keeps its source port. The target's node
 * tracks it as a direct one, and that entry would clash with the translation once this node makes
 * it. */
static bool may_be_bridged(const struct sweep *s, const struct connection *c)
{
    return c->protocol == IPPROTO_UDP && sweep_nat_is_own(s, c->zone, &c->destination.ip) &&
           sweep_nat_is_inside(s, c->zone, &c->client.ip);
}

/* If the entry of a forward were only deleted, the old guest's next packet would open the same flow
 * from inside, because source NAT keeps a free port. */
static void visit_in_router(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit)
{
    const struct connection_end server = server_for(s, c);
    bool moved = !connection_end_equal(&server, &c->server);
    if (moved && (c->protocol == IPPROTO_TCP || c->protocol == IPPROTO_UDP) &&
        sweep_nat_is_own(s, c->zone, &c->destination.ip) &&
        connection_end_equal(&c->source, &c->client) &&
        !connection_end_equal(&c->destination, &c->server))
        *edit = (struct connection_edit){CONNECTION_REPLACE, .server = server};
    else if (moved && may_be_bridged(s, c))
        *edit = (struct connection_edit){CONNECTION_DELETE, .server = server};
    else if (moved || !has_right_source(s, c))
        edit->action = CONNECTION_DELETE;
}

/* Where a forward of the host's port leads now; family 0: there is none. */
static struct connection_end published_server(const struct sweep *s, const struct connection *c)
{
    const struct connection_end *d = &c->destination;
    const struct connection_end *single = get(
        s, (struct lookup){0, EXIT_PUBLISHED, d->port, c->protocol, {d->ip.family}});
    if (single != NULL)
        return *single;
    const struct ip *to = get_in_range(
        s, (struct lookup){0, EXIT_PUBLISHED_RANGES, d->port, c->protocol, {d->ip.family}});
    return (struct connection_end){to != NULL ? *to : (struct ip){0}, d->port};
}

static bool used_withdrawn_forward(const struct sweep *s, const struct connection *c)
{
    for (const struct range_translation *f = s->withdrawn.v; f < VEC_END(&s->withdrawn); f++)
        if (f->key.protocol == c->protocol && c->destination.port >= f->key.port &&
            c->destination.port <= f->last && ip_cmp(&f->to, &c->server.ip) == 0)
            return true;
    return false;
}

static bool leads_to_blocked_node(const struct sweep *s, const struct connection *c)
{
    return get(s, (struct lookup){0, EXIT_BLOCKED, .ip = c->server.ip}) != NULL &&
           ip_cmp(&c->source.ip, &c->client.ip) != 0 && sweep_nat_is_inside(s, 0, &c->client.ip);
}

/* The host keeps its TCP connections when a forward takes their port, and other programs keep their
 * translations. The entry of a switch's forward is replaced for the reason given above. */
static void visit_on_host(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit)
{
    const struct connection_end *d = &c->destination, to = published_server(s, c);
    bool is_stale;
    if (connection_end_equal(d, &c->server)) {
        is_stale = to.ip.family != 0 && sweep_nat_is_own(s, 0, &d->ip) &&
                   (c->protocol != IPPROTO_TCP || !c->answered);
    } else if (exit_is_address_on_host(&c->server.ip)) {
        is_stale = ip_cmp(&to.ip, &c->server.ip) != 0;
    } else {
        is_stale = used_withdrawn_forward(s, c) && !connection_end_equal(&to, &c->server);
        if (is_stale && connection_end_equal(&c->source, &c->client) &&
            (to.ip.family == 0 || !exit_is_address_on_host(&to.ip))) {
            *edit = (struct connection_edit){
                CONNECTION_REPLACE, .server = to.ip.family != 0 ? to : *d};
            return;
        }
    }
    if (is_stale || leads_to_blocked_node(s, c))
        edit->action = CONNECTION_DELETE;
}

/* br_netfilter bridges a local guest's connection to a forward without source NAT. From another
 * node it needs that, or the replies would bypass this one. */
static bool lacks_hairpin(const struct sweep *s, const struct connection *c)
{
    return c->zone != 0 && !connection_end_equal(&c->destination, &c->server) &&
           ip_cmp(&c->source.ip, &c->client.ip) == 0 &&
           sweep_nat_is_own(s, c->zone, &c->destination.ip) &&
           sweep_flags(s, c->zone, &c->client.ip) & SWEEP_DEPARTED;
}

void sweep_nat_visit(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit)
{
    if (sweep_balancer_visit(s, c, edit))
        return;
    if (lacks_hairpin(s, c)) {
        edit->action = CONNECTION_DELETE;
        return;
    }
    if (c->expected || !(sweep_flags(s, c->zone, NULL) & SWEEP_NAT))
        return;
    if (c->zone != 0)
        visit_in_router(s, c, edit);
    else
        visit_on_host(s, c, edit);
}
