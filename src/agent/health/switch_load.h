/* switch_load.h: warns when a node's switches near their limits: full MAC tables, or a CPU that is
 * busy forwarding packets. */
#ifndef KAR_AGENT_HEALTH_SWITCH_LOAD_H
#define KAR_AGENT_HEALTH_SWITCH_LOAD_H

#include "agent/host.h"
#include "agent/state.h"

struct netstate;
struct plan;

/* false: not known. The load is that since the call before, so the sampler calls it regularly. */
bool switch_load_read(const struct agent *a, struct interrupt_load *ret);
/* For doctor. `s` is a dump with statistics. */
void switch_load_checks(const struct agent *a, const struct netstate *s, struct checks *l);
/* Adds a note to a plan's list, which may be NULL, if the plan creates a switch on a busy host.
 * Returns the list. */
struct value *switch_load_note(const struct agent *a, const struct plan *plan, struct value *notes);

#endif
