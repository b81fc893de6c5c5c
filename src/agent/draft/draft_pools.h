/* draft_pools.h: gives the objects of an operator's change their subnets and pool addresses. */
#ifndef KAR_AGENT_DRAFT_DRAFT_POOLS_H
#define KAR_AGENT_DRAFT_DRAFT_POOLS_H

#include "agent/draft/draft.h"

/* If the edit leaves the pools as they are, `o` gets the assigned values of `live` (may be NULL):
 * those in an old export are no change. */
void draft_pools_carry(const struct object *live, struct object *o);
/* Once all documents are operations: fills in the assigned values, also in d->docs. */
void draft_pools_assign(const struct agent *a, struct draft *d);
/* Lets the overlays whose router announces their subnets claim these in the whole cluster. */
void draft_pools_mark_public(const struct agent *a, struct draft *d);
/* Replaces the entry in d->docs of an object that an operation puts. Entries are in the order of
 * the operations, and *cursor starts at 0. */
void draft_answer_again(
    struct draft *d, const struct object *live, const struct object *o, size_t *cursor);

#endif
