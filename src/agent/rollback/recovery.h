/* recovery.h: leaves the kernel unchanged while the intent may be older than it: after a restore,
 * and while the node joins. Applying such an intent would delete the interfaces of newer guests.
 *
 * A kernel without any of kar's configuration has nothing to lose, and needs a network to reach the
 * other nodes: the baseline's (rollback/deferral.h). */
#ifndef KAR_AGENT_ROLLBACK_RECOVERY_H
#define KAR_AGENT_ROLLBACK_RECOVERY_H

#include "agent/state.h"

/* The node was admitted, or has caught up after that. */
void recovery_join(struct agent *a, bool caught_up);

/* Whether the node has not caught up since karctl restore. */
bool recovery_is_marked(const struct agent *a);
bool recovery_is_waiting(const struct agent *a);
/* Treats the database as current from now on. */
void recovery_finish(struct agent *a);

#endif
