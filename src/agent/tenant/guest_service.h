/* guest_service.h: keeps kard-guest's table in sync with this node's routers, and reports its
 * state. Without a routed overlay there is no connection, so systemd does not start it. */
#ifndef KAR_AGENT_TENANT_GUEST_SERVICE_H
#define KAR_AGENT_TENANT_GUEST_SERVICE_H

#include "agent/state.h"

void guest_service_judge(struct agent *a);
void guest_service_checks(const struct agent *a, struct checks *ret);

#endif
