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
/* Notes a change, just before it is applied to the intent. */
void incremental_change(struct agent *a, const struct change *c);
/* Notes a ledger entry, just before it is applied. c: the change that it decides; NULL: that has
 * not arrived. */
void incremental_slot(struct agent *a, const struct slot *s, const struct change *c);
/* Makes the next agent_intent_changed take the full path. */
void incremental_invalidate(struct agent *a, enum render_reason reason);
/* For tests, when idle: aborts if a full render differs from the incremental result. */
void incremental_compare(struct agent *a);
/* For tests: makes the next incremental_compare check a render that was skipped. */
void incremental_request_comparison(struct agent *a);
/* Answers RA_DUMP from the scope of an incremental change, and returns 1. 0: a full dump is needed,
 * because no such change is in progress, or its scope now renders differently. < 0: the kernel
 * could not be read. */
int incremental_look(struct agent *a);

#endif
