/* router_host_ports.c: see intent/kinds/router_host_ports.h. */
#include "intent/kinds/router_host_ports.h"

#include <stdlib.h>

#include "base/mem.h"
#include "intent/kinds/guest_network.h"
#include "intent/kinds/router_balancer.h"

/* Entries may overlap, so each knows which one up to it ends last. */
struct host_port_entry {
    uint32_t first, last; /* see position_of */
    size_t furthest;
    const void *item;
};

static uint32_t position_of(const struct router_forward *f, uint16_t port)
{
    return (uint32_t)f->type << 24 | (uint32_t)f->to.family << 16 | port;
}

void host_port_index_add(
    struct host_port_index *x, const struct router_forward *f, const void *item)
{
    VEC_PUSH(x, ((struct host_port_entry){
                    position_of(f, f->port), position_of(f, f->port_last), .item = item}));
}

static int entry_cmp(const void *a, const void *b)
{
    const struct host_port_entry *x = a, *y = b;
    return (x->first > y->first) - (x->first < y->first);
}

void host_port_index_sort(struct host_port_index *x)
{
    if (x->n > 1)
        qsort(x->v, x->n, sizeof(*x->v), entry_cmp);
    for (size_t i = 0, furthest = 0; i < x->n; i++) {
        if (x->v[i].last > x->v[furthest].last)
            furthest = i;
        x->v[i].furthest = furthest;
    }
}

const void *host_port_index_find(const struct host_port_index *x, const struct router_forward *f)
{
    size_t low = 0, high = x->n;
    while (low < high) {
        size_t middle = low + (high - low) / 2;
        if (x->v[middle].first <= position_of(f, f->port_last))
            low = middle + 1;
        else
            high = middle;
    }
    const struct host_port_entry *e = low > 0 ? &x->v[x->v[low - 1].furthest] : NULL;
    return e && e->last >= position_of(f, f->port) ? e->item : NULL;
}

bool router_forwards_host_ports(const struct object *router)
{
    return (router->kind == KIND_ROUTER || switch_has_nat(router)) &&
           value_get(router->spec, "forwards") && router_exit_of(router).type == EXIT_HOST &&
           router_each_listener(router, &(size_t){0}, &(struct router_forward){0});
}

const struct object *host_port_users_each(const struct intent *in, struct host_port_cursor *c)
{
    static const enum kind kinds[] = {KIND_ROUTER, KIND_SWITCH};
    const struct object *o;
    for (; c->kind < ARRAY_LEN(kinds); c->kind++, c->at = 0)
        while ((o = intent_each(in, (int)kinds[c->kind], &c->at)))
            if (router_forwards_host_ports(o))
                return o;
    return NULL;
}

bool routers_share_host(const struct intent *in, const struct object *a, const struct object *b)
{
    const struct router_exit of_a = router_exit_of(a);
    const struct router_exit x = of_a.nodes_n > 0 ? of_a : router_exit_of(b);
    const char *node;
    for (size_t i = 0; i < x.nodes_n; i++)
        if (exit_uses_host(in, a, x.nodes[i]) && exit_uses_host(in, b, x.nodes[i]))
            return true;
    for (size_t i = 0; x.nodes_n == 0 && (node = intent_each_node_of(in, a, &i));)
        if (exit_uses_host(in, a, node) && exit_uses_host(in, b, node))
            return true;
    return false;
}

const struct object *router_forwarding_udp(const struct intent *in, uint16_t port)
{
    const struct object *router;
    struct router_forward f;
    for (struct host_port_cursor i = {0}; (router = host_port_users_each(in, &i));)
        for (size_t k = 0; router_each_listener(router, &k, &f);)
            if (forward_has_port(&f, FORWARD_UDP, port))
                return router;
    return NULL;
}
