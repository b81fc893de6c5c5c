/* ledger_scenarios.c: each begins with a cluster at rest, and is followed by a healed network and
 * world_rest. */
#include "agent/cluster/voter_incarnation.h"
#include "ledger.h"

static void leave(struct cnode *n)
{
    EXPECT(n->c, answers(n, "cluster.leave", "{}", "\"left\""));
    n->member = false;
}

/* Removes a dead node, unless it has done so itself. */
static void bury(struct cnode *by, struct cnode *dead)
{
    answers(by, "node.remove", what("{'name':'%s'}", dead->name), "");
    dead->member = false;
    AWAIT(by->c, GRANT_MS, !intent_node(by->t.agent->intent, dead->name));
}

/* 1, 3, 5, 3, 1 acceptors; then a node joins that never met the founder. */
static void grows_and_shrinks(struct cluster *c, struct cnode *n)
{
    for (unsigned i = 1; i < 5; i++) {
        world_join(c, &n[i - 1]);
        world_rest(c);
        claim(&n[i], 100 + i);
    }
    for (unsigned i = 0; i < 4; i++) { /* the founder first */
        if (rng_below(&c->dice, 2))
            leave(&n[i]);
        else
            life_remove(&n[4], &n[i]);
        world_rest(c);
        claim(&n[4], 200 + i);
    }
    world_join(c, &n[4]);
    world_rest(c);
    claim(&n[5], 300);
}

static void founder_leaves_early(struct cluster *c, struct cnode *n)
{
    leave(&n[0]);
    world_run(c, 100);
    claim(&n[1], 100);
}

static void founder_dies_leaving(struct cluster *c, struct cnode *n)
{
    n[0].fuse = 1 + (unsigned)rng_below(&c->dice, 14);
    answers(&n[0], "cluster.leave", "{}", "");
    cnode_crash(&n[0]);
    claim(&n[1], 100);
    bury(&n[1], &n[0]);
}

/* The only copy of the hand-over must not go with the node that leaves. */
static void hand_over_unheard(struct cluster *c, struct cnode *n)
{
    world_split(c, 1);
    EXPECT(c, answers(&n[0], "cluster.leave", "{}", "has not handed that role over"));
    cnode_restart(&n[0]);
    net_heal(&c->net);
    world_run(c, 10000);
    leave(&n[0]);
    claim(&n[1], 100);
}

/* The founder is cut off just before it would name the others, and does not know yet. */
static void candidates_cut_off(struct cluster *c, struct cnode *n)
{
    world_run(c, ACCEPTOR_STEADY_MS - 200 - c->net.now_us / 1000);
    world_split(c, 1);
    world_run(c, 10000);
    claim(&n[0], 100);
}

/* Two nodes are named, do not hear of it, and are told to leave. The majority needs them. */
static void named_unawares(struct cluster *c, struct cnode *n)
{
    for (unsigned i = 0; i < 200000 && !n[0].t.agent->voter_incarnation->signing; i++)
        net_run(&c->net, c->net.now_us + SYNC_MIN_US / 2);
    world_split(c, 1);
    for (unsigned i = 1; i < 3; i++) {
        EXPECT(c, !agent_is_acceptor(n[i].t.agent));
        EXPECT(c, answers(&n[i], "cluster.leave", "{}", "may have been appointed"));
    }
    EXPECT(c, quorum_acceptors(n[0].t.agent).n == 3);
    net_heal(&c->net);
    AWAIT(c, 30000, n[1].t.agent->removed && n[2].t.agent->removed);
    leave(&n[1]);
    leave(&n[2]);
    claim(&n[0], 100);
}

static void founder_dies_being_removed(struct cluster *c, struct cnode *n)
{
    n[0].fuse = 1 + (unsigned)rng_below(&c->dice, 14);
    bury(&n[1], &n[0]);
    cnode_crash(&n[0]);
    claim(&n[1], 100);
}

/* One, two or all crash while three claims race. */
static void restarts(struct cluster *c, struct cnode *n)
{
    for (unsigned i = 0; i < 6; i++) {
        unsigned who = 1 + (unsigned)rng_below(&c->dice, 7);
        for (unsigned k = 0; k < 3; k++) {
            n[k].fuse = who >> k & 1 ? 1 + (unsigned)rng_below(&c->dice, 14) : 0;
            claim_ask(&n[k], 100 + i);
        }
        world_run(c, 50);
        for (unsigned k = 0; k < 3; k++)
            if (who >> k & 1)
                cnode_restart(&n[k]);
        claim(&n[i % 3], 200 + i);
    }
    for (unsigned k = 0; k < 3; k++)
        EXPECT(c, n[k].t.agent->voter_incarnation->number == 0); /* a crash is no restore */
}

