/* transfer.c: see conntrack/transfer.h.
 *
 *     timeout in seconds                     4 bytes
 *     flags                                  2 bytes
 *     TCP state, protocol                    1 byte each
 *     client, destination, server, source    an address and a port each */
#include "netcfg/conntrack/transfer.h"

#include <linux/netfilter/nf_conntrack_tcp.h>
#include <netinet/in.h>
#include <stdlib.h>
#include <string.h>

#include "base/be64.h"
#include "base/mem.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_exit.h"
#include "netcfg/kinds/router.h"
#include "netcfg/nftables/labels.h"

enum { IS_ANSWERED = 1 << 0, IS_BALANCED_CONNECTION = 1 << 1 };

_Static_assert(FW_SERVER_ADMITTED == FW_CLIENT_ADMITTED << 1 &&
                   FW_SERVER_INBOUND == FW_CLIENT_INBOUND << 1 &&
                   FW_SERVER_OUTBOUND == FW_CLIENT_OUTBOUND << 1,
    "see admission_of");

/* --- scopes ----------------------------------------------------------------------------------- */

static int by_address(const void *x, const void *y)
{
    const struct prefix *a = x, *b = y;
    int c = ip_cmp(&a->ip, &b->ip);
    return c != 0 ? c : a->len - b->len;
}

static void set_sort(struct prefix_set *s)
{
    size_t kept = 0;
    if (s->n > 1)
        qsort(s->v, s->n, sizeof(*s->v), by_address);
    for (size_t i = 0; i < s->n; i++)
        if (kept == 0 || !prefix_contains(&s->v[kept - 1], &s->v[i].ip))
            s->v[kept++] = s->v[i];
    s->n = kept;
}

static int ip_to_prefix(const void *ip, const void *prefix)
{
    return prefix_contains(prefix, ip) ? 0 : ip_cmp(ip, &((const struct prefix *)prefix)->ip);
}

static bool set_has(const struct prefix_set *s, const struct ip *ip)
{
    return s->n > 0 && bsearch(ip, s->v, s->n, sizeof(*s->v), ip_to_prefix) != NULL;
}

static void set_add_ip(struct prefix_set *s, const struct ip *ip)
{
    VEC_PUSH(s, ((struct prefix){*ip, (uint8_t)ip_bits(ip)}));
}

static void add_inside(
    const struct netstate *s, const struct router_ids *ids, struct prefix_set *to)
{
    for (const struct netaddr *a = s->addrs.v; a < VEC_END(&s->addrs); a++) {
        const struct netif *l = netstate_link(s, a->link);
        if (l != NULL && l->kind == LINK_BRIDGE && !ip_is_link_local(&a->prefix.ip) &&
            strcmp(netif_name(l, NA_MASTER), ids->vrf) == 0)
            VEC_PUSH(to, prefix_network(&a->prefix));
    }
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++)
        if (r->table == ids->table && r->proto == NET_PROTO && r->dst.len > 0)
            VEC_PUSH(to, r->dst);
}

static void add_port(const struct intent *in, const struct object *port, struct prefix_set *to)
{
    struct ip ip;
    if (port_ipv4(port, &ip))
        set_add_ip(to, &ip);
    if (port_ipv6(in, port, &ip))
        set_add_ip(to, &ip);
}

bool transfer_scope_of(const struct intent *in, const struct object *router_or_port,
    const struct netstate *actual, struct transfer_scope *ret)
{
    const struct object *o = router_or_port;
    const struct object *router = o != NULL && o->kind == KIND_PORT ? port_router(in, o) : o;
    struct exit_addresses own;
    struct router_ids ids;
    *ret = (struct transfer_scope){0};
    if (router == NULL || router->kind != KIND_ROUTER || !netstate_router_ids(actual, router, &ids))
        return false;
    *ret = (struct transfer_scope){
        ids.zone, o == router ? TRANSFER_EXIT : TRANSFER_CLIENT, router_exit_of(router).nat};
    add_inside(actual, &ids, &ret->inside);
    if (o == router) {
        exit_addresses_of(router, &own);
        for (size_t i = 0; i < own.n; i++)
            set_add_ip(&ret->addresses, &own.v[i].ip);
        free(own.v);
    } else {
        add_port(in, o, &ret->addresses);
    }
    set_sort(&ret->inside);
    set_sort(&ret->addresses);
    return ret->addresses.n > 0;
}

void transfer_scope_done(struct transfer_scope *s)
{
    free(s->inside.v);
    free(s->addresses.v);
    *s = (struct transfer_scope){0};
}

static bool is_outside(const struct transfer_scope *s, const struct ip *ip)
{
    return !set_has(&s->inside, ip) && !set_has(&s->addresses, ip) && !ip_is_multicast(ip) &&
           !ip_is_link_local(ip) && !ip_is_loopback(ip);
}

/* A guest's own node translates its connections to load balancers. */
static bool passes_exit(const struct transfer_scope *s, const struct connection *c)
{
    bool from_inside = set_has(&s->inside, &c->client.ip);
    bool to_inside = set_has(&s->inside, &c->server.ip);
    bool keeps_source = ip_cmp(&c->source.ip, &c->client.ip) == 0;
    bool has_own_source = from_inside && set_has(&s->addresses, &c->source.ip);
    if (from_inside && c->labels & BALANCED_BIT)
        return false;
    if (!connection_end_equal(&c->destination, &c->server))
        return to_inside && set_has(&s->addresses, &c->destination.ip) &&
               (keeps_source || has_own_source);
    if (!keeps_source)
        return has_own_source && !to_inside;
    return !s->nat &&
           (from_inside ? is_outside(s, &c->server.ip) : to_inside && is_outside(s, &c->client.ip));
}

