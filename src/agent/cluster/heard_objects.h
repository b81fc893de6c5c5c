/* heard_objects.h: the object states that another node has published, stored as received and
 * parsed on demand. They are most of a node's published status, change often, and are rarely
 * read. */
#ifndef KAR_AGENT_CLUSTER_HEARD_OBJECTS_H
#define KAR_AGENT_CLUSTER_HEARD_OBJECTS_H

#include "schema/value.h"

struct heard_objects;

/* Takes them out of what a node said: the rest, in ret_rest, is a record like it. Hostile. NULL:
 * there are none. */
struct heard_objects *heard_objects_take(const struct buf *said, struct buf *ret_rest);
/* A list of [id, state, since, reason?], or anything else, which is another's word. x may be NULL.
 * Valid as long as x is. */
const struct value *heard_objects_list(struct heard_objects *x);
void heard_objects_free(struct heard_objects *x);

#endif
