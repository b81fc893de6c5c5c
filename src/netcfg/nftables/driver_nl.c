/* driver_nl.c: the driver of the nftables row types, ruleset and filter.
 *
 * Happy path: the rows are listed once and cached. One call of apply is one transaction: entries
 * alone go over netlink, a ruleset goes through nft(8) together with all entries.
 * Failure modes: when another program touches kar's tables they are listed again. A refused
 * transaction fails all of its operations. A host without nftables has no rows and lacks
 * KF_NFTABLES. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/nftables/nft.h"
#include "netcfg/rows/row.h"

enum { LIST_TRIES = 20 };

struct nft_driver {
    struct kernel base;
    struct nft_socket *socket; /* NULL: this kernel has no nftables */
    struct netstate cache;
    bool stale;      /* the cache must be listed again */
    bool unreported; /* a change that events() has not returned yet */
    bool untold;     /* a change since the last dump or look */
    struct kernel_features features;
    struct firewall_counters firewall;
};

/* --- reading ---------------------------------------------------------------------------------- */

static void drain(struct nft_driver *d)
{
    if (d->socket != NULL && nft_socket_changed(d->socket))
        d->stale = d->unreported = true;
}

/* The kernel may skip or repeat elements while it resizes a set, and does not say so: a listing
 * counts when the next one is the same. */
static int refresh(struct nft_driver *d, struct err *e)
{
    drain(d);
    for (int i = 0; d->stale && i < LIST_TRIES; i++) {
        struct netstate listed;
        int r = nft_socket_list(d->socket, &listed, e);
        if (r == -ERR_BUSY)
            continue;
        if (r < 0)
            return r;
        d->stale = !netstate_equal(&listed, &d->cache);
        d->untold |= d->stale;
        netstate_done(&d->cache);
        d->cache = listed;
        drain(d);
    }
    d->unreported |= d->stale; /* another program keeps nftables busy: the caller looks again */
    return 0;
}

static int driver_dump(struct kernel *base, bool with_stats, struct netstate *ret, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    (void)with_stats;
    int r = refresh(d, e);
    if (r == 0) {
        netstate_copy(ret, &d->cache);
        d->untold = false;
    }
    return r;
}

static int driver_look(struct kernel *base, const char *const *names, size_t n,
    struct netstate *ret, bool *ret_more, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    const struct row_head *row;
    int r = refresh(d, e);
    if (r < 0)
        return r;
    *ret = (struct netstate){0};
    for (size_t k = 0; k < n; k++)
        for (size_t i = 0; (row = rows_each_on(&d->cache, ROW_FILTER, names[k], &i)) != NULL;)
            rows_push(ret, ROW_FILTER, row);
    netstate_sort(ret);
    rows_drop_duplicates(ret, ROW_FILTER);
    *ret_more = d->untold;
    d->untold = false;
    return 0;
}

/* --- changing --------------------------------------------------------------------------------- */

/* What a run of operations comes to; its deletions precede its additions. */
struct change {
    const struct kop *ruleset;      /* NULL: the tables stay */
    struct netstate deleted, added; /* without those that have nothing to do; sorted */
};

static void collect(const struct netstate *cache, const struct kop *ops, size_t n, struct change *c)
{
    for (size_t i = 0; i < n; i++) {
        if (kop_row_kind(&ops[i]) == ROW_RULESET)
            c->ruleset = &ops[i];
        else if (kop_adds(&ops[i]) != (rows_find(cache, ROW_FILTER, &ops[i].row) != NULL))
            rows_push(kop_adds(&ops[i]) ? &c->added : &c->deleted, ROW_FILTER, &ops[i].row)
                ->owner = (object_id){{0}};
    }
    netstate_sort(&c->deleted);
    netstate_sort(&c->added);
    rows_drop_duplicates(&c->deleted, ROW_FILTER);
    rows_drop_duplicates(&c->added, ROW_FILTER);
}

static void cache_update(struct netstate *cache, const struct change *c)
{
    size_t kept = 0;
    for (size_t i = 0; c->deleted.filters.n > 0 && i < cache->filters.n; i++)
        if (rows_find(&c->deleted, ROW_FILTER, &cache->filters.v[i]) == NULL)
            cache->filters.v[kept++] = cache->filters.v[i];
    size_t old = cache->filters.n -= c->deleted.filters.n, added = c->added.filters.n;
    for (size_t i = 0; i < added; i++)
        VEC_PUSH(&cache->filters, c->added.filters.v[i]);
    for (struct netfilter *v = cache->filters.v; added > 0;) { /* a merge from the end */
        const struct netfilter *last = &c->added.filters.v[added - 1];
        size_t to = old + added - 1;
        if (old > 0 && row_filter.cmp(&v[old - 1], last) > 0)
            v[to] = v[--old];
        else
            v[to] = c->added.filters.v[--added];
    }
}

