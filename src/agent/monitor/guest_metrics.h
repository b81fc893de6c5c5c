/* guest_metrics.h: the metrics of kard-guest. */
#ifndef KAR_AGENT_MONITOR_GUEST_METRICS_H
#define KAR_AGENT_MONITOR_GUEST_METRICS_H

struct agent;
struct exposition;

void guest_metrics_read(struct agent *a, struct exposition *x);

#endif
