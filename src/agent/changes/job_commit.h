/* job_commit.h: the steps of a job from its first draft to its commit; for changes/job.c. */
#ifndef KAR_AGENT_CHANGES_JOB_COMMIT_H
#define KAR_AGENT_CHANGES_JOB_COMMIT_H

#include "agent/changes/job.h"

/* Drafts a queued job, and begins to get its lease and its validation. false: it has ended. */
bool job_start(struct agent *a, struct job *j);
/* Its lease is ready, and no node is validating it. false: it has ended. */
bool job_continue(struct agent *a, struct job *j);
/* Stores the draft, together with what the batch has. */
void job_commit(struct agent *a, struct job *j, struct store_batch *b);
/* Fills j->ops and j->leased from its change. */
void job_index(const struct agent *a, struct job *j);
/* Whether the reply waits for the ledger even if it does not wait for the nodes: the next command
 * may build on a removal, and an address that kar chose may have to be chosen again. */
bool job_awaits_decision(const struct agent *a, const struct job *j);

#endif
