/* tunnel_mesh.c: groups tunnels into meshes, and owns their ends and paths.
 *
 * A mesh is identified by the fields that determine an overlay's endpoints and packets, so all
 * nodes form the same meshes, and the endpoints are resolved once for all of its overlays. */
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/maintenance.h"
#include "agent/cluster/members.h"
#include "agent/health/tunnel_inner.h"
#include "agent/status/health.h"
#include "base/mem.h"
#include "intent/kinds/public_address.h"
#include "intent/kinds/static_entries.h"

/* --- paths ------------------------------------------------------------------------------------ */

static struct tunnel_path *path_of(
    struct agent *a, const struct transport *t, const struct end *e, const struct cluster_member *m)
{
    struct tunnels *l = a->tunnels;
    const struct intent *in = intent_in_effect(a);
    const struct object *node = t->encrypted && m ? intent_node(in, e->node) : NULL;
    bool crosses_nat = node && nodes_cross_nat(intent_node(in, a->node), node, t->local.family);
    struct ip public = node_public_address(crosses_nat ? node : NULL, t->local.family);
    struct path_key key;
    memset(&key, 0, sizeof(key)); /* padding too: it is a map key */
    key.host = crosses_nat ? far_host_across_nat(a, t, e->node) : far_host_of(a, t, &e->address);
    if (m)
        key.node = m->is.id;
    key.group = t->group;
    key.kind = t->kind;
    key.port = t->port;
    key.encrypted = t->encrypted;
    key.filtered = t->filtered;
    struct tunnel_path *p = map_get(&l->paths.by_key, &key, sizeof(key));
    if (p) {
        far_host_release(key.host);
    } else {
        p = MEM_NEW(struct tunnel_path);
        *p = (struct tunnel_path){
            .host = key.host, .place = l->paths.n, .is_member = m != NULL, .heard = agent_now(a)};
        memcpy(&p->key, &key, sizeof(key));
        VEC_PUSH(&l->paths, p);
        map_set(&l->paths.by_key, &key, sizeof(key), p);
    }
    p->address = public.family ? public : e->address;
    p->crosses_nat = crosses_nat;
    p->drained = m && member_is_drained(a, &m->is.id);
    path_read_member(a, p);
    return p;
}

static void path_free(struct tunnels *l, struct tunnel_path *p)
{
    l->paths.v[p->place] = l->paths.v[--l->paths.n];
    l->paths.v[p->place]->place = p->place;
    map_remove(&l->paths.by_key, &p->key, sizeof(p->key));
    far_host_release(p->host);
    free(p->meshes.v);
    free(p);
}

/* --- ends ------------------------------------------------------------------------------------- */

static int by_node(const void *x, const void *y)
{
    const struct tunnel_end *const *e = x, *const *f = y;
    return memcmp(&(*e)->path->key.node, &(*f)->path->key.node, ID_BYTES);
}

struct tunnel_end *mesh_end(const struct mesh *m, const node_id *node)
{
    size_t from = 0, to = m->members;
    while (from < to) {
        size_t middle = (from + to) / 2;
        int order = memcmp(node, &m->by_node[middle]->path->key.node, ID_BYTES);
        if (order == 0)
            return m->by_node[middle];
        if (order < 0)
            to = middle;
        else
            from = middle + 1;
    }
    return NULL;
}

/* The state of the path's end in another mesh, or in an earlier version of this one. */
static const struct tunnel_end *end_before(const struct mesh *was, const struct tunnel_path *p)
{
    const struct tunnel_end *e = was && p->is_member ? mesh_end(was, &p->key.node) : NULL;
    for (size_t i = was && !p->is_member ? was->ends.n : 0; i > 0 && !e; i--)
        if (was->ends.v[i - 1].path == p)
            e = &was->ends.v[i - 1];
    return e && e->path == p ? e : NULL;
}

static const struct cluster_member *member_named(
    const struct agent *a, struct map *names, const char *name)
{
    for (size_t i = names->n == 0 ? a->members->n : 0; i > 0; i--)
        if (!a->members->v[i - 1]->is.removed)
            map_set_str(names, a->members->v[i - 1]->name, a->members->v[i - 1]);
    return map_get_str(names, name);
}

