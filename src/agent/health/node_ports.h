/* node_ports.h: checks the ports at which nodes authenticate each other against the host's
 * firewall. Only certain drops are listed. */
#ifndef KAR_AGENT_HEALTH_NODE_PORTS_H
#define KAR_AGENT_HEALTH_NODE_PORTS_H

#include "agent/state.h"
#include "netcfg/foreign/flow.h"

/* For each other member. A node that is alone has an objection only if it refuses every host. */
void cluster_port_check(const struct agent *a, const struct flow_site *s, struct objections *ret);
/* For the peers of this node's WireGuard interface. */
void wireguard_port_check(const struct flow_site *s, struct objections *ret);

#endif
