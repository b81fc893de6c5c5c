/* self.h: this node's identity and membership. */
#ifndef KAR_AGENT_CLUSTER_SELF_H
#define KAR_AGENT_CLUSTER_SELF_H

#include "agent/state.h"

/* Errors: ERR_NO_CLUSTER. */
int agent_founded(const struct agent *a, struct err *e);
/* Checks that this node may make changes: it is in a cluster, is neither removed nor cloned, and
 * has caught up after joining. Errors: ERR_NO_CLUSTER, ERR_DENIED, ERR_BUSY. */
int agent_is_member(const struct agent *a, struct err *e);
/* {cluster: {name, id}, node: {name, id}}; both null outside a cluster. */
struct value *agent_identity_value(const struct agent *a);
/* Updates a->node from this node's object. */
void agent_name_read(struct agent *a);
/* Checks that `node` is NULL or a node of the cluster. Errors: ERR_NODE_UNKNOWN. */
int agent_node_known(const struct agent *a, const char *node, struct err *e);

/* Whether the member of this name is reachable now. */
bool agent_reaches(const struct agent *a, const char *node);

#endif
