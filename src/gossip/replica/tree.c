/* tree.c: which records this node has to pass on, and when it can.
 *
 * A record of up to 16 KiB goes on as soon as it is verified, so that neither this node's disk
 * nor its backlog delays the others. A larger one is announced once it can be pulled from here. */
#include <stdlib.h>

#include "base/mem.h"
#include "gossip/replica/replica_inner.h"

static void tree_due(struct tree *t, time_ms at)
{
    if (at < t->due)
        t->due = at;
}

static struct relay *relay_find(const struct replica *r, const struct stream_key *key)
{
    return map_get(&r->tree.relays, key, sizeof(*key));
}

static void relay_free(void *p)
{
    struct relay *x = p;
    buf_done(&x->body);
    buf_done(&x->fragmented);
    free(x->branches.v);
    free(x);
}

static void relay_drop(struct tree *t, struct relay *x)
{
    map_remove(&t->relays, &x->key, sizeof(x->key));
    relay_free(x);
}

static struct relay *relay_get(struct replica *r, const struct stream_key *key)
{
    struct relay *x = relay_find(r, key);
    size_t at = 0;
    void *oldest;
    if (x)
        return x;
    if (r->tree.relays.n == TREE_RELAYS_MAX && map_each(&r->tree.relays, &at, NULL, NULL, &oldest))
        relay_drop(&r->tree, oldest);
    x = MEM_NEW(struct relay);
    *x = (struct relay){.key = *key, .fetch_at = TIME_NEVER};
    map_set(&r->tree.relays, key, sizeof(*key), x);
    return x;
}

void tree_done(struct tree *t)
{
    map_done_with(&t->relays, relay_free);
    fragments_done(t);
}

uint64_t tree_last(const struct replica *r, const struct stream_key *key)
{
    const struct relay *x = relay_find(r, key);
    return x ? x->last : 0;
}

/* --- passing on ------------------------------------------------------------------------------- */

static bool relay_is_news(const struct relay *x, uint64_t seq, unsigned depth)
{
    return seq > x->sent || (seq == x->sent && depth < x->sent_depth);
}

/* Slots come from changing origins, so requests may differ in depth: the widest group counts. */
static void relay_ask(struct relay *x, const node_id *parent, uint64_t seq, unsigned depth)
{
    if (!ID_EQ(parent, &x->parent) && x->last > seq + TREE_OVERTAKEN_MAX)
        x->last = 0; /* another member named a record that may never come */
    bool idle = x->last == 0 || !relay_is_news(x, x->last, x->depth);
    if (idle || depth < x->depth)
        x->depth = depth;
    if (idle || seq < x->first)
        x->first = seq;
    if (seq > x->last)
        x->last = seq;
    x->parent = *parent;
}

void tree_pass(struct replica *r, const struct record *rec, time_ms now, struct replica_out *out)
{
    struct relay *x = relay_find(r, &rec->key);
    if (!x || rec->seq < x->first || rec->seq > x->last)
        return;
    x->until = now + RECENT_MS;
    if (!relay_is_news(x, rec->seq, x->depth) || x->last - rec->seq >= TREE_BURST_MAX)
        return;
    if (rec->n > FRAGMENTED_BYTES_MAX && rec->seq > vector_find(&r->have, &rec->key)->seq)
        return;
    x->sent = rec->seq;
    x->sent_depth = x->depth;
    if (x->depth == TREE_LEAF)
        return;
    x->body_seq = rec->seq;
    buf_clear(&x->body);
    x->type = push_encode(rec, &x->body);
    buf_clear(&x->fragmented);
    if (x->type == MESSAGE_ANNOUNCE && rec->n <= FRAGMENTED_BYTES_MAX)
        buf_add(&x->fragmented, rec->p, rec->n);
    tree_due(&r->tree, branches_open(r, x, now, out));
}

void tree_root(struct replica *r, const struct record *rec, time_ms now, struct replica_out *out)
{
    struct relay *x = relay_get(r, &rec->key);
    x->first = x->last = rec->seq; /* whatever others said of this stream */
    x->depth = 0;
    x->parent = r->opt.self;
    tree_pass(r, rec, now, out);
}

/* --- being asked ------------------------------------------------------------------------------ */

static bool can_relay(
    const struct replica *r, const struct record *rec, uint64_t taken, time_ms now)
{
    struct change_place at = {
        .origin = rec->key.origin, .stream = rec->key.stream, .seq = rec->seq};
    struct member_record origin;
    if (rec->seq <= taken)
        return true;
    return now >= r->wait_until && rec->seq - taken <= TREE_AHEAD_MAX &&
           !replica_is_barred(r, &at) &&
           (stream_key_is_ledger(&rec->key) || replica_origin(r, &rec->key.origin, &origin));
}

static void receipt_send(
    struct replica *r, const node_id *to, const struct record *rec, struct replica_out *out)
{
    struct buf body = BUF_INIT;
    bytes_add_u8(&body, rec->flags);
    stream_key_encode(&body, &rec->key);
    bytes_add_u64(&body, rec->seq);
    replica_send(r, out, to, MESSAGE_RECEIPT, false, &body);
    buf_done(&body);
}

