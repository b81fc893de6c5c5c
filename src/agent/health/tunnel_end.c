/* tunnel_end.c: follows a remote endpoint's rotation through the overlays of a mesh, and measures
 * its MTU, packet loss and path MTU. An overlay that deviates gets an exception. */
#include "agent/health/tunnel_inner.h"

enum {
    MTU_SETTLES_MS = 5000,  /* one endpoint may apply a change this long before the other */
    STEP_MAX_MS = 86400000, /* bounds what a keepalive announces */
};

/* --- the rotation ----------------------------------------------------------------------------- */

/* An overlay that stays broken counts as one lost keepalive. */
static void note_miss(struct agent *a, struct tunnel_end *e, struct tunnel *t, time_ms due)
{
    struct exception *x = exception_of(a, t, e->path);
    t->missed++;
    if (!x || x->misses++ > 0)
        return;
    x->missed = due;
    if (e->lost < LOSS_WINDOW)
        e->lost++;
}

static time_ms grace_of(const struct tunnel_end *e)
{
    return longer(e->step_ms, HELLO_EACH_MS) / 5;
}

static void expect_next(struct tunnel_end *e, time_ms from)
{
    e->due = from + longer(e->step_ms, HELLO_EACH_MS);
}

/* Whether the rotation's last keepalive predates an outage of the path or of this node. */
static bool was_interrupted(const struct agent *a, const struct tunnel_end *e)
{
    return e->turned < e->path->resumed || overload_since(a, e->turned);
}

/* The next overlay of the rotation that the remote node has; NULL: it has none. */
static struct tunnel *next_expected(
    const struct agent *a, const struct mesh *m, const struct tunnel_end *e)
{
    const object_id *position = &e->position;
    for (size_t i = 0; i < m->tunnels.n; i++) {
        struct tunnel *t = mesh_after(m, position);
        if (path_expects(a, e->path, t))
            return t;
        position = &t->overlay;
    }
    return NULL;
}

/* Finds the keepalives that are overdue although the path has worked since they were due. */
static void rotation_look(struct agent *a, struct mesh *m, struct tunnel_end *e, time_ms now)
{
    if (e->due == 0) {
        e->step_ms = (uint32_t)(m->step_us / 1000 + 1);
        expect_next(e, now);
    }
    time_ms outage = longer(e->path->resumed, a->tunnels->overload.keepalives_at);
    if (e->due < outage + e->step_ms)
        expect_next(e, outage);
    for (size_t i = 0; i < m->tunnels.n && e->due + grace_of(e) <= now && e->path->heard >= e->due;
         i++) {
        struct tunnel *t = next_expected(a, m, e);
        if (!t) {
            expect_next(e, now);
            return;
        }
        note_miss(a, e, t, e->due);
        e->position = t->overlay;
        e->turn++;
        e->due += e->step_ms;
    }
}

/* Notes the overlays between the rotation's position and `t`. */
static void note_gap(struct agent *a, struct tunnel_end *e, struct tunnel *t, uint32_t gap)
{
    const struct mesh *m = t->mesh;
    const object_id *position = gap >= e->overlays ? &t->overlay : &e->position;
    for (size_t i = 0; i < m->tunnels.n; i++) {
        struct tunnel *missed = mesh_after(m, position);
        if ((missed != t || gap >= e->overlays) && path_expects(a, e->path, missed))
            note_miss(a, e, missed, agent_now(a));
        if (missed == t)
            return;
        position = &missed->overlay;
    }
}

/* Takes a sample of the loss about every HELLO_EACH_MS. Where every tunnel has keepalives that
 * often, its exception measures the loss instead. */
static void sample_loss(struct tunnel_end *e, bool counts, time_ms now)
{
    struct loss *l = &e->measures.loss;
    if (l->n == 0 || now - e->sampled >= HELLO_EACH_MS - HELLO_LOOK_MS) {
        loss_note(l, (uint16_t)(l->last + 1 + (counts ? e->lost : 0)));
        e->sampled = now;
    }
    e->lost = 0;
}

