/* tunnel.c: tracks this node's tunnels and their remote endpoints.
 *
 * Sends and receives the hellos; health/tunnel_end.c derives each endpoint's state from them. A
 * poll costs one read and one write of the socket for up to HELLO_BATCH tunnels, and there are no
 * wake-ups between polls, so 1,000 tunnels cost almost nothing (bench/tunnels.sh). */
#include "agent/health/tunnel.h"
#include "agent/converge/converge.h"
#include "agent/health/tunnel_end.h"
#include "agent/status/health.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/members.h"
#include "agent/overlay/encryption.h"
#include "base/mem.h"
#include "intent/ifname.h"
#include "intent/kinds/encapsulation.h"
#include "intent/kinds/static_entries.h"
#include "netcfg/state/tunnels.h"

/* --- discovery -------------------------------------------------------------------------------- */

static void tunnel_free(struct tunnel *t)
{
    for (size_t i = 0; i < t->n; i++)
        free(t->v[i]);
    free(t->v);
    free(t);
}

static struct tunnel_end *end_of(struct agent *a, const struct tunnel *was, const struct end *e)
{
    const struct cluster_member *m = e->node ? members_named(a->members, e->node) : NULL;
    for (size_t i = 0; was && i < was->n; i++) {
        struct tunnel_end *x = was->v[i];
        bool same = x && x->is_member == (m != NULL) && ip_cmp(&x->at, &e->address) == 0 &&
                    (!m || ID_EQ(&x->node, &m->is.id));
        if (!same)
            continue;
        was->v[i] = NULL;
        return x;
    }
    struct tunnel_end *x = MEM_NEW(struct tunnel_end);
    *x = (struct tunnel_end){
        .agent = a, .is_member = m != NULL, .at = e->address, .heard = agent_now(a)};
    if (m)
        x->node = m->is.id;
    return x;
}

/* 0: the overlay has one device for all endpoints, or this endpoint's is missing. */
static uint32_t own_link_of(const struct agent *a, const struct object *o, const struct ip *remote)
{
    if (!overlay_has_device_per_end(o))
        return 0;
    struct tunnel_name t = tunnel_name_of(o, remote);
    const struct netif *l = netstate_link(converge_last_actual(a), t.name);
    return l ? l->index : 0;
}

/* Updates the underlay interface and the remote endpoints. Known endpoints keep their state. */
static void tunnel_read(struct agent *a, struct tunnel *t, const struct object *o)
{
    struct ends ends;
    struct tunnel was = *t;
    t->v = NULL;
    t->n = t->cap = 0;
    ends_of(intent_in_effect(a), o, &ends);
    ends_add_static(o, &ends);
    const struct end *own = ends_on_node(&ends, a->node);
    if (!t->under[0] && own && own->under)
        snprintf(t->under, sizeof(t->under), "%.*s", IFNAME_MAX,
            intent_ifname(intent_in_effect(a), a->node, own->under));
    if (!t->local.family && own) /* a Geneve device has none */
        t->local = own->address.family ? own->address
                                       : netstate_address(converge_last_actual(a), t->under);
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if ((e->node && strcmp(e->node, a->node) == 0) || e->address.family != t->local.family)
            continue;
        struct tunnel_end *x = end_of(a, &was, e);
        x->tunnel = t;
        x->link = own_link_of(a, o, &x->at);
        if (x->link)
            map_set(&a->tunnels->by_link, &x->link, sizeof(x->link), t);
        x->host = far_host_of(a, t, &x->at);
        VEC_PUSH(t, x);
    }
    ends_done(&ends);
    for (size_t i = 0; i < was.n; i++)
        free(was.v[i]);
    free(was.v);
}

/* The tunnel's kernel device; NULL unless it is up and the overlay is active. */
static const struct netif *device_of(const struct agent *a, const struct object *o)
{
    const struct netif *l = netstate_tunnel(converge_last_actual(a), o);
    bool made = converge_state(a, &o->id, NULL, NULL) == OBJ_ACTIVE;
    return made && l && l->ours && netif_is_tunnel(l) && netif_uint(l, NA_UP) ? l : NULL;
}

