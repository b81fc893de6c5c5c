/* removal.h: builds the ledger entry for a change that removes nodes. */
#ifndef KAR_AGENT_LEDGER_REMOVAL_H
#define KAR_AGENT_LEDGER_REMOVAL_H

#include "intent/ledger/ledger.h"

struct agent;

/* Adds who is removed, what of theirs counts as this node has it, and, if acceptors are among them,
 * who decides afterwards. Refuses the slot where nobody can. */
void ledger_removals(const struct agent *a, const struct change *c, struct slot *s);
/* The same as the first slot of a new line, in which this node decides alone.
 * Errors: ERR_DENIED: the acceptors are not lost, or not all lost ones are named. */
int ledger_begin_line(const struct agent *a, const struct change *c, struct slot *s, struct err *e);

#endif
