/* driver_nl.c: the driver of the settings of NICs.
 *
 * Reading a device takes several requests and a file for each queue, and a host may have thousands
 * of interfaces. So a state has the rows of only those that the agent watches. They are read with
 * each dump. ethtool announces its changes; files and virtual functions are polled. */
#include <errno.h>
#include <linux/ethtool.h>
#include <linux/sockios.h>
#include <net/if.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>
#include <sys/epoll.h>
#include <sys/ioctl.h>
#include <sys/timerfd.h>
#include <unistd.h>

#include "base/map.h"
#include "base/mem.h"
#include "netcfg/device/io.h"
#include "netcfg/host/nic.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/altname.h"
#include "netlink/client.h"

enum { POLL_S = 30, WATCHED_MAX = 1024 };

struct device_driver {
    struct kernel base;
    struct ethtool ethtool;
    struct nl_client *rtnl, *monitor;
    int epoll_fd, timer_fd;
    const char *root;
    struct map watched;      /* names, MAC addresses and PCI addresses */
    struct map pci;          /* link index → its PCI address, or "" */
    struct netstate links;   /* the watched ones, as the last dump had them */
    struct netstate rounded; /* settings for which the driver chose another value */
    bool unreported;
};

/* --- reading ---------------------------------------------------------------------------------- */

static void device_read(struct device_driver *d, const struct netif *l, struct device_report *ret)
{
    *ret = (struct device_report){.numa_node = -1};
    ethtool_read(&d->ethtool, l, &ret->state);
    flow_hash_read(nl_client_fd(d->rtnl), l, &ret->state);
    device_link_read(d->rtnl, l, ret);
    device_files_read(l, ret);
    netstate_sort(&ret->state);
}

/* ethtool names the PCI function of a virtio NIC too; IFLA_PARENT_DEV_NAME does not. */
static const char *pci_of(struct device_driver *d, const struct netif *l)
{
    char *pci = map_get(&d->pci, &l->index, sizeof(l->index));
    struct ethtool_drvinfo info = {.cmd = ETHTOOL_GDRVINFO};
    struct ifreq r = {.ifr_data = (void *)&info};
    if (pci != NULL)
        return pci;
    memcpy(r.ifr_name, l->name, sizeof(l->name));
    if (ioctl(nl_client_fd(d->rtnl), SIOCETHTOOL, &r) < 0 && errno == ENODEV)
        return ""; /* it was renamed meanwhile */
    info.bus_info[sizeof(info.bus_info) - 1] = '\0';
    pci = mem_alloc(PCI_TEXT);
    (void)pci_parse(info.bus_info, pci);
    if (d->pci.n >= WATCHED_MAX)
        map_done_with(&d->pci, free);
    map_set(&d->pci, &l->index, sizeof(l->index), pci);
    return pci;
}

static bool is_watched(const struct device_driver *d, const struct netif *l)
{
    const void *name;
    size_t n;
    char text[PCI_TEXT + MAC_TEXT];
    for (size_t i = 0; nic_is(l) && map_each(&d->watched, &i, &name, &n, NULL);) {
        snprintf(text, sizeof(text), "%.*s", (int)n, (const char *)name);
        if (netif_is_named(l, text))
            return true;
    }
    return false;
}

static void add_rows(struct device_driver *d, const struct netif *l, struct netstate *s)
{
    struct device_report report;
    struct netif *known = netstate_link(&d->links, l->name);
    *(known != NULL ? known : netstate_add_link(&d->links, l->name, l->kind)) = *l;
    device_read(d, l, &report);
    for (size_t i = 0; i < report.state.settings.n; i++) {
        struct netsetting *x = &report.state.settings.v[i];
        const struct netsetting *was = rows_find(&d->rounded, ROW_SETTING, x);
        x->rounded = was != NULL && memcmp(&was->value, &x->value, sizeof(x->value)) == 0;
        if (x->rounded)
            x->asked = was->asked;
        VEC_PUSH(&s->settings, *x);
    }
    netstate_done(&report.state);
}

void device_driver_complete(struct kernel *k, struct netstate *s, bool whole)
{
    struct device_driver *d = (struct device_driver *)k;
    if (whole)
        netstate_done(&d->links);
    for (size_t i = 0; i < s->links.n; i++) {
        struct netif *l = &s->links.v[i];
        if (!l->ours && !l->loopback && l->kind_text[0] == '\0')
            snprintf(l->pci, sizeof(l->pci), "%s", pci_of(d, l));
        if (is_watched(d, l))
            add_rows(d, l, s);
    }
}

static int driver_device(
    struct kernel *k, const struct netif *l, struct device_report *ret, struct err *e)
{
    struct device_driver *d = (struct device_driver *)k;
    (void)e;
    device_read(d, l, ret);
    device_qdisc_read(d->rtnl, l, ret);
    return 0;
}

/* --- changing --------------------------------------------------------------------------------- */

static bool is_file(const struct kop *op)
{
    enum setting_class c = setting_infos[op->setting.id].class;
    return c == SC_STEERING || c == SC_VF_COUNT;
}

/* Drivers round ring sizes and delays, and the kernel leaves isolated CPUs out of a mask. To ask
 * again and again would reset the device each time. */
static void note_rounding(struct device_driver *d, const struct netif *l, const struct kop *ops,
    size_t n, const struct kop_result *results)
{
    struct device_report now;
    device_read(d, l, &now);
    for (size_t i = 0; i < n; i++) {
        const struct netsetting *x = &ops[i].setting, *got = rows_find(&now.state, ROW_SETTING, x);
        const struct netsetting *old = rows_find(&d->rounded, ROW_SETTING, x);
        if (old != NULL)
            rows_remove(&d->rounded, ROW_SETTING, old);
        if (results[i].code != 0 || got == NULL || setting_has(got, &x->value))
            continue;
        ((struct netsetting *)rows_push(&d->rounded, ROW_SETTING, got))->asked = x->value;
        netstate_sort(&d->rounded);
    }
    netstate_done(&now.state);
}

