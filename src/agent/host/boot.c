/* boot.c: keeps the record of what other managers configure under META "bootwait", and begins and
 * ends the waits. A wait does not delay readiness: the manager's unit may be ordered after ours. */
#include "agent/host/boot.h"

#include <stdio.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/host/dhcp.h"
#include "agent/state.h"
#include "base/mem.h"
#include "netcfg/host/adopt.h"
#include "netcfg/host/maker.h"

static const char KEY[] = "bootwait";

struct boot {
    struct bootwaits waits;
    struct link_names adopted; /* includes all adopted interfaces of the kernel */
    struct buf stored;         /* their record, as it was last read or written */
    time_ms retry_at;          /* when a failed write is repeated, or TIME_NEVER */
};

static void boot_init(struct agent *a)
{
    a->boot->retry_at = TIME_NEVER;
}

static void boot_done(struct agent *a)
{
    link_names_done(&a->boot->adopted);
    bootwaits_done(&a->boot->waits);
    buf_done(&a->boot->stored);
}

const struct bootwaits *boot_waits(const struct agent *a)
{
    return &a->boot->waits;
}

/* --- managers --------------------------------------------------------------------------------- */

struct managers { /* their files, read when first needed */
    struct host_files files;
    bool read;
};

static const struct host_files *files_of(const struct agent *a, struct managers *m)
{
    if (!m->read && a->opt.host->files != NULL)
        a->opt.host->files(a->opt.host->ctx, &m->files);
    m->read = true;
    return &m->files;
}

static const char *manager_of(const struct agent *a, struct managers *m, const struct netif *l)
{
    struct made made;
    maker_find(files_of(a, m), l, &made);
    return made.by != MAKER_UNKNOWN ? maker_text(made.by) : "";
}

static const char *manager_of_name(
    const struct agent *a, struct managers *m, const struct bootwait *w)
{
    const struct netstate *actual = converge_last_actual(a);
    const struct netif *l = actual != NULL ? netstate_link(actual, w->name) : NULL;
    struct netif absent = {.kind = w->adopted ? LINK_BRIDGE : LINK_OTHER};
    memcpy(absent.name, w->name, sizeof(absent.name));
    return manager_of(a, m, l != NULL ? l : &absent);
}

/* --- the record ------------------------------------------------------------------------------- */

static void on_stored(void *ctx, int result, const struct err *e)
{
    struct agent *a = ctx;
    converge_commit_ended(a);
    if (result == 0 || a->closing)
        return;
    agent_log(a, LOG_WARN, "cannot record which interfaces to wait for at the next boot: %s",
        e ? e->what : "?");
    a->boot->retry_at = agent_now(a) + RECONCILE_RETRY_MS_MAX;
}

static void encode(const struct agent *a, struct buf *ret)
{
    struct value *v = value_map();
    value_set_text(v, "boot", agent_boot(a));
    value_set(v, "interfaces", bootwaits_to_value(&a->boot->waits));
    value_to_msgpack(v, ret);
    value_free(v);
}

static void store_if_changed(struct agent *a)
{
    struct boot *g = a->boot;
    struct buf bytes = BUF_INIT, *stored = &g->stored;
    struct store_batch b = {0};
    if (g->waits.n == 0 && stored->n == 0)
        return;
    encode(a, &bytes);
    bool same = bytes.n == stored->n && memcmp(bytes.p, stored->p, bytes.n) == 0;
    buf_done(stored);
    *stored = bytes;
    if (same)
        return;
    store_put(&b, STORE_META, KEY, strlen(KEY), bytes.p, bytes.n);
    converge_commit_began(a);
    a->store->ops->commit(a->store, &b, on_stored, a);
}

static void begin(struct agent *a, struct bootwait *w)
{
    bootwait_begin(w, agent_now(a), a->opt.boot_wait_ms);
    agent_log(a, LOG_INFO, "waiting up to %lld s for %s to configure %s",
        (long long)(a->opt.boot_wait_ms / 1000),
        w->manager[0] ? w->manager : "the host's network manager", w->name);
}

/* Whether a manager is going to configure the interface in this boot. */
static bool is_expected(const struct agent *a, struct managers *m, const struct bootwait *w)
{
    if (w->adopted)
        return !w->abandoned || manager_of_name(a, m, w)[0] != '\0';
    return w->expected.addresses[0] > 0 || w->expected.addresses[1] > 0;
}

static int boot_load(struct agent *a, struct err *e)
{
    struct boot *g = a->boot;
    struct buf *stored = &g->stored;
    struct managers m = {0};
    struct value *v = NULL;
    int r = a->store->ops->get(a->store, STORE_META, KEY, strlen(KEY), stored, e);
    if (r == 0)
        r = value_from_msgpack(stored->p, stored->n, &v, e);
    if (r < 0 && r != -ERR_NOT_FOUND)
        agent_log(a, LOG_WARN, "cannot read which interfaces to wait for: %s", e->what);
    if (r < 0)
        return 0;
    const char *boot = value_get_text(v, "boot");
    bool rebooted = boot == NULL || strcmp(boot, agent_boot(a)) != 0;
    bootwaits_from_value(value_get(v, "interfaces"), &g->waits);
    for (size_t i = 0; i < g->waits.n; i++) {
        struct bootwait *w = &g->waits.v[i];
        if (maker_is_taken_over(files_of(a, &m), w->name))
            bootwait_reset(w);
        else if (w->waiting || (rebooted && is_expected(a, &m, w)))
            begin(a, w);
    }
    host_files_done(&m.files);
    value_free(v);
    return 0;
}

