/* tunnel_path.c: classifies the path to a remote endpoint (table in health/tunnel.h), from the
 * keepalives of all tunnels that use it. */
#include "agent/cluster/members.h"
#include "agent/health/tunnel_inner.h"
#include "agent/status/health.h"
#include "agent/status/peer_status.h"

enum { STARTUP_MS = 10000 }; /* an agent takes part in gossip before it has found its tunnels */
enum { LOSSY_RECOVERIES = 4, LOSSY_INTERVALS = 16 }; /* at most this far apart */
enum { REQUESTS_SMALL_MAX = 5 }; /* they also tell the other end soon that it is not heard */

static const struct cluster_member *member_of(const struct agent *a, const struct tunnel_path *p)
{
    return p->is_member ? members_find(a->members, &p->key.node) : NULL;
}

/* --- deadlines -------------------------------------------------------------------------------- */

static time_ms interval_of(const struct agent *a, const struct tunnel_path *p)
{
    return p->interval ? p->interval : p->is_member ? a->tunnels->interval : HELLO_EACH_MS;
}

/* When the keepalive was due whose loss makes the path suspect. */
static time_ms due_at(const struct agent *a, const struct tunnel_path *p)
{
    return p->heard + (mesh_is_large(p->lead) ? 2 : 1) * interval_of(a, p);
}

static time_ms silent_at(const struct agent *a, const struct tunnel_path *p)
{
    return due_at(a, p) + (mesh_is_large(p->lead) ? 3 : 1) * interval_of(a, p) / 2;
}

bool path_is_silent(const struct agent *a, const struct tunnel_path *p, time_ms now)
{
    return now >= silent_at(a, p);
}

bool path_is_starting(const struct agent *a, const struct tunnel_path *p, time_ms now)
{
    const struct cluster_member *m = member_of(a, p);
    return m && m->moved_at != 0 && now < m->moved_at + STARTUP_MS;
}

/* --- keepalives ------------------------------------------------------------------------------- */

static void set_legacy(struct agent *a, struct tunnel_path *p, const struct cluster_member *m)
{
    bool sends_legacy = p->ever_heard && !p->rotates && p->class == END_WELL;
    bool legacy = m && m->level < LEVEL_0_4 &&
                  (sends_legacy || (member_is_reached(m) && m->level != LEVEL_NONE));
    if (legacy == p->legacy)
        return;
    p->legacy = legacy;
    for (size_t i = 0; i < p->meshes.n; i++)
        p->meshes.v[i]->legacy_paths += legacy ? 1 : (size_t)-1;
    a->tunnels->schedule_stale = true;
}

void path_read_member(struct agent *a, struct tunnel_path *p)
{
    const struct cluster_member *m = member_of(a, p);
    p->reached = m && m->state == MEMBER_ALIVE;
    set_legacy(a, p, m);
}

void path_hears(
    struct agent *a, struct tunnel_path *p, struct tunnel *t, const struct hello *h, bool named)
{
    enum { INTERVAL_MAX_MS = 600000 }; /* several times that of the largest cluster */
    time_ms now = agent_now(a);
    if (path_is_silent(a, p, now)) {
        /* In a large mesh, a short silence may be only a run of broken overlays. */
        bool is_short = now - silent_at(a, p) < silent_at(a, p) - p->heard;
        if (p->unheard || !is_short || !mesh_is_large(p->lead))
            p->resumed = now;
        if (!mesh_is_large(t->mesh))
            tunnel_queue(a, t, EXTRA_ANSWER); /* reports the recovery at once */
    }
    if (named) {
        p->deaf_since = p->deaf_since ? p->deaf_since : now;
        p->deaf_mesh = t->mesh;
    } else if (h->unheard_n < HELLO_UNHEARD_MAX || p->deaf_mesh == t->mesh || p->lead == t->mesh) {
        p->deaf_since = 0; /* a full list of another mesh may just lack room for us */
    }
    p->heard = now;
    p->ever_heard = true;
    p->rotates = h->rotates;
    p->via = t->overlay;
    p->interval = longer(
        HELLO_EACH_MS, h->path_ms < INTERVAL_MAX_MS ? h->path_ms : INTERVAL_MAX_MS);
    p->busy_at = h->busy ? now : p->busy_at;
    p->unheard = false;
    p->witnessed = 0;
    p->requests = (struct requests){0};
}

static bool has_recovered_lately(const struct agent *a, const struct tunnel_path *p)
{
    return agent_now(a) - p->recovered < LOSSY_INTERVALS * interval_of(a, p);
}

