/* learning_declared.c: the addresses that ports declare. Every node derives their entries from the
 * intent, and no learned binding overrides them. Bindings only say on which of a port's nodes its
 * guest is, and whether it uses its IPv6 address. */
#include "agent/overlay/learning_inner.h"

#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/attachments.h"
#include "agent/converge/converge.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/kinds/router.h"
#include "intent/ledger/port_address.h"
#include "netcfg/state/altname.h"

static struct declared *at(const struct map *m, const void *key, size_t n)
{
    return m->n > 0 ? map_get(m, key, n) : NULL;
}

const struct declared *declared_mac(const struct segment *s, const struct mac *mac)
{
    return at(&s->declared_macs, mac, sizeof(*mac));
}

const struct declared *declared_ip(const struct segment *s, const struct ip *ip)
{
    return at(&s->declared_ips, ip, sizeof(*ip));
}

/* --- answers ---------------------------------------------------------------------------------- */

static bool is_on(const struct declared *d, const node_id *node)
{
    for (size_t i = 0; i < d->nodes.n; i++)
        if (ID_EQ(&d->nodes.v[i], node))
            return true;
    return false;
}

bool declared_find(
    const struct segment *s, const struct mac *mac, const struct ip *ip, struct binding *ret)
{
    const struct declared *d = ip ? declared_ip(s, ip) : declared_mac(s, mac);
    if (!d)
        return false;
    if (!ip && bindings_find(bindings_of(s), &s->overlay, mac, NULL, ret) && is_on(d, &ret->node))
        return true;
    *ret = (struct binding){.overlay = s->overlay, .mac = d->mac, .node = d->nodes.v[0]};
    ret->local = ID_EQ(&ret->node, &s->agent->identity.self);
    if (ip)
        ret->ip = *ip;
    return true;
}

static const char *name_of(struct port *p)
{
    const struct netstate *actual = converge_last_actual(p->segment->agent);
    for (size_t i = 0; !p->name[0] && i < actual->links.n; i++)
        if (actual->links.v[i].index == p->link)
            memcpy(p->name, actual->links.v[i].name, sizeof(p->name));
    return p->name;
}

/* An interface that is too new to be known may be the port's. */
bool declared_permits_mac(struct port *p, const struct mac *mac)
{
    const struct agent *a = p->segment->agent;
    const struct declared *d = declared_mac(p->segment, mac);
    if (!d || !is_on(d, &a->identity.self))
        return !d;
    const struct object *port = intent_get(intent_in_effect(a), &d->port);
    const struct netif *l = netstate_named(
        converge_last_actual(a), port ? attached_ifname(a, port) : d->name);
    return (l && l->index == p->link) || !name_of(p)[0];
}

/* The guard drops a forged frame only after the packet socket has received it. */
bool declared_permits_ip(struct port *p, const struct mac *mac, const struct ip *ip)
{
    const struct segment *s = p->segment;
    const struct declared *d = declared_mac(s, mac);
    struct binding x;
    if (declared_ip(s, ip))
        return used_is_own(s, mac, ip);
    const struct object *port = !d && s->declared_names.n > 0 ? attached_port(s->agent, name_of(p))
                                                              : NULL;
    if (port)
        d = map_get_str(&s->declared_names, IFNAME_OF(port->name));
    if (!d || !d->guarded)
        return true;
    for (size_t i = 0; i < d->shared_n; i++)
        if (ip_cmp(&d->shared[i], ip) == 0)
            return true;
    if (ip->family != 6 || HAS(&s->shared, ip) ||
        !(ip_is_link_local(ip) || (s->subnet6.len > 0 && prefix_contains(&s->subnet6, ip))))
        return false;
    bool is_bound = bindings_find(bindings_of(s), &s->overlay, mac, ip, &x);
    const struct mac *holder = is_bound ? &x.mac : claims_holder(s, ip);
    if (holder && memcmp(holder, mac, sizeof(*mac)) != 0) { /* the first guest keeps it */
        claims_contest(p, holder, ip);
        return false;
    }
    if (is_bound)
        return true;
    bool has_own = d->own6.family && bindings_find(bindings_of(s), &s->overlay, mac, &d->own6, &x);
    return bindings_of_port(bindings_of(s), &s->overlay, p->link).ips <
           LEARNING_GUARDED_IPS_MAX + d->shared_n + has_own;
}

/* --- the tables ------------------------------------------------------------------------------- */

/* Of two ports that were given one address at the same time, all nodes choose the same. */
static bool claim(struct map *m, const void *key, size_t n, struct declared *d)
{
    const struct declared *rival = map_get(m, key, n);
    d->segment->contested |= rival && rival != d;
    if (rival && ID_CMP(&rival->port, &d->port) <= 0)
        return false;
    map_set(m, key, n, d);
    return true;
}

