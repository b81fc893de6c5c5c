/* tunnel.c: finds this node's tunnels, and polls their keepalives.
 *
 * A poll reads the socket in batches, visits a bounded number of paths, ends and exceptions, and
 * sends what is due. There are no wake-ups between polls (bench/tunnels.sh, bench/monitoring.sh).
 */
#include "agent/health/tunnel.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/converge/converge.h"
#include "agent/health/tunnel_inner.h"
#include "agent/overlay/encryption.h"
#include "agent/status/health.h"
#include "agent/status/published_state.h"
#include "base/mem.h"
#include "base/name.h"
#include "intent/ifname.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/ends.h"
#include "netcfg/host/mesh_links.h"
#include "netcfg/state/tunnels.h"

enum {
    READS_MAX = 256,    /* batches in one poll: more than the socket holds */
    READS_BUSY = 8,     /* after so many, the socket is read again … */
    READ_AGAIN_MS = 50, /* … this soon */
    STALL_MS = HELLO_SILENT_MS,
    FIRST_POLLS = HELLO_EACH_MS / HELLO_LOOK_MS + 3, /* until every tunnel has had a keepalive */
};

/* --- discovery -------------------------------------------------------------------------------- */

static void links_forget(struct tunnels *l, struct tunnel *t)
{
    if (map_get(&l->by_link, &t->link, sizeof(t->link)) == t)
        map_remove(&l->by_link, &t->link, sizeof(t->link));
    for (size_t i = 0; i < t->links.n; i++)
        map_remove(&l->by_link, &t->links.v[i], sizeof(t->link));
    t->links.n = 0;
}

static void links_read(
    struct agent *a, struct tunnel *t, const struct object *o, const struct netif *device)
{
    struct tunnels *l = a->tunnels;
    links_forget(l, t);
    t->link = device->index;
    t->mac = device->attr[NA_MAC].mac;
    t->shared = !overlay_has_device_per_end(o);
    map_set(&l->by_link, &t->link, sizeof(t->link), t);
    for (size_t i = 0; !t->shared && i < t->mesh->members; i++) {
        struct tunnel_name name = tunnel_name_of(o, &t->mesh->by_node[i]->path->host->ask.to);
        const struct netif *link = netstate_link(converge_last_actual(a), name.name);
        if (!link)
            continue;
        VEC_PUSH(&t->links, link->index);
        map_set(&l->by_link, &link->index, sizeof(link->index), t);
    }
}

static bool is_in_mesh(struct agent *a, const struct transport *t)
{
    struct transport *last = &a->tunnels->mesh_checked;
    if (strcmp(last->under, t->under) != 0 || ip_cmp(&last->local, &t->local) != 0) {
        *last = *t;
        last->in_mesh = mesh_has_other_link(converge_last_actual(a), t->under, &t->local);
    }
    return last->in_mesh;
}

static void transport_read(
    struct agent *a, const struct object *o, const struct netif *device, struct transport *t)
{
    const struct netstate *actual = converge_last_actual(a);
    struct ends own;
    memset(t, 0, sizeof(*t));
    t->kind = device->kind;
    t->mtu = (uint32_t)netif_uint(device, NA_MTU);
    t->port = (uint16_t)netif_uint(device, NA_VX_PORT);
    t->local = device->attr[NA_VX_LOCAL].ip;
    if (t->kind == LINK_VXLAN)
        t->group = device->attr[NA_VX_REMOTE].ip;
    const struct netif *under = encryption_underlay(a, actual, device, &t->local);
    t->encrypted = under != NULL;
    t->filtered = object_bool(o, "filter", a->node);
    if (t->filtered && !t->encrypted && a->kernel->ops->features(a->kernel)->has[KF_NFTABLES])
        t->only_link = device->parent_index;
    const char *name = under ? under->name : netif_name(device, NA_PARENT);
    ends_of_node(intent_in_effect(a), o, a->node, &own);
    if (!name[0] && own.n && own.v[0].under)
        name = intent_ifname(intent_in_effect(a), a->node, own.v[0].under);
    ifname_copy(t->under, name);
    if (!t->local.family && own.n) /* a Geneve device has none */
        t->local = own.v[0].address.family ? own.v[0].address : netstate_address(actual, t->under);
    t->in_mesh = overlay_may_use_mesh(o) && is_in_mesh(a, t);
    ends_done(&own);
}

/* The tunnel's kernel device; NULL unless it is up and the overlay is active. */
static const struct netif *device_of(const struct agent *a, const struct object *o)
{
    if (!o || o->kind != KIND_OVERLAY || !intent_on_node(intent_in_effect(a), o, a->node))
        return NULL;
    const struct netif *l = netstate_tunnel(converge_last_actual(a), o);
    bool made = converge_state(a, &o->id, NULL, NULL) == OBJ_ACTIVE;
    return made && l && l->ours && netif_is_tunnel(l) && netif_uint(l, NA_UP) ? l : NULL;
}

