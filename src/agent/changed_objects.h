/* changed_objects.h: a bounded set of changed objects. A component collects deltas in one, so that
 * it need not visit all objects after a small change. Pure. */
#ifndef KAR_AGENT_CHANGED_OBJECTS_H
#define KAR_AGENT_CHANGED_OBJECTS_H

#include "schema/object.h"

struct delta;

enum { CHANGED_OBJECTS_MAX = 256 }; /* more than that count as all */

struct changed_object {
    object_id id;
    enum kind kind;
    bool here; /* it is or was on this node */
};

struct changed_objects { /* {0} is empty */
    bool all;
    unsigned kinds; /* K() of those in `v` */
    struct changed_object *v;
    size_t n, cap;
};

void changed_objects_add(struct changed_objects *set, struct changed_object x);
void changed_objects_merge(struct changed_objects *set, const struct delta *d);
bool changed_objects_any(const struct changed_objects *set);
/* Leaves it empty. */
void changed_objects_done(struct changed_objects *set);

#endif
