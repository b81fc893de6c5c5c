/* kernel_nl_apply.c: operations → requests, in runs.
 *
 * Operations of one type that do not need each other's outcome form a run: their requests go out
 * together, and each answer finds its operation by its number. A batch is one run, or all runs of a
 * handover (plan_handover.c). Links: kernel_nl_link.c and kernel_nl_remove.c; their rows:
 * rows/row_*_nl.c. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "base/point.h"
#include "netcfg/netlink/kernel_nl_row.h"

/* --- results ---------------------------------------------------------------------------------- */

/* What an errno means here, where the kernel says nothing more. */
static const char *errno_text(int errno_)
{
    switch (errno_) {
    case EPERM:
        return "not allowed: kard needs CAP_NET_ADMIN in this network namespace";
    case ENODEV:
        return "the interface no longer exists";
    case EEXIST:
        return "this name or number is already in use";
    case EBUSY:
        return "the interface is in use by another program";
    case EADDRINUSE:
        return "another program uses this UDP port (see ss -lunp)";
    case ENETDOWN:
        return "the parent interface is down";
    case EADDRNOTAVAIL:
        return "the kernel does not accept this address";
    case ENOBUFS:
        return "the kernel's answer was lost";
    default:
        return strerror(errno_);
    }
}

void kop_result_set(struct kop_result *r, int errno_, const char *text)
{
    r->errno_ = errno_;
    r->code = errno_ == 0 ? 0 : -ERR_KERNEL;
    snprintf(r->text, sizeof(r->text), "%s", text[0] != '\0' ? text : errno_text(errno_));
    size_t n = strlen(r->text);
    if (n > 0 && r->text[n - 1] == '.') /* the kernel ends some of its sentences, we none */
        r->text[n - 1] = '\0';
}

void kop_result_no_device(struct kop_result *r, const char *name)
{
    char text[64];
    snprintf(text, sizeof(text), "there is no interface %s", name);
    kop_result_set(r, ENODEV, text);
}

/* The feature without which the operation cannot work; KF_COUNT: none in particular. */
static enum kernel_feature feature_lacking(const struct kernel_features *f, const struct kop *op)
{
    enum kernel_feature needs = KF_COUNT;
    if (kop_is_row(op) && kop_adds(op) && row_nls[kop_row_kind(op)]->needs != NULL)
        needs = row_nls[kop_row_kind(op)]->needs(&op->row);
    if (op->type == KOP_LINK_CREATE || op->type == KOP_LINK_SET) {
        needs = linkkinds[op->link->kind].needs;
        if (needs != KF_COUNT && !f->has[needs])
            return needs;
        if (op->link->ours && !f->has[KF_ALTNAME])
            return KF_ALTNAME;
        if (netif_uint(op->link, NA_BR_VLAN_FILTERING) != 0 ||
            netif_has(op->link, NA_BR_VLAN_DEFAULT_PVID))
            needs = KF_BR_VLAN_FILTERING;
    }
    return needs != KF_COUNT && !f->has[needs] ? needs : KF_COUNT;
}

/* The kernel says "Unknown device type", or only EOPNOTSUPP: name what is missing. */
static void name_what_is_missing(
    const struct kernel_features *f, const struct kop *ops, size_t n, struct kop_result *results)
{
    for (size_t i = 0; i < n; i++) {
        bool unsupported = results[i].errno_ == EOPNOTSUPP || results[i].errno_ == EAFNOSUPPORT;
        enum kernel_feature lacking = unsupported ? feature_lacking(f, &ops[i]) : KF_COUNT;
        if (lacking == KF_COUNT)
            continue;
        results[i].code = -ERR_KERNEL_LACKS;
        snprintf(results[i].text, sizeof(results[i].text), "this kernel lacks %s",
            kernel_feature_text(lacking));
    }
}

/* --- runs ------------------------------------------------------------------------------------- */

/* Whether an operation uses a link that an earlier one of this run of creations makes. */
static bool depends(const struct kop *run, size_t n, const struct netif *l)
{
    const char *needs[] = {netif_name(l, NA_PARENT), netif_name(l, NA_MASTER)};
    for (size_t i = 0; i < n; i++) {
        if (strcmp(run[i].link->name, l->name) == 0 ||
            strcmp(netif_name(run[i].link, NA_VETH_PEER), l->name) == 0)
            return true;
        for (size_t j = 0; j < ARRAY_LEN(needs); j++)
            if (needs[j][0] != '\0' && strcmp(run[i].link->name, needs[j]) == 0)
                return true;
    }
    return false;
}

static size_t run_length(const struct kop *ops, size_t n)
{
    size_t i = 1;
    while (i < n && i < RUN_OPS_MAX && ops[i].type == ops[0].type &&
           ops[0].type != KOP_LINK_RENAME &&
           (ops[0].type != KOP_LINK_CREATE || !depends(ops, i, ops[i].link)))
        i++;
    return i;
}

static bool is_followed(const struct kop *ops, size_t n, size_t i)
{
    return i + 1 < n && ops[i + 1].joined;
}

/* A run ends where a handover begins. */
static size_t batch_length(const struct kop *ops, size_t n, const struct taken *taken)
{
    bool handover = is_followed(ops, n, 0);
    size_t i = 1, end = handover ? n : run_length(ops, n);
    while (i < end && !taken_has(taken, &ops[i]) &&
           (handover ? ops[i].joined : !is_followed(ops, n, i)))
        i++;
    return i;
}

