/* self_edits.h: distinguishes kard's automatic edits of its own node object from those of
 * operators. */
#ifndef KAR_AGENT_MEMBERSHIP_SELF_EDITS_H
#define KAR_AGENT_MEMBERSHIP_SELF_EDITS_H

#include "base/id.h"

struct agent;

/* Whether every edit that led to revision `ours`, and that `rival` does not build on, is an
 * automatic one. It reads the object's recent history; false if that does not reach back far
 * enough. */
bool self_edits_are_automatic(
    struct agent *a, const object_id *node, const rev_id *ours, const rev_id *rival);

#endif
