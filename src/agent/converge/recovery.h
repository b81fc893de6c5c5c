/* recovery.h: keeps a node that knows less than its kernel from changing it: after a restore, and
 * while it joins. Applying such an intent would delete the interfaces of newer guests.
 *
 * A kernel without any of kar's configuration has nothing to lose, and needs a network
 * to reach the other nodes: the baseline's (converge/deferral.h). */
#ifndef KAR_AGENT_CONVERGE_RECOVERY_H
#define KAR_AGENT_CONVERGE_RECOVERY_H

#include "agent/state.h"

void recovery_make(struct agent *a);
/* Before other parts are loaded: sets agent_options.restored if karctl restore has run. */
int recovery_load(struct agent *a, struct err *e);
void recovery_start(struct agent *a, const struct netstate *actual);
/* The node was admitted, or has caught up after that. */
void recovery_join(struct agent *a, bool caught_up);
bool recovery_work(struct agent *a);
time_ms recovery_deadline(const struct agent *a);

/* Whether the node has not caught up since karctl restore. */
bool recovery_is_marked(const struct agent *a);
bool recovery_is_waiting(const struct agent *a);
/* Whether the kernel has to stay as it is, and why. */
bool recovery_pauses(const struct agent *a, struct err *ret_reason);
/* The same for a restored database only. */
bool recovery_explain(const struct agent *a, struct err *ret_reason);
/* The method host.accept_restore. */
int agent_accept_restore(void *ctx, struct value **ret, struct err *e);

#endif
