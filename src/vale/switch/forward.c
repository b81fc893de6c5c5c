/* forward.c: see switch/forward.h.
 *
 * Nobody waits for a receiver: a frame without room is dropped. A sender whose frames reach nobody
 * (malformed, over its limit of flooded frames, to a guest that has stopped reading) is served less
 * often, so that it takes next to none of the time that the others need. */
#include "vale/switch/forward.h"

#include <endian.h>
#include <stdlib.h>

#include "base/mem.h"
#include "vale/switch/offload.h"

enum {
    TO_ALL = 0, /* what the table says of an unknown address */
    TO_NOBODY = FDB_BAD_SOURCE,
    SECOND_NS = 1000000000,
    FLOOD_BURST_NS = SECOND_NS / 10,
    FLOOD_UNIT_BYTES = 2048, /* a larger frame counts as several */
    WASTE_FRAME_NS = 4000,   /* some hundred times what it costs to drop one */
    WASTE_UNIT_BYTES = 256,  /* checksummed in vain, which cost as much */
    WASTE_BURST_NS = 1000000,
    STALLED_NS = 1000000, /* a receiver that is merely slow has room again sooner */
    OUTBOX_FRAMES = 64,
    WAITING_BYTES_MAX = BATCH_BYTES_MAX,
};

/* Frames for one receiver, from several senders. Sending costs less per frame the more there are,
 * since their cache misses overlap. */
struct outbox {
    unsigned n;
    unsigned unflushed; /* frames */
    bool listed;        /* in `receivers` */
    bool stalled;       /* it had taken no frame for STALLED_NS at the last attempt */
    int64_t full_since; /* since when it takes no frame; 0: it does */
    struct frame frames[OUTBOX_FRAMES];
};

/* One batch on its way. */
struct sorting {
    struct batch batch;
    unsigned n;
    uint8_t to[VALE_BATCH_MAX];
    unsigned offloads; /* that any frame needs */
    bool segmented;    /* a frame refers to batch.segments */
    unsigned wasted;
    uint64_t bytes;
};

static void init(struct forwarder *f, const struct vale_switch_config *c, uint8_t index)
{
    *f = (struct forwarder){.config = *c, .index = index};
    f->outboxes = mem_alloc((UINT8_MAX + 1) * sizeof(*f->outboxes));
}

void forwarder_init(
    struct forwarder *f, const struct vale_switch_config *c, uint64_t random, int64_t now_ns)
{
    init(f, c, 0);
    f->aged_ns = now_ns;
    fdb_init(&f->fdb, random, f->by_number);
}

void forwarder_init_beside(struct forwarder *f, const struct forwarder *first, uint8_t index)
{
    init(f, &first->config, index);
    f->fdb = first->fdb;
    f->fdb.ports = f->by_number;
}

void forwarder_done(struct forwarder *f)
{
    if (f->index == 0)
        fdb_done(&f->fdb);
    free(f->outboxes);
}

void forwarder_start(struct forwarder *f, struct port *p)
{
    memset(&f->outboxes[p->number], 0, offsetof(struct outbox, frames));
    f->by_number[p->number] = f->running.v[f->running.n++] = p;
    if (p->owner == f->index)
        f->owned.v[f->owned.n++] = p;
    f->scan_ns = 0;
}

static void list_remove(struct port_list *l, const struct port *p)
{
    for (unsigned i = 0; i < l->n; i++)
        if (l->v[i] == p)
            l->v[i] = l->v[--l->n];
}

void forwarder_stop(struct forwarder *f, struct port *p)
{
    f->by_number[p->number] = NULL;
    list_remove(&f->running, p);
    list_remove(&f->owned, p);
    list_remove(&f->active, p);
}

/* --- finding the receivers -------------------------------------------------------------------- */

/* A token bucket, kept as the time up to which its tokens are spent. */
static void spend(int64_t *until_ns, int64_t cost_ns, int64_t full_ns)
{
    *until_ns = (*until_ns > full_ns ? *until_ns : full_ns) + cost_ns;
}

static bool may_flood(const struct forwarder *f, struct port *from, uint32_t bytes, int64_t now_ns)
{
    if (from->flood_ns > now_ns)
        return false;
    int64_t each_ns = SECOND_NS / f->config.flood_pps;
    spend(&from->flood_ns, each_ns * (1 + bytes / FLOOD_UNIT_BYTES), now_ns - FLOOD_BURST_NS);
    return true;
}

static inline struct fdb_query addresses_at(const uint8_t *header)
{
    uint64_t to, from;
    memcpy(&to, header, sizeof(to));
    memcpy(&from, header + 4, sizeof(from));
    return (struct fdb_query){le64toh(to) & FDB_MAC_MASK, le64toh(from) >> 16};
}

