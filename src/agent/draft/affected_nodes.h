/* affected_nodes.h: finds the other nodes that a change affects. */
#ifndef KAR_AGENT_DRAFT_AFFECTED_NODES_H
#define KAR_AGENT_DRAFT_AFFECTED_NODES_H

#include "agent/requests/node_names.h"
#include "agent/state.h"

struct draft;

/* The other members on which an object of the change is configured, before or after it; whose node
 * object it edits; whose tunnels have a remote endpoint that it moves; or whose rules name a
 * firewall that it adds to, or removes from, an existing port or overlay. The caller frees ret. */
void touched_others(const struct agent *a, const struct draft *d, struct node_names *ret);
/* Whether some object of the change stands on this node, before it or after. */
bool touched_here(const struct agent *a, const struct draft *d);
/* Whether an end of this overlay on another node stands on what the change puts there. */
bool touched_rides(const struct agent *a, const struct change *c, const struct object *overlay);
/* Whether the change gave this node the place of another one: then all that stands here is its. */
bool touched_wholly(const struct agent *a, const struct change *c);
/* Whether something of that is still on its way. */
bool touched_wholly_unsettled(struct agent *a, const struct change *c);

#endif
