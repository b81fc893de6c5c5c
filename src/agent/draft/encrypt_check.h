/* encrypt_check.h: what the other nodes mean for a change that turns encryption on. */
#ifndef KAR_AGENT_DRAFT_ENCRYPT_CHECK_H
#define KAR_AGENT_DRAFT_ENCRYPT_CHECK_H

#include "agent/draft/draft.h"

/* Refuses it while the version of a member is unknown, and warns of nodes that keep their clear
 * tunnel for now. */
void encrypt_check(const struct agent *a, struct draft *d);

#endif
