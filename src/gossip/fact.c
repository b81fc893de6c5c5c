/* fact.c: what each node says about itself: who said what last, and who is told.
 *
 *   DIGEST  low (16) ‖ high (16) ‖ any number of (node ‖ epoch ‖ version), ascending: all that the
 *           sender has of nodes from low to high
 *   PULL    any number of node
 *
 * fact_record.h has the messages that carry a fact. */
#include "gossip/fact.h"

#include <stdlib.h>
#include <string.h>

#include "base/map.h"
#include "base/mem.h"
#include "gossip/bytes.h"
#include "gossip/fact_pieces.h"
#include "gossip/fact_record.h"
#include "gossip/fact_relay.h"

enum {
    FACT_TURN_MS = 1200,  /* the greater id waits that much longer, so that one of both asks */
    FACT_BURST = 8,       /* versions of one node that are taken at once … */
    FACT_REFILL_MS = 250, /* … and then one in so long */
    FACT_ASKS_PER_S = 20, /* to one member, after deltas that did not apply */
};

struct fact {
    struct fact_record is;
    uint64_t relayed; /* the version of this epoch that the neighbors have; 0: none */
    bool counts;      /* in the fingerprint */
    bool waits;       /* in facts.relay */
    unsigned room;
    time_ms room_at;
};

/* A member that is held for dead, or said goodbye. */
struct gone {
    node_id node;
    time_ms until; /* its fact is kept */
};

/* A member whose facts differ from ours. */
struct fact_peer {
    node_id id;
    bool progress;
    time_ms differs_since, ask_at, gap_ms;
    time_ms answers_until; /* what it sends is taken for an answer to us */
    struct budget served, asked;
};

struct facts {
    struct facts_options opt;
    struct map of;    /* node_id → struct fact *, ourselves too */
    struct map gone;  /* node_id → struct gone * */
    struct map peers; /* node_id → struct fact_peer * */
    uint8_t sum[FACTS_SUMMARY_BYTES];
    uint64_t version; /* the last one of our own fact */
    size_t bytes;
    bool asked;           /* anybody, since the start */
    struct fact **sorted; /* by node; NULL: sorted when it is needed */
    struct fact_relay relay;
    struct fact_pieces pieces;
    time_ms heard_at, digest_at; /* the last new fact came; our last digest went */
    time_ms forget_at;           /* no `until` of the gone is before */
};

/* --- the set ---------------------------------------------------------------------------------- */

/* Adds the fact to the fingerprint, or takes it away. */
static void facts_toggle(struct facts *f, const struct fact *x)
{
    uint8_t one[16];
    struct buf b = BUF_INIT;
    fact_version_encode(&x->is, &b);
    crypto_digest(one, sizeof(one), b.p, b.n);
    for (size_t i = 0; i < sizeof(f->sum); i++)
        f->sum[i] ^= one[i];
    buf_done(&b);
}

static void fact_count(struct facts *f, struct fact *x, bool counts)
{
    if (x->counts != counts)
        facts_toggle(f, x);
    x->counts = counts;
}

static struct fact *facts_find(const struct facts *f, const node_id *id)
{
    return map_get(&f->of, id->b, sizeof(id->b));
}

static void facts_unsort(struct facts *f)
{
    free(f->sorted);
    f->sorted = NULL;
}

static void fact_free(void *p)
{
    struct fact *x = p;
    fact_record_done(&x->is);
    free(x);
}

static void facts_forget(struct facts *f, const node_id *id, struct fact_news *news)
{
    struct fact *x = map_remove(&f->of, id->b, sizeof(id->b));
    if (!x)
        return;
    facts_unsort(f);
    fact_count(f, x, false);
    f->bytes -= fact_record_bytes(&x->is);
    VEC_PUSH(news, ((struct gossip_action){.type = GA_FACT, .member = *id, .new_annex = true}));
    fact_free(x);
}

