/* topology.h: the method `topology`: collects what every node's NICs receive, and has
 * query/topology_graph.h derive the cabling from it. */
#ifndef KAR_AGENT_QUERY_TOPOLOGY_H
#define KAR_AGENT_QUERY_TOPOLOGY_H

#include "agent/state.h"

struct agent_task *agent_topology(
    void *ctx, const char *node, bool here, const struct agent_sink *sink);

#endif
