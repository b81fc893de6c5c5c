/* vni_run.c: VNIs that change hands among whole agents. Isolation is checked whenever any kernel
 * is programmed, and each scenario ends at rest.
 *
 *   vni_run N            each scenario with N seeds
 *   vni_run NAME SEED    one, traced */
#include <stdio.h>

#include "agent/cluster/change_log.h"
#include "agent/overlay/vni_reuse.h"
#include "gossip/fact_relay.h"
#include "ledger.h"

#define MESH(name, nodes, more) \
    "{'kind':'overlay','name':'" name "','nodes':" nodes ",'spec':{'underlay':'eth2'" more "}}"
#define DELETE(name) "{'op':'delete','kind':'overlay','name':'" name "'}"
#define CLUSTER(spec) "{'op':'set','kind':'cluster','name':'lab','spec':{" spec "}}"
#define ALL "'all'"
#define N12 "['n1','n2']"
#define V ",'vni':5000"

enum { AWAY_MS = 8000 }; /* until a node that stopped is known to be away */

/* n3 publishes no report, as version 0.2. */
static bool n3_is_old;

struct value *__real_vni_reuse_fact(const struct agent *a);
struct value *__wrap_vni_reuse_fact(const struct agent *a);
struct value *__wrap_vni_reuse_fact(const struct agent *a)
{
    return n3_is_old && cnode_running()->i == 2 ? NULL : __real_vni_reuse_fact(a);
}

bool __real_member_lacks_level(const struct cluster_member *m, enum feature_level level);
bool __wrap_member_lacks_level(const struct cluster_member *m, enum feature_level level);
bool __wrap_member_lacks_level(const struct cluster_member *m, enum feature_level level)
{
    return n3_is_old && m && strcmp(m->name, "n3") == 0 ? level > LEVEL_0_2
                                                        : __real_member_lacks_level(m, level);
}

/* --- operators --- */

static char last_change[2 * HASH_BYTES + 1];

static void run(struct cnode *n, const char *method, const char *params)
{
    struct ccall k;
    ccall_begin(&k, n, method, "%s", params);
    const struct value *result = ccall_wait(&k, 30000);
    if (!result)
        cluster_fail(n->c, "%s refuses %s: %s", n->name, params, ccall_code(&k));
    if (value_get_text(result, "change"))
        snprintf(last_change, sizeof(last_change), "%s", value_get_text(result, "change"));
    ccall_end(&k);
}

static void apply_with(struct cnode *n, const char *options, const char *docs)
{
    char *params = mem_printf("{'yes':true,'force':true%s,'docs':[%s]}", options, docs);
    run(n, "change.apply", params);
    free(params);
}

static void apply(struct cnode *n, const char *docs)
{
    apply_with(n, "", docs);
}

static bool refuses(struct cnode *n, const char *docs, const char *text)
{
    char *params = mem_printf("{'yes':true,'force':true,'docs':[%s]}", docs);
    bool has = answers(n, "change.apply", params, text);
    free(params);
    return has;
}

static void stop(struct cnode *n)
{
    cnode_crash(n);
    world_run(n->c, AWAY_MS);
}

/* The kernel loses its tunnels, too. */
static void reboot(struct cnode *n)
{
    const struct netstate *s = kernel_fake_state(n->t.kernel);
    struct kop_result result;
    cnode_crash(n);
    for (size_t i = s->links.n; i-- > 0;) {
        struct netif link = s->links.v[i];
        struct kop op = {.type = KOP_LINK_DELETE, .link = &link};
        if (link.kind == LINK_VXLAN)
            n->t.kernel_real->apply(n->t.kernel, &op, 1, &result, NULL);
    }
    cnode_restart(n);
}

/* Of the overlay's device in the node's kernel; 0: it has none. */
static uint64_t vni_on(const struct cnode *n, const char *name)
{
    const struct netstate *s = kernel_fake_state(n->t.kernel);
    for (size_t i = 0; i < s->links.n; i++) {
        const char *slash = strrchr(s->links.v[i].alias, '/');
        if (s->links.v[i].kind == LINK_VXLAN && slash && strcmp(slash + 1, name) == 0)
            return s->links.v[i].attr[NA_VX_ID].u;
    }
    return 0;
}

static bool runs_everywhere(const struct cluster *c, const char *name, uint64_t vni)
{
    for (const struct cnode *n = c->node; n < c->node + c->net.n; n++)
        if (n->member && vni_on(n, name) != vni)
            return false;
    return true;
}

static bool waits_for_n3(struct cnode *n)
{
    return answers(n, "status", "{}", "{\"vni\":5000,\"nodes\":[\"n3\"]");
}