static void result_set(struct kop_result *ret, int errno_)
{
    if (errno_ == 0)
        return;
    /* A table that was flushed since the plan was made is like a link that is gone. */
    *ret = (struct kop_result){.code = -ERR_KERNEL, .errno_ = errno_ == ENOENT ? ENODEV : errno_};
    snprintf(ret->text, sizeof(ret->text), "%s",
        errno_ == ENOENT   ? "another program changed the nftables rules of kar"
        : errno_ == EEXIST ? "another tunnel has this VNI and UDP port"
                           : strerror(errno_));
}

static void install(struct nft_driver *d, const struct change *c, struct kop_result *ret)
{
    struct netstate all, omitted = {0};
    struct buf script = BUF_INIT;
    netstate_copy(&all, &d->cache);
    cache_update(&all, c);
    ruleset_script(all.filters.v, all.filters.n, &script);
    nft_run(&script, false, ret);
    for (size_t i = 0; i < all.filters.n; i++)
        if (!ruleset_script_has(&all.filters.v[i]))
            VEC_PUSH(&omitted.filters, all.filters.v[i]);
    if (ret->code == 0)
        result_set(ret, nft_socket_change(d->socket, &(struct netstate){0}, &omitted));
    (void)nft_socket_changed(d->socket); /* the echoes of nft; the listing that follows is newer */
    buf_done(&script);
    netstate_done(&omitted);
    netstate_done(&all);
}

static int driver_apply(struct kernel *base, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    struct kop_result result = {0};
    struct change c = {0};
    int r = refresh(d, e);
    if (r < 0)
        return r;
    collect(&d->cache, ops, n, &c);
    if (d->socket == NULL)
        result_set(&result, EOPNOTSUPP);
    else if (c.ruleset == NULL)
        result_set(&result, nft_socket_change(d->socket, &c.deleted, &c.added));
    else if (kop_adds(c.ruleset))
        install(d, &c, &result);
    else
        result_set(&result, nft_socket_delete_tables(d->socket));
    if (c.ruleset == NULL && result.code == 0)
        cache_update(&d->cache, &c);
    else
        d->stale = d->socket != NULL;
    for (size_t i = 0; i < n; i++)
        ret_results[i] = result;
    netstate_done(&c.deleted);
    netstate_done(&c.added);
    return 0;
}

/* --- life ------------------------------------------------------------------------------------- */

static int driver_fd(struct kernel *base)
{
    const struct nft_driver *d = (struct nft_driver *)base;
    return d->socket != NULL ? nft_socket_fd(d->socket) : -1;
}

static unsigned driver_events(struct kernel *base)
{
    struct nft_driver *d = (struct nft_driver *)base;
    drain(d);
    bool changed = d->unreported;
    d->unreported = false;
    return changed ? 1U << KERNEL_CHANGED : 0;
}

static const struct kernel_features *driver_features(struct kernel *base)
{
    return &((struct nft_driver *)base)->features;
}

static int driver_firewall(
    struct kernel *base, bool count, struct bridge_firewall *ret, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    return firewall_measure(&d->firewall, d->socket, count, ret, e);
}

static void driver_close(struct kernel *base)
{
    struct nft_driver *d = (struct nft_driver *)base;
    firewall_counters_remove(&d->firewall, d->socket);
    nft_socket_close(d->socket);
    netstate_done(&d->cache);
    free(d);
}

/* A ruleset that is installed already proves that the kernel accepts it. */
static void probe(struct nft_driver *d)
{
    struct kop_result result = {0};
    struct buf script = BUF_INIT;
    if (!netstate_has_ruleset(&d->cache) || !nft_is_installed()) {
        ruleset_script(NULL, 0, &script);
        nft_run(&script, true, &result);
        buf_done(&script);
    }
    d->features.has[KF_NFTABLES] = result.code == 0;
    snprintf(d->features.nftables_error, sizeof(d->features.nftables_error), "%s", result.text);
}

int nftables_driver_open(struct kernel **ret, struct err *e)
{
    static const struct kernel_ops ops = {
        .dump = driver_dump,
        .look = driver_look,
        .apply = driver_apply,
        .fd = driver_fd,
        .events = driver_events,
        .features = driver_features,
        .close = driver_close,
        .firewall = driver_firewall,
    };
    struct nft_driver *d = MEM_NEW(struct nft_driver);
    struct err lacking = {0};
    (void)e; /* kard runs without nftables, and says so */
    d->base.ops = &ops;
    d->stale = true;
    if (nft_socket_open(&d->socket, &lacking) == 0 && refresh(d, &lacking) == 0) {
        probe(d);
    } else {
        nft_socket_close(d->socket);
        *d = (struct nft_driver){.base = d->base};
        snprintf(d->features.nftables_error, sizeof(d->features.nftables_error),
            "this kernel has no nftables (%.100s)", lacking.why);
    }
    *ret = &d->base;
    return 0;
}
