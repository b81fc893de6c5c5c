/* confirm_gate.h: which changes have to wait while another one waits for its confirmation.
 *
 * A change is refused if it edits an object of the waiting change, or if the rollback would no
 * longer be valid after it, or would break one of its objects. All others go ahead. */
#ifndef KAR_AGENT_DRAFT_CONFIRM_GATE_H
#define KAR_AGENT_DRAFT_CONFIRM_GATE_H

#include "agent/state.h"

/* `c` is sealed and not committed. Errors: ERR_BUSY, ERR_STORE_*. */
int confirm_gate(struct agent *a, const struct change *c, struct err *e);

#endif
