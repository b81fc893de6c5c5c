/* used_prefixes.c: see converge/used_prefixes.h. */
#include "agent/converge/used_prefixes.h"

#include <string.h>

#include "agent/cluster/members.h"
#include "agent/converge/converge_inner.h"
#include "base/mem.h"

static void add(struct map *to, const struct prefix *p)
{
    map_set(to, p, sizeof(*p), to);
}

static void add_ip(struct used_prefixes *u, const struct ip *ip)
{
    if (ip->family != 0)
        add(&u->subnets, &(struct prefix){*ip, (uint8_t)ip_bits(ip)});
}

static void collect(struct used_prefixes *u, const struct netstate *s)
{
    for (const struct netaddr *x = s->addrs.v; x < VEC_END(&s->addrs); x++) {
        add(&u->subnets, &x->prefix);
        add_ip(u, &x->peer);
    }
    for (const struct netroute *r = s->routes.v; r < VEC_END(&s->routes); r++) {
        add(&u->destinations, &r->dst);
        add_ip(u, &r->via);
        for (size_t i = 0; i < r->more_n; i++)
            add_ip(u, &r->more[i].via);
    }
    for (size_t i = 0; i < s->discards.n; i++)
        add(&u->destinations, &s->discards.v[i].dst);
    for (size_t i = 0; i < s->fdb.n; i++)
        add_ip(u, &s->fdb.v[i].dst);
    for (size_t i = 0; i < s->wireguards.n; i++)
        add_ip(u, &s->wireguards.v[i].endpoint);
    for (const struct netif *l = s->links.v; l < VEC_END(&s->links); l++) {
        if (netif_has(l, NA_VX_LOCAL))
            add_ip(u, &l->attr[NA_VX_LOCAL].ip);
        if (netif_has(l, NA_VX_REMOTE))
            add_ip(u, &l->attr[NA_VX_REMOTE].ip);
    }
    for (size_t i = 0; i < s->filters.n; i++) /* a tunnel that learns by gossip may have no entry */
        if (s->filters.v[i].role == FILTER_ENDPOINT)
            add_ip(u, &s->filters.v[i].peer);
}

static const struct used_prefixes *current(struct agent *a)
{
    struct used_prefixes *u = &a->converge->link_events.used;
    uint64_t renders = 0;
    for (size_t i = 0; i < FULL_REASONS; i++)
        renders += a->converge->stats.renders.applied[i];
    if (u->renders != renders) {
        used_prefixes_done(u);
        collect(u, converge_desired(a));
        u->renders = renders;
    }
    return u;
}

static bool has_member(const struct agent *a, const struct prefix *subnet)
{
    for (size_t i = 0; i < a->members->n; i++) {
        const struct member_record *m = &a->members->v[i]->is;
        for (size_t k = 0; k < m->at_n; k++)
            if (prefix_contains(subnet, &m->at[k].ip))
                return true;
    }
    return false;
}

bool subnet_is_used(struct agent *a, const struct prefix *subnet)
{
    const struct used_prefixes *u = current(a);
    const void *key;
    for (size_t i = 0; map_each(&u->subnets, &i, &key, NULL, NULL);) {
        const struct prefix *used = key;
        if (prefix_contains(subnet, &used->ip) || prefix_contains(used, &subnet->ip))
            return true;
    }
    return subnet->len == 0 || has_member(a, subnet);
}

bool route_is_used(struct agent *a, const struct prefix *destination)
{
    return map_get(&current(a)->destinations, destination, sizeof(*destination)) ||
           subnet_is_used(a, destination);
}

void used_prefixes_done(struct used_prefixes *u)
{
    map_done(&u->subnets);
    map_done(&u->destinations);
    *u = (struct used_prefixes){0};
}