static void tunnel_free(struct agent *a, struct tunnel *t)
{
    links_forget(a->tunnels, t);
    tunnel_unqueue(a, t);
    mesh_leave(a, t);
    map_remove(&a->tunnels->by_overlay, t->overlay.b, ID_BYTES);
    free(t->links.v);
    free(t);
}

/* Adds, updates or removes the overlay's tunnel. */
static void tunnel_read(struct agent *a, const object_id *overlay, struct map *names)
{
    struct tunnels *l = a->tunnels;
    const struct object *o = intent_get(intent_in_effect(a), overlay);
    const struct netif *device = device_of(a, o);
    struct tunnel *t = map_get(&l->by_overlay, overlay->b, ID_BYTES);
    struct transport transport;
    bool is_new = !t;
    if (!device) {
        if (t)
            tunnel_free(a, t);
        return;
    }
    if (is_new) {
        t = MEM_NEW(struct tunnel);
        *t = (struct tunnel){.overlay = *overlay, .added = agent_now(a)};
        map_set(&l->by_overlay, overlay->b, ID_BYTES, t);
    }
    t->scan = l->scan;
    transport_read(a, o, device, &transport);
    mesh_join(a, t, o, &transport, names);
    links_read(a, t, o, device);
    if (is_new && (!mesh_is_large(t->mesh) || t->mesh->legacy_paths))
        tunnel_queue(a, t, EXTRA_ANSWER); /* it need not wait for its turn */
}

static void tunnels_scan(struct agent *a, struct map *names)
{
    struct tunnels *l = a->tunnels;
    const struct object *o;
    void *t;
    l->scan++;
    for (size_t i = 0; (o = intent_each(intent_in_effect(a), KIND_OVERLAY, &i));)
        tunnel_read(a, &o->id, names);
    for (size_t i = 0; map_each(&l->by_overlay, &i, NULL, NULL, &t);)
        if (((struct tunnel *)t)->scan != l->scan)
            tunnel_free(a, t);
}

static bool may_move_ends(const struct delta *d)
{
    bool moves = d->all;
    for (size_t i = 0; i < d->objects_n && !moves; i++)
        moves = (K_MANAGED | K_CARRIERS) & 1u << d->objects[i].kind;
    return moves;
}

static void on_change(struct agent *a, const struct delta *d)
{
    struct tunnels *l = a->tunnels;
    struct map names = MAP_INIT;
    if (d->input == INPUT_CONFIG)
        l->config += may_move_ends(d);
    if (d->input == INPUT_CONFIG || !a->opt.hello)
        return;
    if (l->by_overlay.n == 0)
        l->at = l->read_at = agent_now(a);
    l->is_scanning = true;
    l->mesh_checked = (struct transport){0};
    if (d->all || l->scanned != l->config)
        tunnels_scan(a, &names);
    l->scanned = l->config;
    for (size_t i = 0; i < d->objects_n; i++)
        tunnel_read(a, &d->objects[i].id, &names);
    map_done(&names);
    meshes_sweep(a);
    l->is_scanning = false;
    schedule_update(a);
}

/* --- polling ---------------------------------------------------------------------------------- */

static void hellos_receive(struct agent *a, time_ms now)
{
    const struct hello_wire *wire = a->opt.hello;
    struct tunnels *l = a->tunnels;
    struct hello_frame v[HELLO_BATCH];
    struct hello h;
    size_t n = HELLO_BATCH, reads = 0;
    uint64_t dropped = wire->dropped ? wire->dropped(wire->ctx) : 0;
    l->dropped += dropped;
    if (now - l->at >= STALL_MS)
        overload_note(a, OVERLOAD_STALL);
    else if (dropped > 0)
        overload_note(a, OVERLOAD_SOCKET);
    for (; n == HELLO_BATCH && reads < READS_MAX; reads++) {
        n = wire->receive(wire->ctx, v);
        l->received += n;
        for (size_t i = 0; i < n; i++) {
            struct tunnel *t = map_get(&l->by_link, &v[i].link, sizeof(v[i].link));
            if (t && hello_read(&v[i], &h))
                tunnel_hears(a, t, &h);
        }
    }
    if (n == HELLO_BATCH)
        overload_note(a, OVERLOAD_BUDGET);
    l->read_at = reads >= READS_BUSY ? now + READ_AGAIN_MS : TIME_NEVER;
}

static bool paths_look(struct agent *a, time_ms now)
{
    struct tunnels *l = a->tunnels;
    bool changed = false;
    for (size_t i = 0; i < l->paths.n && i < VISITS_PER_POLL; i++, l->visits++) {
        l->paths.next = (l->paths.next + 1) % l->paths.n;
        changed |= path_look(a, l->paths.v[l->paths.next], now);
    }
    return changed;
}

