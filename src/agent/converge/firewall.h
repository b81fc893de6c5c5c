/* firewall.h: detects a host firewall that drops the packets of kar's switches, as it does after
 * Docker has started. The evidence is the guests' own traffic (kernel/bridge_firewall.h). */
#ifndef KAR_AGENT_CONVERGE_FIREWALL_H
#define KAR_AGENT_CONVERGE_FIREWALL_H

#include "agent/host.h"
#include "base/time.h"

struct agent;

void firewall_make(struct agent *a);
bool firewall_work(struct agent *a);
time_ms firewall_deadline(const struct agent *a);
void firewall_done(struct agent *a);
/* For health.c: notes each switch of which all packets of an IP family are dropped. */
void firewall_judge(struct agent *a);
/* For doctor: partial drops, a firewall that cannot be measured, and chains that may block
 * routers. */
void firewall_checks(const struct agent *a, struct checks *ret);

#endif
