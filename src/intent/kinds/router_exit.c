/* router_exit.c: see intent/kinds/router_exit.h. */
#include "intent/kinds/router_exit.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/guest_port.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/static_entries.h"
#include "intent/project/project.h"

static struct prefix host_prefix(const struct ip *ip)
{
    return (struct prefix){*ip, (uint8_t)ip_bits(ip)};
}

bool exits_exist(const struct intent *in)
{
    const struct object *o;
    for (size_t i = 0; (o = intent_each(in, KIND_ROUTER, &i));)
        if (router_exit_of(o).type != EXIT_NONE)
            return true;
    return false;
}

int exit_node_index(const struct router_exit *x, const char *node)
{
    for (size_t i = 0; node && i < x->nodes_n; i++)
        if (strcmp(x->nodes[i], node) == 0)
            return (int)i;
    return -1;
}

bool exit_has_family(const struct intent *in, const struct object *router, uint8_t family)
{
    struct router_exit x = router_exit_of(router);
    const struct object *overlay;
    struct prefix subnet;
    if (x.type != EXIT_HOST)
        return x.type == EXIT_SWITCH && (family == 4 ? x.address4 : x.address6).ip.family != 0;
    for (size_t i = 0; family == 6 && (overlay = router_each_overlay(in, router, &i));)
        if (overlay_subnet(overlay, 6, &subnet))
            return true;
    return family == 4;
}

static void address_add(struct exit_addresses *l, struct prefix p)
{
    for (size_t i = 0; i < l->n; i++)
        if (ip_cmp(&l->v[i].ip, &p.ip) == 0)
            return;
    if (p.ip.family != 0)
        VEC_PUSH(l, p);
}

void exit_addresses_of(const struct object *router, struct exit_addresses *ret)
{
    struct router_exit x = router_exit_of(router);
    struct router_forward f;
    *ret = (struct exit_addresses){0};
    if (x.type != EXIT_SWITCH)
        return;
    address_add(ret, x.address4);
    address_add(ret, x.address6);
    for (size_t i = 0; router_each_listener(router, &i, &f);)
        address_add(ret, host_prefix(&f.address));
}

bool exit_uses_host(const struct intent *in, const struct object *router, const char *node)
{
    const struct router_exit x = router_exit_of(router);
    return x.type == EXIT_HOST && intent_on_node(in, router, node) &&
           (x.nodes_n == 0 || router_exit_has_node(&x, node));
}

bool exit_forward_is_on(const struct intent *in, const struct object *router,
    const struct router_forward *f, const char *node)
{
    const struct object *overlay = router_overlay_of(in, router, &f->to), *port;
    bool has_port = false;
    struct ip own;
    if (router_exit_of(router).nodes_n > 0)
        return true;
    /* The index has only IPv4 addresses, and one of the ports that share an address. */
    port = f->to_name[0] || f->to.family == 4 ? forward_port(in, router, f) : NULL;
    if (port && (f->to_name[0] || (port_ipv4(port, &own) && ip_cmp(&own, &f->to) == 0)))
        return intent_on_node(in, port, node);
    for (size_t i = 0; overlay && (port = overlay_each_port(in, overlay, &i));) {
        if (!forward_matches(in, f, port))
            continue;
        if (intent_on_node(in, port, node))
            return true;
        has_port = true;
    }
    return !has_port;
}

/* --- blocked destinations --------------------------------------------------------------------- */

static void block(
    struct blocked_prefixes *l, struct prefix p, enum blocked_reason reason, const struct object *o)
{
    if (p.ip.family != 0)
        VEC_PUSH(l, ((struct blocked_prefix){prefix_network(&p), reason, o}));
}

/* Link-local addresses include a cloud's metadata service; the last prefix has the host ends of
 * other routers' exits. */
static void block_reserved(struct blocked_prefixes *l)
{
    static const char *const texts[] = {"0.0.0.0/8", "127.0.0.0/8", "169.254.0.0/16", "224.0.0.0/3",
        "::/80", "fe80::/10", "ff00::/8", EXIT_LINK_PREFIX6};
    struct prefix p;
    for (size_t i = 0; i < ARRAY_LEN(texts); i++)
        if (prefix_parse(texts[i], &p) == 0)
            block(l, p, BLOCKED_RESERVED, NULL);
}

/* A node also reports the subnets of its underlay interfaces, which kar may not have configured. */
static void block_node(struct blocked_prefixes *l, const struct object *node)
{
    const struct value *list = value_get(node->spec, HOST_ADDRESSES_FIELD);
    const struct value *endpoints = value_get(node->spec, "addresses");
    struct prefix p;
    uint16_t port;
    for (size_t i = 0; value_is(endpoints, VALUE_LIST) && i < endpoints->n; i++)
        if (value_is(endpoints->v[i], VALUE_TEXT) &&
            ip_port_parse(endpoints->v[i]->s, 1, &p.ip, &port) == 0)
            block(l, host_prefix(&p.ip), BLOCKED_NODE, node);
    for (size_t i = 0; value_is(list, VALUE_LIST) && i < list->n; i++)
        if (value_is(list->v[i], VALUE_TEXT) && prefix_parse(list->v[i]->s, &p) == 0)
            block(l, p, p.len == ip_bits(&p.ip) ? BLOCKED_NODE : BLOCKED_UNDERLAY, node);
}

