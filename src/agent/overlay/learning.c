/* learning.c: see overlay/learning.h. Owns the segments, their devices and their timers. */
#include "agent/overlay/learning_inner.h"

#include <stdlib.h>
#include <string.h>

#include "agent/changed_objects.h"
#include "agent/cluster/members.h"
#include "agent/converge/converge.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/addresses.h"
#include "intent/kinds/ends.h"
#include "intent/kinds/learning.h"
#include "intent/kinds/router_balancer.h"
#include "intent/kinds/static_entries.h"

enum {
    SLICE_MAX = 1024,   /* notifications, and changed addresses, per call of `work` */
    RETIRED_MS = 30000, /* the other nodes have received the change by then */
    LISTEN_AGAIN_MS = 5000,
    OVERRUN_SYNC_MS = 500,
};

static void learning_init(struct agent *a)
{
    a->learning->at = TIME_NEVER;
}

void segment_schedule(const struct segment *s, time_ms *timer, time_ms in_ms)
{
    struct learning *l = s->agent->learning;
    time_ms at = agent_now(s->agent) + in_ms;
    *timer = at < *timer ? at : *timer;
    l->at = at < l->at ? at : l->at;
}

struct segment *segment_of_device(const struct agent *a, uint32_t link)
{
    return map_get(&a->learning->by_device, &link, sizeof(link));
}

/* --- segments --------------------------------------------------------------------------------- */

static void device_set(struct segment *s, uint32_t *device, uint32_t link)
{
    struct map *by_device = &s->agent->learning->by_device;
    if (*device == link)
        return;
    if (segment_of_device(s->agent, *device) == s)
        map_remove(by_device, device, sizeof(*device));
    *device = link;
    health_changed_if(s->agent, s->failed_syncs > 0);
    s->failed_syncs = 0;
    if (link != 0)
        map_set(by_device, device, sizeof(*device), s);
    segment_schedule(s, &s->sync_at, 0);
}

static struct segment *segment_new(struct agent *a, const object_id *overlay)
{
    struct learning *l = a->learning;
    struct segment *s = MEM_NEW(struct segment);
    if (l->seed == 0)
        a->opt.clock.random(a->opt.clock.ctx, &l->seed, sizeof(l->seed));
    *s = (struct segment){.agent = a, .overlay = *overlay};
    s->sync_at = s->probe_at = s->candidates_at = s->claims_at = s->drop_at = TIME_NEVER;
    s->quiet = s->abandoned = s->watches = s->candidates = s->used = MAP_INIT_SEEDED(l->seed);
    s->claims = s->held = MAP_INIT_SEEDED(l->seed);
    map_set(&l->segments, overlay->b, sizeof(overlay->b), s);
    segment_schedule(s, &s->sync_at, 0);
    return s;
}

/* The kernel is left as it is. */
static void segment_free(struct segment *s)
{
    struct learning *l = s->agent->learning;
    local_done(s);
    used_done(s);
    claims_done(s);
    declared_done(s);
    entries_forget(s);
    device_set(s, &s->bridge, 0);
    device_set(s, &s->tunnel, 0);
    map_remove(&l->segments, s->overlay.b, sizeof(s->overlay.b));
    map_done(&s->configured);
    map_done(&s->static_macs);
    map_done(&s->static_ips);
    map_done(&s->host_macs);
    map_done_with(&s->repairs, free);
    free(s->ends.v);
    health_changed(s->agent);
    free(s);
}

static void segment_drop(struct segment *s)
{
    bindings_overlay_drop(bindings_of(s), &s->overlay);
    segment_free(s);
}

static int end_cmp(const void *x, const void *y)
{
    return memcmp(x, y, sizeof(node_id));
}

