/* link_bond.c: members of bonds. Only a link that is down can join one, and the kernel takes down
 * whatever leaves (bond_enslave, bond_release of Linux 6.1). An operation that says nothing of that
 * leaves the link up or down as it was.
 *
 * What the link loses meanwhile is added again: kernel_nl_fallen.c. */
#include <errno.h>
#include <string.h>

#include "netcfg/netlink/kernel_nl_row.h"

enum { MOVE_REQUESTS = 7 }; /* release, down, attributes, master, up */

static bool is_bond(const struct kernel_cache *c, uint32_t index)
{
    const struct link_row *row = index != 0 ? kernel_cache_link(c, index) : NULL;
    return row != NULL && row->link.kind == LINK_BOND;
}

/* --- members --- */

int bond_member_moves(struct kernel_nl *k, struct netif *l, uint32_t index, size_t op,
    struct netstate *ret_had, struct kop_result *results, struct err *e)
{
    int r = netif_has(l, NA_MASTER) ? links_refresh(k, e) : 0;
    const struct link_row *row = kernel_cache_link(&k->cache, index);
    if (r != 0 || !netif_has(l, NA_MASTER) || row == NULL)
        return r;
    uint32_t master = link_index(netif_name(l, NA_MASTER));
    bool joins = is_bond(&k->cache, master), leaves = is_bond(&k->cache, row->master_index);
    if (master == row->master_index || (!joins && !leaves))
        return 0;
    if (!netif_has(l, NA_UP))
        netif_set_uint(l, NA_UP, netif_uint(&row->link, NA_UP));
    if (netif_uint(&row->link, NA_UP) != 0)
        r = fallen_state_read(k, ret_had, e);
    if (r == 0)
        r = request_room(k, MOVE_REQUESTS + fallen_rows_count(ret_had, l->name), e);
    if (r == 0 && leaves) { /* first: the kernel then restores its MTU and MAC address */
        struct nl_msg *release = message_link(RTM_NEWLINK, 0, index);
        nla_put_u32(release, IFLA_MASTER, 0);
        r = request_add(k, release, op, NULL, results, e);
    }
    if (!joins || r != 0)
        return r;
    struct netif down = {0};
    struct nl_msg *m = message_link(RTM_NEWLINK, 0, index);
    netif_set_uint(&down, NA_UP, 0);
    fill_up(m, &down);
    return request_add(k, m, op, NULL, results, e);
}

static bool stays_up(const struct netif *l, const char *bond)
{
    return strcmp(netif_name(l, NA_MASTER), bond) == 0 && netif_uint(l, NA_UP) != 0;
}

size_t bond_members_requests(const struct netstate *had, const char *bond)
{
    size_t n = 0;
    for (size_t i = 0; i < had->links.n; i++)
        if (stays_up(&had->links.v[i], bond))
            n += 1 + fallen_rows_count(had, had->links.v[i].name);
    return n;
}

int bond_members_stay_up(struct kernel_nl *k, const struct netstate *had, const char *bond,
    size_t op, struct kop_result *results, struct err *e)
{
    static const int gone[REQUEST_TOLERATED] = {ENODEV, ENOENT, ESRCH};
    int r = 0;
    for (size_t i = 0; i < had->links.n && r == 0; i++) {
        const struct netif *l = &had->links.v[i];
        if (!stays_up(l, bond))
            continue;
        struct nl_msg *m = message_link(RTM_NEWLINK, 0, l->index);
        fill_up(m, l);
        r = request_add(k, m, op, gone, results, e);
        if (r == 0)
            r = fallen_rows_add(k, had, l->name, op, results, e);
    }
    for (size_t i = 0; i < had->links.n && r == 0; i++)
        if (stays_up(&had->links.v[i], bond))
            r = fallen_rows_finish(k, had, had->links.v[i].name, op, results, e);
    return r;
}