/* Our own copy goes on: the sender's bytes of a known record are never verified. */
static void pass_stored(struct replica *r, struct record rec, time_ms now, struct replica_out *out)
{
    struct buf bytes = BUF_INIT;
    if (replica_bytes(r, &rec.key, rec.seq, &bytes) == 0) {
        rec.p = bytes.p;
        rec.n = bytes.n;
        tree_pass(r, &rec, now, out);
    }
    buf_done(&bytes);
}

void tree_heard(struct replica *r, const node_id *from, const struct record *rec, time_ms now,
    struct replica_out *out)
{
    const struct stream *s = vector_find(&r->have, &rec->key);
    uint64_t stored = s ? s->seq : 0, taken = s ? s->taken : 0;
    unsigned depth = rec->flags >> RECORD_DEPTH_SHIFT;
    if (!(rec->flags & RECORD_TREE) || (depth != TREE_LEAF && !can_relay(r, rec, taken, now)))
        return; /* without a receipt the sender finds a stand-in */
    receipt_send(r, from, rec, out);
    if (!can_relay(r, rec, taken, now))
        return;
    if (rec->seq <= stored &&
        (stored - rec->seq >= TREE_BURST_MAX || !push_is_recent(r, &rec->key, now)))
        return; /* one packet must not make the cluster broadcast an old record */
    struct relay *x = relay_get(r, &rec->key);
    if (!relay_is_news(x, rec->seq, depth))
        return;
    relay_ask(x, from, rec->seq, depth);
    x->until = now + RECENT_MS;
    if (rec->seq <= stored)
        pass_stored(r, *rec, now, out);
    if (rec->seq > taken + (rec->p != NULL)) {
        x->fetches = 0;
        if (now + TREE_FETCH_MS < x->fetch_at)
            x->fetch_at = now + TREE_FETCH_MS;
        tree_due(&r->tree, x->fetch_at);
    }
}

void tree_announced(struct replica *r, const node_id *from, const struct record *head, time_ms now,
    struct replica_out *out)
{
    const struct stream *s = vector_find(&r->have, &head->key);
    uint64_t taken = s ? s->taken : 0;
    if ((head->flags & ANNOUNCE_FRAGMENTED) == ANNOUNCE_FRAGMENTED && head->seq == taken + 1 &&
        can_relay(r, head, taken, now)) {
        fragments_ask(r, from, head, out);
        return;
    }
    tree_heard(r, from, head, now, out);
    pull_news(r, &head->key, head->seq, from);
}

int tree_gaps(
    struct replica *r, const node_id *from, const uint8_t *p, size_t n, struct replica_out *out)
{
    struct record head;
    uint16_t missing;
    if (!gaps_decode(p, n, &head, &missing))
        return -ERR_SYNTAX;
    struct relay *x = relay_find(r, &head.key);
    if (x && head.seq == x->body_seq && head.n == x->fragmented.n)
        branches_repair(r, x, from, head.flags >> RECORD_DEPTH_SHIFT, missing, out);
    return 0;
}

int tree_receipt(struct replica *r, const node_id *from, const uint8_t *p, size_t n)
{
    struct bytes in = {p, n, false};
    struct stream_key key;
    unsigned depth = bytes_u8(&in) >> RECORD_DEPTH_SHIFT;
    stream_key_decode(&in, &key);
    uint64_t seq = bytes_u64(&in);
    if (!bytes_end(&in))
        return -ERR_SYNTAX;
    struct relay *x = relay_find(r, &key);
    replica_known(r, from)->silent_until = 0;
    for (size_t i = x ? x->branches.n : 0; i-- > 0;) {
        struct branch *b = &x->branches.v[i];
        if (!ID_EQ(&b->to, from) || depth > b->depth)
            continue;
        if (seq == x->body_seq)
            *b = x->branches.v[--x->branches.n];
        else if (seq < x->body_seq && b->superseded)
            *b = (struct branch){.to = b->to, .depth = b->depth, .due = b->due};
    }
    return 0;
}

/* --- time ------------------------------------------------------------------------------------- */

/* The first pull may have been lost, or have come before the parent had stored the record. */
static void relay_fetch(struct replica *r, struct relay *x, time_ms now)
{
    const struct stream *s = vector_find(&r->have, &x->key);
    x->fetch_at = TIME_NEVER;
    if ((s && s->seq >= x->last) || ++x->fetches == TREE_FETCH_TRIES)
        return;
    if (r->opt.peers.alive(r->opt.peers.ctx, &x->parent))
        pull_news(r, &x->key, x->last, &x->parent);
    x->fetch_at = now + ((time_ms)TREE_FETCH_MS << x->fetches);
}

/* Idle relays need no timer of their own: any tick sweeps them. */
void tree_tick(struct replica *r, time_ms now, struct replica_out *out)
{
    struct tree *t = &r->tree;
    void *p;
    if (now < t->due && now < t->sweep_at)
        return;
    t->due = TIME_NEVER;
    t->sweep_at = now + RECENT_MS / 2;
    for (size_t i = 0; map_each(&t->relays, &i, NULL, NULL, &p);) {
        struct relay *x = p;
        if (now >= x->fetch_at)
            relay_fetch(r, x, now);
        tree_due(t, x->fetch_at);
        tree_due(t, branches_retry(r, x, now, out));
        if (x->branches.n == 0 && x->fetch_at == TIME_NEVER && now > x->until)
            relay_drop(t, x);
    }
}
