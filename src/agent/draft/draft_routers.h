/* draft_routers.h: keeps forwards with their guests, and warns of what a change exposes. */
#ifndef KAR_AGENT_DRAFT_DRAFT_ROUTERS_H
#define KAR_AGENT_DRAFT_DRAFT_ROUTERS_H

#include "agent/draft/draft.h"

/* Once all documents are operations: edits the forwards that name a renamed port. */
void draft_routers_follow(const struct agent *a, struct draft *d);
/* For a valid draft. None of these warnings needs consent, and each sort is given once. */
void draft_routers_warn(const struct agent *a, struct draft *d);
/* Fills *e if forwards keep free addresses of this overlay from being assigned. */
void draft_routers_explain_full(
    const struct agent *a, const struct object *overlay, const char *what_, struct err *e);

#endif
