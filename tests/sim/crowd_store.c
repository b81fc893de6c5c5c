/* crowd_store.c: the crowd's changes and slots: one copy of each, and which node has stored it. */
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "crowd.h"
#include "gossip/exchange.h"
#include "gossip/packet.h"

enum { STREAM = 7 }; /* every node has this one only */

struct record_key {
    node_id origin;
    uint64_t seq;
};

static const node_id ledger;

static struct crowd_record *record_of(const struct crowd *c, const node_id *origin, uint64_t seq)
{
    struct record_key key = {*origin, seq};
    return map_get(&c->records, &key, sizeof(key));
}

static struct crowd_record *record_add(struct crowd *c, struct change_ref ref)
{
    struct record_key key = {ref.origin, ref.seq};
    struct crowd_record *r = MEM_NEW(struct crowd_record);
    *r = (struct crowd_record){.ref = ref, .made_us = c->now_us, .stored = mem_alloc(c->n)};
    map_set(&c->records, &key, sizeof(key), r);
    return r;
}

static void record_free(void *p)
{
    struct crowd_record *r = p;
    buf_done(&r->bytes);
    free(r->stored);
    free(r);
}

void crowd_records_free(struct crowd *c)
{
    map_done_with(&c->records, record_free);
}

void crowd_stored(struct crowd_node *x, const struct gossip_event *ev)
{
    struct crowd_record *r = ev->slot ? record_of(x->crowd, &ledger, ev->slot->number)
                                      : record_of(x->crowd, &ev->change->origin, ev->change->seq);
    if (r->stored[x->index])
        abort(); /* gossip hands each record over once */
    r->stored[x->index] = true;
    r->stored_n++;
    r->last_us = x->crowd->now_us;
    x->slots += ev->slot != NULL;
}

/* --- making records --------------------------------------------------------------------------- */

const struct crowd_record *crowd_change(struct crowd_node *x, size_t text_bytes)
{
    struct change *c = change_new();
    struct object *o = MEM_NEW(struct object);
    char *text = memset(mem_alloc(text_bytes + 1), 'x', text_bytes);
    hlc clock = x->last ? x->last->ref.hlc : 0;
    memcpy(c->cluster.b, x->crowd->node[0].member.id.b, ID_BYTES);
    c->origin = x->member.id;
    c->stream = STREAM;
    c->seq = x->last ? x->last->ref.seq + 1 : 1;
    if (x->last)
        c->prev = x->last->ref.id;
    c->hlc = hlc_now(&clock, crowd_now(x->crowd));
    o->kind = KIND_SWITCH;
    o->name = mem_strdup("s");
    o->spec = value_map();
    value_set_text(o->spec, "note", text);
    free(text);
    change_add_put(c, o, NULL, 0);
    if (change_seal(c, &x->identity, NULL) < 0)
        abort();
    struct crowd_record *r = record_add(
        x->crowd, (struct change_ref){c->hlc, c->origin, c->stream, c->seq, c->id});
    change_encode(c, &r->bytes);
    x->last = r;
    crowd_step(x, &(struct gossip_event){.type = GE_STORED, .change = c});
    change_free(c);
    return r;
}

/* Signed with the founder's key, whoever sends it: ballots are not simulated here. */
const struct crowd_record *crowd_slot(struct crowd_node *x)
{
    struct crowd *c = x->crowd;
    struct slot s = {.number = x->slots + 1, .granted = true, .change = {{1}}};
    if (c->last_slot)
        memcpy(s.prev, c->last_slot->ref.id.b, sizeof(s.prev));
    slot_sign(&s, &c->node[0].member.id, &c->node[0].identity);
    struct crowd_record *r = record_add(c, (struct change_ref){.seq = s.number});
    slot_hash(&s, r->ref.id.b);
    slot_encode(&s, &r->bytes);
    c->last_slot = r;
    crowd_step(x, &(struct gossip_event){.type = GE_STORED, .slot = &s});
    slot_done(&s);
    return r;
}

/* --- counting what is sent -------------------------------------------------------------------- */

static void count_payloads(struct crowd *c, const struct message *m)
{
    struct record rec;
    struct item item;
    struct fragment fragment;
    if ((m->type == MESSAGE_CHANGE || m->type == MESSAGE_SLOT) &&
        record_decode(m->body, m->n, &rec))
        record_of(c, &rec.key.origin, rec.seq)->bytes_sent += rec.n;
    if (m->type == MESSAGE_FRAGMENT && fragment_decode(m->body, m->n, &fragment))
        record_of(c, &fragment.head.key.origin, fragment.head.seq)->bytes_sent += fragment.n;
    if (m->type != MESSAGE_BATCH)
        return;
    for (struct bytes in = {m->body + BATCH_HEAD, m->n - BATCH_HEAD, false}; item_next(&in, &item);)
        record_of(c, &item.key.origin, item.seq)->bytes_sent += item.n;
}

void crowd_count(struct crowd *c, const uint8_t *packet, size_t n)
{
    struct message m;
    bool bad = false;
    if (packet[0] != PACKET_TRANSPORT)
        return;
    packet += PACKET_TRANSPORT_HEAD;
    n -= PACKET_TRANSPORT_MORE;
    while (message_next(&packet, &n, &m, &bad)) {
        c->messages[m.type]++;
        c->message_bytes[m.type] += MESSAGE_HEAD + m.n;
        count_payloads(c, &m);
    }
}

/* --- the view --------------------------------------------------------------------------------- */

static bool member_each(void *ctx, size_t *cursor, struct member_record *ret)
{
    const struct crowd_node *x = ctx;
    if (*cursor >= x->crowd->n)
        return false;
    *ret = x->crowd->node[(*cursor)++].member;
    return true;
}

static bool member_get(void *ctx, const node_id *id, struct member_record *ret)
{
    const struct crowd_node *x = ctx, *found = crowd_find(x->crowd, id);
    if (found)
        *ret = found->member;
    return found != NULL;
}

static uint64_t stream_limit(void *ctx, const node_id *origin, uint64_t stream)
{
    (void)ctx, (void)origin, (void)stream;
    return UINT64_MAX;
}

static bool change_each(void *ctx, size_t *cursor, struct change_ref *ret)
{
    const struct crowd_node *x = ctx;
    for (void *p; map_each(&x->crowd->records, cursor, NULL, NULL, &p);) {
        const struct crowd_record *r = p;
        *ret = r->ref;
        if (r->ref.stream == STREAM && r->stored[x->index])
            return true;
    }
    return false;
}

static int change_bytes(
    void *ctx, const node_id *origin, uint64_t stream, uint64_t seq, struct buf *ret)
{
    const struct crowd_node *x = ctx;
    const struct crowd_record *r = record_of(x->crowd, origin, seq);
    if (!r || r->ref.stream != stream || !r->stored[x->index])
        return -ERR_NOT_FOUND;
    buf_add(ret, r->bytes.p, r->bytes.n);
    return 0;
}

static uint64_t slot_last(void *ctx)
{
    const struct crowd_node *x = ctx;
    return x->slots;
}

static int slot_bytes(void *ctx, uint64_t number, struct buf *ret)
{
    return change_bytes(ctx, &ledger, 0, number, ret);
}

/* Nobody joins, so there are no tokens. */
struct gossip_view crowd_view(struct crowd_node *x)
{
    return (struct gossip_view){.ctx = x,
        .member_each = member_each,
        .member_get = member_get,
        .stream_limit = stream_limit,
        .change_each = change_each,
        .change_bytes = change_bytes,
        .slot_last = slot_last,
        .slot_bytes = slot_bytes};
}
