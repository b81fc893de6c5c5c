/* forward.c: see switch/forward.h.
 *
 * Nobody waits for a receiver: a frame without room is dropped. A sender whose frames reach nobody
 * (malformed, over its limit of flooded frames, to a guest that has stopped reading) is served less
 * often, so that it takes next to none of the time that the others need. */
#include "vale/switch/forward.h"

#include <endian.h>

#include "vale/switch/offload.h"

enum {
    TO_ALL = 0, /* what the table says of an unknown address */
    TO_NOBODY = UINT8_MAX,
    SECOND_NS = 1000000000,
    FLOOD_BURST_NS = SECOND_NS / 10,
    FLOOD_UNIT_BYTES = 2048, /* a larger frame counts as several */
    WASTE_FRAME_NS = 4000,   /* some hundred times what it costs to drop one */
    WASTE_UNIT_BYTES = 256,  /* checksummed in vain, which cost as much */
    WASTE_BURST_NS = 1000000,
    STALLED_NS = 1000000, /* a receiver that is merely slow has room again sooner */
};

/* One batch on its way. */
struct sorting {
    struct batch batch;
    unsigned n;
    int64_t now_ns;
    uint8_t to[VALE_BATCH_MAX];
    unsigned offloads; /* that any frame needs */
    unsigned wasted;
    uint64_t bytes;
};

void forwarder_init(
    struct forwarder *f, const struct vale_switch_config *c, uint64_t random, int64_t now_ns)
{
    *f = (struct forwarder){.config = *c, .aged_ns = now_ns};
    fdb_init(&f->fdb, random, f->by_number);
}

void forwarder_done(struct forwarder *f)
{
    fdb_done(&f->fdb);
}

void forwarder_start(struct forwarder *f, struct port *p)
{
    f->by_number[p->number] = f->running[f->running_n++] = p;
}

void forwarder_stop(struct forwarder *f, struct port *p)
{
    f->by_number[p->number] = NULL;
    for (unsigned i = 0; i < f->running_n; i++)
        if (f->running[i] == p)
            f->running[i] = f->running[--f->running_n];
}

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

struct addresses {
    uint64_t to, from;
};

static inline struct addresses addresses_at(const uint8_t *header)
{
    uint64_t to, from;
    memcpy(&to, header, sizeof(to));
    memcpy(&from, header + 4, sizeof(from));
    return (struct addresses){le64toh(to) & FDB_MAC_MASK, le64toh(from) >> 16};
}

/* A frame that is malformed gets the source zero, which no frame may have. */
__attribute__((noinline)) static struct addresses inspect(struct sorting *s, struct frame *x)
{
    uint8_t header[FRAME_BYTES_MIN];
    struct frame_reader r = frame_reader(x);
    if (x->bytes < FRAME_BYTES_MIN || x->bytes > FRAME_BYTES_MAX || !offload_check(x))
        return (struct addresses){0};
    s->offloads |= offload_needs(x);
    frame_read(&r, header, sizeof(header));
    return addresses_at(header);
}

/* Reads all headers before the first look-up, so that the cache misses of both overlap. Returns
 * whether all frames have the same addresses. */
static bool read_addresses(
    const struct forwarder *f, struct port *from, struct sorting *s, struct addresses *ret)
{
    struct addresses last = {UINT64_MAX};
    uint64_t bytes = 0;
    unsigned runs = 0;
    for (unsigned i = 0, n = s->n; i < n; i++) {
        struct frame *x = &s->batch.frames[i];
        bool plain = x->first >= FRAME_BYTES_MIN && x->bytes <= FRAME_BYTES_MAX &&
                     !offload_is_asked(x);
        struct addresses a = ret[i] = plain ? addresses_at(x->data) : inspect(s, x);
        bytes += x->bytes;
        if (a.to == last.to && a.from == last.from)
            continue;
        __builtin_prefetch(fdb_set(&f->fdb, a.to));
        __builtin_prefetch(fdb_set(&f->fdb, a.from));
        last = a;
        runs++;
    }
    vale_count(&from->counters->rx_packets, s->n);
    vale_count(&from->counters->rx_bytes, s->bytes = bytes);
    return runs == 1;
}

