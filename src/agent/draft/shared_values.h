/* shared_values.h: an edit that gives every node its own value replaces the one that they share. */
#ifndef KAR_AGENT_DRAFT_SHARED_VALUES_H
#define KAR_AGENT_DRAFT_SHARED_VALUES_H

#include "intent/intent.h"

/* Removes those fields from `spec`, a copy of the object's, before `edit` is merged into it. */
void shared_values_drop(
    const struct intent *in, const struct object *o, struct value *spec, const struct value *edit);

#endif
