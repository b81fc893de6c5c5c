/* tunnel_send.c: schedules and sends keepalives.
 *
 * The rotations of all meshes together use HELLO_RATE. Keepalives that paths need beyond that
 * have the same budget again, and so do requests. Answers have twice as much, so that one node's
 * requests never wait for them. Without faults, these budgets are hardly used. */
#include <string.h>

#include "agent/health/tunnel_inner.h"
#include "base/mem.h"

enum {
    REQUESTS_SMALL = 2, /* unanswered ones that prove a fault */
    REQUESTS_LARGE = 3,
    UNHEARD_HERE_MAX = HELLO_UNHEARD_MAX - 4, /* leaves room for paths */
};

/* --- the schedule ----------------------------------------------------------------------------- */

static time_ms time_for(uint64_t packets)
{
    return longer(HELLO_EACH_MS, (time_ms)(packets * 1000 / HELLO_RATE));
}

/* Below `limit`, and different on each node. */
static time_ms jitter(const struct agent *a, time_ms limit)
{
    return (
        time_ms)(map_hash((uint64_t)agent_now(a), &a->identity.self, ID_BYTES) % (uint64_t)limit);
}

static void mesh_schedule(const struct agent *a, struct mesh *m)
{
    const struct tunnels *l = a->tunnels;
    int64_t now_us = agent_now(a) * 1000;
    bool is_new = m->step_us == 0;
    m->step_us = longer(
        1, (m->legacy_paths ? HELLO_EACH_MS : l->round) * 1000 / (int64_t)m->tunnels.n);
    if (m->leads && m->step_us > l->interval * 1000)
        m->step_us = l->interval * 1000;
    if (is_new) /* all nodes create a mesh at the same time */
        m->next_us = now_us + (mesh_is_large(m) ? jitter(a, m->step_us) : 0);
    else if (m->next_us > now_us + m->step_us)
        m->next_us = now_us + jitter(a, m->step_us);
}

void schedule_update(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    uint64_t ends = 0, paths = 0;
    if (!l->schedule_stale)
        return;
    l->schedule_stale = false;
    l->largest = 0;
    for (size_t i = 0; i < l->meshes.n; i++) {
        const struct mesh *m = l->meshes.v[i];
        ends += m->members * m->tunnels.n;
        paths += m->leads ? m->members : 0;
        l->largest = m->members > l->largest ? m->members : l->largest;
    }
    l->round = time_for(ends);
    l->interval = time_for(paths);
    for (size_t i = 0; i < l->meshes.n; i++)
        mesh_schedule(a, l->meshes.v[i]);
}

/* --- requests --------------------------------------------------------------------------------- */

static time_ms request_gap(const struct agent *a, const struct mesh *m)
{
    return mesh_is_large(m) ? a->tunnels->interval / 2 : HELLO_ASKS_MS;
}

bool requests_are_due(const struct agent *a, struct requests *r, const struct mesh *m)
{
    time_ms now = agent_now(a);
    if (r->due == 0) /* all ends of a mesh miss the same keepalive, and one request serves all */
        r->due = now + (mesh_is_large(m) ? jitter(a, request_gap(a, m)) : 0);
    r->pending = r->due <= now;
    return r->pending;
}

bool requests_expired(const struct requests *r, time_ms now)
{
    return r->expired && r->expired <= now;
}

static void requests_count(const struct agent *a, struct requests *r, const struct mesh *m)
{
    time_ms now = agent_now(a);
    r->first = r->n == 0 ? now : r->first;
    r->last = now;
    r->due = now + request_gap(a, m);
    r->pending = false;
    r->n++;
    if (!r->expired && r->n >= (mesh_is_large(m) ? REQUESTS_LARGE : REQUESTS_SMALL))
        r->expired = r->due;
}

void requests_overheard(const struct agent *a, struct requests *r, const struct mesh *m)
{
    time_ms gap = request_gap(a, m);
    if (r->due == 0 || (r->n > 0 && agent_now(a) - r->last < gap / 2))
        return;
    requests_count(a, r, m);
    r->due += jitter(a, gap);
}

