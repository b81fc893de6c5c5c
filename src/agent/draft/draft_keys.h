/* draft_keys.h: the keys of the edit lease that a draft needs.
 *
 * An object's key is its name, with its node if it is local. So it is known before the object
 * exists. */
#ifndef KAR_AGENT_DRAFT_DRAFT_KEYS_H
#define KAR_AGENT_DRAFT_DRAFT_KEYS_H

#include "agent/draft/draft.h"

/* The draft depends on this object, whether or not it edits it. */
void draft_keys_object(struct draft *d, const struct object *o);
/* It depends on the absence of an object of this name, on `node` or on several nodes. */
void draft_keys_absent(struct draft *d, const char *name, const char *node);
/* It chooses a free value: a guest's address in this overlay or, with "", a subnet or pool address.
 */
void draft_keys_draw(struct draft *d, const char *overlay);
/* Adds the keys of its operations, and sorts. */
void draft_keys_finish(const struct agent *a, struct draft *d);

#endif
