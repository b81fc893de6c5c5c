/* object_state.h: the state of an object on this node. */
#ifndef KAR_AGENT_STATUS_OBJECT_STATE_H
#define KAR_AGENT_STATUS_OBJECT_STATE_H

#include "agent/state.h"

/* Whether this node's kernel matches the desired state. */
bool agent_is_converged(const struct agent *a);

struct object_status {
    enum object_state state;
    struct err reason;  /* empty when there is none */
    time_ms since;      /* wall */
    time_ms since_mono; /* monotonic; TIME_NEVER: only the wall time is known */
};
void object_status(struct agent *a, const struct object *o, struct object_status *ret);
bool object_state_is_settled(enum object_state s); /* neither pending nor applying */
/* OBJ_STATES: a state of a later version, or none. */
enum object_state object_state_from_text(const char *text);
/* > 0: x is worse than y. */
int object_state_cmp(enum object_state x, enum object_state y);
/* Tells the log, the watchers and the components of a new state. `reason` may be NULL. */
void object_state_announce(
    struct agent *a, const struct object *o, enum object_state state, const struct err *reason);
/* The same with the result of object_status. */
void object_status_announce(struct agent *a, const struct object *o);

#endif
