/* leases.h: the DHCP leases of guests without a port. They are no configuration: each node stores
 * them, and publishes those of its own guests in its status (docs/adr/0088). */
#ifndef KAR_AGENT_TENANT_LEASES_H
#define KAR_AGENT_TENANT_LEASES_H

#include "agent/state.h"
#include "agent/tenant/lease_table.h"

/* Follows the configuration, and puts all leases into kard-guest's table. */
void leases_refresh(struct agent *a);
/* An event from kard-guest. */
void leases_note_event(struct agent *a, const struct guest_lease_event *x);

/* The leases of a network of any node, also ended ones; NULL: it has no range. */
const struct lease_table *leases_of(const struct agent *a, const object_id *network);

/* The methods dhcp.leases and dhcp.release. Errors: ERR_NOT_FOUND, ERR_FIELD_CONFLICT. */
int agent_dhcp_leases(void *ctx, const struct value *params, struct value **ret, struct err *e);
int agent_dhcp_release(void *ctx, const struct value *params, struct value **ret, struct err *e);

#endif
