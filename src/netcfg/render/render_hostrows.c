/* render_hostrows.c: where the host's own addresses and routes belong (hostrows.h): on the switch
 * whose uplink their interface is, on the bond whose member it is, else on the interface itself.
 *
 *     eth0 192.0.2.3/24            eth0 ──master──► vmbr0 192.0.2.3/24
 *       default via 192.0.2.1                         default via 192.0.2.1
 *
 * What stands is not defended: an address that its owner takes off the switch, or whose lease ends,
 * is gone. It comes back only with a switch that was deleted. */
#include <string.h>

#include "base/mem.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/render/render_parts.h"
#include "rules/bond.h"

/* What an interface leads to in the end: of a member of a bond that leads out of a switch, the
 * switch. *ret_by: the interface that is in it. */
static const struct uplink *last_uplink(
    const struct renderer *r, const char *name, const char **ret_by)
{
    const struct uplink *u = render_uplink(r, name);
    *ret_by = name;
    for (unsigned i = 0; i < BONDS_NESTED_MAX && u != NULL && u->bond && !u->held; i++) {
        const struct uplink *above = render_uplink(r, u->by->name);
        if (above == NULL)
            break;
        *ret_by = u->by->name;
        u = above;
    }
    return u;
}

const char *render_ip_link(const struct renderer *r, const char *name)
{
    const char *by;
    const struct uplink *u = last_uplink(r, name, &by);
    if (u == NULL)
        return name;
    if (!u->held)
        return u->by->name;
    const struct netlink *l = netstate_link(r->host->actual, by);
    const struct netlink *in = l ? netstate_link(r->host->actual, netlink_name(l, NA_MASTER))
                                 : NULL;
    if (in != NULL && in->ours && ID_EQ(&in->owner, &u->by->id))
        return in->name; /* which somebody may have changed */
    return by;           /* it is not in the switch, and will not be for now */
}

/* How the switch `where` is called now, which somebody may have renamed. */
static const char *called_now(const struct renderer *r, const char *home, const char *where)
{
    const char *by;
    const struct uplink *u = strcmp(home, where) != 0 ? last_uplink(r, home, &by) : NULL;
    const struct netlink *l = u != NULL ? netstate_link_of(r->host->actual, &u->by->id, where)
                                        : NULL;
    return l != NULL ? l->name : where;
}

/* Whether the interface is in the switch already, so that what the switch lacks was taken off. From
 * one that somebody set down the kernel took what falls. */
static bool stands(const struct renderer *r, const char *home, const char *where, bool falls)
{
    const char *by;
    (void)last_uplink(r, home, &by);
    const struct netlink *l = netstate_link(r->host->actual, by);
    const struct netlink *s = netstate_link(r->host->actual, where);
    return l != NULL && s != NULL && strcmp(home, where) != 0 &&
           (!falls || netlink_uint(s, NA_UP) != 0) &&
           strcmp(netlink_name(l, NA_MASTER), where) == 0;
}

static void copy_name(char to[IFNAME_BYTES], const char *from)
{
    char name[IFNAME_BYTES] = "";
    strncpy(name, from, IFNAME_MAX);
    memcpy(to, name, sizeof(name));
}

/* On behalf of the switch; of nobody where the interface has them back. */
static object_id owner_of(const struct renderer *r, const char *home, const char *where)
{
    const char *by;
    const struct uplink *u = strcmp(home, where) != 0 ? last_uplink(r, home, &by) : NULL;
    return u != NULL ? u->by->id : (object_id){{0}};
}

/* On the switch a lease is kar's to keep and to renew, as whatever the server grants by then; back
 * at home it is the host's again, for the time that it was granted. */
static void fit_lease(
    const struct renderer *r, struct netaddr *row, bool at_home, const char *where)
{
    const struct lease *l = leases_find(r->host->leases, where);
    row->leased = true;
    row->dynamic = at_home;
    row->proto = at_home ? 0 : NET_PROTO;
    if (!at_home && l != NULL && l->confirmed)
        row->prefix = l->address;
}

