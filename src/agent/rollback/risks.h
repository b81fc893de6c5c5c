/* risks.h: detects whether a plan affects access to this host: the management interface, SSH
 * sessions, the default route, or the path to other nodes. */
#ifndef KAR_AGENT_ROLLBACK_RISKS_H
#define KAR_AGENT_ROLLBACK_RISKS_H

#include "agent/state.h"

/* [{type, interface, text}], one of each type at most, the caller's; NULL: none. `actual` is the
 * whole host; `after` and `warnings` are those of the plan's draft. */
struct value *risks_find(const struct agent *a, const struct intent *after,
    const struct errs *warnings, const struct plan *plan, const struct netstate *actual);
/* The same for a host that is about to join as `node`; after has its node object. */
struct value *risks_of_joining(const struct agent *a, const struct intent *after,
    const struct errs *warnings, const char *node, const struct plan *plan,
    const struct netstate *actual);
/* Moves the `risks` of each of a plan's nodes, which are untrusted, into one list, with `node`. The
 * caller's; NULL: none. */
struct value *risks_gather(struct value *nodes);

#endif