void path_note_recovery(const struct agent *a, struct tunnel_path *p)
{
    p->recoveries = has_recovered_lately(a, p) ? p->recoveries + 1 : 1;
    p->recovered = agent_now(a);
}

bool path_loses_packets(const struct agent *a, const struct tunnel_path *p)
{
    return p->recoveries >= LOSSY_RECOVERIES && has_recovered_lately(a, p);
}

bool path_expects(const struct agent *a, const struct tunnel_path *p, const struct tunnel *t)
{
    const struct cluster_member *m = member_of(a, p);
    return m && member_says_hello(a, m, &t->overlay);
}

/* A tunnel on which the path's node should answer: the last one that worked, and others in turn.
 * NULL: no keepalives are expected on the path. */
static struct tunnel *expected_tunnel(const struct agent *a, const struct tunnel_path *p)
{
    const struct cluster_member *m = member_of(a, p);
    if (!m || !value_get_bool(m->fact, "hello", false))
        return NULL;
    struct tunnel *t = map_get(&a->tunnels->by_overlay, p->via.b, ID_BYTES);
    const struct tunnel_end *e = t ? mesh_end(t->mesh, &p->key.node) : NULL;
    if (e && e->path == p && p->requests.n % 2 == 0 && path_expects(a, p, t))
        return t;
    for (size_t i = 0; i < p->meshes.n; i++) {
        const struct mesh *mesh = p->meshes.v[(i + p->requests.n / 2) % p->meshes.n];
        const object_id *position = &p->via;
        for (size_t k = 0; k < mesh->tunnels.n; k++, position = &t->overlay)
            if (path_expects(a, p, t = mesh_after(mesh, position)))
                return t;
    }
    return NULL;
}

/* A node that has just started too does not announce its keepalives yet. */
bool path_is_unchecked(const struct agent *a, const struct tunnel_path *p, time_ms now)
{
    return p->is_member && !p->ever_heard && p->class == END_WELL && !p->drained &&
           health_is_forgotten(a, &p->lead->tunnels.v[0]->overlay) &&
           (now - a->started < STARTUP_MS || expected_tunnel(a, p));
}

/* --- classification --------------------------------------------------------------------------- */

bool path_is_misrouted(const struct tunnel_path *p)
{
    uint32_t only = p->lead->transport.only_link, routed = p->host->route_link;
    return only != 0 && routed != 0 && routed != only && !p->host->route_in_mesh;
}

static bool is_gone(const struct cluster_member *m)
{
    return m && (m->state == MEMBER_DEAD || m->state == MEMBER_LEFT);
}

static void request(struct agent *a, struct tunnel_path *p)
{
    bool large = mesh_is_large(p->lead);
    if (large ? p->requests.expired || is_gone(member_of(a, p))
              : p->requests.n >= REQUESTS_SMALL_MAX)
        return;
    struct tunnel *t = expected_tunnel(a, p);
    p->request_tunnel = t;
    if (t && requests_are_due(a, &p->requests, p->lead))
        tunnel_queue(a, t, EXTRA_REQUEST);
}

/* Whether the node's agent sends keepalives that do not arrive. */
static bool is_blocked(struct agent *a, struct tunnel_path *p, time_ms now)
{
    bool large = mesh_is_large(p->lead);
    const struct cluster_member *m = member_of(a, p);
    if (is_gone(m) && !p->witnessed)
        return false;
    if (path_is_starting(a, p, now) && m->moved_at > p->heard && p->class != END_UNCARRIED)
        return false;
    /* The agent must have run when a keepalive was due; after an outage, the first one since. */
    time_ms since = longer(due_at(a, p), p->host_down_at + interval_of(a, p)) + HELLO_ASKS_MS;
    if (!expected_tunnel(a, p) || !witness_saw(a, &p->key.node, since))
        return false;
    p->witnessed = p->witnessed ? p->witnessed : now;
    /* An agent that has just started needs an interval for its first keepalive in a large mesh. */
    if (large && now < p->witnessed + 2 * interval_of(a, p))
        return false;
    bool hears_nobody = now - p->lead->heard >= silent_at(a, p) - p->heard;
    return hears_nobody || requests_expired(&p->requests, now);
}

