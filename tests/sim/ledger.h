/* ledger.h: clusters whose acceptors die, leave, are restored or lost.
 *
 *   ledger_world      operators' steps, and what holds at rest
 *   ledger_scenarios  what happens to the cluster
 *   member_scenarios  more of these: restores, splits, leaving and joining again
 *   pool_scenarios    more of these: subnets and address pools
 *   ledger_run        seeds, deaths at every point, the cost of a claim, broken variants */
#ifndef KAR_SIM_LEDGER_H
#define KAR_SIM_LEDGER_H

#include "agent/cluster/quorum.h"
#include "cluster.h"

enum { GRANT_MS = 5000 };    /* claims are granted again within this, in virtual time */
enum { TAKEOVER_MS = 3000 }; /* a change is stored within this although the grantor is gone */

#define EXPECT(c, holds) ((void)((holds) || cluster_fail(c, "line %d: %s", __LINE__, #holds)))
/* Lets time pass until it holds. */
#define AWAIT(c, ms, holds)                                                                \
    do {                                                                                   \
        for (time_ms left_ = (ms); left_ > 0 && !(c)->failure[0] && !(holds); left_ -= 50) \
            world_run(c, 50);                                                              \
        EXPECT(c, holds);                                                                  \
    } while (0)

/* n members, not waiting for acceptors to be named. */
void world_found(struct cluster *c, unsigned n, uint64_t seed);
struct cnode *world_join(struct cluster *c, struct cnode *sponsor);
/* Time passes; nodes whose fuse has blown die. */
void world_run(struct cluster *c, time_ms ms);
/* Waits until all members are equal, nothing is pending, and as many acceptors as there should be
 * are seated members. */
void world_rest(struct cluster *c);
/* Cuts the nodes in `side` (bits) off from the others. */
void world_split(struct cluster *c, unsigned side);

/* Asks for an overlay with this VNI, on that node alone. */
void claim_ask(struct cnode *n, unsigned vni);
bool claim_is_held(const struct cnode *n, unsigned vni);
/* Asks, and expects it within GRANT_MS. */
void claim(struct cnode *n, unsigned vni);
/* Whether the whole answer contains this text. */
bool answers(struct cnode *n, const char *method, const char *params, const char *text);

struct scenario {
    const char *name;
    unsigned nodes;
    bool early;                                      /* it begins before acceptors are named */
    void (*run)(struct cluster *c, struct cnode *n); /* n: the nodes */
};
extern const struct scenario scenarios[]; /* ends with name NULL */
/* member_scenarios.c */
void restored_after_restarts(struct cluster *c, struct cnode *n);
void lost_nodes_rejoin(struct cluster *c, struct cnode *n);
void split_heals_quickly(struct cluster *c, struct cnode *n);
void changes_while_leaving(struct cluster *c, struct cnode *n);
void leave_keeps_the_only_copy(struct cluster *c, struct cnode *n);
void edited_while_being_removed(struct cluster *c, struct cnode *n);
void relabelled_while_joining(struct cluster *c, struct cnode *n);
void one_name_local_and_spanning(struct cluster *c, struct cnode *n);
void namesake_is_renamed(struct cluster *c, struct cnode *n);
void namesake_leaves(struct cluster *c, struct cnode *n);
void crashes_after_joining(struct cluster *c, struct cnode *n);
/* pool_scenarios.c */
void subnets_in_a_split(struct cluster *c, struct cnode *n);
void pool_edited_in_a_split(struct cluster *c, struct cnode *n);
void pools_at_random(struct cluster *c, struct cnode *n);

/* Nodes (bits) whose facts are those of a kard that knows format 1 only. */
extern unsigned old_nodes;

#endif
