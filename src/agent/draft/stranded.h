/* stranded.h: finds host configuration that cannot move with an interface into a switch or bond.
 * Such a change is rejected; --force accepts the loss, unless Linux rejects it too. */
#ifndef KAR_AGENT_DRAFT_STRANDED_H
#define KAR_AGENT_DRAFT_STRANDED_H

#include "agent/draft/draft.h"

/* Adds an error to the draft for each such thing. */
void stranded_check(struct agent *a, struct draft *d, const struct plan *plan,
    const struct netstate *desired, const struct netstate *actual);

#endif
