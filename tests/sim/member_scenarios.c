/* member_scenarios.c: scenarios about restores, splits, and nodes that leave or join again. They
 * are listed in ledger_scenarios.c. */
#include "agent/cluster/voter_incarnation.h"
#include "ledger.h"

static struct intent *intent_of(const struct cnode *n)
{
    return n->t.agent->intent;
}

static bool has_switch(const struct cnode *n, const char *name)
{
    return intent_find(intent_of(n), KIND_SWITCH, name, NULL, NULL) != NULL;
}

static bool has_conflict(const struct cnode *n)
{
    return intent_each_conflict(intent_of(n), &(size_t){0}) != NULL;
}

static void create_switch(struct cnode *n, const char *name)
{
    life_apply(n, "{'kind':'switch','name':'%s','nodes':'%s','spec':{}}", name, n->name);
}

static void set_label(struct cnode *by, const char *node, const char *rack)
{
    life_apply(
        by, "{'op':'set','kind':'node','name':'%s','spec':{'labels':{'rack':'%s'}}}", node, rack);
}

/* The others hold a fact of n3 with a greater epoch than its backup has. */
void restored_after_restarts(struct cluster *c, struct cnode *n)
{
    backup_take(&n[2]);
    for (unsigned i = 0; i < 6; i++) {
        cnode_restart(&n[2]);
        world_run(c, 1000);
    }
    world_run(c, 5000);
    uint64_t epoch = n[2].t.agent->epoch;
    n[2].t.restored = true;
    backup_force_back(&n[2]);
    n[2].t.restored = false;
    const struct cluster_member *seen = members_find(
        n[0].t.agent->members, &n[2].t.agent->identity.self);
    AWAIT(c, 5000, seen->voter_incarnation == n[2].t.agent->voter_incarnation->number);
    world_rest(c);
    cnode_crash(&n[1]);
    claim(&n[0], 100);
    cnode_restart(&n[1]);
    cnode_restart(&n[2]);
    world_run(c, 1000);
    EXPECT(c, n[2].t.agent->epoch > epoch);
}

/* The second node still runs the old ledger while the first one joins. */
void lost_nodes_rejoin(struct cluster *c, struct cnode *n)
{
    cnode_crash(&n[0]);
    cnode_crash(&n[1]);
    world_run(c, 70000);
    EXPECT(c, answers(&n[2], "node.remove", "{'name':'n1','also':['n2'],'lost':true,'force':true}",
                  "result"));
    cnode_restart(&n[0]);
    cnode_restart(&n[1]);
    world_run(c, 10000);
    for (unsigned i = 0; i < 2; i++) {
        EXPECT(c, answers(&n[i], "cluster.leave", "{'force':true}", "\"left\""));
        EXPECT(c, life_join(&n[i], &n[2], 20000));
        world_run(c, 5000);
        EXPECT(
            c, ledger_term(n[i].t.agent->ledger)->line == ledger_term(n[2].t.agent->ledger)->line);
    }
    world_rest(c);
    claim(&n[0], 100);
    for (unsigned i = 0; i < 3; i++)
        EXPECT(c, !answers(&n[i], "status", "{}", "ledger differs"));
}

/* The splits differ in length, so that they end at any point of a retry interval. */
void split_heals_quickly(struct cluster *c, struct cnode *n)
{
    enum { SPLITS = 40, LONG_MS = 200000 }; /* the first one outlasts the session keys */
    for (unsigned i = 0; i < SPLITS; i++) {
        char left[16], right[16];
        snprintf(left, sizeof(left), "a%u", i);
        snprintf(right, sizeof(right), "b%u", i);
        world_split(c, 1);
        create_switch(&n[0], left);
        create_switch(&n[1], right);
        world_run(c, (i ? 20000 : LONG_MS) + (time_ms)rng_below(&c->dice, 4000));
        net_heal(&c->net);
        AWAIT(c, 1500, has_switch(&n[1], left) && has_switch(&n[0], right));
        world_rest(c);
    }
}

