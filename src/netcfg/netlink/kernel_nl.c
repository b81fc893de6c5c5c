/* kernel_nl.c: the kernel of this network namespace, over netlink.
 *
 * Happy path: one socket sends requests and one receives notifications. The first dump fills a
 * cache. Notifications update its links and mark other changes, so that a later dump reads only
 * those. Failure modes: see kernel_nl_socket.c; lost notifications force a full dump. */
#include <assert.h>
#include <errno.h>
#include <linux/if_bridge.h>
#include <linux/if_link.h>
#include <linux/neighbour.h>
#include <stdlib.h>
#include <string.h>
#include <unistd.h>

#include "base/mem.h"
#include "netcfg/netlink/kernel_nl_macs.h"
#include "netcfg/netlink/kernel_nl_row.h"

/* A full dump is faster than reading more than a quarter of the links individually. */
enum { LINKS_APART_PART = 4 };

/* The kernel announces a carrier up to a second late, and some changes never. An unannounced change
 * is reported here, because its late notification will match the cache. */
static int links_all(struct kernel_nl *k, bool with_stats, struct err *e)
{
    bool asked = k->cache.dirty[CLASS_LINK] || k->cache.again[CLASS_LINK].n > 0;
    int r = links_list(k, with_stats, e);
    if (r != 0 && !asked)
        k->unreported |= 1U << KERNEL_CHANGED;
    return r < 0 ? r : 0;
}

/* Reads the given links individually. */
static int links_apart(struct kernel_nl *k, const struct link_set *of, struct err *e)
{
    int r = of->n > 0 ? links_read(k, NULL, of->v, of->n, NULL, e) : 0;
    if (r == -ERR_BUSY)
        return links_all(k, false, e);
    if (r < 0)
        return r;
    if (r > 0)
        k->unreported |= 1U << KERNEL_CHANGED;
    k->cache.again[CLASS_LINK].n = 0;
    return links_confirm(k) ? 0 : links_all(k, false, e);
}

int links_refresh(struct kernel_nl *k, struct err *e)
{
    k->unreported |= notifications_drain(k);
    return k->cache.dirty[CLASS_LINK] ? links_all(k, false, e)
                                      : links_apart(k, &k->cache.again[CLASS_LINK], e);
}

/* The kernel does not announce every change of a link that is down, so those are read again. */
static int links_current(struct kernel_nl *k, bool with_stats, struct err *e)
{
    struct kernel_cache *c = &k->cache;
    struct link_set of = {0};
    if (c->dirty[CLASS_LINK])
        return links_all(k, with_stats, e);
    for (size_t i = 0; i < c->links.n; i++)
        if (c->links.v[i].link.attr[NA_UP].u == 0)
            VEC_PUSH(&of, c->links.v[i].link.index);
    for (size_t i = 0; i < c->again[CLASS_LINK].n; i++)
        link_set_add(&of, c->again[CLASS_LINK].v[i]);
    bool few = !with_stats && of.n <= c->links.n / LINKS_APART_PART;
    int r = few ? links_apart(k, &of, e) : links_all(k, with_stats, e);
    free(of.v);
    return r;
}

/* Before Linux 5.18 addresses have no protocol, so static ones on kar's links count as kar's. */
static void addresses_claim(struct netstate *s)
{
    for (size_t i = 0; i < s->addrs.n; i++) {
        struct netaddr *a = &s->addrs.v[i];
        const struct netif *l = netstate_link(s, a->link);
        if (l != NULL && l->ours && netaddr_is_static(a))
            a->proto = NET_PROTO;
    }
}

void state_of_cache(const struct kernel_nl *k, const struct link_set *of, struct netstate *ret)
{
    memset(ret, 0, sizeof(*ret));
    kernel_cache_to_netstate(&k->cache, of, ret);
    if (!k->features.has[KF_ADDR_PROTO])
        addresses_claim(ret);
}

/* A deletion announces that the link is down some milliseconds before it announces that it is gone,
 * and reading does not wait for it. A request to change a link does, even one that names none. */
static void await_deletion(struct kernel_nl *k)
{
    struct kop_result ignored = {0};
    struct err e;
    if (!k->cache.went_down)
        return;
    if (request_add(k, message_link(RTM_SETLINK, 0, INT32_MAX), 0, NULL, &ignored, &e) == 0)
        (void)request_flush(k, &e);
    k->unreported |= notifications_drain(k);
    k->cache.went_down = false;
}

int state_read(struct kernel_nl *k, bool with_stats, struct netstate *ret, struct err *e)
{
    k->unreported |= notifications_drain(k);
    await_deletion(k);
    k->applied = false;
    int r = links_current(k, with_stats, e);
    for (enum row_kind kind = 0; kind < ROW_KINDS && r == 0; kind++) {
        if (row_nls[kind] != NULL && row_nls[kind]->poll != NULL)
            r = row_nls[kind]->poll(k, e);
        if (row_nls[kind] != NULL && r == 0)
            r = class_current(k, kind, e);
    }
    if (r == 0)
        state_of_cache(k, NULL, ret);
    return r;
}

static int adapter_dump(struct kernel *base, bool with_stats, struct netstate *ret, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    int r = state_read(k, with_stats, ret, e);
    if (r == 0)
        kernel_cache_told(&k->cache);
    if (r == 0 && with_stats)
        readings_add(base, &k->mac_counts, ret);
    if (k->cache.misgrouped)
        link_groups_correct(k);
    return r;
}

static int adapter_fd(struct kernel *base)
{
    return nl_client_fd(((struct kernel_nl *)base)->listen);
}

static unsigned adapter_events(struct kernel *base)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    unsigned seen = k->unreported | notifications_drain(k);
    k->unreported = 0;
    if (k->cache.misgrouped)
        link_groups_correct(k);
    return seen;
}

static void adapter_changes(struct kernel *base, struct link_changes *to)
{
    link_changes_move(to, &((struct kernel_nl *)base)->cache.changes);
}

static const struct kernel_features *adapter_features(struct kernel *base)
{
    return &((struct kernel_nl *)base)->features;
}

static void adapter_close(struct kernel *base)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    kernel_nl_sockets_close(k);
    kernel_cache_done(&k->cache);
    map_done(&k->mac_counts.by_bridge);
    buf_done(&k->sysctls);
    ports_done(k);
    free(k);
}

int kernel_nl_open(struct kernel **ret_kernel, struct err *e)
{
    static const struct kernel_ops ops = {
        .dump = adapter_dump,
        .look = kernel_nl_look,
        .apply = kernel_nl_apply,
        .fd = adapter_fd,
        .events = adapter_events,
        .changes = adapter_changes,
        .features = adapter_features,
        .close = adapter_close,
        .hardware = kernel_nl_hardware,
        .macs = kernel_nl_macs,
        .neighbours = kernel_nl_neighbours,
        .dependents = kernel_nl_dependents,
        .routes = kernel_nl_routes,
        .counters = kernel_nl_counters,
    };
    static_assert(__BYTE_ORDER__ == __ORDER_LITTLE_ENDIAN__, "take_uint reads little-endian");
    struct kernel_nl *k = MEM_NEW(struct kernel_nl);
    k->base.ops = &ops;
    k->ioctl_fd = -1;
    for (size_t i = 0; i < CLASSES; i++)
        k->cache.dirty[i] = true;
    int r = kernel_nl_sockets_open(k, e);
    if (r != 0) {
        adapter_close(&k->base);
        return r;
    }
    kernel_nl_probe(k);
    k->removal_group = removal_group_new();
    link_groups_correct(k);
    *ret_kernel = &k->base;
    return 0;
}