/* A small mesh asks all ends if the list is full. Returns the number of requests so far. */
static size_t request_add(const struct agent *a, const struct mesh *m, struct requests *r,
    const node_id *node, struct hello *h)
{
    if (!r->pending || (h->asked_n == HELLO_ASKED_MAX && mesh_is_large(m)))
        return 0;
    requests_count(a, r, m);
    if (h->asked_n < HELLO_ASKED_MAX)
        h->asked[h->asked_n++] = *node;
    return 1;
}

/* A request for a path may join others, but not on a tunnel that is in doubt itself. */
static bool may_request_on(
    const struct agent *a, const struct tunnel_path *p, const struct tunnel *t)
{
    const struct exception *x = exception_find(t, p);
    return t == p->request_tunnel || (!(x && x->misses > 0) && path_expects(a, p, t));
}

static void fill_requests(const struct agent *a, const struct tunnel *t, struct hello *h)
{
    const struct mesh *m = t->mesh;
    size_t n = 0;
    void *p;
    for (size_t i = 0; map_each(&t->exceptions, &i, NULL, NULL, &p);) {
        struct exception *x = p;
        n += request_add(a, m, &x->requests, &x->path->key.node, h);
    }
    for (size_t i = 0; i < m->members; i++) {
        struct tunnel_path *path = m->by_node[i]->path;
        if (path->requests.pending && may_request_on(a, path, t))
            n += request_add(a, m, &path->requests, &path->key.node, h);
    }
    h->asks = n > 0;
    h->asked_n = n > HELLO_ASKED_MAX ? 0 : h->asked_n;
}

/* --- frames ----------------------------------------------------------------------------------- */

