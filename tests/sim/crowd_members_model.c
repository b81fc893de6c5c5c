/* crowd_members_model.c: a model of the rules of HashiCorp's memberlist with DefaultLANConfig, on a
 * network with the crowd's hops and loss.
 *
 * It has probes with helpers, nacks and the TCP fallback; awareness; suspicion with confirmations;
 * the buddy system; piggybacked and timed gossip; push-pull. It errs in memberlist's favour:
 * sending takes no time, push-pull is instant and never lost, and a node that wakes reads an answer
 * before the timeout that came after it. */
#include <math.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "crowd_members.h"

enum {
    INTERVAL_US = 1000000,
    TIMEOUT_US = 500000,
    HELPERS = 3,
    AWARENESS_MAX = 7,
    SUSPICION_MULT = 4,
    SUSPICION_MAX_MULT = 6,
    CONFIRMATIONS = SUSPICION_MULT - 2,
    RETRANSMIT_MULT = 4,
    GOSSIP_US = 200000,
    GOSSIP_NODES = 3,
    GOSSIP_TO_DEAD_US = 30000000,
    PUSH_PULL_US = 30000000,
    NOTES_MAX = 24, /* in 1400 bytes */
    SYN_AGAIN_US = 1000000,
};

/* An alive, suspect or dead message. */
struct note {
    unsigned member, by, incarnation, sent;
    enum member_state state;
};

struct belief {
    int64_t since_us;
    unsigned incarnation;
    uint16_t accusers[CONFIRMATIONS + 1];
    uint8_t accusers_n, state;
};

struct host {
    struct belief *table;
    unsigned *order, order_at, awareness;
    bool down;
    int64_t paused_until_us;
    struct {
        struct note *v;
        size_t n, cap;
    } notes;
    /* One probe at a time. */
    bool probing, tick_missed;
    unsigned number, nacks_missing;
    struct note accusation;
};

enum event_kind {
    TICK,
    TIMEOUT,
    GIVE_UP,
    GOSSIP,
    PUSH_PULL,
    EXPIRY,
    HELP_ENDS, /* timers */
    PING,
    ACK,
    TCP_PING,
    HELP,
    HELP_PING,
    HELP_ACK,
    NACK,
    NOTES, /* packets */
};

struct event {
    enum event_kind kind;
    unsigned to, prober, helper, target, number;
    int64_t help_until_us;
    struct note *notes;
    size_t notes_n;
    struct event *next;
};

/* Events wait in lists, one for each SLOT_US of a cycle that is longer than any timer. */
enum { SLOT_US = 250, SLOTS = 1 << 21 };

struct model {
    struct host *host;
    unsigned n, loss_ppm, sends;
    int64_t now_us, push_pull_us;
    struct rng rng;
    struct tally *tally;
    struct {
        struct event *first, *last;
    } slot[SLOTS];
};

/* --- time and network ------------------------------------------------------------------------- */

static void post(
    struct model *m, struct event e, enum event_kind kind, unsigned to, int64_t after_us)
{
    size_t i = (size_t)((m->now_us + after_us + SLOT_US / 2) / SLOT_US % SLOTS);
    e.kind = kind;
    e.to = to;
    e.next = NULL;
    struct event *copy = mem_dup(&e, sizeof(e));
    *(m->slot[i].first ? &m->slot[i].last->next : &m->slot[i].first) = copy;
    m->slot[i].last = copy;
}

static unsigned below(struct model *m, int64_t n)
{
    return (unsigned)rng_below(&m->rng, (uint64_t)n);
}

static bool is_lost(struct model *m)
{
    return below(m, 1000000) < m->loss_ppm;
}

static int64_t hop_us(struct model *m)
{
    return (int64_t)rng_between(&m->rng, CROWD_HOP_MIN_US, CROWD_HOP_MAX_US);
}

