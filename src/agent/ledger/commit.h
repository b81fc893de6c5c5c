/* commit.h: applies the ledger's decisions to changes.
 *
 *   change durable ──► committed │ pending │ refused │ discarded   (ledger_change_status)
 *                        └─► queue.h ──► vote.h ──► slot
 *   slot durable   ──► ledger ──► its change is committed or refused; if a committed change is
 *                                 discarded, the intent is rebuilt from the store */
#ifndef KAR_AGENT_LEDGER_COMMIT_H
#define KAR_AGENT_LEDGER_COMMIT_H

#include "intent/ledger/ledger.h"
#include "store/store.h"

struct agent;

/* A change that is durable becomes true here as far as the ledger lets it; the acceptors will
 * decide it if they have to. What follows from the intent is the caller's (agent_intent_changed).
 */
void agent_ledger_change(struct agent *a, const struct change *c);
/* The same at the start, when all slots are loaded. */
void agent_ledger_load(struct agent *a, const struct change *c);
/* A slot that is durable, the next one. ret_nodes: it decides over node objects, so that members
 * and names may be others now (agent_moved). Errors: ERR_CHAIN: nothing was changed. */
int agent_ledger_slot(struct agent *a, const struct slot *s, bool *ret_nodes, struct err *e);
/* When members or the ledger are others: of whom nothing counts, because nothing does that let it
 * in. */
void agent_ledger_members(struct agent *a);
#endif
