/* compaction.h: clusters that collect their history.
 *
 *   compaction_scenarios  what happens to the cluster
 *   compaction_run        seeds, and broken variants */
#ifndef KAR_SIM_COMPACTION_H
#define KAR_SIM_COMPACTION_H

#include "agent/cluster/compaction.h"
#include "ledger.h"

extern const struct scenario compaction_scenarios[]; /* ends with name NULL */
/* The node whose facts are those of a kard that cannot compact; NULL: none. */
extern const struct cnode *unable_node;
/* Pieces that any node has received. */
extern unsigned pieces_received;

void compaction_among_many(struct cluster *c, struct cnode *n);

#endif
