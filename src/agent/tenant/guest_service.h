/* guest_service.h: keeps kard-guest's table in sync with this node's routers and
 * switches, and reports its state. Without a network to serve there is no connection, so systemd
 * does not start it. */
#ifndef KAR_AGENT_TENANT_GUEST_SERVICE_H
#define KAR_AGENT_TENANT_GUEST_SERVICE_H

#include "agent/state.h"
#include "guest/config.h"

/* The entries of leases, which the caller keeps current. */
void guest_service_set_lease(struct agent *a, const struct guest_port *lease);
void guest_service_drop_lease(struct agent *a, const object_id *id);

/* The host's own name servers, as they were last read. */
const struct guest_servers *guest_service_host_servers(const struct agent *a);
/* The servers to which this node relays the DNS queries of a router's or switch's guests. */
struct guest_servers guest_service_upstream(const struct agent *a, const struct object *o);

void guest_service_judge(struct agent *a);
void guest_service_checks(const struct agent *a, struct checks *ret);

#endif
