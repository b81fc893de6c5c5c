/* crowd_spread.c: how soon a change is stored on every node of a crowd, and what that costs.
 *
 *   crowd_spread NODES CHANGES [SEED]     prints the figures; 1 when one is out of bounds */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "crowd.h"
#include "gossip/exchange.h"
#include "gossip/packet.h"
#include "mouth.h"

enum { SMALL_BYTES = 100, FRAGMENTED_BYTES = 4000, GIVE_UP_MS = 20000 };

struct figures {
    double p99_ms, copies;
};

static bool failed;

static void expect(struct figures f, double p99_ms, double copies)
{
    if (f.p99_ms <= p99_ms && f.copies <= copies)
        return;
    printf("DOES NOT HOLD: at most %g ms and %g copies\n", p99_ms, copies);
    failed = true;
}

static int by_value(const void *a, const void *b)
{
    const double *x = a, *y = b;
    return (*x > *y) - (*x < *y);
}

/* Each record has a drawn origin (c->ctx), and counts until the last living node has stored it.
 * text_bytes 0: slots. */
static struct figures measure(struct crowd *c, const char *name, unsigned n, size_t text_bytes)
{
    double *ms = mem_alloc(n * sizeof(*ms)), copies = 0, each = (double)n * (c->up_n - 1);
    struct crowd_traffic before = c->sent;
    for (unsigned i = 0; i < n; i++) {
        struct crowd_node *x = c->ctx = crowd_any(c);
        const struct crowd_record *r = text_bytes ? crowd_change(x, text_bytes) : crowd_slot(x);
        for (int waited = 0; r->stored_n < c->up_n && waited < GIVE_UP_MS; waited++)
            crowd_run_ms(c, 1);
        if (r->stored_n < c->up_n) {
            printf("DOES NOT HOLD: %s: only %u of %u nodes have it\n", name, r->stored_n, c->up_n);
            exit(1);
        }
        crowd_run_ms(c, 40); /* repeats for lost receipts count too */
        ms[i] = (double)(r->last_us - r->made_us) / 1000;
        copies += (double)r->bytes_sent / (double)r->bytes.n;
    }
    qsort(ms, n, sizeof(*ms), by_value);
    struct figures f = {ms[(n * 99 + 99) / 100 - 1], copies / each};
    printf("%-22s %4u  %6.1f %6.1f %6.1f  %6.3f %9.2f %10.3f\n", name, n, ms[n / 2], f.p99_ms,
        ms[n - 1], f.copies, (double)(c->sent.datagrams - before.datagrams) / each,
        (double)(c->sent.handshakes - before.handshakes) / each);
    free(ms);
    return f;
}

/* --- members that do not play their part ------------------------------------------------------ */

/* Calls `edit` on the head of each message with a record in a datagram; the cipher is null. */
static void edit_records(const struct gossip_action *a, void (*edit)(uint8_t *head))
{
    if (a->type != GA_SEND || a->bytes.p[0] != PACKET_TRANSPORT)
        return;
    const uint8_t *p = a->bytes.p + PACKET_TRANSPORT_HEAD;
    size_t n = a->bytes.n - PACKET_TRANSPORT_MORE;
    bool bad = false;
    for (struct message m; message_next(&p, &n, &m, &bad);)
        if ((m.type >= MESSAGE_CHANGE && m.type <= MESSAGE_ANNOUNCE) || m.type == MESSAGE_FRAGMENT)
            edit(a->bytes.p + (m.body - a->bytes.p) - MESSAGE_HEAD);
}

static void make_unknown(uint8_t *head)
{
    head[0] = UINT8_MAX;
}

static void clear_tree(uint8_t *head)
{
    head[MESSAGE_HEAD] &= RECORD_TO_ALL;
    if (head[0] == MESSAGE_FRAGMENT)
        make_unknown(head);
}

/* Versions without the tree neither read nor set its flags, and know no fragments. */
static void half_are_old(struct crowd_node *x, const struct gossip_action *a)
{
    if (x->index % 2 || a->to.ip.b[3] % 2)
        edit_records(a, clear_tree);
}

static void one_swallows(struct crowd_node *x, const struct gossip_action *a)
{
    if (x == x->crowd->ctx)
        edit_records(a, make_unknown);
}

/* The living node with the least id leads a group on every level; that with the greatest, none. */
static struct crowd_node *outermost(struct crowd *c, int sign)
{
    struct crowd_node *best = crowd_any(c);
    for (unsigned i = 0; i < c->n; i++)
        if (c->node[i].g && ID_CMP(&c->node[i].member.id, &best->member.id) * sign > 0)
            best = &c->node[i];
    return best;
}

/* A leader sends receipts but passes nothing on. Its group must find that out by comparing,
 * although other changes keep coming. */
static void swallowed(struct crowd *c)
{
    struct crowd_node *origin = outermost(c, 1), *busy = outermost(c, -1);
    c->ctx = busy;
    c->on_action = one_swallows;
    const struct crowd_record *r = crowd_change(origin, SMALL_BYTES);
    crowd_run_ms(c, 300);
    c->on_action = NULL;
    unsigned missed = c->up_n - r->stored_n;
    for (int ms = 0; r->stored_n < c->up_n && ms < 10000; ms += 300) {
        crowd_change(busy, SMALL_BYTES);
        crowd_run_ms(c, 300);
    }
    printf("a leader passes nothing on: %u nodes miss the change, %u after %.1f s%s\n", missed,
        c->up_n - r->stored_n, (double)(c->now_us - r->made_us) / 1e6,
        r->stored_n < c->up_n ? " DOES NOT HOLD" : "");
    failed |= r->stored_n < c->up_n;
}