static void full_disk(struct cluster *c, struct cnode *n)
{
    unsigned full = (unsigned)rng_below(&c->dice, 3);
    claim_ask(&n[(full + 1) % 3], 100);
    world_run(c, (time_ms)rng_below(&c->dice, 8));
    test_agent_fill(&n[full].t, true);
    claim(&n[(full + 2) % 3], 101);
    test_agent_fill(&n[full].t, false);
}

static void proposer_stalls(struct cluster *c, struct cnode *n)
{
    claim_ask(&n[0], 100);
    world_run(c, (time_ms)rng_below(&c->dice, 8));
    net_stall(&c->net, 0, c->net.now_us + 6000000);
    claim(&n[1], 100);
    net_cut(&c->net, 1, 2, true); /* and the next is heard by half */
    net_cut(&c->net, 1, 3, true);
    claim_ask(&n[1], 101);
    claim(&n[2], 101);
    world_run(c, 6000);
}

static void splits(struct cluster *c, struct cnode *n)
{
    unsigned alone = (unsigned)rng_below(&c->dice, 3);
    world_split(c, 1U << alone);
    claim_ask(&n[alone], 100);
    claim(&n[(alone + 1) % 3], 100);
    net_cut(&c->net, (alone + 1) % 3, (alone + 2) % 3, true);
    for (unsigned i = 0; i < 3; i++)
        claim_ask(&n[i], 101);
    world_run(c, 10000);
    EXPECT(c, !claim_is_held(&n[alone], 100));
    for (unsigned i = 0; i < 3; i++) {
        EXPECT(c, !claim_is_held(&n[i], 101));
        EXPECT(c, answers(&n[i], "status", "{}", "the quorum is 2 of the 3 voting nodes"));
    }
    net_heal(&c->net);
    AWAIT(c, 15000, claim_is_held(&n[alone], 101));
}

static void removal_beside_a_dead_one(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[0]);
    world_run(c, (time_ms)rng_below(&c->dice, 8000));
    life_remove(&n[2], &n[1]);
    claim(&n[2], 100);
    bury(&n[2], &n[0]);
}

/* n2 removes n3 while nobody can decide, and dies with the only copy. n3 goes on. */
static void removal_undecided(struct cluster *c, struct cnode *n)
{
    world_split(c, 1);
    world_run(c, 10000);
    EXPECT(c, answers(&n[1], "node.remove", "{'name':'n3'}", "pending"));
    world_run(c, 2000);
    cnode_crash(&n[1]);
    net_heal(&c->net);
    cnode_restart(&n[2]);
    world_run(c, 15000);
    claim(&n[2], 100);
    bury(&n[2], &n[1]);
}

/* It is then removed by acceptors that it has never heard of, and must believe them. */
static void away_and_replaced(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[0]);
    world_run(c, 70000);
    for (unsigned i = 1; i < 4; i++)
        EXPECT(c, agent_is_acceptor(n[i].t.agent));
    cnode_crash(&n[1]);
    claim(&n[2], 100);
    life_remove(&n[2], &n[0]);
    cnode_restart(&n[0]);
    cnode_restart(&n[1]);
}

/* n2 forgets a vote of which n3 knows nothing. The two must not decide that slot again. */
static void restored_acceptor(struct cluster *c, struct cnode *n)
{
    backup_take(&n[1]);
    claim(&n[0], 100);
    world_run(c, 3000);
    world_split(c, 4);
    claim(&n[0], 101); /* by n1 and n2 */
    world_split(c, 1);
    backup_force_back(&n[1]);
    claim_ask(&n[2], 101);
    world_run(c, 15000);
    EXPECT(c, !claim_is_held(&n[2], 101));
    EXPECT(c, answers(&n[2], "doctor", "{}", "restored or cloned: n2"));
    net_heal(&c->net);
    world_rest(c);
    cnode_crash(&n[0]);
    claim(&n[1], 102); /* its vote counts again */
    cnode_restart(&n[0]);
}

static void restored_majority(struct cluster *c, struct cnode *n)
{
    backup_take(&n[0]);
    backup_take(&n[1]);
    claim(&n[2], 100);
    world_run(c, 3000);
    backup_force_back(&n[0]);
    backup_force_back(&n[1]);
    claim_ask(&n[0], 100);
    claim(&n[1], 101);
}

