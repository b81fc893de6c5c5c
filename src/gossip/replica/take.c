/* take.c: judges what arrives: known, forged, next in its stream, or too early.
 *
 * Owns what is on its way through the agent (passing) and what waits for a gap to be filled or an
 * origin to be known (parked). A record is held for what its place says (stream and number), so a
 * known one costs a look-up and no signature. */
#include <assert.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/replica/replica_inner.h"
#include "intent/history/checkpoint.h"

/* A record read and found to be signed by whom it must be. */
struct judged {
    struct change *change; /* or */
    struct slot *slot;
    change_id id, prev;
    hlc hlc;
};

static void judged_done(struct judged *j)
{
    change_free(j->change);
    if (j->slot)
        slot_done(j->slot);
    free(j->slot);
    *j = (struct judged){0};
}

static int judge_slot(struct replica *r, const struct record *rec, struct judged *ret)
{
    struct slot s = {0};
    if (slot_decode(rec->p, rec->n, &s, NULL) < 0)
        return -ERR_SYNTAX;
    ret->slot = mem_dup(&s, sizeof(s));
    slot_hash(&s, ret->id.b);
    memcpy(ret->prev.b, s.prev, sizeof(s.prev));
    if (s.number != rec->seq)
        return -ERR_SYNTAX;
    return r->opt.slot_verify ? r->opt.slot_verify(r->opt.slot_ctx, &s, NULL) : -ERR_SIGNATURE;
}

/* ERR_NODE_UNKNOWN: nobody by this origin is known yet. ERR_KIND_UNKNOWN: of a newer version. */
static int judge_change(struct replica *r, const struct record *rec, struct judged *ret)
{
    struct member_record origin;
    int code = rec->read ? rec->read->code : change_decode(rec->p, rec->n, &ret->change, NULL);
    if (rec->read) {
        ret->change = rec->read->change;
        rec->read->change = NULL;
    }
    if (code < 0)
        return code == -ERR_KIND_UNKNOWN ? code : -ERR_SYNTAX;
    const struct change *c = ret->change;
    if (!ID_EQ(&c->origin, &rec->key.origin) || c->stream != rec->key.stream ||
        c->seq != rec->seq || !ID_EQ(&c->cluster, &r->opt.cluster))
        return -ERR_SYNTAX;
    if (!replica_origin(r, &c->origin, &origin))
        return -ERR_NODE_UNKNOWN;
    r->stats.signatures += !rec->proven;
    if (!rec->proven && !change_is_signed_by(c, &origin.key))
        return -ERR_SIGNATURE;
    ret->id = c->id;
    ret->prev = c->prev;
    ret->hlc = c->hlc;
    return 0;
}

/* Filled, also after an error: judged_done. */
static int judge(struct replica *r, const struct record *rec, struct judged *ret)
{
    *ret = (struct judged){0};
    return stream_key_is_ledger(&rec->key) ? judge_slot(r, rec, ret) : judge_change(r, rec, ret);
}

bool take_is_genuine(struct replica *r, const struct record *rec)
{
    struct judged j;
    int code = judge(r, rec, &j);
    judged_done(&j);
    return code == 0;
}

/* --- passing ---------------------------------------------------------------------------------- */

struct passing *take_passing(struct replica *r, const struct stream_key *key, uint64_t seq)
{
    struct place at = place_of(key, seq);
    return map_get(&r->passing, at.b, sizeof(at.b));
}

void take_forget_passing(struct replica *r, const struct stream_key *key, uint64_t seq)
{
    struct place at = place_of(key, seq);
    struct passing *p = map_remove(&r->passing, at.b, sizeof(at.b));
    if (p)
        r->passing_bytes -= p->n;
    free(p);
}

static void passing_knows(struct passing *p, const node_id *id)
{
    for (size_t i = 0; i < p->knows_n; i++)
        if (ID_EQ(&p->knows[i], id))
            return;
    if (p->knows_n < KNOWERS_MAX)
        p->knows[p->knows_n++] = *id;
}

