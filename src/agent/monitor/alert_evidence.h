/* alert_evidence.h: whether an open alert may be resolved.
 *
 * That a fault is no longer listed proves nothing: its node may be unreachable, may have cut its
 * list, or may have restarted and not probed yet. So the sender remembers the nodes of each open
 * alert, and needs a current report from every one. For an alert that another sender has raised, it
 * begins with all nodes that could be concerned. */
#ifndef KAR_AGENT_MONITOR_ALERT_EVIDENCE_H
#define KAR_AGENT_MONITOR_ALERT_EVIDENCE_H

#include "agent/cluster/members.h"
#include "agent/monitor/alert_table.h"
#include "agent/state.h"

struct alert_evidence {
    struct map nodes;                   /* name → its role, for those whose report is needed */
    bool by_probe;                      /* a health check may have found the fault */
    object_id object;                   /* that had the alert's name last; it may be renamed */
    char first_node[NODE_NAME_MAX + 1]; /* of those that the alert listed; "": unknown */
};

/* Whether the state and code of an object make a fault. Transient states are none; a link that is
 * down is one. */
bool alert_is_fault(const char *kind, const char *state, const char *code);
/* Whether another member is unreachable or has not reported, and is not drained; m may be NULL. */
bool alert_node_is_absent(const struct agent *a, const struct cluster_member *m);

/* For an alert of which nothing is known but its key. */
void evidence_inherit(const struct agent *a, const struct alert_key *k, struct alert_evidence *x);
/* The fault was seen on this node, in this state; `peer` (may be NULL) is the other end. */
void evidence_note_fault(
    struct alert_evidence *x, const char *node, const char *state, const char *peer);
/* Whether all nodes report the recovery. While that is not so, or the fault `persists`, it forgets
 * the nodes that have recovered. */
bool evidence_is_complete(
    struct agent *a, const struct alert_key *k, struct alert_evidence *x, bool persists);
void evidence_free(void *x);

#endif
