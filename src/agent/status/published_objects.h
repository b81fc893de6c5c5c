/* published_objects.h: encodes the object states that a node publishes.
 *
 * The cost is proportional to what changed: the unhealthy objects are cached, as are the encoded
 * entries that fitted. All other objects are active, and are only counted. */
#ifndef KAR_AGENT_STATUS_PUBLISHED_OBJECTS_H
#define KAR_AGENT_STATUS_PUBLISHED_OBJECTS_H

#include "agent/status/object_state.h"

struct published_one { /* an active object that had room */
    object_id id;
    size_t at, n; /* in `bytes` */
};

enum { PUBLISHED_MOVED_MAX = 64 }; /* more at once, and all are looked at again */

struct published {
    struct buf bytes; /* [id, state, since, reason?]…: those in trouble first, then active ones */
    size_t n;         /* how many had room */
    int64_t more;     /* and how many had none */
    int64_t counts[OBJ_STATES];

    bool known;                           /* what follows holds, but for those that moved */
    object_id moved[PUBLISHED_MOVED_MAX]; /* since it was composed last */
    size_t moved_n;
    time_ms ahead; /* the wall clock of the monotonic one, as `bytes` have it */
    struct {
        object_id *v;
        size_t n, cap;
    } ill; /* all in trouble, in the order of the intent */
    struct {
        struct published_one *v;
        size_t n, cap;
    } active;
};

/* Any object may have another state. */
void published_forget(struct published *p);
/* This one may have another state, or came, or went. */
void published_moved(struct published *p, const object_id *id);
/* As it is now, with as many entries as fit into `room` bytes. */
void published_compose(struct agent *a, struct published *p, size_t room);
void published_done(struct published *p);

#endif