static void passing_add(
    struct replica *r, const node_id *from, const struct record *rec, enum arrival arrival)
{
    bool large = rec->n > PUSH_CHANGE_MAX;
    /* Its origin may know of fewer than there are. */
    bool told_all = (rec->flags & RECORD_TO_ALL) &&
                    r->opt.peers.count(r->opt.peers.ctx) <= PUSH_ALL_MAX;
    struct place at = place_of(&rec->key, rec->seq);
    struct passing *p = MEM_NEW(struct passing);
    p->n = rec->n;
    p->forward = !told_all && (arrival == ARRIVAL_PUSHED || large);
    passing_knows(p, from);
    take_forget_passing(r, &rec->key, rec->seq);
    map_set(&r->passing, at.b, sizeof(at.b), p);
    r->passing_bytes += p->n;
}

/* --- parked ----------------------------------------------------------------------------------- */

static void parked_free(struct replica *r, struct parked *p)
{
    r->parked_bytes -= p->n;
    struct known *k = map_get(&r->known, p->from.b, sizeof(p->from.b));
    if (k) /* it may have been forgotten meanwhile, and be known anew */
        k->parked_bytes -= p->n < k->parked_bytes ? p->n : k->parked_bytes;
    free(p->p);
    free(p);
}

static struct parked *parked_remove(struct replica *r, const struct stream_key *key, uint64_t seq)
{
    struct place at = place_of(key, seq);
    return map_remove(&r->parked, at.b, sizeof(at.b));
}

static void parked_drop_oldest(struct replica *r)
{
    size_t i = 0;
    void *oldest = NULL;
    if (!map_each(&r->parked, &i, NULL, NULL, &oldest))
        return;
    struct parked *p = oldest;
    parked_remove(r, &p->key, p->seq);
    parked_free(r, p);
}

/* The oldest give way; one member never takes more than its share. */
static int parked_add(
    struct replica *r, const node_id *from, const struct record *rec, enum arrival arrival)
{
    struct place at = place_of(&rec->key, rec->seq);
    struct known *k = replica_known(r, from);
    if (map_get(&r->parked, at.b, sizeof(at.b)))
        return 0;
    if (rec->n > PARKED_PEER_BYTES_MAX - k->parked_bytes)
        return -ERR_LIMIT;
    while (r->parked.n >= PARKED_MAX || r->parked_bytes + rec->n > PARKED_BYTES_MAX)
        parked_drop_oldest(r);
    struct parked *p = MEM_NEW(struct parked);
    *p = (struct parked){.key = rec->key,
        .seq = rec->seq,
        .p = mem_dup(rec->p, rec->n),
        .n = rec->n,
        .from = *from,
        .arrival = arrival,
        .flags = rec->flags};
    map_set(&r->parked, at.b, sizeof(at.b), p);
    r->parked_bytes += p->n;
    k->parked_bytes += p->n;
    return 1;
}

uint64_t take_reached(const struct replica *r, const struct stream_key *key)
{
    const struct stream *s = vector_find(&r->have, key);
    uint64_t seq = s ? s->taken : 0;
    for (;; seq++) {
        struct place at = place_of(key, seq + 1);
        if (!map_get(&r->parked, at.b, sizeof(at.b)) && !read_goes_on(r, key, seq + 1))
            return seq;
    }
}

void take_done(struct replica *r)
{
    void *p;
    for (size_t i = 0; map_each(&r->parked, &i, NULL, NULL, &p);)
        parked_free(r, p);
    map_done(&r->parked);
    map_done_with(&r->passing, free);
}

/* --- forks ------------------------------------------------------------------------------------ */

static void evidence_keep(struct replica *r, const struct record *rec)
{
    if (r->evidence_n == EVIDENCE_MAX || rec->n > EVIDENCE_BYTES_MAX - r->evidence_bytes)
        return;
    struct evidence *e = &r->evidence[r->evidence_n++];
    *e = (struct evidence){.key = rec->key, .seq = rec->seq};
    buf_add(&e->theirs, rec->p, rec->n);
    r->evidence_bytes += rec->n;
}