void leave_keeps_the_only_copy(struct cluster *c, struct cnode *n)
{
    world_split(c, 1);
    create_switch(&n[1], "only-here");
    world_run(c, TAKEOVER_MS);
    EXPECT(c, answers(&n[1], "cluster.leave", "{}", "no other node is known to have"));
    cnode_restart(&n[1]);
    world_run(c, 10000);
    EXPECT(c, answers(&n[1], "cluster.leave", "{}", "no other node is known to have"));
    net_heal(&c->net);
    AWAIT(c, 10000, has_switch(&n[0], "only-here"));
    world_run(c, 3000);
    world_split(c, 1); /* being cut off is no obstacle by itself */
    EXPECT(c, answers(&n[1], "cluster.leave", "{}", "not_announced"));
    n[1].member = false;
    EXPECT(c, answers(&n[0], "node.remove", "{'name':'n2'}", "result"));
}

/* The pending removal would discard the change. */
void changes_while_leaving(struct cluster *c, struct cnode *n)
{
    const char
        *change = "{'docs':[{'kind':'switch','name':'s','nodes':'n1','spec':{}}],'wait':false}";
    world_split(c, 1);
    EXPECT(c, answers(&n[0], "cluster.leave", "{}", "remains pending"));
    EXPECT(c, answers(&n[0], "change.apply", change, "is being removed"));
    cnode_restart(&n[0]);
    EXPECT(c, answers(&n[0], "change.apply", change, "is being removed"));
    EXPECT(c, !has_switch(&n[0], "s"));
    net_heal(&c->net);
    world_run(c, 15000);
    EXPECT(c, answers(&n[0], "cluster.leave", "{}", "\"left\""));
    n[0].member = false;
}

void edited_while_being_removed(struct cluster *c, struct cnode *n)
{
    world_split(c, 1);
    world_run(c, 10000);
    answers(&n[0], "node.remove", "{'name':'n3'}", "");
    EXPECT(c, intent_node(intent_of(&n[0]), "n3"));
    set_label(&n[0], "n3", "r7");
    world_run(c, 5000);
    net_heal(&c->net);
    n[2].member = false;
    AWAIT(c, 30000, n[2].t.agent->removed);
    world_run(c, 5000);
    for (unsigned i = 0; i < 2; i++)
        EXPECT(c, !intent_node(intent_of(&n[i]), "n3") && !has_conflict(&n[i]));
}

/* As labelled_while_joining, but with several labels in a row, and a restart before they arrive. */
void relabelled_while_joining(struct cluster *c, struct cnode *n)
{
    world_join(c, &n[0]);
    world_split(c, 1);
    n[1].wall_off = 15000; /* kard's edit is the later one, and hides the labels */
    set_label(&n[0], "n2", "r6");
    world_run(c, 5000);
    set_label(&n[0], "n2", "r7");
    world_run(c, 5000);
    if (c->seed % 2)
        cnode_restart(&n[1]);
    net_heal(&c->net);
    world_run(c, 10000);
    const struct value *spec = intent_node(intent_of(&n[0]), "n2")->spec;
    const char *rack = value_get_text(value_get(spec, "labels"), "rack");
    EXPECT(c, !has_conflict(&n[0]));
    EXPECT(c, rack && strcmp(rack, "r7") == 0 && value_get(spec, "management"));

    world_split(c, 1); /* two operators' edits remain a conflict */
    set_label(&n[0], "n2", "r8");
    set_label(&n[1], "n2", "r9");
    world_run(c, 10000);
    net_heal(&c->net);
    world_run(c, 10000);
    EXPECT(c, has_conflict(&n[0]));
    set_label(&n[0], "n2", "r8");
}

static void overlay_begin(struct ccall *k, struct cnode *n, unsigned number, const char *nodes)
{
    ccall_begin(k, n, "change.apply",
        "{'docs':[{'op':'create','kind':'overlay','name':'x%u','nodes':%s,"
        "'spec':{'underlay':'eth2'}}]}",
        number, nodes);
}

