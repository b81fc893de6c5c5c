/* hostrows.c: the list of the host's own rows, and telling them from others. */
#include "netcfg/host/hostrows.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/rows/row.h"

void hostrows_done(struct hostrows *h)
{
    free(h->addrs.v);
    free(h->routes.v);
    *h = (struct hostrows){0};
}

bool netaddr_is_hosts(const struct netaddr *a)
{
    bool kernels = a->prefix.ip.family == 6 && ip_is_link_local(&a->prefix.ip);
    return a->proto != NET_PROTO && !kernels;
}

bool netroute_is_hosts(const struct netroute *r)
{
    return r->proto != NET_PROTO;
}

bool hostrow_follows_uplink(const char *home, const struct netlink *link)
{
    return strcmp(home, link->name) == 0 && netlink_name(link, NA_MASTER)[0] == '\0';
}

bool netaddr_same_anywhere(const struct netaddr *a, const struct netaddr *b)
{
    return prefix_cmp(&a->prefix, &b->prefix) == 0 && ip_cmp(&a->peer, &b->peer) == 0;
}

bool netroute_same_anywhere(const struct netroute *a, const struct netroute *b)
{
    return a->dst.len == b->dst.len && ip_cmp(&a->dst.ip, &b->dst.ip) == 0 &&
           a->table == b->table && a->metric == b->metric && ip_cmp(&a->via, &b->via) == 0;
}

void hostrows_of(const struct netstate *desired, struct hostrows *ret)
{
    *ret = (struct hostrows){0};
    for (size_t i = 0; i < desired->addrs.n; i++)
        if (desired->addrs.v[i].home[0])
            VEC_PUSH(&ret->addrs, desired->addrs.v[i]);
    for (size_t i = 0; i < desired->routes.n; i++)
        if (desired->routes.v[i].home[0])
            VEC_PUSH(&ret->routes, desired->routes.v[i]);
}

static bool has_addr(const struct hostrows *h, const struct netaddr *a)
{
    for (size_t i = 0; i < h->addrs.n; i++)
        if (netaddr_same_anywhere(&h->addrs.v[i], a) && strcmp(h->addrs.v[i].home, a->home) == 0)
            return true;
    return false;
}

static bool has_route(const struct hostrows *h, const struct netroute *r)
{
    for (size_t i = 0; i < h->routes.n; i++)
        if (netroute_same_anywhere(&h->routes.v[i], r) && strcmp(h->routes.v[i].home, r->home) == 0)
            return true;
    return false;
}

void hostrows_merge(struct hostrows *h, const struct hostrows *from)
{
    for (size_t i = 0; i < from->addrs.n; i++)
        if (!has_addr(h, &from->addrs.v[i]))
            VEC_PUSH(&h->addrs, from->addrs.v[i]);
    for (size_t i = 0; i < from->routes.n; i++)
        if (!has_route(h, &from->routes.v[i]))
            VEC_PUSH(&h->routes, from->routes.v[i]);
}

bool hostrows_equal(const struct hostrows *a, const struct hostrows *b)
{
    bool same = a->addrs.n == b->addrs.n && a->routes.n == b->routes.n;
    for (size_t i = 0; same && i < a->addrs.n; i++)
        same = has_addr(b, &a->addrs.v[i]);
    for (size_t i = 0; same && i < a->routes.n; i++)
        same = has_route(b, &a->routes.v[i]);
    return same;
}

const struct netaddr *hostrows_lease(const struct hostrows *h, const char *link)
{
    for (size_t i = 0; h != NULL && i < h->addrs.n; i++) {
        const struct netaddr *a = &h->addrs.v[i];
        if (a->leased && strcmp(a->link, link) == 0 && strcmp(a->home, link) != 0)
            return a;
    }
    return NULL;
}

/* --- stored form ----------------------------------------------------------- */

struct value *hostrows_to_value(const struct hostrows *h)
{
    struct value *v = value_map();
    struct value *addrs = value_set(v, "addresses", value_list());
    struct value *routes = value_set(v, "routes", value_list());
    for (size_t i = 0; i < h->addrs.n; i++)
        value_add(addrs, row_to_value(ROW_ADDR, &h->addrs.v[i]));
    for (size_t i = 0; i < h->routes.n; i++)
        value_add(routes, row_to_value(ROW_ROUTE, &h->routes.v[i]));
    return v;
}

static bool is_list(const struct value *v)
{
    return value_is(v, VALUE_LIST) && v->n <= HOSTROWS_MAX;
}

int hostrows_from_value(const struct value *v, struct hostrows *ret, struct err *e)
{
    struct hostrows h = {0};
    const struct value *addrs = value_get(v, "addresses"), *routes = value_get(v, "routes");
    int code = 0;
    if (!is_list(addrs) || !is_list(routes))
        return err_set(e, ERR_SYNTAX, what("stored addresses of the host cannot be read"),
            why("they were written by another version of kard"), NULL);
    for (size_t i = 0; code == 0 && i < addrs->n; i++) {
        struct netaddr a;
        code = row_from_value(ROW_ADDR, addrs->v[i], &a, e);
        if (code == 0 && a.home[0])
            VEC_PUSH(&h.addrs, a);
    }
    for (size_t i = 0; code == 0 && i < routes->n; i++) {
        struct netroute r;
        code = row_from_value(ROW_ROUTE, routes->v[i], &r, e);
        if (code == 0 && r.home[0])
            VEC_PUSH(&h.routes, r);
    }
    if (code == 0)
        *ret = h;
    else
        hostrows_done(&h);
    return code;
}