static bool is_adopted(const struct agent *a, const char *name)
{
    const struct intent *in = intent_in_effect(a);
    for (enum kind k = 0; k < KIND_COUNT; k++) {
        const struct object *o = schema_kinds[k].is_interface
                                     ? intent_find(in, k, name, converge_node(a), NULL)
                                     : NULL;
        if (o != NULL && object_adopts(o) && intent_on_node(in, o, converge_node(a)))
            return true;
    }
    return false;
}

static bool is_attached(const struct agent *a, const char *name)
{
    const struct netif *l = netstate_link(converge_desired(a), name);
    return l != NULL && l->borrowed && netif_name(l, NA_MASTER)[0] != '\0';
}

/* An uplink that is absent in this boot may be back in the next one. */
static bool is_used(const struct agent *a, const struct bootwait *w)
{
    if (w->adopted)
        return is_adopted(a, w->name);
    return w->waiting || !w->exists || is_attached(a, w->name);
}

static void record(
    struct agent *a, struct managers *m, const struct netstate *actual, const struct netif *l)
{
    struct bootwaits *all = &a->boot->waits;
    if (l == NULL || all->n >= BOOTWAIT_MAX || bootwaits_find(all, l->name) != NULL)
        return;
    struct bootwait w = {.adopted = netif_is_adopted(l)};
    if (w.adopted ? !is_adopted(a, l->name) : !is_attached(a, l->name))
        return;
    memcpy(w.name, l->name, sizeof(w.name));
    snprintf(w.manager, sizeof(w.manager), "%s", manager_of(a, m, l));
    (void)bootwait_observe(&w, actual, converge_hostrows(a), agent_now(a));
    VEC_PUSH(all, w);
}

static void note_adopted(struct boot *g, const struct netstate *s)
{
    for (size_t i = 0; i < s->links.n; i++)
        if (netif_is_adopted(&s->links.v[i]))
            link_names_add(&g->adopted, s->links.v[i].name);
    link_names_sort(&g->adopted);
}

static void record_all(struct agent *a, const struct netstate *actual)
{
    const struct hostrows *moved = converge_hostrows(a);
    struct managers m = {0};
    for (size_t i = 0; i < a->boot->adopted.n; i++) {
        const struct netif *l = netstate_link(actual, a->boot->adopted.v[i]);
        if (l != NULL && netif_is_adopted(l))
            record(a, &m, actual, l);
    }
    for (size_t i = 0; i < moved->addrs.n; i++)
        record(a, &m, actual, netstate_link(actual, moved->addrs.v[i].home));
    for (const struct netaddr *x = actual->addrs.v; x < VEC_END(&actual->addrs); x++) {
        const struct netif *l = netaddr_is_hosts(x) ? netstate_link(actual, x->link) : NULL;
        if (l != NULL && netif_name(l, NA_MASTER)[0] != '\0' && adopt_may_be_uplink(l))
            record(a, &m, actual, l); /* its first address, which has not moved yet */
    }
    host_files_done(&m.files);
    store_if_changed(a);
}

/* When converge is idle: drops the interfaces that kar no longer uses. */
static void boot_rest(struct agent *a)
{
    struct boot *g = a->boot;
    const struct netstate *actual = converge_last_actual(a);
    size_t kept = 0;
    if (!converge_is_active(a) || actual == NULL)
        return;
    for (size_t i = 0; i < g->waits.n; i++) {
        const struct bootwait *w = &g->waits.v[i];
        if (is_used(a, w))
            g->waits.v[kept++] = *w;
        else if (w->fallback[0] || w->fallback[1])
            converge_invalidate(a, FULL_BOOT);
    }
    g->waits.n = kept;
    record_all(a, actual);
}

/* --- the waits -------------------------------------------------------------------------------- */

static bool renders_differently(const struct bootwait *x, const struct bootwait *y)
{
    bool fallback = x->fallback[0] || x->fallback[1];
    return x->waiting != y->waiting || x->late != y->late || x->fallback[0] != y->fallback[0] ||
           x->fallback[1] != y->fallback[1] || (fallback && strcmp(x->carrier, y->carrier) != 0) ||
           (x->waiting && bootwait_missing(x) != bootwait_missing(y));
}

/* A known manager that takes its adopted interface down is restarting, and will configure it
 * again. Without one, that is drift and is repaired at once. */