struct post { /* a batch of outgoing frames */
    struct agent *agent;
    size_t n;
    struct hello_frame v[HELLO_BATCH];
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

uint32_t overlay_tag(const object_id *overlay)
{
    const uint8_t *b = overlay->b;
    return (uint32_t)b[0] << 24 | (uint32_t)b[1] << 16 | (uint32_t)b[2] << 8 | b[3];
}

/* Nodes that gossip reaches come first: a dead host cannot read the list. */
static void fill_unheard(const struct tunnel *t, struct hello *h)
{
    const struct mesh *m = t->mesh;
    void *p;
    for (size_t i = 0;
         h->unheard_n < UNHEARD_HERE_MAX && map_each(&t->exceptions, &i, NULL, NULL, &p);) {
        const struct exception *x = p;
        if (x->uncarried && !x->path->unheard)
            h->unheard[h->unheard_n++] = x->path->key.node;
    }
    h->unheard_here = h->unheard_n;
    for (int reached = 1; reached >= 0; reached--) {
        for (size_t i = 0; i < m->members && h->unheard_n < HELLO_UNHEARD_MAX; i++) {
            const struct tunnel_path *path = m->by_node[i]->path;
            if (path->unheard && path->reached == reached)
                h->unheard[h->unheard_n++] = path->key.node;
        }
    }
}

static void say_hello(struct post *p, struct tunnel *t, struct hello *h)
{
    struct tunnels *l = p->agent->tunnels;
    const struct mesh *m = t->mesh;
    t->said = agent_now(p->agent);
    t->owes_answer = false;
    h->mac = t->mac;
    h->from = p->agent->identity.self;
    h->mtu = m->transport.mtu;
    h->has_sequence = h->rotates = true;
    h->sequence = t->sequence++;
    h->busy = l->busy_until > t->said;
    h->overlay = overlay_tag(&t->overlay);
    h->turn = m->turn;
    h->overlays = (uint16_t)m->tunnels.n;
    h->step_ms = (uint32_t)((m->step_us + 999) / 1000);
    h->path_ms = (uint32_t)l->interval;
    fill_unheard(t, h);
    for (size_t i = 0; i < t->links.n; i++)
        post_add(p, h, t->links.v[i]);
    if (t->shared)
        post_add(p, h, t->link);
    l->sent += m->transport.group.family ? 1 : m->members;
}

/* After a stall, a rotation catches up by no more than HELLO_EACH_MS. */
static void mesh_rotate(struct post *p, struct mesh *m, time_ms now)
{
    m->next_us = longer(m->next_us, (now - HELLO_EACH_MS) * 1000);
    for (size_t i = 0; i < m->tunnels.n && m->next_us <= now * 1000; i++) {
        struct tunnel *t = mesh_after(m, &m->position);
        m->position = t->overlay;
        m->turn++;
        m->next_us += m->step_us;
        say_hello(p, t, &(struct hello){.in_turn = true});
    }
}

/* --- requests and answers --------------------------------------------------------------------- */

void tunnel_queue(struct agent *a, struct tunnel *t, enum extra kind)
{
    t->owes_answer |= kind == EXTRA_ANSWER;
    if (!t->queued[kind])
        VEC_PUSH(&a->tunnels->extras[kind], t);
    t->queued[kind] = true;
}

void tunnel_unqueue(struct agent *a, struct tunnel *t)
{
    for (enum extra kind = 0; kind < EXTRAS; kind++) {
        struct extra_queue *q = &a->tunnels->extras[kind];
        for (size_t i = 0; t->queued[kind] && i < q->n; i++) {
            if (q->v[i] != t)
                continue;
            memmove(q->v + i, q->v + i + 1, (--q->n - i) * sizeof(struct tunnel *));
            t->queued[kind] = false;
        }
    }
}

/* false: it has to wait. Versions before 0.4 do not wait for an answer, so theirs cost no credit.
 */
static bool extra_send(struct post *p, struct tunnel *t, enum extra kind, time_ms now)
{
    struct tunnels *l = p->agent->tunnels;
    const struct mesh *m = t->mesh;
    bool answers = kind == EXTRA_ANSWER, is_free = answers && m->legacy_paths;
    if (m->members == 0 || (answers && !t->owes_answer))
        return true;
    if (now - (answers ? t->said : t->asked) < (is_free ? HELLO_ASKS_MS : request_gap(p->agent, m)))
        return false;
    if (!is_free && l->extras[kind].credit <= 0) {
        l->busy_until = answers ? now + l->interval : l->busy_until;
        return false;
    }
    struct hello h = {0};
    if (!answers)
        fill_requests(p->agent, t, &h);
    if (!answers && !h.asks)
        return true;
    t->asked = answers ? t->asked : now;
    l->extras[kind].credit -= is_free ? 0 : (int64_t)m->members * 1000;
    say_hello(p, t, &h);
    return true;
}

static void extras_send(struct post *p, enum extra kind, time_ms now)
{
    struct tunnels *l = p->agent->tunnels;
    struct extra_queue *q = &l->extras[kind];
    int64_t rate = kind == EXTRA_ANSWER ? 2 * HELLO_RATE : HELLO_RATE;
    int64_t burst = longer(HELLO_RATE, (int64_t)l->largest) * REQUESTS_LARGE * 1000;
    size_t kept = 0;
    q->credit = l->credited ? q->credit + (now - l->credited) * rate : burst;
    q->credit = q->credit < burst ? q->credit : burst;
    for (size_t i = 0; i < q->n; i++) {
        struct tunnel *t = q->v[i];
        t->queued[kind] = !extra_send(p, t, kind, now);
        if (t->queued[kind])
            q->v[kept++] = t;
    }
    q->n = kept;
}

void hellos_send(struct agent *a, time_ms now)
{
    struct tunnels *l = a->tunnels;
    struct post post;
    post.agent = a;
    post.n = 0;
    for (size_t i = 0; i < l->meshes.n; i++)
        if (l->meshes.v[i]->members > 0) /* endpoints outside the cluster ignore keepalives */
            mesh_rotate(&post, l->meshes.v[i], now);
    extras_send(&post, EXTRA_REQUEST, now);
    extras_send(&post, EXTRA_ANSWER, now);
    l->credited = now;
    post_send(&post);
}
