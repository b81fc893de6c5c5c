/* removal.h: detects that this node was removed from its cluster.
 *
 * A member reports the removal. If a ledger entry proves it, this node stops changing anything,
 * also after a restart, until it leaves. Without proof, status names the reporting member, and
 * this node continues and asks the others; any of them that has the entry sends it. */
#ifndef KAR_AGENT_MEMBERSHIP_REMOVAL_H
#define KAR_AGENT_MEMBERSHIP_REMOVAL_H

#include "base/id.h"
#include "intent/ledger/ledger.h"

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
