/* learning_kernel.c: keeps the kernel's forwarding and neighbour entries equal to the bindings.
 *
 * There is no copy of the kernel's tables. A changed binding, or a notification that contradicts a
 * binding, becomes a task, and the task writes the binding's current value. Writing an entry that
 * is already correct causes no notification, so this terminates, unless another program disagrees
 * (learning_backoff.c). */
#include "agent/overlay/learning_inner.h"

#include <errno.h>
#include <stdlib.h>
#include <string.h>

#include "agent/status/health.h"
#include "base/mem.h"

enum {
    SYNC_AGAIN_MS = 1000, /* after a failure; doubles */
    SYNC_DOUBLINGS_MAX = 6,
    ANNOUNCEMENTS_PER_SECOND = 64, /* of addresses that did not move */
    TASKS_KEPT = 4096,
};

void entries_task(struct segment *s, const struct mac *mac, const struct ip *ip, unsigned flags)
{
    struct sync_task t = {.segment = s, .mac = *mac, .flags = flags};
    if (ip)
        t.ip = *ip;
    VEC_PUSH(&s->agent->learning->tasks, t);
}

void entries_forget(const struct segment *s)
{
    struct learning *l = s->agent->learning;
    size_t kept = 0;
    for (size_t i = 0; i < l->tasks.n; i++)
        if (l->tasks.v[i].segment != s)
            l->tasks.v[kept++] = l->tasks.v[i];
    l->tasks.n = kept;
}

/* false: the kernel is to have no entry for it. */
static bool find(
    const struct segment *s, const struct mac *mac, const struct ip *ip, struct binding *ret)
{
    return s->phase != SEGMENT_RETIRED &&
           (declared_find(s, mac, ip, ret) ||
               bindings_find(bindings_of(s), &s->overlay, mac, ip, ret));
}

static int end_cmp(const void *node, const void *end)
{
    return ID_CMP((const node_id *)node, &((const struct segment_end *)end)->node);
}

/* NULL: it is local, or its node has no address. */
static const struct ip *endpoint_of(const struct segment *s, const struct binding *x)
{
    const struct segment_end *e = x->local || s->ends.n == 0 ? NULL
                                                             : bsearch(&x->node, s->ends.v,
                                                                   s->ends.n, sizeof(*e), end_cmp);
    return e && e->address.family != 0 ? &e->address : NULL;
}

/* --- observed entries ------------------------------------------------------------------------- */

/* Returns whether the set changed. */
static bool set_put(struct map *set, const void *key, size_t n, bool member)
{
    return member ? map_set(set, key, n, set) == NULL : map_remove(set, key, n) != NULL;
}

static bool is_ours(const struct table_entry *e)
{
    return !e->deleted && e->origin == ORIGIN_EXTERNAL;
}

static struct table_entry deletion_of(const struct table_entry *e)
{
    struct table_entry x = *e;
    if (x.table == TABLE_OF_TUNNEL) /* whatever its endpoint */
        x.ip = (struct ip){0};
    x.deleted = true;
    return x;
}

/* Dynamic entries are always corrected; otherwise a guest could trigger the backoff. */
static bool may_repair(struct segment *s, const struct table_entry *e, bool unknown)
{
    return e->origin == ORIGIN_DYNAMIC || s->phase == SEGMENT_RETIRED ||
           backoff_permits(s, e, unknown);
}

static void tunnel_entry_seen(struct segment *s, const struct table_entry *e)
{
    struct binding x;
    bool is_static = !e->deleted && e->origin == ORIGIN_STATIC;
    (void)set_put(&s->static_macs, &e->mac, sizeof(e->mac), is_static);
    if (is_static)
        return;
    const struct ip *to = find(s, &e->mac, NULL, &x) ? endpoint_of(s, &x) : NULL;
    if ((to ? !is_ours(e) || ip_cmp(to, &e->ip) != 0 : is_ours(e)) && may_repair(s, e, !to))
        entries_task(s, &e->mac, NULL, to && !e->deleted && !is_ours(e) ? SYNC_REPLACE : 0);
}

