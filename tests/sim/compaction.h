/* compaction.h: clusters that collect their history.
 *
 *   compaction_scenarios  what happens to the cluster
 *   compaction_size       the same when the history is too large
 *   compaction_run        seeds, and broken variants */
#ifndef KAR_SIM_COMPACTION_H
#define KAR_SIM_COMPACTION_H

#include "agent/cluster/compaction.h"
#include "ledger.h"

#define LAN(name, ageing) \
    "{'kind':'switch','name':'" name "','nodes':'all','spec':{'ageing_s':" #ageing "}}"
#define DELETE(name) "{'op':'delete','kind':'switch','name':'" name "'}"

enum { ROUND_MS = 30000 };

extern const struct scenario compaction_scenarios[], size_scenarios[]; /* end with name NULL */
/* The node that the others take for one of version 0.3; NULL: none. */
extern const struct cnode *older_node;
/* The node whose facts are those of a kard that cannot compact; NULL: none. */
extern const struct cnode *unable_node;
/* Pieces that any node has received. */
extern unsigned pieces_received;

/* Applies the documents, and returns the id of the change. */
change_id change(struct cnode *n, const char *docs);
/* 0: there is no such switch. */
int64_t ageing_of(const struct cnode *n, const char *name);
uint64_t collected(const struct cnode *n);

void compaction_among_many(struct cluster *c, struct cnode *n);

#endif