static unsigned overlays_named(const struct cnode *n, const char *name)
{
    unsigned count = 0;
    const struct object *o;
    for (size_t i = 0; (o = intent_each(intent_of(n), KIND_OVERLAY, &i));)
        count += strcmp(o->name, name) == 0;
    return count;
}

/* In the last round the two objects share no node, so both are accepted. */
void one_name_local_and_spanning(struct cluster *c, struct cnode *n)
{
    enum { ROUNDS = 7 };
    for (unsigned i = 0; i < ROUNDS; i++) {
        struct ccall local, spanning;
        bool apart = i == ROUNDS - 1;
        overlay_begin(&local, &n[i % 2 * 2], i, i % 2 ? "'n3'" : "'n1'");
        overlay_begin(&spanning, &n[1], i, apart ? "['n2','n3']" : "'all'");
        unsigned accepted = ccall_wait(&local, 40000) != NULL;
        accepted += ccall_wait(&spanning, 40000) != NULL;
        ccall_end(&local);
        ccall_end(&spanning);
        world_run(c, 3000);
        EXPECT(c, accepted == 1u + apart);
        EXPECT(c, overlays_named(&n[0], what("x%u", i)) == accepted);
    }
}

static bool has_link(const struct cnode *n, const char *name)
{
    return netstate_link(kernel_fake_state(n->t.kernel), name) != NULL;
}

/* Two hosts join as n4 on two sides of a split, and each creates a switch. Returns the later one.
 */
static struct cnode *join_namesakes(struct cluster *c, struct cnode *n)
{
    struct cnode *first = cluster_add(c), *second = cluster_add(c);
    snprintf(second->name, sizeof(second->name), "%s", "n4");
    world_split(c, 1u << 2 | 1u << second->i);
    world_run(c, 10000);
    EXPECT(c, life_join(first, &n[0], 30000) && life_join(second, &n[2], 30000));
    world_run(c, 3000);
    create_switch(first, "first");
    create_switch(second, "second");
    world_run(c, 10000);
    net_heal(&c->net);
    world_run(c, 15000);
    EXPECT(c, has_link(first, "first") && !has_link(first, "second"));
    EXPECT(c, has_link(second, "second") && !has_link(second, "first"));
    EXPECT(c, answers(second, "status", "{}", "karctl node rename"));
    return second;
}

void namesake_is_renamed(struct cluster *c, struct cnode *n)
{
    struct cnode *second = join_namesakes(c, n);
    const char *params = what("{'name':'%s','to':'n5'}", ID_TEXT(&second->t.agent->identity.self));
    EXPECT(c, answers(&n[0], "node.rename", params, "result"));
    snprintf(second->name, sizeof(second->name), "%s", "n5");
    world_run(c, 3000);
    create_switch(second, "later");
    world_run(c, 3000);
    EXPECT(
        c, has_link(second, "second") && has_link(second, "later") && !has_link(second, "first"));
    EXPECT(c, has_link(&n[3], "first") && !has_link(&n[3], "second"));
}

void namesake_leaves(struct cluster *c, struct cnode *n)
{
    struct cnode *second = join_namesakes(c, n);
    EXPECT(c, answers(second, "cluster.leave", "{}", "\"left\""));
    second->member = false;
    world_run(c, 3000);
    EXPECT(c, !n[3].t.agent->removed && has_link(&n[3], "first") && !has_link(&n[3], "second"));
    EXPECT(c, has_switch(&n[0], "first") && !has_switch(&n[0], "second"));
}

/* The new node has stored all changes, but perhaps not the fact that it has caught up. */
void crashes_after_joining(struct cluster *c, struct cnode *n)
{
    struct cnode *joined = world_join(c, &n[0]);
    cnode_restart(joined);
    world_run(c, 5000);
    create_switch(joined, "lan");
    AWAIT(c, 5000, has_switch(&n[0], "lan"));
}
