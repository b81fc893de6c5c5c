/* leftover.h: objects that still refer to a node that is not a member.
 *
 * Removing a node removes all references to it, except those written concurrently on other nodes.
 * These are harmless, and are reported until an operator removes them. */
#ifndef KAR_INTENT_LEFTOVER_H
#define KAR_INTENT_LEFTOVER_H

#include "intent/intent.h"

/* Whether the object names a node that is none: as where it stands, in a value per node, or as an
 * end. Fills *ret with what it is and the action that removes the reference. */
bool leftover_find(const struct intent *in, const struct object *o, struct err *ret);

#endif
