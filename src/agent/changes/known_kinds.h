/* known_kinds.h: rejects kinds and fields that a node of an older version does not support. */
#ifndef KAR_AGENT_CHANGES_KNOWN_KINDS_H
#define KAR_AGENT_CHANGES_KNOWN_KINDS_H

#include "agent/changes/draft.h"

/* A member whose version does not know a kind takes no change with an object of it, nor any later
 * one of the same node: such an object is refused, naming the member, in d->errs. Who has told
 * nothing of itself is not asked. So is an object with a field that one of its nodes would ignore.
 */
void known_kinds_check(const struct agent *a, struct draft *d);

/* Whether every member can read and edit a bond with "mtu: auto". */
bool known_everywhere_auto_mtu(const struct agent *a);

#endif
