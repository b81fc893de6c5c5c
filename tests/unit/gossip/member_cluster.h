/* member_cluster.h: nodes that only know who is there, on a network in memory.
 *
 * Every packet takes 10 ms. A trace line is "seconds who what"; questions and answers are in it
 * only where a test asks for them. */
#ifndef KAR_TEST_MEMBER_CLUSTER_H
#define KAR_TEST_MEMBER_CLUSTER_H

#include <setjmp.h>
#include <stdarg.h>
#include <stddef.h>
#include <stdint.h>
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include <cmocka.h>

#include "base/mem.h"
#include "base/rng.h"
#include "gossip/member/member_inner.h"

enum { NODES = 60, HOP_MS = 10, DAY_MS = 24 * 3600 * 1000 };

struct cluster;

struct node {
    struct cluster *c;
    unsigned i; /* n1 is 1 */
    struct members *m;
    struct gossip_view view;
    struct rng rng;
    uint32_t epoch, incarnation;
    uint16_t port; /* of its present address */
};

struct packet {
    time_ms at;
    unsigned from, to;
    uint16_t port; /* where it was sent */
    struct buf message;
};

struct cluster {
    struct node node[NODES + 1];
    unsigned n;
    time_ms now;
    bool cut[NODES + 1][NODES + 1]; /* from, to */
    bool removed[NODES + 1];
    unsigned loss; /* percent */
    int64_t packet_us,
        busy_until_us; /* a bottleneck that all share, with a queue of 3 s; 0: none */
    struct {
        struct packet *v;
        size_t n, cap;
    } wire;
    struct rng rng;
    bool no_nacks; /* as among nodes of the first release */
    bool talk;     /* trace questions and answers */
    struct buf trace;
    size_t dead_news, packets, bytes, rumors;
};

/* --- names ----------------------------------------------------------------- */

static inline node_id id_of(unsigned i)
{
    return (node_id){{(uint8_t)i}};
}

static inline struct endpoint endpoint_of(const struct node *n)
{
    return (struct endpoint){.ip = {.family = 4, .b = {10, 0, 0, (uint8_t)n->i}}, .port = n->port};
}

static inline bool view_get_at(struct cluster *c, unsigned i, struct member_record *ret)
{
    *ret = (struct member_record){.id = id_of(i), .removed = c->removed[i], .at_n = 1};
    ret->at[0] = endpoint_of(&c->node[i]);
    ret->at[0].port = 1; /* as it was written down; a node may have moved since */
    return true;
}

static inline bool view_get(void *ctx, const node_id *id, struct member_record *ret)
{
    return view_get_at(((struct node *)ctx)->c, id->b[0], ret);
}

static inline bool view_each(void *ctx, size_t *cursor, struct member_record *ret)
{
    struct cluster *c = ((struct node *)ctx)->c;
    return ++*cursor <= c->n && view_get_at(c, (unsigned)*cursor, ret);
}

/* --- the trace ------------------------------------------------------------- */

__attribute__((format(printf, 2, 3))) static inline void say(
    struct cluster *c, const char *fmt, ...)
{
    char line[200];
    va_list args;
    va_start(args, fmt);
    vsnprintf(line, sizeof(line), fmt, args);
    va_end(args);
    buf_printf(&c->trace, "%.2f %s\n", (double)c->now / 1000, line);
}

/* What was said since the last time. */
static inline void expect_trace(struct cluster *c, const char *text)
{
    if (strcmp(buf_cstr(&c->trace), text) != 0)
        fail_msg("expected:\n%sgot:\n%s", text, buf_cstr(&c->trace));
    buf_clear(&c->trace);
}