static void apply_to(struct device_driver *d, const struct netif *l, const struct kop *ops,
    size_t n, struct kop_result *results)
{
    for (size_t i = 0, files; i<n; i += files> 0 ? files : 1) {
        for (files = 0; i + files < n && is_file(&ops[i + files]);)
            files++;
        if (files > 0)
            device_files_write(l, d->root, ops + i, files, results + i);
        else if (setting_infos[ops[i].setting.id].class == SC_VF)
            device_vf_write(d->rtnl, &ops[i].setting, &results[i]);
        else if (setting_infos[ops[i].setting.id].class == SC_FLOW_HASH)
            flow_hash_write(nl_client_fd(d->rtnl), &ops[i].setting, &results[i]);
        else
            ethtool_write(&d->ethtool, &ops[i].setting, &results[i]);
    }
    note_rounding(d, l, ops, n, results);
}

static int driver_apply(struct kernel *k, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    struct device_driver *d = (struct device_driver *)k;
    (void)e;
    memset(ret_results, 0, n * sizeof(*ret_results));
    for (size_t from = 0, to = 0; from < n; from = to) {
        const struct netif *known = netstate_link(&d->links, ops[from].row.link);
        while (to < n && strcmp(ops[to].row.link, ops[from].row.link) == 0)
            to++;
        for (size_t i = from; known == NULL && i < to; i++)
            device_fail(&ret_results[i], ENODEV, NULL);
        if (known == NULL)
            continue;
        struct netif l = *known;
        l.set &= ~(1ULL << NA_MAC); /* this plan may have put it into a bond, which changes it */
        apply_to(d, &l, ops + from, to - from, ret_results + from);
    }
    return 0;
}

/* --- events ----------------------------------------------------------------------------------- */

static void driver_watch(struct kernel *k, const char *name)
{
    static const struct itimerspec poll = {{.tv_sec = POLL_S}, {.tv_sec = POLL_S}};
    struct device_driver *d = (struct device_driver *)k;
    if (map_get_str(&d->watched, name) != NULL || d->watched.n >= WATCHED_MAX)
        return;
    if (d->watched.n == 0) {
        (void)nl_client_join(d->monitor, d->ethtool.monitor);
        (void)timerfd_settime(d->timer_fd, 0, &poll, NULL);
    }
    map_set_str(&d->watched, name, d);
    d->unreported = true;
}

static void note_change(void *changed, struct nlmsghdr *h)
{
    (void)h;
    *(bool *)changed = true;
}

static unsigned driver_events(struct kernel *k)
{
    struct device_driver *d = (struct device_driver *)k;
    uint64_t bytes;
    bool changed = d->unreported;
    d->unreported = false;
    if (d->watched.n == 0)
        return 0;
    if (nl_client_drain(d->monitor, note_change, &changed) == ENOBUFS)
        changed = true;
    changed |= read(d->timer_fd, &bytes, sizeof(bytes)) > 0;
    return changed ? 1U << KERNEL_CHANGED : 0;
}

static int driver_fd(struct kernel *k)
{
    return ((struct device_driver *)k)->epoll_fd;
}

/* --- opening and closing ---------------------------------------------------------------------- */

static const struct kernel_features *driver_features(struct kernel *k)
{
    static const struct kernel_features none;
    (void)k;
    return &none;
}

static void driver_close(struct kernel *k)
{
    struct device_driver *d = (struct device_driver *)k;
    nl_client_close(d->ethtool.socket);
    nl_client_close(d->rtnl);
    nl_client_close(d->monitor);
    if (d->epoll_fd >= 0)
        close(d->epoll_fd);
    if (d->timer_fd >= 0)
        close(d->timer_fd);
    map_done(&d->watched);
    map_done_with(&d->pci, free);
    netstate_done(&d->links);
    netstate_done(&d->rounded);
    free(d);
}

void device_driver_set_root(struct kernel *k, const char *root)
{
    ((struct device_driver *)k)->root = root;
}

int device_driver_open(struct kernel **ret, struct err *e)
{
    static const struct kernel_ops ops = {
        .apply = driver_apply,
        .fd = driver_fd,
        .events = driver_events,
        .features = driver_features,
        .close = driver_close,
        .watch = driver_watch,
        .device = driver_device,
    };
    struct epoll_event readable = {.events = EPOLLIN};
    struct device_driver *d = MEM_NEW(struct device_driver);
    d->base.ops = &ops;
    d->root = "";
    ethtool_open(&d->ethtool);
    d->rtnl = nl_client_open(NETLINK_ROUTE, NL_CLIENT_LARGE); /* for many virtual functions */
    d->monitor = nl_client_open(NETLINK_GENERIC, 0);
    d->epoll_fd = epoll_create1(EPOLL_CLOEXEC);
    d->timer_fd = timerfd_create(CLOCK_MONOTONIC, TFD_CLOEXEC | TFD_NONBLOCK);
    if (d->rtnl == NULL || d->monitor == NULL ||
        epoll_ctl(d->epoll_fd, EPOLL_CTL_ADD, d->timer_fd, &readable) < 0 ||
        epoll_ctl(d->epoll_fd, EPOLL_CTL_ADD, nl_client_fd(d->monitor), &readable) < 0) {
        driver_close(&d->base);
        return err_set(e, ERR_KERNEL, what("cannot open the sockets for the settings of NICs"),
            NULL, fix("raise the limit on open files"));
    }
    *ret = &d->base;
    return 0;
}
