/* kernel_fake.c: a kernel in memory, for the simulation: netmodel behind the interface of kernel.h,
 * with somebody's hand, failures and crashes on demand. */
#include <errno.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "netcfg/model/netmodel.h"
#include "netcfg/rows/row.h"
#include "netcfg/state/linkkind.h"

struct kernel_fake {
    struct kernel kernel;
    struct netstate state;
    struct kernel_features features;
    size_t fail_in; /* operations until one fails; 0: none does */
    int fail_errno;
    bool fail_crashes, crashed;
    bool changed;         /* since events() was last asked */
    struct netstate told; /* as the last dump or look found it, where something was done since */
    bool touched;
    struct link_changes changes; /* up to `told` */
    bool dumped;                 /* a dump has shown a change that events() has not reported yet */
};

static struct kernel_fake *fake_of(struct kernel *k)
{
    return (struct kernel_fake *)k;
}

/* Before anything is done to the state. */
static void touch(struct kernel_fake *f)
{
    f->changed = true;
    if (!f->touched)
        netstate_copy(&f->told, &f->state);
    f->touched = true;
}

static void add_untold(struct kernel_fake *f, struct link_changes *to)
{
    netstate_sort(&f->state);
    if (!f->touched || to->unknown)
        return;
    netstate_sort(&f->told);
    link_changes_between(to, &f->told, &f->state);
}

static void tell(struct kernel_fake *f)
{
    add_untold(f, &f->changes);
    netstate_done(&f->told);
    f->touched = false;
}

static int fake_dump(struct kernel *k, bool with_stats, struct netstate *ret, struct err *e)
{
    struct kernel_fake *f = fake_of(k);
    (void)with_stats;
    if (f->crashed)
        return err_set(e, ERR_KERNEL, what("the process is gone"), NULL, NULL);
    tell(f);
    f->dumped = f->changed;
    netstate_copy(ret, &f->state);
    return 0;
}

static int fake_look(struct kernel *k, const char *const *names, size_t n, struct netstate *ret,
    bool *ret_more, struct err *e)
{
    struct kernel_fake *f = fake_of(k);
    if (f->crashed)
        return err_set(e, ERR_KERNEL, what("the process is gone"), NULL, NULL);
    *ret_more = false;
    if (f->touched) {
        struct netstate before, after;
        kernel_select(&f->told, names, n, true, &before);
        kernel_select(&f->state, names, n, true, &after);
        *ret_more = !netstate_equal(&before, &after);
        netstate_done(&before);
        netstate_done(&after);
    }
    tell(f);
    f->changed = f->dumped || *ret_more; /* as kernel_nl_look does */
    kernel_select(&f->state, names, n, false, ret);
    return 0;
}

static int apply_one(struct kernel_fake *f, const struct kop *op)
{
    bool hit = f->fail_in > 0 && --f->fail_in == 0;
    if (hit && f->fail_crashes) {
        f->crashed = true;
        /* A creation is several requests: the first may have been the last. */
        if (op->type == KOP_LINK_CREATE && netstate_link(&f->state, op->link->name) == NULL)
            netmodel_link_create_half(&f->state, op->link);
        return EINTR;
    }
    bool exists = op->type == KOP_LINK_CREATE && netstate_link(&f->state, op->link->name) != NULL;
    if (hit) /* a name that is taken is what the kernel looks for first */
        return exists && !netstate_link(&f->state, op->link->name)->ours ? EEXIST : f->fail_errno;
    if (op->type == KOP_LINK_CREATE) {
        enum kernel_feature need = linkkinds[op->link->kind].needs;
        if (need != KF_COUNT && !f->features.has[need])
            return EOPNOTSUPP;
    }
    return netmodel_apply(&f->state, op);
}

static bool is_of_nftables(const struct kop *op)
{
    return kop_is_row(op) && row_infos[kop_row_kind(op)].driver == ROW_DRIVER_NFT;
}

static void nftables_copy(struct netstate *to, const struct netstate *from)
{
    for (enum row_kind k = 0; k < ROW_KINDS; k++) {
        if (row_infos[k].driver != ROW_DRIVER_NFT)
            continue;
        to->rows[k].n = 0;
        for (size_t i = 0; i < from->rows[k].n; i++)
            rows_push(to, k, row_at(from, k, i));
    }
}

/* Operation i failed, and with it those before it in its transaction. */
static void roll_back(struct kernel_fake *f, const struct netstate *before, const struct kop *ops,
    size_t i, struct kop_result *results, struct taken *taken)
{
    nftables_copy(&f->state, before);
    for (; i > 0 && is_of_nftables(&ops[i - 1]); i--) {
        results[i - 1] = results[i];
        taken_note(taken, &ops[i - 1], 1, &results[i - 1]);
    }
}

