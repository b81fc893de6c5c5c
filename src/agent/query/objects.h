/* objects.h: the API's representation of objects and members; private to the queries. */
#ifndef KAR_AGENT_QUERY_OBJECTS_H
#define KAR_AGENT_QUERY_OBJECTS_H

#include "agent/state.h"

struct cluster_member;

/* A member in status and lists: name, id, self, member, heard_ms?, rtt_ms?, at?, in_sync?. */
struct value *member_value(const struct agent *a, const struct cluster_member *m);

enum { STATUS_ROWS_MAX = 4096 };           /* of `not_active`: about 4 MB */
enum { DENIAL_SHOWN_MS = 10 * 60 * 1000 }; /* since it was said last */

/* The names of those who say without proof that we are out; NULL: nobody does. */
struct value *denied_by(const struct agent *a);

/* {state, reason, since?} of a member that is unreachable, stopped or not heard from yet. */
struct value *member_absence(
    const struct agent *a, const struct cluster_member *m, bool with_actions);
/* query/conflicts.c: adds a row like those of `not_active` for each open conflict. */
void conflicts_add_open(const struct agent *a, struct value *list);
/* Sets `conflict` and `pending`, as rows of conflicts.list, if the object has other revisions. */
void conflicts_add_to_object(
    const struct agent *a, const struct entry *entry, struct value *object);

/* The answer of `status`, which leaves out this node's faults while it is drained. */
struct value *status_of(struct agent *a, bool with_own_faults);

/* The API's functions. */
/* An object as the API shows it, without `live`. */
struct value *object_with_status(struct agent *a, const struct object *o);
int agent_object_list(
    void *ctx, const struct agent_list_ask *ask, struct value **ret, struct err *e);
int agent_object_show(void *ctx, const struct kind_info *kind, const char *name, const char *node,
    bool with_live, struct value **ret, struct err *e);
/* query/objects_elsewhere.c */
struct agent_task *agent_object_elsewhere(
    void *ctx, struct value *object, const struct agent_sink *sink);
struct agent_task *agent_list_elsewhere(
    void *ctx, const struct kind_info *kind, struct value *list, const struct agent_sink *sink);
int agent_history_list(
    void *ctx, const struct agent_history_ask *ask, struct value **ret, struct err *e);
int agent_history_show(void *ctx, const char *change, struct value **ret, struct err *e);
int agent_history_diff(
    void *ctx, const char *from, const char *to, struct value **ret, struct err *e);
int agent_history_export(void *ctx, const char *at, struct value **ret, struct err *e);
int agent_nic_list(void *ctx, const char *node, struct value **ret, struct err *e);
int agent_nic_show(
    void *ctx, const char *name, const char *node, bool stats, struct value **ret, struct err *e);
/* Whether the host's link `l` of `s` carries an object or the management traffic. */
bool agent_nic_is_used(const struct agent *a, const struct netstate *s, const struct netif *l);
int agent_import(
    void *ctx, bool kept, const struct value *static_addresses, struct value **ret, struct err *e);
int agent_status(void *ctx, struct value **ret, struct err *e);
int agent_drift(void *ctx, struct value **ret, struct err *e);
int agent_conflicts(void *ctx, struct value **ret, struct err *e);
int agent_doctor(void *ctx, struct value **ret, struct err *e);

/* Sets the member `interface`, if the object has one whose name differs from its own. */
void object_interface_add(const struct object *o, struct value *to);

#endif
