/* crowd.c: the crowd's clock, network and nodes. Node i is reached at 10.0.(i / 256).(i % 256). */
#include "crowd.h"

#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/frame.h"
#include "gossip/gossip_inner.h"
#include "gossip/member/member_inner.h"
#include "gossip/packet.h"

/* An event on its way to a node; it owns what `held` has. */
struct pending {
    enum gossip_event_type type;
    uint32_t epoch; /* of the start that it is for; 0: any */
    struct endpoint from;
    struct gossip_action held;
};

struct crowd_due {
    int64_t at_us;
    uint64_t order;
    struct crowd_node *to;
    struct pending *what; /* NULL: its timer */
};

/* One end of a connection. */
struct crowd_link {
    struct crowd_node *peer;
    uint64_t peer_stream;
    int64_t open_us, last_us; /* nothing leaves before; the last write arrives */
};

/* --- the queue: a binary heap ----------------------------------------------------------------- */

static bool due_before(const struct crowd_due *a, const struct crowd_due *b)
{
    return a->at_us != b->at_us ? a->at_us < b->at_us : a->order < b->order;
}

static void queue_push(struct crowd_node *to, int64_t at_us, struct pending *what)
{
    struct crowd *c = to->crowd;
    struct crowd_due due = {at_us, ++c->order, to, what};
    size_t i = c->queue.n;
    VEC_PUSH(&c->queue, due);
    for (; i > 0 && due_before(&due, &c->queue.v[(i - 1) / 2]); i = (i - 1) / 2)
        c->queue.v[i] = c->queue.v[(i - 1) / 2];
    c->queue.v[i] = due;
}

static struct crowd_due queue_pop(struct crowd *c)
{
    struct crowd_due *v = c->queue.v, first = v[0], last = v[--c->queue.n];
    size_t i = 0;
    for (size_t child = 1; child < c->queue.n; i = child, child = 2 * i + 1) {
        child += child + 1 < c->queue.n && due_before(&v[child + 1], &v[child]);
        if (!due_before(&v[child], &last))
            break;
        v[i] = v[child];
    }
    v[i] = last;
    return first;
}

/* Takes over what the action owns. */
static void post(const struct crowd_node *from, struct crowd_node *to, int64_t at_us,
    enum gossip_event_type type, struct gossip_action *a)
{
    struct pending p = {type, type == GE_DATAGRAM ? 0 : to->epoch, from->member.at[0], *a};
    *a = (struct gossip_action){0};
    queue_push(to, at_us, mem_dup(&p, sizeof(p)));
}

static void pending_free(struct pending *p)
{
    if (p)
        gossip_action_done(&p->held);
    free(p);
}

static int64_t later(int64_t a, int64_t b)
{
    return a > b ? a : b;
}

/* --- the network ------------------------------------------------------------------------------ */

static struct crowd_node *node_at(const struct crowd *c, const struct endpoint *at)
{
    return &c->node[at->ip.b[2] * 256 + at->ip.b[3]];
}

static int64_t hop_us(const struct crowd_node *from, const struct crowd_node *to)
{
    return (int64_t)rng_between(&from->crowd->rng, CROWD_HOP_MIN_US, CROWD_HOP_MAX_US) +
           from->delay_us + to->delay_us;
}

static bool is_lost(struct crowd *c)
{
    return rng_below(&c->rng, 1000000) < c->loss_ppm;
}

static bool is_cut(const struct crowd_node *from, const struct crowd_node *to)
{
    return from->crowd->is_cut && from->crowd->is_cut(from, to);
}

/* Counts a packet; returns when it has left. */
static int64_t packet_leaves(struct crowd_node *x, const uint8_t *p, size_t n, bool datagram)
{
    struct crowd_traffic *both[] = {&x->sent, &x->crowd->sent};
    bool handshake = p[0] == PACKET_INITIATION || p[0] == PACKET_RESPONSE;
    for (size_t i = 0; i < ARRAY_LEN(both); i++) {
        both[i]->datagrams += datagram;
        both[i]->bytes += n;
        both[i]->handshakes += p[0] == PACKET_INITIATION;
    }
    crowd_count(x->crowd, p, n);
    x->sending_until_us = later(x->sending_until_us, x->crowd->now_us) +
                          (handshake ? CROWD_HANDSHAKE_US : CROWD_SEND_US);
    return x->sending_until_us;
}

static void send_datagram(struct crowd_node *x, struct gossip_action *a)
{
    struct crowd_node *to = node_at(x->crowd, &a->to);
    int64_t left_us = packet_leaves(x, a->bytes.p, a->bytes.n, true);
    if (!is_lost(x->crowd) && !is_cut(x, to))
        post(x, to, left_us + hop_us(x, to), GE_DATAGRAM, a);
}

