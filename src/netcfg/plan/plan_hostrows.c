/* plan_hostrows.c: what others gave to interfaces: it moves with them (hostrows.h), and what the
 * kernel takes along with something of ours comes again.
 *
 * Addresses and routes that move stand on both interfaces for a moment, so that no packet finds
 * neither: into a switch they come with its other rows and leave the interface last; back they come
 * first of all, before the switch goes. */
#include <string.h>

#include "netcfg/host/hostrows.h"
#include "netcfg/plan/plan_parts.h"

/* --- moves ----------------------------------------------------------------- */

/* The interface is there and stays, so it can have its own back before anything else. */
static bool is_home_first(const struct planner *p, const char *home, const char *link)
{
    uint32_t h = home[0] && strcmp(home, link) == 0 ? plan_link_index(p->have, home) : LINK_NONE;
    return h != LINK_NONE && !have_is_doomed(p, h);
}

bool plan_addr_is_home(const struct planner *p, const struct netaddr *a)
{
    return is_home_first(p, a->home, a->link);
}

bool plan_route_is_home(const struct planner *p, const struct netroute *r)
{
    return is_home_first(p, r->home, r->link);
}

static void addr_add(struct planner *p, const struct netaddr *a, const char *why_)
{
    char text[PREFIX_TEXT];
    plan_add(p->out, KOP_ADDR_ADD, &a->owner, "%s: the host's address %s %s", a->link,
        prefix_format(&a->prefix, text), why_)
        ->addr = *a;
}

static void route_add(struct planner *p, const struct netroute *r, const char *why_)
{
    char text[PREFIX_TEXT];
    plan_add(p->out, KOP_ROUTE_ADD, &r->owner, "%s: the host's route to %s %s", r->link,
        r->dst.len ? prefix_format(&r->dst, text) : "anywhere", why_)
        ->route = *r;
}

void plan_hostrows_home(struct planner *p)
{
    for (size_t i = 0; i < p->want->addrs.n; i++) {
        const struct netaddr *a = &p->want->addrs.v[i];
        if (plan_addr_is_home(p, a) && netstate_addr(p->have, a) == NULL)
            addr_add(p, a, "comes back");
    }
    for (int gateways = 0; gateways <= 1; gateways++) { /* what leads to a gateway before it */
        for (size_t i = 0; i < p->want->routes.n; i++) {
            const struct netroute *r = &p->want->routes.v[i];
            if (plan_route_is_home(p, r) && (r->via.family != 0) == gateways &&
                netstate_route(p->have, r) == NULL)
                route_add(p, r, "comes back");
        }
    }
}

/* Whether a row of the host on `link` is the old self of one that is wanted on another link: on the
 * interface that it belongs to, or on a switch of ours that it leaves. Two interfaces may have the
 * same: what one leaves behind the other may want there. */
static bool is_left(const struct planner *p, const char *link, const char *home, const char *to)
{
    uint32_t h = plan_link_index(p->have, link);
    return home[0] && strcmp(link, to) != 0 && h != LINK_NONE && !have_is_doomed(p, h) &&
           (strcmp(link, home) == 0 || p->have->links.v[h].ours);
}

static void routes_leave(struct planner *p, const struct netroute *w)
{
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < p->have->routes.n; i++) {
        const struct netroute *r = &p->have->routes.v[i];
        if (!netroute_is_hosts(r) || !netroute_same_anywhere(r, w) ||
            !is_left(p, r->link, w->home, w->link) || netstate_route(p->want, r) != NULL)
            continue;
        struct kop *op = plan_add(p->out, KOP_ROUTE_DELETE, &w->owner,
            "%s: the host's route to %s moved to %s", r->link,
            r->dst.len ? prefix_format(&r->dst, text) : "anywhere", w->link);
        op->route = *r;
        memcpy(op->route.home, w->home, sizeof(w->home));
    }
}

