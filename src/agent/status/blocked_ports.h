/* blocked_ports.h: the ports of kar that a node's own firewall blocks. Each node publishes its own,
 * so that the others can name that firewall as the cause of their faults. */
#ifndef KAR_AGENT_STATUS_BLOCKED_PORTS_H
#define KAR_AGENT_STATUS_BLOCKED_PORTS_H

#include "agent/state.h"

/* Takes over {cluster?: reason, tunnels?: reason, tunnel_ports?: [number]}. GRE has the port 0. */
void blocked_ports_set(struct agent *a, struct value *blocked);

/* For any member, this node too. `ret` gets the node's finding, with that node as its peer. */
bool node_blocks_cluster(const struct agent *a, const node_id *node, struct err *ret);
bool node_blocks_tunnel(const struct agent *a, const node_id *node, uint16_t port, struct err *ret);

#endif
