/* cluster_liar.c: lives of clusters with one member that says well-formed nonsense. The others stay
 * members of each other, change things and repair them; once it is removed all is well.
 *
 *   cluster_liar                    RUNS lives
 *   cluster_liar --runs N --seed S  N lives from seed S on
 *   cluster_liar --replay S         one, line by line
 *   cluster_liar --broken           takes protections out, and expects each to be missed */
#include <stdio.h>
#include <stdlib.h>
#include <string.h>

#include "agent/cluster/change_log.h"
#include "agent/membership/removal.h"
#include "base/crypto.h"
#include "liar.h"

enum { RUNS = 100, BROKEN_RUNS = 100, ROUNDS = 24, OTHERS_MS = 30000, SETTLE_MS = 60000 };
enum { SHARE = 4 * LIAR_FLOOD_BYTES }; /* of one member's changes, at all others */

/* --- protections that are taken out --------------------------------------------------------------
 */

enum unprotected { NOTHING, PROOF, OWN_WORD, SHARES, UNPROTECTED };
static const char *const unprotected_names[UNPROTECTED] = {
    "nothing", "proof", "own word", "shares"};
static enum unprotected without;

void __real_agent_removal_heard(struct agent *a, const node_id *by, const struct slot *slot);
void __wrap_agent_removal_heard(struct agent *a, const node_id *by, const struct slot *slot);
void __wrap_agent_removal_heard(struct agent *a, const node_id *by, const struct slot *slot)
{
    if (without == PROOF)
        a->removed = true;
    else
        __real_agent_removal_heard(a, by, slot);
}

struct cluster_member;
struct members;
struct rumor;
struct member_news;
bool member_believe(
    struct members *m, const struct rumor *r, time_ms now, struct member_news *news);

bool __real_member_knows_better(
    const struct members *m, const struct cluster_member *x, const struct rumor *r);
bool __wrap_member_knows_better(
    const struct members *m, const struct cluster_member *x, const struct rumor *r);
bool __wrap_member_knows_better(
    const struct members *m, const struct cluster_member *x, const struct rumor *r)
{
    return without != OWN_WORD && __real_member_knows_better(m, x, r);
}

bool __real_member_hear(
    struct members *m, const struct rumor *r, time_ms now, struct member_news *news);
bool __wrap_member_hear(
    struct members *m, const struct rumor *r, time_ms now, struct member_news *news);
bool __wrap_member_hear(
    struct members *m, const struct rumor *r, time_ms now, struct member_news *news)
{
    return (without == OWN_WORD ? member_believe : __real_member_hear)(m, r, now, news);
}

/* --- the others ----------------------------------------------------------------------------------
 */

static void nonsense(struct cnode *liar, time_ms ms)
{
    struct cluster *c = liar->c;
    for (time_ms i = 0; i < ms; i += 50) {
        for (uint64_t n = rng_below(&c->dice, 4); n > 0; n--)
            liar_says(liar);
        if (rng_below(&c->dice, 8) == 0)
            liar_asks(liar);
        cluster_run_ms(c, 50);
    }
}

static bool hold_each_other(struct cluster *c, const struct cnode *liar)
{
    for (unsigned i = 0; i < c->net.n; i++)
        for (unsigned j = 0; j < c->net.n; j++) {
            const struct cnode *a = &c->node[i], *b = &c->node[j];
            struct member_life life = {0};
            if (i == j || a == liar || b == liar)
                continue;
            if (!a->t.agent->gossip ||
                !gossip_member(a->t.agent->gossip, &b->t.agent->identity.self, &life) ||
                life.state != MEMBER_ALIVE)
                return cluster_fail(c, "%s does not hold %s for alive", a->name, b->name);
        }
    return true;
}

/* What the liar floods them with stops at its share, and one more change. */
static bool hold_a_share(struct cluster *c, const struct cnode *liar)
{
    for (unsigned i = 0; i < c->net.n; i++) {
        uint64_t bytes = history_bytes(c->node[i].t.agent->history, &liar->t.agent->identity.self);
        if (&c->node[i] != liar && bytes > SHARE + 2 * LIAR_FLOOD_BYTES)
            return cluster_fail(c, "%s holds %llu bytes of the liar's changes", c->node[i].name,
                (unsigned long long)bytes);
    }
    return true;
}

/* One switch on all but the liar. */
static bool change_one(struct cnode *n, struct cnode *liar, const char *names)
{
    struct ccall k;
    ccall_begin(&k, n, "change.apply",
        "{'yes':true,'force':true,'timeout_ms':10000,'docs':[{'kind':'switch','name':'go%u',"
        "'nodes':[%s],'spec':{'ageing_s':%u}}]}",
        n->i, names, 300 + (unsigned)cluster_s(n->c));
    for (int waited = 0; waited < OTHERS_MS && !k.answer; waited += 50)
        nonsense(liar, 50);
    const struct value *nodes = value_get(value_get(k.answer, "result"), "nodes");
    bool good = nodes != NULL && nodes->n == n->c->net.n - 1;
    for (size_t j = 0; good && j < nodes->n; j++)
        good = strcmp(value_get_text(nodes->v[j], "state"), "active") == 0;
    if (!good) {
        struct buf said = BUF_INIT;
        if (k.answer)
            value_to_json(k.answer, 0, &said);
        cluster_fail(n->c, "%s cannot change things: %.600s", n->name, buf_cstr(&said));
        buf_done(&said);
    }
    ccall_end(&k);
    return good;
}