static bool ends_look(struct agent *a, time_ms now)
{
    struct tunnels *l = a->tunnels;
    size_t left = VISITS_PER_POLL;
    bool changed = false;
    for (size_t i = 0; i < l->meshes.n && left > 0; i++) {
        struct mesh *m = l->meshes.v[l->meshes.next %= l->meshes.n];
        for (; l->meshes.next_end < m->ends.n && left > 0; left--, l->visits++)
            changed |= end_look(a, m, &m->ends.v[l->meshes.next_end++], now);
        if (l->meshes.next_end >= m->ends.n) {
            l->meshes.next++;
            l->meshes.next_end = 0;
        }
    }
    return changed;
}

/* Backwards, because the last exception takes the place of one that is freed. */
static bool exceptions_look(struct agent *a, time_ms now)
{
    struct tunnels *l = a->tunnels;
    size_t *next = &l->exceptions.next;
    size_t left = l->exceptions.n < VISITS_PER_POLL ? l->exceptions.n : VISITS_PER_POLL;
    bool changed = false;
    for (; left > 0 && l->exceptions.n > 0; left--, l->visits++) {
        *next = (*next == 0 || *next > l->exceptions.n ? l->exceptions.n : *next) - 1;
        changed |= exception_look(a, l->exceptions.v[*next], now);
    }
    return changed;
}

static bool has_unchecked_path(const struct agent *a)
{
    const struct tunnels *l = a->tunnels;
    for (size_t i = 0; !l->is_checked && i < l->paths.n; i++)
        if (l->is_scanning || path_is_unchecked(a, l->paths.v[i], agent_now(a)))
            return true;
    return false;
}

static time_ms tunnels_deadline(const struct agent *a)
{
    const struct tunnels *l = a->tunnels;
    return l->by_overlay.n == 0 ? TIME_NEVER : l->at < l->read_at ? l->at : l->read_at;
}

static bool tunnels_look(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    time_ms now = agent_now(a);
    if (tunnels_deadline(a) > now)
        return false;
    hellos_receive(a, now);
    if (l->at > now)
        return false;
    bool changed = paths_look(a, now);
    changed |= ends_look(a, now);
    changed |= exceptions_look(a, now);
    schedule_update(a);
    hellos_send(a, now);
    if (l->polls < FIRST_POLLS && ++l->polls == FIRST_POLLS)
        status_publish(a);
    if (!l->is_checked && !has_unchecked_path(a)) {
        l->is_checked = true;
        status_publish(a);
    }
    l->at = now + HELLO_LOOK_MS;
    l->generation += changed;
    if (l->report_at != 0 && l->report_at <= now) {
        l->report_at = 0;
        changed = true;
    }
    return health_changed_if(a, changed);
}

/* --- the component ---------------------------------------------------------------------------- */

static void tunnels_done(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    void *t;
    for (size_t i = 0; map_each(&l->by_overlay, &i, NULL, NULL, &t);)
        tunnel_free(a, t);
    meshes_sweep(a);
    witnesses_done(a);
    nat_peers_done(a);
    for (enum extra kind = 0; kind < EXTRAS; kind++)
        free(l->extras[kind].v);
    free(l->meshes.v);
    free(l->paths.v);
    free(l->exceptions.v);
    map_done(&l->meshes.by_key);
    map_done(&l->paths.by_key);
    map_done(&l->by_link);
    map_done(&l->by_overlay);
    map_done(&l->hosts);
}

/* Not during the start, when other nodes would wait for keepalives in vain. */
static struct value *sends_hellos(const struct agent *a)
{
    return a->tunnels->polls == FIRST_POLLS ? value_bool(true) : NULL;
}

/* Both directions of one overlay in a large mesh, or the loss on a path. */
static time_ms tunnels_probing_ms(const struct agent *a)
{
    const struct tunnels *l = a->tunnels;
    return l->by_overlay.n > 0 ? 5 * l->round + 24 * l->interval : 0;
}

static bool reports(const struct agent *a, enum condition c)
{
    return c == COND_UNCONVERGED && has_unchecked_path(a);
}

const struct component tunnels_component = {
    .state_bytes = sizeof(struct tunnels),
    .done = tunnels_done,
    .runs = RUNS_AS_MEMBER,
    .work = tunnels_look,
    .deadline = tunnels_deadline,
    .inputs = INPUT_CONFIG | INPUT_TARGETS,
    .changed = on_change,
    .reports = reports,
    .faults = tunnels_judge,
    .fault_rank = RANK_PATH,
    .probing_ms = tunnels_probing_ms,
    .publish = {"hello", sends_hellos},
    .status = {"monitoring", tunnels_status},
    .doctor = overload_check,
    .metrics = tunnel_metrics,
    .sample = tunnels_sample,
};
