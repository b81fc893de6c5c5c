/* withdraw.h: reverts a change that the ledger has rejected.
 *
 * The caller is told that nothing was changed. To make that true, the agent reverts the change with
 * one of its own before it replies:
 *
 *   CONVERGING ── rejected ──► WITHDRAWING ── reverted, durable ──► reply
 *
 * If kar chose the value that was taken, the job is queued again instead of the reply.
 *
 * If no caller is waiting (there was no quorum, or --no-wait), the change stays and is listed as a
 * conflict, because it may be the only copy of a user's work. */
#ifndef KAR_AGENT_CHANGES_WITHDRAW_H
#define KAR_AGENT_CHANGES_WITHDRAW_H

#include "agent/changes/job.h"

/* The job's change is refused for `why`: the job ends with that, now or soon. */
void job_withdraw(struct agent *a, struct job *j, const struct err *why);

#endif
