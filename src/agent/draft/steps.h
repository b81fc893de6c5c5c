/* steps.h: the member `steps` of a node's plan: [{text, kind?, name?, disruptive?}]. */
#ifndef KAR_AGENT_DRAFT_STEPS_H
#define KAR_AGENT_DRAFT_STEPS_H

#include "intent/intent.h"
#include "netcfg/plan/plan.h"

/* The steps of a kernel plan. Their objects are looked up in `after`, then in `before`. */
struct value *steps_to_value(const struct plan *plan, const struct netstate *actual,
    const struct intent *before, const struct intent *after);
/* Appends one step, with a capital first letter. `o` may be NULL. */
void steps_add(struct value *steps, const struct object *o, const char *text, bool disruptive);

#endif
