/* alerts.h: on the sending node, compares the root causes of `status` with the delivered alerts,
 * and queues the differences that last for the hook's delay (agent/alert_hook.h). */
#ifndef KAR_AGENT_MONITOR_ALERTS_H
#define KAR_AGENT_MONITOR_ALERTS_H

#include "agent/state.h"

bool alerts_work(struct agent *a);
time_ms alerts_deadline(const struct agent *a);

#endif
