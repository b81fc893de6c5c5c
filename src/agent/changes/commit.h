/* commit.h: stores the changes and ledger entries received from other nodes, then applies them to
 * the intent. */
#ifndef KAR_AGENT_CHANGES_COMMIT_H
#define KAR_AGENT_CHANGES_COMMIT_H

#include "agent/cluster/intake.h"
#include "agent/state.h"

/* Takes change or slot over. */
void intake_add(struct intake **t, struct agent *a, struct change *c, struct slot *s);
/* Durable first, then true, then gossip is told: GE_STORED, or GE_REFUSED. Takes `t` over. */
void intake_commit(struct intake *t);

/* A durable change becomes true: ours and others' alike. Node names, verdicts and watchers follow
 * when all that came together are (agent_moved). */
void agent_accept(struct agent *a, const struct change *c);
void agent_moved(struct agent *a, bool nodes_changed);
/* Introductions whose change has come, or cannot any more. true: somebody is out by it. */
bool introductions_end(struct agent *a);

#endif
