/* vale.h: sends this node's fast switches to their back ends, and derives object states from the
 * reports. */
#ifndef KAR_AGENT_CONVERGE_VALE_H
#define KAR_AGENT_CONVERGE_VALE_H

#include "agent/state.h"

void agent_vale_make(struct agent *a);
void agent_vale_done(struct agent *a);
/* The kernel is at rest, so the interfaces of ports are known: orders what is wanted now. */
void agent_vale_rest(struct agent *a);
bool agent_vale_work(struct agent *a);

/* Whether the back ends have yet to answer the last order. */
bool vale_is_busy(const struct agent *a);
const struct vale_layout *vale_ordered(const struct agent *a);
const struct vale_report *vale_reported(const struct agent *a);
/* The state of a vale or of a port on one, where the kernel has nothing against it. Leaves its
 * outputs alone for any other object. ret_since is monotonic. */
void vale_state_of(const struct agent *a, const struct object *o, enum object_state *ret_state,
    struct err *ret_reason, time_ms *ret_since);
/* The MTU for the vale's guests: that of its parent on this node. 0: it has none, or vale is NULL.
 */
uint32_t vale_mtu(const struct agent *a, const struct object *vale);
/* Publishes the state that such an object has now. */
void vale_tell_state(struct agent *a, const struct object *o);
/* Appends what differs now to the list `standing` of drift.list. */
void vale_drift(const struct agent *a, struct value *standing);
void vale_checks(const struct agent *a, struct checks *ret);

#endif
