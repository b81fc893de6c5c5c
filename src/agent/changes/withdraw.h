/* withdraw.h: what was refused leaves nothing behind.
 *
 * Who waits for a change that the ledger refuses is told that nothing was changed. So that this is
 * true, its objects and edits are taken back before the answer, by a change of the agent's own:
 *
 *   CONVERGING ── refused ──► WITHDRAWING ── taken back, durable ──► answered
 *
 * Where nobody waits any more (asked for while the acceptors were out of reach, or --no-wait) it
 * stays, and `karctl conflicts` shows it: it may be all that is left of somebody's work. */
#ifndef KAR_AGENT_CHANGES_WITHDRAW_H
#define KAR_AGENT_CHANGES_WITHDRAW_H

#include "agent/changes/job.h"

/* The job's change is refused for `why`: the job ends with that, now or soon. */
void job_withdraw(struct agent *a, struct job *j, const struct err *why);

#endif
