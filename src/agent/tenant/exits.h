/* exits.h: runs the election of each router's active exit node (tenant/exit_election.h): reads
 * the members' published status, sends the ARP probes, and tells rendering the result. */
#ifndef KAR_AGENT_TENANT_EXITS_H
#define KAR_AGENT_TENANT_EXITS_H

#include "agent/state.h"
#include "netcfg/render/render.h"

/* NULL: the router has no exit nodes, or none is known to work. */
const char *exit_active_node(const struct agent *a, const struct object *router);
/* Adds a warning if removing the node would block the failover of an exit. */
void exits_warn_of_removal(const struct agent *a, const char *node, struct errs *warnings);

#endif
