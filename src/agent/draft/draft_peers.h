/* draft_peers.h: keeps the default names of veth peers unique.
 *
 * The default has only the first 11 characters of the port's name. A new port whose default is
 * taken gets a unique name in its field `peer`, which older nodes understand too. */
#ifndef KAR_AGENT_DRAFT_DRAFT_PEERS_H
#define KAR_AGENT_DRAFT_DRAFT_PEERS_H

#include "agent/draft/draft.h"

/* Keeps such a name in an edit that has no `peer`: another would recreate the veth. `live` may be
 * NULL. */
void draft_peers_carry(const struct object *live, struct object *o);
void draft_peers_assign(const struct agent *a, struct draft *d);

#endif
