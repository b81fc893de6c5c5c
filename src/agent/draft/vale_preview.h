/* vale_preview.h: what a draft would do to this node's fast switches. */
#ifndef KAR_AGENT_DRAFT_VALE_PREVIEW_H
#define KAR_AGENT_DRAFT_VALE_PREVIEW_H

#include "agent/draft/draft.h"
#include "agent/guests/vale_wanted.h"

/* Appends the steps to the list `operations`. Refuses in d->errs what this host cannot have, and
 * warns of guests that are disconnected on the way. Returns whether a step is disruptive. */
bool vale_preview(const struct agent *a, struct draft *d, const struct vale_source *after,
    struct value *operations, struct value *steps);

#endif