/* The only member that has the last change of a restored node is away when it makes its next. */
static void restored_without_its_witness(struct cluster *c, struct cnode *n)
{
    life_apply(&n[1], "{'kind':'switch','name':'first','nodes':['n2']}");
    world_run(c, 2000);
    backup_take(&n[1]);
    world_split(c, 1);
    life_apply(&n[1], "{'kind':'switch','name':'second','nodes':['n2']}");
    world_run(c, TAKEOVER_MS + 2000);
    cnode_crash(&n[2]);
    backup_force_back(&n[1]);
    net_heal(&c->net);
    world_run(c, 15000);
    life_apply(&n[1], "{'kind':'switch','name':'third','nodes':['n2']}");
    world_run(c, 2000);
    cnode_restart(&n[2]);
    AWAIT(c, 30000, intent_find(n[0].t.agent->intent, KIND_SWITCH, "second", "n2", NULL));
    AWAIT(c, 30000, intent_find(n[2].t.agent->intent, KIND_SWITCH, "third", "n2", NULL));
}

static void restored_among_restarted(struct cluster *c, struct cnode *n)
{
    backup_take(&n[0]);
    claim(&n[1], 100);
    world_run(c, 1000);
    cnode_restart(&n[1]);
    cnode_restart(&n[2]);
    backup_force_back(&n[0]);
    claim_ask(&n[0], 100);
    claim(&n[0], 101);
}

/* By its backup the founder decides alone, and it reaches nobody who knows better. */
static void restored_founder(struct cluster *c, struct cnode *n)
{
    backup_take(&n[0]);
    claim(&n[1], 100);
    world_run(c, rng_below(&c->dice, 2) ? 2000 : 15000);
    world_split(c, 1);
    backup_force_back(&n[0]);
    claim_ask(&n[0], 100);
    world_run(c, rng_below(&c->dice, 2) ? 3000 : 30000);
    EXPECT(c, !claim_is_held(&n[0], 100));
    net_heal(&c->net);
    world_rest(c);
    claim(&n[2], 101);
}

static void restored_only_acceptor(struct cluster *c, struct cnode *n)
{
    backup_take(&n[0]);
    claim(&n[0], 100);
    world_run(c, 1000);
    backup_force_back(&n[0]);
    claim_ask(&n[1], 100);
    world_rest(c);
    claim(&n[1], 101);
}

static void cloned_acceptor(struct cluster *c, struct cnode *n)
{
    backup_take(&n[0]);
    backup_copy(&n[0]);
    for (unsigned i = 0;
         i < 60 && ledger_is_acceptor(n[1].t.agent->ledger, &n[1].t.agent->identity.cluster,
                       &n[0].t.agent->identity.self);
         i++) {
        claim_ask(&n[1 + i % 3], 100 + i); /* the cloned node is the grantor, too */
        AWAIT(c, TAKEOVER_MS + GRANT_MS, claim_is_held(&n[1 + i % 3], 100 + i));
        world_run(c, 10000);
    }
    for (unsigned i = 1; i < 4; i++)
        EXPECT(c, agent_is_acceptor(n[i].t.agent));
    cnode_crash(&n[4]);
    life_remove(&n[1], &n[0]);
}

/* Three of five are gone. One member returns a week later, and one joins. */
static void lost_majority(struct cluster *c, struct cnode *n)
{
    struct cnode *away = world_join(c, &n[4]), *by = &n[3];
    world_rest(c);
    claim(&n[0], 100);
    world_run(c, 1000);
    cnode_crash(away);
    for (unsigned i = 0; i < 3; i++) {
        cnode_crash(&n[i]);
        n[i].member = false;
    }
    const char *all = "{'name':'n1','also':['n2','n3'],'lost':true,'force':true}";
    claim_ask(by, 101);
    world_run(c, 30000);
    EXPECT(c, answers(by, "node.remove", all, "too early to give up the quorum"));
    world_run(c, 45000);
    EXPECT(c, answers(by, "node.remove", "{'name':'n1','lost':true}", "split brain"));
    EXPECT(c, answers(by, "node.remove", "{'name':'n1','lost':true,'force':true}",
                  "is not being removed"));
    EXPECT(c, answers(by, "node.remove", all, "result"));
    AWAIT(c, GRANT_MS, claim_is_held(by, 101));
    c->slept_ms += 7 * 24 * 3600 * 1000;
    cnode_restart(away);
    world_rest(c);
    struct cnode *late = world_join(c, away);
    AWAIT(c, GRANT_MS, claim_is_held(late, 101));
    claim(late, 102);
}

