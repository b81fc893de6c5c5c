/* reapplied.h: warns of an edit that ends a rollback without correcting its cause. */
#ifndef KAR_AGENT_ROLLBACK_REAPPLIED_H
#define KAR_AGENT_ROLLBACK_REAPPLIED_H

#include "agent/state.h"

/* `after` is the whole intent with the change. Adds at most one warning, an advisory one. */
void reapplied_warn(const struct agent *a, const struct intent *after, struct errs *warnings);

#endif