static int fake_apply(struct kernel *k, const struct kop *ops, size_t n,
    struct kop_result *ret_results, struct err *e)
{
    struct kernel_fake *f = fake_of(k);
    struct taken taken = {0};
    struct netstate before = {0};
    if (n > 0)
        touch(f);
    for (size_t i = 0; i < n && !f->crashed; i++) {
        struct kop_result *r = &ret_results[i];
        if (taken_has(&taken, &ops[i])) {
            taken_refuse(&taken, &ops[i], r);
            continue;
        }
        if (is_of_nftables(&ops[i]) && (i == 0 || !is_of_nftables(&ops[i - 1])))
            nftables_copy(&before, &f->state);
        int aborted = kop_continues_transaction(ops, i) ? ret_results[i - 1].errno_ : 0;
        bool is_undisturbed = aborted == 0 && f->fail_in == 0 && taken.n == 0;
        size_t added = is_undisturbed ? netmodel_add_endpoints(&f->state, &ops[i], n - i) : 0;
        if (added > 0) {
            memset(r, 0, added * sizeof(*r));
            i += added - 1;
            continue;
        }
        *r = (struct kop_result){.errno_ = aborted != 0 ? aborted : apply_one(f, &ops[i])};
        if (r->errno_ != 0) {
            r->code = r->errno_ == EOPNOTSUPP ? -ERR_KERNEL_LACKS : -ERR_KERNEL;
            snprintf(r->text, sizeof(r->text), "%s", strerror(r->errno_));
        }
        if (r->errno_ != 0 && aborted == 0 && !f->crashed && is_of_nftables(&ops[i]))
            roll_back(f, &before, ops, i, ret_results, &taken);
        taken_note(&taken, &ops[i], 1, r);
    }
    taken_done(&taken);
    netstate_done(&before);
    if (f->crashed)
        return err_set(e, ERR_KERNEL, what("the process is gone"), NULL, NULL);
    return 0;
}

static int fake_fd(struct kernel *k)
{
    (void)k;
    return -1;
}

static unsigned fake_events(struct kernel *k)
{
    struct kernel_fake *f = fake_of(k);
    unsigned events = f->changed ? 1U << KERNEL_CHANGED : 0;
    f->changed = f->dumped = false;
    return events;
}

static void fake_changes(struct kernel *k, struct link_changes *to)
{
    link_changes_move(to, &fake_of(k)->changes);
    add_untold(fake_of(k), to);
}

static const struct kernel_features *fake_features(struct kernel *k)
{
    return &fake_of(k)->features;
}

static void fake_close(struct kernel *k)
{
    netstate_done(&fake_of(k)->state);
    netstate_done(&fake_of(k)->told);
    link_changes_done(&fake_of(k)->changes);
    free(k);
}

static const struct kernel_ops fake_ops = {
    .dump = fake_dump,
    .look = fake_look,
    .apply = fake_apply,
    .fd = fake_fd,
    .events = fake_events,
    .changes = fake_changes,
    .features = fake_features,
    .close = fake_close,
};

/* A NIC as the kernel found it, or lo. */
static void add_hardware(struct netstate *s, const char *name, uint32_t index, bool loopback)
{
    struct netif *l = netstate_add_link(s, name, LINK_OTHER);
    l->index = index;
    l->loopback = loopback;
    l->carrier = true;
    l->mtu_min = loopback ? 0 : 68;
    l->mtu_max = loopback ? 0 : 9600;
    snprintf(l->driver, sizeof(l->driver), "%s", loopback ? "" : "fake");
    netif_set_uint(l, NA_UP, 1);
    netif_set_uint(l, NA_MTU, loopback ? 65536 : 1500);
    netif_set_mac(l, &(struct mac){{0x02, 0, 0, 0, 0, (uint8_t)(loopback ? 0 : index)}});
    netif_set_name(l, NA_MASTER, "");
    netif_set_uint(l, NA_ADDRGENMODE, 0);
}

struct kernel *kernel_fake_open(const char *const *nics, size_t n)
{
    struct kernel_fake *f = MEM_NEW(struct kernel_fake);
    f->kernel.ops = &fake_ops;
    f->touched = true; /* nothing was told yet */
    for (enum kernel_feature i = 0; i < KF_COUNT; i++)
        f->features.has[i] = true;
    snprintf(f->features.release, sizeof(f->features.release), "6.1.0-fake");
    add_hardware(&f->state, "lo", 1, true);
    for (size_t i = 0; i < n; i++)
        add_hardware(&f->state, nics[i], (uint32_t)i + 2, false);
    netstate_sort(&f->state);
    return &f->kernel;
}

struct netstate *kernel_fake_state(struct kernel *k)
{
    touch(fake_of(k));
    return &fake_of(k)->state;
}

void kernel_fake_fail(struct kernel *k, size_t n, int errno_, bool crash)
{
    struct kernel_fake *f = fake_of(k);
    f->fail_in = n;
    f->fail_errno = errno_;
    f->fail_crashes = crash;
    f->crashed = false;
}

void kernel_fake_feature(struct kernel *k, enum kernel_feature f, bool has)
{
    fake_of(k)->features.has[f] = has;
}