static void lost_founder(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[0]);
    n[0].member = false;
    world_run(c, 70000);
    EXPECT(c, answers(&n[1], "status", "{}", "a cluster of three nodes"));
    EXPECT(c, answers(&n[1], "node.remove", "{'name':'n1'}", "without the quorum"));
    EXPECT(c, answers(&n[1], "node.remove", "{'name':'n1','lost':true,'force':true}", "result"));
    claim(&n[1], 100);
    cnode_restart(&n[0]);
    AWAIT(c, 30000, answers(&n[0], "status", "{}", "this node was removed as lost"));
    cnode_crash(&n[0]);
}

/* The two that n1 gives up are alive. Its change reaches them through the fourth node. */
static void lost_by_mistake(struct cluster *c, struct cnode *n)
{
    struct cnode *spare = &n[1];
    while (spare < &n[3] && agent_is_acceptor(spare->t.agent))
        spare++;
    struct cnode *x = spare == &n[1] ? &n[2] : &n[1], *y = spare == &n[3] ? &n[2] : &n[3];
    world_split(c, 1);
    world_run(c, 70000);
    EXPECT(c, answers(&n[0], "node.remove",
                  what("{'name':'%s','also':['%s'],'lost':true,'force':true}", x->name, y->name),
                  "result"));
    net_heal(&c->net);
    world_run(c, 30000);
    EXPECT(c, members_count(spare->t.agent->members) == 4);
    EXPECT(c, answers(spare, "doctor", "{}", "ledger differs from that of n1"));
    claim(x, 100);
    claim(y, 101);
    cnode_crash(&n[0]);
    bury(x, &n[0]);
}

/* No slot of format 2 while a member cannot read it, also while that is away. */
static void old_member(struct cluster *c, struct cnode *n)
{
    old_nodes = 4;
    cnode_restart(&n[2]);
    world_run(c, 15000);
    EXPECT(c, answers(&n[0], "doctor", "{}", "kard is outdated or unreachable on n3"));
    EXPECT(c, answers(&n[0], "cluster.leave", "{}", "no other node can replace it"));
    cnode_crash(&n[2]);
    world_join(c, &n[0]);
    cnode_restart(&n[0]);
    world_run(c, 15000);
    claim(&n[1], 100);
    EXPECT(c, ledger_term(n[0].t.agent->ledger)->slot == 0);
    old_nodes = 0;
    cnode_restart(&n[2]);
}

/* What was granted survives the node that asked for it and proposed it. */
static void change_goes_astray(struct cluster *c, struct cnode *n)
{
    c->net.weather.loss_ppm = 400000;
    claim_ask(&n[0], 100);
    for (unsigned ms = 0; ms < 2000 && !claim_is_held(&n[0], 100); ms++)
        world_run(c, 1);
    bool granted = claim_is_held(&n[0], 100);
    cnode_crash(&n[0]);
    c->net.weather.loss_ppm = 0;
    claim(&n[1], 101);
    EXPECT(c, !granted || answers(&n[1], "object.list", "{'kind':'overlay'}", "n1-100"));
    bury(&n[1], &n[0]);
}

/* --- what operators are told --- */

static void provisional_loses(struct cluster *c, struct cnode *n)
{
    world_split(c, 2);
    world_run(c, 10000);
    life_apply_provisional(&n[1], "{'kind':'switch','name':'lan','nodes':'all','spec':{}}");
    life_apply(&n[0], "{'kind':'switch','name':'lan','nodes':'all','spec':{}}");
    net_heal(&c->net);
    world_run(c, 30000);
    EXPECT(c, answers(&n[1], "conflicts.list", "{}", "decided by a majority of n"));
}

static void edits_wait(struct cluster *c, struct cnode *n)
{
    life_apply(&n[1], "{'kind':'switch','name':'lan','nodes':'n2','spec':{}}");
    world_split(c, 2);
    world_run(c, 10000);
    life_apply(&n[1], "{'op':'set','kind':'switch','name':'lan','nodes':'all'}");
    EXPECT(c, answers(&n[1], "node.remove", "{'name':'n3'}", "pending"));
    EXPECT(c, answers(&n[1], "status", "{}", "an edit is waiting"));
    EXPECT(c, answers(&n[1], "status", "{}", "revoked once the quorum agrees"));
    n[2].member = false;
    net_heal(&c->net);
    world_rest(c);
    EXPECT(c, !answers(&n[1], "status", "{}", "\"pending\""));
}

static void founder_dies_early(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[0]);
    world_run(c, 15000);
    EXPECT(c, answers(&n[1], "status", "{}", "had not appointed other voting nodes"));
    cnode_restart(&n[0]);
}

