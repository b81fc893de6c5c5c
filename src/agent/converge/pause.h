/* pause.h: a paused node leaves its kernel unchanged: drift is reported but not repaired, and
 * changes wait.
 *
 * The node object has the end time and the requester. A pause can therefore be set from any node,
 * for any node including an unreachable one, and survives restarts. It ends by the paused node's
 * clock. */
#ifndef KAR_AGENT_CONVERGE_PAUSE_H
#define KAR_AGENT_CONVERGE_PAUSE_H

#include "api/agent.h"

struct agent;
struct checks;
struct intent;
struct object;
struct store_batch;

enum {
    PAUSE_LOOK_MS = 60000, /* the wall clock may be set: it is looked at so often */
};

/* Wall: what a node object says, NULL being none; 0: it is not paused, or not any more. */
time_ms pause_until(const struct agent *a, const struct object *node);
/* Whether an intent has the node paused now, by our clock; ret_reason may be NULL. */
bool pause_is(
    const struct agent *a, const struct intent *in, const char *node, struct err *ret_reason);
/* {until, by} of a node that is paused now; NULL. */
struct value *pause_value(const struct agent *a, const char *node);
/* Whether our own node object still tells of a pause that is over; taken out of its spec. */
bool pause_is_over(const struct agent *a);
void pause_forget(struct value *spec);
/* Into the spec of a node object: it is paused from now on for so long. */
void pause_put(const struct agent *a, struct value *spec, int64_t for_s, const char *author);
/* At the start: a pause that began before the machine was started anew is over. */
int agent_pause_load(struct agent *a, struct err *e);
/* Which start of the machine this is, for the next start of kard. */
void agent_pause_put(const struct agent *a, struct store_batch *b);
/* The intent moved, or time went on: begins or ends it. */
void agent_pause_look(struct agent *a);

#endif