/* false: the keepalive had been given up as overdue. */
static bool rotation_hears(
    struct agent *a, struct tunnel_end *e, struct tunnel *t, const struct hello *h, time_ms now)
{
    int32_t gap = (int32_t)(h->turn - e->turn - 1);
    bool continues = e->overlays != 0 && e->overlays == h->overlays && !was_interrupted(a, e);
    if (continues && gap > 0)
        note_gap(a, e, t, (uint32_t)gap);
    e->position = t->overlay;
    e->turn = h->turn;
    e->overlays = h->overlays;
    e->step_ms = (uint32_t)longer(1, h->step_ms < STEP_MAX_MS ? h->step_ms : STEP_MAX_MS);
    e->turned = now;
    expect_next(e, now);
    bool is_slow = (time_ms)(e->step_ms - 1) * e->overlays > HELLO_EACH_MS;
    sample_loss(e, continues && gap >= 0 && is_slow && e->overlays == t->mesh->tunnels.n, now);
    return gap >= 0 || gap < -(int32_t)t->mesh->tunnels.n;
}

/* Versions before 0.4 have no rotation, so each of their tunnels needs a timer. */
static void watch_each_tunnel(struct agent *a, struct mesh *m, struct tunnel_end *e, time_ms now)
{
    if (e->due > now)
        return;
    e->due = now + HELLO_EACH_MS;
    e->overlays = 0;
    for (size_t i = 0; i < m->tunnels.n && exceptions_have_room(a); i++)
        (void)exception_of(a, m->tunnels.v[i], e->path);
}

/* --- keepalives ------------------------------------------------------------------------------- */

/* The index of this node in the list; n: it is not there. */
static size_t own_place(const struct agent *a, const node_id *v, size_t n)
{
    size_t i = 0;
    while (i < n && !ID_EQ(&v[i], &a->identity.self))
        i++;
    return i;
}

/* The MTU of a mesh changes with the second keepalive in a row that has the new one.
 * false: for now only this overlay has it. */
static bool mtu_hears(struct tunnel_end *e, const struct mesh *m, uint32_t mtu)
{
    if (e->measures.mtu == 0 || m->tunnels.n == 1 || mtu == e->other_mtu)
        e->measures.mtu = mtu;
    e->other_mtu = mtu == e->measures.mtu ? 0 : mtu;
    return mtu == e->measures.mtu;
}

static void exception_counts(const struct agent *a, struct exception *x, const struct tunnel_end *e,
    uint16_t sequence, bool was_lost)
{
    struct loss *l = &x->measures.loss;
    if (l->n == 0 && was_lost) /* no keepalive before this one was lost, or it would be known */
        *l = (struct loss){.last = (uint16_t)(sequence - 2), .n = e->measures.loss.n};
    else if (overload_since(a, x->heard))
        l->last = (uint16_t)(sequence - 1);
    loss_note(l, sequence);
}

static void exception_hears(struct agent *a, struct exception *x, const struct hello *h, bool named)
{
    time_ms now = agent_now(a);
    if (x->uncarried && !mesh_is_large(x->tunnel->mesh))
        tunnel_queue(a, x->tunnel, EXTRA_ANSWER); /* reports the recovery at once */
    if (x->misses > 0 && !x->uncarried)
        path_note_recovery(a, x->path);
    x->misses = 0;
    x->heard = now;
    x->requests = (struct requests){0};
    /* Only versions before 0.4 name a node before they have asked it. */
    x->deaf_since = !named ? 0 : x->deaf_since ? x->deaf_since : h->rotates ? now - DEAF_MS : now;
}

static void request_hears(struct agent *a, struct tunnel *t, const struct hello *h)
{
    if (h->asked_n == 0 || own_place(a, h->asked, h->asked_n) < h->asked_n)
        tunnel_queue(a, t, EXTRA_ANSWER);
    for (size_t i = 0; mesh_is_large(t->mesh) && i < h->asked_n; i++) {
        struct tunnel_end *e = mesh_end(t->mesh, &h->asked[i]);
        struct exception *x = e ? exception_find(t, e->path) : NULL;
        if (e)
            requests_overheard(a, &e->path->requests, t->mesh);
        if (x)
            requests_overheard(a, &x->requests, t->mesh);
    }
}