/* The kernel takes the other addresses of a subnet along with its first one. */
static void secondaries_again(struct planner *p)
{
    for (size_t i = 0; i < p->have->addrs.n; i++) {
        const struct netaddr *a = &p->have->addrs.v[i];
        const struct netaddr *w = netstate_addr(p->want, a);
        bool stays = w != NULL || (!p->addr_goes[i] && netaddr_is_hosts(a));
        if (a->secondary && stays && plan_goes_with_primary(p, a))
            addr_add(p, w != NULL ? w : a, "goes with the one before it, and comes again");
    }
}

static void addrs_leave(struct planner *p, const struct netaddr *w)
{
    char text[PREFIX_TEXT];
    for (size_t i = 0; i < p->have->addrs.n; i++) {
        const struct netaddr *a = &p->have->addrs.v[i];
        if (!netaddr_is_hosts(a) || !netaddr_same_anywhere(a, w) ||
            !is_left(p, a->link, w->home, w->link) || netstate_addr(p->want, a) != NULL)
            continue;
        struct kop *op = plan_add(p->out, KOP_ADDR_DELETE, &w->owner,
            "%s: the host's address %s moved to %s", a->link, prefix_format(&a->prefix, text),
            w->link);
        op->addr = *a;
        memcpy(op->addr.home, w->home, sizeof(w->home));
        p->addr_goes[i] = 1;
    }
}

void plan_hostrows_leave(struct planner *p)
{
    for (size_t i = 0; i < p->want->routes.n; i++)
        if (p->want->routes.v[i].home[0])
            routes_leave(p, &p->want->routes.v[i]);
    memset(p->addr_goes, 0, p->have->addrs.n); /* what went before came again already */
    bool any = false;
    for (size_t i = 0; i < p->want->addrs.n; i++) {
        if (p->want->addrs.v[i].home[0])
            addrs_leave(p, &p->want->addrs.v[i]);
        any |= p->want->addrs.v[i].home[0] != '\0';
    }
    if (any)
        secondaries_again(p);
}

/* --- what is lost on the way ------------------------------------------------ */

/* Whether the kernel takes this along: its link is made anew, or an address goes that may be the
 * first of its subnet (net.ipv4.conf.*.promote_secondaries is off unless somebody set it). */
static bool is_lost(const struct planner *p, const char *link, unsigned family, bool *ret_anew)
{
    uint32_t h = plan_link_index(p->have, link);
    uint32_t w = h != LINK_NONE ? p->want_of[h] : LINK_NONE;
    *ret_anew = h != LINK_NONE && p->have_fate[h] == HAVE_RECREATE && w != LINK_NONE &&
                want_will_be(p, w);
    return *ret_anew || (h != LINK_NONE && !have_is_doomed(p, h) &&
                            (p->lost[h] & (family == 4 ? LOST_ADDR4 : LOST_ADDR6)) != 0);
}

void plan_hostrows_again(struct planner *p)
{
    bool anew;
    for (size_t i = 0; p->disturbed && i < p->have->addrs.n; i++) {
        const struct netaddr *a = &p->have->addrs.v[i];
        if (netaddr_is_hosts(a) && netstate_addr(p->want, a) == NULL &&
            is_lost(p, a->link, a->prefix.ip.family, &anew) &&
            (anew || (a->secondary && plan_goes_with_primary(p, a))))
            addr_add(p, a, "goes with one of kar's, and comes again");
    }
    for (int gateways = 0; p->disturbed && gateways <= 1; gateways++) {
        for (size_t i = 0; i < p->have->routes.n; i++) {
            const struct netroute *r = &p->have->routes.v[i];
            if (netroute_is_hosts(r) && netstate_route(p->want, r) == NULL &&
                (r->via.family != 0) == gateways && is_lost(p, r->link, r->dst.ip.family, &anew))
                route_add(p, r, "goes with an address, and comes again");
        }
    }
}
