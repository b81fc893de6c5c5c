/* liar_says.c: messages in their right form, with ids, numbers and bytes that may be anybody's. */
#include "agent/cluster/change_log.h"
#include "agent/cluster/members.h"
#include "agent/cluster/quorum.h"
#include "agent/peers/protocol.h"
#include "gossip/bindings/bindings_inner.h"
#include "gossip/exchange.h"
#include "gossip/member/rumor.h"
#include "gossip/packet.h"
#include "liar.h"
#include "mouth.h"

/* What a message is made of. */
struct mouth {
    struct cnode *n;
    struct cnode *to;
    struct gossip *g;
    struct rng *dice;
    struct buf body;
};

static uint64_t below(struct mouth *m, uint64_t n)
{
    return rng_below(m->dice, n);
}

/* --- parts ---------------------------------------------------------------------------------------
 */

static uint64_t number(struct mouth *m, uint64_t max)
{
    switch (below(m, 5)) {
    case 0:
        return max;
    case 1:
        return max - 1;
    case 2:
        return rng_next(m->dice) & max;
    default:
        return below(m, 12);
    }
}

static uint32_t number32(struct mouth *m)
{
    return (uint32_t)number(m, UINT32_MAX);
}

/* Mostly one of the cluster's. */
static node_id node(struct mouth *m)
{
    struct cluster *c = m->n->c;
    const struct cnode *x = &c->node[below(m, c->net.n)];
    node_id id = {{0}};
    if (x->t.agent != NULL && below(m, 10) != 0)
        return x->t.agent->identity.self;
    if (below(m, 2))
        rng_bytes(m->dice, id.b, sizeof(id.b));
    return id;
}

static void noise(struct mouth *m, size_t n)
{
    uint8_t p[256];
    rng_bytes(m->dice, p, n);
    buf_add(&m->body, p, n);
}

/* A change that is in the history, or nothing. */
static const struct history_row *row(struct mouth *m)
{
    const struct history *h = m->n->t.agent->history;
    return h->n ? &h->v[below(m, h->n)] : NULL;
}

static struct stream_key stream(struct mouth *m)
{
    const struct history_row *x = row(m);
    struct stream_key key = {node(m), number(m, UINT64_MAX)};
    if (x != NULL && below(m, 4) != 0)
        key = (struct stream_key){x->origin, x->stream};
    if (below(m, 8) == 0)
        key = (struct stream_key){0}; /* the ledger */
    else if (ID_IS_ZERO(&key.origin))
        key.origin = m->n->t.agent->identity.self;
    return key;
}

/* What is stored of a change or slot. */
static struct buf stored(struct mouth *m, const struct stream_key *key, uint64_t seq)
{
    const struct gossip_view *v = mouth_view(m->g);
    struct buf b = BUF_INIT;
    if (stream_key_is_ledger(key))
        v->slot_bytes(v->ctx, seq, &b);
    else
        v->change_bytes(v->ctx, &key->origin, key->stream, seq, &b);
    return b;
}

/* --- members -------------------------------------------------------------------------------------
 */

static void rumors(struct mouth *m, size_t n_max)
{
    for (size_t n = below(m, n_max + 1); n > 0; n--) {
        struct rumor r = {.member = node(m),
            .by = node(m),
            .state = MEMBER_ALIVE + (unsigned)below(m, 4),
            .epoch = number32(m),
            .incarnation = number32(m)};
        if (below(m, 2))
            r.at = net_endpoint(&m->n->c->net, (unsigned)below(m, m->n->c->net.n), 0);
        rumor_pack(&m->body, &r);
    }
}

static void say_probe(struct mouth *m, enum message_type type)
{
    uint8_t summary[32];
    node_id id = node(m);
    pack_uint(&m->body, number32(m));
    if (type != MESSAGE_PING)
        pack_bin(&m->body, id.b, sizeof(id.b));
    if (type == MESSAGE_PING || type == MESSAGE_ACK) {
        rng_bytes(m->dice, summary, sizeof(summary));
        pack_uint(&m->body, number32(m));
        pack_uint(&m->body, number32(m));
        pack_uint(&m->body, number(m, UINT64_MAX));
        pack_bin(&m->body, summary, below(m, 3) ? sizeof(summary) : 0);
    }
    rumors(m, RUMORS_RIDING_MAX);
}