static int run_queue(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    static int (*const one[KOP_TYPES])(
        struct kernel_nl *, const struct kop *, size_t, struct kop_result *, struct err *) = {
        [KOP_LINK_SET] = link_set,
        [KOP_LINK_MARK] = link_mark,
        [KOP_LINK_RENAME] = link_rename,
    };
    const struct row_nl *row = kop_is_row(ops) ? row_nls[kop_row_kind(ops)] : NULL;
    int r = 0;
    k->master.name[0] = '\0';
    k->master.index = 0;
    if (ops[0].type == KOP_LINK_DELETE)
        ports_save(k, ops, n);
    if (ops[0].type == KOP_LINK_CREATE)
        r = links_create(k, ops, n, results, e);
    else if (ops[0].type == KOP_LINK_DELETE)
        r = links_delete(k, ops, n, results, e);
    else
        for (size_t i = 0; i < n && r == 0; i++)
            r = (row != NULL ? row->change : one[ops[i].type])(k, &ops[i], i, results, e);
    return r;
}

static int batch_apply(
    struct kernel_nl *k, const struct kop *ops, size_t n, struct kop_result *results, struct err *e)
{
    int r = 0;
    k->queued.v = ops;
    for (size_t from = 0, run; from < n && r == 0; from += run) {
        run = run_length(ops + from, n - from);
        k->queued.n = from;
        r = run_queue(k, ops + from, run, results + from, e);
    }
    k->queued.n = 0;
    if (r == 0)
        r = request_flush(k, e);
    if (r == 0 && k->fallen.n > 0)
        r = fallen_addresses_settle(k, e);
    for (size_t from = 0, run; from < n && r == 0; from += run) {
        const struct row_nl *row = kop_is_row(&ops[from]) ? row_nls[kop_row_kind(&ops[from])]
                                                          : NULL;
        run = run_length(ops + from, n - from);
        if (row != NULL && row->after != NULL)
            r = row->after(k, ops + from, run, results + from, e);
    }
    if (r != 0) {
        requests_discard(k);
        plan_done(&k->fallen);
    }
    return r;
}

/* Whether one of these sets the link up. */
static bool is_set_up(const struct kop *ops, size_t n, const char *name)
{
    for (size_t i = 0; i < n; i++)
        if (ops[i].type == KOP_LINK_SET && netif_uint(ops[i].link, NA_UP) != 0 &&
            strcmp(ops[i].link->name, name) == 0)
            return true;
    return false;
}

/* Most changes of a link that is down are not announced (the kernel notifies of state changes only
 * when IFF_UP is set; seen on 6.1 and 6.18): what we did to one must be read again, unless `later`
 * operations set it up, which is announced with all that it has. */
static void note_unannounced(struct kernel_nl *k, const struct kop *ops,
    const struct kop_result *results, size_t n, size_t later)
{
    for (size_t i = 0; i < n && !k->cache.dirty[CLASS_LINK]; i++) {
        bool link = ops[i].type == KOP_LINK_CREATE || ops[i].type == KOP_LINK_SET ||
                    ops[i].type == KOP_LINK_MARK || ops[i].type == KOP_LINK_RENAME;
        if (!link || (results[i].code == 0 && netif_uint(ops[i].link, NA_UP) != 0))
            continue; /* what was set up is announced */
        const char *name = ops[i].type == KOP_LINK_RENAME ? ops[i].new_name : ops[i].link->name;
        uint32_t index = link_index(name);
        const struct link_row *row = kernel_cache_link(&k->cache, index);
        if ((row != NULL && row->link.attr[NA_UP].u != 0) || is_set_up(ops + n, later, name))
            continue;
        if (results[i].code == 0)
            kernel_cache_again(&k->cache, CLASS_LINK, index);
        else /* another link may be in the way, of which the kernel did not tell either */
            k->cache.dirty[CLASS_LINK] = true;
    }
}

int kernel_nl_apply(struct kernel *base, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    struct kernel_nl *k = (struct kernel_nl *)base;
    struct taken taken = {0};
    int r = 0;
    memset(ret_results, 0, n * sizeof(*ret_results));
    for (size_t from = 0; from < n;) {
        if (taken_has(&taken, &ops[from])) {
            taken_refuse(&taken, &ops[from], &ret_results[from]);
            from++;
            continue;
        }
        size_t run = batch_length(ops + from, n - from, &taken);
        POINT("kernel-run");
        r = batch_apply(k, ops + from, run, ret_results + from, e);
        if (r != 0)
            break;
        taken_note(&taken, ops + from, run, ret_results + from);
        name_what_is_missing(&k->features, ops + from, run, ret_results + from);
        (void)notifications_drain(k); /* our own echoes: the caller dumps after applying */
        for (size_t i = from; i < from + run; i++)
            if (ops[i].type == KOP_LINK_SET && ret_results[i].code == 0)
                kernel_cache_set_ageing(&k->cache, ops[i].link);
        note_unannounced(k, ops + from, ret_results + from, run, n - from - run);
        from += run;
    }
    taken_done(&taken);
    if (r == 0) {
        ports_restore(k);
        macs_announce(k, ops, n, ret_results);
    }
    k->applied = true;
    return r;
}