static bool has_switch(struct cnode *n, const char *name)
{
    struct netstate s = {0};
    n->t.kernel_real->dump(n->t.kernel, false, &s, NULL);
    bool has = netstate_link(&s, name) != NULL;
    netstate_done(&s);
    return has;
}

/* Somebody deletes the switch by hand. */
static bool repair_one(struct cnode *n, struct cnode *liar)
{
    struct netif gone = {.kind = LINK_BRIDGE};
    struct kop op = {.type = KOP_LINK_DELETE, .link = &gone};
    struct kop_result result;
    snprintf(gone.name, sizeof(gone.name), "go%u", n->i);
    cnode_enter(n);
    n->t.kernel_real->apply(n->t.kernel, &op, 1, &result, NULL);
    bool went = !has_switch(n, gone.name);
    net_wake(&n->c->net, n->i);
    for (int waited = 0; waited < 10000 && !has_switch(n, gone.name); waited += 50)
        nonsense(liar, 50);
    return (went && has_switch(n, gone.name)) ||
           cluster_fail(n->c, "%s does not repair %s", n->name, gone.name);
}

static bool change_things(struct cluster *c, struct cnode *liar)
{
    struct buf names = BUF_INIT;
    bool good = true;
    for (unsigned i = 0; i < c->net.n; i++)
        if (&c->node[i] != liar)
            buf_printf(&names, "%s'%s'", names.n ? "," : "", c->node[i].name);
    for (unsigned i = 0; i < c->net.n && good; i++)
        good = &c->node[i] == liar ||
               (change_one(&c->node[i], liar, buf_cstr(&names)) && repair_one(&c->node[i], liar));
    buf_done(&names);
    return good;
}

/* What was spoilt is mended first. */
static bool others_go_on(struct cluster *c, struct cnode *liar)
{
    for (int waited = 0; c->failure[0] == '\0'; waited += 1000) {
        c->patient = waited < OTHERS_MS;
        bool good = hold_each_other(c, liar) && change_things(c, liar);
        c->patient = false;
        if (good)
            return true;
        nonsense(liar, 1000);
    }
    return false;
}

/* --- a life --------------------------------------------------------------------------------------
 */

static void round_of(struct cluster *c, struct cnode *liar)
{
    struct cnode *other = &c->node[rng_below(&c->dice, c->net.n)];
    if (rng_below(&c->dice, 3) == 0)
        liar_writes(liar);
    if (rng_below(&c->dice, 2) == 0)
        liar_floods(liar);
    if (rng_below(&c->dice, 3) == 0 && other != liar)
        life_apply(other, "{'kind':'switch','name':'lan%u','nodes':'all','spec':{'ageing_s':%u}}",
            (unsigned)rng_below(&c->dice, 3), 300 + (unsigned)rng_below(&c->dice, 100));
    if (rng_below(&c->dice, 12) == 0)
        cnode_restart(other);
    nonsense(liar, 50 + (time_ms)rng_below(&c->dice, 600));
    life_reap(c, false);
}

/* By its id: it may have written another name into its object. */
static void remove_it(struct cluster *c, struct cnode *liar)
{
    struct ccall k;
    ccall_begin(&k, &c->node[0], "node.remove", "{'name':'%s','force':true}",
        ID_TEXT(&liar->t.agent->identity.self));
    liar->gone = ccall_wait(&k, OTHERS_MS) != NULL;
    liar->member = false;
    if (!liar->gone)
        cluster_fail(c, "%s cannot be removed: %s", liar->name, ccall_code(&k));
    ccall_end(&k);
}

/* A node object that the liar made of something else: `karctl node list` shows it. */
static void remove_no_nodes(struct cluster *c)
{
    const struct agent *a = c->node[0].t.agent;
    const struct object *o;
    for (int rounds = 0; rounds < 30; rounds++) {
        struct ccall k;
        node_id id;
        size_t i = 0;
        while ((o = intent_each(a->intent, KIND_NODE, &i)) != NULL && object_node_id(o, &id, NULL))
            ;
        if (o == NULL)
            return;
        ccall_begin(&k, &c->node[0], "node.remove", "{'name':'%s','force':true}", o->name);
        if (ccall_wait(&k, OTHERS_MS) == NULL)
            cluster_fail(c, "%s is no node, and cannot be removed: %s", o->name, ccall_code(&k));
        ccall_end(&k);
        cluster_run_ms(c, 200);
    }
    cluster_fail(c, "there are still nodes that are none");
}