/* What is stored here under this number: its id, and the one before it. */
static int stored_ids(const struct replica *r, const struct record *rec, struct buf *ret_bytes,
    change_id *ret, change_id *ret_prev)
{
    int code = replica_bytes(r, &rec->key, rec->seq, ret_bytes);
    if (code < 0)
        return code;
    if (stream_key_is_ledger(&rec->key)) {
        struct slot s;
        code = slot_decode(ret_bytes->p, ret_bytes->n, &s, NULL);
        if (code == 0) {
            slot_hash(&s, ret->b);
            memcpy(ret_prev->b, s.prev, sizeof(s.prev));
            slot_done(&s);
        }
        return code;
    }
    return change_ids(ret_bytes->p, ret_bytes->n, ret, ret_prev);
}

/* Where two branches part decides what counts once the node is removed: the number half way between
 * what they share and what they do not is asked for next. */
static void fork_halve(
    struct replica *r, const node_id *from, struct stream *s, uint64_t seq, bool same)
{
    if (same && seq >= s->other)
        return; /* there is none, or who has both branches sends the other one next */
    if (same)
        s->same = seq;
    else
        s->other = seq;
    if (s->same < s->collected && s->collected < s->other) /* all members had the same there */
        s->same = s->collected;
    s->suspect = 0;
    pull_check(r, &s->key, s->same + (s->other - s->same + 1) / 2, from);
}

static void fork_found(struct replica *r, struct stream *s, const struct record *rec,
    struct buf *ours, struct replica_out *out)
{
    struct replica_clone clone = {
        .member = s->key.origin, .stream = s->key.stream, .seq = rec->seq, .ours = *ours};
    *ours = BUF_INIT;
    buf_add(&clone.theirs, rec->p, rec->n);
    VEC_PUSH(&out->clones, clone);
    /* Former acceptors can sign another past at any time: that must not stop the present ones.
     * Nor does a fork in what is collected: all members have agreed on our branch. */
    const struct gossip_view *view = r->opt.view;
    if (rec->seq <= s->collected ||
        (stream_key_is_ledger(&s->key) && view->term_of && view->term_of(view->ctx, UINT64_MAX))) {
        s->suspect = s->same = s->other = 0;
        return;
    }
    vector_fork(&r->have, s, rec->seq);
    r->forks++;
    evidence_keep(r, rec);
}

/* Of what is collected only the last one is known, and that none was made later. */
static bool contradicts_checkpoint(
    const struct replica *r, const struct record *rec, const struct judged *j)
{
    const struct checkpoint *k = r->opt.view->checkpoint;
    const struct head *h = checkpoint_head(k, &rec->key.origin, rec->key.stream);
    if (!h)
        return rec->seq == k->slot && !ID_EQ(&j->id, &k->slot_hash);
    return rec->seq == h->at.seq ? !ID_EQ(&j->id, &h->id) : j->hlc > h->hlc;
}

/* Somebody was said to have another change under this number: this is what it has. */
static int take_check(struct replica *r, const node_id *from, struct stream *s,
    const struct record *rec, time_ms now, struct replica_out *out)
{
    struct judged j;
    struct buf ours = BUF_INIT;
    change_id id, prev;
    if (rec->seq > s->seq)
        return 0; /* ours is not stored yet: it will be compared again */
    if (read_is_due(rec))
        return read_begin(r, from, rec, ARRIVAL_PULLED, out);
    int code = judge(r, rec, &j);
    if (code == -ERR_SIGNATURE || code == -ERR_SYNTAX)
        replica_strike(r, from, now);
    if (code == 0 && rec->seq <= s->collected) {
        code = contradicts_checkpoint(r, rec, &j);
        if (code)
            fork_found(r, s, rec, &ours, out);
    } else if (code == 0 && stored_ids(r, rec, &ours, &id, &prev) == 0) {
        bool same = ID_EQ(&id, &j.id);
        code = !same && (rec->seq == s->same + 1 || ID_EQ(&prev, &j.prev));
        if (code)
            fork_found(r, s, rec, &ours, out);
        else
            fork_halve(r, from, s, rec->seq, same);
    }
    buf_done(&ours);
    judged_done(&j);
    return code;
}

