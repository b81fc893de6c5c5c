/* edits_run.c: clients edit one firewall through all nodes at once, and no acknowledged edit is
 * lost.
 *
 *   edits_run SEEDS [FIRST]   every scenario with so many seeds
 *   edits_run NAME SEED       one scenario, traced
 *   edits_run broken          variants of the product that the checks must notice
 *
 * Each edit adds or removes a rule with a port number of its own, by `add`, by `remove`, or by a
 * `set` with `rev` of the list that the client has read. So a version shows which edits it has
 * seen. */
#include <stdio.h>

#include "agent/cluster/change_log.h"
#include "agent/edit_lease/heads.h"
#include "agent/edit_lease/holder.h"
#include "intent/history/conflict.h"
#include "ledger.h"

enum { NODES = 4, CLIENTS = 6, PORTS_MAX = 1024, EDITS_PER_BURST = 12, REPLY_MS = 45000 };

static enum variant { RIGHT, NO_QUEUE, NO_CATCH_UP, ERASES_CONFLICTS, VARIANTS } variant;

struct client {
    struct ccall call;
    bool busy, removes;
    unsigned port;
    char *params;
    double began_s;
};

static struct run {
    struct client clients[CLIENTS];
    enum { UNUSED, UNCERTAIN, REJECTED, ADDED, REMOVED } ports[PORTS_MAX];
    unsigned last_port, to_begin, unasked;
    change_id acknowledged[2 * PORTS_MAX];
    size_t acknowledged_n;
    bool may_conflict; /* a commit named unasked nodes; its reply may still be due */
    bool has_stalled;  /* packets that queued up meanwhile make the clock seem wrong */
    unsigned fuse;     /* for the next node that commits under a lease */
} run;

static struct cluster cluster;

#define WRAP(type, name, ...)        \
    type __real_##name(__VA_ARGS__); \
    type __wrap_##name(__VA_ARGS__); \
    type __wrap_##name(__VA_ARGS__)

WRAP(bool, lease_keys_wait_for, const struct lease_keys *later, const struct lease_keys *earlier)
{
    return variant != NO_QUEUE && __real_lease_keys_wait_for(later, earlier);
}

WRAP(bool, stream_head_is_applied, const struct agent *a, const struct stream_head *h)
{
    return variant == NO_CATCH_UP || __real_stream_head_is_applied(a, h);
}

WRAP(size_t, conflict_edit_bases, const struct intent *in, const struct object *o, rev_id *ret)
{
    return variant == ERASES_CONFLICTS ? intent_bases(in, &o->id, ret)
                                       : __real_conflict_edit_bases(in, o, ret);
}

/* The guarantee: an edit whose reply names no node builds on every edit whose reply named none. */
WRAP(void, edit_lease_commit, struct edit_lease *l)
{
    struct cnode *n = cnode_running();
    for (size_t i = 0; edit_lease_outcome(l)->unasked.n == 0 && i < run.acknowledged_n; i++)
        if (!history_find(n->t.agent->history, &run.acknowledged[i]))
            cluster_fail(
                n->c, "%s commits without change %.8s", n->name, ID_TEXT(&run.acknowledged[i]));
    run.may_conflict |= edit_lease_outcome(l)->unasked.n > 0;
    n->fuse = run.fuse ? run.fuse : n->fuse;
    run.fuse = 0;
    __real_edit_lease_commit(l);
}

/* --- clients --- */

static const struct entry *firewall_on(const struct cnode *n)
{
    const struct intent *in = n->t.agent->intent;
    return intent_entry(in, &intent_find(in, KIND_FIREWALL, "www", NULL, NULL)->id);
}

static unsigned port_of(const struct value *rule)
{
    return (unsigned)value_get(rule, "tcp")->v[0]->i;
}

static bool has_port(const struct revision *r, unsigned port)
{
    const struct value *rules = value_get(r->object->spec, "in");
    for (size_t i = 0; rules && i < rules->n; i++)
        if (port_of(rules->v[i]) == port)
            return true;
    return false;
}

static struct cnode *any_running(struct cluster *c)
{
    struct cnode *n;
    do
        n = &c->node[rng_below(&c->dice, NODES)];
    while (n->dead);
    return n;
}

static void client_send(struct client *k, struct cnode *n)
{
    k->busy = true;
    k->began_s = cluster_s(n->c);
    ccall_begin(&k->call, n, "change.apply", "%s", k->params);
}