static void tunnel_add(struct agent *a, const struct object *o, struct map *known)
{
    struct tunnels *l = a->tunnels;
    const struct netif *device = intent_on_node(intent_in_effect(a), o, a->node) ? device_of(a, o)
                                                                                 : NULL;
    if (!device)
        return;
    struct tunnel *t = map_remove(known, o->id.b, sizeof(o->id.b));
    if (!t) {
        t = MEM_NEW(struct tunnel);
        t->overlay = o->id;
    }
    const rev_id *revision = &intent_entry(intent_in_effect(a), &o->id)->revs[0]->rev;
    bool changed = !ID_EQ(revision, &t->revision) || t->mtu != netif_uint(device, NA_MTU);
    t->revision = *revision;
    t->link = device->index;
    t->mtu = (uint32_t)netif_uint(device, NA_MTU);
    t->mac = device->attr[NA_MAC].mac;
    t->local = device->attr[NA_VX_LOCAL].ip;
    const struct netif *under = encryption_underlay(a, converge_last_actual(a), device, &t->local);
    t->encrypted = under != NULL;
    t->kind = device->kind;
    t->group = t->kind == LINK_VXLAN ? device->attr[NA_VX_REMOTE].ip : (struct ip){0};
    t->port = (uint16_t)netif_uint(device, NA_VX_PORT);
    memcpy(t->under, under ? under->name : netif_name(device, NA_PARENT),
        sizeof(t->under)); /* "": routes decide */
    bool filtered = a->kernel->ops->features(a->kernel)->has[KF_NFTABLES] &&
                    object_bool(o, "filter", a->node);
    t->only_link = filtered && !t->encrypted ? device->parent_index : 0;
    tunnel_read(a, t, o);
    t->overhead = ends_overhead(o, t->local.family);
    for (size_t i = 0; changed && i < t->n; i++)
        end_reconfigured(t->v[i]);
    t->place = l->n;
    VEC_PUSH(l, t);
    map_set(&l->by_overlay, t->overlay.b, ID_BYTES, t);
    map_set(&l->by_link, &t->link, sizeof(t->link), t);
}

/* The last of the list takes its place. */
static void tunnel_take_out(struct tunnels *l, struct tunnel *t, struct map *ret_known)
{
    l->v[t->place] = l->v[--l->n];
    l->v[t->place]->place = t->place;
    map_remove(&l->by_link, &t->link, sizeof(t->link));
    for (size_t i = 0; i < t->n; i++)
        map_remove(&l->by_link, &t->v[i]->link, sizeof(t->link));
    map_remove(&l->by_overlay, t->overlay.b, ID_BYTES);
    map_set(ret_known, t->overlay.b, ID_BYTES, t);
}

/* Moves the tunnels that have to be rescanned from the list to ret_known. */
static void take_out(struct tunnels *l, const struct delta *d, struct map *ret_known)
{
    while (d->all && l->n)
        tunnel_take_out(l, l->v[l->n - 1], ret_known);
    for (size_t i = 0; i < d->objects_n; i++) {
        struct tunnel *t = map_get(&l->by_overlay, d->objects[i].id.b, ID_BYTES);
        if (t)
            tunnel_take_out(l, t, ret_known);
    }
}

static void on_change(struct agent *a, const struct delta *d)
{
    struct map known = MAP_INIT;
    const struct object *o;
    void *gone;
    take_out(a->tunnels, d, &known);
    for (size_t i = 0;
         a->opt.hello && d->all && (o = intent_each(intent_in_effect(a), KIND_OVERLAY, &i));)
        tunnel_add(a, o, &known);
    for (size_t i = 0; a->opt.hello && i < d->objects_n; i++)
        if ((o = intent_get(intent_in_effect(a), &d->objects[i].id)))
            tunnel_add(a, o, &known);
    for (size_t i = 0; map_each(&known, &i, NULL, NULL, &gone);)
        tunnel_free(gone);
    map_done(&known);
    if (d->all)
        far_hosts_sweep(a);
}

/* --- receiving -------------------------------------------------------------------------------- */

static void hello_heard(struct agent *a, const struct hello_frame *f)
{
    struct tunnel *t = map_get(&a->tunnels->by_link, &f->link, sizeof(f->link));
    struct hello h;
    if (!t || !hello_read(f, &h))
        return;
    for (size_t i = 0; i < t->n; i++)
        if (t->v[i]->is_member && ID_EQ(&t->v[i]->node, &h.from))
            end_hears(t->v[i], &h);
    t->answers |= h.asks;
}