static void say_rumor(struct mouth *m, enum message_type type)
{
    (void)type;
    pack_bool(&m->body, below(m, 2));
    rumors(m, 20);
}

/* --- replication ---------------------------------------------------------------------------------
 */

static void say_record(struct mouth *m, enum message_type type)
{
    struct record r = {.flags = (uint8_t)number(m, UINT8_MAX),
        .key = stream(m),
        .seq = 1 + number(m, UINT64_MAX - 1)};
    if (type == MESSAGE_SLOT)
        r.key = (struct stream_key){0};
    else if (stream_key_is_ledger(&r.key))
        r.key.origin = m->n->t.agent->identity.self;
    struct buf b = stored(m, &r.key, 1 + below(m, 20));
    r.p = b.p;
    r.n = b.n;
    if (type == MESSAGE_ANNOUNCE)
        announce_encode(&m->body, &r);
    else if (type == MESSAGE_FRAGMENT && r.n > 0)
        fragment_encode(&m->body, &r, (unsigned)below(m, fragments_in(r.n)));
    else if (type == MESSAGE_GAPS)
        gaps_encode(&m->body, &r, (uint16_t)number(m, UINT16_MAX));
    else
        record_encode(&m->body, &r);
    buf_done(&b);
}

static void say_receipt(struct mouth *m, enum message_type type)
{
    struct stream_key key = stream(m);
    (void)type;
    bytes_add_u8(&m->body, (uint8_t)number(m, UINT8_MAX));
    stream_key_encode(&m->body, &key);
    bytes_add_u64(&m->body, number(m, UINT64_MAX));
}

static void say_digest(struct mouth *m, enum message_type type)
{
    (void)type;
    noise(m, 16);
    for (size_t n = below(m, 17); n > 0; n--) {
        struct stream_key key = stream(m);
        stream_key_encode(&m->body, &key);
        bytes_add_u64(&m->body, number(m, UINT64_MAX));
    }
}

static void entries(struct mouth *m)
{
    for (size_t n = below(m, 40); n > 0; n--) {
        struct vector_entry e = {.key = stream(m),
            .seq = number(m, UINT64_MAX),
            .flags = (uint8_t)(below(m, 4) == 0 ? ENTRY_FORKED : 0)};
        rng_bytes(m->dice, e.id, sizeof(e.id));
        vector_entry_encode(&m->body, &e);
    }
}

static void say_vector(struct mouth *m, enum message_type type)
{
    unsigned kind = 1 + (unsigned)below(m, 3);
    (void)type;
    bytes_add_u8(&m->body, (uint8_t)kind);
    if (kind == VECTOR_BUCKETS_ASK) {
        for (unsigned i = (unsigned)below(m, 8); i < VECTOR_BUCKETS;
             i += 1 + (unsigned)below(m, 50)) {
            bytes_add_u8(&m->body, (uint8_t)i);
            noise(m, BUCKET_SUM_BYTES);
        }
        return;
    }
    if (kind == VECTOR_ENTRIES_ASK) {
        bytes_add_u16(&m->body, 256);
        for (unsigned i = 0; i < 256; i++) {
            bytes_add_u8(&m->body, (uint8_t)i);
            bytes_add_u8(&m->body, (uint8_t)below(m, 2));
        }
    }
    entries(m);
}

static void say_pull(struct mouth *m, enum message_type type)
{
    (void)type;
    bytes_add_u32(&m->body, number32(m));
    bytes_add_u8(&m->body, (uint8_t)below(m, 2));
    for (size_t n = below(m, 257); n > 0; n--) {
        struct want w = {.key = stream(m), .after = number(m, UINT64_MAX), .offset = number32(m)};
        want_encode(&m->body, &w);
    }
}

static void say_batch(struct mouth *m, enum message_type type)
{
    (void)type;
    bytes_add_u32(&m->body, number32(m));
    bytes_add_u8(&m->body, (uint8_t)below(m, 4));
    for (size_t n = below(m, 10); n > 0; n--) {
        struct stream_key key = stream(m);
        uint64_t seq = 1 + below(m, 20);
        struct buf b = stored(m, &key, seq);
        struct item x = {
            .key = key, .seq = seq, .total = (uint32_t)b.n, .p = b.p, .n = (uint32_t)b.n};
        if (b.n > 0)
            item_encode(&m->body, &x);
        buf_done(&b);
    }
}

/* --- facts ---------------------------------------------------------------------------------------
 */

