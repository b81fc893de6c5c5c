/* published_objects.h: this node's exceptions, the objects that are not active, grouped by cause.
 * cluster/heard_objects.h has their encoding.
 *
 * An active object stays so until the reconciler or a health check names it, so the cost of an
 * update depends on the exceptions and on what has changed, not on the number of objects. */
#ifndef KAR_AGENT_STATUS_PUBLISHED_OBJECTS_H
#define KAR_AGENT_STATUS_PUBLISHED_OBJECTS_H

#include "agent/status/object_state.h"

enum { PUBLISHED_MOVED_MAX = 64 }; /* more at once, and all are looked at again */

struct published {
    struct map exceptions; /* object ID → struct exception */
    struct map causes;     /* state and reason → struct published_cause */
    int64_t counts[OBJ_STATES];
    bool known;                           /* the above holds, except for those that moved */
    object_id moved[PUBLISHED_MOVED_MAX]; /* since the last update */
    size_t moved_n;
    time_ms ahead; /* the wall clock minus the monotonic one, as the exceptions have it */
};

struct legacy_list {
    struct buf bytes; /* [id, state, since, reason?]…: the exceptions first, then active objects */
    size_t n, more;   /* how many had room, and how many had none */
};

/* Any object may have another state. */
void published_forget(struct published *p);
/* This one may have another state, or came, or went. */
void published_moved(struct published *p, const object_id *id);
/* Whether an update has objects to look at. */
bool published_is_stale(const struct agent *a, const struct published *p);
/* With `reasons` it also looks at all exceptions: their reasons may name other objects. */
void published_update(struct agent *a, struct published *p, bool reasons);
void published_counts(const struct agent *a, const struct published *p, int64_t ret[OBJ_STATES]);

/* Appends at most `room` bytes. Where they do not suffice, reasons are left out first, and then
 * objects, which the counts reveal. */
void published_causes(
    const struct agent *a, const struct published *p, size_t room, struct buf *ret);
/* Replaces *ret by the list for versions before 0.4, of at most `room` bytes. */
void published_legacy_list(
    struct agent *a, const struct published *p, size_t room, struct legacy_list *ret);
void published_done(struct published *p);

#endif