static void neighbour_seen(struct segment *s, const struct table_entry *e)
{
    struct binding x;
    bool is_static = !e->deleted && e->origin == ORIGIN_STATIC;
    (void)set_put(&s->static_ips, &e->ip, sizeof(e->ip), is_static);
    if (is_static)
        return;
    bool found = find(s, &e->mac, &e->ip, &x);
    if ((found ? !is_ours(e) || memcmp(&x.mac, &e->mac, sizeof(x.mac)) != 0 : is_ours(e)) &&
        may_repair(s, e, !found))
        entries_task(s, &e->mac, &e->ip, 0);
}

static void port_entry_seen(struct segment *s, const struct table_entry *e)
{
    struct port *p = port_of(s, e->link);
    struct binding x;
    if (!e->deleted && s->phase != SEGMENT_RETIRED && !declared_permits_mac(p, &e->mac)) {
        VEC_PUSH(&s->agent->learning->obsolete, deletion_of(e));
        entries_task(s, &e->mac, NULL, SYNC_EXPIRED);
        return;
    }
    if (!e->deleted && e->origin != ORIGIN_EXTERNAL) {
        if (!mac_is_static(s, &e->mac))
            local_learned(p, &e->mac, !s->restored);
        return;
    }
    if (!s->restored && !e->deleted) { /* pinned before this start */
        local_learned(p, &e->mac, true);
        entries_task(s, &e->mac, NULL, SYNC_EXPIRED);
    }
    bool found = find(s, &e->mac, NULL, &x), here = found && x.local && x.port == e->link;
    if (!e->deleted && !here && !may_repair(s, e, !found))
        return;
    if (e->deleted && !found)
        local_room_freed(p);
    else if (e->deleted ? here || !x.local : !here)
        entries_task(s, &e->mac, NULL, SYNC_EXPIRED);
    if (!e->deleted && !found)
        VEC_PUSH(&s->agent->learning->obsolete, deletion_of(e));
}

static void bridge_entry_seen(struct segment *s, const struct table_entry *e)
{
    struct binding x;
    bool is_hosts = e->origin == ORIGIN_HOST;
    if (is_hosts && set_put(&s->host_macs, &e->mac, sizeof(e->mac), !e->deleted) && e->deleted)
        entries_task(s, &e->mac, NULL, 0);
    if (is_hosts && !e->deleted && e->link != s->bridge && e->link != s->tunnel)
        (void)port_of(s, e->link);
    if (is_hosts || e->link == s->bridge)
        return;
    if (e->link != s->tunnel) {
        port_entry_seen(s, e);
        return;
    }
    bool found = find(s, &e->mac, NULL, &x);
    bool wrong = !found ? is_ours(e) : x.local ? !e->deleted : !is_ours(e);
    if (!wrong || !may_repair(s, e, !found))
        return;
    if (found && x.local)
        entries_task(s, &e->mac, NULL, SYNC_EXPIRED);
    else
        entries_task(
            s, &e->mac, NULL, !e->deleted && e->origin != ORIGIN_DYNAMIC ? SYNC_REPLACE : 0);
}

static bool must_yield(const struct segment *s, const struct table_entry *e)
{
    if (e->deleted || (e->origin != ORIGIN_EXTERNAL && e->origin != ORIGIN_MIXED))
        return false;
    return e->table == TABLE_OF_NEIGHBOURS ? HAS(&s->configured, &e->ip)
                                           : HAS(&s->configured, &e->mac);
}

static void entry_seen(struct segment *s, const struct table_entry *e)
{
    if (must_yield(s, e)) {
        if (may_repair(s, e, false))
            VEC_PUSH(&s->agent->learning->obsolete, deletion_of(e));
        return;
    }
    if (e->table == TABLE_OF_BRIDGE && e->master == s->bridge)
        bridge_entry_seen(s, e);
    else if (e->table == TABLE_OF_TUNNEL && e->link == s->tunnel)
        tunnel_entry_seen(s, e);
    else if (e->table == TABLE_OF_NEIGHBOURS && e->link == s->bridge)
        neighbour_seen(s, e);
}