static void version(struct mouth *m, const node_id *id)
{
    buf_add(&m->body, id->b, sizeof(id->b));
    bytes_add_u32(&m->body, number32(m));
    bytes_add_u64(&m->body, number(m, UINT64_MAX));
}

/* Signed as one of its own; what it says of others nobody can sign. */
static void say_fact(struct mouth *m, enum message_type type)
{
    static const char context[] = "kar fact 1";
    const struct agent *a = m->n->t.agent;
    uint8_t signature[SIGNATURE_BYTES];
    struct buf b = BUF_INIT;
    node_id id = below(m, 4) ? a->identity.self : node(m);
    (void)type;
    version(m, &id);
    buf_add(&b, context, sizeof(context));
    buf_add(&b, a->identity.cluster.b, sizeof(a->identity.cluster.b));
    buf_add(&b, m->body.p, m->body.n);
    struct value *v = value_map();
    value_set_int(v, below(m, 2) ? "objects" : "vnis", (int64_t)number(m, INT64_MAX));
    value_set(
        v, "bindings", value_printf("%016llx%02x%016llx", 1ull, (unsigned)below(m, 64), ~0ull));
    value_add(value_set(value_set(v, "alerts", value_map()), "sent", value_list()), value_list());
    struct buf blob = BUF_INIT;
    value_to_msgpack(v, &blob);
    value_free(v);
    buf_add(&b, blob.p, blob.n);
    crypto_sign_message(&a->identity.key, b.p, b.n, signature);
    buf_add(&m->body, signature, sizeof(signature));
    buf_add(&m->body, blob.p, blob.n);
    buf_done(&blob);
    buf_done(&b);
}

static void say_fact_digest(struct mouth *m, enum message_type type)
{
    uint8_t low[ID_BYTES] = {0}, high[ID_BYTES];
    (void)type;
    memset(high, 0xff, sizeof(high));
    buf_add(&m->body, low, sizeof(low));
    buf_add(&m->body, high, sizeof(high));
    node_id id = node(m);
    if (below(m, 2))
        version(m, &id);
}

static void say_fact_pull(struct mouth *m, enum message_type type)
{
    (void)type;
    for (size_t n = 1 + below(m, 64); n > 0; n--) {
        node_id id = node(m);
        buf_add(&m->body, id.b, sizeof(id.b));
    }
}

/* --- bindings --- */

static const object_id overlay = {{0xb1}};

/* The receiver gets an overlay of all nodes and a guest, or it would ignore the message. */
static const struct overlay *overlay_of_receiver(struct mouth *m)
{
    struct agent *a = m->to->t.agent;
    node_id all[16];
    size_t n = 0;
    if (!a->gossip)
        return NULL;
    struct bindings *b = gossip_bindings(a->gossip);
    for (; n < a->members->n && n < ARRAY_LEN(all); n++)
        all[n] = a->members->v[n]->is.id;
    bindings_overlay_set(b, &overlay, all, n, agent_now(a));
    bindings_overlay_ready(b, &overlay);
    bindings_learn(
        b, &overlay, &(struct mac){{2, [5] = (uint8_t)below(m, 4)}}, NULL, 1, agent_now(a));
    net_wake(&m->n->c->net, m->to->i);
    return bindings_overlay(b, &overlay);
}

/* Mostly it fits the receiver's copy, and the pull that is open for it. */
static void say_bindings(struct mouth *m, enum message_type type)
{
    const struct overlay *o = overlay_of_receiver(m);
    struct bindings_delta d = {overlay, below(m, 2) ? m->n->t.agent->identity.self : node(m)};
    const struct table *t = o && below(m, 4) ? overlay_table(o, &d.origin) : NULL;
    uint64_t n = below(m, 20);
    (void)type;
    d.run = t && t->run ? t->run : number(m, UINT64_MAX);
    d.request = t ? t->request : number32(m);
    d.base = !t ? number(m, UINT64_MAX) : t->request ? 0 : t->version;
    d.to = d.base + n + 1;
    d.head = below(m, 4) ? d.to : UINT64_MAX;
    delta_encode(&m->body, &d);
    for (uint64_t i = 1; i <= n; i++) {
        struct delta_entry x = {.version = d.base + i, .moves = number32(m), .mac = {{2}}};
        x.state = (uint8_t)below(m, ADVERT_STATES);
        x.mac.b[5] = (uint8_t)below(m, 4);
        if (below(m, 2))
            x.ip = (struct ip){4, {10, 0, 0, (uint8_t)below(m, 4)}};
        delta_entry_encode(&m->body, &x);
    }
}

