/* offline_nodes.h: what a change may do while nodes that it affects are unreachable. */
#ifndef KAR_AGENT_DRAFT_OFFLINE_NODES_H
#define KAR_AGENT_DRAFT_OFFLINE_NODES_H

#include "agent/draft/affected_nodes.h"
#include "agent/draft/draft.h"

/* Why it is waited for: since when it is not reached, and what becomes of the change there. */
void presence_why(const struct agent *a, const char *node, struct err *ret);
/* What the draft needs of the nodes that are away: a two-ended tunnel is not made without
 * both of its ends, a mesh names in a warning who joins it later. Into the draft's errors and
 * warnings, at its documents. */
void presence_judge(const struct agent *a, struct draft *d, const struct node_names *away);
/* Warns if the draft removes nodes whose latest changes may not have arrived. */
void presence_warn_of_removed(const struct agent *a, struct draft *d);

#endif