void entries_notified(struct agent *a, const struct table_entry *x)
{
    struct segment *s = segment_of_device(a, x->table == TABLE_OF_BRIDGE ? x->master : x->link);
    if (s && s->restored)
        entry_seen(s, x);
}

bool entries_may_announce(struct agent *a)
{
    struct learning *l = a->learning;
    if (agent_now(a) - l->announced_since >= 1000) {
        l->announced_since = agent_now(a);
        l->announced = 0;
    }
    return l->announced++ < ANNOUNCEMENTS_PER_SECOND;
}

/* The bridge suppresses gratuitous ARP, so each node tells its own guests. An address without a
 * move may still have a new owner, if the former one was withdrawn first. */
static bool is_announced(const struct segment *s, const struct binding *x)
{
    if (x->gone || x->local || x->ip.family == 0 || declared_ip(s, &x->ip))
        return false;
    return x->moves > 1 || entries_may_announce(s->agent);
}

/* The host may have addresses on the bridge, which does not learn from its own frames. So it
 * reclaims its MAC address from a guest at once, but not from another host whose switch has the
 * same address, which never moved. */
static void advertise_bridge(struct segment *s)
{
    struct binding x;
    bool found = bindings_find(bindings_of(s), &s->overlay, &s->mac, NULL, &x);
    if (s->bridge != 0 && !s->routed && (!found || (!x.local && x.moves > 1)))
        (void)bindings_learn(
            bindings_of(s), &s->overlay, &s->mac, NULL, s->bridge, agent_now(s->agent));
}

void entries_binding_changed(struct segment *s, const struct binding *x)
{
    backoff_forget(s, &x->mac, &x->ip);
    if (x->ip.family == 0 && memcmp(&x->mac, &s->mac, sizeof(s->mac)) == 0)
        advertise_bridge(s);
    bool is_new_here = !x->gone && x->local && x->ip.family == 0 && x->moves <= 1 &&
                       !declared_mac(s, &x->mac);
    if (s->phase == SEGMENT_RETIRED || is_new_here) /* the bridge has it, and the tunnel has not */
        return;
    unsigned flags = is_announced(s, x) ? SYNC_ANNOUNCE : 0;
    entries_task(s, &x->mac, &x->ip, x->gone ? SYNC_GONE : flags);
}

/* --- all entries ------------------------------------------------------------------------------ */

/* An entry from before this start stays until its node has sent its bindings. */
static void restore(struct segment *s, const struct table_entry *e)
{
    struct binding x = {.overlay = s->overlay, .mac = e->mac};
    time_ms now = agent_now(s->agent);
    if (e->table == TABLE_OF_NEIGHBOURS && declared_ip(s, &e->ip))
        return;
    if (e->table == TABLE_OF_NEIGHBOURS) {
        x.ip = e->ip;
        if (!bindings_restore(bindings_of(s), &x, now)) /* it may have aged out meanwhile */
            local_probe(s, s->bridge, &e->mac, &e->ip);
        else if (bindings_find(bindings_of(s), &s->overlay, &e->mac, &e->ip, &x))
            local_binding_changed(s, &x);
        return;
    }
    for (size_t i = 0; i < s->ends.n; i++) {
        x.node = s->ends.v[i].node;
        if (ip_cmp(&s->ends.v[i].address, &e->ip) == 0 && !ID_EQ(&x.node, &s->agent->identity.self))
            (void)bindings_restore(bindings_of(s), &x, now);
    }
}

struct rewrite {
    struct segment *segment;
    struct map present; /* set of the MAC addresses that the bridge has on local ports */
};

static void rewrite(void *ctx, const struct binding *x)
{
    struct rewrite *r = ctx;
    if (x->ip.family != 0 || !x->local)
        entries_task(r->segment, &x->mac, &x->ip, 0);
    else if (!HAS(&r->present, &x->mac))
        entries_task(r->segment, &x->mac, NULL, SYNC_EXPIRED);
}