static int64_t tcp_us(struct model *m, int64_t again_us)
{
    return hop_us(m) + (is_lost(m) ? again_us : 0);
}

static int by_sent(const void *a, const void *b)
{
    const struct note *x = a, *y = b;
    return x->sent != y->sent ? (int)x->sent - (int)y->sent : (int)x->member - (int)y->member;
}

/* A datagram from e.to, with the notes that were sent least often. */
static void send(struct model *m, struct event e, enum event_kind kind, unsigned to)
{
    struct host *h = &m->host[e.to];
    struct note notes[NOTES_MAX];
    if (kind == PING && h->table[to].state == MEMBER_SUSPECT) {
        notes[e.notes_n++] = h->accusation;
    } else {
        if (h->notes.n > NOTES_MAX)
            qsort(h->notes.v, h->notes.n, sizeof(*notes), by_sent);
        for (size_t i = h->notes.n < NOTES_MAX ? h->notes.n : NOTES_MAX; i-- > 0;) {
            notes[e.notes_n++] = h->notes.v[i];
            if (++h->notes.v[i].sent == m->sends)
                h->notes.v[i] = h->notes.v[--h->notes.n];
        }
    }
    if (is_lost(m))
        return;
    e.notes = e.notes_n ? mem_dup(notes, e.notes_n * sizeof(*notes)) : NULL;
    post(m, e, kind, to, hop_us(m));
}

static unsigned draw(struct model *m, unsigned self, unsigned other, bool for_gossip)
{
    for (;;) {
        unsigned i = below(m, m->n);
        const struct belief *x = &m->host[self].table[i];
        bool recent = x->state == MEMBER_SUSPECT || m->now_us - x->since_us < GOSSIP_TO_DEAD_US;
        if (i != self && i != other && (x->state == MEMBER_ALIVE || (for_gossip && recent)))
            return i;
    }
}

/* --- states ----------------------------------------------------------------------------------- */

static void broadcast(struct host *h, struct note n)
{
    n.sent = 0;
    for (size_t i = 0; i < h->notes.n; i++) {
        if (h->notes.v[i].member == n.member) {
            h->notes.v[i] = n;
            return;
        }
    }
    VEC_PUSH(&h->notes, n);
}

static void aware(struct host *h, int delta)
{
    int score = (int)h->awareness + delta;
    h->awareness = score < 0 ? 0 : score > AWARENESS_MAX ? AWARENESS_MAX : (unsigned)score;
}

static int64_t suspicion_left_us(const struct model *m, const struct belief *x)
{
    double min = SUSPICION_MULT * fmax(1, log10(m->n)) * INTERVAL_US;
    double max = SUSPICION_MAX_MULT * min;
    double all = max - (max - min) * log(x->accusers_n) / log(CONFIRMATIONS + 1);
    return (int64_t)fmax(0, all - (double)(m->now_us - x->since_us));
}

static bool is_news(const struct belief *x, const struct note *n)
{
    if (n->state == MEMBER_ALIVE)
        return n->incarnation > x->incarnation;
    if (n->incarnation < x->incarnation || x->state == MEMBER_DEAD)
        return false;
    if (n->state == MEMBER_DEAD)
        return true;
    for (size_t i = 0; i < x->accusers_n; i++) {
        if (x->accusers[i] == n->by)
            return false;
    }
    return x->accusers_n <= CONFIRMATIONS;
}

static void hear(struct model *m, unsigned self, struct note n)
{
    struct host *h = &m->host[self];
    struct belief *x = &h->table[n.member];
    if (!is_news(x, &n))
        return;
    if (n.member == self) {
        n.state = MEMBER_ALIVE;
        n.incarnation++;
        aware(h, 1);
    }
    broadcast(h, n);
    if (x->state != n.state || n.state == MEMBER_ALIVE) {
        *x = (struct belief){m->now_us, n.incarnation, .state = (uint8_t)n.state};
        tally_note(m->tally, n.member, n.state, n.incarnation, m->now_us / 1000);
    }
    if (n.state == MEMBER_SUSPECT) {
        x->accusers[x->accusers_n++] = (uint16_t)n.by;
        post(
            m, (struct event){.target = n.member}, EXPIRY, self, suspicion_left_us(m, x) + SLOT_US);
    }
}