/* --- taking ----------------------------------------------------------------------------------- */

/* Whether it follows what is here. Errors: ERR_SYNTAX: nobody honest makes or sends such a one. */
static int take_chain(
    struct replica *r, const node_id *from, const struct record *rec, const struct judged *j)
{
    const struct stream *s = vector_find(&r->have, &rec->key);
    static const change_id none;
    if (!ID_EQ(s && s->taken ? &s->taken_id : &none, &j->prev)) {
        if (!s || s->taken == 0)
            return -ERR_SYNTAX;
        if (s->taken == s->seq)
            pull_check(r, &rec->key, s->seq, from);
        return -ERR_CHAIN;
    }
    return s && j->hlc < s->taken_hlc ? -ERR_SYNTAX : 0;
}

/* Judged, and next in its stream: hands it to the agent. */
static int take_hand_over(struct replica *r, const node_id *from, const struct record *rec,
    struct judged *j, enum arrival arrival, struct replica_out *out)
{
    struct stream *s = replica_stream(r, &rec->key);
    if (!s)
        return -ERR_LIMIT;
    struct replica_take t = {.change = j->change, .slot = j->slot, .from = *from};
    if (t.slot)
        r->stats.slots_in++;
    else
        r->stats.changes_in++;
    if (t.slot && t.slot->acceptors.n)
        r->term_slot = rec->seq;
    s->taken = rec->seq;
    s->taken_id = j->id;
    s->taken_hlc = j->hlc;
    passing_add(r, from, rec, arrival);
    VEC_PUSH(&out->takes, t);
    j->change = NULL;
    j->slot = NULL;
    replica_known(r, from)->progress = true;
    return 1;
}

/* The votes are durable at a majority, so the others need not wait for our disk. */
void replica_decided(
    struct replica *r, const struct slot *slot, time_ms now, struct replica_out *out)
{
    struct record rec = {.seq = slot->number};
    struct stream *s = vector_find(&r->have, &rec.key);
    struct buf bytes = BUF_INIT;
    struct slot copy;
    if (!s || s->taken + 1 != slot->number)
        return;
    slot_encode(slot, &bytes);
    rec.p = bytes.p;
    rec.n = bytes.n;
    if (slot_decode(bytes.p, bytes.n, &copy, NULL) == 0) {
        struct judged j = {.slot = mem_dup(&copy, sizeof(copy))};
        slot_hash(slot, j.id.b);
        take_hand_over(r, &r->opt.self, &rec, &j, ARRIVAL_PULLED, out);
        if (rec.n <= PUSH_CHANGE_MAX)
            push_own(r, &rec, now, out);
        else /* announced as our own once it can be pulled */
            take_forget_passing(r, &rec.key, rec.seq);
        judged_done(&j);
    }
    buf_done(&bytes);
}

/* Slots cannot be judged while the one that names their acceptors is on its way to the store. */
static bool awaits_term(const struct replica *r, const struct stream_key *key)
{
    const struct stream *s = stream_key_is_ledger(key) ? vector_find(&r->have, key) : NULL;
    return s && s->seq < r->term_slot && r->term_slot <= s->taken;
}

/* The next of its stream. */
static int take_next(struct replica *r, const node_id *from, const struct record *rec,
    enum arrival arrival, time_ms now, struct replica_out *out)
{
    struct judged j;
    if (now < r->wait_until || r->passing.n >= TAKES_MAX ||
        r->passing_bytes + rec->n > TAKES_BYTES_MAX || share_waits(r, &rec->key)) {
        if (arrival == ARRIVAL_PUSHED)
            pull_news(r, &rec->key, rec->seq, from);
        else
            pull_goal(r, &rec->key, rec->seq, from);
        return -ERR_LIMIT;
    }
    if (read_is_due(rec))
        return read_begin(r, from, rec, arrival, out);
    if (awaits_term(r, &rec->key))
        return parked_add(r, from, rec, arrival);
    int code = judge(r, rec, &j);
    if (code == 0)
        code = take_chain(r, from, rec, &j);
    else if (code == -ERR_SIGNATURE && j.slot && j.slot->voted &&
             take_chain(r, from, rec, &j) == -ERR_CHAIN)
        code = -ERR_CHAIN; /* another ledger has other acceptors: no forgery */
    if (code == 0)
        code = take_hand_over(r, from, rec, &j, arrival, out);
    else if (code == -ERR_NODE_UNKNOWN)
        code = parked_add(r, from, rec, arrival);
    else if (code == -ERR_SYNTAX || code == -ERR_SIGNATURE)
        replica_strike(r, from, now);
    if (code > 0 && take_passing(r, &rec->key, rec->seq))
        tree_pass(r, rec, now, out);
    judged_done(&j);
    return code;
}

