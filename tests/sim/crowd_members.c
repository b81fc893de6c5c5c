/* crowd_members.c: failure detection among many nodes, beside a model of memberlist, and mass
 * restarts. All times are virtual.
 *
 *   crowd_members detect NODES SECONDS [SEED]   each trial lasts SECONDS
 *   crowd_members restart NODES COUNT [SEED]    COUNT of them lose power for 8 s
 *
 * A false suspicion or death counts once for each incarnation of a running node, however many nodes
 * come to believe it. */
#include "crowd_members.h"

#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/mem.h"
#include "gossip/gossip_inner.h"

enum { DETECTION_MAX_MS = 6000, RESTART_MAX_MS = 30000, KILLS = 11 };

static unsigned nodes, seconds, seed = 1, failures;

static void expect(bool holds, const char *claim)
{
    if (!holds)
        printf("FAILED with seed %u: %s\n", seed, claim);
    failures += !holds;
}

/* --- counting --------------------------------------------------------------------------------- */

struct tally {
    struct {
        time_ms killed, first, last;     /* first, last: a node declared it dead */
        uint32_t counted[MEMBER_STATES]; /* incarnations below this */
    } * of;
    unsigned slow_n;                  /* the first nodes are the slow ones */
    unsigned wrong[2][MEMBER_STATES]; /* about healthy nodes, and slow ones */
    unsigned declared;
    time_ms median_ms; /* until all nodes have declared a killed one dead */
};

void tally_note(
    struct tally *t, unsigned member, enum member_state state, uint32_t incarnation, time_ms now)
{
    if (t->of[member].killed && state == MEMBER_DEAD) {
        if (t->of[member].first == 0)
            t->of[member].first = now;
        t->of[member].last = now;
        t->declared++;
    } else if (!t->of[member].killed && incarnation >= t->of[member].counted[state]) {
        t->of[member].counted[state] = incarnation + 1;
        t->wrong[member < t->slow_n][state]++;
    }
}

/* --- kar as a detector ------------------------------------------------------------------------ */

static void on_action(struct crowd_node *x, const struct gossip_action *a)
{
    struct crowd *c = x->crowd;
    const struct swim_member *now = a->type == GA_MEMBER ? members_get(x->g->members, &a->member)
                                                         : NULL;
    if (now && now->state == a->state)
        tally_note(
            c->ctx, crowd_find(c, &a->member)->index, a->state, now->incarnation, crowd_now(c));
}

static void *kar_start(unsigned n, unsigned loss_ppm, uint64_t dice, struct tally *t)
{
    struct crowd *c = crowd_new(n, dice);
    c->loss_ppm = loss_ppm;
    c->ctx = t;
    c->on_action = on_action;
    crowd_start_warm(c);
    return c;
}

static time_ms kar_run(void *c, time_ms ms)
{
    crowd_run_ms(c, ms);
    return crowd_now(c);
}

static void kar_kill(void *c, unsigned node)
{
    crowd_kill(&((struct crowd *)c)->node[node]);
}

static void kar_pause(void *self, unsigned node, time_ms ms)
{
    struct crowd *c = self;
    c->node[node].paused_until_us = c->now_us + ms * 1000;
}

static void kar_stop(void *c)
{
    crowd_free(c);
}

static const struct detector kar = {"kar", kar_start, kar_run, kar_kill, kar_pause, kar_stop};

/* --- trials ----------------------------------------------------------------------------------- */

struct trial {
    const char *name;
    unsigned loss_percent;
    bool kills;
    time_ms pause_ms; /* a hundredth of the nodes stall for so long, run for 100 ms, and so on */
};

static int by_time(const void *a, const void *b)
{
    return (int)(*(const time_ms *)a - *(const time_ms *)b);
}

static void kill_some(const struct detector *d, void *self, struct tally *t)
{
    const unsigned all = KILLS * (nodes - KILLS);
    time_ms took[KILLS], now = d->run(self, 0);
    for (unsigned i = 0; i < KILLS; i++) {
        t->of[i].killed = now;
        d->kill(self, i);
    }
    for (int s = 0; s < 600 && t->declared < all; s++)
        d->run(self, 1000);
    expect(t->declared == all, "every node declares every killed one dead, once");
    for (unsigned i = 0; i < KILLS; i++) {
        took[i] = t->of[i].last - now;
        expect(
            t->of[i].last - t->of[i].first < 10000, "a node that misses a death soon catches up");
    }
    qsort(took, KILLS, sizeof(took[0]), by_time);
    t->median_ms = took[KILLS / 2];
}

