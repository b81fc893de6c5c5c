/* row_accept_ra_nl.c: accept_ra of the host's interfaces. The kernel does not announce a change, so
 * each dump reads them; the interfaces of guests, which come by the thousand, are left out. */
#include <errno.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/netlink/conf_linux.h"
#include "netcfg/netlink/kernel_nl_row.h"

/* The least value that makes a row; 0: the link is not read. A veth in a bridge is nearly always a
 * container's, and matters only if it was changed for a router before it joined. */
static int least_value(const struct link_row *row, bool has_router)
{
    const struct netif *l = &row->link;
    if (l->ours || l->loopback || l->kind == LINK_TAP)
        return 0;
    return l->kind != LINK_VETH || row->master_index == 0 ? 1 : has_router ? 2 : 0;
}

static void read_all(const struct kernel_cache *c, struct row_list *ret)
{
    bool has_router = false;
    for (size_t i = 0; i < c->links.n; i++)
        has_router |= c->links.v[i].link.kind == LINK_VRF;
    for (size_t i = 0; i < c->links.n; i++) {
        const struct netif *l = &c->links.v[i].link;
        int least = least_value(&c->links.v[i], has_router);
        int value = least > 0 ? conf_read(6, l->name, "accept_ra") : -1;
        struct accept_ra_row row = {.index = l->index, .accept_ra.always = value == 2};
        memcpy(row.accept_ra.interface, l->name, IFNAME_BYTES);
        if (value >= least)
            row_list_push(ret, &row, sizeof(row));
    }
}

static int accept_ra_list(struct kernel_nl *k, uint32_t of, struct err *e)
{
    (void)of, (void)e;
    read_all(&k->cache, &k->cache.rows[ROW_ACCEPT_RA]);
    return 0;
}

static int accept_ra_poll(struct kernel_nl *k, struct err *e)
{
    k->cache.rows[ROW_ACCEPT_RA].n = 0;
    return accept_ra_list(k, 0, e);
}

static void accept_ra_name(const struct kernel_cache *c, const void *cached,
    const struct link_set *of, struct netstate *ret)
{
    (void)c;
    if (of == NULL)
        VEC_PUSH(&ret->accept_ras, ((const struct accept_ra_row *)cached)->accept_ra);
}

static int accept_ra_change(
    struct kernel_nl *k, const struct kop *op, size_t i, struct kop_result *results, struct err *e)
{
    (void)k, (void)e;
    int failed = conf_write(6, op->accept_ra.interface, "accept_ra", kop_adds(op) ? 2 : 1);
    if (failed != 0 && failed != ENOENT)
        kop_result_set(&results[i], failed, "cannot set accept_ra in /proc/sys/net");
    return 0;
}

const struct row_nl row_accept_ra_nl = {
    .bytes = sizeof(struct accept_ra_row),
    .list = accept_ra_list,
    .decode_many = rows_none_listed,
    .in_doubt = rows_never_in_doubt,
    .name = accept_ra_name,
    .poll = accept_ra_poll,
    .change = accept_ra_change,
};
