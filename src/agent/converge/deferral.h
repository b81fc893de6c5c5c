/* deferral.h: changes that waited for a pause which a reboot has ended.
 *
 * No witness answers while the network is still being built, so the guard could not check them.
 * The node first renders its baseline (converge/rollback.h), and applies them once that works. */
#ifndef KAR_AGENT_CONVERGE_DEFERRAL_H
#define KAR_AGENT_CONVERGE_DEFERRAL_H

#include "agent/state.h"

/* At the start, after baseline_start and before the first rendering. */
void deferral_start(struct agent *a);
bool deferral_work(struct agent *a);
time_ms deferral_deadline(const struct agent *a);

#endif