/* A frame that is malformed gets the source zero, which no frame may have. */
__attribute__((noinline)) static struct fdb_query inspect(struct sorting *s, struct frame *x)
{
    uint8_t header[FRAME_BYTES_MIN];
    struct frame_reader r = frame_reader(x);
    if (x->bytes < FRAME_BYTES_MIN || x->bytes > FRAME_BYTES_MAX || !offload_check(x))
        return (struct fdb_query){0};
    s->offloads |= offload_needs(x);
    s->segmented |= x->first < x->bytes;
    frame_read(&r, header, sizeof(header));
    return addresses_at(header);
}

static inline struct fdb_query addresses_of(struct sorting *s, struct frame *x)
{
    bool plain = x->first == x->bytes && x->first >= FRAME_BYTES_MIN &&
                 x->first <= FRAME_BYTES_MAX && !offload_is_asked(x);
    return __builtin_expect(plain, true) ? addresses_at(x->data) : inspect(s, x);
}

/* true: all frames have the addresses of the first, and the others are not filled in. */
static bool read_addresses(struct port *from, struct sorting *s, struct fdb_query *restrict ret)
{
    struct frame *v = s->batch.frames;
    struct fdb_query first = *ret = addresses_of(s, v), a = first;
    unsigned i = 1, n = s->n;
    uint64_t bytes = v->bytes;
    for (; i < n; i++) {
        a = addresses_of(s, &v[i]);
        bytes += v[i].bytes;
        if (a.to != first.to || a.from != first.from)
            break;
    }
    bool alike = i == n;
    if (!alike) {
        for (unsigned k = 1; k < i; k++)
            ret[k] = first;
        for (ret[i++] = a; i < n; i++) {
            ret[i] = addresses_of(s, &v[i]);
            bytes += v[i].bytes;
        }
    }
    vale_count(&from->counters->rx_packets, n);
    vale_count(&from->counters->rx_bytes, s->bytes = bytes);
    return alike;
}

/* Finds each frame's port. true: all go to that of the first, and the others are not filled in. */
static bool classify(struct forwarder *f, struct port *from, struct sorting *s)
{
    struct fdb_query v[VALE_BATCH_MAX];
    bool alike = read_addresses(from, s, v);
    unsigned dropped = 0;
    fdb_resolve(&f->fdb, v, alike ? 1 : s->n, from->number, s->to);
    if (alike && s->to[0] != TO_ALL && s->to[0] != TO_NOBODY)
        return true;
    if (alike)
        memset(s->to, s->to[0], s->n);
    if (memchr(s->to, TO_ALL, s->n) || memchr(s->to, TO_NOBODY, s->n))
        for (unsigned i = 0; i < s->n; i++) {
            if (s->to[i] == TO_ALL && !may_flood(f, from, s->batch.frames[i].bytes, f->now_ns))
                s->to[i] = TO_NOBODY;
            dropped += s->to[i] == TO_NOBODY;
        }
    vale_count(&from->counters->rx_dropped, dropped);
    return memcmp(s->to, s->to + 1, s->n - 1) == 0;
}

/* --- delivering ------------------------------------------------------------------------------- */

static void lock(struct port *p)
{
    if (p->shared)
        spinlock_acquire(&p->sending);
}

static void unlock(struct port *p)
{
    if (p->shared)
        spinlock_release(&p->sending);
}

static void list_receiver(struct forwarder *f, struct port *to, struct outbox *o)
{
    if (!o->listed)
        f->receivers.v[f->receivers.n++] = to;
    o->listed = true;
}

/* Sends n frames, which may be none, and flushes the port if it then has `enough` unflushed. */
static void deliver(
    struct forwarder *f, struct port *to, const struct frame *v, unsigned n, unsigned enough)
{
    struct outbox *o = &f->outboxes[to->number];
    uint64_t bytes = 0;
    if (port_has_failed(to)) {
        o->stalled = true;
        return;
    }
    lock(to);
    if (n) {
        unsigned sent = f->offloads & ~to->offloads ? offload_send(to, v, n, &bytes)
                                                    : to->ops->send(to, v, n, &bytes);
        vale_count(&to->counters->tx_packets, sent);
        vale_count(&to->counters->tx_bytes, bytes);
        vale_count(&to->counters->tx_dropped, n - sent);
        o->full_since = sent ? 0 : o->full_since ? o->full_since : f->now_ns;
        o->stalled = !sent && f->now_ns - o->full_since >= STALLED_NS;
    }
    if ((o->unflushed += n) < enough) {
        list_receiver(f, to, o);
    } else {
        o->unflushed = 0;
        if (to->ops->flush)
            to->ops->flush(to);
    }
    unlock(to);
}

/* Empties the outboxes, and gives the senders their buffers back. */
static void deliver_waiting(struct forwarder *f, unsigned enough)
{
    for (unsigned i = 0; i < f->receivers.n; i++) {
        struct outbox *o = &f->outboxes[f->receivers.v[i]->number];
        if (o->n || o->unflushed >= enough)
            deliver(f, f->receivers.v[i], o->frames, o->n, enough);
        o->n = 0;
    }
    for (unsigned i = 0; i < f->senders.n; i++)
        f->senders.v[i]->ops->release(f->senders.v[i]);
    f->senders.n = 0;
    f->waiting_bytes = 0;
}

