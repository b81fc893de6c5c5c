/* voter_incarnation.h: detects whether this node's store has lost promises that it made as an
 * acceptor.
 *
 * An acceptor sends its store's write counter (`struct mark`) with its probes and ballot
 * messages. Members return the highest counter from its other starts. A counter above the one at
 * which this start began proves a restored backup, or a copy on another host. The node then
 * picks a new random incarnation, and cannot vote until a ledger entry lists it with that
 * incarnation (intent/ledger/ballot.h). */
#ifndef KAR_AGENT_CLUSTER_VOTER_INCARNATION_H
#define KAR_AGENT_CLUSTER_VOTER_INCARNATION_H

#include "agent/cluster/members.h"
#include "agent/state.h"

struct voter_incarnation {
    uint64_t number;                 /* 0 until the first restore */
    uint64_t writes, writes_durable; /* of the acceptor state */
    bool unsaved;
    uint64_t floor;           /* no mark of another start may exceed it */
    uint32_t start;           /* tells this start's marks from others */
    time_ms began;            /* when gossip started */
    bool recalled;            /* the other acceptors have answered since, or had time to */
    bool in_doubt;            /* restored, and not yet in sync with every member */
    bool signing;             /* a ledger entry that this node decided alone is being stored */
    time_ms fork_shown_until; /* a member has a different ledger entry with the same number */
};

/* Called when gossip starts. */
void voter_incarnation_begin(struct agent *a);
/* Counts one more write, and adds the record to the batch. */
void voter_incarnation_save(struct agent *a, struct store_batch *b);
/* Picks a new incarnation, because the store is outdated. */
void voter_incarnation_give_up(struct agent *a);

struct mark voter_incarnation_mark(const struct agent *a);
/* Checks a mark of this node that a member has returned. A forged one is ignored. */
void voter_incarnation_check(struct agent *a, const struct mark *shown);
/* Records a member's own mark. */
void voter_incarnation_note(struct cluster_member *m, const struct mark *its);
/* Whether the mark is lower than one from another start of that member. */
bool voter_incarnation_is_behind(const struct cluster_member *m, const struct mark *its);

#endif