/* Takes `next` over. */
static void fact_put(struct facts *f, struct fact *x, struct fact_record *next)
{
    fact_count(f, x, false);
    f->bytes += fact_record_bytes(next);
    f->bytes -= fact_record_bytes(&x->is);
    if (!x->waits || x->is.epoch != next->epoch)
        x->relayed = x->is.epoch == next->epoch ? x->is.version : 0;
    fact_record_done(&x->is);
    x->is = *next;
    *next = (struct fact_record){0};
    fact_count(f, x, !map_get(&f->gone, x->is.node.b, ID_BYTES));
}

static struct fact *fact_add(struct facts *f, const node_id *id, time_ms now)
{
    struct fact *x = MEM_NEW(struct fact);
    *x = (struct fact){.is.node = *id, .room = FACT_BURST, .room_at = now};
    map_set(&f->of, id->b, sizeof(id->b), x);
    facts_unsort(f);
    return x;
}

/* --- start and end ---------------------------------------------------------------------------- */

struct facts *facts_new(const struct facts_options *opt, time_ms now)
{
    struct facts *f = MEM_NEW(struct facts);
    uint64_t seed[3];
    f->digest_at = now - FACT_GAP_MS;
    f->heard_at = now - FACT_SETTLE_MS;
    f->forget_at = TIME_NEVER;
    f->version = (uint64_t)now; /* a restored store may repeat an epoch, but hardly this too */
    opt->entropy.fill(opt->entropy.ctx, seed, sizeof(seed));
    f->opt = *opt;
    f->of = MAP_INIT_SEEDED(seed[0]);
    f->gone = MAP_INIT_SEEDED(seed[1]);
    f->peers = MAP_INIT_SEEDED(seed[2]);
    return f;
}

void facts_free(struct facts *f)
{
    if (!f)
        return;
    map_done_with(&f->of, fact_free);
    map_done_with(&f->gone, free);
    map_done_with(&f->peers, free);
    free(f->sorted);
    free(f->relay.v);
    fact_pieces_done(&f->pieces);
    crypto_wipe(&f->opt.identity, sizeof(f->opt.identity));
    free(f);
}

void fact_news_done(struct fact_news *l)
{
    for (size_t i = 0; i < l->n; i++)
        gossip_action_done(&l->v[i]);
    free(l->v);
    *l = (struct fact_news){0};
}

/* --- saying and hearing ----------------------------------------------------------------------- */

/* To nodes that have version `base` of its epoch; 0: none. */
static void fact_send(
    const struct fact *x, uint64_t base, const node_id *to, size_t to_n, struct outbox *out)
{
    struct buf body = BUF_INIT;
    enum message_type type = fact_encode(&x->is, base, &body);
    for (size_t i = 0; i < to_n; i++) {
        if (body.n > FACT_PIECE_BYTES)
            fact_pieces_send(&body, &to[i], out);
        else
            outbox_add(out, &to[i], type, false, body.p, body.n);
    }
    buf_done(&body);
}

static void facts_relay(struct facts *f, time_ms now, struct outbox *out)
{
    node_id to[FACT_FORWARD];
    size_t to_n = fact_relay_begin(&f->relay, &f->opt.peers, &f->opt.self, now, to), sent = 0;
    if (to_n == 0)
        return;
    for (; sent < f->relay.n; sent++) {
        struct fact *x = facts_find(f, &f->relay.v[sent]);
        if (!x)
            continue;
        if (!fact_relay_fits(&f->relay, fact_encoded_bytes(&x->is, x->relayed), now))
            break;
        x->waits = false;
        fact_send(x, x->relayed, to, to_n, out);
    }
    fact_relay_end(&f->relay, sent);
}

static void fact_forward(struct facts *f, struct fact *x, time_ms now, struct outbox *out)
{
    if (!x->waits)
        VEC_PUSH(&f->relay, x->is.node);
    x->waits = true;
    facts_relay(f, now, out);
}