static void client_begin(struct cluster *c, struct client *k)
{
    struct cnode *n = any_running(c);
    const struct revision *read = firewall_on(n)->revs[0];
    const struct value *rules = value_get(read->object->spec, "in");
    struct buf doc = BUF_INIT;
    k->removes = run.ports[k->port] == ADDED && rng_below(&c->dice, 2);
    k->port = k->removes ? k->port : ++run.last_port;
    run.ports[k->port] = UNCERTAIN;
    bool sets = !k->removes && rng_below(&c->dice, 2);
    if (sets)
        buf_printf(&doc, "'rev':'%s',", ID_TEXT(&read->rev));
    buf_printf(&doc, "'op':'%s','spec':{'in':[", sets ? "set" : k->removes ? "remove" : "add");
    for (size_t i = 0; sets && rules && i < rules->n; i++)
        buf_printf(&doc, "{'tcp':%u},", port_of(rules->v[i]));
    free(k->params);
    k->params = mem_printf(
        "{'idempotency_key':'%u "
        "%d','wait':%s,'docs':[{'kind':'firewall','name':'www',%s{'tcp':%u}]}}]}",
        k->port, k->removes, rng_below(&c->dice, 2) ? "true" : "false", buf_cstr(&doc), k->port);
    buf_done(&doc);
    client_send(k, n);
}

static void client_finish(struct cluster *c, struct client *k)
{
    const struct value *result = value_get(k->call.answer, "result");
    const char *change = value_get_text(result, "change"), *code = ccall_code(&k->call);
    bool unasked = value_get(result, "unasked") ||
                   value_get(value_get(k->call.answer, "error"), "warnings");
    cluster_say(c, "%s %s %u: %.8s%s", k->call.n->name, k->removes ? "removes" : "adds", k->port,
        change ? change : code, unasked ? ", with unasked nodes" : "");
    run.unasked += unasked;
    if (result)
        run.ports[k->port] = k->removes ? REMOVED : ADDED;
    else if (run.has_stalled && strcmp(code, "clock") == 0)
        run.ports[k->port] = UNCERTAIN;
    else if (strcmp(code, k->removes ? "not-found" : "stale") != 0 ||
             (k->removes && !run.unasked && !run.may_conflict))
        cluster_fail(c, "an edit fails with %s", code);
    else if (!unasked && !k->removes)
        run.ports[k->port] = REJECTED;
    if (change && !unasked && !value_get(result, "repeated"))
        EXPECT(c, hex_decode(change, run.acknowledged[run.acknowledged_n++].b, HASH_BYTES) == 0);
    ccall_end(&k->call);
    k->busy = false;
}

/* A client whose node has died repeats its request on another. Returns whether any is busy. */
static bool clients_step(struct cluster *c)
{
    bool busy = false;
    for (struct client *k = run.clients; k < run.clients + CLIENTS; k++) {
        if (k->busy && (k->call.n->dead || k->call.n->starts != k->call.starts)) {
            run.unasked += run.may_conflict; /* the lost reply may have said so */
            ccall_end(&k->call);
            client_send(k, any_running(c));
        } else if (k->busy && k->call.answer) {
            client_finish(c, k);
        } else if (k->busy && cluster_s(c) - k->began_s > REPLY_MS / 1e3) {
            cluster_fail(c, "%s does not reply", k->call.n->name);
        }
        if (!k->busy && run.to_begin) {
            run.to_begin--;
            client_begin(c, k);
        }
        busy |= k->busy;
    }
    return busy;
}

/* Begins more edits, and runs until all have ended or the time is over. */
static void burst(struct cluster *c, time_ms most_ms)
{
    run.to_begin = EDITS_PER_BURST;
    for (time_ms ms = 0; ms < most_ms && !c->failure[0] && clients_step(c); ms++)
        world_run(c, 1);
}

static void check_edits(struct cluster *c)
{
    const struct entry *e = firewall_on(&c->node[0]);
    if (e->revs_n > 1 && !run.unasked)
        cluster_fail(c, "there is a conflict, although every node could be asked");
    EXPECT(c, (e->revs_n > 1) == answers(&c->node[1], "conflicts.list", "{}", "losers"));
    for (unsigned port = 1; port <= run.last_port; port++) {
        size_t versions = 0;
        for (size_t i = 0; i < e->revs_n; i++)
            versions += has_port(e->revs[i], port);
        if ((run.ports[port] == ADDED && versions == 0) ||
            (run.ports[port] == REJECTED && versions > 0) ||
            (run.ports[port] == REMOVED && versions == e->revs_n))
            cluster_fail(c, "the reply about port %u is not true", port);
    }
}

/* --- scenarios --- */

static void connected(struct cluster *c, struct cnode *n)
{
    (void)n;
    c->net.weather.loss_ppm = c->net.weather.twice_ppm = 10000;
    for (int i = 0; i < 4; i++)
        burst(c, TIME_NEVER);
    EXPECT(c, run.unasked == 0);
}

/* Before its commit, or before the change or the release has left. */
static void holder_dies(struct cluster *c, struct cnode *n)
{
    run.fuse = 1 + (unsigned)rng_below(&c->dice, 6);
    burst(c, rng_below(&c->dice, 2) ? 200 : TIME_NEVER);
    EXPECT(c, n[0].dead || n[1].dead || n[2].dead || n[3].dead);
}