/* A target that reaches itself sees the load balancer's address. A direct connection to a target
 * may have got another source port. */
static bool is_of_client(const struct transfer_scope *s, const struct connection *c)
{
    bool keeps_source = ip_cmp(&c->source.ip, &c->client.ip) == 0;
    if (!set_has(&s->addresses, &c->client.ip) || !set_has(&s->inside, &c->server.ip))
        return false;
    if (connection_end_equal(&c->destination, &c->server))
        return keeps_source && c->source.port != c->client.port;
    return c->labels & BALANCED_BIT &&
           (keeps_source || ip_cmp(&c->source.ip, &c->destination.ip) == 0);
}

bool transfer_covers(const struct transfer_scope *s, const struct connection *c)
{
    return c->zone == s->zone && !c->expected &&
           (c->protocol == IPPROTO_TCP || c->protocol == IPPROTO_UDP) &&
           (s->type == TRANSFER_EXIT ? passes_exit(s, c) : is_of_client(s, c));
}

/* --- the encoding ----------------------------------------------------------------------------- */

bool connection_is_closed(const struct connection *c)
{
    return c->protocol == IPPROTO_TCP &&
           (c->tcp_state < TCP_CONNTRACK_SYN_RECV || c->tcp_state >= TCP_CONNTRACK_TIME_WAIT);
}

size_t connection_encode(const struct connection *c, uint8_t ret[CONNECTION_BYTES_MAX])
{
    const struct connection_end *ends[] = {&c->client, &c->destination, &c->server, &c->source};
    const size_t bytes = c->client.ip.family == 4 ? 4 : 16;
    uint64_t flags = (c->answered ? IS_ANSWERED : 0) |
                     (c->labels & BALANCED_BIT ? IS_BALANCED_CONNECTION : 0);
    uint8_t *p = put_be64(ret,
        (uint64_t)c->timeout_s << 32 | flags << 16 | (uint64_t)c->tcp_state << 8 | c->protocol);
    for (size_t i = 0; i < ARRAY_LEN(ends); i++) {
        memcpy(p, ends[i]->ip.b, bytes);
        p += bytes;
        *p++ = (uint8_t)(ends[i]->port >> 8);
        *p++ = (uint8_t)ends[i]->port;
    }
    return (size_t)(p - ret);
}

bool connection_decode(
    const struct transfer_scope *s, const uint8_t *p, size_t n, struct connection *ret)
{
    struct connection_end *ends[] = {&ret->client, &ret->destination, &ret->server, &ret->source};
    const size_t bytes = n == CONNECTION_BYTES_MAX ? 16 : 4;
    if (n != sizeof(uint64_t) + ARRAY_LEN(ends) * (bytes + 2))
        return false;
    const uint64_t head = get_be64(p), flags = head >> 16, timeout_s = head >> 32;
    *ret = (struct connection){.zone = s->zone,
        .protocol = (uint8_t)head,
        .labels = flags & IS_BALANCED_CONNECTION ? BALANCED_BIT : 0,
        .answered = (flags & IS_ANSWERED) != 0,
        .tcp_state = (uint8_t)(head >> 8),
        .timeout_s = timeout_s < CONNECTION_TIMEOUT_MAX_S ? (uint32_t)timeout_s
                                                          : CONNECTION_TIMEOUT_MAX_S};
    p += sizeof(uint64_t);
    for (size_t i = 0; i < ARRAY_LEN(ends); i++, p += bytes + 2) {
        ends[i]->ip.family = bytes == 4 ? 4 : 6;
        memcpy(ends[i]->ip.b, p, bytes);
        ends[i]->port = (uint16_t)(p[bytes] << 8 | p[bytes + 1]);
    }
    return ret->tcp_state <= (ret->protocol == IPPROTO_TCP ? TCP_CONNTRACK_CLOSE : 0) &&
           transfer_covers(s, ret);
}

/* --- the entries that a node has already ------------------------------------------------------ */

static bool has_ends(const struct connection *c, const struct connection_end *client,
    const struct connection_end *destination, const struct connection_end *server,
    const struct connection_end *source)
{
    return connection_end_equal(&c->client, client) &&
           connection_end_equal(&c->destination, destination) &&
           connection_end_equal(&c->server, server) && connection_end_equal(&c->source, source);
}

bool connection_is_same(const struct connection *a, const struct connection *b)
{
    return a->protocol == b->protocol &&
           has_ends(a, &b->client, &b->destination, &b->server, &b->source);
}

/* As the bits of a client. An entry that began in the middle of a connection may be reversed. */
static uint32_t admission_of(const struct connection *c, const struct connection_end *end)
{
    if (connection_end_equal(&c->client, end))
        return c->labels & FW_CLIENT_BITS;
    return connection_end_equal(&c->server, end) ? (c->labels & FW_SERVER_BITS) >> 1 : 0;
}

uint32_t connection_inherited_labels(const struct connection *c, const struct connection *of_client,
    const struct connection *of_server)
{
    return admission_of(of_client, &c->client) | admission_of(of_server, &c->server) << 1;
}

void connection_add_admitted_ends(
    const struct transfer_scope *s, const struct connection *c, struct connections_list *to)
{
    struct connection client = *c, server = *c;
    client.server = c->destination;
    client.source = c->client;
    client.labels = c->labels & FW_CLIENT_BITS;
    server.client = c->source;
    server.destination = c->server;
    server.labels = c->labels & FW_SERVER_BITS;
    if (client.labels != 0 && s->type == TRANSFER_EXIT)
        VEC_PUSH(to, client);
    if (server.labels != 0)
        VEC_PUSH(to, server);
}
