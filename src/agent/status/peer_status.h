/* peer_status.h: receives the status that other nodes publish, and their reachability. */
#ifndef KAR_AGENT_STATUS_PEER_STATUS_H
#define KAR_AGENT_STATUS_PEER_STATUS_H

#include "agent/cluster/members.h"
#include "agent/state.h"

/* GA_FACT, GA_MEMBER. */
void agent_fact_heard(struct agent *a, const struct gossip_action *fact);
void agent_member_moved(struct agent *a, const node_id *id, enum member_state state);

/* "alive", "suspect", "unreachable", "stopped", "unknown". */
const char *member_state_text(enum member_state s);

/* Whether, by its published status, a member has its tunnel endpoint and sends hellos on it. */
bool member_says_hello(
    const struct agent *a, const struct cluster_member *m, const object_id *overlay);
/* For INPUT_PEER_STATUS: whether this member of the status differs from before. */
bool peer_status_changed(const struct delta *d, const char *key);

#endif