static void merge(struct model *m, unsigned into, unsigned from)
{
    for (unsigned i = 0; i < m->n; i++) {
        const struct belief *x = &m->host[from].table[i];
        enum member_state state = x->state == MEMBER_ALIVE ? MEMBER_ALIVE : MEMBER_SUSPECT;
        hear(m, into, (struct note){i, into, x->incarnation, 0, state});
    }
}

static void push_pull(struct model *m, unsigned self)
{
    unsigned other = draw(m, self, self, false);
    if (m->host[other].down || m->host[other].paused_until_us > m->now_us)
        return;
    merge(m, self, other);
    merge(m, other, self);
}

/* --- probes ----------------------------------------------------------------------------------- */

static void probe_begin(struct model *m, unsigned self)
{
    struct host *h = &m->host[self];
    unsigned target;
    h->tick_missed = h->probing;
    if (h->probing)
        return;
    do {
        unsigned at = h->order_at++ % m->n, k = at + below(m, m->n - at);
        target = h->order[k];
        h->order[k] = h->order[at];
        h->order[at] = target;
    } while (target == self || h->table[target].state == MEMBER_DEAD);
    struct event e = {.to = self, .prober = self, .target = target, .number = ++h->number};
    h->probing = true;
    h->nacks_missing = HELPERS;
    h->accusation = (struct note){target, self, h->table[target].incarnation, 0, MEMBER_SUSPECT};
    send(m, e, PING, target);
    post(m, e, TIMEOUT, self, TIMEOUT_US);
    post(m, e, GIVE_UP, self, (int64_t)INTERVAL_US * (1 + h->awareness));
}

static void probe_step(struct model *m, struct event e)
{
    struct host *h = &m->host[e.to];
    if (!h->probing || e.number != h->number)
        return;
    if (e.kind == TIMEOUT) {
        for (int i = 0; i < HELPERS; i++)
            send(m, e, HELP, draw(m, e.to, e.target, false));
        int64_t us = tcp_us(m, SYN_AGAIN_US);
        us += tcp_us(m, SYN_AGAIN_US);
        post(m, e, TCP_PING, e.target, us + tcp_us(m, CROWD_RETRANSMIT_US));
    } else if (e.kind == NACK) {
        h->nacks_missing--;
    } else {
        aware(h, e.kind == ACK ? -1 : (int)h->nacks_missing);
        if (e.kind == GIVE_UP)
            hear(m, e.to, h->accusation);
        h->probing = false;
        if (h->tick_missed)
            probe_begin(m, e.to);
    }
}

static void handle(struct model *m, struct event e)
{
    struct host *h = &m->host[e.to];
    const struct belief *x = &h->table[e.target];
    switch (e.kind) {
    case TICK:
        probe_begin(m, e.to);
        post(m, e, TICK, e.to, INTERVAL_US);
        break;
    case GOSSIP:
        for (int i = 0; i < GOSSIP_NODES && h->notes.n > 0; i++)
            send(m, e, NOTES, draw(m, e.to, e.to, true));
        post(m, e, GOSSIP, e.to, GOSSIP_US);
        break;
    case PUSH_PULL:
        push_pull(m, e.to);
        post(m, e, PUSH_PULL, e.to, m->push_pull_us);
        break;
    case EXPIRY:
        if (x->state == MEMBER_SUSPECT && suspicion_left_us(m, x) == 0)
            hear(m, e.to, (struct note){e.target, e.to, x->incarnation, 0, MEMBER_DEAD});
        break;
    case PING:
        send(m, e, ACK, e.prober);
        break;
    case TCP_PING:
        post(m, e, ACK, e.prober, tcp_us(m, CROWD_RETRANSMIT_US));
        break;
    case HELP:
        e.helper = e.to;
        e.help_until_us = m->now_us + TIMEOUT_US;
        send(m, e, HELP_PING, e.target);
        post(m, e, HELP_ENDS, e.to, TIMEOUT_US);
        break;
    case HELP_PING:
        send(m, e, HELP_ACK, e.helper);
        break;
    case HELP_ACK:
        if (m->now_us < e.help_until_us)
            send(m, e, ACK, e.prober);
        break;
    case HELP_ENDS: /* stands for "no answer was relayed" */
        if (m->host[e.prober].probing)
            send(m, e, NACK, e.prober);
        break;
    case NOTES:
        break;
    default:
        probe_step(m, e);
    }
}

