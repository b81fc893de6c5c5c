/* nic_metrics.h: the metrics of the queues and drivers of the NICs in use. */
#ifndef KAR_AGENT_MONITOR_NIC_METRICS_H
#define KAR_AGENT_MONITOR_NIC_METRICS_H

struct agent;
struct exposition;

void nic_metrics_read(struct agent *a, struct exposition *x);

#endif
