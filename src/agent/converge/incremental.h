/* incremental.h: the incremental path: a small committed change is validated, rendered and applied
 * within its affected set.
 *
 *     change accepted ──► only one, and small? ──► scope ──► RE_INCREMENTAL ──► read these links
 *                               │ no
 *                               └─► full validation and rendering (converge.c)
 */
#ifndef KAR_AGENT_CONVERGE_INCREMENTAL_H
#define KAR_AGENT_CONVERGE_INCREMENTAL_H

#include "agent/converge/render_reason.h"
#include "agent/state.h"

void incremental_make(struct agent *a);
void incremental_done(struct agent *a);
/* Just before a change becomes true. */
void incremental_change(struct agent *a, const struct change *c);
/* The same before a slot of the ledger is. c: what it decides; NULL: that is not here. */
void incremental_slot(struct agent *a, const struct slot *s, const struct change *c);
/* Something else became true that may reach everything. */
void incremental_invalidate(struct agent *a, enum render_reason reason);
/* For tests, at rest: whether the whole gives what was made of its parts. Else the process ends. */
void incremental_compare(struct agent *a);
/* The answer to RA_DUMP while a small change is carried out: 1. 0: there is none, or other links
 * are wanted now that it is carried out, so that all have to be looked at. < 0: the kernel could
 * not be read. */
int incremental_look(struct agent *a);

#endif
