/* subnets.h: one subnet on two interfaces of a node. Linux sends all of the node's packets for it
 * through one of them, so the hosts behind the other get no replies. */
#ifndef KAR_AGENT_DRAFT_CHECKS_SUBNETS_H
#define KAR_AGENT_DRAFT_CHECKS_SUBNETS_H

#include "agent/draft/draft.h"
#include "agent/host.h"
#include "netcfg/plan/plan.h"

/* Reports the overlaps that involve an address or an interface of kar's. */
void subnets_doctor(const struct agent *a, const struct netstate *host, struct checks *ret);

#endif
