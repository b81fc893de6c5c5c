/* driver_nl.c: the driver of the nftables row types: ruleset, filter and element.
 *
 * Happy path: the rows are listed once and cached. Entries and elements alone go over netlink, in
 * one transaction, or two (element_order.h), unless they are slow (slices_nl.c). New tables and
 * parts go through nft(8) together with theirs, and so do the rules for a new use (uses.h). The
 * kernel cannot change whether a table is owned, so that replaces the tables.
 *
 * Failure modes: when another program touches kar's tables they are listed again. A refused
 * transaction fails all of its operations. A host without nftables has no rows and lacks
 * KF_NFTABLES. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/log.h"
#include "base/mem.h"
#include "base/time.h"
#include "netcfg/kernel/driver.h"
#include "netcfg/nftables/driver_inner.h"
#include "netcfg/nftables/element_order.h"
#include "netcfg/nftables/filter_order.h"
#include "netcfg/nftables/part_zones.h"
#include "netcfg/rows/row.h"

enum { LIST_TRIES = 20, PREPARATIONS_MAX = 4, REPLACE_AGAIN_MS = 5000 };

static const enum row_kind in_sets[] = {ROW_FILTER, ROW_ELEMENT};

/* --- reading ---------------------------------------------------------------------------------- */

static void drain(struct nft_driver *d)
{
    if (d->socket != NULL && nft_socket_changed(d->socket))
        d->stale = d->unreported = true;
}

static bool is_foreign(const struct nft_driver *d)
{
    return d->socket != NULL && nft_socket_tables(d->socket).foreign != 0;
}

/* The kernel may skip or repeat elements while it resizes a set, and does not report it. A listing
 * is accepted when the next one is the same. */
