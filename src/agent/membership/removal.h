/* removal.h: whether this node is out of its cluster.
 *
 *   a member says so ──► a slot of the ledger shows it ──► it is: nothing is changed any more, also
 *                  │                                       after a restart, until karctl leave
 *                  └───► nothing shows it ──► status names who says so; all goes on, the others are
 *                                             asked, and one that knows the slot shows it */
#ifndef KAR_AGENT_MEMBERSHIP_REMOVAL_H
#define KAR_AGENT_MEMBERSHIP_REMOVAL_H

#include "base/id.h"
#include "intent/ledger.h"

struct agent;

/* GA_REMOVED: `by` says that we are out; `slot` is verified (may be NULL). */
void agent_removal_heard(struct agent *a, const node_id *by, const struct slot *slot);
/* GA_PROOF. */
void agent_removal_proof(struct agent *a, const node_id *by, const struct buf *slots);
/* What the ledger here says of us, when it has moved. */
void agent_removal_look(struct agent *a);
/* We take ourselves out. */
void agent_removal_own(struct agent *a);
/* At the start, when ledger and members are loaded. */
int agent_removal_load(struct agent *a, struct err *e);

#endif