static void segment_read_ends(struct segment *s, const struct intent *in, const struct object *o)
{
    struct segment_end *before = s->ends.v;
    size_t before_n = s->ends.n;
    struct ends ends;
    s->ends.v = NULL;
    s->ends.n = s->ends.cap = 0;
    s->has_outside = false;
    ends_of(in, o, &ends);
    ends_add_static(o, &ends);
    for (const struct end *e = ends.v; e < VEC_END(&ends); e++) {
        const struct cluster_member *m = e->node ? members_named(s->agent->members, e->node) : NULL;
        s->has_outside |= !e->node;
        if (m)
            VEC_PUSH(&s->ends, ((struct segment_end){m->is.id, ends_tunnel_address(in, o, e)}));
    }
    ends_done(&ends);
    size_t n = s->ends.n;
    if (n > 1)
        qsort(s->ends.v, n, sizeof(*s->ends.v), end_cmp);
    if (!s->restored || n != before_n ||
        (n > 0 && memcmp(before, s->ends.v, n * sizeof(*before)) != 0)) {
        node_id *nodes = mem_alloc((n + 1) * sizeof(*nodes));
        for (size_t i = 0; i < n; i++)
            nodes[i] = s->ends.v[i].node;
        bindings_overlay_set(bindings_of(s), &s->overlay, nodes, n, agent_now(s->agent));
        segment_schedule(s, &s->sync_at, 0);
        free(nodes);
    }
    free(before);
}

static void reserve_ip(struct segment *s, const struct ip *ip)
{
    struct bindings *b = bindings_of(s);
    struct binding known;
    map_set(&s->configured, ip, sizeof(*ip), s);
    if (bindings_find(b, &s->overlay, &s->mac, ip, &known))
        bindings_withdraw(b, &s->overlay, &known.mac, ip, agent_now(s->agent));
}

/* A host's frames are not snooped, so it could not take its address back from a guest. */
static void reserve_node_addresses(struct segment *s, const struct object *o)
{
    const struct value *assigned = value_get(o->spec, "assigned");
    struct static_address x;
    for (size_t i = 0; value_is(assigned, VALUE_MAP) && i < assigned->n; i++)
        for (size_t k = 0; addresses_each(o, assigned->keys[i], &k, &x);)
            reserve_ip(s, &x.prefix.ip);
}

static void reserve_gateways(struct segment *s, const struct object *o)
{
    const struct ip link_local = router_link_local();
    struct prefix gateway;
    s->routed = overlay_is_routed(o);
    if (!overlay_subnet(o, 6, &s->subnet6))
        s->subnet6 = (struct prefix){0};
    for (uint8_t family = 4; family <= 6; family += 2)
        if (overlay_gateway(o, family, &gateway))
            reserve_ip(s, &gateway.ip);
    if (s->routed)
        reserve_ip(s, &link_local);
}

static void reserve_balancers(struct segment *s, const struct object *router)
{
    struct router_balancer b;
    for (size_t i = 0; router && router_each_balancer(router, &i, &b);)
        if (!b.is_outside)
            reserve_ip(s, &b.address);
}

static void segment_read_static(struct segment *s, const struct intent *in, const struct object *o)
{
    const rev_id *revision = &intent_entry(in, &o->id)->revs[0]->rev;
    const struct object *router = overlay_router(in, o);
    const rev_id of_router = router && router_has_balancers(router)
                                 ? intent_entry(in, &router->id)->revs[0]->rev
                                 : (rev_id){0};
    struct static_entry x;
    if (ID_EQ(revision, &s->revision) && ID_EQ(&of_router, &s->router_revision))
        return;
    s->router_revision = of_router;
    s->revision = *revision;
    map_done(&s->configured);
    s->configured = MAP_INIT;
    for (size_t i = 0; static_entries_each(o, &i, &x);) {
        map_set(&s->configured, &x.mac, sizeof(x.mac), s);
        bindings_withdraw(bindings_of(s), &s->overlay, &x.mac, NULL, agent_now(s->agent));
        if (x.address.family != 0)
            reserve_ip(s, &x.address);
    }
    reserve_node_addresses(s, o);
    reserve_gateways(s, o);
    reserve_balancers(s, router);
    segment_schedule(s, &s->sync_at, 0);
}

static const struct netif *tunnel_of(const struct agent *a, const object_id *overlay)
{
    char name[IFNAME_BYTES];
    const struct netif *l = netstate_link(
        converge_last_actual(a), ifname_of_overlay(overlay, name));
    return l && l->ours && l->kind == LINK_VXLAN ? l : NULL;
}

