/* peer_objects.h: the state of an object on another node, by that node's published status. */
#ifndef KAR_AGENT_STATUS_PEER_OBJECTS_H
#define KAR_AGENT_STATUS_PEER_OBJECTS_H

#include "agent/cluster/members.h"
#include "agent/state.h"

enum peer_report {
    REPORT_AWAITED, /* the node has no status, or one that predates the object */
    REPORT_CUT,     /* it does not list all of its exceptions, and this may be one */
    REPORT_KNOWN,
};

struct peer_object {
    enum peer_report report;
    enum object_state state;   /* OBJ_STATES: none is known, or it is one of a later version */
    struct heard_object heard; /* cause NULL: the object is not listed */
};

/* The object must be configured on the member, which need not be reachable. Takes logarithmic time,
 * once the member's list is indexed. */
struct peer_object peer_object_of(
    const struct agent *a, const struct cluster_member *m, const struct object *o);
/* The code of its reason; ERR_OK: it has none. */
enum err_code peer_object_code(const struct peer_object *x);
/* The same as {state, reason?, since?}; the caller's. The state is `pending` while the report is
 * awaited, and `unknown` if it is cut. */
struct value *peer_object_value(
    const struct agent *a, const struct cluster_member *m, const struct object *o);
/* How many objects are not active on the member, and not in its list. */
size_t peer_objects_unlisted(const struct cluster_member *m);

/* Sends a watch event for each object whose state differs from the member's previous status. */
void peer_objects_announce(
    struct agent *a, const struct cluster_member *m, const struct cluster_member *before);

#endif
