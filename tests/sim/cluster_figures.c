/* cluster_figures.c: a hundred agents, 0.5 to 1 ms apart, one packet of a hundred lost: what do
 * nodes in sync say to each other, how soon does status tell who has a change, and how long does it
 * take two halves to be one again after a month.
 *
 *   cluster_figures            prints the figures; 1 when one is out of bounds
 *   cluster_figures --nodes N */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "base/crypto.h"
#include "cluster.h"

enum {
    NODES = 100,
    NODES_MIN = 20, /* too many for all to tell all */
    QUIET_S = 60,
    DAYS = 30,
    BOUND_MERGE_MS = 10000,
    BOUND_IN_SYNC_MS = 2000,
    BOUND_BEHIND_MS = 10000,
    LOOK_MS = 100,
};

static const struct net_weather lossy = {.loss_ppm = 10000, .hop_min_us = 500, .hop_max_us = 1000};

static void grow(struct cluster *c, unsigned n)
{
    cluster_open(c, n, 1);
    life_found(&c->node[0]);
    for (unsigned i = 1; i < n && c->failure[0] == '\0'; i++) {
        if (!life_join(&c->node[i], &c->node[0], 10000))
            cluster_fail(c, "%s does not join", c->node[i].name);
    }
    cluster_run_ms(c, 5000);
    life_reap(c, true);
    if (!cluster_settle(c, 60000))
        printf("does not come to rest: %s\n", c->failure);
}

/* --- in sync --------------------------------------------------------------- */

static uint64_t intent_messages(struct cluster *c)
{
    uint64_t n = 0;
    for (unsigned i = 0; i < c->net.n; i++) {
        struct gossip_stats s;
        gossip_stats(c->node[i].t.agent->gossip, &s);
        n += s.intent_messages_out;
    }
    return n;
}

static bool figure_quiet(struct cluster *c)
{
    cluster_run_ms(c, 30000);
    uint64_t messages = intent_messages(c), datagrams = c->net.datagrams,
             bytes = c->net.datagram_bytes, stream = c->net.stream_bytes;
    cluster_run_ms(c, QUIET_S * 1000);
    uint64_t said = intent_messages(c) - messages;
    double node_s = (double)c->net.n * QUIET_S;
    printf("in sync: %llu messages of intent or ledger in %u s; %.1f datagrams, %.0f bytes and "
           "%.0f bytes by stream a second and node\n",
        (unsigned long long)said, (unsigned)QUIET_S,
        (double)(c->net.datagrams - datagrams) / node_s,
        (double)(c->net.datagram_bytes - bytes) / node_s,
        (double)(c->net.stream_bytes - stream) / node_s);
    return said == 0;
}

/* --- who has a change --- */

static void make_vlan(struct cnode *n, unsigned tag)
{
    life_apply(n, "{'kind':'vlan','name':'v%u','nodes':'%s','spec':{'parent':'eth1','tag':%u}}",
        tag, n->name, tag);
}

/* Whether the status of `at` shows just this node as behind; NULL: none. */
static bool shows_behind(struct cnode *at, const struct cnode *behind)
{
    struct ccall k;
    ccall_begin(&k, at, "status", "{}");
    const struct value *nodes = value_get(ccall_wait(&k, 1000), "nodes");
    bool right = nodes && nodes->n == at->c->net.n;
    for (size_t i = 0; right && i < nodes->n; i++)
        right = value_get_bool(nodes->v[i], "in_sync", true) !=
                (behind && strcmp(value_get_text(nodes->v[i], "name"), behind->name) == 0);
    ccall_end(&k);
    return right;
}

static bool all_show(
    struct cluster *c, const struct cnode *behind, time_ms bound_ms, const char *what_)
{
    time_ms took = 0;
    unsigned right = 0;
    for (; right < c->net.n && took <= bound_ms; took += LOOK_MS) {
        cluster_run_ms(c, LOOK_MS);
        for (right = 0; right < c->net.n; right++)
            if (&c->node[right] != behind && !shows_behind(&c->node[right], behind))
                break;
    }
    printf("status on all nodes shows %s: %s %.1f s\n", what_,
        right == c->net.n ? "after" : "NOT after", (double)took / 1000);
    return right == c->net.n;
}

