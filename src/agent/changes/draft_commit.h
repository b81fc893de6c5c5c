/* draft_commit.h: stores a draft of this node, then puts it into effect. */
#ifndef KAR_AGENT_CHANGES_DRAFT_COMMIT_H
#define KAR_AGENT_CHANGES_DRAFT_COMMIT_H

#include "agent/draft/draft.h"
#include "store/store.h"

/* Its change, its slot if this node decided one, and the clock. */
void batch_draft(struct store_batch *b, const struct draft *d);
/* It is durable: applies it and tells the other nodes. */
void draft_accept(struct agent *a, struct draft *d);

#endif