static void boot_observe(struct agent *a, const struct netstate *actual)
{
    struct boot *g = a->boot;
    struct managers m = {0};
    for (size_t i = 0; i < g->waits.n; i++) {
        struct bootwait *w = &g->waits.v[i], was = *w;
        if (bootwait_observe(w, actual, converge_hostrows(a), agent_now(a)) &&
            w->manager[0] != '\0' && !maker_is_taken_over(files_of(a, &m), w->name))
            begin(a, w);
        if (was.fallback[0] && !w->fallback[0] && !w->adopted)
            agent_dhcp_forget(a, w->carrier); /* the manager's address replaces kar's lease */
        if (renders_differently(&was, w))
            converge_invalidate(a, FULL_BOOT);
    }
    host_files_done(&m.files);
    g->adopted.n = 0;
    note_adopted(g, actual);
    record_all(a, actual);
}

/* An adopted interface that kar has to create has no manager to wait for. */
static void boot_rendered(
    struct agent *a, const struct netstate *actual, const struct netstate *desired)
{
    struct bootwaits *all = &a->boot->waits;
    for (size_t i = 0; i < desired->links.n && all->n < BOOTWAIT_MAX; i++) {
        const struct netif *l = &desired->links.v[i];
        if (!netif_is_adopted(l) || netstate_link(actual, l->name) != NULL ||
            bootwaits_find(all, l->name) != NULL)
            continue;
        struct bootwait w = {.adopted = true, .abandoned = true};
        memcpy(w.name, l->name, sizeof(w.name));
        VEC_PUSH(all, w);
    }
}

bool boot_is_waiting(const struct agent *a)
{
    const struct bootwaits *all = &a->boot->waits;
    for (size_t i = 0; i < all->n; i++)
        if (all->v[i].waiting || all->v[i].late)
            return true;
    return false;
}

bool boot_may_need_lease(const struct agent *a)
{
    const struct bootwaits *all = &a->boot->waits;
    for (size_t i = 0; i < all->n; i++)
        if (all->v[i].fallback[0] || (all->v[i].waiting && all->v[i].expected.dynamic[0]))
            return true;
    return false;
}

static void end(struct agent *a, struct managers *m, struct bootwait *w)
{
    const char *missing = bootwait_missing(w);
    bootwait_end(w, manager_of_name(a, m, w));
    if (missing == NULL)
        agent_log(a, LOG_INFO, "%s is configured; no longer waiting for it", w->name);
    else
        agent_log(a, LOG_WARN, "stopped waiting for %s: %s is still missing%s", w->name, missing,
            w->fallback[0] || w->fallback[1] ? "; the host keeps requesting an address" : "");
}

/* networkd finishes only when the link-local address has passed duplicate address detection. If it
 * loses another address before that, it never does, and systemd-networkd-wait-online fails. */
static bool is_postponed(const struct agent *a, struct managers *m, struct bootwait *w)
{
    const struct netstate *actual = converge_last_actual(a);
    const struct netif *l = actual != NULL ? netstate_link(actual, w->name) : NULL;
    return l != NULL && maker_is_configuring(files_of(a, m), l) &&
           bootwait_postpone(w, agent_now(a));
}

static time_ms boot_deadline(const struct agent *a)
{
    const struct boot *g = a->boot;
    time_ms next = g->retry_at;
    for (size_t i = 0; i < g->waits.n; i++) {
        time_ms at = bootwait_deadline(&g->waits.v[i]);
        next = at < next ? at : next;
    }
    return next;
}

static bool boot_work(struct agent *a)
{
    struct boot *g = a->boot;
    struct managers m = {0};
    if (boot_deadline(a) > agent_now(a))
        return false;
    if (g->retry_at <= agent_now(a)) {
        g->retry_at = TIME_NEVER;
        buf_add_str(&g->stored, "!"); /* differs from any record */
    }
    for (size_t i = 0; i < g->waits.n; i++) {
        if (bootwait_deadline(&g->waits.v[i]) > agent_now(a) || is_postponed(a, &m, &g->waits.v[i]))
            continue;
        if (g->waits.v[i].waiting)
            end(a, &m, &g->waits.v[i]);
        g->waits.v[i].late = false;
        converge_invalidate(a, FULL_BOOT);
    }
    host_files_done(&m.files);
    store_if_changed(a);
    return true;
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (d->input == INPUT_RENDERING)
        boot_observe(a, d->actual);
    else if (d->input == INPUT_KERNEL)
        note_adopted(a->boot, d->actual);
    else if (d->input == INPUT_IDLE)
        boot_rest(a);
    else if (d->all)
        boot_rendered(a, d->actual, d->desired);
}

static void add_render_inputs(struct agent *a, struct render_host *host)
{
    host->bootwaits = &a->boot->waits;
}

static bool reports(const struct agent *a, enum condition c)
{
    return (c == COND_AWAITS_MANAGER || c == COND_UNCONVERGED) && boot_is_waiting(a);
}

const struct component boot_component = {
    .state_bytes = sizeof(struct boot),
    .init = boot_init,
    .load = boot_load,
    .done = boot_done,
    .runs = RUNS_ALWAYS,
    .work = boot_work,
    .deadline = boot_deadline,
    .inputs = INPUT_KERNEL | INPUT_RENDERING | INPUT_RENDERED | INPUT_IDLE,
    .changed = on_change,
    .reports = reports,
    .render_inputs = add_render_inputs,
};