void forwarder_flush(struct forwarder *f)
{
    deliver_waiting(f, 1);
    while (f->receivers.n)
        f->outboxes[f->receivers.v[--f->receivers.n]->number].listed = false;
}

/* Whether the port takes frames, or did until a moment ago. */
static bool enqueue(struct forwarder *f, struct port *to, const struct frame *x)
{
    struct outbox *o = &f->outboxes[to->number];
    if (o->n == OUTBOX_FRAMES) {
        deliver(f, to, o->frames, o->n, o->n);
        o->n = 0;
    }
    list_receiver(f, to, o);
    o->frames[o->n++] = *x;
    return !o->stalled;
}

/* Returns false if the frame is wasted. */
__attribute__((noinline)) static bool sort_frame(
    struct forwarder *f, const struct port *from, uint8_t number, const struct frame *x)
{
    struct port *to = f->by_number[number];
    if (number != TO_ALL)
        return to && to != from && enqueue(f, to, x);
    for (unsigned k = 0; k < f->running.n; k++)
        if (f->running.v[k] != from)
            enqueue(f, f->running.v[k], x);
    return true;
}

/* A port gets its own frames and the flooded ones in the order in which they came. */
static void sort_into_outboxes(struct forwarder *f, struct port *from, struct sorting *s)
{
    struct outbox *outboxes = f->outboxes, *own = &outboxes[from->number];
    unsigned wasted = 0;
    for (unsigned i = 0, n = s->n; i < n; i++) {
        struct outbox *o = &outboxes[s->to[i]];
        unsigned at = o->n;
        if (at == 0 || at == OUTBOX_FRAMES || o == own) {
            wasted += !sort_frame(f, from, s->to[i], &s->batch.frames[i]);
            continue;
        }
        wasted += o->stalled;
        o->n = at + 1;
        o->frames[at] = s->batch.frames[i];
    }
    s->wasted = wasted;
    f->senders.v[f->senders.n++] = from;
    if (s->segmented || f->offloads || (f->waiting_bytes += s->bytes) >= WAITING_BYTES_MAX)
        deliver_waiting(f, s->n);
}

static void deliver_batch(struct forwarder *f, struct port *from, struct sorting *s)
{
    struct port *to = f->by_number[s->to[0]];
    if (s->to[0] == TO_ALL) {
        for (unsigned k = 0; k < f->running.n; k++)
            if (f->running.v[k] != from)
                deliver(f, f->running.v[k], s->batch.frames, s->n, s->n);
    } else if (to && to != from) {
        deliver(f, to, s->batch.frames, s->n, s->n);
        s->wasted = f->outboxes[s->to[0]].stalled ? s->n : 0;
    } else {
        s->wasted = s->n;
    }
    from->ops->release(from);
}

enum turn forwarder_turn(struct forwarder *f, struct port *from, int64_t now_ns)
{
    struct sorting s;
    if (port_has_failed(from))
        return TURN_IDLE;
    /* In whole periods: a few turns in a row disturb the others less than the same spread out. */
    int64_t period_ns = now_ns - now_ns % WASTE_BURST_NS;
    if (from->waste_ns > period_ns)
        return TURN_THROTTLED;
    s.n = from->ops->receive(from, &s.batch, f->config.batch);
    if (s.n == 0)
        return TURN_IDLE;
    f->now_ns = now_ns;
    s.offloads = s.wasted = 0;
    s.segmented = false;
    bool one_receiver = classify(f, from, &s);
    f->offloads = s.offloads;
    if (one_receiver)
        deliver_batch(f, from, &s);
    else
        sort_into_outboxes(f, from, &s);
    f->offloads = 0;
    uint64_t waste = s.wasted + (s.offloads ? s.bytes / WASTE_UNIT_BYTES : 0);
    if (s.wasted > s.n / 2) /* one stalled receiver does not slow what goes to many others */
        spend(&from->waste_ns, (int64_t)waste * WASTE_FRAME_NS, period_ns - WASTE_BURST_NS);
    return TURN_FORWARDED;
}

void forwarder_tick(struct forwarder *f, int64_t now_ns)
{
    int64_t step_ns = (int64_t)f->config.ageing_s * SECOND_NS / FDB_AGE_STEPS;
    int64_t steps = f->index == 0 ? (now_ns - f->aged_ns) / step_ns : 0;
    f->aged_ns += steps * step_ns;
    for (int64_t i = 0; i < steps && i < FDB_AGE_STEPS; i++)
        fdb_age(&f->fdb);
    for (unsigned i = 0; i < f->owned.n; i++) {
        struct port *p = f->owned.v[i];
        if (!p->ops->tick || port_has_failed(p))
            continue;
        lock(p);
        p->ops->tick(p);
        unlock(p);
    }
}