/* A drawn member asks the first leader to broadcast the record `ahead` of this one. */
static void lie(struct crowd *c, const struct crowd_record *r, uint64_t ahead)
{
    struct record rec = {RECORD_TREE, {r->ref.origin, r->ref.stream}, r->ref.seq + ahead, NULL, 1};
    struct crowd_node *liar = crowd_any(c);
    struct buf body = BUF_INIT;
    announce_encode(&body, &rec);
    mouth_adds(liar->g, &outermost(c, -1)->member.id, MESSAGE_ANNOUNCE, body.p, body.n);
    crowd_step(liar, &(struct gossip_event){.type = GE_TIMER});
    buf_done(&body);
    crowd_run_ms(c, 100);
}

static void lied_to(struct crowd *c)
{
    struct crowd_node *origin = outermost(c, 1);
    const struct crowd_record *old = origin->last;
    crowd_run_ms(c, 5000);
    uint64_t sent = old->bytes_sent;
    lie(c, old, 0);
    lie(c, old, 500);
    const struct crowd_record *next = crowd_change(origin, SMALL_BYTES);
    crowd_run_ms(c, 50);
    bool good = old->bytes_sent == sent && next->stored_n == c->up_n;
    printf("a leader is lied to: %llu bytes of an old change sent, %u nodes miss the next%s\n",
        (unsigned long long)(old->bytes_sent - sent), c->up_n - next->stored_n,
        good ? "" : " DOES NOT HOLD");
    failed |= !good;
}

/* Changes that overtake each other, from several origins at once. */
static void burst(struct crowd *c)
{
    enum { BURST = 200 };
    const struct crowd_record *r[BURST];
    struct figures f = {0};
    for (size_t i = 0; i < ARRAY_LEN(r); i++) {
        r[i] = crowd_change(&c->node[i % 4], SMALL_BYTES);
        crowd_run_ms(c, i % 8 == 7 ? 4 : 0);
    }
    crowd_run_ms(c, 4000);
    for (size_t i = 0; i < ARRAY_LEN(r); i++) {
        double ms = r[i]->stored_n < c->up_n ? GIVE_UP_MS
                                             : (double)(r[i]->last_us - r[i]->made_us) / 1000;
        f.p99_ms = ms > f.p99_ms ? ms : f.p99_ms;
        f.copies += (double)r[i]->bytes_sent / (double)(r[i]->bytes.n * BURST * (c->up_n - 1));
    }
    printf("200 changes of four origins in 100 ms: %.1f ms at most, %.3f copies\n", f.p99_ms,
        f.copies);
    expect(f, 4000, 1.5);
}

static bool origin_misses_one(const struct crowd_node *from, const struct crowd_node *to)
{
    return from == from->crowd->ctx && to->index == (from->index + 1) % from->crowd->n;
}

static struct crowd *started(unsigned nodes, uint64_t seed)
{
    struct crowd *c = crowd_new(nodes, seed);
    crowd_start_warm(c);
    crowd_run_ms(c, nodes > 100 ? 2000 : 30000); /* probes open all sessions of a small cluster */
    printf(
        "%5u nodes                  ms until all have it  sent for each node and record\n", nodes);
    printf("                    records     p50    p99    max  copies datagrams handshakes\n");
    return c;
}

int main(int argc, char **argv)
{
    if (argc < 3) {
        fprintf(stderr, "usage: crowd_spread NODES CHANGES [SEED]\n");
        return 2;
    }
    unsigned nodes = (unsigned)strtoul(argv[1], NULL, 10), n = (unsigned)strtoul(argv[2], NULL, 10);
    uint64_t seed = argc > 3 ? strtoull(argv[3], NULL, 10) : 1;
    double bound_ms = nodes > 1000 ? 100 : 50;
    setvbuf(stdout, NULL, _IOLBF, 0);
    struct crowd *c = started(nodes, seed);
    expect(measure(c, "without sessions", 1, SMALL_BYTES), 2 * bound_ms, 1.2);
    expect(measure(c, "changes", n, SMALL_BYTES), bound_ms, 1.1);
    expect(measure(c, "slots", n / 10 + 1, 0), 2 * bound_ms, 1.1);
    expect(measure(c, "changes of 4 kB", n / 10 + 1, FRAGMENTED_BYTES), bound_ms, 1.1);
    expect(measure(c, "changes of 15 kB", n / 10 + 1, 15000), 2 * bound_ms, 1.1);
    expect(measure(c, "changes of 20 kB", n / 50 + 1, 20000), 5000, 1.3);
    crowd_kill(outermost(c, -1));
    while (c->up_n > nodes - nodes / 50)
        crowd_kill(crowd_any(c));
    expect(measure(c, "2 % have just died", n / 10 + 1, SMALL_BYTES), 3 * bound_ms, 1.7);
    crowd_free(c);

    c = started(nodes < 200 ? nodes : 200, seed);
    swallowed(c);
    lied_to(c);
    burst(c);
    c->on_action = half_are_old;
    expect(measure(c, "half are old versions", 10, SMALL_BYTES), 5000, 12);
    expect(measure(c, "the same, 4 kB", 10, FRAGMENTED_BYTES), 5000, 12);
    crowd_free(c);

    c = started(30, seed);
    expect(measure(c, "changes", 100, SMALL_BYTES), 50, 1.1);
    c->is_cut = origin_misses_one;
    expect(measure(c, "one path is cut", 90, SMALL_BYTES), 100, 2);
    c->is_cut = NULL;
    for (unsigned i = 0; i < c->n; i++)
        c->node[i].delay_us = 10000;
    crowd_run_ms(c, 20000);
    expect(measure(c, "hops of 20 ms", 20, SMALL_BYTES), 400, 1.5);
    crowd_free(c);
    return failed;
}
