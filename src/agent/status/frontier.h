/* frontier.h: the changes up to which a node's published status holds.
 *
 * A node lists only the objects that are not active. Any other object is active there if the node
 * knows of it, which its frontier tells: {origins, floor?, shared}.
 *
 *   origins   for each node whose changes wrote its objects, the latest of these changes. One text
 *             of rows: 12 digits of the origin's ID, and 16 of the change's HLC, sorted
 *   floor     stands for the origins that did not fit, which are the oldest
 *   shared    a digest of the IDs of the objects that are on all nodes
 *
 * Changes of other nodes' objects do not move the frontier. Neither does an edit of an object on
 * all nodes, or every node would publish it: `shared` shows that the node has these objects. */
#ifndef KAR_AGENT_STATUS_FRONTIER_H
#define KAR_AGENT_STATUS_FRONTIER_H

#include "agent/cluster/members.h"
#include "agent/state.h"

enum { FRONTIER_ORIGINS_MAX = 256 }; /* 7 KiB */

/* This node's; the caller's. */
struct value *frontier_value(struct agent *a);
/* Whether a published frontier, which is untrusted, includes the origin's change. */
bool frontier_has_change(const struct value *frontier, const node_id *origin, hlc at);
/* Whether the member's status accounts for an object that is configured on it. */
bool frontier_has_object(
    const struct agent *a, const struct cluster_member *m, const struct object *o);

#endif