/* --- the detector ----------------------------------------------------------------------------- */

static void deliver(struct model *m, struct event e)
{
    const struct host *h = &m->host[e.to];
    if (!h->down && h->paused_until_us > m->now_us) {
        post(m, e, e.kind, e.to, h->paused_until_us - m->now_us);
        return;
    }
    for (size_t i = 0; !h->down && i < e.notes_n; i++)
        hear(m, e.to, e.notes[i]);
    free(e.notes);
    e.notes = NULL;
    e.notes_n = 0;
    if (!h->down)
        handle(m, e);
}

static time_ms model_run(void *self, time_ms ms)
{
    struct model *m = self;
    for (int64_t end_us = m->now_us + ms * 1000; m->now_us < end_us; m->now_us += SLOT_US) {
        struct event **first = &m->slot[m->now_us / SLOT_US % SLOTS].first;
        while (*first) {
            struct event e = **first;
            free(*first);
            *first = e.next;
            deliver(m, e);
        }
    }
    return m->now_us / 1000;
}

static void *model_start(unsigned n, unsigned loss_ppm, uint64_t seed, struct tally *t)
{
    struct model *m = MEM_NEW(struct model);
    m->n = n;
    m->loss_ppm = loss_ppm;
    m->tally = t;
    m->sends = RETRANSMIT_MULT * (unsigned)ceil(log10(n + 1));
    m->push_pull_us = PUSH_PULL_US * (int64_t)(1 + fmax(0, ceil(log2(n / 32.0))));
    m->host = mem_alloc(n * sizeof(*m->host));
    rng_seed(&m->rng, seed);
    for (unsigned i = 0; i < n; i++) {
        struct host *h = &m->host[i];
        h->table = mem_alloc(n * sizeof(*h->table));
        h->order = mem_alloc(n * sizeof(*h->order));
        for (unsigned k = 0; k < n; k++) {
            h->table[k].state = MEMBER_ALIVE;
            h->order[k] = k;
        }
        post(m, (struct event){0}, TICK, i, below(m, INTERVAL_US));
        post(m, (struct event){0}, GOSSIP, i, below(m, GOSSIP_US));
        post(m, (struct event){0}, PUSH_PULL, i, below(m, m->push_pull_us));
    }
    return m;
}

static void model_kill(void *self, unsigned node)
{
    ((struct model *)self)->host[node].down = true;
}

static void model_pause(void *self, unsigned node, time_ms ms)
{
    struct model *m = self;
    m->host[node].paused_until_us = m->now_us + ms * 1000;
}

static void model_stop(void *self)
{
    struct model *m = self;
    for (unsigned i = 0; i < m->n; i++) {
        m->host[i].down = true;
        free(m->host[i].table);
        free(m->host[i].order);
        free(m->host[i].notes.v);
    }
    model_run(m, (time_ms)SLOTS * SLOT_US / 1000); /* frees the events */
    free(m->host);
    free(m);
}

const struct detector memberlist_model = {
    "memberlist", model_start, model_run, model_kill, model_pause, model_stop};
