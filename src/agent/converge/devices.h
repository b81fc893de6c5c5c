/* devices.h: the NICs whose settings kar reads, and the names of those that roles give by address.
 */
#ifndef KAR_AGENT_CONVERGE_DEVICES_H
#define KAR_AGENT_CONVERGE_DEVICES_H

#include "agent/state.h"

/* Makes the next dump of the kernel include the settings of each NIC that an object of `in` tunes
 * on the node, or that has a saved setting. */
void devices_watch(struct agent *a, const struct intent *in, const char *node);

/* Sets the field `devices` (intent/kinds/role.h) in a spec of this node's object, by its roles. */
void devices_publish(const struct agent *a, struct value *spec);
/* Whether that would change this node's object. */
bool devices_are_stale(const struct agent *a);

#endif