static int refresh(struct nft_driver *d, struct err *e)
{
    drain(d);
    d->stale |= is_foreign(d); /* such tables vanish without a notification */
    if (d->stale && d->slices.phase != SLICES_NONE)
        slices_end(d);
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
    d->unreported |= d->stale; /* another program keeps nftables busy: the caller reads again */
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

static void tidy(struct netstate *s)
{
    netstate_sort(s);
    for (size_t t = 0; t < ARRAY_LEN(in_sets); t++)
        rows_drop_duplicates(s, in_sets[t]);
}

static void send_host_links(struct nft_driver *d)
{
    if (!netstate_has_ruleset(&d->cache) || d->stale)
        return;
    int r = nft_socket_set_host_links(
        d->socket, has_zones(netstate_parts(&d->cache)) ? &d->host_links : &(struct host_links){0});
    if (r != 0)
        log_line(LOG_WARN,
            "cannot fill the nftables set " HOST_LINKS ", so the host's packets take longer: %s",
            nft_socket_strerror(d->socket, r));
}

void nftables_driver_update_host_links(struct kernel *base, const struct netstate *whole)
{
    struct nft_driver *d = (struct nft_driver *)base;
    host_links_find(whole, &d->host_links);
    send_host_links(d);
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
    for (size_t t = 0; t < ARRAY_LEN(in_sets); t++)
        for (size_t k = 0; k < n; k++)
            for (size_t i = 0; (row = rows_each_on(&d->cache, in_sets[t], names[k], &i)) != NULL;)
                rows_push(ret, in_sets[t], row);
    tidy(ret);
    *ret_more = d->untold;
    d->untold = false;
    return 0;
}

static int get_counts(
    struct nft_driver *d, const struct nft_set *set, const char *link, struct element_counts *ret)
{
    int r = 0;
    ROWS_OF_LINK(d->cache.elements, i, link)
    if (r == 0 && nft_set_of(&d->cache.elements.v[i]) == set)
        r = nft_socket_get_count(d->socket, &d->cache.elements.v[i], ret);
    return r;
}

/* Rules write no comment, so an element of theirs belongs to the interface in its key. */
static bool is_of_link(const struct netelement *e, const char *link)
{
    const struct nft_set *set = nft_set_of(e);
    if (set->flags & NFT_DYNAMIC && set->key[0] == NFT_IFNAME)
        return strcmp(element_field(e, 0).text, link) == 0;
    return strcmp(e->link, link) == 0;
}

static int list_counts(
    struct nft_driver *d, const struct nft_set *set, const char *link, struct element_counts *ret)
{
    size_t kept = ret->n = 0;
    if (link != NULL && !d->stale && set->key[0] == NFT_IFNAME && set->key[1] == NFT_NONE)
        return get_counts(d, set, link, ret); /* at most one element */
    int r = nft_socket_list_counts(d->socket, set, ret);
    for (size_t i = 0; i < ret->n; i++)
        if (link == NULL || is_of_link(&ret->v[i].element, link))
            ret->v[kept++] = ret->v[i];
    ret->n = kept;
    return r;
}

int nft_driver_list_counts(
    struct nft_driver *d, const struct nft_set *set, const char *link, struct element_counts *ret)
{
    int r = d->socket != NULL ? EAGAIN : ENOENT;
    for (int i = 0; r == EAGAIN && i < LIST_TRIES; i++)
        r = list_counts(d, set, link, ret);
    return r;
}

static int driver_elements(struct kernel *base, unsigned part, unsigned set, const char *link,
    struct element_counts *ret, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    struct element_counts counts = {0};
    int r = nft_driver_list_counts(d, &nft_part(part)->sets[set], link, &counts);
    if (r == 0 || r == ENOENT) { /* the part is not installed */
        *ret = counts;
        return 0;
    }
    free(counts.v);
    return err_set(e, r == EAGAIN ? ERR_BUSY : ERR_KERNEL,
        what("cannot read the nftables counters"), why("%s", nft_socket_strerror(d->socket, r)),
        NULL);
}

/* --- changing --------------------------------------------------------------------------------- */

static void collect(
    const struct netstate *cache, const struct kop *ops, size_t n, struct table_change *c)
{
    for (size_t i = 0; i < n; i++) {
        enum row_kind k = kop_row_kind(&ops[i]);
        if (k == ROW_RULESET) {
            c->ruleset = &ops[i];
        } else if (kop_adds(&ops[i]) != (rows_find(cache, k, &ops[i].row) != NULL)) {
            rows_push(kop_adds(&ops[i]) ? &c->added : &c->deleted, k, &ops[i].row)
                ->owner = (object_id){{0}};
        }
    }
    tidy(&c->deleted);
    tidy(&c->added);
}

/* The sort position of a row among the first n. */
static size_t place_of(const struct netstate *s, enum row_kind k, size_t n, const void *row)
{
    size_t low = 0;
    while (low < n) {
        size_t mid = low + (n - low) / 2;
        if (row_type(k)->cmp(row_at(s, k, mid), row) < 0)
            low = mid + 1;
        else
            n = mid;
    }
    return low;
}

/* Both move each row of the cache at most once, and compare few. */
static void cache_delete(struct netstate *cache, enum row_kind k, const struct netstate *deleted)
{
    size_t n = deleted->rows[k].n, *at = mem_alloc((n + 1) * sizeof(*at));
    at[n] = cache->rows[k].n;
    for (size_t i = 0; i < n; i++)
        at[i] = place_of(cache, k, at[n], row_at(deleted, k, i));
    for (size_t i = 0; i < n; i++)
        memmove(row_at(cache, k, at[i] - i), row_at(cache, k, at[i] + 1),
            (at[i + 1] - at[i] - 1) * row_bytes(k));
    cache->rows[k].n -= n;
    free(at);
}

static void cache_add(struct netstate *cache, enum row_kind k, const struct netstate *added)
{
    size_t old = cache->rows[k].n;
    for (size_t i = 0; i < added->rows[k].n; i++)
        rows_push(cache, k, row_at(added, k, i));
    for (size_t i = added->rows[k].n; i-- > 0;) {
        size_t at = place_of(cache, k, old, row_at(added, k, i));
        memmove(row_at(cache, k, at + i + 1), row_at(cache, k, at), (old - at) * row_bytes(k));
        memcpy(row_at(cache, k, at + i), row_at(added, k, i), row_bytes(k));
        old = at;
    }
}

static void cache_update(struct netstate *cache, const struct table_change *c)
{
    for (size_t t = 0; t < ARRAY_LEN(in_sets); t++) {
        cache_delete(cache, in_sets[t], &c->deleted);
        cache_add(cache, in_sets[t], &c->added);
    }
}

void nft_driver_cache_add(struct nft_driver *d, const struct netstate *added)
{
    cache_add(&d->cache, ROW_ELEMENT, added);
}

void nft_driver_fail(
    const struct nft_driver *d, struct kop_result *ret, int errno_, const struct table_change *c)
{
    if (errno_ == 0)
        return;
    /* A table that was flushed since the plan was made is like a link that is gone. */
    *ret = (struct kop_result){.code = -ERR_KERNEL, .errno_ = errno_ == ENOENT ? ENODEV : errno_};
    snprintf(ret->text, sizeof(ret->text), "%s",
        errno_ == ENOENT           ? "another program changed the nftables rules of kar"
        : errno_ == ECANCELED      ? "nft could not replace a set; the log has its error"
        : errno_ != EEXIST         ? nft_socket_strerror(d->socket, errno_)
        : c->added.elements.n == 0 ? "another tunnel has this VNI and UDP port"
                                   : "an nftables set has a conflicting element");
}

void nft_driver_find_omitted(const struct netstate *rows, struct netstate *ret)
{
    for (size_t i = 0; i < rows->filters.n; i++)
        if (!ruleset_script_has(&rows->filters.v[i]))
            VEC_PUSH(&ret->filters, rows->filters.v[i]);
    for (size_t i = 0; i < rows->elements.n; i++)
        if (!ruleset_script_has_element(&rows->elements.v[i]))
            VEC_PUSH(&ret->elements, rows->elements.v[i]);
}

void nft_driver_run_script(
    struct nft_driver *d, struct buf *script, bool own, bool check_only, struct kop_result *ret)
{
    if (own || nft_socket_tables(d->socket).owned != 0)
        nft_owner_run(d->owner, d->socket, script, check_only, ret);
    else
        nft_run(script, check_only, ret);
    buf_done(script);
}

static void load(struct nft_driver *d, struct ruleset_shape shape, const struct netstate *rows,
    bool own, bool check_only, struct kop_result *ret)
{
    struct buf script = BUF_INIT;
    ruleset_script(shape, rows, nft_socket_tables(d->socket), own, &script);
    nft_driver_run_script(d, &script, own, check_only, ret);
}

void nft_driver_keep_parts(struct netstate *s, uint32_t parts)
{
    size_t kept = 0;
    for (size_t i = 0; i < s->elements.n; i++)
        if (parts & 1U << s->elements.v[i].part)
            s->elements.v[kept++] = s->elements.v[i];
    s->elements.n = kept;
}

static void install(
    struct nft_driver *d, const struct table_change *c, bool own, struct kop_result *ret)
{
    struct netstate all, omitted = {0};
    struct element_counts translated = {0};
    uint32_t parts = c->ruleset->ruleset.parts;
    slices_end(d);
    netstate_copy(&all, &d->cache);
    cache_update(&all, c);
    nft_driver_keep_parts(&all, parts);
    const struct ruleset_shape shape = {parts, nft_uses_of(parts, &all)};
    if (nft_socket_tables(d->socket).existing == 0) /* a replacement must leave no gap */
        elements_take_late(&all, &omitted);
    else if (has_zones(parts)) /* otherwise those connections stall until their client sends */
        (void)nft_driver_list_counts(
            d, &nft_part(PART_ZONES)->sets[ZONES_TRANSLATED], NULL, &translated);
    load(d, shape, &all, own, false, ret);
    nft_driver_find_omitted(&all, &omitted);
    if (ret->code == 0)
        nft_driver_fail(d, ret, nft_socket_change(d->socket, &(struct nft_change){&omitted}), c);
    else if (is_foreign(d))
        nft_driver_fail(d, ret, ENOENT, c);
    if (ret->code == 0 && translated.n > 0) /* too many for a script */
        (void)nft_socket_fill(d->socket, translated.v, translated.n, "");
    (void)nft_socket_changed(d->socket); /* the echoes of nft; the listing that follows is newer */
    free(translated.v);
    netstate_done(&omitted);
    netstate_done(&all);
}

static bool ownership_is(const struct nft_driver *d, bool own)
{
    struct kernel_tables t = nft_socket_tables(d->socket);
    return t.owned == (own ? t.existing : 0);
}

/* Lets the parts be added in steps. */
static void install_empty(struct nft_driver *d, bool own)
{
    const struct kop empty = {.type = KOP_RULESET_ADD};
    install(d, &(struct table_change){.ruleset = &empty}, own, &(struct kop_result){0});
    d->stale = true;
    (void)refresh(d, NULL);
}

static int delete_tables(struct nft_driver *d)
{
    if (netstate_has_ruleset(&d->cache) && !d->stale)
        in_place_end_tracking(d);
    return nft_socket_delete_tables(d->socket);
}

/* A replacement of the tables resets their counters and most dynamic sets, and a packet can slip
 * through it. So the parts that stay are not touched, unless a step fails. */
static void change_parts(struct nft_driver *d, const struct table_change *c, struct kop_result *ret)
{
    struct kop_result result = {0};
    bool own = nft_owner_decide(d->owner, d->socket).cause == UNOWNED_NONE;
    if (has_zones(c->ruleset->ruleset.parts) && nft_socket_tables(d->socket).existing == 0)
        install_empty(d, own);
    bool intact = netstate_has_ruleset(&d->cache) && !d->stale && ownership_is(d, own);
    if (intact) {
        in_place_change(d, c->ruleset->ruleset.parts, c, &result);
        if (result.code == 0)
            return;
    }
    intact = intact && nft_socket_tables(d->socket).existing != 0; /* not flushed meanwhile */
    install(d, c, own, ret);
    if (intact && ret->code == 0)
        log_line(LOG_WARN, "cannot change the nftables tables in place, so they were replaced: %s",
            result.text);
}

/* Tables that were flushed or damaged since the plan was made are left to the next one. */
static void change_rows(struct nft_driver *d, const struct table_change *c, struct kop_result *ret)
{
    const uint32_t parts = netstate_parts(&d->cache);
    const bool is_empty = c->added.filters.n + c->added.elements.n == 0;
    if (netstate_has_ruleset(&d->cache) && (nft_parts_of(&c->added) & ~parts) == 0)
        in_place_change(d, parts, c, ret);
    else if (!is_empty || c->deleted.filters.n + c->deleted.elements.n > 0)
        nft_driver_fail(d, ret, ENOENT, c);
}

/* Never 0. */
static uint64_t digest_of(const struct kop *ops, size_t n)
{
    uint64_t hash = n;
    for (const struct kop *op = ops; op < ARRAY_END(ops, n); op++)
        hash = map_hash(hash + op->type, &op->row, row_bytes(kop_row_kind(op)));
    return hash | 1;
}

/* Otherwise one script would create the part with all of its rules. Without elements it passes all
 * packets. */
static void add_firewall_part(struct nft_driver *d, uint32_t wanted)
{
    struct kop_result result = {0};
    const uint32_t parts = netstate_parts(&d->cache), firewall = 1U << PART_FIREWALL;
    if (!(wanted & ~parts & firewall) || !has_zones(parts))
        return;
    struct table_change none = {0};
    collect(&d->cache, NULL, 0, &none);
    in_place_change(d, nft_parts_complete(parts | firewall), &none, &result);
    netstate_done(&none.deleted);
    netstate_done(&none.added);
    (void)refresh(d, NULL);
}

static void prepare(struct nft_driver *d, const struct kop *ops, size_t n, uint64_t digest)
{
    enum { ADDITIONS_FEW = 1024 };
    struct table_change c = {0};
    collect(&d->cache, ops, n, &c);
    const uint32_t wanted = c.ruleset == NULL     ? UINT32_MAX
                            : kop_adds(c.ruleset) ? c.ruleset->ruleset.parts
                                                  : 0;
    if (c.ruleset != NULL && c.added.elements.n > ADDITIONS_FEW)
        add_firewall_part(d, wanted);
    const uint32_t kept = d->stale ? 0 : wanted & netstate_parts(&d->cache);
    nft_driver_keep_parts(&c.deleted, kept);
    nft_driver_keep_parts(&c.added, kept);
    slices_begin(d, &(struct nft_change){&c.added, &c.deleted}, digest);
    netstate_done(&c.deleted);
    netstate_done(&c.added);
}

static bool driver_advance(struct kernel *base, const struct kop *ops, size_t n)
{
    struct nft_driver *d = (struct nft_driver *)base;
    if (d->slices.phase > SLICES_READY)
        return slices_step(d);
    const uint64_t digest = digest_of(ops, n);
    if (digest != d->slices.digest)
        slices_end(d);
    if (n == 0 || refresh(d, NULL) < 0 || d->stale || !netstate_has_ruleset(&d->cache))
        return false;
    if (d->slices.digest == 0) { /* also after a listing has ended the preparation */
        d->preparations = d->last_prepared == digest ? d->preparations + 1 : 1;
        d->last_prepared = digest;
        if (d->preparations <= PREPARATIONS_MAX)
            prepare(d, ops, n, digest);
    }
    return slices_step(d);
}

static struct kop_result apply_change(struct nft_driver *d, const struct kop *ops, size_t n)
{
    struct kop_result result = {0};
    struct table_change c = {0};
    collect(&d->cache, ops, n, &c);
    if (d->last_prepared != 0 && d->last_prepared == digest_of(ops, n)) {
        c.is_prepared = d->slices.digest == d->last_prepared;
        d->last_prepared = 0;
    }
    if (d->socket == NULL)
        nft_driver_fail(d, &result, EOPNOTSUPP, &c);
    else if (c.ruleset == NULL)
        change_rows(d, &c, &result);
    else if (kop_adds(c.ruleset))
        change_parts(d, &c, &result);
    else
        nft_driver_fail(d, &result, delete_tables(d), &c);
    if (c.is_prepared && d->slices.phase <= SLICES_READY)
        slices_end(d);
    if (c.ruleset == NULL && result.code == 0)
        cache_update(&d->cache, &c);
    else
        d->stale = d->socket != NULL;
    netstate_done(&c.deleted);
    netstate_done(&c.added);
    return result;
}

static int driver_apply(struct kernel *base, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    struct kop_result result = {0};
    int r = refresh(d, e);
    for (enum filter_step s = 0; r == 0 && result.code == 0 && s < FILTER_STEPS; s++) {
        struct plan step = {0};
        filter_step_ops(s, &d->cache, ops, n, &step);
        if (step.n > 0) {
            slices_end(d); /* they were prepared for the whole change */
            result = apply_change(d, step.v, step.n);
            r = refresh(d, e);
        }
        free(step.v);
    }
    if (r == 0 && result.code == 0)
        result = apply_change(d, ops, n);
    for (size_t i = 0; r == 0 && i < n; i++)
        ret_results[i] = result;
    return r;
}

/* --- ownership -------------------------------------------------------------------------------- */

/* Replaces the tables with a copy. Damaged ones are left to the reconciler. */
static int change_ownership(struct nft_driver *d, bool own, struct err *e)
{
    if (!netstate_has_ruleset(&d->cache) || d->stale) {
        snprintf(
            d->replaced.text, sizeof(d->replaced.text), "they are damaged, or of another version");
        return 0;
    }
    const struct kop copy = {.type = KOP_RULESET_ADD, .ruleset = d->cache.rulesets.v[0]};
    install(d, &(struct table_change){.ruleset = &copy}, own, &d->replaced);
    d->replace_at = d->replaced.code != 0 ? clock_monotonic() + REPLACE_AGAIN_MS : 0;
    d->stale = true;
    return refresh(d, e);
}

static int update_ownership(
    struct nft_driver *d, bool wait, struct filter_ownership *ret, struct err *e)
{
    int r = refresh(d, e); /* a socket that owns tables must not be given up */
    if (r == 0 && !d->stale && nft_owner_borrow(d->owner, d->socket, wait))
        r = refresh(d, e);
    if (r < 0)
        return r;
    ret->reason = nft_owner_decide(d->owner, d->socket);
    bool own = ret->reason.cause == UNOWNED_NONE;
    if (!ownership_is(d, own) && clock_monotonic() >= d->replace_at)
        r = change_ownership(d, own, e);
    ret->installed = nft_socket_tables(d->socket).existing != 0;
    ret->owned = ret->installed && ownership_is(d, true);
    ret->endangered = own ? nft_owner_endangers(d->owner) : NULL;
    if (is_foreign(d)) {
        ret->reason = (struct unowned_reason){UNOWNED_FOREIGN};
    } else if (!ownership_is(d, own)) {
        ret->reason.cause = UNOWNED_STUCK;
        snprintf(ret->reason.detail, sizeof(ret->reason.detail), "%s", d->replaced.text);
    }
    return r;
}

static int driver_own_filter(struct kernel *base, struct filter_ownership *ret, struct err *e)
{
    struct nft_driver *d = (struct nft_driver *)base;
    bool untold = d->untold;
    *ret = (struct filter_ownership){0};
    int r = d->socket != NULL ? update_ownership(d, false, ret, e) : 0;
    if (r == 0)
        send_host_links(d); /* a replacement of the tables has emptied the set */
    d->unreported |= d->untold && !untold;
    return r;
}

/* --- opening and closing ---------------------------------------------------------------------- */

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
    slices_end(d);
    firewall_counters_remove(&d->firewall, d->socket);
    d->replace_at = 0; /* the signal that stops kard may have ended the last attempt */
    if (d->socket != NULL && nft_socket_tables(d->socket).owned != 0) /* the holder may be gone */
        (void)update_ownership(d, true, &(struct filter_ownership){0}, NULL);
    nft_socket_close(d->socket);
    nft_owner_free(d->owner);
    netstate_done(&d->cache);
    free(d->host_links.v);
    free(d);
}