static bool floods(const struct netif *tunnel)
{
    return !tunnel || !netif_has(tunnel, NA_PORT_FLOOD) || netif_uint(tunnel, NA_PORT_FLOOD);
}

/* The bridge and its guests stay while the tunnel is detached or recreated. */
static void segment_read_devices(struct segment *s)
{
    const struct netif *tunnel = tunnel_of(s->agent, &s->overlay);
    const struct netif *bridge = tunnel ? netstate_link(converge_last_actual(s->agent),
                                              netif_name(tunnel, NA_MASTER))
                                        : NULL;
    bool attached = bridge && bridge->ours && bridge->kind == LINK_BRIDGE;
    device_set(s, &s->tunnel, attached ? tunnel->index : 0);
    if (attached && s->bridge != bridge->index)
        ports_outdate(s);
    if (attached) {
        device_set(s, &s->bridge, bridge->index);
        s->underlay = tunnel->parent_index;
    }
    if (attached && memcmp(&s->mac, &bridge->attr[NA_MAC].mac, sizeof(s->mac)) != 0) {
        bindings_withdraw(bindings_of(s), &s->overlay, &s->mac, NULL, agent_now(s->agent));
        s->mac = bridge->attr[NA_MAC].mac;
        segment_schedule(s, &s->sync_at, 0);
    }
    if (s->phase == SEGMENT_LEAVING && floods(tunnel)) {
        s->phase = SEGMENT_RETIRED;
        health_changed(s->agent);
        segment_schedule(s, &s->sync_at, 0);
        segment_schedule(s, &s->drop_at, RETIRED_MS);
    }
}

static void overlay_read(struct agent *a, const struct intent *in, const struct object *o)
{
    struct segment *s = map_get(&a->learning->segments, o->id.b, sizeof(o->id.b));
    bool gossips = learning_is_gossip(o);
    if (!s && !gossips && (a->learning->began || floods(tunnel_of(a, &o->id))))
        return;
    if (!s)
        s = segment_new(a, &o->id);
    if (gossips && s->phase != SEGMENT_ACTIVE) {
        s->phase = SEGMENT_ACTIVE;
        s->drop_at = TIME_NEVER;
        segment_schedule(s, &s->sync_at, 0);
    } else if (!gossips && s->phase == SEGMENT_ACTIVE) {
        s->phase = SEGMENT_LEAVING;
    }
    s->listed = true;
    s->ageing_ms = (time_ms)object_uint(o, "ageing_s", a->node) * 1000;
    segment_read_ends(s, in, o);
    segment_read_static(s, in, o);
}

static void overlays_read_all(struct agent *a, const struct intent *in)
{
    struct learning *l = a->learning;
    const struct object *o;
    void *p;
    for (size_t i = 0; (o = intent_each_on(in, a->node, KIND_OVERLAY, &i));)
        overlay_read(a, in, o);
    for (size_t i = 0; map_each(&l->segments, &i, NULL, NULL, &p);) {
        struct segment *s = p;
        if (s->listed)
            s->listed = false;
        else
            segment_drop(s);
    }
    l->devices_changed = true;
}

/* Returns whether the overlay has a segment. */
static bool overlay_read_one(struct agent *a, const struct intent *in, const object_id *id)
{
    const struct object *o = intent_get(in, id);
    if (o && intent_on_node(in, o, a->node))
        overlay_read(a, in, o);
    struct segment *s = map_get(&a->learning->segments, id->b, ID_BYTES);
    if (!s)
        return false;
    if (!s->listed) {
        segment_drop(s);
        return false;
    }
    s->listed = false;
    segment_read_devices(s);
    return true;
}

static void router_read(struct agent *a, const struct intent *in, const struct object *router)
{
    const struct object *o;
    for (size_t i = 0; router && (o = router_each_overlay(in, router, &i));) {
        struct segment *s = map_get(&a->learning->segments, o->id.b, sizeof(o->id.b));
        if (s)
            segment_read_static(s, in, o);
    }
}

/* An overlay's endpoints depend on the interfaces below it, and a port's entries on its overlay and
 * its nodes. */