/* VNI 5000 is released while n3 keeps it. */
static void expect_kept_by_n3(struct cluster *c, struct cnode *n, const char *fix_)
{
    AWAIT(c, 7000, waits_for_n3(&n[0]) && waits_for_n3(&n[1]));
    EXPECT(c, vni_on(&n[2], "old") == 5000);
    EXPECT(c, refuses(&n[1], MESH("new", N12, V), "n3 has not confirmed"));
    EXPECT(c, refuses(&n[0], MESH("new", ALL, V), fix_));
    EXPECT(c, answers(&n[0], "doctor", "{}", "1 released VNI is not free yet"));
}

static void expect_free(struct cluster *c, struct cnode *n)
{
    AWAIT(c, 30000, !answers(&n[0], "status", "{}", "released_vnis"));
    apply(&n[0], MESH("new", ALL, V));
    AWAIT(c, 5000, runs_everywhere(c, "new", 5000));
}

/* --- a healthy cluster --- */

/* When the answer comes, the tunnel is there. */
static void recreate(struct cluster *c, struct cnode *n)
{
    for (unsigned i = 0; i < 6; i++) {
        apply(&n[i % 3], MESH("old", ALL, V));
        EXPECT(c, runs_everywhere(c, "old", 5000));
        apply(&n[i % 3], DELETE("old") "," MESH("new", ALL, V));
        EXPECT(c, runs_everywhere(c, "new", 5000));
        apply(&n[i % 3], DELETE("new"));
    }
}

static void swap(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("a", ALL, V) "," MESH("b", ALL, ",'vni':5001"));
    apply(
        &n[0], DELETE("a") "," DELETE("b") "," MESH("c", ALL, ",'vni':5001") "," MESH("d", ALL, V));
    EXPECT(c, runs_everywhere(c, "c", 5001) && runs_everywhere(c, "d", 5000));
}

static void forward(struct cluster *c, struct cnode *n)
{
    apply(&n[0], CLUSTER("'vni_range':'100-103'") "," MESH("fixed", ALL, ",'vni':102"));
    for (unsigned i = 0; i < 7; i++) {
        apply(&n[i % 3], MESH("a", ALL, ""));
        EXPECT(c, runs_everywhere(c, "a", (uint64_t[]){100, 101, 103}[i % 3]));
        apply(&n[i % 3], DELETE("a"));
        cnode_restart(&n[i % 3]);
        world_rest(c);
    }
}

static void undo(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, ""));
    apply(&n[0], DELETE("old"));
    run(&n[0], "change.undo", what("{'change':'%s','yes':true}", last_change));
    EXPECT(c, runs_everywhere(c, "old", 4096));
    apply(&n[0], MESH("auto", ALL, ""));
    stop(&n[2]);
    apply(&n[0], DELETE("auto"));
    run(&n[0], "change.undo", what("{'change':'%s','yes':true,'force':true}", last_change));
    EXPECT(c, vni_on(&n[0], "auto") == 4098 && vni_on(&n[2], "auto") == 4097);
    cnode_restart(&n[2]);
}

/* The same overlay comes back, so it needs no confirmation from the node that it has cut off. */
static void rollback(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    stop(&n[2]);
    apply_with(&n[0], ",'confirm_s':5", DELETE("old"));
    EXPECT(c, vni_on(&n[0], "old") == 0);
    AWAIT(c, 15000, runs_everywhere(c, "old", 5000));
    cnode_restart(&n[2]);
}

/* --- a node keeps the VNI --- */

static void stopped(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    stop(&n[2]);
    apply(&n[0], DELETE("old"));
    expect_kept_by_n3(c, n, "start or reconnect n3");
    cnode_restart(&n[0]);
    cnode_restart(&n[1]);
    world_run(c, 70000); /* its fact is forgotten */
    expect_kept_by_n3(c, n, "start or reconnect n3");
    cnode_restart(&n[2]);
    expect_free(c, n);
}

/* Nobody knows yet that n3 has stopped, so the claim is granted. */
static void just_stopped(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    cnode_crash(&n[2]);
    apply_with(&n[0], ",'wait':false", DELETE("old") "," MESH("new", ALL, V));
    world_run(c, AWAY_MS);
    EXPECT(c, claim_is_held(&n[0], 5000) && !vni_on(&n[0], "new") && waits_for_n3(&n[0]));
    EXPECT(c, answers(&n[1], "object.list", "{'kind':'overlay'}", "n3 has not confirmed"));
    reboot(&n[0]);
    struct cnode *joiner = world_join(c, &n[1]);
    world_run(c, AWAY_MS);
    EXPECT(c, !vni_on(&n[0], "new") && !vni_on(joiner, "new"));
    cnode_restart(&n[2]);
    AWAIT(c, 15000, runs_everywhere(c, "new", 5000));
}

static void cut_off(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    world_split(c, 4);
    world_run(c, AWAY_MS);
    apply(&n[0], DELETE("old"));
    expect_kept_by_n3(c, n, "start or reconnect n3");
    net_heal(&c->net);
    expect_free(c, n);
}