static struct tally run_trial(const struct detector *d, const struct trial *trial)
{
    struct tally t = {.slow_n = trial->pause_ms ? (nodes + 99) / 100 : 0};
    t.of = mem_alloc(nodes * sizeof(*t.of));
    void *self = d->start(nodes, trial->loss_percent * 10000, seed, &t);
    d->run(self, 3000);
    for (time_ms at = 0; at < (time_ms)seconds * 1000; at += 100) {
        for (unsigned i = 0; i < t.slow_n; i++) {
            if ((at + (time_ms)i * 700) % (trial->pause_ms + 100) == 0)
                d->pause(self, i, trial->pause_ms);
        }
        d->run(self, 100);
    }
    if (trial->kills)
        kill_some(d, self, &t);
    d->stop(self);
    free(t.of);
    t.of = NULL;
    printf("%-26s %-10s %9u %5u %9u %5u", trial->name, d->name, t.wrong[0][MEMBER_SUSPECT],
        t.wrong[0][MEMBER_DEAD], t.wrong[1][MEMBER_SUSPECT], t.wrong[1][MEMBER_DEAD]);
    if (trial->kills)
        printf("   killed: dead on all after %.1f s (median)", (double)t.median_ms / 1000);
    printf("\n");
    return t;
}

static void compare(void)
{
    static const struct trial trials[] = {
        {"1 % loss", 1, true, 0},
        {"1 % loss, stalls of 3 s", 1, false, 3000},
        {"10 % loss", 10, false, 0},
        {"5 % loss, stalls of 3 s", 5, false, 3000},
        {"5 % loss, stalls of 8 s", 5, false, 8000},
    };
    unsigned ours = 0, theirs = 0;
    printf("%37s %15s %15s\n", "", "healthy nodes", "slow nodes");
    printf("%37s %15s %15s\n", "", "suspected  dead", "suspected  dead");
    for (size_t i = 0; i < ARRAY_LEN(trials); i++) {
        struct tally a = run_trial(&kar, &trials[i]), b = run_trial(&memberlist_model, &trials[i]);
        ours += a.wrong[0][MEMBER_SUSPECT];
        theirs += b.wrong[0][MEMBER_SUSPECT];
        expect(a.wrong[0][MEMBER_DEAD] == 0, "no healthy node is declared dead");
        expect(a.median_ms <= DETECTION_MAX_MS || nodes > 1024, "a killed node is dead within 6 s");
        if (trials[i].kills)
            expect(ours <= theirs, "no more false suspicions than memberlist at 1 % loss");
    }
    if (nodes >= 1000) /* fewer nodes give too few cases */
        expect(ours < theirs, "fewer false suspicions than memberlist");
}

/* --- restarts --------------------------------------------------------------------------------- */

static bool all_alive(const struct crowd *c)
{
    for (unsigned i = 0; i < c->n; i++) {
        const struct members *m = c->node[i].g->members;
        if (m->alive_n != c->n - 1 || m->watches.n > 0)
            return false;
    }
    return true;
}

/* So many nodes lose power for down_ms, and start within over_ms. */
static void restart(unsigned n, time_ms down_ms, time_ms over_ms)
{
    struct crowd *c = crowd_new(nodes, seed);
    uint64_t most = 0;
    crowd_start_warm(c);
    crowd_run_ms(c, 2000);
    for (unsigned i = 0; i < n; i++)
        crowd_kill(&c->node[i]);
    crowd_run_ms(c, down_ms);
    for (unsigned i = 0; i < nodes; i++)
        c->node[i].sent.bytes = 0;
    time_ms began = crowd_now(c);
    crowd_start_all(c, over_ms);
    while (!all_alive(c) && crowd_now(c) - began < RESTART_MAX_MS)
        crowd_run_ms(c, 100);
    for (unsigned i = 0; i < nodes; i++)
        most = c->node[i].sent.bytes > most ? c->node[i].sent.bytes : most;
    double took_ms = (double)(crowd_now(c) - began);
    printf("%u nodes restart after %d s: all hold all alive after %.1f s; the busiest sent %.0f "
           "kB/s\n",
        n, (int)(down_ms / 1000), took_ms / 1000, (double)most / took_ms);
    expect(all_alive(c), "30 s after a mass restart every node is alive everywhere");
    expect((double)most / took_ms < 150, "no node sends more than 150 kB/s");
    crowd_free(c);
}

int main(int argc, char **argv)
{
    unsigned amount = 0, *options[] = {&nodes, &amount, &seed};
    for (int i = 2; i < argc && i - 2 < (int)ARRAY_LEN(options); i++)
        *options[i - 2] = (unsigned)strtoul(argv[i], NULL, 10);
    const char *mode = nodes >= 30 && nodes <= GOSSIP_MEMBERS_MAX ? argv[1] : "";
    setvbuf(stdout, NULL, _IOLBF, 0);
    if (strcmp(mode, "detect") == 0) {
        seconds = amount;
        compare();
    } else if (strcmp(mode, "restart") == 0 && amount <= nodes) {
        restart(amount, 8000, 2000);
    } else {
        fprintf(stderr, "usage: crowd_members detect NODES SECONDS [SEED]\n"
                        "       crowd_members restart NODES COUNT [SEED]\nNODES: 30 to 16384\n");
        return 2;
    }
    return failures > 0;
}
