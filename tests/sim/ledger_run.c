/* ledger_run.c: the ledger among whole agents.
 *
 *   ledger_run deaths N       N seeds in which one of three or two of five die for ever
 *   ledger_run scenarios N    each scenario with N seeds
 *   ledger_run death SEED     one, traced; the same with a scenario's name
 *   ledger_run cost           syncs and hops in a row for one claim, and one tunnel
 *   ledger_run broken         variants that must be noticed; those of one ballot are in
 *                             tests/unit/intent/ledger/ballot_test.c */
#include <stdio.h>
#include <sys/wait.h>
#include <unistd.h>

#include "agent/cluster/voter_incarnation.h"
#include "ledger.h"

/* --- wrapped by the linker --- */

static enum variant {
    RIGHT,
    SKIP,
    OLD_SET,
    FOUNDER,
    BACKUP,
    NO_CHANGE,
    HAND_OVER,
    VARIANTS
} variant;
unsigned old_nodes;

#define WRAP(type, name, ...)        \
    type __real_##name(__VA_ARGS__); \
    type __wrap_##name(__VA_ARGS__); \
    type __wrap_##name(__VA_ARGS__)

WRAP(struct value *, quorum_fact, const struct agent *a)
{
    return old_nodes >> cnode_running()->i & 1 ? NULL : __real_quorum_fact(a);
}

WRAP(bool, ledger_decide, const struct ledger *l, const struct intent *in, const struct change *c,
    struct slot *ret)
{
    struct ledger *blind = variant == SKIP ? ledger_part(l, &(struct map){0}) : NULL;
    bool needed = __real_ledger_decide(blind ? blind : l, in, c, ret);
    ledger_free(blind);
    return needed;
}

WRAP(const struct term *, ledger_term, const struct ledger *l)
{
    const struct term *t = __real_ledger_term(l), *before = ledger_term_of(l, t->slot);
    return variant == OLD_SET && before->slot ? before : t;
}

WRAP(bool, agent_decides, const struct agent *a)
{
    return (variant == FOUNDER && ID_EQ(&a->identity.self, &a->identity.cluster)) ||
           __real_agent_decides(a);
}

WRAP(void, voter_incarnation_note, struct cluster_member *m, const struct mark *its)
{
    if (variant != BACKUP)
        __real_voter_incarnation_note(m, its);
}

WRAP(bool, gossip_is_barred, const struct gossip *g, const struct change_place *at)
{
    return variant == NO_CHANGE || __real_gossip_is_barred(g, at);
}

WRAP(bool, agent_leave_work, struct agent *a)
{
    if (variant == HAND_OVER)
        a->join.successors.n = 0;
    return __real_agent_leave_work(a);
}

/* --- scenarios --- */

static bool scenario_run(struct cluster *c, const char *name, uint64_t seed)
{
    const struct scenario *s = scenarios;
    while (s->name && strcmp(s->name, name) != 0)
        s++;
    if (!s->name)
        return cluster_fail(c, "there is no scenario %s", name);
    world_found(c, s->nodes, seed);
    if (!s->early)
        world_rest(c);
    if (!c->failure[0])
        s->run(c, c->node);
    net_heal(&c->net);
    world_rest(c);
    cluster_close(c);
    return !c->failure[0];
}

static bool run_scenarios(struct cluster *c, uint64_t seeds)
{
    bool good = true;
    for (const struct scenario *s = scenarios; s->name; s++) {
        unsigned long long seed = 1;
        while (seed <= seeds && scenario_run(c, s->name, seed))
            seed++;
        printf(
            "%s %llu: %s\n", s->name, seed - (seed > seeds), seed > seeds ? "holds" : c->failure);
        good &= seed > seeds;
    }
    return good;
}

static bool run_broken(struct cluster *c)
{
    static const char *const rows[VARIANTS][2] = {
        [SKIP] = {"a slot is drawn up without those before", "splits"},
        [OLD_SET] = {"former acceptors go on voting", "grows_and_shrinks"},
        [FOUNDER] = {"the founder goes on alone", "splits"},
        [BACKUP] = {"a restored acceptor votes", "restored_acceptor"},
        [NO_CHANGE] = {"a vote without the change", "change_goes_astray"},
        [HAND_OVER] = {"a hand-over that nobody heard", "hand_over_unheard"},
    };
    bool good = true;
    for (enum variant v = RIGHT + 1; v < VARIANTS; v++) {
        uint64_t seed = 1;
        variant = v;
        while (scenario_run(c, rows[v][1], seed) && seed < 200)
            seed++;
        printf("%s: %s\n", rows[v][0], c->failure[0] ? c->failure : "NOT NOTICED");
        variant = RIGHT;
        good &= c->failure[0] && scenario_run(c, rows[v][1], seed);
    }
    return good;
}

/* --- deaths --- */

enum { DEATHS_PER_CLUSTER = 50, DEATHS_PER_LINE = 5000 };

/* Others see of a death only which packets and commits still happened, so one before each of these
 * covers every named point. */
