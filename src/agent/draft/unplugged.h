/* unplugged.h: the running guests that a change disconnects, by deleting or moving their ports. */
#ifndef KAR_AGENT_DRAFT_UNPLUGGED_H
#define KAR_AGENT_DRAFT_UNPLUGGED_H

#include "agent/draft/draft.h"

/* On this node: [{port, name?, action: "delete"|"move"}], the caller's; NULL: none.
 * leaves: the change removes this node. */
struct value *unplugged_find(
    const struct agent *a, const struct draft *d, const struct netstate *actual, bool leaves);
/* Moves `unplugged` of each of a plan's nodes, which are untrusted, into one list, with `node`. The
 * caller's; NULL: none. */
struct value *unplugged_gather(struct value *nodes);

/* Whether the guest of a port of this node runs here. */
bool port_has_running_guest(
    const struct agent *a, const struct object *port, const struct netstate *s);

#endif