/* Signs this content as the next version of our own fact, and sends it. */
static void fact_publish(struct facts *f, struct fact *x, struct span head, struct span annex,
    bool as_delta, time_ms now, struct outbox *out)
{
    node_id to[FACT_DIRECT_MAX];
    struct fact_record next = {.node = f->opt.self, .epoch = f->opt.epoch, .version = ++f->version};
    fact_record_fill(&next, &x->is, head, annex, as_delta);
    fact_sign(&next, &f->opt.cluster, &f->opt.identity);
    fact_put(f, x, &next);
    if (fact_relay_is_used(&f->opt.peers))
        fact_forward(f, x, now, out);
    else
        fact_send(
            x, x->relayed, to, f->opt.peers.draw(f->opt.peers.ctx, FACT_DIRECT_MAX, NULL, to), out);
}

int facts_set(struct facts *f, const struct gossip_event *ev, time_ms now, struct outbox *out)
{
    struct fact *x = facts_find(f, &f->opt.self);
    struct span head = {ev->bytes, ev->bytes_n};
    struct span annex = ev->annex ? (struct span){ev->annex->p, ev->annex->n} : (struct span){0};
    if (head.n > GOSSIP_FACT_MAX || annex.n > GOSSIP_ANNEX_MAX)
        return -ERR_LIMIT;
    if (x && span_equal(head, fact_head(&x->is)) && span_equal(annex, fact_annex(&x->is)))
        return 0;
    fact_publish(f, x ? x : fact_add(f, &f->opt.self, now), head, annex, ev->number == 0, now, out);
    return 0;
}

/* Whether one more version of this node may be taken now. */
static bool fact_has_room(struct fact *x, time_ms now)
{
    time_ms passed = (now - x->room_at) / FACT_REFILL_MS;
    if (passed > 0) {
        x->room = passed >= FACT_BURST - (time_ms)x->room ? FACT_BURST : x->room + (unsigned)passed;
        x->room_at = now;
    }
    return x->room > 0;
}

static struct fact_peer *fact_peer(struct facts *f, const node_id *id)
{
    struct fact_peer *p = map_get(&f->peers, id->b, sizeof(id->b));
    if (p)
        return p;
    p = MEM_NEW(struct fact_peer);
    *p = (struct fact_peer){.id = *id, .differs_since = TIME_NEVER, .gap_ms = FACT_GAP_MS};
    map_set(&f->peers, id->b, sizeof(id->b), p);
    return p;
}

/* A digest of this one fact, which is answered with the steps that it lacks. */
static void fact_ask(const struct fact *x, const node_id *to, struct outbox *out)
{
    struct buf body = BUF_INIT;
    buf_add(&body, x->is.node.b, ID_BYTES);
    buf_add(&body, x->is.node.b, ID_BYTES);
    fact_version_encode(&x->is, &body);
    outbox_add(out, to, MESSAGE_FACT_DIGEST, false, body.p, body.n);
    buf_done(&body);
}

/* A delta was of no use. Without `x`, the whole fact is requested. */
static void fact_fetch(struct facts *f, const node_id *from, const node_id *node,
    const struct fact *x, time_ms now, struct outbox *out)
{
    struct fact_peer *k = fact_peer(f, from);
    if (!budget_take(&k->asked, 1, FACT_ASKS_PER_S, FACT_ASKS_PER_S, now))
        return;
    k->answers_until = now + FACT_GAP_MS;
    if (x)
        fact_ask(x, from, out);
    else
        outbox_add(out, from, MESSAGE_FACT_PULL, false, node->b, ID_BYTES);
}

/* After a restore the members hold a fact of ours with a later version, and would ignore ours. So
 * we continue from that version. Only we can have signed it. */
static void own_fact_heard(struct facts *f, const struct fact_record *said, time_ms now,
    struct outbox *out, struct fact_news *news)
{
    struct fact *x = facts_find(f, &f->opt.self);
    if (said->epoch > f->opt.epoch)
        news->own_epoch = said->epoch;
    f->opt.epoch = said->epoch;
    f->version = said->version;
    if (x)
        fact_publish(f, x, fact_head(&x->is), fact_annex(&x->is), false, now, out);
}

