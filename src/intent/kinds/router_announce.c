/* router_announce.c: see intent/kinds/router_announce.h. */
#include "intent/kinds/router_announce.h"

#include <stdlib.h>

#include "base/map.h"
#include "base/mem.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/router_addresses.h"
#include "intent/kinds/router_balancer.h"

bool router_announces(const struct object *router)
{
    return router && value_get_bool(router->spec, "announce", false) &&
           router_exit_of(router).type == EXIT_SWITCH;
}

bool router_announces_subnets(const struct object *router)
{
    return router_announces(router) && !router_exit_of(router).nat;
}

const struct object *exit_routing_switch(
    const struct intent *in, const struct object *router, const char *node, uint8_t family)
{
    const struct router_exit x = router_exit_of(router);
    const struct object *o = x.type == EXIT_SWITCH && node
                                 ? intent_find(in, KIND_SWITCH, x.switch_name, node, NULL)
                                 : NULL;
    struct static_address a;
    for (size_t i = 0; o && addresses_each(o, node, &i, &a);)
        if (ip_cmp(&a.prefix.ip, family == 4 ? &x.gateway4 : &x.gateway6) == 0 &&
            prefix_contains(&a.prefix, family == 4 ? &x.address4.ip : &x.address6.ip))
            return o;
    return NULL;
}

struct collection {
    struct prefix own[2]; /* IPv4, IPv6 */
    bool is_routed[2];
    struct map seen;
    struct announcements *ret;
};

/* On a shared segment, the outside reaches the exit's own subnet without a route. */
static void add(struct collection *c, struct prefix p, const struct object *origin)
{
    const size_t f = p.ip.family == 6;
    if (c->own[f].ip.family != 0 && (c->is_routed[f] || !prefix_contains(&c->own[f], &p.ip)) &&
        !map_set(&c->seen, &p, sizeof(p), c))
        VEC_PUSH(c->ret, ((struct announcement){p, c->own[f].ip, origin, c->is_routed[f]}));
}

static void add_address(struct collection *c, const struct ip *ip, const struct object *router)
{
    if (ip->family != 0)
        add(c, (struct prefix){*ip, (uint8_t)ip_bits(ip)}, router);
}

static void add_networks(struct collection *c, const struct intent *in, const struct object *router)
{
    struct address_table t;
    router_own_addresses(in, router, &t);
    address_table_keep_outermost(&t, ADDRESSES_OF_GUESTS);
    for (size_t i = 0; i < t.n; i++)
        add(c, t.v[i].prefix, t.v[i].owner);
    free(t.v);
}

void announcements_of(const struct intent *in, const struct object *router, const char *node,
    struct announcements *ret)
{
    *ret = (struct announcements){0};
    if (!router_announces(router))
        return;
    const struct router_exit x = router_exit_of(router);
    struct collection c = {{x.address4, x.address6}, .ret = ret};
    struct router_forward f;
    for (size_t i = 0; i < ARRAY_LEN(c.own); i++) {
        c.is_routed[i] = exit_routing_switch(in, router, node ? node : x.nodes[0], i ? 6 : 4) !=
                         NULL;
        if (x.nat)
            add_address(&c, &c.own[i].ip, router);
    }
    if (!x.nat)
        add_networks(&c, in, router);
    for (size_t i = 0; router_each_listener(router, &i, &f);)
        add_address(&c, &f.address, router);
    map_done(&c.seen);
}
