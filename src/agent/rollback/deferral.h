/* deferral.h: defers the changes made during a pause that a reboot has ended, and those that a
 * restored database would make at a boot.
 *
 * No host responds while the network is still coming up, so the lockout check could not verify
 * these changes. The node first renders its baseline (rollback/rollback.h), and applies them once
 * that works. */
#ifndef KAR_AGENT_ROLLBACK_DEFERRAL_H
#define KAR_AGENT_ROLLBACK_DEFERRAL_H

#include "agent/state.h"

/* At the start, after baseline_start and before the first rendering. */
void deferral_start(struct agent *a);

#endif