static void block_underlay(
    struct blocked_prefixes *l, const struct intent *in, const struct object *overlay)
{
    struct ends ends;
    ends_of(in, overlay, &ends);
    ends_add_static(overlay, &ends);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if (e->net.ip.family != 0)
            block(l, e->net, BLOCKED_UNDERLAY, overlay);
        else if (e->address.family != 0)
            block(l, host_prefix(&e->address), BLOCKED_UNDERLAY, overlay);
    }
    ends_done(&ends);
}

/* A prefix comes before those that it contains. */
static int blocked_cmp(const void *x, const void *y)
{
    const struct blocked_prefix *a = x, *b = y;
    int c = ip_cmp(&a->prefix.ip, &b->prefix.ip);
    c = c != 0 ? c : a->prefix.len - b->prefix.len;
    return c != 0 ? c : (int)a->reason - (int)b->reason;
}

static void drop_contained(struct blocked_prefixes *l)
{
    size_t kept = 0;
    if (l->n > 1)
        qsort(l->v, l->n, sizeof(*l->v), blocked_cmp);
    for (size_t i = 0; i < l->n; i++)
        if (kept == 0 || !prefix_contains(&l->v[kept - 1].prefix, &l->v[i].prefix.ip))
            l->v[kept++] = l->v[i];
    l->n = kept;
}

void exit_blocked_prefixes(const struct intent *in, struct blocked_prefixes *ret)
{
    const struct object *o;
    *ret = (struct blocked_prefixes){0};
    block_reserved(ret);
    for (size_t i = 0; (o = intent_each(in, KIND_NODE, &i));)
        block_node(ret, o);
    for (size_t i = 0; (o = intent_each(in, KIND_OVERLAY, &i));)
        block_underlay(ret, in, o);
    drop_contained(ret);
}

void other_node_addresses(const struct intent *in, const char *self, struct blocked_prefixes *ret)
{
    const struct object *node;
    size_t kept = 0;
    *ret = (struct blocked_prefixes){0};
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));)
        if (strcmp(node->name, self) != 0)
            block_node(ret, node);
    for (size_t i = 0; i < ret->n; i++)
        if (ret->v[i].reason == BLOCKED_NODE)
            ret->v[kept++] = ret->v[i];
    ret->n = kept;
}

static bool find_and_free(
    struct blocked_prefixes l, const struct ip *ip, struct blocked_prefix *ret)
{
    size_t i = 0;
    while (i < l.n && !prefix_contains(&l.v[i].prefix, ip))
        i++;
    if (i < l.n && ret)
        *ret = l.v[i];
    free(l.v);
    return i < l.n;
}

bool exit_blocks(const struct intent *in, const struct ip *ip, struct blocked_prefix *ret)
{
    struct blocked_prefixes l;
    exit_blocked_prefixes(in, &l);
    return find_and_free(l, ip, ret);
}

/* --- the hosts' networks ---------------------------------------------------------------------- */

bool exit_closes_host_networks(const struct object *router)
{
    const char *access = value_get_text(router->spec, "host_networks");
    return object_project(router) || (access && strcmp(access, "allow") != 0);
}

void exit_host_networks(const struct intent *in, struct blocked_prefixes *ret)
{
    const struct object *node;
    struct prefix p;
    *ret = (struct blocked_prefixes){0};
    for (size_t i = 0; (node = intent_each(in, KIND_NODE, &i));) {
        const struct value *list = value_get(node->spec, HOST_SUBNETS_FIELD);
        for (size_t k = 0; value_is(list, VALUE_LIST) && k < list->n; k++)
            if (value_is(list->v[k], VALUE_TEXT) && prefix_parse(list->v[k]->s, &p) == 0)
                block(ret, p, BLOCKED_HOST_NETWORK, node);
    }
    drop_contained(ret);
}

bool exit_is_host_network(const struct intent *in, const struct ip *ip, struct blocked_prefix *ret)
{
    struct blocked_prefixes l;
    exit_host_networks(in, &l);
    return find_and_free(l, ip, ret);
}

/* --- single packets --------------------------------------------------------------------------- */

struct ip exit_source_of(
    const struct intent *in, const struct object *router, const struct ip *guest)
{
    struct router_exit x = router_exit_of(router);
    struct router_forward f;
    if (x.type != EXIT_SWITCH)
        return (struct ip){0};
    for (size_t i = 0; router_each_open_forward(in, router, &i, &f);)
        if (f.type == FORWARD_ADDRESS && ip_cmp(&f.to, guest) == 0)
            return f.address;
    return !x.nat ? *guest : guest->family == 4 ? x.address4.ip : x.address6.ip;
}

bool exit_forward_of(const struct intent *in, const struct object *router, const struct ip *to,
    enum forward_type type, uint16_t port, struct router_forward *ret)
{
    struct router_forward f;
    bool found = false;
    for (size_t i = 0; router_each_open_forward(in, router, &i, &f);) {
        if (f.to.family != to->family || (f.address.family != 0 && ip_cmp(&f.address, to) != 0))
            continue;
        if (forward_has_port(&f, type, port)) {
            *ret = f; /* a port has priority over its whole address */
            return true;
        }
        if (f.type == FORWARD_ADDRESS && !found) {
            *ret = f;
            found = true;
        }
    }
    return found;
}