void tunnel_hears(struct agent *a, struct tunnel *t, const struct hello *h)
{
    struct mesh *m = t->mesh;
    struct tunnel_end *e = mesh_end(m, &h->from);
    time_ms now = agent_now(a);
    if (h->rotates && h->overlay != overlay_tag(&t->overlay))
        return; /* the sender has this VNI for another overlay */
    if (h->asks)
        request_hears(a, t, h);
    if (!e)
        return;
    size_t place = own_place(a, h->unheard, h->unheard_n);
    bool named = place < h->unheard_n,
         named_here = named && (!h->rotates || place < h->unheard_here);
    bool on_time = true;
    path_hears(a, e->path, t, h, named && !named_here);
    if (h->in_turn)
        on_time = rotation_hears(a, e, t, h, now);
    else if (h->rotates)
        rotation_look(a, m, e, now); /* this may be the answer for an overdue keepalive */
    else if (h->has_sequence)
        sample_loss(e, false, now);
    e->heard = m->heard = t->heard = now;
    t->missed = 0;

    bool usual_mtu = mtu_hears(e, m, h->mtu);
    struct exception *x = named_here || !usual_mtu ? exception_of(a, t, e->path)
                                                   : exception_find(t, e->path);
    if (!x)
        return;
    if (h->has_sequence)
        exception_counts(a, x, e, h->sequence, x->misses > 0 && on_time);
    x->measures.mtu = usual_mtu ? 0 : h->mtu;
    exception_hears(a, x, h, named_here);
}

/* --- measurements ----------------------------------------------------------------------------- */

/* The endpoints differ briefly while an MTU change propagates. */
static bool mtu_look(struct measures *x, uint32_t own, time_ms now)
{
    bool differs = x->mtu && x->mtu != own, was = x->unlike;
    if (!differs)
        x->unlike_since = 0;
    else if (x->unlike_since == 0)
        x->unlike_since = now;
    x->unlike = differs && now - x->unlike_since >= MTU_SETTLES_MS;
    return x->unlike != was;
}

/* The figure in the state follows only large changes: each is sent to all nodes. */
static bool loss_look(struct measures *x)
{
    enum { STEP_PERCENT = 20 };
    unsigned after = x->loss.lossy ? loss_percent(&x->loss) : 0, before = x->reported_loss;
    if ((after == 0) != (before == 0) || after >= before + STEP_PERCENT ||
        before >= after + STEP_PERCENT)
        x->reported_loss = after;
    return x->reported_loss != before;
}

bool measures_look(struct measures *x, uint32_t own_mtu, time_ms now)
{
    bool changed = mtu_look(x, own_mtu, now);
    return loss_look(x) || changed;
}

/* Where the MTUs of the endpoints differ, that is the fault to report. */
static bool path_mtu_look(const struct mesh *m, struct tunnel_end *e, time_ms now)
{
    uint32_t own = m->transport.mtu, other = e->measures.mtu;
    uint32_t size = (other && other < own ? other : own) + m->overhead;
    uint16_t was = e->path_limit;
    struct far_host *h = e->path->host;
    /* An MTU is raised, or a tunnel added, after the path was widened: an earlier result is out of
     * date, and so is that of a search which has begun already. */
    if (size > e->path_size && !e->path_limit && (h->path.result || h->path.probe))
        e->path_search = h->searches + 1;
    if (h->searches < e->path_search)
        h->search_at = now;
    e->path_size = size;
    far_host_check_path(h, (uint16_t)(size < UINT16_MAX ? size : UINT16_MAX), now);
    bool current = h->searches - (h->path.probe != 0) >= e->path_search;
    e->path_limit = current && h->path.result < size ? h->path.result : 0;
    return e->path_limit != was;
}

void end_reconfigured(const struct mesh *m, struct tunnel_end *e)
{
    e->measures.mtu = e->other_mtu = 0;
    e->measures.unlike = false;
    e->measures.unlike_since = 0;
    if (e->path_limit >= m->transport.mtu + m->overhead)
        e->path_limit = 0;
}

bool end_look(struct agent *a, struct mesh *m, struct tunnel_end *e, time_ms now)
{
    if (e->path->ever_heard && e->path->rotates)
        rotation_look(a, m, e, now);
    else if (e->path->ever_heard)
        watch_each_tunnel(a, m, e, now);
    bool changed = measures_look(&e->measures, m->transport.mtu, now);
    return path_mtu_look(m, e, now) || changed;
}