static bool release(struct map *m, const void *key, size_t n, const struct declared *d)
{
    return map_get(m, key, n) == d && map_remove(m, key, n);
}

static void count_shared(const struct declared *d, intptr_t change)
{
    struct map *m = &d->segment->shared;
    for (const struct ip *ip = d->shared; ip < ARRAY_END(d->shared, d->shared_n); ip++) {
        intptr_t users = (intptr_t)map_get(m, ip, sizeof(*ip)) + change;
        if (users > 0)
            map_set(m, ip, sizeof(*ip), (void *)users);
        else
            map_remove(m, ip, sizeof(*ip));
    }
}

/* Before the first dump the kernel's entries are unknown, and that dump writes all. */
static void rewrite(struct segment *s, const struct mac *mac, const struct ip *ip, unsigned flags)
{
    if (s->restored)
        entries_task(s, mac, ip, flags);
}

static void withdraw_rivals(const struct declared *d)
{
    struct segment *s = d->segment;
    struct bindings *b = bindings_of(s);
    struct binding x;
    time_ms now = agent_now(s->agent);
    if (bindings_find(b, &s->overlay, &d->mac, NULL, &x) && x.local && x.port != s->bridge &&
        !declared_permits_mac(port_of(s, x.port), &x.mac))
        bindings_withdraw(b, &s->overlay, &x.mac, NULL, now);
    for (size_t i = 0; i < d->ips_n; i++)
        if (bindings_find(b, &s->overlay, &d->mac, &d->ips[i], &x) &&
            !used_is_own(s, &x.mac, &x.ip))
            bindings_withdraw(b, &s->overlay, &x.mac, &d->ips[i], now);
}

/* Guests may have cached the former owner of an IPv4 address. An IPv6 address is not announced,
 * because its guest would take that for a duplicate. */
static void claim_all(struct declared *d)
{
    struct segment *s = d->segment;
    if (claim(&s->declared_macs, &d->mac, sizeof(d->mac), d))
        rewrite(s, &d->mac, NULL, 0);
    for (const struct ip *ip = d->ips; ip < ARRAY_END(d->ips, d->ips_n); ip++)
        if (claim(&s->declared_ips, ip, sizeof(*ip), d))
            rewrite(s, &d->mac, ip,
                ip->family == 4 && entries_may_announce(s->agent) ? SYNC_ANNOUNCE : 0);
    withdraw_rivals(d);
    used_review(s, &d->mac);
}

static void declare(struct declared *d)
{
    struct segment *s = d->segment;
    map_set(&s->agent->learning->declared, d->port.b, ID_BYTES, d);
    if (is_on(d, &s->agent->identity.self))
        map_set_str(&s->declared_names, d->name, d);
    count_shared(d, 1);
    claim_all(d);
}

static void declared_free(struct learning *l, struct declared *d)
{
    map_remove(&l->declared, d->port.b, ID_BYTES);
    free(d->nodes.v);
    free(d);
}

/* `next` replaces it, or is NULL. */
static void undeclare(struct declared *d, const struct declared *next)
{
    struct segment *s = d->segment;
    struct learning *l = s->agent->learning;
    bool contested = s->contested;
    void *other;
    used_forget(d, next);
    if (release(&s->declared_macs, &d->mac, sizeof(d->mac), d))
        rewrite(s, &d->mac, NULL, 0);
    for (const struct ip *ip = d->ips; ip < ARRAY_END(d->ips, d->ips_n); ip++)
        if (release(&s->declared_ips, ip, sizeof(*ip), d))
            rewrite(s, &d->mac, ip, 0);
    (void)release(&s->declared_names, d->name, strlen(d->name), d);
    count_shared(d, -1);
    declared_free(l, d);
    s->contested = false;
    for (size_t i = 0; contested && map_each(&l->declared, &i, NULL, NULL, &other);)
        if (((struct declared *)other)->segment == s)
            claim_all(other);
}

void declared_rewrite_all(struct segment *s)
{
    const void *key;
    void *d;
    for (size_t i = 0; map_each(&s->declared_macs, &i, &key, NULL, &d);)
        entries_task(s, key, NULL, 0);
    for (size_t i = 0; map_each(&s->declared_ips, &i, &key, NULL, &d);)
        entries_task(s, &((const struct declared *)d)->mac, key, 0);
}

void declared_done(struct segment *s)
{
    struct learning *l = s->agent->learning;
    void *d;
    for (size_t i = 0; map_each(&l->declared, &i, NULL, NULL, &d);)
        if (((struct declared *)d)->segment == s)
            declared_free(l, d);
    map_done(&s->declared_macs);
    map_done(&s->declared_ips);
    map_done(&s->declared_names);
    map_done(&s->shared);
}

