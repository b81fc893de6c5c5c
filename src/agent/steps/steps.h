/* steps.h: the member `steps` of a node's plan: [{text, kind?, name?, disruptive?, internal?,
 * project?, origin?}].
 *
 * Clients fold the internal steps away. The others are enough to understand the change. */
#ifndef KAR_AGENT_DRAFT_STEPS_H
#define KAR_AGENT_DRAFT_STEPS_H

#include "agent/steps/effects.h"
#include "netcfg/plan/plan.h"

/* The steps of a kernel plan. Their objects are looked up in `after`, then in `before`. */
struct value *steps_to_value(const struct plan *plan, const struct netstate *actual,
    const struct intent *before, const struct intent *after);
/* The same with the effects of a change on this node's tenants and firewalls. */
struct value *steps_with_effects(
    struct effects x, const struct plan *plan, const struct netstate *actual);
/* Appends one step, with a capital first letter, and returns it. `o` may be NULL. */
struct value *steps_add(
    struct value *steps, const struct object *o, const char *text, bool disruptive);
/* If the step's object is in a project, records that, and whether the project may read the text. */
void steps_set_origin(struct value *step, const struct object *o, bool is_readable);

#endif