static void paused(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    run(&n[0], "node.pause", "{'name':'n3'}");
    apply(&n[0], DELETE("old"));
    expect_kept_by_n3(c, n, "karctl node resume n3");
    run(&n[0], "node.resume", "{'name':'n3'}");
    expect_free(c, n);
}

static void taken_out_first(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", "['n1','n2','n3']", V));
    stop(&n[2]);
    apply(&n[0], MESH("old", N12, V));
    apply(&n[0], DELETE("old"));
    expect_kept_by_n3(c, n, "karctl node remove n3");
    life_remove(&n[0], &n[2]);
    expect_free(c, n);
    cnode_restart(&n[2]);
}

static void relabelled_first(struct cluster *c, struct cnode *n)
{
#define LABEL "{'op':'set','kind':'node','name':'n%d','spec':{'labels':{'rack':'%s'}}}"
    for (int i = 1; i <= 3; i++)
        apply(&n[0], what(LABEL, i, "a"));
    apply(&n[0], MESH("old", "'rack=a'", V));
    stop(&n[2]);
    apply(&n[0], what(LABEL, 3, "b"));
    apply(&n[0], DELETE("old"));
    expect_kept_by_n3(c, n, "karctl node remove n3");
    cnode_restart(&n[2]);
    expect_free(c, n);
}

/* n3 adds itself where nobody hears it. */
static void added_unheard(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", N12, V));
    world_split(c, 4);
    world_run(c, AWAY_MS);
    apply(&n[2], MESH("old", ALL, V));
    apply(&n[0], DELETE("old"));
    EXPECT(c, vni_on(&n[2], "old") == 5000);
    EXPECT(c, refuses(&n[0], MESH("new", ALL, V), "n3 has not confirmed"));
}

static void pool(struct cluster *c, struct cnode *n)
{
    apply(&n[0], CLUSTER("'vni_pools':{'p':'5000-5001'}") "," MESH("old", ALL, ",'vni':'p'"));
    stop(&n[2]);
    apply(&n[0], DELETE("old"));
    for (int i = 0; i < 2; i++) {
        apply(&n[0], MESH("a", N12, ",'vni':'p'"));
        EXPECT(c, vni_on(&n[0], "a") == 5001);
        EXPECT(c, refuses(&n[0], MESH("b", N12, ",'vni':'p'"), "n3 has not confirmed"));
        apply(&n[0], DELETE("a"));
    }
    cnode_restart(&n[2]);
}

static void lost_provisional(struct cluster *c, struct cnode *n)
{
    world_split(c, 4);
    world_run(c, AWAY_MS);
    life_apply_provisional(&n[2], MESH("pv", ALL, V));
    life_apply(&n[2], "{'kind':'port','name':'vm','nodes':'n3','spec':{'switch':'pv'}}");
    apply(&n[0], MESH("new", ALL, V));
    AWAIT(c, 2000, vni_on(&n[2], "pv") == 5000);
    net_heal(&c->net);
    AWAIT(c, 30000, !vni_on(&n[2], "pv") && runs_everywhere(c, "new", 5000));
    const struct netif *vm = netstate_link(kernel_fake_state(n[2].t.kernel), "vm");
    EXPECT(c, vm && strcmp(netif_name(vm, NA_MASTER), "pv") == 0);
}

/* --- a node that is down holds up nothing else --- */

static void never_had_it(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", N12, V));
    stop(&n[2]);
    apply(&n[0], DELETE("old"));
    apply(&n[0], MESH("new", N12, V));
    EXPECT(c, vni_on(&n[0], "new") == 5000 && vni_on(&n[1], "new") == 5000);
    EXPECT(c, !answers(&n[0], "status", "{}", "released_vnis"));
    cnode_restart(&n[2]);
}

/* Its confirmation outlives it: in the others' stores, and in what they tell a new member. */
static void confirmed_then_down(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    apply(&n[0], DELETE("old") "," MESH("new", ALL, V));
    stop(&n[2]);
    struct cnode *joiner = world_join(c, &n[1]);
    AWAIT(c, 10000, vni_on(joiner, "new") == 5000);
    EXPECT(c, !answers(joiner, "status", "{}", "released_vnis"));
    world_split(c, 1);
    reboot(&n[0]);
    AWAIT(c, 500, vni_on(&n[0], "new") == 5000);
    cnode_restart(&n[2]);
}

/* --- backups, compaction, older versions --- */

static void restored(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("old", ALL, V));
    backup_take(&n[2]);
    apply(&n[0], DELETE("old") "," MESH("new", ALL, V));
    world_split(c, 4);
    n[2].t.restored = true;
    backup_force_back(&n[2]);
    world_run(c, AWAY_MS);
    EXPECT(c, answers(&n[2], "status", "{}", "restored from a backup") && !vni_on(&n[2], "old"));
    net_heal(&c->net);
    AWAIT(c, 30000, runs_everywhere(c, "new", 5000));
}

