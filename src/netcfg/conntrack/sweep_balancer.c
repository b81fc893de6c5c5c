/* sweep_balancer.c: the connections to load balancers (nftables/part_balancer.h).
 *
 * A connection stays with its target when the buckets change. Only the target's state counts. */
#include <linux/netfilter/nf_conntrack_tcp.h>
#include <netinet/in.h>
#include <stdlib.h>

#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/router_balancer.h"
#include "netcfg/conntrack/sweep_parts.h"
#include "netcfg/nftables/part_balancer.h"

struct endpoint_key { /* has no padding */
    uint16_t zone, port;
    uint8_t protocol;
    struct ip ip;
};

struct target_list {
    struct swept_target {
        struct connection_end end;
        unsigned flags; /* enum target_flag */
    } * v;
    size_t n, cap;
    unsigned best_rank;
    char vrf[IFNAME_BYTES];
};

static bool is_target(const struct netelement *e)
{
    return e->part == PART_BALANCER &&
           (e->set == BALANCER_TARGETS || e->set == BALANCER_TARGETS + 1);
}

void sweep_balancer_note(struct sweep *s, const struct netelement *e)
{
    if (is_target(e))
        sweep_flag(s, (uint16_t)element_field(e, 0).number, NULL, SWEEP_NAT);
}

void sweep_balancer_read(struct sweep *s, const struct netelement *e)
{
    if (!is_target(e))
        return;
    uint32_t service = element_field(e, 2).number;
    struct endpoint_key key = {(uint16_t)element_field(e, 0).number, (uint16_t)service,
        (uint8_t)(service >> 16), element_field(e, 1).ip};
    const struct swept_target t = {
        {element_field(e, 3).ip, (uint16_t)element_field(e, 4).number}, element_data(e, 0).number};
    struct target_list *list = map_get(&s->balancers, &key, sizeof(key));
    if (list == NULL) {
        list = MEM_NEW(struct target_list);
        ifname_copy(list->vrf, e->link);
        map_set(&s->balancers, &key, sizeof(key), list);
    }
    VEC_PUSH(list, t);
    if (target_rank(t.flags) > list->best_rank)
        list->best_rank = target_rank(t.flags);
    key.ip = t.end.ip;
    key.port = t.end.port;
    map_set(&s->targets, &key, sizeof(key), s);
}

static void list_free(void *list)
{
    free(((struct target_list *)list)->v);
    free(list);
}

void sweep_balancer_done(struct sweep *s)
{
    map_done_with(&s->balancers, list_free);
    map_done(&s->targets);
}

/* --- connections ------------------------------------------------------------------------------ */

static const void *find(
    const struct map *m, const struct connection *c, const struct connection_end *end)
{
    const struct endpoint_key key = {c->zone, end->port, c->protocol, end->ip};
    return map_get(m, &key, sizeof(key));
}

static bool is_used(const struct target_list *l, const struct swept_target *t)
{
    return target_rank(t->flags) == l->best_rank;
}

/* A flow stays with a draining target while that is up.
 * An untranslated connection is older than the balancer, and may use a forward on another node. */
static bool may_go_on(const struct target_list *l, const struct connection *c)
{
    bool is_established = c->protocol == IPPROTO_TCP && c->answered;
    for (const struct swept_target *t = l->v; t < VEC_END(l); t++)
        if (connection_end_equal(&t->end, &c->server))
            return is_established || t->flags & TARGET_UP || is_used(l, t);
    return is_established && connection_end_equal(&c->destination, &c->server);
}

/* By rendezvous hashing of the client's address, so that all its flows move together. */
static struct connection_end successor(const struct target_list *l, const struct connection *c)
{
    uint64_t seed = map_hash(0, &c->client.ip, sizeof(c->client.ip)), most = 0;
    struct connection_end best = c->destination;
    for (const struct swept_target *t = l->v; t < VEC_END(l); t++) {
        uint64_t weight = map_hash(seed + t->end.port, &t->end.ip, sizeof(t->end.ip));
        if (is_used(l, t) && weight >= most) {
            most = weight;
            best = t->end;
        }
    }
    return best;
}

static bool may_wait_for_data(const struct connection *c)
{
    return c->answered && c->tcp_state >= TCP_CONNTRACK_ESTABLISHED &&
           c->tcp_state <= TCP_CONNTRACK_CLOSE_WAIT;
}

/* The target that refuses the connection of a removed one; NULL: there is none. A client that
 * reached itself would need source NAT. */
static const struct swept_target *refuser(const struct target_list *l, const struct connection *c)
{
    const struct swept_target *best = NULL;
    for (const struct swept_target *t = l->v; t < VEC_END(l); t++)
        if (ip_cmp(&t->end.ip, &c->client.ip) != 0 &&
            (best == NULL || (t->flags & TARGET_UP) > (best->flags & TARGET_UP)))
            best = t;
    return best;
}

/* The entry that a client's former node keeps, and the one that its new node had for a target
 * there, both have the reply tuple that the connection needs now. */
static bool has_migrated(const struct sweep *s, const struct connection *c)
{
    unsigned flags = sweep_flags(s, c->zone, &c->client.ip);
    if (!connection_end_equal(&c->destination, &c->server))
        return flags & SWEEP_DEPARTED && c->labels & BALANCED_BIT &&
               find(&s->balancers, c, &c->destination) != NULL;
    return (flags & SWEEP_MOVED_IN && find(&s->targets, c, &c->server) != NULL) ||
           (sweep_flags(s, c->zone, &c->server.ip) & SWEEP_MOVED_IN &&
               find(&s->targets, c, &c->client) != NULL);
}

bool sweep_balancer_visit(
    const struct sweep *s, const struct connection *c, struct connection_edit *edit)
{
    if (s->balancers.n == 0)
        return false;
    if (has_migrated(s, c)) {
        edit->action = CONNECTION_DELETE;
        return true;
    }
    const struct target_list *l = find(&s->balancers, c, &c->destination);
    if (l == NULL || may_go_on(l, c))
        return l != NULL;
    const struct swept_target *other = may_wait_for_data(c) ? refuser(l, c) : NULL;
    if (other != NULL) { /* its firewall has yet to admit the connection */
        *edit = (struct connection_edit){CONNECTION_REPLACE,
            (c->labels & FW_CLIENT_BITS) | BALANCED_BIT, .server = other->end, .resets_in = l->vrf};
        return true;
    }
    /* As for a forward, the old target could otherwise reopen the flow through source NAT. */
    if (!sweep_nat_is_inside(s, c->zone, &c->client.ip) && c->server.port == c->destination.port &&
        sweep_nat_is_own(s, c->zone, &c->destination.ip))
        *edit = (struct connection_edit){CONNECTION_REPLACE, .server = successor(l, c)};
    else
        edit->action = CONNECTION_DELETE;
    return true;
}