static void hellos_hear(struct agent *a)
{
    struct hello_frame v[HELLO_BATCH];
    size_t n = HELLO_BATCH, most = 2 * a->tunnels->n / HELLO_BATCH + 16;
    for (size_t k = 0; n == HELLO_BATCH && k < most; k++) {
        n = a->opt.hello->receive(a->opt.hello->ctx, v);
        for (size_t i = 0; i < n; i++)
            hello_heard(a, &v[i]);
    }
}

/* --- sending ---------------------------------------------------------------------------------- */

struct post { /* a batch of outgoing frames */
    struct agent *agent;
    struct hello_frame v[HELLO_BATCH];
    size_t n;
};

static void post_send(struct post *p)
{
    if (p->n)
        p->agent->opt.hello->send(p->agent->opt.hello->ctx, p->v, p->n);
    p->n = 0;
}

static void post_add(struct post *p, const struct hello *h, uint32_t link)
{
    hello_write(h, link, &p->v[p->n++]);
    if (p->n == HELLO_BATCH)
        post_send(p);
}

static void say_hello(struct post *p, struct tunnel *t)
{
    time_ms now = agent_now(p->agent);
    struct hello h = {.mac = t->mac, .from = p->agent->identity.self, .mtu = t->mtu};
    bool members = false;
    for (size_t i = 0; i < t->n; i++) {
        const struct tunnel_end *e = t->v[i];
        members |= e->is_member;
        h.asks |= end_is_late(e, now);
        if (e->is_member && now - e->heard >= HELLO_SILENT_MS && h.unheard_n < HELLO_UNHEARD_MAX)
            h.unheard[h.unheard_n++] = e->node;
    }
    t->answers = false;
    t->said = now;
    if (!members)
        return; /* endpoints outside the cluster do not understand hellos */
    h.has_sequence = true;
    h.sequence = t->sequence++;
    bool shared = false;
    for (size_t i = 0; i < t->n; i++) {
        shared |= t->v[i]->link == 0;
        if (t->v[i]->link && t->v[i]->is_member)
            post_add(p, &h, t->v[i]->link);
    }
    if (shared)
        post_add(p, &h, t->link);
}

/* The interval is shorter if an endpoint has requested a hello, or its own is late. */
static bool is_due(const struct tunnel *t, time_ms now)
{
    bool urgent = t->answers;
    for (size_t i = 0; i < t->n && !urgent; i++)
        urgent = end_is_late(t->v[i], now);
    return now - t->said >= (urgent ? HELLO_ASKS_MS : HELLO_EACH_MS - HELLO_LOOK_MS / 2);
}

/* Sends at most twice the average number per poll. That staggers tunnels that were created
 * together, and bounds the cost when all fail at once. */
static void hellos_say(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    struct post post = {.agent = a};
    size_t left = 2 * (l->n * HELLO_LOOK_MS / HELLO_EACH_MS + 1), from = l->next;
    time_ms now = agent_now(a);
    for (size_t i = 0; i < l->n && left > 0; i++) {
        size_t k = (from + i) % l->n;
        if (!is_due(l->v[k], now))
            continue;
        say_hello(&post, l->v[k]);
        l->next = k + 1;
        left--;
    }
    post_send(&post);
}

static time_ms tunnels_deadline(const struct agent *a)
{
    return a->tunnels->n ? a->tunnels->at : TIME_NEVER;
}

static bool tunnels_look(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    time_ms now = agent_now(a);
    bool news = false;
    if (l->n == 0 || l->at > now)
        return false;
    hellos_hear(a);
    for (size_t i = 0; i < l->n; i++)
        for (size_t k = 0; k < l->v[i]->n; k++)
            news |= end_look(l->v[i]->v[k], now);
    hellos_say(a);
    l->at = now + HELLO_LOOK_MS;
    return health_changed_if(a, news);
}

/* --- faults and metrics ----------------------------------------------------------------------- */

static void tunnels_judge(struct agent *a)
{
    for (size_t i = 0; i < a->tunnels->n; i++) {
        const struct tunnel *t = a->tunnels->v[i];
        enum object_state state;
        struct err reason;
        if (tunnel_is_ill(a, t, &state, &reason))
            health_note(a, &t->overlay, state, &reason);
    }
}

