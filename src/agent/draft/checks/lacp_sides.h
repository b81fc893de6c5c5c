/* lacp_sides.h: rejects a change that would make both sides of an LACP link passive. */
#ifndef KAR_AGENT_DRAFT_CHECKS_LACP_SIDES_H
#define KAR_AGENT_DRAFT_CHECKS_LACP_SIDES_H

#include "agent/draft/draft.h"

/* Refuses a change that makes a bond of this node passive while the bond at the other end of its
 * cables is: as far as the two have spoken LACP before, so that it is known which one that is.
 * Errors: ERR_FIELD_CONFLICT */
int lacp_sides_check(const struct agent *a, struct draft *d);

#endif