static inline void say_letter(struct cluster *c, const struct node *n, const struct letter *l)
{
    struct unpack u = {.p = l->message.p + MESSAGE_HEAD, .n = l->message.n - MESSAGE_HEAD};
    node_id subject = l->to;
    unsigned type = l->message.p[0], to = l->to.b[0];
    if (type == MESSAGE_RUMOR || !c->talk)
        return;
    unpack_uint(&u);
    if (type != MESSAGE_PING)
        unpack_id(&u, subject.b, ID_BYTES);
    if (type == MESSAGE_PING)
        say(c, "n%u ping n%u", n->i, to);
    else if (type == MESSAGE_PING_REQ)
        say(c, "n%u ping-req n%u through n%u", n->i, subject.b[0], to);
    else if (type == MESSAGE_NACK)
        say(c, "n%u nack n%u, for n%u", n->i, to, subject.b[0]);
    else if (subject.b[0] == n->i)
        say(c, "n%u ack n%u", n->i, to);
    else
        say(c, "n%u ack n%u, for n%u", n->i, to, subject.b[0]);
}

static inline void say_news(struct cluster *c, struct node *n, struct member_news *news)
{
    static const char *const states[] = {"unknown", "alive", "suspect", "dead", "left"};
    if (n->m->incarnation != n->incarnation)
        say(c, "n%u hears what is said of it, incarnation %u -> %u", n->i, n->incarnation,
            n->m->incarnation);
    n->incarnation = n->m->incarnation;
    for (size_t i = 0; i < news->n; i++) {
        c->dead_news += news->v[i].state == MEMBER_DEAD;
        say(c, "n%u n%u is %s", n->i, news->v[i].member.b[0], states[news->v[i].state]);
    }
    member_news_done(news);
}

/* --- the network ----------------------------------------------------------- */

static inline void carry(struct cluster *c, struct node *n, struct outbox *out)
{
    for (size_t i = 0; i < out->n; i++) {
        struct letter *l = &out->v[i];
        struct endpoint at = {0};
        unsigned to = l->to.b[0];
        if (c->no_nacks && l->message.p[0] == MESSAGE_NACK)
            continue;
        say_letter(c, n, l);
        c->packets++;
        c->bytes += l->message.n;
        c->rumors += l->message.p[0] == MESSAGE_RUMOR;
        if (!members_endpoint(n->m, &l->to, &at) || rng_below(&c->rng, 100) < c->loss)
            continue;
        if (c->busy_until_us < c->now * 1000)
            c->busy_until_us = c->now * 1000;
        if (c->busy_until_us > (c->now + 3000) * 1000)
            continue;
        c->busy_until_us += c->packet_us;
        VEC_PUSH(&c->wire, ((struct packet){.at = c->busy_until_us / 1000 + HOP_MS,
                               .from = n->i,
                               .to = to,
                               .port = at.port,
                               .message = l->message}));
        l->message = BUF_INIT;
    }
    outbox_done(out);
}

static inline void receive(struct cluster *c, const struct packet *p)
{
    struct node *n = &c->node[p->to];
    struct outbox out = {0};
    struct member_news news = {0};
    const uint8_t *summary;
    size_t summary_n, left = p->message.n;
    const uint8_t *at = p->message.p;
    struct message msg;
    bool bad = false;
    node_id from = id_of(p->from);
    struct endpoint source = endpoint_of(&c->node[p->from]);
    if (n->m == NULL || n->port != p->port || c->cut[p->from][p->to])
        return;
    members_heard(n->m, &from, &source, c->now);
    assert_true(message_next(&at, &left, &msg, &bad));
    assert_int_equal(
        members_message(n->m, &from, &msg, c->now, &out, &news, &summary, &summary_n), 0);
    say_news(c, n, &news);
    carry(c, n, &out);
}

static inline void receive_due(struct cluster *c)
{
    size_t i = 0;
    while (i < c->wire.n && c->wire.v[i].at <= c->now) {
        struct packet p = c->wire.v[i++]; /* all hops are equal: the wire is in order */
        receive(c, &p);
        buf_done(&p.message);
    }
    if (i > 0)
        memmove(c->wire.v, c->wire.v + i, (c->wire.n - i) * sizeof(*c->wire.v));
    c->wire.n -= i;
}

