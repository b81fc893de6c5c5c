/* kernel_linux.c: the real kernel, made of its drivers (driver.h).
 *
 * A state is the union of theirs. Each run of consecutive operations goes to the driver of its row
 * type, and one epoll descriptor stands for the notifications of all. */
#include <errno.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/foreign/read.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/kernel/subnet_order.h"
#include "netcfg/rows/row.h"

static int (*const driver_open[ROW_DRIVERS])(struct kernel **, struct err *) = {
    [ROW_DRIVER_RTNL] = kernel_nl_open,
    [ROW_DRIVER_WG] = wireguard_driver_open,
    [ROW_DRIVER_DEVICE] = device_driver_open,
};

struct kernel_linux {
    struct kernel base;
    struct kernel *drivers[ROW_DRIVERS];
    struct kernel_features features;
    int epoll_fd;
    bool others_changed; /* a driver other than rtnetlink has reported since changes() */
};

static struct kernel *driver(struct kernel *k, enum row_driver d)
{
    return ((struct kernel_linux *)k)->drivers[d];
}

/* --- reading ---------------------------------------------------------------------------------- */

/* Moves the lists of one driver into `to`, and frees the rest of `from`. */
static void merge(struct netstate *to, struct netstate *from, enum row_driver d)
{
    if (d == ROW_DRIVER_RTNL) { /* the first */
        *to = *from;
        return;
    }
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        if (row_infos[k].driver == d) {
            to->rows[k] = from->rows[k];
            from->rows[k] = (struct row_list){0};
        }
    }
    netstate_done(from);
}

static int finish(int r, struct netstate *all, struct netstate *ret)
{
    if (r == 0)
        *ret = *all;
    else
        netstate_done(all);
    return r;
}

static int dump(struct kernel *k, bool with_stats, struct netstate *ret, struct err *e)
{
    struct netstate all = {0}, one;
    int r = 0;
    for (enum row_driver d = 0; d < ROW_DRIVERS && r == 0; d++) {
        if (d == ROW_DRIVER_DEVICE) {
            device_driver_complete(driver(k, d), &all, true);
            continue;
        }
        r = driver(k, d)->ops->dump(driver(k, d), with_stats, &one, e);
        if (r == 0)
            merge(&all, &one, d);
    }
    if (r == 0)
        nftables_driver_update_host_links(driver(k, ROW_DRIVER_NFT), &all);
    return finish(r, &all, ret);
}

static int look(struct kernel *k, const char *const *names, size_t n, struct netstate *ret,
    bool *ret_more, struct err *e)
{
    struct netstate all = {0}, one;
    int r = 0;
    *ret_more = false;
    for (enum row_driver d = 0; d < ROW_DRIVERS && r == 0; d++) {
        bool more = false;
        if (d == ROW_DRIVER_DEVICE) {
            device_driver_complete(driver(k, d), &all, false);
            continue;
        }
        r = driver(k, d)->ops->look(driver(k, d), names, n, &one, &more, e);
        if (r == 0)
            merge(&all, &one, d);
        *ret_more |= more;
        ((struct kernel_linux *)k)->others_changed |= more && d != ROW_DRIVER_RTNL;
    }
    return finish(r, &all, ret);
}

static int fd(struct kernel *k)
{
    return ((struct kernel_linux *)k)->epoll_fd;
}

static unsigned events(struct kernel *k)
{
    unsigned seen = 0;
    for (enum row_driver d = 0; d < ROW_DRIVERS; d++) {
        unsigned its = driver(k, d)->ops->events(driver(k, d));
        ((struct kernel_linux *)k)->others_changed |= its != 0 && d != ROW_DRIVER_RTNL;
        seen |= its;
    }
    return seen;
}

static void changes(struct kernel *base, struct link_changes *to)
{
    struct kernel_linux *k = (struct kernel_linux *)base;
    struct kernel *rtnl = driver(base, ROW_DRIVER_RTNL);
    rtnl->ops->changes(rtnl, to);
    to->unknown |= k->others_changed;
    k->others_changed = false;
}

