/* vale.h: sends this node's fast switches to their back ends, and derives object states from the
 * reports. */
#ifndef KAR_AGENT_GUESTS_VALE_H
#define KAR_AGENT_GUESTS_VALE_H

#include "agent/state.h"

/* Whether the back ends have yet to answer the last order. */
bool vale_is_busy(const struct agent *a);
const struct vale_layout *vale_ordered(const struct agent *a);
const struct vale_report *vale_reported(const struct agent *a);
/* The MTU for the vale's guests: that of its parent here. 0: it has none, or vale is NULL. */
uint32_t vale_mtu(const struct agent *a, const struct object *vale);
/* Appends the current differences to the list `standing` of drift.list. */
void vale_drift(const struct agent *a, struct value *standing);

#endif
