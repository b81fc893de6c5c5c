/* node_rebuild.h: the method node.rebuild: checks, plans and starts a rebuild (converge/rebuild.h).
 */
#ifndef KAR_AGENT_CHANGES_NODE_REBUILD_H
#define KAR_AGENT_CHANGES_NODE_REBUILD_H

#include "agent/state.h"

int agent_node_rebuild(
    void *ctx, const char *node, bool force, bool dry, struct value **ret, struct err *e);

#endif
