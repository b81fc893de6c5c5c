/* bindings_run.c: guests move among hosts with `learning: gossip` during loss, duplication,
 * reordering, partitions, restarts and removals. Afterwards all kernels have each guest where it
 * is, and no other entry (bindings_hosts.h).
 *
 *   bindings_run RUNS [SEED]    so many runs, from that seed on
 *   bindings_run broken         takes mechanisms out, and expects each to be missed */
#include <stdio.h>
#include <stdlib.h>

#include "base/mem.h"
#include "bindings_hosts.h"
#include "gossip/bindings/bindings_inner.h"
#include "gossip/gossip_inner.h"

enum { STORM_STEPS = 150, CALM_STEPS = 6, BROKEN_RUNS = 40, FEW_GUESTS = 8, HELD_MAX = 64 };
enum { QUIET_MS = 15000, HEAL_MS = 60000 };

static struct hosts s;
static bool cut[HOSTS][HOSTS];

static int below(int n)
{
    return (int)rng_below(&s.crowd->rng, (uint64_t)n);
}

/* --- broken variants -------------------------------------------------------------------------- */

enum mechanism {
    NOTHING,
    COUNTER,
    GAP,
    FACT,
    SWEEP,
    RESTORE,
    RELAY,
    RECOVERY,
    REMOVAL,
    MECHANISMS
};
static const char *const mechanisms[MECHANISMS] = {"nothing", "move counters", "gap detection",
    "the version in the fact", "the sweep after a snapshot", "restored entries", "relays",
    "recovered counters", "the removal of nodes"};
static enum mechanism without;

#define WRAP(f) __typeof__(f) __wrap_##f, __real_##f
WRAP(advert_put);
WRAP(overlay_delta);
WRAP(bindings_version_heard);
WRAP(table_sweep);
WRAP(bindings_restore);
WRAP(overlay_serve);
WRAP(bindings_members);
WRAP(bindings_message);

void __wrap_advert_put(
    struct overlay *o, struct table *t, const struct delta_entry *x, uint32_t port, time_ms now)
{
    struct delta_entry copy = *x;
    copy.moves = without == COUNTER ? 1 : x->moves;
    __real_advert_put(o, t, &copy, port, now);
}

void __wrap_overlay_delta(
    struct overlay *o, const node_id *from, const struct bindings_delta *d, time_ms now)
{
    struct bindings_delta copy = *d;
    copy.base = without == GAP && d->request == 0 ? 1 : d->base;
    __real_overlay_delta(o, from, &copy, now);
}

void __wrap_bindings_version_heard(
    struct bindings *b, const node_id *node, const uint8_t *p, size_t n, time_ms now)
{
    if (without != FACT)
        __real_bindings_version_heard(b, node, p, n, now);
}

void __wrap_table_sweep(struct table *t, time_ms now)
{
    for (struct advert *v = t->first; without == SWEEP && v; v = v->next)
        v->generation = t->since != 0 && !t->partial ? t->generation : v->generation;
    __real_table_sweep(t, now);
}

bool __wrap_bindings_restore(struct bindings *b, const struct binding *x, time_ms now)
{
    return (without == RESTORE && !x->local) || __real_bindings_restore(b, x, now);
}

int __wrap_overlay_serve(struct overlay *o, struct origin *to, const struct delta_pull *pull,
    time_ms now, struct outbox *out)
{
    enum mechanism used = ID_EQ(&pull->origin, &to->id) ? RECOVERY : RELAY;
    if (without == used && !ID_EQ(&pull->origin, &o->all->self.id))
        return 0;
    return __real_overlay_serve(o, to, pull, now, out);
}

void __wrap_bindings_members(struct bindings *b, time_ms now)
{
    if (without != REMOVAL)
        __real_bindings_members(b, now);
}

/* --- duplication and reordering --------------------------------------------------------------- */

/* Sessions drop a duplicated packet, so messages are duplicated and delayed behind them. They may
 * arrive after a restart of either side. */
static struct held {
    node_id from, to;
    unsigned type;
    struct buf body;
} held[HELD_MAX];
static bool stormy;