static bool figure_status(struct cluster *c)
{
    struct cnode *stuck = &c->node[c->net.n - 1];
    make_vlan(&c->node[1], 10);
    bool good = all_show(c, NULL, BOUND_IN_SYNC_MS, "that all have a change");
    test_agent_fill(&stuck->t, stuck->full = true);
    make_vlan(&c->node[1], 11);
    good &= all_show(c, stuck, BOUND_BEHIND_MS, "who cannot store one");
    test_agent_fill(&stuck->t, stuck->full = false);
    /* A node that met it twice while it was behind doubts it until they meet again: two rounds. */
    return all_show(c, NULL, 2000 * (time_ms)c->net.n, "that it has caught up") && good;
}

/* It hears one member after the other, and never all between two changes. */
static bool figure_restart(struct cluster *c)
{
    struct cnode *n = &c->node[2];
    make_vlan(n, 12);
    cluster_run_ms(c, 1000);
    size_t streams = gossip_streams(n->t.agent->gossip, &n->t.agent->identity.self);
    cnode_restart(n);
    for (unsigned i = 0; i < c->net.n; i++) {
        make_vlan(&c->node[1], 100 + i);
        cluster_run_ms(c, 2500);
    }
    make_vlan(n, 13);
    cluster_run_ms(c, 1000);
    life_reap(c, true);
    bool continues = gossip_streams(n->t.agent->gossip, &n->t.agent->identity.self) == streams;
    printf("a node that restarts amid changes %s its stream\n",
        continues ? "continues" : "does NOT continue");
    return continues;
}

/* --- a split --------------------------------------------------------------- */

static void split(struct cluster *c, bool on)
{
    for (unsigned a = 0; a < c->net.n / 2; a++)
        for (unsigned b = c->net.n / 2; b < c->net.n; b++)
            net_cut(&c->net, a, b, on);
}

/* Both halves go on: local changes on each side. A day is two seconds of life and a long sleep of
 * all: what is due at the end of it is due at once. */
static bool figure_split(struct cluster *c)
{
    split(c, true);
    cluster_run_ms(c, 60000);
    for (unsigned day = 0; day < DAYS; day++) {
        struct cnode *n = &c->node[day * 7 % c->net.n];
        life_apply(n, "{'kind':'vlan','name':'d%u','nodes':'%s','spec':{'parent':'eth1','tag':%u}}",
            day, n->name, 1000 + day);
        c->slept_ms += 24 * 3600 * 1000;
        cluster_run_ms(c, 2000);
    }
    life_reap(c, true);
    cluster_run_ms(c, 10000);
    split(c, false);
    int64_t start = c->net.now_us;
    time_ms took = 0;
    bool merged = false;
    for (c->patient = true; !merged && took < 60000; took += 100) {
        cluster_run_ms(c, 100);
        merged = cluster_check(c);
    }
    c->patient = false;
    merged = cluster_check(c);
    printf("split of %u days: merged %.1f s after healing (%zu changes on both sides)%s%s\n",
        (unsigned)DAYS, (double)(c->net.now_us - start) / 1e6, c->acks.n,
        merged ? "" : ": NOT: ", merged ? "" : c->failure);
    return merged && took <= BOUND_MERGE_MS;
}

int main(int argc, char **argv)
{
    static struct cluster c;
    unsigned n = NODES;
    crypto_init();
    if (argc == 3 && strcmp(argv[1], "--nodes") == 0)
        n = (unsigned)strtoul(argv[2], NULL, 10);
    int64_t start = clock_monotonic_ns();
    grow(&c, n < NODES_MIN ? NODES_MIN : n > NET_NODES_MAX ? NET_NODES_MAX : n);
    printf("%u agents, grown in %.1f s of virtual time\n", c.net.n, cluster_s(&c));
    c.net.weather = lossy;
    bool good = c.failure[0] == '\0' && figure_quiet(&c);
    good &= figure_status(&c);
    good &= figure_restart(&c);
    good &= figure_split(&c);
    if (c.failure[0] != '\0')
        printf("DOES NOT HOLD: %s\n", c.failure);
    printf("%.0f s of virtual time in %.1f s\n", cluster_s(&c),
        (double)(clock_monotonic_ns() - start) / 1e9);
    cluster_close(&c);
    return !good;
}