/* Takes `said` over. */
static void other_fact_heard(struct facts *f, const node_id *from, struct fact_record *said,
    time_ms now, struct outbox *out, struct fact_news *news)
{
    struct fact *x = facts_find(f, &said->node);
    struct fact_peer *k = fact_peer(f, from);
    /* What a node fetches after its start, the others have. */
    bool fetched = !x && now < k->answers_until && !ID_EQ(from, &said->node);
    if (!x)
        x = fact_add(f, &said->node, now);
    struct gossip_action told = {.type = GA_FACT,
        .member = said->node,
        .number = said->epoch,
        .new_annex = said->annex != x->is.annex};
    buf_add(&told.bytes, said->head, said->head_n);
    if (told.new_annex && said->annex)
        buf_add(&told.annex, said->annex->p, said->annex->n);
    VEC_PUSH(news, told);
    fact_put(f, x, said);
    k->progress = true;
    f->heard_at = now;
    if (!fetched && fact_relay_is_used(&f->opt.peers))
        fact_forward(f, x, now, out);
}

/* Whether this version is news, and by which key it must be signed. */
static bool fact_is_news(
    const struct facts *f, const struct fact_record *said, struct key_public *ret_key)
{
    const struct fact *x = facts_find(f, &said->node);
    struct member_record m;
    if (ID_EQ(&said->node, &f->opt.self)) {
        crypto_key_public(&f->opt.identity, ret_key);
        return fact_order(said, f->opt.epoch, f->version) > 0;
    }
    if ((x && fact_order(&x->is, said->epoch, said->version) >= 0) ||
        map_get(&f->gone, said->node.b, ID_BYTES) ||
        !f->opt.view->member_get(f->opt.view->ctx, &said->node, &m) || m.removed)
        return false;
    *ret_key = m.key;
    return true;
}

/* A relay may have stored bad steps that led to the right result for it, so a delta that fails is
 * followed by a request for the whole fact. */
static int fact_heard(struct facts *f, const node_id *from, const struct message *msg, time_ms now,
    struct outbox *out, struct fact_news *news)
{
    static const struct fact_record none;
    struct fact_record said;
    struct key_public key;
    if (!fact_header_decode(msg, &said))
        return -ERR_SYNTAX;
    if (!fact_is_news(f, &said, &key))
        return 0;
    struct fact *x = facts_find(f, &said.node);
    const struct fact_record *have = x ? &x->is : &none;
    if (x && !fact_has_room(x, now))
        return -ERR_LIMIT;
    if (!fact_applies(msg, &said, have)) {
        fact_fetch(f, from, &said.node, x, now, out);
        return 0;
    }
    if (x)
        x->room--;
    int r = !fact_decode(msg, have, &said)                  ? -ERR_SYNTAX
            : !fact_is_signed(&said, &f->opt.cluster, &key) ? -ERR_SIGNATURE
                                                            : 0;
    if (r < 0 && msg->type == MESSAGE_FACT_DELTA)
        fact_fetch(f, from, &said.node, NULL, now, out);
    else if (r == 0 && ID_EQ(&said.node, &f->opt.self))
        own_fact_heard(f, &said, now, out, news);
    else if (r == 0 &&
             f->bytes - fact_record_bytes(have) + fact_record_bytes(&said) > FACTS_BYTES_MAX)
        r = -ERR_LIMIT;
    else if (r == 0)
        other_fact_heard(f, from, &said, now, out, news);
    fact_record_done(&said);
    return r;
}

static int piece_heard(struct facts *f, const node_id *from, const struct message *msg, time_ms now,
    struct outbox *out, struct fact_news *news)
{
    struct buf body = BUF_INIT;
    int r = fact_pieces_take(&f->pieces, from, msg, &body);
    if (body.n)
        r = fact_heard(
            f, from, &(struct message){MESSAGE_FACT_DELTA, body.p, body.n}, now, out, news);
    buf_done(&body);
    return r;
}

/* --- digests ---------------------------------------------------------------------------------- */