/* The first five nodes decide; six more come in three other subnets. Doctor's advice helps. */
static void one_subnet(struct cluster *c, struct cnode *n)
{
    EXPECT(c, !answers(&n[0], "doctor", "{}", "one subnet"));
    for (unsigned i = 5; i < 11; i++) {
        cluster_add(c);
        net_move(&c->net, i, (uint16_t)((1 + i % 3) * 256 + i));
        EXPECT(c, life_join(&n[i], &n[0], 8000));
    }
    for (unsigned i = 1; i < 4; i++) {
        EXPECT(c, answers(&n[0], "doctor", "{}", "one subnet"));
        cnode_crash(&n[i]);
        world_run(c, 2 * ACCEPTOR_AWAY_MS);
        cnode_restart(&n[i]);
    }
    EXPECT(c, !answers(&n[0], "doctor", "{}", "one subnet"));
}

/* kard writes a new node's management interface while an operator labels that node elsewhere. */
static void labelled_while_joining(struct cluster *c, struct cnode *n)
{
    world_join(c, &n[0]);
    world_split(c, 1);
    n[1].wall_off = c->seed % 2 ? 5000 : 0; /* either edit is the later one */
    life_apply(&n[0], "{'op':'set','kind':'node','name':'n2','spec':{'labels':{'rack':'r7'}}}");
    world_run(c, TAKEOVER_MS + 1500);
    net_heal(&c->net);
    world_rest(c);
    EXPECT(c, !intent_each_conflict(n[0].t.agent->intent, &(size_t){0}));
    const struct value *spec = intent_node(n[0].t.agent->intent, "n2")->spec;
    EXPECT(c, value_get(spec, "labels") && value_get(spec, "management"));
}

const struct scenario scenarios[] = {
    {"grows_and_shrinks", 1, false, grows_and_shrinks},
    {"founder_leaves_early", 3, true, founder_leaves_early},
    {"founder_dies_leaving", 3, false, founder_dies_leaving},
    {"hand_over_unheard", 2, false, hand_over_unheard},
    {"candidates_cut_off", 3, true, candidates_cut_off},
    {"named_unawares", 3, true, named_unawares},
    {"founder_dies_being_removed", 3, false, founder_dies_being_removed},
    {"restarts", 3, false, restarts},
    {"full_disk", 3, false, full_disk},
    {"proposer_stalls", 5, false, proposer_stalls},
    {"splits", 3, false, splits},
    {"removal_beside_a_dead_one", 3, false, removal_beside_a_dead_one},
    {"removal_undecided", 3, true, removal_undecided},
    {"away_and_replaced", 4, false, away_and_replaced},
    {"restored_acceptor", 3, false, restored_acceptor},
    {"restored_majority", 3, false, restored_majority},
    {"restored_without_its_witness", 3, false, restored_without_its_witness},
    {"restored_among_restarted", 3, false, restored_among_restarted},
    {"restored_founder", 3, true, restored_founder},
    {"restored_only_acceptor", 2, false, restored_only_acceptor},
    {"cloned_acceptor", 4, false, cloned_acceptor},
    {"lost_majority", 5, false, lost_majority},
    {"lost_founder", 2, false, lost_founder},
    {"lost_by_mistake", 4, false, lost_by_mistake},
    {"restored_after_restarts", 3, false, restored_after_restarts},
    {"lost_nodes_rejoin", 3, false, lost_nodes_rejoin},
    {"split_heals_quickly", 2, false, split_heals_quickly},
    {"changes_while_leaving", 3, false, changes_while_leaving},
    {"leave_keeps_the_only_copy", 2, false, leave_keeps_the_only_copy},
    {"edited_while_being_removed", 3, false, edited_while_being_removed},
    {"relabelled_while_joining", 1, false, relabelled_while_joining},
    {"one_name_local_and_spanning", 3, false, one_name_local_and_spanning},
    {"namesake_is_renamed", 3, false, namesake_is_renamed},
    {"namesake_leaves", 3, false, namesake_leaves},
    {"crashes_after_joining", 3, false, crashes_after_joining},
    {"old_member", 3, true, old_member},
    {"change_goes_astray", 3, false, change_goes_astray},
    {"provisional_loses", 3, false, provisional_loses},
    {"edits_wait", 3, false, edits_wait},
    {"founder_dies_early", 3, true, founder_dies_early},
    {"one_subnet", 5, false, one_subnet},
    {"labelled_while_joining", 1, false, labelled_while_joining},
    {"subnets_in_a_split", 3, false, subnets_in_a_split},
    {"pool_edited_in_a_split", 3, false, pool_edited_in_a_split},
    {"pools_at_random", 4, false, pools_at_random},
    {NULL},
};