static const struct kernel_features *features(struct kernel *k)
{
    return &((struct kernel_linux *)k)->features;
}

/* --- changing --------------------------------------------------------------------------------- */

static enum row_driver driver_of(const struct kop *op)
{
    return kop_is_row(op) ? row_infos[kop_row_kind(op)].driver : ROW_DRIVER_RTNL;
}

/* Operations of another driver may come between the deletion of a link and its recreation, so the
 * order of connected routes is saved for the whole plan. */
static int apply(struct kernel *k, const struct kop *ops, size_t n, struct kop_result *ret_results,
    struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    struct connected_routes connected;
    int r = 0;
    subnets_save(rtnl, ops, n, &connected);
    for (size_t from = 0, to = 0; from < n && r == 0; from = to) {
        struct kernel *d = driver(k, driver_of(&ops[from]));
        while (to < n && driver_of(&ops[to]) == driver_of(&ops[from]))
            to++;
        r = d->ops->apply(d, ops + from, to - from, ret_results + from, e);
    }
    if (r == 0)
        r = subnets_restore(rtnl, &connected, e);
    free(connected.v);
    return r;
}

/* Only the first transaction of nftables among the operations is prepared. */
static bool advance(struct kernel *k, const struct kop *ops, size_t n)
{
    struct kernel *nft = driver(k, ROW_DRIVER_NFT);
    size_t from = 0, to;
    while (from < n && driver_of(&ops[from]) != ROW_DRIVER_NFT)
        from++;
    for (to = from; to < n && driver_of(&ops[to]) == ROW_DRIVER_NFT;)
        to++;
    return nft->ops->advance(nft, from < to ? ops + from : NULL, to - from);
}

/* --- requests for rtnetlink alone ------------------------------------------------------------- */

static int hardware(
    struct kernel *k, const struct netif *l, struct nic_hardware *ret, struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    return rtnl->ops->hardware(rtnl, l, ret, e);
}

static int macs(
    struct kernel *k, const struct netif *bridge, struct learned_macs *ret, struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    return rtnl->ops->macs(rtnl, bridge, ret, e);
}

static int neighbours(struct kernel *k, struct neighbours *ret, struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    return rtnl->ops->neighbours(rtnl, ret, e);
}

static int routes(struct kernel *k, route_visitor *visit, void *ctx, struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    return rtnl->ops->routes(rtnl, visit, ctx, e);
}

static int dependents(
    struct kernel *k, const struct netif *l, struct link_dependents *ret, struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    return rtnl->ops->dependents(rtnl, l, ret, e);
}

static int counters(struct kernel *k, uint32_t of, struct link_counters *ret, struct err *e)
{
    struct kernel *rtnl = driver(k, ROW_DRIVER_RTNL);
    return rtnl->ops->counters(rtnl, of, ret, e);
}

/* --- requests for nftables alone -------------------------------------------------------------- */

static int firewall(struct kernel *k, bool count, struct bridge_firewall *ret, struct err *e)
{
    struct kernel *nft = driver(k, ROW_DRIVER_NFT);
    return nft->ops->firewall(nft, count, ret, e);
}

static int elements(struct kernel *k, unsigned part, unsigned set, const char *link,
    struct element_counts *ret, struct err *e)
{
    struct kernel *nft = driver(k, ROW_DRIVER_NFT);
    return nft->ops->elements(nft, part, set, link, ret, e);
}

static int own_filter(struct kernel *k, struct filter_ownership *ret, struct err *e)
{
    struct kernel *nft = driver(k, ROW_DRIVER_NFT);
    return nft->ops->own_filter(nft, ret, e);
}

/* --- requests for WireGuard alone ------------------------------------------------------------- */

static int wireguard(struct kernel *k, struct netstate *ret, struct err *e)
{
    struct kernel *wg = driver(k, ROW_DRIVER_WG);
    return wg->ops->wireguard(wg, ret, e);
}

static void wireguard_key(struct kernel *k, const struct dh_secret *key)
{
    struct kernel *wg = driver(k, ROW_DRIVER_WG);
    wg->ops->wireguard_key(wg, key);
}