/* A known one. It may still tell who has it, or show a fork. */
static int take_again(struct replica *r, const node_id *from, struct stream *s,
    const struct record *rec, time_ms now, struct replica_out *out)
{
    if (s->suspect == rec->seq)
        return take_check(r, from, s, rec, now, out);
    struct passing *p = take_passing(r, &rec->key, rec->seq);
    if (p)
        passing_knows(p, from);
    r->stats.changes_again++;
    return 0;
}

static int take_one(struct replica *r, const node_id *from, const struct record *rec,
    enum arrival arrival, time_ms now, struct replica_out *out)
{
    struct stream *s = vector_find(&r->have, &rec->key);
    uint64_t taken = s ? s->taken : 0, limit = s ? s->limit : replica_limit(r, &rec->key);
    if (rec->seq <= taken)
        return take_again(r, from, s, rec, now, out);
    if (rec->seq > limit || (s && s->forked) || share_used(r, &rec->key))
        return 0;
    if (replica_instead(r, &rec->key, from)) {
        pull_goal(r, &rec->key, rec->seq, from);
        return 0;
    }
    if (rec->seq == taken + 1)
        return take_next(r, from, rec, arrival, now, out);
    int code = parked_add(r, from, rec, arrival);
    pull_goal(r, &rec->key, code < 0 ? rec->seq : rec->seq - 1, from);
    return code;
}

int take_record(struct replica *r, const node_id *from, const struct record *rec,
    enum arrival arrival, time_ms now, struct replica_out *out)
{
    int code = take_one(r, from, rec, arrival, now, out);
    if (code > 0)
        take_parked(r, &rec->key, now, out);
    return code;
}

void take_parked(
    struct replica *r, const struct stream_key *key, time_ms now, struct replica_out *out)
{
    for (int code = 1; code > 0 && r->parked.n > 0;) {
        const struct stream *s = vector_find(&r->have, key);
        struct parked *p = parked_remove(r, key, (s ? s->taken : 0) + 1);
        if (!p)
            return;
        struct record rec = {.flags = p->flags, .key = p->key, .seq = p->seq, .p = p->p, .n = p->n};
        struct member_record origin;
        bool known = stream_key_is_ledger(key) || replica_origin(r, &key->origin, &origin);
        if (!known || awaits_term(r, key)) { /* as before: back to its place, as the youngest */
            struct place at = place_of(key, p->seq);
            map_set(&r->parked, at.b, sizeof(at.b), p);
            return;
        }
        code = take_one(r, &p->from, &rec, p->arrival, now, out);
        if (code < 0)
            pull_goal(r, key, rec.seq, &p->from);
        parked_free(r, p);
    }
}

void take_parked_all(struct replica *r, time_ms now, struct replica_out *out)
{
    struct {
        struct stream_key *v;
        size_t n, cap;
    } keys = {0};
    void *p;
    for (size_t i = 0; map_each(&r->parked, &i, NULL, NULL, &p);) {
        const struct parked *waiting = p;
        if (keys.n == 0 || stream_key_cmp(&keys.v[keys.n - 1], &waiting->key) != 0)
            VEC_PUSH(&keys, waiting->key);
    }
    for (size_t i = 0; i < keys.n; i++)
        take_parked(r, &keys.v[i], now, out);
    free(keys.v);
}