static void intent_read(struct agent *a)
{
    struct learning *l = a->learning;
    const struct intent *in = intent_in_effect(a);
    const struct changed_objects *changed = &l->changed;
    bool all = !l->began || changed->all || changed->kinds & K(NODE);
    if (all || changed->kinds & (K_UNDERLAYS | K(CLUSTER)))
        overlays_read_all(a, in);
    for (const struct changed_object *x = changed->v; !all && x < VEC_END(changed); x++)
        if (x->kind == KIND_OVERLAY && overlay_read_one(a, in, &x->id))
            declared_read_overlay(a, in, intent_get(in, &x->id));
        else if (x->kind == KIND_ROUTER)
            router_read(a, in, intent_get(in, &x->id));
    for (size_t i = 0; !all && i < changed->n; i++)
        declared_read(a, in, &changed->v[i].id);
    if (all)
        declared_read_all(a, in);
    changed_objects_done(&l->changed);
    l->began = l->links_changed = true;
}

static void links_read(struct agent *a)
{
    struct learning *l = a->learning;
    void *s;
    l->links_changed = false;
    for (size_t i = 0; l->devices_changed && map_each(&l->segments, &i, NULL, NULL, &s);)
        segment_read_devices(s);
    l->devices_changed &= !converge_at_rest(a); /* a read reaches the state when its change ends */
    if (l->segments.n > 0)
        ports_refresh(a, converge_last_actual(a), converge_at_rest(a));
}

/* --- work ------------------------------------------------------------------------------------- */

/* false: there are no notifications to work with. */
static bool listen_as_needed(struct agent *a)
{
    struct learning *l = a->learning;
    const struct learning_wire *w = a->opt.learning;
    bool needed = l->segments.n > 0;
    if (!needed)
        l->at = TIME_NEVER;
    if (needed == l->listening || (needed && l->at > agent_now(a)))
        return l->listening;
    int r = w->listen(w->ctx, needed);
    l->listening = needed && r == 0;
    if (r != 0) {
        agent_log(a, LOG_ERROR, "cannot learn MAC addresses, will retry: %s", strerror(r));
        l->at = agent_now(a) + LISTEN_AGAIN_MS;
    }
    return l->listening;
}

static void forget_all(struct agent *a)
{
    struct learning *l = a->learning;
    void *s;
    for (size_t i = 0; map_each(&l->segments, &i, NULL, NULL, &s);)
        segment_free(s);
    l->early.n = 0;
    l->began = l->busy = false;
}

static void learning_stop(struct agent *a)
{
    forget_all(a);
    (void)listen_as_needed(a);
}

/* Marks what `s` has and `other` has differently, or not at all. */
static void note_links(struct learning *l, const struct netstate *s, const struct netstate *other)
{
    for (const struct netif *x = s->links.v; x < VEC_END(&s->links); x++) {
        const struct netif *same = netstate_link(other, x->name);
        struct port *p = map_get(&l->ports, &x->index, sizeof(x->index));
        if (same && netif_same(x, same))
            continue;
        l->devices_changed |= x->ours && (x->kind == LINK_BRIDGE || x->kind == LINK_VXLAN);
        if (p)
            p->current = false;
    }
}

static void note_kernel(struct learning *l, const struct delta *d)
{
    if (l->segments.n == 0)
        return;
    note_links(l, d->before, d->actual);
    note_links(l, d->actual, d->before);
    l->links_changed |= d->all;
}

static void on_change(struct agent *a, const struct delta *d)
{
    if (a->removed)
        learning_stop(a);
    else if (d->input == INPUT_GOSSIP) /* the new protocol instance has no bindings */
        forget_all(a);
    else if (d->input == INPUT_CONFIG)
        changed_objects_merge(&a->learning->changed, d);
    else if (d->input == INPUT_KERNEL)
        note_kernel(a->learning, d);
    else if (d->input == INPUT_OPERATIONS)
        claims_note_plan(a, d->plan);
    else
        a->learning->links_changed = true;
    if (d->input == INPUT_IDLE)
        claims_plan_ended(a);
}

