/* ledger_world.c: what operators do in the ledger's scenarios, and what holds at rest. */
#include "agent/cluster/voter_incarnation.h"
#include "ledger.h"

struct cnode *world_join(struct cluster *c, struct cnode *sponsor)
{
    struct cnode *n = cluster_add(c);
    EXPECT(c, life_join(n, sponsor, 8000));
    return n;
}

void world_found(struct cluster *c, unsigned n, uint64_t seed)
{
    cluster_open(c, 1, seed);
    c->between = true;
    rng_seed(&c->dice, seed);
    life_found(&c->node[0]);
    for (unsigned i = 1; i < n; i++)
        world_join(c, &c->node[rng_below(&c->dice, i)]);
    world_run(c, 3000);
}

void world_run(struct cluster *c, time_ms ms)
{
    cluster_run_ms(c, ms);
    for (unsigned i = 0; i < c->net.n; i++)
        if (c->node[i].blown)
            cnode_crash(&c->node[i]);
    life_reap(c, false);
}

void world_split(struct cluster *c, unsigned side)
{
    for (unsigned a = 0; a < c->net.n; a++)
        for (unsigned b = 0; b < a; b++)
            net_cut(&c->net, a, b, (side >> a ^ side >> b) & 1);
}

static bool is_eligible(const struct cnode *n)
{
    const struct agent *a = n->t.agent;
    struct acceptors l = quorum_acceptors(a);
    int place = acceptors_place(&l, &a->identity.self);
    return place >= 0 && (l.n == 1 ? agent_decides(a)
                                   : l.v[place].voter_incarnation == a->voter_incarnation->number);
}

static bool acceptors_are_complete(const struct cluster *c)
{
    unsigned members = 0, eligible = 0, listed = 0;
    for (const struct cnode *n = c->node; n < c->node + c->net.n; n++) {
        if (!n->member || n->dead)
            continue;
        members++;
        eligible += is_eligible(n);
        listed = quorum_acceptors(n->t.agent).n;
    }
    return eligible == listed && listed == (members < 3 ? 1 : members < 5 ? 3 : 5);
}

/* Every member reaches a majority, and no claim is held by an object that nobody has. */
static bool ledger_is_sound(const struct cluster *c)
{
    for (const struct cnode *n = c->node; n < c->node + c->net.n; n++) {
        const struct agent *a = n->t.agent;

        struct slot orphans = {0};
        if (!n->member || n->dead)
            continue;
        ledger_free_orphans(a->ledger, a->intent, &orphans);
        bool sound = orphans.freed.n == 0 && quorum_is_reached(a);
        slot_done(&orphans);

        if (!sound)
            return false;
    }
    return true;
}

void world_rest(struct cluster *c)
{
    AWAIT(c, 90000, acceptors_are_complete(c));
    AWAIT(c, 30000, ledger_is_sound(c));
    time_ms rounds_ms = 2000 * (time_ms)c->net.n; /* until each has probed all others */
    cluster_settle(c, rounds_ms > 30000 ? rounds_ms : 30000);
}

void claim_ask(struct cnode *n, unsigned vni)
{
    life_apply(n,
        "{'kind':'overlay','name':'%s-%u','nodes':'%s','spec':{'underlay':'eth2','vni':%u}}",
        n->name, vni, n->name, vni);
}

bool claim_is_held(const struct cnode *n, unsigned vni)
{
    return !n->dead && ledger_claim_owner(n->t.agent->ledger, CLAIM_VNI, what("%u", vni));
}

void claim(struct cnode *n, unsigned vni)
{
    claim_ask(n, vni);
    for (time_ms ms = 0; ms < GRANT_MS && !claim_is_held(n, vni); ms += 10)
        world_run(n->c, 10);
    if (!claim_is_held(n, vni))
        cluster_fail(n->c, "%s is not granted VNI %u", n->name, vni);
}

bool answers(struct cnode *n, const char *method, const char *params, const char *text)
{
    struct ccall k;
    struct buf b = BUF_INIT;
    ccall_begin(&k, n, method, "%s", params);
    ccall_wait(&k, 20000);
    if (k.answer)
        value_to_json(k.answer, 0, &b);
    bool has = strstr(buf_cstr(&b), text) != NULL;
    buf_done(&b);
    ccall_end(&k);
    return has;
}