/* A host that answers ARP is lost only if its pings, keepalives and gossip have all stopped. */
static bool host_is_lost(const struct far_host *h, const struct cluster_member *m)
{
    bool is_dead = m && m->state == MEMBER_DEAD;
    if (h->answers)
        return false;
    if (h->hop == HOP_TARGET)
        return h->ever_answered && is_dead;
    return h->ever_answered || is_dead || (m && h->hop == HOP_SILENT);
}

/* For a path whose keepalives have stopped, and whose host has been pinged since. */
static enum end_class class_of_silent(struct agent *a, struct tunnel_path *p, time_ms now)
{
    const struct cluster_member *m = member_of(a, p);
    bool is_present = p->host->answers || p->host->hop == HOP_TARGET;
    if (path_is_misrouted(p))
        return END_UNCARRIED;
    if (host_is_lost(p->host, m)) {
        p->witnessed = 0;
        p->host_down_at = now;
        return END_SILENT;
    }
    /* The silence proves nothing while this node loses keepalives itself. */
    if (overload_since(a, now - (silent_at(a, p) - p->heard)))
        return p->class == END_SILENT && is_present ? END_WELL : p->class;
    if (!is_blocked(a, p, now))
        return END_WELL; /* a host may drop pings */
    return is_present ? END_UNCARRIED : END_SILENT;
}

/* The failure detector shares the probing of hosts among all nodes, so in a large cluster it finds
 * a dead host before its keepalives are overdue. */
static bool has_died(const struct agent *a, struct tunnel_path *p)
{
    const struct cluster_member *m = p->reached ? NULL : member_of(a, p);
    if (!m || m->state != MEMBER_DEAD || m->moved_at <= p->heard || !p->host->ever_answered)
        return false;
    far_host_ping(p->host);
    return p->host->told >= m->moved_at && !p->host->answers;
}

static enum end_class class_of_heard(struct agent *a, struct tunnel_path *p, time_ms now)
{
    time_ms deaf_ms = mesh_is_large(p->lead) ? 2 * longer(interval_of(a, p), a->tunnels->interval)
                                             : DEAF_MS;
    if (now - p->heard >= HELLO_SILENT_MS && has_died(a, p))
        return END_SILENT;
    if (p->host->ping_at == 0)
        far_host_ping(p->host); /* once, to learn whether it answers pings at all */
    if (p->host->mute_at && p->heard > p->host->mute_at)
        p->host->ever_answered = false; /* its firewall has begun to drop pings */
    far_host_measure(p->host, now);
    if (!p->deaf_since || p->heard - p->deaf_since < deaf_ms)
        return END_WELL;
    if (p->class != END_DEAF)
        far_host_route(p->host);
    return END_DEAF;
}

static bool classify(struct agent *a, struct tunnel_path *p, time_ms now)
{
    enum end_class was = p->class;
    time_ms due = due_at(a, p), interval = interval_of(a, p);
    bool was_reached = p->reached;
    path_read_member(a, p);
    if (overload_since(a, now - interval))
        p->requests = was == END_WELL ? (struct requests){0} : p->requests;
    else if (p->is_member && now >= due + interval / 5)
        request(a, p);
    if (!path_is_silent(a, p, now)) {
        p->class = class_of_heard(a, p, now);
        return p->class != was || (was != END_WELL && p->reached != was_reached);
    }
    far_host_ping(p->host);
    /* The first report would name another cause, unless NAT is configured. */
    bool awaits_cause = path_look_for_nat(a, p, now) && was == END_WELL && !p->crosses_nat;
    if (p->host->told >= due - interval / 2 && !awaits_cause)
        p->class = class_of_silent(a, p, now);
    bool is_certain = p->class == END_SILENT || p->class == END_UNCARRIED;
    p->unheard = p->is_member &&
                 (is_certain || (!mesh_is_large(p->lead) &&
                                    !overload_since(a, now - (silent_at(a, p) - p->heard))));
    return p->class != was || (was != END_WELL && p->reached != was_reached);
}

bool path_look(struct agent *a, struct tunnel_path *p, time_ms now)
{
    bool changed = classify(a, p, now);
    if (changed)
        components_notify(a, (struct delta){INPUT_TUNNEL_PATH});
    return changed;
}

bool tunnel_is_lost(const struct agent *a, const object_id *overlay, const node_id *node)
{
    const struct tunnel *t = map_get(&a->tunnels->by_overlay, overlay->b, ID_BYTES);
    const struct tunnel_end *e = t && t->mesh ? mesh_end(t->mesh, node) : NULL;
    return e && e->path->class == END_SILENT;
}