int __wrap_bindings_message(struct bindings *b, const node_id *from, const struct message *msg,
    time_ms now, struct outbox *out)
{
    if (stormy && below(4) == 0) {
        struct held *x = &held[below(HELD_MAX)];
        buf_done(&x->body);
        *x = (struct held){*from, b->self.id, msg->type, BUF_INIT};
        buf_add(&x->body, msg->body, msg->n);
        if (below(2))
            return 0;
    }
    return __real_bindings_message(b, from, msg, now, out);
}

static void held_deliver(const struct held *x)
{
    struct crowd_node *to = x->body.n ? crowd_find(s.crowd, &x->to) : NULL;
    struct message m = {x->type, x->body.p, x->body.n};
    if (!to || !to->g)
        return;
    __real_bindings_message(to->g->bindings, &x->from, &m, crowd_now(s.crowd), &to->g->out);
    crowd_step(to, &(struct gossip_event){.type = GE_TIMER});
}

/* --- steps ------------------------------------------------------------------------------------ */

static bool is_cut(const struct crowd_node *from, const struct crowd_node *to)
{
    return cut[from->index][to->index];
}

static void partition(unsigned side)
{
    for (int i = 0; i < HOSTS; i++)
        for (int k = 0; k < HOSTS; k++)
            cut[i][k] = (side >> i & 1) != (side >> k & 1);
}

/* One guest, or now and then all that follow it, start, move or stop. */
static void guests_move(int net, int h)
{
    int first = below(below(2) ? FEW_GUESTS : s.guests), end = below(4) ? first + 1 : s.guests;
    bool unplugged = below(2);
    h = host_is_in(&s, h, net) && below(5) ? h : NONE;
    for (int g = first; g < end; g++) {
        guest_place(&s, net, g, h, unplugged || (h == NONE && !stormy));
        guest_speaks(&s, net, g);
    }
}

static void take_over(int net)
{
    int g = below(FEW_GUESTS);
    if (s.truth[net].mac[g] == NONE)
        return;
    s.truth[net].ip[below(FLOATING)] = g;
    guest_speaks(&s, net, g);
}

static void membership_toggle(int net, int h)
{
    s.members[net] ^= 1u << h;
    for (int g = 0; g < s.guests; g++)
        if (s.truth[net].mac[g] == h)
            guest_place(&s, net, g, NONE, true);
}

static void storm_step(void)
{
    int net = below(NETS), h = below(HOSTS), dice = below(100);
    if (dice < 35)
        guests_move(net, h);
    else if (dice < 45)
        take_over(net);
    else if (dice < 55)
        guest_speaks(&s, net, below(FEW_GUESTS));
    else if (dice < 61)
        partition(below(2) ? (unsigned)below(1 << HOSTS) : 0);
    else if (dice < 65)
        cut[h][below(HOSTS)] = true;
    else if (dice < 70)
        crowd_kill(s.host[h].node);
    else if (dice < 72)
        host_crash(&s, h);
    else if (dice < 75 && h > 1)
        membership_toggle(net, h);
    else if (dice == 75 && h == HOSTS - 1)
        host_remove(&s, h);
    else
        host_start(&s, h);
    host_update(&s, below(HOSTS));
    for (int n = below(4); n > 0; n--)
        held_deliver(&held[below(HELD_MAX)]);
    hosts_run(&s, 1 + below(below(10) ? (below(2) ? 5 : 500) : 10000));
}

/* --- a run ------------------------------------------------------------------------------------ */

static bool settles(time_ms ms, enum expectation level, const char *when)
{
    hosts_run(&s, ms);
    return hosts_check(&s, level, when);
}

/* No protocol can tell which of two concurrent moves was the later one. So the kernels must agree
 * without any traffic, and be right after one frame of each guest. */
static bool storm(void)
{
    stormy = true;
    s.crowd->loss_ppm = (unsigned)below(4) * 100000;
    for (int i = 0; i < STORM_STEPS; i++)
        storm_step();
    stormy = false;
    s.crowd->loss_ppm = CROWD_LOSS_PPM;
    partition(0);
    for (int h = 0; h < HOSTS; h++) {
        host_start(&s, h);
        host_update(&s, h);
    }
    hosts_run(&s, HEAL_MS);
    for (size_t i = 0; i < HELD_MAX; i++)
        held_deliver(&held[i]);
    hosts_thaw(&s);
    if (!settles(BINDING_MOVES_MS + 1000, EXPECT_SAME, "after the faults"))
        return false;
    for (int net = 0; net < NETS; net++)
        for (int g = 0; g < s.guests; g++)
            guest_speaks(&s, net, g);
    if (!settles(QUIET_MS, EXPECT_PRESENT, "after a frame of each guest"))
        return false;
    hosts_age(&s);
    return settles(QUIET_MS, EXPECT_EXACT, "after ageing");
}

