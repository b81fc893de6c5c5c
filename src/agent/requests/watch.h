/* watch.h: sends events to the clients of the method `watch`. */
#ifndef KAR_AGENT_REQUESTS_WATCH_H
#define KAR_AGENT_REQUESTS_WATCH_H

#include "agent/state.h"

struct watch;

struct agent_task *agent_watch(
    void *ctx, const struct agent_watch_ask *ask, const struct agent_sink *sink);
void watch_forget(struct agent *a, struct watch *w);
void watch_object(
    struct agent *a, const struct object *o, const char *state, const struct err *reason);
/* The state of an object on another node; `reason` may be NULL. */
void watch_object_at(struct agent *a, const struct object *o, const char *node, const char *state,
    const struct value *reason);
bool watch_wants_objects(const struct agent *a);
bool watch_wants_nics(const struct agent *a);
void watch_member(struct agent *a, const char *name, const char *state);
/* Call the first before the change is applied, and the second after it. */
void watch_change_begins(struct agent *a, const struct change *c);
void watch_change(struct agent *a, const struct change *c);
void watch_confirm(struct agent *a, struct value *confirm); /* takes ownership */
void watch_drift(struct agent *a, const struct drift *d, bool standing);
void watch_nic(struct agent *a, const char *name, const char *state, bool link);

#endif