static bool death(struct cluster *c, uint64_t seed)
{
    unsigned n = c->net.n, victims = 0;
    rng_seed(&c->dice, seed);
    rng_seed(&c->net.rng, rng_next(&c->dice));
    c->net.weather.loss_ppm = rng_below(&c->dice, 3) ? 0 : 10000;
    while ((unsigned)__builtin_popcount(victims) < n / 2) /* proposers more often */
        victims |= 1U << rng_below(&c->dice, rng_below(&c->dice, 2) ? n : 2);
    struct cnode *survivor = &c->node[rng_below(&c->dice, n)];
    while (victims >> survivor->i & 1)
        survivor = &c->node[(survivor->i + 1) % n];
    for (unsigned i = 0; i < n; i++)
        c->node[i].fuse = victims >> i & 1 ? 1 + (unsigned)rng_below(&c->dice, 8 * n) : 0;
    claim_ask(&c->node[rng_below(&c->dice, n)], 100);
    claim_ask(&c->node[rng_below(&c->dice, n)], 100);
    world_run(c, 1000);
    for (unsigned i = 0; i < n; i++)
        if (victims >> i & 1)
            cnode_crash(&c->node[i]);
    claim_ask(survivor, 101);
    AWAIT(c, GRANT_MS - 1000, claim_is_held(survivor, 101));
    for (unsigned i = 0; i < n; i++) {
        if (!(victims >> i & 1))
            continue;
        life_remove(survivor, &c->node[i]);
        c->node[i].gone = false; /* it will not hear of it */
        AWAIT(c, GRANT_MS, !intent_node(survivor->t.agent->intent, c->node[i].name));
    }
    claim(survivor, 102);
    world_rest(c);
    if (c->failure[0])
        printf("death %llu: %s\n", (unsigned long long)seed, c->failure);
    fflush(stdout);
    return !c->failure[0];
}

/* Making a cluster costs more than a death: each seed gets a copy, in a process of its own. */
static bool run_deaths(struct cluster *c, uint64_t seed, uint64_t end)
{
    bool good = true;
    while (good && seed < end) {
        uint64_t group = seed / DEATHS_PER_CLUSTER;
        world_found(c, group % 2 ? 5 : 3, group);
        world_rest(c);
        fflush(stdout);
        for (; good && seed < end && seed / DEATHS_PER_CLUSTER == group; seed++) {
            int status = 1;
            pid_t child = fork();
            if (child == 0)
                _exit(!death(c, seed));
            good = child > 0 && waitpid(child, &status, 0) == child && status == 0;
        }
        cluster_close(c);
        if (good && seed < end && seed % DEATHS_PER_LINE == 0)
            printf("%llu seeds hold\n", (unsigned long long)seed);
    }
    printf("deaths up to seed %llu: %s\n", (unsigned long long)seed - 1, good ? "hold" : "FAIL");
    return good;
}

/* --- cost --- */

enum { SYNC_US = 20000, HOP_US = 1000 }; /* so a time tells syncs and hops apart */

struct cost {
    int syncs, hops;
};

static int64_t cost_begin(struct cluster *c, unsigned nodes)
{
    world_found(c, nodes, 1);
    world_rest(c);
    c->sync_us = SYNC_US;
    c->net.weather.hop_min_us = c->net.weather.hop_max_us = HOP_US;
    world_run(c, 5000);
    return c->net.now_us;
}

static struct cost cost_end(struct cluster *c, int64_t began, const char *of, unsigned at)
{
    int us = (int)(c->net.now_us - began);
    struct cost x = {us / SYNC_US, us % SYNC_US / HOP_US};
    printf("%s, %u acceptors, asked %s: %d syncs and %d hops in a row\n", of,
        quorum_acceptors(c->node[0].t.agent).n, at ? "elsewhere" : "at the proposer", x.syncs,
        x.hops);
    cluster_close(c);
    return x;
}

/* From the request until every node has the grant durably. */
static struct cost claim_cost(struct cluster *c, unsigned nodes, unsigned at)
{
    int64_t began = cost_begin(c, nodes);
    claim_ask(&c->node[at], 100);
    for (unsigned i = 0; i < nodes; i++)
        while (!claim_is_held(&c->node[i], 100) && c->net.now_us - began < GRANT_MS * 1000)
            net_run(&c->net, c->net.now_us + 100);
    return cost_end(c, began, "a claim", at);
}

/* From the request to the answer that both ends are active. */
static struct cost tunnel_cost(struct cluster *c, unsigned at)
{
    int64_t began = cost_begin(c, 3);
    EXPECT(
        c, answers(&c->node[at], "change.apply",
               what("{'yes':true,'docs':[{'kind':'overlay','name':'pair','spec':{'underlay':'eth2',"
                    "'endpoints':[{'node':'n%u'},{'node':'n3'}]}}]}",
                   at + 1),
               "\"active\""));
    return cost_end(c, began, "a tunnel", at);
}

static bool run_cost(struct cluster *c)
{
    enum { TUNNEL_SYNCS = 5 }; /* change, votes, slot, journal, clearing it */
    bool good = true;
    for (unsigned at = 0; at < 2; at++) {
        struct cost alone = claim_cost(c, 2, at);
        for (unsigned nodes = 3; nodes <= 5; nodes += 2) {
            struct cost x = claim_cost(c, nodes, at);
            good &= x.syncs <= alone.syncs + 1 && x.hops <= alone.hops + 2;
        }
        good &= tunnel_cost(c, at).syncs <= TUNNEL_SYNCS && !c->failure[0];
    }
    return good;
}

int main(int argc, char **argv)
{
    static struct cluster c;
    const char *verb = argc > 1 ? argv[1] : "";
    uint64_t n = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
    crypto_init();
    if (strcmp(verb, "deaths") == 0)
        return !run_deaths(&c, 0, n);
    if (strcmp(verb, "scenarios") == 0)
        return !run_scenarios(&c, n);
    if (strcmp(verb, "cost") == 0)
        return !run_cost(&c);
    if (strcmp(verb, "broken") == 0)
        return !run_broken(&c);
    c.trace = true;
    return strcmp(verb, "death") == 0 ? !run_deaths(&c, n, n + 1) : !scenario_run(&c, verb, n);
}
