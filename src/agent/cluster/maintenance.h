/* maintenance.h: a drained node is in maintenance: it hands over its vote, and neither its own
 * faults nor its absence are reported. It still applies changes and repairs drift.
 *
 * The node object records it, so it can be set from any node and survives reboots. */
#ifndef KAR_AGENT_CLUSTER_MAINTENANCE_H
#define KAR_AGENT_CLUSTER_MAINTENANCE_H

#include "agent/state.h"

bool node_is_drained(const struct object *node); /* NULL: false */
bool member_is_drained(const struct agent *a, const node_id *id);
bool agent_is_drained(const struct agent *a);
/* Edits the spec of a node object. `author` NULL ends the maintenance. */
void maintenance_put(const struct agent *a, struct value *spec, const char *author);
/* {since, by, vote}; NULL: the member is not drained. */
struct value *maintenance_value(const struct agent *a, const node_id *id);
void maintenance_checks(const struct agent *a, struct checks *l);

#endif