static void link_close(struct crowd_node *x, uint64_t stream)
{
    struct crowd_link *l = map_remove(&x->links, &stream, sizeof(stream));
    if (!l)
        return;
    free(map_remove(&l->peer->links, &l->peer_stream, sizeof(l->peer_stream)));
    post(x, l->peer, later(l->last_us, x->crowd->now_us + hop_us(x, l->peer)), GE_STREAM,
        &(struct gossip_action){.stream = l->peer_stream});
    free(l);
}

/* Opening takes a round trip. NULL: it fails. */
static struct crowd_link *link_open(struct crowd_node *x, const struct gossip_action *a)
{
    struct crowd *c = x->crowd;
    struct crowd_node *to = node_at(c, &a->to);
    int64_t open_us = c->now_us + 2 * hop_us(x, to);
    if (!to->g || is_cut(x, to)) {
        post(to, x, open_us, GE_STREAM, &(struct gossip_action){.stream = a->stream});
        return NULL;
    }
    x->sent.connections++;
    struct crowd_link here = {to, STREAM_IN | ++c->sent.connections, open_us, 0};
    struct crowd_link there = {x, a->stream, open_us, 0}, *l = mem_dup(&here, sizeof(here));
    map_set(&x->links, &a->stream, sizeof(a->stream), l);
    map_set(&to->links, &l->peer_stream, sizeof(l->peer_stream), mem_dup(&there, sizeof(there)));
    return l;
}

static void send_frame(struct crowd_node *x, struct gossip_action *a)
{
    struct crowd_link *l = map_get(&x->links, &a->stream, sizeof(a->stream));
    if (!l && !(a->stream & STREAM_IN))
        l = link_open(x, a);
    if (!l || is_cut(x, l->peer))
        return;
    int64_t at_us = packet_leaves(x, a->bytes.p + FRAME_HEAD, a->bytes.n - FRAME_HEAD, false);
    at_us = later(at_us, l->open_us) + hop_us(x, l->peer);
    l->last_us = later(l->last_us, at_us + (is_lost(x->crowd) ? CROWD_RETRANSMIT_US : 0));
    a->stream = l->peer_stream;
    post(x, l->peer, l->last_us, GE_STREAM, a);
}

/* --- steps ------------------------------------------------------------------------------------ */

static void act(struct crowd_node *x, struct gossip_action *a)
{
    struct crowd *c = x->crowd;
    if (c->on_action)
        c->on_action(x, a);
    if (a->type == GA_SEND) {
        send_datagram(x, a);
    } else if (a->type == GA_STREAM && a->bytes.n == 0) {
        link_close(x, a->stream);
    } else if (a->type == GA_STREAM) {
        send_frame(x, a);
    } else if (a->type == GA_READ) {
        post(x, x, c->now_us + x->apply_us, GE_READ, a);
    } else if (a->type == GA_TAKE_CHANGE || a->type == GA_TAKE_SLOT) {
        x->applying_until_us = later(x->applying_until_us, c->now_us) + x->apply_us;
        post(x, x, x->applying_until_us + CROWD_SYNC_US, GE_STORED, a);
    }
}

/* A timer that moves to later stays in the queue, and is set again when it comes up. */
static void timer_set(struct crowd_node *x)
{
    time_ms due = gossip_deadline(x->g);
    int64_t at_us = due == TIME_NEVER ? INT64_MAX : later(due * 1000, x->crowd->now_us + 1);
    if (at_us >= x->timer_us)
        return;
    x->timer_us = at_us;
    queue_push(x, at_us, NULL);
}

time_ms crowd_now(const struct crowd *c)
{
    return c->now_us / 1000;
}

void crowd_step(struct crowd_node *x, const struct gossip_event *ev)
{
    struct gossip_actions l = {0};
    x->crowd->steps++;
    if (ev->type == GE_STORED)
        crowd_stored(x, ev);
    gossip_step(x->g, ev, crowd_now(x->crowd), &l);
    for (size_t i = 0; i < l.n; i++)
        act(x, &l.v[i]);
    gossip_actions_done(&l);
    timer_set(x);
}

static void timer_fire(struct crowd_node *x)
{
    x->timer_us = INT64_MAX;
    if (x->paused_until_us > x->crowd->now_us) {
        x->timer_us = x->paused_until_us;
        queue_push(x, x->timer_us, NULL);
    } else if (gossip_deadline(x->g) <= crowd_now(x->crowd)) {
        crowd_step(x, &(struct gossip_event){.type = GE_TIMER});
    } else {
        timer_set(x);
    }
}

static void deliver(struct crowd_node *x, struct pending *p)
{
    if (x->paused_until_us > x->crowd->now_us) {
        queue_push(x, x->paused_until_us, p);
        return;
    }
    struct gossip_event ev = {.type = p->type,
        .from = p->from,
        .stream = p->held.stream,
        .bytes = p->held.bytes.p,
        .bytes_n = p->held.bytes.n,
        .change = p->held.change,
        .slot = p->held.slot,
        .number = p->held.number};
    if (x->g && (p->epoch == 0 || p->epoch == x->epoch)) {
        if (ev.type == GE_READ)
            ev.code = change_decode(ev.bytes, ev.bytes_n, &ev.read, NULL);
        crowd_step(x, &ev);
    }
    pending_free(p);
}