/* A ruleset that is installed already proves that the kernel accepts it. Another socket's
 * tables would fail the check. */
static void probe(struct nft_driver *d)
{
    struct kop_result result = {0};
    if (!nft_is_installed())
        nft_run(&(struct buf){0}, true, &result); /* for its error */
    else if (!netstate_has_ruleset(&d->cache) && !is_foreign(d))
        load(d, (struct ruleset_shape){0}, &(struct netstate){0}, false, true, &result);
    d->features.has[KF_NFTABLES] = result.code == 0;
    snprintf(d->features.nftables_error, sizeof(d->features.nftables_error), "%s", result.text);
}

struct kernel *nftables_driver_open(const struct filter_owner_options *owner)
{
    static const struct kernel_ops ops = {
        .dump = driver_dump,
        .look = driver_look,
        .apply = driver_apply,
        .advance = driver_advance,
        .fd = driver_fd,
        .events = driver_events,
        .features = driver_features,
        .close = driver_close,
        .firewall = driver_firewall,
        .elements = driver_elements,
        .own_filter = driver_own_filter,
    };
    struct nft_driver *d = MEM_NEW(struct nft_driver);
    struct err lacking = {0};
    d->owner = nft_owner_new(owner);
    d->base.ops = &ops;
    d->stale = true;
    if (nft_socket_open(&d->socket, &lacking) == 0)
        (void)nft_owner_borrow(d->owner, d->socket, true);
    if (d->socket != NULL && refresh(d, &lacking) == 0) {
        probe(d);
    } else {
        nft_socket_close(d->socket);
        *d = (struct nft_driver){.base = d->base, .owner = d->owner};
        snprintf(d->features.nftables_error, sizeof(d->features.nftables_error),
            "this kernel has no nftables (%.100s)", lacking.why);
    }
    return &d->base;
}
