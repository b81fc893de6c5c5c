/* round.h: compaction as a part of the agent. agent/compaction.h draws its states. */
#ifndef KAR_AGENT_COMPACTION_ROUND_H
#define KAR_AGENT_COMPACTION_ROUND_H

#include "agent/compaction.h"

void compaction_make(struct agent *a);
/* Reads the checkpoint, before slots and changes are read. Errors: ERR_STORE_*. */
int compaction_load(struct agent *a, struct err *e);
bool compaction_work(struct agent *a);
time_ms compaction_deadline(const struct agent *a);
/* The cluster is left. No commit of compaction may be under way. */
void compaction_clear(struct agent *a);

/* Adds to the commit that joins a cluster. */
void compaction_join(struct agent *a, const node_id *sponsor, struct store_batch *b);
/* AE_INTENT_CHANGED. */
void compaction_hears(struct agent *a, const struct agent_event *ev);
/* A new fact of this member is here. */
void compaction_heard(struct agent *a, const node_id *member);

/* GA_CALLED and GA_ANSWERED. false: it is not about a snapshot. */
bool fetch_serve(struct agent *a, const node_id *from, uint64_t number, const struct buf *question);
bool fetch_answered(struct agent *a, uint64_t number, int code, const struct buf *answer);

#endif