static inline time_ms next_due(struct cluster *c)
{
    time_ms at = c->wire.n > 0 ? c->wire.v[0].at : TIME_NEVER;
    for (unsigned i = 1; i <= c->n; i++) {
        time_ms due = c->node[i].m != NULL ? members_deadline(c->node[i].m) : TIME_NEVER;
        at = due < at ? due : at;
    }
    return at;
}

static inline void run_until(struct cluster *c, time_ms until)
{
    for (time_ms at = next_due(c); at <= until; at = next_due(c)) {
        c->now = at > c->now ? at : c->now;
        receive_due(c);
        for (unsigned i = 1; i <= c->n; i++) {
            struct node *n = &c->node[i];
            struct outbox out = {0};
            struct member_news news = {0};
            if (n->m == NULL || members_deadline(n->m) > c->now)
                continue;
            members_tick(n->m, c->now, &out, &news);
            say_news(c, n, &news);
            carry(c, n, &out);
        }
    }
    c->now = until;
}

/* --- life ------------------------------------------------------------------ */

static inline void draw(void *ctx, void *p, size_t n)
{
    rng_bytes(ctx, p, n);
}

static inline void node_start(struct cluster *c, unsigned i)
{
    struct node *n = &c->node[i];
    n->view = (struct gossip_view){.ctx = n, .member_each = view_each, .member_get = view_get};
    const struct member_options opt = {.self = id_of(i),
        .epoch = ++n->epoch,
        .view = &n->view,
        .random_ctx = &n->rng,
        .random = draw};
    n->incarnation = 0;
    n->m = members_new(&opt, c->now);
}

static inline void node_kill(struct cluster *c, unsigned i)
{
    members_free(c->node[i].m);
    c->node[i].m = NULL;
}

/* n nodes that know each other and have met. */
static inline struct cluster *cluster_start(unsigned n)
{
    struct cluster *c = MEM_NEW(struct cluster);
    c->n = n;
    rng_seed(&c->rng, 7);
    for (unsigned i = 1; i <= n; i++) {
        c->node[i].c = c;
        c->node[i].i = i;
        c->node[i].port = 1;
        rng_seed(&c->node[i].rng, i);
        node_start(c, i);
    }
    run_until(c, 10 * 1000);
    buf_clear(&c->trace);
    c->dead_news = 0;
    return c;
}

static inline void cluster_stop(struct cluster *c)
{
    for (unsigned i = 1; i <= c->n; i++)
        node_kill(c, i);
    for (size_t i = 0; i < c->wire.n; i++)
        buf_done(&c->wire.v[i].message);
    free(c->wire.v);
    buf_done(&c->trace);
    free(c);
}

static inline void cut(struct cluster *c, unsigned a, unsigned b, bool on)
{
    c->cut[a][b] = c->cut[b][a] = on;
}

/* Nodes 1..edge cannot talk with the others. */
static inline void split(struct cluster *c, unsigned edge, bool on)
{
    for (unsigned a = 1; a <= edge; a++)
        for (unsigned b = edge + 1; b <= c->n; b++)
            cut(c, a, b, on);
}

static inline void isolate(struct cluster *c, unsigned i, bool on)
{
    for (unsigned a = 1; a <= c->n; a++)
        if (a != i)
            cut(c, a, i, on);
}

/* Whether everybody that runs holds everybody that runs for alive, and the others for `other`. */
static inline bool agree(struct cluster *c, enum member_state other)
{
    for (unsigned a = 1; a <= c->n; a++) {
        for (unsigned b = 1; b <= c->n && c->node[a].m != NULL; b++) {
            node_id id = id_of(b);
            const struct swim_member *x = members_get(c->node[a].m, &id);
            if (a != b && x->state != (c->node[b].m != NULL ? MEMBER_ALIVE : other))
                return false;
        }
    }
    return true;
}

/* How long until they agree. */
static inline time_ms until_agreed(struct cluster *c, enum member_state other, time_ms at_most)
{
    time_ms start = c->now;
    while (!agree(c, other) && c->now - start < at_most)
        run_until(c, c->now + 10);
    return c->now - start;
}

#endif
