/* rebuild.h: recreates this node's interfaces on request, as a reboot would.
 *
 * It is an ordinary plan, with its journal. The interfaces of guests and those that kar adopted
 * remain. A rebuild that a restart of kard interrupts is undone, not resumed. */
#ifndef KAR_AGENT_CONVERGE_REBUILD_H
#define KAR_AGENT_CONVERGE_REBUILD_H

#include "agent/state.h"
#include "netcfg/plan/plan.h"

/* Marks every link of `desired` that a rebuild recreates. */
void rebuild_mark_all(struct netstate *desired);
/* Recreates the links that this plan deletes. */
void rebuild_start(struct agent *a, const struct plan *plan);

/* For converge.c. Marks the links that are still to be recreated; returns whether there are any. */
bool rebuild_mark(const struct agent *a, struct netstate *desired);
/* Each link is tried once, whatever the result. */
void rebuild_applied(struct agent *a, const struct kop *ops, size_t n);
/* The kernel is at rest: forgets the links that no plan could recreate. */
void rebuild_rest(struct agent *a);

#endif