static void say_bindings_request(struct mouth *m, enum message_type type)
{
    const struct overlay *o = overlay_of_receiver(m);
    struct delta_pull x = {overlay, node(m), o ? o->own.run : 0};
    x.after = number(m, UINT64_MAX);
    x.since = number(m, UINT64_MAX);
    x.request = number32(m);
    if (type == MESSAGE_BINDINGS_PULL)
        delta_pull_encode(&m->body, &x);
    else
        buf_add(&m->body, overlay.b, sizeof(overlay.b));
}

/* --- questions, joining, removal -----------------------------------------------------------------
 */

static void say_call(struct mouth *m, enum message_type type)
{
    uint8_t kind = (uint8_t)below(m, type == MESSAGE_CALL ? 3 : 4);
    bytes_add_u8(&m->body, kind);
    bytes_add_u64(&m->body,
        below(m, 2) ? number(m, UINT64_MAX) : (uint64_t)(1 + below(m, 4)) << 32 | below(m, 50));
    if (type == MESSAGE_ANSWER && kind == 2)
        bytes_add_u16(&m->body, (uint16_t)below(m, ERR_COUNT));
    if (kind == 0 && type == MESSAGE_CALL) {
        const char *question = m->body.p[m->body.n - 1] % 2
                                   ? "{\"id\":1,\"method\":\"status\",\"params\":{}}"
                                   : "{\"id\":1,\"method\":\"alert.test\",\"params\":{}}";
        bytes_add_u32(&m->body, (uint32_t)strlen(question));
        bytes_add_u32(&m->body, 0);
        buf_add_str(&m->body, question);
    } else if (kind == 2 && type == MESSAGE_ANSWER) {
        bytes_add_u32(&m->body, 2);
        bytes_add_u32(&m->body, 0);
        buf_add(&m->body, "{}", 2);
    } else if (kind == 1 || kind == 3) {
        if (type == MESSAGE_CALL || kind == 3)
            bytes_add_u32(&m->body, number32(m) / GOSSIP_CALL_MAX * GOSSIP_CALL_MAX);
    }
}

static void say_relay(struct mouth *m, enum message_type type)
{
    struct endpoint at = net_endpoint(&m->n->c->net, (unsigned)below(m, m->n->c->net.n), 0);
    static const uint8_t types[] = {PACKET_HELLO, PACKET_ANSWER, PACKET_REQUEST, PACKET_JOINED};
    node_id creator = node(m);
    (void)type;
    bytes_add_endpoint(&m->body, &at);
    bytes_add_u32(&m->body, (uint32_t)types[below(m, 4)] << 24);
    buf_add(&m->body, creator.b, sizeof(creator.b));
    noise(m, PACKET_HELLO_BYTES - 4 - ID_BYTES);
}

/* Nothing; a slot that is none of its receiver's; or one of its own making. */
static void say_removed(struct mouth *m, enum message_type type)
{
    const struct agent *a = m->n->t.agent;
    static const struct stream_key ledger;
    struct slot s = {.number = 1 + below(m, 50), .granted = true};
    (void)type;
    if (below(m, 3) == 0)
        return;
    if (below(m, 2)) {
        struct buf b = stored(m, &ledger, 1 + below(m, 10));
        buf_add(&m->body, b.p, b.n);
        buf_done(&b);
        return;
    }
    const struct cluster_member *x = a->members->v[below(m, a->members->n)];
    VEC_PUSH(&s.removals, ((struct removal){.node = x->is.id, .key = x->is.key}));
    slot_sign(&s, &a->identity.self, &a->identity.key);
    slot_encode(&s, &m->body);
    slot_done(&s);
}

/* --- the ledger --- */

/* The next slot, in which it makes itself the only acceptor, perhaps of a new line. */
static void usurp(struct mouth *m, struct slot *ret)
{
    const struct agent *a = m->n->t.agent;
    const struct cluster_member *x = a->members->v[below(m, a->members->n)];
    ledger_next(a->ledger, ret);
    ret->voted = true;
    ret->line = below(m, 2);
    ret->acceptors.n = 1;
    crypto_key_public(&a->identity.key, &ret->acceptors.v[0].key);
    if (below(m, 2)) {
        rng_bytes(m->dice, ret->change.b, HASH_BYTES);
        VEC_PUSH(&ret->removals, ((struct removal){.node = x->is.id, .key = x->is.key}));
    }
    slot_decide_alone(ret, &a->identity.cluster, &a->identity.self, &a->identity.key);
}