/* --- reading the intent ----------------------------------------------------------------------- */

static void add_node(const struct agent *a, const char *name, struct declared *d)
{
    const struct cluster_member *m = members_named(a->members, name);
    if (m)
        VEC_PUSH(&d->nodes, m->is.id);
}

static void read_nodes(
    const struct agent *a, const struct intent *in, const struct object *o, struct declared *d)
{
    const struct object *node;
    for (size_t i = 0; o->nodes.type == NODES_LIST && i < o->nodes.n; i++)
        add_node(a, o->nodes.names[i], d);
    for (size_t i = 0; o->nodes.type != NODES_LIST && (node = intent_each(in, KIND_NODE, &i));)
        if (intent_on_node(in, o, node->name))
            add_node(a, node->name, d);
}

/* A port that was created without the quorum may have lost its address to another one. */
static bool has_lost(
    const struct agent *a, const struct object *port, const char *overlay, const struct ip *ip)
{
    const struct port_claim c = port_claim_of(overlay, ip);
    const object_id *owner = ledger_claim_owner(a->ledger, CLAIM_ADDRESS, PORT_CLAIM_KEY(&c));
    return owner && !ID_EQ(owner, &port->id);
}

/* `d` is zeroed. false: the port declares nothing in an overlay of this node. */
static bool read_port(
    const struct agent *a, const struct intent *in, const struct object *o, struct declared *d)
{
    const struct object *overlay = port_guest_mac(o, &d->mac) ? port_overlay(in, o) : NULL;
    const struct ip link_local = router_link_local();
    struct ip ip;
    d->segment = overlay ? map_get(&a->learning->segments, overlay->id.b, ID_BYTES) : NULL;
    if (!d->segment)
        return false;
    d->port = o->id;
    ifname_copy(d->name, o->name);
    d->guarded = port_is_guarded(in, o);
    if (port_ipv4(o, &ip) && !has_lost(a, o, overlay->name, &ip))
        d->ips[d->ips_n++] = ip;
    if (port_ipv6(in, o, &ip)) {
        d->ips[d->ips_n++] = ip;
        d->own6 = d->segment->routed ? ip : (struct ip){0};
    }
    if (d->segment->subnet6.len > 0)
        d->ips[d->ips_n++] = ip_eui64(&link_local, &d->mac);
    for (size_t i = 0; port_each_shared(o, &i, &ip);)
        d->shared[d->shared_n++] = ip;
    read_nodes(a, in, o, d);
    return d->nodes.n > 0;
}

static bool same_ips(const struct ip *x, size_t x_n, const struct ip *y, size_t y_n)
{
    bool same = x_n == y_n;
    for (size_t i = 0; same && i < x_n; i++)
        same = ip_cmp(&x[i], &y[i]) == 0;
    return same;
}

static bool is_same(const struct declared *x, const struct declared *y)
{
    return x->segment == y->segment && strcmp(x->name, y->name) == 0 &&
           memcmp(&x->mac, &y->mac, sizeof(x->mac)) == 0 && x->guarded == y->guarded &&
           ip_cmp(&x->own6, &y->own6) == 0 && same_ips(x->ips, x->ips_n, y->ips, y->ips_n) &&
           same_ips(x->shared, x->shared_n, y->shared, y->shared_n) && x->nodes.n == y->nodes.n &&
           memcmp(x->nodes.v, y->nodes.v, x->nodes.n * sizeof(*x->nodes.v)) == 0;
}

void declared_read(struct agent *a, const struct intent *in, const object_id *port)
{
    const struct object *o = intent_get(in, port);
    struct declared *was = at(&a->learning->declared, port->b, ID_BYTES);
    struct declared *d = MEM_NEW(struct declared);
    bool declares = o && o->kind == KIND_PORT && read_port(a, in, o, d);
    bool same = declares && was && is_same(was, d);
    if (was && !same)
        undeclare(was, declares ? d : NULL);
    if (declares && !same) {
        declare(d);
        return;
    }
    free(d->nodes.v);
    free(d);
}

static void read_visited(void *ctx, const struct object *port)
{
    declared_read(ctx, intent_in_effect(ctx), &port->id);
}

void declared_read_overlay(struct agent *a, const struct intent *in, const struct object *overlay)
{
    overlay_visit_ports(in, overlay, read_visited, a);
}

void declared_read_all(struct agent *a, const struct intent *in)
{
    struct learning *l = a->learning;
    const struct object *o;
    void *d;
    for (size_t i = 0; map_each(&l->declared, &i, NULL, NULL, &d);)
        if (!intent_get(in, &((struct declared *)d)->port))
            undeclare(d, NULL);
    for (size_t i = 0; l->segments.n > 0 && (o = intent_each(in, KIND_PORT, &i));)
        declared_read(a, in, &o->id);
}