static int fact_by_node(const void *a, const void *b)
{
    const struct fact *const *x = a, *const *y = b;
    return ID_CMP(&(*x)->is.node, &(*y)->is.node);
}

/* All facts, sorted by node; until one is added or forgotten. */
static struct fact **facts_sorted(struct facts *f, size_t *ret_n)
{
    void *p;
    *ret_n = f->of.n;
    if (f->sorted)
        return f->sorted;
    f->sorted = mem_alloc((f->of.n + 1) * sizeof(*f->sorted));
    for (size_t i = 0, n = 0; map_each(&f->of, &i, NULL, NULL, &p);)
        f->sorted[n++] = p;
    qsort(f->sorted, f->of.n, sizeof(*f->sorted), fact_by_node);
    return f->sorted;
}

/* All versions; of very many a drawn part. Parts overlap by one, so no id lies between two. */
static void facts_digest(struct facts *f, const node_id *to, struct outbox *out)
{
    struct buf body = BUF_INIT;
    size_t n, first = 0;
    struct fact **l = facts_sorted(f, &n);
    node_id low = {{0}}, high;
    memset(high.b, 0xff, sizeof(high.b));
    if (n > FACT_DIGEST_MAX) {
        uint64_t x;
        f->opt.entropy.fill(f->opt.entropy.ctx, &x, sizeof(x));
        first = x % (n / (FACT_DIGEST_MAX - 1) + 1) * (FACT_DIGEST_MAX - 1);
        first = first < n - FACT_DIGEST_MAX ? first : n - FACT_DIGEST_MAX;
        if (first > 0)
            low = l[first]->is.node;
        if (first + FACT_DIGEST_MAX < n)
            high = l[first + FACT_DIGEST_MAX - 1]->is.node;
        n = FACT_DIGEST_MAX;
    }
    buf_add(&body, low.b, sizeof(low.b));
    buf_add(&body, high.b, sizeof(high.b));
    for (size_t i = 0; i < n; i++)
        fact_version_encode(&l[first + i]->is, &body);
    outbox_add(out, to, MESSAGE_FACT_DIGEST, false, body.p, body.n);
    buf_done(&body);
}

void facts_summary(const struct facts *f, struct buf *ret)
{
    buf_add(ret, f->sum, sizeof(f->sum));
}

/* Among many, two nodes seldom meet again: the pace is one for all members. */
static bool digest_is_due(const struct facts *f, const struct fact_peer *k, time_ms now)
{
    if (fact_relay_is_used(&f->opt.peers))
        return now - f->digest_at >= (now - f->heard_at < FACT_SETTLE_MS ? 2 : 1) * FACT_GAP_MS;
    return !f->asked || ID_CMP(&f->opt.self, &k->id) < 0 || now - k->differs_since >= FACT_TURN_MS;
}

int facts_summary_heard(struct facts *f, const node_id *from, const uint8_t *p, size_t n,
    time_ms now, struct outbox *out)
{
    if (n != FACTS_SUMMARY_BYTES)
        return -ERR_SYNTAX;
    struct fact_peer *k = fact_peer(f, from);
    if (memcmp(p, f->sum, sizeof(f->sum)) == 0) {
        k->differs_since = TIME_NEVER;
        k->gap_ms = FACT_GAP_MS;
        if (now >= k->ask_at && now - k->served.at >= FACT_GAP_MS)
            free(map_remove(&f->peers, from->b, ID_BYTES));
        return 0;
    }
    if (k->differs_since == TIME_NEVER)
        k->differs_since = now;
    if (now < k->ask_at || !digest_is_due(f, k, now))
        return 0;
    if (k->progress)
        k->gap_ms = FACT_GAP_MS;
    k->progress = false;
    k->ask_at = now + k->gap_ms;
    k->gap_ms = k->gap_ms * 2 < FACT_GAP_MAX_MS ? k->gap_ms * 2 : FACT_GAP_MAX_MS;
    f->asked = true;
    f->digest_at = now;
    k->answers_until = now + FACT_GAP_MS;
    facts_digest(f, from, out);
    return 0;
}

