/* stranded.h: what cannot follow an interface of the host into a switch or bond. A change that
 * would strand something is refused; --force accepts the loss, unless Linux refuses too. */
#ifndef KAR_AGENT_CHANGES_STRANDED_H
#define KAR_AGENT_CHANGES_STRANDED_H

#include "agent/changes/draft.h"

/* Adds an error to the draft for each such thing. */
void stranded_check(struct agent *a, struct draft *d, const struct plan *plan,
    const struct netstate *desired, const struct netstate *actual);

#endif
