/* underlays.h: each node lists in its node object the addresses that its host has given to
 * underlay interfaces, so that the other nodes can build their tunnels (intent/kinds/ends.h). */
#ifndef KAR_AGENT_OVERLAY_UNDERLAYS_H
#define KAR_AGENT_OVERLAY_UNDERLAYS_H

#include "agent/state.h"

/* Whether the object needs an address that is there and not listed yet. */
bool underlay_is_missing(const struct agent *a, const struct object *o);
bool underlays_are_stale(const struct agent *a);
/* Sets or removes the list in the spec of this node's object. */
void underlays_publish(const struct agent *a, struct value *spec);
/* Whether a reachable node has yet to publish its address for this object. */
bool underlays_are_awaited(const struct agent *a, const struct object *o);

#endif
