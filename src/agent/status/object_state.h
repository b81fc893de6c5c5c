/* object_state.h: the state of an object on this node. */
#ifndef KAR_AGENT_STATUS_OBJECT_STATE_H
#define KAR_AGENT_STATUS_OBJECT_STATE_H

#include "agent/state.h"

/* Whether this node's kernel is as it is wanted. */
bool agent_is_converged(const struct agent *a);

struct object_status {
    enum object_state state;
    struct err reason;  /* empty when there is none */
    time_ms since;      /* wall */
    time_ms since_mono; /* the same, as the monotonic clock had it; TIME_NEVER: a change says it */
};
void object_status(struct agent *a, const struct object *o, struct object_status *ret);
bool object_state_is_settled(enum object_state s); /* neither pending nor applying */
/* > 0: a is worse than b. */
int object_state_cmp(enum object_state x, enum object_state y);
/* Tells the log, the watchers and the components of a new state. `reason` may be NULL. */
void object_state_announce(
    struct agent *a, const struct object *o, enum object_state state, const struct err *reason);
/* The same with the result of object_status. */
void object_status_announce(struct agent *a, const struct object *o);

#endif