/* --- requests for the settings of NICs -------------------------------------------------------- */

static void watch(struct kernel *k, const char *name)
{
    struct kernel *d = driver(k, ROW_DRIVER_DEVICE);
    d->ops->watch(d, name);
}

static int device(struct kernel *k, const struct netif *l, struct device_report *ret, struct err *e)
{
    struct kernel *d = driver(k, ROW_DRIVER_DEVICE);
    return d->ops->device(d, l, ret, e);
}

void kernel_linux_set_root(struct kernel *k, const char *root)
{
    device_driver_set_root(driver(k, ROW_DRIVER_DEVICE), root);
}

/* --- life ------------------------------------------------------------------------------------- */

static void close_(struct kernel *base)
{
    struct kernel_linux *k = (struct kernel_linux *)base;
    for (enum row_driver d = 0; d < ROW_DRIVERS; d++)
        if (k->drivers[d] != NULL)
            k->drivers[d]->ops->close(k->drivers[d]);
    if (k->epoll_fd >= 0)
        close(k->epoll_fd);
    free(k);
}

static int cannot_wait(struct err *e)
{
    return err_set(e, ERR_KERNEL, what("cannot wait for the kernel's notifications"),
        why("%s", strerror(errno)), fix("raise the limit on open files"));
}

static int add_driver(struct kernel_linux *k, enum row_driver d,
    const struct filter_owner_options *owner, struct err *e)
{
    int r = 0;
    if (d == ROW_DRIVER_NFT)
        k->drivers[d] = nftables_driver_open(owner);
    else
        r = driver_open[d](&k->drivers[d], e);
    if (r < 0)
        return r;
    const struct kernel_features *f = k->drivers[d]->ops->features(k->drivers[d]);
    if (d == ROW_DRIVER_RTNL)
        k->features = *f;
    for (enum kernel_feature i = 0; i < KF_COUNT; i++)
        k->features.has[i] |= f->has[i];
    if (d == ROW_DRIVER_NFT)
        memcpy(k->features.nftables_error, f->nftables_error, sizeof(f->nftables_error));
    int events_fd = k->drivers[d]->ops->fd(k->drivers[d]);
    struct epoll_event readable = {.events = EPOLLIN};
    if (events_fd >= 0 && epoll_ctl(k->epoll_fd, EPOLL_CTL_ADD, events_fd, &readable) < 0)
        return cannot_wait(e);
    return 0;
}

int kernel_linux_open(struct kernel **ret_kernel, struct err *e)
{
    return kernel_linux_open_owning(NULL, ret_kernel, e);
}

int kernel_linux_open_owning(
    const struct filter_owner_options *owner, struct kernel **ret_kernel, struct err *e)
{
    static const struct kernel_ops ops = {
        .dump = dump,
        .look = look,
        .apply = apply,
        .advance = advance,
        .fd = fd,
        .events = events,
        .changes = changes,
        .features = features,
        .close = close_,
        .hardware = hardware,
        .macs = macs,
        .neighbours = neighbours,
        .dependents = dependents,
        .routes = routes,
        .counters = counters,
        .foreign_rules = foreign_rules_read,
        .foreign_program = foreign_program_read,
        .firewall = firewall,
        .elements = elements,
        .edit_connections = conntrack_edit,
        .import_connections = conntrack_import,
        .announce = address_announce,
        .own_filter = own_filter,
        .wireguard = wireguard,
        .wireguard_key = wireguard_key,
        .watch = watch,
        .device = device,
    };
    struct kernel_linux *k = MEM_NEW(struct kernel_linux);
    k->base.ops = &ops;
    k->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    int r = k->epoll_fd < 0 ? cannot_wait(e) : 0;
    for (enum row_driver d = 0; d < ROW_DRIVERS && r == 0; d++)
        r = add_driver(k, d, owner, e);
    if (r < 0) {
        close_(&k->base);
        return r;
    }
    *ret_kernel = &k->base;
    return 0;
}