static void run_until(struct crowd *c, int64_t end_us)
{
    while (c->queue.n > 0 && c->queue.v[0].at_us <= end_us) {
        struct crowd_due due = queue_pop(c);
        c->now_us = due.at_us;
        if (due.what)
            deliver(due.to, due.what);
        else if (due.to->g && due.to->timer_us == due.at_us)
            timer_fire(due.to);
    }
    c->now_us = end_us;
}

void crowd_run_ms(struct crowd *c, time_ms ms)
{
    run_until(c, c->now_us + ms * 1000);
}

/* --- nodes ------------------------------------------------------------------------------------ */

static void draw(void *ctx, void *p, size_t n)
{
    rng_bytes(ctx, p, n);
}

void crowd_start(struct crowd_node *x)
{
    struct crowd *c = x->crowd;
    struct gossip_options opt = {.view = crowd_view(x),
        .random_ctx = &c->rng,
        .random = draw,
        .self = x->member.id,
        .identity = x->identity,
        .session = x->session,
        .names = &c->names,
        .epoch = ++x->epoch};
    memcpy(opt.cluster.b, c->node[0].member.id.b, ID_BYTES);
    x->g = gossip_new(&opt, crowd_now(c));
    x->timer_us = INT64_MAX;
    c->up_n++;
    timer_set(x);
}

void crowd_kill(struct crowd_node *x)
{
    const void *stream;
    x->crowd->up_n -= x->g != NULL;
    gossip_free(x->g);
    x->g = NULL;
    for (size_t i = 0; map_each(&x->links, &i, &stream, NULL, NULL);) {
        uint64_t number;
        memcpy(&number, stream, sizeof(number));
        link_close(x, number);
    }
    map_done(&x->links);
}

void crowd_start_all(struct crowd *c, time_ms over_ms)
{
    for (unsigned i = 0; i < c->n; i++) {
        if (!c->node[i].g)
            crowd_start(&c->node[i]);
        run_until(c, c->now_us + over_ms * 1000 / c->n);
    }
}

void crowd_start_warm(struct crowd *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        struct swim_member *x;
        crowd_start(&c->node[i]);
        struct members *m = c->node[i].g->members;
        for (size_t k = 0; (x = members_each(m, &k));) {
            member_set_state(m, x, MEMBER_ALIVE, 1, 0);
            x->ask = false;
        }
        run_until(c, c->now_us + 1000000 / c->n);
    }
}

struct crowd_node *crowd_find(const struct crowd *c, const node_id *id)
{
    return map_get(&c->by_id, id->b, ID_BYTES);
}

struct crowd_node *crowd_any(struct crowd *c)
{
    for (;;) {
        struct crowd_node *x = &c->node[rng_below(&c->rng, c->n)];
        if (x->g)
            return x;
    }
}

struct crowd *crowd_new(unsigned n, uint64_t seed)
{
    struct crowd *c = MEM_NEW(struct crowd);
    *c = (struct crowd){.n = n, .now_us = 1000000000, .loss_ppm = CROWD_LOSS_PPM};
    c->node = mem_alloc(n * sizeof(*c->node));
    crypto_init();
    rng_seed(&c->rng, seed);
    for (unsigned i = 0; i < n; i++) {
        struct crowd_node *x = &c->node[i];
        struct member_record *m = &x->member;
        uint8_t key_seed[32];
        *x = (struct crowd_node){.crowd = c, .index = i, .apply_us = CROWD_APPLY_US};
        rng_bytes(&c->rng, key_seed, sizeof(key_seed));
        rng_bytes(&c->rng, x->session.b, DH_BYTES);
        crypto_keypair_from_seed(key_seed, &m->key, &x->identity);
        crypto_dh_public(&x->session, &m->session);
        crypto_digest(m->id.b, ID_BYTES, m->key.b, sizeof(m->key.b));
        m->at[0] = (struct endpoint){{4, {10, 0, (uint8_t)(i >> 8), (uint8_t)i}}, GOSSIP_PORT};
        m->at_n = 1;
        map_set(&c->by_id, m->id.b, ID_BYTES, x);
    }
    return c;
}

void crowd_free(struct crowd *c)
{
    for (unsigned i = 0; i < c->n; i++)
        crowd_kill(&c->node[i]);
    for (size_t i = 0; i < c->queue.n; i++)
        pending_free(c->queue.v[i].what);
    crowd_records_free(c);
    member_names_done(&c->names);
    map_done(&c->by_id);
    free(c->queue.v);
    free(c->node);
    free(c);
}