/* Takes n bytes of what a member may be sent. */
static bool fact_allow(struct fact_peer *k, size_t n, time_ms now)
{
    return budget_borrow(&k->served, n, FACT_SERVE_BYTES_PER_S, FACT_ANSWER_BYTES_MAX, now);
}

static void fact_serve(
    struct fact_peer *k, const struct fact *x, uint64_t base, time_ms now, struct outbox *out)
{
    if (fact_allow(k, fact_encoded_bytes(&x->is, base), now))
        fact_send(x, base, &k->id, 1, out);
}

/* One row of a digest, and what we have of that node. Older: it is requested; newer: it is sent. */
static void digest_row(struct facts *f, struct fact_peer *k, const struct fact_record *row,
    struct buf *pull, time_ms now, struct outbox *out)
{
    const struct fact *x = facts_find(f, &row->node);
    int order = x ? fact_order(&x->is, row->epoch, row->version) : -1;
    if (order > 0)
        fact_serve(k, x, x->is.epoch == row->epoch ? row->version : 0, now, out);
    if (order >= 0 || map_get(&f->gone, row->node.b, sizeof(row->node.b)))
        return;
    if (x && x->is.annex && x->is.epoch == row->epoch)
        fact_fetch(f, &k->id, &row->node, x, now, out);
    else if (pull->n < FACT_PULL_MAX * ID_BYTES)
        buf_add(pull, row->node.b, sizeof(row->node.b));
}

/* What we have from low on, up to but not including `below` (or high), is not theirs. */
static size_t digest_missing(struct fact_peer *k, struct fact **l, size_t n, const node_id *below,
    const node_id *high, time_ms now, struct outbox *out)
{
    size_t i = 0;
    for (; i < n && (below ? ID_CMP(&l[i]->is.node, below) < 0 : ID_CMP(&l[i]->is.node, high) <= 0);
         i++)
        if (l[i]->counts)
            fact_serve(k, l[i], 0, now, out);
    return i;
}

static int digest_heard(struct facts *f, const node_id *from, const uint8_t *p, size_t n,
    time_ms now, struct outbox *out)
{
    struct bytes in = {p, n, false};
    node_id low, high, last = {{0}};
    struct buf pull = BUF_INIT;
    size_t all_n, at = 0;
    struct fact_peer *k = fact_peer(f, from);
    bytes_copy(&in, low.b, sizeof(low.b));
    bytes_copy(&in, high.b, sizeof(high.b));
    if (in.bad || in.n % FACT_VERSION_BYTES != 0 || in.n > FACT_DIGEST_MAX * FACT_VERSION_BYTES)
        return -ERR_SYNTAX;
    if (!fact_allow(k, n, now))
        return -ERR_LIMIT;
    struct fact **l = facts_sorted(f, &all_n);
    while (at < all_n && ID_CMP(&l[at]->is.node, &low) < 0)
        at++;
    for (bool first = true; in.n > 0; first = false) {
        struct fact_record row = {0};
        bytes_copy(&in, row.node.b, sizeof(row.node.b));
        row.epoch = bytes_u32(&in);
        row.version = bytes_u64(&in);
        if ((!first && ID_CMP(&row.node, &last) <= 0) || ID_CMP(&row.node, &low) < 0 ||
            ID_CMP(&row.node, &high) > 0) {
            in.bad = true;
            break;
        }
        last = row.node;
        at += digest_missing(k, l + at, all_n - at, &row.node, &high, now, out);
        at += at < all_n && ID_EQ(&l[at]->is.node, &row.node);
        digest_row(f, k, &row, &pull, now, out);
    }
    if (!in.bad)
        digest_missing(k, l + at, all_n - at, NULL, &high, now, out);
    if (pull.n > 0)
        outbox_add(out, from, MESSAGE_FACT_PULL, false, pull.p, pull.n);
    buf_done(&pull);
    return in.bad ? -ERR_SYNTAX : 0;
}

