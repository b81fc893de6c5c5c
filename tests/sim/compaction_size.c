/* compaction_size.c: scenarios in which the history outgrows history_mib long before history_days.
 */
#include "agent/cluster/change_log.h"
#include "compaction.h"

enum { MIB = 1 << 20, RULES = 1500 };

static void minutes_pass(struct cluster *c, int minutes)
{
    c->wall_ahead_ms += (time_ms)minutes * 60000;
    for (unsigned i = 0; i < c->net.n; i++)
        if (!c->node[i].dead)
            net_wake(&c->net, i);
}

/* Puts large firewalls until the history has 2 MiB: always the same one, or new ones. */
static void outgrow(struct cnode *n, bool edits)
{
    struct buf doc = BUF_INIT;
    change(n, "{'op':'set','kind':'cluster','name':'lab','spec':{'history_mib':1}}");
    for (int i = 0; n->t.agent->history->length < 2 * MIB && !n->c->failure[0]; i++) {
        buf_clear(&doc);
        buf_printf(&doc, "{'kind':'firewall','name':'f%d','spec':{'in':[", edits ? 0 : i);
        for (int k = 0; k < RULES; k++)
            buf_printf(&doc, "%s{'tcp':[%d],'from':['2001:db8:aaaa:bbbb:cccc:dddd:%x:0/112']}",
                k ? "," : "", 1 + i, 1 + k);
        buf_add_str(&doc, "]}}");
        change(n, buf_cstr(&doc));
    }
    buf_done(&doc);
}

static bool all_have_shrunk(const struct cluster *c)
{
    for (const struct cnode *n = c->node; n < c->node + c->net.n; n++)
        if (!collected(n) || n->t.agent->compaction->state != COMPACTION_IDLE ||
            n->t.agent->history->length > MIB + MIB / 4)
            return false;
    return true;
}

static void size(struct cluster *c, struct cnode *n)
{
    const change_id old = change(n, LAN("lan", 301));
    outgrow(n, true);
    const change_id recent = change(n, LAN("lan", 302));
    world_run(c, 6000);
    EXPECT(c, !collected(n) && answers(n, "metrics", "{}", "kar_history_shortened 0"));
    minutes_pass(c, 11);
    AWAIT(c, ROUND_MS, all_have_shrunk(c));
    cnode_restart(n);
    world_run(c, 5000);
    EXPECT(c, answers(n, "change.undo", what("{'change':'%s'}", ID_TEXT(&old)),
                  "newer ones fill history_mib (1 MiB)"));
    EXPECT(c, answers(n, "status", "{}", "shorter than history_days (90)"));
    EXPECT(c, answers(n, "doctor", "{}", "shorter than history_days (90)"));
    EXPECT(c, answers(n, "history.list", "{'limit':1}", "\"shortened\""));
    EXPECT(c, answers(n, "metrics", "{}", "kar_history_shortened 1"));
    EXPECT(c,
        answers(n, "change.undo", what("{'change':'%s','yes':true}", ID_TEXT(&recent)), "result"));
    EXPECT(c, ageing_of(n, "lan") == 301);
}

/* A snapshot would be no smaller. */
static void size_of_live_objects(struct cluster *c, struct cnode *n)
{
    outgrow(n, false);
    minutes_pass(c, 11);
    world_run(c, 10000);
    EXPECT(c, !collected(n));
}

/* n3 is cut off, and edits a switch that the others delete. */
static void size_member_away(struct cluster *c, struct cnode *n)
{
    change(n, "{'kind':'switch','name':'own','nodes':'n3','spec':{}}");
    world_split(c, 4);
    change(n, DELETE("own"));
    change(&n[2], "{'kind':'switch','name':'own','nodes':'n3','spec':{'ageing_s':302}}");
    outgrow(n, true);
    minutes_pass(c, 11);
    AWAIT(c, ROUND_MS, answers(n, "doctor", "{}", "compaction is waiting for n3"));
    EXPECT(c, !collected(n));
    net_heal(&c->net);
    AWAIT(c, 4 * ROUND_MS, all_have_shrunk(c));
    for (unsigned i = 0; i < 3; i++)
        EXPECT(c, ageing_of(&n[i], "own") == 302 && answers(&n[i], "conflicts.list", "{}", "own"));
}

/* It would refuse the cut, and blame the clocks. */
static void size_member_older(struct cluster *c, struct cnode *n)
{
    bool second_proposes = ID_CMP(&n[1].t.agent->identity.self, &n[0].t.agent->identity.self) < 0;
    older_node = &n[!second_proposes];
    n += second_proposes;
    outgrow(n, true);
    minutes_pass(c, 11);
    AWAIT(c, ROUND_MS, answers(n, "doctor", "{}", "versions before 0.4 compact only by age"));
    world_run(c, 6000);
    EXPECT(c, !collected(n));
    older_node = NULL;
    AWAIT(c, ROUND_MS, all_have_shrunk(c));
}

/* The switch lived for less than a day. */
static void size_revival(struct cluster *c, struct cnode *n)
{
    change(n, LAN("old", 301));
    backup_take(&n[2]);
    change(n, DELETE("old"));
    outgrow(n, true);
    minutes_pass(c, 11);
    AWAIT(c, ROUND_MS, all_have_shrunk(c));
    world_split(c, 4);
    n[2].t.restored = true;
    backup_force_back(&n[2]);
    world_run(c, 10000);
    EXPECT(c, answers(&n[2], "change.plan", "{'docs':[" LAN("old", 302) "]}", "have been deleted"));
    change(&n[2], LAN("old", 302));
    net_heal(&c->net);
    AWAIT(c, 90000, answers(n, "conflicts.list", "{}", "old was edited after its deletion"));
    change(n, DELETE("old"));
}

const struct scenario size_scenarios[] = {
    {"size", 2, false, size},
    {"size_of_live_objects", 1, false, size_of_live_objects},
    {"size_member_away", 3, false, size_member_away},
    {"size_member_older", 2, false, size_member_older},
    {"size_revival", 3, false, size_revival},
    {NULL},
};
