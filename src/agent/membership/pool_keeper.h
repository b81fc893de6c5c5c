/* pool_keeper.h: assigns pool addresses to nodes that join or get a label, and releases those of
 * nodes that no longer have the object.
 *
 * One node does this for the cluster, with ordinary changes: the first reachable voting node, while
 * it has a quorum (docs/adr/0045). */
#ifndef KAR_AGENT_MEMBERSHIP_POOL_KEEPER_H
#define KAR_AGENT_MEMBERSHIP_POOL_KEEPER_H

#include "agent/events.h"

void pool_keeper_make(struct agent *a);
void pool_keeper_hears(struct agent *a, const struct agent_event *ev);
bool pool_keeper_work(struct agent *a);
time_ms pool_keeper_deadline(const struct agent *a);

#endif