/* One event at a time needs one frame, although its pushes are lost or an agent restarts. */
static bool calm_step(void)
{
    int net = below(NETS), h = below(HOSTS), stopped = below(2) ? below(HOSTS) : NONE;
    bool moves = below(3);
    if (stopped != NONE && stopped != h && moves)
        crowd_kill(s.host[stopped].node);
    partition((unsigned)below(1 << HOSTS));
    if (moves)
        guests_move(net, h);
    else
        take_over(net);
    hosts_run(&s, 400);
    partition(0);
    for (int i = 0; i < HOSTS; i++)
        host_start(&s, i);
    return settles(QUIET_MS, EXPECT_EXACT, "after a single event");
}

/* Hosts 0 and 1 are in all overlays. Guest 0 stays on host 0, and guest 1 leaves it. */
static bool dead_agent(void)
{
    s.crowd->loss_ppm = 0;
    for (int g = 0; g < 2; g++) {
        guest_place(&s, 0, g, 0, true);
        guest_speaks(&s, 0, g);
    }
    s.members[0] |= 1u << 2;
    for (int h = 0; h < HOSTS; h++)
        host_update(&s, h);
    hosts_run(&s, QUIET_MS);
    crowd_kill(s.host[0].node);
    guest_place(&s, 0, 1, 1, true);
    guest_speaks(&s, 0, 1);
    if (!settles(2 * HEAL_MS, EXPECT_EXACT, "with a dead agent"))
        return false;
    crowd_kill(s.host[1].node);
    host_start(&s, 1);
    if (!settles(QUIET_MS, EXPECT_EXACT, "after a restart beside a dead agent"))
        return false;
    host_crash(&s, 2);
    host_start(&s, 2);
    hosts_run(&s, QUIET_MS);
    if (s.host[2].kernel[0].mac[0] != 0) {
        snprintf(s.failure, sizeof(s.failure), "a rebooted host misses a dead agent's guest");
        return false;
    }
    host_remove(&s, 0);
    return settles(QUIET_MS, EXPECT_EXACT, "after its removal");
}

static bool run(uint64_t seed)
{
    hosts_open(&s, seed, seed % 25 == 0 ? GUESTS_MAX : FEW_GUESTS); /* many need several pages */
    s.crowd->is_cut = is_cut;
    partition(0);
    bool good = storm();
    for (int i = 0; good && i < CALM_STEPS; i++)
        good = calm_step();
    good = good && dead_agent();
    for (size_t i = 0; i < HELD_MAX; i++)
        buf_done(&held[i].body);
    crowd_free(s.crowd);
    return good;
}

static int run_broken(void)
{
    int missed = 0;
    for (without = NOTHING + 1; without < MECHANISMS; without++) {
        uint64_t seed = 1;
        while (seed <= BROKEN_RUNS && run(seed))
            seed++;
        printf("without %s: %s\n", mechanisms[without],
            seed <= BROKEN_RUNS ? s.failure : "NOT NOTICED");
        missed += seed > BROKEN_RUNS;
    }
    return missed != 0;
}

int main(int argc, char **argv)
{
    if (argc < 2) {
        fprintf(stderr, "usage: bindings_run RUNS [SEED] | broken\n");
        return 2;
    }
    if (strcmp(argv[1], "broken") == 0)
        return run_broken();
    unsigned long long runs = strtoull(argv[1], NULL, 10);
    unsigned long long first = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
    for (unsigned long long seed = first; seed < first + runs; seed++)
        if (!run(seed)) {
            printf("%s\nreplay it: bindings_run 1 %llu\n", s.failure, seed);
            return 1;
        }
    printf("%llu runs from seed %llu\n", runs, first);
    return runs == 0;
}