static void fail(struct segment *s, int error)
{
    unsigned doublings = s->failed_syncs < SYNC_DOUBLINGS_MAX ? s->failed_syncs
                                                              : SYNC_DOUBLINGS_MAX;
    if (error != ENODEV) /* the reconciler reports a missing device */
        s->error = error;
    segment_schedule(s, &s->sync_at, (time_ms)SYNC_AGAIN_MS << doublings);
}

static void compare(struct segment *s, const struct table_entries *all)
{
    static const enum table_type order[] = {TABLE_OF_TUNNEL, TABLE_OF_BRIDGE, TABLE_OF_NEIGHBOURS};
    struct rewrite r = {s, MAP_INIT_SEEDED(s->agent->learning->seed)};
    struct map *sets[] = {&s->static_macs, &s->static_ips, &s->host_macs};
    for (size_t i = 0; i < ARRAY_LEN(sets); i++) {
        map_done(sets[i]);
        *sets[i] = MAP_INIT;
    }
    ports_reset(s);
    for (size_t k = 0; k < ARRAY_LEN(order); k++) {
        for (size_t i = 0; i < all->n; i++) {
            const struct table_entry *e = &all->v[i];
            if (e->table != order[k])
                continue;
            if (!s->restored && is_ours(e) && e->table != TABLE_OF_BRIDGE)
                restore(s, e);
            if (e->table == TABLE_OF_BRIDGE && e->link != s->tunnel)
                (void)set_put(&r.present, &e->mac, sizeof(e->mac), true);
            entry_seen(s, e);
        }
    }
    if (s->phase != SEGMENT_RETIRED) {
        bindings_each(bindings_of(s), &s->overlay, rewrite, &r);
        declared_rewrite_all(s);
    }
    map_done(&r.present);
}

void entries_sync(struct segment *s)
{
    const struct learning_wire *w = s->agent->opt.learning;
    struct table_entries all = {0};
    bool failed_before = s->failed_syncs > 0;
    s->sync_at = TIME_NEVER;
    s->error = 0;
    int r = s->bridge != 0 && s->tunnel != 0 ? w->dump(w->ctx, s->bridge, &all) : 0;
    if (r != 0)
        fail(s, r);
    else if (s->tunnel != 0)
        compare(s, &all);
    free(all.v);
    if (r == 0 && !s->restored)
        bindings_overlay_ready(bindings_of(s), &s->overlay);
    s->restored |= r == 0;
    if (r == 0)
        advertise_bridge(s);
    entries_flush(s->agent);
    backoff_review(s);
    s->failed_syncs = s->error != 0 ? s->failed_syncs + 1 : 0;
    health_changed_if(s->agent, failed_before);
}

/* --- writing ---------------------------------------------------------------------------------- */

static void delete_remote(const struct segment *s, const struct mac *mac, struct table_entries *ret)
{
    struct table_entry e = {
        .table = TABLE_OF_BRIDGE, .link = s->tunnel, .master = s->bridge, .mac = *mac};
    e.deleted = true;
    VEC_PUSH(ret, e);
    e.table = TABLE_OF_TUNNEL;
    VEC_PUSH(ret, e);
}

