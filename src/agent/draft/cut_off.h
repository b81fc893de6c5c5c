/* cut_off.h: whether a change disconnects guests for good, rather than interrupting them. Pure.
 *
 * It does if it removes an object on the path from the guest to the physical network, or the
 * reference to the next one, such as a switch's uplink. */
#ifndef KAR_AGENT_DRAFT_CUT_OFF_H
#define KAR_AGENT_DRAFT_CUT_OFF_H

#include "intent/intent.h"

/* The path starts at `o`, an object of `before`: a port, or the switch that a guest is attached to.
 */
bool cut_off(const struct intent *before, const struct intent *after, const char *node,
    const struct object *o);

#endif
