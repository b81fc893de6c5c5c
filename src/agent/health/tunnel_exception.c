/* tunnel_exception.c: tracks one tunnel on one path while it differs from the rest of its mesh.
 *
 *   no exception ── a keepalive is missed ──► in doubt ── requests go unanswered ──► uncarried
 *         ▲                                      │                                      │
 *         └── once its loss has aged out ◄───────┴──────── a keepalive arrives ◄────────┘
 *
 * An exception also records a one-way fault, and an MTU of its own. */
#include <stdlib.h>

#include "agent/health/tunnel_inner.h"
#include "base/mem.h"

enum {
    EXCEPTIONS_SPARE = 4096,   /* up to this many are kept although they are no faults */
    EXCEPTIONS_PER_PATH = 4,   /* further ones, for overlays that fail towards all nodes */
    EXCEPTIONS_PER_TUNNEL = 8, /* are always allowed, so every faulty overlay is reported */
    DOUBT_MS = 1400,           /* at least, from the missed keepalive to the verdict */
    LOSSY_REQUESTS = 20, /* on a path that loses packets; at 50 %, one in a million is wrong */
    BUSY_MISSES_MAX =
        4, /* from then on, delayed answers are no excuse: our requests may delay them */
    TUNNEL_MISSES = 16,         /* in a row, of all ends: the fault is on this node */
    TUNNEL_SILENT_INTERVALS = 4 /* the same; longer than an outage that leaves the paths up */
};

struct exception *exception_find(const struct tunnel *t, const struct tunnel_path *p)
{
    return t->exceptions.n ? map_get(&t->exceptions, &p, sizeof(struct tunnel_path *)) : NULL;
}

bool exceptions_have_room(const struct agent *a)
{
    return a->tunnels->exceptions.n < EXCEPTIONS_SPARE;
}

struct exception *exception_of(struct agent *a, struct tunnel *t, struct tunnel_path *p)
{
    struct tunnels *l = a->tunnels;
    struct exception *x = exception_find(t, p);
    if (x)
        return x;
    if (l->exceptions.n >= EXCEPTIONS_SPARE + EXCEPTIONS_PER_PATH * l->paths.n &&
        t->exceptions.n >= EXCEPTIONS_PER_TUNNEL) {
        l->exceptions.refused++;
        return NULL;
    }
    x = MEM_NEW(struct exception);
    *x = (struct exception){
        .tunnel = t, .path = p, .place = l->exceptions.n, .heard = agent_now(a)};
    VEC_PUSH(&l->exceptions, x);
    map_set(&t->exceptions, &p, sizeof(struct tunnel_path *), x);
    return x;
}

static void exception_free(struct tunnels *l, struct exception *x)
{
    l->exceptions.v[x->place] = l->exceptions.v[--l->exceptions.n];
    l->exceptions.v[x->place]->place = x->place;
    map_remove(&x->tunnel->exceptions, &x->path, sizeof(struct tunnel_path *));
    if (x->tunnel->exceptions.n == 0)
        map_done(&x->tunnel->exceptions);
    free(x);
}

void exceptions_prune(struct agent *a, struct tunnel *t)
{
    void *p;
    for (size_t i = 0; t->exceptions.n && map_each(&t->exceptions, &i, NULL, NULL, &p);) {
        struct exception *x = p;
        const struct tunnel_end *e = t->mesh ? mesh_end(t->mesh, &x->path->key.node) : NULL;
        if (!e || e->path != x->path)
            exception_free(a->tunnels, x);
    }
}

static bool tunnel_hears_nobody(const struct agent *a, const struct tunnel *t, time_ms now)
{
    return t->missed >= TUNNEL_MISSES &&
           now - longer(t->heard, t->added) >= TUNNEL_SILENT_INTERVALS * a->tunnels->interval;
}

/* Asks for the missed keepalive. true: it is certain that none arrives. */
static bool doubt_look(struct agent *a, struct exception *x, time_ms now)
{
    struct tunnel *t = x->tunnel;
    if (tunnel_hears_nobody(a, t, now))
        return true;
    if (mesh_is_large(t->mesh) && x->misses < 2)
        return false;
    if (x->requests.n > 0 && x->path->busy_at >= x->requests.first && x->misses < BUSY_MISSES_MAX)
        x->requests = (struct requests){0};
    if (requests_expired(&x->requests, now) && x->path->heard >= x->requests.first &&
        now - x->missed >= DOUBT_MS &&
        (x->requests.n > LOSSY_REQUESTS || !path_loses_packets(a, x->path)))
        return true;
    if (requests_are_due(a, &x->requests, t->mesh))
        tunnel_queue(a, t, EXTRA_REQUEST);
    return false;
}

static bool is_uncarried(struct agent *a, struct exception *x, time_ms now)
{
    const struct tunnel_path *p = x->path;
    if (!p->rotates && x->misses == 0 && p->heard >= x->heard + HELLO_EACH_MS &&
        now - x->heard >= HELLO_EACH_MS + HELLO_EACH_MS / 5) {
        x->misses = 2; /* its node has no rotation, so no second round is awaited */
        x->missed = x->heard + HELLO_EACH_MS;
    }
    if (x->misses == 0)
        return false;
    bool excused = p->unheard || path_is_starting(a, p, now) ||
                   overload_since(a, x->missed - HELLO_EACH_MS);
    if (path_expects(a, p, x->tunnel) && (x->uncarried || !excused))
        return x->uncarried || (!path_is_silent(a, p, now) && doubt_look(a, x, now));
    x->misses = 0;
    x->heard = now;
    x->requests = (struct requests){0};
    return false;
}

static bool is_needed(const struct agent *a, const struct exception *x, const struct tunnel_end *e)
{
    const struct loss *loss = &x->measures.loss;
    if (x->misses > 0 || x->deaf_since || x->measures.mtu)
        return true;
    if (e->measures.loss.lossy)
        return false; /* the whole mesh has the loss, and shows its end sooner */
    bool may_matter = loss->missed != 0 || !x->path->rotates;
    return loss->lossy || (may_matter && a->tunnels->exceptions.n <= EXCEPTIONS_SPARE);
}

bool exception_look(struct agent *a, struct exception *x, time_ms now)
{
    const struct mesh *m = x->tunnel->mesh;
    const struct tunnel_end *e = mesh_end(m, &x->path->key.node);
    bool uncarried = is_uncarried(a, x, now);
    if (x->deaf_since && (path_is_silent(a, x->path, now) || !path_expects(a, x->path, x->tunnel)))
        x->deaf_since = 0;
    bool deaf = x->deaf_since && x->heard - x->deaf_since >= DEAF_MS;
    bool changed = uncarried != x->uncarried || deaf != x->deaf;
    if (changed && (uncarried || deaf))
        far_host_route(x->path->host);
    x->uncarried = uncarried;
    x->deaf = deaf;
    if (x->measures.mtu == e->measures.mtu && x->measures.unlike == e->measures.unlike)
        x->measures.mtu = 0;
    changed |= measures_look(&x->measures, m->transport.mtu, now);
    if (is_needed(a, x, e))
        return changed;
    changed |= x->measures.reported_loss != 0;
    exception_free(a->tunnels, x);
    return changed;
}