/* Finds each frame's port. true: all go to that of the first, and the others are not filled in. */
static bool classify(struct forwarder *f, struct port *from, struct sorting *s)
{
    struct addresses v[VALE_BATCH_MAX];
    bool alike = read_addresses(f, from, s, v), same = true;
    uint64_t learned = 0;
    unsigned dropped = 0;
    for (unsigned i = 0; i < s->n; i++) {
        uint8_t to = TO_NOBODY;
        if (v[i].from && !(v[i].from & 1)) {
            if (v[i].from != learned)
                fdb_learn(&f->fdb, learned = v[i].from, from->number);
            to = v[i].to & 1 ? TO_ALL : fdb_lookup(&f->fdb, v[i].to);
        }
        if (to == TO_ALL && !may_flood(f, from, s->batch.frames[i].bytes, s->now_ns))
            to = TO_NOBODY;
        s->to[i] = to;
        if (alike && to != TO_ALL && to != TO_NOBODY)
            break;
        dropped += to == TO_NOBODY;
        same &= to == s->to[0];
    }
    vale_count(&from->counters->rx_dropped, dropped);
    return same;
}

static void flush(struct port *p)
{
    if (p->unflushed && p->ops->flush)
        p->ops->flush(p);
    p->unflushed = 0;
}

void forwarder_flush(struct forwarder *f)
{
    for (unsigned i = 0; i < f->running_n; i++)
        flush(f->running[i]);
}

/* Whether the port takes frames, or did until a moment ago. */
static bool deliver(const struct sorting *s, const struct port *from, struct port *to,
    const struct frame *v, unsigned n)
{
    uint64_t bytes = 0;
    if (!to || to == from || port_has_failed(to))
        return false;
    unsigned sent = s->offloads & ~to->offloads ? offload_send(to, v, n, &bytes)
                                                : to->ops->send(to, v, n, &bytes);
    if ((to->unflushed += n) >= s->n)
        flush(to);
    vale_count(&to->counters->tx_packets, sent);
    vale_count(&to->counters->tx_bytes, bytes);
    vale_count(&to->counters->tx_dropped, n - sent);
    to->full_since = sent ? 0 : to->full_since ? to->full_since : s->now_ns;
    return sent || s->now_ns - to->full_since < STALLED_NS;
}

/* Links the frames into a list for each destination. A port gets its own and the flooded ones in
 * one go, in the order in which they came. */
static void deliver_mixed(struct forwarder *f, const struct port *from, struct sorting *s)
{
    uint16_t first[UINT8_MAX + 1], next[VALE_BATCH_MAX];
    struct frame share[VALE_BATCH_MAX];
    memset(first, 0xff, sizeof(first));
    for (unsigned i = s->n; i--;) {
        next[i] = first[s->to[i]];
        first[s->to[i]] = (uint16_t)i;
        s->wasted += s->to[i] != TO_ALL;
    }
    for (unsigned k = 0; k < f->running_n; k++) {
        struct port *to = f->running[k];
        unsigned own = first[to->number], flooded = first[TO_ALL], n = 0, own_n = 0;
        while (own != flooded) { /* equal only at the end of both */
            unsigned *list = own < flooded ? &own : &flooded;
            own_n += own < flooded;
            share[n++] = s->batch.frames[*list];
            *list = next[*list];
        }
        if (n && deliver(s, from, to, share, n))
            s->wasted -= own_n;
    }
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
    s.now_ns = now_ns;
    s.offloads = s.wasted = 0;
    if (!classify(f, from, &s))
        deliver_mixed(f, from, &s);
    else if (s.to[0] == TO_ALL)
        for (unsigned k = 0; k < f->running_n; k++)
            deliver(&s, from, f->running[k], s.batch.frames, s.n);
    else if (!deliver(&s, from, f->by_number[s.to[0]], s.batch.frames, s.n))
        s.wasted = s.n;
    from->ops->release(from);
    uint64_t waste = s.wasted + (s.offloads ? s.bytes / WASTE_UNIT_BYTES : 0);
    if (s.wasted > s.n / 2) /* one stalled receiver does not slow what goes to many others */
        spend(&from->waste_ns, (int64_t)waste * WASTE_FRAME_NS, period_ns - WASTE_BURST_NS);
    return TURN_FORWARDED;
}

void forwarder_tick(struct forwarder *f, int64_t now_ns)
{
    int64_t step_ns = (int64_t)f->config.ageing_s * SECOND_NS / FDB_AGE_STEPS;
    int64_t steps = (now_ns - f->aged_ns) / step_ns;
    f->aged_ns += steps * step_ns;
    for (int64_t i = 0; i < steps && i < FDB_AGE_STEPS; i++)
        fdb_age(&f->fdb);
    for (unsigned i = 0; i < f->running_n; i++)
        if (f->running[i]->ops->tick && !port_has_failed(f->running[i]))
            f->running[i]->ops->tick(f->running[i]);
}