/* Resolves the ends. Those that `was` has keep their verdicts. */
static void mesh_resolve(struct agent *a, struct mesh *m, const struct object *overlay,
    const struct mesh *was, struct map *names)
{
    struct ends ends;
    ends_of(intent_in_effect(a), overlay, &ends);
    ends_add_static(overlay, &ends);
    m->ends.v = NULL;
    m->ends.n = m->ends.cap = m->members = 0;
    for (size_t i = 0; i < ends.n; i++) {
        const struct end *e = &ends.v[i];
        if ((e->node && strcmp(e->node, a->node) == 0) ||
            e->address.family != m->transport.local.family)
            continue;
        struct tunnel_path *p = path_of(
            a, &m->transport, e, e->node ? member_named(a, names, e->node) : NULL);
        const struct tunnel_end *before = end_before(was, p);
        struct tunnel_end end = before ? *before : (struct tunnel_end){.path = p};
        if (before && was->transport.mtu != m->transport.mtu)
            end_reconfigured(m, &end);
        VEC_PUSH(&m->ends, end);
    }
    a->tunnels->visits += ends.n;
    ends_done(&ends);
    m->by_node = mem_alloc((m->ends.n + 1) * sizeof(struct tunnel_end *));
    for (size_t i = 0; i < m->ends.n; i++)
        if (m->ends.v[i].path->is_member)
            m->by_node[m->members++] = &m->ends.v[i];
    qsort(m->by_node, m->members, sizeof(struct tunnel_end *), by_node);
    m->config = a->tunnels->config;
    a->tunnels->cover_stale = true;
}

/* --- meshes ----------------------------------------------------------------------------------- */

static void mesh_key(const struct object *overlay, const struct transport *t, struct buf *ret)
{
    static const char *const fields[] = {"endpoints", "vlan", "underlay", "static", "mtu", "filter",
        "port", "group", "encrypt", "encapsulation"};
    struct value *nodes = nodes_to_value(&overlay->nodes);
    buf_add(ret, t, sizeof(*t));
    value_to_msgpack(nodes, ret);
    value_free(nodes);
    for (size_t i = 0; i < ARRAY_LEN(fields); i++) {
        const struct value *v = value_get(overlay->spec, fields[i]);
        buf_add(ret, v ? "+" : "-", 1);
        if (v)
            value_to_msgpack(v, ret);
    }
}

static bool has_transport(const struct mesh *m, const struct transport *t)
{
    return memcmp(m->key.p, (const uint8_t *)t, sizeof(*t)) == 0; /* the key begins with it */
}

static struct mesh *mesh_of(struct agent *a, const struct object *overlay,
    const struct transport *transport, const struct mesh *was, struct map *names)
{
    struct tunnels *l = a->tunnels;
    struct buf key = BUF_INIT;
    mesh_key(overlay, transport, &key);
    struct mesh *m = map_get(&l->meshes.by_key, key.p, key.n);
    if (m) {
        buf_done(&key);
        return m;
    }
    m = MEM_NEW(struct mesh);
    m->key = key;
    memcpy(&m->transport, transport, sizeof(*transport));
    m->overhead = ends_overhead(overlay, transport->local.family);
    m->heard = agent_now(a);
    memcpy(&m->position, &a->identity.self, ID_BYTES); /* each node starts elsewhere */
    VEC_PUSH(&l->meshes, m);
    map_set(&l->meshes.by_key, key.p, key.n, m);
    mesh_resolve(a, m, overlay, was, names);
    for (size_t i = 0; i < m->ends.n; i++) { /* the rotations of `was` do not continue here */
        m->ends.v[i].overlays = 0;
        m->ends.v[i].due = 0;
    }
    return m;
}

/* The number of its tunnels up to and including this overlay's. */
static size_t rank_of(const struct mesh *m, const object_id *overlay)
{
    size_t from = 0, to = m->tunnels.n;
    while (from < to) {
        size_t middle = (from + to) / 2;
        if (memcmp(&m->tunnels.v[middle]->overlay, overlay, ID_BYTES) <= 0)
            from = middle + 1;
        else
            to = middle;
    }
    return from;
}

struct tunnel *mesh_after(const struct mesh *m, const object_id *overlay)
{
    size_t i = rank_of(m, overlay);
    return m->tunnels.v[i < m->tunnels.n ? i : 0];
}

static void mesh_remove(struct agent *a, struct tunnel *t)
{
    struct mesh *m = t->mesh;
    size_t after = rank_of(m, &t->overlay);
    memmove(m->tunnels.v + after - 1, m->tunnels.v + after,
        (m->tunnels.n-- - after) * sizeof(struct tunnel *));
    t->mesh = NULL;
    a->tunnels->schedule_stale = true;
    a->tunnels->cover_stale |= m->tunnels.n == 0;
}

