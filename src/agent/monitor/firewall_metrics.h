/* firewall_metrics.h: the metrics of firewalls and of the conntrack table. */
#ifndef KAR_AGENT_MONITOR_FIREWALL_METRICS_H
#define KAR_AGENT_MONITOR_FIREWALL_METRICS_H

#include "agent/exposition.h"

struct agent;

void firewall_metrics_read(struct agent *a, struct exposition *x);

#endif
