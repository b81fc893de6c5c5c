/* self_edits.h: distinguishes kard's automatic edits of an object from those of operators. */
#ifndef KAR_AGENT_MEMBERSHIP_SELF_EDITS_H
#define KAR_AGENT_MEMBERSHIP_SELF_EDITS_H

#include "base/id.h"

struct agent;

/* Whether every edit that led to revision `ours`, and that `rival` does not build on, is an
 * automatic one. It reads the object's recent history; false if that does not reach back far
 * enough. With `message`, automatic edits are those of any node's kard that have this message;
 * with NULL, all of this node's kard. */
bool edits_are_automatic(struct agent *a, const object_id *object, const rev_id *ours,
    const rev_id *rival, const char *message);

#endif