/* At most one sync per call. */
static void timers_work(struct agent *a)
{
    struct learning *l = a->learning;
    time_ms now = agent_now(a);
    bool synced = false;
    void *p;
    if (l->at > now)
        return;
    l->at = TIME_NEVER;
    for (size_t i = 0; map_each(&l->segments, &i, NULL, NULL, &p);) {
        struct segment *s = p;
        if (s->drop_at <= now) {
            segment_drop(s);
            continue;
        }
        if (s->sync_at <= now && !synced) {
            entries_sync(s);
            s->claims_at = now;
            synced = true;
        }
        if (s->probe_at <= now)
            local_probe_due(s);
        if (s->candidates_at <= now)
            used_probe_due(s);
        entries_flush(a);
        if (s->claims_at <= now)
            claims_repeat(s);
        const time_ms timers[] = {
            s->sync_at, s->probe_at, s->candidates_at, s->claims_at, s->drop_at};
        for (size_t k = 0; k < ARRAY_LEN(timers); k++)
            l->at = timers[k] < l->at ? timers[k] : l->at;
    }
}

static void notifications_work(struct agent *a)
{
    const struct learning_wire *w = a->opt.learning;
    struct table_entries read = {0};
    bool complete = w->notifications(w->ctx, SLICE_MAX, &read);
    void *p;
    for (size_t i = 0; i < read.n; i++)
        entries_notified(a, &read.v[i]);
    for (size_t i = 0; !complete && map_each(&a->learning->segments, &i, NULL, NULL, &p);)
        segment_schedule(p, &((struct segment *)p)->sync_at, OVERRUN_SYNC_MS);
    free(read.v);
}

static void changes_work(struct agent *a)
{
    struct binding x;
    for (int n = 0; n < SLICE_MAX && bindings_next_change(gossip_bindings(a->gossip), &x); n++) {
        struct segment *s = map_get(&a->learning->segments, x.overlay.b, sizeof(x.overlay.b));
        if (!s)
            continue;
        health_changed_if(a, x.duplicate || s->duplicates > 0);
        local_binding_changed(s, &x);
        entries_binding_changed(s, &x);
        claims_binding_changed(s, &x);
    }
}

static bool may_work(const struct agent *a)
{
    return a->opt.learning && a->gossip && agent_is_restored(a);
}

static bool learning_work(struct agent *a)
{
    struct learning *l = a->learning;
    if (!may_work(a))
        return false;
    if (!l->began || changed_objects_any(&l->changed))
        intent_read(a);
    if (l->links_changed)
        links_read(a);
    if (listen_as_needed(a)) {
        notifications_work(a);
        l->busy = local_read_frames(a);
        agent_serve(a); /* send to the other nodes first */
        changes_work(a);
        entries_flush(a); /* before a timer frees a segment that has tasks */
        timers_work(a);
    }
    return false;
}

static time_ms learning_deadline(const struct agent *a)
{
    const struct learning *l = a->learning;
    if (!may_work(a))
        return TIME_NEVER;
    if (!l->began || changed_objects_any(&l->changed) || l->links_changed)
        return agent_now(a);
    if (!l->listening)
        return l->at;
    if (l->busy || l->segments.n == 0 || bindings_changed(gossip_bindings(a->gossip)))
        return agent_now(a);
    time_ms frames = local_frames_deadline(a);
    return frames < l->at ? frames : l->at;
}

static void learning_done(struct agent *a)
{
    struct learning *l = a->learning;
    forget_all(a);
    changed_objects_done(&l->changed);
    map_done(&l->segments);
    map_done(&l->by_device);
    map_done(&l->ports);
    map_done(&l->declared);
    free(l->tasks.v);
    free(l->early.v);
    free(l->obsolete.v);
}

const struct component learning_component = {
    .state_bytes = sizeof(struct learning),
    .init = learning_init,
    .stop = learning_stop,
    .done = learning_done,
    .runs = RUNS_AS_MEMBER,
    .work = learning_work,
    .deadline = learning_deadline,
    .inputs = INPUT_CONFIG | INPUT_GOSSIP | INPUT_KERNEL | INPUT_OPERATIONS | INPUT_IDLE,
    .changed = on_change,
    .faults = learning_judge,
    .fault_rank = RANK_SERVICE,
    .metrics = learning_metrics,
    .sample = learning_sample,
};
