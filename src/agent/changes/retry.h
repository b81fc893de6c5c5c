/* retry.h: the method node.retry: reapplies what this node has rolled back, and reports the risks.
 */
#ifndef KAR_AGENT_CHANGES_RETRY_H
#define KAR_AGENT_CHANGES_RETRY_H

#include "agent/state.h"

/* force: without another trial. dry: only the answer. */
int agent_node_retry(
    void *ctx, const char *node, bool force, bool dry, struct value **ret, struct err *e);

#endif