/* The tunnel's entry comes first: without it the tunnel floods what the bridge gives it. */
static void write_mac(const struct sync_task *t, struct table_entries *ret)
{
    struct segment *s = t->segment;
    struct table_entry e = {.link = s->tunnel, .master = s->bridge, .mac = t->mac};
    struct binding x;
    if (s->tunnel == 0 || mac_is_static(s, &t->mac))
        return;
    bool found = find(s, &t->mac, NULL, &x);
    const struct ip *to = found ? endpoint_of(s, &x) : NULL;
    if (!found && s->phase == SEGMENT_LEAVING)
        return;
    if (found && x.local && x.port != 0) {
        e.table = TABLE_OF_TUNNEL;
        e.deleted = true;
        VEC_PUSH(ret, e);
        if (t->flags & SYNC_EXPIRED && x.port != s->bridge && local_keep_quiet(s, &x))
            VEC_PUSH(
                ret, ((struct table_entry){.link = x.port, .master = s->bridge, .mac = x.mac}));
        return;
    }
    /* An entry on a local port would never be reported again. Its port is unknown, so it is moved
     * to the tunnel and deleted there. */
    if (!found && t->flags & SYNC_GONE && !HAS(&s->host_macs, &t->mac))
        VEC_PUSH(ret, e);
    if (!to || t->flags & SYNC_REPLACE)
        delete_remote(s, &t->mac, ret);
    if (!to)
        return;
    struct table_entry tunnel = e;
    tunnel.table = TABLE_OF_TUNNEL;
    tunnel.ip = *to;
    tunnel.underlay = to->family == 6 && ip_is_link_local(to) ? s->underlay : 0;
    VEC_PUSH(ret, tunnel);
    if (!HAS(&s->host_macs, &t->mac) && (!x.frozen_here || t->flags & SYNC_EXPIRED))
        VEC_PUSH(ret, e);
}

/* Local addresses get an entry too: it keeps requests for them out of the tunnel. */
static void write_ip(const struct sync_task *t, struct table_entries *ret)
{
    const struct segment *s = t->segment;
    struct binding x;
    struct table_entry e = {
        .table = TABLE_OF_NEIGHBOURS, .link = s->bridge, .master = s->bridge, .ip = t->ip};
    e.deleted = !find(s, &t->mac, &t->ip, &x);
    if (s->bridge == 0 || ip_is_static(s, &t->ip) || (e.deleted && s->phase == SEGMENT_LEAVING))
        return;
    if (!e.deleted)
        e.mac = x.mac;
    VEC_PUSH(ret, e);
}

static void announce(const struct sync_task *t)
{
    const struct segment *s = t->segment;
    const struct learning_wire *w = s->agent->opt.learning;
    struct guest_frame f = {.link = s->bridge};
    if (s->bridge == 0 || ip_is_static(s, &t->ip) || s->phase == SEGMENT_RETIRED)
        return;
    snoop_announcement(&(struct snooped){.mac = t->mac, .ip = t->ip}, &f);
    w->send(w->ctx, &f);
}

static void write_failed(struct agent *a, const struct table_entry *e, int error)
{
    struct segment *s = segment_of_device(a, e->master);
    if (!s || e->deleted)
        return;
    if (e->table == TABLE_OF_BRIDGE && e->link != s->tunnel) { /* its port is gone */
        bindings_withdraw(bindings_of(s), &s->overlay, &e->mac, NULL, agent_now(a));
        return;
    }
    s->rejected += error != ENODEV;
    fail(s, error);
}

void entries_flush(struct agent *a)
{
    struct learning *l = a->learning;
    const struct learning_wire *w = a->opt.learning;
    struct table_entries out = l->obsolete;
    if (l->tasks.n == 0 && out.n == 0)
        return;
    l->obsolete = (struct table_entries){0};
    for (size_t i = 0; i < l->tasks.n; i++)
        (l->tasks.v[i].ip.family != 0 ? write_ip : write_mac)(&l->tasks.v[i], &out);
    int *errnos = mem_alloc((out.n + 1) * sizeof(*errnos));
    w->write(w->ctx, out.v, out.n, errnos);
    for (size_t i = 0; i < out.n; i++)
        if (errnos[i] != 0)
            write_failed(a, &out.v[i], errnos[i]);
    for (size_t i = 0; i < l->tasks.n; i++)
        if (l->tasks.v[i].flags & SYNC_ANNOUNCE)
            announce(&l->tasks.v[i]);
    free(errnos);
    free(out.v);
    l->tasks.n = 0;
    if (l->tasks.cap > TASKS_KEPT) {
        free(l->tasks.v);
        l->tasks.v = NULL;
        l->tasks.cap = 0;
    }
}
