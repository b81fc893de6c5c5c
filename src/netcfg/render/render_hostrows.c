/* render_hostrows.c: where the host's own rows belong (hostrows.h): on the switch
 * whose uplink their interface is, on the bond whose member it is, else on the interface itself.
 *
 *     eth0 192.0.2.3/24            eth0 ──master──► vmbr0 192.0.2.3/24
 *       default via 192.0.2.1                         default via 192.0.2.1
 *
 * What stands is not defended: an address that its owner takes off the switch, or whose lease ends,
 * is gone. It comes back only with a switch that was deleted. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/name.h"
#include "netcfg/host/advertised.h"
#include "netcfg/host/hostrows.h"
#include "netcfg/render/render_parts.h"
#include "netcfg/rows/row.h"
#include "rules/kinds/bond.h"

/* What an interface leads to in the end: of a member of a bond that leads out of a switch, the
 * switch. *ret_by: the interface that is in it. */
static const struct uplink *last_uplink(
    const struct renderer *r, const char *name, const char **ret_by)
{
    const struct uplink *u = render_uplink(r, name);
    *ret_by = name;
    for (unsigned i = 0; i < BONDS_NESTED_MAX && u != NULL && u->bond && !u->held; i++) {
        const struct uplink *above = render_uplink(r, u->link);
        if (above == NULL)
            break;
        *ret_by = u->link;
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
        return u->link;
    const struct netif *l = netstate_link(r->host->actual, by);
    const struct netif *in = l ? netstate_link(r->host->actual, netif_name(l, NA_MASTER)) : NULL;
    if (in != NULL && in->ours && ID_EQ(&in->owner, &u->by->id))
        return in->name; /* which somebody may have changed */
    return by;           /* it is not in the switch, and will not be for now */
}

/* How the switch `where` is called now, which somebody may have renamed. */
static const char *called_now(const struct renderer *r, const char *home, const char *where)
{
    const char *by;
    const struct uplink *u = strcmp(home, where) != 0 ? last_uplink(r, home, &by) : NULL;
    const struct netif *l = u != NULL ? netstate_link_of(r->host->actual, &u->by->id, where) : NULL;
    return l != NULL ? l->name : where;
}

/* Whether the interface is in the switch already, so that what the switch lacks was taken off. From
 * one that somebody set down the kernel took what falls. */
static bool stands(const struct renderer *r, const char *home, const char *where, bool falls)
{
    const char *by;
    (void)last_uplink(r, home, &by);
    const struct netif *l = netstate_link(r->host->actual, by);
    const struct netif *s = netstate_link(r->host->actual, where);
    return l != NULL && s != NULL && strcmp(home, where) != 0 &&
           (!falls || netif_uint(s, NA_UP) != 0) && strcmp(netif_name(l, NA_MASTER), where) == 0;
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

/* Whether there is, or will be, an interface that has them: one of ours as long as it is wanted. */
static bool is_home(const struct renderer *r, const char *name)
{
    const struct netif *l = netstate_link(r->host->actual, name), *w = render_find(r, name);
    return (l != NULL && !l->ours) || (w != NULL && !w->borrowed);
}

/* Whether what is on this interface belongs on a switch. */
static bool leaves(const struct renderer *r, const char *link)
{
    const struct uplink *u = render_uplink(r, link);
    return u != NULL && !u->is_managers && strcmp(render_ip_link(r, link), link) != 0 &&
           is_home(r, link) && !bootwaits_is_late(r->host->bootwaits, link);
}

/* --- rows of one type ------------------------------------------------------ */

struct mover {
    struct renderer *r;
    enum row_kind kind;
    struct hostrow_index actual, stored;
    size_t of_objects; /* how many rows objects asked for */
};

/* Whether the row is on these links. */
static bool same_links(enum row_kind k, const void *a, const void *b)
{
    const char *link;
    for (size_t i = 0; (link = hostrow_link(k, a, i)) != NULL; i++)
        if (hostrow_link(k, b, i) == NULL || strcmp(link, hostrow_link(k, b, i)) != 0)
            return false;
    return true;
}

/* The route as the new link has it already, else as its interim route. */
static void fit_advertised(const struct mover *m, struct netroute *row)
{
    const struct netroute *is, *found = NULL, wanted = *row;
    uint64_t identity = hostrow_identity(ROW_ROUTE, row);
    for (size_t i = 0; (is = hostrow_index_each(&m->actual, identity, &i)) != NULL;)
        if (strcmp(is->link, row->link) == 0 && (found == NULL || is->proto != NET_PROTO_INTERIM))
            found = is;
    if (found == NULL) {
        advertised_make_interim(row);
        return;
    }
    *row = *found;
    row->owner = wanted.owner;
    for (size_t i = 0; i <= row->more_n; i++)
        ifname_copy(hostrow_home(ROW_ROUTE, row, i), wanted.home);
}

bool render_hostrow_has_to_move(const struct renderer *r, enum row_kind k, const void *row)
{
    union hostrow at_home;
    char *link;
    memcpy(&at_home, row, row_bytes(k));
    for (size_t i = 0; (link = hostrow_link(k, &at_home, i)) != NULL; i++)
        ifname_copy(link, hostrow_home(k, row, i));
    const void *copy = rows_find(r->host->actual, k, &at_home);
    return copy != NULL && hostrow_is_carried(k, copy) && !same_links(k, row, copy);
}

/* An object asks for the same row as the host has, as after an import. The host's is used instead,
 * so that no copy stays on the port and the row returns with its attributes. After a take-over that
 * holds only until it has moved; the kernel removes IPv4 routes with the port's addresses. */
static bool stands_in_for(const struct mover *m, const union hostrow *row, const void *of_object)
{
    bool is_route = m->kind == ROW_ROUTE && !netroute_is_advertised(&row->route) &&
                    netroute_same_hops(&row->route, of_object);
    if (m->kind != ROW_ADDR && !is_route)
        return false;
    if (!render_is_taken(m->r, row->head.link))
        return true;
    return (!is_route || row->route.dst.ip.family == 6) &&
           render_hostrow_has_to_move(m->r, m->kind, row);
}

/* Wants a row, whose homes are set, where those lead. */
static void want(const struct mover *m, union hostrow *row)
{
    struct renderer *r = m->r;
    enum row_kind k = m->kind;
    char *link;
    row->head.owner = (object_id){{0}};
    for (size_t i = 0; (link = hostrow_link(k, row, i)) != NULL; i++) {
        const char *home = hostrow_home(k, row, i);
        ifname_copy(link, render_ip_link(r, home));
        if (ID_IS_ZERO(&row->head.owner))
            row->head.owner = owner_of(r, home, link);
    }
    struct netaddr *a = k == ROW_ADDR ? &row->addr : NULL;
    if (a != NULL && (a->leased || (a->dynamic && a->prefix.ip.family == 4)))
        fit_lease(r, a, strcmp(a->link, a->home) == 0, a->link);
    if (k == ROW_ROUTE && netroute_is_advertised(&row->route))
        fit_advertised(m, &row->route);
    for (size_t i = 0; i < m->of_objects; i++) {
        if (row_type(k)->cmp(row_at(r->out, k, i), row) != 0)
            continue;
        if (stands_in_for(m, row, row_at(r->out, k, i)))
            memcpy(row_at(r->out, k, i), row, row_bytes(k));
        return;
    }
    rows_push(r->out, k, row);
}

/* --- a bond keeps them ----------------------------------------------------- */

/* Whether a member of this bond is called so. */
static bool is_member(const struct renderer *r, const char *name, const char *bond)
{
    const struct uplink *u = render_uplink(r, name);
    return u != NULL && u->bond && ifname_is_of(u->link, bond);
}

/* Whether the interface is about to join a bond that has other members already. */
static bool joins_running_bond(const struct renderer *r, const char *name)
{
    const struct netstate *s = r->host->actual;
    const struct uplink *u = render_uplink(r, name);
    const struct netif *l = netstate_link(s, name);
    if (u == NULL || !u->bond || l == NULL || netif_name(l, NA_MASTER)[0])
        return false;
    for (size_t i = 0; i < s->links.n; i++)
        if (strcmp(netif_name(&s->links.v[i], NA_MASTER), u->link) == 0)
            return true;
    return false;
}

/* Removing such a member again is how that change is rolled back: the other members may be cabled
 * to another network. So it takes its addresses along, unless it has lost its carrier. */
static bool takes_addresses_back(const struct renderer *r, const struct netif *member)
{
    const struct hostrows *h = r->host->hostrows;
    for (size_t i = 0; h != NULL && member->carrier && i < h->addrs.n; i++)
        if (h->addrs.v[i].joined_later && strcmp(h->addrs.v[i].home, member->name) == 0)
            return true;
    return false;
}

/* A member that stays in the bond which `home` is leaving, preferably one with a carrier; NULL. */
static const char *remaining_member(const struct renderer *r, const char *home)
{
    const struct netstate *s = r->host->actual;
    const struct netif *leaving = netstate_link(s, home), *found = NULL;
    const struct netif *bond = leaving ? netstate_link(s, netif_name(leaving, NA_MASTER)) : NULL;
    if (bond == NULL || bond->kind != LINK_BOND || !bond->ours)
        return NULL;
    const struct object *o = intent_get(r->in, &bond->owner);
    if (o == NULL || is_member(r, home, o->name) || takes_addresses_back(r, leaving))
        return NULL;
    for (size_t i = 0; i < s->links.n; i++) {
        const struct netif *l = &s->links.v[i];
        if (!l->ours && is_member(r, l->name, o->name) &&
            (found == NULL || (l->carrier && !found->carrier)))
            found = l;
    }
    return found != NULL ? found->name : NULL;
}

/* Whether the row was handed to another member already: both forms are stored until the plan that
 * releases the member is verified. */
static bool was_handed_over(const struct mover *m, const struct row_head *row)
{
    const char *home = hostrow_home(m->kind, row, 0);
    const struct row_head *other;
    if (strcmp(row->link, home) == 0 || strcmp(render_ip_link(m->r, home), row->link) == 0)
        return false;
    uint64_t identity = hostrow_identity(m->kind, row);
    for (size_t i = 0; (other = hostrow_index_each(&m->stored, identity, &i)) != NULL;) {
        const char *other_home = hostrow_home(m->kind, other, 0);
        const struct uplink *u = other != row ? render_uplink(m->r, other_home) : NULL;
        if (u != NULL && u->bond && strcmp(render_ip_link(m->r, other_home), row->link) == 0)
            return true;
    }
    return false;
}

static void hand_over(const struct mover *m, union hostrow *row)
{
    for (size_t i = 0; hostrow_link(m->kind, row, i) != NULL; i++) {
        const char *member = remaining_member(m->r, hostrow_home(m->kind, row, i));
        if (member != NULL)
            ifname_copy(hostrow_home(m->kind, row, i), member);
        if (member != NULL && m->kind == ROW_ADDR)
            row->addr.joined_later = false;
    }
}

/* --- what the interfaces have now ------------------------------------------ */

/* The home of the addresses that moved to this link; NULL: none did. */
static const char *home_behind(const struct renderer *r, const char *link)
{
    const struct hostrows *h = r->host->hostrows;
    for (size_t i = 0; h != NULL && i < h->addrs.n; i++)
        if (strcmp(h->addrs.v[i].link, link) == 0 && strcmp(h->addrs.v[i].home, link) != 0 &&
            is_home(r, h->addrs.v[i].home))
            return h->addrs.v[i].home;
    return NULL;
}

/* A link-local address follows only where the host has other addresses, too. */
static bool has_company(const struct renderer *r, const struct netaddr *a)
{
    ROWS_OF_LINK(r->host->actual->addrs, i, a->link)
    if (netaddr_is_hosts(&r->host->actual->addrs.v[i]))
        return true;
    return false;
}

static bool is_stored(const struct mover *m, const void *row)
{
    uint64_t identity = hostrow_identity(m->kind, row);
    const void *stored;
    for (size_t i = 0; (stored = hostrow_index_each(&m->stored, identity, &i)) != NULL;)
        if (same_links(m->kind, stored, row))
            return true;
    return false;
}

/* Gives a row its homes. false: it stays where it is. What a router advertised to a switch belongs
 * to the interface whose addresses the switch has. */
static bool find_homes(const struct mover *m, union hostrow *row)
{
    enum row_kind k = m->kind;
    bool advertised = k == ROW_ADDR ? netaddr_is_advertised(&row->addr)
                                    : k == ROW_ROUTE && netroute_is_advertised(&row->route);
    bool moves = false;
    const char *link;
    for (size_t i = 0; (link = hostrow_link(k, row, i)) != NULL; i++) {
        const char *behind = advertised ? home_behind(m->r, link) : NULL;
        ifname_copy(hostrow_home(k, row, i), behind != NULL ? behind : link);
        moves |= behind != NULL || leaves(m->r, link);
    }
    return moves &&
           (k != ROW_ADDR || netaddr_is_hosts(&row->addr) || has_company(m->r, &row->addr));
}

static void take_present(const struct mover *m)
{
    const struct netstate *s = m->r->host->actual;
    for (size_t i = 0; i < s->rows[m->kind].n; i++) {
        union hostrow row;
        if (!hostrow_is_carried(m->kind, row_at(s, m->kind, i)))
            continue;
        memcpy(&row, row_at(s, m->kind, i), row_bytes(m->kind));
        if (!find_homes(m, &row) || is_stored(m, &row))
            continue;
        if (m->kind == ROW_ADDR)
            row.addr.joined_later = joins_running_bond(m->r, row.addr.link);
        hand_over(m, &row);
        want(m, &row);
    }
}

/* --- what moved before ----------------------------------------------------- */

struct found { /* of a row that moved */
    bool home, where, elsewhere;
    bool put;                     /* it is where kar put it last */
    const struct row_head *fresh; /* the kernel's copy, which its owner may have edited */
};

/* An equal entry on an unrelated link is not the one that moved. */
static void keep_bystander(const struct mover *m, const struct row_head *is)
{
    const struct netif *l = netstate_link(m->r->host->actual, is->link);
    if (l != NULL && l->ours && !leaves(m->r, is->link))
        rows_push(m->r->out, m->kind, is);
}

static void found_note(const struct mover *m, const struct row_head *stored,
    const struct row_head *is, struct found *f)
{
    enum row_kind k = m->kind;
    bool where = true, home = true, put = same_links(k, stored, is);
    for (size_t i = 0; hostrow_link(k, stored, i) != NULL; i++) {
        const char *at = hostrow_home(k, stored, i), *link = hostrow_link(k, is, i);
        where &= link != NULL && strcmp(link, called_now(m->r, at, render_ip_link(m->r, at))) == 0;
        home &= link != NULL && strcmp(link, at) == 0;
    }
    if (k == ROW_ENTRY && !where && !home && !put) {
        keep_bystander(m, is);
        return;
    }
    f->where |= where;
    f->home |= home;
    f->elsewhere |= !where;
    f->put |= put;
    if (put || (f->fresh == NULL && (where || home)))
        f->fresh = is;
}

/* Settled at home it is the host's affair again; on the switch it stays one that moved. */
static bool still_moved(const struct mover *m, const union hostrow *row, const struct found *f)
{
    const struct renderer *r = m->r;
    enum row_kind k = m->kind;
    bool goes_home = true, standing = true;
    for (size_t i = 0; hostrow_link(k, row, i) != NULL; i++) {
        const char *home = hostrow_home(k, row, i), *where = render_ip_link(r, home);
        if (!is_home(r, home))
            return false;
        if (strcmp(where, home) == 0)
            continue;
        goes_home = false;
        standing &= stands(r, home, called_now(r, home, where), hostrow_falls(k, row));
    }
    if (goes_home)
        return !f->home || f->elsewhere;
    if ((k == ROW_ADDR && row->addr.leased) || f->where || f->home || f->put)
        return true;
    r->notes->live = true; /* the switch may be gone at the next look */
    return !standing;
}

/* Takes the lifetimes and attributes that the row has now. */
static void refresh(enum row_kind k, union hostrow *row, const void *fresh)
{
    const union hostrow stored = *row;
    if (fresh == NULL || (k == ROW_ADDR && row->addr.leased) || !hostrow_is_carried(k, fresh) ||
        (k == ROW_ROUTE && ((const struct netroute *)fresh)->more_n != row->route.more_n))
        return;
    memcpy(row, fresh, row_bytes(k));
    if (k == ROW_ADDR)
        row->addr.joined_later = stored.addr.joined_later;
    for (size_t i = 0; hostrow_link(k, row, i) != NULL; i++)
        ifname_copy(hostrow_home(k, row, i), hostrow_home(k, &stored, i));
}

static void take_moved(const struct mover *m)
{
    const struct hostrows *h = m->r->host->hostrows;
    enum row_kind k = m->kind;
    for (size_t i = 0; h != NULL && i < h->rows[k].n; i++) {
        const void *stored = (const char *)h->rows[k].v + i * row_bytes(k), *is;
        union hostrow row = {0};
        struct found f = {0};
        if (was_handed_over(m, stored))
            continue;
        memcpy(&row, stored, row_bytes(k));
        hand_over(m, &row);
        uint64_t identity = hostrow_identity(k, stored);
        for (size_t at = 0; (is = hostrow_index_each(&m->actual, identity, &at)) != NULL;)
            found_note(m, &row.head, is, &f);
        if (!still_moved(m, &row, &f))
            continue;
        refresh(k, &row, f.fresh);
        want(m, &row);
    }
}

static void take_kind(struct renderer *r, enum row_kind k)
{
    struct mover m = {.r = r, .kind = k, .of_objects = r->out->rows[k].n};
    hostrow_index_make(&r->host->actual->rows[k], k, &m.actual);
    if (r->host->hostrows != NULL)
        hostrow_index_make(&r->host->hostrows->rows[k], k, &m.stored);
    take_present(&m);
    take_moved(&m);
    free(m.actual.v);
    free(m.stored.v);
}

/* --- the links that have them ---------------------------------------------- */

/* An interface that only has its own back is wanted by nobody, and named so that it gets them. */
static void fit_home(struct renderer *r, const char *home)
{
    const struct netif *l = netstate_link(r->host->actual, home);
    if (l != NULL && render_find(r, home) == NULL)
        render_put(r, home, l->kind)->borrowed = true;
}

static void fit(struct renderer *r, const char *home, const char *link)
{
    struct netif *l = render_find(r, link);
    bool carries = l != NULL && (l->kind == LINK_BRIDGE || l->kind == LINK_BOND) && !l->borrowed;
    if (carries && netif_has(l, NA_ADDRGENMODE))
        netif_set_uint(l, NA_ADDRGENMODE, 0); /* with an address it speaks IPv6, too */
    if (home[0] && (!carries || strcmp(home, link) == 0))
        fit_home(r, home);
}

static bool address_reaches(const struct netaddr *a, const struct netroute *route)
{
    const struct prefix subnet = netaddr_subnet(a);
    return strcmp(a->link, route->link) == 0 && prefix_contains(&subnet, &route->via);
}

static bool route_reaches(const struct netroute *on_link, const struct netroute *route)
{
    return on_link->via.family == 0 && strcmp(on_link->link, route->link) == 0 &&
           prefix_contains(&on_link->dst, &route->via);
}

/* The kernel keeps a route whose gateway's subnet lost its address; it takes one anew only if told
 * that the gateway is there all the same. */
static void fit_route(const struct renderer *r, struct netroute *route)
{
    const struct netstate *s = r->host->actual;
    bool reached = route->via.family == 0 || ip_is_link_local(&route->via) || route->onlink ||
                   route->nexthop != 0;
    for (size_t i = 0; !reached && i < r->out->addrs.n; i++)
        reached = address_reaches(&r->out->addrs.v[i], route);
    for (size_t i = 0; !reached && i < s->addrs.n; i++)
        reached = netaddr_is_hosts(&s->addrs.v[i]) && address_reaches(&s->addrs.v[i], route);
    for (size_t i = 0; !reached && i < r->out->routes.n; i++)
        reached = route_reaches(&r->out->routes.v[i], route);
    for (size_t i = 0; !reached && i < s->routes.n; i++)
        reached = route_reaches(&s->routes.v[i], route);
    route->onlink |= !reached;
}

void render_hostrows(struct renderer *r)
{
    for (size_t n = 0; n < HOSTROW_KINDS; n++)
        take_kind(r, hostrow_kinds[n]);
    for (size_t i = 0; i < r->out->routes.n; i++)
        if (r->out->routes.v[i].home[0])
            fit_route(r, &r->out->routes.v[i]);
    for (size_t i = 0; i < r->out->addrs.n; i++)
        fit(r, r->out->addrs.v[i].home, r->out->addrs.v[i].link);
    for (size_t i = 0; i < r->out->routes.n; i++) {
        const struct netroute *route = &r->out->routes.v[i];
        for (size_t k = 0; k <= (route->home[0] ? route->more_n : 0); k++)
            fit(r, hostrow_home(ROW_ROUTE, route, k), hostrow_link(ROW_ROUTE, route, k));
    }
}