static void want_addr(struct renderer *r, const struct netaddr *a, const char *home)
{
    const char *where = render_ip_link(r, home);
    struct netaddr row = *a;
    if (a->leased || (a->dynamic && a->prefix.ip.family == 4))
        fit_lease(r, &row, strcmp(where, home) == 0, where);
    copy_name(row.home, home);
    copy_name(row.link, where);
    row.owner = owner_of(r, home, where);
    for (size_t i = 0; i < r->out->addrs.n; i++)
        if (netaddr_cmp(&r->out->addrs.v[i], &row) == 0)
            return; /* an object asks for the same */
    VEC_PUSH(&r->out->addrs, row);
}

static void want_route(struct renderer *r, const struct netroute *route, const char *home)
{
    const char *where = render_ip_link(r, home);
    struct netroute row = *route;
    copy_name(row.home, home);
    copy_name(row.link, where);
    row.owner = owner_of(r, home, where);
    for (size_t i = 0; i < r->out->routes.n; i++)
        if (netroute_cmp(&r->out->routes.v[i], &row) == 0)
            return;
    VEC_PUSH(&r->out->routes, row);
}

/* Whether there is, or will be, an interface that has them: one of ours as long as it is wanted. */
static bool is_home(const struct renderer *r, const char *name)
{
    const struct netlink *l = netstate_link(r->host->actual, name), *w = render_find(r, name);
    return (l != NULL && !l->ours) || (w != NULL && !w->borrowed);
}

/* Whether what is on this interface belongs on a switch. */
static bool leaves(const struct renderer *r, const char *link)
{
    return strcmp(render_ip_link(r, link), link) != 0 && is_home(r, link);
}

/* --- what the interfaces have now ------------------------------------------ */

/* What moved into a bond goes on into the switch above it, and belongs where it came from. */
static const char *addr_home(const struct renderer *r, const struct netaddr *a)
{
    const struct hostrows *h = r->host->hostrows;
    for (size_t i = 0; h != NULL && i < h->addrs.n; i++)
        if (netaddr_cmp(&h->addrs.v[i], a) == 0)
            return h->addrs.v[i].home;
    return a->link;
}

static const char *route_home(const struct renderer *r, const struct netroute *route)
{
    const struct hostrows *h = r->host->hostrows;
    for (size_t i = 0; h != NULL && i < h->routes.n; i++)
        if (netroute_cmp(&h->routes.v[i], route) == 0)
            return h->routes.v[i].home;
    return route->link;
}

static void take_present(struct renderer *r)
{
    const struct netstate *s = r->host->actual;
    for (size_t i = 0; i < s->addrs.n; i++) {
        const struct netaddr *a = &s->addrs.v[i];
        if (netaddr_is_hosts(a) && leaves(r, a->link))
            want_addr(r, a, addr_home(r, a));
    }
    for (size_t i = 0; i < s->routes.n; i++) {
        const struct netroute *route = &s->routes.v[i];
        if (netroute_is_hosts(route) && leaves(r, route->link))
            want_route(r, route, route_home(r, route));
    }
}

/* --- what moved before ----------------------------------------------------- */

struct found { /* of a row that moved */
    bool home, where, elsewhere;
    bool put;   /* it is where kar put it last */
    bool falls; /* the kernel takes it from a link that is set down */
};

static void found_note(
    const struct renderer *r, struct found *f, const char *link, const char *home, const char *put)
{
    const char *where = called_now(r, home, render_ip_link(r, home));
    f->where |= strcmp(link, where) == 0;
    f->home |= strcmp(link, home) == 0;
    f->elsewhere |= strcmp(link, where) != 0;
    f->put |= strcmp(link, put) == 0;
}

