/* turns.h: times the turns of components, and finds those that long work has made overdue. */
#ifndef KAR_AGENT_TURNS_H
#define KAR_AGENT_TURNS_H

#include "agent/state.h"

enum { OVERDUE_MS = 20 };

/* The component in this row of the table has worked from `began` until now. */
void turns_note(struct agent *a, size_t row, time_ms began);
/* No component has work. */
void turns_note_idle(struct agent *a);
/* The row of a component that goes first, or COMPONENT_COUNT. After each OVERDUE_MS of work without
 * a break, the components that failover depends on get one turn each if they are due, the latest
 * first. The others rely on the order of the table. */
size_t turns_find_overdue(struct agent *a);

#endif