static void mesh_insert(struct agent *a, struct mesh *m, struct tunnel *t)
{
    size_t at = rank_of(m, &t->overlay);
    VEC_PUSH(&m->tunnels, t);
    memmove(m->tunnels.v + at + 1, m->tunnels.v + at,
        (m->tunnels.n - 1 - at) * sizeof(struct tunnel *));
    m->tunnels.v[at] = t;
    t->mesh = m;
    a->tunnels->schedule_stale = true;
}

static void mesh_refresh(
    struct agent *a, struct mesh *m, const struct object *overlay, struct map *names)
{
    struct mesh was = *m;
    mesh_resolve(a, m, overlay, &was, names);
    free(was.ends.v);
    free(was.by_node);
    for (size_t i = 0; i < m->tunnels.n; i++)
        exceptions_prune(a, m->tunnels.v[i]);
}

/* An edit that lowers the overlay's MTU to this node's lowers that of the other ends, too. Their
 * next keepalives show whether it has. */
static void forget_larger_mtus(struct agent *a, struct mesh *m, const struct object *overlay)
{
    const struct value *mtu = value_get(overlay->spec, "mtu");
    if (!value_is(mtu, VALUE_INT) || mtu->i != m->transport.mtu)
        return;
    for (struct tunnel_end *e = m->ends.v; e < VEC_END(&m->ends); e++)
        if (e->measures.unlike && e->measures.mtu > m->transport.mtu) {
            end_reconfigured(m, e);
            a->tunnels->generation++;
            health_changed(a);
        }
}

void mesh_join(struct agent *a, struct tunnel *t, const struct object *overlay,
    const struct transport *transport, struct map *names)
{
    const rev_id *revision = &intent_entry(intent_in_effect(a), &overlay->id)->revs[0]->rev;
    struct mesh *was = t->mesh, *m = was;
    void *x;
    if (!was || !ID_EQ(revision, &t->revision) || t->config != a->tunnels->config ||
        !has_transport(was, transport))
        m = mesh_of(a, overlay, transport, was, names);
    if (was && !ID_EQ(revision, &t->revision))
        forget_larger_mtus(a, m, overlay);
    t->revision = *revision;
    t->config = a->tunnels->config;
    if (m->config != a->tunnels->config)
        mesh_refresh(a, m, overlay, names);
    if (m == was)
        return;
    if (was)
        mesh_remove(a, t);
    mesh_insert(a, m, t);
    exceptions_prune(a, t);
    for (size_t i = 0; map_each(&t->exceptions, &i, NULL, NULL, &x);)
        ((struct exception *)x)->measures.mtu = 0;
}

void mesh_leave(struct agent *a, struct tunnel *t)
{
    mesh_remove(a, t);
    exceptions_prune(a, t);
}

static void mesh_free(struct tunnels *l, struct mesh *m)
{
    map_remove(&l->meshes.by_key, m->key.p, m->key.n);
    buf_done(&m->key);
    free(m->tunnels.v);
    free(m->ends.v);
    free(m->by_node);
    free(m);
}

/* A path's keepalives come from its largest mesh, so that overlapping meshes share them. */
static void mesh_claim_paths(struct mesh *m)
{
    m->leads = false;
    m->legacy_paths = 0;
    for (size_t i = 0; i < m->ends.n; i++) {
        struct tunnel_path *p = m->ends.v[i].path;
        VEC_PUSH(&p->meshes, m);
        m->legacy_paths += p->legacy;
        if (!p->lead || m->members > p->lead->members)
            p->lead = m;
    }
}

void meshes_sweep(struct agent *a)
{
    struct tunnels *l = a->tunnels;
    size_t kept = 0;
    if (!l->cover_stale)
        return;
    for (size_t i = 0; i < l->paths.n; i++) {
        l->paths.v[i]->meshes.n = 0;
        l->paths.v[i]->lead = NULL;
    }
    for (size_t i = 0; i < l->meshes.n; i++) {
        struct mesh *m = l->meshes.v[i];
        if (m->tunnels.n == 0) {
            mesh_free(l, m);
            continue;
        }
        l->meshes.v[kept++] = m;
        l->visits += m->ends.n;
        mesh_claim_paths(m);
    }
    l->meshes.n = kept;
    for (size_t i = l->paths.n; i > 0; i--) {
        struct tunnel_path *p = l->paths.v[i - 1];
        if (!p->lead)
            path_free(l, p);
        else
            p->lead->leads |= p->is_member;
    }
    l->cover_stale = false;
    l->schedule_stale = true;
    l->generation++;
}
