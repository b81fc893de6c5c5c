/* draft_gateways.h: keeps the IPv4 gateway of a routed overlay whose subnet changes.
 *
 * The gateway stays while the subnet contains it. The field `assigned_gateway` is set only if that
 * is not the subnet's first address, so that other overlays need no node of version 0.4. */
#ifndef KAR_AGENT_DRAFT_DRAFT_GATEWAYS_H
#define KAR_AGENT_DRAFT_DRAFT_GATEWAYS_H

#include "agent/draft/draft.h"

/* Once the overlays have their subnets, and before the ports get their addresses. */
void draft_gateways_assign(const struct agent *a, struct draft *d);

#endif