static void say_usurped(struct mouth *m, enum message_type type)
{
    struct buf b = BUF_INIT;
    struct slot s;
    usurp(m, &s);
    slot_encode(&s, &b);
    if (type == MESSAGE_SLOT) {
        record_encode(&m->body, &(struct record){.seq = s.number, .p = b.p, .n = b.n});
    } else {
        bytes_add_u32(&m->body, (uint32_t)b.n);
        buf_add(&m->body, b.p, b.n);
    }
    slot_done(&s);
    buf_done(&b);
}

static void say_ballot(struct mouth *m, enum message_type type)
{
    struct buf body = BUF_INIT, whole = BUF_INIT;
    struct slot s;
    struct ballot_message x = {.kind = 1 + (unsigned)below(m, BALLOT_KINDS - 1), .eligible = true};
    (void)type;
    usurp(m, &s);
    slot_body_encode(&s, &body);
    x.number = below(m, 4) ? s.number : number(m, UINT64_MAX);
    x.round = number(m, UINT64_MAX) & ~UINT64_C(4); /* mostly of one of the first places */
    memcpy(x.prev, s.prev, HASH_BYTES);
    rng_bytes(m->dice, &x.yours, sizeof(x.yours));
    x.body = body.p;
    x.body_n = x.kind == BALLOT_VOTE ? SIGNATURE_BYTES : body.n;
    ballot_message_encode(&x, &whole);
    ballot_part_encode(&whole, 0, &m->body);
    slot_done(&s);
    buf_done(&body);
    buf_done(&whole);
}

/* --- all of them ---------------------------------------------------------------------------------
 */

static const struct {
    enum message_type type;
    void (*say)(struct mouth *m, enum message_type type);
} messages[] = {
    {MESSAGE_PING, say_probe},
    {MESSAGE_ACK, say_probe},
    {MESSAGE_PING_REQ, say_probe},
    {MESSAGE_NACK, say_probe},
    {MESSAGE_RUMOR, say_rumor},
    {MESSAGE_CHANGE, say_record},
    {MESSAGE_SLOT, say_record},
    {MESSAGE_ANNOUNCE, say_record},
    {MESSAGE_DIGEST, say_digest},
    {MESSAGE_VECTOR, say_vector},
    {MESSAGE_PULL, say_pull},
    {MESSAGE_BATCH, say_batch},
    {MESSAGE_RECEIPT, say_receipt},
    {MESSAGE_FRAGMENT, say_record},
    {MESSAGE_GAPS, say_record},
    {MESSAGE_FACT, say_fact},
    {MESSAGE_FACT_DIGEST, say_fact_digest},
    {MESSAGE_FACT_PULL, say_fact_pull},
    {MESSAGE_BINDINGS, say_bindings},
    {MESSAGE_BINDINGS_PULL, say_bindings_request},
    {MESSAGE_BINDINGS_THAW, say_bindings_request},
    {MESSAGE_CALL, say_call},
    {MESSAGE_ANSWER, say_call},
    {MESSAGE_RELAY, say_relay},
    {MESSAGE_RELAYED, say_relay},
    {MESSAGE_REMOVED, say_removed},
    {MESSAGE_PROOF, say_usurped},
    {MESSAGE_SLOT, say_usurped},
    {MESSAGE_BALLOT, say_ballot},
    {MESSAGE_BALLOT, say_ballot},
};

void liar_says(struct cnode *n)
{
    struct cluster *c = n->c;
    struct cnode *to = &c->node[rng_below(&c->dice, c->net.n)];
    if (n->dead || to == n || to->t.agent == NULL || n->t.agent->gossip == NULL)
        return;
    struct mouth m = {.n = n, .to = to, .g = n->t.agent->gossip, .dice = &c->dice};
    size_t i = below(&m, ARRAY_LEN(messages));
    cnode_enter(n);
    messages[i].say(&m, messages[i].type);
    mouth_adds(m.g, &to->t.agent->identity.self, messages[i].type, m.body.p, m.body.n);
    buf_done(&m.body);
    agent_gossip_event(n->t.agent, &(struct gossip_event){.type = GE_TIMER});
    net_wake(&c->net, n->i);
}
