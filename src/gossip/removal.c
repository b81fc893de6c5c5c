/* removal.c: who is out of the cluster is told so, and shown why.
 *
 * Anybody can say it. What counts is the slot of the ledger, which only the acceptors can sign. So
 * a removed node keeps its sessions, for this alone: nothing that it says is heard, and the slot is
 * the answer to all of it. Whom no slot leaves out, because nobody let it in, gets no session. */
#include <stdlib.h>

#include "base/err.h"
#include "base/mem.h"
#include "gossip/bytes.h"
#include "gossip/gossip_inner.h"

/* What a removed node was told last. */
struct told {
    uint64_t slot;
    time_ms at;
    bool answered;         /* it had just spoken: so it was there to hear it */
    struct endpoint where; /* it was heard last; family 0: nowhere */
};

/* --- the members, as sessions have them ------------------------------------------------------- */

static bool session_member_get(void *ctx, const node_id *id, struct member_record *ret)
{
    const struct gossip *g = ctx;
    if (!g->opt.view.member_get(g->opt.view.ctx, id, ret))
        return false;
    ret->removed = ret->removed && ret->introduced && ret->slot == 0;
    return true;
}

static bool session_token_secret(void *ctx, const uint8_t id[8], uint8_t ret_secret[32])
{
    const struct gossip *g = ctx;
    return g->opt.view.token_secret(g->opt.view.ctx, id, ret_secret);
}

static int session_admission(void *ctx, unsigned n, struct buf *ret)
{
    const struct gossip *g = ctx;
    return g->opt.view.admission ? g->opt.view.admission(g->opt.view.ctx, n, ret) : -ERR_NOT_FOUND;
}

void removal_view(struct gossip *g)
{
    g->session_view = (struct gossip_view){.ctx = g,
        .member_get = session_member_get,
        .token_secret = session_token_secret,
        .admission = session_admission};
}

/* --- telling ---------------------------------------------------------------------------------- */

static struct told *told_get(struct gossip *g, const node_id *id)
{
    struct told *t = map_get(&g->told, id->b, sizeof(id->b));
    if (t)
        return t;
    t = MEM_NEW(struct told);
    t->at = TIME_NEVER;
    map_set(&g->told, id->b, sizeof(id->b), t);
    return t;
}

void removal_done(struct gossip *g)
{
    map_done_with(&g->told, free);
}

/* The removed node may have missed changes of the acceptors. So the slots that named them go before
 * its own, as many of the latest as fit. false: not even its own does. */
static bool chain_add(const struct gossip_view *view, uint64_t slot, struct buf *plain)
{
    struct buf chain = BUF_INIT, one = BUF_INIT;
    for (; slot; slot = view->term_of(view->ctx, slot)) {
        struct buf longer = BUF_INIT;
        buf_clear(&one);
        if (view->slot_bytes(view->ctx, slot, &one) < 0 ||
            MESSAGE_HEAD + 4 + one.n + chain.n > SESSION_PLAIN_MAX)
            break;
        bytes_add_u32(&longer, (uint32_t)one.n);
        buf_add(&longer, one.p, one.n);
        buf_add(&longer, chain.p, chain.n);
        buf_done(&chain);
        chain = longer;
    }
    bool fits = chain.n > 0;
    if (fits)
        message_add(plain, MESSAGE_PROOF, chain.p, chain.n);
    buf_done(&chain);
    buf_done(&one);
    return fits;
}

/* A slot that no packet holds (it frees thousands of claims) is not shown: its node stays out, and
 * says who told it. */
static void proof_add(const struct gossip *g, uint64_t slot, struct buf *plain)
{
    const struct gossip_view *view = &g->opt.view;
    if (view->term_of && view->term_of(view->ctx, slot + 1) && chain_add(view, slot, plain))
        return;
    struct buf proof = BUF_INIT;
    bool fits = slot > 0 && g->opt.view.slot_bytes(g->opt.view.ctx, slot, &proof) == 0 &&
                MESSAGE_HEAD + proof.n <= SESSION_PLAIN_MAX;
    message_add(plain, MESSAGE_REMOVED, fits ? proof.p : NULL, fits ? proof.n : 0);
    buf_done(&proof);
}

/* A packet on a stream: for a slot that no datagram holds. */
static void send_large(struct gossip *g, const struct told *t, const node_id *to,
    const struct buf *packet, time_ms now, struct gossip_actions *ret)
{
    struct stream *st = streams_to(&g->streams, to);
    if (!st)
        st = streams_open(&g->streams, to, &t->where, now);
    if (st)
        stream_send(st, packet->p, packet->n, now, ret);
}

static void tell(struct gossip *g, const struct member_record *m, struct told *t, time_ms now,
    struct gossip_actions *ret)
{
    struct gossip_action a = {.type = GA_SEND, .to = t->where};
    struct buf plain = BUF_INIT;
    proof_add(g, m->slot, &plain);
    if (session_seal(g->sessions, &m->id, plain.p, plain.n, now, &a.bytes) == 0) {
        t->slot = m->slot;
        t->at = now;
        if (plain.n <= GOSSIP_PLAIN_MAX) {
            VEC_PUSH(ret, a);
            a.bytes = BUF_INIT;
        } else {
            send_large(g, t, &m->id, &a.bytes, now, ret);
        }
    }
    buf_done(&a.bytes);
    buf_done(&plain);
}

void removal_tell(
    struct gossip *g, const struct member_record *m, time_ms now, struct gossip_actions *ret)
{
    struct told *t = told_get(g, &m->id);
    struct endpoint at;
    if (members_endpoint(g->members, &m->id, &at))
        t->where = at;
    bool news = t->at == TIME_NEVER || t->slot != m->slot;
    if (news && t->where.ip.family && session_up(g->sessions, &m->id, now))
        tell(g, m, t, now, ret);
}

bool removal_answer(struct gossip *g, const struct session_in *in, const struct endpoint *at,
    time_ms now, struct gossip_actions *ret)
{
    struct member_record m;
    if (!g->opt.view.member_get(g->opt.view.ctx, &in->peer, &m) || !m.removed)
        return false;
    struct told *t = told_get(g, &m.id);
    if (at)
        t->where = *at;
    bool news = !t->answered || t->slot != m.slot;
    bool again = in->n > 0 &&
                 now - t->at >= REMOVAL_AGAIN_MS; /* not to who only says that it lives */
    if ((news || again) && t->where.ip.family) {
        tell(g, &m, t, now, ret);
        t->answered = true;
    }
    return true;
}

/* --- being told ------------------------------------------------------------------------------- */

int removal_heard(const struct gossip *g, const node_id *by, const uint8_t *p, size_t n,
    struct gossip_actions *ret)
{
    struct gossip_action a = {.type = GA_REMOVED, .member = *by};
    struct slot s = {0};
    int r = n > 0 ? slot_decode(p, n, &s, NULL) : 0;
    if (r == 0 && n > 0)
        r = gossip_slot_verify(g, &s, NULL);
    if (r == 0 && n > 0)
        a.slot = mem_dup(&s, sizeof(s));
    else
        slot_done(&s);
    VEC_PUSH(ret, a);
    return r;
}
