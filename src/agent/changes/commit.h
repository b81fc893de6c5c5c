/* commit.h: stores the changes and ledger entries received from other nodes, then applies them to
 * the intent. */
#ifndef KAR_AGENT_CHANGES_COMMIT_H
#define KAR_AGENT_CHANGES_COMMIT_H

#include "agent/cluster/intake.h"
#include "agent/state.h"

/* Takes ownership of the change or the slot. */
void intake_add(struct intake **t, struct agent *a, struct change *c, struct slot *s);
/* Stores and applies the batch, then sends gossip GE_STORED or GE_REFUSED. Takes ownership of
 * `t`. */
void intake_commit(struct intake *t);

/* Applies a durable change, local or remote. After the last one of a batch, agent_moved updates the
 * members and verdicts, and notifies the components. */
void agent_accept(struct agent *a, const struct change *c);
void agent_moved(struct agent *a, bool nodes_changed);
/* Marks introduced members as removed if their admitting change can no longer arrive. true: there
 * was such a member. */
bool introductions_end(struct agent *a);

#endif
