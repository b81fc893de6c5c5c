/* crowd_load.c: the limits that keep a crowd working when all nodes restart at once, when all turn
 * to one node, and when one origin floods.
 *
 *   crowd_load NODES [SEED]     prints the figures; 1 when one is out of bounds */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "crowd.h"
#include "gossip/replica/replica.h"
#include "gossip/session/session.h"

enum { FACT_BYTES = 200, TEXT_BYTES = 100, LARGE_BYTES = 4000, GIVE_UP_MS = 60000 };

static uint64_t seed = 1;
static bool failed;

static void at_most(const char *name, double is, double bound)
{
    printf("  %-58s %8.1f  (at most %g)%s\n", name, is, bound, is > bound ? " DOES NOT HOLD" : "");
    failed |= is > bound;
}

struct seen {
    uint64_t facts, letters, responses;
};

static void count(struct crowd_node *x, const struct gossip_action *a)
{
    struct seen *s = x->crowd->ctx;
    s->facts += a->type == GA_FACT;
    s->letters += a->type == GA_BALLOT;
    s->responses += x->index == 0 && a->type == GA_SEND && a->bytes.p[0] == PACKET_RESPONSE;
}

static struct crowd *watched(unsigned n, struct seen *s)
{
    struct crowd *c = crowd_new(n, seed);
    c->ctx = s;
    c->on_action = count;
    return c;
}

static time_ms run_until_count(struct crowd *c, const uint64_t *counter, uint64_t n)
{
    time_ms ms = 0;
    for (; *counter < n && ms < GIVE_UP_MS; ms++)
        crowd_run_ms(c, 1);
    return ms;
}

static void publish(struct crowd_node *x, uint8_t version)
{
    uint8_t fact[FACT_BYTES] = {version};
    crowd_step(x, &(struct gossip_event){.type = GE_FACT, .bytes = fact, .bytes_n = sizeof(fact)});
}

/* --- all restart ------------------------------------------------------------------------------ */

/* Twenty nodes had stored a change that nobody else heard of before the power failed. */
static void restart(unsigned n)
{
    struct seen s = {0};
    struct crowd *c = watched(n, &s);
    const struct crowd_record *unsent[20];
    uint64_t all = (uint64_t)n * (n - 1);
    printf("%u nodes start within a second, each with a fact\n", n);
    for (size_t i = 0; i < ARRAY_LEN(unsent); i++) {
        crowd_start(&c->node[i]);
        unsent[i] = crowd_change(&c->node[i], TEXT_BYTES);
        crowd_kill(&c->node[i]);
    }
    time_ms start = crowd_now(c);
    for (unsigned i = 0; i < n; i++) {
        crowd_run_ms(c, start + i * 1000 / n - crowd_now(c));
        crowd_start(&c->node[i]);
        publish(&c->node[i], 1);
    }
    run_until_count(c, &s.facts, all);
    for (size_t i = 0; i < ARRAY_LEN(unsent); i++)
        while (unsent[i]->stored_n < n && crowd_now(c) - start < GIVE_UP_MS)
            crowd_run_ms(c, 10);
    at_most(
        "seconds until all have all facts and changes", (double)(crowd_now(c) - start) / 1e3, 15);
    at_most("handshakes a node", (double)c->sent.handshakes / n, 100);
    at_most("copies of each fact a node", (double)c->messages[MESSAGE_FACT] / (double)all, 4.5);
    at_most("digests of facts a node", (double)c->messages[MESSAGE_FACT_DIGEST] / n, 4);
    at_most("messages that compare changes, a node", (double)c->messages[MESSAGE_VECTOR] / n, 8);
    crowd_run_ms(c, 2000);
    publish(crowd_any(c), 2);
    at_most(
        "ms until all have one more fact", (double)run_until_count(c, &s.facts, all + n - 1), 100);
    crowd_free(c);
}

/* --- all turn to one node, or one to all ------------------------------------------------------ */

static void stampede(bool inward)
{
    enum { NODES = 800, WINDOW_MS = 100 };
    struct seen s = {0};
    struct crowd *c = watched(NODES, &s);
    struct crowd_node *hub = &c->node[0];
    printf("%s\n", inward ? "all nodes write to one" : "one node writes to all");
    c->loss_ppm = 0;
    crowd_start_warm(c);
    for (unsigned i = 1; i < c->n; i++) {
        struct crowd_node *from = inward ? &c->node[i] : hub, *to = inward ? hub : &c->node[i];
        crowd_step(from, &(struct gossip_event){.type = GE_BALLOT,
                             .node = to->member.id,
                             .bytes = (const uint8_t *)"x",
                             .bytes_n = 1});
    }
    crowd_run_ms(c, WINDOW_MS);
    if (inward)
        at_most("handshakes that it answers in 100 ms", (double)s.responses, 560);
    else
        at_most("handshakes that it begins in 100 ms", (double)hub->sent.handshakes, 320);
    at_most("ms more until every letter is there",
        (double)run_until_count(c, &s.letters, NODES - 1), 4000);
    crowd_free(c);
}

/* --- one origin floods ------------------------------------------------------------------------ */

/* The flood comes three times as fast as the last node stores. What that node has handed to its
 * store may go before the quiet origin's change; the rest of the backlog must not. */
static void flood(unsigned n, size_t quiet_bytes)
{
    enum { FLOOD = 6000 };
    static const struct crowd_record *noise[FLOOD];
    struct crowd *c = crowd_new(n, seed);
    struct crowd_node *slow = &c->node[n - 1];
    size_t before = 0, after = 0;
    printf("%u nodes, a flood, and a quiet origin's change of %zu bytes\n", n, quiet_bytes);
    slow->apply_us = 1000;
    crowd_start_all(c, 0);
    crowd_run_ms(c, 5000);
    for (size_t i = 0; i < FLOOD; i++) {
        noise[i] = crowd_change(&c->node[0], TEXT_BYTES);
        crowd_run_ms(c, i % 3 == 0);
    }
    for (size_t i = 0; i < FLOOD; i++)
        before += noise[i]->stored[slow->index];
    const struct crowd_record *quiet = crowd_change(&c->node[1], quiet_bytes);
    for (int ms = 0; quiet->stored_n < n && ms < GIVE_UP_MS; ms++)
        crowd_run_ms(c, 1);
    for (size_t i = 0; i < FLOOD; i++)
        after += noise[i]->stored[slow->index];
    at_most("changes of the flood that a slow node stores first", (double)(after - before),
        TAKES_MAX + 100);
    crowd_run_ms(c, 15000);
    at_most("nodes that lack the flood's end 15 s later", n - noise[FLOOD - 1]->stored_n, 0);
    crowd_free(c);
}

int main(int argc, char **argv)
{
    if (argc < 2) {
        fprintf(stderr, "usage: crowd_load NODES [SEED]\n");
        return 2;
    }
    if (argc > 2)
        seed = strtoull(argv[2], NULL, 10);
    setvbuf(stdout, NULL, _IOLBF, 0);
    flood(3, LARGE_BYTES);
    flood(18, LARGE_BYTES);
    restart((unsigned)strtoul(argv[1], NULL, 10));
    stampede(true);
    stampede(false);
    return failed;
}
