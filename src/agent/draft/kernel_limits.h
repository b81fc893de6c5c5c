/* kernel_limits.h: refuses a change whose plan the kernel would reject (validate/validate_plan.h).
 */
#ifndef KAR_AGENT_DRAFT_KERNEL_LIMITS_H
#define KAR_AGENT_DRAFT_KERNEL_LIMITS_H

#include "agent/draft/draft.h"

/* `host` is the whole state, also where the plan was made from a part of it. */
void kernel_limits_check(const struct agent *a, struct draft *d, const struct plan *plan,
    const struct netstate *desired, const struct netstate *host);

#endif