static void tunnels_done(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    for (size_t i = 0; i < l->n; i++)
        tunnel_free(l->v[i]);
    free(l->v);
    map_done(&l->by_link);
    map_done(&l->by_overlay);
    witnesses_done(a);
    far_hosts_sweep(a); /* the first sweep only clears `used` of hosts in use */
    far_hosts_sweep(a);
    map_done(&l->hosts);
}

static struct value *sends_hellos(const struct agent *a)
{
    return a->opt.hello ? value_bool(true) : NULL;
}

METRIC(tunnel_loss_percent, gauge, "name device",
    "Highest packet loss from a remote endpoint, over its last 32 keepalives.");
METRIC(tunnel_round_trip_max_seconds, gauge, "name device",
    "Highest current round-trip time to a remote endpoint, over the underlay.");
METRIC(tunnel_path_mtu_bytes, gauge, "name device",
    "The smallest path MTU, if a path drops the largest packets of the tunnel.");
METRIC(tunnel_ends_without_handshake, gauge, "name device",
    "Remote endpoints of an encrypted overlay without a WireGuard handshake in the last 3 "
    "minutes.");
METRIC(tunnel_ends, gauge, "name device", "Remote endpoints of an overlay.");
METRIC(tunnel_ends_unreached, gauge, "name device",
    "Remote endpoints of an overlay that are unreachable.");

static void read_paths(const struct tunnel *t, const char *const *labels, struct exposition *x)
{
    unsigned loss = 0, mtu = 0;
    int64_t rtt_us = 0;
    for (size_t i = 0; i < t->n; i++) {
        const struct tunnel_end *e = t->v[i];
        if (end_is_drained(e))
            continue;
        loss = loss_percent(&e->loss) > loss ? loss_percent(&e->loss) : loss;
        rtt_us = e->host->rtt_us > rtt_us ? e->host->rtt_us : rtt_us;
        mtu = e->path_limit && (mtu == 0 || e->path_limit < mtu) ? e->path_limit : mtu;
    }
    exposition_add(x, M_tunnel_loss_percent, loss, labels);
    if (rtt_us)
        exposition_add(x, M_tunnel_round_trip_max_seconds, ms_rounded_up(rtt_us), labels);
    if (mtu)
        exposition_add(x, M_tunnel_path_mtu_bytes, mtu, labels);
}

static void read_sessions(
    const struct agent *a, const struct tunnel *t, const char *const *labels, struct exposition *x)
{
    uint64_t lacking = 0;
    for (size_t i = 0; i < t->n; i++)
        lacking += !encryption_has_session(a, &t->v[i]->node);
    exposition_add(x, M_tunnel_ends_without_handshake, lacking, labels);
}

static void sample(struct agent *a, struct exposition *x)
{
    for (size_t i = 0; i < a->tunnels->n; i++) {
        const struct tunnel *t = a->tunnels->v[i];
        const struct object *o = intent_get(intent_in_effect(a), &t->overlay);
        char device[IFNAME_BYTES];
        uint64_t unreached = 0;
        if (!o)
            continue;
        for (size_t k = 0; k < t->n; k++)
            unreached += t->v[k]->class != END_WELL && !end_is_drained(t->v[k]);
        render_overlay_device(&o->id, device);
        if (overlay_has_device_per_end(o))
            snprintf(device, sizeof(device), "%.*s", IFNAME_MAX, o->name); /* their switch */
        exposition_add(x, M_tunnel_ends, t->n, LABELS(o->name, device));
        exposition_add(x, M_tunnel_ends_unreached, unreached, LABELS(o->name, device));
        read_paths(t, LABELS(o->name, device), x);
        if (t->encrypted)
            read_sessions(a, t, LABELS(o->name, device), x);
    }
}

const struct component tunnels_component = {
    .state_bytes = sizeof(struct tunnels),
    .done = tunnels_done,
    .runs = RUNS_AS_MEMBER,
    .work = tunnels_look,
    .deadline = tunnels_deadline,
    .inputs = INPUT_TARGETS,
    .changed = on_change,
    .faults = tunnels_judge,
    .fault_rank = RANK_PATH,
    .publish = {"hello", sends_hellos},
    .metrics = METRIC_LIST(M_tunnel_loss_percent, M_tunnel_round_trip_max_seconds,
        M_tunnel_path_mtu_bytes, M_tunnel_ends_without_handshake, M_tunnel_ends,
        M_tunnel_ends_unreached),
    .sample = sample,
};
