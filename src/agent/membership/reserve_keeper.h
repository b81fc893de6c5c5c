/* reserve_keeper.h: keeps this node's address reserves at their size (intent/reserve.h).
 *
 * It releases addresses that a port names or that a nearly full subnet needs, and asks for a
 * reserve where the node has none, as after a join. Both are changes of this node without an
 * object. */
#ifndef KAR_AGENT_MEMBERSHIP_RESERVE_KEEPER_H
#define KAR_AGENT_MEMBERSHIP_RESERVE_KEEPER_H

#include "agent/state.h"

void reserve_keeper_make(struct agent *a);
void reserve_keeper_hears(struct agent *a, const struct agent_event *ev);
bool reserve_keeper_work(struct agent *a);
time_ms reserve_keeper_deadline(const struct agent *a);
void reserve_keeper_done(struct agent *a);

#endif