static int pull_heard(struct facts *f, const node_id *from, const uint8_t *p, size_t n, time_ms now,
    struct outbox *out)
{
    struct bytes in = {p, n, false};
    struct fact_peer *k = fact_peer(f, from);
    if (n % ID_BYTES != 0 || n > FACT_PULL_MAX * ID_BYTES)
        return -ERR_SYNTAX;
    while (in.n > 0) {
        node_id id;
        bytes_copy(&in, id.b, sizeof(id.b));
        const struct fact *x = facts_find(f, &id);
        if (x)
            fact_serve(k, x, 0, now, out);
    }
    return 0;
}

int facts_message(struct facts *f, const node_id *from, const struct message *msg, time_ms now,
    struct outbox *out, struct fact_news *news)
{
    switch (msg->type) {
    case MESSAGE_FACT:
    case MESSAGE_FACT_DELTA:
        return fact_heard(f, from, msg, now, out, news);
    case MESSAGE_FACT_PIECE:
        return piece_heard(f, from, msg, now, out, news);
    case MESSAGE_FACT_DIGEST:
        return digest_heard(f, from, msg->body, msg->n, now, out);
    case MESSAGE_FACT_PULL:
        return pull_heard(f, from, msg->body, msg->n, now, out);
    default:
        return -ERR_SYNTAX;
    }
}

/* --- lives ------------------------------------------------------------------------------------ */

void facts_member(struct facts *f, const node_id *id, enum member_state state, time_ms now)
{
    bool is_gone = state == MEMBER_DEAD || state == MEMBER_LEFT;
    struct fact *x = facts_find(f, id);
    struct gone *g = map_get(&f->gone, id->b, sizeof(id->b));
    if (is_gone && !g) {
        g = MEM_NEW(struct gone);
        *g = (struct gone){*id, now + FACT_KEEP_MS};
        map_set(&f->gone, id->b, sizeof(id->b), g);
        f->forget_at = g->until < f->forget_at ? g->until : f->forget_at;
    } else if (!is_gone && g) {
        free(map_remove(&f->gone, id->b, sizeof(id->b)));
    }
    if (x)
        fact_count(f, x, !is_gone);
}

static bool facts_is_member(const struct facts *f, const void *id)
{
    struct member_record m;
    return f->opt.view->member_get(f->opt.view->ctx, id, &m) && !m.removed;
}

void facts_members(struct facts *f, time_ms now, struct fact_news *news)
{
    const void *id;
    (void)now;
    for (size_t i = 0; map_each(&f->of, &i, &id, NULL, NULL);) {
        node_id copy;
        memcpy(copy.b, id, sizeof(copy.b));
        if (!ID_EQ(&copy, &f->opt.self) && !facts_is_member(f, &copy))
            facts_forget(f, &copy, news);
    }
    struct map *maps[] = {&f->gone, &f->peers};
    for (size_t m = 0; m < ARRAY_LEN(maps); m++)
        for (size_t i = 0; map_each(maps[m], &i, &id, NULL, NULL);)
            if (!facts_is_member(f, id))
                free(map_remove(maps[m], id, ID_BYTES));
}

void facts_tick(struct facts *f, time_ms now, struct outbox *out, struct fact_news *news)
{
    void *p;
    facts_relay(f, now, out);
    if (now < f->forget_at)
        return;
    f->forget_at = TIME_NEVER;
    for (size_t i = 0; map_each(&f->gone, &i, NULL, NULL, &p);) {
        struct gone *g = p;
        if (now >= g->until) {
            g->until = TIME_NEVER; /* it stays gone */
            facts_forget(f, &g->node, news);
        }
        f->forget_at = g->until < f->forget_at ? g->until : f->forget_at;
    }
}

time_ms facts_deadline(const struct facts *f)
{
    time_ms forget_at = f->gone.n > 0 ? f->forget_at : TIME_NEVER;
    return f->relay.n > 0 && f->relay.due < forget_at ? f->relay.due : forget_at;
}