/* Settled at home it is the host's affair again; on the switch it stays one that moved. */
static bool still_moved(
    const struct renderer *r, const char *home, const struct found *f, bool leased)
{
    const char *where = render_ip_link(r, home);
    if (!is_home(r, home))
        return false;
    if (strcmp(where, home) == 0)
        return !f->home || f->elsewhere;
    if (leased || f->where || f->home || f->put)
        return true;
    r->notes->live = true; /* the switch may be gone at the next look */
    return !stands(r, home, called_now(r, home, where), f->falls);
}

static void take_moved(struct renderer *r)
{
    const struct netstate *s = r->host->actual;
    const struct hostrows *h = r->host->hostrows;
    for (size_t i = 0; h != NULL && i < h->addrs.n; i++) {
        struct netaddr a = h->addrs.v[i];
        struct found f = {.falls = a.prefix.ip.family == 6};
        for (size_t j = 0; j < s->addrs.n; j++) {
            const struct netaddr *is = &s->addrs.v[j];
            if (!netaddr_same_anywhere(is, &a) || !netaddr_is_hosts(is))
                continue;
            found_note(r, &f, is->link, a.home, a.link);
            if (!a.leased) { /* renewed, or run down, since */
                a.valid_s = is->valid_s;
                a.preferred_s = is->preferred_s;
            }
        }
        if (still_moved(r, a.home, &f, a.leased))
            want_addr(r, &a, a.home);
    }
    for (size_t i = 0; h != NULL && i < h->routes.n; i++) {
        const struct netroute *route = &h->routes.v[i];
        struct found f = {.falls = true};
        for (size_t j = 0; j < s->routes.n; j++)
            if (netroute_same_anywhere(&s->routes.v[j], route))
                found_note(r, &f, s->routes.v[j].link, route->home, route->link);
        if (still_moved(r, route->home, &f, false))
            want_route(r, route, route->home);
    }
}

/* --- the links that have them ---------------------------------------------- */

/* An interface that only has its own back is wanted by nobody, and named so that it gets them. */
static void fit_home(struct renderer *r, const char *home)
{
    const struct netlink *l = netstate_link(r->host->actual, home);
    if (l != NULL && render_find(r, home) == NULL)
        render_put(r, home, l->kind)->borrowed = true;
}

static void fit(struct renderer *r, const char *home, const char *link)
{
    struct netlink *l = render_find(r, link);
    bool carries = l != NULL && (l->kind == LINK_BRIDGE || l->kind == LINK_BOND) && !l->borrowed;
    if (carries && netlink_has(l, NA_ADDRGENMODE))
        netlink_set_uint(l, NA_ADDRGENMODE, 0); /* with an address it speaks IPv6, too */
    if (home[0] && (!carries || strcmp(home, link) == 0))
        fit_home(r, home);
}

static bool reaches(const struct netaddr *a, const struct netroute *route)
{
    return strcmp(a->link, route->link) == 0 && prefix_contains(&a->prefix, &route->via);
}

/* The kernel keeps a route whose gateway's subnet lost its address; it takes one anew only if told
 * that the gateway is there all the same. */
static void fit_route(const struct renderer *r, struct netroute *route)
{
    const struct netstate *s = r->host->actual;
    bool reached = route->via.family == 0 || ip_is_link_local(&route->via);
    for (size_t i = 0; !reached && i < r->out->addrs.n; i++)
        reached = reaches(&r->out->addrs.v[i], route);
    for (size_t i = 0; !reached && i < s->addrs.n; i++)
        reached = netaddr_is_hosts(&s->addrs.v[i]) && reaches(&s->addrs.v[i], route);
    route->onlink |= !reached;
}

void render_hostrows(struct renderer *r)
{
    take_present(r);
    take_moved(r);
    for (size_t i = 0; i < r->out->routes.n; i++)
        if (r->out->routes.v[i].home[0])
            fit_route(r, &r->out->routes.v[i]);
    for (size_t i = 0; i < r->out->addrs.n; i++)
        fit(r, r->out->addrs.v[i].home, r->out->addrs.v[i].link);
    for (size_t i = 0; i < r->out->routes.n; i++)
        fit(r, r->out->routes.v[i].home, r->out->routes.v[i].link);
}
