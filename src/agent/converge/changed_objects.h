/* changed_objects.h: the objects, of any node, that recent small changes touched. For parts that
 * derive state from all ports and must not visit them all after each change. */
#ifndef KAR_AGENT_CONVERGE_CHANGED_OBJECTS_H
#define KAR_AGENT_CONVERGE_CHANGED_OBJECTS_H

#include "intent/change.h"

struct agent;

enum { CHANGED_OBJECTS_MAX = 256 }; /* a reader that is further behind rescans */

struct changed_object {
    object_id id;
    enum kind kind;
};

struct changed_objects {
    struct changed_object ring[CHANGED_OBJECTS_MAX];
    uint64_t n;        /* positions used so far */
    uint64_t complete; /* the ring lacks nothing from this position on */
};

/* The objects of this change may differ from now on. */
void changed_objects_note(struct agent *a, const struct change *c);
/* Any object may. */
void changed_objects_note_all(struct agent *a);

/* A reader keeps a cursor, 0 at first, and asks this first. true: it has to rescan everything, and
 * the cursor is at the end. */
bool changed_objects_all(const struct agent *a, uint64_t *cursor);
/* NULL at the end. An object may come several times. */
const struct changed_object *changed_objects_next(const struct agent *a, uint64_t *cursor);

#endif
