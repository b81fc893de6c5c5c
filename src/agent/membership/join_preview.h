/* join_preview.h: the joiner's side of `join --dry-run`: the plan of the sponsor's offer against
 * this host's kernel. Reads only. */
#ifndef KAR_AGENT_MEMBERSHIP_JOIN_PREVIEW_H
#define KAR_AGENT_MEMBERSHIP_JOIN_PREVIEW_H

#include "agent/state.h"

/* `offer` is untrusted. ret has the form of a plan, with `cluster`; the caller's.
 * Errors: ERR_SYNTAX, ERR_KERNEL. */
int join_preview_plan(struct agent *a, const struct change *offer, const char *node,
    struct value **ret, struct err *e);

#endif
