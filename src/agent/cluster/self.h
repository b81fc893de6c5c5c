/* self.h: this node's identity and membership. */
#ifndef KAR_AGENT_CLUSTER_SELF_H
#define KAR_AGENT_CLUSTER_SELF_H

#include "agent/state.h"

/* Errors: ERR_NO_CLUSTER. */
int agent_founded(const struct agent *a, struct err *e);
/* The same, and not removed from it, and it knows what the others know: it may change things.
 * Errors: ERR_NO_CLUSTER, ERR_DENIED, ERR_BUSY. */
int agent_is_member(const struct agent *a, struct err *e);
/* {cluster: {name, id}, node: {name, id}}; both null before a cluster is founded. */
struct value *agent_identity_value(const struct agent *a);
/* Our name, from the node object. */
void agent_name_read(struct agent *a);
/* NULL, or a node of the cluster. Errors: ERR_NODE_UNKNOWN. */
int agent_node_known(const struct agent *a, const char *node, struct err *e);

/* Whether this node hears the member of this name now. */
bool agent_reaches(const struct agent *a, const char *node);

#endif