/* Of several of one name the one that counts is deleted first. */
static void delete_one(struct cluster *c, const struct object *o, bool last)
{
    bool local = nodes_is_local(&o->nodes);
    struct ccall k;
    ccall_begin(&k, &c->node[0], "change.apply",
        "{'force':true,'yes':true,'docs':[{'op':'delete','kind':'%s','name':'%s'%s%s%s}]}",
        schema_kinds[o->kind].name, o->name, local ? ",'node':'" : "",
        local ? o->nodes.names[0] : "", local ? "'" : "");
    if (ccall_wait(&k, OTHERS_MS) == NULL && last)
        cluster_fail(c, "a %s cannot be deleted: %s", schema_kinds[o->kind].name, ccall_code(&k));
    ccall_end(&k);
}

/* What stands in the intent is deleted, whatever was made of it: the others begin anew. */
static void clear_up(struct cluster *c)
{
    enum { ROUNDS_MAX = 4 };
    const struct agent *a = c->node[0].t.agent;
    for (int rounds = 0; rounds < ROUNDS_MAX; rounds++) {
        struct {
            struct object **v;
            size_t n, cap;
        } all = {0};
        const struct object *o;
        for (size_t i = 0; (o = intent_each(a->intent, -1, &i)) != NULL;)
            if (!schema_kinds[o->kind].is_managed)
                VEC_PUSH(&all, object_clone(o));
        for (size_t i = 0; i < all.n; i++) {
            delete_one(c, all.v[i], rounds == ROUNDS_MAX - 1);
            object_free(all.v[i]);
        }
        free(all.v);
        cluster_run_ms(c, 1000);
    }
}

static bool life(struct cluster *c, uint64_t seed)
{
    cluster_open(c, 4, seed);
    c->between = true;
    struct cnode *liar = &c->node[1 + seed % 3];
    for (unsigned i = 0; i < c->net.n; i++)
        if (&c->node[i] != liar && without != SHARES)
            test_agent_limit(&c->node[i].t, (uint64_t)SHARE * STORE_SHARES);
    life_found(&c->node[0]);
    for (unsigned i = 1; i < c->net.n && c->failure[0] == '\0'; i++)
        if (!life_join(&c->node[i], &c->node[(seed / 3) % i], 8000))
            cluster_fail(c, "%s cannot join", c->node[i].name);
    if (seed % 2) /* acceptors are named first, and mostly it is one */
        cluster_run_ms(c, ACCEPTOR_STEADY_MS + 3000);
    rng_seed(&c->dice, seed);
    for (int i = 0; i < ROUNDS && c->failure[0] == '\0'; i++)
        round_of(c, liar);
    if (c->failure[0] == '\0' && hold_a_share(c, liar) && others_go_on(c, liar))
        remove_it(c, liar);
    if (c->failure[0] == '\0') {
        nonsense(liar, 5000);
        remove_no_nodes(c);
        clear_up(c);
        life_reap(c, true);
        cluster_settle(c, SETTLE_MS);
    }
    bool good = c->failure[0] == '\0';
    cluster_close(c);
    return good;
}

/* --- main ----------------------------------------------------------------------------------------
 */

static int run_many(struct cluster *c, uint64_t seed, uint64_t runs)
{
    int64_t start = clock_monotonic_ns();
    for (uint64_t i = 0; i < runs; i++) {
        if (!life(c, seed + i)) {
            printf("seed %llu fails: %s\nreplay it: cluster_liar --replay %llu\n",
                (unsigned long long)(seed + i), c->failure, (unsigned long long)(seed + i));
            return 1;
        }
    }
    printf("%llu lives with a liar from seed %llu in %.1f s\n", (unsigned long long)runs,
        (unsigned long long)seed, (double)(clock_monotonic_ns() - start) / 1e9);
    return 0;
}

static int run_broken(struct cluster *c)
{
    int missed = 0;
    for (without = NOTHING + 1; without < UNPROTECTED; without++) {
        uint64_t seed = 1;
        while (seed <= BROKEN_RUNS && life(c, seed))
            seed++;
        bool caught = seed <= BROKEN_RUNS;
        printf("without %-10s %s %s\n", unprotected_names[without],
            caught ? "noticed:" : "NOT NOTICED", caught ? c->failure : "");
        missed += !caught;
    }
    return missed != 0;
}

int main(int argc, char **argv)
{
    static struct cluster c;
    uint64_t seed = 1, runs = RUNS;
    crypto_init();
    for (int i = 1; i < argc; i++) {
        const char *next = i + 1 < argc ? argv[i + 1] : NULL;
        if (strcmp(argv[i], "--seed") == 0 && next != NULL) {
            seed = strtoull(argv[++i], NULL, 10);
        } else if (strcmp(argv[i], "--runs") == 0 && next != NULL) {
            runs = strtoull(argv[++i], NULL, 10);
        } else if (strcmp(argv[i], "--replay") == 0 && next != NULL) {
            c.trace = true;
            return !life(&c, strtoull(next, NULL, 10));
        } else if (strcmp(argv[i], "--broken") == 0) {
            return run_broken(&c);
        } else {
            fprintf(stderr, "usage: %s [--runs N] [--seed S] | --replay S | --broken\n", argv[0]);
            return 2;
        }
    }
    return run_many(&c, seed, runs);
}