static bool all_have_compacted(const struct cluster *c)
{
    for (const struct cnode *n = c->node; n < c->node + c->net.n; n++)
        if (n->t.agent->history->collected == 0)
            return false;
    return true;
}

static void compacted(struct cluster *c, struct cnode *n)
{
    apply(&n[0], MESH("gone", ALL, "") "," MESH("old", ALL, V));
    apply(&n[0], DELETE("gone"));
    world_run(c, 5000);
    months_pass(c);
    months_pass(c);
    AWAIT(c, 700000, all_have_compacted(c));
    for (int i = 0; i < 3; i++)
        cnode_restart(&n[i]);
    world_rest(c);
    apply(&n[0], MESH("next", ALL, ""));
    EXPECT(c, runs_everywhere(c, "next", 4097));
    stop(&n[2]);
    apply(&n[0], DELETE("old"));
    expect_kept_by_n3(c, n, "start or reconnect n3");
    cnode_restart(&n[2]);
    expect_free(c, n);
}

/* The store of an older version has no confirmations. Its tunnels come back after a reboot all the
 * same, with no other node to ask. */
static void upgraded(struct cluster *c, struct cnode *n)
{
    struct store_batch b = {0};
    apply(&n[0], MESH("old", ALL, V));
    apply(&n[0], DELETE("old") "," MESH("new", ALL, V));
    backup_take(&n[1]);
    store_delete(&b, STORE_META, "vnis", 4);
    EXPECT(c, store_commit_wait(n[1].backup, &b, NULL) == 0);
    world_split(c, 2);
    backup_force_back(&n[1]);
    reboot(&n[1]);
    AWAIT(c, 500, vni_on(&n[1], "new") == 5000);
}

/* There a node reports late unless somebody waits for it. */
static void large_cluster(struct cluster *c, struct cnode *n)
{
    while (c->net.n <= FACT_DIRECT_MAX && !c->failure[0])
        world_join(c, &n[0]);
    world_rest(c);
    apply(&n[0], MESH("old", N12, V));
    apply(&n[0], DELETE("old"));
    apply(&n[0], MESH("new", ALL, V));
    EXPECT(c, runs_everywhere(c, "new", 5000));
    apply(&n[0], DELETE("new"));
    world_run(c, AWAY_MS);
    EXPECT(c, !answers(&n[0], "status", "{}", "released_vnis"));
}

static void older_member(struct cluster *c, struct cnode *n)
{
    paused(c, n);
    apply(&n[0], DELETE("new"));
    recreate(c, n);
    stopped(c, n);
}

static const struct {
    const char *name;
    void (*run)(struct cluster *c, struct cnode *n);
} all[] = {
#define ROW(f) \
    {          \
#f, f  \
    }
    ROW(recreate),
    ROW(swap),
    ROW(forward),
    ROW(undo),
    ROW(rollback),
    ROW(stopped),
    ROW(just_stopped),
    ROW(cut_off),
    ROW(paused),
    ROW(taken_out_first),
    ROW(relabelled_first),
    ROW(added_unheard),
    ROW(pool),
    ROW(lost_provisional),
    ROW(never_had_it),
    ROW(confirmed_then_down),
    ROW(restored),
    ROW(compacted),
    ROW(upgraded),
    ROW(older_member),
    ROW(large_cluster),
};

static bool scenario_run(struct cluster *c, size_t i, uint64_t seed)
{
    c->compacts = all[i].run == compacted;
    c->backups = all[i].run == restored || all[i].run == upgraded;
    n3_is_old = all[i].run == older_member;
    world_found(c, 3, seed);
    c->isolates = true;
    world_rest(c);
    all[i].run(c, c->node);
    net_heal(&c->net);
    world_rest(c);
    cluster_close(c);
    return !c->failure[0];
}

int main(int argc, char **argv)
{
    static struct cluster c;
    unsigned long long last = argc > 1 ? strtoull(argv[argc - 1], NULL, 10) : 1;
    int failed = 0, ran = 0;
    crypto_init();
    c.trace = argc == 3;
    for (size_t i = 0; i < ARRAY_LEN(all); i++) {
        unsigned long long seed = c.trace ? last : 1;
        if (c.trace && strcmp(argv[1], all[i].name) != 0)
            continue;
        while (seed <= last && scenario_run(&c, i, seed))
            seed++;
        printf(
            "%s %llu: %s\n", all[i].name, seed - (seed > last), seed > last ? "holds" : c.failure);
        failed += seed <= last;
        ran++;
    }
    return failed || !ran;
}
