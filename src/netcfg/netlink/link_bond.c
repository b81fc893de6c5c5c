/* link_bond.c: members of bonds. Only a link that is down can join one, and the kernel takes down
 * whatever leaves (bond_enslave, bond_release of Linux 6.1). An operation that says nothing of that
 * leaves the link up or down as it was.
 *
 * With a link that goes down the kernel takes its routes and IPv6 addresses. Those that others gave
 * it come again in the same datagram: a kard that is killed there leaves the host reachable. */
#include <errno.h>
#include <string.h>

#include "netcfg/host/hostrows.h"
#include "netcfg/netlink/kernel_nl_row.h"

enum { MOVE_REQUESTS = 7 }; /* release, down, attributes, master, up */

static bool is_bond(const struct kernel_cache *c, uint32_t index)
{
    const struct link_row *row = index != 0 ? kernel_cache_link(c, index) : NULL;
    return row != NULL && row->link.kind == LINK_BOND;
}

/* --- what goes with its being up --- */

static bool addr_falls(const struct netaddr *a, const char *link)
{
    return a->prefix.ip.family == 6 && netaddr_is_hosts(a) && strcmp(a->link, link) == 0;
}

static bool route_falls(const struct netroute *r, const char *link)
{
    return netroute_is_hosts(r) && r->more_n == 0 && strcmp(r->link, link) == 0;
}

/* What cannot come again must not fail the operation: the rows follow by themselves, where they are
 * wanted. */
static int row_again(struct kernel_nl *k, const struct kop *add, size_t op,
    struct kop_result *results, struct err *e)
{
    static const int any[REQUEST_TOLERATED] = {EEXIST, ENETUNREACH, EHOSTUNREACH, EACCES};
    int r = row_nls[kop_row_kind(add)]->change(k, add, op, results, e);
    if (r == 0 && k->pending.n > 0)
        memcpy(k->pending.v[k->pending.n - 1].tolerated, any, sizeof(any));
    return r;
}

/* What leads to a gateway comes before it. */
int bond_rows_again(struct kernel_nl *k, const struct netstate *had, const char *link, size_t op,
    struct kop_result *results, struct err *e)
{
    int r = 0;
    for (size_t i = 0; i < had->addrs.n && r == 0; i++) {
        struct kop add = {.type = KOP_ADDR_ADD, .addr = had->addrs.v[i]};
        memcpy(add.addr.home, add.addr.link, sizeof(add.addr.home)); /* it was checked before */
        if (addr_falls(&had->addrs.v[i], link))
            r = row_again(k, &add, op, results, e);
    }
    for (int gateways = 0; gateways <= 1; gateways++) {
        for (size_t i = 0; i < had->routes.n && r == 0; i++) {
            struct kop add = {.type = KOP_ROUTE_ADD, .route = had->routes.v[i]};
            memcpy(add.route.home, add.route.link, sizeof(add.route.home));
            if (route_falls(&had->routes.v[i], link) && (add.route.via.family != 0) == gateways)
                r = row_again(k, &add, op, results, e);
        }
    }
    return r;
}

static size_t rows_falling(const struct netstate *had, const char *link)
{
    size_t n = 0;
    for (size_t i = 0; i < had->addrs.n; i++)
        n += addr_falls(&had->addrs.v[i], link);
    for (size_t i = 0; i < had->routes.n; i++)
        n += route_falls(&had->routes.v[i], link);
    return n;
}

/* --- members --- */

int bond_member_moves(struct kernel_nl *k, struct netlink *l, uint32_t index, size_t op,
    struct netstate *ret_had, struct kop_result *results, struct err *e)
{
    int r = netlink_has(l, NA_MASTER) ? links_refresh(k, e) : 0;
    const struct link_row *row = kernel_cache_link(&k->cache, index);
    if (r != 0 || !netlink_has(l, NA_MASTER) || row == NULL)
        return r;
    uint32_t master = link_index(netlink_name(l, NA_MASTER));
    bool joins = is_bond(&k->cache, master), leaves = is_bond(&k->cache, row->master_index);
    if (master == row->master_index || (!joins && !leaves))
        return 0;
    if (!netlink_has(l, NA_UP))
        netlink_set_uint(l, NA_UP, netlink_uint(&row->link, NA_UP));
    if (netlink_uint(&row->link, NA_UP) != 0)
        r = state_read(k, false, ret_had, e);
    if (r == 0)
        r = request_room(k, MOVE_REQUESTS + rows_falling(ret_had, l->name), results, e);
    if (r == 0 && leaves) { /* first: the kernel then restores its MTU and MAC address */
        struct nl_msg *release = message_link(RTM_NEWLINK, 0, index);
        nla_put_u32(release, IFLA_MASTER, 0);
        r = request_add(k, release, op, NULL, results, e);
    }
    if (!joins || r != 0)
        return r;
    struct netlink down = {0};
    struct nl_msg *m = message_link(RTM_NEWLINK, 0, index);
    netlink_set_uint(&down, NA_UP, 0);
    fill_up(m, &down);
    return request_add(k, m, op, NULL, results, e);
}

static bool stays_up(const struct netlink *l, const char *bond)
{
    return strcmp(netlink_name(l, NA_MASTER), bond) == 0 && netlink_uint(l, NA_UP) != 0;
}

size_t bond_members_requests(const struct netstate *had, const char *bond)
{
    size_t n = 0;
    for (size_t i = 0; i < had->links.n; i++)
        if (stays_up(&had->links.v[i], bond))
            n += 1 + rows_falling(had, had->links.v[i].name);
    return n;
}

int bond_members_stay_up(struct kernel_nl *k, const struct netstate *had, const char *bond,
    size_t op, struct kop_result *results, struct err *e)
{
    static const int gone[REQUEST_TOLERATED] = {ENODEV, ENOENT, ESRCH};
    int r = 0;
    for (size_t i = 0; i < had->links.n && r == 0; i++) {
        const struct netlink *l = &had->links.v[i];
        if (!stays_up(l, bond))
            continue;
        struct nl_msg *m = message_link(RTM_NEWLINK, 0, l->index);
        fill_up(m, l);
        r = request_add(k, m, op, gone, results, e);
        if (r == 0)
            r = bond_rows_again(k, had, l->name, op, results, e);
    }
    return r;
}