static void grantor_restarts(struct cluster *c, struct cnode *n)
{
    burst(c, (time_ms)rng_below(&c->dice, 50));
    cnode_restart(&n[0]);
    burst(c, TIME_NEVER);
}

static void split(struct cluster *c, struct cnode *n)
{
    (void)n;
    burst(c, (time_ms)rng_below(&c->dice, 50));
    world_split(c, 1 + (unsigned)rng_below(&c->dice, (1 << NODES) - 2));
    burst(c, TIME_NEVER);
    burst(c, TIME_NEVER);
    EXPECT(c, run.unasked > 0);
}

/* Two nodes choose different grantors. */
static void one_link_fails(struct cluster *c, struct cnode *n)
{
    (void)n;
    net_cut(&c->net, 0, 2, true);
    for (int i = 0; i < 3; i++)
        burst(c, TIME_NEVER);
}

static void random_faults(struct cluster *c, struct cnode *n)
{
    for (int i = 0; i < 8; i++) {
        unsigned victim = (unsigned)rng_below(&c->dice, NODES),
                 fault = (unsigned)rng_below(&c->dice, 4);
        run.has_stalled |= fault == 1;
        if (fault == 0)
            cnode_restart(&n[victim]);
        else if (fault == 1)
            net_stall(&c->net, victim, c->net.now_us + (int64_t)rng_below(&c->dice, 8000000));
        else
            world_split(c, fault == 2 ? (unsigned)rng_below(&c->dice, 1 << NODES) : 0);
        burst(c, (time_ms)rng_below(&c->dice, rng_below(&c->dice, 2) ? 50 : 8000));
    }
}

static const struct scenario edit_scenarios[] = {{"connected", .run = connected},
    {"holder_dies", .run = holder_dies}, {"grantor_restarts", .run = grantor_restarts},
    {"split", .run = split}, {"one_link_fails", .run = one_link_fails},
    {"random_faults", .run = random_faults}};

static bool play(const struct scenario *s, uint64_t seed)
{
    struct cluster *c = &cluster;
    run = (struct run){0};
    world_found(c, NODES, seed);
    life_apply(&c->node[0], "{'kind':'firewall','name':'www'}");
    world_rest(c);
    if (!c->failure[0])
        s->run(c, c->node);
    net_heal(&c->net);
    for (unsigned i = 0; i < NODES; i++)
        if (c->node[i].dead)
            cnode_restart(&c->node[i]);
    for (int i = 0; i < 2 && !c->failure[0]; i++) { /* while it heals, and on top of any conflict */
        burst(c, TIME_NEVER);
        world_rest(c);
    }
    if (!c->failure[0])
        check_edits(c);
    for (struct client *k = run.clients; k < run.clients + CLIENTS; k++) {
        if (k->busy)
            ccall_end(&k->call);
        free(k->params);
    }
    cluster_close(c);
    return !c->failure[0];
}

static bool run_broken(void)
{
    static const char *const names[VARIANTS] = {[NO_QUEUE] = "leases overlap",
        [NO_CATCH_UP] = "a holder does not catch up",
        [ERASES_CONFLICTS] = "an edit erases a conflict"};
    bool good = true;
    for (variant = RIGHT + 1; variant < VARIANTS; variant++) {
        const struct scenario s = {.run = variant == ERASES_CONFLICTS ? split : connected};
        bool noticed = false;
        for (uint64_t seed = 1; seed <= 5 && !noticed; seed++)
            noticed = !play(&s, seed);
        printf(
            "%s: %s %s\n", names[variant], noticed ? "noticed:" : "NOT NOTICED", cluster.failure);
        good &= noticed;
    }
    return good;
}

int main(int argc, char **argv)
{
    const char *verb = argc > 1 ? argv[1] : "";
    const uint64_t seeds = strtoull(verb, NULL, 10),
                   first = argc > 2 ? strtoull(argv[2], NULL, 10) : 1;
    unsigned played = 0, failed = 0;
    crypto_init();
    if (strcmp(verb, "broken") == 0)
        return !run_broken();
    cluster.trace = seeds == 0;
    for (const struct scenario *s = edit_scenarios; s < edit_scenarios + ARRAY_LEN(edit_scenarios);
         s++) {
        for (uint64_t seed = first; seed < first + seeds + (strcmp(verb, s->name) == 0);
             seed++, played++) {
            if (play(s, seed))
                continue;
            printf("edits_run %s %llu: %s\n", s->name, (unsigned long long)seed, cluster.failure);
            failed++;
        }
    }
    if (!played)
        fprintf(stderr, "usage: %s SEEDS [FIRST] | NAME SEED | broken\n", argv[0]);
    return failed || !played;
}
