/* cluster_broken.c: ways in which the product could be broken, done around it: functions of it are
 * wrapped by the linker (CMakeLists.txt), the disk is by cluster_node.c. The checks must notice
 * each. Without one of them the wrappers do what they wrap. */
#include "agent/cluster/quorum.h"
#include "agent/status/published_objects.h"
#include "cluster.h"
#include "gossip/session/replay.h"
#include "gossip/session/session.h"
#include "intent/ledger/vni_release.h"

const char *const broken_names[BROKENS] = {"nothing", "refutation", "persist", "order", "promise",
    "replay", "hold", "stream", "copy", "vni", "held"};

static struct cluster *the;

void broken_watch(struct cluster *c)
{
    the = c;
}

static bool is(enum broken b)
{
    return the != NULL && the->broken == b;
}

/* What an acceptor decided does not reach its disk. */
void broken_batch(struct cnode *n, struct store_batch *b)
{
    size_t kept = 0;
    if (n->c->broken != BROKEN_PROMISE || !n->t.agent || !agent_is_acceptor(n->t.agent))
        return;
    for (size_t i = 0; i < b->n; i++) {
        if (b->v[i].table != STORE_SLOTS) {
            b->v[kept++] = b->v[i];
            continue;
        }
        free(b->v[i].key);
        free(b->v[i].value);
    }
    b->n = kept;
}

/* --- wrapped --------------------------------------------------------------- */

struct rumor;
bool __real_member_refute(struct members *m, const struct rumor *r);
bool __wrap_member_refute(struct members *m, const struct rumor *r);
bool __wrap_member_refute(struct members *m, const struct rumor *r)
{
    return !is(BROKEN_REFUTATION) && __real_member_refute(m, r);
}

void __real_intent_apply_as(struct intent *in, const struct change *c, enum change_status standing);
void __wrap_intent_apply_as(struct intent *in, const struct change *c, enum change_status standing);
void __wrap_intent_apply_as(struct intent *in, const struct change *c, enum change_status standing)
{
    struct change late = *c;
    if (is(BROKEN_ORDER))
        late.hlc = ++the->arrivals;
    __real_intent_apply_as(in, &late, standing);
}

bool __real_replay_take(struct replay *r, uint64_t n);
bool __wrap_replay_take(struct replay *r, uint64_t n);
bool __wrap_replay_take(struct replay *r, uint64_t n)
{
    bool newest = __real_replay_take(r, n);
    if (is(BROKEN_REPLAY) && newest) /* the window begins behind it */
        r->words[n / 64 % REPLAY_WORDS] &= ~(UINT64_C(1) << (n % 64));
    return newest;
}

enum render_pair __real_tunnel_pair_of(
    struct agent *a, const struct object *o, const char *node, struct err *ret_reason);
enum render_pair __wrap_tunnel_pair_of(
    struct agent *a, const struct object *o, const char *node, struct err *ret_reason);
enum render_pair __wrap_tunnel_pair_of(
    struct agent *a, const struct object *o, const char *node, struct err *ret_reason)
{
    return is(BROKEN_HOLD) ? PAIR_HELD : __real_tunnel_pair_of(a, o, node, ret_reason);
}

void __real_agent_stream_look(struct agent *a);
void __wrap_agent_stream_look(struct agent *a);
void __wrap_agent_stream_look(struct agent *a)
{
    if (is(BROKEN_STREAM))
        a->stream_is_known = a->ledger_is_known = true;
    else
        __real_agent_stream_look(a);
}

void __real_agent_stream_forked(struct agent *a, const node_id *member);
void __wrap_agent_stream_forked(struct agent *a, const node_id *member);
void __wrap_agent_stream_forked(struct agent *a, const node_id *member)
{
    if (!is(BROKEN_COPY))
        __real_agent_stream_forked(a, member);
}

enum vni_wait __real_vni_releases_wait(const struct vni_releases *r, uint32_t vni,
    const struct object *overlay, const struct vni_member *m, time_ms now);
enum vni_wait __wrap_vni_releases_wait(const struct vni_releases *r, uint32_t vni,
    const struct object *overlay, const struct vni_member *m, time_ms now);
enum vni_wait __wrap_vni_releases_wait(const struct vni_releases *r, uint32_t vni,
    const struct object *overlay, const struct vni_member *m, time_ms now)
{
    return is(BROKEN_VNI) ? VNI_CONFIRMED : __real_vni_releases_wait(r, vni, overlay, m, now);
}

bool __real_ledger_permits_vni(
    const struct ledger *l, const struct intent *in, const object_id *overlay, uint32_t vni);
bool __wrap_ledger_permits_vni(
    const struct ledger *l, const struct intent *in, const object_id *overlay, uint32_t vni);
bool __wrap_ledger_permits_vni(
    const struct ledger *l, const struct intent *in, const object_id *overlay, uint32_t vni)
{
    return (is(BROKEN_HELD) && intent_get(in, overlay)) ||
           __real_ledger_permits_vni(l, in, overlay, vni);
}

/* --- watched --------------------------------------------------------------- */

/* A packet is taken once, however often the network brings it. */
int __real_session_open(struct sessions *s, const struct endpoint *from, bool stream,
    const uint8_t *p, size_t n, time_ms now, struct session_in *ret);
int __wrap_session_open(struct sessions *s, const struct endpoint *from, bool stream,
    const uint8_t *p, size_t n, time_ms now, struct session_in *ret);
int __wrap_session_open(struct sessions *s, const struct endpoint *from, bool stream,
    const uint8_t *p, size_t n, time_ms now, struct session_in *ret)
{
    uint8_t key[16];
    const struct crypto_piece pieces[] = {{(const void *)&s, sizeof(s)}, {p, n}};
    crypto_digest_pieces(key, sizeof(key), pieces, 2);
    int rc = __real_session_open(s, from, stream, p, n, now, ret);
    if (rc == 0 && ret->packet && the != NULL &&
        map_set(&the->packets, key, sizeof(key), the) != NULL)
        cluster_fail(the, "a packet was taken twice");
    return rc;
}

/* What is kept of the states of objects gives what a look at all of them does. */
void __real_published_update(struct agent *a, struct published *p, bool reasons);
void __wrap_published_update(struct agent *a, struct published *p, bool reasons);
void __wrap_published_update(struct agent *a, struct published *p, bool reasons)
{
    struct published all = {.ahead = p->ahead};
    struct buf kept = BUF_INIT, fresh = BUF_INIT;
    __real_published_update(a, p, reasons);
    __real_published_update(a, &all, true);
    published_causes(a, p, GOSSIP_ANNEX_MAX, &kept);
    published_causes(a, &all, GOSSIP_ANNEX_MAX, &fresh);
    if (the != NULL && (kept.n != fresh.n || (kept.n && memcmp(kept.p, fresh.p, kept.n) != 0)))
        cluster_fail(the, "%s publishes other states than its objects have", a->node);
    buf_done(&kept);
    buf_done(&fresh);
    published_done(&all);
}
