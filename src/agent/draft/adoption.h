/* adoption.h: changes that only describe what the host already has, as after an import. */
#ifndef KAR_AGENT_DRAFT_ADOPTION_H
#define KAR_AGENT_DRAFT_ADOPTION_H

#include "agent/draft/draft.h"
#include "netcfg/plan/plan.h"

/* Such a change cannot cut the node off, so this removes its warnings about the management
 * interface. */
void adoption_drop_warnings(
    const struct agent *a, struct draft *d, const struct plan *plan, const struct netstate *actual);

#endif
