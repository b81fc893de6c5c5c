/* member_speeds.h: warns of bond members that differ in speed or duplex. */
#ifndef KAR_AGENT_DRAFT_MEMBER_SPEEDS_H
#define KAR_AGENT_DRAFT_MEMBER_SPEEDS_H

#include "agent/draft/draft.h"

/* Warns, at the document of a bond, of a new member whose speed or duplex is another one than that
 * of the others, as far as their drivers tell. */
void member_speeds_warn(const struct agent *a, struct draft *d, const struct netstate *desired,
    const struct netstate *actual);

#endif
